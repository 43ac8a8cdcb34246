package sensor

import (
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/api"
	"fengsui/node/siem/offline/detect"
	"fengsui/node/storage/eventstore/wal"
)

// TestEventsCost compares a replay of the large capture with and without its events in the journal, in turns, by
// processor time: the machine may be shared. BENCH_PCAP names the capture, BENCH_RULES the rules.
func TestEventsCost(t *testing.T) {
	pcap, rules := os.Getenv("BENCH_PCAP"), os.Getenv("BENCH_RULES")
	if pcap == "" || rules == "" {
		t.Skip("BENCH_PCAP and BENCH_RULES are not set")
	}
	sources, opt, err := (&detect.RuleFiles{Files: []string{rules}, ExternalNet: "any"}).Read(nil)
	if err != nil {
		t.Fatal(err)
	}
	set, _ := signature.Compile(sources, opt)
	eng := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(set, &signature.Shared{})}})
	keep, err := wal.Open(wal.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = keep.Run(t.Context()) }()
	run := func(events Events) (packets float64, wall, cpu time.Duration) {
		b := startWith(t, time.Minute, nil, nil, func(cfg *Config) {
			cfg.Events = events
			cfg.Pipeline = pipeline.Config{IgnoreChecksums: true}
			cfg.Inspector = func(emit func(*alert.Alert)) pipeline.Inspector { return eng.NewWorker(emit) }
			cfg.OpenFile = func(c Source, _ bool) (source.Source, error) {
				return source.PcapFile(c.Path, source.FileOptions{}), nil
			}
		})
		defer b.stop()
		began, used := time.Now(), processorTime(t)
		j, err := b.sensor.Wait(t.Context(), startReplay(t, b, api.ReplayRequest{Path: pcap}).ID)
		if err != nil || j.State != "done" {
			t.Fatalf("%+v, %v", j, err)
		}
		return float64(j.Packets), time.Since(began), processorTime(t) - used
	}
	run(nil)
	var ratios, walls []float64
	for range 3 {
		before, taken := keep.Stats(), uint64(0)
		n, wallWithout, without := run(nil)
		_, wallWith, with := run(keep)
		after := keep.Stats()
		taken = after.Accepted.Sum() - before.Accepted.Sum()
		ratios, walls = append(ratios, without.Seconds()/with.Seconds()),
			append(walls, wallWithout.Seconds()/wallWith.Seconds())
		t.Logf("%.2f µs a packet without, %.2f with its events kept: %.3f events a packet, %.2f µs an event, %d shed, %.0f bytes an event",
			without.Seconds()*1e6/n, with.Seconds()*1e6/n, float64(taken)/n,
			(with-without).Seconds()*1e6/float64(taken), len(after.Dropped),
			float64(after.Bytes-before.Bytes)/float64(taken))
	}
	slices.Sort(ratios)
	slices.Sort(walls)
	t.Logf("speed with events against without, median: %.0f %% by processor time, %.0f %% by the clock", 100*ratios[1],
		100*walls[1])
}

func processorTime(t *testing.T) time.Duration {
	t.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
