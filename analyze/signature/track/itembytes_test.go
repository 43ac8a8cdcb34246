package track

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

// The limit applies to each of the three tables.
func TestTheMemoryBudgetCoversACounter(t *testing.T) {
	var thresholds Thresholds
	var rates Rate
	var bits Bits
	spec := &Spec{Kind: Filter, Count: 5, Window: time.Hour}
	now := time.Unix(1000, 0)
	limitstest.CheckItemBytes(t, limits.RuleCounters, func() int64 {
		for i := range limitstest.Items {
			host := netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})
			thresholds.Pass(spec, Key{A: host}, now)
			rates.Exceeded(spec, time.Hour, Key{A: host}, now)
			bits.Set(PairKey(1, host, host), now, time.Hour)
		}
		return int64(min(thresholds.Len(), rates.Len(), bits.Len()))
	})
}
