package fieldquery

import "testing"

func TestWhichLanguageIsMeant(t *testing.T) {
	f := func(source string, isLogsQL bool, want string) {
		t.Helper()
		got := "logsql"
		if e, err := Choose(source, now, isLogsQL); err != nil {
			got = "error"
		} else if e != nil {
			got = "fields"
		}
		if got != want {
			t.Errorf("%q is read as %s, want %s", source, got, want)
		}
	}
	for _, source := range []string{
		"severity=1",
		"sid = 1",
		"sid in (1, 2)",
		"src_ip=198.51.100.0/24 and severity=1",
		"ip=fe80::/10",
		"ip in (fe80::1, fd00::1)",
		"time>2026-11-21T08:00:00+08:00",
		`msg~"a:b|c"`, "beacon not port=80", Mark("beacon"),
	} {
		f(source, true, "fields")
		f(source, false, "fields")
	}
	for _, source := range []string{
		"", "*", "beacon", `"sid=1"`,
		"event.severity:>=高危", "rule.id:=1", "* | filter count>5", "source.ip:10.0.0.1 count > 5", `{a="b"}`,
	} {
		f(source, true, "logsql")
	}
	for _, source := range []string{"rule.id:=(", "source.ip:", "a (", "source.ip:10.0.0.1 severity=1"} {
		f(source, false, "logsql") // which then names the mistake
	}
	f("et*beacon", false, "fields")
	f("sid=abc", false, "error")
	f("colour=red", false, "error")
	f(Mark("rule.id:=1"), true, "error")
}
