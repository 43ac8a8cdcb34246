package hosts

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/storage/docstore"
)

// agentOrders holds the orders that this site has given to agents, by host and the oldest first. It is never modified.
type agentOrders map[string][]*orders.Order

func (svc *Service) readOrders() (agentOrders, error) {
	index, err := svc.cfg.Orders.ReadIndex()
	if err != nil {
		return nil, err
	}
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if index != svc.orderIndex {
		svc.orderIndex, svc.orders = index, agentOrders{}
		for _, o := range index.Isolations {
			// A site above reaches an agent only through a device, which this site has set up and whose approvals apply.
			if o.Agent() != "" && o.Site == svc.cfg.Site && o.Owner == svc.cfg.Site {
				svc.orders[o.Agent()] = append(svc.orders[o.Agent()], o)
			}
		}
	}
	return svc.orders, nil
}

// list returns a host's orders, without those of an earlier host of the same name.
func (all agentOrders) list(m *Member) []*orders.Order {
	return slices.DeleteFunc(slices.Clone(all[m.ID]), func(o *orders.Order) bool { return o.At.Before(m.Enrolled) })
}

// findOrdered returns the isolation that the orders ask of a machine, or the last that has ended, or nil. Its Since is
// the latest change to any of them, so that the agent takes each change for a new order.
func (all agentOrders) findOrdered(m *Member, at machine) *Isolation {
	var found *Isolation
	var decided time.Time
	for _, o := range all.list(m) {
		if !at.isMeantBy(o.Target, o.Pinned) {
			continue
		}
		decided = timeutil.Later(decided, o.History[len(o.History)-1].At)
		if o.IsActive(time.Now()) || !found.isActive() {
			found = &Isolation{Order: o.ID, Until: o.Until, Reason: o.Reason, By: o.By.Name, Allow: parseNetworks(o.Allow)}
			if !o.Lifted.IsZero() {
				found.Until = time.Time{} // in the past by every node's clock
			}
		}
	}
	if found != nil {
		found.Since = decided
	}
	return found
}

// findIsolation returns the active isolation of a machine, or else the last that has ended, or nil.
func (all agentOrders) findIsolation(m *Member, at machine) *Isolation {
	ordered := all.findOrdered(m, at)
	switch {
	case m.Isolation == nil, all.hasStored(m), !at.isMeantBy("", false /* isPinned */):
		return ordered
	case ordered == nil, m.hasUserIsolation():
		return m.Isolation
	case ordered.isActive():
		return ordered
	}
	// A device's hold outlasts the orders. The agent must not take it for something that it has already carried out.
	held := *m.Isolation
	held.Since = timeutil.Later(held.Since, ordered.Since.Add(time.Nanosecond))
	return &held
}

func parseNetworks(text string) (networks []netip.Prefix) {
	for field := range strings.FieldsSeq(text) {
		networks = append(networks, netrange.Parse(field))
	}
	return networks
}

// give stores the order for an isolation, and lifts the earlier orders on the same machine.
func (svc *Service) give(ctx context.Context, id string, m *Member, at machine, i *Isolation) error {
	all, err := svc.readOrders()
	if err != nil {
		return err
	}
	o := svc.draftOrder(id, m, at)
	var networks []string
	for _, network := range i.Allow {
		networks = append(networks, network.String())
	}
	o.Allow = strings.Join(networks, " ")
	by := blockstate.Person{Name: cmp.Or(i.By, "(unknown)")} // early releases did not store the name
	change := orders.Change{Verb: orders.Give, By: by, Until: i.Until.UTC(), Reason: i.Reason}
	if _, err := svc.cfg.Orders.Commit(ctx, change, o); err != nil {
		return err
	}
	replaced := slices.DeleteFunc(all.list(m), func(earlier *orders.Order) bool {
		isElsewhere := (earlier.Pinned || o.Pinned) && earlier.Target != o.Target
		return earlier.ID == id || !earlier.IsActive(time.Now()) || isElsewhere
	})
	change.Verb = orders.Lift
	_, err = svc.cfg.Orders.Commit(ctx, change, replaced...)
	return err
}

func (svc *Service) draftOrder(id string, m *Member, at machine) *orders.Order {
	o := &orders.Order{ID: id, Site: svc.cfg.Site, Terms: orders.IsolateByAgent(m.ID, nameTarget(m, at))}
	o.Pinned = at.IsClone
	return o
}

// hasUserIsolation reports whether the host's document has an active isolation in the form in which release 0.7.0 stores
// a user's.
func (m *Member) hasUserIsolation() bool { return m.Isolation.isActive() && m.Hold != holdExclusive }

// storedOrderID returns the ID that the isolation in the host's document gets as an order. It is the same on every node.
func (m *Member) storedOrderID() string { return protocol.Digest(m.ID + m.Isolation.orderID())[:12] }

// hasStored reports whether the isolation in the host's document has become an order, or is a copy of one.
func (all agentOrders) hasStored(m *Member) bool {
	// A hold names no person.
	isCopied := func(c orders.Change) bool { return m.Isolation.By != "" && c.At.Equal(m.Isolation.Since) }
	return m.Isolation != nil && m.Hold != holdExclusive && slices.ContainsFunc(all[m.ID], func(o *orders.Order) bool {
		return o.ID == m.storedOrderID() || slices.ContainsFunc(o.History, isCopied)
	})
}

// migrateIsolations turns what release 0.7.0 has stored in the hosts' documents into orders. It is safe to repeat.
func (svc *Service) migrateIsolations(ctx context.Context) error {
	members, errMembers := svc.members.All()
	all, err := svc.readOrders()
	if err := errors.Join(errMembers, err); err != nil {
		return err
	}
	for _, m := range members {
		if m.hasUserIsolation() || len(all[m.ID]) > 0 {
			err = errors.Join(err, docstore.Retry(func() error { return svc.migrateIsolation(ctx, m.ID) }))
		}
	}
	return err
}

func (svc *Service) migrateIsolation(ctx context.Context, host string) error {
	m, errMember := svc.members.Get(host)
	all, err := svc.readOrders()
	if err := errors.Join(errMember, err); err != nil {
		return err
	}
	at := machine{Address: svc.statusOf(m).Address}
	ordered := all.findOrdered(m, at)
	switch stored := m.Isolation; {
	case m.hasUserIsolation() && !all.hasStored(m):
		err = svc.give(ctx, m.storedOrderID(), m, at, stored)
	// A node of release 0.7.0 has released the host.
	case ordered.isActive() && all.hasStored(m) && stored.Until.Equal(stored.Since) &&
		(stored.Since.Equal(ordered.Since) || ordered.Order == m.storedOrderID()):
		err = svc.lift(ctx, m, []machine{at}, stored.By)
	}
	if err != nil {
		return err
	}
	return svc.updateCopy(ctx, m, at)
}

// updateCopy removes a migrated isolation from the host's document. While a node of release 0.7.0 serves agents, which
// reads only the document, it keeps a copy of the order there instead.
func (svc *Service) updateCopy(ctx context.Context, m *Member, at machine) error {
	all, err := svc.readOrders()
	ordered := all.findOrdered(m, at)
	hasCopy := all.hasStored(m)
	if err != nil || ordered == nil || !hasCopy && !ordered.isActive() {
		return err
	}
	updated := *m
	switch hasOldNodes := svc.cfg.HasOldNodes(); {
	case hasOldNodes && !(hasCopy && m.Isolation.Since.Equal(ordered.Since)):
		updated.Isolation = ordered
		if m.Hold != holdNone {
			updated.Hold = holdShared
		}
	case !hasOldNodes && hasCopy:
		updated.Isolation, updated.Hold = nil, holdNone // a device that wants the host isolated holds it again
	default:
		return nil
	}
	return svc.cfg.Docs.Commit(ctx, "host "+m.ID, "follow its order", svc.members.Put(&updated))
}

// lift ends the active orders on some machines of a host. For a machine without any isolation that the site knows of, it
// stores a lift alone. That ends what the site has forgotten.
func (svc *Service) lift(ctx context.Context, m *Member, machines []machine, by string) error {
	all, err := svc.readOrders()
	if err != nil {
		return err
	}
	isWholeHost := len(machines) == len(svc.statusOf(m).listMachines())
	lifted := slices.DeleteFunc(all.list(m), func(o *orders.Order) bool {
		return !o.IsActive(time.Now()) || !isWholeHost && !machines[0].isMeantBy(o.Target, o.Pinned)
	})
	for _, at := range machines {
		if !all.findIsolation(m, at).isActive() {
			o := svc.draftOrder(orders.NewID(), m, at)
			o.Until = timeutil.Later(at.Until, time.Now()).UTC()
			lifted = append(lifted, o)
		}
	}
	_, err = svc.cfg.Orders.Commit(ctx, orders.Change{Verb: orders.Lift, By: blockstate.Person{Name: by}}, lifted...)
	return err
}
