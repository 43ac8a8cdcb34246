package sensor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
	"fengsui/capture/budget"
	"fengsui/capture/event"
	"fengsui/capture/evidence"
	"fengsui/capture/pipeline"
	"fengsui/capture/recent"
	"fengsui/capture/source"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/siem/detection/alerting"
	"fengsui/node/siem/sensor/governor"
	"fengsui/node/storage/ingest"
)

// Back-off limits for restarting a live source.
const (
	minRetryDelay = time.Second
	maxRetryDelay = 30 * time.Second
)

// Source is one configured source of frames. Exactly one of Path and Interface is set.
type Source struct {
	Name      string
	Path      string
	Speed     float64 // playback speed of a file; 0: as fast as possible
	Repeat    int     // number of passes over a file
	Interface string
	Filter    string // tcpdump expression, "" passes everything

	Workers     int // for an interface; 0: OpenInterface decides
	SnapLen     int
	RingBytes   int64
	Promiscuous bool
}

// Task runs until ctx ends, and then finishes its queued work.
type Task func(ctx context.Context) error

// Config configures a Sensor.
type Config struct {
	Alerts   *alerting.Service
	Pipeline pipeline.Config
	Sources  []Source
	// Inspector creates the detector of one pipeline. The detector calls emit from the pipeline's goroutine.
	Inspector func(emit func(*alert.Alert)) pipeline.Inspector
	// Suppress wraps emit so that it drops the suppressed alerts of a pipeline. If it is nil, none is dropped.
	Suppress func(emit func(*alert.Alert)) func(*alert.Alert)
	// Relays lists the known proxies, load balancers and DNS forwarders, so that alerts can name the hosts behind them.
	// If it is nil, alerts keep the addresses of their packets.
	Relays *relay.Table
	// LabelWebsite adds the registered website, if any, to an alert about a request. It may be nil.
	LabelWebsite func(a *alert.Alert, host string, port uint16, uri string)
	// LabelURL adds the path in a request's undecoded target to a signature's alert. It may be nil.
	LabelURL func(a *alert.Alert, target string)
	// DescribeFaults turns the faults found in a replayed capture, such as sessions whose start is missing, into hints
	// for the user. If it is nil, the faults are not reported.
	DescribeFaults func([]pipeline.Fault) []api.BlindSpot
	// NewEvaluator creates the detector for events. If it is nil, events are not evaluated.
	NewEvaluator func(emit func(*alert.Alert)) Evaluator
	// OpenFile opens a capture file. If rebase is set, packet times are shifted so that the first packet happens now.
	OpenFile func(s Source, rebase bool) (source.Source, error)
	// OpenInterface opens a network interface. It may return several readers, each of which gets a pipeline of its own.
	// The notice function is called with the cause when the interface goes away, and with nil when the interface
	// returns.
	OpenInterface func(s Source, notice func(cause error)) ([]source.Source, error)
	Zones         *zone.Table // nil: alerts get no zone labels
	// Enrich adds known data about an event's addresses. It may be nil.
	Enrich func(e *event.Event)
	// Evidence stores the packets behind alerts, and is closed when Run ends. If it is nil, no packets are kept.
	Evidence *evidence.Store
	// EvidenceOff means that no packets are kept until KeepEvidence turns that on.
	EvidenceOff bool
	// GroupOf returns the ID of an alert's group. The evidence store uses the group to protect the alert's packets from
	// eviction. If GroupOf is nil, the group is not known.
	GroupOf func(*api.Alert) string
	// Events stores flows, transactions, files and anomalies. If it is nil, they are not kept.
	Events   Events
	Governor *governor.Governor // sheds load, and is run by Run; nil: nothing is shed
	// CatchPanic, if set, runs the evaluation of each batch of events, and records its panic under a name.
	CatchPanic func(name string, run func() error) error
	// SampleBytes limits the recent frames on which rules are tested; 0 is the default.
	SampleBytes int
	// Background lists tasks that Run runs for as long as a worker may need them.
	Background []Task
	Logger     *slog.Logger
}

// Sensor runs detection on the configured capture sources, and on replays: capture files that a user submits.
//
// Each Source is opened as one or more readers (source.Source). Each reader feeds a worker, which is a packet pipeline
// with its detector. The workers of a source pass their alerts to one [alerting.Sink].
type Sensor struct {
	cfg Config

	recording atomic.Bool // whether new workers keep evidence

	sourcesMu sync.Mutex
	sources   []*supervisedSource // replaced, never modified
	running   *runState           // nil while no source may start

	recentTraffic recent.Sample // recent frames, on which rules can be tested
	started       chan struct{} // closed by the first Run
	startedOnce   sync.Once
	health        healthTracker

	workersMu sync.Mutex
	workers   map[*worker]bool   // running workers
	shed      pipeline.ShedStats // load shed by workers that have ended
	evicted   uint64             // flows evicted by workers that have ended

	mu                     sync.Mutex
	runCtx                 context.Context // of Run; nil before it and after it has ended
	replaysRunning         sync.WaitGroup  // counts the replays in progress
	replays                []*replay       // running and recent replays, newest first
	lastReplayNumber       uint64
	forgottenReplayPackets uint64 // packets of replays that are no longer in the list
}

// New returns a Sensor. Nothing runs before Run.
func New(cfg Config) (*Sensor, error) {
	if cfg.Alerts == nil || cfg.Inspector == nil || cfg.OpenFile == nil || cfg.OpenInterface == nil {
		return nil, errors.New("sensor: alerting, inspector and openers are required")
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Pipeline.Budget == nil {
		cfg.Pipeline.Budget = budget.New(0) // one memory budget, of the default size, for all sources and replays
	}
	s := &Sensor{cfg: cfg, workers: map[*worker]bool{}, started: make(chan struct{})}
	for _, c := range cfg.Sources {
		s.sources = append(s.sources, newSupervisedSource(c))
	}
	s.recording.Store(cfg.Evidence != nil && !cfg.EvidenceOff)
	s.recentTraffic.MaxBytes = cfg.SampleBytes
	return s, nil
}

// SampleBytes returns the memory of the recent frames on which rules are tested.
func (s *Sensor) SampleBytes() int { return s.recentTraffic.Bytes() }

// Run runs the configured sources, and replays on request, until ctx ends. It then waits for all of them and returns
// nil. It may be called again, also after a panic.
func (s *Sensor) Run(ctx context.Context) error {
	ctx, sourceTasks := task.WithContext(ctx)
	backgroundCtx, stopBackground := context.WithCancel(context.WithoutCancel(ctx)) // it outlives the workers
	backgroundTasks := task.Group{Stop: sourceTasks.Stop}
	defer backgroundTasks.Wait()
	defer stopBackground()
	defer s.awaitReplays()
	defer sourceTasks.Close()
	defer s.setRunning(nil)

	s.mu.Lock()
	s.runCtx = ctx
	s.mu.Unlock()
	s.startedOnce.Do(func() { close(s.started) })
	for _, run := range s.cfg.Background {
		backgroundTasks.Go(func() {
			if err := run(backgroundCtx); err != nil && backgroundCtx.Err() == nil {
				s.cfg.Logger.Error("a sensor background task has stopped", "error", err)
			}
		})
	}
	s.setRunning(&runState{ctx: ctx, supervisors: sourceTasks})
	if s.cfg.Governor != nil {
		sourceTasks.Go(func() {
			if err := s.cfg.Governor.Run(ctx); err != nil {
				s.cfg.Logger.Error("the governor has ended", "error", err)
			}
		})
	}
	for task.Tick(ctx, time.Second) {
		s.watchHealth(time.Now())
	}
	return nil
}

// awaitReplays refuses new replays, and waits for the running ones.
func (s *Sensor) awaitReplays() {
	s.mu.Lock()
	s.runCtx = nil
	s.mu.Unlock()
	s.replaysRunning.Wait()
}

// Close writes the evidence of all workers, after the last Run. It logs a failure and returns nil.
func (s *Sensor) Close() error {
	if s.cfg.Evidence == nil {
		return nil
	}
	if err := s.cfg.Evidence.Close(); err != nil {
		s.cfg.Logger.Error("evidence is missing on disk", "error", err)
	}
	return nil
}

// supervisedSource is a configured source and its state.
type supervisedSource struct {
	Source
	// lastFrames holds the start of a few recent frames, to show the user that the source works.
	lastFrames lastPackets
	firstOpen  chan error // result of the first attempt to open it

	cancel context.CancelFunc // cancel and ended are guarded by sourcesMu; nil before the start
	ended  chan struct{}

	mu            sync.Mutex
	state         string
	err           error
	readers       []source.Source // the readers that are open; an interface may have several
	endedCounters source.Counters // counters of the readers that have ended
}

// setState changes the source's state, error and readers. It adds the counters of the previous readers to
// endedCounters. A source that is not running has no readers.
func (s *supervisedSource) setState(state string, err error, readers []source.Source) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.readers {
		s.endedCounters = addCounters(s.endedCounters, r.Counters())
	}
	s.state = state
	s.err = err
	s.readers = readers
}

func (s *supervisedSource) isDone() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state == "done"
}

func addCounters(a, b source.Counters) source.Counters {
	a.Frames += b.Frames
	a.Bytes += b.Bytes
	a.Filtered += b.Filtered
	a.KernelDrops += b.KernelDrops
	a.Outages += b.Outages
	a.Truncated += b.Truncated
	a.Invalid += b.Invalid
	return a
}

// supervise keeps a live source running; a file runs once.
func (s *Sensor) supervise(ctx context.Context, src *supervisedSource) {
	if src.isDone() {
		return // the sensor has restarted, and must not raise the file's alerts again
	}
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for {
		began := time.Now()
		err := s.runSource(ctx, src)
		// If the source could not be opened, pass the error to the caller that waits on firstOpen.
		src.reportOpened(err)
		switch {
		case ctx.Err() != nil:
			src.setState("stopped", nil, nil)
			return
		case err == nil && src.Path != "":
			src.setState("done", nil, nil)
			s.cfg.Logger.Info("capture file has been read", "source", src.Name)
			return
		case src.Path != "":
			src.setState("failed", err, nil)
			s.cfg.Logger.Error("capture file cannot be read", "source", src.Name, "error", err)
			return
		}
		// An interface that has worked for a while starts again with the shortest delay.
		if time.Since(began) > time.Minute {
			retry.Reset()
		}
		wait := retry.Next()
		src.setState("retrying", err, nil)
		s.cfg.Logger.Error("capture has ended: trying again", "source", src.Name, "error", err, "in", wait)
		if !task.Sleep(ctx, wait) {
			return
		}
	}
}

// runSource opens a source and runs one worker for each of its readers. It returns when all of them have ended.
func (s *Sensor) runSource(ctx context.Context, supervised *supervisedSource) error {
	var readers []source.Source
	from := alerting.Source{Live: supervised.Path == ""}
	if supervised.Path != "" {
		// A file that is played at a set speed has its packet times shifted to the present.
		reader, err := s.cfg.OpenFile(supervised.Source, supervised.Speed > 0)
		if err != nil {
			return err
		}
		readers = []source.Source{reader}
		from.Job = &ingest.Job{}
		// A file that is read at full speed keeps its own packet times, and its alerts are sent in batches.
		if supervised.Speed <= 0 {
			from.ReplayName = supervised.Name
			from.Batching = true
		}
	} else {
		var err error
		readers, err = s.cfg.OpenInterface(supervised.Source, func(cause error) {
			s.onInterfaceChange(supervised, cause)
		})
		if err != nil {
			return err
		}
	}
	sink := s.cfg.Alerts.NewSink(ctx, from)
	// An interface loses packets until its rings are open, which can take a second. It runs from its first frame on.
	state := "starting"
	if supervised.Path != "" {
		state = "running"
	}
	supervised.setState(state, nil, readers)
	defer sink.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	errs := make(chan error, len(readers))
	for _, reader := range readers {
		go func() { // waited for below
			// samplingSource copies some of the frames to supervised.lastFrames.
			err := task.Catch(func() error {
				return s.processFrames(ctx, samplingSource{reader, supervised}, s.newWorker(supervised.Name, sink), sink)
			})
			cancel() // the workers of an interface share its traffic, so they end together
			errs <- err
		}()
	}
	var runErrs []error
	for range readers {
		runErrs = append(runErrs, <-errs)
	}
	return errors.Join(runErrs...)
}

// onInterfaceChange records that an interface has gone away, or is being captured again. Its workers keep running with
// their flow state.
func (s *Sensor) onInterfaceChange(src *supervisedSource, cause error) {
	src.mu.Lock()
	defer src.mu.Unlock()
	src.err = cause
	if cause != nil {
		src.state = "waiting"
		s.cfg.Logger.Error("nothing is captured until the interface comes back", "source", src.Name, "error", cause)
		return
	}
	src.state = "running"
	s.cfg.Logger.Info("the interface is captured again", "source", src.Name)
}

// processFrames feeds frames from reader to w until the reader or ctx ends, and then ends all flows.
func (s *Sensor) processFrames(ctx context.Context, reader source.Source, w *worker, sink *alerting.Sink) (err error) {
	defer func() {
		// A packet that causes a panic must stop only its source, not the node. The panic is logged.
		if r := recover(); r != nil {
			err = fmt.Errorf("internal error while processing a packet: %v", r)
			s.cfg.Logger.Error("detection failed on a packet: this is a bug, please report it", "panic", fmt.Sprint(r))
		}
		s.retire(w) // unregisters the worker and keeps its counters
	}()
	err = reader.Run(ctx, func(f *source.Frame) error {
		w.frame(f)
		// An empty frame carries no packet and only advances the time.
		if len(f.Data) == 0 && f.OrigLen == 0 {
			sink.Advance(f.Time)
		}
		return nil
	})
	w.pipe.Flush()
	return err
}

// Backlog returns how much of the fullest capture ring waits to be read, in percent.
func (s *Sensor) Backlog() float64 {
	var fullest uint64
	for _, src := range s.currentSources() {
		src.mu.Lock()
		for _, r := range src.readers {
			fullest = max(fullest, r.Counters().Backlog)
		}
		src.mu.Unlock()
	}
	return float64(fullest)
}

// Sources returns the status of the configured sources.
func (s *Sensor) Sources() []api.CaptureStatus {
	list := []api.CaptureStatus{}
	for _, src := range s.currentSources() {
		src.mu.Lock()
		c := src.endedCounters
		for _, r := range src.readers {
			c = addCounters(c, r.Counters())
		}
		st := api.CaptureStatus{
			Name:    src.Name,
			Kind:    "pcap",
			State:   src.state,
			Packets: c.Frames,
			Bytes:   c.Bytes,
			Dropped: c.KernelDrops,
			Outages: c.Outages,
		}
		if src.Interface != "" {
			st.Kind = "interface"
			st.Interface = src.Interface
		}
		if src.err != nil {
			st.Error = src.err.Error()
		}
		src.mu.Unlock()
		list = append(list, st)
	}
	return list
}
