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
	Site, Top identity.Site
	Ledger    *ledger.Handle // the register's table
	Register  *register.Server
	Signer    register.Signer
	Roots     register.Trust // believes earlier roots too
	Self      func() *wire.SiteState
	Leads     func() bool
	Heard     func() (bool, error)      // whether the children have had time to report since this node started
	Settle    func(ctx context.Context) // returns when this replica holds what is committed
	Logger    *slog.Logger

	mu    sync.Mutex // one draft at a time; between nodes the version decides
	spent time.Time  // until when the charts that only follow keys and addresses have used up their share
}

// Every chart costs every site a commit and its sessions. A city that keeps telling of other keys or addresses gets so many at once, then one in a while.
const (
	followAtOnce = 10
	followEvery  = time.Minute
)

// lookEvery is how often the helm reads the reports, and the pilot looks at the line.
const lookEvery = time.Second

// Chart is the one that this site holds; before the first, one of version 0.
func (h *Planner) Chart() (topology.Document, error) {
	c, _, err := register.LoadTopology(h.Ledger)
	if c == nil {
		return topology.Document{Top: h.Top}, err
	}
	return *c, nil
}

// draft begins the next chart. current says that the one held is signed with the present root.
func (h *Planner) draft() (d *draft, current bool, err error) {
	held, signed, err := register.LoadTopology(h.Ledger)
	if err != nil {
		return nil, false, err
	}
	reports, err := register.Reports(h.Ledger, h.Site)
	return newDraft(held, h.Self(), reports, time.Now()), held != nil && bytes.Equal(signed.Chain[0], h.Signer.Chain()[0]), err
}

func (h *Planner) publish(ctx context.Context, c *topology.Document) error {
	if c == nil {
		return nil
	}
	signed, err := register.SignTopology(c, h.Signer)
	if err == nil {
		err = h.Register.CommitTopology(ctx, signed)
	}
	if err == nil {
		h.Logger.Info("the tree has another chart", "version", c.Version, "change", c.Note)
		h.Settle(ctx)
	}
	return err
}

// Steer commits an order and returns the chart with it. A move has only begun then.
func (h *Planner) Steer(ctx context.Context, o topology.Order) (topology.Document, error) {
	if h.Site != h.Top {
		return topology.Document{}, wire.Refuse(wire.CodeForbidden, "the tree is changed at %s, the topmost site: ask a node there", h.Top)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Settle(ctx)
	d, current, err := h.draft()
	if err == nil && !current && !o.Force {
		err = d.ahead()
	}
	if err == nil {
		err = d.obey(o)
	}
	if err == nil {
		err = h.publish(ctx, d.finish())
	}
	if err != nil {
		return topology.Document{}, err
	}
	return h.Chart()
}

// Fault says why the topmost site cannot go on with the chart that it holds.
func (h *Planner) Fault() error {
	if h.Site != h.Top {
		return nil
	}
	d, current, err := h.draft()
	if err != nil || current {
		return err
	}
	return d.ahead()
}

// Run carries moves on and keeps the chart true while this node leads the topmost site, until ctx ends, and then returns nil.
func (h *Planner) Run(ctx context.Context) error {
	if h.Site != h.Top {
		<-ctx.Done()
	}
	for task.Sleep(ctx, lookEvery) {
		if err := h.step(ctx); err != nil && ctx.Err() == nil {
			h.Logger.Warn("the chart is not up to date yet", "error", err)
		}
	}
	return nil
}

func (h *Planner) step(ctx context.Context) error {
	if c, err := h.Chart(); err != nil || c.Version == 0 || !h.Leads() {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	d, current, err := h.draft()
	if err != nil {
		return err
	}
	if !current { // signed by the new root it outranks all others, so it must be the newest
		if heard, err := h.Heard(); !heard || d.ahead() != nil {
			return err
		}
		d.notef("signed by the new root")
	}
	further := d.advance()
	next := d.finish()
	if next != nil && !further {
		debt := max(time.Until(h.spent), 0)
		if debt > followAtOnce*followEvery {
			return errors.New("sites tell of other keys or addresses all the time: " + next.Note)
		}
		h.spent = time.Now().Add(debt + followEvery)
	}
	return h.publish(ctx, next)
}

// Export writes the signed chart as text, to be carried to a site that no line reaches.
func (h *Planner) Export() (string, error) {
	_, signed, err := register.LoadTopology(h.Ledger)
	if err != nil {
		return "", err
	}
	if signed == nil {
		return "", wire.Refuse(wire.CodeNotFound, "%s holds no chart: the tree is as its codes say", h.Site)
	}
	return register.FormatTopology(signed)
}

// Import takes what Export wrote elsewhere. The topmost site, on this word of a person, also takes a chart of its earlier root, and signs it anew.
func (h *Planner) Import(ctx context.Context, text string) (topology.Document, error) {
	signed, err := register.ParseTopology(text)
	if err != nil {
		return topology.Document{}, err
	}
	c, _, err := register.VerifyTopology(signed, h.Roots, time.Now())
	if err != nil {
		return topology.Document{}, err
	}
	held, err := h.Chart()
	switch {
	case err != nil:
	case h.Site == h.Top && c.Version > held.Version:
		c.Version, c.Note = c.Version+1, fmt.Sprintf("chart %d is taken back from below", c.Version)
		err = h.publish(ctx, c)
	default:
		err = h.Register.CommitTopology(ctx, signed)
	}
	return *c, err
}
