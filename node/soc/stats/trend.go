package stats

import (
	"context"
	"fmt"
	"time"

	"fengsui/node/soc/cases"
)

// TrendMonth is one month of a trend, counted in the same way as [Summary]. Detect is the mean time from the occurrence
// of an incident to the opening of its case. Respond is the mean time from the opening of a case to its first response.
type TrendMonth struct {
	Month     string `json:"month" example:"2026-12"`
	Incidents int64  `json:"incidents"`
	Detect    Mean   `json:"detect"`
	Respond   Mean   `json:"respond"`
}

const trendMonths = 12

// Trend returns the twelve months up to the end of the reporting period p, oldest first. scope is a site code, and
// includes the sites below unless it ends in "!". Trend queries no other site, because cases are replicated to the
// sites above.
func (c *Counter) Trend(ctx context.Context, scope string, p Period, now time.Time) ([]TrendMonth, error) {
	t, err := c.newTally(scope, p, now)
	if err != nil {
		return nil, err
	}
	// t.Until is the end of p, or now if that is earlier. It is exclusive, so the last month is the one just before it.
	last := periodAt(Month, t.Until.Add(-time.Nanosecond))
	first := last.From.AddDate(0, 1-trendMonths, 0)
	months := make([]TrendMonth, trendMonths)
	for i := range months {
		months[i].Month = periodAt(Month, first.AddDate(0, i, 0)).Name
	}
	if err := c.eachCase(ctx, scope, first, last.To, func(r *cases.Row, _ []string) {
		at := r.Opened.In(Beijing())
		i := 12*(at.Year()-first.Year()) + int(at.Month()-first.Month())
		if i < 0 || i >= trendMonths || r.Kind == cases.KindWarning {
			return
		}
		months[i].Respond.add(r.Opened, r.Answered)
		if r.Kind == cases.KindIncident {
			months[i].Incidents++
			months[i].Detect.add(r.Occurred, r.Opened)
		}
	}); err != nil {
		return nil, fmt.Errorf("count the cases of %s: %w", p.Name, err)
	}
	return months, nil
}
