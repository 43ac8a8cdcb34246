package normalize

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

// received is when the lines of the tests came in.
var received = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// set compiles packs written in a test.
func set(t testing.TB, texts ...string) *Set {
	t.Helper()
	var sources []Source
	for _, text := range texts {
		sources = append(sources, Source{"test.yaml", []byte(text)})
	}
	s, err := Compile(sources)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// fields reads a line and returns the fields as "name=value name=value", without those of the header.
func fields(r *Reader, line string, hints Hints) string {
	var h logs.Header
	h.Read([]byte(line), received, chinatime.Zone())
	hints.Received = received
	var e event.Event
	e.Reset("", received)
	if r.Line([]byte(line), &h, hints, &e) == Unread {
		return "unread"
	}
	var b strings.Builder
	list := e.Fields()
	for i := range list {
		if list[i].StartsValue() {
			b.WriteString(" " + e.NameOf(&list[i]) + "=")
		} else {
			b.WriteByte('|')
		}
		b.Write(e.AppendValue(nil, &list[i]))
	}
	if e.Severity != 0 {
		b.WriteString(" severity=" + string('0'+rune(e.Severity)))
	}
	return strings.TrimSpace(b.String())
}

func TestPairs(t *testing.T) {
	const spaces = "pack: p\nmarker: [\"id=x \"]\npairs: [{between: \" \", long: [sql], keys: [host]}]\nfields: {t.a: a, t.b: b, t.c: c, t.sql: sql}"
	const commas = "pack: p\nmarker: [\"id=x\"]\npairs: [{between: \",\", end: \").;\"}]\nfields: {t.a: a, t.b: b, t.c: c_d}"
	const colons = "pack: p\nmarker: [\"id=x\"]\npairs: [{between: [\";\", \"；\"], is: [\"=\", \":\"]}]\nfields: {t.a: a, t.b: 乙}"
	const left = "pack: p\nmarker: [\"id=x\"]\npairs: [{left: true}]\ntables: {y: {\"1\": one}}\nfields: {t.a: a, t.b: b y}"
	const oracle = "pack: p\nmarker: [\"id=x \"]\npairs: [{is: [\":\"], quote: \"'\\\"\", lengths: true}]\nfields: {t.a: A, t.b: B_C}"
	for _, c := range []struct{ pack, line, want string }{
		{spaces, "id=x a=1 b=2 c=3", "t.a=1 t.b=2 t.c=3"},
		{spaces, "id=x   c=3  a= b=2", "t.b=2 t.c=3"},
		{spaces, `id=x a="1 b=2" b="2"`, "t.a=1 b=2 t.b=2"},
		{spaces, `id=x a="say "yes" now" b=2`, `t.a=say "yes" now t.b=2`}, // quotes in quotes
		{spaces, `id=x a="one"b=2`, "t.a=one t.b=2"},                      // a space is missing
		{spaces, `id=x a =1 b= 2`, "t.a=1 t.b=2"},                         // spaces round the sign
		// spaces before a quote, too
		{spaces, `id=x a = "1 2" b = 2`, "t.a=1 2 t.b=2"},
		{colons, `id=x;a=""1""x;乙=2`, `t.a=""1""x t.b=2`},       // quotes that close nothing
		{spaces, `id=x a="never closed`, "t.a=never closed"},    // cut
		{spaces, `id=x a=two words b=2`, "t.a=two words t.b=2"}, // not quoted
		// only a known key ends free text
		{spaces, `id=x sql=select x=1 from t host=h a=1`, "t.a=1 t.sql=select x=1 from t"},
		{spaces, `id=x a=(null) b=N/A c=-`, ""},
		{commas, "id=x, An attack. (a=1, b=x,y, c d=3).", "t.a=1 t.b=x,y t.c=3"},
		{commas, "id=x,a(1003)=1,b=f(x).", "t.a=1 t.b=f(x)"},
		{colons, "id=x;a:1;乙=2", "t.a=1 t.b=2"},
		{colons, "id=x；a=10:20；乙:2", "t.a=10:20 t.b=2"},
		{left, "id=x a=1 b=1 c=3 c=4 d=-", "t.a=1 t.b=one id=x b=1 c=3"}, // what no field has as it is, once
		{oracle, `id=x A :[3] 'a b' B C:[1] '/'`, "t.a=a b t.b=/"},
		{oracle, `id=x A:[3] "a:b" B C:""`, "t.a=a:b"},
	} {
		if got := fields(NewReader(NewPacks(set(t, c.pack))), c.line, Hints{}); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

func TestReaders(t *testing.T) {
	const json = "pack: p\nmarker: ['\"id\"']\nbegin: message\njson: {rest: {x: kept.under}}\nfields: {t.a: a, t.b: b.c, t.tags: l}"
	const xml = "pack: p\nmarker: [\"<Event\"]\nxml: {rest: {EventData: winlog.event_data}}\nfields: {t.a: System.ID, t.p: System.Provider.Name}"
	const csv = "pack: p\nmarker: [\"one,\"]\ncsv: {columns: [_, a, b, c]}\nfields: {t.a: a, t.b: b, t.c: c}"
	const regex = "pack: p\nprograms: [q]\nregex: {find: 'from (?P<ip>[0-9.]+) twice'}\nfields: {source.ip: ip}"
	const patterns = "pack: p\nprograms: [q]\nread:\n- out: [\"bye {user:word} at {ip:ip}\"]\n- in: \"hello {user*} " +
		"from {ip}, {{x}\"\nfields: {t.case: \"@case\", user.name: user, source.ip: ip}"
	for _, c := range []struct{ pack, line, want string }{
		{
			json,
			`{"id":1,"a":"1","b":{"c":"\u4e2d\n\"x"},"l":["x","y"],"x":{"y":{"z":true}}}`,
			"t.a=1 t.b=中\n\"x t.tags=\"x\",\"y\" kept.under.y.z=true",
		},
		{json, `words [{"id":1,"a":null,"b":[{"c":2},{"c":3}],"l":["x"]}]`, "t.b=2 t.tags=x"},
		{json, `{"id":1,"a":"1","b":{"c":"cut`, "t.a=1 t.b=cut"},
		{json, `{"id":1,"a":HIGH,"l":[]}`, "t.a=HIGH"},
		{json, `"id" is no object`, "unread"},
		{
			xml,
			`<Event xmlns='x'><System><Provider Name='P'/><ID>4 &lt; &#x35;</ID></System><EventData><Data Name='Some'>v</Data><Data Name="Other"/></EventData></Event>`,
			"t.a=4 < 5 t.p=P winlog.event_data.Some=v",
		},
		{xml, `<Event><!-- x --><System><ID>7</ID><Cut`, "t.a=7"},
		{csv, `one,1,"two, ""x""",3,4`, `t.a=1 t.b=two, "x" t.c=3`},
		{csv, `one,1`, "t.a=1"},
		{regex, "Dec  7 10:00:00 q: from 192.0.2.1 twice", "source.ip=192.0.2.1 process.name=q"},
		{regex, "Dec  7 10:00:00 q: from 192.0.2.1 once", "unread"},
		{
			patterns,
			"Dec  7 10:00:00 q: hello a from b from 192.0.2.1, {x}",
			"t.case=in user.name=a from b source.ip=192.0.2.1 process.name=q",
		},
		{
			patterns,
			"Dec  7 10:00:00 q: bye a at 192.0.2.1 now",
			"t.case=out user.name=a source.ip=192.0.2.1 process.name=q",
		},
		{patterns, "Dec  7 10:00:00 q: bye a b at 192.0.2.1 now", "unread"},
	} {
		if got := fields(NewReader(NewPacks(set(t, c.pack))), c.line, Hints{}); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.line, got, c.want)
		}
	}
}

func TestFields(t *testing.T) {
	pack := func(emits string) string { return "pack: p\nmarker: [\"val=\"]\nread: \"val={v}\"\n" + emits }
	for _, c := range []struct{ emits, value, want string }{
		{"fields: {source.ip: v, source.port: v}", "192.0.2.1:80", "source.ip=192.0.2.1 source.port=80"},
		{"fields: {source.ip: v, source.port: v}", "[2001:db8::1]:80", "source.ip=2001:db8::1 source.port=80"},
		{"fields: {source.ip: v}", "::ffff:192.0.2.1", "source.ip=192.0.2.1"},
		{"fields: {source.ip: v}", "4-0a010164", "source.ip=10.1.1.100"},
		{"fields: {source.ip: v}", "0.0.0.0", ""},
		{"fields: {source.ip: v}", "1.2.3.4.5", ""},
		{"fields: {source.ip: v}", "192.0.2.1(ge0/1)", "source.ip=192.0.2.1"},
		{"fields: {host.ip: v}", `"192.0.2.1","192.0.2.2"`, "host.ip=192.0.2.1|192.0.2.2"},
		{"fields: {source.mac: v}", "0:0:5e:0:53:75", "source.mac=00:00:5e:00:53:75"},
		{"fields: {source.mac: v}", "0000-5e00-5375", "source.mac=00:00:5e:00:53:75"},
		{"fields: {process.pid: v}", "0x1f4", "process.pid=500"},
		{"fields: {file.hash.md5: v}", "ABCDEF", "file.hash.md5=abcdef"},
		{"fields: {vulnerability.id: v}", "x（CVE-2021-44228）", "vulnerability.id=CVE-2021-44228"},
		{"fields: {vulnerability.id: v}", "2014-5464", "vulnerability.id=CVE-2014-5464"},
		{"fields: {event.duration: v duration ms}", "1.5", "event.duration=1500000"},
		{"fields: {file.size: v bytes}", "3K", "file.size=3072"},
		{"fields: {t.x: v hex}", "6c73002d61", "t.x=ls -a"},
		{"fields: {t.x: v base64}", "R0VU", "t.x=GET"},
		{"fields: {t.x: v url}", "%2fa%zz", "t.x=/a%zz"},
		{"fields: {t.x: v unescape}", `a\=b`, "t.x=a=b"},
		{
			"fields: {event.end: v time 15:04:05 01-02-2006}",
			"11:03:19 12-07-2026",
			"event.end=2026-12-07T03:03:19.000000000Z",
		},
		{"fields: {event.end: v utc}", "2026-12-07 11:03:19", "event.end=2026-12-07T11:03:19.000000000Z"},
		{"fields: {severity: v}", "高", "severity=3"},
		{"fields: {severity: v level}", "ERR", "severity=2"},
		{"fields: {severity: [v nine, v level]}\ntables: {nine: {\"9\": 危急}}", "9", "severity=4"},
		{"fields: {event.type: v}", "Reset & Logging", "event.type=denied"},
		{"fields: {event.type: \"=start,allowed\"}", "x", "event.type=start|allowed"},
		{
			"by: {v: {a|b*: {t.x: =1}, \"*z\": {t.x: =2}, \"*\": {t.x: =3}}}\nfields: {t.x: =4, t.y: v}",
			"Bcd",
			"t.x=1 t.y=Bcd",
		},
		{"by: {v: {a|b*: {t.x: =1}, \"*z\": {t.x: =2}}}\nfields: {t.x: =4}", "q", "t.x=4"},
		{"fields: {t.x: _|v}", "second", "t.x=second"},
	} {
		if got := fields(NewReader(NewPacks(set(t, pack(c.emits)))), "val="+c.value, Hints{}); got != c.want {
			t.Errorf("%s of %s\n got %s\nwant %s", c.emits, c.value, got, c.want)
		}
	}
}

func TestFates(t *testing.T) {
	s := set(t,
		"pack: p\nmarker: [\"val=\"]\nread: \"val={v}\"\nby: {v: {ping: {drop: =yes}, virus: {route: =alert}}}\nfields: {t.v: v}")
	r := NewReader(NewPacks(s))
	for _, c := range []struct {
		line  string
		fate  Fate
		class event.Class
		kind  string
	}{
		{"val=ping", Dropped, event.ClassLog, "p"},
		{"val=virus", Read, event.ClassAlert, "p"},
		{"val=x", Read, event.ClassLog, "p"},
		{"nothing", Unread, event.ClassLog, KindUnread},
	} {
		var e event.Event
		var h logs.Header
		h.Read([]byte(c.line), received, chinatime.Zone())
		if fate := r.Line([]byte(c.line), &h, Hints{}, &e); fate != c.fate || e.Class != c.class || e.Kind != c.kind {
			t.Errorf("%s: fate %d, class %d, kind %s", c.line, fate, e.Class, e.Kind)
		}
	}
}

// A running node gets another set between two lines.
func TestSwap(t *testing.T) {
	p := NewPacks(set(t, "pack: a\nmarker: [\"val=\"]\nread: \"val={v}\"\nfields: {t.a: v}"))
	r := NewReader(p)
	if got := fields(r, "val=1", Hints{}); got != "t.a=1" {
		t.Error(got)
	}
	p.Use(set(t, "pack: b\nmarker: [\"val=\"]\nread: \"val={v}\"\nfields: {t.b: v}"))
	if got := fields(r, "val=1", Hints{}); got != "t.b=1" {
		t.Error(got)
	}
}

func TestHints(t *testing.T) {
	s := set(t, "pack: a\nread: \"{v}\"\nfields: {t.a: v}", "pack: b\nprograms: [q]\nread: \"{v}\"\nfields: {t.b: v}")
	r := NewReader(NewPacks(s))
	for _, c := range []struct {
		hints Hints
		want  string
	}{
		{Hints{}, "unread"},
		{Hints{Pack: "a"}, "t.a=x"},
		{Hints{Program: "q"}, "t.b=x process.name=q"},
		{Hints{Pack: "none"}, "unread"},
	} {
		if got := fields(r, "x", c.hints); got != c.want {
			t.Errorf("%+v: got %s, want %s", c.hints, got, c.want)
		}
	}
}

func TestErrorsHaveAPlace(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{
			"pack: p\nread: \"{v}\"\nfields: {source.ip: v ipp}",
			`test.yaml:3:21: source.ip: "ipp" is neither a type nor a table of this pack`,
		},
		{
			"pack: p\nread: \"{v}\"\nfields: {nowhere: v}",
			`test.yaml:3:10: "nowhere" is no field: docs/fields.md has the names, and others need a dot`,
		},
		{"pack: p\nreed: x", `test.yaml:2:1: "reed" is no part of a pack`},
		{"pack: p\nread: \"{v\"", `test.yaml:2:7: "{v": a { is not closed`},
		{"pack: p\nread: \"{a}{b}\"", `test.yaml:2:7: "{a}{b}": two slots need something between them`},
		{"pack: p\nread: \"{v}\"\nfields: {severity: =bad}", `test.yaml:3:20: "=bad" cannot stand here`},
		{"pack: p\npairs: [{betwen: x}]", `test.yaml:2:10: "betwen" is not known here`},
		{"pack: p\nmarker: [ab]\nread: x", `test.yaml:2:9: marker "ab": at least 4 bytes, or it stands in everything`},
		{"pack: p\nregex: {find: \"(\"}", `test.yaml:2:15: error parsing regexp`},
		{"pack: p\n  x: [", `test.yaml:1:7: `},
		{"read: x", `test.yaml:1:5: a pack needs a name`},
	} {
		_, err := Compile([]Source{{"test.yaml", []byte(c.text)}})
		if err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s\n got %v\nwant %s", c.text, err, c.want)
		}
	}
}
