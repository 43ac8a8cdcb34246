package sigma

import "time"

// Cost is the profiling data of one rule.
type Cost struct {
	Judged  uint64        // events for which its condition was evaluated, because one of its triggers held
	Matched uint64        // evaluated events that matched
	Time    time.Duration // spent on evaluation and on its trigger comparisons
	Always  bool          // it has no trigger, and is evaluated for every event of its log source
}

// Measure turns on profiling of each rule, which slows the evaluator down.
func (ev *Evaluator) Measure() { ev.costs = make([]Cost, len(ev.set.rules)) }

// Costs returns the profiling data, indexed by Rule.Number.
func (ev *Evaluator) Costs() []Cost { return ev.costs }

// evalMeasured evaluates rule r, records its cost, and calls hit if it matches.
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

// measureComparison times the comparison of atom a with field i, and splits that time among the rules that the atom triggers.
func (ev *Evaluator) measureComparison(atomIndex, fieldIndex int32) {
	start := time.Now()
	ev.compare(&ev.m.atoms[atomIndex], fieldIndex)
	timePerRule := time.Since(start) / time.Duration(len(ev.m.triggers[atomIndex]))
	for _, r := range ev.m.triggers[atomIndex] {
		ev.costs[ev.m.rules[r].Number].Time += timePerRule
	}
}
