package correlate

import (
	"slices"

	"fengsui/analyze/alert"
)

// An attacker who tries to break in at minSpreadSites is reported even with one stage, and is high at minWideSpreadSites.
const minSpreadSites, minWideSpreadSites = 2, 3

// Spread counts the sites at which one attacker has tried to break in. The zero Spread has none.
type Spread struct {
	counties [minWideSpreadSites]string
	count    int
}

// Add counts a site at which the attacker has caused a finding. Scans and low findings do not count, because they reach
// every site every day. The sites below one county count as one, because that county could invent them.
func (s *Spread) Add(site string, stage Stage, level alert.Level) {
	const countyDigits = 6
	county := site[:min(len(site), countyDigits)]
	isAttempt := stage.rank() >= Access.rank() && level <= alert.Medium
	if isAttempt && s.count < len(s.counties) && !slices.Contains(s.counties[:s.count], county) {
		s.counties[s.count] = county
		s.count++
	}
}

// RaiseLevel returns the level of the attacker, given that of its most severe finding.
func (s *Spread) RaiseLevel(level alert.Level) alert.Level {
	if s.count >= minWideSpreadSites {
		return min(level, alert.High)
	}
	return level
}
