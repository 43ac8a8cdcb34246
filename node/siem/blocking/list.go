package blocking

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/hostmap"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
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

	Lists   []ListStatus   `json:"lists,omitempty" doc:"on the first page: the block lists of this site and those above that match"`
	Address *AddressStatus `json:"address,omitempty" doc:"if the target is an address: what all orders and lists achieve together"`
}

// normalizeTarget returns the form in which an address, a name or an ID is compared.
func normalizeTarget(text string) string {
	if address, ok := blockfile.ParseAddress(text); ok {
		return address.String()
	}
	if network := netrange.ParseUnmapped(usertext.Fold(text)); network.IsValid() {
		return netrange.Format(network.Masked())
	}
	return hostmap.FoldName(strings.TrimFunc(text, func(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cf) }))
}

// hasTarget reports whether an order has an ID, address or name.
func (a *Account) hasTarget(o *orders.Order, target string) bool {
	switch {
	case target == "", o.ID == target, o.Target == target:
		return true
	case o.Action != blockstate.Isolate:
		p := netrange.ParseUnmapped(target)
		return p.IsValid() && len(o.Intersect(p)) > 0
	case slices.Contains(a.service.listAddresses(o), target), strings.EqualFold(o.Agent(), target):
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
	for _, o := range slices.Backward(a.listCandidates(target)) {
		if cmp.Or(filter.Action, o.Action) != o.Action || !a.hasTarget(o, target) || !slices.ContainsFunc(a.ListSites(o), isInScope) {
			continue
		}
		isListed := filter.Ended || o.IsActive(a.now)
		if !o.Lifted.IsZero() {
			for _, e := range a.listRemains(o, netip.Prefix{}) {
				// An effect with a later end belongs to another order, which went straight to a device.
				if e.Until.Sub(o.Until) < blockstate.MaxReportAge {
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
	p := netrange.ParseUnmapped(target)
	if filter.Offset > 0 || target != "" && !p.IsValid() || cmp.Or(filter.Action, blockstate.Block) != blockstate.Block {
		return list, nil
	}
	if err := a.ReadLists(); err != nil {
		return OrderList{}, err
	}
	list.Lists = a.describeLists(p, isInScope)
	if p.IsSingleIP() {
		list.Address = a.describeAddress(p.Addr(), isInScope)
	}
	return list, nil
}

// listCandidates returns the orders that may have a target, the oldest first.
func (a *Account) listCandidates(target string) []*orders.Order {
	if found := a.index.FindByID(target); len(found) > 0 {
		return found
	}
	p := netrange.ParseUnmapped(target)
	if !p.IsSingleIP() {
		return a.index.All
	}
	isIsolation := func(o *orders.Order) bool { return o.Action == blockstate.Isolate }
	found := append(slices.DeleteFunc(a.index.FindCovering(p), isIsolation), a.index.Isolations...)
	slices.SortStableFunc(found, func(a, b *orders.Order) int { return a.At.Compare(b.At) })
	return found
}

func (a *Account) describeUnordered(e blockstate.Effect) orders.Status {
	status := orders.Status{
		Order: orders.Order{
			Terms: orders.Terms{Action: e.Action, Target: e.Target},
			Site:  e.Site, Owner: e.Site, At: e.Since, Until: e.Until, History: []orders.Change{},
		},
		State: e.State, Outcome: e.Outcome, Direct: true, MayChange: e.Site == a.service.cfg.Site,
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
	p := netrange.ParseUnmapped(target)
	for _, o := range a.listCandidates(target) {
		if o.Action == orders.Suppress || !o.IsActive(a.now) || !a.hasTarget(o, target) || p.IsSingleIP() && o.Action == blockstate.Block {
			continue
		}
		sites, targets := a.ListSites(o), o.Targets()
		derived += max(0, len(sites)*len(targets)-1)
		if derived > maxSubtreeEffects {
			return nil, api.Problemf(api.CodeRefused, "name an address, or use fengsui enforce list",
				"the orders apply in more than %d places", maxSubtreeEffects)
		}
		for _, site := range sites {
			if o.Action == blockstate.Isolate {
				list = append(list, a.ListEffectsAt(o, site)...)
				continue
			}
			for _, target := range targets {
				list = append(list, a.FindEffectOn(o, site, target))
			}
		}
	}
	if p.IsSingleIP() {
		if err := a.ReadLists(); err != nil {
			return nil, err
		}
		list = slices.AppendSeq(list, a.EachBlock(target, func(identity.Site) bool { return true }))
	}
	for _, site := range a.codes {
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
