package blindspot

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"fengsui/node/siem/sensor"
)

func losing(minute, ten sensor.Loss) func(*Facts) {
	return func(f *Facts) {
		h := f.Health["eth1"]
		h.LastMinute, h.LastTenMinutes = minute, ten
		f.Health["eth1"] = h
	}
}

func TestLosses(t *testing.T) {
	for name, c := range map[string]struct {
		minute, ten sensor.Loss
		want        string
	}{
		"a few":                {sensor.Loss{Read: 10, Dropped: 99}, sensor.Loss{Read: 10, Dropped: 99}, ""},
		"below one in hundred": {sensor.Loss{Read: 99_100, Dropped: 900}, sensor.Loss{Read: 99_100, Dropped: 900}, ""},
		"a burst just now": {
			sensor.Loss{Read: 780, Dropped: 220},
			sensor.Loss{Read: 1e6, Dropped: 220},
			"packet_drops warning",
		},
		"minutes ago": {sensor.Loss{Read: 780}, sensor.Loss{Read: 9900, Dropped: 100}, "packet_drops warning"},
		"half": {
			sensor.Loss{Read: 500, Dropped: 500},
			sensor.Loss{Read: 9000, Dropped: 500},
			"packet_drops blind",
		},
		"memory": {sensor.Loss{}, sensor.Loss{Evictions: 1}, "traffic_memory warning"},
	} {
		f := well()
		losing(c.minute, c.ten)(&f)
		if all, own := brief(t, Find(f)), brief(t, OfCapture(f)); all != c.want || own != c.want {
			t.Errorf("%s: %q and %q, want %q", name, all, own, c.want)
		}
	}
}

func TestAlarm(t *testing.T) {
	type phase struct {
		seconds int
		change  func(*Facts)
	}
	fine := func(*Facts) {}
	pulled := func(f *Facts) { f.Interfaces = []net.Interface{{Flags: net.FlagUp}} }
	gone := func(f *Facts) { f.Capture[0].Error = "the interface went away or down" }
	silent := func(f *Facts) { f.Health["eth1"] = sensor.Health{Since: f.Started} }
	begun := func(f *Facts) { f.Capture[0].Packets, f.Health["eth1"] = 0, sensor.Health{Since: well().Now} }
	drops := func(dropped, steps uint64) func(*Facts) {
		return losing(sensor.Loss{}, sensor.Loss{Read: 1000, Dropped: dropped, DropSteps: steps})
	}
	var flapping []phase
	for range 50 {
		flapping = append(flapping, phase{20, pulled}, phase{40, fine})
	}
	for name, c := range map[string]struct {
		phases []phase
		want   string
	}{
		"a cable": {[]phase{{3600, pulled}, {600, fine}}, "30 capture-no-traffic high, 3890 capture-restored low"},
		"twice": {
			[]phase{{60, gone}, {400, fine}, {60, silent}},
			"30 capture-no-traffic high, 350 capture-restored low, 490 capture-no-traffic high",
		},
		"a short outage": {[]phase{{20, pulled}, {600, fine}}, ""},
		"flapping":       {flapping, "130 capture-no-traffic high"},
		"never a packet": {[]phase{{600, begun}}, "340 capture-no-traffic high"},
		"source is removed": {
			[]phase{{60, gone}, {600, func(f *Facts) { f.Capture = nil }}}, "30 capture-no-traffic high",
		},
		"one burst": {[]phase{{600, drops(5000, 2)}, {600, fine}}, ""},
		"memory":    {[]phase{{600, losing(sensor.Loss{}, sensor.Loss{Evictions: 9})}}, ""},
		"drops get worse": {
			[]phase{{60, drops(200, 3)}, {60, drops(2000, 9)}, {60, drops(200, 9)}, {60, drops(2000, 9)}, {600, fine}},
			"30 capture-drops medium, 60 capture-heavy-drops high, 530 capture-restored low",
		},
	} {
		alarm, second := Alarm{Node: "n1"}, 0
		var got []string
		for _, p := range c.phases {
			for end := second + p.seconds; second < end; second += 10 {
				f := well()
				f.Now = f.Now.Add(time.Duration(second) * time.Second)
				f.Health["eth1"] = sensor.Health{Since: f.Started, LastPacket: f.Now, LastTCP: f.Now}
				p.change(&f)
				for _, a := range alarm.Check(f) {
					got = append(got, fmt.Sprint(second, " ", a.Rule, " ", a.Level()))
					if text := a.Msg +
						a.Metadata["title_zh"][0]; strings.Count(text, "eth1") < 2 || strings.Contains(text, "%!") {
						t.Errorf("%s is worded %s", name, text)
					}
				}
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
