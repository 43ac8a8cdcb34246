package assets

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/asset"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestAFloodOfAddressesDisplacesOnlyItsOwnKind(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.cfg.MachinesMax, s.cfg.ExternalAddressesMax = 100, 100
	s.evictAtLimits()
	registered, scanned, regular, partner := addr("10.0.0.1"), addr("10.0.0.2"), addr("10.0.0.3"), addr("203.0.113.9")
	s.register(registered.String())
	before := time.Now().Add(-3 * day)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(s.AddSightings(server(registered, asset.Traffic), server(scanned, asset.Scan), asset.Sighting{
		Addr:   regular,
		Source: asset.Traffic,
		At:     before,
	}))
	check(s.AddSightings(server(regular, asset.Traffic)))
	check(s.recordExternalAddresses(map[netip.Addr]time.Time{partner: before}))
	check(s.recordExternalAddresses(map[netip.Addr]time.Time{partner: time.Now()}))
	for round := range byte(10) {
		var flood []asset.Sighting
		outside := map[netip.Addr]time.Time{}
		for i := range byte(60) {
			flood = append(flood, server(netip.AddrFrom4([4]byte{10, 9, round, i + 1}), asset.Traffic))
			outside[netip.AddrFrom4([4]byte{198, 18, round, i})] = time.Now()
		}
		check(s.AddSightings(flood...))
		check(s.recordExternalAddresses(outside))
	}
	for _, a := range []netip.Addr{registered, scanned, regular, addr("10.9.9.60")} {
		if _, filed, _ := s.replicated.Get(county, a.String()); s.MachineAt(county, a) == nil || !filed {
			t.Errorf("%s is gone", a)
		}
	}
	if held, evicted := s.MachinesHeld(); held >= 100 || held+int64(evicted) != 603 ||
		len(s.Machines(county)) != int(held) || s.replicated.Len() != held {
		t.Errorf("%d machines, %d evicted, %d listed, %d for the parent", held, evicted, len(s.Machines(county)),
			s.replicated.Len())
	}
	met, _, _ := s.externalAddresses.Get(county, partner.String())
	if held, evicted := s.ExternalAddressesHeld(); held >= 100 || held+int64(evicted) != 601 ||
		!met.First.Equal(before) {
		t.Errorf("%d external addresses, %d evicted, the partner %+v", held, evicted, met)
	}
}

func TestMachinesKnownFromUDPAloneHaveTheirOwnLimit(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	s.cfg.UDPOnlyMax = 2
	s.limitSightings()
	udp := func(ip string) asset.Sighting {
		return asset.Sighting{Addr: addr(ip), Source: asset.Traffic, UDPOnly: true}
	}
	err := s.AddSightings(udp("10.0.0.1"), udp("10.0.0.2"), udp("10.0.0.3"))
	if held, refused := s.UDPOnlyHeld(); !errors.Is(err, lwwstore.ErrFull) || held != 2 || refused != 1 ||
		s.MachineAt(county, addr("10.0.0.3")) != nil {
		t.Errorf("%d are held, %d were refused: %v", held, refused, err)
	}
	if err := s.AddSightings(asset.Sighting{
		Addr:   addr("10.0.0.3"),
		Source: asset.Traffic,
	}); err != nil || s.MachineAt(county, addr("10.0.0.3")) == nil {
		t.Errorf("a machine that uses TCP was not recorded: %v", err)
	}
}
