package assets

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/analyze/asset"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestTheMemoryBudgetCoversAMachine(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	limitstest.CheckItemBytes(t, limits.Machines, func() int64 {
		var sightings []asset.Sighting
		for i := range limitstest.Items / 4 {
			sightings = append(sightings, server(netip.AddrFrom4([4]byte{10, 9, byte(i >> 8), byte(i)}), asset.Traffic))
		}
		if err := s.AddSightings(sightings...); err != nil {
			t.Fatal(err)
		}
		held, _ := s.MachinesHeld()
		return held
	})
}

// The memory budget has no share for them.
func TestExternalAddressesStayOnDisk(t *testing.T) {
	s := newSite(t, lwwstoretest.New(t, county))
	grown := limitstest.MeasureGrowth(func() {
		contacts := map[netip.Addr]time.Time{}
		for i := range limitstest.Items {
			contacts[netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)})] = time.Now()
		}
		if err := s.recordExternalAddresses(contacts); err != nil {
			t.Fatal(err)
		}
	})
	if held, _ := s.ExternalAddressesHeld(); held != limitstest.Items || grown > 20*held {
		t.Errorf("%d addresses take %d bytes, want %d that take almost none", held, grown, limitstest.Items)
	}
}
