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
	darkAfter   = wire.HeartbeatLost + time.Second // without an answer; longer than an election up there takes
	knockWithin = 4 * time.Second
	stayLeast   = 30 * time.Second // with one who stands in: every change costs a pass through the journal, and a parent that is back may go again
)

// ParentSelector chooses at which site the line upward is held. All fields are required.
type ParentSelector struct {
	Site   identity.Site
	Tree   *topology.Lineage
	Home   func() identity.Site                              // where the site enrolled
	Knock  func(ctx context.Context, at identity.Site) error // nil: it would take the line
	Heard  func() time.Time                                  // when a heartbeat was last answered
	Logger *slog.Logger

	mu      sync.Mutex
	chosen  identity.Site
	trouble string
}

func (p *ParentSelector) ways() []topology.Way {
	if ways := p.Tree.Document().Ways(p.Site); len(ways) > 0 {
		return ways
	}
	return []topology.Way{{Site: p.Home(), Role: topology.Parent}}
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

// Trouble says why the site has not gone to its next parent; empty when there is none.
func (p *ParentSelector) Trouble() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.trouble
}

// Watch returns when the line, which is held at a way, belongs elsewhere, or when ctx ends.
func (p *ParentSelector) Watch(ctx context.Context, held topology.Way) {
	for began := time.Now(); ; {
		changed := p.Tree.Changed()
		dark := min(time.Since(began), time.Since(p.Heard())) > darkAfter
		p.try(ctx, candidates(p.ways(), held.Site, dark, time.Since(began) > stayLeast))
		if now := p.Way(); now.Site != held.Site || (now.Role == topology.Direct) != (held.Role == topology.Direct) {
			p.Logger.Warn("the line upward goes to another site", "from", held.Site, "to", now.Site, "as", now.Role)
			return
		}
		var look <-chan time.Time
		if len(p.ways()) > 1 {
			look = time.After(lookEvery)
		}
		select {
		case <-look:
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// candidates are the ways worth a knock: all others when the present one is dark, else the better ones.
func candidates(ways []topology.Way, held identity.Site, dark, rested bool) (list []topology.Way) {
	at := slices.IndexFunc(ways, func(w topology.Way) bool { return w.Site == held })
	for i, w := range ways {
		if i != at && dark || i < at && (rested || w.Role == topology.Next) {
			list = append(list, w)
		}
	}
	return list
}

// try chooses the first of the ways that would take the line.
func (p *ParentSelector) try(ctx context.Context, ways []topology.Way) {
	site, trouble := p.Way().Site, ""
	for _, w := range ways {
		knock, cancel := context.WithTimeout(ctx, knockWithin)
		err := p.Knock(knock, w.Site)
		cancel()
		if err == nil {
			site = w.Site
			break
		}
		if w.Role == topology.Next {
			trouble = wire.Clip(fmt.Sprintf("%s does not take the line: %v", w.Site, err))
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.chosen, p.trouble = site, trouble
}
