package coverage

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
)

func prefix(text string) netip.Prefix {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a, a.BitLen())
	}
	return netip.MustParsePrefix(text)
}

func TestAnEntryIsNamedWithWhatItCovers(t *testing.T) {
	x := New(Config{
		Site:    "440000",
		HomeNet: "[10.0.0.0/16,$DMZ,!10.0.9.0/24,2001:db8:1::/48]",
		Vars:    map[string]string{"DMZ": "[192.0.2.10-192.0.2.20]"},
		Registered: []Registered{
			{prefix("10.106.8.11"), "440106", "portal", "bureau"},
			{prefix("10.106.8.12"), "440106", "db", "bureau"},
			{prefix("198.51.100.7"), "440000", "mail", ""},
			{prefix("10.106.0.0/16"), "440106", "", "county"},
			{prefix("10.106.8.0/24"), "440106", "", "bureau"},
		},
		Find: func(a netip.Addr) (string, string) { return map[string]string{"203.0.113.9": "vpn"}[a.String()], "" },
	})
	for entry, want := range map[string]string{
		"203.0.113.5":     "",
		"192.0.2.21":      "",
		"2001:db8:2::1":   "",
		"203.0.113.9":     "vpn",
		"198.51.100.0/24": "mail",
		"10.106.0.0/16":   "portal db unit 10.106.0.0/16 unit 10.106.8.0/24",
		"10.106.8.12":     "db unit 10.106.8.0/24",
		"10.106.0.0/24":   "unit 10.106.0.0/16",
		"10.0.3.4":        "home 10.0.0.0/16",
		"10.0.9.4":        "private 10.0.0.0/8",
		"172.0.0.0/8":     "private 172.16.0.0/12",
		"192.0.2.0/24":    "home 192.0.2.10-192.0.2.20",
		"2001:db8::/32":   "home 2001:db8:1::/48",
	} {
		var got []string
		if c := x.Check([]Entry{{prefix(entry), 3}}); c != nil {
			if e := c.Entries[0]; e.Entry != entry || e.Line != 3 || e.AssetCount != len(e.Assets) ||
				c.AssetCount != e.AssetCount {
				t.Errorf("%s: %+v", entry, c)
			}
			for _, a := range c.Entries[0].Assets {
				got = append(got, a.Name)
			}
			for _, n := range c.Entries[0].Networks {
				got = append(got, n.Kind, n.Network)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s covers %q, want %q", entry, got, want)
		}
	}
	if c := New(Config{HomeNet: "any"}).Check([]Entry{{Prefix: prefix("203.0.113.5")}}); c != nil {
		t.Errorf("HOME_NET any claims an outside address: %+v", c)
	}
}

func TestCountsAgreeWithASearchOfEveryAssetAndTheWorstEntryIsFirst(t *testing.T) {
	random := rand.New(rand.NewPCG(26, 9))
	draw := func(bits int) netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{100, 1, byte(random.IntN(256)), byte(random.IntN(256))}),
			bits).Masked()
	}
	var cfg Config
	for i := range 3000 {
		cfg.Registered = append(cfg.Registered, Registered{Prefix: draw(32), Asset: fmt.Sprint(i)})
	}
	var entries []Entry
	covered, covering, most := map[string]bool{}, map[netip.Prefix]bool{}, 0
	for range 600 {
		p, n := draw(23+random.IntN(10)), 0
		for _, r := range cfg.Registered {
			if p.Contains(r.Prefix.Addr()) {
				covered[r.Asset], covering[p], n = true, true, n+1
			}
		}
		entries, most = append(entries, Entry{Prefix: p}), max(most, n)
	}
	c := New(cfg).Check(entries)
	if c.AssetCount != len(covered) || c.EntryCount != len(covering) || len(c.Entries) != entriesMax ||
		c.Entries[0].AssetCount != most || len(c.Entries[0].Assets) != maxNamedPerEntry {
		t.Errorf("%d assets under %d entries, first %+v; want %d under %d, first with %d", c.AssetCount, c.EntryCount,
			c.Entries[0], len(covered), len(covering), most)
	}
}
