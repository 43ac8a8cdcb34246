package triage

import (
	"testing"
	"testing/synctest"
	"time"

	"fengsui/internal/chinatime"
)

func TestRoundBarsBeginAtRoundTimesInBeijing(t *testing.T) {
	to := time.Date(2026, 3, 10, 14, 21, 7, 0, chinatime.Zone())
	for _, tc := range []struct {
		span, wantStep time.Duration
		wantLast       string
	}{
		{time.Hour + time.Millisecond, time.Minute, "03-10 14:21:00"},
		{day, 30 * time.Minute, "03-10 14:00:00"},
		{7 * day, 3 * time.Hour, "03-10 12:00:00"},
		{45 * day, day, "03-10 00:00:00"},
	} {
		l := Listing{From: to.Add(-tc.span), To: to}
		_, step := l.createBars(true)
		last := l.Bars[len(l.Bars)-1].At.Format("01-02 15:04:05")
		if step != tc.wantStep || last != tc.wantLast || !l.Bars[0].At.Equal(l.From) {
			t.Errorf("%v: got bars of %v from %v to %s, want bars of %v from %v to %s",
				tc.span, step, l.Bars[0].At, last, tc.wantStep, l.From, tc.wantLast)
		}
	}
}

func TestAGroupIsInTheRoundBarOfItsAlert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t)
		raised := time.Now()
		o.raise(county, 1, "192.0.2.1")
		<-time.After(100 * time.Minute)
		var got []time.Time
		for _, bar := range must(o.List(t.Context(), chen, Filter{RoundBars: true})).Bars {
			if bar.Levels[0] > 0 {
				got = append(got, bar.At)
			}
		}
		if want := raised.Truncate(30 * time.Minute); len(got) != 1 || !got[0].Equal(want) {
			t.Errorf("got the group in the bars at %v, want only at %v", got, want)
		}
	})
}
