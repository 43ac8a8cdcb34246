package backlog

import (
	"context"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

const (
	// bytesMax is the total size of a record class's closed runs at which writers start to wait. A closed run is a
	// completed group of journal batches, which stays in the Raft state until it is archived. The limit is more than
	// three full runs.
	bytesMax = 52 << 20
	// waitMax is the longest delay of one proposal.
	waitMax = time.Second
	// stalledAfter is how long one run may remain the oldest before archiving counts as stalled and writers stop
	// waiting.
	stalledAfter = 10 * time.Second
)

// Limiter delays Raft proposals to one site's journal while archiving falls behind, so that the Raft state stays small.
// Each class of records is limited separately. A Limiter is safe for concurrent use.
type Limiter struct {
	journal  *ledger.Handle
	bytesMax uint64

	mu     sync.Mutex
	oldest map[wire.Class]oldestRun
}

// oldestRun is the closed run that should be archived next, and the time since when it has been the oldest.
type oldestRun struct {
	number uint64
	since  time.Time
}

// NewLimiter returns a Limiter for the journal's table.
func NewLimiter(journal *ledger.Handle) *Limiter {
	return &Limiter{journal: journal, bytesMax: bytesMax, oldest: map[wire.Class]oldestRun{}}
}

// Wait blocks until records of the class may be proposed or ctx ends, but for at most one second.
func (l *Limiter) Wait(ctx context.Context, class wire.Class) {
	if !l.shouldWait(class) {
		return
	}
	timeout := time.NewTimer(waitMax)
	defer timeout.Stop()
	for changed := l.journal.Watch(); l.shouldWait(class); changed = l.journal.Watch() {
		select {
		case <-changed:
		case <-timeout.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// shouldWait reports whether the class's closed runs have reached the size limit while archiving still makes progress.
func (l *Limiter) shouldWait(class wire.Class) bool {
	run, bytes, err := l.closedRuns(class)
	// run is the oldest closed run, if there is one. An error is ignored, because the proposal will report it too.
	if err != nil || run == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	oldest, seen := l.oldest[class]
	if run.Number > oldest.number {
		oldest = oldestRun{run.Number, now}
		// The first run seen may have been waiting since before this Limiter existed, so count from its last entry.
		if closed := time.Unix(0, run.Newest); !seen && closed.Before(now) {
			oldest.since = closed
		}
		l.oldest[class] = oldest
	}
	return bytes >= l.bytesMax && now.Sub(oldest.since) < stalledAfter
}
