package searchrule

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

var (
	sampleWords = []string{
		"admin", "Admin", "ADMIN", "administrator", "root", "登录", "登录失败", "用户admin", "shell.jsp", "/etc/passwd",
		`C:\Windows\`, "a*b", "a?b", "it's", `say "hi"`, "x: y", "#no", "null", "0x10", "16", "é", "line\nbreak", "or",
		"10.1.2.3", "2001:db8::1", "%name%", "{a}", "- b", "\t", "\u00a0", "\x00",
	}
	sampleAddresses = []string{"10.1.2.3", "10.1.2.30", "10.200.0.1", "110.1.2.3", "192.0.2.7", "2001:db8::1"}
	sampleNetworks  = []string{"10.0.0.0/8", "10.1.2.0/28", "192.0.2.7/32", "2001:db8::/32"}
	// "Image" and "action" are aliases in standard Sigma, and its keywords do not search the fields of fengsui.
	textFields = []string{"url.path", "user.name", "message", "fengsui.smb.filename", "Image", "action", "vendor.note"}
)

// randomEvent returns an event from one of the sources for which different rules are written.
func randomEvent(random *rand.Rand) *event.Event {
	e := new(event.Event)
	if random.IntN(2) == 0 {
		e.Reset(pick(random, "http", "dns", "flow", "tls", "ntp"), time.Unix(1e9, 0))
		e.Class = event.ClassTraffic
	} else {
		e.Reset(pick(random, "syslog", "windows", "http"), time.Unix(1e9, 0))
		e.Class = event.ClassLog
		switch random.IntN(4) {
		case 0:
			e.Str(event.WinlogChannel, pick(random, "Security", "System"))
			e.Uint(event.WinlogEventID, pick[uint64](random, 4688, 4624))
		case 1:
			e.Str(event.LogsourceProduct, "linux")
		case 2:
			e.Str(event.LogsourceCategory, "firewall")
		}
	}
	e.Severity = event.Severity(random.IntN(5))
	for _, field := range slices.Concat(textFields, []string{"process.executable"}) {
		if random.IntN(2) == 0 {
			text := pick(random, sampleWords...)
			for range random.IntN(3) {
				text += pick(random, "", " ", "-", "_") + pick(random, sampleWords...)
			}
			e.Str(e.Name(field), text)
		}
	}
	if random.IntN(4) > 0 {
		e.Addr(event.SourceIP, netip.MustParseAddr(pick(random, sampleAddresses...)))
		e.Uint(event.DestinationPort, pick[uint64](random, 16, 80, 443, 1024, 8080))
	}
	if random.IntN(2) == 0 {
		e.Strs(e.Name("tags"), []string{pick(random, "admin", "root", "登录"), pick(random, "10.1.2.3", "administrator")})
	}
	return e
}

func randomTerm(random *rand.Rand) string {
	word, field := strconv.Quote(pick(random, sampleWords...)), pick(random, textFields...)
	// A word with punctuation could match the JSON syntax of a list, which is a deliberate difference.
	bare := pick(random, "admin", "Admin", "登录", "用户admin", "shell.jsp", "10.1.2.3", "ntp", "16")
	number := pick(random, "16", "80", "443", "1KiB", "1K", "79.5")
	return pick(random,
		bare, bare+"*", "*"+bare+"*", "i("+bare+")", pick(random, sampleNetworks...),
		field+":"+word, field+":"+word+"*", field+":*"+word+"*", field+":="+word, field+":="+word+"*",
		field+"="+word, field+"!="+word, field+":i("+word+")", field+":i("+word+"*)", "url.path:*", `Image:""`,
		field+":in("+word+", admin)", field+":contains_any("+word+", root)", field+":contains_all("+word+", admin)",
		field+":~"+strconv.Quote(pick(random, "^adm", "(?i)ADMIN$", "e.b", "^$", "^(root)?$", `\d+\.\d`, "登.")),
		field+":("+word+" or root)", "vendor.note:*", `user.name:""`,
		"source.ip:"+pick(random, sampleAddresses...), "source.ip="+pick(random, sampleNetworks...),
		"source.ip!="+pick(random, sampleNetworks...), "source.ip:ipv4_range(10.1.2.1, 10.200.0.0)",
		"destination.port:"+pick(random, ">", ">=", "<", "<=")+number, "destination.port:80",
		"destination.port:range[80, 1024)", "destination.port:in(80, 443)",
		"tags:=admin", "tags:in(root, 登录)", "tags:admin", "tags:*",
		"event.dataset:=http", "event.dataset:in(dns, ntp)", "event.severity:>=高危",
	)
}

func randomSearch(random *rand.Rand, depth int) string {
	if depth == 0 {
		return randomTerm(random)
	}
	left, right := randomSearch(random, random.IntN(depth)), randomSearch(random, depth-1)
	return pick(random, left+" "+right, "("+left+" or "+right+")", "not ("+left+")", left+" and not ("+right+")")
}

func compileDraft(t *testing.T, draft SigmaDraft) *sigma.Set {
	t.Helper()
	set, refused := sigma.Compile([]sigma.File{{Name: "rule.yml", Text: []byte(draft.Text)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatalf("%v\n%s", refused[0], draft.Text)
	}
	return set
}

func matchesRule(evaluator *sigma.Evaluator, e *event.Event) (matches bool) {
	evaluator.Evaluate(e, func(*sigma.Rule) { matches = true })
	return matches
}

func parseFilter(t *testing.T, expr string) *logsql.Filter {
	t.Helper()
	f, err := logsql.ParseFilter(logsql.Expand(expr).Text, time.Now())
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return f
}

// compareWithSearch checks that the rule matches exactly the events that the search finds, and that the query for its
// runs over the past misses none of them. It returns the number of matches.
func compareWithSearch(t *testing.T, r SigmaDraftRequest, draft SigmaDraft, events []*event.Event) (matches int) {
	t.Helper()
	set := compileDraft(t, draft)
	evaluator, search := set.NewEvaluator(), parseFilter(t, r.Expr)
	stores := map[event.Class]string{event.ClassTraffic: rule.StoreEvents, event.ClassLog: rule.StoreLogs}
	candidates := map[event.Class]*logsql.Filter{}
	for class := range stores {
		if text, applies := set.Rules()[0].Filter(class); applies {
			candidates[class] = parseFilter(t, text)
		}
	}
	var row logsql.Row
	for _, e := range events {
		row.Set(e, "n")
		want := (r.Store == rule.StoreAll || r.Store == stores[e.Class]) && search.Match(&row)
		if got := matchesRule(evaluator, e); got != want {
			t.Fatalf("%s in %s: the search says %t, the rule %t\n%s\n%s", r.Expr, r.Store, want, got, &row, draft.Text)
		}
		if !want {
			continue
		}
		matches++
		if f := candidates[e.Class]; f == nil || !f.Match(&row) {
			t.Fatalf("%s: the query %v misses\n%s", r.Expr, f, &row)
		}
	}
	return matches
}

func randomEvents(random *rand.Rand, n int) []*event.Event {
	events := make([]*event.Event, n)
	for i := range events {
		events[i] = randomEvent(random)
	}
	return events
}

func TestRuleMatchesWhatSearchFinds(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	events := randomEvents(random, 100)
	const searches = 250
	var selective, standard int
	for range searches {
		source := pick(random, "", "", "event.dataset:=dns ", "winlog.channel:=Security ",
			"fengsui.logsource.product:=linux ")
		r := SigmaDraftRequest{
			Expr:  source + randomSearch(random, random.IntN(3)),
			Store: pick(random, rule.StoreEvents, rule.StoreLogs, rule.StoreAll),
		}
		draft, err := Draft(r)
		if err != nil {
			if !strings.Contains(err.Error(), "never matches") {
				t.Fatalf("%s: %v", r.Expr, err)
			}
			continue
		}
		if matches := compareWithSearch(t, r, draft, events); matches > 0 && matches < len(events) {
			selective++
		}
		if !strings.Contains(draft.Text, "\n  store: ") {
			standard++
		}
	}
	if selective < searches/3 || standard < searches/20 {
		t.Errorf("only %d rules selected some events, and %d had a standard log source", selective, standard)
	}
}

func TestRuleFromEventMatchesEqualEvents(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(3, 4))
	events := randomEvents(random, 100)
	for _, e := range events {
		var stored logsql.Row
		stored.Set(e, "n")
		row := api.Event{"fengsui.node": "n", datasetField: e.Kind}
		for i := range e.Fields() {
			name := e.NameOf(&e.Fields()[i])
			row[name] = stored.Get(name)
		}
		r := SigmaDraftRequest{Store: rule.StoreLogs, Event: row}
		if e.Class == event.ClassTraffic {
			r.Store = rule.StoreEvents
		}
		draft, err := Draft(r)
		if err != nil {
			t.Fatal(err)
		}
		for _, field := range draft.Fields {
			if field.Chosen {
				r.Expr += fmt.Sprintf(" %s:in(%q)", field.Name, field.Value)
			}
		}
		if compareWithSearch(t, r, draft, events) == 0 {
			t.Fatalf("the rule does not match its own event:\n%s", draft.Text)
		}
	}
}

func TestDraftIsReadable(t *testing.T) {
	t.Parallel()
	draft, err := Draft(SigmaDraftRequest{
		Store: rule.StoreAll,
		Expr:  "_time:1h store:events event.dataset:=http source.ip:10.0.0.0/8 url.path:登录 -destination.port:in(80,443)",
		Title: "it's: a\ntitle",
	})
	const want = `logsource:
  product: zeek
  service: http
detection:
  term1:
    source.ip|cidr: '10.0.0.0/8'
  term2:
    url.path|contains|cased: '登录'
  term3:
    destination.port|cased:
      - '80'
      - '443'
  condition: term1 and term2 and not term3
`
	if err != nil || !strings.HasSuffix(draft.Text, want) {
		t.Fatalf("%v\n%s", err, draft.Text)
	}
	if title := compileDraft(t, draft).Rules()[0].Title; title != "it's: a title" {
		t.Errorf("the title is %q", title)
	}
	if len(draft.Notes) != 1 || !strings.Contains(draft.Notes[0].EN, "_time:1h") {
		t.Errorf("the notes are %v", draft.Notes)
	}
	draft, err = Draft(SigmaDraftRequest{Store: rule.StoreLogs, Expr: "mimikatz"})
	if err != nil || !strings.HasSuffix(draft.Text, "'|re': '\\b(?i:mimikatz)(?:\\W|$)'\n  condition: term1\n") {
		t.Errorf("%v\n%s", err, draft.Text)
	}
}

func TestRefusalsNameTheTerm(t *testing.T) {
	t.Parallel()
	for expr, want := range map[string]string{
		"":                                     "every event",
		"_time:1h":                             "every event",
		"root (":                               "column",
		"root or _time:1h":                     "_time:1h",
		"root _time:day_range[22:00, 23:00]":   "day_range",
		"url.path:len_range(1, 5)":             "len_range",
		"url.path:>abc":                        ">abc",
		"url.path:eq_field(user.name)":         "eq_field",
		"user.name:in(root | keep user.name)":  "in(",
		"url*:admin":                           "url*",
		`{event.dataset="http"} root`:          "event.dataset",
		"fengsui.node:=n1":                     "fengsui.node",
		`"a|re":=x`:                            "a|re",
		"-source.ip:'10.0.0.0/8'":              "never matches",
		`user.name:="<sealed_1>"`:              "encrypted",
		"root | limit 5":                       "| limit 5",
		"root | stats by (user.name) count()":  "no threshold",
		"root | stats sum(x) n | filter n:>5":  "sum(x)",
		"root | stats count() n | filter n:<5": "n:<5",
		"root | stats by (_time:1h) count() n | filter n:>5":  "_time:1h",
		"root | stats count() if (admin) n | filter n:>5":     "if (",
		"root | stats count() n | filter n:>5 | filter n:<10": "n:<10",
	} {
		_, err := Draft(SigmaDraftRequest{Store: rule.StoreLogs, Expr: expr})
		if api.CodeOf(err) != api.CodeBadRequest || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", expr, err, want)
		}
	}
	row := api.Event{"user.name": "138****5678", "url.path": "/"}
	for want, r := range map[string]SigmaDraftRequest{
		"not alerts": {Store: "alerts", Expr: "root"},
		"alerts (":   {Store: rule.StoreAll, Event: api.Event{"store": "alerts", "url.path": "/"}},
		"store:":     {Store: rule.StoreAll, Expr: "root or store:=logs"},
		"the window": {Store: rule.StoreLogs, Expr: "root", Window: 25 * time.Hour},
		"the level":  {Store: rule.StoreLogs, Expr: "root", Level: "x\nid: y"},
		"masked":     {Store: rule.StoreLogs, Event: row, Fields: []string{"user.name"}},
		"no field":   {Store: rule.StoreLogs, Event: row, Fields: []string{"url.query"}},
	} {
		if _, err := Draft(r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestThresholdBecomesCorrelation(t *testing.T) {
	t.Parallel()
	for expr, wantAt := range map[string][]int{
		"failed | stats by (source.ip) count() n | filter n:>2":                              {2},
		"failed | stats by (source.ip) count() n | sort by (n desc) | filter n:>=2":          {1},
		"* | stats by (event.dataset, source.ip) count_uniq(user.name) as users | users:>=2": {3},
	} {
		draft, err := Draft(SigmaDraftRequest{Store: rule.StoreLogs, Expr: expr, Window: time.Minute})
		if err != nil {
			t.Fatalf("%s: %v", expr, err)
		}
		set := compileDraft(t, draft)
		evaluator, counter := set.NewEvaluator(), set.NewCounter()
		var firedAt []int
		for i, name := range []string{"a", "a", "a", "b"} {
			var e event.Event
			e.Reset("syslog", time.Unix(1e9+int64(i), 0))
			e.Class = event.ClassLog
			e.Str(event.Message, "login failed")
			e.Str(event.UserName, name)
			e.Addr(event.SourceIP, netip.MustParseAddr("192.0.2.7"))
			evaluator.Find(&e, counter, func(sigma.Finding) { firedAt = append(firedAt, i) })
		}
		if !slices.Equal(firedAt, wantAt) {
			t.Errorf("%s fired at the events %v, want %v\n%s", expr, firedAt, wantAt, draft.Text)
		}
	}
}

// FuzzDraft checks that any search is either refused, or becomes one rule in which the user's texts are only texts.
func FuzzDraft(f *testing.F) {
	random := rand.New(rand.NewPCG(5, 6))
	for range 30 {
		f.Add(randomSearch(random, 1), pick(random, sampleWords...))
	}
	f.Add("a | stats by (b) count() n | filter n:>1", "'\n---\nlevel: low")
	f.Fuzz(func(t *testing.T, expr, title string) {
		draft, err := Draft(SigmaDraftRequest{Store: rule.StoreAll, Expr: expr, Title: title})
		if err != nil {
			if api.CodeOf(err) != api.CodeBadRequest {
				t.Fatal(err)
			}
			return
		}
		rules := compileDraft(t, draft).Rules()
		wantRules := 1
		if draft.Window > 0 {
			wantRules = 2
		}
		if len(rules) != wantRules || rules[0].Title != draft.Title.EN || rules[0].Level != "medium" {
			t.Fatalf("the rule was read as %+v:\n%s", rules[0].Rule, draft.Text)
		}
	})
}
