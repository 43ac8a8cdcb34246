package sigma

import "time"

// Cost is the profiling data of one rule. A rule's triggers are comparisons of which at least one must hold for the
// rule to match. The rule's full condition is evaluated only if a trigger holds.
type Cost struct {
	Judged  uint64        // number of events for which the full condition was evaluated
	Matched uint64        // number of those events that matched
	Time    time.Duration // time spent on the condition and on the triggers
	Always  bool          // the rule has no trigger, so it is evaluated for every event of its log source
}

// Measure turns on profiling of each rule, which slows the evaluator down.
func (ev *Evaluator) Measure() { ev.costs = make([]Cost, len(ev.set.rules)) }

// Costs returns the profiling data, indexed by Rule.Number.
func (ev *Evaluator) Costs() []Cost { return ev.costs }

// evalMeasured evaluates a rule, records its cost, and calls onMatch if the rule matches.
func (ev *Evaluator) evalMeasured(ruleIndex int32, onMatch func(int32)) {
	cost := &ev.costs[ev.m.rules[ruleIndex].Number]
	start := time.Now()
	matched := ev.eval(&ev.m.conds[ruleIndex])
	cost.Time += time.Since(start)
	cost.Judged++
	// The generation identifies the current event. A rule that is evaluated without being triggered has no trigger.
	triggeredByEvent := ev.triggeredIn[ruleIndex] == ev.generation
	cost.Always = cost.Always || !triggeredByEvent
	if matched {
		cost.Matched++
		onMatch(ruleIndex)
	}
}

// measureComparison times one atom on one field of the event. An atom is a single comparison, shared by all rules that
// make it. The time is split evenly among the rules that the atom triggers.
func (ev *Evaluator) measureComparison(atomIndex, fieldIndex int32) {
	start := time.Now()
	ev.compare(&ev.m.atoms[atomIndex], fieldIndex)
	timePerRule := time.Since(start) / time.Duration(len(ev.m.rulesByTrigger[atomIndex]))
	for _, r := range ev.m.rulesByTrigger[atomIndex] {
		ev.costs[ev.m.rules[r].Number].Time += timePerRule
	}
}
