package daily

import "slices"

// HasExactLabels reports whether ByCategory holds the whole category and unit of every alert.
func (t *Totals) HasExactLabels() bool {
	mayBeShortened := func(c AlertCount) bool { return max(len(c.Category), len(c.Unit)) >= maxTextBytes }
	return len(t.ByCategory) < maxAlertKeys && !slices.ContainsFunc(t.ByCategory, mayBeShortened)
}
