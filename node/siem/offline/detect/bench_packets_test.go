package detect

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/eve"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/capture/spread"
	"fengsui/internal/testenv"
)

// benchMake builds the capture the figures are measured on.
const benchMake = "../../../../deploy/make-bench-pcap"

// benchRun is what one child process measures.
type benchRun struct {
	Mode      string // norules, alerts, eve
	Workers   int
	Pcap      string
	Unordered bool   // workers do not wait for each other
	Repeats   int    // of the capture, one after the other
	Out       string // where EVE goes, "" for none
	Program   string `json:"-"` // the build of these tests that measures, "" for this one
}

// benchResult is what it found.
type benchResult struct {
	Packets, Bytes, Alerts, Flows uint64
	Rules                         int
	Load, Wall, CPU               time.Duration
	RSS                           uint64     // highest resident size in bytes
	Mallocs                       uint64     // while packets ran
	Heap                          [12]uint64 // live bytes after each repeat, as far as there were
}

// TestBenchPackets measures packets a second, as make bench NAME=packets prints them, and writes docs/bench-packets.md when
// BENCH_WRITE is set. Each figure comes out of a process of its own, so that the resident size means something.
// BENCH_PCAP names the capture and BENCH_MIX a second one, BENCH_ONLY picks rows by prefix, and ROUNDS says how often
// each is measured.
func TestBenchPackets(t *testing.T) {
	if spec := os.Getenv("BENCH_CHILD"); spec != "" {
		var r benchRun
		if err := json.Unmarshal([]byte(spec), &r); err != nil {
			t.Fatal(err)
		}
		result, err := r.measure(t)
		if err != nil {
			t.Fatal(err)
		}
		line, err := json.Marshal(result)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Printf("\nBENCH %s\n", line)
		return
	}
	pcap := os.Getenv("BENCH_PCAP")
	if pcap == "" {
		t.Skip("BENCH_PCAP is not set: make bench NAME=packets sets it")
	}
	pcap, err := filepath.Abs(pcap)
	if err != nil {
		t.Fatal(err)
	}
	benchCapture(t, pcap)
	if err := benchReport(t, pcap); err != nil {
		t.Fatal(err)
	}
}

// benchCapture builds the capture when it is not there.
func benchCapture(t *testing.T, pcap string) {
	t.Helper()
	if _, err := os.Stat(pcap); err == nil {
		return
	}
	if err := os.MkdirAll(filepath.Dir(pcap), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Logf("building %s, some minutes", pcap)
	made := exec.CommandContext(t.Context(), "bash", benchMake, testenv.Data(t, capturesDir), pcap+".part")
	if out, err := made.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := os.Rename(pcap+".part", pcap); err != nil {
		t.Fatal(err)
	}
}

// child measures in a process of its own.
func (r benchRun) child(t *testing.T) (benchResult, error) {
	var result benchResult
	spec, err := json.Marshal(r)
	if err != nil {
		return result, err
	}
	cmd := exec.CommandContext(t.Context(), cmp.Or(r.Program, os.Args[0]), "-test.run", "^TestBenchPackets$",
		"-test.timeout", "30m")
	cmd.Env = append(os.Environ(), "BENCH_CHILD="+string(spec))
	out, err := cmd.CombinedOutput()
	if err != nil {
		return result, fmt.Errorf("%+v: %w: %s", r, err, out)
	}
	_, line, ok := strings.Cut(string(out), "BENCH ")
	if !ok {
		return result, fmt.Errorf("%+v: no result in %s", r, out)
	}
	line, _, _ = strings.Cut(line, "\n")
	return result, json.Unmarshal([]byte(line), &result)
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// measure runs in the child.
func (r benchRun) measure(t *testing.T) (benchResult, error) {
	var result benchResult
	if os.Getenv("GOGC") == "" {
		gcPace().Install() // as the command does
	}
	s := &settings{externalNet: "any"}
	set := &signature.Set{}
	begun := time.Now()
	if r.Mode != "norules" {
		s.rules = []string{testenv.Data(t, rulesetFile)}
		var err error
		if set, _, err = load(s); err != nil {
			return result, err
		}
	}
	result.Load, result.Rules = time.Since(begun), set.Len()
	var out io.Writer = io.Discard
	if r.Out != "" {
		f, err := os.Create(r.Out)
		if err != nil {
			return result, err
		}
		defer f.Close() //nolint:errcheck // a measurement
		out = f
	}
	b := newBench(r, set, out)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	wall, cpu := time.Now(), cpuTime()
	for i := range max(r.Repeats, 1) {
		if err := b.run(r.Pcap); err != nil {
			return result, err
		}
		if r.Repeats > 1 && i < len(result.Heap) {
			var m runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&m)
			result.Heap[i] = m.HeapAlloc
		}
	}
	if err := b.close(); err != nil {
		return result, err
	}
	result.Wall, result.CPU = time.Since(wall), cpuTime()-cpu
	runtime.ReadMemStats(&after)
	result.Mallocs = after.Mallocs - before.Mallocs
	st := b.stats()
	result.Packets, result.Bytes, result.Flows, result.Alerts = st.Packets, st.Bytes, st.Flows.Created, b.alerts.Load()
	result.RSS = residentPeak()
	return result, nil
}

func residentPeak() uint64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	_, rest, _ := bytes.Cut(status, []byte("VmHWM:"))
	fields := bytes.Fields(rest)
	if len(fields) == 0 {
		return 0
	}
	kb, _ := strconv.ParseUint(string(fields[0]), 10, 64)
	return kb << 10
}

// bench is the workers of a measurement, put together as the command does.
type bench struct {
	pipes   []*pipeline.Pipeline
	loggers []*eve.Logger
	spread  *spread.Spread
	out     *bufio.Writer
	alerts  atomic.Uint64
}

func newBench(r benchRun, set *signature.Set, out io.Writer) *bench {
	b := &bench{out: bufio.NewWriterSize(out, 1<<18)}
	lock := &sync.Mutex{}
	eveOut := eve.NewOutput(b.out)
	eng := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(set, &signature.Shared{})}})
	types, _ := eve.ParseTypes("all")
	var workers []spread.Worker
	var gates []*engine.Worker
	for i := range workerCount(r.Workers, r.Unordered) {
		cfg := (&settings{}).pipeline()
		cfg.Flow.Worker, cfg.Frames = uint16(i), eng.Frames
		var insp []pipeline.Inspector
		var logger *eve.Logger
		if r.Mode != "norules" {
			var line []byte
			w := eng.NewWorker(func(a *alert.Alert) {
				b.alerts.Add(1)
				if logger != nil {
					logger.Alert(eveAlert(a))
					return
				}
				var err error
				if line, err = appendAlert(line[:0], a, true); err == nil {
					lock.Lock()
					b.out.Write(line) //nolint:errcheck // a measurement
					lock.Unlock()
				}
			})
			insp, gates = append(insp, w), append(gates, w)
		}
		if r.Mode == "eve" {
			logger = eve.NewLogger(eve.Config{Types: types}, eveOut)
			insp, b.loggers = append(insp, logger), append(b.loggers, logger)
		}
		p := pipeline.New(cfg, insp, nil)
		b.pipes, workers = append(b.pipes, p), append(workers, p)
	}
	if r.Workers > 1 {
		b.spread, _ = spread.New(workers)
		b.spread.Limit(r.Workers)
		if r.Unordered {
			b.spread.Unordered()
		} else {
			for i, w := range gates {
				w.Gate(b.spread.Gate(i))
			}
		}
	}
	return b
}

func (b *bench) run(name string) error {
	src := source.PcapFile(name, source.FileOptions{})
	if b.spread != nil {
		return b.spread.Run(context.Background(), src)
	}
	return b.pipes[0].Run(context.Background(), src)
}

func (b *bench) close() error {
	for _, l := range b.loggers {
		if err := l.Flush(); err != nil {
			return err
		}
	}
	return b.out.Flush()
}

func (b *bench) stats() pipeline.Stats {
	var list []pipeline.Stats
	for _, p := range b.pipes {
		list = append(list, p.Stats())
	}
	return pipeline.Sum(list...)
}
