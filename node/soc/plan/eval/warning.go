package eval

import (
	"slices"

	"fengsui/node/soc/plan"
)

// Warning is the early warning that is in force for a case. If none was ever issued, it is the warning that the
// emergency plan advises for the case's facts. A warning's colour expresses its severity level.
type Warning struct {
	State       string // "", advised, active, cleared
	Colour      plan.Colour
	Unconfirmed []string // recipients that have not confirmed
}

func isWarning(event string) bool {
	return event == warningIssued || event == warningRaised || event == warningLowered || event == warningCleared
}

// colourOf returns the colour of the warning event at index i of the case's events. If that event names no colour, as
// when it clears the warning, the colour of the latest earlier warning or proposal applies.
func (ev *evaluator) colourOf(i int) plan.Colour {
	for ; i >= 0; i-- {
		if e := &ev.events[i]; isWarning(e.Kind) || e.Kind == warningProposed {
			if c, ok := ev.Colour(e.Attrs["colour"]); ok {
				return c
			}
		}
	}
	return plan.Colour{}
}

// latestWarning returns the index of the newest event up to i that issued, changed or cleared a warning, or -1.
func (ev *evaluator) latestWarning(i int) int {
	for ; i >= 0; i-- {
		if isWarning(ev.events[i].Kind) {
			return i
		}
	}
	return -1
}

// warning returns the case's Warning after its last event.
func (ev *evaluator) warning() Warning {
	latest := ev.latestWarning(ev.lastEventIndex())
	if latest < 0 {
		// No warning was issued, so look up the advised level in the plan's decision tables.
		if row := ev.advisedRow(ev.Plan.Warning.Tables, ev.lastEventIndex()); row != nil {
			for _, c := range ev.Colours() {
				if c.Level == row.Level {
					return Warning{State: "advised", Colour: c}
				}
			}
		}
		return Warning{}
	}
	w := Warning{State: "active", Colour: ev.colourOf(latest)}
	if ev.events[latest].Kind == warningCleared {
		w.State = "cleared"
	}
	for _, recipient := range ev.events[latest].To {
		if !slices.ContainsFunc(ev.events[latest:], func(e Event) bool {
			return e.Kind == confirmed && e.By == recipient
		}) {
			w.Unconfirmed = append(w.Unconfirmed, recipient)
		}
	}
	return w
}

// Colours returns the plan's warning colours.
func (ev *evaluator) Colours() []plan.Colour { return ev.Plan.Warning.Colours }

// warningChain returns the approval chain for the warning event i, or nil if the plan has none for it. A chain lists
// the steps, such as proposing and issuing, and the role that must take each step. Raising or lowering a warning needs
// the chain of the more severe of the two colours.
func (ev *evaluator) warningChain(i int) *plan.Chain {
	level := ev.colourOf(i).Level
	before := ev.latestWarning(i - 1)
	wasActive := before >= 0 && ev.events[before].Kind != warningCleared
	if wasActive && ev.events[i].Kind != warningProposed {
		// Level 1 is the most severe, and 0 means none.
		if l := ev.colourOf(before).Level; l != 0 && l < level {
			level = l
		}
	}
	for n := range ev.Plan.Warning.Chains {
		if c := &ev.Plan.Warning.Chains[n]; slices.Contains(c.Levels, level) && ev.conditionsHold(c.If, i) {
			return c
		}
	}
	return nil
}

// warningRefusals checks event i, which issues, changes, clears or proposes a warning. roleRefusal is set if the actor
// lacks the required role. orderRefusal is set if the plan requires a proposal first and there was none. Both are nil
// if the event is allowed.
func (ev *evaluator) warningRefusals(i int) (roleRefusal, orderRefusal *Refusal) {
	e := &ev.events[i]
	chain := ev.warningChain(i)
	if chain == nil {
		return nil, nil
	}
	// A gate that names who clears warnings takes the place of the chain.
	namesWhoClears := func(gate plan.Gate) bool { return len(gate.By) > 0 && ev.matchesAny(gate.For, i) }
	if e.Kind == warningCleared && slices.ContainsFunc(ev.Gates, namesWhoClears) {
		return nil, nil
	}
	// Changing or clearing a warning needs the same role as issuing one.
	eventKind, reason := warningIssued, WrongIssuer
	if e.Kind == warningProposed {
		eventKind, reason = warningProposed, WrongRole
	}
	// positions lists the steps of the approval chain that are of this event kind, each with its role.
	positions := positionsOf(chain, eventKind)
	if len(positions) == 0 {
		return nil, nil
	}
	// The role is not checked if the event names no actor. A refusal cites chain.Clause, the regulation's clause for
	// the chain. A plan.Word is a bilingual term, whose English form EN serves as its identifier.
	if e.By != "" && !slices.ContainsFunc(positions, func(p chainPosition) bool { return ev.hasRole(e.By, p.role) }) {
		return newRefusal(reason, chain.Clause,
			ev.describeStep(plan.ApprovalStep{Event: plan.Word{EN: eventKind}, Who: positions[0].role})), nil
	}
	for _, s := range chain.Steps[:positions[0].stepIndex] {
		if s.Event.EN == warningProposed && !ev.wasProposed(i) {
			return nil, newRefusal(WrongOrder, chain.Clause, ev.describeStep(s))
		}
	}
	return nil, nil
}

// wasProposed reports whether event i was proposed since the warning last changed. Only the newest proposal counts. If
// that proposal names a colour, event i must have the same colour or clear the warning.
func (ev *evaluator) wasProposed(i int) bool {
	for j := i - 1; j > ev.latestWarning(i-1); j-- {
		if e := &ev.events[j]; e.Kind == warningProposed {
			c, ok := ev.Colour(e.Attrs["colour"])
			return !ok || ev.events[i].Kind == warningCleared || c.EN == ev.colourOf(i).EN
		}
	}
	return false
}
