package collector

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/agent"
	"fengsui/capture/logs/push"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/logs/tail"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/offline/logreader"
)

// ownFields is an event without the fields that name its transport.
func ownFields(t *testing.T, e *event.Event) string {
	var all map[string]any
	if err := json.Unmarshal(e.AppendJSON(nil), &all); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"fengsui.collector", "fengsui.sender", "event.sequence", "event.ingested", "event.created",
	} {
		delete(all, name)
	}
	return fmt.Sprint(all)
}

func TestTheSameLinesByEveryWayIn(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	forms := []string{
		"sshd[7]: Failed password for USER from IP port 22 ssh2",
		"sshd[7]: message repeated 3 times: [ Failed password for USER from IP port 22 ssh2]",
		"sudo: USER : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/bin/ls",
		"CRON[9]: (USER) CMD (ping IP)",
		"app: user=USER src=IP action=login",
		"app: 用户登录失败 IP",
		`nginx: IP - USER [12/Nov/2020:15:00:00 +0000] "GET /a?b HTTP/1.1" 200 5 "-" "curl"`,
		"CEF:0|V|P|1|9|scan|7|src=IP suser=USER",
		"kernel: IN=eth0 OUT= SRC=IP DST=10.0.0.1 LEN=40 PROTO=TCP SPT=1 DPT=22",
		`app: {"user":"USER","src_ip":"IP"}`,
		"postfix/smtpd[3]: connect from unknown[IP]",
	}
	rnd, lines, quoted := rand.New(rand.NewPCG(1, 2)), []string{}, []string{}
	for i := range 1000 {
		fill := strings.NewReplacer("USER=", "USER=", "USER", []string{"root", "张伟", "José"}[rnd.IntN(3)],
			"IP", fmt.Sprint("203.0.113.", rnd.IntN(250)))
		line := time.Unix(1600000000+int64(i), 0).In(chinatime.Zone()).Format(time.RFC3339) +
			" gw " + fill.Replace(forms[rnd.IntN(len(forms))])
		lines, quoted = append(lines, line), append(quoted, fmt.Sprintf("%q", line))
	}
	dir, text := t.TempDir(), strings.Join(lines, "\n")+"\n"
	path, tokens := filepath.Join(dir, "a.log"), filepath.Join(dir, "tokens")
	must(os.WriteFile(path, []byte(text), 0o600))
	must(os.WriteFile(tokens, []byte("secret gw\n"), 0o600))
	var want []string
	must(logreader.ReadLogs(path, func(e *event.Event) { want = append(want, ownFields(t, e)) }))

	packs := collector(&memory{}, nil).cfg.Packs
	way := func(kind string, in logs.Input, forward bool, send func(at string)) []*event.Event {
		m := &memory{}
		c := New(Config{
			Packs:     packs,
			Inputs:    []Input{{Name: "in", Kind: kind, Run: in}},
			Journal:   m,
			Retention: 50 * 365 * day,
			Dir:       t.TempDir(),
			Forward:   forward,
			Logger:    slog.New(slog.DiscardHandler),
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		done, tick := make(chan error, 1), time.NewTicker(2*time.Millisecond)
		defer tick.Stop()
		go func() { done <- c.Run(ctx) }()
		for n := 0; n < len(lines) && ctx.Err() == nil; n, _ = m.counts() {
			if at := c.Status()[0].ListenAddrs; send != nil && len(at) > 0 {
				send(at[0])
				send = nil
			}
			<-tick.C
		}
		cancel()
		must(<-done)
		return m.events
	}
	same := func(name string, events []*event.Event) {
		got := map[string]int{}
		for _, e := range events {
			// beside a device, the host names the transport
			if name == "agent" && e.Find(event.ObserverHostname) != nil {
				e.Remove(event.HostName)
			}
			got[ownFields(t, e)]++
		}
		for i, w := range want {
			if got[w] != 1 || len(events) != len(lines) || len(want) != len(lines) {
				t.Errorf("%s: %d events; want %s\ngot %s", name, len(events), w,
					ownFields(t, events[min(i, len(events)-1)]))
				return
			}
		}
	}
	same("syslog", way("syslog", &syslog.Config{Listen: "127.0.0.1:0", Protocol: syslog.TCP}, false, func(at string) {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", at)
		must(err)
		_, err = conn.Write([]byte(text))
		must(cmp.Or(err, conn.Close()))
	}))
	file := func() logs.Input {
		f := tail.New()
		f.Paths, f.Start = []string{path}, tail.Beginning
		return f
	}
	same("file", way("file", file(), false, nil))
	var batch event.Batch
	for _, e := range way("file", file(), true, nil) {
		batch.Add(e)
	}
	same("agent", way("agent",
		&agent.Config{Tokens: tokens, Streams: func(ctx context.Context, handle agent.Handler) error {
			host, node := net.Pipe()
			go func() {
				packed, _ := agent.AppendEvents(agent.AppendToken(nil, "secret"), nil, &batch)
				_, _ = host.Write(packed) // what is missing shows below
				_, _ = host.Read(packed)
				_ = host.Close()
			}()
			return handle(ctx, node, func() {})
		}}, false, nil))
	each := func(before, after, between string) string {
		return before + strings.Join(quoted, after+between+before) + after
	}
	records := func(before, after string) string {
		return `{"resourceLogs":[{"scopeLogs":[{"logRecords":[` +
			each(`{"observedTimeUnixNano":"1700000000000000000","body":`+before, after+"}", ",") + `]}]}]}`
	}
	lokiJSON := func(key string) string { // as Fluent Bit sends by default
		var values []string
		for _, line := range quoted {
			values = append(values, fmt.Sprintf(`["1700000000000000000",%q]`, `{"`+key+`":`+line+"}"))
		}
		return `{"streams":[{"stream":{},"values":[` + strings.Join(values, ",") + `]}]}`
	}
	for _, r := range [][2]string{
		{"/_bulk", each("{\"create\":{}}\n"+`{"@timestamp":"2021-01-01T00:00:00Z","message":`, "}\n", "")},
		{"/", each(`{"log":`, "}", "\n")},
		{"/services/collector/event", each(`{"event":`, "}", "")},
		{
			"/loki/api/v1/push",
			`{"streams":[{"stream":{},"values":[` + each(`["1700000000000000000",`, "]", ",") + `]}]}`,
		},
		{"/loki/api/v1/push", lokiJSON("log")},
		{"/loki/api/v1/push", lokiJSON("message")},
		{"/v1/logs", records(`{"stringValue":`, "}")},
		{"/v1/logs", records(`{"kvlistValue":{"values":[{"key":"log","value":{"stringValue":`, "}}]}}")},
	} {
		same(r[0], way("http", &push.Config{Listen: "127.0.0.1:0"}, false, func(at string) {
			q, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+at+r[0],
				strings.NewReader(r[1]))
			must(err)
			q.Header.Set("Content-Type", "application/json")
			q.Close = true
			a, err := (&http.Client{Timeout: time.Minute}).Do(q)
			must(err)
			if must(a.Body.Close()); a.StatusCode >= 300 {
				t.Fatal(r[0], a.Status)
			}
		}))
	}
}
