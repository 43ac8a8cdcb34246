package stats

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Statistics returns the statistics of a period within a scope, with each region's current vulnerabilities. A scope is
// a site code, which includes the sites below unless it is followed by "!". The empty scope is this site's whole
// subtree. The regions are the scope's top site alone, and each of its children with the sites below that child.
// Counting stops at until, or at the end of the period if that is earlier.
func (c *Counter) Statistics(ctx context.Context, scope string, p Period, until time.Time) (*Summary, error) {
	t, err := c.count(ctx, scope, nil, p, until, false /* countsGroups */)
	if err != nil {
		return nil, err
	}
	return &t.Summary, t.countVulnerabilities()
}

// countVulnerabilities sets the measures Findings (open vulnerabilities) and Fixed for each region and for the total. A
// tally accumulates the statistics of one period. Its callback t.CountVulnerabilities runs the same query as the list
// of vulnerabilities, so that the two agree.
func (t *tally) countVulnerabilities() error {
	count := func(scope string, into Counts) error {
		open, fixed, err := t.CountVulnerabilities(scope)
		if err != nil {
			return fmt.Errorf("count the vulnerabilities: %w", err)
		}
		into[Findings] = int64(open)
		into[Fixed] = int64(fixed)
		return nil
	}
	for _, r := range t.Regions {
		if err := count(r.Scope, r.Counts); err != nil {
			return err
		}
	}
	if err := count(t.Scope, t.Total); err != nil {
		return err
	}
	// The remainder is the total minus the sum of the regions, without zero values. It comes from sites that have left
	// the tree.
	unattributed := t.remainder(t.Regions)
	// Keep only the two vulnerability measures, and only if they are positive. They get a row without a region, so that
	// the rows add up to the total.
	maps.DeleteFunc(unattributed, func(measure string, n int64) bool {
		isVulnerabilityMeasure := measure == Findings || measure == Fixed
		return !isVulnerabilityMeasure || n < 0
	})
	if len(unattributed) > 0 {
		t.Regions = append(t.Regions, Row{Counts: unattributed})
	}
	return nil
}

// Overview holds a period's statistics for managers. It compares them with the previous period, and shows for each
// region how its alerts were handled and its security posture score.
//
// Now is the requested period. Its total and regions include the measures of alert groups. Before covers the
// same elapsed time of the previous period, and has no vulnerabilities and no rows for units (member organizations).
// Score is the current posture score of the whole scope, and is nil if the scope has no assets.
type Overview struct {
	Now    Summary `json:"now" doc:"total and regions also count groups, unassigned, taken and take_seconds"`
	Before Summary `json:"before" doc:"as much of the period before as has passed of this one; without units and vulnerabilities"`
	Score  *int    `json:"score,omitempty" doc:"of the scope's posture now; absent without assets"`
	// Scores holds the current posture score of each region, keyed by the region's scope.
	Scores  map[string]int `json:"scores" doc:"the same by the scope of a region"`
	Partial bool           `json:"partial,omitempty" doc:"some alert groups could not be counted"`
	Loading bool           `json:"loading,omitempty" doc:"with no_wait: the alert groups are not counted yet; ask again"`
}

// Overview counts a period and the one before it within a scope. With noWait, the result is marked as loading while
// the daily totals are being filled.
func (c *Counter) Overview(ctx context.Context, scope string, p Period, until time.Time, noWait bool) (*Overview, error) {
	current, err := c.count(ctx, scope, nil, p, until, true /* countsGroups */)
	if err != nil {
		return nil, err
	}
	previous, err := current.newPreviousTally()
	if err != nil {
		return nil, err
	}
	previous.countsGroups = true
	if err := previous.countTotals(ctx); err != nil {
		return nil, err
	}
	// Missing lists the sites that did not answer in full.
	slices.Sort(previous.Missing)
	if err := previous.findCoverage(); err != nil {
		return nil, err
	}
	o := &Overview{Scores: map[string]int{}}
	for _, t := range []*tally{current, previous} {
		o.Partial = o.Partial || t.Coverage.lacksGroups()
		o.Loading = o.Loading || noWait && t.Coverage.HasGap(GapCounting)
	}
	if err := o.addScores(ctx, current); err != nil {
		return nil, fmt.Errorf("score the posture: %w", err)
	}
	err = current.countVulnerabilities()
	o.Now, o.Before = current.Summary, previous.Summary
	return o, err
}

func (o *Overview) addScores(ctx context.Context, t *tally) (err error) {
	// The whole scope comes first, because the regions' scores are derived from it.
	o.Score, err = t.Score(ctx, t.Scope)
	if err != nil {
		return err
	}
	for _, r := range t.Regions {
		score, err := t.Score(ctx, r.Scope)
		if err != nil {
			return err
		}
		if score != nil {
			o.Scores[r.Scope] = *score
		}
	}
	return nil
}
