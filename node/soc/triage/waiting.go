package triage

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/paging"
)

// Waiting summarizes the alert groups of the last seven days that need a person's attention. A group aggregates alerts
// with the same key. It needs attention if it is critical or high and unassigned, or if it was handed over to the
// caller or the caller's site and has not been taken yet. The unassigned steps of one exploit count as one group.
type Waiting struct {
	Count int `json:"count" doc:"critical and high groups that nobody has taken, and any that were handed to the caller or to this site"`
	// First holds at most ten of the counted groups: the most severe first, then those that have waited longest.
	First []Group `json:"first" doc:"ten of them at most: the gravest, then those that have waited longest"`
	// Sites counts the unassigned groups of all levels, not only the urgent ones. It is sorted by site, then by level.
	Sites []Untaken `json:"sites"`
	// Partial is set if the in-memory cache had to drop alerts. The counts may lack alerts from before this time.
	Partial time.Time `json:"partial,omitzero" doc:"before this moment alerts were too many, and not all are counted"`
}

// Untaken counts the unassigned groups of one site and severity level. Oldest is the time of their earliest alert.
type Untaken struct {
	Site   identity.Site `json:"site"`
	Level  int           `json:"level"`
	Count  int           `json:"count"`
	Oldest time.Time     `json:"oldest"`
}

const (
	// Levels run from 1 (critical) to 4 (low), so critical and high groups are urgent.
	maxUrgentLevel  = 2
	maxWaitingShown = 10
)

// Waiting returns the groups that need the attention of the caller, me, at the sites that scope selects. Every open
// console page calls it, so it uses the groups cached in memory and never queries the event store.
func (svc *Service) Waiting(ctx context.Context, me Person, scope Scope) (Waiting, error) {
	now := time.Now()
	out := Waiting{Sites: []Untaken{}}
	groups, completeSince, err := svc.recent.all(ctx)
	if err != nil {
		return out, err
	}
	from := now.Add(-recentSpan)
	if completeSince.After(from) {
		out.Partial = completeSince
	}
	// Keep the groups in scope that have alerts in the last seven days. The zero time leaves the range open-ended.
	groups = slices.DeleteFunc(groups, func(g *Group) bool {
		return !scope.Covers(svc.cfg.Tree, g.Origin) || !g.hasAlertsIn(from, time.Time{})
	})
	// Mark an attack attempt as successful if another group proves a compromise afterwards. The same list supplies both
	// the attempts (first argument) and the possible proofs (second argument).
	if err := svc.upgradeOutcomes(groups, groups); err != nil {
		return out, err
	}
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return out, err
	}
	topGroups := paging.Top[row]{Limit: maxWaitingShown, Compare: func(a, b *row) int {
		return cmp.Or(cmp.Compare(a.group.Level, b.group.Level), a.group.First.Compare(b.group.First),
			cmp.Compare(a.group.ID, b.group.ID))
	}}
	addOpen := func(r row) {
		out.countUntaken(r.group)
		if r.group.Level <= maxUrgentLevel {
			out.Count++
			topGroups.Offer(r)
		}
	}
	exploits := exploitSet{}
	for i, g := range groups {
		// current brings the stored status up to date: for example, a closed group with new alerts is open again.
		s := statuses[i].current(now, g)
		r := row{group: g, status: statuses[i], state: s.State}
		switch {
		case s.State == StateHanded && s.Holder.covers(me):
			out.Count++
			topGroups.Offer(r)
		case s.State == StateOpen && !exploits.add(r):
			addOpen(r)
		}
	}
	for _, r := range exploits {
		addOpen(r)
	}
	first, _ := topGroups.Sort()
	out.First = make([]Group, len(first))
	for i, r := range first {
		out.First[i] = r.groupWithStatus(now)
	}
	return out, nil
}

// countUntaken counts g in the w.Sites entry for its site and level, and inserts that entry if it is missing.
func (w *Waiting) countUntaken(g *Group) {
	i, found := slices.BinarySearchFunc(w.Sites, g, func(u Untaken, g *Group) int {
		return cmp.Or(cmp.Compare(u.Site, g.Origin), cmp.Compare(u.Level, g.Level))
	})
	if !found {
		w.Sites = slices.Insert(w.Sites, i, Untaken{Site: g.Origin, Level: g.Level, Oldest: g.First})
	}
	u := &w.Sites[i]
	u.Count++
	if g.First.Before(u.Oldest) {
		u.Oldest = g.First
	}
}
