package alertindex

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/clockguard"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/storage/victorialogs"
)

const (
	batchAlerts = 1000
	// backAlerts is how far before its newest alert a store may lack one: what it took in the seconds before it died.
	backAlerts = 20_000
	look       = time.Second // for the death of an engine that gets nothing now
	pauseAfter = 2 * time.Second
	// gather is how long new alerts wait for others. An insert for each commit would compete with the alert on its way up, on every node.
	gather = 200 * time.Millisecond
	// patience is how long Current waits for the mirror to catch up.
	patience = 500 * time.Millisecond
)

// Ledger is where alerts come from.
type Ledger interface {
	Numbered(ctx context.Context, from records.Place, b *event.Batch, most int) (next records.Place, end bool, err error)
	Place() (records.Place, error)
	Watch() <-chan struct{}
}

// Store is where they go.
type Store interface {
	Insert(ctx context.Context, c event.Class, b *event.Batch) error
	Query(ctx context.Context, c event.Class, q victorialogs.Query, show func(victorialogs.Row) error) error
	Flush(ctx context.Context, c event.Class) error
	Life(c event.Class) uint64
}

// Mirror copies alerts.
type Mirror struct {
	// Clock decides which alerts are too old for the store. Set it before Run.
	Clock *clockguard.Guard

	ledger Ledger
	store  Store
	node   string        // site/node whose rows are its own
	kept   time.Duration // older alerts are not sent: the store would not keep them
	log    *slog.Logger
	asked  chan struct{} // Current waits: do not gather

	rechecks atomic.Uint64 // calls of Recheck
	checked  atomic.Uint64 // how many of them have been served

	mu     sync.Mutex
	at     records.Place // everything before is in the store
	life   uint64        // of the engine that has it
	moved  chan struct{} // closed and replaced when at changes
	failed string        // what was complained of last
}

// New returns a mirror of the ledger in the store of a node.
func New(from Ledger, to Store, node string, kept time.Duration, log *slog.Logger) *Mirror {
	return &Mirror{ledger: from, store: to, node: node, kept: kept, log: log, asked: make(chan struct{}, 1), moved: make(chan struct{})}
}

// Run copies until ctx ends.
func (m *Mirror) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		life := m.store.Life(event.ClassAlert)
		if life == 0 {
			task.Sleep(ctx, look)
			continue
		}
		if err := m.follow(ctx, life); err != nil && ctx.Err() == nil {
			if text := err.Error(); text != m.failed {
				m.failed = text
				m.log.Warn("alerts wait for the event store; the ledger has them", "error", err)
			}
			task.Sleep(ctx, pauseAfter)
		}
	}
	return nil
}

// follow copies as long as one engine lives.
func (m *Mirror) follow(ctx context.Context, life uint64) error {
	rechecks := m.rechecks.Load()
	from, known, err := m.start(ctx)
	if err != nil {
		return err
	}
	if rechecks != m.checked.Load() {
		from = records.Place{1, 1}
	}
	var b, missing event.Batch
	for m.store.Life(event.ClassAlert) == life && m.rechecks.Load() == rechecks && ctx.Err() == nil {
		changed := m.ledger.Watch()
		next, end, err := m.ledger.Numbered(ctx, from, &b, batchAlerts)
		if err != nil {
			return err
		}
		send := &b
		if from[0] < known[0] || from[1] < known[1] {
			if err := m.lacks(ctx, &b, &missing); err != nil {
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
		m.reached(from, life)
		if end {
			m.checked.Store(rechecks)
			m.wait(ctx, changed)
		}
	}
	return nil
}

// Recheck compares every alert of the ledger with a store that may have lost some, and returns when the store has got those.
func (m *Mirror) Recheck(ctx context.Context) error {
	wanted := m.rechecks.Add(1)
	for m.checked.Load() < wanted {
		if !task.Sleep(ctx, gather) {
			return context.Cause(ctx)
		}
	}
	return nil
}

// wait returns when it is time to look at the ledger again.
func (m *Mirror) wait(ctx context.Context, changed <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-time.After(look):
	case <-changed:
		select {
		case <-ctx.Done():
		case <-m.asked:
		case <-time.After(gather):
		}
	}
}

func (m *Mirror) reached(at records.Place, life uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.at != at || m.life != life {
		m.at, m.life = at, life
		close(m.moved)
		m.moved = make(chan struct{})
	}
}

// start finds where to begin, and up to where the store may already have alerts. A store that is further than the ledger has seen another one: then
// every alert is asked for.
func (m *Mirror) start(ctx context.Context) (from, known records.Place, err error) {
	if err := m.store.Flush(ctx, event.ClassAlert); err != nil {
		return from, known, err
	}
	end, err := m.ledger.Place()
	if err != nil {
		return from, known, err
	}
	from, known = records.Place{1, 1}, records.Place{1, 1}
	q := victorialogs.Query{Query: fmt.Sprintf("{event.dataset=%q,%s=%q} | stats by (event.kind) max(event.sequence) m", alertcodec.KindAlert, event.Node, m.node)}
	err = m.store.Query(ctx, event.ClassAlert, q, func(r victorialogs.Row) error {
		n, err := strconv.ParseUint(r.Get("m"), 10, 64)
		known.After(n)
		return err
	})
	for i := range from {
		if known[i] > end[i] {
			known[i] = end[i]
		} else if known[i] > backAlerts {
			from[i] = known[i] - backAlerts
		}
	}
	return from, known, err
}

// lacks puts those alerts into missing that the store has not.
func (m *Mirror) lacks(ctx context.Context, b, missing *event.Batch) error {
	missing.Reset()
	var e event.Event
	ids := make([]string, 0, b.Len())
	for i := range b.Len() {
		b.Event(i, &e)
		ids = append(ids, e.Text(event.EventID))
	}
	has := map[string]bool{}
	if len(ids) > 0 {
		q := victorialogs.Query{Query: fmt.Sprintf("{event.dataset=%q,%s=%q} event.id:in(%s) | fields event.id", alertcodec.KindAlert, event.Node, m.node, strings.Join(ids, ","))}
		if err := m.store.Query(ctx, event.ClassAlert, q, func(r victorialogs.Row) error { has[r.Get("event.id")] = true; return nil }); err != nil {
			return err
		}
	}
	oldest := m.Clock.Now().Add(-m.kept).UnixNano()
	for i := range b.Len() {
		if b.Event(i, &e); !has[ids[i]] && max(e.Time, e.Ingest) > oldest {
			missing.Add(&e)
		}
	}
	return nil
}

// Current tells whether the store has, and can find, every alert that the ledger had when it was asked. It waits a moment for that.
func (m *Mirror) Current(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	want, err := m.ledger.Place()
	for err == nil {
		m.mu.Lock()
		at, life, moved := m.at, m.life, m.moved
		m.mu.Unlock()
		if life != 0 && life == m.store.Life(event.ClassAlert) && at[0] >= want[0] && at[1] >= want[1] {
			return m.store.Flush(ctx, event.ClassAlert) == nil
		}
		select {
		case m.asked <- struct{}{}:
		default:
		}
		select {
		case <-ctx.Done():
			return false
		case <-moved:
		}
	}
	return false
}
