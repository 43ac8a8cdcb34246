package detect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"fengsui/capture/eve"
	"fengsui/capture/filter"
	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/capture/spread"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/terminal/localize"
)

// processTraffic runs the captures, or the interface's traffic, through the workers.
func (j *job) processTraffic(ctx context.Context) error {
	if j.opts.iface != "" {
		return j.runLive(ctx)
	}
	src := source.PcapFiles(j.opts.pcaps, source.FileOptions{Filter: j.opts.filter})
	j.setSources(src)
	var err error
	if j.opts.workers == 1 {
		err = j.newWorker().run(ctx, src)
	} else {
		err = j.runParallel(ctx, src)
	}
	if src.Counters().Truncated > 0 {
		// The counter does not say which capture was truncated, so all of them are named.
		j.truncatedCaptures = []string{strings.Join(j.opts.pcaps, ", ")}
	}
	return err
}

// runParallel distributes the captures' packets over several workers. The workers share per-host state, such as
// thresholds and the bits that rules set. That state is updated in packet order, so the alerts are the same as with one
// worker. With --unordered, the workers run independently instead.
func (j *job) runParallel(ctx context.Context, src source.Source) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	jobWorkers := make([]*worker, workerCount(j.opts.workers, j.opts.unordered))
	spreadWorkers := make([]spread.Worker, len(jobWorkers))
	for i := range jobWorkers {
		jobWorkers[i] = j.newWorker()
		jobWorkers[i].stop = stop
		spreadWorkers[i] = jobWorkers[i]
	}
	spreader, err := spread.New(spreadWorkers)
	if err != nil {
		return err
	}
	// There may be more workers than threads, so limit how many run at once.
	spreader.Limit(j.opts.workers)
	if j.opts.unordered {
		spreader.Unordered()
	} else {
		for i, w := range jobWorkers {
			// The gate makes a worker wait for its turn, in packet order, before it uses shared host state.
			w.detector.Gate(spreader.Gate(i))
		}
	}
	if err := spreader.Run(ctx, src); err != nil {
		return err
	}
	return j.outputError()
}

// workerCount returns the number of workers to use for the given number of threads. In ordered mode, workers must
// sometimes wait for their turn, so extra workers keep the threads busy.
func workerCount(threads int, unordered bool) int {
	if unordered || threads == 1 {
		return threads
	}
	return spread.WorkersFor(threads)
}

// FrameAt implements spread.Worker. It passes a frame to the worker's pipeline, and first to its recorder if it has
// one. The recorder buffers recent frames, so that the packets of an alert can be saved as evidence.
func (w *worker) FrameAt(number uint64, f *source.Frame) {
	if w.job.checkOutput() != nil { // the output has failed
		w.stop()
		return
	}
	if w.recorder != nil {
		w.recorder.Frame(f)
	}
	w.pipe.FrameAt(number, f)
	w.lastPacketNanos.Store(f.Time.UnixNano())
}

// Tick implements spread.Worker.
func (w *worker) Tick(now time.Time) { w.pipe.Tick(now) }

// Flush implements spread.Worker.
func (w *worker) Flush() { w.pipe.Flush() }

// setSources records the sources whose counters are reported.
func (j *job) setSources(sources ...source.Source) {
	j.workersMu.Lock()
	defer j.workersMu.Unlock()
	j.sources = sources
}

// runLive captures from the interface. Each source is one of the kernel's packet ring buffers, and gets its own worker.
func (j *job) runLive(ctx context.Context) error {
	rings := j.opts.workers
	if err := source.CheckFanout(); err != nil && rings > 1 {
		localize.Fprintf(j.stderr, "--workers is ignored: %v\n", err)
		rings = 1
	}
	sources := source.Live(j.opts.iface, rings, source.LiveOptions{
		Filter:       j.opts.filter,
		Notice:       j.reportInterfaceState,
		RingBytes:    cmp.Or(j.opts.ringBytes, source.RingSize(resources.MachineMemory(), rings)),
		BlockTimeout: source.SensorBlockTimeout,
		HighPriority: true,
	})
	j.setSources(sources...)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// Opening the rings can take a second, and packets are lost until then. The first frame shows that they are open.
	// An idle interface yields an empty one.
	announce := sync.OnceFunc(func() {
		localize.Fprintf(j.stderr, "listening on %s with %d worker(s); Ctrl-C ends\n", j.opts.iface, len(sources))
	})
	errs := make([]error, len(sources))
	var group sync.WaitGroup
	for i, src := range sources {
		w := j.newWorker()
		group.Go(func() {
			errs[i] = w.run(ctx, announcingSource{Source: src, announce: announce})
			if errs[i] != nil {
				stop() // a failed source stops the others
			}
		})
	}
	group.Wait()
	return errors.Join(errs...)
}

// announcingSource calls announce before it delivers its first frame.
type announcingSource struct {
	source.Source
	announce func()
}

// Run implements source.Source.
func (s announcingSource) Run(ctx context.Context, emit func(*source.Frame) error) error {
	hasAnnounced := false
	return s.Source.Run(ctx, func(f *source.Frame) error {
		if !hasAnnounced {
			hasAnnounced = true
			s.announce()
		}
		return emit(f)
	})
}

// reportInterfaceState prints that the interface has disappeared, or, if err is nil, that capture has resumed.
func (j *job) reportInterfaceState(err error) {
	if err != nil {
		localize.Fprintf(j.stderr, "%v: waiting for it to come back\n", err)
		return
	}
	localize.Fprintf(j.stderr, "%s is captured again\n", j.opts.iface)
}

// run feeds the worker until the source ends, then ends all flows.
func (w *worker) run(ctx context.Context, src source.Source) error {
	live := w.job.opts.iface != ""
	var lastFlush time.Time
	err := src.Run(ctx, func(f *source.Frame) error {
		if w.recorder != nil {
			w.recorder.Frame(f)
		}
		w.pipe.Frame(f)
		w.lastPacketNanos.Store(f.Time.UnixNano())
		// w.log writes the EVE file, a JSON event log. Flush it every second, as another program may be following it.
		if live && w.log != nil && f.Time.Sub(lastFlush) >= time.Second {
			lastFlush = f.Time
			if err := errors.Join(w.log.Flush(), w.job.eveOut.Flush()); err != nil {
				w.job.fail(err)
			}
		}
		return w.job.checkOutput()
	})
	w.pipe.Flush()
	if err != nil && !errors.Is(err, errWriting) {
		return fmt.Errorf("reading packets: %w", err)
	}
	return w.job.outputError()
}

// errWriting stops a source after the output has failed.
var errWriting = errors.New("results cannot be written")

// checkOutput returns errWriting once writing results has failed.
func (j *job) checkOutput() error {
	if j.failed.Load() {
		return errWriting
	}
	return nil
}

// reloadOnSignal reloads the rules on SIGHUP and switches to them between two packets. If they cannot be read, the old
// rules stay. It closes ready once the signal handler is installed.
func (j *job) reloadOnSignal(ctx context.Context, ready chan<- struct{}) {
	hup := make(chan os.Signal, 1)
	if len(j.opts.rules) > 0 {
		signal.Notify(hup, syscall.SIGHUP)
		defer signal.Stop(hup)
	}
	close(ready)
	for {
		select {
		case <-ctx.Done():
			return
		case <-hup:
			j.reload()
		}
	}
}

func (j *job) reload() {
	begun := time.Now()
	// A reload also writes the rules' data sets to the state directory, if their rules ask for that.
	if err := j.saveState(); err != nil {
		localize.Fprintf(j.stderr, "fengsui detect: %v\n", err)
	}
	// Load the rules again, reusing the flowbit names of the current rule set.
	set, refusals, err := loadNamed(j.opts, j.names)
	if err != nil {
		localize.Fprintf(j.stderr, "fengsui detect: rules not reloaded, the old ones stay in force: %v\n", err)
		return
	}
	j.eng.Swap(j.ruleset(set))
	j.signatures.Store(set)
	localize.Fprintf(j.stderr, "rules reloaded: %d loaded, %d refused, in %s\n", set.Len(), len(refusals),
		time.Since(begun).Round(time.Millisecond))
	printRefusals(j.stderr, refusals, j.opts.listRefused)
}

// reportStats prints statistics periodically.
func (j *job) reportStats(ctx context.Context) {
	if j.opts.statsInterval <= 0 {
		return
	}
	tick := time.NewTicker(j.opts.statsInterval)
	defer tick.Stop()
	var previousPackets uint64
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		t := j.totals()
		rate := float64(t.Pipeline.Packets-previousPackets) / j.opts.statsInterval.Seconds()
		previousPackets = t.Pipeline.Packets
		localize.Fprintf(j.stderr,
			"stats: %s up, packet time %s, packets %d (%.0f/s), flows %d now, alerts %d, not decoded %d, dropped by kernel %d\n",
			t.Uptime.Round(time.Second), beijing.Format(t.At, time.DateTime), t.Pipeline.Packets, rate,
			t.Pipeline.Flows.Now, t.Alerts, t.Pipeline.Invalid, t.KernelDrops)
		if j.eveOut != nil && j.opts.eveTypes.Has("stats") {
			eve.WriteStats(j.eveOut, j.opts.iface, t)
		}
	}
}

// totals sums the counters of all workers.
func (j *job) totals() *eve.Totals {
	t := &eve.Totals{
		Uptime:       time.Since(j.begun),
		Alerts:       j.alerts.Load(),
		RulesLoaded:  j.signatures.Load().Len(),
		RulesRefused: j.refusedRules,
		At:           j.begun,
	}
	j.workersMu.Lock()
	defer j.workersMu.Unlock()
	for i, w := range j.workers {
		t.Pipeline = pipeline.Sum(t.Pipeline, w.pipe.Stats())
		// At is the latest packet time of any worker. The first worker's time always replaces the initial value,
		// because the packets of a capture may be older than the job.
		if at := w.lastPacketNanos.Load(); at != 0 && (i == 0 || at > t.At.UnixNano()) {
			t.At = time.Unix(0, at)
		}
	}
	for _, src := range j.sources {
		c := src.Counters()
		t.KernelPackets += c.Frames + c.KernelDrops
		t.KernelDrops += c.KernelDrops
	}
	return t
}

// appName returns the name of the application protocol that has index i in the counters.
func appName(i int) string { return flow.App(i).String() }

// checkFilter validates a filter expression before any traffic is read.
func checkFilter(text string) error {
	if text == "" {
		return nil
	}
	if _, err := filter.Parse(text); err != nil {
		return fmt.Errorf("--filter: %w", err)
	}
	return nil
}
