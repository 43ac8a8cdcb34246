package response

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/restores"
)

const (
	// planName stands for a person in the standing orders that the emergency plan gives or lifts by itself.
	planName = "(plan)"
	// entryDelay leaves a new standing order's entry to the request that is storing it, which may run on another node.
	entryDelay = 5 * time.Second
)

func (o *Order) isByPlan() bool { return o.Case != "" || o.Group != "" }

// needsStandingOrder reports whether an entry is an approved request to its device that has not begun to end.
func (o *Order) needsStandingOrder() bool {
	return o.IsDirect() && !o.DryRun && o.Lifted == nil && (o.State == Ordered || o.State == Doing || o.State == Active)
}

// findStanding returns the active standing order that has an entry's ID, or nil.
func (s *Service) findStanding(o *Order) (*orders.Order, error) {
	index, err := s.cfg.Standing.ReadIndex()
	if err != nil {
		return nil, err
	}
	for _, standing := range index.FindByID(o.ID) {
		if standing.Device != "" && standing.Site == s.cfg.Site && standing.IsActive(s.cfg.Docs.Clock.Now()) {
			return standing, nil
		}
	}
	return nil, nil
}

// draftStanding returns the standing orders of those entries that need one.
func (s *Service) draftStanding(entries []*Order) (list []orders.Order) {
	for _, o := range entries {
		if !o.needsStandingOrder() {
			continue
		}
		terms := orders.Terms{Action: blockstate.Action(o.Action), Target: o.Target, Device: o.Device}
		if o.isByPlan() {
			terms.Cause = orders.CausePlan
		}
		by := blockstate.Person{Site: s.cfg.Site, Name: cmp.Or(o.By.Name, planName)}
		give := orders.Change{Verb: orders.Give, By: by, At: o.Decided.UTC(), Until: o.Until.UTC(), Reason: o.Reason}
		list = append(list, orders.Order{ID: o.ID, Site: s.cfg.Site, Terms: terms, History: []orders.Change{give}})
	}
	return list
}

// giveStanding stores the decisions for entries that are about to be stored as approved.
func (s *Service) giveStanding(ctx context.Context, entries ...*Order) error {
	list := s.draftStanding(entries)
	if len(list) == 0 {
		return nil
	}
	err := s.cfg.Give(ctx, list)
	if errors.Is(err, acts.ErrQuotaExceeded) {
		return fmt.Errorf("%w: %w", docstore.ErrFull, err)
	}
	return err
}

// RequestAgain implements [blocking.Devices].
func (s *Service) RequestAgain(
	ctx context.Context, by blockstate.Person, standing *orders.Order, r *blocking.OrderRequest,
) (*orders.Order, error) {
	entries, err := s.Submit(ctx, cases.Caller{Person: cases.Person{Name: by.Name}}, Request{
		Action: string(standing.Action), Target: standing.Target, Devices: []string{standing.Device},
		Duration: r.Duration, Reason: r.Reason, Confirm: true,
	})
	if err != nil {
		return nil, err
	}
	return s.findStanding(entries[0])
}

// isWanted reports whether an entry has neither expired nor been lifted. A failed one is wanted while its order stands.
func (s *Service) isWanted(o *Order) bool {
	if o.isOpen() {
		return !s.mustEnd(o)
	}
	standing, _ := s.findStanding(o) // an unreadable ledger has its own check
	return standing != nil
}

// migrateEntries gives their standing orders to the entries that an earlier release has stored without one. A node of
// release 0.7.0 adds such entries for as long as it belongs to the site.
func (s *Service) migrateEntries(ctx context.Context) error {
	unordered, err := s.openOrders(func(o *Order) bool {
		if !o.needsStandingOrder() {
			return false
		}
		standing, _ := s.findStanding(o) // Record reports an unreadable ledger
		return standing == nil
	})
	return errors.Join(err, s.cfg.Standing.Record(ctx, s.draftStanding(unordered)))
}

// followStandingOrders derives the entries from the standing orders that name a device.
func (s *Service) followStandingOrders(ctx context.Context) error {
	index, errStanding := s.cfg.Standing.ReadIndex()
	devices, errDevices := s.devices.All()
	entries, err := s.orders.All()
	if err := errors.Join(err, errStanding, errDevices); err != nil {
		return err
	}
	now := s.cfg.Docs.Clock.Now()
	for _, standing := range index.OnDevices {
		switch o := entries[standing.ID]; {
		case standing.Site != s.cfg.Site:
		case !standing.Lifted.IsZero() && o != nil && o.isOpen() && o.Lifted == nil:
			lift := standing.History[len(standing.History)-1]
			lifting := Lifting{Reason: cmp.Or(lift.Reason, DefaultLiftReason), Who: cases.Person{Name: lift.By.String()}}
			_, errEnd := s.endEntry(ctx, o.ID, lifting)
			err = cmp.Or(err, errEnd)
		// Only an order of this site has passed the approvals of its plan.
		case !standing.IsActive(now) || standing.Owner != s.cfg.Site || time.Since(standing.At).Abs() < entryDelay:
		case devices[standing.Device] != nil && needsNewEntry(o, devices[standing.Device]):
			err = cmp.Or(err, s.deriveEntry(ctx, standing, o, devices[standing.Device]))
		}
	}
	return err
}

// needsNewEntry reports whether the entry of an active standing order must be written anew: a restore has lost it or its
// approval, or it has failed and the device has been saved since.
func needsNewEntry(o *Order, device *Device) bool {
	return o == nil || o.State == Waiting || o.State == Failed && o.Lifted == nil && o.Changed.Before(device.Changed)
}

// deriveEntry stores the entry of a standing order. old is the one that it replaces, or nil.
func (s *Service) deriveEntry(ctx context.Context, standing *orders.Order, old *Order, device *Device) error {
	rule := plan.Act{Do: string(standing.Action), For: standing.Until.Sub(standing.At), On: []string{standing.Device}}
	template := Order{Target: standing.Target, Reason: standing.Reason, By: cases.Person{Name: standing.By.Name}}
	drafts, err := s.draftOrders(ctx, rule, template, time.Now())
	if errors.Is(err, docstore.ErrInvalid) || err == nil && drafts[0].DryRun {
		return nil // The standing order shows as failed until the device is set up again.
	}
	if err != nil {
		return err
	}
	o := drafts[0]
	o.ID, o.Until = standing.ID, standing.Until
	if old != nil {
		o.Head, o.By, o.Requested, o.Approvals = old.Head, old.By, old.Requested, old.Approvals
		o.Rule, o.Group, o.Case = old.Rule, old.Group, old.Case
	}
	deviceDriver, err := s.driverOf(device)
	if err != nil {
		return err
	}
	// After a restore the device may still have the entry. A resumed order removes it at its end, whereas a new one would
	// take it for somebody else's. An action that needs saved values cannot be resumed without them.
	isLost := old == nil || old.State == Waiting
	if isLost && len(deviceDriver.Profile.Acts[o.Action].Find) == 0 {
		o.State = Doing
	}
	return s.commitOrders(ctx, drafts)
}

// isOwnLostEntry reports whether the entry that an order found on its device is one that this site made and then forgot
// by going back in time. An action that needs saved values cannot be undone without them.
func (w *worker) isOwnLostEntry(o *Order) bool {
	if !o.Preexisting || o.IsDirect() || len(w.actionSpec(o).Find) > 0 {
		return false
	}
	// An unreadable ledger leaves the entry alone.
	all, _ := restores.Open(w.cfg.Docs).List()
	index, err := w.cfg.Standing.ReadIndex()
	return err == nil && slices.ContainsFunc(index.Find(o.Target), func(s *orders.Order) bool {
		wasLost := func(r *restores.Record) bool { return s.At.After(r.CompleteThrough) && s.At.Before(r.At) }
		isSameBlock := string(s.Action) == o.Action && s.Until.After(o.Requested)
		return isSameBlock && slices.ContainsFunc(all, wasLost)
	})
}

// reclaimLostEntry makes an order responsible for such an entry, so that the entry ends with it.
func (w *worker) reclaimLostEntry(ctx context.Context, o *Order) (*Order, error) {
	if !w.isOwnLostEntry(o) {
		return o, nil
	}
	reclaimed := *o
	reclaimed.Preexisting = false
	return &reclaimed, w.save(ctx, o, func(o *Order) { o.Preexisting = false })
}
