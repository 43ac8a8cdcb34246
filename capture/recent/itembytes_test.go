package recent

import (
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversTheSample(t *testing.T) {
	var sample Sample
	limitstest.CheckItemBytes(t, limits.TrafficSample, func() int64 {
		feed(&sample, 3*limitstest.Items, 300)
		return int64(sample.Bytes())
	})
}
