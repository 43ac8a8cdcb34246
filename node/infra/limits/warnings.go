package limits

import (
	"slices"
	"time"
)

// lossWarningPeriod is how long a loss is reported, so that the next day's officer still sees it.
const lossWarningPeriod = 24 * time.Hour

// Fixed is the usage of a limit that has no configuration key.
type Fixed struct {
	Name      string
	Used, Max int64
	Lost      uint64 // items that were dropped or refused since the node started
	Rolling   bool   // the table is normally full, so only its losses are problems
}

// WatchFixed adds limits without a key to [Set.ListWarnings]. Their names must be unique.
func (s *Set) WatchFixed(list func() []Fixed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listFixed = append(s.listFixed, list)
}

// Warning describes a limit that is nearly reached, or that has recently lost items.
type Warning struct {
	Fixed
	LastLoss time.Time // when a loss was last noticed; zero if there was none recently
}

type lossRecord struct {
	count   uint64
	noticed time.Time
}

// ListWarnings reads the usage of all limits, and returns those that need attention.
func (s *Set) ListWarnings(now time.Time) (warnings []Warning) {
	all := s.readUsage()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range all {
		record := s.losses[w.Name]
		if w.Lost > record.count {
			record.noticed = now
		}
		record.count = w.Lost
		s.losses[w.Name] = record
		if w.Lost > 0 && now.Sub(record.noticed) < lossWarningPeriod {
			w.LastLoss = record.noticed
		}
		if !w.LastLoss.IsZero() || !w.Rolling && w.Max > 0 && NearlyFull(w.Used, w.Max) {
			warnings = append(warnings, w)
		}
	}
	return warnings
}

func (s *Set) readUsage() (all []Warning) {
	for _, u := range s.Uses() {
		if u.Cache {
			continue
		}
		// The observation store has its own warning of being nearly full.
		usage := Fixed{Name: u.Key, Used: u.Used, Max: u.Effective, Lost: u.LostItems, Rolling: u.Rolling || u.VolumeDivisor > 0}
		all = append(all, Warning{Fixed: usage})
	}
	s.mu.Lock()
	lists := slices.Clone(s.listFixed)
	s.mu.Unlock()
	for _, list := range lists {
		for _, usage := range list() {
			all = append(all, Warning{Fixed: usage})
		}
	}
	return all
}
