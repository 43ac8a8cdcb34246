package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage/triagemod"
)

// scriptedNode answers on the socket of a data directory, and records the requests that would change something.
type scriptedNode struct {
	*http.ServeMux
	dir string

	mu      sync.Mutex
	changes []string
}

func newScriptedNode(t *testing.T) *scriptedNode {
	dir, err := os.MkdirTemp("", "node") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	listener, err := net.Listen("unix", filepath.Join(dir, api.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	n := &scriptedNode{ServeMux: http.NewServeMux(), dir: dir}
	n.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method != http.MethodGet {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.changes = append(n.changes, r.URL.Path+" "+string(body))
		}
		_, _ = io.WriteString(w, "{}")
	})
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: n}}
	server.Start()
	t.Cleanup(server.Close)
	return n
}

func (n *scriptedNode) answer(route string, with func(*http.Request) any) {
	n.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) { _ = json.NewEncoder(w).Encode(with(r)) })
}

// typed runs a command line on a terminal at which somebody types the reply.
func (n *scriptedNode) typed(t *testing.T, line, reply string) (code int, stdout, stderr string, changes []string) {
	var out, errs bytes.Buffer
	code = run(t.Context(), append(strings.Fields(line), "--data", n.dir), command.Env{
		Stdin:    strings.NewReader(reply),
		Stdout:   &out,
		Stderr:   &errs,
		Terminal: true,
	})
	n.mu.Lock()
	defer n.mu.Unlock()
	changes, n.changes = n.changes, nil
	return code, out.String(), errs.String(), changes
}

func TestOperationsCommandsAskBeforeHarm(t *testing.T) {
	t.Parallel()
	n := newScriptedNode(t)
	n.answer("GET "+triagemod.RouteAlertGroup, func(*http.Request) any {
		return json.RawMessage(`{"group": {"id": "g", "origin": "440106", "source": "203.0.113.9", "target": "10.0.0.7", "attacker": "203.0.113.9",
			"victim": "10.0.0.7", "victim_asset": "门户"}}`)
	})
	for _, c := range []struct{ line, says, sends string }{
		{"triage act block g", "Site 440106 will block all traffic of 203.0.113.9 for 24 hours.", `"verb":"block"`},
		{"triage act block g --duration 48h --lang zh", "站点 440106 将封禁 203.0.113.9 的全部流量，时长 48 小时。", `"hours":48`},
		{
			"triage act isolate g --confirm 10.0.0.7 --duration 2h",
			"cut the host 10.0.0.7 (门户) off the network for 2 hours",
			`"hours":2`,
		},
		{
			"triage act false g --reason scanner --suppress source",
			"for the same source for 720 hours",
			`"text":"scanner"`,
		},
		{"capture remove mirror", "stop capturing mirror", "mirror"},
		{"input remove devices --lang zh", "日志接入 devices", "devices"},
		{"channel remove mail", "The channel mail will be removed", "mail"},
		{"directory remove assets k3", "k3 will be removed from the assets", "assets/k3"},
		{"directory undo assets --lang zh", "将撤销资产导入（最近一次）", "assets"},
		{"deferred cancel 3fa85f64", "3fa85f64 will be cancelled", "3fa85f64"},
		{"ledger resume 440106/1/alert --reason repaired", "440106/1/alert will be accepted again", `"repaired"`},
		{"builtin off signatures", "no more alerts at this site: signatures", `"signatures"`},
		{"builtin off all", "no more alerts at this site: all", `"all"`},
		{"report act 440106-2026-12 discard", "The draft 440106-2026-12 will be deleted", "discard"},
	} {
		if code, _, stderr, changes := n.typed(t, c.line, "n\n"); code != command.ExitFailed ||
			!strings.Contains(stderr, c.says) || changes != nil {
			t.Errorf("%s, declined: exit code %d, sent %q, said %s", c.line, code, changes, stderr)
		}
		for line, reply := range map[string]string{c.line: "y\n", c.line + " --yes": ""} {
			code, _, stderr, changes := n.typed(t, line, reply)
			if code != command.ExitDone || len(changes) != 1 || !strings.Contains(changes[0], c.sends) ||
				strings.Contains(stderr, c.says) != (reply != "") {
				t.Errorf("%s: exit code %d, sent %q, said %s", line, code, changes, stderr)
			}
		}
	}
	if code, _, stderr, changes := n.typed(t, "triage act block g --duration 90m",
		"y\n"); code != command.ExitUsage || changes != nil {
		t.Errorf("a duration of 90m: exit code %d, sent %q, said %s", code, changes, stderr)
	}
}

func TestAlertListSaysWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	n, stored := newScriptedNode(t), make([]api.Alert, 1500)
	for i := range stored {
		stored[i] = api.Alert{
			ID:       strconv.Itoa(i),
			Origin:   "440106",
			Msg:      "SQL injection",
			Severity: 1,
			Level:    2,
			Metadata: map[string][]string{"title_zh": {"SQL 注入"}},
		}
	}
	stored[0].Origin, stored[1].Origin = "440111", "440111"
	n.answer("GET "+api.RouteAlerts, func(r *http.Request) any {
		q := r.URL.Query()
		limit, _ := strconv.Atoi(q.Get("limit"))
		from, _ := strconv.Atoi(q.Get("after"))
		page := api.AlertPage{
			Alerts: slices.DeleteFunc(slices.Clone(stored[from:]), func(a api.Alert) bool {
				return q.Has("origin") && a.Origin != q.Get("origin")
			}),
		}
		if q.Has("newest") {
			slices.Reverse(page.Alerts)
		}
		if len(page.Alerts) > limit {
			page.Alerts, page.Next = page.Alerts[:limit], strconv.Itoa(from+limit)
		}
		return page
	})
	for _, c := range []struct {
		flags   string
		rows    int
		leftOut bool
	}{
		{"--limit 1000", 1000, true},
		{"--oldest", 100, true},
		{"--all", 1500, false},
		{"--site 440111 --limit 2", 2, false},
		{"--site 440111 --limit 1", 1, true},
	} {
		_, stdout, stderr, _ := n.typed(t, "alert list --json "+c.flags, "")
		if rows := strings.Count(stdout,
			"\n"); rows != c.rows || strings.Contains(stderr, "--all prints the rest") != c.leftOut {
			t.Errorf("%s: %d rows, and %q", c.flags, rows, stderr)
		}
	}
	for language, want := range map[string]string{"zh": "高危 - - 0 - - - SQL 注入", "en": " 1 - - 0 - - - SQL injection"} {
		if _, stdout, _, _ := n.typed(t, "alert list --limit 1 --lang "+language,
			""); !strings.HasSuffix(strings.Join(strings.Fields(stdout), " "), want) {
			t.Errorf("%s:\n%s", language, stdout)
		}
	}
}

func TestReplayCountsAndSaysWhyItWaits(t *testing.T) {
	t.Parallel()
	n, asked := newScriptedNode(t), make(chan struct{})
	job := api.Replay{ID: "r1", State: "running", Packets: 90, Alerts: 7, Committed: 0}
	n.answer("POST "+api.RouteReplays, func(*http.Request) any { return job })
	n.answer("GET "+api.RouteReplay, func(r *http.Request) any {
		if !r.URL.Query().Has("wait") {
			return job
		}
		select {
		case <-asked:
		case <-r.Context().Done():
		}
		return api.Replay{ID: "r1", State: "done", Packets: 90, Alerts: 7, Committed: 7}
	})
	freed := sync.OnceFunc(func() { close(asked) })
	n.answer("GET "+api.RouteHealth, func(*http.Request) any {
		defer freed()
		return api.Health{
			Checks: []api.HealthCheck{
				{Name: "clock", Status: "ok"}, {Name: "disk", Status: "failing", Detail: "3 MiB free"},
			},
		}
	})
	code, stdout, stderr, _ := n.typed(t, "capture replay a.pcap --wait", "")
	if code != command.ExitDone || !strings.Contains(stdout, "7 alerts, 7 committed") ||
		!strings.Contains(stderr, "replaying: 90 packets, 7 alerts, 0 committed") ||
		strings.Count(stderr, "7 alerts wait to be committed; the health check disk fails: 3 MiB free\n") != 1 ||
		strings.Contains(stderr, "clock") {
		t.Errorf("exit code %d\n%s\n%q", code, stdout, stderr)
	}
}

func TestTimesAreBeijingTimeAndSaySoElsewhere(t *testing.T) {
	t.Parallel()
	n, beijing := newScriptedNode(t), time.FixedZone("", 8*60*60)
	n.answer("GET "+triagemod.RouteAlertGroups, func(r *http.Request) any {
		group := map[string]any{
			"id":       "g",
			"level":    2,
			"state":    "open",
			"msg":      "Port scan",
			"title_zh": "端口扫描",
			"last":     r.URL.Query().Get("attack"),
		}
		return map[string]any{"total": 1, "groups": []any{group}}
	})
	_, here := time.Now().Zone()
	for _, last := range []time.Time{
		time.Date(2026, 12, 26, 0, 1, 0, 0, beijing),
		time.Date(2026, 12, 26, 12, 0, 0, 0, beijing),
		time.Date(2026, 12, 26, 23, 59, 0, 0, beijing),
	} {
		// the mock takes the group's time from --attack
		_, stdout, stderr, _ := n.typed(t, "triage list --lang zh --attack "+last.UTC().Format(time.RFC3339), "")
		if !regexp.MustCompile(`高危 .*待处置 +端口扫描`).MatchString(stdout) ||
			!strings.Contains(stdout, last.Format("01-02 15:04")) ||
			strings.Contains(stderr, "北京时间") != (here != 8*60*60) {
			t.Errorf("%s:\n%s%s", last, stdout, stderr)
		}
	}
}
