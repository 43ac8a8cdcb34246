package stats

import (
	"context"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/soc/stats/daily"
)

// Interval holds the alerts of one hour, day or month by level.
type Interval struct {
	Name   string   `json:"name" example:"12-26"`
	Levels [4]int64 `json:"levels" doc:"critical first"`
}

// Total returns the alerts of all levels.
func (i Interval) Total() int64 { return i.Levels[0] + i.Levels[1] + i.Levels[2] + i.Levels[3] }

// levelFilters select the alerts of each level, critical first.
var levelFilters = [4]string{"event.severity:>=4", "event.severity:=3", "event.severity:=2", "event.severity:<=1"}

// dailyTimelineMax is the longest time that is shown by day. A longer one is shown by month.
const dailyTimelineMax = 62 * day

// countTimeline counts the alerts by level and by hour, day or month, whichever suits the time that is covered.
func (t *tally) countTimeline(ctx context.Context) ([]Interval, error) {
	step := day
	layout := "01-02"
	switch span := t.Until.Sub(t.Period.From); {
	case span <= day:
		step = time.Hour
		layout = "15:04"
	case span > dailyTimelineMax:
		layout = "2006-01"
	}
	var timeline []Interval
	// Consecutive steps with the same name share an interval, which is how days become months.
	intervalOfStep := map[int64]int{}
	for at := t.Period.From.In(Beijing()); at.Before(t.Until); at = at.Add(step) {
		name := at.Format(layout)
		if len(timeline) == 0 || timeline[len(timeline)-1].Name != name {
			timeline = append(timeline, Interval{Name: name})
		}
		intervalOfStep[at.UnixNano()] = len(timeline) - 1
		counted := t.alertsByDay[daily.DayOf(at)]
		if step == time.Hour {
			counted = t.alertsByHour[at.Hour()]
		}
		for level, count := range counted {
			timeline[len(timeline)-1].Levels[level] += count
		}
	}
	_, utcOffset := t.Period.From.In(Beijing()).Zone()
	for level, filter := range levelFilters {
		aggregate := &wire.Figure{Step: int64(step), Offset: -int64(utcOffset) * int64(time.Second) % int64(step)}
		answer, err := t.runQuery(ctx, filter, aggregate)
		if err != nil {
			return nil, err
		}
		for _, s := range answer.Figures.GetSteps() {
			if i, ok := intervalOfStep[s.GetAt()]; ok {
				timeline[i].Levels[level] += int64(s.GetCount())
			}
		}
	}
	return timeline, nil
}
