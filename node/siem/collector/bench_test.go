package collector

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/normalize"
	"fengsui/internal/testenv"
	"fengsui/node/storage/eventstore/wal"
)

// sigmaRules returns the first most rules that are in the test data and do not speak of Windows.
func sigmaRules(b *testing.B, most int) *sigma.Set {
	var files []sigma.File
	err := filepath.WalkDir(testenv.Data(b, "sigma"), func(path string, _ fs.DirEntry, err error) error {
		if err != nil || len(files) == most || !strings.HasSuffix(path, ".yml") ||
			strings.Contains(path, "/windows/") ||
			strings.Contains(path, "_win_") {
			return err
		}
		text, err := os.ReadFile(path)
		files = append(files, sigma.File{Name: path, Text: text})
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
	set, _ := sigma.Compile(files, rule.Options{})
	return set
}

// sampleLines are lines of sshd, nginx, a Huawei and a Topsec firewall in equal parts.
func sampleLines(n int) []byte {
	r := rand.New(rand.NewPCG(7, 1))
	var out bytes.Buffer
	now := time.Now().In(time.FixedZone("", 8*3600))
	at, day := now.Format(time.Stamp), now.Format("2006-01-02 15:04:05")
	address := func() string { return fmt.Sprintf("203.%d.%d.%d", r.IntN(20), r.IntN(250), r.IntN(250)+1) }
	for i := range n {
		switch i % 4 {
		case 0:
			fmt.Fprintf(&out,
				"<38>%s bastion%d sshd[%d]: Failed password for invalid user admin from %s port %d ssh2\n", at, i&7,
				r.IntN(30000), address(), r.IntN(60000)+1024)
		case 1:
			fmt.Fprintf(&out,
				"<190>%s web%02d nginx: %s - - [%s] \"GET /portal/index.php?id=%d HTTP/1.1\" 200 %d "+
					"\"https://www.example.gov.cn/\" \"Mozilla/5.0 (Windows NT 10.0; Win64; x64)\"\n",
				at, i&15, address(), now.Format("02/Jan/2006:15:04:05 -0700"), r.IntN(100000), r.IntN(50000))
		case 2:
			fmt.Fprintf(&out,
				"<190>%s FW-DC-01 %%%%01SECLOG/6/SESSION_TEARDOWN(l):IPVer=4,Protocol=tcp,"+
					"SourceIP=10.20.1.%d,DestinationIP=%s,SourcePort=%d,DestinationPort=443,"+
					"SourceNatIP=192.0.2.10,SourceNatPort=%d,BeginTime=%d,EndTime=%d,SendPkts=9,SendBytes=%d,"+
					"RcvPkts=7,RcvBytes=%d,SourceVpnID=0,DestinationVpnID=0,SourceZone=trust,"+
					"DestinationZone=untrust,PolicyName=trust-untrust,CloseReason=tcp-fin,"+
					"ApplicationName=HTTPS.\n",
				at, r.IntN(250), address(), r.IntN(60000)+1024, r.IntN(60000), now.Unix()-9, now.Unix(), r.IntN(9000),
				r.IntN(90000))
		case 3:
			fmt.Fprintf(&out,
				"<134>id=tos time=\"%s\" fw=TopsecOS  pri=6 type=ac  recorder=FW-NAT src=10.20.2.%d dst=%s "+
					"sport=%d dport=8081 smac=00:00:5e:00:53:3e dmac=00:00:5e:00:01:58 proto=tcp indev=eth21 "+
					"outdev=eth22 user= rule=accept connid=%d parentid=0 dpiid=0 natid=0 policyid=8059 msg=\"null\"\n",
				day, r.IntN(250), address(), r.IntN(60000)+1024, r.IntN(1<<30))
		}
	}
	return out.Bytes()
}

// BenchmarkSyslogToJournal sends syslog over two TCP connections, to be read, normalized, written to disk, and judged
// by 300 Sigma rules. The senders share the cores.
func BenchmarkSyslogToJournal(b *testing.B) { measureSyslog(b, 2, 20000) }

// BenchmarkThousandSenders does the same over 1,000 connections at once.
func BenchmarkThousandSenders(b *testing.B) { measureSyslog(b, 1000, 100) }

// measureSyslog has each sender write block lines at a time.
func measureSyslog(b *testing.B, senders, block int) {
	rules := sigmaRules(b, 300)
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		b.Fatal(err)
	}
	store, err := wal.Open(wal.Config{Dir: b.TempDir()})
	if err != nil {
		b.Fatal(err)
	}
	defer store.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	addr := l.Addr().String()
	l.Close()
	var hits sync.Map
	c := New(Config{
		Inputs:  []Input{{Name: "in", Kind: "syslog", Run: &syslog.Config{Listen: addr, Protocol: syslog.TCP}}},
		Journal: store, Packs: normalize.NewPacks(set), Retention: 184 * day, Logger: slog.New(slog.DiscardHandler),
		NewEvaluator: func() Evaluator { return hitter{rules.NewEvaluator(), &hits} },
	})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	lines := sampleLines(block)
	per := (b.N/senders + block - 1) / block
	b.SetBytes(int64(len(lines) / block))
	b.ResetTimer()
	var all sync.WaitGroup
	for i := range senders {
		all.Go(func() {
			// An input limits the connections from one address.
			dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, byte(i/250), byte(1+i%250))}}
			var conn net.Conn
			for conn == nil {
				conn, _ = dialer.DialContext(ctx, "tcp", addr)
			}
			defer conn.Close()
			for range per {
				if _, err := conn.Write(lines); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	want := uint64(per * senders * block)
	for taken := uint64(0); taken < want; {
		<-time.After(time.Millisecond)
		taken = 0
		for _, s := range c.Status()[0].Senders {
			taken += s.Lines
		}
	}
	cancel()
	if err := <-done; err != nil {
		b.Error(err)
	}
	b.ReportMetric(float64(want)/b.Elapsed().Seconds(), "events/s")
}

type hitter struct {
	*sigma.Evaluator
	hits *sync.Map
}

// Event implements Judge.
func (h hitter) Event(e *event.Event) {
	h.Evaluator.Evaluate(e, func(r *sigma.Rule) { h.hits.Store(r.Title, true) })
}
