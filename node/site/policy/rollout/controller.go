package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy/reconciler"
)

const (
	minPollInterval      = 500 * time.Millisecond
	maxPollInterval      = 10 * time.Second
	unhealthyGracePeriod = time.Minute // how long a site may be unhealthy; a restart or an election takes less
	maxFinishedIDs       = 256         // finished roll-outs to remember, besides those of the stored versions
)

// publishProgress stores p as the progress of a policy's roll-out. history holds the policy's stored versions.
func (svc *Service) publishProgress(ctx context.Context, history *issue.DocumentInfo, p *wire.Progress) error {
	p.Changed = time.Now().UnixNano()
	// Publishing the draft fails if the progress has changed since history was read, as by a concurrent pause.
	draft, err := history.Advance(p)
	if err == nil {
		_, err = svc.publish(ctx, draft)
	}
	return err
}

// controller drives roll-outs. A roll-out delivers a new version of a policy in waves, each of which is a group of
// sites. A wave is open once its sites may receive the version. It must pass a health check, called the gate, before
// the next wave opens. The gate yields readings, each of which is the value of one health measure together with its
// limit.
//
// The controller holds the leader's in-memory state between polls. A new leader starts without that state, which only
// restarts the grace periods.
type controller struct {
	*Service
	unhealthySince map[issue.Key]time.Time // when each roll-out's gate began to fail
}

// Run drives this site's roll-outs while this node is the leader. It returns nil when ctx ends.
func (svc *Service) Run(ctx context.Context) error {
	c := controller{Service: svc, unhealthySince: map[issue.Key]time.Time{}}
	svc.Jobs.Run(ctx, background.Job{
		Name:  "advance roll-outs",
		Pass:  c.stepAll,
		Begin: func(context.Context) { clear(c.unhealthySince) },
		Watch: []background.Watch{func() <-chan struct{} { return svc.Store.Ledger.WatchTopic(issue.TopicDocuments) }},
		Retry: task.Backoff{First: minPollInterval, Max: maxPollInterval},
	})
	return nil
}

// stepAll advances every roll-out once, and returns the delay until one needs its next step.
func (c controller) stepAll(ctx context.Context) (next time.Duration, err error) {
	docs, err := c.Store.Documents()
	if err != nil {
		return 0, err
	}
	for _, doc := range docs {
		key := issue.KeyOf(doc.GetHeader())
		plan := issue.TermsOf(doc.GetHeader()).Rollout
		if key.Issuer != c.Site || plan == nil {
			delete(c.unhealthySince, key)
			continue
		}
		running, stepErr := c.step(ctx, key)
		if stepErr != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", key, stepErr))
		}
		if running {
			// Poll about five times while a wave is observed.
			wait := min(max(time.Duration(plan.Watch)/5, minPollInterval), maxPollInterval)
			next = min(cmp.Or(next, wait), wait)
		}
	}
	return next, err
}

// step advances one roll-out. It evaluates the gate, and then opens the next wave, pauses the roll-out, or keeps
// waiting. It reports whether the roll-out needs further steps.
func (c controller) step(ctx context.Context, key issue.Key) (running bool, err error) {
	history, err := c.Store.DocumentInfo(key)
	if err != nil || !issue.Unfinished(history.Newest(), history.Progress) {
		return false, err
	}
	terms := issue.TermsOf(history.Newest())
	// Current returns a copy of the newest version's progress. Passed holds the time at which each wave passed.
	progress := history.Current()
	log := c.Logger.With("document", key.String(), "version", history.Newest().Version, "wave", len(progress.Passed)+1)
	if progress.Paused { // a failure is first stored as a pause, so that its reason survives a change of leader
		delete(c.unhealthySince, key)
		// If the roll-out is configured to roll back, do so when any measure has failed. The exception is
		// measureStalled, which only means that sites took too long. Base is the version from before the roll-out.
		if terms.Rollout.RollBack && len(failuresExcept(progress.Readings, measureStalled)) > 0 {
			log.Warn("a roll-out is rolled back", "to", terms.Base)
			_, err = c.Restore(ctx, history, history.Version(terms.Base))
		}
		return false, err
	}
	if time.Now().UnixNano() < terms.NotBefore {
		return true, nil
	}
	readings, ready, err := c.readGate(ctx, history)
	if err != nil {
		return true, err
	}
	// The empty name excludes no measure, so failedReadings holds all readings that are over their limits.
	failedReadings := failuresExcept(readings, "")
	if len(failedReadings) == 0 {
		delete(c.unhealthySince, key)
	} else if c.unhealthySince[key].IsZero() {
		c.unhealthySince[key] = time.Now()
	}
	// measureUnhealthy fails the gate only after a grace period. Any other measure fails it at once.
	failsAtOnce := len(failuresExcept(readings, measureUnhealthy)) > 0
	gracePeriodOver := len(failedReadings) > 0 && time.Since(c.unhealthySince[key]) >= unhealthyGracePeriod
	switch {
	case failsAtOnce || gracePeriodOver:
		log.Warn("a roll-out has failed its gate", "measure", failedReadings[0].Measure,
			"value", failedReadings[0].Value,
			"limit", failedReadings[0].Limit, "sites", failedReadings[0].Sites)
		// The next step finds the roll-out paused, and rolls it back if that is configured.
		progress.Paused = true
	case len(failedReadings) > 0 || !ready:
		return true, nil
	default:
		log.Info("a wave has passed its gate")
		progress.Passed = append(progress.Passed, time.Now().UnixNano())
		// The last wave has passed, so add the roll-out to the bounded list of finished ones.
		if len(progress.Passed) == len(terms.Rollout.Waves) {
			progress.Finished = append(trimFinished(progress.Finished, history), progress.Id)
		}
	}
	progress.Readings = readings
	return true, c.publishProgress(ctx, history, progress)
}

// trimFinished forgets the oldest finished roll-outs. It keeps those of stored versions, because a site that still runs
// such a version would take it for abandoned.
func trimFinished(finished []uint64, history *issue.DocumentInfo) (kept []uint64) {
	isStored := map[uint64]bool{}
	for _, v := range history.Versions {
		isStored[issue.TermsOf(v.GetHeader()).Rollout.GetId()] = true
	}
	for i, id := range finished {
		if isStored[id] || i >= len(finished)-maxFinishedIDs {
			kept = append(kept, id)
		}
	}
	return kept
}

// readGate queries the health of the sites in the open waves, and evaluates the gate. Third-party platforms are left
// out. While ready is false, the wave may not pass yet, even if no reading has failed.
func (svc *Service) readGate(
	ctx context.Context, history *issue.DocumentInfo,
) (readings []*wire.Reading, ready bool, err error) {
	reader, err := svc.statusReader(ctx)
	if err != nil {
		return nil, false, err
	}
	reader = reader.withSites(slices.DeleteFunc(reader.sites, func(site api.TopologySite) bool {
		return site.ThirdParty
	}))
	status, err := reader.status(history)
	if err != nil {
		return nil, false, err
	}
	newest := history.Newest()
	g := gate{
		kind:     newest.Kind,
		version:  newest.Version,
		plan:     issue.TermsOf(newest).Rollout,
		progress: history.Current(),
		nodes:    status.Nodes,
		now:      time.Now(),
	}
	var openSites []string
	for _, site := range status.Sites {
		// Waves count from 1. Those that have passed are open, and so is the next one.
		if site.Wave <= len(g.progress.Passed)+1 {
			g.sites = append(g.sites, site)
			openSites = append(openSites, site.Site)
		}
	}
	// AskVitals requests each node's rates under the current version, with its usual rates for comparison.
	g.replies, _, err = svc.queryNodes(ctx, reconciler.Query{
		Ask:  reconciler.AskVitals,
		Kind: newest.Kind,
		Name: newest.Name,
	},
		openSites, queryTimeout)
	if err != nil {
		return nil, false, err
	}
	readings, ready = g.computeReadings()
	return readings, ready, ctx.Err() // after cancellation, missing replies do not mean failed sites
}

// Gate returns the current gate readings of one of this site's roll-outs.
func (svc *Service) Gate(ctx context.Context, kind, name string) ([]api.GateReading, error) {
	// Version 0 accepts whichever version is the newest.
	history, err := svc.OwnPolicy(kind, name, 0)
	if err != nil || !issue.Unfinished(history.Newest(), history.Progress) {
		return []api.GateReading{}, err
	}
	readings, _, err := svc.readGate(ctx, history)
	return readingsOf(readings), err
}
