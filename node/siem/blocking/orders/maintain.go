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
)

// ListJobs returns the jobs that keep the lasting log and the log of triage in step, and trim the history.
func (s *Store) ListJobs(isLeader func() bool) []background.Job {
	trim := func(ctx context.Context) error { return s.trimHistory(ctx, isLeader()) }
	return []background.Job{
		{Name: "keep orders from alerts", Pass: background.Every(0, s.SyncTriage), Watch: s.Watches()},
		{Name: "trim ended orders", Pass: background.Every(trimInterval, trim), EveryNode: true, Delay: time.Minute},
	}
}

// SyncTriage copies this site's orders and lifts from the log of triage, which may evict them, into the lasting log.
// It also undoes the triage acts of the orders that this site has lifted, because earlier releases read only those.
func (s *Store) SyncTriage(ctx context.Context) error {
	if _, err := s.List(); err != nil {
		return err
	}
	toCopy, toUndo := s.compareWithTriage()
	var errs []error
	for batch := range slices.Chunk(toCopy, batchSize) {
		errs = append(errs, s.appendChanges(ctx, "orders from alerts kept", batch))
	}
	for _, lift := range toUndo {
		errs = append(errs, s.undoInTriage(ctx, lift))
	}
	return errors.Join(errs...)
}

func (s *Store) compareWithTriage() (toCopy, toUndo []pendingChange) {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.records {
		o := r.order
		if len(r.fromTriage) == 0 || !o.Until.After(now) || !s.cfg.Tree.Contains(s.cfg.Site, o.Site) {
			continue
		}
		isOwner := isSameTier(o.Owner, s.cfg.Site)
		for _, e := range r.fromTriage {
			isStored := slices.ContainsFunc(r.stored, func(stored storedEntry) bool { return stored.Verb == e.Verb })
			// A site above that runs an earlier release does not copy its own lift.
			isLiftFromAbove := e.Verb == Lift && isOwner && o.MayBeChangedBy(e.By.Site)
			if !isStored && (isSameTier(e.By.Site, s.cfg.Site) || isLiftFromAbove) {
				toCopy = append(toCopy, pendingChange{o, e.Change})
			}
		}
		isUndone := slices.ContainsFunc(r.fromTriage, func(e entry) bool { return e.Verb == Lift })
		for _, change := range o.History {
			if change.Verb == Lift && change.By.Site == s.cfg.Site && !isUndone {
				toUndo = append(toUndo, pendingChange{o, change})
			}
		}
	}
	return toCopy, toUndo
}

func (s *Store) undoInTriage(ctx context.Context, lift pendingChange) error {
	if err := s.cfg.Triage().UndoOrder(ctx, lift.order, lift.change); err != nil {
		return err
	}
	// If the act was evicted, no undo appears in the log. This entry keeps it from being tried again.
	s.mu.Lock()
	defer s.mu.Unlock()
	s.updateLocked(lift.order.asCase(), func(r *record) {
		r.fromTriage = append(r.fromTriage, entry{lift.order.Terms, lift.change})
	})
	return nil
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
