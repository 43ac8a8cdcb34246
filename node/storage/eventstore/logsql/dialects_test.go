package logsql

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func newRequestRow() *Row {
	return newRow("nginx", "url.path", "/admin/login.php", "source.ip", "10.20.6.12", "http.response.status_code", "401",
		"event.original", `sshd[71]: Failed password for GOV\test (twice) at 20:15`, "user.name", `GOV\test`, "url.domain", "OA.Example.com")
}

func TestSpellingsOfOtherProductsWork(t *testing.T) {
	for _, store := range []string{Logs, AllStores} {
		checkMatches(t, store, newRequestRow(), true,
			`message:"Failed password"`, "消息：Failed", "msg~failed", "message:Fail*", `message="*Failed*"`, `url.path="*admin*"`,
			`"GOV\test"`, `user.name="gov\test"`, `*"OV\tes"*`, `user.name:GOV\\test`, `url.path:\/admin\/login.php`,
			`url.path:\/admin\/*`, `url.path:\/ad*\/login.php`, `message:Failed\ password`, `message:\(twice\)`, `20\:15`,
			"url.path:/.*login.*/", `url.path:/\/(admin|root)\/.*/`, "message:/failed .* for/", "/pass[a-z]+/", "_exists_:url.path",
			"_missing_:url.query", "+source.ip:10.20.6.12 -url.path:x", `+"Failed password"`, "http.response.status_code:{400 TO 402}",
			"source.ip:[10.20.6.1 TO 10.20.6.20]", `source.ip="10.20.*"`, "earliest=-1h latest=now", "@timestamp:[now-1h TO *]",
			`source.ip:10.20.6.0\/24`, "url.domain:oa.example.com", "域名=oa.example.com")
		checkMatches(t, store, newRequestRow(), false,
			`message:"Failed login"`, `NOT message:"Failed password"`, `url.path="*root*"`, `url.path!="*admin*"`, `url.path:="*admin*"`,
			`url.path='*admin*'`, `NOT "GOV\test"`, `"GOV\tester"`, "url.path:/log.*/", "url.path:/login/", "_exists_:url.query",
			"http.response.status_code:{401 TO 402]", "earliest=-5m", "@timestamp:{* TO now-1h}")
	}
	withMessage := newRow("json", "message", "done", "event.original", `{"level":"error","message":"done"}`)
	checkMatches(t, Logs, withMessage, false, "message:error")
	checkMatches(t, Logs, newRow("app", "message", "a\tb", "url.path", "/home/li/.ssh/"), true, `"a\tb"`, "url.path:/home/*/.ssh/")
	checkMatches(t, Logs, newRow("app", "user.name", "张三丰", "own", "select a from t"), false, `user.name="张***"`, `own="select * from t"`)
}

func TestTextsThatLookLikeForeignSyntaxStayText(t *testing.T) {
	for typed, rows := range map[string][2]string{ // what it finds, and what it must not find
		`own="*.example.com"`: {"*.example.com", "a.example.com"},
		`own="*/*"`:           {"*/*", "text/html"},
		`own="rm -rf *"`:      {"rm -rf *", "rm -rf a"},
		`own="* * * * *"`:     {"* * * * *", "1 2 3 4 5"},
		`own in (${a}, b)`:    {"${a}", "${a"},
		`own:/up\../`:         {`/up\../`, "up.c"},
		`own:/.*/`:            {"/.git/", "git"},
		`own:/a\data/`:        {`/a\data/`, "a1ata"},
	} {
		checkMatches(t, Logs, newRow("app", "own", rows[0]), true, typed)
		checkMatches(t, Logs, newRow("app", "own", rows[1]), false, typed)
	}
	checkMatches(t, Logs, newRow("ssh", "own", "登录"), true, "event.dataset:ssh 登录")
}

func TestQuotedStarsThatWereTextAreNamedBesideAResult(t *testing.T) {
	s := ExpandFor(Logs, `url.path!="/static/*" or own="*/*" or url.query="*id*" | stats count()`).Search
	got := s.ListLiteralStars(func(text string) bool { return text == "*/*" })
	if len(got) != 1 || got[0].Suggestion != "url.path=/static/*" {
		t.Errorf("got the warnings %v, want one that suggests url.path=/static/*", got)
	}
}

func TestLongListsOfTermsAreAccepted(t *testing.T) {
	for format, count := range map[string]int{"dns.question.name:d%d.example.com": 250, "host.name=pc%d": 100, "message:word%d": 200} {
		if _, err := Encode(Logs, repeatTerm(format, " or ", count), 16<<10); err != nil {
			t.Errorf("%d terms such as %s: got %v, want no error", count, format, err)
		}
	}
}

func TestEachStoreReadsTheForeignTermsInASearchOfAllStores(t *testing.T) {
	for _, typed := range []string{
		`message:"Failed password"`, `url.path="*admin*"`, `"GOV\test"`, "url.path:/.*login.*/", "_exists_:url.path", "数据类型：Nginx",
		`user.name in (a, "gov\\TEST")`, "http.response.status_code:{400 TO 402}",
	} {
		encoded, err := Encode(AllStores, typed, 16<<10)
		if err != nil {
			t.Fatal(err)
		}
		input := ExpandPart(Logs, encoded.Text)
		if filter, err := ParseFilter(input, alertTime); err != nil || !filter.Match(newRequestRow()) {
			t.Errorf("%s as %s: got %v and no match, want a match", typed, input, err)
		}
	}
}

func TestEveryValueIsFoundAsPagesShowIt(t *testing.T) {
	var fields []string
	for line := range strings.Lines(valuesFile) {
		if strings.HasPrefix(line, "[") {
			fields = strings.Fields(strings.Trim(line, "[]\n"))
		}
		value, word, isValue := strings.Cut(strings.TrimSpace(line), " | ")
		for _, field := range fields {
			if !isValue || field == StoreField || field == severityField {
				continue
			}
			row := newRow("app", field, value)
			switch field {
			case "event.dataset":
				row = newRow(value)
			case "event.type":
				row = newRow("app", field, `["`+value+`"]`)
			}
			checkMatches(t, Logs, row, true, field+":"+word, field+`="`+word+`"`)
		}
	}
}

func TestProgramsAndSummariesAreFoundAsShown(t *testing.T) {
	for _, store := range []string{Logs, AllStores} {
		checkMatches(t, store, newLogonRow(), true, "进程=winword", "进程=winword.exe", "进程名：winword", "process.name=WinWord.exe",
			"process.name:winw*", "进程=win*", "process.name in (a, winword)", "dns.question.name:sync.EXAMPLE.com")
		checkMatches(t, store, newLogonRow(), false, "进程=word", "进程=office", "process.name:office", "进程!=winword")
		checkMatches(t, store, newRow("sshd", "process.name", "sshd"), true, "进程：SSHD")
		checkMatches(t, store, newRow("sshd", "event.outcome", "success"), true, "数据类型：SSH 登录 结果：成功")
		checkMatches(t, store, newRow("fw", "event.action", "drop"), true, "拦截", "动作：丢弃")
		checkMatches(t, store, newRow("windows", "winlog.event_data.LogonType", "10"), true, "远程登录", "登录方式：远程桌面")
		checkMatches(t, store, newRow("ssh", "fengsui.login.result", "unknown_user"), true, "登录失败", "账号不存在")
	}
	checkMatches(t, Alerts, newRow("alert", "fengsui.alert.outcome", "likely_succeeded"), true, "疑似成功")
	onHost := newRow("alert", alertHostField, "DB-Srv02", "observer.name", "440106/n1")
	checkMatches(t, Alerts, onHost, true, "受害主机：db-srv02", "采集节点：440106/n1")
	checkMatches(t, Alerts, onHost, false, "受害主机：db-srv0", "采集节点：440106/n2")
}

func TestSuggestionsLeadToTheRow(t *testing.T) {
	for _, typed := range []string{
		`url.path:"*admin*"`, `"Failed pass*"`, "passw?rd", "url.path:adm?n", "message:password~", "password^2", "+password",
		"url.path=%admin%", `url.path="*"`, "search password", "路径：admin", `message:"failed password"`, "url.path:/login/",
		`url.path="*ADMIN*"`, "url.path=/Admin/Login.php", `url.path="/admin/*"`, `event.original="*Failed password*20:15"`,
		`user.name="gov*"`, "url.domain=oa.example.com",
	} {
		s := ExpandFor(Logs, typed).Search
		warnings := s.ListDoubts(Logs)
		if looser, ok := s.Loosen(); ok && len(warnings) == 0 {
			warnings = append(warnings, looser)
		}
		if len(warnings) != 1 {
			t.Errorf("%s: got the warnings %v, want one", typed, warnings)
			continue
		}
		checkMatches(t, Logs, newRequestRow(), false, typed)
		checkMatches(t, Logs, newRequestRow(), true, warnings[0].Suggestion)
	}
	for name, want := range map[string]string{
		"EventCode": "winlog.event_id", "host": "host.name", "url.path.keyword": "url.path", "_raw": "event.original",
		"winlog.event_data.CommandLine": "process.command_line", "网址": "url.original", "工号": "",
	} {
		if got := NearestField(name); got != want {
			t.Errorf("NearestField(%q) = %q, want %q", name, got, want)
		}
	}
	for name, example := range pipeExamples {
		if err := ExpandFor(Logs, "* | "+example).Err; err != nil {
			t.Errorf("the example for %s: got %v, want no error", name, err)
		}
	}
}

func repeatTerm(format, separator string, count int) string {
	terms := make([]string, count)
	for i := range terms {
		terms[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(terms, separator)
}

func TestExpensiveRegularExpressionsAreRefused(t *testing.T) {
	for _, typed := range []string{
		repeatTerm(`msg:~"[a-z]{1000}x%d"`, " or ", 600),
		repeatTerm(`url.path:/[a-z]{1000}x%d/`, " or ", 100),
		repeatTerm(`re("(a{30}){30}%d")`, " ", 100),
		"* | " + repeatTerm(`filter a:~"[a-z]{1000}x%d"`, " | ", 100),
		"* | " + repeatTerm(`extract_regexp if (a) "(?P<b>[a-z]{1000})%d"`, " | ", 100),
		"* | " + repeatTerm(`replace_regexp ("[a-z]{1000}%d", "")`, " | ", 100),
		"a:in(" + repeatTerm(`b:~"[a-z]{1000}x%d"`, " or ", 100) + " | fields a)",
		"a:~`(?i)" + strings.Repeat(`[B-\x{1e942}]`, 1000) + "`",
		repeatTerm(`a:~"[!-~]{1000}#%d"`, " or ", 2), repeatTerm(`a:~"(b?){500}#%d"`, " or ", 3), repeatTerm(`a:~"(.{30}){30}%d"`, " ", 2),
		`a:~"\\pL{1000}"`, `a:~"\\S{1000}"`, "a:~`" + strings.Repeat(`\Sa`, 1000) + "`",
	} {
		for _, store := range []string{Logs, Alerts} {
			var refusal *Error
			if _, err := Encode(store, typed, 16<<10); !errors.As(err, &refusal) || refusal.Reason != tooCostlyText {
				t.Errorf("%.50s: got %v, want a refusal for its cost", typed, err)
			}
		}
	}
	// A site checks what another site has sent, too.
	var refusal *Error
	sent := typedPrefix + "\"\"\n" + repeatTerm(`a:~"[a-z]{1000}x%d"`, " or ", 600)
	if _, err := Parse(sent, alertTime, nil); !errors.As(err, &refusal) || refusal.Reason != tooCostlyText {
		t.Errorf("got %v, want a refusal for its cost", err)
	}
	for _, typed := range []string{
		`a:~"[A-Za-z0-9+/]{1000}" or b:~"\\S{250}"`, repeatTerm(`a:~"[0-9a-f]{64}%d"`, " or ", 100), repeatTerm("%d::/16", " or ", 20),
	} {
		if _, err := Encode(Logs, typed, 64<<10); err != nil {
			t.Errorf("%.50s: got %v, want no error", typed, err)
		}
	}
}

func TestACostlyRegularExpressionReachesTheEngineUnchanged(t *testing.T) {
	const text = `a:~"\\S{200}" _time:5m`
	if got, want := omitRegexps(text), `a:~"x" _time:5m`; got != want {
		t.Errorf("omitRegexps(%s) = %s, want %s", text, got, want)
	}
	if q, err := Parse(text, alertTime, nil); err != nil || q.Text != text || q.From <= 0 {
		t.Errorf("Parse(%s) = %+v, %v, want the same text and its time range", text, q, err)
	}
	if _, err := Parse(`a:~"[a-z]{200}("`, alertTime, nil); err == nil {
		t.Error("got no error for an unclosed group, want one")
	}
}

// BenchmarkRegexpCost times the dearest searches that are accepted, and a refusal.
func BenchmarkRegexpCost(b *testing.B) {
	for name, typed := range map[string]string{
		"narrow": repeatTerm(`a:~"[a-z]{1000}x%d"`, " or ", 19), "wide": `a:~"\\S{150}"`, "letters": `a:~"\\pL{70}"`,
		"refused": repeatTerm(`msg:~"[a-z]{1000}x%d"`, " or ", 600),
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := Encode(Logs, typed, 16<<10); (err != nil) != (name == "refused") {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestAPartOfAValueCountsAsAFilter(t *testing.T) {
	for typed, want := range map[string]bool{
		`own="*union*" | table own`: true, "own:*union*": true, "own:* | fields a": false, "(own:*)": false,
	} {
		if q, err := Parse(Expand(typed).Text, alertTime, nil); err != nil || q.Selective != want {
			t.Errorf("%s: got %+v, %v, want it selective: %t", typed, q, err, want)
		}
	}
}
