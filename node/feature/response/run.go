package response

import (
	"context"
	"errors"
	"maps"
	"time"

	"fengsui/federation/task"
)

const pollInterval = 500 * time.Millisecond

// Run follows the plan and carries out orders while the node leads its site, until ctx ends. Without devices it sleeps.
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

func (s *Service) hasDevices() bool {
	devices, err := s.devices.All()
	return err != nil || len(devices) > 0
}

// runAsLeader follows the plan, and runs a worker for each device that has open orders. It returns when this node stops
// leading or no device is left.
func (s *Service) runAsLeader(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	group := task.Group{Stop: cancel}
	defer group.Wait()
	defer cancel()
	s.cfg.Docs.WaitApplied(ctx) // see the orders that the previous leader started

	follower := &planFollower{Service: s, lastLimitAlert: map[string]time.Time{}}
	group.Go(func() {
		s.repeat(ctx, "follow the plan", func() error {
			return errors.Join(follower.followAlerts(ctx), follower.followIncidents(ctx), s.prune(ctx))
		})
	})
	workers := map[string]*worker{}
	s.repeat(ctx, "read the orders", func() error {
		open, err := s.openOrders(func(*Order) bool { return true })
		needed := map[string]bool{}
		for _, o := range open {
			needed[o.Device] = true
		}
		maps.DeleteFunc(workers, func(name string, w *worker) bool { return !needed[name] && !w.busy.Load() })
		for name := range needed {
			if workers[name] == nil {
				workers[name] = &worker{Service: s, name: name, schedules: map[string]schedule{}}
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
