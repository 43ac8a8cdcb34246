package triage

import (
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// Verdict is the analysts' current assessment of a group of similar alerts. It is derived from the group's acts, the
// recorded actions of analysts.
type Verdict struct {
	Group         ID
	At            time.Time // time of its last act
	FalsePositive bool
	Sender        string // the retracted sender of logs for whose alerts alone FalsePositive holds; "" = for all
	Blocked       string // the address that this site blocked for the group, unless that was undone
}

// Changed returns a channel that is closed at the next act.
func (svc *Service) Changed() <-chan struct{} { return svc.cfg.Log.Ledger.Watch() }

// Verdicts returns the verdicts of the groups that have a new act after the given position in the log of acts. It also
// returns the position to resume from.
func (svc *Service) Verdicts(after uint64) (list []Verdict, next uint64, err error) {
	changed := map[acts.Case]bool{}
	next, err = svc.cfg.Log.Changes(after, func(c acts.Case, _ identity.Site) {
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
		// Read returns one list of acts for each case that it is given.
		hist := deriveHistory(actsByCase[0])
		v := Verdict{Group: idOf(c), FalsePositive: hist.status != nil && hist.status.State == StateFalsePositive}
		for _, a := range hist.acts {
			v.At = later(v.At, a.At)
			if v.FalsePositive && a.Verb == MarkFalsePositive && !a.Undone {
				v.Sender = a.Sender
			}
			// a.Order is the instruction that is enforced for the act. Its Source is the address to block.
			blocksAddress := a.Verb == Block && !a.Isolate && !a.Undone && a.Order != nil
			if blocksAddress && a.By.Site == svc.cfg.Log.Site {
				v.Blocked = a.Order.Source
			}
		}
		list = append(list, v)
	}
	return list, next, nil
}
