package logs

import (
	"strings"
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

func TestTimesBehindAPrefix(t *testing.T) {
	now := time.Date(2026, 12, 26, 12, 0, 0, 0, time.UTC)
	want := time.Date(2026, 12, 20, 2, 0, 5, 0, time.UTC)
	for _, c := range []struct{ line, level string }{
		{"812:M 20 Dec 2026 10:00:05.331 * Background saving started", ""},
		{"  1234:20261220:100005.331 cannot send the list", ""},
		{"WARNING 2026-12-20 10:00:05,001 log Not Found", "WARNING"},
		{"[ERROR] [2026-12-20 10:00:05] pool is empty", "ERROR"},
		{"INFO[2026-12-20T02:00:05Z] starting up", "INFO"},
		{"【警告】2026年12月20日 10:00:05 磁盘将满", "警告"},
		{"E, [2026-12-20T10:00:05.123456 #811] ERROR -- : lost", ""},
		{"[4711] 2026/12/20 10:00:05.5 [WRN] slow consumer", "WRN"},
		{"####<2026-12-20 上午10时00分05秒 CST> <Error> <Security> <app1>", "Error"},
		{"WARN  [CompactionExecutor-12] 2026-12-20 10:00:05,001 Checks.java:143 - slow", "WARN"},
		{"[GIN] 2026/12/20 - 10:00:05 | 404 | 1.2ms", ""},
		{"E1220 10:00:05.123456    811 kubelet.go:12] no node", ""},
		{"I20261220 10:00:05.123456 811 main.cc:3] ready", ""},
	} {
		var h Header
		h.Read([]byte(c.line), now, chinatime.Zone())
		if !h.Time.Truncate(time.Second).Equal(want) || h.Host != nil || c.level != "" && string(h.Level) != c.level ||
			string(h.Body) != strings.TrimSpace(c.line) {
			t.Errorf("%s: time %s, host %q, level %q, body %q", c.line, h.Time, h.Host, h.Level, h.Body)
		}
		for n := range len(c.line) { // a line may be cut anywhere
			if h.Read([]byte(c.line)[:n:n], now, chinatime.Zone()); len(h.Line) != n {
				t.Errorf("%q: the line is %q", c.line[:n], h.Line)
			}
		}
	}
	for _, line := range []string{
		"expires 2026-12-20 10:00:05 at the latest",
		"ERROR 1797732005 bytes were lost",
		"12 1797732005.5 of the total",
		"E1399 10:00:05.1 811 a.go:1] x",
		"1 2 3 2026-12-20 10:00:05 is too far",
		"<13>ERROR 2026-12-20 10:00:05 is a device's text",
		"到期 2026-12-20 10:00:05",
	} {
		var h Header
		if h.Read([]byte(line), now, chinatime.Zone()); !h.Time.IsZero() {
			t.Errorf("%s: has the time %s", line, h.Time)
		}
	}
}
