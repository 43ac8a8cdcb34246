package triage

import (
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
)

// Verdict is the analysts' current assessment of a group of similar alerts. It is derived from the group's acts, the
// recorded actions of analysts.
type Verdict struct {
	Group         ID
	At            time.Time // time of its last act
	FalsePositive bool
	Sender        string // the retracted sender of logs for whose alerts alone FalsePositive holds; "" = for all
	Blocked       string // the address that this site blocked for the group, unless that was undone
	blocks        []Act  // the blocks and isolations of all sites, unless they were undone
}

// Changed returns a channel that is closed at the next act.
func (svc *Service) Changed() <-chan struct{} { return svc.cfg.Log.Watch() }

// Verdicts returns the verdicts of the groups that have a new act after the given position in the log of acts. It also
// returns the position to resume from.
func (svc *Service) Verdicts(after uint64) (list []Verdict, next uint64, err error) {
	changed := map[actlog.Case]bool{}
	next, err = svc.cfg.Log.Changes(after, func(c actlog.Case, _ identity.Site) {
		// The log also holds acts of other topics. In this package's topic, each case is one group.
		if c.Topic == topic {
			changed[c] = true
		}
	})
	if err != nil {
		return nil, after, err
	}
	for c := range changed {
		actsByCase, err := svc.cfg.Log.Read(c)
		if err != nil {
			return nil, after, err
		}
		hist := deriveHistory(actsByCase[0])
		v := Verdict{Group: idOf(c), FalsePositive: hist.status != nil && hist.status.State == StateFalsePositive}
		for _, a := range hist.acts {
			v.At = timeutil.Later(v.At, a.At)
			if v.FalsePositive && a.Verb == MarkFalsePositive && !a.Undone {
				v.Sender = a.Sender
			}
			if a.Verb != Block || a.Undone || a.Order == nil {
				continue
			}
			v.blocks = append(v.blocks, a)
			if !a.Isolate && a.By.Site == svc.cfg.Site {
				v.Blocked = a.Order.Source
			}
		}
		list = append(list, v)
	}
	return list, next, nil
}

// ListOrders returns the blocks or the isolations that last beyond now, at this site and below.
func (svc *Service) ListOrders(action blockstate.Action, now time.Time) (orders []blockstate.Order, err error) {
	svc.blocksMu.Lock()
	defer svc.blocksMu.Unlock()
	changed, position, err := svc.Verdicts(svc.blocksPosition)
	svc.blocksPosition = position
	for _, v := range changed {
		svc.blocks[v.Group] = v.blocks
	}
	for id, list := range svc.blocks {
		for _, a := range list {
			if a.Isolate != (action == blockstate.Isolate) || !a.Order.Until.After(now) {
				continue
			}
			by := blockstate.Person{Site: a.By.Site, Name: a.By.Name}
			orders = append(orders, blockstate.Order{Site: id.Site(), Target: a.Order.Source, By: by, At: a.At, Until: a.Order.Until})
		}
		if !slices.ContainsFunc(list, func(a Act) bool { return a.Order.Until.After(now) }) {
			delete(svc.blocks, id)
		}
	}
	return orders, err
}
