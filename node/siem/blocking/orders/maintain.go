package orders

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/node/infra/background"
)

const (
	// An order is history once its end has passed, even if it was lifted earlier: until then an old copy could revive it.
	// History is kept for maxHistoryAge. Beyond maxHistory orders, it is kept for minHistoryAge.
	minHistoryAge = 7 * 24 * time.Hour
	maxHistoryAge = 400 * 24 * time.Hour
	maxHistory    = 20_000

	trimInterval = time.Hour
	batchSize    = 500
	// adoptionDelay leaves an order to the request that is storing it, which may run on another node.
	adoptionDelay = 3 * time.Second
)

// ListJobs returns the jobs that adopt the orders that only triage has, and trim the history.
func (s *Store) ListJobs(isLeader func() bool) []background.Job {
	trim := func(ctx context.Context) error { return s.trimHistory(ctx, isLeader()) }
	return []background.Job{
		{Name: "keep orders from alerts", Pass: s.adoptOverdue, Watch: s.Watches()},
		{Name: "trim ended orders", Pass: background.Every(trimInterval, trim), EveryNode: true, Delay: time.Minute},
	}
}

// Adopt stores the orders with these IDs, and their lifts, as the acts of triage announce them.
func (s *Store) Adopt(ctx context.Context, ids ...string) error {
	_, err := s.adopt(ctx, func(o *Order, _ time.Time) bool { return slices.Contains(ids, o.ID) })
	return err
}

// adoptOverdue adopts what no request has stored: the acts of earlier releases, and those of a node that has stopped.
func (s *Store) adoptOverdue(ctx context.Context) (next time.Duration, err error) {
	isWaiting, err := s.adopt(ctx, func(_ *Order, readAt time.Time) bool { return time.Since(readAt) >= adoptionDelay })
	if isWaiting {
		next = adoptionDelay
	}
	return next, err
}

// adopt stores the changes that only triage has, of the orders that are due. isWaiting means that others are left.
func (s *Store) adopt(ctx context.Context, isDue func(o *Order, readAt time.Time) bool) (isWaiting bool, err error) {
	if _, err := s.List(); err != nil {
		return false, err
	}
	var due []pendingChange
	s.mu.Lock()
	for c, readAt := range s.unadopted {
		switch changes := s.listUnadopted(s.records[c]); {
		case len(changes) == 0:
			delete(s.unadopted, c)
		// The order of a county that has moved away is kept in mind, because the county may come back.
		case !s.cfg.Tree.Contains(s.cfg.Site, c.Home):
		case isDue(changes[0].order, readAt):
			due = append(due, changes...)
		default:
			isWaiting = true
		}
	}
	s.mu.Unlock()
	for batch := range slices.Chunk(due, batchSize) {
		err = errors.Join(err, s.appendChanges(ctx, "orders from alerts kept", batch))
	}
	return isWaiting, err
}

// listUnadopted returns the changes that only triage has, and that this site is the one to store. r may be nil.
func (s *Store) listUnadopted(r *record) (changes []pendingChange) {
	if r == nil || !r.order.Until.After(s.cfg.Now()) {
		return nil
	}
	for _, e := range r.fromTriage {
		// Before release 0.6.0, a site above did not store its own lift.
		isLiftFromAbove := e.Verb == Lift && isSameTier(r.order.Owner, s.cfg.Site) && r.order.MayBeChangedBy(e.By.Site)
		isStored := slices.ContainsFunc(r.stored, func(stored storedEntry) bool { return stored.Verb == e.Verb })
		if !isStored && (isSameTier(e.By.Site, s.cfg.Site) || isLiftFromAbove) {
			changes = append(changes, pendingChange{r.order, e.Change})
		}
	}
	return changes
}

// trimHistory forgets the oldest orders among those whose end has passed. Only the leader removes them from the log.
func (s *Store) trimHistory(ctx context.Context, isLeader bool) error {
	all, err := s.List()
	if err != nil {
		return err
	}
	now := s.cfg.Now()
	ended := slices.DeleteFunc(slices.Clone(all), func(o *Order) bool { return now.Sub(o.Until) < minHistoryAge })
	slices.SortFunc(ended, func(a, b *Order) int { return b.Until.Compare(a.Until) })
	var released []actlog.Act
	s.mu.Lock()
	for i, o := range ended {
		r := s.records[o.asCase()]
		hasChanged := r == nil || r.order != o
		if hasChanged || i < maxHistory && now.Sub(o.Until) < maxHistoryAge {
			continue
		}
		for _, e := range r.stored {
			released = append(released, e.act)
		}
		for _, n := range s.notes[o.asCase()] {
			released = append(released, n.act)
		}
		s.updateLocked(o.asCase(), func(r *record) { r.fromTriage = nil })
	}
	s.mu.Unlock()
	if !isLeader {
		return nil
	}
	for batch := range slices.Chunk(released, batchSize) {
		if err := s.cfg.Log.Release(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}
