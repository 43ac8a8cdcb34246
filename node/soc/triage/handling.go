package triage

import (
	"cmp"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
)

// Version identifies a group with the alerts that it has so far.
type Version struct {
	ID    ID
	Last  time.Time
	Count uint64
}

// Handling says what analysts have done with a group.
type Handling struct {
	State       State
	RespondedAt time.Time // when it was first taken, closed, blocked or marked as a false positive; zero if it was not
}

// ReadHandling returns the handling of each group. The groups need not be in memory, and are not cached.
func (svc *Service) ReadHandling(groups []Version) ([]Handling, error) {
	cases := make([]actlog.Case, len(groups))
	for i, g := range groups {
		cases[i] = g.ID.asCase()
	}
	actsByCase, err := svc.cfg.Log.Read(cases...)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	list := make([]Handling, len(groups))
	for i, g := range groups {
		hist := deriveHistory(actsByCase[i])
		list[i].State = hist.status.current(now, &Group{Last: g.Last, Count: g.Count}).State
		list[i].RespondedAt, _ = hist.firstResponseTime()
	}
	return list, nil
}

// FollowHandling visits the groups that have an act after a position, with the start of their day. It returns the
// position to resume from, which may be stored.
func (svc *Service) FollowHandling(after uint64, visit func(id ID, day time.Time)) (next uint64, err error) {
	return cmp.Or(svc.cfg.History, svc.cfg.Log).Changes(after, func(c actlog.Case, _ identity.Site) {
		id := idOf(c)
		if start, isValid := id.dayStart(); isValid && c.Topic == topic {
			visit(id, start)
		}
	})
}

// FindHandlingEnd returns the position of the newest act, for FollowHandling.
func (svc *Service) FindHandlingEnd() (uint64, error) {
	return cmp.Or(svc.cfg.History, svc.cfg.Log).End()
}

// firstResponseTime returns when a user first took responsibility for a group. A note or a handover does not count.
func (h history) firstResponseTime() (time.Time, bool) {
	for _, a := range h.acts {
		if !a.Undone && slices.Contains([]Verb{Take, MarkFalsePositive, Close, Block}, a.Verb) {
			return a.At, true
		}
	}
	return time.Time{}, false
}
