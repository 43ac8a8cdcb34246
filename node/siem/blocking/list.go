package blocking

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/paging"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy/blockfile"
)

// maxSubtreeEffects limits the effects that one answer derives from orders for whole subtrees.
const maxSubtreeEffects = 100_000

// OrderFilter selects orders.
type OrderFilter struct {
	Target string            `query:"target" format:"host" maxLength:"256" doc:"an order's id, an address, or a host's name"`
	Site   string            `query:"site" maxLength:"32" doc:"only those that apply at this site or below it; with ! after the code, at it"`
	Action blockstate.Action `query:"action" enum:"block,isolate,suppress"`
	Ended  bool              `query:"ended" doc:"also those that were lifted or have expired"`
	Offset int               `query:"offset" minimum:"0"`
	Limit  int               `query:"limit" minimum:"0" maximum:"1000" doc:"default 100"`
}

// OrderList is a page of orders, the newest first. A lifted order stays in it until every site has reported its end.
type OrderList struct {
	Orders []orders.Status `json:"orders"`
	Total  int             `json:"total"`
}

// normalizeTarget returns the form in which an address, a name or an ID is compared.
func normalizeTarget(text string) string {
	if address, ok := blockfile.ParseAddress(text); ok {
		return address.String()
	}
	return strings.ToLower(usertext.Fold(strings.ReplaceAll(text, "。", ".")))
}

// hasTarget reports whether an order has an ID, address or name.
func (a *Account) hasTarget(o *orders.Order, target string) bool {
	switch {
	case target == "", o.ID == target, o.Target == target:
		return true
	case o.Action != blockstate.Isolate:
		return false
	case slices.Contains(a.service.listAddresses(o), target):
		return true
	}
	name := hostmap.FullName(o.Target)
	if name == "" && o.Site == a.service.cfg.Site {
		name = hostmap.FullName(identifyHost(a.service.cfg.Hosts(), o).Name)
	}
	return name != "" && hostmap.MayBeSameName(name, hostmap.FullName(target))
}

// ListOrders returns the orders that apply at this site or below, with their state at each site.
func (s *Service) ListOrders(filter OrderFilter) (OrderList, error) {
	a, err := s.ReadAccount()
	if err != nil {
		return OrderList{}, err
	}
	scope, err := a.parseScope(cmp.Or(filter.Site, allSites))
	if err != nil {
		return OrderList{}, err
	}
	target := normalizeTarget(filter.Target)
	isInScope := func(site identity.Site) bool { return scope.AppliesAt(s.cfg.Tree, site) }
	list := OrderList{Orders: []orders.Status{}}
	limit := cmp.Or(filter.Limit, paging.DefaultLimit)
	add := func(describe func() orders.Status) {
		if list.Total >= filter.Offset && len(list.Orders) < limit {
			list.Orders = append(list.Orders, describe())
		}
		list.Total++
	}
	isEnding := map[blockstate.Key]bool{}
	for _, o := range slices.Backward(a.index.All) {
		if cmp.Or(filter.Action, o.Action) != o.Action || !slices.ContainsFunc(a.ListSites(o), isInScope) || !a.hasTarget(o, target) {
			continue
		}
		isListed := filter.Ended || o.IsActive(a.now)
		if !o.Lifted.IsZero() {
			for _, e := range a.listRemains(o) {
				// An effect with another end belongs to a later order, which went straight to a device.
				if e.Until.Sub(o.Until).Abs() < blockstate.MaxReportAge {
					isListed, isEnding[blockstate.Key{Site: e.Site, Target: e.Target}] = true, true
				}
			}
		}
		if isListed {
			add(func() orders.Status { return a.Describe(o) })
		}
	}
	for _, site := range a.ListSites(&scope) {
		for _, e := range a.listUnordered(site) {
			matches := cmp.Or(filter.Action, e.Action) == e.Action && cmp.Or(target, e.Target) == e.Target
			if matches && !isEnding[blockstate.Key{Site: site, Target: e.Target}] {
				add(func() orders.Status { return a.describeUnordered(e) })
			}
		}
	}
	return list, nil
}

func (a *Account) describeUnordered(e blockstate.Effect) orders.Status {
	status := orders.Status{
		Order: orders.Order{
			Terms: orders.Terms{Action: e.Action, Target: e.Target},
			Site:  e.Site, Owner: e.Site, At: e.Since, Until: e.Until, History: []orders.Change{},
		},
		State: e.State, Direct: true, MayChange: e.Site == a.service.cfg.Site,
		Addresses: []string{e.Target}, Effects: []blockstate.Effect{e},
	}
	if len(e.By) > 0 {
		status.By = e.By[0]
	}
	status.Sites.Add(e.State)
	return status
}

// ListEffects returns the blocks and isolations at this site and below, sorted by site and address. target may be "".
func (s *Service) ListEffects(target string) ([]blockstate.Effect, error) {
	a, err := s.ReadAccount()
	if err != nil {
		return nil, err
	}
	target = normalizeTarget(target)
	list := []blockstate.Effect{}
	derived := 0
	for _, o := range a.index.All {
		if o.Action == orders.Suppress || !o.IsActive(a.now) || !a.hasTarget(o, target) {
			continue
		}
		sites := a.ListSites(o)
		derived += max(0, len(sites)-1)
		if derived > maxSubtreeEffects {
			return nil, api.Problemf(api.CodeRefused, "name an address, or use fengsui enforce list",
				"the orders apply in more than %d places", maxSubtreeEffects)
		}
		for _, site := range sites {
			list = append(list, a.ListEffectsAt(o, site)...)
		}
	}
	for site := range maps.Keys(a.sites) {
		isOther := func(e blockstate.Effect) bool { return target != "" && e.Target != target }
		list = append(list, slices.DeleteFunc(a.listUnordered(site), isOther)...)
	}
	slices.SortStableFunc(list, compareEffects)
	return slices.CompactFunc(list, func(a, b blockstate.Effect) bool { return compareEffects(a, b) == 0 }), nil
}

// ListHostOrders returns the isolations of the host with these addresses and names at a site, also those that have ended.
// hasLostAddress means that another host has taken its address.
func (a *Account) ListHostOrders(site identity.Site, references []string, hasLostAddress bool) (list []orders.Status) {
	isAbout := func(o *orders.Order, reference string) bool {
		_, err := netip.ParseAddr(reference)
		if err != nil || !o.IsActive(a.now) {
			return reference != "" && a.hasTarget(o, normalizeTarget(reference))
		}
		isThere := slices.Contains(a.service.listAddresses(o), reference)
		if hasLostAddress {
			return o.Target == reference && !isThere
		}
		return isThere
	}
	for _, o := range a.index.Isolations {
		if o.Site == site && slices.ContainsFunc(references, func(reference string) bool { return isAbout(o, reference) }) {
			list = append(list, a.Describe(o))
		}
	}
	return list
}
