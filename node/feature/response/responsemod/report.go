package responsemod

import (
	"math"

	"fengsui/node/feature/response"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/stats"
)

// BlocksOnDevices returns, for a report, the orders that a device of this site has shown to be in force.
func (m *Module) BlocksOnDevices() ([]stats.BlockOrder, error) {
	overview, err := m.svc.Overview(response.Filter{Limit: math.MaxInt})
	if err != nil {
		return nil, err
	}
	var list []stats.BlockOrder
	for i := range overview.Orders {
		o := &overview.Orders[i]
		if o.Began.IsZero() || o.DryRun {
			continue
		}
		list = append(list, stats.BlockOrder{
			Site:     m.Site,
			Address:  o.Target,
			Isolate:  o.Action == plan.Isolate,
			OnDevice: true,
			Derived:  !o.IsDirect(),
			At:       o.Began,
			Until:    o.Until,
			Lifted:   o.Lifted != nil || o.State == response.Failed,
		})
	}
	return list, nil
}
