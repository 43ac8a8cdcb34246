package responsemod

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/feature/response"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
)

// liftDirect implements [blocking.Sources.LiftDirect].
func (m *Module) liftDirect(
	ctx context.Context, action blockstate.Action, target string, lift orders.Change,
) (lifted []blockstate.Effect, notices []string, err error) {
	lifting := response.Lifting{Reason: cmp.Or(lift.Reason, response.DefaultLiftReason), Who: cases.Person{Name: lift.By.Name}}
	onDevices, err := m.svc.WithdrawRequests(ctx, string(action), target, lifting)
	for _, o := range onDevices {
		lifted = append(lifted, blockstate.Effect{Site: m.Site, Target: target, Action: blockstate.Action(o.Action), Until: o.Until})
	}
	if err != nil || cmp.Or(action, blockstate.Isolate) != blockstate.Isolate {
		return lifted, nil, err
	}
	agents, err := m.hosts.Service.ListPlaces(nil)
	for _, p := range agents {
		if p.Target != target && !strings.EqualFold(p.Name, target) {
			continue
		}
		// Any other isolation ends with its order.
		if host, err := m.hosts.Service.Host(p.Name); err != nil || !host.Forgotten {
			continue
		}
		if !api.CallerOf(ctx).HasRight(hostsmod.ReleaseHost.Need) {
			notices = append(notices, fmt.Sprintf("%s was isolated through its agent, which a security administrator must undo", p.Name))
			continue
		}
		if err := m.hosts.Service.Release(ctx, p.Name, lift.By.Name); err != nil {
			return nil, nil, err
		}
		lifted = append(lifted, blockstate.Effect{Site: m.Site, Target: p.Target, Action: blockstate.Isolate, Until: p.Until})
	}
	return lifted, notices, err
}

// liftOrder ends a device's order. If that carries out a standing order which this site may lift, the standing order ends
// too: otherwise the address would stay cut off at its other places.
func (m *Module) liftOrder(ctx context.Context, id string, lifting response.Lifting) (*response.Order, error) {
	o, err := m.svc.Lift(ctx, id, lifting)
	if err != nil || o.IsDirect() || lifting.Abandon {
		return o, err
	}
	standing, err := m.blocks.Service.ListOrders(blocking.OrderFilter{Target: o.Target, Site: m.Site.String() + "!"})
	for _, s := range standing.Orders {
		if !s.MayChange || s.Direct || s.Device != "" || s.Sites.Wanted > 1 {
			continue
		}
		request := blocking.ChangeRequest{Target: s.ID, Reason: lifting.Reason}
		if _, err := m.blocks.Service.Lift(ctx, m.blocks.IdentifyCaller(ctx), request); err != nil {
			return o, err
		}
	}
	return o, err
}
