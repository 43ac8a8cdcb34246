package vulnmgmt

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/node/infra/background"
	"fengsui/node/soc/cases"
)

const (
	// debounceDelay lets changes accumulate between passes of Run.
	debounceDelay = 500 * time.Millisecond
	// pollInterval is the longest time between passes on a node with vulnerabilities.
	pollInterval = time.Minute
	// expireInterval is how often the leader removes vanished hosts: hosts that are not known assets, and that no
	// source has reported for a long time.
	expireInterval = 6 * time.Hour
)

// Cycle is the interval at which host records are rebuilt and the site's security posture is recorded. A host record
// merges the findings of all sources, such as scanners, for one host.
//
// The interval is shorter during a key period (重保), which is a declared time of heightened protection, or an exercise.
// Period and Title then hold the case number and title under which it was declared.
type Cycle struct {
	Every  time.Duration `json:"every_ns"`
	Period string        `json:"period,omitempty" doc:"the number of the key period (重保) or exercise that is in force"`
	Title  string        `json:"title,omitempty"`
}

// Cycle returns the current cycle: a day, or an hour during a key period or exercise.
func (svc *Service) Cycle(ctx context.Context) (Cycle, error) {
	c := Cycle{Every: 24 * time.Hour}
	err := svc.cfg.Cases.Each(ctx, systemCaller, cases.Filter{
		Kind:  cases.KindPeriod,
		State: "open",
		// A "!" after the site code selects only that site, without the sites below it.
		Scope: svc.cfg.Site.String() + "!",
	}, func(row *cases.Row) bool {
		if row.Active {
			c = Cycle{Every: time.Hour, Period: row.Number, Title: row.Title}
		}
		// Returning false ends the iteration at the first period that is in force.
		return !row.Active
	})
	return c, err
}

// Run stores the vulnerabilities found in network traffic until ctx ends. On the leader it also follows changes to
// tickets and to the catalogue of known vulnerabilities. While the site has no hosts, it sleeps until svc.wake is
// signalled.
func (svc *Service) Run(ctx context.Context) error {
	if err := svc.loadIndex(); err != nil {
		svc.cfg.Logger.Error("the vulnerabilities of this node cannot be read", "error", err)
	}
	tickets := map[string]*ticketState{}
	lastExpiry := time.Now() // delay the first expiry, because the site's list of machines may not be loaded yet
	pass := func(ctx context.Context) (next time.Duration, err error) {
		if s := svc.Traffic.Collect(); len(s.Findings) > 0 {
			_, err = svc.Ingest(ctx, s)
		}
		if len(svc.index.localHosts()) == 0 {
			return 0, err
		}
		err = errors.Join(err, svc.rebuildIfDue(ctx))
		if svc.cfg.Jobs.IsLeader() {
			err = errors.Join(err, svc.syncTickets(ctx, tickets))
			if time.Since(lastExpiry) > expireInterval {
				lastExpiry = time.Now()
				err = errors.Join(err, svc.expireVanished(svc.cfg.Docs.Clock.Now()))
			}
		}
		return pollInterval, err
	}
	svc.cfg.Jobs.Run(ctx, background.Job{
		Name:      "update vulnerabilities",
		Pass:      pass,
		EveryNode: true,
		Watch:     []background.Watch{background.OnSignal(svc.wake), svc.watchTickets},
		Pause:     debounceDelay,
	})
	return nil
}

// watchTickets returns a channel that is closed when a ticket may have changed, or nil while the site has no hosts.
func (svc *Service) watchTickets() <-chan struct{} {
	if len(svc.index.localHosts()) == 0 {
		return nil
	}
	return svc.cfg.Cases.Log.Ledger.Watch()
}

// rebuildStamp holds when all host records were last rebuilt, and with which catalogue edition.
type rebuildStamp struct {
	At      time.Time `json:"at"`
	Edition uint64    `json:"edition"`
}

// rebuildIfDue rebuilds all host records when the catalogue has changed. It also rebuilds them once per cycle. That
// repairs a record that two nodes wrote concurrently, each without the findings that the other had just stored.
func (svc *Service) rebuildIfDue(ctx context.Context) error {
	const key = "last"
	current := rebuildStamp{At: time.Now(), Edition: svc.catalog.Load().edition}
	if current.Edition == 0 {
		return nil // the catalogue is not in force yet
	}
	// A follower rebuilds only if it wrote a record before the catalogue was in force.
	if !svc.cfg.Jobs.IsLeader() && !svc.writtenWithoutCatalog.Load() {
		return nil
	}
	cycle, errCycle := svc.Cycle(ctx)
	last, _, err := svc.rebuilds.Get(svc.cfg.Site, key)
	if err := errors.Join(errCycle, err); err != nil {
		return err
	}
	writtenWithoutCatalog := svc.writtenWithoutCatalog.Swap(false)
	upToDate := last.Edition == current.Edition && current.At.Sub(last.At).Abs() < cycle.Every
	if upToDate && !writtenWithoutCatalog {
		return nil
	}
	for hosts := range slices.Chunk(svc.index.localHosts(), hostsPerBatch) {
		names := make([]string, len(hosts))
		for i, h := range hosts {
			names[i] = h.Host
		}
		if err := errors.Join(svc.rebuild(nil /* edit */, names...), ctx.Err()); err != nil {
			return err
		}
	}
	return svc.rebuilds.Put(key, current)
}
