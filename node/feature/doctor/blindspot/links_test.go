package blindspot

import (
	"fmt"
	"net"
	"testing"
	"time"

	"fengsui/node/api"
)

func TestAPulledCableShowsAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		change       func(*Facts)
		links, spots string
	}{
		"plugged in": {func(*Facts) {}, "[{eth1 up}]", ""},
		"pulled just now": {
			func(f *Facts) { f.Interfaces[0].Flags = net.FlagUp },
			"[{eth1 unplugged}]",
			"no_traffic blind",
		},
		"no packets": {func(f *Facts) { f.Now = f.Now.Add(time.Hour) }, "[{eth1 silent}]", "no_traffic blind"},
		"switched off": {
			func(f *Facts) { f.Interfaces[0].Flags, f.Capture[0].Error = 0, "down" },
			"[{eth1 failed}]",
			"no_traffic blind",
		},
		"no carrier known": {func(f *Facts) { f.Interfaces = nil }, "[{eth1 up}]", ""},
	} {
		f := well()
		f.Capture[0].Interface = "enp3s0"
		f.Capture = append(f.Capture, api.CaptureStatus{Name: "old.pcap", Kind: "pcap", State: "done"})
		f.Interfaces = []net.Interface{
			{Name: "enp3s0", Flags: net.FlagUp | net.FlagRunning}, {Name: "spare", Flags: net.FlagUp},
		}
		c.change(&f)
		if links, spots := fmt.Sprint(Links(f)), brief(t, Find(f)); links != c.links || spots != c.spots {
			t.Errorf("%s: %s, %q; want %s, %q", name, links, spots, c.links, c.spots)
		}
	}
}
