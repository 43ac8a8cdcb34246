package reconciler

import (
	"fmt"
	"net/netip"
	"testing"

	"fengsui/capture/packet"
	"fengsui/capture/recent"
	"fengsui/capture/source"
	"fengsui/cascade/issue"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/dryrun"
)

func udp(from, to string) source.Frame {
	data := append([]byte{0x45, 0, 0, 28, 0, 0, 0, 0, 64, 17, 0, 0}, netip.MustParseAddr(from).AsSlice()...)
	data = append(append(data, netip.MustParseAddr(to).AsSlice()...), 4, 0, 4, 1, 0, 8, 0, 0)
	return source.Frame{Data: data, OrigLen: len(data), Link: packet.LinkRaw}
}

func TestADryRunShowsOnlyEntriesThatChangeWhatIsDropped(t *testing.T) {
	frames := []source.Frame{
		udp("198.51.100.8", "10.106.8.11"),
		udp("198.51.100.9", "10.106.8.11"),
		udp("192.0.2.1", "10.106.8.11"),
		udp("203.0.113.70", "10.111.0.1"),
	}
	bench := func(string) Runner {
		wall := &dryrun.Firewall{}
		return Runner{
			Builder:      &policy.Blocklists{Enforcer: wall},
			NewInspector: wall.Worker,
		}
	}
	k := &Manager{
		cfg: Config{
			NewRunner: bench,
			Traffic:   func() recent.Traffic { return recent.Traffic{Kept: 4, Runs: [][]source.Frame{frames}} },
		},
	}
	lists := func(text string) []policy.Document { return []policy.Document{{Body: []byte(text)}} }
	const present = "198.51.100.0/24\n203.0.113.64/27\n"
	for after, want := range map[string]string{
		present + "10.106.0.0/16":         "3 4 [{10.106.0.0/16 0 1}]",
		present + "10.0.0.0/8":            "3 4 [{10.0.0.0/8 0 1}]",
		"198.51.0.0/16\n203.0.113.64/27":  "3 3 []",
		"198.51.100.8\n203.0.113.64/27\n": "3 2 [{198.51.100.0/24 2 1}]",
	} {
		draft := bench("")
		install, _ := draft.Builder.Build(lists(after))
		if _, err := install(t.Context()); err != nil {
			t.Fatal(err)
		}
		run, err := k.replayTraffic(t.Context(), issue.Key{Kind: policy.KindBlocklist}, lists(present), draft)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(run.Before, run.After, run.Hits); got != want {
			t.Errorf("with %q: %s, want %s", after, got, want)
		}
	}
}
