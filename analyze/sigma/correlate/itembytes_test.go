package correlate_test

import (
	"fmt"
	"testing"
	"time"

	"fengsui/analyze/sigma/correlate"
	"fengsui/analyze/sigma/rule"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAGroup(t *testing.T) {
	window := correlate.New(&rule.Correlation{
		Type:     rule.EventCount,
		Timespan: time.Hour,
		Bounds:   []rule.Bound{{Order: rule.GreaterEqual, Value: 100}},
	})
	const hitsPerGroup = 16 // the most that a full window holds on average
	limitstest.CheckItemBytes(t, limits.SigmaGroups, func() int64 {
		for i := range limitstest.Items {
			group := fmt.Sprint("pc", i, ".corp.example")
			for range hitsPerGroup {
				window.Add(correlate.Hit{Time: 1, Group: group}, func(correlate.Match) {})
			}
		}
		return int64(window.Groups())
	})
}
