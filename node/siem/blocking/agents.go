package blocking

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// maxAgentIsolation is the longest isolation that an agent accepts.
const maxAgentIsolation = 7 * 24 * time.Hour

// Refresh has the state of all places read again. It does not block.
func (s *Service) Refresh() { task.Signal(s.applied) }

// listAgentAddresses returns the address at which the agent of an order was last reported.
func (s *Service) listAgentAddresses(o *orders.Order) []string {
	s.reportsMu.Lock()
	defer s.reportsMu.Unlock()
	var addresses []string
	for _, p := range s.reports[blockstate.Key{Site: o.Site, Target: siteReport}].Places {
		// An order that has ended is not about a later isolation of its host, or of a clone.
		isAboutOrder := o.IsActive(s.cfg.Now()) || p.Until.Equal(o.Until)
		if p.Kind == blockstate.OnAgent && p.Name == o.Agent() && isAboutOrder {
			addresses = append(addresses, p.Target)
		}
	}
	if o.Pinned || len(addresses) == 0 || slices.Contains(addresses, o.Target) {
		return []string{o.Target}
	}
	return addresses
}

// spareAgentOrders deselects the orders to agents that the caller could not have given. duration is zero for a lift.
func (s *Service) spareAgentOrders(ctx context.Context, found *selected, duration time.Duration) {
	caller := api.CallerOf(ctx)
	isSpared := func(o *orders.Order) bool {
		var notice string
		switch {
		case o.Agent() == "":
			return false
		case o.Site != s.cfg.Site:
			notice = fmt.Sprintf("%s gave this order straight to a device or an agent: ask there", o.Site)
		case caller != nil && !caller.HasRight(user.RightIssue):
			notice = fmt.Sprintf("%s was isolated through its agent, which a security administrator must undo", o.Agent())
		case duration > maxAgentIsolation:
			notice = "an isolation must end within the next 7 days"
		default:
			return false
		}
		found.notices = append(found.notices, notice)
		return true
	}
	found.orders = slices.DeleteFunc(found.orders, isSpared)
	found.wider = slices.DeleteFunc(found.wider, isSpared)
}
