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
	// HoldDefault is how long an engine must have had a batch for it to be on disk.
	HoldDefault = 15 * time.Second
	stretchAge  = 5 * time.Second // batches are let go together, and the position is written as seldom
	look        = time.Second     // for the death of an engine that gets nothing now
	retryFirst  = 100 * time.Millisecond
	retryMost   = 5 * time.Second
)

// askMost is how many numbers the engine is asked about at once.
const askMost = 1 << 16

// Engine is what the pump needs of the store.
type Engine interface {
	// Insert gives a batch to the engine. After an error it may have taken all of it, some or none.
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	// Has returns which events from first to last the engine holds, in order, also those it took a moment ago.
	Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error)
	// Life numbers the engine's process: while it stays the same, nothing it took was lost. 0 means that none runs.
	Life(c event.Class) uint64
}

// Config is what a Pump needs.
type Config struct {
	Journal *wal.Journal
	Engine  Engine
	Refused func(error) bool // the engine will never take that batch, whoever asks; nil = it takes everything in the end
	Hold    time.Duration    // 0 = HoldDefault
	Logger  *slog.Logger

	// Mirror is an optional second copy. It reads the journal at its own pace, so neither copy waits for the other.
	Mirror Engine
	// Skipping is called before one of two copies skips events that the other has. It is required with a Mirror.
	Skipping func(copyIndex int, c event.Class) error
	// Shared says that an engine may have got events by another way, such as having been the Mirror before. It is then asked about all of the backlog.
	Shared bool
}

// Pump brings events to the store.
type Pump struct {
	cfg   Config
	lanes []*lane // of Config.Engine, by class
	all   []*lane // with those of Config.Mirror
}

// New prepares a pump. From here on the journal keeps what the store has not got.
func New(cfg Config) (*Pump, error) {
	if cfg.Hold == 0 {
		cfg.Hold = HoldDefault
	}
	if cfg.Refused == nil {
		cfg.Refused = func(error) bool { return false }
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	p := &Pump{cfg: cfg}
	for class, name := range classNames() {
		first, err := p.addLane(cfg.Engine, event.Class(class), "store-"+name)
		if err != nil {
			return nil, errors.Join(err, p.Close())
		}
		p.lanes = append(p.lanes, first)
		if cfg.Mirror == nil {
			continue
		}
		second, err := p.addLane(cfg.Mirror, event.Class(class), "mirror-"+name)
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

func (p *Pump) addLane(engine Engine, c event.Class, reader string) (*lane, error) {
	r, err := p.cfg.Journal.Reader(wal.ReaderConfig{Name: reader, Class: &c, Holds: true})
	if err != nil {
		return nil, err
	}
	l := &lane{Config: p.cfg, class: c, name: classNames()[c], from: r, doubt: r.Reached()}
	l.Engine = engine
	if p.cfg.Shared {
		l.doubt = max(l.doubt, p.cfg.Journal.Next())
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
		err = errors.Join(err, l.from.Close())
	}
	return err
}

// lane brings the events of one class to their engine, one batch after the other.
type lane struct {
	Config
	class event.Class
	name  string
	from  *wal.Reader

	life    uint64 // of the engine that has what is under way
	way     []stretch
	doubt   uint64    // the engine may have events before this number: it is asked
	held    []uint64  // what it has …
	asked   [2]uint64 // … from the first number to the second
	missing event.Batch

	peer      *lane // of the other copy; nil if there is one copy
	copyIndex int
	delivered atomic.Uint64 // see Progress
	catchUpTo atomic.Uint64 // what the peer had delivered when this lane's last fault ended

	mu    sync.Mutex
	fault error // why nothing moves; nil when it does
}

// noGoalYet is the value of lane.catchUpTo from a start or a fault until the next delivery.
const noGoalYet = math.MaxUint64

// stretch is some batches that went one after the other.
type stretch struct {
	began         time.Time
	last          time.Time
	end           wal.Position
	kept, refused uint64
}

// errDied means that the engine is another than the one that took what is under way.
var errDied = errors.New("the engine has ended")

func (l *lane) run(ctx context.Context) {
	var b event.Batch
	l.life, l.way = 0, nil // should it have panicked before, then what was under way is brought again
	for ctx.Err() == nil {
		if life := l.Engine.Life(l.class); life != l.life || life == 0 {
			l.restart(life)
			if life == 0 {
				l.tell(errDied)
				task.Sleep(ctx, retryFirst)
				continue
			}
			l.tell(nil)
		}
		err := l.settle()
		if err == nil && l.mustSkip() {
			err = l.skip()
		}
		if err != nil {
			l.tell(err)
			task.Sleep(ctx, retryMost)
			continue
		}
		at, err := l.next(ctx, &b)
		if err != nil {
			if !errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
				l.tell(err)
				task.Sleep(ctx, retryMost)
			}
			continue
		}
		kept, refused, err := l.bring(ctx, &b)
		if err != nil {
			if errors.Is(err, errSkip) { // if the skip does not happen after all, the batch must be read again
				l.restart(l.life)
			}
			continue // ctx has ended, or the engine has: then all that is under way is brought again
		}
		l.tell(nil)
		l.add(at, kept, refused)
		l.noteDelivery(at)
	}
}

// restart begins again where everything is safe. What went to the engine since is in doubt.
func (l *lane) restart(life uint64) {
	if len(l.way) > 0 {
		l.Logger.Warn("the store's engine has ended: it is asked what it still has, and gets the rest again", "class", l.name)
	}
	l.life, l.way = life, nil
	l.unsure(l.from.Reached())
	l.from.Rewind()
}

// unsure says that the engine may have events before next.
func (l *lane) unsure(next uint64) {
	l.doubt, l.held, l.asked = max(l.doubt, next), nil, [2]uint64{1, 0}
}

// next reads a batch. It looks up now and then while something is under way, since that can become safe, or lost.
func (l *lane) next(ctx context.Context, b *event.Batch) (wal.Position, error) {
	if len(l.way) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, look)
		defer cancel()
	}
	return l.from.Next(ctx, b)
}

// add remembers what the engine has taken, until it is safe there.
func (l *lane) add(at wal.Position, kept, refused uint64) {
	now := time.Now()
	if n := len(l.way); n == 0 || now.Sub(l.way[n-1].began) >= stretchAge {
		l.way = append(l.way, stretch{began: now})
	}
	s := &l.way[len(l.way)-1]
	s.last, s.end, s.kept, s.refused = now, at, s.kept+kept, s.refused+refused
}

// settle lets go what the engine has had for long enough. That it lived all the time was looked at just now, after the clock was read.
func (l *lane) settle() error {
	now := time.Now()
	for len(l.way) > 0 && now.Sub(l.way[0].last) >= l.Hold && l.Engine.Life(l.class) == l.life {
		s := l.way[0]
		if err := l.from.Settle(s.end, s.kept, s.refused); err != nil {
			return err
		}
		l.way = l.way[1:]
	}
	return nil
}

// bring gives a batch to the engine, again and again until it has all of it. It gives up when ctx ends, and when the engine does.
func (l *lane) bring(ctx context.Context, b *event.Batch) (kept, refused uint64, err error) {
	var e event.Event
	b.Event(b.Len()-1, &e)
	last := e.Sequence
	retry := task.Backoff{First: retryFirst, Max: retryMost}
	for {
		if l.Engine.Life(l.class) != l.life {
			return 0, 0, errDied
		}
		if err = l.from.Reach(last + 1); err == nil {
			refused, err = l.insert(ctx, b)
		}
		if err == nil {
			return uint64(b.Len()) - refused, refused, nil
		}
		if ctx.Err() != nil {
			return 0, 0, ctx.Err()
		}
		l.unsure(last + 1)
		l.tell(err)
		if l.mustSkip() {
			return 0, 0, errSkip
		}
		if !retry.Wait(ctx) {
			return 0, 0, ctx.Err()
		}
	}
}

// insert gives the engine what it lacks of a batch.
func (l *lane) insert(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	if b, err = l.lacking(ctx, b); err != nil || b.Len() == 0 {
		return 0, err
	}
	return l.offer(ctx, b)
}

// offer inserts a batch. One that is refused for good is halved until the event is found that is to blame.
func (l *lane) offer(ctx context.Context, b *event.Batch) (refused uint64, err error) {
	err = l.Engine.Insert(ctx, l.class, b)
	if err == nil || !l.Refused(err) {
		return 0, err
	}
	if b.Len() == 1 {
		l.Logger.Warn("the store refuses an event", "class", l.name, "error", err)
		return 1, nil
	}
	var e event.Event
	var halves [2]event.Batch
	for i := range b.Len() {
		b.Event(i, &e)
		halves[2*i/b.Len()].Add(&e)
	}
	for i := range halves {
		n, err := l.offer(ctx, &halves[i])
		if err != nil {
			return 0, err
		}
		refused += n
	}
	return refused, nil
}

// lacking returns the events of b that the engine does not have: b itself when there is no doubt.
func (l *lane) lacking(ctx context.Context, b *event.Batch) (*event.Batch, error) {
	var e event.Event
	b.Event(0, &e)
	if e.Sequence >= l.doubt {
		return b, nil
	}
	l.missing.Reset()
	for i := range b.Len() {
		b.Event(i, &e)
		if e.Sequence < l.asked[0] || e.Sequence > l.asked[1] {
			last := e.Sequence + askMost - 1
			held, err := l.Engine.Has(ctx, l.class, e.Sequence, last)
			if err != nil {
				return nil, fmt.Errorf("ask the store what it has: %w", err)
			}
			l.held, l.asked = held, [2]uint64{e.Sequence, last}
		}
		for len(l.held) > 0 && l.held[0] < e.Sequence {
			l.held = l.held[1:]
		}
		if len(l.held) == 0 || l.held[0] != e.Sequence {
			l.missing.Add(&e)
		}
	}
	return &l.missing, nil
}

// tell keeps why nothing moves, for who asks.
func (l *lane) tell(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil && l.fault == nil && !errors.Is(err, errDied) { // that is told where something was under way
		l.Logger.Warn("events wait for the store", "class", l.name, "error", err)
	}
	if err != nil {
		l.catchUpTo.Store(noGoalYet)
	}
	l.fault = err
}
