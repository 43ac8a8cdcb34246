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
	"fengsui/node/infra/telemetry"
)

const (
	lookAgain  = 500 * time.Millisecond
	lookMost   = time.Minute // a site may wait for a dead node for days
	fetchAgain = 2 * time.Second
	aheadMax   = 48 * time.Hour // an order dated further ahead was given by a wrong clock, or to bar all others
)

// Site is the site as a node that is being upgraded needs it; a [Desk] is one.
type Site interface {
	// Standing is the order that counts; nil = none.
	Standing() (*Standing, error)
	// OrderIDs returns the ID of each order in the ledger, by issuer.
	OrderIDs() (map[string]int64, error)
	// Changed is closed when Standing may answer otherwise.
	Changed() <-chan struct{}
	// Nodes tells how far the site's own nodes are, by the word of its majority.
	Nodes(ctx context.Context, o *Standing) ([]Progress, error)
	Tell(ctx context.Context, o *Standing, stage, detail string) error
	Fetch(ctx context.Context, ref blob.Ref) error
	// Check hands use a bundle that this node trusts.
	Check(ref blob.Ref, use func(*bundle.Bundle) error) error
}

// Follower carries out orders on one node.
type Follower struct {
	Node, Version string
	Dir           upgrade.Dir
	Site          Site
	Health        func(context.Context) []telemetry.Finding
	Coverage      func(context.Context) (upgrade.Coverage, error)
	Confirmed     func() // the trial has ended well
	Logger        *slog.Logger

	Started    time.Time // of this process
	FirstStart bool      // the node was just created or restored

	installation *upgrade.Installation // nil until it is loaded

	staged    upgrade.Release
	stagedFor int64 // order
	stagedAt  time.Time
}

// Run follows orders until ctx ends, or until another program is to run: upgrade.ErrSwitch.
func (f *Follower) Run(ctx context.Context) error {
	s, err := f.Dir.State()
	if err == nil && s.Trial != nil {
		err = f.judge(ctx, s.Trial)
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
			pause = lookAgain
		}
		var again <-chan time.Time
		if pause > 0 {
			again = time.After(pause)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-again:
		}
	}
	return nil
}

// step does the next thing, and says when to look again; 0 = with the next order.
func (f *Follower) step(ctx context.Context) (time.Duration, error) {
	s, err := f.Dir.State()
	if err != nil {
		return 0, err
	}
	if err := f.refreshInstallation(s); err != nil {
		return 0, err
	}
	o, err := f.Site.Standing()
	if err != nil || o == nil {
		return 0, err
	}
	overtaken, err := f.isOrderOvertaken(o)
	if err != nil {
		return 0, err
	}
	if overtaken {
		return 0, f.Site.Tell(ctx, o, Done, overtakenDetail(f.Version))
	}
	if stage, detail := f.outcome(o, s); stage != "" {
		return 0, f.Site.Tell(ctx, o, stage, detail)
	}
	if f.stagedFor != o.ID {
		return f.stage(ctx, o)
	}
	nodes, err := f.Site.Nodes(ctx, o)
	if err != nil {
		return 0, err
	}
	if now, err := f.Site.Standing(); err != nil || now == nil || now.ID != o.ID { // this replica had not heard yet that it was called off
		return lookAgain, err
	}
	if why := waits(f.Node, nodes); why != "" {
		return min(max(time.Since(f.stagedAt)/50, lookAgain), lookMost), f.Site.Tell(ctx, o, Ready, why)
	}
	coverage, err := f.Coverage(ctx)
	if err != nil {
		return fetchAgain, f.Site.Tell(ctx, o, Ready, "tries again after: "+err.Error())
	}
	extension := max(upgrade.MinSettle-o.Settle, 0) // gives the supervisor time to compare
	trial := upgrade.Trial{
		Release: f.staged, Order: o.ID, Settle: o.Settle + extension, Within: o.Within + extension,
		Before: map[string]int{}, Coverage: &coverage,
	}
	if err := f.Site.Tell(ctx, o, Trying, ""); err != nil {
		return 0, err
	}
	for _, c := range f.Health(ctx) {
		trial.Before[c.Name] = int(c.State)
	}
	if err := f.Dir.Begin(trial); err != nil {
		return 0, f.Site.Tell(ctx, o, Failed, err.Error())
	}
	f.Logger.Info("upgrading", "from", f.Version, "to", o.Version, "ordered_by", o.Issuer)
	return 0, upgrade.ErrSwitch
}

// outcome is what has become of an order that needs no more work; "" = it does.
func (f *Follower) outcome(o *Standing, s upgrade.State) (stage, detail string) {
	_, fits := o.Bundles[runtime.GOARCH]
	installed := f.installedVersion(s)
	direction := release.Compare(o.Version, f.Version)
	switch {
	case len(o.Bundles) == 0, direction == release.Same:
		return Done, runsPrefix + f.Version
	case o.ID == s.Order && s.Failure == "":
		return Done, overtakenDetail(f.Version)
	case o.ID == s.Order:
		return Failed, fmt.Sprintf("back on %s: %s", f.Version, s.Failure)
	case o.ID < s.Order && s.Order > o.outranked && time.Until(time.Unix(0, s.Order)) < aheadMax:
		return Failed, "a later order has been carried out here"
	case !o.Older && direction == release.Older:
		return Done, runsPrefix + f.Version + newerSuffix
	case !o.Older && direction == release.Unknown:
		return Failed, unknownOrderError(o.Version, f.Version, f.Node).Error()
	case !o.own && release.Compare(o.Version, installed) == release.Older: // or a city that was taken could bring back every hole that was ever signed
		return Failed, fmt.Sprintf("%s is older than the installed %s: only this site itself can order that", release.Describe(o.Version), release.Describe(installed))
	case !fits:
		return Failed, "no bundle for " + runtime.GOARCH + " was given"
	}
	if err := o.check(); err != nil {
		return Failed, err.Error()
	}
	return "", ""
}

// stage brings the program onto the disk. What it refuses stays refused until the next order: a node must not restart days later, when a disk has room again.
func (f *Follower) stage(ctx context.Context, o *Standing) (time.Duration, error) {
	nodes, err := f.Site.Nodes(ctx, o)
	i := slices.IndexFunc(nodes, func(p Progress) bool { return p.Node == f.Node })
	switch {
	case err != nil || i < 0:
		return lookAgain, err
	case nodes[i].Stage == Failed:
		return 0, nil
	case nodes[i].Stage != Fetching:
		if err := f.Site.Tell(ctx, o, Fetching, ""); err != nil {
			return 0, err
		}
	}
	ref := o.Bundles[runtime.GOARCH]
	if err := f.Site.Fetch(ctx, ref); err != nil {
		if nodes[i].Detail != "" { // once is enough: each telling is a commit at every site above
			return fetchAgain, nil
		}
		return fetchAgain, f.Site.Tell(ctx, o, Fetching, "tries again after: "+err.Error())
	}
	err = f.Site.Check(ref, func(b *bundle.Bundle) (err error) {
		if b.Version != o.Version {
			return fmt.Errorf("the bundle holds %s, not %s", b.Version, o.Version)
		}
		f.staged, err = f.Dir.Stage(b)
		return err
	})
	if err != nil {
		f.Logger.Error("a bundle is refused", "version", o.Version, "error", err)
		return 0, f.Site.Tell(ctx, o, Failed, err.Error())
	}
	f.stagedFor, f.stagedAt = o.ID, time.Now()
	return lookAgain, nil
}

// judge watches this program's health until it may stay, or must go.
func (f *Follower) judge(ctx context.Context, t *upgrade.Trial) error {
	began, wellSince, why := time.Now(), time.Now(), "it was too slow"
	for time.Since(began) < t.Within {
		for _, c := range f.Health(ctx) {
			before, known := t.Before[c.Name]
			if known && int(c.State) > before || !known && c.State == telemetry.Failing {
				wellSince, why = time.Now(), c.Name+": "+c.Detail
				break
			}
		}
		if time.Since(wellSince) >= t.Settle {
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
		case <-time.After(lookAgain):
		}
	}
	f.Logger.Error("the new version is not healthy: going back", "version", t.Version, "why", why)
	if err := f.Dir.Fail(fmt.Sprintf("was not healthy within %s (%s)", t.Within, why)); err != nil {
		return err
	}
	return upgrade.ErrSwitch
}
