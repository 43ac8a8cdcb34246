package integration

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/federation/task"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

// scannedCounty is a real node whose last 30 days began with two critical attacks, and then had new scanners every day.
type scannedCounty struct {
	*testNode
	node        *Node
	recoveryKey string
	period      stats.Period
	attackers   int64
}

func newScannedCounty(w *world, scannersPerDay int, setLimits func(*config.Limits)) *scannedCounty {
	c := &scannedCounty{testNode: w.plan("440106", "n1"), period: sure(stats.ParsePeriod(nameThirtyDays(1), time.Now()))}
	setLimits(&c.cfg.Limits)
	sure(0, node.Init(w.t.Context(), c.cfg, node.InitOptions{Logger: w.log, Recovery: func(key string) { c.recoveryKey = key }}))
	c.startNode([]string{sure(os.Executable()), engineWord})
	w.t.Cleanup(func() { sure(0, c.node.Stop()) })
	c.raiseAttacks(0, 2, alert.Critical)
	for day := 1; day < 30; day++ {
		c.raiseAttacks(day, scannersPerDay, alert.Medium)
	}
	w.waitAtMost(10*time.Minute, "the alerts in the event store", func() error {
		if !moduleOf[*eventsmod.Module](c.node).Index.IsUpToDate(w.t.Context()) {
			return errors.New("it is behind the ledger")
		}
		return nil
	})
	c.awaitDailyTotals(c.period.Name)
	return c
}

func (c *scannedCounty) startNode(engine []string) {
	c.node = sure(open(&c.cfg, node.Options{Version: "test", Engine: engine, Logger: c.w.log}))
	c.node.Start()
	c.w.until("a leader", func() error { return checkIsLeader(c.node) })
	c.w.until("the API", func() error {
		_, err := c.Status(c.w.t.Context())
		return err
	})
}

func (c *scannedCounty) raiseAttacks(day, count int, level alert.Level) {
	for i := range count {
		a := &alert.Alert{
			ID:       c.node.Intake.NewID(),
			Time:     c.period.From.AddDate(0, 0, day).Add(time.Duration(i) * time.Second),
			Detector: alert.Signature,
			SID:      2_000_000 + uint32(level),
			Msg:      "ET WEB_SERVER Path Traversal Attempt",
			Grade:    level,
			Src:      netip.AddrPortFrom(netip.AddrFrom4([4]byte{58, byte(day), byte(i / 250), byte(1 + i%250)}), 40_000),
			Dst:      netip.AddrPortFrom(addressOfHost(1), 80),
			Proto:    "TCP",
			Client:   alert.SideSource,
		}
		class, record, err := alertrecord.Encode(alertcodec.Known{}.Label(a), c.node.Site, "n1", a.Time)
		if err != nil || !c.node.Intake.Offer(ingest.Record{Class: class, Record: record}) {
			c.w.t.Fatal("an alert was not taken", err)
		}
		c.attackers++
		if i%2000 == 0 || i == count-1 {
			sure(0, c.node.Intake.Drain(c.w.t.Context()))
		}
	}
}

func (c *scannedCounty) checkReport(when string, v *report.View) {
	want := reportCounts{alerts: c.attackers, urgentAlerts: 2, groups: c.attackers, attackers: c.attackers}
	if got := readReportCounts(v); got != want || v.Stats.Total[stats.CriticalGroups] != 2 {
		c.w.t.Errorf("%s: got %+v with %v, want %+v with 2 critical groups", when, got, v.Stats.Total, want)
	}
}

func (c *scannedCounty) checkList(filter string, want int) {
	got := getAnswer[triage.Listing](c.testNode, "/triage/groups", filter+"&from="+c.period.From.UTC().Format(time.RFC3339))
	if got.Total != want || !got.Partial.IsZero() {
		c.w.t.Errorf("%s: got %d groups, partial before %v; want all %d", filter, got.Total, got.Partial, want)
	}
}

func TestABusyCountyCountsItsWholeMonth(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node and an event store")
	}
	t.Parallel()
	const scannersPerDay = 50
	c := newScannedCounty(newWorld(t), scannersPerDay, func(l *config.Limits) { l.Settable[limits.ReportMemory] = 1 << 20 })
	draft := c.draftReport(c.period.Name)
	c.checkReport("the draft", draft)
	c.checkList("level=1", 2)
	c.checkList("source=58.2.0.0/16&site=440106", scannersPerDay)
	c.checkList("q=58.3.0.7", 1)

	backup := api.BackupRequest{To: filepath.Join(c.w.dir, "backups")}
	sure(c.node.backups().Backup(t.Context(), backup))
	sure(0, c.node.Stop())
	c.cfg.Node = "n2"
	c.cfg.Data = filepath.Join(c.w.dir, "restored")
	c.Client = api.NewClient(c.cfg.Socket())
	options := node.RestoreOptions{From: backup.To, Key: c.recoveryKey, Logger: c.w.log, Progress: func(string) {}}
	sure(node.Restore(t.Context(), c.cfg, options))
	c.startNode(nil)
	c.checkReport("restored without an event store", c.recountReport(draft.ID))
}

// watchPeakMemory keeps the highest result of measureMemory until the benchmark ends.
func watchPeakMemory(b *testing.B) *atomic.Int64 {
	var peak atomic.Int64
	var sampler task.Group
	ctx := b.Context()
	sampler.Go(func() {
		for task.Sleep(ctx, 100*time.Millisecond) {
			peak.Store(max(peak.Load(), measureMemory()))
		}
	})
	b.Cleanup(sampler.Wait)
	return &peak
}

// measureMemory adds up the memory of this process and of its children, the store's engines. It leaves out mapped
// files, which the processes share and which the kernel drops at a limit.
func measureMemory() (bytes int64) {
	for _, path := range sure(filepath.Glob("/proc/[0-9]*/status")) {
		status, _ := os.ReadFile(path) // the process may have ended
		readField := func(name string) (n int) {
			_, rest, _ := strings.Cut(string(status), "\n"+name+":")
			_, _ = fmt.Sscan(rest, &n) // an absent field is 0
			return n
		}
		if readField("Pid") == os.Getpid() || readField("PPid") == os.Getpid() {
			bytes += int64(readField("RssAnon")) << 10
		}
	}
	return bytes
}

// BenchmarkBusyCounty drafts a month of 145,002 attackers on a node that is limited to 1 GB. Run it with make bench NAME=county-report.
func BenchmarkBusyCounty(b *testing.B) {
	const maxBytes = 1_000_000_000
	peakBytes := watchPeakMemory(b)
	c := newScannedCounty(newWorld(b), 5000, func(l *config.Limits) { l.MemoryBytes = maxBytes })
	b.Logf("the peak of memory before the report is %d MB", peakBytes.Load()/1e6)
	draft := c.draftReport(c.period.Name)
	for b.Loop() {
		draft = c.recountReport(draft.ID)
	}
	c.checkReport("the report", draft)
	began := time.Now()
	c.checkList("level=1", 2)
	b.Logf("the list of critical groups took %.1f s", time.Since(began).Seconds())
	peak := peakBytes.Load()
	b.ReportMetric(float64(peak)/1e6, "peak-MB")
	if peak == 0 || peak > maxBytes {
		b.Errorf("the node and its event store took %d bytes, want at most %d", peak, maxBytes)
	}
}
