package response

import (
	"context"
	"errors"
	"maps"
	"time"

	"fengsui/federation/task"
)

const pollInterval = 500 * time.Millisecond

// Run creates and carries out orders while this node is its site's leader, until ctx ends. An order is one action, such
// as blocking an address, on one device, such as a firewall. If no device is configured, Run sleeps until one is added.
func (s *Service) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		changed := s.devices.Watch()
		var later <-chan time.Time
		if s.hasDevices() {
			later = time.After(pollInterval)
			if s.cfg.IsLeader() {
				s.runAsLeader(ctx)
			}
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-later:
		}
	}
	return nil
}

// hasDevices reports whether any device is configured. It returns true on a read error, so that polling continues.
func (s *Service) hasDevices() bool {
	devices, err := s.devices.All()
	return err != nil || len(devices) > 0
}

// runAsLeader creates the orders that the site's emergency plan requires for alerts and incidents. It also runs a
// worker for each device that has open orders. It returns when this node stops leading or no device is left.
func (s *Service) runAsLeader(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	group := task.Group{Stop: cancel}
	defer group.Wait()
	defer cancel()
	s.cfg.Docs.WaitApplied(ctx) // wait until the previous leader's orders are visible here

	follower := &planFollower{Service: s, lastLimitAlert: map[string]time.Time{}}
	group.Go(func() {
		s.repeat(ctx, "follow the plan", func() error {
			return errors.Join(follower.followAlerts(ctx), follower.followIncidents(ctx), s.prune(ctx))
		})
	})
	group.Go(func() {
		s.repeat(ctx, "follow the block lists", func() error {
			return errors.Join(follower.followBlockLists(ctx), follower.followIsolations(ctx))
		})
	})
	workers := map[string]*worker{}
	s.repeat(ctx, "read the orders", func() error {
		open, err := s.openOrders(func(*Order) bool { return true })
		needed := map[string]bool{}
		for _, o := range open {
			needed[o.Device] = true
		}
		// Drop the idle workers of devices without open orders. Start each needed worker, unless it is already running.
		maps.DeleteFunc(workers, func(name string, w *worker) bool { return !needed[name] && !w.busy.Load() })
		for name := range needed {
			if workers[name] == nil {
				workers[name] = &worker{Service: s, deviceName: name, schedules: map[string]schedule{}}
			}
			if w := workers[name]; w.busy.CompareAndSwap(false, true) {
				group.Go(func() { w.work(ctx) })
			}
		}
		if !s.cfg.IsLeader() || !s.hasDevices() {
			cancel()
		}
		return err
	})
}

// repeat calls fn every pollInterval and whenever an order changes. It logs when fn begins to fail.
func (s *Service) repeat(ctx context.Context, description string, fn func() error) {
	for failing := false; ctx.Err() == nil; {
		changed := s.orders.Watch()
		err := fn()
		if err != nil && !failing && ctx.Err() == nil {
			s.cfg.Logger.Warn("cannot "+description+" now, and will go on trying", "error", err)
		}
		failing = err != nil
		select {
		case <-ctx.Done():
		case <-changed:
		case <-time.After(pollInterval):
		}
	}
}
