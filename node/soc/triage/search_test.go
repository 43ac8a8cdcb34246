package triage

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
)

// request raises an alert of a rule on a connection from a port of the stranger.
func (o *office) request(rule string, level int, port uint16, msg string) ID {
	id := o.seen(rule, stranger, portal, Group{
		Msg:        msg,
		SourcePort: port,
		Port:       80,
		Packet:     time.Now(),
		Roles:      Roles{Attacker: stranger, Victim: portal},
	})
	o.alerts[len(o.alerts)-1].Level = level
	return id
}

func rulesOf(l Listing) string {
	var rows []string
	for _, g := range l.Groups {
		row := g.Rule
		for _, other := range l.Folded[g.ID] {
			row += "+" + other.Rule
		}
		rows = append(rows, row)
	}
	return strings.Join(rows, " ")
}

func TestTheRulesOfOneRequestAreOneRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		o.request("1", 2, 4000, "ET HUNTING Possible lookup (CVE-2021-44228)")
		second := o.request("2", 2, 4000, "ET EXPLOIT Possible bypass (CVE-2021-44228)")
		o.request("3", 3, 4000, "ET EXPLOIT A milder one (CVE-2021-44228)")
		<-time.After(time.Millisecond)
		o.request("4", 2, 4000, "ET EXPLOIT Apache log4j RCE Attempt (CVE-2021-44228)")
		<-time.After(time.Millisecond)
		o.request("5", 1, 4001, "another connection")
		<-time.After(time.Second)
		o.request("6", 1, 4000, "the next request")
		expect := func(q Query, want string) {
			t.Helper()
			q.Limit = 10
			if l := must(o.Search(ctx, chen, q)); rulesOf(l) != want || q.Fold && l.Rows != len(l.Groups) ||
				l.Total != len(strings.Fields(strings.ReplaceAll(want, "+", " "))) {
				t.Errorf("%q in %d rows of %d groups, want %q", rulesOf(l), l.Rows, l.Total, want)
			}
		}
		expect(Query{Fold: true}, "6 5 4+2+1+3")
		expect(Query{Sort: "rule"}, "1 2 3 4 5 6")
		expect(Query{Fold: true, Filter: Filter{Text: "POSSIBLE"}}, "2+1")
		must(o.Decide(ctx, chen, Decision{Verb: Take, Groups: []ID{second}}))
		expect(Query{Fold: true}, "6 5 4+1+3 2")
	})
}

func TestUrgencySortsByStateLevelSuccessAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, ctx := newOffice(t), t.Context()
		raise := func(rule string, level int, outcome alert.Outcome) ID {
			<-time.After(time.Second)
			id := o.seen(rule, stranger, portal, Group{Roles: Roles{Outcome: outcome}})
			o.alerts[len(o.alerts)-1].Level = level
			return id
		}
		raise("critical", 1, alert.OutcomeFailed)
		raise("succeeded", 2, alert.OutcomeSucceeded)
		raise("older", 2, alert.OutcomeAttempt)
		raise("newer", 2, "")
		raise("low", 4, alert.OutcomeSucceeded)
		must(o.Decide(ctx, chen, Decision{Verb: Take, Groups: []ID{raise("taken", 2, "")}}))
		must(o.Decide(ctx, chen, Decision{Verb: Close, Groups: []ID{raise("closed", 1, alert.OutcomeSucceeded)}}))
		got := rulesOf(must(o.Search(ctx, chen, Query{Sort: "urgency", Filter: Filter{Limit: 10}})))
		if want := "critical succeeded newer older low taken closed"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestWhatEachColumnSortsBy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		for _, g := range []Group{
			{
				GroupKey: GroupKey{Rule: "10"},
				Msg:      "ET SCAN alpha",
				TitleZH:  "z",
				Level:    3,
				Count:    9,
				Asset:    "b",
				Roles:    Roles{Attacker: "10.0.0.10", Victim: "2001:db8::1", Outcome: alert.OutcomeFailed},
			},
			{
				GroupKey: GroupKey{Rule: "9"},
				Msg:      "ET EXPLOIT Beta",
				Level:    1,
				Count:    10,
				Asset:    "a",
				Roles:    Roles{Attacker: "10.0.0.9", Victim: portal, Outcome: alert.OutcomeSucceeded},
			},
			{GroupKey: GroupKey{Rule: "named", Source: "1.1.1.1"}, Msg: "charlie", Level: 2, Count: 1},
		} {
			<-time.After(time.Second)
			g.Origin, g.First, g.Last = county, time.Now(), time.Now()
			o.alerts = append(o.alerts, g)
		}
		for how, want := range map[string]string{
			"time ":         "named 9 10",
			"time asc":      "10 9 named",
			"level ":        "9 named 10",
			"count ":        "9 10 named",
			"title ":        "10 9 named",
			"title_zh ":     "9 named 10",
			"rule ":         "9 10 named",
			"attacker ":     "9 10 named",
			"attacker desc": "10 9 named",
			"victim ":       "9 10 named",
			"outcome ":      "9 10 named",
			"outcome asc":   "10 9 named",
			"asset desc":    "10 9 named",
		} {
			sort, order, _ := strings.Cut(how, " ")
			if got := rulesOf(must(o.Search(t.Context(), chen, Query{
				Filter: Filter{Limit: 9},
				Sort:   SortBy(sort),
				Order:  order,
			}))); got != want {
				t.Errorf("by %s: %s, want %s", how, got, want)
			}
		}
	})
}

// scatter raises groups with many equal values, and some without any.
func (o *office) scatter(random *rand.Rand, n int) {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	for range n {
		at := time.Now().Add(-time.Duration(random.IntN(3)) * time.Second)
		g := Group{
			Origin:     identity.Site(pick(county, sibling)),
			Level:      1 + random.IntN(4),
			Count:      1 + random.Uint64N(3),
			First:      at,
			Last:       at,
			Packet:     at,
			SourcePort: 4000,
			GroupKey: GroupKey{
				Detector: "signature",
				Rule:     fmt.Sprint(len(o.alerts) % 97),
				Source:   pick(stranger, "10.0.0.9", "2001:db8::1"),
				Target:   fmt.Sprint("10.0.0.", len(o.alerts)/97),
			},
			Msg:   pick("ET INFO a.b", "b", "\xff:", "标题"),
			Asset: pick("", "portal", "a:b"),
		}
		g.Roles = Roles{
			Attacker: pick("", g.Source),
			Victim:   pick("", g.Target),
			Outcome:  alert.Outcome(pick("", "failed", "attempt")),
		}
		o.alerts = append(o.alerts, g)
	}
}

func idsOf(l Listing) (ids []string) {
	for _, g := range l.Groups {
		ids = append(ids, string(g.ID))
		for _, other := range l.Folded[g.ID] {
			ids = append(ids, string(other.ID))
		}
	}
	for _, b := range l.Buckets {
		ids = append(ids, b.ID)
	}
	return ids
}

func TestPagesMakeUpTheWholeInEveryOrder(t *testing.T) {
	o := newOffice(t)
	o.scatter(rand.New(rand.NewPCG(1, 2)), 200)
	var queries []Query
	for _, order := range []string{"asc", "desc"} {
		for _, sort := range rowSorts {
			queries = append(queries, Query{Sort: SortBy(sort), Order: order},
				Query{Sort: SortBy(sort), Order: order, Fold: true})
		}
		for by := range groupings {
			for _, sort := range bucketSorts {
				queries = append(queries, Query{Sort: SortBy(sort), Order: order, By: by})
			}
		}
	}
	for _, q := range queries {
		q.Limit = 1000
		whole := idsOf(must(o.Search(t.Context(), chen, q)))
		var paged []string
		for q.Limit = 7; len(paged) <= len(whole); {
			l := must(o.Search(t.Context(), chen, q))
			if paged, q.After = append(paged, idsOf(l)...), l.Next; l.Next == "" {
				break
			}
		}
		if !slices.Equal(paged, whole) || len(whole) == 0 || q.By == "" && len(whole) != 200 {
			t.Errorf("sort %s %s, by %q, fold %v: %d on pages, %d at once", q.Sort, q.Order, q.By, q.Fold, len(paged),
				len(whole))
		}
	}
}

func TestWhatArrivesBetweenPagesShiftsNothing(t *testing.T) {
	o := newOffice(t)
	for _, rule := range []string{"2", "4", "6"} {
		o.request(rule, 1, 1, "")
	}
	q := Query{Filter: Filter{Limit: 2}, Sort: "rule"}
	q.After = must(o.Search(t.Context(), chen, q)).Next
	o.request("1", 1, 1, "")
	if got := rulesOf(must(o.Search(t.Context(), chen, q))); got != "6" {
		t.Error(got)
	}
	for _, wrong := range []Query{
		{Filter: q.Filter, Sort: "level"},
		{Filter: q.Filter},
		{Sort: "groups"},
		{By: "rule", Sort: "victim"},
		{By: "rule", Fold: true},
		{By: "colour"},
		{Filter: Filter{Bucket: "rule"}},
	} {
		if _, err := o.Search(t.Context(), chen, wrong); !errors.Is(err, ErrInvalid) {
			t.Errorf("%+v: %v", wrong, err)
		}
	}
}

func TestABucketOpensIntoWhatItCounts(t *testing.T) {
	o, ctx := newOffice(t), t.Context()
	o.scatter(rand.New(rand.NewPCG(3, 4)), 200)
	must(o.Decide(ctx, chen, Decision{
		Verb:   Take,
		Groups: must(o.Matches(ctx, chen, Filter{Levels: []string{"2"}})).Groups,
	}))
	for by := range groupings {
		total, sites := 0, map[string]int{}
		for _, b := range must(o.Search(ctx, chen, Query{Filter: Filter{Limit: 1000}, By: by})).Buckets {
			groups := must(o.List(ctx, chen, Filter{Bucket: b.ID, Limit: 1000})).Groups
			want := Bucket{ID: b.ID, Value: b.Value, Site: b.Site, Groups: len(groups), Level: 4, Newest: b.Newest}
			for _, g := range groups {
				want.Alerts, want.Level, want.Outcome = want.Alerts+g.Count, min(want.Level, g.Level),
					want.Outcome.Graver(g.Outcome)
				if g.State == StateOpen {
					want.Open++
				}
			}
			if !reflect.DeepEqual(b, want) || b.Newest.ID != groups[0].ID {
				t.Errorf("%+v, want %+v", b, want)
			}
			total += b.Groups
			sites[b.Value]++
		}
		if total != 200 || by == "attacker" && (sites[stranger] != 1 || sites["10.0.0.9"] != 2) {
			t.Errorf("by %s: %d groups; a private address is a host at each site, a public one is one: %v", by, total,
				sites)
		}
	}
}

func TestMatchesNamesAllOrNone(t *testing.T) {
	o := newOffice(t)
	for i := range MatchesMax {
		o.raise(county, 1, fmt.Sprint(i))
	}
	o.raise(county, 2, "one more")
	if m := must(o.Matches(t.Context(), chen,
		Filter{Levels: []string{"1"}, Limit: 1})); len(m.Groups) != MatchesMax || m.Total != MatchesMax {
		t.Errorf("%d of %d", len(m.Groups), m.Total)
	}
	if m := must(o.Matches(t.Context(), chen,
		Filter{})); len(m.Groups) != 0 || m.Total != MatchesMax+1 || m.Limit != MatchesMax {
		t.Errorf("%d of %d", len(m.Groups), m.Total)
	}
}

func TestAttacksFollowTheFilter(t *testing.T) {
	o := newOffice(t)
	for _, attacker := range []string{stranger, "192.0.2.1"} {
		o.seen("scan", attacker, portal, Group{Stage: correlate.Reconnaissance})
		o.seen("exploit of "+attacker, attacker, portal, Group{Stage: correlate.Access})
	}
	o.seen("noise", "192.0.2.2", "10.0.0.2", Group{})
	for words, want := range map[string]string{"": "2 5 1", "exploit " + stranger: "1 1 0", "noise": "0 1 1"} {
		all := must(o.Attacks(t.Context(), chen, Filter{Text: words}))
		if got := fmt.Sprint(all.Total, all.Groups,
			all.Uncorrelated); got != want || all.Total > 0 && all.Attacks[0].Groups != 2 {
			t.Errorf("%q: attacks, groups and loose ones are %s, want %s, and each attack whole", words, got, want)
		}
	}
}

func TestTheAuditNamesWhatIsBlocked(t *testing.T) {
	o, ctx := newOffice(t), t.Context()
	blocked := must(o.Decide(ctx, chen, Decision{
		Verb:   Block,
		Groups: []ID{o.request("1", 1, 1, ""), o.request("2", 1, 1, "")},
	})).Done
	undone := must(o.Undo(ctx, chen, blocked)).Done
	var many []Receipt
	for i := range maxAuditedAddresses + 2 {
		many = append(many, Receipt{Address: fmt.Sprint("192.0.2.", i)})
	}
	got := []string{auditText(Block, blocked), auditText(Undo, undone), auditText(Take, []Receipt{{}})}
	if want := []string{
		"block " + stranger, "undo " + stranger, "take",
	}; !slices.Equal(got, want) || !strings.HasSuffix(auditText(Block, many), " 192.0.2.19 +2") {
		t.Error(got, auditText(Block, many))
	}
}

// A cursor that is read is written again as one that means the same.
func FuzzCursor(f *testing.F) {
	o := must(newOrder(&Query{Sort: "title"}, nil))
	f.Add(o.cursor(&position{textKey("a.b"), -1, "id"}))
	f.Add(o.cursorTag + ".AAAA")
	f.Fuzz(func(t *testing.T, cursor string) {
		if p, err := o.readCursor(cursor); err == nil && *must(o.readCursor(o.cursor(p))) != *p {
			t.Errorf("%+v", p)
		}
	})
}

func TestAGroupDoesNotInheritTheStandingOfItsPlace(t *testing.T) {
	o, ctx := newOffice(t), t.Context()
	o.recent.maxGroups = 10
	taken := map[ID]bool{}
	for i := range 60 {
		if id := o.raise(county, 1,
			fmt.Sprint(i%25)); i%3 == 0 &&
			len(must(o.Decide(ctx, chen, Decision{Verb: Take, Groups: []ID{id}})).Done) > 0 {
			taken[id] = true
		}
		l := must(o.List(ctx, chen, Filter{Limit: 20}))
		if l.Total != len(o.recent.groups) || len(o.recent.list) > 11 {
			t.Fatalf("%d listed, %d held in %d places", l.Total, len(o.recent.groups), len(o.recent.list))
		}
		for _, g := range l.Groups {
			if (g.State == StateTaken) != taken[g.ID] {
				t.Fatalf("after %d alerts %s is %s", i, g.Source, g.State)
			}
		}
	}
}

func TestSignaturesThatMatchLateJoinTheirWebAttack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		o.request("jndi", 1, 4000, "")
		o.alerts[0].Detector = "web"
		for _, rules := range []string{"1 2", "3"} {
			<-time.After(20 * time.Second)
			for rule := range strings.FieldsSeq(rules) {
				o.request(rule, 2, 4000, "")
			}
		}
		if got := rulesOf(must(o.Search(t.Context(), chen,
			Query{Filter: Filter{Limit: 9}, Fold: true}))); got != "3 jndi+1+2" {
			t.Error(got)
		}
	})
}
