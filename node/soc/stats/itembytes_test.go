package stats

import (
	"net/netip"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversTheAddressesOfAReport(t *testing.T) {
	s := &share{attackerSums: map[addressKey]attackerSum{}}
	limitstest.CheckItemBytes(t, limits.ReportMemory, func() int64 {
		for i := range limitstest.Items {
			s.attackerSums[netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}).As16()] = attackerSum{hits: 1}
		}
		return int64(len(s.attackerSums)) * bytesPerAddress
	})
}
