package inputstats

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/zone"
	"fengsui/node/api"
	"fengsui/node/siem/collector"
)

func TestAProbeFlowsLosesAndFallsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := api.CaptureStatus{Name: "eth1", State: "running"}
		w := &Watch{
			Sources: func() []api.CaptureStatus { return []api.CaptureStatus{s} },
			Inputs:  func() []api.InputStatus { return nil },
		}
		for _, c := range []struct {
			read, lost uint64
			state      string
		}{{50, 0, "well"}, {40, 20, "losing"}, {10, 0, "well"}, {0, 0, "silent"}} {
			for range 100 {
				<-time.After(sampleInterval)
				s.Packets, s.Dropped = s.Packets+c.read, s.Dropped+c.lost
				w.sample()
			}
			if f := w.Feeds("capture:eth1").Feeds[0]; f.State != c.state || f.Rate != float64(c.read+c.lost)/10 ||
				len(f.Samples) != samplesMax {
				t.Errorf("%+v: %+v", c, f)
			}
		}
	})
}

func TestSendersStandInTheirZoneAlsoWhenSilent(t *testing.T) {
	zones, err := zone.New([]zone.Zone{
		{Name: "office", Kind: zone.InterVPC, Networks: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}},
	})
	if err != nil {
		t.Fatal(err)
	}
	in := api.InputStatus{
		State: "running", Silent: []api.SenderStatus{{Name: "10.0.0.2"}},
		Senders: []api.SenderStatus{
			{Name: collector.Gone},
			{Name: "10.0.0.1", Lines: 9, Shed: 2, Unparsed: 3, Malformed: []api.Malformed{{Sample: "secret"}}},
		},
	}
	w := &Watch{
		Zones:   zones,
		Sources: func() []api.CaptureStatus { return nil },
		Inputs:  func() []api.InputStatus { return []api.InputStatus{in} },
	}
	if f := w.Feeds("").Feeds; len(f) != 2 || f[0].Total.Read != 4 || f[0].Malformed[0].Sample != "" ||
		f[1].State != "silent" || f[1].Zone != "office" {
		t.Errorf("%+v", f)
	}
}

func TestAProbeWithoutTrafficIsNotWell(t *testing.T) {
	for _, c := range []struct {
		packets uint64
		silent  []string
		want    string
	}{
		{0, nil, "waiting"},
		{0, []string{"eth0"}, "silent"},
		{9, []string{"eth0"}, "silent"},
		{9, []string{"eth1"}, "well"},
	} {
		source := api.CaptureStatus{Name: "eth0", State: "running", Packets: c.packets}
		w := &Watch{
			Sources:       func() []api.CaptureStatus { return []api.CaptureStatus{source} },
			Inputs:        func() []api.InputStatus { return nil },
			SilentSources: func() []string { return c.silent },
		}
		if got := w.Feeds("").Feeds[0].State; got != c.want {
			t.Errorf("with %d packets and the silent sources %q, eth0 is %s, want %s", c.packets, c.silent, got, c.want)
		}
	}
}
