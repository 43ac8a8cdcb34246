package beacon

import (
	"fmt"
	"testing"
	"time"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAServer(t *testing.T) {
	var census Census
	limitstest.CheckItemBytes(t, limits.BeaconServers, func() int64 {
		for i := range limitstest.Items {
			key := censusKey{Name: fmt.Sprintf("update%d.example.com", i)}
			for host := range uint32(3) {
				census.recordUse(key, host, time.Unix(1e9, 0))
			}
		}
		entries, _ := census.Usage()
		return entries
	})
}
