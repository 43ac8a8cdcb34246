package collector

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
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

// Journal takes batches; a batch may be reused when a call returns. It numbers the events it takes.
type Journal interface {
	// Append waits while the journal is full; with a context that has ended it tries once.
	Append(ctx context.Context, b *event.Batch) error
	// Offer takes the batch, or returns false at once.
	Offer(b *event.Batch) bool
	// Commit returns when everything appended before is on disk.
	Commit(ctx context.Context) error
}

// Evaluator looks at events that have their number. It serves one event at a time.
type Evaluator interface {
	Event(e *event.Event)
}

// Config joins a Collector with the rest of the node. Journal and Packs are required.
type Config struct {
	Inputs       []Input
	Journal      Journal
	History      History                     // nil: a crash can double the last lines of files
	Packs        *normalize.Packs            // what lines mean
	NewEvaluator func() Evaluator            // one for each desk; nil: nobody looks
	Address      func(e *event.Event)        // adds what is known of an event's addresses; nil: nothing
	Silent       func(s Silence)             // called once when a sender has stopped sending
	TLS          func() (*tls.Config, error) // how the site proves itself
	Dir          string                      // of positions
	Kept         time.Duration               // how long logs are kept: older times are not believed
	Clock        *clockguard.Guard           // optional
	Logger       *slog.Logger
	Forward      bool // lines are not read: an agent leaves that to its node

	SendersMax, MultilineMax int // senders of one input, and records that wait for further lines; 0: the default

	PositionsKept time.Duration           // how long those of a removed input stay; 0: for ever
	Configured    func(input string) bool // tells of inputs that are configured but cannot be added; nil: there are none
	RemoveFile    func(path string) error // deletes a position; nil: durable.Remove
}

// Silence is a sender that has stopped sending, perhaps with others of its input.
type Silence struct {
	From   *logs.Sender
	Since  time.Time
	Others int // who fell silent with it, and are not told one by one
	lines  uint64
}

// Input is one configured input.
type Input struct {
	Name string
	Kind string // its transport
	Unit string // organization its senders belong to
	Pack string // mapping pack of its lines; "" = found by the line
	Zone *time.Location
	Run  logs.Input

	Encoding string // as logs.ParseEncoding returns it
}

// Collector runs inputs.
type Collector struct {
	cfg                              Config
	blockingWorkers, droppingWorkers []*worker
	memory                           logread.Memory
	layouts                          layoutSaver
	owners                           owners
	waiting                          atomic.Int32    // desks that wait for the journal
	journalFailing                   atomic.Bool     // the journal has refused what could wait
	lastPanicLog                     atomic.Int64    // when a panic of detection was last written to the log
	senderOverflows                  atomic.Uint64   // times that a sender was counted among the others
	ctx                              context.Context // ends when nothing may wait any longer
	canceledCtx                      context.Context

	mu      sync.Mutex
	inputs  []*input  // replaced, never changed
	running *runState // nil while Run does not run
}

// workersPerCore is how many lines may be worked on at once, for each core: one that waits for the disk should not keep a core idle.
const workersPerCore = 2

// New prepares a collector.
func New(cfg Config) *Collector {
	ended, end := context.WithCancel(context.Background())
	end()
	c := &Collector{cfg: cfg, ctx: context.Background(), canceledCtx: ended}
	c.memory.Limit(cfg.MultilineMax)
	c.loadLayouts()
	c.loadOwners()
	for range workersPerCore * runtime.GOMAXPROCS(0) {
		c.blockingWorkers = append(c.blockingWorkers, newWorker(c, true))
		c.droppingWorkers = append(c.droppingWorkers, newWorker(c, false))
	}
	for _, in := range cfg.Inputs {
		c.inputs = append(c.inputs, c.newInput(in))
	}
	return c
}

// Times of the housekeeping.
const (
	maxBatchAge          = 100 * time.Millisecond
	silenceCheckInterval = time.Minute
	day                  = 24 * time.Hour
)

// Run takes logs until ctx ends. What was taken is in the journal when it returns. It may be called again after a panic.
func (c *Collector) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Desks may wait for the journal a little longer than inputs read.
	drainCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	c.ctx = drainCtx
	all := task.Group{Stop: cancel}
	c.setRunning(&runState{ctx: ctx, all: &all})
	if c.positionsExpire() {
		all.Go(func() { c.agePositions(ctx) })
	}
	<-ctx.Done()
	c.setRunning(nil)
	timer := time.AfterFunc(shutdownGracePeriod, stop)
	defer timer.Stop()
	all.Wait()
	c.saveLayouts()
	c.saveOwners()
	errs := []error{c.flushFragments(time.Now()), c.flushBatches(0)}
	return errors.Join(append(errs, c.cfg.Journal.Commit(drainCtx))...)
}

// shutdownGracePeriod is how long lines in hand may wait for the journal when the node stops. The store still runs and makes room, and a request that is given up
// halfway is sent again whole.
const shutdownGracePeriod = 10 * time.Second

// runHousekeeping gives batches to the journal that nobody fills, and looks for senders that have gone silent.
func (c *Collector) runHousekeeping(ctx context.Context) {
	batches, silence, forget := time.NewTicker(maxBatchAge), time.NewTicker(silenceCheckInterval), time.NewTicker(day)
	defer batches.Stop()
	defer silence.Stop()
	defer forget.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-batches.C:
			if err := errors.Join(c.flushFragments(now.Add(-logread.JoinWithin)), c.flushBatches(maxBatchAge)); err != nil && ctx.Err() == nil {
				c.cfg.Logger.Error("logs could not be given to the journal", "error", err)
			}
		case now := <-silence.C:
			c.checkSilentSenders(now)
			c.saveLayouts() // of senders that are not acknowledged
			c.saveOwners()
		case <-forget.C:
			c.eachSender(func(s *logs.Sender) { s.Forget() })
		}
	}
}

// flushBatches gives every batch to the journal that is older than age.
func (c *Collector) flushBatches(age time.Duration) error {
	var errs []error
	now := time.Now().UnixNano()
	for _, workers := range [][]*worker{c.blockingWorkers, c.droppingWorkers} {
		for _, d := range workers {
			if !d.mu.TryLock() { // somebody is at work there, and will see to it
				if age > 0 {
					continue
				}
				d.mu.Lock()
			}
			errs = append(errs, d.flushAndUnlock(now-int64(age)))
		}
	}
	return errors.Join(errs...)
}

// recordPanic counts an event on which a part panicked, and says so at most once a minute.
func (c *Collector) recordPanic(part string, from *logs.Sender, e *event.Event, err error) {
	now := time.Now()
	from.Malformed(part+" panicked", []byte(e.Text(event.EventOriginal)), now)
	var p *task.Panic
	if last := c.lastPanicLog.Load(); errors.As(err, &p) && now.UnixNano()-last > int64(time.Minute) && c.lastPanicLog.CompareAndSwap(last, now.UnixNano()) {
		c.cfg.Logger.Error(part+" panicked on a log: this is a bug, please report it", "sender", from.Name, "panic", p.Value, "stack", string(p.Stack))
	}
}

// silencesMax is how many silent senders of an input are told at once; the last of them stands for the others.
const silencesMax = 16

// checkSilentSenders forgets senders that have gone silent, and reports them.
func (c *Collector) checkSilentSenders(now time.Time) {
	for _, in := range c.list() {
		missed := in.forgetSilent(now)
		if more := len(missed) - silencesMax; more > 0 {
			missed = missed[:silencesMax]
			missed[silencesMax-1].Others = more
		}
		for _, s := range missed {
			if c.cfg.Silent != nil {
				c.cfg.Silent(s)
			}
		}
	}
}

// countLine counts a line of a sender.
func (c *Collector) countLine(from *logs.Sender, size int, now int64) {
	if from.Took(size, now); from.Back() {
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

// Senders tells how many senders the fullest input has, and how often one was counted among the others.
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

// Multiline tells how many records wait for further lines, and how many could not.
func (c *Collector) Multiline() (waiting int64, unjoined uint64) { return c.memory.Held() }
