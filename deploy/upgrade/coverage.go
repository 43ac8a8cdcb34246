package upgrade

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// MinHealthyFor is the lower bound of Trial.HealthyFor. After an upgrade, the new program runs on trial: it must
	// stay healthy for HealthyFor, and then confirms itself. The supervisor, which is the process that started the
	// program, rolls back a program that has lost sources or rules. The lower bound gives it time to do so before the
	// confirmation.
	MinHealthyFor = 4 * time.Second

	coveragePollInterval = 500 * time.Millisecond
)

// Coverage lists the sources that a running node monitors, and the rules that it applies.
type Coverage struct {
	Sources []string       `json:"sources,omitempty"` // capture interfaces and log inputs that have not failed
	Rules   map[string]int `json:"rules,omitempty"`   // number of rules in force, by kind
	Applied []string       `json:"applied,omitempty"` // policies whose rules are in force
	// Builtin counts, by kind, the rules in Rules that come with the program. An older release may lack them, so
	// lostRules does not expect them of the program on trial. Only a downgrade gets this allowance: unless the operator
	// has allowed one, Builtin is cleared in the coverage that is recorded before the trial.
	Builtin map[string]int `json:"builtin,omitempty"`
	// Versions is compared before and after, to recognize rules that the operator has changed meanwhile.
	Versions map[string]uint64 `json:"versions,omitempty"` // newest issued version of each policy that affects rules
}

// Inspector lets a supervisor query the node that it runs.
type Inspector interface {
	// ReadCoverage queries the running node for its coverage.
	ReadCoverage(ctx context.Context) (Coverage, error)
	// IsConfigured reports whether the node's settings still name a source.
	IsConfigured(source string) bool
}

// missingSources lists the sources that were monitored before and are missing now, except those that the operator has
// removed.
func (c *Coverage) missingSources(current Coverage, isConfigured func(string) bool) []string {
	var lost []string
	for _, source := range c.Sources {
		if !slices.Contains(current.Sources, source) && isConfigured(source) {
			lost = append(lost, source)
		}
	}
	return lost
}

// lostRules lists the rules that were in force before and are missing now, except where the operator has changed a
// policy.
//
// The numbers of rules are compared only if no policy has changed. A release may retire some built-in rules, so a kind
// of rule counts as lost only when more than half of its expected rules are gone, or when it has no rule left.
func (c *Coverage) lostRules(current Coverage) []string {
	var lost []string
	isChanged := func(policy string) bool { return current.Versions[policy] > c.Versions[policy] }
	anyPolicyChanged := slices.ContainsFunc(slices.Collect(maps.Keys(current.Versions)), isChanged)
	if !anyPolicyChanged {
		for _, kind := range slices.Sorted(maps.Keys(c.Rules)) {
			expected := c.Rules[kind] - c.Builtin[kind]
			isGone := current.Rules[kind] == 0 && c.Rules[kind] > 0
			if isGone || 2*current.Rules[kind] < expected {
				lost = append(lost, fmt.Sprintf("%s %d → %d", kind, c.Rules[kind], current.Rules[kind]))
			}
		}
	}
	for _, policy := range c.Applied {
		if !slices.Contains(current.Applied, policy) && !isChanged(policy) {
			lost = append(lost, policy)
		}
	}
	return lost
}

// coverageError is the reason that the supervisor rejected a program that was otherwise running.
type coverageError struct{ reason error }

func (e *coverageError) Error() string { return e.reason.Error() }

// watchCoverage compares the coverage of the program on trial with that of its predecessor. The program's own
// confirmation is not enough, because it may be an earlier release that makes no such check. stateAtStart is the
// upgrade state at the time when the program was started. watchCoverage returns nil when the trial has passed or ctx
// has ended.
func (d Dir) watchCoverage(ctx context.Context, inspector Inspector, stateAtStart State) error {
	trial := stateAtStart.Trial
	ticker := time.NewTicker(coveragePollInterval)
	defer ticker.Stop()
	var lostSince, silentSince time.Time
	rulesRestored := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		trialEnded := !d.isOnTrial(stateAtStart)
		// HealthyDeadline is the time limit of the whole trial. It also serves as the timeout of one query, and as the
		// time for which the program may fail to answer after the trial has ended.
		current, err := readCoverageWithin(ctx, inspector, trial.HealthyDeadline)
		if err != nil {
			if !trialEnded {
				continue // it is still starting
			}
			if silentSince.IsZero() {
				silentSince = time.Now()
			}
			if ctx.Err() == nil && time.Since(silentSince) >= trial.HealthyDeadline {
				return &coverageError{fmt.Errorf("did not report its sources and rules: %w", err)}
			}
			continue
		}
		lost := trial.Coverage.missingSources(current, inspector.IsConfigured)
		if !rulesRestored { // once all rules are back, only a policy can remove them, so stop checking
			lostRules := trial.Coverage.lostRules(current)
			rulesRestored = len(lostRules) == 0
			lost = append(lost, lostRules...)
		}
		switch {
		case len(lost) == 0 && trialEnded:
			return nil
		case len(lost) == 0:
			lostSince = time.Time{}
		case lostSince.IsZero():
			lostSince = time.Now()
		// The loss has lasted for half of the time for which the program must stay healthy.
		case time.Since(lostSince) >= trial.HealthyFor/2:
			return &coverageError{fmt.Errorf("lost sources or rules: %s", strings.Join(lost, ", "))}
		}
	}
}

func readCoverageWithin(ctx context.Context, inspector Inspector, timeout time.Duration) (Coverage, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return inspector.ReadCoverage(ctx)
}

// reject rolls back to the program before a trial, even if the program on trial has confirmed itself meanwhile. It
// records the reason, and the ID of the upgrade request that began the trial.
func (d Dir) reject(stateAtStart State, reason string) error {
	return d.updateState(func(s *State) {
		// During a trial, Current still names the earlier program. Only the confirmation replaces it.
		s.Current = stateAtStart.Current
		s.Trial = nil
		s.LastRequestID = stateAtStart.Trial.RequestID
		s.Failure = stateAtStart.Trial.Version + " " + reason
	})
}
