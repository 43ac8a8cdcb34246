package triage

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"fengsui/cascade/acts/actlog"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// ListOrders implements [orders.Triage].
func (svc *Service) ListOrders() ([]orders.Order, error) {
	groups := map[ID]bool{}
	_, err := svc.followUnbundled(0, func(a actlog.Act) {
		// Searching the bodies spares decoding the histories of the many groups that have no order.
		if bytes.Contains(a.Body, []byte(`"order"`)) {
			groups[idOf(a.Case)] = true
		}
	})
	if err != nil {
		return nil, err
	}
	return svc.readOrders(slices.Sorted(maps.Keys(groups)))
}

// readOrders returns the orders that the acts of some groups have given, each with its undo.
func (svc *Service) readOrders(groups []ID) (list []orders.Order, err error) {
	for _, id := range groups {
		acts, err := svc.cfg.Log.Read(id.asCase())
		if err != nil {
			return nil, err
		}
		list = append(list, deriveHistory(acts[0]).listOrders(id)...)
	}
	return list, nil
}

// giveOrders gives and lifts the orders that the acts of some groups call for. It does not look only at the new acts, so
// that a request which has failed between its act and its order can be repeated.
func (svc *Service) giveOrders(ctx context.Context, groups []ID) error {
	list, err := svc.readOrders(groups)
	if err != nil || len(list) == 0 || svc.cfg.RecordOrders == nil {
		return err
	}
	return svc.cfg.RecordOrders(ctx, list)
}

// followUnbundled visits the acts after a position. It may skip bulk actions, which hold neither orders nor exceptions.
func (svc *Service) followUnbundled(after uint64, visit func(actlog.Act)) (next uint64, err error) {
	follow := svc.cfg.FollowUnbundled
	if follow == nil {
		follow = svc.cfg.Log.Follow
	}
	return follow(after, func(t string) bool { return t == topic }, visit)
}

// listOrders returns the orders that the acts of a group have given, each with its undo.
func (h history) listOrders(group ID) (list []orders.Order) {
	for _, given := range h.acts {
		if given.Order == nil {
			continue
		}
		describe := func(verb orders.Verb, a Act) orders.Change {
			by := blockstate.Person{Site: a.By.Site, Name: a.By.Name}
			return orders.Change{Verb: verb, By: by, At: a.At, Until: given.Order.Until, Reason: a.Text}
		}
		o := given.toOrder(group)
		o.ID = given.ID
		o.History = []orders.Change{describe(orders.Give, given)}
		undo := slices.IndexFunc(h.acts, func(a Act) bool {
			return a.Verb == Undo && a.Undoes == given.ID && canUndo(a.By.Site, &given)
		})
		if undo >= 0 {
			o.History = append(o.History, describe(orders.Lift, h.acts[undo]))
		}
		list = append(list, o)
	}
	return list
}

// toOrder returns the terms and the scope of the order that the action carries.
func (a *Action) toOrder(group ID) orders.Order {
	key := a.Order.GroupKey
	// An address of the site's own has been confirmed by the time that there is an action.
	terms := orders.Terms{Action: blockstate.Block, Target: key.Source, Confirmed: true}
	switch {
	case a.Verb != Block:
		terms = orders.Terms{Action: orders.Suppress, Alerts: orders.AlertSelector{
			Detector: key.Detector, Rule: key.Rule, Indicator: key.Indicator,
			Entity: key.Entity, Source: key.Source, Destination: key.Target,
		}}
	case a.Isolate:
		terms.Action = blockstate.Isolate
	}
	terms.Group = string(group)
	return orders.Order{Terms: terms, Site: group.Site()}
}

// UndoOrder implements [orders.Triage].
func (svc *Service) UndoOrder(ctx context.Context, o *orders.Order, lift orders.Change) error {
	// The group stays a false positive when its suppression is lifted. Only a site below may need the undo to hear of that.
	if o.Action == orders.Suppress && o.By.Site == svc.cfg.Site {
		return nil
	}
	_, err := svc.undoActs(ctx, Person{Site: lift.By.Site, Name: lift.By.Name}, []Receipt{{Group: ID(o.Group), Act: o.ID}})
	return err
}

// Admission checks that new orders fit, counting those that it has already admitted.
type Admission interface {
	Admit(*orders.Order) error
	// Close is called once the admitted orders are stored.
	Close()
}

// admitOrder returns the action, or a refusal if its order does not fit. admission and action may be nil.
func admitOrder(admission Admission, group ID, action *Action) (*Action, *Refusal) {
	if admission == nil || action == nil || action.Order == nil {
		return action, nil
	}
	order := action.toOrder(group)
	if err := admission.Admit(&order); err != nil {
		return nil, refuse("full", "%v", err)
	}
	return action, nil
}
