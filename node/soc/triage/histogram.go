package triage

import (
	"time"

	"fengsui/internal/chinatime"
)

const histogramBars = 60

// createBars divides the listing's period into about histogramBars empty bars. They lie on a grid with the returned
// start and step. A round grid may start before the period, and the first bar is then shorter than the others.
func (l *Listing) createBars(round bool) (start time.Time, step time.Duration) {
	span := l.To.Sub(l.From)
	start = l.From
	step = max(span/histogramBars, time.Second)
	count := min(histogramBars, (span+step-1)/step)
	if round {
		step = roundStepUp(step)
		start = l.From.Add(chinatime.Offset).Truncate(step).Add(-chinatime.Offset)
		count = (l.To.Sub(start) + step - 1) / step
	}
	for i := range count {
		at := start.Add(i * step)
		if i == 0 {
			at = l.From
		}
		l.Bars = append(l.Bars, Bar{At: at})
	}
	return start, step
}

// roundStepUp returns the next step that divides a minute, an hour or a day evenly, or else whole days.
func roundStepUp(step time.Duration) time.Duration {
	for _, round := range []time.Duration{
		time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
		time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute,
		time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
	} {
		if step.Truncate(time.Second) <= round {
			return round
		}
	}
	return (step.Truncate(time.Second) + day - 1) / day * day
}

// addToHistogram counts a group once in each bar in which it had alerts.
func (l *Listing) addToHistogram(g *Group, start time.Time, step time.Duration) {
	lastBar := -1
	from := l.From.UnixNano()
	to := l.To.UnixNano()
	for alertTime := range g.alertTimes {
		if alertTime < from || alertTime > to {
			continue
		}
		// The times come in ascending order, so comparing with lastBar counts each bar once.
		if bar := min(int((alertTime-start.UnixNano())/int64(step)), len(l.Bars)-1); bar > lastBar {
			l.Bars[bar].Levels[g.Level-1]++
			lastBar = bar
		}
	}
}
