package logsql

import (
	"errors"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/chinatime"
	"fengsui/node/infra/i18n"
)

var alertTime = time.Date(2027, 1, 2, 3, 54, 5, 0, chinatime.Zone())

func alertRow() *Row {
	e := new(event.Event)
	e.Reset("alert", alertTime)
	e.Severity = event.SeverityHigh
	for name, value := range map[string]string{
		"message": "ET MALWARE Possible 木马 Beacon", "rule.category": "A Network Trojan was detected", "fengsui.site": "440106",
		"observer.name": "n1", "event.id": "00ff", "rule.id": "2019401", "network.transport": "tcp", "network.protocol": "http",
		"event.original":        `C# it's C:\temp\new.exe http://a.example.com/x?id=1 li@example.com 00:1a:2b:3c:4d:5e`,
		"fengsui.alert.outcome": "failed",
	} {
		e.Str(e.Name(name), value)
	}
	e.Strs(e.Name("rule.metadata.title_zh"), []string{"SQL 注入"})
	e.Addr(event.SourceIP, netip.MustParseAddr("10.1.2.3"))
	e.Uint(event.SourcePort, 44211)
	e.Addr(event.DestinationIP, netip.MustParseAddr("2001:db8::7"))
	e.Uint(event.DestinationPort, 80)
	e.Uint(event.EventCount, 5)
	row := &Row{Ledger: LedgerValues{Priority: 1, GID: 77, Detected: alertTime.Add(time.Minute).UnixNano()}}
	row.Set(e, "440106/n1")
	return row
}

// checkMatches runs searches as typed, as they are sent, and as they were read.
func checkMatches(t *testing.T, store string, row *Row, want bool, searches ...string) {
	t.Helper()
	for _, typed := range searches {
		encoded, err := Encode(store, typed, 16<<10)
		if err != nil {
			t.Errorf("Encode(%q) = %v, want no error", typed, err)
			continue
		}
		for _, form := range []string{typed, encoded.Text, encoded.Reading} {
			filter, err := ExpandFor(store, form).Compile(alertTime.Add(10 * time.Minute))
			if err != nil || filter.Match(row) != want {
				t.Errorf("%s as %s: got the filter %v and %v, want a match: %t", typed, form, filter, err, want)
				break
			}
		}
	}
}

func TestShortNamesMatchAlerts(t *testing.T) {
	for want, searches := range map[bool][]string{
		true: {
			"", "*", "beacon", "eaco", "木马", `"possible 木马"`, "trojan", "440106", "sid=2019401", "SID = 2019401", "sid!=2019402",
			"severity<=2", "severity>=1 count>4", "sid in (1, 2019401,3)", "proto=TCP", "msg=et*beacon", "msg=*木马*",
			"msg!=*nothing*", "msg~malware", "src_ip=10.0.0.0/8", "src_ip=10.1.2.3", "src_ip=::ffff:10.1.2.3", "ip=2001:db8::/32",
			"port=80", "port=44211", "detected>now-1d", "(nothing or severity=1) and proto=tcp", "site=4401*", "id=00FF",
			"gid=77", "class=alert", "rev=0", "flow_id<9", `action=""`, "action=*", "msg>EA", "site<5", `msg="ET*"`, "dest_ip=::/0",
		},
		false: {
			"nothing", "sid=2019402", "severity<1", "sid in (1,2)", "msg=et*beaco", "msg~nothing", "src_ip!=10.0.0.0/8",
			"dest_ip=10.0.0.0/8", "port!=80", "dest_port>1000", "not beacon", "not (eaco or nothing)", "not 木", "src_ip=::/0",
			"nothing or severity=1 and proto=udp", "detected>now-5m", "rev>0", "msg<ea", "77 gid=77", "2027 detected>now-1d",
		},
	} {
		checkMatches(t, Alerts, alertRow(), want, searches...)
	}
}

func TestBothSyntaxesMayBeMixed(t *testing.T) {
	checkMatches(t, Alerts, alertRow(), true, "10.1.2.3 severity=1", "source.ip:10.0.0.0/8 severity=1 木马", "severity>=高危",
		"告警名称=SQL注入", "severity:1", "msg:beacon", "'beacon' gid in (1, 77)", "!'eaco'", "C# severity=1")
	checkMatches(t, Alerts, alertRow(), false, "10.1.2.3 severity=2", "'eaco'", "!eaco", "C# severity=2", "2027 (_time:1h or x)")
	for _, store := range []string{Alerts, Events, AllStores} {
		checkMatches(t, store, alertRow(), true,
			"10.1.2.3 dest_port=80", "ip:10.1.2.3", "IP：10.1.2.3", "端口：80", "端口=22，80", "目标端口＝８０", "dest_port=1-1024",
			"源地址：10.1.2.3，目的端口：80", "目的端口：22、80", "源地址 in （10.9.9.9，10.1.0.0/16）", "目的端口 not in (22, 23)",
			"source.ip:10.1.2.1-10.1.2.9", "10.1.2.1-9", "src_ip=10.1.*", "source.ip:in(10.0.0.0/8)", "１０．１．２．３", "10.1.2.3:44211",
			`ip=="10.1.2.3"&&port="80"`, "没有||木马", "没有 或 木马 且 非 扫描", "级别≥中危", "级别：高", "协议=HTTP", "协议：TCP", "攻击结果=失败",
			"消息~beacon", "destination.port:[1 TO 80]", `C:\temp\new.exe`, `"C:\temp\new.exe"`, "http://a.example.com/x?id=1",
			"li@example.com", "*.example.com", "00:1a:2b:3c:4d:5e", "it's", "possible木马", "消息：木马Beacon", "等级：高危", "等级>=中危",
			"10[.]1[.]2[.]3", "\u200b10.1.2.3")
		checkMatches(t, store, alertRow(), false,
			"10.1.2.3 dest_port=81", "端口：81", "源地址：10.1.2.3，目的端口：81", "10.1.2.4-9", "10.1.2.3:80", "非 木", "非（木 或 没有）",
			"not source.ip = 10.1.2.3", "目的端口 not in (80)", "*.example.co", "NOT 源地址:10.0.0.0/8", "'possible木马'",
			"等级：低危", `"dest_port"=80`)
	}
}

func TestATimeWithoutAZoneIsChinaTime(t *testing.T) {
	for _, name := range []string{"time", "时间", "_time:", "@timestamp"} {
		for condition, want := range map[string]bool{
			`>="2027-01-02 03:00:00"`: true, ">=2027-01-02 03:00:00": true, ">=2027-01-02 04:00": false, "<2027/1/2 4:00": true,
			"=2027年1月2日": true, "=2027年1月1日": false, "=2027年1月": true, "=20270102": true, "=2027/1/2 3:54": true,
			"=2027-01-01~2027-01-02": true, "=2027-01-02 03:00至2027-01-02 03:30": false, ">=2027-01-02T03:00:00Z": false,
			">now-15m": true, ">now-5m": false, "=最近1小时": true, ">5分钟前": false,
		} {
			checkMatches(t, Alerts, alertRow(), want, name+condition)
		}
	}
	checkMatches(t, Logs, alertRow(), true, "时间：【2027/1/2 3:00，2027年1月2日】")
}

func TestASendersOwnFieldWithAShortNameIsStillFound(t *testing.T) {
	e := new(event.Event)
	e.Reset("syslog", alertTime)
	e.Str(e.Name("severity"), "warning")
	e.Str(e.Name("dest_port"), "80")
	e.Str(event.EventAction, "deny")
	var row Row
	row.Set(e, "n")
	checkMatches(t, Logs, &row, true, "severity=warning", "dest_port=80", "action=deny")
	checkMatches(t, Logs, &row, false, "dest_port!=80", "action:deny", "action:=deny", `"action"=deny`)
}

func TestReadingShowsOperatorsFieldsAndZones(t *testing.T) {
	for typed, want := range map[string]string{
		"10.106.8.11 severity=1":                         "10.106.8.11 AND severity=1",
		"a b or 源端口！＝1":                                  `("a" AND "b") OR NOT source.port=1`,
		"时间：2027/1/2":                                    "_time:2027-01-02+08:00",
		"time>2027/1/2 3:00":                             "time>2027-01-02T03:00:00+08:00",
		"| stats count by host.name":                     `* | stats by (host.name) count() as "count"`,
		"*｜stats dc(sid) n by 源地址｜sort -n":               "* | stats by (source.ip) count_uniq(rule.id) n | sort by (n desc)",
		"* | stats by src_ip, msg count() n | where n>5": "* | stats by (source.ip, _msg) count() n | filter n:>5",
		"* | stats count() n | where n > 5":              "* | stats count() n | filter n:>5",
		"* | stats count() if (dest_port=80) n":          `* | stats count() if (destination.port:="80") n`,
	} {
		if got, err := Encode(Alerts, typed, 1000); err != nil || got.Reading != want {
			t.Errorf("%s: got %s and %v, want %s", typed, got.Reading, err, want)
		}
	}
}

func TestMistakesHaveAPositionAndAreExplainedInChinese(t *testing.T) {
	quotedOrExample := regexp.MustCompile(`"[^"]*"|\[[^]]*]|例如.*`)
	englishPhrase := regexp.MustCompile(`[a-z]{2,} ['a-z"]`)
	for _, c := range []struct {
		search string
		column int
		reason string
	}{
		{"木马 colour=red", 4, "no field"},
		{"sorce.ip=1", 1, "did you mean source.ip"},
		{"sid=abc", 5, "is a number"},
		{"目的端口：http", 6, "is a number"},
		{"级别=特高", 4, "a severity is"},
		{"src_ip=10.0.0", 8, "address or a prefix"},
		{"源地址：10.0.0.300", 5, "address or a prefix"},
		{"src_ip>10.0.0.1", 7, "takes = and != only"},
		{"sid~1", 4, "is for text"},
		{"time>now*3", 6, "is a time"},
		{"time>1h", 6, "an age or a time"},
		{"_time:[2027/1/3, 2027/1/2]", 1, "reversed"},
		{"sid=", 5, "a value must stand here"},
		{"msg= sid=1", 6, "a value must stand here"},
		{"sid in 1", 8, "list in brackets"},
		{"sid in (1", 10, "comma or a closing bracket"},
		{"sid in ()", 9, "a value must stand here"},
		{"源端口=1 （a or b", 7, "bracket is not closed"},
		{`a "bc`, 3, "quote is not closed"},
		{"a “bc", 3, "quote is not closed"},
		{"a)", 2, "does not belong here"},
		{"or a", 1, "nothing on its left"},
		{"a or", 5, "must stand here"},
		{"= 3", 1, "a field or a word"},
		{"x a,b", 3, "ambiguous"},
		{"a & b", 3, "ambiguous"},
		{"eval(x)", 5, "ambiguous"},
		{"<script>", 2, "ambiguous"},
		{`a b:~"("`, 6, "regexp"},
		{"x {a=", 3, "not a valid condition"},
		{"* | sample x", 12, "arguments of the pipe"},
		{"* | stats count by", 17, "stats"},
		{"(a|b)", 3, "write or between"},
		{"a |", 3, "must follow"},
		{"源端口=1 ｜ nonsense 5", 9, "nonsense"},
		{strings.Repeat("(", 200), 91, "nested deeper"},
		{strings.Repeat("not ", 200), 361, "nested deeper"},
		{"* | filter " + strings.Repeat("(", 200), 102, "nested deeper"},
		{"*" + strings.Repeat("|skip 1", 300), 1402, "more than 200 pipes"},
		{strings.Repeat("a ", 8000), 0, "too many terms"},
		{strings.Repeat("长", 6000), 5462, "longer than"},
		{"a\xff", 2, "UTF-8"},
	} {
		_, err := Encode(Alerts, c.search, 16<<10)
		var got *Error
		if !errors.As(err, &got) || c.column > 0 && got.Column != c.column || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%.40s: got %v, want column %d and %q", c.search, err, c.column, c.reason)
			continue
		}
		chinese := i18n.Printer{Language: i18n.Chinese}.Message(err.Error())
		if englishPhrase.MatchString(quotedOrExample.ReplaceAllString(chinese, `""`)) {
			t.Errorf("%.40s: got %s, want only Chinese", c.search, chinese)
		}
	}
}

func TestSavedSearchesKeepTheirMeaning(t *testing.T) {
	for _, c := range []struct{ store, saved, want string }{
		{Alerts, `源端口：1 rce “it's” not 扫描 !x 木马 10.0.0.1 | top (a)`, `源端口：1 'rce' 'it\'s' not '扫描' !'x' 木马 10.0.0.1 | top (a)`},
		{Logs, `portal !失败 -adm* not (message:"a b" or source.port:22) 非 x`, `portal !'失败' -'adm'* not (message:'a b' or source.port:22) 非 x`},
		{Alerts, "rce severity=1", "rce severity=1"},
		{Logs, "rce action=deny port:(1 or 2) msg:x 端口：80", `rce "action"=deny "port":(1 or 2) msg:x '端口：80'`},
		{AllStores, "rce severity=1", `'rce' "severity"=1`},
		{Logs, "消息：SQL注入 等级=高", `消息：'SQL注入' "等级"=高`},
		{Alerts, "a (", "a ("},
	} {
		if got := PreserveMeaning(c.store, c.saved, 0); got != c.want {
			t.Errorf("PreserveMeaning(%s, %s) = %s, want %s", c.store, c.saved, got, c.want)
		}
	}
}

func TestAnEmptyResultNamesTheTermsThatMayBeMeantOtherwise(t *testing.T) {
	for typed, want := range map[string]string{
		"注入或扫描": "注入 or 扫描", "a 注入，扫描": "注入 or 扫描", "msg like x": "~", "port between 1 and 9": "=1-9",
		"msg~注入": "告警名称:注入", `"注入或扫描" 端口：80 x`: "",
	} {
		got := ""
		for _, warning := range ExpandFor(Alerts, typed).Search.ListDoubts(Alerts) {
			got += warning.Suggestion
		}
		if got != want {
			t.Errorf("%s: got the suggestions %q, want %q", typed, got, want)
		}
	}
}

func TestNarrowKeepsAlternativesApart(t *testing.T) {
	const want = "(a || b) (c or d) | count()"
	if got, err := Narrow(Logs, "a || b # note", "c or d | count()"); err != nil || got != want {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func TestFindSlot(t *testing.T) {
	// ^ marks the caret. The result shows the field, the operator and the prefix in the slot's place.
	for typed, want := range map[string]string{
		"process.comm": "[,:,process.comm]", "a (!源地": "a (![,:,源地]", "source.i^x:1 b": "[,,source.i]:1 b", "a:1 ": "a:1 [,:,]",
		"* | stats by (a, source.po": "* | stats by (a, [,,source.po]", "* | filter source.po": "* | filter [,:,source.po]",
		"user.name:": "user.name:[user.name,=,]", "用户名：AD": "用户名：[user.name,=,AD]", "a||-b": "a||-[,:,b]",
		"user.name!=ad^x b": "user.name!=[user.name,,ad] b", "x DNS 查询域名:": "x DNS 查询域名:[dns.question.name,=,]",
		`进程:"C:\\A B^x" y`: `进程:[process.executable,=,C:\A B] y`, "(dest_port = 8": "(dest_port = [destination.port,,8]",
		"目的端口 in (1, 8": "目的端口 in (1, [destination.port,,8]", "* | filter a:b": "* | filter a:[a,=,b]",
		`"source.i`: "", "“a source.i": "", "user.name:~a": "", "user.name:a*": "", `user.name:"admin"`: "", "severity=": "",
	} {
		before, after, _ := strings.Cut(typed, "^")
		got := ""
		if slot, ok := FindSlot(before, after); ok {
			got = slot.Head + "[" + slot.Field + "," + slot.Operator + "," + slot.Prefix + "]" + slot.Tail
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}

// FuzzRead checks that a search is refused with a position, or means the same when it is sent and when it is narrowed.
func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		`sid=1 or (not msg~"a\"b" and ip=10.0.0.0/8)`, "端口 in （1，80） 且 非 木马", "time>2027/1/2 3:00 _time:[2026, now) offset 1h",
		"a*b *c* 'd'* x:!=y {a=\"b\"} i(e*) z:range(1, 2]", "源地址：10.1.2.3，端口：80", "gid>1 a:b",
		"非 ip::#note\nseverity",
		"severity=1 | stats count, dc(a) if (b>1) n by c | sort -n | where n>1",
	} {
		f.Add(seed, true)
		f.Add(seed, false)
	}
	row := alertRow()
	f.Fuzz(func(t *testing.T, typed string, inAlerts bool) {
		store := AllStores
		if inAlerts {
			store = Alerts
		}
		FindSlot(typed, "")
		PreserveMeaning(store, typed, 0)
		encoded, err := Encode(store, typed, 16<<10)
		var mistake *Error
		if err != nil && (!errors.As(err, &mistake) || mistake.Column < 1 || mistake.Column > len(typed)+1) {
			t.Fatalf("%q: got %v, want an error with a position", typed, err)
		}
		x := ExpandFor(store, typed)
		if x.Search != nil {
			x.Search.ListDoubts(store)
		}
		if err != nil || x.Search == nil || len(x.Search.Pipes) > 0 || x.Search.options != "" {
			return
		}
		forms := []string{typed, encoded.Text}
		if len(typed) < maxInputDepth {
			forms = append(forms, "("+x.Search.FilterText+") dest_port=80")
		}
		var want bool
		for i, form := range forms {
			filter, err := ExpandFor(store, form).Compile(time.Now())
			if err != nil {
				t.Fatalf("%q as %q: got %v, want no error", typed, form, err)
			}
			if got := filter.Match(row); i == 0 {
				want = got
			} else if got != want {
				t.Fatalf("%q as %q: got a match: %t, want %t", typed, form, got, want)
			}
		}
	})
}
