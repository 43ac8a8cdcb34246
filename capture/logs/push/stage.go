package push

import (
	"bytes"
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// logCost is the memory charged for each staged log in addition to its bytes. A staged log has been read from a
// request, and is held in memory until the whole request is stored. The charge also limits the number of empty logs in
// a request.
const logCost = 512

// staged holds the logs read from a request so far: events or lines, never both.
type staged struct {
	events  event.Batch
	lines   [][]byte
	scratch event.Event
}

// stageLine stages a line of text.
func (re *request) stageLine(line []byte) error {
	if err := re.reservation.reserveMemory(logCost + len(line)); err != nil {
		return err
	}
	re.staged.lines = append(re.staged.lines, bytes.Clone(line))
	re.accepted++
	return nil
}

// stageEvent stages the event that fill builds, without the fields that only the node may set.
func (re *request) stageEvent(fill func(*event.Event) error) error {
	e := &re.staged.scratch
	e.Reset(re.sender.Kind, time.Time{})
	e.Class = event.ClassLog
	if err := fill(e); err != nil {
		return err
	}
	stripReservedFields(e, re.sender.Kind)
	before := re.staged.events.Size()
	re.staged.events.Add(e)
	re.accepted++
	return re.reservation.reserveMemory(logCost + re.staged.events.Size() - before)
}

// checkBackpressure returns logs.ErrFull while the event store is backlogged. It finds out by committing an empty batch
// in the mode logs.Refuse, which fails instead of waiting.
func (re *request) checkBackpressure() error {
	return re.server.intake.Open(logs.Refuse).Commit(re.Context())
}

// store writes all staged logs to the node's log intake. It refuses the request only before writing the first log.
// After that it waits for the event store, because a refused sender would resend the logs that were already written.
func (re *request) store() error {
	if err := re.checkBackpressure(); err != nil {
		return err
	}
	if err := re.Context().Err(); err != nil { // the sender has already disconnected
		return err
	}
	current := &storeAttempt{
		from:          re.sender.Name,
		bodyHash:      re.body.contentHash.Sum64(),
		size:          re.body.size,
		disconnectErr: re.Context().Err,
	}
	if isRetry, err := re.server.retries.begin(current); isRetry || err != nil {
		return err
	}
	err := re.writeAndCommit()
	re.server.retries.end(current, err == nil)
	return err
}

func (re *request) writeAndCommit() error {
	out := re.server.intake.Open(logs.Wait)
	for _, line := range re.staged.lines {
		if err := out.Line(re.sender, line); err != nil {
			return err
		}
	}
	var stagedEvent event.Event
	for i := range re.staged.events.Len() {
		re.staged.events.Event(i, &stagedEvent)
		if err := out.Event(re.sender, func(e *event.Event) error {
			*e = *stagedEvent.Clone()
			return nil
		}); err != nil {
			return err
		}
	}
	for range re.truncated {
		// Cut adds one to the sender's count of truncated lines. re.truncated is the number of such lines in this
		// request.
		re.sender.Cut()
	}
	// Commit even if the sender has disconnected, because retryFilter needs to know whether the logs were stored.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(re.Context()), readTimeout)
	defer cancel()
	return out.Commit(ctx)
}

// These limit how many stored but unacknowledged requests retryFilter remembers, and for how long.
const (
	retryEntriesMax = 1024
	retryEntryTTL   = time.Hour
)

var digestSeed = maphash.MakeSeed()

// storeAttempt is a request that is being stored, or that was stored but whose sender disconnected before the response.
type storeAttempt struct {
	from          string
	bodyHash      uint64
	size          int64
	disconnectErr func() error // returns an error once the sender has disconnected
	// storedAt is zero while the request is still being stored. Once it is set, disconnectErr is nil.
	storedAt time.Time
}

// retryFilter prevents duplicate logs when a sender times out and retries. It does not filter a repeat of a request
// whose response reached the sender, because identical logs are normal.
type retryFilter struct {
	mu       sync.Mutex
	attempts []*storeAttempt
}

// begin reports whether attempt is a retry of a request that was already stored. It returns logs.ErrFull if that
// request is still being stored, so that the sender tries again later. If begin returns false and no error, the caller
// must call end.
func (f *retryFilter) begin(attempt *storeAttempt) (isRetry bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.attempts = slices.DeleteFunc(f.attempts, func(earlier *storeAttempt) bool {
		return !earlier.storedAt.IsZero() && time.Since(earlier.storedAt) > retryEntryTTL
	})
	for i, earlier := range f.attempts {
		sameRequest := earlier.bodyHash == attempt.bodyHash && earlier.size == attempt.size &&
			earlier.from == attempt.from
		if !sameRequest {
			continue
		}
		if alreadyStored := !earlier.storedAt.IsZero(); alreadyStored {
			f.attempts = slices.Delete(f.attempts, i, i+1)
			return true, nil
		}
		// The earlier attempt is still being stored. The new one is a retry only if the sender has given up on it.
		if earlier.disconnectErr() != nil {
			return false, logs.ErrFull
		}
	}
	// Forget the oldest attempt if the list is full.
	if len(f.attempts) >= retryEntriesMax {
		f.attempts = slices.Delete(f.attempts, 0, 1)
	}
	f.attempts = append(f.attempts, attempt)
	return false, nil
}

// end finishes an attempt. It is remembered only if its logs were stored but its sender has disconnected, and may
// therefore retry.
func (f *retryFilter) end(attempt *storeAttempt, stored bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stored && attempt.disconnectErr() != nil {
		attempt.storedAt = time.Now()
		attempt.disconnectErr = nil
		return
	}
	f.attempts = slices.DeleteFunc(f.attempts, func(earlier *storeAttempt) bool { return earlier == attempt })
}
