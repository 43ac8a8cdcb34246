package integration

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/cli/nodebench"
	"fengsui/node/infra/sampledata"
	"fengsui/node/storage/ingest"
)

// BenchmarkNewestAlertsUnderLoad asks for the newest 100 alerts 200 times a second, logged in and over TLS, while the
// node takes in 5 000 a second. Requests start by the clock and are timed from when they were due, so a stall counts
// against all that it delays. Half a minute of it:
//
//	go test ./node/internal/integration -run '^$' -bench NewestAlertsUnderLoad -benchtime 6000x
func BenchmarkNewestAlertsUnderLoad(b *testing.B) {
	const requestEvery, alertEvery = time.Second / 200, time.Second / 5000
	w := newWorld(b)
	p := planPortal(w)
	alerts := sure(nodebench.NewAlertSource(b.Context(), nodebench.Ledger{
		Dir:     w.dir,
		Capture: w.pcap,
		Rules:   sampledata.Rules(),
	}))
	n, err := run(p.cfg)
	p.check(err)
	defer func() { p.check(n.Stop()) }()
	browser := p.opened().enter(p.browser(), "duty", user.RoleDuty)
	p.check(alerts.Fill(n.Node, 10_000, 1))

	ctx, stop := context.WithCancel(b.Context())
	var load, requests sync.WaitGroup
	start := time.Now()
	load.Go(func() {
		nextRecord := alerts.NewGenerator(n.Node, 2)
		for i := 0; ctx.Err() == nil; i++ {
			<-time.After(time.Until(start.Add(time.Duration(i) * alertEvery)))
			if r, err := nextRecord(); err != nil || !n.Intake.Offer(ingest.Record{Class: wire.ClassAlert, Record: r}) {
				b.Errorf("alert %d was not taken: %v", i, err)
				return
			}
		}
	})
	var mu sync.Mutex
	var took []time.Duration
	for due := start; b.Loop(); due = due.Add(requestEvery) {
		<-time.After(time.Until(due))
		requests.Go(func() {
			res, err := browser.Get(p.url + api.RouteAlerts + "?newest=true&limit=100")
			if err != nil {
				b.Error(err)
				return
			}
			defer res.Body.Close()
			if _, err := io.Copy(io.Discard, res.Body); err != nil || res.StatusCode != http.StatusOK {
				b.Errorf("status %d, %v", res.StatusCode, err)
			}
			mu.Lock()
			defer mu.Unlock()
			took = append(took, time.Since(due))
		})
	}
	requests.Wait()
	b.ReportMetric(float64(n.Intake.Stats().Committed)/time.Since(start).Seconds(), "alerts/s")
	stop()
	load.Wait()
	slices.Sort(took)
	if !b.Failed() {
		b.ReportMetric(took[len(took)/2].Seconds()*1000, "p50-ms")
		b.ReportMetric(took[len(took)*99/100].Seconds()*1000, "p99-ms")
	}
}
