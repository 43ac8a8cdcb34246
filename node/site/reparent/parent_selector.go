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
	unreachableAfter = wire.HeartbeatLost + time.Second // without an answer; longer than an election up there takes
	probeTimeout     = 4 * time.Second
	minBackupStay    = 30 * time.Second // with one who stands in: every change costs a pass through the journal, and a parent that is back may go again
)

// ParentSelector chooses at which site the line upward is held. All fields are required.
type ParentSelector struct {
	Site           identity.Site
	Tree           *topology.Lineage
	EnrolledParent func() identity.Site                              // where the site enrolled
	Probe          func(ctx context.Context, at identity.Site) error // nil: it would take the line
	LastHeartbeat  func() time.Time                                  // when a heartbeat was last answered
	Logger         *slog.Logger

	mu        sync.Mutex
	chosen    identity.Site
	moveError string
}

func (p *ParentSelector) ways() []topology.Way {
	if ways := p.Tree.Document().Ways(p.Site); len(ways) > 0 {
		return ways
	}
	return []topology.Way{{Site: p.EnrolledParent(), Role: topology.Parent}}
}

// Way is where the line belongs now: the way chosen last while the chart has it, else the parent.
func (p *ParentSelector) Way() (way topology.Way) {
	ways := p.ways()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range ways {
		if w.Site == p.chosen {
			return w
		}
		if w.Role == topology.Parent {
			way = w
		}
	}
	p.chosen = ""
	return way
}

// MoveError says why the site has not gone to its next parent; empty when there is none.
func (p *ParentSelector) MoveError() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moveError
}

// Watch returns when the line, which is held at a way, belongs elsewhere, or when ctx ends.
func (p *ParentSelector) Watch(ctx context.Context, current topology.Way) {
	for began := time.Now(); ; {
		changed := p.Tree.Changed()
		unreachable := min(time.Since(began), time.Since(p.LastHeartbeat())) > unreachableAfter
		p.selectFirstAvailable(ctx, candidates(p.ways(), current.Site, unreachable, time.Since(began) > minBackupStay))
		if now := p.Way(); now.Site != current.Site || (now.Role == topology.Direct) != (current.Role == topology.Direct) {
			p.Logger.Warn("the line upward goes to another site", "from", current.Site, "to", now.Site, "as", now.Role)
			return
		}
		var poll <-chan time.Time
		if len(p.ways()) > 1 {
			poll = time.After(pollInterval)
		}
		select {
		case <-poll:
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// candidates are the ways worth a knock: all others when the present one is dark, else the better ones.
func candidates(ways []topology.Way, current identity.Site, unreachable, stayedLongEnough bool) (list []topology.Way) {
	at := slices.IndexFunc(ways, func(w topology.Way) bool { return w.Site == current })
	for i, w := range ways {
		if i != at && unreachable || i < at && (stayedLongEnough || w.Role == topology.Next) {
			list = append(list, w)
		}
	}
	return list
}

// selectFirstAvailable chooses the first of the ways that would take the line.
func (p *ParentSelector) selectFirstAvailable(ctx context.Context, ways []topology.Way) {
	site, moveError := p.Way().Site, ""
	for _, w := range ways {
		probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
		err := p.Probe(probeCtx, w.Site)
		cancel()
		if err == nil {
			site = w.Site
			break
		}
		if w.Role == topology.Next {
			moveError = wire.Clip(fmt.Sprintf("%s does not take the line: %v", w.Site, err))
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.chosen, p.moveError = site, moveError
}
