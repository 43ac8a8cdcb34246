package triage

import (
	"context"
	"slices"
	"time"
)

// maxCauses exceeds the number of rules from which an alert can be derived.
const maxCauses = 16

// AddCause records that the group's alerts are derived from those of a rule between the same addresses, on the same day.
func (g *Group) AddCause(detector, rule, entity string) {
	key := GroupKey{Detector: detector, Rule: rule, Entity: entity, Source: g.Source, Target: g.Target}
	g.Causes = mergeCauses(g.Causes, []ID{NewID(g.Origin, g.Last, key.ComputeDigest())})
}

// mergeCauses returns the union of two lists, and modifies neither.
func mergeCauses(a, b []ID) []ID {
	for _, id := range b {
		if len(a) < maxCauses && !slices.Contains(a, id) {
			a = append(slices.Clip(a), id)
		}
	}
	return a
}

// listDerived returns the groups in memory that have causes and for which isWanted returns true.
func (r *recentGroups) listDerived(isWanted func(*Group) bool) (groups []*Group) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range r.derived {
		if g := r.groups[id]; isWanted(g) {
			groups = append(groups, g)
		}
	}
	return groups
}

// listByID returns those of the groups that are in memory.
func (r *recentGroups) listByID(ids []ID) (groups []*Group) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		if g := r.groups[id]; g != nil {
			groups = append(groups, g)
		}
	}
	return groups
}

// derivedGroup is a group with its stored status, which may be nil, and those of its causes that are not false.
type derivedGroup struct {
	*Group
	status         *Status
	standingCauses []ID
}

func (d *derivedGroup) isOpen() bool { return d.status.current(time.Now(), d.Group).State == StateOpen }

func (svc *Service) readDerived(isWanted func(*Group) bool) (list []derivedGroup, err error) {
	groups := svc.recent.listDerived(isWanted)
	if len(groups) == 0 {
		return nil, nil
	}
	var causeIDs []ID
	for _, g := range groups {
		causeIDs = append(causeIDs, g.Causes...)
	}
	all := slices.Concat(groups, svc.recent.listByID(causeIDs))
	statuses, err := svc.statusesOf(all)
	if err != nil {
		return nil, err
	}
	isFalse := map[ID]bool{}
	for i, g := range all {
		isFalse[g.ID] = statuses[i].isFalse() && !statuses[i].isMarkExceeded(g)
	}
	for i, g := range groups {
		standing := slices.DeleteFunc(slices.Clone(g.Causes), func(id ID) bool { return isFalse[id] })
		list = append(list, derivedGroup{g, statuses[i], standing})
	}
	return list, nil
}

// updateDerived marks the open groups whose causes are all false, and reopens those whose causes no longer are.
func (svc *Service) updateDerived(ctx context.Context, by Person, derived []derivedGroup) ([]Receipt, error) {
	var toMark, toReopen []*Group
	for _, d := range derived {
		switch {
		case len(d.standingCauses) == 0 && d.isOpen():
			toMark = append(toMark, d.Group)
		case len(d.standingCauses) > 0 && d.status.isFalse() && d.status.isMarkDerived:
			toReopen = append(toReopen, d.Group)
		}
	}
	mark := Action{Verb: MarkFalsePositive, By: by, Automatic: CauseIsFalse}
	marked, err := svc.commitAutomatic(ctx, mark, toMark, func(g *Group, s *Status) bool {
		return s.current(time.Now(), g).State == StateOpen
	})
	if err != nil {
		return marked, err
	}
	reopen := Action{Verb: Reopen, By: by, Automatic: CauseStands}
	reopened, err := svc.commitAutomatic(ctx, reopen, toReopen, func(_ *Group, s *Status) bool {
		return s.isFalse() && s.isMarkDerived
	})
	return append(marked, reopened...), err
}

// followCauses updates the groups that are derived from those of an outcome, and adds them to it. A failure is only
// logged, because the decision itself is stored, and [Service.ReviewMarks] tries again.
func (svc *Service) followCauses(ctx context.Context, by Person, out *Outcome) {
	hasChanged := map[ID]bool{}
	for _, r := range out.Done {
		hasChanged[r.Group] = true
	}
	derived, err := svc.readDerived(func(g *Group) bool {
		return !hasChanged[g.ID] && slices.ContainsFunc(g.Causes, func(id ID) bool { return hasChanged[id] })
	})
	if err == nil {
		out.Derived, err = svc.updateDerived(ctx, by, derived)
	}
	if err != nil {
		svc.cfg.Logger.Warn("derived alerts could not be updated with their causes", "error", err)
	}
}
