package tree

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/storage/schema"
)

// parentGate holds the uplink's data back until a heartbeat's reply has shown that the site above is recent enough.
// Heartbeats go on, so that an old parent shows this site's health, and its upgrade is noticed.
type parentGate struct {
	opened   chan struct{}
	open     func()
	isTooOld atomic.Bool
}

func newParentGate() *parentGate {
	opened := make(chan struct{})
	return &parentGate{opened: opened, open: sync.OnceFunc(func() { close(opened) })}
}

// recordReply infers the parent's release from its levels, which only the releases below ability.Minimum leave out.
func (g *parentGate) recordReply(reply *wire.HeartbeatReply) {
	isTooOld := len(reply.GetLevels()) == 0
	g.isTooOld.Store(isTooOld)
	if !isTooOld {
		g.open()
	}
}

// wait blocks until a stream of the kind may be opened.
func (g *parentGate) wait(ctx context.Context, kind link.Kind) error {
	if kind == link.KindHeartbeat || kind == link.KindTopology {
		return nil
	}
	select {
	case <-g.opened:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *Tree) refuseSite(site, version string) error {
	return ability.Refuse(site, version, t.Site.String(), t.Version)
}

// checkParentRelease returns an error if the uplink's site has shown that it is too old. Only the leader knows that.
func (t *Tree) checkParentRelease() error {
	gate := t.Up.gate.Load()
	heartbeat := t.Up.heartbeat()
	// Release 0.1.0 does not know the stream of heartbeats.
	if errors.Is(heartbeat.Err, link.ErrKindUnknown) || heartbeat.Connected && gate != nil && gate.isTooOld.Load() {
		return t.refuseSite(t.uplinkParent().Site.String(), ability.UnnamedOldRelease)
	}
	return nil
}

// checkSenderRelease returns an error if the neighbour that has written a file is too old. The notes of its newest
// file have been applied.
func (f *folders) checkSenderRelease(site identity.Site) error {
	t := f.tree
	if t.isParent(site) {
		if len(t.Enrolment().GetLevels()) == 0 {
			return t.refuseSite(site.String(), ability.UnnamedOldRelease)
		}
		return nil
	}
	version, err := register.ReadOldVersion(t.Table(schema.TableRegister), site)
	if version != "" {
		return t.refuseSite(site.String(), version)
	}
	return err
}

// CheckReleasesBelow returns an error that names the first node of this site, or site below, that is too old.
func (t *Tree) CheckReleasesBelow() error {
	if err := t.mesh.CheckNodeReleases(); err != nil {
		return err
	}
	summary, _ := t.Subtree() // an unreadable ledger has its own check
	for _, s := range summary.GetSites() {
		if _, version := register.LevelOf(s); version != "" {
			return t.refuseSite(s.GetSite(), version)
		}
	}
	return nil
}

// CheckUpgrade returns an error if this program cuts off a node or site that worked with the one before it, which has
// noted the given level.
func (t *Tree) CheckUpgrade(noted ability.Level) error {
	previous := ability.OfNode(noted)
	if previous.Can(ability.RefuseOldPeers) {
		return nil
	}
	if err := t.CheckReleasesBelow(); err != nil {
		return err
	}
	if err := t.checkParentRelease(); err != nil {
		return err
	}
	// A follower hears nothing from the parent, so it goes by the levels that the previous release has stored.
	isStored := previous.Can(ability.DeliverRecords) && !t.IsLinkOneWay()
	if parent := t.Enrolment(); isStored && parent != nil && len(parent.GetLevels()) == 0 {
		return fmt.Errorf("%s has not shown that it runs release %s or later: upgrade it, or restore the link to it",
			t.Parent().GetSite(), ability.MinimumRelease)
	}
	return nil
}
