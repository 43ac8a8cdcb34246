package threatintel

import (
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversTheIndicators(t *testing.T) {
	s := newSite(t)
	limitstest.CheckItemBytes(t, limits.IntelMemory, func() int64 {
		s.take("a", names(0, 6*limitstest.Items), true)
		used, _ := s.Memory()
		return used
	})
}
