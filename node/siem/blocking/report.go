package blocking

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
	"fengsui/node/storage/lwwstore"
)

const (
	firewallInterval = 10 * time.Second // how often the kernel is read while no list is applied
	reportInterval   = 30 * time.Second // how often an unchanged report is written again
	maxPlaces        = 2000             // in one report
	maxDetailLength  = 400
	// siteReport is the key of the leader's report on agents and devices. Each node reports its own firewall by name.
	siteReport = "/site"
)

// report is an observation of the places that isolate hosts.
type report struct {
	Checked time.Time          `json:"checked"`
	Places  []blockstate.Place `json:"places"`
}

// noteReport keeps a stored report of this site or of one below in memory.
func (s *Service) noteReport(item lwwstore.Item[report]) {
	s.reportsMu.Lock()
	defer s.reportsMu.Unlock()
	key := blockstate.Key{Site: item.Origin, Target: item.Key}
	delete(s.reports, key)
	// A site below could send a time that can be decoded but not encoded, and so break every answer.
	_, err := json.Marshal(item.Value)
	if count := len(item.Value.Places); err == nil && count > 0 && count <= maxPlaces {
		s.reports[key] = item.Value
	}
}

// DeviceOrders returns the isolations that the site's devices and agents are to carry out. ok is false until they have
// been read. The caller must not lift any isolation then.
func (s *Service) DeviceOrders() (orders []blockstate.Order, ok bool) {
	if known := s.deviceOrders.Load(); known != nil {
		return *known, true
	}
	return nil, false
}

// listIsolationPlaces returns what each site has reported about its isolated hosts.
func (s *Service) listIsolationPlaces() map[identity.Site][]blockstate.Place {
	places := map[identity.Site][]blockstate.Place{}
	s.reportsMu.Lock()
	defer s.reportsMu.Unlock()
	for key, r := range s.reports {
		for _, p := range r.Places {
			if time.Since(r.Checked).Abs() > blockstate.MaxReportAge && (p.State == blockstate.InForce || p.State == blockstate.Pending) {
				p.State, p.Detail = blockstate.Unconfirmed, "its last report is too old"
			}
			places[key.Site] = append(places[key.Site], p)
		}
	}
	return places
}

// keepLongest sorts orders by address, and keeps for each the one that ends last.
func keepLongest(orders []blockstate.Order) []blockstate.Order {
	slices.SortFunc(orders, func(a, b blockstate.Order) int {
		return cmp.Or(cmp.Compare(a.Target, b.Target), b.Until.Compare(a.Until), cmp.Compare(b.By.Site, a.By.Site))
	})
	return slices.CompactFunc(orders, func(a, b blockstate.Order) bool { return a.Target == b.Target })
}

// updateReports reads all places and stores the reports that are due. isBusy is false if there is nothing to watch.
func (s *Service) updateReports(orders []blockstate.Order) (isBusy bool, err error) {
	reports := map[string][]blockstate.Place{s.cfg.Node: s.listNodePlaces(blockstate.Isolate, orders)}
	reports[siteReport], err = s.listSitePlaces(orders)
	if err != nil {
		return true, err
	}
	due := map[string]report{}
	for key, places := range reports {
		s.reportsMu.Lock()
		last := s.reports[blockstate.Key{Site: s.cfg.Site, Target: key}]
		s.reportsMu.Unlock()
		if len(places) > maxPlaces {
			return true, fmt.Errorf("hosts are isolated in %d places, and a report holds %d", len(places), maxPlaces)
		}
		isBusy = isBusy || len(orders)+len(places)+len(last.Places) > 0
		stampPlaces(places, last.Places)
		isDue := !slices.Equal(places, last.Places) || len(places) > 0 && time.Since(last.Checked).Abs() >= reportInterval
		if isDue && (key != siteReport || s.cfg.Jobs.IsLeader()) {
			due[key] = report{Checked: time.Now().UTC(), Places: places}
		}
	}
	if len(due) == 0 {
		return isBusy, nil
	}
	return isBusy, s.storedReports.PutAll(due)
}

func shortenDetail(detail string) string {
	if len(detail) <= maxDetailLength {
		return detail
	}
	return fmt.Sprintf("%.*s", maxDetailLength, detail)
}

// stampPlaces prepares places for a report. A place keeps the Since of the last report while its state stays the same.
func stampPlaces(places, last []blockstate.Place) {
	for i := range places {
		p := &places[i]
		p.Detail = shortenDetail(p.Detail)
		p.Since, p.Until = time.Now().UTC(), p.Until.UTC()
		for _, old := range last {
			if old.Target == p.Target && old.Kind == p.Kind && old.Name == p.Name && old.State == p.State {
				p.Since = old.Since
			}
		}
	}
}

// listSitePlaces passes the orders on to the devices, and returns the state of the agents and devices.
func (s *Service) listSitePlaces(orders []blockstate.Order) ([]blockstate.Place, error) {
	choice, err := s.effectiveChoice()
	if choice.Method == None { // a site that has decided not to block carries out no order from an alert
		orders = nil
	}
	places, errAgents := s.cfg.Agents(orders)
	if err := errors.Join(err, errAgents); err != nil {
		return nil, err
	}
	findAgent := func(target string) int {
		return slices.IndexFunc(places, func(p blockstate.Place) bool { return p.Kind == blockstate.OnAgent && p.Target == target })
	}
	for i := range orders {
		orders[i].HasAgent = findAgent(orders[i].Target) >= 0
	}
	s.deviceOrders.Store(&orders)
	ordered, err := s.cfg.Devices().ListPlaces(blockstate.Isolate, orders)
	s.markSkipped(ordered)
	entries, errEntries := s.cfg.Devices().ListEntries(blockstate.Isolate)
	ordered = addEntries(ordered, entries, func(string) bool { return true })
	for _, p := range ordered {
		// An agent that has its order knows its state better than the device through which the order went.
		switch i := findAgent(p.Target); {
		case p.Kind != blockstate.OnAgent || i < 0:
			places = append(places, p)
		case places[i].State == blockstate.Unused:
			p.Name = places[i].Name
			places[i] = p
		default:
			places[i].By = cmp.Or(places[i].By, p.By)
		}
	}
	return places, errors.Join(err, errEntries)
}

// addEntries completes the places of the wanted targets with what the devices really have: an entry with an earlier
// end, or one that has not been removed after a lift.
func addEntries(places, entries []blockstate.Place, isLifted func(target string) bool) []blockstate.Place {
	for _, entry := range entries {
		i := slices.IndexFunc(places, func(p blockstate.Place) bool { return p.Target == entry.Target && p.IsAt(entry) })
		switch {
		case i < 0 && isLifted(entry.Target):
			places = append(places, entry)
		case i >= 0 && entry.State == blockstate.InForce && places[i].State == blockstate.Pending && places[i].Detail == "":
			entry.By, entry.Until = places[i].By, timeutil.Earlier(entry.Until, places[i].Until)
			places[i] = entry
		}
	}
	return places
}

// listNodePlaces returns the state of the orders in this node's firewall. It returns none if a device blocks instead.
func (s *Service) listNodePlaces(action blockstate.Action, orders []blockstate.Order) (places []blockstate.Place) {
	method := s.Method()
	if method == Device || len(orders) == 0 {
		return nil
	}
	// The kernel is read second, so that it is no older than the blocks.
	installed := *cmp.Or(s.installed.Load(), &[]policy.Block{})
	status := s.readFirewall()
	for _, o := range orders {
		p := s.newNodePlace(o)
		prefix := netrange.ParseUnmapped(o.Target) // no entry contains an invalid one
		held, isPartial := s.listHeldParts(status.Entries, prefix)
		end := findHeldEnd(installed, held, o.Until)
		switch {
		case method == None && action == blockstate.Block:
			p.State, p.Detail = blockstate.Unused, policy.ReasonDeclined
		case method == Unset && action == blockstate.Block:
			p.State, p.Detail = blockstate.Failed, cmp.Or(status.Reason, "nobody has chosen how this site blocks")
		case method != Machine:
			p.State, p.Detail = blockstate.Unused, "this site does not block on its nodes"
		case len(held) > 0 && !end.IsZero():
			p.State, p.Until, p.Partial = blockstate.InForce, end, isPartial
			if isPartial {
				p.Detail = s.lists.Selection().SkippedOrders[prefix].Reason
			}
		case status.Reason != "" || time.Since(timeutil.Later(o.At, s.ordersChangedAt)) > blockstate.MaxReportAge:
			p.State, p.Detail = blockstate.Failed, cmp.Or(status.Reason, "the address is not in the block list that is in force")
		default:
			p.State = blockstate.Pending
		}
		places = append(places, p)
	}
	s.markSkipped(places)
	return places
}

func (s *Service) newNodePlace(o blockstate.Order) blockstate.Place {
	return blockstate.Place{
		Target: o.Target, Kind: blockstate.OnNode, Name: s.cfg.Node, Reach: blockstate.ReachNode, By: o.By, Until: o.Until,
	}
}

// findOverlapping returns the networks that share an address with p. The networks are sorted, and do not overlap.
func findOverlapping(networks []netip.Prefix, p netip.Prefix) []netip.Prefix {
	first, _ := slices.BinarySearchFunc(networks, p.Addr(), func(q netip.Prefix, a netip.Addr) int { return q.Addr().Compare(a) })
	if first > 0 && networks[first-1].Overlaps(p) {
		first--
	}
	end := first
	for end < len(networks) && networks[end].Overlaps(p) {
		end++
	}
	return networks[first:end]
}

func coversPrefix(networks []netip.Prefix, p netip.Prefix) bool {
	found := findOverlapping(networks, p)
	return len(found) == 1 && found[0].Bits() <= p.Bits()
}

// listHeldParts returns p if the kernel has all of it. If p has protected addresses and the kernel has all the rest, it
// returns that rest.
func (s *Service) listHeldParts(entries []netip.Prefix, p netip.Prefix) (parts []netip.Prefix, isPartial bool) {
	if coversPrefix(entries, p) {
		return []netip.Prefix{p}, false
	}
	if p.IsSingleIP() || !s.lists.Selection().SkippedOrders[p].Spared {
		return nil, false
	}
	place := s.appliedPlace.Load()
	rest := place.Own.Subtract([]netip.Prefix{p})
	if len(rest) == 0 { // only a confirmed order has any of it blocked
		rest = place.Essential.Subtract([]netip.Prefix{p})
	}
	if slices.ContainsFunc(rest, func(part netip.Prefix) bool { return !coversPrefix(entries, part) }) {
		return nil, false
	}
	return rest, true
}

// markSkipped gives the reason to each place that lacks its order because the address is protected or does not fit.
func (s *Service) markSkipped(places []blockstate.Place) {
	skippedOrders := s.lists.Selection().SkippedOrders
	for i := range places {
		p := &places[i]
		skipped, isSkipped := skippedOrders[netrange.ParseUnmapped(p.Target)]
		if !isSkipped || p.Kind == blockstate.OnAgent || p.State != blockstate.Pending && p.State != blockstate.Failed {
			continue
		}
		hasRest := skipped.Spared && len(s.appliedPlace.Load().Own.Subtract([]netip.Prefix{netrange.ParseUnmapped(p.Target)})) > 0
		if hasRest {
			continue // the part that is not protected is still to come
		}
		p.State, p.Detail = blockstate.Failed, skipped.Reason
		if skipped.Spared {
			p.State = blockstate.Unused
		}
	}
}

// readFirewall returns a recent status of the firewall. Reading a long list back from the kernel is slow.
func (s *Service) readFirewall() enforce.Status {
	s.firewallMu.Lock()
	defer s.firewallMu.Unlock()
	if s.hasApplied.Swap(false) || time.Since(s.firewallReadAt) >= firewallInterval {
		s.firewallStatus, s.firewallReadAt = s.cfg.Firewall.Status(), time.Now()
	}
	return s.firewallStatus
}
