package reparent

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

const (
	// unreachableAfter is how long the parent may leave heartbeats unanswered before it counts as unreachable. It is
	// longer than a leader election among the parent's nodes.
	unreachableAfter = wire.HeartbeatLost + time.Second
	probeTimeout     = 4 * time.Second
	// minBackupStay is how long the uplink stays with a less preferred site, such as a backup parent, before it
	// switches back. The delay avoids needless switches. Each switch requires a scan of this site's journal of records,
	// and a parent that has just recovered may fail again.
	minBackupStay = 30 * time.Second
)

// ParentSelector chooses the site that the uplink, this site's connection to a site above, connects to. All exported
// fields are required.
type ParentSelector struct {
	Site           identity.Site
	Tree           *topology.Lineage
	EnrolledParent func() identity.Site
	Probe          func(ctx context.Context, at identity.Site) error // returns nil if the site would accept the uplink
	LastHeartbeat  func() time.Time                                  // when a heartbeat was last answered
	Logger         *slog.Logger

	mu        sync.Mutex
	chosen    identity.Site
	moveError string
}

// targets returns the sites that the uplink may connect to, most preferred first. They come from the topology document,
// which describes the tree of sites. Without that document, the only target is the parent at which this site enrolled.
func (p *ParentSelector) targets() []topology.UplinkTarget {
	if targets := p.Tree.Document().UplinkTargets(p.Site); len(targets) > 0 {
		return targets
	}
	return []topology.UplinkTarget{{Site: p.EnrolledParent(), Role: topology.Parent}}
}

// Current returns the current target of the uplink: the one chosen last if the topology document still allows it, and
// otherwise the parent.
func (p *ParentSelector) Current() (parent topology.UplinkTarget) {
	targets := p.targets()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, target := range targets {
		if target.Site == p.chosen {
			return target
		}
		if target.Role == topology.Parent {
			parent = target
		}
	}
	p.chosen = ""
	return parent
}

// MoveError explains why a planned move has not happened. In a move, the topology document assigns the site a new
// parent, in the role topology.Next. The result is empty if there is no problem.
func (p *ParentSelector) MoveError() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moveError
}

// Watch blocks until the uplink should move from current to another target, or until ctx ends.
func (p *ParentSelector) Watch(ctx context.Context, current topology.UplinkTarget) {
	began := time.Now()
	// Silence from before this call, or from a pause of this machine, does not count against the current target.
	listeningSince := began
	listCandidates := func() []topology.UplinkTarget {
		silence := min(time.Since(listeningSince), time.Since(p.LastHeartbeat()))
		unreachable := silence > unreachableAfter
		stayedLongEnough := time.Since(began) > minBackupStay
		return candidates(p.targets(), current.Site, unreachable, stayedLongEnough)
	}
	for {
		changed := p.Tree.Changed()
		p.selectFirstAvailable(ctx, listCandidates)
		// Switch if the site has changed, or if the uplink enters or leaves the Direct role, in which only urgent data
		// goes to the top site.
		chosen := p.Current()
		wasDirect, isDirect := current.Role == topology.Direct, chosen.Role == topology.Direct
		if chosen.Site != current.Site || isDirect != wasDirect {
			p.Logger.Warn("the uplink has switched to another site", "from", current.Site, "to", chosen.Site,
				"as", chosen.Role)
			return
		}
		var poll <-chan time.Time
		// With a single target there is nothing to probe, so wait only for a change of the tree.
		if len(p.targets()) > 1 {
			poll = time.After(pollInterval)
		}
		waitBegan := time.Now()
		select {
		case <-poll:
			if time.Since(waitBegan) > unreachableAfter {
				listeningSince = time.Now()
			}
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// candidates returns the targets worth probing. If the current target is unreachable, these are all the others.
// Otherwise they are the more preferred targets, but only once stayedLongEnough is set. The new parent of a move
// (topology.Next) is exempt from that wait.
func candidates(
	targets []topology.UplinkTarget, current identity.Site, unreachable, stayedLongEnough bool,
) (list []topology.UplinkTarget) {
	currentIndex := slices.IndexFunc(targets, func(target topology.UplinkTarget) bool { return target.Site == current })
	for i, target := range targets {
		isFallback := unreachable && i != currentIndex
		isBetter := i < currentIndex && (stayedLongEnough || target.Role == topology.Next)
		if isFallback || isBetter {
			list = append(list, target)
		}
	}
	return list
}

// selectFirstAvailable chooses the first candidate that would accept the uplink. If none would, the current target
// stays chosen. It also updates the result of MoveError.
func (p *ParentSelector) selectFirstAvailable(ctx context.Context, listCandidates func() []topology.UplinkTarget) {
	site, moveError := p.Current().Site, ""
	for _, target := range listCandidates() {
		probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
		err := p.Probe(probeCtx, target.Site)
		cancel()
		if err == nil {
			// The current target may have answered during the probe.
			if slices.Contains(listCandidates(), target) {
				site = target.Site
			}
			break
		}
		if target.Role == topology.Next {
			moveError = wire.Clip(fmt.Sprintf("%s does not take the line: %v", target.Site, err))
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.chosen = site
	p.moveError = moveError
}
