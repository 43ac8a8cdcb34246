package response

import (
	"context"
	"errors"
	"maps"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/background"
)

const (
	pollInterval = 500 * time.Millisecond
	// maxPassRetryDelay is short, because one order that keeps failing must not hold up the others.
	maxPassRetryDelay = 2 * time.Second
)

// Run creates and carries out orders while this node is its site's leader, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	s.cfg.Jobs.WhileLeader(ctx, s.runAsLeader)
	return nil
}

// hasDevices reports whether any device is configured. It returns true on a read error, so that polling continues.
func (s *Service) hasDevices() bool {
	devices, err := s.devices.All()
	return err != nil || len(devices) > 0
}

// runAsLeader creates the orders that the emergency plan, the block lists and isolations require. It also runs a worker
// for each device that has open orders.
func (s *Service) runAsLeader(ctx context.Context) {
	ctx, group := task.WithContext(ctx)
	defer group.Close()
	s.cfg.Docs.WaitApplied(ctx) // wait until the previous leader's orders are visible here

	follower := &planFollower{Service: s, lastLimitAlert: map[string]time.Time{}}
	workers := map[string]*worker{}
	s.cfg.Jobs.Run(ctx,
		s.newJob("follow the response rules", func(ctx context.Context) error {
			return errors.Join(follower.followAlerts(ctx), follower.followIncidents(ctx), s.prune(ctx))
		}),
		s.newJob("pass blocks to devices", func(ctx context.Context) error {
			return errors.Join(follower.followBlockLists(ctx), follower.followIsolations(ctx), s.followStandingOrders(ctx),
				s.migrateEntries(ctx))
		}),
		s.newJob("carry out response orders", func(context.Context) error { return s.startWorkers(ctx, group, workers) }),
	)
}

// newJob returns a job that runs every pollInterval and whenever an order changes. It is idle while there is no device.
func (s *Service) newJob(name string, work func(context.Context) error) background.Job {
	return background.Job{
		Name: name,
		Pass: func(ctx context.Context) (time.Duration, error) {
			if !s.hasDevices() {
				return 0, nil
			}
			return pollInterval, work(ctx)
		},
		Watch: []background.Watch{s.devices.Watch, s.orders.Watch},
		Retry: task.Backoff{First: pollInterval, Max: maxPassRetryDelay},
	}
}

// startWorkers starts the idle workers of the devices with open orders, and drops the other idle ones.
func (s *Service) startWorkers(ctx context.Context, group *task.Group, workers map[string]*worker) error {
	open, err := s.openOrders(func(*Order) bool { return true })
	needed := map[string]bool{}
	for _, o := range open {
		needed[o.Device] = true
	}
	maps.DeleteFunc(workers, func(name string, w *worker) bool { return !needed[name] && !w.busy.Load() })
	for name := range needed {
		if workers[name] == nil {
			workers[name] = &worker{Service: s, deviceName: name, schedules: map[string]schedule{}}
		}
		if w := workers[name]; w.busy.CompareAndSwap(false, true) {
			group.Go(func() { w.work(ctx) })
		}
	}
	return err
}
