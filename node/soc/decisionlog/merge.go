package decisionlog

import (
	"cmp"
	"slices"
	"time"

	"fengsui/cascade/acts"
)

// mergeActs returns the sorted acts of a case, each once. The ID of a copy is only claimed, so it never displaces an
// original, nor the copy of a higher site.
func mergeActs(originals, copies []acts.Act) []acts.Act {
	if len(copies) == 0 {
		return originals
	}
	slices.SortStableFunc(copies, func(a, b acts.Act) int {
		return cmp.Compare(len(a.Origin.Prefix()), len(b.Origin.Prefix()))
	})
	merged := slices.Clone(originals)
	known := collectIDs(originals)
	for _, a := range copies {
		if !known[a.ID] {
			known[a.ID] = true
			merged = append(merged, a)
		}
	}
	slices.SortFunc(merged, acts.Compare)
	return merged
}

func collectIDs(list []acts.Act) map[string]bool {
	ids := make(map[string]bool, len(list))
	for _, a := range list {
		ids[a.ID] = true
	}
	return ids
}

// rebaseDraft checks a draft against all acts of its case, and adapts it to a log that stores only some of them. It
// returns the act that the draft will become.
func rebaseDraft(log *acts.Log, d *acts.Draft, all, stored []acts.Act, now time.Time) (acts.Act, error) {
	if !d.Unjudged && len(d.Seen) != len(all) {
		return acts.Act{}, acts.ErrChanged
	}
	d.At = cmp.Or(d.At, now)
	d.Seen = all
	act := log.Preview(*d)
	d.MinOrder = act.Order
	d.Seen = stored
	return act, nil
}

// isCaseFull reports whether the expiring log takes no further act of its site on a case with these acts.
func isCaseFull(log *acts.Log, list []acts.Act) bool {
	own := 0
	for _, a := range list {
		if a.Origin == log.Site {
			own++
		}
	}
	return own >= acts.MaxCaseActs
}
