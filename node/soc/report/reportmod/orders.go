package reportmod

import (
	"slices"
	"time"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/sitehealth"
	"fengsui/node/soc/stats"
)

// listBlockOrders returns the blocks and isolations at each site, and those on this site's devices.
func (m *Module) listBlockOrders() ([]stats.BlockOrder, error) {
	list, err := m.Hooks.BlocksOnDevices()
	if err != nil {
		return nil, err
	}
	tree, err := m.tree.View()
	if err != nil {
		return nil, err
	}
	enforcement := map[string]string{}
	for site := range tree.All() {
		enforcement[site.Site] = site.Health.Enforcement
	}
	account, err := m.blocks.Service.ReadAccount()
	if err != nil {
		return nil, err
	}
	history, err := m.blocks.Orders.ListHistory()
	for _, o := range history {
		if o.Action == orders.Suppress {
			continue
		}
		for _, site := range account.ListSites(o) {
			var effects []blockstate.Effect
			if o.IsActive(time.Now()) {
				effects = account.ListEffectsAt(o, site)
			}
			list = append(list, stats.BlockOrder{
				Site: site, Address: o.Target, Isolate: o.Action == blockstate.Isolate,
				At: o.At, Until: o.Until, Lifted: !o.Lifted.IsZero(), Refused: isRefused(effects, enforcement[site.String()]),
			})
		}
	}
	return list, err
}

// isRefused reports whether an order counts as not in force at a site. One that has ended has no effects. enforcement
// is the state of the site's block lists.
func isRefused(effects []blockstate.Effect, enforcement string) bool {
	// A site that fails now may well have enforced an order that has ended.
	if len(effects) == 0 {
		return enforcement == sitehealth.EnforcementOff
	}
	return slices.ContainsFunc(effects, func(e blockstate.Effect) bool { return lacksEffect(&e, enforcement) })
}

func lacksEffect(e *blockstate.Effect, enforcement string) bool {
	switch {
	case e.HasFailed():
		return e.Reach != blockstate.ReachAll
	case e.State == blockstate.InForce, e.Reach != "":
		return false
	case e.State == blockstate.Unconfirmed: // the site is offline by now, or runs a release that does not report
		return enforcement == sitehealth.EnforcementOff || enforcement == sitehealth.EnforcementFailing
	}
	return true
}
