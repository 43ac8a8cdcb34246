package triage

import (
	"cmp"
	"fmt"
	"slices"

	"fengsui/analyze/exception"
)

// maxVariants limits the variants of a group. The last one stands for all further ones, with the details that they share.
const maxVariants = 16

// Variant counts the alerts of a group that have the same details.
type Variant struct {
	Details exception.Details `json:"details"`
	Alerts  uint64            `json:"alerts"`
}

// mergeVariants returns the union of two lists, and modifies neither.
func mergeVariants(a, b []Variant) []Variant {
	if len(b) == 0 {
		return a
	}
	merged := slices.Clone(a)
	for _, v := range b {
		i := slices.IndexFunc(merged, func(other Variant) bool { return other.Details == v.Details })
		switch {
		case i >= 0:
			merged[i].Alerts += v.Alerts
		case len(merged) < maxVariants:
			merged = append(merged, v)
		default:
			last := &merged[maxVariants-1]
			last.Details = last.Details.Intersect(v.Details)
			last.Alerts += v.Alerts
		}
	}
	return merged
}

// listVariants returns the variants of some groups, the most frequent first.
func listVariants(groups []*Group) []Variant {
	variants := []Variant{}
	for _, g := range groups {
		variants = mergeVariants(variants, g.Variants)
	}
	variants = slices.DeleteFunc(variants, func(v Variant) bool { return v.Details == exception.Details{} })
	slices.SortStableFunc(variants, func(a, b Variant) int { return cmp.Compare(b.Alerts, a.Alerts) })
	return variants
}

// countExcepted returns how many of the group's alerts are known to meet one of the exceptions.
func (g *Group) countExcepted(exceptions ...exception.Conditions) (count uint64) {
	for _, v := range g.Variants {
		if slices.ContainsFunc(exceptions, func(c exception.Conditions) bool { return c.Matches(v.Details) }) {
			count += v.Alerts
		}
	}
	return count
}

// countUnknown returns how many of the group's alerts lack a detail that would decide whether they meet the conditions.
func (g *Group) countUnknown(c exception.Conditions) uint64 {
	unknown := g.Count
	for _, v := range g.Variants {
		if c.Matches(v.Details) || !c.MayMatch(v.Details) {
			unknown -= min(unknown, v.Alerts)
		}
	}
	return unknown
}

// hasOtherAlerts reports whether the group has alerts that meet neither the conditions nor its earlier exceptions.
func (g *Group) hasOtherAlerts(c exception.Conditions, status *Status) bool {
	exceptions := []exception.Conditions{c}
	if status != nil {
		exceptions = append(exceptions, status.exceptions...)
	}
	return g.countExcepted(exceptions...) < g.Count
}

// isMarkExceeded reports whether the group was marked as false for its exceptions, and has had another alert since. A group
// from the event store has no variants, and keeps its mark.
func (s *Status) isMarkExceeded(g *Group) bool {
	return s.hasNarrowMark() && len(g.Variants) > 0 && g.countExcepted(s.exceptions...) < g.Count
}

func (s *Status) hasNarrowMark() bool { return s.isFalse() && s.isMarkNarrow }

func (s *Status) isFalse() bool { return s != nil && s.State == StateFalsePositive }

func (d *Decision) normalizeException() (err error) {
	d.Except, err = d.Except.Normalize()
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	case !d.Except.IsZero() && d.Verb != MarkFalsePositive:
		return fmt.Errorf("%w: only alerts marked as false positives can be suppressed", ErrInvalid)
	case d.Except.IsZero() && d.Suppress == MatchSite:
		return fmt.Errorf("%w: a suppression for a whole site needs a URL, a parameter, a program, a parent or an account", ErrInvalid)
	}
	return nil
}

// narrowAction limits the mark of a false positive, and its suppression, to the alerts that meet the conditions. If the
// group has other alerts too, the mark becomes a note, so that somebody still looks at those.
func narrowAction(action *Action, c exception.Conditions, group *Group, status *Status) (*Action, *Refusal) {
	if c.IsZero() {
		return action, nil
	}
	if group.countExcepted(c) == 0 {
		return nil, refuse("unmatched", "none of its alerts is known to meet the conditions of the exception")
	}
	action.Except = c
	if action.Order != nil {
		action.Order.Detector = exception.JoinDetector(action.Order.Detector, c)
	}
	if group.hasOtherAlerts(c, status) {
		action.Verb = Note
	}
	return action, nil
}
