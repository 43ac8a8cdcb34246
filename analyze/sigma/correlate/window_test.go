package correlate_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/sigma/correlate"
	"fengsui/analyze/sigma/rule"
)

// play feeds hits written as "time group rule value" (seconds) and lists matches as "group count first-last".
func play(c rule.Correlation, hits string) string {
	w := correlate.New(&c)
	var out []string
	match := func(m correlate.Match) {
		out = append(out,
			fmt.Sprintf("%s %g %d-%d", m.Group, m.Count, m.First/int64(time.Second), m.Last/int64(time.Second)))
	}
	for i, line := range strings.Split(hits, ",") {
		var at int64
		var value uint64
		h := correlate.Hit{Event: uint64(i)}
		fmt.Sscan(line, &at, &h.Group, &h.Rule, &value)
		h.Time, h.Value, h.Number = at*int64(time.Second), value, float64(value)
		if h.Rule > 9 { // the same event as the one before
			h.Rule, h.Event = h.Rule-10, uint64(i-1)
		}
		w.Add(h, match)
	}
	w.End(match)
	return strings.Join(out, ", ")
}

func TestWindows(t *testing.T) {
	minute := 60 * time.Second
	bound := func(o rule.Order, v float64) []rule.Bound { return []rule.Bound{{Order: o, Value: v}} }
	two := []string{"a", "b"}
	f := func(c rule.Correlation, hits, want string) {
		t.Helper()
		if got := play(c, hits); got != want {
			t.Errorf("%s %v: %s\n got %s\nwant %s", c.Type, c.Bounds, hits, got, want)
		}
	}
	count := rule.Correlation{Type: rule.EventCount, Timespan: minute, Bounds: bound(rule.GreaterEqual, 3)}
	f(count, "0 x 0,10 x 0,60 x 0", "x 3 0-60")
	f(count, "0 x 0,10 x 0,61 x 0", "")
	f(count, "0 x 0,10 x 0,61 x 0,70 x 0", "x 3 10-70")        // it slides
	f(count, "0 x 0,10 y 0,20 x 0,30 y 0,40 x 0", "x 3 0-40")  // by group
	f(count, "10 x 0,60 x 0,0 x 0", "x 3 0-60")                // late
	f(count, "0 x 0,1 x 0,2 x 0,3 x 0,4 x 0,5 x 0", "x 3 0-2") // quiet afterwards
	f(count, "0 x 0,1 x 0,2 x 0,61 x 0,62 x 0,63 x 0", "x 3 0-2, x 3 61-63")
	f(count, "600 y 0,0 x 0,601 y 0,10 x 0,20 x 0", "x 3 0-20")        // the clock of y is ahead
	f(count, "0 x 0,180 y 0,10 x 0,20 x 0,30 x 0,40 x 0", "x 3 10-30") // what came before y is taken for over
	few := rule.Correlation{Type: rule.EventCount, Timespan: minute, Bounds: bound(rule.Less, 3)}
	f(few, "0 x 0,1 x 0,2 x 0,200 y 0", "y 1 200-200")
	f(few, "0 x 0,61 x 0", "x 1 0-0, x 1 61-61")
	between := rule.Correlation{
		Type:     rule.EventCount,
		Timespan: minute,
		Bounds:   []rule.Bound{{Order: rule.Greater, Value: 1}, {Order: rule.LessEqual, Value: 2}},
	}
	f(between, "0 x 0,1 x 0,2 y 0,3 z 0,4 z 0,5 z 0", "x 2 0-1")
	values := rule.Correlation{Type: rule.ValueCount, Timespan: minute, Bounds: bound(rule.Greater, 1)}
	f(values, "0 x 0 7,1 x 0 7,2 x 0 7", "")
	f(values, "0 x 0 7,1 x 0 7,2 x 0 8", "x 2 1-2")
	f(rule.Correlation{Type: rule.Temporal, Timespan: minute, Rules: two}, "0 x 1,1 x 1,2 x 0", "x 2 1-2")
	f(rule.Correlation{Type: rule.Temporal, Timespan: minute, Rules: two}, "0 x 1,61 x 0", "")
	ordered := rule.Correlation{Type: rule.TemporalOrdered, Timespan: minute, Rules: two}
	f(ordered, "0 x 1,1 x 0", "")
	f(ordered, "0 x 0,0 x 11", "") // one event is not two steps
	f(ordered, "0 x 0,50 x 0,100 x 1", "x 2 50-100")
	ordered.Rules = []string{"a", "b", "c"}
	f(ordered, "0 x 0,1 x 1,2 x 0,3 x 2", "x 3 0-3")
	sum := rule.Correlation{Type: rule.ValueSum, Timespan: minute, Bounds: bound(rule.Greater, 9)}
	f(sum, "0 x 0 5,1 x 0 6", "x 11 0-1")
	f(sum, "0 x 0 1,59 x 0 5,61 x 0 5", "x 10 59-61") // it slides
	f(sum, "0 x 0 5,61 x 0 5,122 x 0 5,183 x 0 4,184 x 0 5", "")
	f(sum, "50 x 0 4,70 x 0 4,10 x 0 2", "x 10 10-70") // late
	f(sum, "0 x 0 10,1 x 0 10,61 x 0 10", "x 10 0-0, x 10 61-61")
	sum.Bounds = bound(rule.Less, 9)
	f(sum, "0 x 0 5,1 x 0 6,70 x 0 3", "x 3 70-70")
	f(rule.Correlation{
		Type:     rule.ValueAverage,
		Timespan: minute,
		Bounds:   bound(rule.Less, 6),
	}, "0 x 0 5,1 x 0 6", "x 5.5 0-1")
	f(rule.Correlation{
		Type:     rule.ValueMedian,
		Timespan: minute,
		Bounds:   bound(rule.Equal, 5),
	}, "0 x 0 9,1 x 0 5,2 x 0 1", "x 5 0-2")
	f(rule.Correlation{
		Type:       rule.ValuePercentile,
		Percentile: 90,
		Timespan:   minute,
		Bounds:     bound(rule.Equal, 9),
	}, "0 x 0 9,1 x 0 5,2 x 0 1", "x 9 0-2")
}

// TestOrderDoesNotMatter plays the same hits in order and shuffled within a minute.
func TestOrderDoesNotMatter(t *testing.T) {
	c := rule.Correlation{
		Type:     rule.EventCount,
		Timespan: time.Minute,
		Bounds:   []rule.Bound{{Order: rule.GreaterEqual, Value: 4}},
	}
	fired := func(times []int64) (n int) {
		w := correlate.New(&c)
		for _, at := range times {
			w.Add(correlate.Hit{Time: at * int64(time.Second)}, func(correlate.Match) { n++ })
		}
		return n
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var times []int64
		for range 4 + r.IntN(3) {
			times = append(times, int64(r.IntN(60)))
		}
		shuffled := append([]int64(nil), times...)
		r.Shuffle(len(times), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		if a, b := fired(times), fired(shuffled); a != b || a != 1 {
			t.Fatalf("%v fires %d times, %v %d", times, a, shuffled, b)
		}
	}
}

func TestBounds(t *testing.T) {
	c := rule.Correlation{
		Type:     rule.EventCount,
		Timespan: time.Hour,
		Bounds:   []rule.Bound{{Order: rule.GreaterEqual, Value: 2}},
	}
	w := correlate.New(&c)
	for i := range 1<<16 + 10 {
		w.Add(correlate.Hit{Time: 1, Group: fmt.Sprint(i)}, func(correlate.Match) {
			t.Fatal("one hit a group is not two")
		})
	}
	if w.Evicted != 10 {
		t.Errorf("%d groups made room, want 10", w.Evicted)
	}
}

func TestALowLimitStillLetsARuleFire(t *testing.T) {
	w := correlate.New(&rule.Correlation{
		Type:     rule.EventCount,
		Timespan: time.Hour,
		Bounds:   []rule.Bound{{Order: rule.GreaterEqual, Value: 500}},
	})
	w.Limit(10)
	fired := 0
	for i := range 15 {
		w.Add(correlate.Hit{Time: 1, Group: fmt.Sprint(i)}, func(correlate.Match) { fired++ })
	}
	if w.Groups() != 10 || w.Evicted != 5 {
		t.Errorf("%d groups, %d evicted", w.Groups(), w.Evicted)
	}
	if w.AddTimes(correlate.Hit{Time: 1, Group: "busy"}, 500, func(correlate.Match) { fired++ }); fired != 1 {
		t.Errorf("fired %d times", fired)
	}
}
