package timeutil

import (
	"testing"
	"time"
)

func TestZeroTimeMeansNone(t *testing.T) {
	var none time.Time
	early, late := time.Unix(100, 0), time.Unix(200, 0)
	for _, c := range []struct {
		a, b, earlier, later time.Time
		order                int
	}{
		{early, late, early, late, -1},
		{late, early, early, late, 1},
		{none, late, late, late, 1},
		{early, none, early, early, -1},
		{none, none, none, none, 0},
	} {
		if got := Compare(c.a, c.b); got != c.order {
			t.Errorf("Compare(%v, %v) = %d, want %d", c.a, c.b, got, c.order)
		}
		if got := Earlier(c.a, c.b); !got.Equal(c.earlier) {
			t.Errorf("Earlier(%v, %v) = %v, want %v", c.a, c.b, got, c.earlier)
		}
		if got := Later(c.a, c.b); !got.Equal(c.later) {
			t.Errorf("Later(%v, %v) = %v, want %v", c.a, c.b, got, c.later)
		}
	}
}

func TestNanosRoundTrip(t *testing.T) {
	for _, want := range []time.Time{{}, time.Unix(1_800_000_000, 7).UTC()} {
		if got := FromNanos(ToNanos(want)); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestSubtractAgreesWithSub(t *testing.T) {
	times := []time.Time{
		{},
		time.Unix(-1, 5), time.Unix(0, 0), time.Unix(100, 0), time.Unix(100, 999_999_999), time.Unix(101, 1).UTC(),
		time.Unix(102, 0), time.Unix(1<<40, 0),
	}
	for _, a := range times {
		for _, b := range times {
			if got, want := Subtract(a, b), a.Sub(b); got != want {
				t.Errorf("Subtract(%v, %v) = %v, want %v", a, b, got, want)
			}
		}
	}
}
