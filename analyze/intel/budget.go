package intel

import (
	"sync/atomic"
	"time"
)

// budgetSlack is how far work may exceed its budget before it is throttled.
const budgetSlack = 2 * time.Second

// workerBudget keeps patterns from starving a worker's packet processing. Each pattern is bounded, but a thousand at
// their bounds take a second per event. While patterns use less than half of the worker's time, all are evaluated.
// Beyond that they share a quarter of a core evenly, and expensive ones are skipped.
//
// Times are durations since an arbitrary fixed instant.
type workerBudget struct {
	repaidAt time.Duration // when the budget catches up with the work done so far
}

// patternBudget holds the time at which one pattern's budget catches up with its work.
type patternBudget struct{ repaidAt atomic.Int64 }

func (b *patternBudget) isExhausted(now time.Duration) bool {
	return time.Duration(b.repaidAt.Load()) > now+budgetSlack
}

// charge accounts for the time that one pattern took. patterns is the number of patterns that share the budget.
func (b *workerBudget) charge(pattern *patternBudget, patternCount int, from, to time.Duration) {
	took := min(to-from, budgetSlack/4) // a single stall of the machine is not an overload
	// Work is charged double, because patterns may use half of the worker's time.
	b.repaidAt = min(max(b.repaidAt, from)+2*took, to+2*budgetSlack)
	if b.repaidAt > to+budgetSlack {
		// The worker is overloaded, so limit this pattern to its even share of a quarter of a core.
		pattern.repaidAt.Store(max(pattern.repaidAt.Load(), int64(from)) + 4*int64(patternCount)*int64(took))
	}
}
