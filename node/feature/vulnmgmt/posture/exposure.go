package posture

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Query selects the vulnerabilities for an exposure report. The report covers every vulnerability that Package, Warning
// or Text names. Text is searched for CVE, CNVD and CNNVD numbers.
//
// A warning is a case that announces a threat to the sites below. Warning is the number of such a case. It selects the
// vulnerabilities in that warning's packages, and those that the warning's text mentions.
//
// Scope is a site code, and selects the assets of that site and all sites below it. With a trailing "!", it selects
// that site alone.
type Query struct {
	Scope string `query:"scope" pattern:"^[0-9]{6,12}!?$"`
	// Package names a warning package that is in force: a policy that lists vulnerabilities, and the rules and
	// indicators that detect attacks on them.
	Package string `query:"package" maxLength:"100" doc:"the name of a warning's package that is in force"`
	Warning string `query:"warning" maxLength:"40" doc:"the number of a warning: its packages, and the flaws that its text names"`
	Text    string `query:"q" maxLength:"2000" doc:"any text with numbers of CVE, CNVD or CNNVD"`
}

// Exposure lists the assets affected by some vulnerabilities, and the history of their states. Numbers holds the
// vulnerabilities' public IDs, such as CVE numbers. Total counts all affected assets, and Now counts them by their
// current state.
type Exposure struct {
	Numbers []string  `json:"numbers"`
	Assets  []Exposed `json:"assets" doc:"the first 500, the greatest risk first"`
	Total   int       `json:"total"`
	Now     Hour      `json:"now"`
	// Hours holds the hourly counts since the first asset was affected, covering at least one day and at most seven.
	Hours []Hour `json:"hours" doc:"since the first asset was concerned: from one day to seven"`
	// Unscanned counts the assets without a recent vulnerability scan, which may be affected too.
	Unscanned int  `json:"unsurveyed" doc:"assets at which nobody has lately looked: they may be exposed too"`
	Partial   bool `json:"partial,omitempty" doc:"some of the week's alerts could not be counted"`
}

// Exposed is an asset that has one of the vulnerabilities, or was attacked through one.
type Exposed struct {
	AssetRef
	Vulnerability *vulnmgmt.Row `json:"weakness,omitempty"`
	Timeline
}

// Timeline records when an asset entered each state. A zero time means never.
type Timeline struct {
	Vulnerable  time.Time `json:"weak,omitzero"`
	Attacked    time.Time `json:"attacked,omitzero"`
	Compromised time.Time `json:"fell,omitzero"`
	// Fixed is when the last of the vulnerabilities was fixed.
	Fixed time.Time `json:"mended,omitzero" doc:"the last of the flaws"`
}

// Hour counts assets by their state at the time At. That is a full hour, or the present for the last entry of a
// history. Vulnerable excludes the assets that had been fixed by then.
type Hour struct {
	At          time.Time `json:"at"`
	Vulnerable  int       `json:"weak" doc:"and not yet mended"`
	Attacked    int       `json:"attacked"`
	Compromised int       `json:"fallen"`
	Fixed       int       `json:"mended"`
}

const maxListedAssets = 500

var publicNumber = lazyregexp.New(`(CVE|CNVD|CNNVD)-\d{4,6}-\d{3,8}`)

// exposureFilter selects the vulnerabilities and alerts of an exposure report. numbers holds the public IDs of the
// vulnerabilities. detectors holds the rule IDs and indicators that detect attacks on them.
type exposureFilter struct{ numbers, detectors []string }

// filterOf collects the vulnerability numbers, rules and indicators that q refers to. Both lists are sorted.
func (svc *Service) filterOf(ctx context.Context, q Query) (filter exposureFilter, err error) {
	texts := []string{q.Text}
	packageMissing := q.Package != "" // until the named package is found
	if q.Warning != "" {
		// staffCaller reads the case with the rights of the site's staff, regardless of which user asked.
		v, err := svc.cfg.Cases.View(ctx, staffCaller, q.Warning)
		if err != nil {
			return filter, err
		}
		texts = append(texts, v.Title, v.Text)
		for _, report := range v.Reports {
			for _, f := range report.Fields {
				texts = append(texts, f.Value)
			}
		}
	}
	const maxNumbersInTexts = 1000
	allText := strings.ToUpper(strings.Join(texts, " "))
	filter.numbers = append([]string{}, publicNumber.FindAllString(allText, maxNumbersInTexts)...)
	for _, p := range svc.cfg.Vulnerabilities.Packages() {
		belongsToWarning := q.Warning != "" && p.Warning == q.Warning
		if p.Name == q.Package || belongsToWarning {
			packageMissing = false
			filter.detectors = slices.Concat(filter.detectors, p.Rules, p.Indicators)
			for _, f := range p.Flaws {
				filter.numbers = append(filter.numbers, f.ID)
			}
		}
	}
	if packageMissing {
		return filter, fmt.Errorf("%w: no package %q is in force here", docstore.ErrUnknown, q.Package)
	}
	slices.Sort(filter.numbers)
	slices.Sort(filter.detectors)
	filter.numbers = slices.Compact(filter.numbers)
	return filter, nil
}

func includesOneOf(sorted []string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		_, found := slices.BinarySearch(sorted, text)
		return found && text != ""
	})
}

// matchesAlert reports whether an alert group shows an attack on the vulnerabilities. Its rule, indicator or one of its
// addresses must be among the detectors, or its message must name one of the numbers.
func (f exposureFilter) matchesAlert(g *triage.Group) bool {
	const maxNumbersInMessage = 8
	return includesOneOf(f.detectors, g.Rule, g.Indicator, g.Source, g.Target) ||
		includesOneOf(f.numbers, publicNumber.FindAllString(g.Msg, maxNumbersInMessage)...)
}

// Exposure matches vulnerabilities against the assets of a scope.
func (svc *Service) Exposure(ctx context.Context, q Query) (Exposure, error) {
	filter, err := svc.filterOf(ctx, q)
	out := Exposure{Numbers: filter.numbers, Assets: []Exposed{}, Hours: []Hour{}}
	if err != nil || len(filter.numbers) == 0 {
		return out, err
	}
	// The snapshot holds the scope's assets, with their vulnerabilities and the alerts of the last week (alertWindow).
	snap, err := svc.getSnapshot(ctx, q.Scope)
	if err != nil {
		return out, err
	}
	var timelines []Timeline
	// The history covers at least one day before the time of the snapshot.
	earliestAffected := snap.at.Add(-day)
	affected := map[*assetState]bool{}
	for h := range snap.ranking.HostsWith(func(def *vulnmgmt.EnrichedDefinition) bool {
		return includesOneOf(filter.numbers, def.Number, def.Alias)
	}) {
		affected[snap.find(h.Site, h.Host)] = true
	}
	// The assets are sorted by descending risk. All exposed assets are counted, but only the first ones are listed.
	for _, s := range snap.assets {
		if !affected[s] && len(s.alerts) == 0 {
			continue
		}
		timeline, worst := snap.timeline(s, filter)
		if timeline == (Timeline{}) {
			continue
		}
		timelines = append(timelines, timeline)
		earliestAffected = timeutil.Earlier(earliestAffected, timeutil.Earlier(timeline.Vulnerable, timeline.Attacked))
		if len(timelines) <= maxListedAssets {
			e := Exposed{AssetRef: s.ref(), Timeline: timeline}
			hasVulnerability := worst.EnrichedDefinition != nil // false if the asset was only attacked
			if hasVulnerability {
				e.Vulnerability = new(snap.ranking.Row(worst))
			}
			out.Assets = append(out.Assets, e)
		}
	}
	// Count hourly from when the first asset was affected, but no further back than alertWindow.
	if len(timelines) > 0 {
		span := min(snap.at.Sub(earliestAffected), alertWindow)
		firstHour := snap.at.Add(-span).Truncate(time.Hour)
		for at := firstHour; at.Before(snap.at); at = at.Add(time.Hour) {
			out.Hours = append(out.Hours, countAt(timelines, at))
		}
	}
	out.Total = len(timelines)
	out.Now = countAt(timelines, snap.at)
	out.Unscanned = len(snap.assets) - snap.count(risk.Scanned)
	out.Partial = snap.partial
	out.Hours = append(out.Hours, out.Now)
	return out, nil
}

// timeline returns an asset's Timeline, and worst, its most urgent matching vulnerability. worst is the zero value if
// no vulnerability matches.
func (sn *snapshot) timeline(s *assetState, filter exposureFilter) (times Timeline, worst vulnmgmt.Ranked) {
	// capped limits a time to that of the snapshot, in case the clock of a site below is ahead.
	capped := func(t time.Time) time.Time { return timeutil.Earlier(t, sn.at) }
	for w := range sn.vulnerabilities(s) {
		if w.State == vulnmgmt.FalsePositive || !includesOneOf(filter.numbers, w.Number, w.Alias) {
			continue
		}
		first, fixed := w.FirstSeenAndFixed()
		times.Vulnerable = timeutil.Earlier(times.Vulnerable, capped(first))
		if fixed.After(times.Fixed) {
			times.Fixed = capped(fixed)
		}
		// Prefer a vulnerability that still exists, and among those the highest priority.
		outranksWorst := w.State.Exists() && (!worst.State.Exists() || w.Priority > worst.Priority)
		isFirstMatch := worst.EnrichedDefinition == nil
		if isFirstMatch || outranksWorst {
			worst = w
		}
	}
	// The asset counts as fixed only if all its matching vulnerabilities are gone. Checking worst is enough, because
	// the loop prefers a vulnerability that still exists.
	if worst.State != vulnmgmt.Fixed {
		times.Fixed = time.Time{}
	}
	for _, g := range s.alerts {
		if filter.matchesAlert(g) {
			times.Attacked = timeutil.Earlier(times.Attacked, capped(g.First))
		}
	}
	for _, g := range s.alerts {
		// Any proof of a breach after the first attack counts, whichever rule raised it.
		if times.Attacked.IsZero() || g.First.Before(times.Attacked) {
			continue
		}
		if sn.provesCompromise(g, s) {
			times.Compromised = timeutil.Earlier(times.Compromised, capped(g.First))
		}
	}
	return times, worst
}

func countAt(timelines []Timeline, at time.Time) Hour {
	h := Hour{At: at}
	happened := func(t time.Time) bool { return !t.IsZero() && !t.After(at) }
	for _, timeline := range timelines {
		if happened(timeline.Fixed) {
			h.Fixed++
		} else if happened(timeline.Vulnerable) {
			h.Vulnerable++
		}
		if happened(timeline.Attacked) {
			h.Attacked++
		}
		if happened(timeline.Compromised) {
			h.Compromised++
		}
	}
	return h
}
