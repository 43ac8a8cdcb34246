package sensor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/offline/detect"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

const engineWord = "be-an-engine"

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == engineWord {
		if err := child.Serve(os.Args[2:], os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// TestBurst reads a capture again and again for BENCH_BURST, in turns with its events thrown away and with them on the
// whole way: journal, sealing, store. While packets come the store steps back, as in a node. It compares the processor
// time that the sensor's process takes for a packet, which other programs on the machine do not change, and asks for 85
// % of the speed. BENCH_PCAP names the capture, BENCH_RULES the rules.
func TestBurst(t *testing.T) {
	pcap, rules := os.Getenv("BENCH_PCAP"), os.Getenv("BENCH_RULES")
	if pcap == "" || rules == "" {
		t.Skip("BENCH_PCAP and BENCH_RULES are not set")
	}
	length, err := time.ParseDuration(cmp.Or(os.Getenv("BENCH_BURST"), "1m"))
	if err != nil {
		t.Fatal(err)
	}
	sources, opt, err := (&detect.RuleFiles{Files: []string{rules}, ExternalNet: "any"}).Read(nil)
	if err != nil {
		t.Fatal(err)
	}
	set, _ := signature.Compile(sources, opt)
	eng := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(set, &signature.Shared{})}})
	keep, pump, kept := burstStore(t)

	read := func(events Events) (packets uint64, cpu time.Duration) {
		b := startWith(t, time.Minute, nil, nil, func(cfg *Config) {
			cfg.Events = events
			cfg.Pipeline = pipeline.Config{IgnoreChecksums: true}
			cfg.Inspector = func(emit func(*alert.Alert)) pipeline.Inspector { return eng.NewWorker(emit) }
			cfg.OpenFile = func(c Source, _ bool) (source.Source, error) {
				return source.PcapFile(c.Path, source.FileOptions{Rebase: time.Now}), nil
			}
		})
		defer b.stop()
		used := processorTime(t)
		j, err := b.sensor.Wait(t.Context(), startReplay(t, b, api.ReplayRequest{Path: pcap, Rebase: true}).ID)
		if err != nil || j.State != "done" {
			t.Fatalf("%+v, %v", j, err)
		}
		return j.Packets, processorTime(t) - used
	}
	read(nil)
	var packets [2]uint64
	var cpu [2]time.Duration
	for end := time.Now().Add(length); time.Now().Before(end); {
		for i, events := range []Events{nil, keep} {
			n, used := read(events)
			packets[i], cpu[i] = packets[i]+n, cpu[i]+used
		}
	}
	micros := func(i int) float64 { return cpu[i].Seconds() * 1e6 / float64(packets[i]) }
	ratio := micros(0) / micros(1)
	st, accounts := keep.Stats(), pump.Accounts()
	t.Logf("%v: %d packets; %.2f µs a packet without, %.2f with its events stored: %.0f %% of the speed; %d events taken, %d in the store by now, %d shed",
		length, packets[1], micros(0), micros(1), 100*ratio, st.Accepted.Sum(), kept(), len(st.Dropped))
	if ratio < 0.85 {
		t.Errorf("%.0f %% of the speed, want 85", 100*ratio)
	}
	for _, a := range accounts {
		if !a.Balanced() {
			t.Errorf("the counts do not add up: %+v", a)
		}
	}
}

// burstStore is the whole way of events, as in a node.
func burstStore(t *testing.T) (*wal.Journal, *eventstore.Pump, func() uint64) {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	keep, err := wal.Open(wal.Config{Dir: t.TempDir(), Sealer: sealer})
	if err != nil {
		t.Fatal(err)
	}
	seals := privacy.NewSeals(sealer, []privacy.Kind{
		privacy.Credential, privacy.Person, privacy.Excerpt,
		privacy.Phone, privacy.Identity, privacy.Card, privacy.Email,
	})
	s, err := victorialogs.New(victorialogs.Config{
		Node:         "440106/n1",
		Dir:          t.TempDir(),
		Command:      []string{self, engineWord},
		NewEncryptor: func() victorialogs.ValueEncryptor { return seals.Sealing() },
		Logger:       slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	pump, err := eventstore.New(eventstore.Config{Journal: keep, Engine: s})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 3)
	for _, run := range []func(context.Context) error{s.Run, keep.Run, pump.Run} {
		go func() { ended <- run(ctx) }()
	}
	t.Cleanup(func() {
		cancel()
		for range 3 {
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	})
	if err := s.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := s.SetLowPriority(true); err != nil {
		t.Log("the store does not step back:", err)
	}
	return keep, pump, func() (n uint64) {
		for _, a := range pump.Accounts() {
			n += a.Delivered
		}
		return n
	}
}
