package rollout

import (
	"math"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/site/policy/reconciler"
)

// The measures of a gate.
const (
	measureAlerts    = "alerts"  // of all sites that run the version, in times the usual
	measureDrops     = "drops"   // rise at the worst node, in per cent of its packets
	measureCPU       = "cpu"     // rise at the worst node, in per cent of its processors
	measureRefused   = "refused" // sites
	measureUnhealthy = "ailing"  // sites with a node that has begun to fail, or has fallen silent with the version in force
	measureStalled   = "stalled" // sites that a wave has waited for in vain
)

const (
	minBaselineAlerts = 10               // so many in a watch are usual anywhere: three alerts after one are no flood
	maxSiteWeight     = 10               // of one site's alerts, in times those of the middle site
	stallTimeout      = 15 * time.Minute // beyond the watch, until a wave has stalled
)

func defaultLimits() map[string]float64 {
	return map[string]float64{measureAlerts: 3, measureDrops: 0.1, measureCPU: 10, measureRefused: 0, measureUnhealthy: 0}
}

// clampReading bounds a figure that another site has told, so that no sum or JSON text fails on it.
func clampReading(v float64) float64 {
	if math.IsNaN(v) {
		return 0
	}
	return min(max(v, 0), 1e12)
}

// failures picks the readings that are over their limits, but for those of one measure.
func failures(readings []*wire.Reading, except string) []*wire.Reading {
	return slices.DeleteFunc(slices.Clone(readings), func(r *wire.Reading) bool { return r.Value <= r.Limit || r.Measure == except })
}

// excuseFailures leaves out from now on what has stopped a roll-out: these sites, in these measures. Everything else still counts.
func excuseFailures(p *wire.Progress) {
	p.Excused, p.Readings = append(p.Excused, failures(p.Readings, "")...), nil
}

// gate is everything from which a wave is judged.
type gate struct {
	version  uint64
	plan     *wire.Rollout
	progress *wire.Progress
	sites    []api.PolicySite // of the waves that are open
	nodes    []api.PolicyState
	replies  map[string][]reconciler.Reply // by site
	now      time.Time
}

// isExcused tells whether a site is left out of a measure; "" stands for any.
func (g *gate) isExcused(measure, site string) bool {
	return slices.ContainsFunc(g.progress.Excused, func(r *wire.Reading) bool {
		return (measure == "" || r.Measure == measure) && slices.Contains(r.Sites, site)
	})
}

// isInLatestWave tells whether a site is of the wave that opened last.
func (g *gate) isInLatestWave(s api.PolicySite) bool { return s.Wave == len(g.progress.Passed)+1 }

// vitals are those of a site's nodes that run the version.
func (g *gate) vitals(site string) (list []reconciler.Vitals) {
	for _, r := range g.replies[site] {
		if r.Vitals.Version == g.version {
			list = append(list, r.Vitals)
		}
	}
	return list
}

// read takes all measures. The wave may pass when it is ripe and none of them fails.
func (g *gate) read() (readings []*wire.Reading, ready bool) {
	readings = []*wire.Reading{
		g.alertRate(),
		g.maxIncrease(measureDrops, (*wire.Usual).GetDrops),
		g.maxIncrease(measureCPU, (*wire.Usual).GetCpu),
		g.countSites(measureRefused, func(s api.PolicySite) bool { return s.State == "refused" }),
		g.countSites(measureUnhealthy, g.isUnhealthy),
	}
	awaited := g.pendingSites()
	if len(awaited.Sites) > 0 && g.now.Sub(timeOf(max(g.progress.Changed, g.plan.Begins))) > time.Duration(g.plan.Watch)+stallTimeout {
		readings = append(readings, awaited)
	}
	return readings, len(awaited.Sites) == 0
}

func (g *gate) countSites(measure string, holds func(api.PolicySite) bool) *wire.Reading {
	r := &wire.Reading{Measure: measure, Limit: g.plan.Limits[measure]}
	for _, s := range g.sites {
		if !g.isExcused(measure, s.Site) && holds(s) {
			r.Value, r.Sites = r.Value+1, append(r.Sites, s.Site)
		}
	}
	return r
}

func (g *gate) maxIncrease(measure string, of func(*wire.Usual) float64) *wire.Reading {
	worst := 0.0
	r := g.countSites(measure, func(s api.PolicySite) bool {
		here := 0.0
		for _, v := range g.vitals(s.Site) {
			here = max(here, clampReading(of(v.Now)-of(v.Usual)))
		}
		worst = max(worst, here)
		return here > g.plan.Limits[measure]
	})
	r.Value = worst
	return r
}

// alertRate sets what came against what is usual in a whole watch, so that a flood fails at once and a burst in the first second does not. It sums over the
// sites: that one of a hundred is attacked says nothing about the version.
func (g *gate) alertRate() *wire.Reading {
	var allSeen, allUsual []float64
	r := g.countSites(measureAlerts, func(s api.PolicySite) bool {
		var seen, usual, quiet float64
		for _, v := range g.vitals(s.Site) {
			span := max(v.For, time.Duration(g.plan.Watch))
			seen += clampReading(v.Now.GetAlerts()) * max(v.For, time.Second).Seconds()
			usual += clampReading(v.Usual.GetAlerts()) * span.Seconds()
			quiet = max(quiet, minBaselineAlerts*float64(span)/float64(g.plan.Watch))
		}
		if quiet > 0 { // it runs the version
			allSeen, allUsual = append(allSeen, seen), append(allUsual, max(usual, quiet))
		}
		return seen > g.plan.Limits[measureAlerts]*max(usual, quiet)
	})
	if len(allUsual) > 0 { // a site that is loud, or says that it is, must not hide a flood at the others
		median := slices.Sorted(slices.Values(allUsual))[(len(allUsual)-1)/2]
		r.Value = max(ratioToBaseline(allSeen, allUsual, math.Inf(1)), ratioToBaseline(allSeen, allUsual, maxSiteWeight*median))
	}
	return r
}

// ratioToBaseline divides the sums over all sites. One for which more than most is usual is scaled down to that.
func ratioToBaseline(seen, usual []float64, maxUsual float64) float64 {
	var sumSeen, sumUsual float64
	for i := range usual {
		scale := min(maxUsual/usual[i], 1)
		sumSeen, sumUsual = sumSeen+scale*seen[i], sumUsual+scale*usual[i]
	}
	return sumSeen / sumUsual
}

// isUnhealthy takes silence for illness in the latest wave alone: lines of sites that have passed are cut for other reasons.
func (g *gate) isUnhealthy(s api.PolicySite) bool {
	vitals, applied := g.vitals(s.Site), 0
	for _, n := range g.nodes {
		if n.Site == s.Site && n.Version == g.version && n.State == "applied" {
			applied++
		}
	}
	return g.isInLatestWave(s) && len(vitals) < applied || slices.ContainsFunc(vitals, func(v reconciler.Vitals) bool { return v.Now.GetFailing() && !v.Usual.GetFailing() })
}

// pendingSites names whom the latest wave waits for. A site that is away or holds is not waited for, unless then nobody would have tried the version.
func (g *gate) pendingSites() *wire.Reading {
	young := func(v reconciler.Vitals) bool { return v.For < time.Duration(g.plan.Watch) }
	tried := len(g.progress.Passed)+1 == len(g.plan.Waves) || slices.ContainsFunc(g.sites, func(s api.PolicySite) bool {
		return g.isInLatestWave(s) && (len(g.vitals(s.Site)) > 0 || g.isExcused("", s.Site))
	})
	return g.countSites(measureStalled, func(s api.PolicySite) bool {
		return g.isInLatestWave(s) && (!tried || isPending(s.State) || slices.ContainsFunc(g.vitals(s.Site), young))
	})
}
