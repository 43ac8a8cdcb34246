// Package workload is the benchmark that Fengsui and comparable systems run for `make bench NAME=peers`. Each gets the same
// records, rates and measurements.
//
// Each system under test runs one [RunConfig] in its own process, with all its servers, its sender and its receiver, so
// that its CPU time and memory can be measured alone. The drivers for the other systems are in deploy/bench, a separate
// module. Fengsui's is in node/internal/integration/peers_test.go.
package workload

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/federation/task"
)

// ConfigEnv is the environment variable that passes a run's configuration ([RunConfig]) to a benchmark process, as
// JSON. The process prints its results ([Results]) as one line of JSON.
const ConfigEnv = "FENGSUI_HEAT"

// Parameters of the workload.
const (
	RecordBytes            = 300
	Window                 = 8192 // limit on the records that were sent to the first server but not acknowledged by it
	Clients                = 512  // concurrent writers in the cluster benchmark
	maxInFlight            = 4 * Window
	steadyRecordsPerSecond = 10_000
	outageRecordsPerSecond = 20_000
	urgentEvery            = 10 * time.Millisecond
)

// RunConfig is the configuration of one benchmark run.
type RunConfig struct {
	Hops int           // links between the sender's server and the receiver's; 0 selects a three-node cluster instead
	Cut  bool          // if set, the run measures an outage of the first link, which lasts for Time
	Time time.Duration // duration of each phase
}

// Results holds the measurements of a run, by name.
//
// "p50" and "p99" are latencies in milliseconds. "rate" is in records per second, "cpu" in microseconds per record, and
// "memory" in megabytes. After an outage, "first" is the seconds until the first record arrives, and "catch-up" is the
// records per second at which the backlog drains.
type Results map[string]float64

// Chain controls a chain of servers, each of which stores the records that it forwards. The first server receives the
// records from the sender, and the receiver reads them from the last.
type Chain struct {
	// Send sends one record, and takes ownership of it. It blocks only while Window records are unacknowledged.
	Send         func(record []byte, urgent bool) error
	Cut, Restore func() // take the first link down and bring it back
}

// Stopwatch generates records and tracks their arrival and latency.
type Stopwatch struct {
	sent, arrived atomic.Uint64

	mu         sync.Mutex
	seen       []bool
	duplicates int
	latencies  []time.Duration // only of the records that carry a due time
}

// recordBody is the constant part of a record. The rest is the record's number, its time and 128 random digits, so that
// a record compresses about as well as an alert.
const recordBody = `{"site":"440106","detector":"signature","msg":"WEB_SERVER Possible SQL injection in a request","category":"web-application-attack","severity":1,"payload":"`

// newRecord returns the next record. Its latency is measured from due, unless due is zero.
func (s *Stopwatch) newRecord(due time.Time) []byte {
	// The header holds the record's number and then due, in 8 bytes each. Random digits are appended 16 at a time, so
	// the buffer has 16 bytes to spare; the excess is cut off.
	r := make([]byte, 16, RecordBytes+16)
	binary.BigEndian.PutUint64(r, s.sent.Add(1)-1)
	if !due.IsZero() {
		binary.BigEndian.PutUint64(r[8:], uint64(due.UnixNano()))
	}
	var random [8]byte
	r = append(r, recordBody...)
	for len(r) < RecordBytes {
		binary.BigEndian.PutUint64(random[:], rand.Uint64())
		r = hex.AppendEncode(r, random[:])
	}
	return r[:RecordBytes]
}

// Arrive is called with every record that the receiver has read from the last server.
func (s *Stopwatch) Arrive(record []byte) {
	number := binary.BigEndian.Uint64(record)
	due := binary.BigEndian.Uint64(record[8:])
	s.mu.Lock()
	defer s.mu.Unlock()
	for uint64(len(s.seen)) <= number {
		s.seen = append(s.seen, false)
	}
	if s.seen[number] {
		s.duplicates++
		return
	}
	s.seen[number] = true
	if due != 0 {
		s.latencies = append(s.latencies, time.Since(time.Unix(0, int64(due))))
	}
	s.arrived.Add(1)
}

// Run runs the workload on a chain. A duplicate record is an error. If a record is lost, Run waits until ctx ends.
func (s *Stopwatch) Run(ctx context.Context, cfg RunConfig, c Chain) (Results, error) {
	r := &run{Stopwatch: s, RunConfig: cfg, chain: c, results: Results{}}
	phases := []func(context.Context) error{r.connect, r.steady, r.flood}
	if cfg.Cut {
		phases = []func(context.Context) error{r.connect, r.outage}
	}
	for _, phase := range phases {
		if err := phase(ctx); err != nil {
			return nil, fmt.Errorf("%d of %d records arrived: %w", s.arrived.Load(), s.sent.Load(), err)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.duplicates > 0 {
		return nil, fmt.Errorf("%d records arrived twice", s.duplicates)
	}
	slices.Sort(s.latencies)
	percentileMillis := func(percent int) float64 { return s.latencies[len(s.latencies)*percent/100].Seconds() * 1000 }
	r.results["p50"] = percentileMillis(50)
	r.results["p99"] = percentileMillis(99)
	_, r.results["memory"] = resourceUsage()
	return r.results, nil
}

type run struct {
	*Stopwatch
	RunConfig
	chain   Chain
	results Results
}

// connect waits until one record has passed through the whole chain.
func (r *run) connect(ctx context.Context) error {
	if err := r.chain.Send(r.newRecord(time.Time{}), false /* urgent */); err != nil {
		return err
	}
	return r.drain(ctx, 0)
}

// drain waits until at most maxPending records are in flight.
func (r *run) drain(ctx context.Context, maxPending uint64) error {
	for r.sent.Load()-r.arrived.Load() > maxPending {
		if !task.Sleep(ctx, time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

// pace sends rate records per second for the length of a phase. If timed is set, their latency is measured. The latency
// counts from each record's scheduled time, so that a blocked sender does not hide delays.
func (r *run) pace(ctx context.Context, rate int, timed bool) error {
	began := time.Now()
	for offset := time.Duration(0); offset < r.Time; offset += time.Second / time.Duration(rate) {
		due := began.Add(offset)
		// The interval between records is below a millisecond, so one sleep of that length is enough to reach due.
		if time.Now().Before(due) {
			if !task.Sleep(ctx, time.Millisecond) {
				return ctx.Err()
			}
		}
		if !timed {
			due = time.Time{}
		}
		if err := r.chain.Send(r.newRecord(due), false /* urgent */); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) steady(ctx context.Context) error {
	if err := r.pace(ctx, steadyRecordsPerSecond, true /* timed */); err != nil {
		return err
	}
	return r.drain(ctx, 0)
}

// flood sends as fast as the chain delivers, with at most about maxInFlight records under way. It measures the rate and
// the CPU time per record.
func (r *run) flood(ctx context.Context) error {
	began, before := time.Now(), r.sent.Load()
	cpuBefore, _ := resourceUsage()
	for time.Since(began) < r.Time {
		if err := r.drain(ctx, maxInFlight); err != nil {
			return err
		}
		if err := r.chain.Send(r.newRecord(time.Time{}), false /* urgent */); err != nil {
			return err
		}
	}
	err := r.drain(ctx, 0)
	cpu, _ := resourceUsage()
	records := float64(r.sent.Load() - before)
	r.results["rate"] = records / time.Since(began).Seconds()
	r.results["cpu"] = float64((cpu - cpuBefore).Microseconds()) / records
	return err
}

// outage builds a backlog behind a cut link, and then restores the link. From the first arrival until the backlog has
// drained, it sends urgent records and measures their latency.
func (r *run) outage(ctx context.Context) error {
	r.chain.Cut()
	if err := r.pace(ctx, outageRecordsPerSecond, false /* timed */); err != nil {
		return err
	}
	sentBeforeRestore := r.sent.Load()
	// One record arrived before the cut, in connect.
	if arrivedDuringCut := r.arrived.Load() - 1; arrivedDuringCut > 0 {
		return fmt.Errorf("%d records arrived while the link was cut", arrivedDuringCut)
	}
	r.chain.Restore()
	restored := time.Now()
	// The record from connect is not part of the backlog.
	backlog := sentBeforeRestore - 1
	// Wait for the first record of the backlog.
	if err := r.drain(ctx, backlog-1); err != nil {
		return err
	}
	r.results["first"] = time.Since(restored).Seconds()
	for {
		if err := r.chain.Send(r.newRecord(time.Now()), true /* urgent */); err != nil {
			return err
		}
		if !task.Sleep(ctx, urgentEvery) {
			return ctx.Err()
		}
		if r.arrived.Load() >= sentBeforeRestore {
			break
		}
	}
	err := r.drain(ctx, 0)
	r.results["catch-up"] = float64(backlog) / time.Since(restored).Seconds()
	return err
}

// Commit measures the write rate of a cluster, with each client writing one record at a time. write must return once a
// majority has the record on disk.
func (s *Stopwatch) Commit(cfg RunConfig, write func(client int, record []byte) error) (Results, error) {
	var clients errgroup.Group
	began := time.Now()
	for i := range Clients {
		clients.Go(func() (err error) {
			for err == nil && time.Since(began) < cfg.Time {
				err = write(i, s.newRecord(time.Time{}))
			}
			return err
		})
	}
	err := clients.Wait()
	return Results{"rate": float64(s.sent.Load()) / time.Since(began).Seconds()}, err
}

// resourceUsage returns the CPU time and peak memory of this process.
func resourceUsage() (cpu time.Duration, megabytes float64) {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail with RUSAGE_SELF
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), float64(u.Maxrss) / 1024
}
