package business

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
)

const described = `system: shop
logs: {app: shop}
servers: 10.0.0.5:80
roles:
  clerk: {accounts: "clerk*"}
  admin: {accounts: root, hours: 22:00-06:00}
resources:
  settings: {path: [/admin/**, "POST /do?op=grant"], roles: admin}
`

type office struct {
	Memory
	judge  engine.EventEvaluator
	now    time.Time
	alerts []*alert.Alert
}

func (o *office) open(t testing.TB, text string, site Site) *office {
	list, err := Read("shop.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	o.now = time.Date(2026, 3, 2, 2, 0, 0, 0, time.UTC) // Monday, ten in Beijing
	o.judge = NewDetector(list, site, &o.Memory).NewJudge(func(a *alert.Alert) { o.alerts = append(o.alerts, a) })
	return o
}

func (o *office) line(account string, pairs ...string) {
	var e event.Event
	e.Reset("json", o.now)
	e.Class, pairs = event.ClassLog, append(pairs, "app", "shop", "user.name", account)
	for i := 0; i < len(pairs); i += 2 {
		e.Str(e.Name(pairs[i]), pairs[i+1])
	}
	o.judge.Event(&e)
}

func (o *office) raised() string {
	var rules []string
	for _, a := range o.alerts {
		rules = append(rules, a.Rule)
	}
	o.alerts = nil
	return strings.Join(rules, " ")
}

func TestMistakesAreRefusedWithTheirPlace(t *testing.T) {
	const head = "system: a\nlogs: {app: a}\n"
	for text, want := range map[string]string{
		"system: a":                                            "would match everything",
		"system: a\nlogs: {}":                                  "a.yaml:2:7: a map of 1 to",
		"system: a\nlogs: {app: '*'}":                          "other systems",
		"system: a\nlogs: {event.kind: event}":                 "lines of every system",
		"system: a\nservers: 0.0.0.0:80":                       "one address",
		head + "networks: 0.0.0.0/0":                           "a.yaml:3:11: 0.0.0.0/0 matches every address",
		head + "resources: {all: {path: /**, does: nothing}}":  "matches everything",
		head + "roles: {all: {accounts: '*', program: true}}":  "matches everything",
		head + "resources: {x: {path: /x, roles: boss}}":       "not among the roles",
		head + "roles: {a: {accounts: li}, b: {accounts: Li}}": "another role",
		head + "limits: {peers: 1}":                            "from 2 to",
		head + "hours: 9-5":                                    "07:30-19:00",
		head + "hour: always":                                  `"hour" is not known`,
		head + "off: too-many-alerts":                          "is none of",
		head + "title: &a x":                                   "a value of",
		head + "---\n" + head:                                  "twice",
		head + "title: \xc9\xe7":                               "UTF-8",
	} {
		if _, err := Read("a.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestPagesCannotBeDisguised(t *testing.T) {
	for target, sensitive := range map[string]bool{
		"/admin":                   true,
		"//ADMIN/users/":           true,
		"/x/..;/%61dmin;a=b/users": true,
		"http://shop/admin/a.css":  true,
		"/do?a=1&op=gr%61nt":       true,
		"/administration":          false,
		"/news?from=/admin/":       false,
		"/do?op=granted":           false,
	} {
		o := new(office).open(t, described, Site{})
		if o.line("Clerk1", "path", target, "http.request.method",
			"POST"); (o.raised() == "sensitive-page") != sensitive {
			t.Errorf("%s: want %v", target, sensitive)
		}
	}
}

func TestAWrongDescriptionRaisesFewAlertsAndHidesNothing(t *testing.T) {
	o := new(office).open(t, described+"hours: 03:00-03:01", Site{})
	const systemActorsMax = actorsMax / systemShare
	const people = systemActorsMax + 100
	for i := range people {
		o.line(fmt.Sprint("clerk", i), "path", "/")
	}
	o.line("clerk1", "path", "/export", "rows", "5000")
	if got := o.raised(); got != strings.Repeat("odd-hours ", maxAlertsPerHour)+"too-many-alerts bulk-export" {
		t.Errorf("%.400s", got)
	}
	if o.Actors() != len(o.systems["shop"].actors) {
		t.Errorf("%d actors are counted", o.Actors())
	}
	if o.Withheld.Load() < people-maxAlertsPerHour || o.Crowded.Load() == 0 ||
		len(o.systems["shop"].actors) > systemActorsMax {
		t.Errorf("%d withheld, %d crowded out", o.Withheld.Load(), o.Crowded.Load())
	}
	var reads int64
	day := o.TakeDays()[0]
	for _, u := range day.Uses {
		reads += u.Reads
	}
	if reads != people+1 || len(day.Uses) > usesMax+2 {
		t.Errorf("%d reads in %d uses", reads, len(day.Uses))
	}
}

func TestThePastOutlivesARestart(t *testing.T) {
	before, o := new(office).open(t, described, Site{}), new(office)
	for range baselineLearningDays + 1 {
		for _, who := range []string{"clerk1", "clerk2", "clerk3"} {
			before.line(who, "path", "/list", "rows", "50", "source.ip", "10.1.0.7")
		}
		before.now = before.now.AddDate(0, 0, 1)
	}
	if saved, err := before.Save(); err != nil || o.Restore(saved) != nil || before.raised() != "" {
		t.Fatal(err)
	}
	o.open(t, described, Site{}).now = before.now
	for range 30 { // while no peer is at work
		o.line("clerk1", "path", "/list", "source.ip", "10.1.9.9")
	}
	o.line("clerk2", "path", "/list", "rows", "900", "source.ip", "203.0.113.9")
	o.now = o.now.AddDate(0, 3, 0)
	o.line("clerk3", "path", "/list")
	if got := o.raised(); got != "bulk-viewing unusual-volume odd-address dormant-account" {
		t.Error(got)
	}
}

func TestTheSiteIsAsked(t *testing.T) {
	o := new(office).open(t, described+"days: working", Site{
		Worked: func(time.Time) bool { return false }, Mask: func(string) string { return "***" },
		Table: func(database, table string) (string, int, []string) { return database + "/" + table, 4, nil },
	})
	o.line("clerk1", "fengsui.db.name", "shop", "fengsui.db.statement", "SELECT * FROM people")
	if all := o.alerts; o.raised() != "table-dump odd-hours" || all[0].Indicator != "shop/people" ||
		all[0].Grade != alert.Critical || strings.Contains(fmt.Sprint(*all[0]), "clerk1") {
		t.Errorf("%+v", all)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(described, "/admin/%2e./a;b?c", "COPY (SELECT 1 FROM a WHERE 1=1) TO x; DROP TABLE b", int64(-1))
	f.Fuzz(func(t *testing.T, text, target, sql string, at int64) {
		if _, err := Read("", []byte(text)); err != nil {
			text = described
		}
		o := new(office).open(t, text, Site{})
		o.line("clerk", "fengsui.db.statement", sql)
		o.now = time.Unix(0, at)
		o.line("clerk", "path", target, "rows", sql)
	})
}

func BenchmarkAct(b *testing.B) {
	o := new(office).open(b, described, Site{})
	for i := 0; b.Loop(); i++ {
		o.now = o.now.Add(10 * time.Millisecond)
		o.line(fmt.Sprint("clerk", i%500), "path", "/citizens/12", "source.ip", "10.1.0.7")
	}
}
