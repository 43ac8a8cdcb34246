package main

import (
	"fmt"
	"slices"
)

// maxTimeouts is how often a failed part may use up the whole time before it has to wait for its turn.
const maxTimeouts = 2

// reason says why a part has its place in a run.
type reason string

const (
	forEveryRun reason = "always"
	forFailure  reason = "failed before"
	forChanges  reason = "changed"
	forTurn     reason = "in turn"
	forRequest  reason = "requested"
)

// step is a part as it is planned for one run.
type step struct {
	part
	reason     reason
	isNarrowed bool // it has only the changed ones of the part's packages
}

func (s step) String() string {
	if s.isNarrowed {
		return fmt.Sprintf("%s (%d changed)", s.name, len(s.checks[0].packages))
	}
	return s.name
}

func (r *runner) canRun(p part) bool { return p.when != withData || r.hasData }

// planCI returns the order of .ci/run: the fixed parts, those that have failed, the race detector for changed
// packages, and then the parts that have waited longest.
func (r *runner) planCI(rec record) ([]step, error) {
	var fixed, failures, changes, turns []step
	for _, p := range r.parts {
		h := rec.Parts[p.name]
		switch {
		case !r.canRun(p):
		case p.isFixed():
			fixed = append(fixed, step{part: p, reason: forEveryRun})
		case h.HasFailed && h.Timeouts < maxTimeouts:
			failures = append(failures, step{part: p, reason: forFailure})
		default:
			turns = append(turns, step{part: p, reason: forTurn})
		}
	}
	for _, s := range turns {
		if s.when != whenChanged {
			continue
		}
		changed, err := r.listChanged(rec.Parts[s.name].ChangesCommit)
		if err != nil {
			return nil, err
		}
		if narrowed, ok := narrowPart(s.part, changed); ok {
			changes = append(changes, narrowed)
		}
	}
	turns = rec.sortByWait(turns)
	// Large changes in every run would otherwise leave no time for any turn.
	var owed []step
	if rec.IsTurnOwed && len(turns) > 0 {
		owed = turns[:1]
	}
	return dropRepeats(slices.Concat(fixed, rec.sortByWait(failures), owed, rec.sortByWait(changes), turns)), nil
}

// narrowPart reduces a part to its changed packages, and reports whether it has any.
func narrowPart(p part, changed []string) (step, bool) {
	c := p.checks[0]
	total := len(c.packages)
	c.packages = slices.DeleteFunc(slices.Clone(c.packages), func(pkg string) bool {
		return !slices.Contains(changed, pkg)
	})
	p.checks = []check{c}
	return step{part: p, reason: forChanges, isNarrowed: len(c.packages) < total}, len(c.packages) > 0
}

// sortByWait returns steps that have the same reason, with the longest unrun first.
func (rec *record) sortByWait(steps []step) []step {
	if len(steps) == 0 {
		return nil
	}
	first := rec.Offset % len(steps)
	steps = slices.Concat(steps[first:], steps[:first])
	slices.SortStableFunc(steps, func(a, b step) int {
		if a.reason == forChanges {
			return rec.Parts[a.name].ChangesStarted.Compare(rec.Parts[b.name].ChangesStarted)
		}
		return rec.Parts[a.name].Started.Compare(rec.Parts[b.name].Started)
	})
	return steps
}

// dropRepeats removes the steps whose part runs whole before them.
func dropRepeats(steps []step) []step {
	var kept []step
	runsWhole := map[string]bool{}
	for _, s := range steps {
		if !runsWhole[s.name] {
			kept = append(kept, s)
			runsWhole[s.name] = !s.isNarrowed
		}
	}
	return kept
}

// planRequested returns the preparations, which every part needs, and then the wanted parts with the failed ones first.
func (r *runner) planRequested(rec record, isWanted func(part) bool) []step {
	var preparations, failures, others []step
	for _, p := range r.parts {
		switch {
		case p.when == prepare:
			preparations = append(preparations, step{part: p, reason: forEveryRun})
		case !isWanted(p) || !r.canRun(p):
		case rec.Parts[p.name].HasFailed:
			failures = append(failures, step{part: p, reason: forFailure})
		default:
			others = append(others, step{part: p, reason: forRequest})
		}
	}
	return slices.Concat(preparations, failures, others)
}

// countsForRound reports whether make check-all can do without a part: it has passed on this very code, or since the
// start of the run that is continued.
func (r *runner) countsForRound(rec record, p part) bool {
	h := rec.Parts[p.name]
	isSameCode := r.isClean && h.Commit == r.commit
	isInRound := !rec.RoundStarted.IsZero() && h.Passed.After(rec.RoundStarted)
	return !h.HasFailed && (isSameCode || isInRound)
}
