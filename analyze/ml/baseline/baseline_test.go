package baseline

import (
	"fmt"
	"math"
	"testing"
	"time"
)

func day(n int) time.Time { return time.Date(2026, 3, 1+n, 4, 0, 0, 0, time.UTC) }

func TestSlowDriftIsShownAndNotLearnt(t *testing.T) {
	var v Volume
	first := map[Verdict]int{}
	for n := range 90 { // 3 % more each day: never far from the week before
		if verdict, _ := v.Add(day(n), 100*math.Pow(1.03, float64(max(n-7, 0))),
			Limits{LearnDays: 7, Times: 5, Floor: 10}); first[verdict] == 0 {
			first[verdict] = n
		}
	}
	if v.Usual != 100 || first[Drift] != 35 || first[Surge] != 62 {
		t.Errorf("usual is %g, drift from day %d, a surge from day %d", v.Usual, first[Drift], first[Surge])
	}
}

func TestAHabitChangesOnlyAloud(t *testing.T) {
	var h Habit
	for _, c := range []struct {
		day, hour int
		unusual   bool
	}{{0, 9, false}, {1, 17, false}, {2, 18, false}, {3, 19, true}, {3, 19, false}, {4, 19, true}, {5, 19, false}} {
		if h.Add(day(c.day), 2, fmt.Sprint(c.hour), fmt.Sprint(c.hour-1)) != c.unusual {
			t.Errorf("want %+v", c)
		}
	}
	for i := range 1000 {
		h.Add(day(6), 2, fmt.Sprint("flood", i))
	}
	if len(h.Values) > valuesMax || h.Add(day(7), 2, "9") {
		t.Errorf("after a flood: %+v", h)
	}
}

func TestAWrongClockHidesNoSurge(t *testing.T) {
	for _, wrong := range []time.Duration{8 * time.Hour, 23 * time.Hour, -1000 * time.Hour} {
		var v Volume
		var verdict Verdict
		limits := Limits{LearnDays: 7, Times: 5, Floor: 10}
		for n := range 8 {
			v.Add(day(n), 100, limits)
		}
		for range 6 {
			v.Add(day(8).Add(wrong), 1, limits)
			verdict, _ = v.Add(day(8), 100, limits)
		}
		if verdict != Surge {
			t.Errorf("among events that are off by %s: %+v", wrong, v)
		}
	}
}
