package blindspot

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/pipeline"
	"fengsui/node/api"
	"fengsui/node/siem/sensor"
	"fengsui/node/soc/notify"
)

func well() Facts {
	now := time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC)
	return Facts{
		Now:           now,
		Started:       now.Add(-time.Hour),
		Detection:     api.Detection{Signatures: 10, Sigma: 2},
		Notifications: &notify.Reach{OnDuty: true, Channels: 1, Deliveries: 1},
		Capture:       []api.CaptureStatus{{Name: "eth1", Kind: "interface", State: "running", Packets: 9}},
		Health:        map[string]sensor.Health{"eth1": {Since: now.Add(-time.Hour), LastPacket: now, LastTCP: now}},
	}
}

func brief(t *testing.T, list []api.BlindSpot) string {
	t.Helper()
	var words []string
	for _, s := range list {
		words = append(words, s.ID+" "+s.Severity)
		for _, w := range []api.Wording{s.Title, s.Detail, s.Advice} {
			if w.ZH == "" || w.EN == "" || strings.Contains(w.ZH+w.EN, "%!") {
				t.Errorf("%s is worded %+v", s.ID, w)
			}
		}
	}
	return strings.Join(words, ", ")
}

func TestFind(t *testing.T) {
	health := func(f *Facts, change func(*sensor.Health)) {
		h := f.Health["eth1"]
		change(&h)
		f.Health["eth1"] = h
	}
	fault := func(kind pipeline.FaultKind, count, of uint64, handled bool) func(*Facts) {
		return func(f *Facts) {
			health(f, func(h *sensor.Health) {
				h.Recent = []pipeline.Fault{{Kind: kind, Count: count, Of: of, Handled: handled}}
			})
		}
	}
	syslog := []api.InputStatus{{Name: "syslog", State: "running"}}
	for name, c := range map[string]struct {
		change func(*Facts)
		want   string
	}{
		"all is well": {func(*Facts) {}, ""},
		"new": {
			func(f *Facts) { *f = Facts{Notifications: &notify.Reach{}} },
			"no_source blind, no_rules blind, no_notification blind, nobody_on_duty blind",
		},
		"a file that has ended": {
			func(f *Facts) { f.Capture[0].Kind, f.Capture[0].State = "pcap", "done" }, "no_source blind",
		},
		"a city": {
			func(f *Facts) { f.Capture, f.HasChildren, f.Detection = nil, true, api.Detection{} },
			"no_source note, no_rules note",
		},
		"a second node": {func(f *Facts) { f.Capture, f.SiblingHasSource = nil, true }, "no_source note"},
		"a probe":       {func(f *Facts) { f.Notifications = nil }, ""},
		"indicators alone": {
			func(f *Facts) { f.Detection = api.Detection{Indicators: 5, Builtin: api.BuiltinOn} },
			"no_rules blind",
		},
		"rules for logs alone": {func(f *Facts) { f.Detection.Signatures = 0 }, "no_rules warning"},
		"never a packet":       {func(f *Facts) { f.Capture[0].Packets = 0 }, "no_traffic blind"},
		"just begun": {
			func(f *Facts) { f.Capture[0].Packets, f.Health["eth1"] = 0, sensor.Health{Since: f.Now} }, "",
		},
		"link down": {
			func(f *Facts) { f.Capture[0].State, f.Capture[0].Error = "waiting", "down" },
			"no_traffic blind",
		},
		"fallen silent": {func(f *Facts) { f.Now = f.Now.Add(6 * time.Minute) }, "no_traffic blind"},
		"broadcasts only": {
			func(f *Facts) { health(f, func(h *sensor.Health) { h.LastTCP = time.Time{} }) },
			"no_traffic warning",
		},
		"a quiet input besides":  {func(f *Facts) { f.Inputs = syslog }, "no_traffic warning"},
		"a quiet input alone":    {func(f *Facts) { f.Capture, f.Inputs = nil, syslog }, "no_traffic blind"},
		"a robot and no roster":  {func(f *Facts) { f.Notifications.OnDuty = false }, "nobody_on_duty warning"},
		"SMS and no number":      {func(f *Facts) { f.Notifications.Deliveries = 0 }, "no_notification blind"},
		"a few wrong checksums":  {fault(pipeline.FaultBadChecksum, 30, 100_000, false), ""},
		"wrong checksums":        {fault(pipeline.FaultBadChecksum, 416, 422, false), "bad_checksum blind"},
		"offload":                {fault(pipeline.FaultOffload, 416, 422, true), "checksum_offload note"},
		"length 0":               {fault(pipeline.FaultZeroLength, 30, 100_000, false), "zero_length warning"},
		"one direction":          {fault(pipeline.FaultOneSided, 9, 9, true), "one_direction warning"},
		"one direction, ignored": {fault(pipeline.FaultOneSided, 9, 9, false), "one_direction blind"},
		"tags":                   {fault(pipeline.FaultVLAN, 100, 1000, false), "vlan_mismatch warning"},
		"answer first":           {fault(pipeline.FaultSynAckFirst, 1, 1, true), "synack_first note"},
		"no handshake":           {fault(pipeline.FaultMidstream, 1, 1, false), "midstream blind"},
	} {
		f := well()
		c.change(&f)
		if got := brief(t, Find(f)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOfReplayNamesEveryFault(t *testing.T) {
	faults := []pipeline.Fault{
		{Kind: pipeline.FaultMidstream, Count: 1, Of: 90, Handled: true},
		{Kind: pipeline.FaultVLAN},
		{Kind: pipeline.FaultBadChecksum, Count: 1, Of: 500},
	}
	if got, want := brief(t, OfReplay(faults, api.Detection{})),
		"no_rules blind, bad_checksum warning, midstream note"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
