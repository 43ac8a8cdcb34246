package blindspot

import (
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
)

const (
	alarmAfter = 30 * time.Second // a switch that renegotiates its link is not an outage
	clearAfter = 5 * time.Minute  // so that a flapping link counts as one outage
	// minIntervalsWithDrops is the number of ten-second intervals with drops, within the last ten minutes, that
	// warrants an alert. A single burst may span two intervals.
	minIntervalsWithDrops = 3
)

// Alarm raises alerts about outages of capture sources. A blind spot is a reason why a node may miss attacks. An outage
// is a blind spot in which a source has no traffic or keeps dropping packets.
//
// Alarm raises one alert when an outage has lasted for alarmAfter, another if its severity rises from warning to blind
// (the highest), and a last one when it ends. It is not safe for concurrent use.
type Alarm struct {
	Node    string
	outages []*outage // at most two for each source: one for missing traffic and one for drops
}

type outage struct {
	spot            api.BlindSpot
	first, last     time.Time
	duration        time.Duration // total duration, excluding gaps
	seenInLastCheck bool          // if set, the time since that check counts towards duration
	raisedSeverity  string        // severity of the last alert; "" before the first
}

// Check updates the outages from f and returns the alerts that are due. Call it every few seconds.
func (a *Alarm) Check(f Facts) (due []*alert.Alert) {
	var current []*outage
	// OfCapture lists the current blind spots of the capture sources.
	for _, s := range OfCapture(f) {
		if !f.warrantsAlert(s) {
			continue
		}
		o := a.recordOutage(s, f.Now)
		current = append(current, o)
		// Alert once per severity, and never again after an alert of the highest severity.
		if o.duration >= alarmAfter && o.raisedSeverity != s.Severity && o.raisedSeverity != api.SeverityBlind {
			o.raisedSeverity = s.Severity
			due = append(due, a.impairedAlert(o))
		}
	}
	// Record which outages this check has seen, and forget those that have been absent for clearAfter.
	a.outages = slices.DeleteFunc(a.outages, func(o *outage) bool {
		o.seenInLastCheck = slices.Contains(current, o)
		over := f.Now.Sub(o.last) >= clearAfter
		// Announce the recovery only if an alert was raised and the source still exists.
		if over && o.raisedSeverity != "" &&
			slices.ContainsFunc(f.Capture, func(c api.CaptureStatus) bool { return c.Name == o.spot.Source }) {
			due = append(due, a.restoredAlert(o))
		}
		return over
	})
	return due
}

// warrantsAlert reports whether s should raise an alert. Three conditions appear only in the health check: exhausted
// memory for traffic, a single burst of drops, and a quiet link in the first minutes of capture.
func (f *Facts) warrantsAlert(s api.BlindSpot) bool {
	h := f.Health[s.Source]
	switch s.ID {
	case PacketDrops:
		// DropSteps counts the ten-second intervals in which packets were dropped.
		return h.LastTenMinutes.DropSteps >= minIntervalsWithDrops
	case NoTraffic:
		if f.Now.Sub(h.Since) > silentAfter {
			return true
		}
		// In the first minutes of capture, only a source that has failed or is unplugged raises an alert.
		return slices.ContainsFunc(f.Capture, func(c api.CaptureStatus) bool {
			return c.Name == s.Source && (c.Error != "" || f.isUnplugged(c))
		})
	}
	return false
}

func (a *Alarm) recordOutage(s api.BlindSpot, now time.Time) *outage {
	i := slices.IndexFunc(a.outages, func(o *outage) bool { return o.spot.ID == s.ID && o.spot.Source == s.Source })
	if i < 0 {
		i = len(a.outages)
		a.outages = append(a.outages, &outage{first: now})
	}
	tracked := a.outages[i]
	if tracked.seenInLastCheck {
		tracked.duration += now.Sub(tracked.last)
	}
	tracked.spot = s
	tracked.last = now
	return tracked
}

func (a *Alarm) impairedAlert(o *outage) *alert.Alert {
	s := o.spot
	level := alert.Medium
	// NoTraffic is only a warning if the source still receives packets but no TCP, hence the name of the rule.
	rule := map[string]string{NoTraffic: "capture-no-tcp", PacketDrops: "capture-drops"}[s.ID]
	if s.Severity == api.SeverityBlind { // a separate rule, so that the alert is not aggregated with the warning
		level = alert.High
		rule = map[string]string{NoTraffic: "capture-no-traffic", PacketDrops: "capture-heavy-drops"}[s.ID]
	}
	return a.newAlert(o, rule, "Capture impaired", level,
		wordingf("节点 %[1]s：%[2]s，%[4]s", "node %[1]s: %[3]s: %[5]s", a.Node, s.Title.ZH, s.Title.EN, s.Detail.ZH,
			s.Detail.EN))
}

func (a *Alarm) restoredAlert(o *outage) *alert.Alert {
	text := wordingf("节点 %s：%s 已恢复流量", "node %s: %s has traffic again", a.Node, o.spot.Source)
	if o.spot.ID == PacketDrops {
		text = wordingf("节点 %s：%s 已不再丢包", "node %s: %s no longer drops packets", a.Node, o.spot.Source)
	}
	return a.newAlert(o, "capture-restored", "Capture restored", alert.Low, text)
}

func (a *Alarm) newAlert(o *outage, rule, class string, level alert.Level, text api.Wording) *alert.Alert {
	return &alert.Alert{
		Detector: alert.Collection,
		Rule:     rule,
		Class:    class,
		Grade:    level,
		Severity: int(level),
		Entity:   "capture:" + a.Node + "/" + o.spot.Source,
		Msg:      text.EN,
		Metadata: map[string][]string{"title_zh": {text.ZH}},
		First:    o.first,
		Last:     o.last,
	}
}
