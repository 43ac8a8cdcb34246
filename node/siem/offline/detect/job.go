package detect

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/budget"
	"fengsui/capture/eve"
	"fengsui/capture/event"
	"fengsui/capture/evidence"
	"fengsui/capture/file"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
)

// job is one run of the command: an engine, its workers and its outputs. It captures live traffic if opts.iface names
// an interface, and reads capture files otherwise.
type job struct {
	opts       *settings
	eng        *engine.Engine
	signatures atomic.Pointer[signature.Set]
	names      *signature.Names  // numbers the names that rules define, such as flowbits
	shared     *signature.Shared // rule state common to all workers, such as threshold counts
	stderr     io.Writer

	alertWriter       *bufio.Writer // for alert lines; nil if standard output carries EVE, Suricata's JSON log format
	alertsMu          sync.Mutex
	eveOut            *eve.Output
	eveFile           *os.File
	fileStore         *file.Store
	evidence          *evidence.Store
	extraDetectors    []engine.Detector // in addition to the signature rules, such as indicators and YARA
	digests           []file.Digest     // hash algorithms to apply to the files found in traffic
	budget            *budget.Budget    // memory limit shared by all workers
	workersMu         sync.Mutex
	workers           []*worker
	sources           []source.Source
	alerts            atomic.Uint64
	refusedRules      int
	begun             time.Time
	elapsed           time.Duration
	truncatedCaptures []string

	errMu sync.Mutex
	err   error // first error writing results

	failed atomic.Bool // err is set
}

// worker is one packet pipeline with its detectors and loggers.
type worker struct {
	job             *job
	detector        *engine.Worker
	pipe            *pipeline.Pipeline
	log             *eve.Logger
	recorder        *evidence.Recorder
	alertBuffer     []byte
	stop            func()       // stops the source, if several workers share it
	lastPacketNanos atomic.Int64 // packet time reached, Unix nanoseconds
}

// newJob loads the detectors and opens the outputs. It starts nothing. The memory budget is created with size 0, which
// selects the default.
func newJob(opts *settings, set *signature.Set, names *signature.Names, stdout, stderr io.Writer) (*job, error) {
	j := &job{opts: opts, names: names, shared: &signature.Shared{}, stderr: stderr, budget: budget.New(0)}
	j.signatures.Store(set)
	if err := j.loadDetectors(); err != nil {
		return nil, err
	}
	j.eng = engine.New(j.ruleset(set))
	switch {
	case opts.eve == "-":
		j.eveOut = eve.NewOutput(bufio.NewWriterSize(stdout, 1<<18))
	case opts.eve != "":
		f, err := os.OpenFile(opts.eve, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o640) //nolint:gosec // named by the operator; readable by the group that collects logs
		if err != nil {
			return nil, fmt.Errorf("EVE file: %w", err)
		}
		j.eveFile, j.eveOut = f, eve.NewOutput(bufio.NewWriterSize(f, 1<<18))
	}
	if opts.eve != "-" {
		j.alertWriter = bufio.NewWriterSize(stdout, 1<<16)
	}
	if opts.extractDir != "" {
		store, err := file.OpenStore(file.StoreConfig{Dir: opts.extractDir})
		if err != nil {
			return nil, fmt.Errorf("extract: %w", err)
		}
		j.fileStore = store
	}
	if opts.evidenceDir != "" {
		store, err := evidence.NewStore(evidence.StoreConfig{Dir: opts.evidenceDir})
		if err != nil {
			return nil, err
		}
		j.evidence = store
	}
	return j, nil
}

func (j *job) ruleset(set *signature.Set) *engine.Ruleset {
	return &engine.Ruleset{
		Detectors: append([]engine.Detector{signature.NewDetector(set, j.shared)}, j.extraDetectors...),
	}
}

// config returns the configuration of each worker's pipeline.
func (j *job) config() pipeline.Config {
	cfg := j.opts.pipeline()
	cfg.Budget = j.budget
	// A frame here is a named part of a flow, such as an HTTP request. The pipeline extracts only the frames that the
	// engine's detectors inspect.
	cfg.Frames = j.eng.Frames
	if len(j.digests) > 0 || j.fileStore != nil {
		cfg.Files = &file.Config{
			Store:       j.fileStore,
			StoreAll:    j.fileStore != nil,
			Digests:     j.digests,
			DigestCache: new(file.DigestCache),
			ReuseMemory: true,
		}
	}
	return cfg
}

// newWorker creates a worker and adds it to the job.
func (j *job) newWorker() *worker {
	w := &worker{job: j}
	w.detector = j.eng.NewWorker(w.handleAlert)
	inspectors := []pipeline.Inspector{w.detector}
	if j.evidence != nil {
		w.recorder = j.evidence.NewRecorder()
		// The recorder comes first, so that it has buffered a packet before the detector raises an alert for it.
		inspectors = []pipeline.Inspector{w.recorder, w.detector}
	}
	if j.eveOut != nil {
		w.log = eve.NewLogger(eve.Config{
			Types:     j.opts.eveTypes,
			Interface: j.opts.iface,
			Payload:   j.opts.evePayload,
			Packet:    j.opts.evePacket,
		}, j.eveOut)
		inspectors = append(inspectors, w.log)
	}
	var sink pipeline.Sink
	if j.fileStore != nil {
		sink = discardSink{} // files are stored only when their event is emitted, which needs a sink
	}
	w.pipe = pipeline.New(j.config(), inspectors, sink)
	j.workersMu.Lock()
	j.workers = append(j.workers, w)
	j.workersMu.Unlock()
	return w
}

// discardSink discards events.
type discardSink struct{}

func (discardSink) Event(*event.Event) {}

// handleAlert writes one of this worker's alerts to the outputs.
func (w *worker) handleAlert(a *alert.Alert) {
	j := w.job
	j.alerts.Add(1)
	if w.log != nil {
		w.log.Alert(eveAlert(a))
	}
	if w.recorder != nil {
		// Cut starts an evidence file with the packets of the alert's flow.
		w.recorder.Cut(evidence.Request{
			ID:      a.ID,
			Rule:    uint64(a.GID)<<32 | uint64(a.SID),
			FlowID:  a.FlowID,
			Time:    a.Time,
			Comment: fmt.Sprintf("[%d:%d:%d] %s", a.GID, a.SID, a.Rev, a.Msg),
			Level:   evidence.Level(a.Level()),
			Source:  a.Src.Addr().String(),
		})
	}
	if j.alertWriter == nil {
		return
	}
	line, err := appendAlert(w.alertBuffer[:0], a, j.opts.json)
	w.alertBuffer = line
	if err == nil {
		j.alertsMu.Lock()
		_, err = j.alertWriter.Write(line)
		if err == nil && j.opts.iface != "" { // a user is watching the live capture
			err = j.alertWriter.Flush()
		}
		j.alertsMu.Unlock()
	}
	if err != nil {
		j.fail(fmt.Errorf("writing alerts: %w", err))
	}
}

func (j *job) fail(err error) {
	j.errMu.Lock()
	defer j.errMu.Unlock()
	if j.err == nil {
		j.err = err
	}
	j.failed.Store(true)
}

// outputError returns the first error from writing results.
func (j *job) outputError() error {
	j.errMu.Lock()
	defer j.errMu.Unlock()
	if j.err == nil && j.eveOut != nil {
		j.err = j.eveOut.Err()
	}
	return j.err
}

// run processes the traffic until it ends or ctx does. For a live capture, an interrupt is the normal end.
func (j *job) run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var background sync.WaitGroup
	j.begun = time.Now()
	if j.fileStore != nil {
		background.Go(func() {
			if err := j.fileStore.Run(ctx); err != nil && !errors.Is(err, context.Canceled) {
				j.fail(fmt.Errorf("extract: %w", err))
			}
		})
	}
	// Wait until the handler for the reload signal is installed before any traffic is processed.
	ready := make(chan struct{})
	background.Go(func() { j.reloadOnSignal(ctx, ready) })
	<-ready
	background.Go(func() { j.reportStats(ctx) })
	err := j.processTraffic(ctx)
	j.elapsed = time.Since(j.begun)
	interrupted := ctx.Err()
	stop()
	background.Wait()
	if j.opts.iface != "" {
		interrupted = nil
	}
	return errors.Join(err, interrupted)
}

// close flushes and closes all outputs.
func (j *job) close() error {
	for _, w := range j.workers {
		if w.log != nil {
			if err := w.log.Flush(); err != nil {
				j.fail(err)
			}
		}
		if w.recorder != nil {
			j.evidence.Release(w.recorder) // closes the recorder
		}
	}
	if j.evidence != nil {
		if err := j.evidence.Close(); err != nil {
			j.fail(err)
		}
	}
	if j.eveOut != nil && j.opts.eveTypes.Has("stats") {
		eve.WriteStats(j.eveOut, j.opts.iface, j.totals())
	}
	// The state consists of the data sets that rules have asked to save.
	if err := j.saveState(); err != nil {
		j.fail(err)
	}
	if j.alertWriter != nil {
		if err := j.alertWriter.Flush(); err != nil {
			j.fail(fmt.Errorf("writing alerts: %w", err))
		}
	}
	if j.eveOut != nil {
		if err := j.eveOut.Flush(); err != nil {
			j.fail(err)
		}
	}
	if j.eveFile != nil {
		if err := j.eveFile.Close(); err != nil {
			j.fail(fmt.Errorf("EVE file: %w", err))
		}
	}
	return j.outputError()
}

// lockedWriter lets the workers and the periodic reports share standard error.
type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(b)
}
