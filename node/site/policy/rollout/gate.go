package rollout

import (
	"math"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy/reconciler"
)

// These are the measures that a gate checks. A gate is the health check that a wave of sites must pass before the next
// wave gets the version.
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
	// minBaselineAlerts is the smallest baseline for one watch period (the time for which a wave is observed), so that
	// a rise from one alert to three does not count as a flood.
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
	version  uint64
	plan     *wire.Rollout
	progress *wire.Progress
	sites    []api.PolicySite // sites of the open waves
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

// isInLatestWave reports whether a site belongs to the most recently opened wave.
func (g *gate) isInLatestWave(s api.PolicySite) bool { return s.Wave == len(g.progress.Passed)+1 }

// nodeVitals returns the rates of the site's nodes that run the version. In each, Now holds the current rates, Usual the
// baseline, and For the time since the version came into force.
func (g *gate) nodeVitals(site string) (list []reconciler.Vitals) {
	for _, r := range g.replies[site] {
		if r.Vitals.Version == g.version {
			list = append(list, r.Vitals)
		}
	}
	return list
}

// computeReadings computes all measures. The wave may pass if it is ready, meaning that it waits for no site, and no measure
// fails.
func (g *gate) computeReadings() (readings []*wire.Reading, ready bool) {
	readings = []*wire.Reading{
		g.alertRate(),
		g.maxIncrease(measureDrops, (*wire.Usual).GetDrops),
		g.maxIncrease(measureCPU, (*wire.Usual).GetCpu),
		g.countSites(measureRefused, func(s api.PolicySite) bool { return s.State == "refused" }),
		g.countSites(measureUnhealthy, g.isUnhealthy),
	}
	pending := g.pendingSites()
	waitingSince := timeOf(max(g.progress.Changed, g.plan.Begins))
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

// alertRate compares the alerts so far with the baseline for a whole watch period, so that a flood fails at once but a
// burst in the first second does not. It sums over the sites, because an attack on one site of a hundred says nothing
// about the version.
func (g *gate) alertRate() *wire.Reading {
	var alertCounts, allBaselines []float64
	r := g.countSites(measureAlerts, func(s api.PolicySite) bool {
		var alertCount, baseline, minBaseline float64
		for _, v := range g.nodeVitals(s.Site) {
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

// ratioToBaseline returns the sum of seen divided by the sum of baselines. A site whose baseline exceeds maxBaseline is
// scaled down to that.
func ratioToBaseline(alertCounts, baselines []float64, maxBaseline float64) float64 {
	var sumAlerts, sumBaselines float64
	for i := range baselines {
		scale := min(maxBaseline/baselines[i], 1)
		sumAlerts += scale * alertCounts[i]
		sumBaselines += scale * baselines[i]
	}
	return sumAlerts / sumBaselines
}

// isUnhealthy reports whether a site has a newly failing node. A missing reply counts only in the latest wave, because
// sites that have already passed lose their links for other reasons.
func (g *gate) isUnhealthy(s api.PolicySite) bool {
	vitals, applied := g.nodeVitals(s.Site), 0
	for _, n := range g.nodes {
		if n.Site == s.Site && n.Version == g.version && n.State == "applied" {
			applied++
		}
	}
	if g.isInLatestWave(s) && len(vitals) < applied {
		return true // a node that applied the version did not reply
	}
	newlyFailing := func(v reconciler.Vitals) bool { return v.Now.GetFailing() && !v.Usual.GetFailing() }
	return slices.ContainsFunc(vitals, newlyFailing)
}

// pendingSites returns the sites for which the latest wave is still waiting. It does not wait for a site that is
// offline or on hold, unless no site would then have tried the version.
func (g *gate) pendingSites() *wire.Reading {
	watchedTooBriefly := func(v reconciler.Vitals) bool { return v.For < time.Duration(g.plan.Watch) }
	// The version counts as tried in the roll-out's final wave, or once a site of the latest wave runs it or is
	// excused.
	isFinalWave := len(g.progress.Passed)+1 == len(g.plan.Waves)
	tried := isFinalWave || slices.ContainsFunc(g.sites, func(s api.PolicySite) bool {
		return g.isInLatestWave(s) && (len(g.nodeVitals(s.Site)) > 0 || g.isExcused("", s.Site))
	})
	return g.countSites(measureStalled, func(s api.PolicySite) bool {
		return g.isInLatestWave(s) &&
			(!tried || isPending(s.State) || slices.ContainsFunc(g.nodeVitals(s.Site), watchedTooBriefly))
	})
}
