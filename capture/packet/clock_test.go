package packet_test

import (
	"testing"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

func TestClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, c := range []struct {
		name string
		at   []time.Duration // of packets, since the first
		age  time.Duration   // in the end
	}{
		{"even", []time.Duration{0, time.Second, 5 * time.Second}, 5 * time.Second},
		{"a long silence", []time.Duration{0, time.Hour}, time.Hour},
		{"a little out of order", []time.Duration{0, 20, 10, 30, 20, 40}, 40},
		{"an hour back", []time.Duration{0, 5 * time.Second, -time.Hour, -time.Hour + time.Second}, 6 * time.Second},
		{
			"back and forth",
			[]time.Duration{0, -time.Hour, time.Second, -time.Hour + 2*time.Second, 3 * time.Second},
			5 * time.Second,
		},
		{"years ahead", []time.Duration{0, 5 * year, 5*year + time.Second}, time.Second},
		{"years ahead and back", []time.Duration{0, 5 * year, time.Second, 2 * time.Second}, 2 * time.Second},
	} {
		var clock packet.Clock
		var age, before time.Duration
		clock.At(packettest.Start())
		for _, d := range c.at {
			if age = clock.At(packettest.Start().Add(d)); age < before {
				t.Errorf("%s: the age fell from %v to %v", c.name, before, age)
			}
			before = age
		}
		if age != c.age {
			t.Errorf("%s: %v old, want %v", c.name, age, c.age)
		}
	}
}
