package triage

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
)

// Workload holds triage statistics for the alert groups of one site.
type Workload struct {
	Groups, Unassigned int
	Levels             [4]int // Groups by level, critical first
	ActedOn            int    // groups that an analyst has taken, closed, blocked or marked as a false positive
	WaitSeconds        int64  // total time that those groups waited, from first alert to first such action
}

// Workloads holds the workload of each site that has groups.
type Workloads struct {
	Sites   map[identity.Site]Workload
	Partial bool // some groups are missing
	Loading bool // the groups are still being loaded, and none are counted; only with Filter.NoWait
}

// Workloads computes the statistics of the groups that List returns for the scope (selection of sites) and period of f.
func (svc *Service) Workloads(ctx context.Context, f Filter) (Workloads, error) {
	now := time.Now().UTC()
	groups, listing, err := svc.groupsInPeriod(ctx, &f, now)
	if err != nil {
		return Workloads{}, err
	}
	if listing.Loading {
		return Workloads{Partial: true, Loading: true}, nil
	}
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return Workloads{}, err
	}
	out := Workloads{Sites: map[identity.Site]Workload{}, Partial: !listing.Partial.IsZero()}
	var actedOn []*Group
	var cases []actlog.Case
	for i, g := range groups {
		w := out.Sites[g.Origin]
		w.Groups++
		w.Levels[g.Level-1]++
		if statuses[i].current(now, g).State == StateOpen {
			w.Unassigned++
		}
		out.Sites[g.Origin] = w
		// A group has a status only once an act, a recorded action of an analyst, exists for it. The log stores the
		// acts of each group as one case.
		if statuses[i] != nil {
			actedOn = append(actedOn, g)
			cases = append(cases, g.ID.asCase())
		}
	}
	actsByCase, err := svc.cfg.Log.Read(cases...)
	if err != nil {
		return Workloads{}, err
	}
	for i, g := range actedOn {
		if at, ok := deriveHistory(actsByCase[i]).firstResponseTime(); ok {
			w := out.Sites[g.Origin]
			w.ActedOn = w.ActedOn + 1
			w.WaitSeconds = w.WaitSeconds + int64(max(at.Sub(g.First), 0)/time.Second)
			out.Sites[g.Origin] = w
		}
	}
	return out, nil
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
