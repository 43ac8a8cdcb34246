package response

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/policy"
	"fengsui/node/soc/plan"
)

// isolationRule stands in Order.Rule for an order that carries out a person's isolation of a host. Its reason means
// "isolate the host".
const isolationRule, isolationReason = "(isolation)", "隔离主机"

// IsDirect reports whether the order is for its device alone, rather than a part of a block list or of the whole site's
// standing order. Once it is approved, it carries out the standing order with its ID.
func (o *Order) IsDirect() bool { return o.Rule != listRule && o.Rule != isolationRule }

// WithdrawRequests ends the direct orders on an address that await approval, and returns them. action may be "".
func (s *Service) WithdrawRequests(ctx context.Context, action, target string, l Lifting) ([]*Order, error) {
	open, err := s.openOrders(func(o *Order) bool {
		return o.IsDirect() && o.State == Waiting && o.Target == target && cmp.Or(action, o.Action) == o.Action
	})
	for _, o := range open {
		if _, err := s.Lift(ctx, o.ID, l); err != nil && !errors.Is(err, errOrderEnded) {
			return nil, err
		}
	}
	return open, err
}

// assignment is the part that one device has in a person's block or isolation.
type assignment struct {
	blockstate.Order
	device       *Device
	rule, action string
	last         *Order // the newest order for it, or nil
}

func (a *assignment) block() policy.Block {
	return policy.Block{Prefix: netrange.ParseUnmapped(a.Target), Until: a.Until}
}

// listAssignments returns what each device has to do. The site's chosen device blocks every address through the block lists.
// Every device isolates a host in its networks if it can, and otherwise blocks it.
func (s *Service) listAssignments(action blockstate.Action, wanted []blockstate.Order) (all []assignment, err error) {
	devices, err := s.devices.All()
	if err != nil || len(wanted) == 0 {
		return nil, err
	}
	list, _ := s.cfg.DeviceList()
	// The list has the latest end among all that want an address.
	listedBlocks := map[netip.Prefix]policy.Block{}
	for _, block := range list.Blocks {
		listedBlocks[block.Prefix] = block
	}
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		device := devices[name]
		usesAgents := device.usesAgents()
		listed, errListed := s.listOrdersByAddress(listRule, name)
		isolating, errIsolating := s.listOrdersByAddress(isolationRule, name)
		err = errors.Join(err, errListed, errIsolating)
		for _, order := range wanted {
			a := assignment{Order: order, device: device, rule: isolationRule, action: plan.Block}
			address := netrange.ParseUnmapped(order.Target).Addr()
			if slices.Contains(device.Actions, plan.Isolate) {
				a.action = plan.Isolate
			}
			rule := s.manualRule(&Order{Action: a.action, Device: name})
			isInScope := len(device.Networks) == 0 || containsAddr(device.Networks, address)
			takesPart := action == blockstate.Isolate && isInScope && device.CanActOn(a.action, address) &&
				!device.DryRun && (rule == nil || !rule.Dry) && (order.HasAgent || !usesAgents)
			switch {
			case name == list.Device && (!takesPart || a.action == plan.Block):
				a.rule, a.action = listRule, plan.Block
				a.last = findOrderFor(cmp.Or(listedBlocks[a.block().Prefix], a.block()), listed)
			case takesPart:
				a.last = findOrderFor(a.block(), isolating)
			default:
				continue
			}
			all = append(all, a)
		}
	}
	return all, err
}

// followIsolations gives the devices their orders for the hosts that people have isolated, and lifts those of
// isolations that were undone.
func (f *planFollower) followIsolations(ctx context.Context) error {
	wanted, ok := f.cfg.Isolations()
	assignments, err := f.listAssignments(blockstate.Isolate, wanted)
	if !ok || err != nil {
		return err
	}
	err = f.liftAll(ctx, unlistedReason, func(o *Order) bool {
		// An order whose isolation was extended runs on beside the new one, so that there is no gap.
		return o.Rule == isolationRule && !slices.ContainsFunc(wanted, func(w blockstate.Order) bool {
			return w.Target == o.Target && !w.Until.Before(o.ListedUntil)
		})
	})
	for _, a := range assignments {
		isDue := a.rule == isolationRule && !f.hasExpired(a.block()) && needsNewOrder(a.last, a.device, time.Time{})
		if !isDue || a.awaitsAgent(assignments) {
			continue
		}
		template := Order{Action: a.action, Device: a.device.ID, Rule: a.rule, Reason: isolationReason}
		isOwn := a.By.Site == f.cfg.Site
		// A name from a site above must not pass for that of an account here, or for the operator's.
		template.By.Name = a.By.String()
		if isOwn {
			template.By.Name = a.By.Name
		}
		err = errors.Join(err, f.orderListed(ctx, template, a.block(), isOwn))
	}
	return err
}

// awaitsAgent reports whether the host's agent is about to get its order, which this device could keep from arriving.
func (a *assignment) awaitsAgent(assignments []assignment) bool {
	return a.HasAgent && !a.device.usesAgents() && slices.ContainsFunc(assignments, func(other assignment) bool {
		isUnderWay := other.last == nil || other.last.LastError == "" && (other.last.State == Ordered || other.last.State == Doing)
		return other.Target == a.Target && isUnderWay && other.device.usesAgents()
	})
}

// ListPlaces implements [blocking.Devices].
func (s *Service) ListPlaces(action blockstate.Action, wanted []blockstate.Order) (places []blockstate.Place, err error) {
	assignments, errAssignments := s.listAssignments(action, wanted)
	devices, errDevices := s.devices.All()
	all, err := s.orders.All()
	positions := map[[2]string]int{}
	// A device has one place for an address: that of an order in force, or else of the last one that is added.
	add := func(p blockstate.Place, device string) {
		i, isKnown := positions[[2]string{p.Target, device}]
		if !isKnown {
			positions[[2]string{p.Target, device}] = len(places)
			places = append(places, p)
		} else if old := places[i]; old.State != blockstate.InForce || p.State == old.State && p.Until.After(old.Until) {
			places[i] = p
		}
	}
	for _, o := range sortedByAge(all) {
		isDirect := o.IsDirect() && o.Action == string(action) && !o.DryRun
		if isDirect && s.isWanted(o) && devices[o.Device] != nil {
			add(s.describePlace(devices[o.Device], o), o.Device)
		}
	}
	for _, a := range assignments {
		order := &Order{Action: a.action, Target: a.Target, State: Ordered, Until: a.Until}
		if a.last != nil {
			order = a.last
		}
		p := s.describePlace(a.device, order)
		p.By = a.By
		if p.State != blockstate.InForce || p.Until.After(a.Until) {
			p.Until = a.Until
		}
		add(p, a.device.ID)
	}
	return places, errors.Join(errAssignments, errDevices, err)
}

// ListEntries implements [blocking.Devices].
func (s *Service) ListEntries(action blockstate.Action) (entries []blockstate.Place, err error) {
	devices, errDevices := s.devices.All()
	all, err := s.orders.All()
	for _, o := range sortedByAge(all) {
		isForAction := o.Rule == isolationRule
		if action == blockstate.Block {
			isForAction = o.Action == plan.Block && o.Rule != isolationRule
		}
		device := devices[o.Device]
		mayBeThere := o.isOpen() && !o.DryRun && o.State != Waiting && o.State != Ordered
		if !isForAction || !mayBeThere || device == nil || device.usesAgents() {
			continue
		}
		p := s.describePlace(device, o)
		if p.State != blockstate.InForce {
			p.State, p.Detail = blockstate.Unconfirmed, o.LastError
		}
		entries = append(entries, p)
	}
	return entries, errors.Join(errDevices, err)
}

// describePlace returns the state of an order on its device.
func (s *Service) describePlace(device *Device, o *Order) blockstate.Place {
	p := blockstate.Place{Target: o.Target, Kind: blockstate.OnDevice, Name: device.ID, Reach: blockstate.ReachRouted, Until: o.Until}
	if o.By.Name != "" {
		p.By = blockstate.Person{Site: s.cfg.Site, Name: o.By.Name}
	}
	// A block is a route or a firewall's entry, and the profile nftables is for a gateway. Neighbours pass neither.
	if o.Action == plan.Isolate && device.Profile != "nftables" {
		p.Reach = blockstate.ReachAll
	}
	if device.usesAgents() {
		p.Kind = blockstate.OnAgent
	}
	switch {
	case o.LastError != "":
		p.State, p.Detail = blockstate.Failed, o.LastError
	case !o.isOpen() || s.mustEnd(o):
		p.State, p.Detail = blockstate.Unused, "its order was declined, or has ended early"
	case o.State == Waiting:
		p.State, p.Detail = blockstate.Pending, "its order awaits approval"
	case o.State != Active || p.Kind == blockstate.OnAgent: // only the agent's own report confirms it
		p.State = blockstate.Pending
	case o.Warning != "":
		p.State, p.Detail = blockstate.Unconfirmed, o.Warning
	default:
		p.State = blockstate.InForce
	}
	return p
}
