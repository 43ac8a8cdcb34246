package logread

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// lastEvent reads lines of one sender, and checks the last event for each of want, or against it after a "!".
func lastEvent(t *testing.T, r *Reader, want string, lines ...string) {
	t.Helper()
	from := &logs.Sender{Name: fmt.Sprint(lines)}
	var e event.Event
	for _, line := range lines {
		r.Line(from, []byte(line), time.Date(2020, 11, 13, 0, 0, 0, 0, time.UTC), &e)
	}
	got := string(e.AppendJSON(nil))
	for w := range strings.SplitSeq(want, "|") {
		if text, absent := strings.CutPrefix(w, "!"); strings.Contains(got, text) == absent {
			t.Errorf("%.300q, want %s: %s", lines, w, got)
		}
	}
}

func TestLastMessageRepeated(t *testing.T) {
	r := New(builtin(t), &Memory{})
	const (
		guess        = "sshd[811]: Failed password for root from 203.0.113.8 port 50122 ssh2"
		first, later = "Nov 12 10:00:01 ", "Nov 12 10:00:31 "
		notice       = "last message repeated 5 times"
		five         = `"user.name":"root"|"process.pid":811|"event.count":5|T02:00:31|` + notice
		none         = "!event.count|!user.name"
	)
	for _, form := range []string{notice, "syslogd: " + notice, "syslogd[9]: " + notice, "--- " + notice + " ---"} {
		lastEvent(t, r, five+`|"host.name":"gw"`, first+"gw "+guess, later+"gw "+form)
		lastEvent(t, r, five+"|!host.name", "<38>"+first+guess, "<38>"+later+form)
	}
	lastEvent(t, r, five, first+"gw "+guess, first+"db cron[1]: x", later+"gw last message repeated 2 times",
		later+"gw "+notice)
	lastEvent(t, r, five, "<38>1 2020-11-12T02:00:01Z gw sshd 811 - - "+guess[11:],
		"<38>1 2020-11-12T02:00:31Z gw syslogd - - - "+notice)
	lastEvent(t, r, five, `{"log":"`+first+"gw "+guess+`\n","stream":"stdout"}`,
		`{"log":"`+later+"gw "+notice+`\n","stream":"stdout"}`)
	lastEvent(t, r, `"event.count":1|"user.name":"root"`, first+"gw "+guess, later+"gw last message repeated 1 time")
	lastEvent(t, r, none, later+"gw "+notice)
	lastEvent(t, r, none, first+"gw "+guess, later+"db "+notice)
	lastEvent(t, r, none, first+"gw "+guess, later+"gw mallory: "+notice)
	lastEvent(t, r, none, first+"gw "+guess, later+"gw last message repeated 99999999999 times")
	lastEvent(t, r, none, first+"gw "+guess, first+"gw app[1]: "+strings.Repeat("x", maxPreviousLineBytes),
		later+"gw "+notice)
}

func TestPreviousLinesAreBounded(t *testing.T) {
	var p previousLines
	for key := range uint64(3 * previousShards * maxPreviousPerShard) {
		p.set(key, []byte("line"))
	}
	for i := range p {
		if n := len(p[i].lines); n != maxPreviousPerShard {
			t.Errorf("%d lines in a shard", n)
		}
	}
}

func TestFailedWindowsLogonsNeedNoStatus(t *testing.T) {
	r := New(builtin(t), &Memory{})
	for _, id := range []string{"4625", "4771"} {
		for _, line := range []string{
			`{"EventID":` + id + `,"Channel":"Security","TargetUserName":"li"}`,
			`{"winlog":{"event_id":` + id +
				`,"channel":"Security","event_data":{"TargetUserName":"li","Status":"0x0"}}}`,
			`<Event><System><EventID>` + id +
				`</EventID></System><EventData><Data Name="TargetUserName">li</Data></EventData></Event>`,
			"MSWinEventLog\t1\tSecurity\t7\tThu Nov 12 10:00:01 2020\t" + id +
				"\tMicrosoft-Windows-Security-Auditing\tN/A\tN/A\tInformation\tpc1\tLogon\tx",
		} {
			lastEvent(t, r, `"event.outcome":"failure"|"event.category":"authentication"`, line)
		}
	}
}

func TestTheShippersTimeIsInTheDictionary(t *testing.T) {
	var e event.Event
	if typ, _ := e.Name("event.created").Type(); typ != event.TypeTime {
		t.Errorf("type %v", typ)
	}
}
