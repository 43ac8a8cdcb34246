package intel

import (
	"sync/atomic"
	"time"
)

// budgetSlack is how far repaidAt may lie in the future before patterns are throttled. It allows short bursts of work.
const budgetSlack = 2 * time.Second

// workerBudget keeps the evaluation of threat intelligence patterns from starving a worker's packet processing. The
// cost of each pattern is bounded, but a thousand patterns at that bound take a second per event.
//
// While patterns use less than half of the worker's time, all are evaluated. Beyond that, they share a quarter of a
// core evenly, and a pattern that has exceeded its share is skipped.
//
// A budget works like a leaky bucket: work moves repaidAt into the future, and the passing of time repays the debt.
// Times are durations since an arbitrary fixed instant.
type workerBudget struct {
	repaidAt time.Duration // when the work done so far will have been repaid
}

// patternBudget is the budget of one pattern. It is charged only while the worker is overloaded.
type patternBudget struct{ repaidAt atomic.Int64 }

func (b *patternBudget) isExhausted(now time.Duration) bool {
	return time.Duration(b.repaidAt.Load()) > now+budgetSlack
}

// charge accounts for the time that one pattern took. patternCount is the number of patterns that share the budget.
func (b *workerBudget) charge(pattern *patternBudget, patternCount int, from, to time.Duration) {
	// cap the charge, so that a single stall of the machine does not look like an overload
	took := min(to-from, budgetSlack/4)
	// Work is charged double, because patterns may use half of the worker's time. The debt is capped, so that
	// throttling ends soon after an overload.
	b.repaidAt = min(max(b.repaidAt, from)+2*took, to+2*budgetSlack)
	if b.repaidAt > to+budgetSlack {
		// The worker is overloaded. This pattern's even share of a quarter of a core is 1/(4*patternCount), so charge
		// its time multiplied by 4*patternCount.
		pattern.repaidAt.Store(max(pattern.repaidAt.Load(), int64(from)) + 4*int64(patternCount)*int64(took))
	}
}
