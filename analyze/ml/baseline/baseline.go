package baseline

import (
	"cmp"
	"slices"
	"time"
)

const (
	// valuesMax is the number of values that a Habit remembers.
	valuesMax = 32
	// reportedDays is the number of days on which a new value is reported before it becomes usual.
	reportedDays = 2
	// driftFactor is the factor by which the peaks of recent days may exceed those of the learning period. Beyond it, a
	// Drift is reported.
	driftFactor = 2
)

// hourOf returns the hours since 1970 in Beijing time (UTC+8). Dividing the result by 24 gives the day.
func hourOf(t time.Time) int64 { return t.Unix()/3600 + 8 }

// Hour returns the hour of the day in Beijing, from 0 to 23, also for times before 1970.
func Hour(t time.Time) int { return int(hourOf(t)%24+24) % 24 }

// Habit is the set of values that are usual for a person or host.
type Habit struct {
	// Days is the number of days with activity so far.
	Days   int     `json:"days"`
	Day    int64   `json:"day"` // the latest active day, in days since 1970
	Values []value `json:"values"`
}

type value struct {
	Text string `json:"text"`
	Day  int64  `json:"day"`            // when it was last seen
	Owed int    `json:"owed,omitempty"` // remaining reports before it becomes usual
}

// Add records the value text and reports whether it is unusual. A value is reported at most once a day. Nothing is
// unusual during the first learnDays active days.
//
// near lists values that are similar to text. If text is new and one of those values is usual, text is not reported. It
// is not learnt either, so that a habit cannot be shifted in small steps.
func (h *Habit) Add(at time.Time, learnDays int, text string, near ...string) (unusual bool) {
	day := hourOf(at) / 24
	if day > h.Day {
		h.Days = h.Days + 1
		h.Day = day
	}
	if i := slices.IndexFunc(h.Values, func(v value) bool { return v.Text == text }); i >= 0 {
		v := &h.Values[i]
		unusual = v.Owed > 0 && day > v.Day
		if unusual {
			v.Owed--
		}
		v.Day = max(v.Day, day)
		return unusual
	}
	newValue := value{Text: text, Day: day}
	unusual = h.Days > learnDays
	if unusual {
		if slices.ContainsFunc(h.Values, func(v value) bool { return v.Owed == 0 && slices.Contains(near, v.Text) }) {
			return false
		}
		// Today's report is the first.
		newValue.Owed = reportedDays - 1
	}
	if len(h.Values) >= valuesMax {
		// Sort usual values before new ones, and recent values before old ones, and drop the last. A flood of new
		// values thus evicts other new values first.
		slices.SortFunc(h.Values, func(a, b value) int {
			return cmp.Or(cmp.Compare(a.Owed, b.Owed), cmp.Compare(b.Day, a.Day))
		})
		h.Values = h.Values[:valuesMax-1]
	}
	h.Values = append(h.Values, newValue)
	return unusual
}

// Volume tracks the activity of a person or host in the busiest hour of each day.
type Volume struct {
	Usual float64   `json:"usual"` // the median daily peak of the learning period; 0 until it is over
	Peaks []float64 `json:"peaks"` // the daily peaks of the last days
	Peak  float64   `json:"peak"`  // today's highest hourly total
	Hour  int64     `json:"hour"`
	Sum   float64   `json:"sum"` // the total of Hour, the current hour

	// OtherHour and OtherSum hold the total of a second hour, which can still be added to. Without them, one event from
	// a clock that is ahead would advance Hour, and all correct events would then count as late.
	OtherHour int64   `json:"other_hour,omitempty"`
	OtherSum  float64 `json:"other_sum,omitempty"`
}

// Limits are the thresholds for a Volume.
type Limits struct {
	LearnDays int
	Times     float64 // factor over the usual volume that is a surge
	Floor     float64 // a smaller hourly amount is never a surge
}

// Verdict is the result of Volume.Add.
type Verdict uint8

// Verdicts.
const (
	Ordinary Verdict = iota
	Surge            // in this hour
	Drift            // over the last days; reported when a day begins
)

// Add counts an amount. Unless the verdict is Ordinary, it also returns the hourly amount that caused it.
func (v *Volume) Add(at time.Time, amount float64, l Limits) (Verdict, float64) {
	sum := &v.Sum       // the total of the hour that the event belongs to
	recentMedian := 0.0 // set only if this event closes a day
	switch hour := hourOf(at); {
	case hour == v.Hour:
		// The event belongs to the current hour.
	case hour == v.OtherHour:
		sum = &v.OtherSum
	case hour < v.Hour && hour >= v.Hour-24: // a late event; a larger step back means that a clock was changed
		v.OtherHour = hour
		v.OtherSum = 0
		sum = &v.OtherSum
	default:
		// The event starts a new current hour. If that hour is on a later day, the previous day is closed. The
		// exception is that OtherHour already lies in the new day, because the previous day was closed then.
		day := hour / 24
		beginsNewDay := day > v.Hour/24 && day != v.OtherHour/24
		if beginsNewDay && v.Peak > 0 {
			recentMedian = v.closeDay(l.LearnDays)
		}
		v.OtherHour = v.Hour
		v.OtherSum = v.Sum
		v.Hour = hour
		v.Sum = 0
	}
	*sum += amount
	v.Peak = max(v.Peak, *sum)
	hasLearned := v.Usual > 0
	switch {
	case hasLearned && *sum > max(l.Times*v.Usual, l.Floor):
		return Surge, *sum
	// Floor/Times is the lowest usual volume that is assumed, so that very small volumes do not drift.
	case recentMedian > driftFactor*max(v.Usual, l.Floor/l.Times):
		return Drift, recentMedian
	}
	return Ordinary, 0
}

// closeDay records the day's peak and returns the median of the last days, or 0 if there are too few.
func (v *Volume) closeDay(learnDays int) float64 {
	v.Peaks = append(v.Peaks, v.Peak)
	v.Peak = 0
	if len(v.Peaks) < learnDays {
		return 0
	}
	v.Peaks = slices.Delete(v.Peaks, 0, len(v.Peaks)-learnDays)
	median := slices.Sorted(slices.Values(v.Peaks))[learnDays/2]
	v.Usual = cmp.Or(v.Usual, median)
	return median
}
