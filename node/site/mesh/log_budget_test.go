package mesh

import (
	"testing"

	"fengsui/federation/cluster"
)

func TestTheLogsBudgetCoversItsPartlyUsedFiles(t *testing.T) {
	for _, budget := range []uint64{24 << 20, defaultRaftLogBytes, 4 << 30} {
		var cfg cluster.Config
		divideLogBudget(&cfg, budget)
		if got := cfg.SnapshotBytes + cfg.TrailingBytes + 2*cfg.SegmentBytes; got >= budget {
			t.Errorf("the log may take %d bytes without its framing, want less than %d", got, budget)
		}
	}
}
