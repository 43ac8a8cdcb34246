package eventstore

import (
	"context"
	"errors"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// errSkip ends the delivery of a batch that the lane is about to skip.
var errSkip = errors.New("the copy is too far behind the other")

// Progress is how far one copy has got with one class.
type Progress struct {
	Settled   wal.Position // everything before it is on the copy's disks
	Delivered uint64       // how many events of the class it has taken; some may be in its memory only
	Behind    bool         // the other copy has events that this one has yet to get from the journal
}

// Progress returns how far a copy is. Copy 0 is Config.Engine, and 1 is Config.Mirror.
func (p *Pump) Progress(copyIndex int, c event.Class) Progress {
	l := p.lanes[c]
	if copyIndex > 0 {
		l = l.peer
	}
	progress := Progress{Settled: l.from.SettledAt(), Delivered: l.delivered.Load()}
	if l.peer != nil {
		// A copy that works normally may trail the other by a moment, but not after a fault.
		goal := min(l.catchUpTo.Load(), l.peer.delivered.Load())
		progress.Behind = progress.Delivered < max(goal, l.peer.from.SettledAt().Before[c])
	}
	return progress
}

// Offer inserts a batch into an engine as the pump does: events that the engine refuses for good are left out.
func (p *Pump) Offer(ctx context.Context, engine Engine, c event.Class, b *event.Batch) error {
	l := &lane{Config: p.cfg, class: c, name: p.lanes[c].name}
	l.Engine = engine
	_, err := l.offer(ctx, b)
	return err
}

// leader returns the lane of the copy that has most of a class on its disks.
func (l *lane) leader() *lane {
	if l.peer != nil && l.peer.from.SettledAt().Before[l.class] > l.from.SettledAt().Before[l.class] {
		return l.peer
	}
	return l
}

// stall says why no copy takes events. It returns nil while one does.
func (l *lane) stall() error {
	if l.peer != nil && l.peer.currentFault() == nil {
		return nil
	}
	return l.currentFault()
}

func (l *lane) currentFault() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fault
}

// noteDelivery records that the engine has taken everything before a position.
func (l *lane) noteDelivery(at wal.Position) {
	l.delivered.Store(max(l.delivered.Load(), at.Before[l.class]))
	if l.peer != nil && l.catchUpTo.Load() == noGoalYet {
		l.catchUpTo.Store(l.peer.delivered.Load())
	}
}

// mustSkip reports whether the lane should leave its backlog to be filled from the other copy. It does so when it is new, when the journal has dropped its
// backlog, and before that backlog fills the journal and holds up new events.
func (l *lane) mustSkip() bool {
	if l.peer == nil {
		return false
	}
	other, delivered := l.peer.from.SettledAt(), l.delivered.Load()
	if other.Before[l.class] >= delivered && l.from.SettledAt().Missed > other.Missed {
		return true // the other copy has events that the journal could not give to this one
	}
	if other.Before[l.class] <= delivered {
		return false
	}
	if l.from.Reached() == 0 || l.from.Overrun() {
		return true
	}
	journal := l.Journal.Stats()
	return journal.Fault != nil || 2*journal.Held > journal.BytesMax
}

// skip continues where the other copy has settled, and takes over its counts.
func (l *lane) skip() error {
	if err := l.Skipping(l.copyIndex, l.class); err != nil {
		return err
	}
	at := l.peer.from.SettledAt()
	l.way = nil
	l.unsure(l.from.Reached())
	l.delivered.Store(at.Before[l.class])
	l.Logger.Info("a copy skips its backlog in the journal, and will be filled from the other copy", "class", l.name, "copy", l.copyIndex+1)
	return l.from.SkipTo(at)
}
