package scenario

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

func read(t testing.TB, text string) []*Scenario {
	t.Helper()
	list, refused := Read("s.yaml", []byte(text), rule.Options{})
	if refused != nil {
		t.Fatal(refused)
	}
	return list
}

func detector(t testing.TB, list []*Scenario, m *Memory) *Detector {
	t.Helper()
	model, err := dnswatch.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	return NewDetector(list, Site{Inside: netip.Addr.IsPrivate}, model, m)
}

// at makes an event of "name=value name=value".
func at(second int, fields string) *event.Event {
	e := &event.Event{}
	e.Reset("test", time.Unix(1_800_000_000+int64(second), 0))
	for pair := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(pair, "=")
		e.Str(e.Name(name), value)
	}
	return e
}

func series(n, apart int, fields string) (events []*event.Event) {
	for i := range n {
		events = append(events, at(i*apart, strings.ReplaceAll(fields, "#", fmt.Sprint(i))))
	}
	return events
}

// play returns the reasons of all alerts.
func play(d *Detector, events ...*event.Event) (said string) {
	j := d.NewJudge(func(a *alert.Alert) { said += fmt.Sprint(a.Metadata[LabelWhy]) })
	for _, e := range events {
		j.Event(e)
	}
	return said
}

const (
	in, out = " source.ip=1.1.1.1 destination.ip=10.0.0.1 ", " source.ip=10.0.0.1 destination.ip=1.1.1.1 "
	failed  = in + "event.category=authentication event.outcome=failure"
	passed  = " event.category=authentication event.outcome=success user.name=li"
	day     = 86400
)

// Each case has what comes before, then an event that completes the scenario, and one that is like it and does not.
func TestEachScenarioAndItsLookalike(t *testing.T) {
	const get, flow = in +
		"http.request.method=GET http.response.status_code=", out +
		"network.transport=tcp source.packets=9 destination.packets=9 destination.port="
	const inside, post = " source.ip=10.0.0.1 destination.ip=10.0.1.", in + "http.request.method=POST url.path="
	const ssh, smb1 = in +
		"destination.port=22 network.protocol=ssh source.packets=20 destination.packets=15 destination.bytes=", " destination.port=445 fengsui.smb.command=SMB1_COMMAND_TREE_CONNECT_ANDX"
	const syn, echo = " destination.port=23 fengsui.flow.tcp_flags_client=S", " network.transport=icmp fengsui.icmp.type="
	shipped, week := read(t, AllShipped), series(7, day, out+passed)
	for _, c := range []struct {
		name    string
		before  []*event.Event
		yes, no *event.Event
		why     string
	}{
		{"password-burst", series(4, 0, failed), at(2, failed), at(3, failed), "[5 times in 2s]"},
		{"short-sessions", series(7, 5, ssh+"3400"), at(35, ssh+"3400"), at(35, ssh+"9000"), "[8 times in 35s]"},
		{
			"web-login-guessing",
			series(29, 0, post+"/doLogin.do"),
			at(1, post+"/doLogin.do"),
			at(1, post+"/save.do"),
			"[30 times in 1s]",
		},
		{
			"host-sweep",
			series(5, 0, inside+"#"+syn),
			at(1, inside+"9"+syn),
			at(1, inside+"9"+strings.Replace(syn, "=S", "=APSF", 1)),
			"[6 different destination.ip in 1s]",
		},
		{
			"ping-sweep",
			series(11, 0, inside+"#"+echo+"8"),
			at(1, inside+"99"+echo+"8"),
			at(1, inside+"99"+echo+"3"),
			"[12 different destination.ip in 1s]",
		},
		{
			"outbound-scan",
			series(19, 0, "source.ip=10.0.0.1 destination.ip=1.1.2.#"+syn),
			at(1, out+syn),
			at(1, inside+"9"+syn),
			"[20 different destination.ip in 1s]",
		},
		{
			"web-scan",
			series(24, 0, get+"404 url.path=/a#"),
			at(1, get+"404 url.path=/b"),
			at(1, get+"404 url.path=/b.png"),
			"[25 different route in 1s]",
		},
		{
			"smb-worm",
			series(3, 1, inside+"#"+smb1),
			at(3, inside+"9"+smb1),
			at(3, inside+"9"+strings.Replace(smb1, "SMB1", "SMB2", 1)),
			"[4 different destination.ip in 3s]",
		},
		{"password-guessing", series(9, 1, failed), at(119, failed), at(120, failed), "[10 times in 1m59s]"},
		{
			"password-spraying",
			series(9, 1, failed+" user.name=u#"),
			at(9, failed+" user.name=v"),
			at(9, failed+" user.name=U1"),
			"[10 different user.name in 9s]",
		},
		{"password-guessed", series(15, 1, failed+" user.name=li"), at(20, in+passed), at(2000, in+passed), "[15 times in 14s]"},
		{"password-guessed", series(15, 1, failed+" user.name=li"), at(14, in+passed), at(-1, in+passed), "[15 times in 14s]"},
		{
			"login-elsewhere",
			week,
			at(7*day, in+passed),
			at(7*day, "source.ip=10.9.9.9"+passed),
			"[place 1.1.0.0/16 is not among the habits of 7 days]",
		},
		{
			"login-odd-hour",
			week,
			at(7*day+11*3600, out+passed),
			at(7*day+3600, out+passed),
			"[hour 3 is not among the habits of 7 days]",
		},
		{"weak-password", nil, at(0, in+passed+" tags=weak-password"), at(0, failed+" tags=weak-password"), "[]"},
		{"illegal-outbound", nil, at(0, flow+"443 network.protocol=rdp"), at(0, flow+"3389"), "[]"},
		{
			"exploit-answered",
			nil,
			at(0, get+"200 url.original=/../etc/passwd"),
			at(0, get+"404 url.original=/../etc/passwd"),
			"[]",
		},
		{
			"exploit-called-back",
			series(1, 0, in+"url.original=/?a=${jndi:ldap://x}"),
			at(1, flow+"1389"),
			at(1, "source.ip=10.0.0.2 destination.port=1389"),
			"[]",
		},
		{
			"web-shell", series(1, 0, in+"fengsui.file.direction=to_server network.protocol=http file.name=a.jsp"),
			at(day, get+"200 url.path=/up/a.jsp"), at(day, get+"200 url.path=/index.jsp"), "[]",
		},
		{
			"database-sensitive",
			nil,
			at(0, in+"fengsui.db.operation=DELETE fengsui.db.rows=50000"),
			at(0, in+"fengsui.db.operation=DELETE fengsui.db.rows=5"),
			"[]",
		},
	} {
		one := slices.DeleteFunc(slices.Clone(shipped), func(s *Scenario) bool { return s.Name != c.name })
		if got := play(detector(t, one, &Memory{}), append(slices.Clone(c.before), c.yes, c.yes)...); got != c.why {
			t.Errorf("%s: got %q, want once %q", c.name, got, c.why)
		}
		if got := play(detector(t, one, &Memory{}), append(slices.Clone(c.before), c.no)...); got != "" {
			t.Errorf("%s fires on what is harmless: %s", c.name, got)
		}
	}
}

const five = "{scenario: a, title: a, by: user.name, steps: [{match: {user.name: '*'}, bucket: {holds: 5, leak: 1h}}]}"

func TestAFloodOfKeysIsCountedAndHidesNothing(t *testing.T) {
	m := &Memory{}
	d := detector(t, read(t, five), m)
	d.steps[0].maxKeys = 100
	got := play(d, slices.Concat(series(4, 0, "user.name=li"), series(199, 0, "user.name=u#"),
		series(1, 0, "user.name=li"))...)
	if got == "" || len(d.steps[0].keys) != 100 || m.Evicted() != 100 {
		t.Errorf("alerts %q, %d keys, %d given up", got, len(d.steps[0].keys), m.Evicted())
	}
}

func TestJudgesCountTogetherOverAChangeOfScenarios(t *testing.T) {
	var m Memory
	var alerts atomic.Int32
	var judges sync.WaitGroup
	for range 5 {
		j := detector(t, read(t, five), &m).NewJudge(func(*alert.Alert) { alerts.Add(1) })
		judges.Go(func() { j.Event(at(0, "user.name=li")) })
	}
	if judges.Wait(); alerts.Load() != 1 {
		t.Errorf("%d alerts", alerts.Load())
	}
}

func TestAnEventFromNextYearEmptiesNoBucket(t *testing.T) {
	events := series(5, 1, "user.name=li")
	events[2].Ingest, events[2].Time = events[2].Time, at(365*day, "").Time
	if got := play(detector(t, read(t, five), &Memory{}), events...); got != "[5 times in 4s]" {
		t.Error(got)
	}
}

func TestAnOldWindowsLogCountsByItsOwnTimes(t *testing.T) {
	arrival := at(1000*day, "").When()
	for apart, want := range map[int]int{1: 1, day: 0} {
		var times []time.Time
		j := detector(t, read(t, five), &Memory{}).NewJudge(func(a *alert.Alert) { times = append(times, a.Time) })
		for _, e := range series(5, apart, "user.name=li winlog.event_id=4625") {
			e.At(event.TimeClaimed, e.When())
			e.Time, e.Ingest = arrival.UnixNano(), arrival.UnixNano()
			j.Event(e)
		}
		if !slices.Equal(times, slices.Repeat([]time.Time{arrival}, want)) {
			t.Errorf("%d seconds apart: alerts at %v, want %d at %v", apart, times, want, arrival)
		}
	}
}

func TestRefusalsSayWhereAndWhy(t *testing.T) {
	for _, c := range [][3]string{
		{"title", "titel", `s.yaml:1:15: "titel" is not known`},
		{"by: user.name", "by: user.nam", `"user.nam" is no field`},
		{"holds: 5", "holds: -1", "a whole number from 1"},
		{", leak: 1h", "", "leak is missing"},
		{"1h", "0s", "a time from 1ms"},
		{"bucket", "rhythm: 9, bucket", "one gauge"},
		{"bucket", "by: [hour, place], bucket", "as many fields"},
		{"user.name: '*'", "user.name|odd: x", `modifier "odd"`},
		{"{user.name: '*'}", "&a [*a, *a]", "too much YAML"},
		{"title: a", "title: a, off: false", "off says why"},
		{five, five + "\n---\n" + five, "is there twice"},
	} {
		if _, refused := Read("s.yaml", []byte(strings.Replace(five, c[0], c[1], 1)),
			rule.Options{}); !strings.Contains(fmt.Sprint(refused), c[2]) {
			t.Errorf("%s: got %v, want %s", c[1], refused, c[2])
		}
	}
}

func FuzzRead(f *testing.F) {
	for doc := range strings.SplitSeq(AllShipped+"---\n"+five, "---\n") {
		f.Add(doc)
	}
	events := series(7, day, failed+" user.name=li dns.question.name=#.a.cn source.bytes=1")
	f.Fuzz(func(t *testing.T, text string) {
		list, _ := Read("", []byte(text), rule.Options{})
		play(detector(t, list, &Memory{}), events...)
	})
}

// BenchmarkHundredScenarios runs the shipped ones four times over, on events of which every one counts for several.
func BenchmarkHundredScenarios(b *testing.B) {
	var list []*Scenario
	for i := range 5 {
		list = append(list, read(b, strings.ReplaceAll(Shipped, "scenario: ", fmt.Sprint("scenario: s", i)))...)
	}
	events := slices.Concat(series(250, 1, failed+" user.name=u#"), series(250, 1, "source.ip=10.0.0.#"+passed),
		series(250, 1,
			"source.ip=10.0.0.# destination.ip=1.1.1.# destination.port=8443 network.transport=tcp source.packets=9 source.bytes=900"),
		series(250, 1,
			out+"source.port=5 dns.id=# dns.question.name=www.site#.com dns.question.type=A dns.answers.data=2.2.2.#"))
	j := detector(b, list[:100], &Memory{}).NewJudge(func(*alert.Alert) {})
	for i := 0; b.Loop(); i++ {
		e := events[i%len(events)]
		e.Time += int64(250 * time.Second)
		j.Event(e)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
}

func TestTheLimitOfKeysIsSharedOut(t *testing.T) {
	m := &Memory{KeysMax: 1600}
	play(detector(t, read(t, five), m), series(150, 0, "user.name=u#")...)
	if m.Keys() != 100 || m.Evicted() != 50 {
		t.Errorf("%d keys, %d given up", m.Keys(), m.Evicted())
	}
}

func TestFirstRemoteExecution(t *testing.T) {
	const host = " winlog.computer_name=pc1 winlog.event_id="
	const logon = host + "4624 user.name=li winlog.event_data.LogonType=3 source.ip="
	const keyboard = host + "4624 user.name=li winlog.event_data.LogonType=2 source.ip=127.0.0.1"
	const wmi = host + `4688 process.parent.executable=C:\Windows\System32\wbem\WmiPrvSE.exe`
	one := slices.DeleteFunc(read(t, Shipped), func(s *Scenario) bool { return s.Name != "first-remote-execution" })
	for name, c := range map[string]struct {
		days                int
		usual, logon, after string
		delay               int
		alerts              bool
	}{
		"a service":           {7, logon + "10.0.0.1", logon + "10.0.0.2", host + "7045", 2, true},
		"WMI on a PC":         {7, keyboard, logon + "10.0.0.2", wmi, 2, true},
		"still learning":      {3, logon + "10.0.0.1", logon + "10.0.0.2", host + "7045", 2, false},
		"a known address":     {7, logon + "10.0.0.1", logon + "10.0.0.1", host + "7045", 2, false},
		"much later":          {7, logon + "10.0.0.1", logon + "10.0.0.2", host + "7045", 600, false},
		"an ordinary user":    {7, keyboard, logon + "10.0.0.2 winlog.event_data.ElevatedToken=%%1843", wmi, 2, false},
		"Windows' own change": {7, keyboard, logon + "10.0.0.2", host + "4698 winlog.event_data.SubjectUserName=PC1$", 2, false},
	} {
		events := append(series(c.days, day, c.usual), at(c.days*day, c.logon), at(c.days*day+c.delay, c.after))
		if got := play(detector(t, one, &Memory{}), events...); (got != "") != c.alerts {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
