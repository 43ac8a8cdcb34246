package blocking

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
)

// Account compares what is wanted with what is in force, at this site and below. Whatever shows a block or an isolation
// reads it. It serves one request, and is not safe for concurrent use.
type Account struct {
	service    *Service
	now        time.Time
	index      *orders.Index
	sites      map[identity.Site]*api.TopologySite
	codes      []identity.Site // the keys of sites, sorted
	isolations map[blockstate.Key]*blockstate.Effect
	lists      []*issuedList              // set by ReadLists
	direct     map[string][]identity.Site // cached by listDirectTargets
	mirrors    map[mirrorKey]api.PolicyStatus
	subtrees   map[identity.Site][]identity.Site

	overlapping map[*orders.Order][]*orders.Order // cached by listOverlapping

	lastOrder   *orders.Order // of listTargets
	lastTargets []string
}

type mirrorKey struct {
	owner identity.Site
	orders.Document
}

// ReadAccount returns the present account.
func (s *Service) ReadAccount() (*Account, error) {
	index, err := s.cfg.Orders.ReadIndex()
	if err != nil {
		return nil, err
	}
	tree, err := s.cfg.Sites()
	if err != nil {
		return nil, err
	}
	a := &Account{
		service: s, now: s.cfg.Now(), index: index, sites: map[identity.Site]*api.TopologySite{},
		mirrors: map[mirrorKey]api.PolicyStatus{}, subtrees: map[identity.Site][]identity.Site{},
		overlapping: map[*orders.Order][]*orders.Order{},
	}
	for site := range tree.All() {
		a.sites[identity.Site(site.Site)] = &site
	}
	a.codes = slices.Sorted(maps.Keys(a.sites))
	a.combineIsolations()
	return a, nil
}

// Isolations returns the effect of each isolation at this site and below.
func (s *Service) Isolations() (map[blockstate.Key]*blockstate.Effect, error) {
	index, err := s.cfg.Orders.ReadIndex()
	if err != nil {
		return nil, err
	}
	now := s.cfg.Now()
	// Verdicts ask often, and the tree is not worth reading while nothing is isolated.
	if len(s.listIsolationPlaces()) == 0 && !slices.ContainsFunc(index.Isolations, func(o *orders.Order) bool { return o.IsActive(now) }) {
		return nil, nil
	}
	a, err := s.ReadAccount()
	if err != nil {
		return nil, err
	}
	return a.isolations, nil
}

func (a *Account) combineIsolations() {
	var wanted []blockstate.Order
	newest := map[blockstate.Key]*orders.Order{}
	ends := map[blockstate.Key]time.Time{}
	for _, o := range a.index.Isolations {
		if o.IsActive(a.now) {
			for _, address := range a.service.listAddresses(o) {
				wanted = append(wanted, toBlockOrder(o, o.Site, address))
				key := blockstate.Key{Site: o.Site, Target: address}
				newest[key], ends[key] = o, timeutil.Later(ends[key], o.Until)
			}
		}
	}
	places := a.service.listIsolationPlaces()
	for code, list := range places {
		if site := a.sites[code]; site != nil {
			places[code] = checkMembers(site, list)
		}
		for i, p := range places[code] {
			checkEnd(&places[code][i], ends[blockstate.Key{Site: code, Target: p.Target}], a.now)
		}
	}
	a.isolations = blockstate.Combine(blockstate.Isolate, wanted, places, a.now)
	for key, o := range newest {
		a.complete(a.isolations[key], o)
	}
}

// complete adds to an effect what its site has not reported.
func (a *Account) complete(e *blockstate.Effect, o *orders.Order) {
	if len(e.Places) == 0 {
		a.explainSilence(e, o)
	}
	a.addSilentNodes(e, o.At)
}

// FindEnforcement returns the state of blocking in the health of a site that [Account.ListSites] has returned.
func (a *Account) FindEnforcement(site identity.Site) string { return a.sites[site].Health.Enforcement }

// ListSites returns the sites of an order's scope that are this site or below it. The slice is shared.
func (a *Account) ListSites(o *orders.Order) []identity.Site {
	sites := a.listGivenSites(o)
	if len(o.Excluded) == 0 {
		return sites
	}
	return slices.DeleteFunc(slices.Clone(sites), func(site identity.Site) bool { return !o.AppliesAt(a.service.cfg.Tree, site) })
}

// listGivenSites is like ListSites, and includes the sites that have been excluded from the order.
func (a *Account) listGivenSites(o *orders.Order) []identity.Site {
	if !o.Subtree {
		if a.sites[o.Site] == nil {
			return nil
		}
		return []identity.Site{o.Site}
	}
	if _, isCached := a.subtrees[o.Site]; !isCached {
		isOutside := func(site identity.Site) bool { return !o.WasGivenFor(a.service.cfg.Tree, site) }
		a.subtrees[o.Site] = slices.DeleteFunc(slices.Clone(a.codes), isOutside)
	}
	return a.subtrees[o.Site]
}

// listActive returns the active orders that have a target at a site.
func (a *Account) listActive(action blockstate.Action, site identity.Site, target string) (list []*orders.Order) {
	for _, o := range a.index.Find(target) {
		if o.Action == action && o.IsActive(a.now) && o.AppliesAt(a.service.cfg.Tree, site) {
			list = append(list, o)
		}
	}
	return list
}

// WantedUntil returns the end of the last order on an address at a site, or the zero time if there is none.
func (a *Account) WantedUntil(action blockstate.Action, site identity.Site, address string) (until time.Time) {
	if action == blockstate.Isolate {
		return cmp.Or(a.isolations[blockstate.Key{Site: site, Target: address}], &blockstate.Effect{}).Until
	}
	for _, o := range a.listActive(action, site, address) {
		until = timeutil.Later(until, o.Until)
	}
	return until
}

// findBlock returns the effect of an order on some of its targets at a site. If address is valid, it answers for that
// part of the one target.
func (a *Account) findBlock(o *orders.Order, code identity.Site, targets []string, address netip.Addr) blockstate.Effect {
	var places []blockstate.Place
	if site := a.sites[code]; site != nil && !a.isKnownByMirror(o, code) {
		places = a.listBlockPlaces(o, site, targets, address)
	}
	list, label := []*orders.Order{o}, o.Label()
	if len(targets) == 1 {
		label = targets[0]
		// The site does not say for which of the orders on a target it blocks.
		list = append(list, slices.DeleteFunc(a.listActive(blockstate.Block, code, label), func(other *orders.Order) bool {
			return other == o || !o.IsActive(a.now)
		})...)
	}
	e := a.combineBlock(code, label, list, places)
	if o.IsActive(a.now) && o.AppliesAt(a.service.cfg.Tree, code) {
		a.complete(e, o)
	}
	return *e
}

// combineBlock returns the effect of orders whose places a site has reported.
func (a *Account) combineBlock(site identity.Site, target string, list []*orders.Order, places []blockstate.Place) *blockstate.Effect {
	e := &blockstate.Effect{Site: site, Target: target, Action: blockstate.Block, By: []blockstate.Person{}, Places: []blockstate.Place{}}
	var longest blockstate.Person
	for _, o := range list {
		if o.Until.After(e.Until) {
			longest = o.By
		}
		e.AddOrder(toBlockOrder(o, site, target), a.now)
	}
	for _, p := range places {
		p.Target, p.By = target, cmp.Or(p.By, longest)
		e.AddPlace(p)
	}
	e.Conclude()
	return e
}

// isKnownByMirror reports whether a site enforces an order only as a line in a policy, and so does not report on it.
func (a *Account) isKnownByMirror(o *orders.Order, code identity.Site) bool {
	return o.Action == orders.Suppress || a.sites[code].ThirdParty && o.Address().IsValid()
}

// explainSilence sets the state of an effect about which its site has reported nothing.
func (a *Account) explainSilence(e *blockstate.Effect, o *orders.Order) {
	site := a.sites[e.Site]
	switch {
	case site == nil:
	case o.Device != "":
		if e.Site == a.service.cfg.Site && a.now.Sub(o.At) > blockstate.MaxReportAge {
			e.SetState(blockstate.Failed,
				fmt.Sprintf("the device %s does not have this order: set the device up again, or lift the order", o.Device))
		}
	case a.explainLimits(e, o.Owner):
	case a.isKnownByMirror(o, e.Site):
		a.readMirror(e, o)
	}
}

// explainLimits sets the state of an effect if its site cannot have heard from the owner, or does not block. It reports
// whether that is final.
func (a *Account) explainLimits(e *blockstate.Effect, owner identity.Site) bool {
	switch site := a.sites[e.Site]; {
	case site.Limits.OneWay && !a.isBehindOneWayLink(owner):
		e.SetState(blockstate.Failed, site.DescribeDelivery())
		return true
	case site.Limits.DeclinesBlocking && e.Action != orders.Suppress:
		e.SetState(blockstate.Unused, policy.ReasonDeclined)
		return true
	case !site.CanBeAsked() && owner != e.Site:
		e.SetState(blockstate.Pending, site.DescribeDelivery())
	}
	return false
}

func (a *Account) isBehindOneWayLink(code identity.Site) bool {
	return a.sites[code] != nil && a.sites[code].Limits.OneWay
}

// findMirror returns the policy that holds an order's line for a site.
func (a *Account) findMirror(o *orders.Order, site identity.Site) orders.Document {
	if len(o.Excluded) == 0 {
		return o.Document()
	}
	tree := a.service.cfg.Tree
	path := slices.DeleteFunc(slices.Clone(a.listGivenSites(o)), func(above identity.Site) bool { return !tree.Contains(above, site) })
	for _, part := range o.Split(tree, path) {
		if part.AppliesAt(tree, site) {
			return part.Document()
		}
	}
	return o.Document()
}

// readMirror takes the state of an effect from the policy that mirrors its order, if that has one.
func (a *Account) readMirror(e *blockstate.Effect, o *orders.Order) {
	issued, site := a.readMirrorStatus(mirrorKey{o.Owner, a.findMirror(o, e.Site)}, e.Site)
	if issued.IsZero() || issued.Before(o.At) {
		return
	}
	nodes := a.sites[e.Site].Nodes
	down := slices.IndexFunc(nodes, func(n api.TopologyNode) bool { return !n.Alive })
	switch {
	case site.State == "refused":
		e.SetState(blockstate.Failed, site.Reason)
	case site.State == api.PolicyDeclined:
		e.SetState(blockstate.Unused, policy.ReasonDeclined)
	case site.State != "applied":
	case o.Action != orders.Suppress && site.Reason != "": // it has skipped entries, and does not say all of them
		e.SetState(blockstate.Unconfirmed, site.Reason)
	case o.Action != orders.Suppress && down >= 0:
		e.SetState(blockstate.Unconfirmed, fmt.Sprintf("node %s is down, and has not reported this", nodes[down].Name))
	default:
		e.SetState(blockstate.InForce, "the site has applied the policy that holds it")
	}
}

// readMirrorStatus returns when a policy was issued and its state at a site, or the zero time.
func (a *Account) readMirrorStatus(key mirrorKey, site identity.Site) (time.Time, api.PolicySite) {
	status, isCached := a.mirrors[key]
	if !isCached {
		status = a.service.cfg.PolicyStatus(key.owner, key.Document)
		a.mirrors[key] = status
	}
	for _, s := range status.Sites {
		if s.Site == site.String() {
			return status.Policy.Created, s
		}
	}
	return time.Time{}, api.PolicySite{}
}

// ListEffectsAt returns what an active order achieves at one site: one effect, or one for each address of a host.
func (a *Account) ListEffectsAt(o *orders.Order, site identity.Site) (list []blockstate.Effect) {
	if o.Action == blockstate.Block {
		return []blockstate.Effect{a.findBlock(o, site, a.listTargets(o), netip.Addr{})}
	}
	for _, address := range a.service.listAddresses(o) {
		if effect := a.isolations[blockstate.Key{Site: site, Target: address}]; effect != nil {
			list = append(list, *effect)
		}
	}
	if len(list) > 0 {
		return list
	}
	unreported := blockstate.Unreported(o.Action, toBlockOrder(o, site, o.Target), a.now)
	if o.Action == orders.Suppress {
		a.explainSilence(&unreported, o)
	} else {
		unreported.SetState(blockstate.Failed, "no address is known to be this host's now; it is isolated as soon as one is")
	}
	return []blockstate.Effect{unreported}
}

// listTargets is [orders.Order.Targets], which is slow for many targets and is needed for one site after the other.
func (a *Account) listTargets(o *orders.Order) []string {
	if a.lastOrder != o {
		a.lastOrder, a.lastTargets = o, o.Targets()
	}
	return a.lastTargets
}

// FindEffectOn returns what an active block achieves at one site for one of its targets.
func (a *Account) FindEffectOn(o *orders.Order, site identity.Site, target string) blockstate.Effect {
	return a.findBlock(o, site, []string{target}, netip.Addr{})
}

// Describe returns an order with its state at each site.
func (a *Account) Describe(o *orders.Order) orders.Status {
	status := orders.Status{Order: *o, State: orders.Expired, Addresses: []string{}, Effects: []blockstate.Effect{}}
	status.Excluded = o.ListExcludedFor(a.service.cfg.Tree, a.service.cfg.Site)
	status.Outcome.State = blockstate.OutcomeEnded
	remains := a.listRemains(o, netip.Prefix{})
	status.StillListed = a.listStillListed(o)
	if !o.Lifted.IsZero() {
		status.State, status.Effects = orders.Lifted, remains
	}
	if !o.IsActive(a.now) {
		return status
	}
	status.MayChange = a.service.mayChange(o)
	status.Addresses = a.service.listAddresses(o)
	var bySite []blockstate.Effect
	for _, site := range a.ListSites(o) {
		var atSite orders.Tally
		effects := a.ListEffectsAt(o, site)
		for _, effect := range effects {
			atSite.Add(effect.State)
		}
		status.Effects = append(status.Effects, effects...)
		status.Sites.Add(atSite.State())
		bySite = append(bySite, blockstate.JoinAddresses(effects))
	}
	status.State = status.Sites.State()
	status.Outcome = cmp.Or(blockstate.SumUp(slices.Values(bySite)), blockstate.Outcome{State: blockstate.OutcomeDeclined})
	for _, e := range remains {
		status.Remains = append(status.Remains, e)
		status.Lifting = append(status.Lifting, e.Site)
	}
	status.Lifting = slices.Compact(status.Lifting)
	return status
}

// listDirectTargets returns the addresses that devices block by orders of their own, with the sites of those devices.
func (a *Account) listDirectTargets() map[string][]identity.Site {
	if a.direct != nil {
		return a.direct
	}
	a.direct = map[string][]identity.Site{}
	for _, site := range a.codes {
		for _, page := range a.service.listBlockReports(site) {
			if page.reporter != siteReport {
				continue
			}
			for _, entry := range page.entries {
				if !entry.place.Until.IsZero() {
					a.direct[entry.target] = append(a.direct[entry.target], site)
				}
			}
		}
	}
	return a.direct
}

// listDirectBlocks returns the effect of the orders on an address that went straight to a site's devices, if there are any.
func (a *Account) listDirectBlocks(code identity.Site, address string) []blockstate.Effect {
	if !slices.Contains(a.listDirectTargets()[address], code) {
		return nil
	}
	isOnNode := func(p blockstate.Place) bool { return p.Kind == blockstate.OnNode }
	places := slices.DeleteFunc(a.listBlockPlaces(nil, a.sites[code], []string{address}, netip.Addr{}), isOnNode)
	if len(places) == 0 {
		return nil
	}
	return []blockstate.Effect{*a.combineBlock(code, address, nil, places)}
}

// listUnordered returns the effects at a site that no standing order explains: those of orders that went straight to a
// device or an agent.
func (a *Account) listUnordered(site identity.Site) (list []blockstate.Effect) {
	for target := range a.listDirectTargets() {
		isStanding := func(o *orders.Order) bool { return o.Target == target }
		direct := a.listDirectBlocks(site, target)
		if direct != nil && !slices.ContainsFunc(a.listActive(blockstate.Block, site, target), isStanding) {
			list = append(list, direct...)
		}
	}
	explained := map[string]bool{}
	for _, o := range a.index.Isolations {
		if o.Site == site && o.IsActive(a.now) {
			for _, address := range a.service.listAddresses(o) {
				explained[address] = true
			}
		}
	}
	for key, effect := range a.isolations {
		if key.Site == site && !explained[key.Target] {
			list = append(list, *effect)
		}
	}
	slices.SortFunc(list, compareEffects)
	return list
}

func compareEffects(a, b blockstate.Effect) int {
	return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Target, b.Target), cmp.Compare(b.Action, a.Action))
}

func toBlockOrder(o *orders.Order, site identity.Site, address string) blockstate.Order {
	return blockstate.Order{Site: site, Target: address, By: o.By, At: o.At, Until: o.Until}
}
