package prevalence

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
)

func TestTheCensusCountsAHostAtItsOwnSiteOnly(t *testing.T) {
	testenv.RunInBubble(t, func(t *testing.T) {
		tree := newFakeTree(t)
		tree.connectHosts(countyA, 3, "198.51.100.80", time.Hour)
		tree.connectHosts(city, 5, "198.51.100.80", time.Hour)
		top := tree.openSite(province, false)
		top.cfg.FindHostSite = func(seenAt identity.Site, address netip.Addr) identity.Site {
			if netip.MustParsePrefix("10.0.0.0/30").Contains(address) {
				return countyA
			}
			return seenAt
		}
		for site, want := range map[identity.Site]int{countyA: 3, city: 2} {
			if got := top.countSite(t.Context(), site, Census{}, siteDeadline).Hosts; got != want {
				t.Errorf("%s has %d hosts, want %d", site, got, want)
			}
		}
	})
}
