package alertfeed

import (
	"context"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/siem/records"
)

// maxGathered is the backlog from which a follower stops waiting for more. It is a fraction of the window, so that the
// followers read the same batches at about the same time.
const maxGathered = 2000

// Follower is one reader of a Feed.
type Follower struct {
	name  string
	isDue func() bool
	feed  *Feed
	hurry chan struct{} // somebody waits for the follower to catch up

	mu         sync.Mutex
	checkpoint records.Position
	advanced   chan struct{} // closed when the checkpoint is set; nil if nobody waits
	// awaited is an earlier end of the ledger that the checkpoint has not reached yet, since awaitedAt.
	awaited   records.Position
	awaitedAt time.Time
}

// Lag says how far a follower is behind the ledger.
type Lag struct {
	Follower string
	Alerts   uint64
	Waited   time.Duration // by the oldest of them, at least
}

// Read calls visit for each alert of a span. It does not move the checkpoint.
func (f *Follower) Read(ctx context.Context, span records.Span, visit func(*Alert)) (records.Portion, error) {
	return f.feed.read(ctx, span, visit)
}

// EndPosition returns the position after the newest alert.
func (f *Follower) EndPosition() (records.Position, error) { return f.feed.reader.EndPosition() }

// Checkpoint returns the position before which the follower has dealt with every alert.
func (f *Follower) Checkpoint() records.Position {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.checkpoint
}

// SetCheckpoint records that the follower has dealt with every alert before a position, and with no later one.
func (f *Follower) SetCheckpoint(p records.Position) {
	end, _ := f.EndPosition() // without it, nothing counts as awaited
	f.mu.Lock()
	defer f.mu.Unlock()
	f.checkpoint = p
	f.updateAwaited(end)
	if f.advanced != nil {
		close(f.advanced)
		f.advanced = nil
	}
}

// updateAwaited starts a new wait if the last one is over. The caller holds mu.
func (f *Follower) updateAwaited(end records.Position) {
	if f.checkpoint.CountUntil(f.awaited) == 0 {
		f.awaited = end
		f.awaitedAt = time.Now()
	}
}

func (f *Follower) measureLag(end records.Position) (_ Lag, isDue bool) {
	isDue = f.isDue != nil && f.isDue()
	f.mu.Lock()
	defer f.mu.Unlock()
	lag := Lag{Follower: f.name, Alerts: f.checkpoint.CountUntil(end)}
	if !isDue || lag.Alerts == 0 {
		f.awaited = records.Position{}
		return lag, isDue
	}
	f.updateAwaited(end)
	lag.Waited = time.Since(f.awaitedAt)
	return lag, true
}

// CountUnread returns the number of alerts after the checkpoint. It is 0 if the ledger cannot be read, which the next
// read reports.
func (f *Follower) CountUnread() uint64 {
	end, _ := f.EndPosition()
	return f.Checkpoint().CountUntil(end)
}

// AwaitAlerts waits until there are alerts after the checkpoint, and reports false if ctx ends first.
func (f *Follower) AwaitAlerts(ctx context.Context) bool {
	for {
		changed := f.feed.reader.Watch()
		if f.CountUnread() > 0 {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// Gather lets alerts accumulate for a time, because they are cheaper in bulk. It returns early if many are waiting, or
// if somebody awaits the follower.
func (f *Follower) Gather(ctx context.Context, delay time.Duration) {
	// Looking at every commit would cost more than the wait saves.
	const minCheckInterval = 20 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	for {
		changed := f.feed.reader.Watch()
		if f.CountUnread() >= maxGathered {
			return
		}
		if !awaitUnlessHurried(ctx, f, time.After(minCheckInterval)) || !awaitUnlessHurried(ctx, f, changed) {
			return
		}
	}
}

func awaitUnlessHurried[T any](ctx context.Context, f *Follower, awaited <-chan T) bool {
	select {
	case <-awaited:
		return true
	case <-f.hurry:
	case <-ctx.Done():
	}
	return false
}

// AwaitCaughtUp waits until the follower has dealt with every alert that the ledger has now. It reports false if ctx
// ends first.
func (f *Follower) AwaitCaughtUp(ctx context.Context) bool {
	end, err := f.EndPosition()
	for err == nil {
		advanced := f.watchCheckpoint()
		if f.Checkpoint().CountUntil(end) == 0 {
			return true
		}
		task.Signal(f.hurry)
		select {
		case <-advanced:
		case <-ctx.Done():
			return false
		}
	}
	return false
}

func (f *Follower) watchCheckpoint() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.advanced == nil {
		f.advanced = make(chan struct{})
	}
	return f.advanced
}
