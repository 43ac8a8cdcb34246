package business

import (
	"fmt"
	"testing"

	"fengsui/node/infra/limits"
	"fengsui/node/infra/limits/limitstest"
)

func TestTheMemoryBudgetCoversAnActor(t *testing.T) {
	o := new(office).open(t, described, Site{})
	limitstest.CheckItemBytes(t, limits.BusinessActors, func() int64 {
		for i := range limitstest.Items {
			o.line(fmt.Sprint("clerk", i), "path", "/export", "rows", "5")
		}
		o.alerts = nil
		return int64(o.Actors())
	})
}
