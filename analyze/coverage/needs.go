package coverage

import (
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/windows"
)

// Need describes the data that a detection requires in order to raise an alert. A Kind is a group of log events that
// one logging setting on a host switches on together, and a Set is a bit set of kinds.
type Need struct {
	Traffic bool // captured traffic is enough
	// Inventory is set if it works only on what the check of a machine has found there. No log can supply that.
	Inventory bool
	// Steps has one Set for each event that the detection waits for. Any one kind in the Set can supply that event.
	// Steps is empty if the detection cannot work from logs.
	Steps []Set
	// Codes are the values of Windows events in which the detection looks for a message code, such as %%14674. It
	// misses the events whose sender has translated them.
	Codes windows.CodeSet
}

// IsMetBy reports whether the detection can raise an alert from logs of these kinds.
func (n Need) IsMetBy(kinds Set) bool {
	return len(n.Steps) > 0 && !slices.ContainsFunc(n.Steps, func(step Set) bool { return step&kinds == 0 })
}

// Kinds returns all kinds that can supply an event to the detection.
func (n Need) Kinds() Set {
	var all Set
	for _, step := range n.Steps {
		all |= step
	}
	return all
}

// NeedOf returns the need of the built-in detection with an ID.
func NeedOf(id string) Need {
	if need, ok := builtinNeeds()[id]; ok {
		return need
	}
	return Need{Traffic: true} // all other detections are signatures or web attack checks
}

// builtinNeeds returns the needs of the built-in Sigma rules and scenarios, by name. A scenario is a detection that
// correlates events, with one condition for each step.
var builtinNeeds = sync.OnceValue(func() map[string]Need {
	all := catalog.Select(nil)                         // nil selects every detection
	set, _ := sigma.Compile(all.Sigma, rule.Options{}) // a test of package logrules checks that none is refused
	needs := deriveRuleNeeds(set)
	for _, s := range all.Scenarios {
		need := Need{Traffic: true}
		for _, step := range sigma.SetOf(s.Conditions()).Rules() {
			// A sample holds the properties that all events of one type share. trafficSample stands for all events from
			// captured traffic, and canMatch reports whether the rule can match such an event.
			need.Traffic = need.Traffic && trafficSample.canMatch(step)
			need.Steps = append(need.Steps, findSuppliers(step))
			need.Codes |= findCodes(step.Condition, true)
		}
		if slices.Contains(need.Steps, 0) { // no kind of log can supply one of the steps
			need.Steps = nil
		}
		needs[s.Name] = need
	}
	return needs
})

// deriveRuleNeeds returns the needs of Sigma rules by their names.
func deriveRuleNeeds(set *sigma.Set) map[string]Need {
	byName := map[string]*sigma.Rule{}
	for _, r := range set.Rules() {
		byName[r.Name] = r
	}
	needs := map[string]Need{}
	for name, r := range byName {
		if !r.Correlates && (r.Source.Service == "inventory" || testsField(r.Condition, "CanRun")) {
			needs[name] = Need{Inventory: true}
		} else {
			needs[name] = Need{Steps: deriveSteps(r, byName), Codes: deriveCodes(r, byName)}
		}
	}
	return needs
}

func testsField(expr *rule.Expr, field string) bool {
	return expr.Op == rule.Is && expr.Test.Field == field ||
		slices.ContainsFunc(expr.Of, func(part *rule.Expr) bool { return testsField(part, field) })
}

// deriveSteps returns Need.Steps for a Sigma rule. For a correlation rule, r.Window.Rules names the input rules. A
// temporal correlation needs an event for each of them.
func deriveSteps(r *sigma.Rule, byName map[string]*sigma.Rule) []Set {
	if !r.Correlates {
		return []Set{findSuppliers(r)}
	}
	var inputs Need
	for _, name := range r.Window.Rules {
		inputs.Steps = append(inputs.Steps, deriveSteps(byName[name], byName)...)
	}
	if r.Window.Type == rule.Temporal || r.Window.Type == rule.TemporalOrdered {
		return inputs.Steps
	}
	// Any other correlation aggregates the hits of its input rules, so one of those rules is enough.
	return []Set{inputs.Kinds()}
}

// deriveCodes returns Need.Codes for a Sigma rule.
func deriveCodes(r *sigma.Rule, byName map[string]*sigma.Rule) (codes windows.CodeSet) {
	if !r.Correlates {
		return findCodes(r.Condition, true)
	}
	for _, name := range r.Window.Rules {
		codes |= deriveCodes(byName[name], byName)
	}
	return codes
}

// findCodes returns the values in which a condition looks for a message code. positive is false under an odd number of
// NOTs. A code there only excludes events, so the rule misses none without it.
func findCodes(expr *rule.Expr, positive bool) (codes windows.CodeSet) {
	if expr.Op == rule.Is && positive {
		return windows.FindCodeSet(expr.Test.Field, strings.Join(expr.Test.Pattern, "*"))
	}
	if expr.Op == rule.Not {
		positive = !positive
	}
	for _, part := range expr.Of {
		codes |= findCodes(part, positive)
	}
	return codes
}

// KindsWithCodes returns the kinds whose events have one of the values.
func KindsWithCodes(codes windows.CodeSet) (s Set) {
	for _, id := range codes.EventIDs() {
		s |= KindsOf(sigma.WindowsType("Security", id))
	}
	return s
}

// findSuppliers returns the kinds that have events which r can match.
func findSuppliers(r *sigma.Rule) Set {
	return Select(func(k *Kind) bool {
		return slices.ContainsFunc(samplesByKind()[k.ID], func(s sample) bool { return s.canMatch(r) })
	})
}
