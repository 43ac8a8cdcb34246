package blocking

import (
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
)

const (
	maxHostAddresses = 8
	// machineReserve is the number of kernel entries that a list leaves for orders if it does not fit whole.
	machineReserve = 2000
)

// wanted is what the active orders ask of this site.
type wanted struct {
	wantedBlocks
	isolations []blockstate.Order // sorted by address
	// hosts has the present addresses of isolated hosts by order ID, unless the order's target says the same.
	hosts map[string][]string
}

// wantedBlocks is the part of wanted that changes only with the orders, the tree and the time. A new order is appended.
type wantedBlocks struct {
	index   *orders.Index
	entries []policy.OrderedBlock // the oldest first
	direct  []netip.Prefix        // the blocks that were given straight to devices
	version int                   // rises with each change to an order for this site

	// These come from the orders that would still last if they had not been lifted.
	lastLift time.Time
	lifted   []netip.Prefix // of blocks; sorted and disjoint

	readAt, nextEnd time.Time
	treeChanged     <-chan struct{}
}

func (s *Service) readWanted() (*wanted, error) {
	blocks, err := s.readWantedBlocks()
	if err != nil {
		return nil, err
	}
	w := &wanted{wantedBlocks: blocks, hosts: map[string][]string{}}
	now := s.cfg.Now()
	var entries []policy.OrderedBlock
	for _, o := range blocks.index.Isolations {
		if !o.IsActive(now) || !o.AppliesAt(s.cfg.Tree, s.cfg.Site) || o.Device != "" {
			continue
		}
		addresses := s.listAddresses(o)
		if !slices.Equal(addresses, []string{o.Target}) {
			w.hosts[o.ID] = addresses
		}
		for _, address := range addresses {
			w.isolations = append(w.isolations, toBlockOrder(o, s.cfg.Site, address))
			entries = s.appendEntry(entries, o, netrange.ParseUnmapped(address))
		}
	}
	w.isolations = keepLongest(w.isolations)
	if len(entries) > 0 {
		w.entries = append(entries, w.entries...)
	}
	return w, nil
}

func (s *Service) readWantedBlocks() (wantedBlocks, error) {
	s.wantedMu.Lock()
	defer s.wantedMu.Unlock()
	index, err := s.cfg.Orders.ReadIndex()
	if err != nil {
		return wantedBlocks{}, err
	}
	w, now := &s.wanted, s.cfg.Now()
	isForSite := func(o *orders.Order) bool {
		return o.Action != orders.Suppress && o.WasGivenFor(s.cfg.Tree, s.cfg.Site)
	}
	removed, added := index.Diff(w.index)
	isStale := w.index == nil || slices.ContainsFunc(removed, isForSite) || now.Before(w.readAt) || timeutil.Compare(w.nextEnd, now) <= 0
	select {
	case <-w.treeChanged:
		isStale = true
	default:
	}
	if isStale {
		*w = wantedBlocks{version: w.version + 1, readAt: now, treeChanged: s.cfg.Tree.Changed()}
		added = index.All
	}
	w.index = index
	var lifted []netip.Prefix
	for _, o := range added {
		if !isForSite(o) {
			continue
		}
		w.version++
		if at := o.FindLastLift(); !at.IsZero() && o.Until.After(now) {
			w.lastLift, w.nextEnd = timeutil.Later(w.lastLift, at), timeutil.Earlier(w.nextEnd, o.Until)
			lifted = append(lifted, o.ListLifted(s.cfg.Tree, s.cfg.Site)...)
		}
		if !o.IsActive(now) || !o.AppliesAt(s.cfg.Tree, s.cfg.Site) {
			continue
		}
		w.nextEnd = timeutil.Earlier(w.nextEnd, o.Until)
		switch {
		case o.Action != blockstate.Block, o.IsByPlan():
		case o.Device != "":
			w.direct = append(w.direct, o.Prefixes()...)
		default:
			for _, prefix := range o.Prefixes() {
				w.entries = s.appendEntry(w.entries, o, prefix)
			}
		}
	}
	if len(lifted) > 0 {
		w.lifted = orders.SortPrefixes(append(lifted, w.lifted...))
	}
	return *w, nil
}

func (s *Service) appendEntry(entries []policy.OrderedBlock, o *orders.Order, prefix netip.Prefix) []policy.OrderedBlock {
	// The firewall refuses a whole list for one address that no peer can have.
	if !policy.IsBlockable(prefix) {
		return entries
	}
	return append(entries, policy.OrderedBlock{
		Block: policy.Block{Prefix: prefix, Until: o.Until},
		// Counties use the same private addresses, so a confirmation for a whole subtree is none for its sites.
		Confirmed:   o.Confirmed && o.Site == s.cfg.Site,
		IsIsolation: o.Action == blockstate.Isolate,
	})
}

// listBlockOrders returns the longest of the given orders for each blocked target, sorted by target.
func (s *Service) listBlockOrders(all []*orders.Order) (list []blockstate.Order) {
	now := s.cfg.Now()
	for _, o := range all {
		if o.Action == blockstate.Block && o.Device == "" && o.IsActive(now) && o.AppliesAt(s.cfg.Tree, s.cfg.Site) {
			for _, target := range o.Targets() {
				list = append(list, toBlockOrder(o, s.cfg.Site, target))
			}
		}
	}
	return keepLongest(list)
}

// hasOrder implements [policy.Place.HasOrder].
func (s *Service) hasOrder(index *orders.Index, reference string, line policy.Block) bool {
	isMirrored := func(o *orders.Order) bool {
		return o.Reference() == reference && !o.Until.Before(line.Until) && o.WasGivenFor(s.cfg.Tree, s.cfg.Site)
	}
	return slices.ContainsFunc(index.FindByID(reference), isMirrored) || slices.ContainsFunc(index.FindCovering(line.Prefix), isMirrored)
}

// listAddresses returns the addresses to which an order applies now. For a host at a site below it is that site's last word.
func (s *Service) listAddresses(o *orders.Order) []string {
	switch {
	case o.Action == orders.Suppress:
		return []string{}
	case o.Agent() != "":
		return s.listAgentAddresses(o)
	case o.Action == blockstate.Block, o.Device != "":
		return o.Targets()
	case o.Site == s.cfg.Site:
		return followHost(s.cfg.Hosts(), o)
	}
	if addresses, isReported := s.findBlockReport(o.Site, siteReport).Hosts[o.ID]; isReported {
		return append([]string{}, addresses...)
	}
	return []string{o.Target}
}

// identifyHost returns the host that an isolation's target meant when the order was given.
func identifyHost(hosts hostmap.Model, o *orders.Order) hostmap.Host {
	return hostmap.FindHost(hosts, o.Target, o.At)
}

// followHost returns the ordered address and those at which the host has been seen since, without any that another host
// has taken.
func followHost(hosts hostmap.Model, o *orders.Order) []string {
	addresses := []string{}
	host := identifyHost(hosts, o)
	if !o.Address().IsValid() && host.Ambiguity == hostmap.SharedName {
		return addresses
	}
	candidates := []netip.Addr{o.Address(), host.Address}
	for _, link := range host.Links {
		if link.Last.After(o.At) {
			candidates = append(candidates, link.Address)
		}
	}
	now := timeutil.Later(time.Now(), o.At) // the ordering site's clock may be ahead
	for _, address := range candidates {
		if !address.IsGlobalUnicast() || slices.Contains(addresses, address.String()) || len(addresses) == maxHostAddresses {
			continue
		}
		if hosts.Identify(hosts.SubjectAt(address, now)).Key == host.Key {
			addresses = append(addresses, address.String())
		}
	}
	return addresses
}

// DescribePlace returns this node's protected addresses, its capacity and its orders.
func (s *Service) DescribePlace() (place policy.Place, err error) {
	method := s.Method()
	s.recentProtection.Store(nil) // lists are applied again when the protection has changed
	protection, err := s.cfg.ReadProtection(s.cfg.Site, method)
	place.Essential, place.Own = protection.Essential, protection.Own
	// A node that does not block need not read the orders before it starts.
	if err != nil || method != Machine && method != Device {
		return place, err
	}
	w, err := s.readWanted()
	if err != nil {
		return place, err
	}
	place.Orders, place.Direct, place.OrdersVersion = w.entries, w.direct, w.version
	place.HasOrder = func(reference string, line policy.Block) bool { return s.hasOrder(w.index, reference, line) }
	if method == Device {
		list, _ := s.DeviceList()
		place.IsDevice, place.Limit, place.Reserve = true, maxDeviceAddresses, deviceReserve
		place.InForce, _, err = s.cfg.Devices().ListHeld(list.Device)
		return place, err
	}
	place.Limit = s.cfg.Firewall.Capacity()
	place.Reserve = min(machineReserve, place.Limit/5)
	s.readInstalled(&place)
	return place, nil
}
