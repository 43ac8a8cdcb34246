package asset

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversASeenAddress(t *testing.T) {
	now := time.Unix(1e9, 0)
	seen := NewSeen(now)
	limitstest.CheckItemBytes(t, limits.FirstSeen, func() int64 {
		for i := range limitstest.Items {
			seen.First(netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}), now)
		}
		known, _ := seen.Stats()
		return int64(known)
	})
}
