package triage

import (
	"context"
	"time"
)

// GroupsBetween returns the groups of a scope that have alerts in a period, without the false positives. The groups are
// shared and must not be modified. Groups before the time partial may be missing; it is zero if none is.
func (svc *Service) GroupsBetween(
	ctx context.Context, scope Scope, from, to time.Time,
) (list []*Group, partial time.Time, err error) {
	groups, listing, err := svc.groupsInPeriod(ctx, &Filter{Scope: scope, From: from, To: to}, time.Now().UTC())
	if err != nil {
		return nil, partial, err
	}
	statuses, err := svc.statusesOf(groups)
	if err != nil {
		return nil, partial, err
	}
	for i, g := range groups {
		if statuses[i] == nil || statuses[i].State != StateFalsePositive {
			list = append(list, g)
		}
	}
	return list, listing.Partial, nil
}
