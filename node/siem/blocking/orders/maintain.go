package orders

import (
	"context"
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

// NewTrimJob returns the job that trims the history.
func (s *Store) NewTrimJob() background.Job {
	return background.Job{Name: "trim ended orders", Pass: background.Every(trimInterval, s.trimHistory), Delay: time.Minute}
}

// compareWorthKeeping sorts the newest first, and the plan's orders last: a flood of alerts must not push out what people
// have decided.
func compareWorthKeeping(a, b *Order) int {
	switch {
	case a.IsByPlan() == b.IsByPlan():
		return b.Until.Compare(a.Until)
	case a.IsByPlan():
		return 1
	}
	return -1
}

// trimHistory removes the oldest orders among those whose end has passed.
func (s *Store) trimHistory(ctx context.Context) error {
	all, err := s.List()
	if err != nil {
		return err
	}
	now := s.cfg.Now()
	ended := slices.DeleteFunc(slices.Clone(all), func(o *Order) bool { return now.Sub(o.Until) < minHistoryAge })
	slices.SortFunc(ended, compareWorthKeeping)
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
	}
	s.mu.Unlock()
	for batch := range slices.Chunk(released, batchSize) {
		if err := s.cfg.Log.Release(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}
