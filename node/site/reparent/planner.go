package reparent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Planner draws the charts of a tree. Every node has one; orders are taken at those of the topmost site. All fields are required.
type Planner struct {
	Site, Top        identity.Site
	Ledger           *ledger.Handle // the register's table
	Register         *register.Server
	Signer           register.Signer
	Roots            register.Trust // believes earlier roots too
	Self             func() *wire.SiteState
	IsLeader         func() bool
	ChildrenReported func() (bool, error)      // whether the children have had time to report since this node started
	Settle           func(ctx context.Context) // returns when this replica holds what is committed
	Logger           *slog.Logger

	mu              sync.Mutex // one draft at a time; between nodes the version decides
	budgetUsedUntil time.Time  // until when the charts that only follow keys and addresses have used up their share
}

// Every chart costs every site a commit and its sessions. A city that keeps telling of other keys or addresses gets so many at once, then one in a while.
const (
	refreshBurst    = 10
	refreshInterval = time.Minute
)

// pollInterval is how often the helm reads the reports, and the pilot looks at the line.
const pollInterval = time.Second

// Document is the one that this site holds; before the first, one of version 0.
func (p *Planner) Document() (topology.Document, error) {
	c, _, err := register.LoadTopology(p.Ledger)
	if c == nil {
		return topology.Document{Top: p.Top}, err
	}
	return *c, nil
}

// beginDraft begins the next chart. current says that the one held is signed with the present root.
func (p *Planner) beginDraft() (d *draft, current bool, err error) {
	held, signed, err := register.LoadTopology(p.Ledger)
	if err != nil {
		return nil, false, err
	}
	reports, err := register.Reports(p.Ledger, p.Site)
	return newDraft(held, p.Self(), reports, time.Now()), held != nil && bytes.Equal(signed.Chain[0], p.Signer.Chain()[0]), err
}

func (p *Planner) publish(ctx context.Context, c *topology.Document) error {
	if c == nil {
		return nil
	}
	signed, err := register.SignTopology(c, p.Signer)
	if err == nil {
		err = p.Register.CommitTopology(ctx, signed)
	}
	if err == nil {
		p.Logger.Info("the tree has another chart", "version", c.Version, "change", c.Note)
		p.Settle(ctx)
	}
	return err
}

// ApplyOrder commits an order and returns the chart with it. A move has only begun then.
func (p *Planner) ApplyOrder(ctx context.Context, o topology.Order) (topology.Document, error) {
	if p.Site != p.Top {
		return topology.Document{}, wire.Refuse(wire.CodeForbidden, "the tree is changed at %s, the topmost site: ask a node there", p.Top)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Settle(ctx)
	d, current, err := p.beginDraft()
	if err == nil && !current && !o.Force {
		err = d.checkNoneAhead()
	}
	if err == nil {
		err = d.applyOrder(o)
	}
	if err == nil {
		err = p.publish(ctx, d.finish())
	}
	if err != nil {
		return topology.Document{}, err
	}
	return p.Document()
}

// Check says why the topmost site cannot go on with the chart that it holds.
func (p *Planner) Check() error {
	if p.Site != p.Top {
		return nil
	}
	d, current, err := p.beginDraft()
	if err != nil || current {
		return err
	}
	return d.checkNoneAhead()
}

// Run carries moves on and keeps the chart true while this node leads the topmost site, until ctx ends, and then returns nil.
func (p *Planner) Run(ctx context.Context) error {
	if p.Site != p.Top {
		<-ctx.Done()
	}
	for task.Sleep(ctx, pollInterval) {
		if err := p.step(ctx); err != nil && ctx.Err() == nil {
			p.Logger.Warn("the chart is not up to date yet", "error", err)
		}
	}
	return nil
}

func (p *Planner) step(ctx context.Context) error {
	if c, err := p.Document(); err != nil || c.Version == 0 || !p.IsLeader() {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	d, current, err := p.beginDraft()
	if err != nil {
		return err
	}
	if !current { // signed by the new root it outranks all others, so it must be the newest
		if heard, err := p.ChildrenReported(); !heard || d.checkNoneAhead() != nil {
			return err
		}
		d.notef("signed by the new root")
	}
	progressed := d.advance()
	next := d.finish()
	if next != nil && !progressed {
		debt := max(time.Until(p.budgetUsedUntil), 0)
		if debt > refreshBurst*refreshInterval {
			return errors.New("sites tell of other keys or addresses all the time: " + next.Note)
		}
		p.budgetUsedUntil = time.Now().Add(debt + refreshInterval)
	}
	return p.publish(ctx, next)
}

// Export writes the signed chart as text, to be carried to a site that no line reaches.
func (p *Planner) Export() (string, error) {
	_, signed, err := register.LoadTopology(p.Ledger)
	if err != nil {
		return "", err
	}
	if signed == nil {
		return "", wire.Refuse(wire.CodeNotFound, "%s holds no chart: the tree is as its codes say", p.Site)
	}
	return register.FormatTopology(signed)
}

// Import takes what Export wrote elsewhere. The topmost site, on this word of a person, also takes a chart of its earlier root, and signs it anew.
func (p *Planner) Import(ctx context.Context, text string) (topology.Document, error) {
	signed, err := register.ParseTopology(text)
	if err != nil {
		return topology.Document{}, err
	}
	c, _, err := register.VerifyTopology(signed, p.Roots, time.Now())
	if err != nil {
		return topology.Document{}, err
	}
	held, err := p.Document()
	switch {
	case err != nil:
	case p.Site == p.Top && c.Version > held.Version:
		c.Version, c.Note = c.Version+1, fmt.Sprintf("chart %d is taken back from below", c.Version)
		err = p.publish(ctx, c)
	default:
		err = p.Register.CommitTopology(ctx, signed)
	}
	return *c, err
}
