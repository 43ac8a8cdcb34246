package sigma

import "slices"

// Disable switches off the rules for which off returns true. A rule that takes part in a correlation is still counted,
// but raises no alert itself; the others are removed. It must be called before the set evaluates an event.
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
