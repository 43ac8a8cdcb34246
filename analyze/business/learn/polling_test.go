package learn

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/business"
)

// timer is a page that asks again and again while its user is at work.
type timer struct {
	period time.Duration
	jitter float64
	tabs   int
	only   string // the one account that has it; "": all
	target func(r *rand.Rand, at time.Time) string
}

func fixed(target string) func(*rand.Rand, time.Time) string {
	return func(*rand.Rand, time.Time) string { return target }
}

func random(format string) func(*rand.Rand, time.Time) string {
	return func(r *rand.Rand, _ time.Time) string { return fmt.Sprintf(format, r.IntN(1e8)) }
}

// polledDay has six people of two roles, who view about eleven records an hour through the request views, with pauses
// that are more even than real ones.
func polledDay(r *rand.Rand, day int, views string, timers []timer) (all []request) {
	for i := range 6 {
		add := func(at time.Duration, target string) {
			verb, where, _ := strings.Cut(target, " ")
			all = append(all, request{
				at.Truncate(time.Second), fmt.Sprint("u", i), fmt.Sprint("10.1.0.", i+1), verb, where, 1,
			})
		}
		for at := 9 * time.Hour; at < 15*time.Hour; at += time.Duration(60+r.IntN(540)) * time.Second {
			add(at, strings.ReplaceAll([]string{views, "GET /audit/file.do?id=N"}[i/4], "N", fmt.Sprint(r.IntN(1e6))))
		}
		for _, t := range timers {
			for tab := 0; tab < max(t.tabs, 1) && (t.only == "" || t.only == fmt.Sprint("u", i)); tab++ {
				for at := 9*time.Hour + time.Duration(r.Int64N(int64(t.period))); at < 15*time.Hour; at += time.Duration(float64(t.period) * (1 + t.jitter*(2*r.Float64()-1))) {
					add(at, t.target(r, midnight(day).Add(at)))
				}
			}
		}
	}
	return all
}

func learnPolled(l *Learner, views string, timers ...timer) *Learner {
	r := rand.New(rand.NewPCG(8, 29))
	for day := range 3 {
		play(day, polledDay(r, day, views, timers), l.Event)
	}
	return l
}

func TestPollingIsToldFromWork(t *testing.T) {
	f := func(want, views string, timers ...timer) {
		t.Helper()
		var got []string
		for _, p := range learnPolled(New(), views, timers...).Polls() {
			got = append(got, p.Pattern()+map[bool]string{true: " counted"}[p.Counted])
		}
		if slices.Sort(got); strings.Join(got, ", ") != want {
			t.Errorf("found %q, want %q", got, want)
		}
	}
	const detail = "GET /detail.do?id=N"
	every := func(period time.Duration, target string) timer { return timer{period: period, target: fixed(target)} }
	f("", detail)
	f("", "POST /search") // the record is named in the body
	for _, period := range []time.Duration{20 * time.Second, 47 * time.Second, 5 * time.Minute, 20 * time.Minute} {
		f("/unread", detail, every(period, "GET /unread"))
		f("/unread", detail, timer{period: period, jitter: 0.3, target: fixed("POST /unread")})
	}
	f("/unread", detail, timer{period: time.Minute, jitter: 0.05, tabs: 3, target: fixed("GET /unread")})
	f("/unread", detail, timer{
		period: time.Minute,
		target: func(_ *rand.Rand, at time.Time) string { return fmt.Sprint("GET /unread?since=", at.UnixMilli()) },
	})
	for _, buster := range []string{"_=%d", "x=0.%08d", "%d", "zz=%x"} {
		f("/unread", detail, timer{period: time.Minute, target: random("GET /unread?" + buster)})
	}
	f("/admin/todo, /unread", detail, every(time.Minute, "GET /unread"), every(90*time.Second, "GET /admin/todo"))
	f("/screen", detail, timer{period: time.Minute, only: "u0", target: fixed("GET /screen")})
	f("/do?op=unread", "GET /do?op=view&id=N", every(time.Minute, "GET /do?op=unread"))
	f("/do?code=1001", "GET /do?code=2001&id=N", every(time.Minute, "GET /do?code=1001"))

	// What is regular and gives out data still counts.
	f("", detail, timer{period: 10 * time.Second, only: "u0", target: random("GET /detail.do?id=%d")})
	f("", "POST /search", timer{period: 10 * time.Second, only: "u0", target: fixed("POST /search")})
	f("", detail, timer{period: time.Minute, only: "u0", target: random("GET /case/%d")})
	f("/case/* counted", detail, timer{period: time.Minute, target: random("GET /case/%d")})
	f("/export counted", detail, every(time.Minute, "GET /export"))
	f("/detail.do counted", detail, every(30*time.Second, "GET /detail.do?id=0"))
}

func TestPollingHidesNeitherRolesNorABulkViewer(t *testing.T) {
	const detail = "GET /detail.do?id=N"
	poll := timer{period: time.Minute, target: fixed("GET /msg/unreadCount.do")}
	l := learnPolled(New(), detail, poll)
	if !l.StartSecondPass() || learnPolled(l, detail, poll).StartSecondPass() {
		t.Fatal("want exactly two passes")
	}
	text, err := l.Propose("benefits")
	for _, want := range []string{
		"does: nothing}  # 6480 acts, polled every 1m0s by 6 clients", "[u0, u1, u2, u3]", "[u4, u5]",
	} {
		if err != nil || !strings.Contains(string(text), want) {
			t.Fatalf("%v: want %s in\n%s", err, want, text)
		}
	}
	list, err := business.Read("proposal", text)
	if err != nil {
		t.Fatal(err)
	}
	var raised []string
	judge := business.NewDetector(list, business.Site{}, &business.Memory{}).NewJudge(func(a *alert.Alert) {
		raised = append(raised, a.Rule+" "+a.Entity)
	})
	r := rand.New(rand.NewPCG(1, 2))
	play(7, polledDay(r, 7, detail, []timer{poll}), judge.Event)
	day := polledDay(r, 8, detail, []timer{poll})
	for i := range 400 {
		day = append(day, request{
			13*time.Hour + time.Duration(i)*7500*time.Millisecond,
			"u1",
			"10.1.0.2",
			"GET",
			fmt.Sprint("/detail.do?id=", i),
			1,
		})
	}
	if play(8, day, judge.Event); len(raised) != 1 || !strings.HasPrefix(raised[0], "bulk-viewing user:u1,") {
		t.Errorf("raised %q", raised)
	}
}
