package logsql

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	"fengsui/capture/event"
)

func now() time.Time { return time.Date(2026, 3, 12, 8, 0, 0, 0, time.UTC) }

func TestQueriesBecomeTheEngines(t *testing.T) {
	f := func(in, want string) {
		t.Helper()
		q, err := Parse(in, now(), nil)
		if err != nil {
			t.Errorf("%s: %v", in, err)
		} else if q.Text != want {
			t.Errorf("%s\n got %s\nwant %s", in, q.Text, want)
		}
	}
	f("", "*")
	f("*", "*")
	f("mimikatz", "*:mimikatz")
	f(`"two words" and not 10.0.0.1`, `*:"two words" and not *:10.0.0.1`)
	f("!a -b (c or d*)", "!*:a -*:b (*:c or *:d*)")
	f("*part* x", "*:*part* *:x")
	f("~\"a.*b\" =whole i(Word) re(\"x\")", "*:~\"a.*b\" *:=whole *:i(Word) *:re(\"x\")")
	f("a:b c:(d or e) f:in(g, h) i", "a:b c:(d or e) f:in(g, h) *:i")
	f("a:in(b | fields c) d", "a:in(b | fields c) *:d")
	f("_time:5m offset 1h x", "_time:5m offset 1h *:x")
	f("_time:[2026-03-12, 2026-03-13) x", "_time:[2026-03-12+08:00, 2026-03-13+08:00) *:x")
	f("_time:>1h {event.dataset=\"flow\"} *:y", "_time:>1h {event.dataset=\"flow\"} *:y")
	f("source.port:>1024 source.port:range[1, 5) a", "source.port:>1024 source.port:range[1, 5) *:a")
	f("word | stats by (word) count() | filter word", "*:word | stats by (word) count() | filter word")
	f("a # b or c\n d", "*:a # b or c\n *:d")
	f("message:x", "_msg:x")
	f("event.id:=440106/n1/17 a", `(fengsui.node:="440106/n1" event.sequence:=17) *:a`)
	f("event.severity:>=高危 or event.severity:in(low, 4)", "event.severity:>=3 or event.severity:in(1, 4)")
	f("tags:=a tags:in(a,b) tags:a tags:=a*",
		`tags:json_array_contains_any("a") tags:json_array_contains_any(a,b) tags:a tags:=a*`)
	f("烽燧 日志:警", "*:烽燧 日志:警")
}

// shouted has every text in capitals as well, but for numbers.
type shouted struct{}

func (shouted) Forms(name, text string) []string {
	if up := strings.ToUpper(text); up != text && name != "plain" {
		return []string{up}
	}
	return nil
}

func TestSealedValuesAreAskedForAsTheyStand(t *testing.T) {
	f := func(in, want string, parts bool) {
		t.Helper()
		q, err := Parse(in, now(), shouted{})
		if err != nil {
			t.Errorf("%s: %v", in, err)
		} else if q.Text != want || q.MatchesSubstring != parts {
			t.Errorf("%s\n got %s (parts %t)\nwant %s", in, q.Text, q.MatchesSubstring, want)
		}
	}
	f(`a !"b c"`, `*:(a or "A") !*:("b c" or "B C")`, false)
	f("user.name:=a user.name:!=b plain:c", `user.name:(=a or ="A") user.name:(!=b and !="B") plain:c`, false)
	f("user.name:(a or =b) 17", `user.name:((a or "A") or (=b or ="B")) *:17`, false)
	f(`x:in(a, "b c", 5) y:in(d | fields e)`, `x:in(a, "b c", 5,"A","B C") y:in(d | fields e)`, false)
	f("tags:=a tags:in(b,c)", `tags:json_array_contains_any("a","A") tags:json_array_contains_any(b,c,"B","C")`, false)
	f("message:a", `_msg:(a or "A")`, false)
	f("a*", "*:a*", true)
	f("x:~a", "x:~a", true)
	f("x:>5", "x:>5", true)
	f("user.name:>5", "user.name:>5", true)
	f("event.severity:>=3 source.port:<1024", "event.severity:>=3 source.port:<1024", false)
}

func TestMistakesHaveAPlace(t *testing.T) {
	f := func(in string, column int, reason string) {
		t.Helper()
		_, err := Parse(in, now(), nil)
		var e *Error
		if !errors.As(err, &e) || e.Column != column || !strings.Contains(e.Reason, reason) {
			t.Errorf("%s: %v; want column %d, %q", in, err, column, reason)
		}
	}
	f("a (b", 4, "missing ')'")
	f("烽燧 烽燧 source.ip:ipv4_range(x)", 29, "ipv4_range")
	f("a | nonsense 5", 5, "nonsense")
	f("x and", 3, "unexpected end")
	f("x\xff", 1, "UTF-8")
	f(strings.Repeat("(", 5000), 101, "brackets")
	if _, err := ParseFilter("a | count()", now()); err == nil || !strings.Contains(err.Error(), "column 3") {
		t.Errorf("a filter with a pipe: %v", err)
	}
}

// TestRewritingChangesNothingElse parses random filters without names of ours, as they are and rewritten.
func TestRewritingChangesNothingElse(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	var filter func(depth int) string
	filter = func(depth int) string {
		if depth > 0 && r.IntN(3) == 0 {
			return pick("", "!", "not ") + "(" + filter(depth-1) + pick(" ", " or ", " and ") + filter(depth-1) + ")"
		}
		name := pick("a", "source.ip", `"odd name"`, "x*", "_stream_id", "_msg")
		value := pick("b", `"c d"`, "'e'", "=f", `="g"`, ">5", "<=7", "~h", `!~"i.*"`, "j*", "*k*", "in(l, m)",
			"range(1, 5]", "i(n)", "len_range(1, 2)", "(o or p)", "!q", "10.0.0.1:80", "*", `""`, "eq_field(r)")
		if name == "_stream_id" {
			return pick("_time:5m", "_time:[2026-01-01Z,2026-01-02Z)", "_time:2026-01-01T01:02:03Z offset 5h",
				`{s="t"}`, "_time:day_range[08:00, 18:00] offset 2h")
		}
		return name + ":" + value
	}
	parsed := 0
	for range 5000 {
		text := filter(3)
		want, err := logstorage.ParseFilterAtTimestamp(text, now().UnixNano())
		if err != nil {
			continue
		}
		parsed++
		got, err := ParseFilter(text, now())
		if err != nil || got.filter.String() != want.String() {
			t.Fatalf("%s: %v, want %s (%v)", text, got, want, err)
		}
		s, err := Read(Logs, text)
		if err != nil {
			t.Fatalf("Read(%s) = %v, want no error", text, err)
		}
		printed, err := logstorage.ParseFilterAtTimestamp(s.Filter.String(), now().UnixNano())
		if err != nil || printed.String() != want.String() {
			t.Fatalf("%s: got the tree %s and %v, want %s", text, s.Filter, err, want)
		}
	}
	if parsed < 3000 {
		t.Errorf("only %d of 5000 texts were filters", parsed)
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{
		"a", "a:b (c or d)", "event.id:=1/2/3", "_time:5m offset 1h", "tags:in(a",
		"event.severity:>高危", "'", "a:(b", "{", "*x*", "a | stats count()",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		_, plain := logstorage.ParseQueryAtTimestamp(s, now().UnixNano())
		q, err := Parse(s, now(), nil)
		if _, other := Parse(s, now(), shouted{}); (other == nil) != (err == nil) && len(s) < depthMax {
			t.Fatalf("%q: %v, but %v where values are sealed", s, err, other)
		}
		var e *Error
		if err != nil && (!errors.As(err, &e) || e.Column < 1 || e.Column > len([]rune(s))+2) {
			t.Fatalf("%q: %v", s, err)
		}
		if e != nil && strings.HasPrefix(e.Reason, "the time range is reversed") {
			return // The engine accepts such a range, and finds nothing.
		}
		if plain == nil && err != nil && utf8.ValidString(s) && !strings.Contains(s, "event.") && len(s) < depthMax {
			t.Fatalf("%q is a query, but not when rewritten: %v", s, err)
		}
		if err == nil {
			if _, err := logstorage.ParseQueryAtTimestamp(q.Text+"\n| count()",
				now().UnixNano()); err != nil && !strings.Contains(s, ";") {
				t.Fatalf("%q cannot be counted: %v", s, err)
			}
		}
	})
}

func TestFiltersJudgeEvents(t *testing.T) {
	var e event.Event
	e.Reset("sshd", now())
	e.Sequence, e.Severity = 17, event.SeverityHigh
	e.Str(event.Message, "Failed password for root")
	e.Addr(event.SourceIP, netip.MustParseAddr("10.1.2.3"))
	e.Uint(event.SourcePort, 4711)
	e.Strs(event.Tags, []string{"night", "ssh brute"})
	e.Str(e.Name("own.name"), "value")
	var row Row
	row.Set(&e, "440106/n1")
	f := func(text string, want bool) {
		t.Helper()
		if p, err := ParseFilter(text, now().Add(time.Minute)); err != nil || p.Match(&row) != want {
			t.Errorf("%s: want %t (%v) of %s", text, want, err, &row)
		}
	}
	for _, text := range []string{
		"",
		"password",
		"root 10.1.2.3",
		"message:failed*",
		"message:i(failed)",
		"source.ip:ipv4_range(10.0.0.0/8)",
		"source.port:>4000",
		"event.severity:>=高危",
		"event.id:=440106/n1/17",
		"tags:=night", "tags:in(day, \"ssh brute\")", "own.name:=value", `{event.dataset="sshd"}`, "_time:5m",
		"not absent", "event.dataset:sshd or x", "_time:5m or x", "_time:2026-03-12 root", "!_time:10s root",
	} {
		f(text, text != "message:failed*")
	}
	for _, text := range []string{
		"absent", "source.port:<4000", "event.severity:危急", "event.id:=440106/n2/17", "tags:=ssh",
		`{event.dataset="cron"}`, "_time:10s", "!password", "2026", "_time:5m 08", "_time:10s or absent",
	} {
		f(text, false)
	}
	for text, want := range map[string]string{
		"event.id:=ab12":      "ab12",
		"a event.id:ab12":     "ab12",
		"a or event.id:=ab12": "",
		"not event.id:ab12":   "",
		"(event.id:ab12)":     "",
	} {
		if f, err := ParseFilter(text, now()); err != nil || f.ID() != want {
			t.Errorf("%s asks only for %q, %v; want %q", text, f.ID(), err, want)
		}
	}
	filter, err := ParseFilter("source.port:>4000 source.ip:=10.1.2.3", now())
	if err != nil {
		t.Fatal(err)
	}
	if n := testing.AllocsPerRun(100, func() { row.Set(&e, "440106/n1"); filter.Match(&row) }); n > 0 {
		t.Errorf("judging an event allocates %v times", n)
	}
}

func TestOnlyTextCountsAsMatchedInPart(t *testing.T) {
	for expr, want := range map[string]bool{
		"source.ip:ipv4_range(10.0.0.0/8)":             false,
		"destination.ip:10.1.*":                        false,
		"destination.port:range[1, 1024)":              false,
		"user.name:adm*":                               true,
		"custom:ipv4_range(10.0.0.0/8)":                true,
		"source.ip:ipv4_range(10.0.0.0/8) i(zhangsan)": true,
	} {
		q, err := Parse(expr, now(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if q.MatchesSubstring != want {
			t.Errorf("%s: got %t, want %t", expr, q.MatchesSubstring, want)
		}
	}
}
