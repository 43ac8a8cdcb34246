package blocking

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
)

// nodeReport is the report on this node's firewall. It looks at all orders only now and then, and otherwise at new ones.
type nodeReport struct {
	reportWriter
	index     *orders.Index
	basis     reportBasis
	checkedAt time.Time
	unsettled []blockstate.Order // those that are on their way, have failed, or are held with an earlier end

	listed     []listedEntries
	listedFrom listedBasis
}

// listedBasis holds what can change [reportHeader.Listed].
type listedBasis struct {
	selection *policy.Selection
	version   int
}

// reportBasis holds what can change the state of any order.
type reportBasis struct {
	method       Method
	wantedReadAt time.Time // changes when an order expires, or the tree changes
	skipped      int
}

func (s *Service) updateNodePlaces(w *wanted) {
	r := &s.nodeReport
	basis := reportBasis{s.Method(), w.readAt, len(s.lists.Selection().SkippedOrders)}
	removed, added := w.index.Diff(r.index)
	isWhole := basis != r.basis || len(removed) > 0
	if !isWhole && time.Since(r.checkedAt) >= firewallInterval {
		isWhole = basis.skipped > 0 || !s.isFirewallIntact()
		r.checkedAt = time.Now()
	}
	var blocks []blockstate.Order
	var places []blockstate.Place
	if isWhole {
		blocks = s.listBlockOrders(w.index.All)
		places = s.listNodePlaces(blockstate.Block, blocks)
		r.basis, r.checkedAt = basis, time.Now()
	} else {
		// Another order on the same target may last longer.
		blocks = keepLongest(append(s.listBlockOrders(added), r.unsettled...))
		blocks = slices.DeleteFunc(blocks, func(o blockstate.Order) bool { return r.findPlace(o.Target).end >= o.Until.Unix() })
		places = s.listNewPlaces(blocks)
	}
	byTarget := indexPlaces(places, func(string) bool { return true })
	if isWhole {
		r.setAll(byTarget)
	}
	r.index, r.unsettled = w.index, nil
	for _, o := range blocks {
		found := byTarget[o.Target]
		r.set(o.Target, found)
		if len(found) > 0 && found[0].State != blockstate.Unused && found[0].end < o.Until.Unix() {
			r.unsettled = append(r.unsettled, o)
		}
	}
}

// isFirewallIntact reports whether the kernel has all that was selected for it. No settled order has then changed its state.
func (s *Service) isFirewallIntact() bool {
	switch s.Method() {
	case None, Device:
		return true // the kernel is not asked
	case Machine:
		status := s.readFirewall()
		isMissing := func(b policy.Block) bool { return !coversPrefix(status.Entries, b.Prefix) }
		return status.Reason == "" && !slices.ContainsFunc(s.lists.Selection().Blocks, isMissing)
	}
	return false
}

// listNewPlaces is like listNodePlaces. It does not list the kernel's entries for an order that the firewall has just
// accepted, or that has not been passed to it yet.
func (s *Service) listNewPlaces(blocks []blockstate.Order) (places []blockstate.Place) {
	selection, installed := s.lists.Selection(), s.installed.Load()
	if s.Method() != Machine || installed == nil {
		return s.listNodePlaces(blockstate.Block, blocks)
	}
	var others []blockstate.Order
	for _, o := range blocks {
		prefix := netrange.ParseUnmapped(o.Target)
		i, isInstalled := searchBlocks(*installed, prefix)
		_, isSelected := searchBlocks(selection.Blocks, prefix)
		_, isSkipped := selection.SkippedOrders[prefix]
		hasFailed := s.nodeReport.findPlace(o.Target).State == blockstate.Failed
		p := s.newNodePlace(o)
		switch {
		case isSkipped, hasFailed, time.Since(s.ordersChangedAt) > firewallInterval:
		case isInstalled:
			p.State, p.Until = blockstate.InForce, timeutil.Earlier((*installed)[i].Until, o.Until)
		case !isSelected:
			p.State = blockstate.Pending
		}
		if p.State == "" {
			others = append(others, o)
		} else {
			places = append(places, p)
		}
	}
	return append(places, s.listNodePlaces(blockstate.Block, others)...)
}

// findPlace returns what is reported about a target, or the zero value.
func (r *nodeReport) findPlace(target string) reportedPlace {
	for _, page := range r.pages {
		if len(page[target]) > 0 {
			return page[target][0]
		}
	}
	return reportedPlace{}
}

// describeLifts says which lifts this node has carried out. Until it has applied the present orders, it repeats itself.
func (s *Service) describeLifts(w *wanted, header *reportHeader) {
	method := s.Method()
	if method != Machine && method != Device {
		header.LastLift = w.lastLift.UTC()
		return
	}
	holdsNothing := func() bool {
		return method == Machine && s.installed.Load() == nil && len(s.cfg.Firewall.ListInherited()) == 0
	}
	if !w.lastLift.IsZero() && s.appliedVersion.Load() != int64(w.version) && !holdsNothing() {
		last := s.findBlockReport(s.cfg.Site, s.cfg.Node)
		header.LastLift, header.Listed = last.LastLift, last.Listed
		return
	}
	r := &s.nodeReport
	if basis := (listedBasis{s.lists.Selection(), w.version}); basis != r.listedFrom {
		r.listed, r.listedFrom = findListed(basis.selection, w.lifted), basis
	}
	header.LastLift, header.Listed = w.lastLift.UTC(), r.listed
}

// findListed returns the parts of some sorted, disjoint networks that the lists of users block.
func findListed(selection *policy.Selection, networks []netip.Prefix) (all []listedEntries) {
	if len(networks) == 0 {
		return nil
	}
	found := map[listKey][]netip.Prefix{}
	for list, entry := range selection.EachListed {
		parts := intersectPrefixes(networks, entry)
		if len(parts) == 0 {
			continue
		}
		key := listKey{identity.Site(list.Issuer), list.Name}
		if _, isBlocked := searchBlocks(selection.Blocks, entry); isBlocked {
			found[key] = append(found[key], parts[:min(len(parts), orders.MaxTargets-len(found[key]))]...)
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(found), compareListKeys) {
		all = append(all, listedEntries{key, found[key]})
	}
	return all
}

// updateBlockReports stores the reports that are due. isBusy is false if there is nothing to watch.
func (s *Service) updateBlockReports(w *wanted) (isBusy bool, err error) {
	var header reportHeader
	s.describeLifts(w, &header)
	s.updateNodePlaces(w)
	var exceptions []exception
	selection, method := s.lists.Selection(), s.Method()
	hasSkipped := len(selection.Skipped)+len(selection.SkippedOrders) > 0
	header.UsesDevice = method == Device && (hasSkipped || len(selection.Blocks) > 0)
	if method == Machine && len(selection.Blocks) > 0 {
		header.StopsBridged = s.firewallStatus.StopsBridged || s.readFirewall().StopsBridged
	}
	if method == Machine && hasSkipped {
		exceptions = s.listExceptions(s.readFirewall().Entries, false /* isDevice */)
	}
	isBusy, err = s.storeReport(s.cfg.Node, &s.nodeReport.reportWriter, header, exceptions)
	if err != nil || !s.cfg.Jobs.IsLeader() {
		s.siteReport = reportWriter{}
		return isBusy, err
	}
	isSiteBusy, err := s.updateSiteReport(w)
	return isBusy || isSiteBusy, err
}

func (s *Service) updateSiteReport(w *wanted) (isBusy bool, err error) {
	var blocks []blockstate.Order
	list, _ := s.DeviceList()
	if list.Device != "" {
		blocks = s.listBlockOrders(w.index.All)
	}
	places, err := s.cfg.Devices().ListPlaces(blockstate.Block, blocks)
	entries, errEntries := s.cfg.Devices().ListEntries(blockstate.Block)
	if err := errors.Join(err, errEntries); err != nil {
		return true, err
	}
	s.markSkipped(places)
	isOrdered := map[string]bool{}
	for _, o := range blocks {
		isOrdered[o.Target] = true
	}
	wantedCount := len(places)
	places = addEntries(places, entries, func(target string) bool {
		p := netrange.ParseUnmapped(target)
		isListed := slices.ContainsFunc(list.Blocks, func(b policy.Block) bool { return b.Prefix == p })
		return coversPrefix(w.lifted, p) && (!isListed || s.appliedVersion.Load() != int64(w.version))
	})
	for _, p := range places[wantedCount:] {
		isOrdered[p.Target] = true
	}
	s.siteReport.setAll(indexPlaces(places, func(target string) bool { return isOrdered[target] }))
	var header reportHeader
	if len(w.hosts) > 0 {
		header.Hosts = maps.Clone(w.hosts)
	}
	selection := s.lists.Selection()
	// The sites above assume that an order fits into an empty kernel.
	if s.Method() == Device || len(selection.Blocks) > 0 {
		header.Capacity, err = s.measureCapacity()
		if err != nil {
			return true, err
		}
	}
	var exceptions []exception
	if s.Method() == Device && selection.Listed+len(selection.Skipped) > 0 {
		confirmed, _, _ := s.checkDevice() // the state of each list has the error
		slices.SortFunc(confirmed, netip.Prefix.Compare)
		header.Device, exceptions = list.Device, s.listExceptions(confirmed, true /* isDevice */)
	}
	return s.storeReport(siteReport, &s.siteReport, header, exceptions)
}

func (s *Service) measureCapacity() (capacity, error) {
	listed := s.lists.Selection().Listed
	switch s.Method() {
	case Machine:
		return capacity{Limit: s.cfg.Firewall.Capacity(), Taken: listed}, nil
	case Device:
		list, _ := s.DeviceList()
		held, free, err := s.cfg.Devices().ListHeld(list.Device)
		unavailable := max(0, maxDeviceAddresses-len(held)-free)
		return capacity{Limit: maxDeviceAddresses, Taken: listed + unavailable}, err
	}
	return capacity{}, nil
}

// listExceptions returns what the sites above need to know to answer for any address of a list or a network that is
// blocked only in part. held is what the kernel or the device has.
func (s *Service) listExceptions(held []netip.Prefix, isDevice bool) []exception {
	all := s.listAllSkipped()
	list := []exception{{State: blockstate.InForce}}
	for _, r := range cmp.Or(s.appliedPlace.Load(), &policy.Place{}).Own {
		list = append(list, exception{r.ListPrefixes(), blockstate.Unused, describeSpared(r.What)})
	}
	rest := exception{Networks: everyAddress, State: blockstate.InForce}
	if isDevice {
		rest.State = blockstate.Pending
	}
	for _, key := range s.ListPartialLists() {
		named := 0
		for _, e := range all[key].Entries {
			if e.Spared {
				continue
			}
			named++
			if p := netrange.ParseUnmapped(e.Entry); p.IsValid() {
				list = append(list, exception{[]netip.Prefix{p}, blockstate.Failed, e.Reason})
			}
		}
		switch {
		case named == all[key].Refused:
		case isDevice:
			rest.State, rest.Detail = blockstate.Failed, all[key].Describe()
		default:
			rest.State, rest.Detail = blockstate.Unconfirmed, all[key].Describe()
		}
	}
	count := 0
	for _, e := range list[1:] {
		count += len(e.Networks)
		for _, p := range e.Networks {
			if !isDevice {
				list[0].Networks = append(list[0].Networks, findOverlapping(held, p)...)
			}
		}
	}
	if isDevice {
		list[0].Networks = held
	}
	if count+len(list[0].Networks) > maxExceptions {
		return nil
	}
	return append(list, rest)
}

var everyAddress = []netip.Prefix{netip.PrefixFrom(netip.IPv4Unspecified(), 0), netip.PrefixFrom(netip.IPv6Unspecified(), 0)}

func describeSpared(what string) string { return fmt.Sprintf("it is not blocked, to protect %v", what) }
