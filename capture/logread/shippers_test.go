package logread

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// Attributes of OTLP, labels of Loki and fields of Splunk stand beside the line, under the names that JSON shippers use
// too.
func TestProgramAndHostBesideALine(t *testing.T) {
	r, now := New(builtin(t), &Memory{}), time.Now()
	read := func(kind string, beside ...string) string {
		var e event.Event
		e.Reset(kind, now)
		e.Class = event.ClassLog
		e.Str(event.EventOriginal, "Failed password for li from 203.0.113.8 port 22 ssh2")
		for i := 0; i < len(beside); i += 2 {
			e.Str(e.Name(beside[i]), beside[i+1])
		}
		r.Fields(&logs.Sender{Kind: kind}, now, &e)
		return string(e.AppendJSON(nil))
	}
	for _, beside := range [][]string{
		{"appname", "sshd", "hostname", "gw", "proc_id", "811"},
		{"SYSLOG_IDENTIFIER", "sshd", "_HOSTNAME", "gw", "_PID", "811"},
		{"syslogtag", "sshd[811]:", "host.name", "gw", "host", "portal.example"},
	} {
		got := read(kindHTTP, beside...)
		for _, want := range []string{
			`"event.dataset":"sshd"`, `"user.name":"li"`, `"host.name":"gw"`, `"process.pid":811`,
		} {
			if !strings.Contains(got, want) {
				t.Errorf("%q lacks %s: %s", beside, want, got)
			}
		}
	}
	// columns speak of the database's client
	if got := read("sql", "program", "sqlplus", "host", "client7"); strings.Contains(got, `"host.name"`) {
		t.Errorf("a column became the host: %s", got)
	}
}

func TestKubernetesNodeIsTheHost(t *testing.T) {
	r := New(builtin(t), &Memory{})
	for _, doc := range []string{
		`{"log":"ready","kubernetes":{"pod_name":"a","host":"node3"}}`,
		`{"message":"ready","source_type":"kubernetes_logs","kubernetes":{"pod_node_name":"node3"}}`,
		`{"message":"ready","host":{"name":"filebeat-x7"},"agent":{"type":"filebeat"},"kubernetes":{"node":{"name":"node3"}}}`,
	} {
		var e event.Event
		if r.Line(&logs.Sender{}, []byte(doc), time.Now(), &e); e.Text(event.HostName) != "node3" {
			t.Errorf("%s: %s", doc, e.AppendJSON(nil))
		}
	}
}
