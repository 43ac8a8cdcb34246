package availability

import (
	"math"
	"slices"
	"time"
)

// Target is the availability, in percent, that LD/T 04-2022 requires of a site.
const Target = 99.9

// outagesMax is how many outages a report lists.
const outagesMax = 100

// AvailabilityPeriod is the availability in a month, or in several.
type AvailabilityPeriod struct {
	Month string `json:"month,omitempty" doc:"such as 2026-12, in Beijing time"`
	// Observed is the length of the part of the period that lies between the site's first recorded time in service and
	// now. Like Planned and Unplanned, it is in seconds.
	Observed  int64 `json:"observed_seconds" doc:"from the first record on, and up to now"`
	Planned   int64 `json:"planned_seconds" doc:"downtime inside maintenance windows"`
	Unplanned int64 `json:"unplanned_seconds"`
	// Percent counts both planned and unplanned downtime, and is rounded down to three decimals. WithoutPlanned is
	// computed as if the planned downtime were not part of the period. Met is set if Percent reaches Target.
	Percent        float64 `json:"percent" doc:"all downtime counts; rounded down"`
	WithoutPlanned float64 `json:"percent_without_planned"`
	Met            bool    `json:"met" doc:"percent reaches the target"`
}

// SiteOutage is a time in which no node was in service. Planned is the number of its seconds that lie within
// maintenance windows.
type SiteOutage struct {
	From    time.Time `json:"from"`
	To      time.Time `json:"to"`
	Planned int64     `json:"planned_seconds"`
}

// AvailabilityReport is a site's availability.
type AvailabilityReport struct {
	Target  float64              `json:"target_percent"`
	Year    AvailabilityPeriod   `json:"year" doc:"this month and the eleven before"`
	Months  []AvailabilityPeriod `json:"months" doc:"the newest first, at most 36"`
	Outages []SiteOutage         `json:"outages" doc:"the newest first, at most 100"`
	Windows []MaintenanceWindow  `json:"maintenance" doc:"those that have not ended"`
}

// Report computes the availability up to now.
func (s *Service) Report() (AvailabilityReport, error) {
	now := time.Now()
	r := AvailabilityReport{
		Target:  Target,
		Months:  []AvailabilityPeriod{},
		Outages: []SiteOutage{},
		Windows: []MaintenanceWindow{},
	}
	windows, err := s.windows.All()
	if err != nil {
		return r, err
	}
	var planned []span
	for _, w := range windows {
		planned = append(planned, span{w.From.Unix(), w.To.Unix()})
		if w.To.After(now) {
			r.Windows = append(r.Windows, *w)
		}
	}
	slices.SortFunc(r.Windows, func(a, b MaintenanceWindow) int { return a.From.Compare(b.From) })
	// A span is a start and an end time in Unix seconds. These are the spans in which any node was in service.
	inService, err := s.spans()
	if err != nil || len(inService) == 0 {
		return r, err
	}
	planned = union(planned)
	outages := gaps(inService, now.Unix())
	for i := len(outages) - 1; i >= 0 && len(r.Outages) < outagesMax; i-- {
		r.Outages = append(r.Outages, SiteOutage{
			From:    time.Unix(outages[i].start(), 0),
			To:      time.Unix(outages[i].end(), 0),
			Planned: overlap(outages[i], planned),
		})
	}
	// Go back month by month, as far as the month in which the site was first in service.
	firstInService := inService[0].start()
	for month := monthOf(now); len(r.Months) < monthsMax; month = month.AddDate(0, -1, 0) {
		monthEnd := month.AddDate(0, 1, 0).Unix()
		if monthEnd <= firstInService {
			break
		}
		observed := span{max(month.Unix(), firstInService), min(monthEnd, now.Unix())}
		p := AvailabilityPeriod{Month: month.Format(monthLayout), Observed: max(0, observed.length())}
		for _, d := range outages {
			downThisMonth := span{max(d.start(), observed.start()), min(d.end(), observed.end())}
			p.Planned += overlap(downThisMonth, planned)
		}
		p.Unplanned = overlap(observed, outages) - p.Planned
		r.Months = append(r.Months, p.withPercentages())
		if len(r.Months) <= 12 {
			r.Year.Observed = r.Year.Observed + p.Observed
			r.Year.Planned = r.Year.Planned + p.Planned
			r.Year.Unplanned = r.Year.Unplanned + p.Unplanned
		}
	}
	r.Year = r.Year.withPercentages()
	return r, nil
}

func (p AvailabilityPeriod) withPercentages() AvailabilityPeriod {
	percent := func(down, total int64) float64 {
		if total == 0 {
			return 100
		}
		// Round the percentage down to three decimals.
		return math.Floor(float64(total-down)*1e5/float64(total)) / 1e3
	}
	p.Percent = percent(p.Planned+p.Unplanned, p.Observed)
	p.WithoutPlanned = percent(p.Unplanned, p.Observed-p.Planned)
	p.Met = p.Percent >= Target
	return p
}

// gaps returns the periods between the sorted spans in service, and from the last span up to now.
func gaps(inService []span, now int64) (outages []span) {
	for i, s := range inService {
		gapEnd := now
		if i+1 < len(inService) {
			gapEnd = min(now, inService[i+1].start())
		}
		gap := span{s.end(), gapEnd}
		if gap.length() > 0 {
			outages = append(outages, gap)
		}
	}
	return outages
}

// overlap returns how many seconds of s lie within the spans of list.
func overlap(s span, list []span) (seconds int64) {
	for _, other := range list {
		seconds += max(0, min(s.end(), other.end())-max(s.start(), other.start()))
	}
	return seconds
}
