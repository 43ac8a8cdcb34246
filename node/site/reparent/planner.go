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
	"fengsui/node/api"
	"fengsui/node/infra/background"
)

// Planner creates the topology documents of a tree of sites. A topology document lists where the tree differs from the
// hierarchy of site codes. An operator changes it by giving an order, such as moving a site to another parent.
//
// Every node has a Planner, but only those at the top site accept orders. All exported fields are required.
type Planner struct {
	Site, Top identity.Site
	// the table of the register, which holds the enrolled sites, their reports and the topology document
	Ledger   *ledger.Handle
	Register *register.Server
	Signer   register.Signer
	Roots    register.Trust // the trusted root certificates, including earlier ones
	// Self returns this site's own status report.
	Self func() *wire.SiteState
	View func() (api.TopologySite, error)
	// DirectRoutes authorises the direct route of each county automatically.
	DirectRoutes bool
	Jobs         *background.Runner
	// ChildrenReported reports whether the children have had time to report since this node started.
	ChildrenReported func() (bool, error)
	WaitApplied      func(ctx context.Context) // waits until this node has applied committed writes
	Logger           *slog.Logger

	// allows one draft of a document at a time; conflicts between nodes are resolved by version
	mu                   sync.Mutex
	refreshLimitClearsAt time.Time // rate limit: each refresh-only document adds refreshInterval
	nextGrantAt          time.Time // used only by the job
}

// Every topology document costs every site a commit and a restart of its sessions. Documents that only refresh keys or
// addresses are therefore rate-limited, in case a lower site keeps reporting new ones. After a burst of about
// refreshBurst such documents, one is allowed per refreshInterval.
const (
	refreshBurst    = 10
	refreshInterval = time.Minute
)

// A new leader waits for firstGrantDelay before it grants direct routes, so that the children can first hand back a later
// document. It then looks for new counties every grantInterval.
const (
	firstGrantDelay = 10 * time.Second
	grantInterval   = 3 * time.Second
)

// pollInterval is how often the Planner reads the reports of the sites below. It is also how often the ParentSelector
// checks the link to the parent.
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
	if offered := p.Register.UntrustedTopology(); offered.Number() > stored.Number() && hasSameOrders(stored, offered) {
		d.replaceableVersion = offered.Version
	}
	// A chain begins with the signer's own certificate, which at the top site is the root.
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

// ApplyOrder commits an operator's order and returns the resulting topology document. If the order moves a site, the
// move has only started at that point, and Run completes it.
func (p *Planner) ApplyOrder(ctx context.Context, o topology.Order) (topology.Document, error) {
	if p.Site != p.Top {
		return topology.Document{}, wire.Refuse(wire.CodeForbidden,
			"the tree is changed at %s, the topmost site: ask a node there", p.Top)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.WaitApplied(ctx)
	d, signedByCurrentRoot, err := p.beginDraft()
	// A document that was signed under an earlier root may come from a restored backup. checkNoneAhead fails if a child
	// uses a later version of the document than this site.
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

// Check returns an error if the top site's topology document is out of date: it was signed under an earlier root
// certificate, and a child uses a later version. This happens after the top site is restored from a backup.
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
	if p.Site == p.Top {
		p.Jobs.Run(ctx, background.Job{
			Name:  "update the topology",
			Pass:  background.Every(pollInterval, p.step),
			Begin: func(context.Context) { p.nextGrantAt = time.Now().Add(firstGrantDelay) },
			Delay: pollInterval,
			Retry: task.Backoff{First: pollInterval, Max: 10 * pollInterval},
		})
	}
	<-ctx.Done()
	return nil
}

// isGrantDue reports whether this step should look for new counties. Grants use only half of the burst of documents, so
// that a revocation never waits for them.
func (p *Planner) isGrantDue() bool {
	if !p.DirectRoutes || !isProvince(p.Top) || time.Now().Before(p.nextGrantAt) {
		return false
	}
	p.nextGrantAt = time.Now().Add(grantInterval)
	return time.Until(p.refreshLimitClearsAt) < refreshBurst/2*refreshInterval
}

func (p *Planner) step(ctx context.Context) error {
	mayGrant := p.isGrantDue()
	if doc, err := p.Document(); err != nil || (doc.Version == 0 && !mayGrant) {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	d, signedByCurrentRoot, err := p.beginDraft()
	if err != nil {
		return err
	}
	// The root certificate has changed, so the document must be signed again. A document signed under the new root
	// overrides all others, so it must be based on the latest version. Wait until the children have reported, and none
	// of them has a later version. Waiting is not an error, so err is normally nil here.
	if !signedByCurrentRoot {
		isFirstDocument := d.baseVersion == 0 && d.replaceableVersion == 0
		reported, err := p.ChildrenReported()
		if (!reported && !isFirstDocument) || d.checkNoneAhead() != nil {
			return err
		}
		if !isFirstDocument {
			d.notef("signed by the new root")
		}
	}
	d.withdrawDirectRoutes(!p.DirectRoutes)
	if mayGrant {
		province, err := p.View()
		if err != nil {
			return err
		}
		d.grantDirectRoutes(province)
	}
	// Take each move one step further if the reports allow it, and bring the sites' keys up to date.
	progressed := d.advance()
	next := d.finish()
	// next is nil if nothing has changed. A changed document that advances no move only refreshes keys or addresses,
	// and counts against the rate limit. It is refused while the backlog of earlier such documents exceeds the burst.
	if next != nil && !progressed {
		backlog := max(time.Until(p.refreshLimitClearsAt), 0)
		if backlog > refreshBurst*refreshInterval {
			return errors.New("sites tell of other keys or addresses all the time: " + next.Note)
		}
		p.refreshLimitClearsAt = time.Now().Add(backlog + refreshInterval)
	}
	return p.publish(ctx, next)
}

// Export returns the signed topology document as text, for manual transfer to a site that has no link. Messages call
// the document a "chart".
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

// Import installs a document that Export produced at another site. If this is the top site and the document is newer
// than its own, it publishes the document again as the next version. It does so even if the document was signed under
// an earlier root certificate, because an operator has requested the import.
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
	case err != nil: // the error is returned below
	case p.Site == p.Top && doc.Version > stored.Version:
		doc.Note = fmt.Sprintf("chart %d is taken back from below", doc.Version)
		doc.Version++
		err = p.publish(ctx, doc)
	default:
		err = p.Register.CommitTopology(ctx, signed)
	}
	return *doc, err
}
