package asset

import (
	"net/netip"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversASighting(t *testing.T) {
	n := newNetwork()
	limitstest.CheckItemBytes(t, limits.PendingSightings, func() int64 {
		for i := range limitstest.Items {
			client := netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)})
			n.flow("tcp", client, netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}), 443)
		}
		waiting, _ := n.QueueStats()
		return waiting
	})
}
