package unitalerts

import (
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversTheLists(t *testing.T) {
	withSite(t, 0, func(s *site) {
		s.change(func() { s.alerts = make([]api.Alert, 0, limitstest.Items) }) // the ledger does not count
		limitstest.CheckItemBytes(s.t, limits.UnitAlerts, func() int64 {
			s.raise(limitstest.Items, "203.0.113.9", "10.1.0.1")
			s.wantTotal(limitstest.Items, "a")
			s.change(func() { clear(s.alerts) })
			used, _ := s.index.Usage()
			return used
		})
	})
}
