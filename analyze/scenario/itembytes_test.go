package scenario

import (
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAKey(t *testing.T) {
	memory := &Memory{}
	d := detector(t, read(t, five), memory)
	limitstest.CheckItemBytes(t, limits.ScenarioKeys, func() int64 {
		play(d, series(limitstest.Items, 0, "user.name=clerk#")...)
		return int64(memory.Keys())
	})
}
