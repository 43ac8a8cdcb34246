package stats

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/node/soc/triage"
)

// Statistics returns the statistics of a period within a scope, with each region's current vulnerabilities. A scope is
// a site code, which includes the sites below unless it is followed by "!". The empty scope is this site's whole
// subtree. The regions are the scope's top site alone, and each of its children with the sites below that child.
// Counting stops at until, or at the end of the period if that is earlier.
func (c *Counter) Statistics(ctx context.Context, scope string, p Period, until time.Time) (*Summary, error) {
	t, err := c.count(ctx, scope, nil, p, until)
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
// Now is the requested period. Its total and regions include the measures that countWorkload adds. Before covers the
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

// Overview counts a period and the one before it within a scope. With noWait, it leaves out the alert groups if they
// first have to be loaded.
func (c *Counter) Overview(ctx context.Context, scope string, p Period, until time.Time, noWait bool) (*Overview, error) {
	current, err := c.count(ctx, scope, nil, p, until)
	if err != nil {
		return nil, err
	}
	from, to := p.previousRange(current.Until)
	previousPeriod := periodAt(p.Kind, from)
	if p.Kind == DayRange {
		// A range of days is named FIRST_LAST. The previous range ends on the day before p begins.
		previousPeriod = periodNamed(from.Format(time.DateOnly)+"_"+p.From.Add(-day).Format(time.DateOnly), until)
	}
	previous, err := c.newTally(scope, previousPeriod, to)
	if err != nil {
		return nil, err
	}
	if err := previous.countTotals(ctx); err != nil {
		return nil, err
	}
	// Missing lists the sites that did not answer in full.
	slices.Sort(previous.Missing)
	o := &Overview{Scores: map[string]int{}}
	for _, t := range []*tally{current, previous} {
		workloads, err := t.countWorkload(ctx, noWait)
		if err != nil {
			return nil, fmt.Errorf("count the alert groups of %s: %w", t.Period.Name, err)
		}
		o.Partial = o.Partial || workloads.Partial
		o.Loading = o.Loading || workloads.Loading
	}
	if err := o.addScores(ctx, current); err != nil {
		return nil, fmt.Errorf("score the posture: %w", err)
	}
	err = current.countVulnerabilities()
	o.Now, o.Before = current.Summary, previous.Summary
	return o, err
}

// countWorkload adds the measures of alert handling to the total and the regions: all alert groups, the unassigned
// ones, those that a user has acted on (Taken), and how long those had waited in total (TakeSeconds).
func (t *tally) countWorkload(ctx context.Context, noWait bool) (triage.Workloads, error) {
	if !t.Until.After(t.Period.From) {
		return triage.Workloads{}, nil
	}
	all, err := t.Workload(ctx, triage.Filter{Scope: triage.Scope(t.Scope), From: t.Period.From, To: t.Until, NoWait: noWait})
	for _, site := range slices.Sorted(maps.Keys(all.Sites)) {
		w := all.Sites[site]
		for _, counts := range []Counts{t.Total, t.regionCounts(site)} {
			counts[Groups] += int64(w.Groups)
			counts[CriticalGroups] += int64(w.Levels[0])
			counts[HighGroups] += int64(w.Levels[1])
			counts[Unassigned] += int64(w.Unassigned)
			counts[Taken] += int64(w.ActedOn)
			counts[TakeSeconds] += w.WaitSeconds
		}
	}
	return all, err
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
