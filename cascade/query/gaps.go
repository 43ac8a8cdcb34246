package query

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/internal/chinatime"
	"fengsui/internal/timeutil"
)

// Gap is a period of which a store has dropped or lost events. Both ends are included.
type Gap struct {
	Store  string    `json:"store"`
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`
	Events uint64    `json:"events,omitempty"` // 0 if the number is not known
}

// join returns one gap that covers both.
func (g Gap) join(other Gap) Gap {
	g.From = timeutil.Earlier(g.From, other.From)
	g.Until = timeutil.Later(g.Until, other.Until)
	if g.Events == 0 || other.Events == 0 {
		g.Events = 0
	} else {
		g.Events += other.Events
	}
	return g
}

// GapError, as a Searcher's error, means that it has searched all that it holds, and that the query touches these gaps.
// The answer is partial. The list must not be empty. The error also matches ErrBehind.
type GapError []Gap

// Error names the time from the first gap to the last, in Beijing time, and the number of events.
func (e GapError) Error() string {
	const layout = "2006-01-02 15:04"
	all := e[0]
	for _, g := range e[1:] {
		all = all.join(g)
	}
	from := all.From.In(chinatime.Zone()).Format(layout)
	until := all.Until.Add(time.Minute - 1).In(chinatime.Zone()).Format(layout)
	if all.Events == 0 {
		return fmt.Sprintf("an unknown number of events between %s and %s were lost, and could not be searched", from, until)
	}
	return fmt.Sprintf("%d events between %s and %s were lost, and could not be searched", all.Events, from, until)
}

// Is reports whether target is ErrBehind.
func (GapError) Is(target error) bool { return target == ErrBehind }

// JoinGaps sorts gaps by store and time, and joins those of a store that are up to a minute apart. It then joins the
// closest ones until at most limit are left, or one for each store. It reuses the memory of gaps.
func JoinGaps(gaps []Gap, limit int) []Gap {
	slices.SortFunc(gaps, func(a, b Gap) int { return cmp.Or(cmp.Compare(a.Store, b.Store), a.From.Compare(b.From)) })
	joined := gaps[:0]
	for _, g := range gaps {
		last := len(joined) - 1
		if last >= 0 && joined[last].Store == g.Store && g.From.Sub(joined[last].Until) <= time.Minute {
			joined[last] = joined[last].join(g)
		} else {
			joined = append(joined, g)
		}
	}
	for len(joined) > limit {
		i := findClosestGaps(joined)
		if i < 0 {
			break
		}
		joined[i] = joined[i].join(joined[i+1])
		joined = slices.Delete(joined, i+1, i+2)
	}
	return joined
}

// findClosestGaps returns the index of the first of two neighbours, or -1. It measures their distance against their
// age, so that recent gaps stay exact.
func findClosestGaps(sorted []Gap) int {
	newest := slices.MaxFunc(sorted, func(a, b Gap) int { return a.Until.Compare(b.Until) }).Until
	closest, least := -1, math.Inf(1)
	for i, next := range sorted[1:] {
		distance := next.From.Sub(sorted[i].Until).Hours() / (1 + newest.Sub(next.From).Hours())
		if next.Store == sorted[i].Store && distance < least {
			closest, least = i, distance
		}
	}
	return closest
}

// ListGaps returns the gaps that are the only reason why a site's answer is partial.
func ListGaps(s *wire.SiteAnswer) (gaps []Gap) {
	if s.GetCompleteness() != wire.Partial || s.GetCode() != wire.CodeGap {
		return nil // a node that does not know gaps has passed them on with another status
	}
	for _, g := range s.GetGaps() {
		from, until := time.Unix(0, g.GetFrom()).UTC(), time.Unix(0, g.GetUntil()).UTC()
		gaps = append(gaps, Gap{Store: g.GetStore(), From: from, Until: until, Events: g.GetEvents()})
	}
	return gaps
}

// setGaps makes a status partial if there are gaps. Its text names them for a release that does not read the list.
func setGaps(s *wire.SiteAnswer, gaps []Gap) {
	if len(gaps) == 0 {
		return
	}
	s.Completeness = wire.Partial
	s.Code = wire.CodeGap
	s.Text = GapError(gaps).Error()
	s.Gaps = nil
	gaps = JoinGaps(slices.Clone(gaps), wire.StoreGapsMax)
	for _, g := range gaps[:min(len(gaps), wire.StoreGapsMax)] {
		s.Gaps = append(s.Gaps, &wire.StoreGap{Store: g.Store, From: g.From.UnixNano(), Until: g.Until.UnixNano(), Events: g.Events})
	}
}

// hasSearchedAllItHolds reports whether asking the site again would find no more.
func hasSearchedAllItHolds(s *wire.SiteAnswer) bool {
	return s.GetCompleteness() == wire.Answered || len(ListGaps(s)) > 0
}
