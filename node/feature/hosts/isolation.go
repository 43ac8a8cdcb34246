package hosts

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/storage/docstore"
)

const maxAllowedNetworks = 16

// Isolation disconnects a host from everything except its site's nodes and the networks in Allow. The host's agent
// receives the order at its next check-in, which is its periodic call to the site.
type Isolation struct {
	Since  time.Time      `json:"since"` // set by the Service
	Until  time.Time      `json:"until"`
	Reason string         `json:"reason"`
	By     string         `json:"by,omitempty" doc:"who has ordered it; absent for a response order"`
	Allow  []netip.Prefix `json:"allow,omitempty" doc:"networks that it may still speak with"`
}

func (i *Isolation) isActive() bool { return i != nil && time.Now().Before(i.Until) }

// orderID returns the ID under which the agent reports the outcome of this isolation.
func (i *Isolation) orderID() string { return "isolation/" + i.Since.UTC().Format(time.RFC3339Nano) }

// Isolate orders a host to be isolated at its next check-in, on behalf of a user. It replaces any earlier isolation.
func (svc *Service) Isolate(ctx context.Context, host string, i Isolation) error {
	return svc.isolate(ctx, host, i, func(m *Member, i *Isolation) {
		if m.Hold != holdNone && m.Isolation.isActive() {
			m.Hold = holdShared
		} else {
			m.Hold = holdNone
		}
		m.Isolation = i
	})
}

// isolate validates i and checks that the host accepts isolation orders. It then calls apply to change the host's
// record (Member), and commits the change.
func (svc *Service) isolate(ctx context.Context, host string, i Isolation, apply func(*Member, *Isolation)) error {
	i.Since = time.Now()
	switch {
	case !i.isActive() || i.Until.Sub(i.Since) > protocol.IsolationMax:
		return docstore.Invalidf("an isolation must end within the next 7 days")
	case strings.TrimSpace(i.Reason) == "":
		return docstore.Invalidf("say why the host is isolated")
	case len(i.Allow) > maxAllowedNetworks ||
		slices.ContainsFunc(i.Allow, func(p netip.Prefix) bool { return p.Bits() < 8 }):
		return docstore.Invalidf("an isolation leaves at most %d networks open, none larger than a /8",
			maxAllowedNetworks)
	}
	return svc.updateMember(ctx, host, "isolate until "+i.Until.UTC().Format(time.RFC3339), func(m *Member) error {
		if m.RevokeReason != "" {
			return docstore.Invalidf("%s is revoked and takes no orders", m.ID)
		}
		if !slices.Contains(svc.statusOf(m).Condition.Allows, protocol.DoIsolate) {
			return docstore.Invalidf(
				"the owner of %s does not allow that: its agent would have to run with --allow isolate", m.ID)
		}
		apply(m, &i)
		return nil
	})
}

// Release ends a host's isolation at its next check-in.
func (svc *Service) Release(ctx context.Context, host string) error {
	return svc.updateMember(ctx, host, "let back", func(m *Member) error {
		m.endIsolation()
		return nil
	})
}

func (m *Member) endIsolation() {
	if m.Isolation.isActive() {
		ended := *m.Isolation
		ended.Until = ended.Since // in the past by every node's clock
		m.Isolation = &ended
	}
}

// responseHold records whether a response action has requested a host's isolation, either alone or in addition to a
// user's call of Isolate. A response action requires a weaker permission than Isolate does. It therefore must neither
// replace nor end an isolation that Isolate ordered.
type responseHold string

const (
	// holdNone means that no response action has requested the isolation, holdExclusive that only a response action
	// has, and holdShared that a user has too.
	holdNone      responseHold = ""
	holdExclusive responseHold = "alone"
	holdShared    responseHold = "shared"
)

// Hold is like Isolate, but on behalf of a response action. A long action repeats it every few minutes, which renews the
// isolation about once a day.
func (svc *Service) Hold(ctx context.Context, host string, i Isolation) error {
	if m, err := svc.findMember(host); err == nil && stateOf(m, svc.statusOf(m)) == Isolated && !m.needsRenewal(i.Until) {
		return nil
	}
	return svc.isolate(ctx, host, i, func(m *Member, i *Isolation) {
		// A user's isolation is already active: share it without replacing it.
		if m.Hold != holdExclusive && m.Isolation.isActive() {
			m.Hold = holdShared
		} else {
			m.Hold = holdExclusive
			m.Isolation = i
		}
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

// IsHeld reports whether the host was isolated at its last check-in. It returns false if the active isolation was
// ordered only by Isolate, and not by a response action.
func (svc *Service) IsHeld(host string) (bool, error) {
	m, err := svc.findMember(host)
	if err != nil {
		return false, err
	}
	orderedByUserOnly := m.Hold == holdNone && m.Isolation.isActive()
	return svc.statusOf(m).Condition.Isolated && !orderedByUserOnly, nil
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

// stateOf derives a host's state from the isolation that is ordered and the status that the host last reported.
func stateOf(m *Member, s *Status) string {
	switch shouldBeIsolated := m.Isolation.isActive(); {
	case m.RevokeReason != "":
		return Revoked
	case s.LastSeen.IsZero():
		return Waiting
	case s.isSilent():
		return Silent
	// The host has not answered the isolation order yet.
	case shouldBeIsolated && s.outcome(m.Isolation.orderID()) == nil:
		return Isolating
	case shouldBeIsolated && s.Condition.Isolated:
		return Isolated
	case shouldBeIsolated:
		return IsolationLost
	// The isolation has ended, but the host still reports that it is isolated.
	case s.Condition.Isolated && m.Isolation != nil:
		return Releasing
	}
	return Online
}

// ListPlaces returns the state of the agents that are told to isolate their hosts, or could do so for the given orders.
func (svc *Service) ListPlaces(orders []blockstate.Order) (places []blockstate.Place, err error) {
	members, err := svc.members.All()
	for _, name := range slices.Sorted(maps.Keys(members)) {
		m := members[name]
		s := svc.statusOf(m)
		p := blockstate.Place{Target: cmp.Or(s.Address, hostmap.HostName(name), name), Kind: blockstate.OnAgent, Name: name}
		p.Reach = blockstate.ReachAll
		i := slices.IndexFunc(orders, func(o blockstate.Order) bool { return o.Target == s.Address })
		switch {
		case m.Isolation.isActive():
			svc.describeIsolation(&p, m, s)
		case i >= 0 && m.RevokeReason == "" && slices.Contains(s.Condition.Allows, protocol.DoIsolate):
			p.State, p.Until = blockstate.Unused, orders[i].Until
			p.Detail = "no response device with the profile agent covers this host; a security administrator can add one"
		default:
			continue
		}
		places = append(places, p)
	}
	return places, err
}

// describeIsolation fills in what the agent of a host that is to be isolated has last reported.
func (svc *Service) describeIsolation(p *blockstate.Place, m *Member, s *Status) {
	p.Until = m.Isolation.Until
	if m.Isolation.By != "" {
		p.By = blockstate.Person{Site: svc.cfg.Site, Name: m.Isolation.By}
	}
	outcome := s.outcome(m.Isolation.orderID())
	switch state := stateOf(m, s); {
	case state == Isolated:
		p.State = blockstate.InForce
		if len(m.Isolation.Allow) > 0 {
			p.Detail = fmt.Sprintf("stops all traffic except with %s", m.Isolation.Allow)
		}
		address, _ := netip.ParseAddr(s.Address) // no network contains an invalid address
		if slices.ContainsFunc(m.Isolation.Allow, func(open netip.Prefix) bool { return open.Contains(address) }) {
			p.Reach = blockstate.ReachRouted
		}
	case state == Isolating && !s.ignoresIsolation():
		p.State = blockstate.Pending
	case outcome == nil:
		p.State, p.Detail = blockstate.Failed, "the agent has not answered the order"
	case s.Condition.Isolated:
		p.State, p.Detail = blockstate.Unconfirmed, "its last report is too old"
	default:
		p.State, p.Detail = blockstate.Failed, cmp.Or(outcome.Error, "the isolation was ended at the host")
	}
}
