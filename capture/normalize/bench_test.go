package normalize

import (
	"slices"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

// lines are what the benchmarks read, by the names of docs/en/normalize.md.
var lines = map[string]string{
	"sshd":  "<38>Dec  7 10:13:06 bastion sshd[21889]: Failed password for root from 203.0.113.9 port 15056 ssh2",
	"nginx": `<190>Dec  7 10:13:06 web1 nginx: 203.0.113.9 - - [07/Dec/2026:16:59:13 +0800] "GET /index.php?id=1 HTTP/1.1" 200 5120 "https://www.example.com/" "Mozilla/5.0 (X11; Linux x86_64)"`,
	"topsec": `<134>id=tos time="2026-12-07 12:55:52" fw=TopsecOS  pri=6 type=ac  recorder=FW-NAT ` +
		`src=10.24.51.1 dst=203.0.113.214 sport=45693 dport=8081 smac=00:00:5e:00:53:3e ` +
		`dmac=00:00:5e:00:01:58 proto=tcp indev=eth21 outdev=eth22 user= rule=accept ` +
		`connid=451057945 parentid=0 dpiid=0 natid=0 policyid=8059 msg="null"`,
	"huawei": `<190>2026-12-07 10:13:06 FW-DC-01 %%01SECLOG/6/SESSION_TEARDOWN(l):IPVer=4,Protocol=tcp,` +
		`SourceIP=10.20.9.40,DestinationIP=203.0.113.80,SourcePort=33394,DestinationPort=443,` +
		`SourceNatIP=192.0.2.10,SourceNatPort=20481,BeginTime=1796609543,EndTime=1796609585,` +
		`SendPkts=8,SendBytes=932,RcvPkts=5,RcvBytes=652,SourceVpnID=0,DestinationVpnID=0,` +
		`SourceZone=trust,DestinationZone=untrust,PolicyName=trust-untrust,CloseReason=tcp-fin,` +
		`ApplicationName=HTTPS.`,
	"unknown": "<13>Dec  7 10:13:06 host1 something[7]: nobody has described this line yet, and so it is kept as it is",
}

func BenchmarkLine(b *testing.B) {
	s, err := Compile(Builtin())
	if err != nil {
		b.Fatal(err)
	}
	r := NewReader(NewPacks(s))
	names := make([]string, 0, len(lines))
	for name := range lines {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		line := []byte(lines[name])
		var h logs.Header
		h.Read(line, received, chinatime.Zone())
		var e event.Event
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				e.Reset("", received)
				r.Line(line, &h, Hints{Received: received}, &e)
			}
			b.ReportMetric(float64(len(e.Fields())), "fields")
		})
	}
}

// A line costs no memory once the reader has seen one like it.
func TestNothingIsAllocated(t *testing.T) {
	s, err := Compile(Builtin())
	if err != nil {
		t.Fatal(err)
	}
	r := NewReader(NewPacks(s))
	for name, text := range lines {
		line := []byte(text)
		var h logs.Header
		h.Read(line, received, chinatime.Zone())
		var e event.Event
		if n := testing.AllocsPerRun(100, func() {
			e.Reset("", received)
			r.Line(line, &h, Hints{Received: received}, &e)
		}); n != 0 {
			t.Errorf("%s: %v allocations a line", name, n)
		}
	}
}
