package website

import (
	"fmt"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/checks"
)

// entityPrefix precedes the website's ID in the entity of its alerts.
const entityPrefix = "website:"

// By the national reporting measures, an incident reaches level III after these durations, and must then be reported.
// They are known only from the draft of the measures.
const (
	homePageDefacedLimit  = 30 * time.Minute
	otherPageDefacedLimit = 2 * time.Hour
	portalDownLimit       = 2 * time.Hour
)

// findSpan returns the period around at during which the website had a problem without a break. until is zero while it
// lasts, and since is zero if there is none.
func (s *Sighting) findSpan(kind webpage.Kind, at time.Time) (since, until time.Time) {
	for _, e := range slices.Backward(s.Episodes) {
		switch {
		case e.Kind != kind:
		case !since.IsZero() && e.Since.Equal(until): // new signs have begun another episode
			until = e.Until
		case since.IsZero() || !until.IsZero() && until.Before(at):
			since, until = e.Since, e.Until
		}
	}
	if !until.IsZero() && until.Before(at) {
		return time.Time{}, time.Time{}
	}
	return since, until
}

// measureSpan returns the length of the span around at. One that still lasts ends with the last round.
func (s *Sighting) measureSpan(kind webpage.Kind, at time.Time) time.Duration {
	since, until := s.findSpan(kind, at)
	if since.IsZero() {
		return 0
	}
	if until.IsZero() {
		until = s.At
	}
	return max(0, until.Sub(since))
}

func (e *Entry) isHomePage() bool {
	u, err := url.Parse(e.URL)
	if err != nil || u.RawQuery != "" {
		return false
	}
	dir, file := path.Split(u.Path)
	name, _, _ := strings.Cut(strings.ToLower(file), ".")
	return len(dir) <= 1 && slices.Contains([]string{"", "index", "default"}, name)
}

// tierOf returns the tier of the government whose site has registered a website.
func tierOf(key Key) string {
	switch digits := len(key.Owner.Prefix()); {
	case digits <= 2:
		return "provincial"
	case digits <= 4:
		return "city"
	}
	return "county"
}

// warnOfDurations raises an alert when a defacement or an outage has lasted two thirds of the time that makes it
// reportable. A county's outage is not reportable by its length.
func (mo *monitor) warnOfDurations(previousRound time.Time) {
	warn := func(problem, kind webpage.Kind, limit time.Duration) {
		since, until := mo.findSpan(problem, mo.At)
		warnAt := since.Add(limit * 2 / 3)
		if since.IsZero() || !until.IsZero() || !previousRound.Before(warnAt) || mo.At.Before(warnAt) {
			return
		}
		lasted := mo.At.Sub(since).Minutes()
		sign := webpage.NewSign(kind, webpage.Sure,
			fmt.Sprintf("it has lasted %.0f minutes; from %.0f minutes on it may have to be reported as level III",
				lasted, limit.Minutes()),
			fmt.Sprintf("已持续 %.0f 分钟；满 %.0f 分钟可能构成较大（Ⅲ级）事件，须按规定报告", lasted, limit.Minutes()), "")
		mo.watcher.Raise(alertOf(mo.key, &mo.Sighting, kind, []webpage.Sign{sign}, ""))
	}
	if mo.Entry.isHomePage() {
		warn(webpage.Defaced, kindDefacedLong, homePageDefacedLimit)
	} else {
		warn(webpage.Defaced, kindDefacedLong, otherPageDefacedLimit)
	}
	// With several probe sites, only the registering site sees that all of them fail.
	if tierOf(mo.key) != "county" && (len(mo.Entry.ProbeFrom) < 2 || mo.watcher.downAtAllProbes(mo)) {
		warn(checks.Down, kindDownLong, portalDownLimit)
	}
}

func (w *Watcher) downAtAllProbes(mo *monitor) bool {
	return mo.key.Owner == w.Site && reachOf(w.probeSites(mo.key, &mo.Entry, mo.At)) == Down
}

// MeasureFacts returns how long a website was down or defaced around the time of an alert, as facts of the plan cac.
// An outage counts only as long as every probe site saw it. entity is that of the alert.
func (w *Watcher) MeasureFacts(entity string, at time.Time) map[string]string {
	id, isWebsite := strings.CutPrefix(entity, entityPrefix)
	if !isWebsite {
		return nil
	}
	row, err := w.Website(Key{ID: id})
	if err != nil {
		return nil // it is no longer monitored
	}
	var outages, defacements []time.Duration
	for _, probe := range row.ProbeSites {
		if probe.Sighting != nil {
			outages = append(outages, probe.Sighting.measureSpan(checks.Down, at))
			defacements = append(defacements, probe.Sighting.measureSpan(webpage.Defaced, at))
		}
	}
	facts := map[string]string{"website_tier": tierOf(Key{Owner: row.Owner})}
	if outages == nil {
		return facts
	}
	addMinutes := func(name string, d time.Duration) {
		if d >= time.Minute {
			facts[name] = strconv.Itoa(int(d.Minutes()))
		}
	}
	addMinutes("portal_down_minutes", slices.Min(outages))
	if row.isHomePage() {
		addMinutes("harmful_home_page_minutes", slices.Max(defacements))
	} else {
		addMinutes("harmful_other_page_minutes", slices.Max(defacements))
	}
	return facts
}
