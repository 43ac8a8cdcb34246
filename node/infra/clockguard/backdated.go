package clockguard

import (
	"time"

	"fengsui/internal/timeutil"
)

const maxBackdatedPeriods = 16

// backdatedPeriod is a range of timestamps that were written while the system clock was behind. Once the clock is
// corrected they look older than they are, and would expire early.
type backdatedPeriod struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// TrueTime is the best estimate of the real time at the end of the period. It is derived from the monotonic clock.
	TrueTime time.Time `json:"true_time"`
}

// noteBackdated records that the system clock shows system, although the real time is estimated to be expected. It
// extends the current period, or begins a new one if isNew is set because the clock has jumped again.
func (s *state) noteBackdated(system, expected time.Time, isNew bool) {
	if isNew || len(s.Backdated) == 0 {
		s.Backdated = append(s.Backdated, backdatedPeriod{First: system, Last: system})
	}
	s.Backdated[len(s.Backdated)-1].extend(backdatedPeriod{First: system, Last: system, TrueTime: expected})
	if len(s.Backdated) > maxBackdatedPeriods {
		// Merge the two oldest periods. That may keep some data longer than needed, but never expires any early.
		s.Backdated[1].extend(s.Backdated[0])
		s.Backdated = s.Backdated[1:]
	}
}

func (p *backdatedPeriod) extend(other backdatedPeriod) {
	if other.First.Before(p.First) {
		p.First = other.First
	}
	p.Last = timeutil.Later(p.Last, other.Last)
	p.TrueTime = timeutil.Later(p.TrueTime, other.TrueTime)
}

// latestTrueTime returns the latest time at which a timestamp between first and last may really have been written.
func (s *state) latestTrueTime(first, last time.Time) time.Time {
	// The periods are updated and saved only at intervals. The margin covers timestamps written after the last save, in
	// case the process was killed.
	const margin = saveInterval + checkInterval
	latest := last
	for _, p := range s.Backdated {
		overlaps := !last.Before(p.First.Add(-margin)) && !first.After(p.Last.Add(margin))
		if overlaps && p.TrueTime.After(latest) {
			latest = p.TrueTime
		}
	}
	return latest
}
