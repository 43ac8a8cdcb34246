package sigma

import "slices"

// Disable asks about every rule whether it is switched off. One that takes part in a correlation is still counted, and raises nothing itself; the others
// leave the set. It must be called before the set judges an event.
func (s *Set) Disable(off func(*Rule) bool) {
	s.rules = slices.DeleteFunc(s.rules, func(r *Rule) bool {
		if !off(r) {
			return false
		}
		r.Silent = true
		return !r.Counted() && r.Window == nil
	})
	for i, r := range s.rules {
		r.Number = i
	}
}
