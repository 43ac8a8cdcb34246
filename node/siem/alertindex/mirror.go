package alertindex

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/clockguard"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/storage/victorialogs"
)

const (
	batchAlerts = 1000
	// overlapAlerts is how many alerts before the store's newest one are checked again after a restart of the storage
	// engine. The engine may have lost alerts that it accepted in the seconds before it exited.
	overlapAlerts    = 20_000
	livenessInterval = time.Second // how often to check for the exit of an idle engine
	retryDelay       = 2 * time.Second
	// batchDelay is how long new alerts wait to be batched. Without it, every node would insert each alert as soon as
	// it is committed, which would compete with the upload of that alert to the parent.
	batchDelay = 200 * time.Millisecond
	// catchUpTimeout is how long IsUpToDate waits for the mirror to catch up.
	catchUpTimeout = 500 * time.Millisecond
)

// Ledger is the source of alerts: the site's replicated state. It keeps urgent alerts in one journal and all others in
// a second. A records.Position therefore holds two positions, one for each journal, and both start at 1.
type Ledger interface {
	// Numbered fills b with up to limit alerts, starting at from, and gives each a sequence number that encodes its
	// position. It leaves out those that arrived before oldest. end reports whether the end of the ledger was reached.
	Numbered(
		ctx context.Context, from records.Position, oldest time.Time, b *event.Batch, limit int,
	) (next records.Position, end bool, err error)
	EndPosition() (records.Position, error)
	Watch() <-chan struct{}
}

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

	ledger   Ledger
	store    Store
	node     string // this node's name as "site/node"; only the store's rows with this name are considered
	log      *slog.Logger
	flushNow chan struct{} // signalled by IsUpToDate to skip batchDelay

	rechecksRequested atomic.Uint64 // calls of Recheck
	rechecksDone      atomic.Uint64 // how many of those rechecks have completed

	mu         sync.Mutex
	position   records.Position // all alerts before this position are in the store
	generation uint64           // the engine generation to which position applies
	advanced   chan struct{}    // closed and replaced when position changes
	lastError  string           // the last error that was logged
}

// New returns a mirror of the ledger in the store of a node.
func New(from Ledger, to Store, node string, log *slog.Logger) *Mirror {
	return &Mirror{
		ledger:   from,
		store:    to,
		node:     node,
		log:      log,
		flushNow: make(chan struct{}, 1),
		advanced: make(chan struct{}),
	}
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
		from = records.Position{1, 1}
	}
	var b, missing event.Batch
	for m.store.Generation(event.ClassAlert) == generation && m.rechecksRequested.Load() == rechecks &&
		ctx.Err() == nil {
		ledgerChanged := m.ledger.Watch()
		next, atEnd, err := m.ledger.Numbered(ctx, from, m.findOldestAccepted(), &b, batchAlerts)
		if err != nil {
			return err
		}
		send := &b
		// The store may already have some of these alerts, so send only the missing ones.
		if from[0] < storedUpTo[0] || from[1] < storedUpTo[1] {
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
		from = next
		m.setPosition(from, generation)
		if atEnd {
			m.rechecksDone.Store(rechecks)
			m.wait(ctx, ledgerChanged)
		}
	}
	return nil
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

// wait blocks until it is time to read the ledger again.
func (m *Mirror) wait(ctx context.Context, changed <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-time.After(livenessInterval):
	case <-changed:
		select {
		case <-ctx.Done():
		case <-m.flushNow:
		case <-time.After(batchDelay):
		}
	}
}

func (m *Mirror) setPosition(at records.Position, generation uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.position != at || m.generation != generation {
		m.position = at
		m.generation = generation
		close(m.advanced)
		m.advanced = make(chan struct{})
	}
}

// findStart returns the position from which to copy, and the position up to which the store may already have alerts. If
// the store is ahead of the ledger, it was filled from another ledger. In that case copying starts at the beginning, so
// that every alert is checked.
func (m *Mirror) findStart(ctx context.Context) (from, storedUpTo records.Position, err error) {
	if err := m.store.Flush(ctx, event.ClassAlert); err != nil {
		return from, storedUpTo, err
	}
	end, err := m.ledger.EndPosition()
	if err != nil {
		return from, storedUpTo, err
	}
	from = records.Position{1, 1}
	storedUpTo = records.Position{1, 1}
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
		if storeIsAhead { // from[i] stays at the beginning of the journal
			storedUpTo[i] = end[i]
		} else if storedUpTo[i] > overlapAlerts {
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
	want, err := m.ledger.EndPosition()
	for err == nil {
		m.mu.Lock()
		at := m.position
		generation := m.generation
		advanced := m.advanced
		m.mu.Unlock()
		sameEngine := generation != 0 && generation == m.store.Generation(event.ClassAlert)
		caughtUp := at[0] >= want[0] && at[1] >= want[1]
		if sameEngine && caughtUp {
			return m.store.Flush(ctx, event.ClassAlert) == nil
		}
		task.Signal(m.flushNow)
		select {
		case <-ctx.Done():
			return false
		case <-advanced:
		}
	}
	return false
}
