package traffic

import (
	"net/netip"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

// Findings are collected within moments, so only the record that one was reported stays.
func TestTheMemoryBudgetCoversAVulnerability(t *testing.T) {
	w := New(netip.Addr.IsPrivate, func() {})
	limitstest.CheckItemBytes(t, limits.TrafficVulnerabilities, func() int64 {
		for i := range limitstest.Items {
			server := netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}), 80)
			w.record(sighting{server, &checks[0]}, func() observation { return observation{} })
		}
		w.Collect()
		used, _ := w.LimitUsage()
		return used
	})
}
