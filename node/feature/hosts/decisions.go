package hosts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/docstore"
)

const ownChecksID = "site"

// OwnChecks holds a site's changes to the shipped baseline, the configuration checks that hosts run.
type OwnChecks struct {
	docstore.Head
	Text string `json:"text" maxLength:"65536" doc:"YAML with skip and checks"`
}

// SetBaseline replaces the site's own checks. It fails unless own.Version is the version that is currently stored.
// Hosts receive the new checks at their next check-in.
func (svc *Service) SetBaseline(ctx context.Context, own OwnChecks) error {
	if _, err := baseline.Compile(own.Text); err != nil {
		return docstore.Invalidf("%v", err)
	}
	own.ID = ownChecksID
	// The two strings are the object and the action for the audit trail.
	return svc.cfg.Docs.Commit(ctx, "baseline of hosts", "change", svc.ownChecks.Put(&own))
}

// policy is a snapshot of the desired state that users have set: the enrolled hosts, the announced updates and the
// baseline checks.
type policy struct {
	clock     *clockguard.Guard
	members   map[string]*Member
	orders    agentOrders
	updates   map[string]*Update
	ownChecks *OwnChecks
	checks    []baseline.Check
	revision  string // changes whenever the updates or checks that hosts are evaluated against change
}

// currentPolicy reads the policy from the ledger. It compiles the baseline again only when its text has changed.
func (svc *Service) currentPolicy() (*policy, error) {
	members, errMembers := svc.members.All()
	updates, updatesRevision, errUpdates := svc.updates.Read()
	own, errOwn := svc.ownChecks.All()
	all, errOrders := svc.readOrders()
	if err := errors.Join(errMembers, errUpdates, errOwn, errOrders); err != nil {
		return nil, err
	}
	po := &policy{members: members, orders: all, updates: updates, ownChecks: cmp.Or(own[ownChecksID], &OwnChecks{})}
	po.revision = fmt.Sprint(updatesRevision, po.ownChecks.Version)
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if svc.compiledChecks == nil || svc.compiledChecksText != po.ownChecks.Text {
		checks, err := baseline.Compile(po.ownChecks.Text)
		if err != nil {
			return nil, fmt.Errorf("read the site's baseline of hosts: %w", err)
		}
		svc.compiledChecks = checks
		svc.compiledChecksText = po.ownChecks.Text
	}
	po.checks = svc.compiledChecks
	po.clock = svc.cfg.Docs.Clock
	return po, nil
}

// orderFor returns the next order for a host, or nil if there is none. An order tells the host to isolate itself, to
// end its isolation, or to install an update. m is the enrolled host, and s is the status that it last reported.
func (po *policy) orderFor(m *Member, s *Status) *protocol.Order {
	states := po.orders.listStates(m, s)
	current := states[len(states)-1]
	switch isolation := current.wanted; current.name {
	case Isolating: // the host has not answered the order to isolate itself yet
		return &protocol.Order{
			ID:       isolation.orderID(),
			Action:   protocol.DoIsolate,
			Decided:  isolation.Since,
			Duration: time.Until(isolation.Until),
			Allow:    isolation.Allow,
		}
	case Releasing:
		if !current.isIsolated() {
			break
		}
		// HasPassed reports whether the deadline Until, set at the time Since, is over. It allows for clock jumps.
		if !po.clock.HasPassed(isolation.Since, isolation.Until) {
			// The isolation appears to have ended only because this node's clock jumped.
			return nil
		}
		return &protocol.Order{ID: isolation.orderID(), Action: protocol.DoRelease, Decided: isolation.Since}
	}
	// Order the first missing update that has been released for installation on this host and is still pending there.
	for _, missing := range s.MissingUpdates {
		if u := po.updates[missing.Update]; u != nil && u.isReleasedTo(m.ID) && u.stateOn(s) == pending {
			return &protocol.Order{
				ID:      u.orderID(),
				Action:  u.Kind,
				Name:    u.Name,
				Version: u.TargetVersion,
				File:    u.File,
			}
		}
	}
	return nil
}

// isCurrentOrder reports whether order is the ID of the host's isolation, or of an update that has been released to any
// hosts, even if that update is now halted. An update in the state Announced has not been released yet.
func (po *policy) isCurrentOrder(m *Member, s *Status, order string) bool {
	for _, u := range po.updates {
		if u.State != Announced && u.orderID() == order {
			return true
		}
	}
	return slices.ContainsFunc(po.orders.listStates(m, s), func(st machineState) bool {
		return st.wanted != nil && st.wanted.orderID() == order
	})
}
