package alertindex

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/clockguard"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/storage/victorialogs"
)

const (
	batchAlerts = 2000
	// overlapAlerts is how many alerts before the store's newest one are checked again after a restart of the storage
	// engine. The engine may have lost alerts that it accepted in the seconds before it exited.
	overlapAlerts    = 20_000
	livenessInterval = time.Second // how often to check for the exit of an idle engine
	retryDelay       = 2 * time.Second
	// batchDelay is how long new alerts wait to be batched. Without it, every node would insert each alert as soon as
	// it is committed, which would compete with the upload of that alert to the parent.
	batchDelay = 200 * time.Millisecond
	// catchUpTimeout is how long IsUpToDate waits for the mirror to catch up.
	catchUpTimeout     = 500 * time.Millisecond
	enginePollInterval = 20 * time.Millisecond
)

// Store is the destination of alerts. Generation changes whenever its storage engine restarts, and is 0 while no engine
// runs.
type Store interface {
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	Query(ctx context.Context, c event.Class, q victorialogs.Query, show func(victorialogs.Row) error) error
	Flush(ctx context.Context, c event.Class) error
	Generation(c event.Class) uint64
	Retention(c event.Class) time.Duration
}

// Mirror copies alerts from the ledger to the event store.
type Mirror struct {
	// Clock decides which alerts are too old for the store. Set it before Run.
	Clock *clockguard.Guard

	follower *alertfeed.Follower // all alerts before its checkpoint are in the store
	store    Store
	node     string // this node's name as "site/node"; only the store's rows with this name are considered
	log      *slog.Logger

	rechecksRequested atomic.Uint64 // calls of Recheck
	rechecksDone      atomic.Uint64 // how many of those rechecks have completed

	generation atomic.Uint64 // the engine generation to which the checkpoint applies
	lastError  string        // the last error that was logged
}

// New returns a mirror of the ledger in the store of a node.
func New(from *alertfeed.Follower, to Store, node string, log *slog.Logger) *Mirror {
	return &Mirror{follower: from, store: to, node: node, log: log}
}

// Run copies until ctx ends.
func (m *Mirror) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		generation := m.store.Generation(event.ClassAlert)
		if generation == 0 {
			task.Sleep(ctx, livenessInterval)
			continue
		}
		if err := m.follow(ctx, generation); err != nil && ctx.Err() == nil {
			if text := err.Error(); text != m.lastError {
				m.lastError = text
				m.log.Warn("alerts wait for the event store; the ledger has them", "error", err)
			}
			task.Sleep(ctx, retryDelay)
		}
	}
	return nil
}

// follow copies alerts until the engine's generation changes or a recheck is requested.
func (m *Mirror) follow(ctx context.Context, generation uint64) error {
	rechecks := m.rechecksRequested.Load()
	from, storedUpTo, err := m.findStart(ctx)
	if err != nil {
		return err
	}
	// A recheck starts at the beginning of both journals.
	if rechecks != m.rechecksDone.Load() {
		from = records.Start()
	}
	m.follower.SetCheckpoint(from)
	m.generation.Store(generation)
	var b, missing event.Batch
	for m.store.Generation(event.ClassAlert) == generation && m.rechecksRequested.Load() == rechecks &&
		ctx.Err() == nil {
		portion, err := m.readEvents(ctx, from, &b)
		if err != nil {
			return err
		}
		send := &b
		// The store may already have some of these alerts, so send only the missing ones.
		if from.CountUntil(storedUpTo) > 0 {
			if err := m.findMissing(ctx, &b, &missing); err != nil {
				return err
			}
			send = &missing
		}
		if send.Len() > 0 {
			if err := m.store.Insert(ctx, event.ClassAlert, send); err != nil {
				return err
			}
		}
		from = portion.Next
		m.follower.SetCheckpoint(from)
		if portion.IsLast {
			m.rechecksDone.Store(rechecks)
			if !m.awaitAlerts(ctx) {
				b, missing = event.Batch{}, event.Batch{} // an idle mirror holds no buffers
			}
		}
	}
	return nil
}

// readEvents fills b with the next alerts. An event's sequence number is the alert's number in the ledger.
//
// The store would date an alert today if it is older than the retention. So those that arrived that long ago are left
// out, and those that were only detected that long ago get the time of their arrival.
func (m *Mirror) readEvents(ctx context.Context, from records.Position, b *event.Batch) (records.Portion, error) {
	b.Reset()
	oldest := m.findOldestAccepted()
	var e event.Event
	return m.follower.Read(ctx, records.Span{From: from, Since: oldest, Limit: batchAlerts}, func(a *alertfeed.Alert) {
		a.FillEvent(&e)
		e.Sequence = a.Number
		if e.Ingest < oldest.UnixNano() {
			e.Ingest = a.Received.UnixNano()
		}
		b.Add(&e)
	})
}

// findOldestAccepted returns the time from which the store keeps an alert under its own date.
func (m *Mirror) findOldestAccepted() time.Time {
	// The store refuses the last day of its retention, and reads the clock a little later.
	const margin = 24*time.Hour + time.Minute
	now := timeutil.Earlier(time.Now(), m.Clock.Now())
	return now.Add(margin - m.store.Retention(event.ClassAlert))
}

// Recheck compares every alert of the ledger with the store, and returns once the missing alerts are inserted. Call it
// when the store may have lost alerts.
func (m *Mirror) Recheck(ctx context.Context) error {
	wanted := m.rechecksRequested.Add(1)
	for m.rechecksDone.Load() < wanted {
		if !task.Sleep(ctx, batchDelay) {
			return context.Cause(ctx)
		}
	}
	return nil
}

// awaitAlerts waits until it is time to read again, and reports whether there are new alerts.
func (m *Mirror) awaitAlerts(ctx context.Context) bool {
	untilLivenessCheck, cancel := context.WithTimeout(ctx, livenessInterval)
	defer cancel()
	if !m.follower.AwaitAlerts(untilLivenessCheck) {
		return false
	}
	m.follower.Gather(ctx, batchDelay)
	return true
}

// findStart returns the position from which to copy, and the position up to which the store may already have alerts. If
// the store is ahead, the ledger is another one or is being rebuilt. In that case copying starts at the beginning, and
// every alert is checked until the ledger has caught up.
func (m *Mirror) findStart(ctx context.Context) (from, storedUpTo records.Position, err error) {
	if err := m.store.Flush(ctx, event.ClassAlert); err != nil {
		return from, storedUpTo, err
	}
	end, err := m.follower.EndPosition()
	if err != nil {
		return from, storedUpTo, err
	}
	from = records.Start()
	storedUpTo = records.Start()
	q := victorialogs.Query{
		// Ask for the highest sequence number stored for this node, in a column named m. Grouping by event.kind gives
		// one row for each journal. A sequence number encodes both the journal and the position in it.
		Query: fmt.Sprintf("{event.dataset=%q,%s=%q} | stats by (event.kind) max(event.sequence) m",
			alertcodec.KindAlert, event.Node, m.node),
	}
	err = m.store.Query(ctx, event.ClassAlert, q, func(r victorialogs.Row) error {
		n, err := strconv.ParseUint(r.Get("m"), 10, 64)
		storedUpTo.AdvancePast(n)
		return err
	})
	for i := range from {
		storeIsAhead := storedUpTo[i] > end[i]
		if !storeIsAhead && storedUpTo[i] > overlapAlerts {
			from[i] = storedUpTo[i] - overlapAlerts
		}
	}
	return from, storedUpTo, err
}

// findMissing fills missing with the alerts of b that the store lacks.
func (m *Mirror) findMissing(ctx context.Context, b, missing *event.Batch) error {
	missing.Reset()
	var e event.Event
	ids := make([]string, 0, b.Len())
	var first, last time.Time
	for i := range b.Len() {
		b.Event(i, &e)
		ids = append(ids, e.Text(event.EventID))
		first = timeutil.Earlier(first, e.When())
		last = timeutil.Later(last, e.When())
	}
	// Most alerts are stored under their own time, so the whole store is searched only for the others.
	inStore := map[string]bool{}
	if err := m.findStored(ctx, ids, first, last.Add(time.Nanosecond), inStore); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return inStore[id] })
	if err := m.findStored(ctx, others, time.Time{}, time.Time{}, inStore); err != nil {
		return err
	}
	for i := range b.Len() {
		b.Event(i, &e)
		if !inStore[ids[i]] {
			missing.Add(&e)
		}
	}
	return nil
}

// findStored adds to found those of the IDs that the store has between start and end. Zero times are no bounds.
func (m *Mirror) findStored(ctx context.Context, ids []string, start, end time.Time, found map[string]bool) error {
	if len(ids) == 0 {
		return nil
	}
	q := victorialogs.Query{
		Query: fmt.Sprintf("{event.dataset=%q,%s=%q} event.id:in(%s) | fields event.id", alertcodec.KindAlert,
			event.Node, m.node, strings.Join(ids, ",")),
		Start: start,
		End:   end,
	}
	return m.store.Query(ctx, event.ClassAlert, q, func(r victorialogs.Row) error {
		found[r.Get("event.id")] = true
		return nil
	})
}

// IsUpToDate reports whether every alert that the ledger had at the time of the call is searchable in the store. It
// waits briefly for the mirror to catch up.
func (m *Mirror) IsUpToDate(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	// After the engine has started, the mirror first has to ask it what it holds.
	for !m.followsRunningEngine() {
		if !task.Sleep(ctx, enginePollInterval) {
			return false
		}
	}
	return m.follower.AwaitCaughtUp(ctx) && m.followsRunningEngine() && m.store.Flush(ctx, event.ClassAlert) == nil
}

func (m *Mirror) followsRunningEngine() bool {
	generation := m.generation.Load()
	return generation != 0 && generation == m.store.Generation(event.ClassAlert)
}
