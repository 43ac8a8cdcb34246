package triage

import (
	"context"
	"slices"
	"time"
)

// RecentGroup is an alert group (alerts with the same key) with its current triage status. Both are shared among
// readers, and must not be modified.
type RecentGroup struct {
	Group  *Group
	Status *Status
}

// CatchUp reads the new alerts into the cache, so that the next query need not wait for that.
func (svc *Service) CatchUp(ctx context.Context) error { return svc.recent.catchUp(ctx) }

// Recent returns the cached groups for which keep returns true, in no order. Groups from before the time horizon may be
// missing. Unlike [Service.List], it never waits for the event store, nor for a long backlog of new alerts.
func (svc *Service) Recent(
	ctx context.Context, keep func(*Group) bool,
) (list []RecentGroup, horizon time.Time, err error) {
	groups, covered, err := svc.recent.allWithoutBacklog(ctx)
	horizon = covered.completeSince
	if err != nil {
		return nil, horizon, err
	}
	groups = slices.DeleteFunc(groups, func(g *Group) bool { return !keep(g) })
	// Mark an attack attempt as successful if another group proves a compromise afterwards. The same list supplies both
	// the attempts (first argument) and the possible proofs (second argument).
	if err := svc.upgradeOutcomes(groups, groups); err != nil {
		return nil, horizon, err
	}
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return nil, horizon, err
	}
	now := time.Now()
	list = make([]RecentGroup, len(groups))
	open := &Status{State: StateOpen}
	for i, g := range groups {
		list[i] = RecentGroup{Group: g, Status: open}
		if statuses[i] != nil {
			current := statuses[i].current(now, g)
			list[i].Status = &current
		}
	}
	return list, horizon, nil
}

// RecentSince is like Recent for the groups of a scope that have alerts since a time, but first reads all new alerts.
func (svc *Service) RecentSince(ctx context.Context, scope Scope, since time.Time) ([]RecentGroup, error) {
	if err := svc.CatchUp(ctx); err != nil {
		return nil, err
	}
	list, _, err := svc.Recent(ctx, func(g *Group) bool {
		return g.hasAlertsIn(since, time.Time{}) && scope.Covers(svc.cfg.Tree, g.Origin)
	})
	return list, err
}
