package sensor

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/source"
	"fengsui/capture/stream"
	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/siem/detection/alerting"
	"fengsui/node/storage/ingest"
)

// tape is a source of n frames; with hold it then waits for ctx.
type tape struct {
	n     int
	hold  bool
	fail  error
	opens chan struct{} // if set, Run emits nothing until it is closed
	count atomic.Uint64
}

func (ta *tape) Run(ctx context.Context, emit func(*source.Frame) error) error {
	if ta.opens != nil {
		<-ta.opens
	}
	for i := range ta.n {
		if ctx.Err() != nil {
			return nil
		}
		ta.count.Add(1)
		if err := emit(&source.Frame{Time: time.Unix(int64(i), 0), Data: []byte{1}, OrigLen: 1}); err != nil {
			return err
		}
	}
	if ta.hold {
		if err := emit(&source.Frame{Time: time.Unix(1<<20, 0)}); err != nil { // nothing arrived: the clock moves
			return err
		}
		<-ctx.Done()
	}
	return ta.fail
}
func (ta *tape) Counters() source.Counters { return source.Counters{Frames: ta.count.Load()} }

// every raises one alert a packet.
type every struct{ emit func(*alert.Alert) }

func (e every) Packet(p *packet.Packet, _ *flow.Flow, _ flow.Direction) {
	src, dst := netip.MustParseAddrPort("10.0.0.1:1"), netip.MustParseAddrPort("10.0.0.2:2")
	e.emit(&alert.Alert{
		ID:       alert.NewID(p.Time),
		Time:     p.Time,
		Detector: alert.Signature,
		SID:      7,
		Msg:      "x",
		Src:      src,
		Dst:      dst,
	})
}
func (every) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk)          {}
func (every) Transaction(*packet.Packet, *flow.Flow, flow.Direction, proto.Transaction) {}
func (every) FlowEnd(*flow.Flow)                                                        {}

// plain is a Sealer that does not seal.
type plain struct{}

func (plain) Seal(dst, p, _ []byte) []byte          { return append(dst, p...) }
func (plain) Open(dst, p, _ []byte) ([]byte, error) { return append(dst, p...), nil }

type bench struct {
	sensor *Sensor
	in     *ingest.Intake
	mu     sync.Mutex
	ids    map[string]int
	files  map[string]func() *tape
	stop   func()
}

// start runs a sensor and an intake over fake sources.
func start(t *testing.T, window time.Duration, sources []Source, files map[string]func() *tape) *bench {
	t.Helper()
	return startWith(t, window, sources, files, func(*Config) {})
}

// startWith is start with other settings.
func startWith(
	t *testing.T,
	window time.Duration,
	sources []Source,
	files map[string]func() *tape,
	change func(*Config),
) *bench {
	t.Helper()
	b := &bench{ids: map[string]int{}, files: files}
	codec, err := journal.NewCodec()
	if err != nil {
		t.Fatal(err)
	}
	b.in, err = ingest.New(ingest.Config{
		Site: "440106", Codec: codec, Sealer: plain{}, Queue: 4, IsPermanent: func(error) bool { return false },
		Append: func(_ context.Context, batches [][]byte) (answers []journal.Answer, err error) {
			b.mu.Lock()
			defer b.mu.Unlock()
			for _, body := range batches {
				f, err := journal.DecodeFormed(body)
				if err != nil {
					return nil, err
				}
				records, err := codec.Unpack(f.Sealed)
				if err != nil {
					return nil, err
				}
				for _, r := range records {
					b.ids[r.ID.String()]++
				}
				answers = append(answers, journal.Answer{Verdict: journal.Taken})
			}
			return answers, nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	open := func(name string) (source.Source, error) {
		f := b.files[filepath.Base(name)]
		if f == nil {
			return nil, errors.New("not a capture")
		}
		return f(), nil
	}
	cfg := Config{
		Alerts:    &alerting.Service{Site: "440106", Node: "n1", Intake: b.in, AggregationWindow: window},
		Sources:   sources,
		Inspector: func(emit func(*alert.Alert)) pipeline.Inspector { return every{emit} },
		OpenFile:  func(c Source, _ bool) (source.Source, error) { return open(c.Path) },
		OpenInterface: func(c Source, _ func(error)) ([]source.Source, error) {
			s, err := open(c.Interface)
			return []source.Source{s}, err
		},
	}
	change(&cfg)
	b.sensor, err = New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	inCtx, inCancel := context.WithCancel(context.Background())
	done, inDone := make(chan error, 1), make(chan error, 1)
	go func() { done <- b.sensor.Run(ctx) }()
	go func() { inDone <- b.in.Run(inCtx) }()
	b.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		_ = b.in.Drain(context.Background())
		inCancel()
		<-inDone
	})
	t.Cleanup(b.stop)
	return b
}

func startReplay(t *testing.T, b *bench, r api.ReplayRequest) api.Replay {
	t.Helper()
	j, err := b.sensor.Start(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func file(t *testing.T, name string) string {
	t.Helper()
	p := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(p, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestReplaysCountSeparatelyAndWaitForTheLedger(t *testing.T) {
	b := start(t, time.Hour, nil, map[string]func() *tape{"a": func() *tape { return &tape{n: 100} }})
	path := file(t, "a")
	for range 2 {
		j := startReplay(t, b, api.ReplayRequest{Path: path})
		got, err := b.sensor.Wait(t.Context(), j.ID)
		if err != nil {
			t.Fatal(err)
		}
		// the first alert at once, the other 99 as one tally
		if got.State != "done" || got.Packets != 100 || got.Raised != 100 || got.Alerts != 2 || got.Committed != 2 {
			t.Errorf("%+v", got)
		}
	}
	for _, j := range b.sensor.replays {
		if j.worker != nil || j.sink != nil {
			t.Errorf("replay %s has ended and keeps the memory of its worker", j.id)
		}
	}
	list, err := b.sensor.Replays(t.Context())
	if err != nil || len(list) != 2 || list[0].ID != "r2" {
		t.Errorf("%+v, %v", list, err)
	}
	b.stop()
	if b.count() != 4 {
		t.Errorf("%d records", b.count())
	}
	if _, err := b.sensor.Start(t.Context(), api.ReplayRequest{Path: path}); api.CodeOf(err) != api.CodeUnavailable {
		t.Errorf("after the end: %v", err)
	}
}

func TestReplayBackPressureLosesNothing(t *testing.T) {
	b := start(t, 0, nil, map[string]func() *tape{"a": func() *tape { return &tape{n: 5000} }})
	j := startReplay(t, b, api.ReplayRequest{Path: file(t, "a")})
	got, err := b.sensor.Wait(t.Context(), j.ID)
	if err != nil || got.Alerts != 5000 || got.Committed != 5000 || b.count() != 5000 || b.in.Stats().Shed != 0 {
		t.Errorf("%+v, %v, %+v", got, err, b.in.Stats())
	}
}

func TestAPanicAfterTheLastPacketFailsOnlyItsReplay(t *testing.T) {
	files := map[string]func() *tape{"a": func() *tape { return &tape{n: 3} }}
	b := startWith(t, 0, nil, files, func(cfg *Config) {
		cfg.DescribeFaults = func([]pipeline.Fault) []api.BlindSpot { panic("out of range") }
	})
	j := startReplay(t, b, api.ReplayRequest{Path: file(t, "a")})
	got, err := b.sensor.Wait(t.Context(), j.ID)
	if err != nil || got.State != "failed" || got.Committed != 3 {
		t.Errorf("Wait = %+v, %v, want a failed replay with 3 committed alerts", got, err)
	}
}

func TestReplayCancelAndRefusals(t *testing.T) {
	b := start(t, 0, nil, map[string]func() *tape{
		"hold": func() *tape { return &tape{n: 1, hold: true} },
		"bad":  func() *tape { return &tape{fail: errors.New("cut short")} },
	})
	hold := file(t, "hold")
	j := startReplay(t, b, api.ReplayRequest{Path: hold})
	got, err := b.sensor.Cancel(t.Context(), j.ID)
	if err != nil || got.State != "cancelled" {
		t.Errorf("%+v, %v", got, err)
	}
	bad := startReplay(t, b, api.ReplayRequest{Path: file(t, "bad")})
	if got, err := b.sensor.Wait(t.Context(), bad.ID); err != nil || got.State != "failed" || got.Error != "cut short" {
		t.Errorf("%+v, %v", got, err)
	}
	try := func(path string, want api.Code) {
		t.Helper()
		if _, err := b.sensor.Start(t.Context(), api.ReplayRequest{Path: path}); api.CodeOf(err) != want {
			t.Errorf("%s: %v, want %s", path, err, want)
		}
	}
	try("/no/such/file", api.CodeNotFound)
	try(t.TempDir(), api.CodeRefused) // a directory is read like a file; this one holds no capture
	try(file(t, "garbage"), api.CodeRefused)
	if _, err := b.sensor.Wait(t.Context(), "r99"); api.CodeOf(err) != api.CodeNotFound {
		t.Error(err)
	}
	for range maxConcurrentReplays {
		startReplay(t, b, api.ReplayRequest{Path: hold})
	}
	try(hold, api.CodeBusy)
}

func TestAnInterfaceRunsOnlyOnceItIsOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opens := make(chan struct{})
		b := start(t, time.Minute, []Source{{Name: "i", Interface: "eth0"}}, map[string]func() *tape{
			"eth0": func() *tape { return &tape{hold: true, opens: opens} },
		})
		synctest.Wait()
		before := b.sensor.Sources()[0].State
		close(opens)
		synctest.Wait()
		if after := b.sensor.Sources()[0].State; before != "starting" || after != "running" {
			t.Errorf("%s before it opened and %s after, want starting and running", before, after)
		}
		b.stop()
	})
}

func TestConfiguredSources(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		b := start(t, time.Minute, []Source{
			{Name: "f", Path: "/x/file"}, {Name: "i", Interface: "eth0"}, {Name: "none", Path: "/x/none"},
		}, map[string]func() *tape{
			"file": func() *tape { return &tape{n: 10} },
			"eth0": func() *tape {
				if tries++; tries < 3 {
					return &tape{n: 1, fail: errors.New("network is down")}
				}
				return &tape{n: 3, hold: true}
			},
		})
		<-time.After(10 * time.Second)
		st := b.sensor.Sources()
		if st[0].State != "done" || st[0].Packets != 10 || st[1].State != "running" || st[1].Packets != 5 ||
			st[2].State != "failed" || st[2].Error != "not a capture" {
			t.Errorf("%+v", st)
		}
		if n := b.count(); n != 2+1+1+2 {
			t.Errorf("%d records", n)
		}
		b.stop()
		if st := b.sensor.Sources(); st[1].State != "stopped" {
			t.Errorf("%+v", st)
		}
	})
}

func (b *bench) count() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.ids)
}
