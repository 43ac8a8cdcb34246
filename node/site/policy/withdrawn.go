package policy

import (
	"slices"
	"time"
)

// HasRules reports whether a change to a policy of this kind can withdraw a rule or an indicator.
func HasRules(kind string) bool {
	return slices.Contains([]string{KindRuleset, KindSigma, KindScenario, KindIndicators, KindOverrides, KindBuiltin}, kind)
}

// RuleID names a rule or an indicator as its alerts do.
type RuleID struct{ Detector, Name string }

// Period is a span of time. The zero value is all time.
type Period struct{ From, Until time.Time }

// WithdrawnRules holds the rules that one version of a policy has withdrawn.
type WithdrawnRules struct {
	Version uint64
	// Periods says which alerts of each rule are concerned. They are all, unless only an edit of the rule was undone.
	Periods   map[RuleID]Period
	AppliesTo func(site string) bool
}

// Covers reports whether all alerts of a rule between two times came from a withdrawn rule.
func (w *WithdrawnRules) Covers(rule RuleID, first, last time.Time) bool {
	period, isWithdrawn := w.Periods[rule]
	return isWithdrawn && !first.Before(period.From) && (period.Until.IsZero() || !last.After(period.Until))
}
