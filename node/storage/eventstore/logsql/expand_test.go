package logsql

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/event"
)

func lineRow(message string) *Row {
	e := new(event.Event)
	e.Reset("app", now())
	e.Severity = event.SeverityHigh
	e.Str(event.Message, message)
	e.Addr(event.SourceIP, netip.MustParseAddr("192.168.10.7"))
	e.Addr(event.DestinationIP, netip.MustParseAddr("2001:db8::5"))
	e.Uint(event.SourcePort, 4711)
	e.Strs(event.Tags, []string{"night"})
	e.Str(e.Name("own"), "a=b/c")
	row := new(Row)
	row.Set(e, "440106/n1")
	return row
}

func TestTypedQueriesFindWhatIsThere(t *testing.T) {
	row := lineRow("用户admin登录失败，来自172.20.3.4的PowerShell错误：密码（3次） union select 读/etc/passwd后")
	f := func(want bool, queries ...string) {
		t.Helper()
		for _, q := range queries {
			x := Expand(q)
			if p, err := ParseFilter(x.Text, now()); x.Err != nil || err != nil || p.Match(row) != want {
				t.Errorf("%s: want %t (%v, %v) as %s", q, want, x.Err, err, x.Text)
			}
			if OriginalInput(x.Text) != q || Expand(x.Text).Text != x.Text {
				t.Errorf("%s is lost or expanded twice in %s", q, x.Text)
			}
		}
	}
	f(true, "登录失败", `"登录失败"`, "message:失败", "登录*", "ADMIN登录", "admin", "message:admin", "powershell", "power*",
		"UNION", `"Union Select"`, "172.20.3.4",
		`message:"/etc/passwd"`, "192.168.10.0/24", "172.16.0.0/12", "source.ip:192.168.0.0/16",
		"source.ip=192.168.0.0/16", "2001:db8::/32", "destination.ip:2001:db8::/32",
		"destination.ip=2001:db8::5", "2001:db8::5", "source.ip=192.168.10.7", "source.ip = 192.168.10.7",
		"source.ip!=10.0.0.0/8", "source.port>=4711", "own=a=b/c", "tags=night",
		"event.severity=高危", "event.severity>=medium", "message=用户*", "source.ip：192.168.10.7",
		"“union select”　（没有 or 失败）", "失败，来自", "错误：密码（3次）",
		"source.port：in（1，4711）", "source.port！＝1", "message：“登录”", "!(!失败)", "!'失败'", "!'UNION'", "！没有")
	f(false, "!失败", "!UNION", "-admin", "not message:登录*", "!192.168.10.0/24", "-source.ip:192.168.0.0/16", "!(没有 or 失败)")
	f(true, "destination.ip=2001:DB8::5", "destination.ip=2001:db8:0:0:0:0:0:5", `destination.ip:="2001:0db8::0005"`,
		"destination.ip:2001:DB8:0::5",
		"2001:db8:0:0:0:0:0:5", `"2001:db8:0::5"`, "source.ip=::ffff:192.168.10.7")
	f(false, "destination.ip=2001:DB8::50", "destination.ip!=2001:DB8:0::5", "2001:db8:0:0:0:0:0:6")
	f(false, "登录成功", "admi", "dmin", "message:ADMIN", "72.20.3.4", "172.20.3.0/30", "192.168.11.0/24",
		"fe80::/10", "source.ip=192.168.10.70", "source.ip!=192.168.10.7",
		"source.ip!=192.168.0.0/16", "tags!=night", "source.port<4711", `!*"失败"*`, "!union", "message=用户")
}

func TestTermsWithChinesePunctuation(t *testing.T) {
	for _, text := range []string{
		"【告警】登录失败", "【ERROR】", "【WARN】：disk", "sshd【22】", "《通知》", "〔2026〕12号", "（一）登录",
		"……失败", "，来自", "、失败", "『x』", "—失败", "张·三", "￥100", "失败】",
	} {
		for q, want := range map[string]bool{
			text:              true,
			"message:" + text: true,
			"message：" + text + " source.port=4711": true,
			"(x or " + text + ")":                   true,
			"!" + text:                              false,
		} {
			x := Expand(q)
			f, err := ParseFilter(x.Text, now())
			if x.Err != nil || err != nil || f.Match(lineRow("a "+text+" b")) != want ||
				f.Match(lineRow("告警 登录 ERROR")) == want {
				t.Errorf("%s: %v, %v as %s", q, x.Err, err, x.Text)
			}
		}
	}
	for _, q := range []string{
		"source.port：range【1，4711】", "source.port:range【1， 4712）", "source.port:range（1，4711】 【a】",
		"_time：【2020-01-01，2040-01-01】", "（a）", "source.ip：192。168。10。7",
	} {
		x := Expand(q)
		if f, err := ParseFilter(x.Text, now()); x.Err != nil || err != nil || !f.Match(lineRow("【a】")) {
			t.Errorf("%s: %v, %v as %s", q, x.Err, err, x.Text)
		}
	}
}

func TestIPv6NetworksMatchInsideText(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	change := func(b [16]byte, times int) [16]byte {
		for range times {
			b[r.IntN(16)] = byte(r.IntN(256) >> r.IntN(8))
		}
		return b
	}
	inside := 0
	for range 60 {
		base := change([16]byte{}, r.IntN(12))
		network := netip.PrefixFrom(netip.AddrFrom16(base), r.IntN(129)).Masked()
		f, err := ParseFilter(Expand("message:"+network.String()).Text, now())
		if err != nil {
			t.Fatal(network, err)
		}
		for range 40 {
			a := netip.AddrFrom16(change(base, r.IntN(4)))
			line := pick("来自", "from [", "src:", "a=", "x ") +
				pick(a.String(), strings.ToUpper(a.String()), a.StringExpanded()) +
				pick("", "的", "]:443", ": refused", ".443 >", ".", "%eth0")
			if f.Match(lineRow(line)) != network.Contains(a) {
				t.Fatalf("%s in %q: want %t", network, line, network.Contains(a))
			} else if network.Contains(a) {
				inside++
			}
		}
	}
	if inside < 500 || inside > 2000 {
		t.Errorf("%d of 2400 addresses were in their network", inside)
	}
	many := strings.Repeat("2001:db9::/32 or ", 200) + "2001:db8::/32"
	if f, err := ParseFilter(Expand(many).Text, now()); err != nil || !f.Match(lineRow("x")) {
		t.Errorf("the last of many networks does not match a field: %v", err)
	}
	for line, want := range map[string]bool{
		"to 64:ff9b::10.0.0.1 ok":   true,
		"/64:ff9b:0:0:0:0:0:1:8080": true,
		"1:64:ff9b::1":              false,
		"64:ff9b::1:2:3":            false,
		"64:ff9b:00":                false,
	} {
		if f, err := ParseFilter(Expand("64:ff9b::/96").Text, now()); err != nil || f.Match(lineRow(line)) != want {
			t.Errorf("%s: want %t (%v)", line, want, err)
		}
	}
}

func TestExpansionNamesWhatMayMislead(t *testing.T) {
	x := Expand("sorce.ip:1 own=2 source.ip:3 x*:4 _time:5m !失败 !word -source.ip:10.0.0.0/8")
	if !slices.Equal(x.UnknownFields, []string{"sorce.ip", "own"}) {
		t.Errorf("%+v", x)
	}
	if near, far := NearestField("sorce.ip"), NearestField("qqqq"); near != "source.ip" || far != "" {
		t.Errorf("nearest: %q and %q", near, far)
	}
	for q, column := range map[string]int{"source.ip=1 (b": 13, "a：b （c": 5, `a"b"`: 2} {
		var e *Error
		if !errors.As(Expand(q).Err, &e) || e.Column != column || strings.Contains(e.Reason, "*") {
			t.Errorf("%s: %v; want column %d", q, e, column)
		}
	}
}

func TestANegatedSearchFindsExactlyTheRest(t *testing.T) {
	words := []string{"Error", "失败", "admin", "adm*", "10.0.0.0/8", "192.168.0.0/16", `"登录失败"`, "message:失败", "source.ip:192.168.0.0/16"}
	for _, message := range []string{"用户admin登录失败", "error: net", "Error from 10.1.2.3", "ok"} {
		row := lineRow(message)
		matches := func(q string) bool {
			filter, err := ParseFilter(Expand(q).Text, now())
			if err != nil {
				t.Fatalf("%s: %v", q, err)
			}
			return filter.Match(row)
		}
		for _, word := range words {
			for _, not := range []string{"!", "-", "not ", "非 "} {
				if matches(word) == matches(not+word) {
					t.Errorf("in %q, %s and %s%[2]s give the same result", message, word, not)
				}
			}
		}
	}
}

func TestASearchWithoutNegationsFindsAllThatPlainLogsQLFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	words := []string{"Error", "error", "失败", "登录失败", "admin", "10.0.0.0/8", "10.1.2.3", "2001:db8::/32", "source.ip"}
	var filter func(depth int) string
	filter = func(depth int) string {
		if depth > 0 && r.IntN(2) == 0 {
			return "(" + filter(depth-1) + pick(" ", " or ", " and ") + filter(depth-1) + ")"
		}
		w := pick(words...)
		field := pick("", "", "message:", "source.ip:", "*:")
		value := pick(w, w, `"`+w+`"`, w+"*", "="+w, "i("+w+")", "in ("+w+")")
		switch {
		case field != "":
		case strings.HasPrefix(value, "2001:"): // the engine would take 2001 for a field
			value = `"` + w + `"`
		case strings.Contains(value, "=") || strings.HasPrefix(value, "in "): // after a word, it would be a comparison
			value = "(" + value + ")"
		}
		return field + value
	}
	var rows []*Row
	for range 30 {
		rows = append(rows, lineRow(pick(words...)+pick("", " ")+pick(words...)+pick("", " ")+pick(words...)))
	}
	more := 0
	for range 600 {
		q := filter(2)
		old, err := ParseFilter(q, now())
		if err != nil {
			continue
		}
		wide, err := ParseFilter(Expand(q).Text, now())
		if err != nil {
			t.Fatalf("%s: %v", q, err)
		}
		for _, row := range rows {
			if before, after := old.Match(row), wide.Match(row); before && !after {
				t.Fatalf("%s no longer finds %s as %s", q, row, wide)
			} else if after && !before {
				more++
			}
		}
	}
	if more < 100 {
		t.Errorf("only %d more rows were found", more)
	}
}

func TestExpansionKeepsSealedForms(t *testing.T) {
	for _, typed := range []string{"zhang", "user.name:zhang", "user.name=zhang", "user.name!=zhang"} {
		if q, err := Parse(Expand(typed).Text, now(), shouted{}); err != nil || !strings.Contains(q.Text, `"ZHANG"`) ||
			q.ReadsOtherFields != (typed == "zhang") || !q.Selective {
			t.Errorf("%s: %+v, %v", typed, q, err)
		}
	}
}

func FuzzExpand(f *testing.F) {
	for _, s := range []string{
		"登录 a=b", "a：“b” （c）", "fe80::/10 !x*", "a != 1.0.0.0/9", "a:(b", "错误：密码，", "【a】 （一）二 range【1，2）",
		"源地址：1 | stats by (时间:1h) count() if (结果:a) 次数",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		x := Expand(s)
		Indexed(x.Text, now(), nil)
		if x.Search == nil {
			return
		}
		if _, err := readPlain(x.Text); err != nil {
			t.Fatalf("%q is expanded to %q: got %v, want plain LogsQL", s, x.Text, err)
		}
	})
}

func TestAnExactSearchOfMessageInBareLinesNamesTheirField(t *testing.T) {
	x := Expand("message:=Failed")
	if w := x.Warnings(func(string) bool { return true }); len(w) != 1 || w[0].Suggestion != "event.original" {
		t.Errorf("no record has a message: %+v", w)
	}
	if w := append(x.Warnings(func(string) bool { return false }), x.Warnings(nil)...); w != nil {
		t.Errorf("records have one, or may: %+v", w)
	}
}
