package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/auth/user"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/storage/ingest"
)

// BenchmarkAlertList asks a real node that holds 100 000 alert groups for the console's first page in each order and
// grouping, logged in and over TLS. The groups are of 20 000 rules, some 70 000 attackers and 4 000 victims. cpu-ms is
// that of node and client together. Run it with make bench NAME=alerts.
func BenchmarkAlertList(b *testing.B) {
	const groups = 100_000
	w := newWorld(b)
	p := planPortal(w)
	n, err := run(p.cfg)
	p.check(err)
	defer func() { p.check(n.Stop()) }()
	browser := p.opened().enter(p.browser(), "duty", user.RoleDuty)
	raiseGroups(w, n, groups)

	get := func(b *testing.B, path string) []byte {
		res, err := browser.Get(p.url + path)
		if err != nil {
			b.Fatal(err)
		}
		defer res.Body.Close()
		body := sure(io.ReadAll(res.Body))
		if res.StatusCode != http.StatusOK {
			b.Fatalf("%s: %d %s", path, res.StatusCode, body)
		}
		return body
	}
	list := triagemod.RouteAlertGroups + "?limit=200&"
	w.until("all groups in memory", func() error {
		var l triage.Listing
		if p.check(json.Unmarshal(get(b, list), &l)); l.Total != groups || !l.Partial.IsZero() {
			return fmt.Errorf("%d groups, partial before %v", l.Total, l.Partial)
		}
		return nil
	})
	measure := func(name, path string) { measureCalls(b, name, func(b *testing.B) { get(b, path) }) }
	measure("unfolded", list)
	measure("default", list+"fold=true")
	measure("words", list+"fold=true&q=exploit+attempt")
	for _, sort := range strings.Fields("level count outcome title title_zh rule attacker victim asset site state") {
		measure("sort="+sort, list+"fold=true&sort="+sort)
	}
	for _, by := range strings.Fields("rule attacker victim asset") {
		measure("by="+by, list+"by="+by)
		measure("by="+by+",sort=name", list+"sort=name&by="+by)
	}
	measure("attacks", triagemod.RouteAttacks)
}

// measureCalls reports the mean and the longest time of a call, and its CPU time.
func measureCalls(b *testing.B, name string, call func(*testing.B)) {
	b.Run(name, func(b *testing.B) {
		began, slowest := processTime(), time.Duration(0)
		for b.Loop() {
			start := time.Now()
			call(b)
			slowest = max(slowest, time.Since(start))
		}
		b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "ms")
		b.ReportMetric(slowest.Seconds()*1000, "max-ms")
		b.ReportMetric((processTime()-began).Seconds()*1000/float64(b.N), "cpu-ms")
	})
}

func processTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for another first argument
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// raiseGroups commits one alert for each of so many groups, over the last 20 hours. Every sixteenth request trips seven
// rules.
func raiseGroups(w *world, n *Node, groups int) {
	random, now := rand.New(rand.NewPCG(1, 2)), time.Now()
	classes := []string{
		"Web Application Attack",
		"Attempted Administrator Privilege Gain",
		"A Network Trojan was detected",
		"Attempted Information Leak",
		"Misc activity",
	}
	before := n.Intake.Stats().Committed
	for raised, request := 0, 0; raised < groups; request++ {
		at, host, first, rules := now.Add(-time.Duration(random.Int64N(int64(20*time.Hour)))), random.IntN(4000),
			random.IntN(20_000), 1
		if request%16 == 0 {
			rules = 7
		}
		for rule := first; rule < first+rules && raised < groups; rule++ {
			a := &alert.Alert{
				ID:       n.Intake.NewID(),
				Time:     at,
				Detector: alert.Signature,
				SID:      uint32(2_000_000 + rule),
				Class:    classes[rule%len(classes)],
				Severity: 1 + rule%4,
				Msg: fmt.Sprintf("ET EXPLOIT Product %d Remote Code Execution Attempt (CVE-2025-%d)",
					rule*7919%20_000, 10_000+rule),
				Src: netip.AddrPortFrom(netip.AddrFrom4([4]byte{
					198, byte(18 + request>>16), byte(request >> 8), byte(request),
				}), uint16(1024+request%60_000)),
				Dst:      netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 106, byte(host >> 8), byte(host)}), 80),
				Proto:    "TCP",
				Count:    1 + random.Uint64N(50),
				Target:   alert.SideDestination,
				Client:   alert.SideSource,
				Metadata: map[string][]string{"fengsui_asset": {fmt.Sprint("server ", host)}},
			}
			class, r, err := alertrecord.Encode(a, n.Site, "n1", now)
			if err != nil || !n.Intake.Offer(ingest.Record{Class: class, Record: r}) {
				w.t.Fatal("an alert was not taken", err)
			}
			if raised++; raised%4000 == 0 {
				w.until("the alerts in the ledger", func() error {
					if have := n.Intake.Stats().Committed - before; have < uint64(raised) {
						return fmt.Errorf("%d of %d", have, raised)
					}
					return nil
				})
			}
		}
	}
}
