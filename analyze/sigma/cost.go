package sigma

import "time"

// Cost is what a rule took.
type Cost struct {
	Judged  uint64        // events for which its condition was evaluated, because something it cannot do without was there
	Matched uint64        // of those
	Time    time.Duration // for that, and for trying the comparisons that wake it
	Always  bool          // nothing wakes it: it is evaluated for every event of its log source
}

// Measure makes the judge note what each rule costs. It is slower from then on.
func (ev *Evaluator) Measure() { ev.costs = make([]Cost, len(ev.set.rules)) }

// Costs lists what rules took, by Rule.Number.
func (ev *Evaluator) Costs() []Cost { return ev.costs }

func (ev *Evaluator) evalMeasured(r int32, hit func(int32)) {
	c := &ev.costs[ev.m.rules[r].Number]
	start := time.Now()
	ok := ev.eval(&ev.m.conds[r])
	c.Time += time.Since(start)
	c.Judged++
	c.Always = c.Always || ev.seen[r] != ev.generation
	if ok {
		c.Matched++
		hit(r)
	}
}

// charge notes the time of a comparison with the rules that wait for it.
func (ev *Evaluator) charge(a, i int32) {
	start := time.Now()
	ev.compare(&ev.m.atoms[a], i)
	each := time.Since(start) / time.Duration(len(ev.m.triggers[a]))
	for _, r := range ev.m.triggers[a] {
		ev.costs[ev.m.rules[r].Number].Time += each
	}
}
