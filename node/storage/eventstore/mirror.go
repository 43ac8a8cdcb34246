package eventstore

import (
	"context"
	"errors"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// errSkip aborts the delivery of a batch that the feeder is about to skip.
var errSkip = errors.New("the copy is too far behind the other")

// Progress is the delivery progress of one copy for one class of events.
//
// The Pump delivers events from the journal, a write-ahead log, to one or two storage engines. Each engine receives
// every event, and is called a copy. A feeder delivers one class to one copy, and its peer delivers the same class to
// the other copy.
//
// An event is settled once it is on the copy's disks. In a wal.Position, TotalsBefore[class] counts the events of that
// class before the position.
type Progress struct {
	Settled   wal.Position // everything before it is on the copy's disks
	Delivered uint64       // events of the class that the copy has accepted; some may be only in its memory
	Behind    bool         // the other copy has events that this one has yet to get from the journal
}

// Progress returns the progress of a copy. Copy 0 is Config.Engine, and copy 1 is Config.Mirror.
func (p *Pump) Progress(copyIndex int, c event.Class) Progress {
	f := p.primary[c]
	if copyIndex > 0 {
		f = f.peer
	}
	progress := Progress{Settled: f.reader.SettledAt(), Delivered: f.delivered.Load()}
	if f.peer != nil {
		// A healthy copy may briefly trail the other, so it counts as behind only if it lacks events that the other has
		// settled. After a start or a fault, it also counts as behind until it reaches catchUpTo. That is the number of
		// events that the other copy had when delivery resumed. Until delivery resumes, catchUpTo is the largest
		// uint64, so the goal is the other copy's current count.
		goal := min(f.catchUpTo.Load(), f.peer.delivered.Load())
		settledByPeer := f.peer.reader.SettledAt().TotalsBefore[c]
		progress.Behind = progress.Delivered < max(goal, settledByPeer)
	}
	return progress
}

// InsertInto inserts a batch into an engine as the pump does, omitting events that the engine permanently refuses.
func (p *Pump) InsertInto(ctx context.Context, engine Engine, c event.Class, b *event.Batch) error {
	f := &feeder{Config: p.cfg, class: c, name: p.primary[c].name}
	f.Engine = engine
	_, err := f.insertOrBisect(ctx, b)
	return err
}

// mostAdvanced returns the feeder of the copy that has more of the class on disk.
func (f *feeder) mostAdvanced() *feeder {
	if f.peer != nil && f.peer.reader.SettledAt().TotalsBefore[f.class] > f.reader.SettledAt().TotalsBefore[f.class] {
		return f.peer
	}
	return f
}

// stallError returns this feeder's error if no copy accepts events. It returns nil while either copy does.
func (f *feeder) stallError() error {
	if f.peer != nil && f.peer.currentError() == nil {
		return nil
	}
	return f.currentError()
}

func (f *feeder) currentError() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.err
}

// noteDelivery records that the engine has accepted everything before a position.
func (f *feeder) noteDelivery(at wal.Position) {
	f.delivered.Store(max(f.delivered.Load(), at.TotalsBefore[f.class]))
	// The first delivery after a start or a fault sets the goal for catching up: the peer's current count.
	if f.peer != nil && f.catchUpTo.Load() == catchUpUnset {
		f.catchUpTo.Store(f.peer.delivered.Load())
	}
}

// mustSkip reports whether the feeder should skip its backlog in the journal, so that its copy is filled from the other
// copy instead. That requires the other copy to have the events, and one of these conditions: this copy is new, the
// journal has dropped events that this copy needs, or the backlog threatens to fill the journal and block new events.
func (f *feeder) mustSkip() bool {
	if f.peer == nil {
		return false
	}
	peerSettled := f.peer.reader.SettledAt()
	delivered := f.delivered.Load()
	// Missed counts the events that the journal had lost before a feeder could read them.
	missedMoreThanPeer := f.reader.SettledAt().Missed > peerSettled.Missed
	if peerSettled.TotalsBefore[f.class] >= delivered && missedMoreThanPeer {
		return true // the other copy has events that the journal could not deliver to this one
	}
	// The other copy has settled nothing that this copy lacks, so there is nothing to fill in from it.
	if peerSettled.TotalsBefore[f.class] <= delivered {
		return false
	}
	// InFlightLimit is the sequence number below which events may have been sent, so 0 means that this copy is new.
	// Overrun means that the journal has dropped events that this copy has not settled.
	if f.reader.InFlightLimit() == 0 || f.reader.Overrun() {
		return true
	}
	journal := f.Journal.Stats()
	// Also skip if the journal is failing, or if undelivered events take up more than half of it.
	return journal.Err != nil || 2*journal.PinnedBytes > journal.BytesMax
}

// skip jumps to the position that the other copy has settled, and adopts its counts.
func (f *feeder) skip() error {
	// Call BeforeSkip first, so that the copy is marked as possibly incomplete before it misses any event.
	if err := f.BeforeSkip(f.copyIndex, f.class); err != nil {
		return err
	}
	at := f.peer.reader.SettledAt()
	f.unsettled = nil
	// InFlightLimit is the sequence number below which events may have been sent to this copy. Mark those events as
	// uncertain, so that the feeder looks them up in the engine before it sends any of them again.
	f.markUncertain(f.reader.InFlightLimit())
	f.delivered.Store(at.TotalsBefore[f.class])
	f.Logger.Info("a copy skips its backlog in the journal, and will be filled from the other copy", "class", f.name,
		"copy", f.copyIndex+1)
	return f.reader.SkipTo(at)
}
