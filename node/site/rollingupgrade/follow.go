package rollingupgrade

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"time"

	"fengsui/cascade/blob"
	"fengsui/deploy/bundle"
	"fengsui/deploy/release"
	"fengsui/deploy/upgrade"
	"fengsui/internal/ability"
	"fengsui/node/infra/telemetry"
)

const (
	pollInterval    = 500 * time.Millisecond
	maxPollInterval = time.Minute // a site may wait for a dead node for days
	fetchRetryDelay = 2 * time.Second
	// maxClockSkew is how far in the future an upgrade order may be dated. An order dated later than that comes from a
	// wrong clock, or is meant to block all other orders.
	maxClockSkew = 48 * time.Hour
)

// Site is the interface to the site that a Follower needs. [Service] implements it. An order is a request to upgrade,
// issued by this site or by a site above it.
type Site interface {
	// StoredOrder returns the order that applies, or nil if there is none.
	StoredOrder() (*StoredOrder, error)
	// OrderIDs returns the ID of each order in the ledger, by issuer.
	OrderIDs() (map[string]int64, error)
	// Changed returns a channel that is closed when the result of StoredOrder may have changed.
	Changed() <-chan struct{}
	// Nodes returns the progress of the site's own nodes, as committed by its quorum.
	Nodes(ctx context.Context, o *StoredOrder) ([]Progress, error)
	ReportStage(ctx context.Context, o *StoredOrder, stage, detail string) error
	Fetch(ctx context.Context, ref blob.Ref) error
	// Check verifies a bundle with this node's keys, and passes it to use.
	Check(ref blob.Ref, use func(*bundle.Bundle) error) error
}

// Follower carries out upgrade orders on one node. It fetches the order's bundle, which is the signed file with the new
// program. It runs that program on trial, and keeps it only if it stays healthy. It reports its progress as a stage:
// Fetching, Ready, Trying, and finally Done or Failed.
//
// Version is the version of this process. It may differ from that of the installed program, which stays on the machine
// after an upgrade and starts the new program as its supervisor. Coverage returns the sources that the node monitors
// and the rules that it applies.
type Follower struct {
	Node, Version string
	Dir           upgrade.Dir
	Site          Site
	Health        func(context.Context) []telemetry.Finding
	Coverage      func(context.Context) (upgrade.Coverage, error)
	Confirmed     func() // called when the trial has succeeded
	// CheckPeers returns an error if this program refuses a peer that worked with a program of the given level.
	CheckPeers func(previous ability.Level) error
	Logger     *slog.Logger

	Started    time.Time // start time of this process
	FirstStart bool      // the node was just created or restored

	installation *upgrade.Installation // records when the installed program was installed; nil until it is loaded

	unpacked        upgrade.Release
	unpackedOrderID int64 // ID of the order that unpacked belongs to
	unpackedAt      time.Time
}

// Run carries out orders until ctx ends. It returns upgrade.ErrSwitch when another program must be started.
func (f *Follower) Run(ctx context.Context) error {
	s, err := f.Dir.State()
	if err == nil && s.Trial != nil {
		err = f.superviseTrial(ctx, s.Trial)
	}
	if err != nil {
		return err
	}
	for ctx.Err() == nil {
		changed := f.Site.Changed()
		pause, err := f.step(ctx)
		if errors.Is(err, upgrade.ErrSwitch) {
			return err
		}
		if err != nil {
			f.Logger.Debug("the upgrade waits", "error", err)
			pause = pollInterval
		}
		var pauseEnded <-chan time.Time
		if pause > 0 {
			pauseEnded = time.After(pause)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-pauseEnded:
		}
	}
	return nil
}

// step performs the next action, and returns the delay before the next step. 0 means to wait for the next order.
func (f *Follower) step(ctx context.Context) (time.Duration, error) {
	state, err := f.Dir.State()
	if err != nil {
		return 0, err
	}
	if err := f.refreshInstallation(state); err != nil {
		return 0, err
	}
	o, err := f.Site.StoredOrder()
	if err != nil || o == nil {
		return 0, err
	}
	// An order is overtaken if this node's program was installed after the order was issued.
	overtaken, err := f.isOrderOvertaken(o)
	if err != nil {
		return 0, err
	}
	if overtaken {
		return 0, f.Site.ReportStage(ctx, o, Done, overtakenDetail(f.Version))
	}
	if stage, detail := f.finalStage(o, state); stage != "" {
		return 0, f.Site.ReportStage(ctx, o, stage, detail)
	}
	if f.unpackedOrderID != o.ID {
		return f.unpackBundle(ctx, o)
	}
	nodes, err := f.Site.Nodes(ctx, o)
	if err != nil {
		return 0, err
	}
	// Nodes has brought this replica up to date, so check that the order was not cancelled or replaced meanwhile.
	if current, err := f.Site.StoredOrder(); err != nil || current == nil || current.ID != o.ID {
		return pollInterval, err
	}
	// The nodes of a site upgrade one at a time. waitReason returns why this node must still wait, or "" if it is its
	// turn.
	if reason := waitReason(f.Node, nodes); reason != "" {
		// Pause for a fiftieth of the time waited so far, within the two bounds.
		const waitedPerPause = 50
		pause := min(max(time.Since(f.unpackedAt)/waitedPerPause, pollInterval), maxPollInterval)
		return pause, f.Site.ReportStage(ctx, o, Ready, reason)
	}
	coverage, err := f.Coverage(ctx)
	if err != nil {
		return fetchRetryDelay, f.Site.ReportStage(ctx, o, Ready, "tries again after: "+err.Error())
	}
	// The rules counted in coverage.Builtin are not expected of the new program, because an older release may lack
	// them. Only a downgrade gets this allowance, so clear the counts for any other order.
	if !o.AllowOlder {
		coverage.Builtin = nil
	}
	// The node must stay healthy for at least MinHealthyFor. That gives the supervising process time to compare the
	// coverage (sources and rules) of the old and new programs. If the order asks for less, extend both the healthy
	// time and the order's deadline for the trial (o.Within).
	extension := max(upgrade.MinHealthyFor-o.HealthyFor, 0)
	trial := upgrade.Trial{
		Release:         f.unpacked,
		RequestID:       o.ID,
		HealthyFor:      o.HealthyFor + extension,
		HealthyDeadline: o.Within + extension,
		HealthBefore:    map[string]int{},
		Coverage:        &coverage,
		PreviousLevel:   uint8(ability.Current),
	}
	if err := f.Site.ReportStage(ctx, o, Trying, ""); err != nil {
		return 0, err
	}
	for _, check := range f.Health(ctx) {
		trial.HealthBefore[check.Name] = int(check.State)
	}
	if err := f.Dir.Begin(trial); err != nil {
		return 0, f.Site.ReportStage(ctx, o, Failed, err.Error())
	}
	f.Logger.Info("upgrading", "from", f.Version, "to", o.Version, "ordered_by", o.Issuer)
	return 0, upgrade.ErrSwitch
}

// finalStage returns the final stage of an order that needs no more work, or "" if work remains.
func (f *Follower) finalStage(o *StoredOrder, state upgrade.State) (stage, detail string) {
	// An order without any bundles is a cancellation. state.LastRequestID is the ID of the last order tried here.
	_, hasBundle := o.Bundles[runtime.GOARCH]
	installed := f.installedVersion(state)
	direction := release.Compare(o.Version, f.Version)
	// An order's ID is its time of issue. A later order that was tried here is disregarded in two cases. This order may
	// override it, as the order of a higher site does. Or it may be dated implausibly far in the future.
	laterOrderTried := o.ID < state.LastRequestID
	lastOrderOverridden := state.LastRequestID <= o.maxOverriddenID
	lastOrderPlausible := time.Until(time.Unix(0, state.LastRequestID)) < maxClockSkew
	switch {
	case len(o.Bundles) == 0, direction == release.Same:
		return Done, runsPrefix + f.Version
	// This order was carried out here, and another program has been installed since.
	case o.ID == state.LastRequestID && state.Failure == "":
		return Done, overtakenDetail(f.Version)
	case o.ID == state.LastRequestID:
		return Failed, fmt.Sprintf("back on %s: %s", f.Version, state.Failure)
	case laterOrderTried && !lastOrderOverridden && lastOrderPlausible:
		return Failed, "a later order has been carried out here"
	case !o.AllowOlder && direction == release.Older:
		return Done, runsPrefix + f.Version + newerSuffix
	case !o.AllowOlder && direction == release.Unknown:
		return Failed, incomparableVersionsError(o.Version, f.Version, f.Node).Error()
	case !o.own && release.Compare(o.Version, installed) == release.Older:
		// Only this site's own order may go below the installed version. Otherwise a compromised site above could
		// reinstall any vulnerable release that was ever signed.
		return Failed, fmt.Sprintf("%s is older than the installed %s: only this site itself can order that",
			release.Describe(o.Version), release.Describe(installed))
	case !hasBundle:
		return Failed, "no bundle for " + runtime.GOARCH + " was given"
	}
	if err := o.check(); err != nil {
		return Failed, err.Error()
	}
	return "", ""
}

// unpackBundle fetches, verifies and unpacks the program. Like step, it returns the delay before the next step. A
// failed fetch is retried. Any other failure is final until the next order. Otherwise a node could unexpectedly restart
// days later, for example when its disk has space again.
func (f *Follower) unpackBundle(ctx context.Context, o *StoredOrder) (time.Duration, error) {
	nodes, err := f.Site.Nodes(ctx, o)
	i := slices.IndexFunc(nodes, func(p Progress) bool { return p.Node == f.Node })
	switch {
	case err != nil || i < 0:
		return pollInterval, err
	case nodes[i].Stage == Failed:
		return 0, nil
	case nodes[i].Stage != Fetching:
		if err := f.Site.ReportStage(ctx, o, Fetching, ""); err != nil {
			return 0, err
		}
	}
	ref := o.Bundles[runtime.GOARCH]
	if err := f.Site.Fetch(ctx, ref); err != nil {
		// Report only the first failure, which sets Detail, because each report costs a commit at every site above.
		if nodes[i].Detail != "" {
			return fetchRetryDelay, nil
		}
		return fetchRetryDelay, f.Site.ReportStage(ctx, o, Fetching, "tries again after: "+err.Error())
	}
	err = f.Site.Check(ref, func(b *bundle.Bundle) (err error) {
		if b.Version != o.Version {
			return fmt.Errorf("the bundle holds %s, not %s", b.Version, o.Version)
		}
		f.unpacked, err = f.Dir.Stage(b)
		return err
	})
	if err != nil {
		f.Logger.Error("a bundle is refused", "version", o.Version, "error", err)
		return 0, f.Site.ReportStage(ctx, o, Failed, err.Error())
	}
	f.unpackedOrderID = o.ID
	f.unpackedAt = time.Now()
	return pollInterval, nil
}

// superviseTrial monitors the health of this program until it is either confirmed or rolled back.
func (f *Follower) superviseTrial(ctx context.Context, t *upgrade.Trial) error {
	began := time.Now()
	healthySince := time.Now()
	reason := "it was too slow"
	for time.Since(began) < t.HealthyDeadline {
		// The previous program could not know which peers this one refuses.
		if err := f.CheckPeers(ability.Level(t.PreviousLevel)); err != nil {
			return f.failTrial(t, fmt.Sprintf("would cut off an older release (%v)", err))
		}
		for _, check := range f.Health(ctx) {
			before, known := t.HealthBefore[check.Name]
			// A check is unhealthy if it is worse than before the upgrade, or if it is new and failing.
			gotWorse := known && int(check.State) > before
			newAndFailing := !known && check.State == telemetry.Failing
			if gotWorse || newAndFailing {
				healthySince = time.Now()
				reason = check.Name + ": " + check.Detail
				break
			}
		}
		if time.Since(healthySince) >= t.HealthyFor {
			f.Logger.Info("the new version is healthy and stays", "version", t.Version)
			err := f.Dir.Confirm()
			if err == nil {
				f.Confirmed()
			}
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pollInterval):
		}
	}
	return f.failTrial(t, fmt.Sprintf("was not healthy within %s (%s)", t.HealthyDeadline, reason))
}

// failTrial returns to the previous program.
func (f *Follower) failTrial(t *upgrade.Trial, reason string) error {
	f.Logger.Error("the new version is not healthy: rolling back", "version", t.Version, "why", reason)
	if err := f.Dir.Fail(reason); err != nil {
		return err
	}
	return upgrade.ErrSwitch
}
