package signature

import "time"

// Cost is the work that a rule has caused in a worker since Profile was turned on.
type Cost struct {
	Checks  uint64        // evaluations, on a packet or on one side of a transaction
	Matches uint64        // matches, before suppression and thresholds
	Time    time.Duration // evaluation time, excluding the prefilter
}

// Profile turns per-rule cost accounting on or off. It is off by default and then costs nothing. When it is on, each
// evaluation is timed. Turning it on resets the costs.
func (w *Worker) Profile(on bool) {
	w.costs = nil
	if on {
		w.costs = make([]Cost, len(w.set.sigs))
	}
}

// EachCost calls fn for each rule that has been evaluated since Profile was turned on, or since Swap last replaced the
// rule set. A bidirectional (<>) rule is compiled into one rule for each direction, and Meta.Duplicate is set in the
// reversed one.
func (w *Worker) EachCost(fn func(m *Meta, c Cost)) {
	for i := range w.costs {
		if w.costs[i].Checks > 0 {
			fn(&w.set.sigs[i].Meta, w.costs[i])
		}
	}
}

// recordCost accounts for an evaluation that started at begun and produced the given number of matches.
func (w *Worker) recordCost(s *sig, begun time.Time, matches int) {
	c := &w.costs[s.num]
	c.Checks++
	c.Matches += uint64(matches)
	c.Time += time.Since(begun)
}
