package search

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/eventstore/logsql"
)

// TestTreeEqualsOneSite shares one tree among its parts, because the engines are slow to start.
func TestTreeEqualsOneSite(t *testing.T) {
	tree := newTestTree(t)
	tree.insertRandom(t, rand.New(rand.NewPCG(4, 8)), 1500)
	t.Run("generated statistics", tree.testGeneratedStatistics)
	t.Run("top and rare", tree.testValueLists)
	t.Run("all stores", tree.testAllStores)
	t.Run("alerts", tree.testAlertStatistics)
	t.Run("long search", tree.testLongSearch)
	t.Run("pipes on two nodes", tree.testPipesOnTwoNodes)
	t.Run("masking", tree.testMasking)
	t.Run("secrets stored in clear", tree.testSecretsStoredInClear)
	t.Run("overflow", tree.testOverflow)
	t.Run("rare here, common there", tree.testRareElsewhereCommon)
}

// generateQuery returns a query, and whether it fixes the order of its rows.
func generateQuery(r *rand.Rand) (expr string, isOrdered bool) {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	expr = "event.dataset:=sshd " + pick("", "", "BAD", "destination.port>40", "source.ip=10.0.0.0/24", "nothing") +
		pick("", "", " | filter size:range[0, 300)", " | math destination.port*2 as size", " | extract 'on <host.name> '",
			" | rename size as other", " | format '<host.name>-x' as host.name")
	fields := pick("source.ip", "host.name", "host.name, destination.port")
	switch r.IntN(8) {
	case 0:
		return expr + " | top " + pick("", "3 ") + pick("source.ip", "host.name") + pick("", " hits as n", " rank"), true
	case 1:
		return expr + " | uniq by (" + fields + ")" + pick("", " with hits"), false
	}
	by := pick("", fields, fields, "_time:1h", "_time:2h offset 30m, host.name", "_time:1d offset 8h",
		"destination.port:50", "source.ip:/24", "absent")
	functions := []string{"count() n"}
	for i := range 1 + r.IntN(3) {
		functions = append(functions, pick("count(size)", "count_empty(host.name)", "count_uniq(source.ip)",
			"count_uniq(host.name, destination.port)", "count_uniq(destination.port) limit 5", "sum(size)",
			"sum(destination.port)", "sum_len(host.name)", "avg(size)", "avg(destination.port)", "min(destination.port)",
			"max(size)", "min(host.name)", "max(source.ip)", "min(_time)", "max(_time)", "uniq_values(host.name)",
			"uniq_values(destination.port)", "median(destination.port)", "quantile(0.9, destination.port)")+
			pick("", "", " if (good)", " if (destination.port:>200 or host.name:web1)")+fmt.Sprint(" as f", i))
	}
	expr += " | stats by (" + by + ") " + strings.Join(functions, ", ") +
		pick("", "", " | where n:>3", " | math n*2+1 as m", " | copy f0 as g | delete f0")
	switch {
	case r.IntN(6) == 0:
		return expr + " | stats count() groups, sum(n) total", true
	case by == fields && r.IntN(2) == 0:
		return expr + " | sort by (n desc, " + by + ")" + pick(" limit 5", " | offset 2 | limit 4 | rename n as k"), true
	}
	return expr, false
}

// describeRows prints rows for comparison. Fractions are rounded, because the order of additions affects them.
func describeRows(rows []fieldMap, isOrdered bool) []string {
	var lines []string
	for _, row := range rows {
		for name, value := range row {
			if f, err := strconv.ParseFloat(value, 64); err == nil {
				row[name] = strconv.FormatFloat(f, 'g', 12, 64)
			}
		}
		lines = append(lines, fmt.Sprint(row))
	}
	if !isOrdered {
		slices.Sort(lines)
	}
	return lines
}

func (tree *testTree) testGeneratedStatistics(t *testing.T) {
	r := rand.New(rand.NewPCG(15, 16))
	for range 150 {
		expr, isOrdered := generateQuery(r)
		store := []string{All, Logs}[r.IntN(2)]
		rows, notes, answer := tree.askStatistics(t, store, expr)
		got, want := describeRows(rows, isOrdered), describeRows(tree.askEngine(t, store, expr), isOrdered)
		if !slices.Equal(got, want) || len(notes) > 0 {
			first := 0
			for first < min(len(got), len(want))-1 && got[first] == want[first] {
				first++
			}
			t.Errorf("%s in %s: %d rows, want %d; notes %v\n got %.300v\nwant %.300v", expr, store, len(got), len(want),
				notes, got[first:min(first+1, len(got))], want[first:min(first+1, len(want))])
		}
		for _, s := range answer.Sites {
			want := wire.Answered
			if s.Site == absent.String() {
				want = wire.Offline
			}
			if s.Completeness != want {
				t.Fatalf("%s: %v", expr, s)
			}
		}
	}
}

func (tree *testTree) askValues(t *testing.T, store, expr string, spec *wire.Figure) *query.Answer {
	t.Helper()
	q := subtreeQuery(store, expr)
	q.Limit = 0
	q.Figure = spec
	answer, err := tree.hubs[province].Ask(t.Context(), q)
	must(t, err)
	return answer
}

func (tree *testTree) testValueLists(t *testing.T) {
	for _, store := range []string{All, Logs} {
		for _, field := range []string{"host.name", "source.ip", "destination.port", "size", "message"} {
			const filter = "event.dataset:=sshd"
			column := strings.Replace(field, "message", "_msg", 1)
			truth := map[string]uint64{}
			var counts []uint64
			var rows uint64
			for _, row := range tree.askEngine(t, store, filter+" | stats by ("+column+") count() n") {
				n, err := strconv.ParseUint(row["n"], 10, 64)
				must(t, err)
				rows += n
				if row[field] != "" {
					truth[row[field]] = n
					counts = append(counts, n)
				}
			}
			slices.Sort(counts)
			for _, rare := range []bool{true, false} {
				spec := &wire.Figure{Field: field, Top: 7, Rare: rare}
				answer := tree.askValues(t, store, filter, spec)
				if len(answer.Figures.Values) != 7 || answer.Matched != rows || !query.IsCertain(spec, answer.Figures) {
					t.Fatalf("%v in %s: %d matches, %v", spec, store, answer.Matched, answer.Figures)
				}
				for i, v := range answer.Figures.Values {
					if v.Count != counts[i] || v.Count != truth[v.Value] {
						t.Errorf("%v in %s: place %d has %v, want %d rows", spec, store, i, v, counts[i])
					}
				}
				slices.Reverse(counts)
			}
		}
	}
}

func (tree *testTree) testAllStores(t *testing.T) {
	want := map[string]int{Alerts: 4 * alertsPerSite}
	const filter = "destination.port:in(1, 2, 80)"
	want[Logs] = len(tree.askEngine(t, Logs, filter))
	want[Events] = len(tree.askEngine(t, All, filter)) - want[Logs]
	got := map[string]int{}
	q := subtreeQuery(All, filter)
	q.Limit = 5
	for {
		answer, err := tree.hubs[province].Ask(t.Context(), q)
		must(t, err)
		for i, row := range decodeRows(t, answer.Rows) {
			if q.After != nil && query.NewestFirst(q.After, answer.Rows[i]) >= 0 || row["@timestamp"] == "" {
				t.Fatalf("%v is out of order", row)
			}
			q.After = answer.Rows[i]
			got[row[StoreField]]++
		}
		if len(answer.Rows) < int(q.Limit) {
			break
		}
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("the pages hold %v, want %v", got, want)
	}
	rows, _, _ := tree.askStatistics(t, All, filter+" | stats by (store) count() n")
	listed := tree.askValues(t, All, filter, &wire.Figure{Field: StoreField, Top: 5}).Figures.Values
	if len(rows) != 3 || len(listed) != 3 {
		t.Fatalf("by store: %v, %v", rows, listed)
	}
	for i, row := range rows {
		if row["n"] != strconv.Itoa(want[row[StoreField]]) || int(listed[i].Count) != want[listed[i].Value] {
			t.Errorf("by store: %v, %v, want %v", row, listed[i], want)
		}
	}
	steps := tree.askValues(t, All, filter+" -store:=events", &wire.Figure{Step: int64(time.Hour)})
	var inSteps uint64
	for _, s := range steps.Figures.Steps {
		inSteps += s.Count
	}
	if int(inSteps) != want[Logs]+want[Alerts] || steps.Matched != inSteps {
		t.Errorf("%d in the histogram of %d, want the logs and alerts of %v", inSteps, steps.Matched, want)
	}
}

func (tree *testTree) testAlertStatistics(t *testing.T) {
	rows, _, _ := tree.askStatistics(t, Alerts,
		"probe | stats by (rule.id) count() n, count_uniq(source.ip) sources, max(source.ip) top | sort by (rule.id)")
	want := "[map[n:12 rule.id:1 sources:3 top:10.9.0.4] map[n:12 rule.id:2 sources:3 top:10.9.0.5]]"
	if fmt.Sprint(rows) != want {
		t.Errorf("got %v, want %s", rows, want)
	}
}

// testLongSearch asks for the addresses of a network one by one. That is too long to be sent expanded.
func (tree *testTree) testLongSearch(t *testing.T) {
	var terms []string
	for i := range 900 {
		terms = append(terms, fmt.Sprintf("ip=10.9.%d.%d", i/256, i%256))
	}
	for _, store := range []string{Alerts, All} {
		encoded, err := logsql.Encode(store, strings.Join(terms, " or "), wire.QueryExprBytesMax)
		must(t, err)
		q := subtreeQuery(store, "*")
		q.Expr = encoded.Text
		answer, err := tree.hubs[province].Ask(t.Context(), q)
		must(t, err)
		if want := tree.askValues(t, store, "ip=10.9.0.0/22", nil).Matched; want == 0 || answer.Matched != want {
			t.Errorf("%s: got %d matches from %v, want %d", store, answer.Matched, answer.Sites, want)
		}
	}
}

func (tree *testTree) testMasking(t *testing.T) {
	tree.insert(t, 1, func(e *event.Event, _ int) (identity.Site, string) {
		e.Reset("crm", tree.start)
		e.Str(e.Name("remark"), "call 13812345678")
		return county, Logs
	})
	site := tree.sites[county]
	defer func() { site.Masking, site.Seals = nil, nil }()
	setRules := func(text string) {
		rules, err := privacy.Parse("test", privacy.Builtin+text)
		must(t, err)
		site.Masking = func() *privacy.Transforms { return rules.Transforms(privacy.Answers, nil) }
	}
	setRules("source.ip hide")
	rows, notes, _ := tree.askStatistics(t, Logs, "event.dataset:=crm | stats by (remark) uniq_values(remark) v, max(remark) m")
	if len(rows) != 1 || strings.Contains(fmt.Sprint(rows), "13812345678") ||
		!slices.Equal(notes, []groups.Note{{Kind: groups.MaskedValues, Site: county}}) {
		t.Errorf("a telephone number: %v, %v", rows, notes)
	}
	for _, pipes := range []string{
		"stats by (source.ip) count()", "stats max(source.ip)", "top 3 (source.ip)", "uniq (_msg)",
		"copy source.ip as x | stats by (x) count()", "math source.ip+0 as x | stats sum(x)",
		"stats count() if (source.ip:=10.0.0.1)", "filter source.ip:=10.0.0.1 | stats count()",
		"extract 'call <x>' from remark | stats by (x) count()", "stats count() if (*:foo)",
	} {
		_, _, answer := tree.askStatistics(t, Logs, "event.dataset:=sshd | "+pipes)
		if s := statusOf(answer, county); s.Code != wire.CodeForbidden {
			t.Errorf("%s: %v", pipes, s)
		}
	}
	// With the built-in rules and an encrypting store, pipes see nothing that would have to be masked.
	setRules("")
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	must(t, err)
	site.Seals = privacy.NewSeals(sealer, []privacy.Kind{
		privacy.Credential, privacy.Person, privacy.Excerpt, privacy.Phone, privacy.Identity, privacy.Card, privacy.Email,
	})
	_, _, answer := tree.askStatistics(t, Logs, "event.dataset:=sshd | extract 'on <x> ' | stats by (x) count() if (bad)")
	if s := statusOf(answer, county); s.Completeness != wire.Answered {
		t.Errorf("with encryption: %v", s)
	}
}

func (tree *testTree) testSecretsStoredInClear(t *testing.T) {
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	must(t, err)
	site := tree.sites[province]
	site.Seals = privacy.NewSeals(sealer, []privacy.Kind{privacy.Credential, privacy.Phone})
	defer func() { site.Seals = nil }()
	const line = "call 13812345678: mysql -uroot -pWinter2027x; curl 'http://a/?password=Spring2027y&b=1' 初始密码为 Abc@2027x"
	sealed := string(site.Seals.SealText([]byte(line)))
	tree.insert(t, 2, func(e *event.Event, i int) (identity.Site, string) {
		e.Reset([]string{"old", "new"}[i], tree.start)
		e.Str(event.Message, []string{line, sealed}[i])
		return province, Logs
	})
	for _, pipes := range []string{"", " | fields _msg", " | stats by (_msg) count()"} {
		for _, store := range []string{Logs, All} {
			for kind, want := range map[string]string{"old": "call 13812345678: mysql -uroot -p<sealed_", "new": sealed} {
				q := subtreeQuery(store, "event.dataset:="+kind+pipes)
				q.Subtree = false
				q.Hidden = privacy.RawFields()
				answer, err := askSite(t, tree.hubs[province], q)
				if store == All && pipes == " | fields _msg" { // it is refused
					continue
				}
				must(t, err)
				got := decodeRows(t, answer.Rows)[0]["message"]
				if !strings.HasPrefix(got, want) || strings.Contains(got, "2027x") || strings.Contains(got, "2027y") {
					t.Errorf("%s in %s: got %s, want %s and no secret", q.Expr, store, got, want)
				}
			}
		}
	}
}

func (tree *testTree) testOverflow(t *testing.T) {
	const distinct = groups.GroupsMax + 2000
	tree.insert(t, distinct+300, func(e *event.Event, i int) (identity.Site, string) {
		e.Reset("scan", tree.start)
		if i >= distinct {
			e.Uint(event.SourcePort, 7)
			return []identity.Site{county, county2}[i%2], Logs
		}
		e.Uint(event.SourcePort, uint64(i+1))
		return county, Logs
	})
	rows, notes, answer := tree.askStatistics(t, Logs,
		"event.dataset:=scan | stats by (source.port) count() n | sort by (n desc) limit 1")
	if fmt.Sprint(rows) != "[map[n:301 source.port:7]]" || statusOf(answer, county).Matched != distinct+150 ||
		!slices.Equal(notes, []groups.Note{{Kind: groups.TooManyGroups, Site: county}}) {
		t.Errorf("too many groups: %v, %v, %v", rows, notes, answer.Sites)
	}
	rows, notes, _ = tree.askStatistics(t, Logs,
		"event.dataset:=scan | stats count_uniq(source.port) ports, median(source.port) middle, uniq_values(source.port) v")
	if len(notes) != 3 || notes[0].Kind != groups.EstimatedCount || notes[1].Kind != groups.EstimatedQuantile ||
		notes[2].Kind != groups.TooManyValues {
		t.Fatalf("too many values: %v", notes)
	}
	const total = distinct + 300
	for column, c := range map[string]struct{ want, tolerance float64 }{
		"ports":  {distinct, 3 * notes[0].Error * distinct},
		"middle": {total/2 - 300 + 1, notes[1].Error * total},
	} {
		got, err := strconv.ParseFloat(rows[0][column], 64)
		if err != nil || math.Abs(got-c.want) > c.tolerance || c.tolerance > c.want/20 {
			t.Errorf("%s is %v, want %+v", column, got, c)
		}
	}
}

// testRareElsewhereCommon gives two counties the same values. Each is rare at one and common at the other.
func (tree *testTree) testRareElsewhereCommon(t *testing.T) {
	fill := func(kind string, values int) {
		tree.insert(t, 3*values+2, func(e *event.Event, i int) (identity.Site, string) {
			e.Reset(kind, tree.start)
			if i >= 3*values {
				e.Str(e.Name("program"), "zzz")
				return county, Logs
			}
			e.Str(e.Name("program"), fmt.Sprint("p", i/3))
			isSingle := i%3 == 0
			if isSingle == (i/3%2 == 0) {
				return county, Logs
			}
			return county2, Logs
		})
	}
	spec := &wire.Figure{Field: "program", Top: 1, Rare: true}
	fill("few", 3000)
	list := tree.askValues(t, Logs, "event.dataset:=few", spec).Figures
	if v := list.Values[0]; v.Value != "zzz" || v.Count != 2 || !query.IsCertain(spec, list) {
		t.Errorf("the rarest value: %v", list)
	}
	fill("many", 11_000)
	list = tree.askValues(t, Logs, "event.dataset:=many", spec).Figures
	if v := list.Values[0]; v.Count != 3 || v.More != 0 || query.IsCertain(spec, list) {
		t.Errorf("beyond the limit, the count must be exact and the list uncertain: %v", list)
	}
}

// Merging drops rows with equal IDs, so two nodes must number the rows of a pipe differently.
func (tree *testTree) testPipesOnTwoNodes(t *testing.T) {
	q := subtreeQuery(Logs, "* | limit 3")
	q.Subtree = false
	must(t, PlanStatistics(q, true))
	answer := &query.Answer{Rows: make([]*wire.Row, 6), Matched: 6}
	if ApplyLimit(q, answer); len(answer.Rows) != 3 || answer.Matched != 3 {
		t.Errorf("got %d of %d rows from two nodes, want 3 of 3", len(answer.Rows), answer.Matched)
	}
	ids := map[string]bool{}
	for _, name := range []string{"440000/n1", "440000/n2"} {
		node := &Site{Records: tree.whole.Records, Store: tree.whole.Store, Node: name}
		_, _, err := node.Search(t.Context(), q, func(r *wire.Row) bool {
			ids[string(r.GetId())] = true
			return true
		})
		must(t, err)
	}
	if len(ids) != 6 {
		t.Errorf("%d distinct IDs for 3 rows on each of 2 nodes", len(ids))
	}
}

func TestNodesRefuseWhatEachWouldAnswerAlone(t *testing.T) {
	for expr, isRefused := range map[string]bool{
		"Accepted source.ip:in(event.outcome:=failure | fields source.ip)": true,
		"* | sort by (source.port desc) | limit 1":                         true,
		"* | limit 5 | fields a":                                           true,
		"* | offset 5":                                                     true,
		"* | filter a:in(b | fields a)":                                    true,
		`"a|b" message:~"x|y" a || b`:                                      false,
		"* | extract 'a<b>' | fields b | limit 5":                          false,
		"* | stats by (a) count() n | sort by (n) | limit 1":               false,
	} {
		q := subtreeQuery(Logs, expr)
		q.Subtree = false
		if err := PlanStatistics(query.Clone(q), false); err != nil {
			t.Errorf("%s on one node: got %v, want no error", expr, err)
		}
		if err := PlanStatistics(q, true); (err != nil) != isRefused {
			t.Errorf("%s on three nodes: got %v, want it refused: %t", expr, err, isRefused)
		}
	}
}

func TestWhatCannotBeMergedIsNamed(t *testing.T) {
	for pipes, part := range map[string]string{
		"| fields a":                            "fields",
		"| sort by (a) | stats count()":         "sort",
		"| head 5 | stats count()":              "limit",
		"| stats row_max(a)":                    "row_max(a)",
		"| stats count() n | format '<n>' as x": "format",
		"a:in(* | fields a) | stats count()":    "in(… | …)",
	} {
		q := subtreeQuery(Logs, "* "+pipes)
		err := PlanStatistics(q, false)
		if err == nil || !strings.Contains(err.Error(), strconv.Quote(part)) || !strings.Contains(err.Error(), "one site") {
			t.Errorf("%s: %v", pipes, err)
		}
		q.Subtree = false
		if err := PlanStatistics(q, false); err != nil || q.Grouped {
			t.Errorf("%s at one site: %v", pipes, err)
		}
	}
}
