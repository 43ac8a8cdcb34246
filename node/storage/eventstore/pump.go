package eventstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/eventstore/wal"
)

// Intervals and delays of the pump.
const (
	// DefaultHold is how long an engine must have held a batch before the batch counts as being on disk.
	DefaultHold = 15 * time.Second
	// groupInterval is the period within which delivered batches form one group. A group counts as durable as a whole,
	// so the journal position is written only once for all of its batches.
	groupInterval    = 5 * time.Second
	livenessInterval = time.Second // how often to check for the exit of an idle engine
	minRetryDelay    = 100 * time.Millisecond
	maxRetryDelay    = 5 * time.Second
)

// maxLookupRange is the largest range of sequence numbers in one call of Engine.Has.
const maxLookupRange = 1 << 16

// Engine is the storage engine as the pump uses it.
type Engine interface {
	// Insert writes a batch. After an error the engine may hold all, some or none of it.
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	// Has returns, in order, the sequence numbers from first to last that the engine holds, including those just
	// inserted.
	Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error)
	// Generation identifies the engine's process. While it stays the same, no accepted event has been lost. It is 0 if
	// no process is running.
	Generation(c event.Class) uint64
}

// Losses records lost events. After a restart, and with a second copy, it may be told of the same events again.
type Losses interface {
	// RecordMissed is told of n unreadable events that arrived since a time, and have sequence numbers below next.
	RecordMissed(c event.Class, since time.Time, next, n uint64)
	// RecordRefused is told of an event that the engine will never accept.
	RecordRefused(e *event.Event)
}

// Config configures a Pump.
type Config struct {
	Journal   *wal.Journal
	Engine    Engine
	IsRefused func(error) bool // reports whether the engine will never accept the batch; nil = all errors are retried
	Hold      time.Duration    // 0 = DefaultHold
	Logger    *slog.Logger

	// CountFound is set for an engine that may accept events and then lose them unnoticed. It returns how many of the
	// events from first to last a search finds. None is older than since. If they are fewer than want, it changes the
	// engine's Generation.
	CountFound func(ctx context.Context, c event.Class, first, last, want uint64, since time.Time) (uint64, error)

	// Losses, if set, learns of the events that the journal has accepted and that will never be stored.
	Losses Losses

	// Mirror is an optional engine that holds a second copy of the events. It reads the journal at its own pace, so
	// neither copy waits for the other. A copy that is new or too far behind skips its backlog in the journal, and is
	// filled from the other copy instead.
	Mirror Engine
	// BeforeSkip is called before a copy skips its backlog. copyIndex is 0 for Engine and 1 for Mirror. BeforeSkip is
	// required if Mirror is set.
	BeforeSkip func(copyIndex int, c event.Class) error
	// Shared means that an engine may already hold events that this pump did not send to it, for example because the
	// engine was the Mirror earlier. The pump then asks the engine about every event in the backlog before sending it.
	Shared bool
}

// Pump delivers events from the journal, the write-ahead log, to the storage engine of the event store. Each class of
// events (traffic, logs and alerts) has its own feeder for each engine.
type Pump struct {
	cfg     Config
	primary []*feeder // feeders of Config.Engine, by class
	all     []*feeder // also includes those of Config.Mirror
}

// New returns a Pump. From then on the journal retains the events that the store does not have yet.
func New(cfg Config) (*Pump, error) {
	if cfg.Hold == 0 {
		cfg.Hold = DefaultHold
	}
	if cfg.IsRefused == nil {
		cfg.IsRefused = func(error) bool { return false }
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	p := &Pump{cfg: cfg}
	for class, name := range classNames() {
		primary, err := p.addFeeder(cfg.Engine, event.Class(class), "store-"+name)
		if err != nil {
			return nil, errors.Join(err, p.Close())
		}
		p.primary = append(p.primary, primary)
		if cfg.Mirror == nil {
			continue
		}
		mirror, err := p.addFeeder(cfg.Mirror, event.Class(class), "mirror-"+name)
		if err != nil {
			return nil, errors.Join(err, p.Close())
		}
		primary.peer = mirror
		mirror.peer = primary
		mirror.copyIndex = 1
	}
	// A new copy skips to the other copy's position and takes over its event counts. Do that now, before a caller can
	// read the counts.
	for _, f := range p.all {
		if !f.mustSkip() {
			continue
		}
		if err := f.skip(); err != nil {
			return nil, errors.Join(err, p.Close())
		}
	}
	return p, nil
}

func (p *Pump) addFeeder(engine Engine, c event.Class, readerName string) (*feeder, error) {
	f := &feeder{Config: p.cfg, class: c, name: classNames()[c]}
	f.Engine = engine
	// PinsEvents makes the journal retain events until this reader has acknowledged them.
	r, err := p.cfg.Journal.Reader(wal.ReaderConfig{Name: readerName, Class: &c, PinsEvents: true, OnMissed: f.reportMissed})
	if err != nil {
		return nil, err
	}
	f.reader = r
	// Events below InFlightLimit may have been sent to the engine before the last shutdown.
	f.uncertainBefore = r.InFlightLimit()
	if p.cfg.Shared {
		f.uncertainBefore = max(f.uncertainBefore, p.cfg.Journal.Next())
	}
	// Start the count at the number of events of this class that are already settled, which means durable in the
	// engine. TotalsBefore counts, by class, the events before a position in the journal.
	f.delivered.Store(r.SettledAt().TotalsBefore[c])
	f.catchUpTo.Store(catchUpUnset)
	p.all = append(p.all, f)
	return f, nil
}

// classNames returns the names of the classes as shown to operators.
func classNames() [3]string {
	return [3]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
}

// Run delivers events to the store until ctx ends. It may be called again after a panic.
func (p *Pump) Run(ctx context.Context) error {
	task.Each(ctx, p.all, func(ctx context.Context, f *feeder) { f.run(ctx) })
	return nil
}

// Close persists the delivery positions.
func (p *Pump) Close() error {
	var err error
	for _, f := range p.all {
		err = errors.Join(err, f.reader.Close())
	}
	return err
}

// feeder delivers the events of one class to one engine, a batch at a time. A batch that the engine has accepted is
// unsettled at first. It is settled once the same engine process has run for Config.Hold after that. It then counts as
// durable, and the journal may drop it.
type feeder struct {
	Config
	class  event.Class
	name   string
	reader *wal.Reader

	generation      uint64 // the Engine.Generation of the process that holds the unsettled batches
	unsettled       []batchGroup
	uncertainBefore uint64    // the engine may already have events before this number, so it is asked first
	presentInEngine []uint64  // the events that the engine has within lookedUpRange
	lookedUpRange   [2]uint64 // first and last sequence number of the latest lookup
	missingBatch    event.Batch
	resends         int // of the oldest unsettled events, because a search did not find them all

	peer      *feeder // feeder of the other copy; nil if there is only one
	copyIndex int
	delivered atomic.Uint64 // number of events that count as delivered, as reported by Progress
	// catchUpTo is the value that delivered must reach for this copy to count as caught up. The first delivery after a
	// start or a fault sets it to the peer's count.
	catchUpTo atomic.Uint64

	mu  sync.Mutex
	err error // why delivery is stalled; nil if it is not
}

// catchUpUnset is the value of feeder.catchUpTo from a start or a fault until the next delivery.
const catchUpUnset = math.MaxUint64

// batchGroup is a sequence of delivered batches that are settled together.
type batchGroup struct {
	began           time.Time // when the first batch was delivered
	last            time.Time // when the last batch was delivered
	end             wal.Position
	stored, refused uint64 // numbers of events
	span            eventSpan
}

// errEngineExited means that the engine process that accepted the unsettled batches is gone.
var errEngineExited = errors.New("the engine has ended")

// ErrEngineStarting means that the engine has not yet come up since the node started. It is no fault.
var ErrEngineStarting = errors.New("the engine is starting")

// engineStartGrace is how long the first start of the engine may take before it counts as a fault.
const engineStartGrace = time.Minute

func (f *feeder) run(ctx context.Context) {
	var b event.Batch
	// after a panic, the unsettled batches are delivered again
	f.generation = 0
	f.unsettled = nil
	startingUntil := time.Now().Add(engineStartGrace)
	for ctx.Err() == nil {
		if generation := f.Engine.Generation(f.class); generation != f.generation || generation == 0 {
			f.restart(generation)
			if generation == 0 {
				reason := errEngineExited
				if time.Now().Before(startingUntil) {
					reason = ErrEngineStarting
				}
				f.setError(reason)
				task.Sleep(ctx, minRetryDelay)
				continue
			}
			startingUntil = time.Time{}
			f.setError(nil)
		}
		err := f.settle(ctx)
		// If this copy is new or too far behind the other, skip its backlog.
		if err == nil && f.mustSkip() {
			err = f.skip()
		}
		if err != nil {
			f.setError(err)
			task.Sleep(ctx, maxRetryDelay)
			continue
		}
		at, err := f.readBatch(ctx, &b)
		if err != nil {
			if !errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
				f.setError(err)
				task.Sleep(ctx, maxRetryDelay)
			}
			continue
		}
		stored, refused, err := f.deliver(ctx, &b)
		if err != nil {
			// Rewind, so that the batch is read again if the next iteration does not skip after all.
			if errors.Is(err, errSkip) {
				f.restart(f.generation)
			}
			continue // The next iteration handles the cause: a skip, the end of ctx, or an exit of the engine.
		}
		f.setError(nil)
		f.trackUnsettled(&b, at, stored, refused)
		f.noteDelivery(at) // updates delivered and catchUpTo
	}
}

// reportMissed leaves the matter to the other copy if that has already passed the events.
func (f *feeder) reportMissed(from wal.Position, next, n uint64) {
	if f.Losses == nil || f.peer != nil && f.peer.reader.SettledAt().Next >= next {
		return
	}
	since := time.Unix(0, from.Arrival)
	if from.Arrival == 0 {
		since = wal.FindEarliestArrival(from.Next)
	}
	f.Losses.RecordMissed(f.class, since, next, n)
}

// restart rewinds to the last settled position. The engine may or may not have the events sent after it.
func (f *feeder) restart(generation uint64) {
	if len(f.unsettled) > 0 {
		f.Logger.Warn("the store's engine has exited: checking what it still has and resending the rest",
			"class", f.name)
	}
	f.generation = generation
	f.unsettled = nil
	f.markUncertain(f.reader.InFlightLimit())
	f.reader.Rewind()
}

// markUncertain records that the engine may already have events before next.
func (f *feeder) markUncertain(next uint64) {
	f.uncertainBefore = max(f.uncertainBefore, next)
	f.presentInEngine = nil
	// An empty range forces a new lookup.
	f.lookedUpRange = [2]uint64{1, 0}
}

// readBatch reads the next batch. While batches are unsettled it times out periodically, because they may have become
// durable or been lost.
func (f *feeder) readBatch(ctx context.Context, b *event.Batch) (wal.Position, error) {
	if len(f.unsettled) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, livenessInterval)
		defer cancel()
	}
	return f.reader.Next(ctx, b)
}

// trackUnsettled remembers a batch that the engine has accepted, until it is durable.
func (f *feeder) trackUnsettled(b *event.Batch, at wal.Position, stored, refused uint64) {
	now := time.Now()
	if n := len(f.unsettled); n == 0 || now.Sub(f.unsettled[n-1].began) >= groupInterval {
		f.unsettled = append(f.unsettled, batchGroup{began: now})
	}
	group := &f.unsettled[len(f.unsettled)-1]
	group.last = now
	group.end = at
	group.stored = group.stored + stored
	group.refused = group.refused + refused
	if f.CountFound != nil {
		group.span.add(b)
	}
}

// settle acknowledges to the journal the batches that the engine has held for long enough. It checks the generation
// after reading the clock, which proves that the engine ran for the whole time.
func (f *feeder) settle(ctx context.Context) error {
	now := time.Now()
	for len(f.unsettled) > 0 && now.Sub(f.unsettled[0].last) >= f.Hold && f.Engine.Generation(f.class) == f.generation {
		group := f.unsettled[0]
		if f.CountFound != nil {
			if err := f.confirmFound(ctx, &group); err != nil {
				return err
			}
		}
		if err := f.reader.Acknowledge(group.end, group.stored, group.refused); err != nil {
			return err
		}
		f.unsettled = f.unsettled[1:]
	}
	return nil
}

// deliver retries a batch until the engine has all of it. It gives up when ctx ends or the engine exits.
func (f *feeder) deliver(ctx context.Context, b *event.Batch) (stored, refused uint64, err error) {
	var e event.Event
	b.Event(b.Len()-1, &e)
	last := e.Sequence
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for {
		if f.Engine.Generation(f.class) != f.generation {
			return 0, 0, errEngineExited
		}
		// Before sending, record durably that these events may reach the engine, so that they are not inserted twice
		// after a crash.
		if err = f.reader.MarkInFlight(last + 1); err == nil {
			refused, err = f.insertMissing(ctx, b)
		}
		if err == nil {
			return uint64(b.Len()) - refused, refused, nil
		}
		if ctx.Err() != nil {
			return 0, 0, ctx.Err()
		}
		f.markUncertain(last + 1)
		f.setError(err)
		if f.mustSkip() {
			return 0, 0, errSkip
		}
		if !retry.Wait(ctx) {
			return 0, 0, ctx.Err()
		}
	}
}

// insertMissing inserts the events of b that the engine does not have.
func (f *feeder) insertMissing(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	b, err = f.missingEvents(ctx, b)
	if err != nil || b.Len() == 0 {
		return 0, err
	}
	return f.insertOrBisect(ctx, b)
}

// insertOrBisect inserts a batch. A permanently refused batch is bisected until the offending events are found.
func (f *feeder) insertOrBisect(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	err = f.Engine.Insert(ctx, f.class, b)
	if err == nil || !f.IsRefused(err) {
		return 0, err
	}
	var e event.Event
	if b.Len() == 1 {
		f.Logger.Warn("the store refuses an event", "class", f.name, "error", err)
		if f.Losses != nil {
			b.Event(0, &e)
			f.Losses.RecordRefused(&e)
		}
		return 1, nil
	}
	var halves [2]event.Batch
	for i := range b.Len() {
		b.Event(i, &e)
		half := 2 * i / b.Len() // 0 for the first half of the events, and 1 for the second
		halves[half].Add(&e)
	}
	for i := range halves {
		n, err := f.insertOrBisect(ctx, &halves[i])
		if err != nil {
			return 0, err
		}
		refused += n
	}
	return refused, nil
}

// missingEvents returns the events of b that the engine does not have. It returns b itself if the engine cannot have
// any of them.
func (f *feeder) missingEvents(ctx context.Context, b *event.Batch) (*event.Batch, error) {
	var e event.Event
	b.Event(0, &e)
	if e.Sequence >= f.uncertainBefore {
		return b, nil
	}
	f.missingBatch.Reset()
	for i := range b.Len() {
		b.Event(i, &e)
		if e.Sequence < f.lookedUpRange[0] || e.Sequence > f.lookedUpRange[1] {
			last := e.Sequence + maxLookupRange - 1
			held, err := f.Engine.Has(ctx, f.class, e.Sequence, last)
			if err != nil {
				return nil, fmt.Errorf("ask the store what it has: %w", err)
			}
			f.presentInEngine = held
			f.lookedUpRange = [2]uint64{e.Sequence, last}
		}
		for len(f.presentInEngine) > 0 && f.presentInEngine[0] < e.Sequence {
			f.presentInEngine = f.presentInEngine[1:]
		}
		if len(f.presentInEngine) == 0 || f.presentInEngine[0] != e.Sequence {
			f.missingBatch.Add(&e)
		}
	}
	return &f.missingBatch, nil
}

// setError records why delivery is stalled, or nil if it is not.
func (f *feeder) setError(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	// Log only the first error of a stall. An exit of the engine is logged by restart instead, if batches were
	// unsettled.
	if err != nil && f.err == nil && !errors.Is(err, errEngineExited) && !errors.Is(err, ErrEngineStarting) {
		f.Logger.Warn("events wait for the store", "class", f.name, "error", err)
	}
	if err != nil {
		f.catchUpTo.Store(catchUpUnset)
	}
	f.err = err
}
