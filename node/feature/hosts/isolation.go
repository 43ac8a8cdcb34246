package hosts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/storage/docstore"
)

const maxAllowedNetworks = 16

// Isolation disconnects a host from everything except its site's nodes and the networks in Allow. The host's agent
// receives the order at its next check-in, which is its periodic call to the site.
type Isolation struct {
	Order  string         `json:"order,omitempty" doc:"its ID; absent if a device holds the host"`
	Since  time.Time      `json:"since"` // set by the Service
	Until  time.Time      `json:"until"`
	Reason string         `json:"reason"`
	By     string         `json:"by,omitempty" doc:"who has ordered it; absent for a response order"`
	Allow  []netip.Prefix `json:"allow,omitempty" doc:"networks that it may still speak with"`
}

func (i *Isolation) isActive() bool { return i != nil && time.Now().Before(i.Until) }

// orderID returns the ID under which the agent reports the outcome of this isolation.
func (i *Isolation) orderID() string { return "isolation/" + i.Since.UTC().Format(time.RFC3339Nano) }

// Isolate gives the order to isolate a host, in place of any earlier one. Of several clones, host must be the address of
// one.
func (svc *Service) Isolate(ctx context.Context, host string, i Isolation) error {
	m, machines, err := svc.findMachines(host)
	if err != nil {
		return err
	}
	if err := svc.checkIsolation(m, machines, &i); err != nil {
		return err
	}
	// What an old node has stored comes first, so that it is replaced too.
	if err := docstore.Retry(func() error { return svc.migrateIsolation(ctx, m.ID) }); err != nil {
		return err
	}
	return svc.give(ctx, orders.NewID(), m, machines[0], &i)
}

// findMachines returns a host and its machines. If host is the address of a clone, it returns only those at that address.
func (svc *Service) findMachines(host string) (*Member, []machine, error) {
	m, err := svc.findMember(host)
	if err != nil {
		return nil, nil, err
	}
	machines := svc.statusOf(m).listMachines()
	if address, err := netip.ParseAddr(host); err == nil && len(machines) > 1 {
		machines = slices.DeleteFunc(machines, func(at machine) bool { return at.From != address.Unmap().String() })
	}
	if len(machines) == 0 {
		return nil, nil, docstore.ErrUnknown
	}
	return m, machines, nil
}

// checkIsolation returns an error unless an isolation is valid, and would cut off one machine that accepts it.
func (svc *Service) checkIsolation(m *Member, machines []machine, i *Isolation) error {
	s := svc.statusOf(m)
	switch {
	case !i.isActive() || time.Until(i.Until) > protocol.IsolationMax:
		return docstore.Invalidf("an isolation must end within the next 7 days")
	case strings.TrimSpace(i.Reason) == "":
		return docstore.Invalidf("say why the host is isolated")
	case len(i.Allow) > maxAllowedNetworks ||
		slices.ContainsFunc(i.Allow, func(p netip.Prefix) bool { return p.Bits() < 8 }):
		return docstore.Invalidf("an isolation leaves at most %d networks open, none larger than a /8",
			maxAllowedNetworks)
	case m.RevokeReason != "":
		return docstore.Invalidf("%s is revoked and takes no orders", m.ID)
	case len(machines) > 1:
		return docstore.Invalidf(
			"several machines use the key of %s, from %s: isolate one with fengsui host isolate ADDRESS, or enrol each anew",
			m.ID, strings.Join(s.listCloneAddresses(), ", "))
	case !slices.Contains(s.Condition.Allows, protocol.DoIsolate):
		return docstore.Invalidf(
			"the owner of %s does not allow that: its agent would have to run with --allow isolate", m.ID)
	}
	return nil
}

// Release lifts the orders that isolate a host, and ends an isolation that the site has forgotten. by is a user's name.
// The host's state is Releasing until its agent has confirmed that.
func (svc *Service) Release(ctx context.Context, host, by string) error {
	m, machines, err := svc.findMachines(host)
	if err != nil {
		return err
	}
	if m.Hold != holdNone && m.Isolation.isActive() {
		if err := svc.cfg.LiftHold(ctx, nameTarget(m, machines[0])); err != nil {
			return err
		}
		if err := svc.ReleaseHold(ctx, m.ID); err != nil {
			return err
		}
	}
	if err := docstore.Retry(func() error { return svc.migrateIsolation(ctx, m.ID) }); err != nil {
		return err
	}
	if m, err = svc.members.Get(m.ID); err != nil {
		return err
	}
	return svc.lift(ctx, m, machines, by)
}

func (m *Member) endIsolation() {
	if m.Isolation.isActive() {
		ended := *m.Isolation
		ended.Until = ended.Since // in the past by every node's clock
		m.Isolation = &ended
	}
}

// responseHold says whose isolation is in a host's document. The document is the table of the devices with the profile
// agent: such a device holds a host there while it carries out an order. Release 0.7.0 stores a user's isolation there
// too, which a device must neither replace nor end.
type responseHold string

const (
	// holdNone means that no response action has requested the isolation, holdExclusive that only a response action
	// has, and holdShared that a user has too.
	holdNone      responseHold = ""
	holdExclusive responseHold = "alone"
	holdShared    responseHold = "shared"
)

// Hold isolates a host for a device that carries out an order. The device repeats a long hold every few minutes, which
// renews the isolation about once a day.
func (svc *Service) Hold(ctx context.Context, host string, i Isolation) error {
	m, state, err := svc.findState(host)
	if err != nil || state.name == Isolated && m.Isolation.isActive() && !m.needsRenewal(i.Until) {
		return err
	}
	i.Since = time.Now()
	return svc.updateMember(ctx, host, "isolate until "+i.Until.UTC().Format(time.RFC3339), func(m *Member) error {
		if err := svc.checkIsolation(m, svc.statusOf(m).listMachines(), &i); err != nil {
			return err
		}
		if m.hasUserIsolation() {
			m.Hold = holdShared
		} else {
			m.Hold, m.Isolation = holdExclusive, &i
		}
		return nil
	})
}

// needsRenewal reports whether a hold until a time would change the host's active isolation enough to be stored.
func (m *Member) needsRenewal(until time.Time) bool {
	if m.Hold != holdExclusive {
		return m.Hold == holdNone
	}
	slack := 5 * time.Second
	if time.Until(until) > protocol.IsolationMax-slack {
		slack = 24 * time.Hour
	}
	return until.Sub(m.Isolation.Until).Abs() > slack
}

// ReleaseHold undoes Hold. An isolation ordered with Isolate stays in place.
func (svc *Service) ReleaseHold(ctx context.Context, host string) error {
	return svc.updateMember(ctx, host, "let go by linkage", func(m *Member) error {
		if m.Hold == holdExclusive {
			m.endIsolation()
		}
		m.Hold = holdNone
		return nil
	})
}

// IsHeld reports whether the host's agent confirms an isolation that a device holds, or has not yet confirmed its end.
func (svc *Service) IsHeld(host string) (bool, error) {
	m, state, err := svc.findState(host)
	if err != nil {
		return false, err
	}
	isHeld := m.Hold != holdNone && m.Isolation.isActive()
	isForOthers := state.wanted.isActive() || state.isForgotten()
	return state.isIsolated() && (isHeld || !isForOthers), nil
}

// States of a host.
const (
	Waiting       = "waiting" // enrolled, but no report yet
	Online        = "online"
	Silent        = "silent"
	Isolating     = "isolating"
	Isolated      = "isolated"
	Releasing     = "releasing"
	IsolationLost = "loose" // should be isolated, but isolation failed or was ended on the host
	Revoked       = "revoked"
	Agentless     = "agentless" // a Windows host, known from logs, alerts and scans
)

// machineState compares the reported isolation of a machine with the ordered one.
type machineState struct {
	machine
	wanted *Isolation // see agentOrders.findIsolation
	name   string     // one of the states of a host
}

// isForgotten reports whether the machine has an isolation that no order explains, as after a restore of the site.
func (st *machineState) isForgotten() bool {
	return st.isIsolated() && !st.wanted.isActive() && (st.wanted == nil || st.Decided.After(st.wanted.Since))
}

// listStates returns the state of each of [Status.listMachines].
func (all agentOrders) listStates(m *Member, s *Status) (states []machineState) {
	for _, at := range s.listMachines() {
		st := machineState{machine: at, wanted: all.findIsolation(m, at), name: Online}
		switch shouldBeIsolated := st.wanted.isActive(); {
		case m.RevokeReason != "":
			st.name = Revoked
		case s.LastSeen.IsZero():
			st.name = Waiting
		case s.isSilent():
			st.name = Silent
		case shouldBeIsolated && s.outcome(st.wanted.orderID()) == nil:
			st.name = Isolating
		case shouldBeIsolated && at.isIsolated(), st.isForgotten():
			st.name = Isolated
		case shouldBeIsolated:
			st.name = IsolationLost
		// A report from before the lift confirms nothing, because an order may have been on its way.
		case at.isIsolated(), st.wanted != nil && at.Seen.Before(st.wanted.Since):
			st.name = Releasing
		}
		states = append(states, st)
	}
	return states
}

// stateOf returns the state of a host. Of several clones, it is that of the one which most needs attention.
func (all agentOrders) stateOf(m *Member, s *Status) machineState {
	ranks := []string{Online, Isolated, Releasing, Isolating, IsolationLost}
	return slices.MaxFunc(all.listStates(m, s), func(a, b machineState) int {
		return cmp.Or(slices.Index(ranks, a.name)-slices.Index(ranks, b.name), a.Until.Compare(b.Until))
	})
}

func (svc *Service) findState(host string) (*Member, machineState, error) {
	m, errMember := svc.findMember(host)
	all, err := svc.readOrders()
	if err := errors.Join(errMember, err); err != nil {
		return nil, machineState{}, err
	}
	return m, all.stateOf(m, svc.statusOf(m)), nil
}

// nameTarget returns what orders and places call a machine.
func nameTarget(m *Member, at machine) string {
	if at.IsClone {
		return at.From
	}
	return cmp.Or(at.Address, hostmap.HostName(m.ID), m.ID)
}

// ListPlaces returns the state of the agents that isolate their hosts, are told to, or could do so for the given orders.
func (svc *Service) ListPlaces(wanted []blockstate.Order) (places []blockstate.Place, err error) {
	members, errMembers := svc.members.All()
	all, err := svc.readOrders()
	for _, name := range slices.Sorted(maps.Keys(members)) {
		m := members[name]
		s := svc.statusOf(m)
		for _, st := range all.listStates(m, s) {
			p := blockstate.Place{Target: nameTarget(m, st.machine), Kind: blockstate.OnAgent, Name: name, Reach: blockstate.ReachAll}
			i := slices.IndexFunc(wanted, func(o blockstate.Order) bool { return o.Target == st.Address })
			switch {
			case st.wanted.isActive() || st.isIsolated():
				svc.describeIsolation(&p, &st, s)
			case i >= 0 && m.RevokeReason == "" && slices.Contains(s.Condition.Allows, protocol.DoIsolate):
				p.State, p.Until = blockstate.Unused, wanted[i].Until
				p.Detail = "no response device with the profile agent covers this host; a security administrator can add one"
			default:
				continue
			}
			places = append(places, p)
		}
	}
	return places, errors.Join(errMembers, err)
}

// describeIsolation fills in what a machine has last reported. If it is isolated, the end is the one that it holds.
func (svc *Service) describeIsolation(p *blockstate.Place, st *machineState, s *Status) {
	wanted := cmp.Or(st.wanted, &Isolation{})
	p.Until = wanted.Until
	if st.isIsolated() {
		p.Until = st.latestEnd()
	}
	if wanted.By != "" && !st.isForgotten() {
		p.By = blockstate.Person{Site: svc.cfg.Site, Name: wanted.By}
	}
	outcome := s.outcome(wanted.orderID())
	switch {
	case st.isIsolated() && (st.name == Silent || st.name == Revoked):
		p.State, p.Detail = blockstate.Unconfirmed, "its last report is too old"
	case st.isForgotten():
		p.State, p.Detail = blockstate.InForce, "the site has no order for this isolation, as after a restore: fengsui host release ends it"
	case st.name == Isolating && !s.ignoresIsolation():
		p.State = blockstate.Pending
		if p.Until.Before(wanted.Until) { // it still holds the end from before an extension
			p.State = blockstate.InForce
		}
	case wanted.isActive() && outcome == nil:
		p.State, p.Detail = blockstate.Failed, "the agent has not answered the order"
	case wanted.isActive() && (outcome.Error != "" || !st.isIsolated()):
		p.State, p.Detail = blockstate.Failed, cmp.Or(outcome.Error, "the isolation was ended at the host")
	default:
		p.State = blockstate.InForce
		if len(wanted.Allow) > 0 {
			p.Detail = fmt.Sprintf("stops all traffic except with %s", wanted.Allow)
		}
		address, _ := netip.ParseAddr(st.Address) // no network contains an invalid address
		if slices.ContainsFunc(wanted.Allow, func(open netip.Prefix) bool { return open.Contains(address) }) {
			p.Reach = blockstate.ReachRouted
		}
	}
}
