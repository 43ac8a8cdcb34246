package triage

import (
	"bytes"
	"context"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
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

// BlockAct is an order to block or isolate an address, as it was given on an alert group.
type BlockAct struct {
	Site      identity.Site // where it is enforced
	Address   string
	Isolate   bool
	At, Until time.Time
	Undone    bool
}

// BlockActs returns all blocks and isolations that the log still holds, for this site and the sites below.
func (svc *Service) BlockActs() ([]BlockAct, error) {
	var blocked []actlog.Case
	seen := map[actlog.Case]bool{}
	// Searching the bodies for the verb spares decoding the histories of the many groups that have no block.
	verb := []byte(`"` + Block + `"`)
	_, err := svc.cfg.Log.Follow(0, func(t string) bool { return t == topic }, func(a actlog.Act) {
		if !seen[a.Case] && bytes.Contains(a.Body, verb) {
			seen[a.Case] = true
			blocked = append(blocked, a.Case)
		}
	})
	if err != nil {
		return nil, err
	}
	actsByCase, err := svc.cfg.Log.Read(blocked...)
	if err != nil {
		return nil, err
	}
	var list []BlockAct
	for i, c := range blocked {
		isOther := func(a Act) bool { return a.Verb != Block || a.Order == nil }
		for _, a := range slices.DeleteFunc(deriveHistory(actsByCase[i]).acts, isOther) {
			list = append(list, BlockAct{
				Site:    c.Home,
				Address: a.Order.Source,
				Isolate: a.Isolate,
				At:      a.At,
				Until:   a.Order.Until,
				Undone:  a.Undone,
			})
		}
	}
	return list, nil
}
