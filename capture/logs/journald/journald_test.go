package journald

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

const first = `{"__CURSOR":"s=1;i=1","__REALTIME_TIMESTAMP":"1796633953123456","_HOSTNAME":"h",` +
	`"SYSLOG_IDENTIFIER":"sshd","_PID":"77","PRIORITY":"6","SYSLOG_FACILITY":"10",` +
	`"MESSAGE":"Accepted","X_OWN":"y"}`

func TestEntriesAndCursor(t *testing.T) {
	program := filepath.Join(t.TempDir(), "journalctl") // says what it was asked, then what a journal says
	script := "#!/bin/sh\nprintf '%s\\n' '" + first +
		"'\nprintf '{\"__CURSOR\":\"s=1;i=2\",\"MESSAGE\":[195,255,10],\"ASKED\":\"%s\"}\\n' \"$*\"\nexec sleep 60\n"
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	c := New()
	c.program, c.Units = program, []string{"sshd.service"}
	in := logstest.New(t)
	in.Start(c)
	in.Committed(2)
	got := in.Lines(2)
	for _, want := range []string{
		`"event.original":"Accepted"`, `"process.pid":77`, `"log.syslog.priority":86`,
		`"log.syslog.appname":"sshd"`, `"journald.x_own":"y"`, "08:59:13.123456",
	} {
		if !strings.Contains(got[0], want) {
			t.Errorf("no %s in %s", want, got[0])
		}
	}
	in.Stop()
	if cursor := string(in.Positions()[positionKey]); cursor != "s=1;i=2" {
		t.Fatalf("cursor %q", cursor)
	}
	in.Start(c)
	if got := in.Lines(4)[3]; !strings.Contains(got, "--unit=sshd.service --after-cursor=s=1;i=2 --no-tail") {
		t.Errorf("asked %s", got)
	}
}

func FuzzEntry(f *testing.F) {
	f.Add([]byte(first))
	f.Add([]byte(`{"MESSAGE":[1,"x",null],"PRIORITY":"-9","SYSLOG_FACILITY":"99999999999"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		v, err := fastjson.ParseBytes(b)
		if err != nil {
			return
		}
		var e event.Event
		e.Reset("journald", time.Time{})
		logs.JournalEntry(&e, v)
	})
}
