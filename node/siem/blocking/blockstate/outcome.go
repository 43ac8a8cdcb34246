package blockstate

import (
	"fmt"
	"iter"
	"slices"

	"fengsui/internal/bilingual"
)

// OutcomeState is the one word in which every page, report and command states a block or an isolation.
type OutcomeState string

// These are the states of an Outcome.
const (
	OutcomeInForce     OutcomeState = "in_force"
	OutcomePartial     OutcomeState = "partial"
	OutcomePending     OutcomeState = "pending"
	OutcomeDeclined    OutcomeState = "declined"
	OutcomeFailed      OutcomeState = "failed"
	OutcomeUnconfirmed OutcomeState = "unconfirmed" // it may hold, but nothing recent says so
	OutcomeEnded       OutcomeState = "ended"
)

// These are the things that an Outcome counts.
const (
	CountsSites  = "sites"
	CountsPlaces = "places"
)

// Outcome says how far a block or an isolation holds. The zero value means that nothing wants one.
type Outcome struct {
	State   OutcomeState `json:"state" enum:"in_force,partial,pending,declined,failed,unconfirmed,ended"`
	InForce int          `json:"in_force" doc:"the sites or places at which it holds wholly"`
	Wanted  int          `json:"wanted"`
	Counts  string       `json:"counts,omitempty" enum:"sites,places" doc:"for one site: its nodes, devices and agents"`
	Reach   Reach        `json:"reach,omitempty" enum:"node,routed,all" doc:"the narrowest among the sites at which it holds"`
}

// Holds reports whether anything confirms that traffic is stopped.
func (o Outcome) Holds() bool { return o.State == OutcomeInForce || o.State == OutcomePartial }

// Describe returns the outcome in the words of reports and commands.
func (o Outcome) Describe() bilingual.Text {
	switch o.State {
	case OutcomeInForce:
		return bilingual.Text{ZH: "已生效", EN: "in force"}
	case OutcomePartial:
		return o.describePart()
	case OutcomePending:
		return bilingual.Text{ZH: "下发中", EN: "on its way"}
	case OutcomeDeclined:
		return bilingual.Text{ZH: "不执行", EN: "declined"}
	case OutcomeFailed:
		return bilingual.Text{ZH: "执行失败", EN: "failed"}
	case OutcomeUnconfirmed:
		return bilingual.Text{ZH: "未确认", EN: "not confirmed"}
	case OutcomeEnded:
		return bilingual.Text{ZH: "已结束", EN: "ended"}
	}
	return bilingual.Text{ZH: "-", EN: "-"}
}

func (o Outcome) describePart() bilingual.Text {
	if o.InForce == 0 {
		return bilingual.Text{ZH: "部分生效", EN: "in part"}
	}
	return bilingual.Text{
		ZH: fmt.Sprintf("部分生效 %d/%d", o.InForce, o.Wanted),
		EN: fmt.Sprintf("in part (%d of %d %s)", o.InForce, o.Wanted, o.Counts),
	}
}

// SumUp returns the outcome of the effects at several sites.
func SumUp(effects iter.Seq[Effect]) (sum Outcome) {
	sites := 0
	for e := range effects {
		sites++
		if sites == 1 {
			sum = e.Outcome
			continue
		}
		if sites == 2 {
			sum.InForce = countWhole(sum.State)
		}
		sum.InForce += countWhole(e.Outcome.State)
		sum.State, sum.Wanted, sum.Counts = joinStates(sum.State, e.Outcome.State), sites, CountsSites
		if reach := e.Outcome.Reach; sum.Reach == "" || reach != "" && reach.rank() < sum.Reach.rank() {
			sum.Reach = reach
		}
	}
	return sum
}

// JoinAddresses returns the outcome at one site of the effects on several addresses of a host, all of which must hold.
func JoinAddresses(effects []Effect) (joined Effect) {
	joined.Outcome = SumUp(slices.Values(effects))
	joined.Outcome.InForce, joined.Outcome.Wanted, joined.Outcome.Counts = 0, 0, CountsPlaces
	for _, e := range effects {
		joined.Outcome.InForce += e.Outcome.InForce
		joined.Outcome.Wanted += e.Outcome.Wanted
	}
	return joined
}

// FindState is like SumUp, but returns only the state, and stops reading once that is certain.
func FindState(effects iter.Seq[Effect]) (state OutcomeState) {
	for e := range effects {
		state = joinStates(state, e.Outcome.State)
		if state == OutcomePartial {
			break
		}
	}
	return state
}

func countWhole(state OutcomeState) int {
	if state == OutcomeInForce {
		return 1
	}
	return 0
}

// joinStates returns the state of two sites together. a may be empty.
func joinStates(a, b OutcomeState) OutcomeState {
	if a == "" || a == b {
		return b
	}
	if (Outcome{State: a}).Holds() || (Outcome{State: b}).Holds() {
		return OutcomePartial
	}
	mostUrgentFirst := []OutcomeState{OutcomeFailed, OutcomePending, OutcomeUnconfirmed, OutcomeDeclined}
	if slices.Index(mostUrgentFirst, a) < slices.Index(mostUrgentFirst, b) {
		return a
	}
	return b
}

// SetState sets the state of an effect, and with it the outcome at its site.
func (e *Effect) SetState(state State, summary string) {
	e.State, e.Summary = state, summary
	e.Outcome = Outcome{State: OutcomeUnconfirmed, Counts: CountsPlaces, Reach: e.Reach}
	// A node that stays out matters only beside one that takes part.
	usesNodes := slices.ContainsFunc(e.Places, func(p Place) bool { return p.Kind == OnNode && p.State != Unused })
	holdsSome := false
	for _, p := range e.Places {
		if p.State != Unused || p.Kind == OnNode && usesNodes {
			e.Outcome.Wanted++
		}
		if p.State == InForce && !p.Partial && !p.EndsEarly {
			e.Outcome.InForce++
		}
		holdsSome = holdsSome || p.Holds()
	}
	switch {
	case state == InForce && e.Outcome.InForce == e.Outcome.Wanted:
		e.Outcome.State = OutcomeInForce
	case holdsSome:
		e.Outcome.State = OutcomePartial
	case state == Pending:
		e.Outcome.State = OutcomePending
	case state == Failed:
		e.Outcome.State = OutcomeFailed
	case state == Unused:
		e.Outcome.State = OutcomeDeclined
	}
}

// Merge returns the effect of several orders and lists on one address at one site, any of which suffices.
func Merge(address string, effects []Effect) Effect {
	isBetter := func(a, b State) bool {
		bestFirst := []State{InForce, Unconfirmed, Pending, Failed, Unused}
		return slices.Index(bestFirst, a) < slices.Index(bestFirst, b)
	}
	merged := Effect{Site: effects[0].Site, Action: effects[0].Action, By: []Person{}, Places: []Place{}}
	for _, e := range effects {
		for _, by := range e.By {
			merged.addPerson(by)
		}
		for _, p := range e.Places {
			p.Target = address
			i := slices.IndexFunc(merged.Places, p.IsAt)
			if i < 0 {
				merged.Places = append(merged.Places, p)
				continue
			}
			old := merged.Places[i]
			lastsLonger := !old.Until.IsZero() && (p.Until.IsZero() || p.Until.After(old.Until))
			if isBetter(p.State, old.State) || p.State == old.State && lastsLonger {
				merged.Places[i] = p
			}
		}
	}
	merged.Target = address
	merged.Conclude()
	// An effect without places has its state from what is known about the site.
	for i, e := range effects {
		isOnlyWord := len(merged.Places) == 0 && (i == 0 || isBetter(e.State, merged.State))
		if len(e.Places) == 0 && (isOnlyWord || e.State == InForce && merged.State != InForce) {
			merged.Places, merged.Reach, merged.Until = e.Places, e.Reach, e.Until
			merged.SetState(e.State, e.Summary)
		}
	}
	return merged
}
