package background

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A job is failing once this many passes in a row have failed, over at least this time. Elections and restarts of other
// nodes take less.
const (
	failingAfterPasses = 3
	failingAfter       = time.Minute
)

// recoveredAfter is how long a pass of a continuous job must last to end a series of failures.
const recoveredAfter = time.Minute

// Status describes the passes of one job on this node.
type Status struct {
	Name             string
	Passes, Failures uint64 // since the node started
	// The other fields describe the failures since the last pass that succeeded.
	FailuresInRow int
	Since         time.Time
	LastError     string
	IsFailing     bool // the failures have lasted long enough to need attention
}

// Statuses lists the jobs that have run on this node, by name.
func (r *Runner) Statuses() []Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.SortedFunc(maps.Values(r.statuses), func(a, b Status) int { return cmp.Compare(a.Name, b.Name) })
}

// recordPass counts a pass. It logs the first failure of a series, and when the job becomes failing or recovers.
func (r *Runner) recordPass(job Job, err error) {
	name := job.Name
	hasLeader := true
	if r.Cluster != nil {
		_, hasLeader = r.Cluster.Leader()
	}
	before, after := r.update(name, func(s *Status) {
		s.Passes++
		if err == nil {
			s.endSeries()
			return
		}
		s.Failures++
		// Nothing can be written without a leader, and the ledger's own health check says so.
		if s.FailuresInRow == 0 || !hasLeader {
			s.Since = time.Now()
		}
		s.FailuresInRow++
		s.LastError = err.Error()
		s.IsFailing = !job.NoAlarm && s.FailuresInRow >= failingAfterPasses && time.Since(s.Since) >= failingAfter
	})
	switch {
	case r.Logger == nil:
	case after.FailuresInRow == 1:
		r.Logger.Warn("a background job failed and will be retried", "job", name, "error", err)
	case after.IsFailing && !before.IsFailing:
		r.Logger.Error("a background job keeps failing", "job", name, "failures", after.FailuresInRow, "error", err)
	case before.IsFailing && err == nil:
		r.Logger.Info("a background job works again", "job", name)
	}
}

// forgetFailures ends a job's series of failures. A fault that outlasts a leader is reported by the next one.
func (r *Runner) forgetFailures(name string) { r.update(name, (*Status).endSeries) }

func (s *Status) endSeries() { *s = Status{Name: s.Name, Passes: s.Passes, Failures: s.Failures} }

func (r *Runner) update(name string, change func(*Status)) (before, after Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.statuses == nil {
		r.statuses = map[string]Status{}
	}
	before = r.statuses[name]
	after = before
	after.Name = name
	change(&after)
	r.statuses[name] = after
	return before, after
}
