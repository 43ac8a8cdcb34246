package daily

import (
	"cmp"
	"context"
	"slices"

	"fengsui/internal/ctxsync"
	"fengsui/node/siem/records"
)

// unsavedAlerts holds the alerts that follow the stored days, so that the leader's job and all views read them once.
type unsavedAlerts struct {
	mu   ctxsync.Mutex
	from records.Position
	read alertRun
}

// alertRun is a range of the ledger's alerts. Its lists are only appended to, so copies may share them.
type alertRun struct {
	records.Portion
	chunks [][]countedAlert
}

// alertsPerChunk keeps a run from copying its alerts as it grows.
const alertsPerChunk = 1024

func (r *alertRun) eachAlert(yield func(*countedAlert) bool) {
	for _, chunk := range r.chunks {
		for i := range chunk {
			if !yield(&chunk[i]) {
				return
			}
		}
	}
}

// extend reads further alerts, up to a limit.
func (r *alertRun) extend(ctx context.Context, ledger Ledger, backward bool, limit int) error {
	portion, err := ledger.ReadPortion(ctx, r.Next, backward, limit, func(a Alert) {
		if len(r.chunks) == 0 || len(r.chunks[len(r.chunks)-1]) == alertsPerChunk {
			r.chunks = append(r.chunks, make([]countedAlert, 0, min(len(r.chunks), 1)*alertsPerChunk))
		}
		last := &r.chunks[len(r.chunks)-1]
		*last = append(*last, newCountedAlert(&a))
	})
	r.Next = portion.Next
	r.IsLast = portion.IsLast
	r.Received = cmp.Or(portion.Received, r.Received)
	r.Gaps = append(r.Gaps, portion.Gaps...)
	return err
}

// readFrom returns up to limit alerts from a position on.
func (u *unsavedAlerts) readFrom(ctx context.Context, ledger Ledger, from records.Position, limit int) (alertRun, error) {
	if err := u.mu.Lock(ctx); err != nil {
		return alertRun{}, err
	}
	defer u.mu.Unlock()
	if u.from != from {
		u.from = from
		u.read = alertRun{Portion: records.Portion{Next: from}}
	}
	var err error
	u.read.IsLast = false
	if held := from.CountUntil(u.read.Next); held < uint64(limit) {
		err = u.read.extend(ctx, ledger, false /* backward */, limit-int(held))
	}
	run := u.read
	run.chunks = slices.Clone(run.chunks)
	run.Gaps = slices.Clone(run.Gaps)
	return run, err
}

// release forgets the alerts, unless they are fewer than keepBelow.
func (u *unsavedAlerts) release(ctx context.Context, keepBelow uint64) {
	if u.mu.Lock(ctx) != nil {
		return
	}
	defer u.mu.Unlock()
	if u.from.CountUntil(u.read.Next) >= keepBelow {
		u.from = records.Position{}
		u.read = alertRun{}
	}
}
