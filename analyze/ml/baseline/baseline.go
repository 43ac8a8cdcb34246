package baseline

import (
	"cmp"
	"slices"
	"time"
)

const (
	valuesMax = 32
	// reportedDays is on how many days a new value is reported before it is usual.
	reportedDays = 2
	// driftFactor is how far the last days may lie above those of learning.
	driftFactor = 2
)

// hourOf counts the hours since 1970 in Beijing.
func hourOf(t time.Time) int64 { return t.Unix()/3600 + 8 }

// Hour is the hour of the day in Beijing.
func Hour(t time.Time) int { return int(hourOf(t)%24+24) % 24 }

// Habit is the values that somebody usually shows.
type Habit struct {
	Days   int     `json:"days"`
	Day    int64   `json:"day"` // the last of them
	Values []value `json:"values"`
}

type value struct {
	Text string `json:"text"`
	Day  int64  `json:"day"`            // when it was last seen
	Owed int    `json:"owed,omitempty"` // reports before it is usual
}

// Add tells whether a value is unusual, once a day. One that has a usual value near it passes, but is not learnt: a habit cannot be moved in small steps.
func (h *Habit) Add(at time.Time, learnDays int, text string, near ...string) (unusual bool) {
	day := hourOf(at) / 24
	if day > h.Day {
		h.Days, h.Day = h.Days+1, day
	}
	if i := slices.IndexFunc(h.Values, func(v value) bool { return v.Text == text }); i >= 0 {
		v := &h.Values[i]
		if unusual = v.Owed > 0 && day > v.Day; unusual {
			v.Owed--
		}
		v.Day = max(v.Day, day)
		return unusual
	}
	fresh := value{Text: text, Day: day}
	if unusual = h.Days > learnDays; unusual {
		if slices.ContainsFunc(h.Values, func(v value) bool { return v.Owed == 0 && slices.Contains(near, v.Text) }) {
			return false
		}
		fresh.Owed = reportedDays - 1
	}
	if len(h.Values) >= valuesMax { // a flood of new values pushes out its own kind first
		slices.SortFunc(h.Values, func(a, b value) int { return cmp.Or(cmp.Compare(a.Owed, b.Owed), cmp.Compare(b.Day, a.Day)) })
		h.Values = h.Values[:valuesMax-1]
	}
	h.Values = append(h.Values, fresh)
	return unusual
}

// Volume is how much somebody does in the busiest hour of a day.
type Volume struct {
	Usual float64   `json:"usual"` // the median over the days of learning; 0 until they are over
	Peaks []float64 `json:"peaks"` // of the last days
	Peak  float64   `json:"peak"`  // of today
	Hour  int64     `json:"hour"`
	Sum   float64   `json:"sum"` // of that hour

	// A second hour stays open, or one event from a clock that is ahead would make all true ones late.
	OtherHour int64   `json:"other_hour,omitempty"`
	OtherSum  float64 `json:"other_sum,omitempty"`
}

// Limits say what is too much.
type Limits struct {
	LearnDays int
	Times     float64 // the usual
	Floor     float64 // less in an hour is no surge
}

// Verdict is what a Volume finds.
type Verdict uint8

// Verdicts.
const (
	Ordinary Verdict = iota
	Surge            // this hour
	Drift            // the last days; told when a day begins
)

// Add counts an amount. Unless all is ordinary, it returns how much an hour was found.
func (v *Volume) Add(at time.Time, amount float64, l Limits) (Verdict, float64) {
	sum, recentMedian := &v.Sum, 0.0
	switch hour := hourOf(at); {
	case hour == v.Hour:
	case hour == v.OtherHour:
		sum = &v.OtherSum
	case hour < v.Hour && hour >= v.Hour-24: // late; further back, a clock was set
		v.OtherHour, v.OtherSum, sum = hour, 0, &v.OtherSum
	default:
		if hour/24 > v.Hour/24 && hour/24 != v.OtherHour/24 && v.Peak > 0 {
			recentMedian = v.closeDay(l.LearnDays)
		}
		v.OtherHour, v.OtherSum, v.Hour, v.Sum = v.Hour, v.Sum, hour, 0
	}
	*sum += amount
	v.Peak = max(v.Peak, *sum)
	switch {
	case v.Usual > 0 && *sum > max(l.Times*v.Usual, l.Floor):
		return Surge, *sum
	case recentMedian > driftFactor*max(v.Usual, l.Floor/l.Times):
		return Drift, recentMedian
	}
	return Ordinary, 0
}

// closeDay returns the median of the last days, 0 while they are too few.
func (v *Volume) closeDay(days int) float64 {
	if v.Peaks, v.Peak = append(v.Peaks, v.Peak), 0; len(v.Peaks) < days {
		return 0
	}
	v.Peaks = slices.Delete(v.Peaks, 0, len(v.Peaks)-days)
	median := slices.Sorted(slices.Values(v.Peaks))[days/2]
	v.Usual = cmp.Or(v.Usual, median)
	return median
}
