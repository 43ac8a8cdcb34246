package rollout

import (
	"math"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/site/policy/reconciler"
)

// These are the measures that a gate checks. A roll-out gives a policy version to the sites in successive groups,
// called waves. A gate is the health check that a wave must pass before the next wave is opened, that is, gets the
// version. The baseline of a measure is its value before the version came into force.
const (
	measureAlerts  = "alerts"  // alerts of all sites that run the version, as a multiple of the baseline
	measureDrops   = "drops"   // increase at the worst node, in per cent of its packets
	measureCPU     = "cpu"     // increase at the worst node, in per cent of its processors
	measureRefused = "refused" // number of sites that refused the version
	// measureUnhealthy counts the sites with a node that has started failing, or has stopped responding after applying
	// the version.
	measureUnhealthy = "ailing"
	measureStalled   = "stalled" // sites for which a wave has waited too long
)

const (
	// minBaselineAlerts is the smallest baseline for one watch period, so that a rise from one alert to three does not
	// count as a flood. The watch period (wire.Rollout.Watch) is the time for which a wave is observed.
	minBaselineAlerts = 10
	maxSiteWeight     = 10               // cap on one site's baseline, as a multiple of the median site's
	stallTimeout      = 15 * time.Minute // time after the watch period until a wave counts as stalled
)

func defaultLimits() map[string]float64 {
	return map[string]float64{
		measureAlerts:    3,
		measureDrops:     0.1,
		measureCPU:       10,
		measureRefused:   0,
		measureUnhealthy: 0,
	}
}

// clampReading limits a value reported by another site, so that sums and JSON encoding cannot fail on it.
func clampReading(v float64) float64 {
	if math.IsNaN(v) {
		return 0
	}
	return min(max(v, 0), 1e12)
}

// failuresExcept returns the readings that are over their limits, except those of one measure. If except is "", it
// returns all of them.
func failuresExcept(readings []*wire.Reading, except string) []*wire.Reading {
	return slices.DeleteFunc(slices.Clone(readings), func(r *wire.Reading) bool {
		return r.Value <= r.Limit || r.Measure == except
	})
}

// excuseFailures makes the gate ignore the failures that stopped a roll-out, for those sites and those measures only.
func excuseFailures(p *wire.Progress) {
	p.Excused = append(p.Excused, failuresExcept(p.Readings, "")...)
	p.Readings = nil
}

// gate holds the inputs from which the health of a wave is evaluated.
type gate struct {
	kind     string
	version  uint64
	plan     *wire.Rollout
	progress *wire.Progress
	sites    []api.PolicySite // sites of all waves opened so far
	nodes    []api.PolicyState
	replies  map[string][]reconciler.Reply // by site
	now      time.Time
}

// isExcused reports whether a site is excluded from a measure. An empty measure matches any.
func (g *gate) isExcused(measure, site string) bool {
	return slices.ContainsFunc(g.progress.Excused, func(r *wire.Reading) bool {
		return (measure == "" || r.Measure == measure) && slices.Contains(r.Sites, site)
	})
}

// isInLatestWave reports whether a site belongs to the most recently opened wave. Waves are numbered from 1, and
// progress.Passed has one entry for each wave that has passed.
func (g *gate) isInLatestWave(s api.PolicySite) bool { return s.Wave == len(g.progress.Passed)+1 }

// nodeVitals returns the measurements of the site's nodes that run the version. In each, Now holds the current rates
// and Usual holds the baseline; both are of type wire.Usual. For is the time since the version came into force.
func (g *gate) nodeVitals(site string) (list []reconciler.Vitals) {
	for _, r := range g.replies[site] {
		if r.Vitals.Version == g.version {
			list = append(list, r.Vitals)
		}
	}
	return list
}

// computeReadings returns a reading for each measure. ready means that the latest wave is not waiting for any site. The
// wave may pass if it is ready and no reading exceeds its limit.
func (g *gate) computeReadings() (readings []*wire.Reading, ready bool) {
	readings = []*wire.Reading{
		g.alertRate(),
		g.maxIncrease(measureDrops, (*wire.Usual).GetDrops),
		g.maxIncrease(measureCPU, (*wire.Usual).GetCpu),
		g.countSites(measureRefused, func(s api.PolicySite) bool { return s.State == "refused" }),
		g.countSites(measureUnhealthy, g.isUnhealthy),
	}
	pending := g.pendingSites()
	// progress.Changed is when the roll-out was last paused or resumed, or when a wave last passed.
	waitingSince := timeutil.FromNanos(max(g.progress.Changed, g.plan.Begins))
	overdue := g.now.Sub(waitingSince) > time.Duration(g.plan.Watch)+stallTimeout
	if len(pending.Sites) > 0 && overdue {
		readings = append(readings, pending)
	}
	return readings, len(pending.Sites) == 0
}

// countSites returns a reading that counts and lists the matching sites, other than those excused from the measure.
func (g *gate) countSites(measure string, matches func(api.PolicySite) bool) *wire.Reading {
	r := &wire.Reading{Measure: measure, Limit: g.plan.Limits[measure]}
	for _, s := range g.sites {
		if !g.isExcused(measure, s.Site) && matches(s) {
			r.Value++
			r.Sites = append(r.Sites, s.Site)
		}
	}
	return r
}

// maxIncrease returns a reading whose value is the largest increase of a rate over its baseline at any node. It lists
// the sites that exceed the limit.
func (g *gate) maxIncrease(measure string, rate func(*wire.Usual) float64) *wire.Reading {
	worst := 0.0
	r := g.countSites(measure, func(s api.PolicySite) bool {
		siteIncrease := 0.0
		for _, v := range g.nodeVitals(s.Site) {
			siteIncrease = max(siteIncrease, clampReading(rate(v.Now)-rate(v.Usual)))
		}
		worst = max(worst, siteIncrease)
		return siteIncrease > g.plan.Limits[measure]
	})
	r.Value = worst
	return r
}

// alertRate returns a reading whose value is the number of alerts since the version came into force, as a multiple of
// the baseline. It lists the sites that exceed the limit on their own.
//
// The baseline always covers at least a whole watch period. A flood therefore fails the gate at once, but a short burst
// in the first second does not. The value is summed over all sites, because an attack on one site of a hundred says
// nothing about the version.
func (g *gate) alertRate() *wire.Reading {
	var alertCounts, allBaselines []float64
	// The callback also collects each site's totals, from which r.Value is computed afterwards.
	r := g.countSites(measureAlerts, func(s api.PolicySite) bool {
		var alertCount, baseline, minBaseline float64
		for _, v := range g.nodeVitals(s.Site) {
			// GetAlerts is a rate per second. Convert the current rate and the baseline rate to numbers of alerts.
			span := max(v.For, time.Duration(g.plan.Watch))
			alertCount += clampReading(v.Now.GetAlerts()) * max(v.For, time.Second).Seconds()
			baseline += clampReading(v.Usual.GetAlerts()) * span.Seconds()
			minBaseline = max(minBaseline, minBaselineAlerts*float64(span)/float64(g.plan.Watch))
		}
		if minBaseline > 0 { // the site runs the version
			alertCounts = append(alertCounts, alertCount)
			allBaselines = append(allBaselines, max(baseline, minBaseline))
		}
		return alertCount > g.plan.Limits[measureAlerts]*max(baseline, minBaseline)
	})
	if len(allBaselines) > 0 { // a site with a high baseline, real or claimed, must not hide a flood at the others
		median := slices.Sorted(slices.Values(allBaselines))[(len(allBaselines)-1)/2]
		uncapped := ratioToBaseline(alertCounts, allBaselines, math.Inf(1))
		capped := ratioToBaseline(alertCounts, allBaselines, maxSiteWeight*median)
		r.Value = max(uncapped, capped)
	}
	return r
}

// ratioToBaseline returns the sum of alertCounts divided by the sum of baselines. If a site's baseline exceeds
// maxBaseline, its baseline and its count are both scaled down by the same factor, so that the baseline equals
// maxBaseline.
func ratioToBaseline(alertCounts, baselines []float64, maxBaseline float64) float64 {
	var sumAlerts, sumBaselines float64
	for i := range baselines {
		scale := min(maxBaseline/baselines[i], 1)
		sumAlerts += scale * alertCounts[i]
		sumBaselines += scale * baselines[i]
	}
	return sumAlerts / sumBaselines
}

// isUnhealthy reports whether a site has a newly failing node. A missing reply counts as a failure only in the latest
// wave. A site of an earlier wave has already passed with this version, so a lost link there probably has another
// cause.
func (g *gate) isUnhealthy(s api.PolicySite) bool {
	vitals, applied := g.nodeVitals(s.Site), 0
	for _, n := range g.nodes {
		if n.Site == s.Site && n.Version == g.version && n.State == "applied" {
			applied++
		}
	}
	if g.isInLatestWave(s) && canBeWatched(s.Limits, g.kind) && len(vitals) < applied {
		return true // a node that applied the version did not reply
	}
	newlyFailing := func(v reconciler.Vitals) bool { return v.Now.GetFailing() && !v.Usual.GetFailing() }
	return slices.ContainsFunc(vitals, newlyFailing)
}

// pendingSites returns a reading that lists the sites for which the latest wave is still waiting. The wave waits for a
// site that has not reported its final state, or has run the version for less than the watch period. It does not wait
// for a site that is offline, is pinned to an earlier version, or cannot be watched.
func (g *gate) pendingSites() *wire.Reading {
	watchedTooBriefly := func(v reconciler.Vitals) bool { return v.For < time.Duration(g.plan.Watch) }
	// There is one exception: until the version has been tried, the wave waits for all its sites. The version counts as
	// tried once a site of the latest wave runs it or is excused. In the roll-out's final wave it always counts as
	// tried.
	isFinalWave := len(g.progress.Passed)+1 == len(g.plan.Waves)
	tried := isFinalWave || slices.ContainsFunc(g.sites, func(s api.PolicySite) bool {
		return g.isInLatestWave(s) && (len(g.nodeVitals(s.Site)) > 0 || g.isExcused("", s.Site))
	})
	return g.countSites(measureStalled, func(s api.PolicySite) bool {
		isAwaited := isPending(s.State) || slices.ContainsFunc(g.nodeVitals(s.Site), watchedTooBriefly)
		return g.isInLatestWave(s) && (!tried || (isAwaited && canBeWatched(s.Limits, g.kind)))
	})
}
