package collector

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

const guess = "Failed password for root from 203.0.113.8 port 50122 ssh2"

func TestLinesInWrappersAndEncodings(t *testing.T) {
	m := &memory{}
	c, n := collector(m, nil), 0
	c.cfg.Retention = 50 * 365 * day
	f := func(want string, lines ...string) {
		t.Helper()
		n++
		o, from := c.open(logs.Wait, 0), c.inputs[0].Sender(fmt.Sprint(n), netip.Addr{})
		for _, line := range lines { // a commit after each: nothing may be lost, and all must still be joined
			before := len(m.events)
			if err := errors.Join(o.Line(from, []byte(line)),
				o.Commit(t.Context())); err != nil || line[0] != '#' && m.disk != before+1 {
				t.Fatalf("%q is not on disk: %v", line, err)
			}
		}
		got := string(m.events[len(m.events)-1].AppendJSON(nil))
		for w := range strings.SplitSeq(want, "|") {
			if !strings.Contains(got, w) {
				t.Errorf("%q lacks %s: %s", lines, w, got)
			}
		}
	}
	const head, ssh = "Nov 12 10:00:01 gw sshd[811]: ", `"sshd"|"user.name":"root"|"host.name":"gw"|"process.pid":811`
	user := func(name string) string { return head + strings.Replace(guess, "root", name, 1) }
	f(ssh, "\ufeff"+head+guess)
	f(`"user.name":"谢伟"`, user("\xd0\xbb\xce\xb0"))
	f(`"user.name":"写邪"`, user("\xd5\xc5\xce\xb0"), user("да"))
	for _, name := range []string{"да", "Иван", "José", "Νίκος"} {
		f(`"user.name":"`+name, user(name))
	}
	f(ssh+`|"event.count":5`, head+"message repeated 5 times: [ "+guess+"]")
	f(ssh+"|2020-09-13T12:26:40",
		`{"__REALTIME_TIMESTAMP":"1600000000000000","_HOSTNAME":"gw","SYSLOG_IDENTIFIER":"sshd","_PID":"811","MESSAGE":"`+
			guess+`"}`)
	f(ssh, `{"PROGRAM":"sshd","PID":"811","HOST":"gw","MESSAGE":"`+guess+`"}`)
	f(`"user.name":"root"|"host.name":"web01"|"log.file.path":"/var/log/auth.log"`, // Vector
		`{"host":"web01","file":"/var/log/auth.log","source_type":"file","appname":"sshd","message":"`+guess+`"}`)
	f(ssh, fmt.Sprintf(`{"message":%q}`, `{"log":"`+head+guess+`\n","stream":"stdout"}`))
	f(ssh, "2020-11-12T02:00:01.5Z stdout P "+head+guess[:9], "2020-11-12T02:00:01.6Z stdout F "+guess[9:])
	f(`"@timestamp":"2020-11-12T15:00:00|"event.created":"2020-11-12T15:30:20`,
		`{"@timestamp":"2020-11-12T15:30:20Z","message":"203.0.113.8 - - [12/Nov/2020:15:00:00 +0000] \"GET / HTTP/1.1\" 200 5 \"-\" \"curl\""}`)
	for _, line := range []string{ // a zone that is named counts also where it is the default
		`203.0.113.8 - - [12/Nov/2020:23:00:00 +0800] "GET / HTTP/1.1" 200 5 "-" "curl"`,
		`{"remote_addr":"203.0.113.8","time_iso8601":"2020-11-12T23:00:00+08:00","request":"GET / HTTP/1.1","status":200}`,
		`CEF:0|A|B|1|7|accept|1|rt=Nov 12 2020 23:00:00 GMT+08:00 dst=10.0.0.1`,
	} {
		f(`"@timestamp":"2020-11-12T15:00:00|"event.created":"2020-11-12T15:30:20`,
			fmt.Sprintf(`{"@timestamp":"2020-11-12T15:30:20Z","message":%q}`, line))
	}
	f(`"user.name":"li"|2020-11-02T00:30:00`,
		`{"EventTime":"2020-11-02 08:30:00","EventID":4625,"Channel":"Security","TargetUserName":"li","Message":"x"}`)
	f(`"source.ip":"203.0.113.8"|T02:00:06|"http.response.bytes":85|"network.forwarded_ip":["192.0.2.1"]`,
		"#Fields: date time s-ip",
		"#Fields: date time c-ip cs-uri-stem sc-bytes X-Forwarded-For",
		"2020-11-12 02:00:06 203.0.113.8 /a 85 192.0.2.1")
	const id = " msg=audit(1600000000.000:7): "
	f(`"process.command_line":"sh -c a b"|"/usr/bin/sh"|"/tmp"|process_creation`,
		"type=SYSCALL"+id+`pid=5 exe="/usr/bin/sh"`,
		"type=EXECVE"+id+`argc=3 a0="sh" a1="-c" a2=612062`, "type=CWD"+id+`cwd="/tmp"`,
		"type=PROCTITLE"+id+"proctitle=7368")

	line, o := head+guess, c.open(logs.Wait, 0)
	from := c.inputs[0].Sender("utc", netip.Addr{})
	for range 6 {
		if err := o.Event(from, func(e *event.Event) error {
			line = fmt.Sprintf(`{"message":"%s gw sshd[811]: %s"}`, time.Now().In(time.FixedZone("", 3600)).Format(time.Stamp), guess)
			err := new(event.Reader).Object(e, []byte(line))
			logs.AddTimeAndOriginal(e, []byte(line))
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	if got := from.Status().Clock; got != (logs.ClockOffset{Hours: -7, Zone: "+01:00"}) {
		t.Errorf("a sender in another zone: %+v", got)
	}
}
