package triage

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/internal/timeutil"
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
func (svc *Service) Changed() <-chan struct{} { return svc.cfg.Log.Watch() }

// Verdicts returns the verdicts of the groups that have a new act after the given position in the log of acts. It also
// returns the position to resume from. From position 0, it leaves out the groups that were never marked or blocked.
func (svc *Service) Verdicts(after uint64) (list []Verdict, next uint64, err error) {
	return svc.listVerdicts(svc.cfg.Log, after)
}

// VerdictsInHistory is like Verdicts, for a caller that stores the position. It misses acts that have been evicted.
func (svc *Service) VerdictsInHistory(after uint64) (list []Verdict, next uint64, err error) {
	return svc.listVerdicts(cmp.Or(svc.cfg.History, svc.cfg.Log), after)
}

func (svc *Service) listVerdicts(changes actlog.Log, after uint64) (list []Verdict, next uint64, err error) {
	var changed []ID
	next, err = changes.Follow(after, func(t string) bool { return t == topic }, func(a actlog.Act) {
		// Searching the bodies spares decoding the histories of the many groups that were only closed.
		if after > 0 || bytes.Contains(a.Body, []byte(MarkFalsePositive)) || bytes.Contains(a.Body, []byte(Block)) {
			changed = append(changed, idOf(a.Case))
		}
	})
	if err != nil {
		return nil, after, err
	}
	slices.Sort(changed) // the groups of one day may be stored together
	for _, id := range slices.Compact(changed) {
		c := id.asCase()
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
			if !a.Isolate && a.By.Site == svc.cfg.Site {
				v.Blocked = a.Order.Source
			}
		}
		list = append(list, v)
	}
	return list, next, nil
}
