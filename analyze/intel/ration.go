package intel

import (
	"sync/atomic"
	"time"
)

// budgetSlack is how far work may run ahead of its share before that counts.
const budgetSlack = 2 * time.Second

// workerBudget keeps patterns from taking a worker away from its packets. Each pattern is bounded, but a thousand at their bounds take a second an event.
// While they use less than half of the worker's time, all are evaluated. Beyond that they share a quarter of a core evenly, and the costly ones sit out.
//
// Moments are durations since any fixed one.
type workerBudget struct {
	due time.Duration // when the work done so far is paid for
}

// patternBudget is when one pattern has paid for its work.
type patternBudget struct{ due atomic.Int64 }

func (b *patternBudget) isExhausted(now time.Duration) bool {
	return time.Duration(b.due.Load()) > now+budgetSlack
}

// charge books the work of one among so many patterns.
func (b *workerBudget) charge(s *patternBudget, patterns int, from, to time.Duration) {
	took := min(to-from, budgetSlack/4) // a machine that stood still once is no overload
	if b.due = min(max(b.due, from)+2*took, to+2*budgetSlack); b.due > to+budgetSlack {
		s.due.Store(max(s.due.Load(), int64(from)) + 4*int64(patterns)*int64(took))
	}
}
