package sigma

import "slices"

// Disable switches off the rules for which off returns true. It must be called before the set evaluates an event.
//
// A rule that feeds a correlation, or that is itself a correlation (its Window is set), stays in the set. Its hits are
// still counted, but it raises no alert. The other rules are removed.
func (s *Set) Disable(off func(*Rule) bool) {
	s.rules = slices.DeleteFunc(s.rules, func(r *Rule) bool {
		if !off(r) {
			return false
		}
		r.Silent = true
		return !r.FeedsCorrelation() && r.Window == nil
	})
	for i, r := range s.rules {
		r.Number = i
	}
}
