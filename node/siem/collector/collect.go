package collector

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
)

// Journal stores batches, and assigns their events sequence numbers. A batch may be reused once a call returns.
type Journal interface {
	// Append waits while the journal is full. With a canceled context it tries only once.
	Append(ctx context.Context, b *event.Batch) error
	// Offer stores the batch without waiting, and reports whether it could.
	Offer(b *event.Batch) bool
	// Commit returns when everything appended before is on disk.
	Commit(ctx context.Context) error
}

// Evaluator runs detection on events that have their sequence number. It handles one event at a time.
type Evaluator interface {
	Event(e *event.Event)
}

// Config connects a Collector to the rest of the node. Journal and Packs are required.
type Config struct {
	Inputs       []Input
	Journal      Journal
	History      History                     // reads the journal back; if nil, a crash can duplicate lines of files
	Packs        *normalize.Packs            // mapping packs that parse lines into fields
	NewEvaluator func() Evaluator            // called once for each worker; nil disables detection
	Address      func(e *event.Event)        // enriches an event with information about its IP addresses; may be nil
	AddContext   func(e *event.Event)        // adds an event's parent process, origin and session; may be nil
	OnSilence    func(s Silence)             // called once when a sender has stopped sending
	OnLoss       func(lines uint64)          // called for lines that the kernel has dropped; may be nil
	TLS          func() (*tls.Config, error) // the site's TLS server configuration
	// ListLastTags visits the TagField of the last line that a restore has brought back of each sender. It may be nil.
	ListLastTags func(ctx context.Context, input string, visit func(sender, tag string)) error
	// directory for the read positions, which record how far each input has read
	Dir       string
	Retention time.Duration     // retention of logs; older timestamps are not trusted
	Clock     *clockguard.Guard // optional
	Logger    *slog.Logger
	Forward   bool // do not parse lines; an agent leaves that to its node

	SendersMax, MultilineMax int // senders per input, and records that wait for further lines; 0 = the default

	PositionRetention time.Duration // how long the positions of a removed input are kept; 0 = for ever
	// Configured reports whether an input is in the configuration, even if it could not be added to the collector. It
	// may be nil.
	Configured func(input string) bool
	RemoveFile func(path string) error // deletes a position file; nil = durable.Remove
}

// Silence describes a sender that has stopped sending, possibly together with other senders of its input.
type Silence struct {
	From   *logs.Sender
	Since  time.Time
	Others int // further senders that went silent and are not reported individually
	// lines is the sender's line count. Senders with more lines are reported first.
	lines uint64
}

// Input is one configured input.
type Input struct {
	Name string
	Kind string // its transport
	Unit string // organization its senders belong to
	Pack string // mapping pack for its lines; "" = detected from each line
	Zone *time.Location
	// Run is the implementation that receives or fetches the logs.
	Run logs.Input

	Encoding string // as logs.ParseEncoding returns it

	Allow []netip.Prefix // the networks from which a listening input takes logs; empty = all
}

// Collector runs inputs.
type Collector struct {
	cfg Config
	// While the journal is full, a blocking worker waits and a dropping worker discards its batch.
	blockingWorkers, droppingWorkers []*worker
	// parserMemory holds the parsing state that outlives a line, such as unfinished multi-line records.
	parserMemory logread.Memory
	layouts      layoutSaver // saves the column layouts (#Fields lines) of W3C logs
	// owners records which input each saved read position belongs to.
	owners         owners
	blockedWorkers atomic.Int32 // number of workers that are waiting for the journal
	journalFailing atomic.Bool  // the last write of a blocking worker failed
	lastPanicLog   atomic.Int64 // when a panic was last logged
	// times that an input had too many senders, so that a new one was counted under the shared name "(others)"
	senderOverflows atomic.Uint64
	ctx             context.Context // canceled when workers must stop waiting for the journal
	// canceledCtx is always canceled. It makes Journal.Append try only once.
	canceledCtx context.Context

	mu      sync.Mutex
	inputs  []*input  // copy-on-write
	running *runState // nil while Run is not active
}

// workersPerCore is the number of lines that can be processed concurrently per core. It exceeds 1 so that waiting for
// the disk does not leave a core idle.
const workersPerCore = 2

// New prepares a collector.
func New(cfg Config) *Collector {
	canceledCtx, cancel := context.WithCancel(context.Background())
	cancel()
	c := &Collector{cfg: cfg, ctx: context.Background(), canceledCtx: canceledCtx}
	c.parserMemory.SetMaxPending(cfg.MultilineMax)
	c.loadLayouts()
	c.loadOwners()
	for range workersPerCore * runtime.GOMAXPROCS(0) {
		c.blockingWorkers = append(c.blockingWorkers, newWorker(c, true /* blocking */))
		c.droppingWorkers = append(c.droppingWorkers, newWorker(c, false /* blocking */))
	}
	for _, in := range cfg.Inputs {
		c.inputs = append(c.inputs, c.newInput(in))
	}
	return c
}

// Housekeeping intervals.
const (
	maxBatchAge          = 100 * time.Millisecond
	silenceCheckInterval = time.Minute
	day                  = 24 * time.Hour
)

// Run collects logs until ctx ends. All accepted logs are in the journal when it returns. It may be called again after
// a panic.
func (c *Collector) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// drainCtx outlives ctx by shutdownGracePeriod, so that workers can still wait for the journal after the inputs
	// have stopped reading.
	drainCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	c.ctx = drainCtx
	tasks := task.Group{Stop: cancel}
	// setRunning starts the inputs. The first input to start also starts runHousekeeping.
	c.setRunning(&runState{ctx: ctx, tasks: &tasks})
	if c.positionsExpire() {
		tasks.Go(func() { c.agePositions(ctx) })
	}
	<-ctx.Done()
	c.setRunning(nil)
	timer := time.AfterFunc(shutdownGracePeriod, stop)
	defer timer.Stop()
	tasks.Wait()
	c.saveLayouts()
	c.saveOwners()
	errs := []error{c.flushFragments(time.Now()), c.flushBatches()}
	return errors.Join(append(errs, c.cfg.Journal.Commit(drainCtx))...)
}

// shutdownGracePeriod is how long lines in progress may wait for the journal when the node stops. The store is still
// running and freeing space, and a request that is abandoned halfway would be resent in full.
const shutdownGracePeriod = 10 * time.Second

// runHousekeeping flushes batches that are not filling up, and checks for senders that have gone silent.
func (c *Collector) runHousekeeping(ctx context.Context) {
	flushTimer := time.NewTimer(task.UntilTick(maxBatchAge))
	silenceTicker := time.NewTicker(silenceCheckInterval)
	decayTicker := time.NewTicker(day)
	defer flushTimer.Stop()
	defer silenceTicker.Stop()
	defer decayTicker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-flushTimer.C:
			flushTimer.Reset(task.UntilTick(maxBatchAge))
			// Fragments are lines that wait to be joined into one record. Stop waiting after JoinWithin.
			fragmentsErr := c.flushFragments(now.Add(-logread.JoinWithin))
			batchesErr := flushWorkers(c.blockingWorkers, maxBatchAge)
			if err := errors.Join(fragmentsErr, batchesErr); err != nil && ctx.Err() == nil {
				c.cfg.Logger.Error("logs could not be written to the journal", "error", err)
			}
		case now := <-silenceTicker.C:
			c.checkSilentSenders(now)
			// Also save the column layouts of W3C logs, and the owners of the read positions. Without this periodic
			// save, the layouts would reach the disk only when an input is about to acknowledge logs to their sender.
			c.saveLayouts()
			c.saveOwners()
		case <-decayTicker.C:
			// The pause after which a sender counts as silent grows with its longest recorded pause. Halve that record,
			// so that one long gap does not count forever.
			c.eachSender(func(s *logs.Sender) { s.DecayLongestGap() })
		}
	}
}

// flushDatagrams flushes the batches of senders that cannot wait, until ctx ends. It runs beside runHousekeeping, which
// waits while the journal is full, because detection sees a line only when its batch is flushed.
func (c *Collector) flushDatagrams(ctx context.Context) {
	for task.Tick(ctx, maxBatchAge) {
		_ = flushWorkers(c.droppingWorkers, maxBatchAge) // these workers count their losses, and return no error
	}
}

func (c *Collector) flushBatches() error {
	return errors.Join(flushWorkers(c.droppingWorkers, 0), flushWorkers(c.blockingWorkers, 0))
}

// flushWorkers writes every batch that is older than age to the journal. With an age of 0 it also waits for busy
// workers, so that no batch is left.
func flushWorkers(workers []*worker, age time.Duration) error {
	var errs []error
	now := time.Now().UnixNano()
	for _, w := range workers {
		if !w.mu.TryLock() { // the worker is in use, so its batch is still filling
			if age > 0 {
				continue
			}
			w.mu.Lock()
		}
		errs = append(errs, w.flushAndUnlock(now-int64(age)))
	}
	return errors.Join(errs...)
}

// recordPanic counts an event that caused a panic in the named component, and logs at most one such panic a minute.
func (c *Collector) recordPanic(component string, from *logs.Sender, e *event.Event, err error) {
	now := time.Now()
	from.Malformed(component+" panicked", []byte(e.Text(event.EventOriginal)), now)
	var p *task.Panic
	last := c.lastPanicLog.Load()
	if !errors.As(err, &p) || now.UnixNano()-last <= int64(time.Minute) {
		return
	}
	// Of several workers that get here at once, only the one that updates the time logs.
	if c.lastPanicLog.CompareAndSwap(last, now.UnixNano()) {
		c.cfg.Logger.Error(component+" panicked on a log: this is a bug, please report it", "sender", from.Name,
			"panic", p.Value, "stack", string(p.Stack))
	}
}

// silencesMax is the maximum number of an input's silent senders that are reported at once. The last report also counts
// the rest.
const silencesMax = 16

// checkSilentSenders forgets senders that have gone silent, and reports them.
func (c *Collector) checkSilentSenders(now time.Time) {
	for _, in := range c.list() {
		silences := in.forgetSilent(now)
		if more := len(silences) - silencesMax; more > 0 {
			silences = silences[:silencesMax]
			silences[silencesMax-1].Others = more
		}
		for _, s := range silences {
			if c.cfg.OnSilence != nil {
				c.cfg.OnSilence(s)
			}
		}
	}
}

// countLine counts a line for its sender.
func (c *Collector) countLine(from *logs.Sender, size int, now int64) {
	from.CountLine(size, now)
	// If the sender had been dropped as silent, track it again.
	if from.ClearEvicted() {
		for _, in := range c.list() {
			if in.Name == from.Input {
				in.restoreSender(from)
			}
		}
	}
}

func (c *Collector) eachSender(f func(*logs.Sender)) {
	for _, in := range c.list() {
		for _, s := range in.allSenders() {
			f(s)
		}
	}
}

// Senders returns the highest number of senders of any input. overflows is the number of times that an input had too
// many senders, so that a new one was counted under the shared name "(others)".
func (c *Collector) Senders() (maxSenders int64, overflows uint64) {
	for _, in := range c.list() {
		in.mu.Lock()
		n := len(in.senders)
		if in.senders[overflowSender] != nil {
			n--
		}
		in.mu.Unlock()
		maxSenders = max(maxSenders, int64(n))
	}
	return maxSenders, c.senderOverflows.Load()
}

// Multiline returns the number of records that are waiting for further lines, and the number that were left unjoined
// for lack of capacity.
func (c *Collector) Multiline() (waiting int64, unjoined uint64) { return c.parserMemory.JoinStats() }
