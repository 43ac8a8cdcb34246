package hosts

import (
	"slices"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/internal/chinatime"
)

const (
	trendDays      = 90
	maxPointsToday = 24 // trend points kept for the current day
	minFairScore   = 60 // a lower score is poor
	minGoodScore   = 85
	silenceCost    = 20 // deducted while the host's agent does not report

	maxUpdatesCost    = 60
	maxBaselineCost   = 45
	maxFilesCost      = 15
	costPerFileChange = 5
)

// Costs are the points deducted from a host's score of 100, by cause.
type Costs struct {
	Updates  int `json:"updates" doc:"at most 60"`
	Baseline int `json:"baseline" doc:"at most 45"`
	Files    int `json:"files" doc:"at most 15"`
	Silence  int `json:"silence" doc:"0 or 20"`
	Threats  int `json:"threats,omitempty" doc:"at most 60; only of a host without an agent"`
}

func (c Costs) score() int { return max(0, 100-c.Updates-c.Baseline-c.Files-c.Silence-c.Threats) }

// costs returns the deductions for the enrolled host m: for missing updates, failed baseline checks and unreviewed file
// changes. Each cause is capped, so that many small problems of one kind do not hide the others. Silence is not set
// here.
func (s *Status) costs(m *Member) Costs {
	return Costs{
		Updates:  min(s.Penalties.Updates, maxUpdatesCost),
		Baseline: min(s.Penalties.Baseline, maxBaselineCost),
		Files:    min(costPerFileChange*s.unreviewed(m), maxFilesCost),
	}
}

// unreviewed returns the number of the host's file changes that no user has accepted yet.
func (s *Status) unreviewed(m *Member) int { return max(0, s.Changes-m.Reviewed) }

// severityWeight returns the points that a failed check or a missing update of the named severity costs.
func severityWeight(word string) int {
	return [...]int{vuln.Low: 1, vuln.Medium: 2, vuln.High: 7, vuln.Critical: 15}[parseSeverity(word)]
}

// exposure returns the multiplier for the weight of a missing update. It is 1 if the vulnerable code is only on disk, 2
// if a running program uses it, and 3 if that program also listens on a port.
func (u *MissingUpdate) exposure() int { return 1 + min(len(u.Programs), 1) + min(len(u.Ports), 1) }

// Point is a score and the time from which it applies.
type Point struct {
	At    time.Time `json:"at"`
	Score int       `json:"score"`
}

// extendTrend appends score to the trend if it has changed. It keeps the last point of each past day within the window
// of trendDays, and the last point before the window.
func extendTrend(trend []Point, now time.Time, score int) []Point {
	if n := len(trend); n > 0 && trend[n-1].Score == score {
		return trend
	}
	date := func(t time.Time) string { return t.In(chinatime.Zone()).Format(time.DateOnly) }
	all := slices.Concat(trend, []Point{{At: now.Truncate(time.Second), Score: score}})
	var kept []Point
	for i, p := range trend {
		next := all[i+1].At
		// Keep today's most recent points. Of earlier points, keep only the last of each day. Such a point applies
		// until the next one, so it is needed as long as the next one lies inside the window.
		recentToday := date(p.At) == date(now) && len(all)-i <= maxPointsToday
		lastOfItsDay := date(p.At) != date(next)
		successorInWindow := now.Sub(next) < trendDays*day
		if recentToday || (lastOfItsDay && successorInWindow) {
			kept = append(kept, p)
		}
	}
	return append(kept, all[len(trend)])
}
