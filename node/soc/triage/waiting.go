package triage

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
)

// Waiting summarizes the groups of the last seven days that need a person's attention.
type Waiting struct {
	Count int `json:"count" doc:"critical and high groups that nobody has taken, and any that were handed to the caller or to this site"`
	// First holds at most ten of the counted groups: the most severe first, then those that have waited longest.
	First   []Group   `json:"first" doc:"ten of them at most: the gravest, then those that have waited longest"`
	Sites   []Untaken `json:"sites"`
	Partial time.Time `json:"partial,omitzero" doc:"before this moment alerts were too many, and not all are counted"`
}

// Untaken counts the unassigned groups of one site and level.
type Untaken struct {
	Site   identity.Site `json:"site"`
	Level  int           `json:"level"`
	Count  int           `json:"count"`
	Oldest time.Time     `json:"oldest"`
}

const (
	maxUrgentLevel  = 2
	maxWaitingShown = 10
)

// Waiting returns the groups in a scope that need attention. Every open console page calls it, so it never queries the
// event store.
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
	groups = slices.DeleteFunc(groups, func(g *Group) bool {
		return !scope.covers(svc.cfg.Log.Tree, g.Origin) || !g.hasAlertsIn(from, time.Time{})
	})
	if err := svc.upgradeOutcomes(groups, groups); err != nil {
		return out, err
	}
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return out, err
	}
	topGroups := topN[row]{limit: maxWaitingShown, compare: func(a, b *row) int {
		return cmp.Or(cmp.Compare(a.group.Level, b.group.Level), a.group.First.Compare(b.group.First),
			cmp.Compare(a.group.ID, b.group.ID))
	}}
	for i, g := range groups {
		s := statuses[i].current(now, g)
		if s.State == StateOpen {
			out.countUntaken(g)
		}
		urgentAndOpen := s.State == StateOpen && g.Level <= maxUrgentLevel
		handedToMe := s.State == StateHanded && s.Holder.covers(me)
		if urgentAndOpen || handedToMe {
			out.Count++
			topGroups.offer(row{group: g, status: statuses[i], state: s.State})
		}
	}
	topGroups.trim()
	out.First = make([]Group, len(topGroups.items))
	for i, r := range topGroups.items {
		out.First[i] = r.withStatus(now)
	}
	return out, nil
}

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
