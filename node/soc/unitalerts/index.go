package unitalerts

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/soc/directory"
)

// Days is how far back the alerts of a unit (an organisation that the site looks after) are listed.
const Days = 30

const (
	defaultMaxBytes = 64 << 20

	listedPeriod = Days * 24 * time.Hour
	// retentionMargin is how long alerts are kept beyond listedPeriod, so that a small step back of the clock needs no
	// rebuild.
	retentionMargin = time.Hour

	alertsPerRead = 4096
	// batchDelay is how long an update is put off after new alerts arrive, so that they accumulate. A waiting query
	// ends the delay.
	batchDelay = 100 * time.Millisecond
	// pollInterval is the longest time between two updates. It bounds how late a change of the directory is noticed
	// when no query or alert arrives. The directory records which unit owns each address.
	pollInterval = 2 * time.Second
	// maxUpdateWait is how long a query waits for the index to catch up before it returns a partial result. It is
	// short, so that a flood of alerts about other units does not delay the query.
	maxUpdateWait = 150 * time.Millisecond
)

// Source reads this site's alerts from the ledger, the site's replicated store. It returns each alert once. Newly
// arrived alerts take priority; the older ones follow, newest first.
type Source interface {
	// Next calls yield for each of the next alerts that were received after since, and stops after about limit alerts.
	// complete reports that there are no more for now.
	Next(ctx context.Context, since time.Time, limit int, yield func(*api.Alert)) (complete bool, err error)
	// CountDamaged returns the number of alerts that were skipped because they cannot be read.
	CountDamaged() uint64
}

// Config configures an Index. Ownership returns the directory's current assignment of addresses to units. All fields
// except MaxBytes are required.
type Config struct {
	NewSource func() Source
	Watch     func() <-chan struct{} // the channel is closed when the ledger has changed
	Ownership func() (*directory.Ownership, error)
	Logger    *slog.Logger
	MaxBytes  int // 0 means 64 MiB
}

// Index lists alerts by the units that own their addresses.
type Index struct {
	cfg    Config
	source Source        // used by Run alone; nil until the first update
	wake   chan struct{} // signals that a query waits for an update

	updateMu   sync.Mutex
	nextUpdate chan struct{} // closed at the end of the first update that begins from now on

	// mu guards the fields below. Only Run changes them, so Run may read them without the lock.
	mu         sync.RWMutex
	store      *store
	incomplete bool // the last update could not read everything
}

// New returns an empty Index, which Run fills.
func New(cfg Config) *Index {
	cfg.MaxBytes = cmp.Or(cfg.MaxBytes, defaultMaxBytes)
	return &Index{
		cfg:        cfg,
		wake:       make(chan struct{}, 1),
		nextUpdate: make(chan struct{}),
		store:      newStore(cfg.MaxBytes, nil, 0),
	}
}

// Usage returns the memory of the index, and how many alerts of units it has evicted since it was last built.
func (in *Index) Usage() (bytes int64, evicted uint64) {
	in.mu.RLock()
	defer in.mu.RUnlock()
	return int64(in.store.usedBytes), in.store.evicted
}

// HasUnits reports whether the site has units. Without any, the index reads no alerts.
func (in *Index) HasUnits() bool {
	in.mu.RLock()
	defer in.mu.RUnlock()
	return in.store.ownership != nil && !in.store.ownership.IsEmpty()
}

// Bytes is about how much memory the index takes.
func (in *Index) Bytes() uint64 {
	in.mu.RLock()
	defer in.mu.RUnlock()
	return uint64(in.store.usedBytes)
}

// Run keeps the index up to date until ctx ends.
func (in *Index) Run(ctx context.Context) error {
	in.source = nil // Run may be restarted after a panic, so rebuild the store from the beginning
	failing := false
	for ctx.Err() == nil {
		changed := in.cfg.Watch()
		done := in.beginUpdate()
		err := in.update(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			in.cfg.Logger.Warn("the alerts of units cannot be read, and their pages are incomplete", "error", err)
		}
		failing = err != nil

		in.mu.Lock()
		in.incomplete = failing || in.source.CountDamaged() > 0
		in.mu.Unlock()
		close(done)
		in.awaitWork(ctx, changed)
	}
	return nil
}

// beginUpdate returns the channel that the pending queries wait on, and installs a new one for later queries.
func (in *Index) beginUpdate() chan struct{} {
	in.updateMu.Lock()
	defer in.updateMu.Unlock()
	done := in.nextUpdate
	in.nextUpdate = make(chan struct{})
	return done
}

// awaitWork waits until the next update is due: at once if a query waits, batchDelay after the ledger changes, and
// otherwise after pollInterval.
func (in *Index) awaitWork(ctx context.Context, ledgerChanged <-chan struct{}) {
	timer := time.NewTimer(pollInterval)
	defer timer.Stop()
	for {
		select {
		case <-ledgerChanged:
			ledgerChanged = nil
			timer.Reset(batchDelay)
		case <-timer.C:
			return
		case <-in.wake:
			return
		case <-ctx.Done():
			return
		}
	}
}

// awaitUpdate requests an update and waits up to maxUpdateWait for it. It reports whether the index has caught up with
// everything that was committed before the call.
func (in *Index) awaitUpdate(ctx context.Context) bool {
	in.updateMu.Lock()
	done := in.nextUpdate
	in.updateMu.Unlock()
	task.Signal(in.wake)
	ctx, cancel := context.WithTimeout(ctx, maxUpdateWait)
	defer cancel()
	select {
	case <-done:
		return true
	case <-ctx.Done():
		return false
	}
}

// update reads the ledger up to its end.
func (in *Index) update(ctx context.Context) error {
	for {
		ownership, err := in.cfg.Ownership()
		if err != nil {
			return err
		}
		in.adjustStore(ownership, time.Now())
		// A site without units spends neither time nor memory on their alerts.
		if ownership.IsEmpty() {
			return nil
		}
		var entries []entry
		complete, err := in.source.Next(ctx, time.Unix(0, in.store.since), alertsPerRead, func(a *api.Alert) {
			entries = append(entries, summarize(a))
		})
		in.addEntries(entries)
		if complete || err != nil {
			return err
		}
	}
}

func (in *Index) addEntries(entries []entry) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, e := range entries {
		in.store.add(e)
	}
}

// adjustStore brings the store into line with the directory and the clock. The store holds the alerts from the time
// store.since onward. If it lacks alerts that are needed now, it is replaced by an empty store, and a new Source reads
// the ledger again.
func (in *Index) adjustStore(ownership *directory.Ownership, now time.Time) {
	listedSince := now.Add(-listedPeriod).UnixNano()
	keepSince := listedSince - int64(retentionMargin)
	ownersChanged := !ownership.Equal(in.store.ownership)
	clockWentBack := listedSince < in.store.since

	next := in.store
	switch {
	// Rebuild the store from the ledger on the first update, or after the clock went back. Also rebuild it if the
	// owners changed and the stored alerts cannot simply be redistributed. That is the case if some alerts were evicted
	// to save memory, or if no owner is left.
	case in.source == nil, clockWentBack, ownersChanged && (in.store.hasEvicted || ownership.IsEmpty()):
		in.source = in.cfg.NewSource()
		next = newStore(in.cfg.MaxBytes, ownership, keepSince)
	case ownersChanged:
		next = in.store.redistribute(ownership)
	}

	in.mu.Lock()
	defer in.mu.Unlock()
	in.store = next
	in.store.ownership = ownership
	// Expiry scans all stored alerts, so it runs at most once per retentionMargin.
	if keepSince-in.store.since > int64(retentionMargin) {
		in.store.expire(keepSince)
	}
}
