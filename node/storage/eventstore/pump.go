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

// Times of the pump.
const (
	// DefaultHold is how long an engine must have had a batch for it to be on disk.
	DefaultHold      = 15 * time.Second
	groupInterval    = 5 * time.Second // batches are let go together, and the position is written as seldom
	livenessInterval = time.Second     // for the death of an engine that gets nothing now
	minRetryDelay    = 100 * time.Millisecond
	maxRetryDelay    = 5 * time.Second
)

// maxLookupRange is how many numbers the engine is asked about at once.
const maxLookupRange = 1 << 16

// Engine is what the pump needs of the store.
type Engine interface {
	// Insert gives a batch to the engine. After an error it may have taken all of it, some or none.
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	// Has returns which events from first to last the engine holds, in order, also those it took a moment ago.
	Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error)
	// Generation numbers the engine's process: while it stays the same, nothing it took was lost. 0 means that none runs.
	Generation(c event.Class) uint64
}

// Config is what a Pump needs.
type Config struct {
	Journal   *wal.Journal
	Engine    Engine
	IsRefused func(error) bool // the engine will never take that batch, whoever asks; nil = it takes everything in the end
	Hold      time.Duration    // 0 = DefaultHold
	Logger    *slog.Logger

	// Mirror is an optional second copy. It reads the journal at its own pace, so neither copy waits for the other.
	Mirror Engine
	// Skipping is called before one of two copies skips events that the other has. It is required with a Mirror.
	Skipping func(copyIndex int, c event.Class) error
	// Shared says that an engine may have got events by another way, such as having been the Mirror before. It is then asked about all of the backlog.
	Shared bool
}

// Pump brings events to the store.
type Pump struct {
	cfg     Config
	primary []*feeder // of Config.Engine, by class
	all     []*feeder // with those of Config.Mirror
}

// New prepares a pump. From here on the journal keeps what the store has not got.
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
		first, err := p.addFeeder(cfg.Engine, event.Class(class), "store-"+name)
		if err != nil {
			return nil, errors.Join(err, p.Close())
		}
		p.primary = append(p.primary, first)
		if cfg.Mirror == nil {
			continue
		}
		second, err := p.addFeeder(cfg.Mirror, event.Class(class), "mirror-"+name)
		if err != nil {
			return nil, errors.Join(err, p.Close())
		}
		first.peer, second.peer, second.copyIndex = second, first, 1
	}
	// A new copy takes over the counts of the other before anybody reads them.
	for _, l := range p.all {
		if !l.mustSkip() {
			continue
		}
		if err := l.skip(); err != nil {
			return nil, errors.Join(err, p.Close())
		}
	}
	return p, nil
}

func (p *Pump) addFeeder(engine Engine, c event.Class, reader string) (*feeder, error) {
	r, err := p.cfg.Journal.Reader(wal.ReaderConfig{Name: reader, Class: &c, Holds: true})
	if err != nil {
		return nil, err
	}
	l := &feeder{Config: p.cfg, class: c, name: classNames()[c], reader: r, uncertainBefore: r.Reached()}
	l.Engine = engine
	if p.cfg.Shared {
		l.uncertainBefore = max(l.uncertainBefore, p.cfg.Journal.Next())
	}
	l.delivered.Store(r.SettledAt().Before[c])
	l.catchUpTo.Store(noGoalYet)
	p.all = append(p.all, l)
	return l, nil
}

// classNames are what operators call the classes.
func classNames() [3]string {
	return [3]string{event.ClassTraffic: "events", event.ClassLog: "logs", event.ClassAlert: "alerts"}
}

// Run brings events to the store until ctx ends. It may be called again after a panic.
func (p *Pump) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := task.Group{Stop: cancel}
	for _, l := range p.all {
		all.Go(func() { l.run(ctx) })
	}
	all.Wait()
	return nil
}

// Close writes down how far the store is.
func (p *Pump) Close() error {
	var err error
	for _, l := range p.all {
		err = errors.Join(err, l.reader.Close())
	}
	return err
}

// feeder brings the events of one class to their engine, one batch after the other.
type feeder struct {
	Config
	class  event.Class
	name   string
	reader *wal.Reader

	generation      uint64 // of the engine that has what is under way
	unsettled       []batchGroup
	uncertainBefore uint64    // the engine may have events before this number: it is asked
	present         []uint64  // what it has …
	lookedUp        [2]uint64 // … from the first number to the second
	missing         event.Batch

	peer      *feeder // of the other copy; nil if there is one copy
	copyIndex int
	delivered atomic.Uint64 // see Progress
	catchUpTo atomic.Uint64 // what the peer had delivered when this lane's last fault ended

	mu  sync.Mutex
	err error // why nothing moves; nil when it does
}

// noGoalYet is the value of lane.catchUpTo from a start or a fault until the next delivery.
const noGoalYet = math.MaxUint64

// batchGroup is some batches that went one after the other.
type batchGroup struct {
	began           time.Time
	last            time.Time
	end             wal.Position
	stored, refused uint64
}

// errEngineExited means that the engine is another than the one that took what is under way.
var errEngineExited = errors.New("the engine has ended")

func (f *feeder) run(ctx context.Context) {
	var b event.Batch
	f.generation, f.unsettled = 0, nil // should it have panicked before, then what was under way is brought again
	for ctx.Err() == nil {
		if generation := f.Engine.Generation(f.class); generation != f.generation || generation == 0 {
			f.restart(generation)
			if generation == 0 {
				f.setError(errEngineExited)
				task.Sleep(ctx, minRetryDelay)
				continue
			}
			f.setError(nil)
		}
		err := f.settle()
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
			if errors.Is(err, errSkip) { // if the skip does not happen after all, the batch must be read again
				f.restart(f.generation)
			}
			continue // ctx has ended, or the engine has: then all that is under way is brought again
		}
		f.setError(nil)
		f.trackUnsettled(at, stored, refused)
		f.noteDelivery(at)
	}
}

// restart begins again where everything is safe. What went to the engine since is in doubt.
func (f *feeder) restart(generation uint64) {
	if len(f.unsettled) > 0 {
		f.Logger.Warn("the store's engine has ended: it is asked what it still has, and gets the rest again", "class", f.name)
	}
	f.generation, f.unsettled = generation, nil
	f.markUncertain(f.reader.Reached())
	f.reader.Rewind()
}

// markUncertain says that the engine may have events before next.
func (f *feeder) markUncertain(next uint64) {
	f.uncertainBefore, f.present, f.lookedUp = max(f.uncertainBefore, next), nil, [2]uint64{1, 0}
}

// readBatch reads a batch. It looks up now and then while something is under way, since that can become safe, or lost.
func (f *feeder) readBatch(ctx context.Context, b *event.Batch) (wal.Position, error) {
	if len(f.unsettled) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, livenessInterval)
		defer cancel()
	}
	return f.reader.Next(ctx, b)
}

// trackUnsettled remembers what the engine has taken, until it is safe there.
func (f *feeder) trackUnsettled(at wal.Position, stored, refused uint64) {
	now := time.Now()
	if n := len(f.unsettled); n == 0 || now.Sub(f.unsettled[n-1].began) >= groupInterval {
		f.unsettled = append(f.unsettled, batchGroup{began: now})
	}
	s := &f.unsettled[len(f.unsettled)-1]
	s.last, s.end, s.stored, s.refused = now, at, s.stored+stored, s.refused+refused
}

// settle lets go what the engine has had for long enough. That it lived all the time was looked at just now, after the clock was read.
func (f *feeder) settle() error {
	now := time.Now()
	for len(f.unsettled) > 0 && now.Sub(f.unsettled[0].last) >= f.Hold && f.Engine.Generation(f.class) == f.generation {
		s := f.unsettled[0]
		if err := f.reader.Settle(s.end, s.stored, s.refused); err != nil {
			return err
		}
		f.unsettled = f.unsettled[1:]
	}
	return nil
}

// deliver gives a batch to the engine, again and again until it has all of it. It gives up when ctx ends, and when the engine does.
func (f *feeder) deliver(ctx context.Context, b *event.Batch) (stored, refused uint64, err error) {
	var e event.Event
	b.Event(b.Len()-1, &e)
	last := e.Sequence
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for {
		if f.Engine.Generation(f.class) != f.generation {
			return 0, 0, errEngineExited
		}
		if err = f.reader.Reach(last + 1); err == nil {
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

// insertMissing gives the engine what it lacks of a batch.
func (f *feeder) insertMissing(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	if b, err = f.missingEvents(ctx, b); err != nil || b.Len() == 0 {
		return 0, err
	}
	return f.offer(ctx, b)
}

// offer inserts a batch. One that is refused for good is halved until the event is found that is to blame.
func (f *feeder) offer(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	err = f.Engine.Insert(ctx, f.class, b)
	if err == nil || !f.IsRefused(err) {
		return 0, err
	}
	if b.Len() == 1 {
		f.Logger.Warn("the store refuses an event", "class", f.name, "error", err)
		return 1, nil
	}
	var e event.Event
	var halves [2]event.Batch
	for i := range b.Len() {
		b.Event(i, &e)
		halves[2*i/b.Len()].Add(&e)
	}
	for i := range halves {
		n, err := f.offer(ctx, &halves[i])
		if err != nil {
			return 0, err
		}
		refused += n
	}
	return refused, nil
}

// missingEvents returns the events of b that the engine does not have: b itself when there is no doubt.
func (f *feeder) missingEvents(ctx context.Context, b *event.Batch) (*event.Batch, error) {
	var e event.Event
	b.Event(0, &e)
	if e.Sequence >= f.uncertainBefore {
		return b, nil
	}
	f.missing.Reset()
	for i := range b.Len() {
		b.Event(i, &e)
		if e.Sequence < f.lookedUp[0] || e.Sequence > f.lookedUp[1] {
			last := e.Sequence + maxLookupRange - 1
			held, err := f.Engine.Has(ctx, f.class, e.Sequence, last)
			if err != nil {
				return nil, fmt.Errorf("ask the store what it has: %w", err)
			}
			f.present, f.lookedUp = held, [2]uint64{e.Sequence, last}
		}
		for len(f.present) > 0 && f.present[0] < e.Sequence {
			f.present = f.present[1:]
		}
		if len(f.present) == 0 || f.present[0] != e.Sequence {
			f.missing.Add(&e)
		}
	}
	return &f.missing, nil
}

// setError keeps why nothing moves, for who asks.
func (f *feeder) setError(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err != nil && f.err == nil && !errors.Is(err, errEngineExited) { // that is told where something was under way
		f.Logger.Warn("events wait for the store", "class", f.name, "error", err)
	}
	if err != nil {
		f.catchUpTo.Store(noGoalYet)
	}
	f.err = err
}
