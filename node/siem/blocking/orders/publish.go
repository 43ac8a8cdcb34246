package orders

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
)

const (
	// expiryInterval is how often expired orders are taken out of the policies, and the longest delay of a retry.
	expiryInterval = 5 * time.Second
	// compareInterval is how often the issued policies are read again. After a restore, a site below may hold a version
	// that this site no longer has.
	compareInterval = time.Minute

	documentHeader = "# Written from what people have decided about alerts. Change it there, not here.\n"
)

// Document identifies the policy that mirrors the orders of one kind for one site.
type Document struct {
	Kind string // policy.KindBlocklist or policy.KindSuppress
	Site identity.Site
	// IsSupplement marks the policy for the orders that the log of triage lacks, or has with an earlier end. A leader of
	// an earlier release rewrites the other policy from that log, and leaves this one alone.
	IsSupplement bool
}

// Name returns the policy's name.
func (d Document) Name() string {
	if d.IsSupplement {
		return policy.TriagePrefix + d.Site.String() + "-orders"
	}
	return policy.TriagePrefix + d.Site.String()
}

// ListDocuments returns all policies that can mirror the orders for a site.
func ListDocuments(site identity.Site) (list []Document) {
	for _, kind := range []string{policy.KindBlocklist, policy.KindSuppress} {
		list = append(list, Document{Kind: kind, Site: site}, Document{Kind: kind, Site: site, IsSupplement: true})
	}
	return list
}

// Document returns the policy in which the order's owner mirrors it.
func (o *Order) Document() Document {
	d := Document{Kind: policy.KindBlocklist, Site: o.Site, IsSupplement: o.Group == ""}
	if o.Action == Suppress {
		d.Kind = policy.KindSuppress
	}
	return d
}

// Policies issues the documents of this site.
type Policies interface {
	// Issued returns the bodies of the issued documents. The body is "" if a site below holds a later version.
	Issued(ctx context.Context) (map[Document]string, error)
	Issue(ctx context.Context, d Document, body string) error
}

// Publisher mirrors the active orders that this site owns as policies. It works in the background, so an order needs only
// the one commit that stores it.
type Publisher struct {
	Store    *Store
	Policies Policies
	// ListSites returns this site and those below it. It is called only for orders that exclude some of them.
	ListSites func() ([]identity.Site, error)

	onlySupplements bool
	issued          map[Document]string
	issuedReadAt    time.Time // zero means that issued is stale
}

// NewJob returns the job that keeps the policies current.
func (p *Publisher) NewJob() background.Job {
	p.issued = map[Document]string{}
	return background.Job{
		Name: "issue blocks and suppressions",
		Pass: func(ctx context.Context) (time.Duration, error) {
			err := p.publish(ctx)
			if err != nil {
				p.issuedReadAt = time.Time{}
			}
			return expiryInterval, err
		},
		Begin: func(context.Context) { p.issuedReadAt = time.Time{} },
		Watch: p.Store.Watches(),
		Retry: task.Backoff{First: 200 * time.Millisecond, Max: expiryInterval},
	}
}

// NewFollowerJob returns the job that keeps the supplements current while the leader runs an earlier release.
func (p *Publisher) NewFollowerJob(hasOldLeader func() bool) background.Job {
	follower := *p
	follower.onlySupplements = true
	job := follower.NewJob()
	job.Name = "issue orders beside an earlier release"
	job.EveryNode = true
	job.Pass = func(ctx context.Context) (time.Duration, error) {
		if !hasOldLeader() {
			return compareInterval, nil
		}
		// Another follower may have issued them.
		follower.Store.cfg.WaitApplied(ctx)
		follower.issuedReadAt = time.Time{}
		return compareInterval, follower.publish(ctx)
	}
	return job
}

func (p *Publisher) publish(ctx context.Context) error {
	if time.Since(p.issuedReadAt) > compareInterval {
		issued, err := p.Policies.Issued(ctx)
		if err != nil {
			return err
		}
		// Merge rather than replace, because Issued omits the documents for a site that has left the tree.
		maps.Copy(p.issued, issued)
		p.issuedReadAt = time.Now()
	}
	linesByDocument, err := p.collectLines()
	if err != nil {
		return err
	}
	var errs []error
	// The lower tiers come first, so that the parts of a split order are issued before its one line is removed.
	byTier := func(a, b Document) int { return compareTiers(b.Site, a.Site) }
	for _, d := range slices.SortedFunc(maps.Keys(linesByDocument), byTier) {
		lines := linesByDocument[d]
		slices.Sort(lines)
		body := documentHeader + strings.Join(slices.Compact(lines), "")
		if body == p.issued[d] || p.onlySupplements && !d.IsSupplement {
			continue
		}
		if err := p.Policies.Issue(ctx, d, body); err != nil {
			errs = append(errs, fmt.Errorf("issue %s for %s: %w", d.Kind, d.Site, err))
			continue
		}
		p.issued[d] = body
	}
	return errors.Join(errs...)
}

func (p *Publisher) collectLines() (map[Document][]string, error) {
	cfg := &p.Store.cfg
	linesByDocument := map[Document][]string{}
	// A document whose orders have all ended is issued again, empty.
	for d := range p.issued {
		if cfg.Tree.Contains(cfg.Site, d.Site) {
			linesByDocument[d] = nil
		}
	}
	all, err := p.Store.List()
	now := cfg.Now()
	for _, o := range all {
		if !o.IsActive(now) || !isSameTier(o.Owner, cfg.Site) || !cfg.Tree.Contains(cfg.Site, o.Site) {
			continue
		}
		parts, err := p.listParts(o)
		if err != nil {
			return nil, err
		}
		for _, part := range parts {
			addLine(linesByDocument, part)
		}
	}
	return linesByDocument, err
}

func addLine(linesByDocument map[Document][]string, o *Order) {
	line := formatLine(o)
	if line == "" {
		return
	}
	d := o.Document()
	linesByDocument[d] = append(linesByDocument[d], line+"\n")
	isExtended := slices.ContainsFunc(o.History, func(c Change) bool { return c.Verb == Extend })
	if isExtended && !d.IsSupplement {
		d.IsSupplement = true
		linesByDocument[d] = append(linesByDocument[d], line+"\n")
	}
}

func (p *Publisher) listParts(o *Order) ([]*Order, error) {
	if len(o.Excluded) == 0 {
		return []*Order{o}, nil
	}
	sites, err := p.ListSites()
	return o.Split(p.Store.cfg.Tree, sites), err
}

// Split divides an order into the widest scopes without an exclusion, which a block list cannot express. sites are those
// that exist. Each part belongs to another policy, so no policy has more than one line for an order.
func (o *Order) Split(tree *topology.Lineage, sites []identity.Site) (parts []*Order) {
	for _, site := range slices.SortedFunc(slices.Values(sites), compareTiers) {
		isCovered := slices.ContainsFunc(parts, func(part *Order) bool { return part.AppliesAt(tree, site) })
		if isCovered || !o.AppliesAt(tree, site) {
			continue
		}
		part := *o
		part.Site, part.Excluded = site, nil
		part.Subtree = o.Subtree && !slices.ContainsFunc(o.Excluded, func(s Scope) bool { return tree.Contains(site, s.Site) })
		part.Confirmed = o.Confirmed && site == o.Site
		parts = append(parts, &part)
	}
	return parts
}

// compareTiers sorts the highest tier first.
func compareTiers(a, b identity.Site) int { return len(a.Prefix()) - len(b.Prefix()) }

// formatLine returns an order's line in its policy, or "" if the order has only a host's name or is for one device.
func formatLine(o *Order) string {
	if o.Action == Suppress {
		a := o.Alerts
		suppression := policy.Suppression{
			Site: o.Site.String(), Detector: a.Detector, Rule: a.Rule, Indicator: a.Indicator,
			Entity: a.Entity, Source: a.Source, Target: a.Destination, Until: o.Until,
		}
		return suppression.String() + " # " + o.Reference()
	}
	if !o.Address().IsValid() || o.Device != "" {
		return ""
	}
	line := policy.OrderLine{Address: o.Address(), Reference: o.Reference(), Confirmed: o.Confirmed, Until: o.Until}
	if !o.Subtree {
		line.Site = o.Site.String()
	}
	return line.String()
}
