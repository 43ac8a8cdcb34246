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

// Planner creates the topology documents of a tree. Every node has one, but only those at the top site accept orders.
// All fields are required.
type Planner struct {
	Site, Top identity.Site
	Ledger    *ledger.Handle // the register's table
	Register  *register.Server
	Signer    register.Signer
	Roots     register.Trust // also trusts earlier roots
	Self      func() *wire.SiteState
	IsLeader  func() bool
	// ChildrenReported reports whether the children have had time to report since this node started.
	ChildrenReported func() (bool, error)
	WaitApplied      func(ctx context.Context) // waits until this node has applied committed writes
	Logger           *slog.Logger

	mu               sync.Mutex // one draft at a time; conflicts between nodes are resolved by version
	refreshDebtUntil time.Time  // leaky bucket for documents that only refresh keys and addresses
}

// Every topology document costs every site a commit and a restart of its sessions. Documents that only refresh keys or
// addresses are therefore rate-limited, in case a city keeps reporting new ones.
const (
	refreshBurst    = 10
	refreshInterval = time.Minute
)

// pollInterval is how often the Planner reads the reports, and the ParentSelector checks the uplink.
const pollInterval = time.Second

// Document returns this site's topology document, or one of version 0 if there is none yet.
func (p *Planner) Document() (topology.Document, error) {
	doc, _, err := register.LoadTopology(p.Ledger)
	if doc == nil {
		return topology.Document{Top: p.Top}, err
	}
	return *doc, nil
}

// beginDraft starts the next topology document. signedByCurrentRoot reports whether the stored one is signed under the
// current root certificate.
func (p *Planner) beginDraft() (d *draft, signedByCurrentRoot bool, err error) {
	stored, signed, err := register.LoadTopology(p.Ledger)
	if err != nil {
		return nil, false, err
	}
	reports, err := register.Reports(p.Ledger, p.Site)
	d = newDraft(stored, p.Self(), reports, time.Now())
	signedByCurrentRoot = stored != nil && bytes.Equal(signed.Chain[0], p.Signer.Chain()[0])
	return d, signedByCurrentRoot, err
}

func (p *Planner) publish(ctx context.Context, doc *topology.Document) error {
	if doc == nil {
		return nil
	}
	signed, err := register.SignTopology(doc, p.Signer)
	if err == nil {
		err = p.Register.CommitTopology(ctx, signed)
	}
	if err == nil {
		p.Logger.Info("the topology document has changed", "version", doc.Version, "change", doc.Note)
		p.WaitApplied(ctx)
	}
	return err
}

// ApplyOrder commits an order and returns the resulting topology document. A move has only started at that point.
func (p *Planner) ApplyOrder(ctx context.Context, o topology.Order) (topology.Document, error) {
	if p.Site != p.Top {
		return topology.Document{}, wire.Refuse(wire.CodeForbidden,
			"the tree is changed at %s, the topmost site: ask a node there", p.Top)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.WaitApplied(ctx)
	d, signedByCurrentRoot, err := p.beginDraft()
	if err == nil && !signedByCurrentRoot && !o.Force {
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

// Check returns an error if the top site cannot continue from the topology document that it holds.
func (p *Planner) Check() error {
	if p.Site != p.Top {
		return nil
	}
	d, signedByCurrentRoot, err := p.beginDraft()
	if err != nil || signedByCurrentRoot {
		return err
	}
	return d.checkNoneAhead()
}

// Run advances moves and keeps the topology document up to date while this node is the top site's leader. It returns
// nil when ctx ends.
func (p *Planner) Run(ctx context.Context) error {
	if p.Site != p.Top {
		<-ctx.Done()
	}
	for task.Sleep(ctx, pollInterval) {
		if err := p.step(ctx); err != nil && ctx.Err() == nil {
			p.Logger.Warn("the topology document is not up to date yet", "error", err)
		}
	}
	return nil
}

func (p *Planner) step(ctx context.Context) error {
	if doc, err := p.Document(); err != nil || doc.Version == 0 || !p.IsLeader() {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	d, signedByCurrentRoot, err := p.beginDraft()
	if err != nil {
		return err
	}
	// A document signed under the new root overrides all others, so it must be the newest. Wait until the children have
	// reported, and none of them has a later version.
	if !signedByCurrentRoot {
		if reported, err := p.ChildrenReported(); !reported || d.checkNoneAhead() != nil {
			return err
		}
		d.notef("signed by the new root")
	}
	progressed := d.advance()
	next := d.finish()
	// The document advances no move, so it counts against the rate limit.
	if next != nil && !progressed {
		debt := max(time.Until(p.refreshDebtUntil), 0)
		if debt > refreshBurst*refreshInterval {
			return errors.New("sites tell of other keys or addresses all the time: " + next.Note)
		}
		p.refreshDebtUntil = time.Now().Add(debt + refreshInterval)
	}
	return p.publish(ctx, next)
}

// Export returns the signed topology document as text, for manual transfer to a site that has no link.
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

// Import installs a document that Export produced at another site. Because an operator requests it, the top site also
// accepts a document signed under its earlier root, and signs it again.
func (p *Planner) Import(ctx context.Context, text string) (topology.Document, error) {
	signed, err := register.ParseTopology(text)
	if err != nil {
		return topology.Document{}, err
	}
	doc, _, err := register.VerifyTopology(signed, p.Roots, time.Now())
	if err != nil {
		return topology.Document{}, err
	}
	stored, err := p.Document()
	switch {
	case err != nil:
	case p.Site == p.Top && doc.Version > stored.Version:
		doc.Note = fmt.Sprintf("chart %d is taken back from below", doc.Version)
		doc.Version++
		err = p.publish(ctx, doc)
	default:
		err = p.Register.CommitTopology(ctx, signed)
	}
	return *doc, err
}
