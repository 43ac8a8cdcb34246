// Package filecheck runs all built-in detection over the logs and captures of suspect machines, without a node.
//
// The collector first turns each copy of a machine among the files into evidence.
// One goroutine surveys the files for their years and zones, and then reads them, leaving out the copies of records.
// Workers decode the chunks of EVTX files, and apply the rules that need only one event.
// They set aside the events of processes and sessions. Those get their context in time order, and then go through the
// workers again. The events that correlations and scenarios count are replayed in time order at the end. So neither the
// order of the files nor the number of workers changes the result.
//
// Correlations (of Sigma rules) and scenarios (of behaviour) are the two kinds of detection that match sequences of
// events. The events for them are ordered by an external merge sort, in which a run is one sorted series of events.
//
// For each host, the result says whether its check is complete.
package filecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel"
	"fengsui/analyze/process"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/signature"
	"fengsui/analyze/signature/address"
	"fengsui/capture/event"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/offline/logreader"
)

// PrivateNetworks is the default home network.
const PrivateNetworks = "[10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7,fe80::/10]"

// maxClaims limits the observations that tie an address to a host. Leases may take half of them.
const maxClaims = 200_000

// maxWorkers bounds memory on a machine with many cores.
const maxWorkers = 4

const queuedJobsPerWorker = 4

// Config holds the options of a check. The zero value is valid.
type Config struct {
	HomeNet string            // the user's own addresses; the default is PrivateNetworks
	Vars    map[string]string // the variables that HomeNet may name
	// Host is the name or the address, as [ParseHost] returns it, for the logs that name no host.
	Host string
	// Year is that of the last line of each log that names none, and Zone is that of the times that name none, such as
	// "+08:00". If they are not set, they are guessed from the files.
	Year  int
	Zone  string
	Rules *SiteRules // applied besides the built-in detection; may be nil
	// EvidenceKey opens one encrypted evidence file.
	EvidenceKey []byte
	// ShowsSecrets keeps passwords in the excerpts. People pass a result on, so they are hidden by default.
	ShowsSecrets bool
	// ScratchDir takes a temporary file. The default is the system's folder for those.
	ScratchDir string `json:"-"`
	// InspectCapture runs a capture through an engine. If it is nil, captures are not read.
	InspectCapture CaptureInspector `json:"-"`
	// Progress, if set, is told how many bytes of the files have been read.
	Progress func(done, total int64) `json:"-"`
}

// CaptureInspector is the type of sensor.InspectCapture, which the program that checks a machine does not link.
type CaptureInspector func(context.Context, source.Source, *engine.Engine, pipeline.Sink, func(*alert.Alert)) error

// checker holds the state of one check.
type checker struct {
	cfg         Config
	rules       *sigma.Set
	indicators  *intel.Set
	threatTypes map[string]string // by the kind and value of an indicator
	scenarios   *scenario.Detector
	memory      scenario.Memory      // the state that the scenarios accumulate
	web         engine.EventDetector // detects web attacks
	// packetEngine compiles the signatures when the first capture needs them.
	packetEngine func() *engine.Engine

	processes process.Tracker
	names     *asset.Listener // learns which addresses the named hosts have
	machines  *machines
	findings  *findings
	runs      *runStore // the temporary file that holds the runs
	// factRuns takes the events that only the facts need, so that they cannot fill the file of the detections.
	factRuns    *runStore
	unpacked    *runStore // holds the files of archived machines, and the evidence of copies
	processRuns []io.Reader
	workers     []*worker
	jobs        chan *job
	freeJobs    chan *job // finished jobs, whose buffers are used again

	// These belong to the goroutine that reads the files.
	logReader            *logreader.StreamReader
	guesser              *guesser
	copies               *copyTable // the workers use it too
	files                []*fileState
	evidence             []*CheckedMachine
	listedItems          int
	jobCount             uint64
	bytesRead, bytesSeen int64 // bytesSeen is the total size of the files found
	problems             []error
}

// CheckPaths checks files, and folders with all that is in them. Input that cannot be read is no error, but is listed
// in the result.
func CheckPaths(ctx context.Context, cfg Config, paths []string) (CheckResult, error) {
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return CheckResult{}, err
		}
	}
	runs := &runStore{dir: cfg.ScratchDir}
	defer runs.close()
	c, err := newChecker(cfg, runs, min(runtime.GOMAXPROCS(0), maxWorkers))
	if err != nil {
		return CheckResult{}, err
	}
	// Only the check of an upload has to do with one temporary file.
	c.unpacked = &runStore{dir: cfg.ScratchDir}
	defer c.unpacked.close()
	return c.run(ctx, func() { c.readPaths(ctx, paths) })
}

func newChecker(cfg Config, runs *runStore, workerCount int) (*checker, error) {
	if cfg.HomeNet == "" && cfg.Rules != nil {
		cfg.HomeNet = cfg.Rules.HomeNet
		cfg.Vars = cfg.Rules.Vars
	}
	cfg.HomeNet = cmp.Or(cfg.HomeNet, PrivateNetworks)
	isInside, err := address.HomeNetMatcher(cfg.HomeNet, cfg.Vars)
	if err != nil {
		return nil, err
	}
	builtin := catalog.Select(nil) // nil selects all built-in detections
	found := &machines{}
	c := &checker{
		cfg:      cfg,
		web:      builtin.Web.(engine.EventDetector),
		findings: newFindings(alertcodec.Known{Home: isInside}, found),
		machines: found,
		names:    asset.NewListener(isInside),
		runs:     runs,
		unpacked: runs,
		factRuns: &runStore{dir: cfg.ScratchDir},
		freeJobs: make(chan *job, 2*queuedJobsPerWorker*workerCount),
	}
	c.findings.showsSecrets = cfg.ShowsSecrets
	c.copies = newCopyTable()
	c.guesser, err = newGuesser(cfg)
	if err != nil {
		return nil, err
	}
	c.packetEngine = sync.OnceValue(func() *engine.Engine { return c.newPacketEngine(builtin) })
	// These steps are independent, and take most of the time of a small check.
	var loading errgroup.Group
	loading.Go(func() error { return c.compileRules(builtin) })
	loading.Go(func() error { return c.compileScenarios(builtin, scenario.Site{Inside: isInside}) })
	loading.Go(func() (err error) {
		c.logReader, err = logreader.NewStreamReader()
		return err
	})
	if err := loading.Wait(); err != nil {
		return nil, err
	}
	for range workerCount {
		w, err := c.newWorker()
		if err != nil {
			return nil, err
		}
		c.workers = append(c.workers, w)
	}
	return c, nil
}

func (c *checker) compileScenarios(builtin catalog.Set, site scenario.Site) error {
	// The embedded model recognizes machine-generated domain names.
	model, err := dnswatch.Shipped()
	if err != nil {
		return err
	}
	c.scenarios = scenario.NewDetector(scenario.Enabled(builtin.Scenarios), site, model, &c.memory)
	return nil
}

func (c *checker) newPacketEngine(builtin catalog.Set) *engine.Engine {
	sources := []signature.Source{{Name: catalog.Source, Text: builtin.Signatures}}
	// As on a node, a signature is refused if the home network leaves it nothing to match.
	set, _ := signature.Compile(sources, signature.Options{HomeNet: c.cfg.HomeNet, Vars: c.cfg.Vars})
	detectors := []engine.Detector{signature.NewDetector(set, &signature.Shared{}), builtin.Web}
	if c.indicators.Len() > 0 {
		detectors = append(detectors, intel.NewDetector(c.indicators))
	}
	return engine.New(&engine.Ruleset{Detectors: detectors})
}

// run evaluates the input that read submits.
func (c *checker) run(ctx context.Context, read func()) (CheckResult, error) {
	defer c.factRuns.close()
	c.names.Limit(maxClaims)
	c.runWorkers(read)
	c.identifyMachines()
	c.runWorkers(func() {
		if err := c.addContext(ctx); err != nil {
			c.problems = append(c.problems, fmt.Errorf("processes and sessions were not checked: %w", err))
		}
	})
	if err := ctx.Err(); err != nil {
		return CheckResult{}, err
	}
	if err := c.replayInOrder(ctx); ctx.Err() != nil {
		return CheckResult{}, ctx.Err()
	} else if err != nil {
		c.problems = append(c.problems, fmt.Errorf("sequences of events were not checked: %w", err))
	}
	result := c.buildResult(ctx)
	return result, ctx.Err()
}

// runWorkers runs the workers until they have done the jobs that submit sends.
func (c *checker) runWorkers(submit func()) {
	c.jobs = make(chan *job, queuedJobsPerWorker*len(c.workers))
	var running sync.WaitGroup
	for _, w := range c.workers {
		running.Go(w.run)
	}
	submit()
	close(c.jobs)
	running.Wait()
}

// addContext passes the events that were set aside through the tables of processes and sessions, and to the workers.
func (c *checker) addContext(ctx context.Context) error {
	var runs []io.Reader
	for _, w := range c.workers {
		if w.forProcesses.err != nil {
			return w.forProcesses.err
		}
		runs = append(runs, w.forProcesses.finish()...)
	}
	c.processRuns = runs
	j := c.newJob(nil)
	submit := func() {
		j.hasContext = true
		c.jobs <- j
	}
	var e, aliased event.Event
	err := mergeRuns(ctx, runs, func(sorted *event.Event) {
		c.machines.withAlias(sorted, &aliased).CopyTo(&e) // nothing may be added to the view of a batch
		c.processes.Observe(&e)
		j.events.Add(&e)
		if j.events.Size() >= maxJobBytes {
			submit()
			j = c.newJob(nil)
		}
	})
	submit()
	return err
}

// replayInOrder feeds the events that the workers have set aside to the correlations and scenarios. These two share no
// state, so they run at the same time.
func (c *checker) replayInOrder(ctx context.Context) error {
	var forCorrelations, forScenarios []io.Reader
	var undated uint64
	for _, w := range c.workers {
		if err := cmp.Or(w.forCorrelations.err, w.forScenarios.err); err != nil {
			return err
		}
		forCorrelations = append(forCorrelations, w.forCorrelations.finish()...)
		forScenarios = append(forScenarios, w.forScenarios.finish()...)
		undated += w.undated
	}
	counter := c.rules.NewCounter()
	var running errgroup.Group
	running.Go(func() error { return c.replayCorrelations(ctx, forCorrelations, counter) })
	running.Go(func() error { return c.replayScenarios(ctx, forScenarios) })
	err := running.Wait()
	if undated > 0 {
		c.problems = append(c.problems, fmt.Errorf("%d events have no time, and count in no sequence", undated))
	}
	if counter.Evicted()+c.memory.Evicted() > 0 {
		c.problems = append(c.problems, errTooManySequences)
	}
	return err
}

func (c *checker) replayCorrelations(ctx context.Context, runs []io.Reader, counter *sigma.Counter) error {
	addCorrelation := func(f sigma.Finding) {
		// Match is set only for a correlation. The workers have already reported the rules that need only one event.
		if f.Match != nil && isReported(f.Rule) {
			c.findings.add(f.Alert(), f.Event)
		}
	}
	evaluator := c.rules.NewEvaluator()
	evaluator.Restrict(func(r *sigma.Rule) bool { return r.Window != nil || r.FeedsCorrelation() || r.AddsUp() })
	var aliased event.Event
	err := mergeRuns(ctx, runs, func(e *event.Event) {
		evaluator.Find(c.machines.withAlias(e, &aliased), counter, addCorrelation)
	})
	counter.End(c.rules, addCorrelation)
	return err
}

func (c *checker) replayScenarios(ctx context.Context, runs []io.Reader) error {
	var current *event.Event
	var aliased event.Event
	// This evaluator reports its alerts while it handles an event, so current is the event that triggered them.
	scenarios := c.scenarios.NewJudge(func(a *alert.Alert) { c.findings.add(a, current) })
	return mergeRuns(ctx, runs, func(e *event.Event) {
		current = c.machines.withAlias(e, &aliased)
		scenarios.Event(current)
	})
}

var errTooManySequences = errors.New("too many addresses or accounts were active at once; some sequences may be missed")

// isReported reports whether a rule raises alerts. The others only feed correlations.
func isReported(r *sigma.Rule) bool { return !r.Silent && r.Level != "informational" }
