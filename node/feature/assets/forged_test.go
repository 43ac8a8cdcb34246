package assets

import (
	"net/netip"
	"testing"

	"fengsui/analyze/asset"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestALeaseAgainstARegisteredServerIsReported(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.register("10.0.0.1")
	lease := func(a netip.Addr, mac string) asset.Sighting {
		return asset.Sighting{Addr: a, Source: asset.Traffic, Mark: "mac:" + mac, Leased: true, UDPOnly: true}
	}
	for _, a := range []netip.Addr{addr("10.0.0.1"), addr("10.0.0.2")} {
		must(0, s.AddSightings(server(a, asset.Scan), lease(a, a.String())))
	}
	s.alerts = nil
	must(0, s.AddSightings(lease(addr("10.0.0.1"), "b"), lease(addr("10.0.0.2"), "b")))
	s.wantAlerts("DHCP contradicts a server's address and was ignored: mac:b 10.0.0.1[公文]")
	if m := s.MachineAt(county, addr("10.0.0.1")); len(m.Services) != 2 || s.LeasesIgnored() != 2 {
		t.Errorf("%+v; %d leases were ignored", m, s.LeasesIgnored())
	}
}
