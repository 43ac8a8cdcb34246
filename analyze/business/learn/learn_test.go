package learn

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/business"
	"fengsui/capture/event"
)

var offices = flag.Int("offices", 1, "how many offices live through their month")

type request struct {
	at                         time.Duration
	account, from, verb, where string
	rows                       int
}

type worker struct {
	name, desk string
	pace       float64 // requests an hour
	pages      []string
}

// office is made-up people whose log names no roles. They differ in pace, their hours differ again, Mondays and the
// month's end are busy, some stay late or come on a Saturday; a night desk and a program never rest.
type office struct {
	*rand.Rand
	staff []worker
}

func newOffice(seed uint64) *office {
	o := &office{Rand: rand.New(rand.NewPCG(seed, 14))}
	hire := func(role string, n int, pace float64, pages ...string) {
		for i := range n {
			o.staff = append(o.staff, worker{
				fmt.Sprint(role, i),
				fmt.Sprintf("10.1.%d.%d", i%3, len(o.staff)+1),
				pace * o.spread(0.45),
				pages,
			})
		}
	}
	hire("clerk", 8+o.IntN(20), 4+12*o.Float64(), "GET /citizens/%d", "GET /citizens/%d", "POST /search?q=%d",
		"POST /claims/%d")
	hire("auditor", 4, 30, "GET /files/%d", "GET /payments/%d")
	hire("night", 3, 5, "GET /calls/%d", "POST /calls/%d")
	hire("sync", 1, 20, "GET /api/v1/changes/%d")
	return o
}

func (o *office) spread(sigma float64) float64 { return math.Exp(sigma * o.NormFloat64()) }

// day 0 is a Monday.
func (o *office) day(day int) (all []request) {
	rush := o.spread(0.2)
	if day%7 == 0 || day%30 > 27 {
		rush *= 2
	}
	for _, w := range o.staff {
		from, to := 8, 18
		switch {
		case w.name == "sync0":
			from, to = 0, 24
		case strings.HasPrefix(w.name, "night"):
			from, to = 20, 30
		case day%7 > 4 && o.IntN(20) > 0, o.IntN(12) == 0:
			continue
		case o.IntN(10) == 0:
			to += 1 + o.IntN(4)
		}
		for hour := from; hour < to; hour++ {
			all = append(all, o.hour(w, hour%24, int(w.pace*rush*o.spread(0.5)))...)
		}
		if strings.HasPrefix(w.name, "auditor") {
			all = append(all, request{
				16 * time.Hour, w.name, w.desk, "GET", "/files/export", int(1500 * o.spread(0.3)),
			})
		}
	}
	return all
}

func (o *office) hour(w worker, hour, requests int) (all []request) {
	for range requests {
		verb, where, _ := strings.Cut(fmt.Sprintf(w.pages[o.IntN(len(w.pages))], o.IntN(1e6)), " ")
		r := request{time.Duration(hour*3600+o.IntN(3600)) * time.Second, w.name, w.desk, verb, where, 1}
		if strings.Contains(where, "search") {
			r.rows = o.IntN(21)
		}
		all = append(all, r)
	}
	return all
}

func midnight(day int) time.Time { return time.Date(2026, 3, 1+day, 16, 0, 0, 0, time.UTC) }

func play(day int, all []request, to func(*event.Event)) {
	slices.SortFunc(all, func(a, b request) int { return cmp.Compare(a.at, b.at) })
	var e event.Event
	for _, r := range all {
		e.Reset("json", midnight(day).Add(r.at))
		e.Class = event.ClassLog
		e.Str(event.ServiceName, "benefits")
		e.Str(event.UserName, r.account)
		e.Str(event.SourceIP, r.from)
		e.Str(event.HTTPRequestMethod, r.verb)
		e.Str(event.URLOriginal, r.where)
		e.Int(e.Name("rows"), int64(r.rows))
		to(&e)
	}
}

// proposed is learnt from a week that holds more, and is not corrected.
func (o *office) proposed(t *testing.T, more []request, emit func(*alert.Alert)) func(*event.Event) {
	l := New()
	for day := range 7 {
		play(day, append(o.day(day), more...), l.Event)
		more = nil
	}
	text, err := l.Propose("benefits")
	if err != nil {
		t.Fatal(err)
	}
	list, err := business.Read("proposal", text)
	if err != nil {
		t.Fatal(err)
	}
	return business.NewDetector(list, business.Site{}, &business.Memory{}).NewJudge(emit).Event
}

func TestAnOrdinaryMonthAndOneWhoViewsTooMuch(t *testing.T) {
	needless, slowest := map[string]int{}, time.Duration(0)
	for seed := range *offices {
		var alerts []*alert.Alert
		o := newOffice(uint64(seed))
		judge := o.proposed(t, nil, func(a *alert.Alert) { alerts = append(alerts, a) })
		for day := 7; day < 37; day++ {
			play(day, o.day(day), judge)
		}
		for _, a := range alerts {
			needless[a.Rule]++
		}
		if len(alerts) > 4 {
			t.Errorf("office %d: %d alerts in an ordinary month", seed, len(alerts))
		}

		day, views := o.day(37), map[string]int64{}
		for _, r := range day {
			if strings.HasPrefix(r.account, "clerk") && !strings.Contains(r.where, "claims") {
				views[fmt.Sprint(r.account, "/", int(r.at.Hours()))]++
			}
		}
		thief := o.staff[0]
		thief.pages, alerts = thief.pages[:1], nil
		play(37, append(day, o.hour(thief, 14, 20*int(business.Median(slices.Collect(maps.Values(views)))))...), judge)
		i := slices.IndexFunc(alerts, func(a *alert.Alert) bool {
			return a.Rule == "bulk-viewing" && strings.HasPrefix(a.Entity, "user:clerk0,")
		})
		if i < 0 {
			t.Errorf("office %d: twenty times the views of peers were not found", seed)
			continue
		}
		slowest = max(slowest, alerts[i].Time.Sub(midnight(37))-14*time.Hour)
	}
	if t.Logf("%d offices, 30 days each: needless alerts %v; the slowest was found after %v", *offices, needless,
		slowest); slowest > time.Hour {
		t.Fail()
	}
}

func TestAbuseInTheWeekIsNotLearnt(t *testing.T) {
	var rules []string
	abuse := []request{{3 * time.Hour, "clerk1", "203.0.113.9", "GET", "/files/export", 90_000}}
	play(8, abuse, newOffice(0).proposed(t, abuse, func(a *alert.Alert) { rules = append(rules, a.Rule) }))
	if got := strings.Join(rules, " "); got != "bulk-export odd-hours odd-address" {
		t.Error(got)
	}
}

// FuzzPropose has strangers write into the log: the proposal must stay one that can be read.
func FuzzPropose(f *testing.F) {
	for _, text := range []string{
		"li", "a]}\noff: [odd-hours]", "*", "null", "\x00\x7f\xff\u2028", "/a b/[", "true", "<<", `"\`, ".inf",
	} {
		f.Add(text, text)
	}
	f.Fuzz(func(t *testing.T, account, where string) {
		l := New()
		play(0, []request{{0, "li", "10.0.0.1", "GET", "/a", 1}, {0, account, "10.0.0.1", "GET", where, 1}}, l.Event)
		if text, err := l.Propose("a"); err != nil || strings.Contains(string(text), "\noff:") {
			t.Errorf("%v\n%s", err, text)
		}
	})
}
