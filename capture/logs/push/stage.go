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

// logCost is the memory that a staged log counts for beside its bytes. It also bounds how many empty logs a request brings.
const logCost = 512

// staged is what a request has brought so far: events or lines, never both.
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

// stageEvent stages fields, without those that only the node may write.
func (re *request) stageEvent(fill func(*event.Event) error) error {
	e := &re.staged.scratch
	e.Reset(re.from.Kind, time.Time{})
	e.Class = event.ClassLog
	if err := fill(e); err != nil {
		return err
	}
	stripReservedFields(e, re.from.Kind)
	before := re.staged.events.Size()
	re.staged.events.Add(e)
	re.accepted++
	return re.reservation.reserveMemory(logCost + re.staged.events.Size() - before)
}

// checkBackpressure returns logs.ErrFull while the store is behind.
func (re *request) checkBackpressure() error { return re.s.in.Open(logs.Refuse).Commit(re.Context()) }

// store hands all staged logs to the node. Once it has begun it waits for the store instead of refusing: the sender would send the first part again.
func (re *request) store() error {
	if err := re.checkBackpressure(); err != nil {
		return err
	}
	if err := re.Context().Err(); err != nil { // the sender has given up already
		return err
	}
	current := &storeAttempt{from: re.from.Name, sum: re.body.sum.Sum64(), size: re.body.size, disconnectErr: re.Context().Err}
	if isRetry, err := re.s.retries.begin(current); isRetry || err != nil {
		return err
	}
	err := re.writeAndCommit()
	re.s.retries.end(current, err == nil)
	return err
}

func (re *request) writeAndCommit() error {
	out := re.s.in.Open(logs.Wait)
	for _, line := range re.staged.lines {
		if err := out.Line(re.from, line); err != nil {
			return err
		}
	}
	var view event.Event
	for i := range re.staged.events.Len() {
		re.staged.events.Event(i, &view)
		if err := out.Event(re.from, func(e *event.Event) error { *e = *view.Clone(); return nil }); err != nil {
			return err
		}
	}
	for range re.truncated {
		re.from.Cut()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(re.Context()), readTimeout) // the outcome matters also when the sender has left
	defer cancel()
	return out.Commit(ctx)
}

// How many requests whose senders left before the answer are remembered, and how long.
const (
	retryEntriesMax = 1024
	retryEntryTTL   = time.Hour
)

var digestSeed = maphash.MakeSeed()

// storeAttempt is a request that is being stored, or was stored without its sender hearing of it.
type storeAttempt struct {
	from          string
	sum           uint64
	size          int64
	disconnectErr func() error // not nil when the sender has hung up
	storedAt      time.Time
}

// retryFilter keeps a sender that timed out from doubling its logs. Equal requests that were answered are not touched: equal logs are ordinary.
type retryFilter struct {
	mu   sync.Mutex
	list []*storeAttempt
}

// begin tells whether a is the repetition of a stored request. If not, and without an error, end must follow.
func (f *retryFilter) begin(a *storeAttempt) (isRetry bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = slices.DeleteFunc(f.list, func(o *storeAttempt) bool { return !o.storedAt.IsZero() && time.Since(o.storedAt) > retryEntryTTL })
	for i, o := range f.list {
		switch {
		case o.sum != a.sum || o.size != a.size || o.from != a.from:
		case !o.storedAt.IsZero():
			f.list = slices.Delete(f.list, i, i+1)
			return true, nil
		case o.disconnectErr() != nil: // its outcome is still open
			return false, logs.ErrFull
		}
	}
	if len(f.list) >= retryEntriesMax {
		f.list = slices.Delete(f.list, 0, 1)
	}
	f.list = append(f.list, a)
	return false, nil
}

func (f *retryFilter) end(a *storeAttempt, stored bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stored && a.disconnectErr() != nil {
		a.storedAt, a.disconnectErr = time.Now(), nil
		return
	}
	f.list = slices.DeleteFunc(f.list, func(o *storeAttempt) bool { return o == a })
}
