package response

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/response/driver"
	"fengsui/node/siem/blocking"
	"fengsui/node/site/policy"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

const (
	// listRule stands in Order.Rule for an order from the site's block lists. Older releases keep that field.
	listRule = "(block list)"
	// These are the reasons of such an order and of its end. They mean "block list" and "no longer listed".
	listedReason   = "封禁名单"
	unlistedReason = "已不在封禁名单中"

	renewalLead = time.Hour
	testTimeout = 20 * time.Second
)

// ListBlockers returns the names of the devices that can block.
func (s *Service) ListBlockers() ([]string, error) {
	devices, err := s.devices.All()
	names := []string{}
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		if slices.Contains(devices[name].Actions, plan.Block) {
			names = append(names, name)
		}
	}
	return names, err
}

// findBlocker returns a device, or the reason why it would not block.
func (s *Service) findBlocker(name string) (*Device, error) {
	devices, err := s.devices.All()
	device := devices[name]
	switch {
	case err != nil:
		return nil, err
	case device == nil:
		return nil, fmt.Errorf("no response device is called %q", name)
	case !slices.Contains(device.Actions, plan.Block):
		return nil, fmt.Errorf("the device %s can isolate hosts, but cannot block", name)
	case device.DryRun:
		return nil, fmt.Errorf("the device %s is set to dry runs, so it blocks nothing", name)
	}
	return device, nil
}

// TestBlocker logs in to a device and runs the read-only steps of a block, as a dry run does.
func (s *Service) TestBlocker(ctx context.Context, name string, address netip.Addr) error {
	device, err := s.findBlocker(name)
	if err != nil {
		return err
	}
	deviceDriver, err := s.driverOf(device)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	session, err := deviceDriver.Open(ctx, func(driver.Exchange) {})
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	job := driver.Job{Act: plan.Block, Target: address, Until: time.Now().Add(time.Minute)}
	job.SavedValues, err = session.Find(ctx, job)
	if err != nil {
		return err
	}
	_, err = session.IsInForce(ctx, job)
	return err
}

// listOrdersByAddress returns the orders of a rule on a device, the oldest first.
func (s *Service) listOrdersByAddress(rule, device string) (map[string][]*Order, error) {
	all, err := s.orders.All()
	listed := map[string]*Order{}
	for id, o := range all {
		if o.Rule == rule && o.Device == device {
			listed[id] = o
		}
	}
	byAddress := map[string][]*Order{}
	for _, o := range sortedByAge(listed) {
		byAddress[o.Target] = append(byAddress[o.Target], o)
	}
	return byAddress, err
}

// ListHeld implements [blocking.Devices].
func (s *Service) ListHeld(device string) (held []policy.Block, free int, err error) {
	all, err := s.orders.All()
	free = maxOpenOrders
	for _, o := range all {
		if !o.isOpen() {
			continue
		}
		if o.needsStandingOrder() && o.Action == plan.Block && !o.isByPlan() {
			continue
		}
		free--
		if o.Rule == listRule && o.Device == device && o.Lifted == nil {
			held = append(held, policy.Block{Prefix: netrange.ParseUnmapped(o.Target), Until: o.ListedUntil})
		}
	}
	return held, free, err
}

// findOrderFor returns the newest order for an entry of a block list, or nil. An order that was withdrawn because the
// entry had left the lists does not count, as the entry is back.
func findOrderFor(block policy.Block, byAddress map[string][]*Order) *Order {
	for _, o := range slices.Backward(byAddress[block.Prefix.Addr().String()]) {
		withdrawn := o.Lifted != nil && o.Lifted.Reason == unlistedReason
		if o.ListedUntil.Equal(block.Until) && !withdrawn {
			return o
		}
	}
	return nil
}

// CheckList returns the addresses of the list that the device has confirmed. The error says why it does not block
// another. An order that is merely under way is no error.
func (s *Service) CheckList(list blocking.DeviceList) (confirmed []netip.Prefix, problem error) {
	if _, err := s.findBlocker(list.Device); err != nil {
		return nil, err
	}
	byAddress, err := s.listOrdersByAddress(listRule, list.Device)
	if err != nil {
		return nil, err
	}
	failed, isAwaitingApproval := blocking.EntryErrors{}, false
	for _, block := range list.Blocks {
		o := findOrderFor(block, byAddress)
		if o == nil {
			continue
		}
		if o.State == Active && o.LastError == "" {
			confirmed = append(confirmed, block.Prefix)
		} else if err := explainNotBlocked(o); err != nil && !s.hasExpired(block) {
			problem = cmp.Or(problem, err)
			failed[block.Prefix] = err
			isAwaitingApproval = isAwaitingApproval || o.State == Waiting
		}
	}
	if problem != nil && len(confirmed) > 0 && !isAwaitingApproval {
		return confirmed, failed
	}
	return confirmed, problem
}

func (s *Service) hasExpired(block policy.Block) bool {
	return !block.Until.IsZero() && block.Until.Sub(s.cfg.Docs.Clock.Now()) < time.Second
}

// explainNotBlocked returns why an order that is not in force blocks nothing, or nil if it is under way.
func explainNotBlocked(o *Order) error {
	switch {
	case o.LastError != "":
		return fmt.Errorf("the device %s does not block %s: %w", o.Device, o.Target, errors.New(o.LastError))
	case o.State == Waiting:
		return fmt.Errorf("the order to block %s on the device %s awaits approval", o.Target, o.Device)
	case !o.isOpen():
		return fmt.Errorf("the order to block %s on the device %s has ended early", o.Target, o.Device)
	}
	return nil
}

// followBlockLists gives the site's chosen device an order for each listed address, and lifts the orders for addresses
// that are no longer listed.
func (f *planFollower) followBlockLists(ctx context.Context) error {
	list, ok := f.cfg.DeviceList()
	if !ok {
		return nil
	}
	listedUntil := map[string]time.Time{}
	for _, block := range list.Blocks {
		listedUntil[block.Prefix.Addr().String()] = block.Until
	}
	err := f.liftAll(ctx, unlistedReason, func(o *Order) bool {
		until, isListed := listedUntil[o.Target]
		// An order whose entry was extended runs on beside the new one, so that the block has no gap.
		outlastsEntry := !timeutil.Earlier(until, o.ListedUntil).Equal(o.ListedUntil)
		return o.Rule == listRule && (o.Device != list.Device || !isListed || outlastsEntry)
	})
	if err != nil || len(list.Blocks) == 0 {
		return err
	}
	device, err := f.findBlocker(list.Device)
	if err != nil {
		return err
	}
	byAddress, err := f.listOrdersByAddress(listRule, list.Device)
	if err != nil {
		return err
	}
	for _, block := range list.Blocks {
		if f.hasExpired(block) || !needsNewOrder(findOrderFor(block, byAddress), device, list.Chosen) {
			continue
		}
		template := Order{Action: plan.Block, Device: list.Device, Rule: listRule, Reason: listedReason}
		if err := f.orderListed(ctx, template, block, false /* isApproved */); err != nil {
			return err
		}
	}
	return nil
}

// needsNewOrder reports whether an entry needs an order, given its last one. An order that failed, or that a person
// lifted or declined, is repeated only after the device was changed or chosen again.
func needsNewOrder(last *Order, device *Device, chosen time.Time) bool {
	switch {
	case last == nil:
		return true
	case last.isOpen():
		// The next order begins before the longest possible one ends, so that the block has no gap.
		isOutlasted := last.ListedUntil.IsZero() || last.ListedUntil.Sub(last.Until) > time.Second
		isRunning := last.State == Active && last.Lifted == nil
		return isRunning && isOutlasted && last.Duration == plan.MaxActDuration && time.Until(last.Until) < renewalLead
	case last.State == Ended && last.Lifted == nil && last.Duration == plan.MaxActDuration:
		return true // the entry lasts longer than any one order can
	}
	return last.Changed.Before(device.Changed) || last.Changed.Before(chosen)
}

// orderListed stores the order for an entry of a block list or for an isolation. It has the restrictions of a manual
// order. isApproved means that it has already passed this site's two-person approval.
func (s *Service) orderListed(ctx context.Context, template Order, block policy.Block, isApproved bool) error {
	rule := plan.Act{ID: template.Rule, Do: template.Action, For: plan.MaxActDuration, On: []string{template.Device}}
	if !block.Until.IsZero() {
		rule.For = min(rule.For, block.Until.Sub(s.cfg.Docs.Clock.Now()).Round(time.Second))
	}
	template.Target, template.ListedUntil = block.Prefix.Addr().String(), block.Until
	orders, err := s.draftOrders(ctx, rule, template, time.Now())
	if errors.Is(err, docstore.ErrInvalid) {
		// The address is exempt. A failed order shows that on every node, and keeps the entry from being tried again.
		template.ID = docstore.NewID()
		template.Duration = rule.For
		template.Requested = time.Now()
		template.applyRule(rule)
		template.LastError = err.Error()
		template.end(Failed)
		return s.commitOrders(ctx, []*Order{&template})
	}
	if err != nil {
		return err
	}
	s.restrictAsManual(orders[0])
	if !isApproved {
		if err := s.requireSecondApprover(orders[0]); err != nil {
			return err
		}
	}
	return s.commitOrders(ctx, orders)
}

// restrictAsManual gives a new order the approvals and the duration limit that a manual order would have.
func (s *Service) restrictAsManual(o *Order) {
	if rule := s.manualRule(o); rule != nil {
		o.Duration = min(o.Duration, rule.For)
		for _, role := range rule.Approve {
			o.requireApproval(cases.Word(role))
		}
		// Recompute the order's end from its new duration, even if no approval was added.
		o.updateApprovalState()
	}
}
