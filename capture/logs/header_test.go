package logs

import (
	"fmt"
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

func TestHeaders(t *testing.T) {
	now := time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	f := func(line, want string) {
		t.Helper()
		var h Header
		h.Read([]byte(line), now, chinatime.Zone())
		at := "-"
		if !h.Time.IsZero() {
			at = h.Time.UTC().Format("20060102T150405.999")
		}
		if h.Zoned {
			at += "Z"
		}
		got := fmt.Sprintf("%d %s host=%s prog=%s pid=%s id=%s sd=%s|%s", h.Priority, at, h.Host, h.Program, h.PID,
			h.MsgID, h.Data, h.Message)
		if got != want {
			t.Errorf("%s\ngot  %s\nwant %s", line, got, want)
		}
	}
	f("<34>Oct 11 22:14:15 mymachine su: 'su root' failed",
		"34 20261011T141415 host=mymachine prog=su pid= id= sd=|'su root' failed")
	f("<38>Dec  7 10:13:06 bastion sshd[77]: Failed password",
		"38 20261207T021306 host=bastion prog=sshd pid=77 id= sd=|Failed password")
	f("Dec  7 10:13:06 <auth.info> bastion sshd[77]: verbose",
		"-1 20261207T021306 host=bastion prog=sshd pid=77 id= sd=|verbose")
	f("Dec  7 10:13:06 sshd[77]: no host", "-1 20261207T021306 host= prog=sshd pid=77 id= sd=|no host")
	f("<165>1 2003-10-11T22:14:15.003Z host.example evntslog 8 ID47 [ex@32473 iut=\"3\" a=\"]\\\"\"][b] \xef\xbb\xbfAn entry",
		"165 20031011T221415.003Z host=host.example prog=evntslog pid=8 id=ID47 sd=[ex@32473 iut=\"3\" a=\"]\\\"\"][b]|An entry")
	f("<13>1 - - - - - -", "13 - host= prog= pid= id= sd=|")
	f("<134>1 timestamp fw01 alarm - - - A=\"b\"", "134 - host=fw01 prog=alarm pid= id= sd=|A=\"b\"")
	f("<189>Dec 07 2026 10:16:02  FW-DC-01 %%01ASSOC/4/ATTACK(l):An",
		"189 20261207T021602 host=FW-DC-01 prog= pid= id= sd=|%%01ASSOC/4/ATTACK(l):An")
	f("<190>Dec  7 06:46:20 2026 ACC-SW %%10SSHS/6/OK: user",
		"190 20261206T224620 host=ACC-SW prog= pid= id= sd=|%%10SSHS/6/OK: user")
	f("%Dec  7 06:48:21:068 2026 ACC-SW SHELL/5/LOGIN: admin",
		"-1 20261206T224821.068 host=ACC-SW prog=SHELL/5/LOGIN pid= id= sd=|admin")
	f("<188> 008411: *Dec  7 19:31:01: %NFPP-4-SCAN: ARP scan",
		"188 20261207T113101 host= prog= pid= id= sd=|%NFPP-4-SCAN: ARP scan")
	f("<134>77: edge-fw01: *Nov 21 10:11:12.123: %SYS-6-X: y",
		"134 20261121T021112.123 host=edge-fw01 prog= pid= id= sd=|%SYS-6-X: y")
	f("<166>Dec 07 2026 10:16:02 asa: %ASA-6-302013: Built",
		"166 20261207T021602 host=asa prog= pid= id= sd=|%ASA-6-302013: Built")
	f("* 2026-12-07T05:46:22.528342 %CLI-5-CONFIG: ---",
		"-1 20261206T214622.528 host= prog= pid= id= sd=|%CLI-5-CONFIG: ---")
	f("<190>2026-12-07 10:13:06 FW-DC-01 %%01SECLOG/6/X(l):a",
		"190 20261207T021306 host=FW-DC-01 prog= pid= id= sd=|%%01SECLOG/6/X(l):a")
	f("<174>2026-12-07T16:50:04.099207+08:00 SecFox baoleiji logType=Y",
		"174 20261207T085004.099Z host=SecFox prog= pid= id= sd=|baoleiji logType=Y")
	f("<14>2026-12-07 14:32:34|!alarm|!10.6.6.6", "14 - host= prog= pid= id= sd=|2026-12-07 14:32:34|!alarm|!10.6.6.6")
	f("id=tos time=\"2026-12-07 12:55:52\"", "-1 - host= prog= pid= id= sd=|id=tos time=\"2026-12-07 12:55:52\"")
	f("Dec  7 16:28:16 10.24.33.171 id=tos x", "-1 20261207T082816 host=10.24.33.171 prog= pid= id= sd=|id=tos x")
	f("December 7 19:15:40 2026 dbapp APT~2~1", "-1 20261207T111540 host=dbapp prog= pid= id= sd=|APT~2~1")
	f("<389>Dec  7 15:32:31 ips CONFIG: a=b", "389 20261207T073231 host=ips prog=CONFIG pid= id= sd=|a=b")
	f("<-1>Dec  7 09:42:18 h est001: [CEF]:|", "-1 20261207T014218 host=h prog=est001 pid= id= sd=|[CEF]:|")
	f("<19>Dec  7 11:00:57 Vmsec CEF:0|Q|", "19 20261207T030057 host=Vmsec prog= pid= id= sd=|CEF:0|Q|")
	f("<6>{\"a\":1}", "6 - host= prog= pid= id= sd=|{\"a\":1}")
	f("Mon Dec  7 10:13:06 2026 [notice] up", "-1 20261207T021306 host= prog= pid= id= sd=|[notice] up")
	f("Dec 31 23:59:59 old: last year", "-1 20251231T155959 host= prog=old pid= id= sd=|last year")
	f("Feb 29 01:00:00 h a: leap", "-1 20240228T170000 host=h prog=a pid= id= sd=|leap")
	f("1796633953 h a: epoch", "-1 20261207T085913Z host=h prog=a pid= id= sd=|epoch")
	f("1796633953.25 h a: epoch", "-1 20261207T085913.25Z host=h prog=a pid= id= sd=|epoch")
	f("", "-1 - host= prog= pid= id= sd=|")
	f("<", "-1 - host= prog= pid= id= sd=|<")
	f("<>x", "-1 - host= prog= pid= id= sd=|<>x")
	f("<1>", "1 - host= prog= pid= id= sd=|")
}

func FuzzHeader(f *testing.F) {
	for _, s := range []string{
		"<34>Oct 11 22:14:15 m su: x",
		"<165>1 2003-10-11T22:14:15.003Z h a 8 I [e a=\"3\"] m",
		"<188> 008411: *Dec  7 19:31:01: %N: x",
		"1796633953.25 h a[1]: e",
		"%Dec  7 06:48:21:068 2026 A b", "Mon, Dec  7 10:13:06 2026 +0800", "<1>1 1 1 1 1 1 [\"\\",
	} {
		f.Add([]byte(s))
	}
	now := time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, line []byte) {
		var h Header
		h.Read(line, now, chinatime.Zone())
		if len(h.Message) > len(h.Body) || len(h.Body) > len(line) {
			t.Errorf("%q: the message is longer than its line", line)
		}
		if h.Time.After(now.Add(25*time.Hour)) && h.Time.Year() == 2026 && !h.Zoned && len(line) < 15 {
			t.Errorf("%q: %v lies ahead", line, h.Time)
		}
	})
}

func BenchmarkHeader(b *testing.B) {
	line := []byte("<38>Dec  7 10:13:06 bastion sshd[77]: Failed password for invalid user root from 203.0.113.9 port 2233 ssh2")
	now := time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	var h Header
	b.ReportAllocs()
	for b.Loop() {
		h.Read(line, now, chinatime.Zone())
	}
}
