package orders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
)

const (
	// expiryInterval is how often expired orders are taken out of the policies, and the longest delay of a retry.
	expiryInterval = 5 * time.Second
	// publishPause lets the orders of a script share one version.
	publishPause = 100 * time.Millisecond
	// compareInterval is how often the issued policies are read again. After a restore, a site below may hold a version
	// that this site no longer has.
	compareInterval = time.Minute

	documentHeader = "# Written from what people have decided about alerts. Change it there, not here.\n"

	// A new block goes into a short policy, and moves on to a numbered page when batchOrders have gathered. So no order
	// has a long list signed and sent. It stays in both for one more batch, so that a site which gets them one after
	// the other has no gap.
	batchOrders = 100
	pageOrders  = 2000
)

// Document identifies a policy that mirrors orders of one kind for one site.
type Document struct {
	Kind string // policy.KindBlocklist or policy.KindSuppress
	Site identity.Site
	Page int // from 1, or 0 for the newest orders
	// suffix is set only in the policies over which releases up to 0.7.0 spread the orders, such as "-networks". No
	// order goes there, so a [Publisher] empties them once.
	suffix string
}

// Name returns the policy's name.
func (d Document) Name() string {
	name := policy.TriagePrefix + d.Site.String() + d.suffix
	if d.Page > 0 {
		name += fmt.Sprint("-", d.Page)
	}
	return name
}

// ParseDocument is the inverse of [Document.Name]. ok is false for a policy that mirrors no orders.
func ParseDocument(kind, name string) (d Document, ok bool) {
	words := strings.Split(strings.TrimPrefix(name, policy.TriagePrefix), "-")
	d = Document{Kind: kind, Site: identity.Site(words[0])}
	for _, word := range words[1:] {
		var err error
		if d.Page, err = strconv.Atoi(word); err != nil {
			d.suffix = "-" + word
		}
	}
	return d, d.Name() == name && (kind == policy.KindBlocklist || kind == policy.KindSuppress)
}

// Document returns the policy in which the order's owner mirrors it first.
func (o *Order) Document() Document {
	if o.Action == Suppress {
		return Document{Kind: policy.KindSuppress, Site: o.Site}
	}
	return Document{Kind: policy.KindBlocklist, Site: o.Site}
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

	isMigrated   bool // since this node became the leader
	issued       map[Document]string
	issuedReadAt time.Time // zero means that issued is stale
	sections     map[sectionKey]*section
	treeChanged  <-chan struct{}
}

// section holds the lines of a stretch of [Index.All]. Orders stay there when they end, so the stretches hardly shift.
type section struct {
	orders         []*Order
	sites          []identity.Site // of ListSites, if an order needed them
	readAt, endsAt time.Time       // the lines are current in between; endsAt may be zero
	lines          map[Document][]byte
}

// sectionKey names a page, or else the newest orders or the batch before them.
type sectionKey struct {
	page      int
	isOverlap bool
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
		Begin: func(context.Context) { p.issuedReadAt, p.isMigrated = time.Time{}, false },
		Watch: p.Store.Watches(),
		Pause: publishPause,
		Retry: task.Backoff{First: 200 * time.Millisecond, Max: expiryInterval},
	}
}

func (p *Publisher) publish(ctx context.Context) error {
	// Until an earlier release's orders are stored, their lines in the policies are all that keeps them in force.
	if !p.isMigrated {
		if err := p.Store.migrate(ctx); err != nil {
			return err
		}
		p.isMigrated = true
	}
	cfg := &p.Store.cfg
	changed := map[Document]bool{}
	isWhole := time.Since(p.issuedReadAt) > compareInterval
	if isWhole {
		issued, err := p.Policies.Issued(ctx)
		if err != nil {
			return err
		}
		// Merge rather than replace, because Issued omits the documents for a site that has left the tree.
		maps.Copy(p.issued, issued)
		p.issuedReadAt = time.Now()
		// A document whose orders have all ended is issued again, empty.
		for d := range p.issued {
			changed[d] = true
		}
	}
	if err := p.updateSections(changed, isWhole); err != nil {
		return err
	}
	// The lower tiers and the pages come first and the suffixes last, so that a line is in its new place before it
	// leaves the old one.
	sequence := func(a, b Document) int {
		return cmp.Or(cmp.Compare(a.suffix, b.suffix), compareTiers(b.Site, a.Site), b.Page-a.Page)
	}
	var errs []error
	for _, d := range slices.SortedFunc(maps.Keys(changed), sequence) {
		body := p.joinBody(d)
		if body == p.issued[d] || !cfg.Tree.Contains(cfg.Site, d.Site) {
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

// joinBody returns a document with the oldest orders first.
func (p *Publisher) joinBody(d Document) string {
	body := []byte(documentHeader)
	for page := 1; p.sections[sectionKey{page: page}] != nil; page++ {
		body = append(body, p.sections[sectionKey{page: page}].lines[d]...)
	}
	body = append(body, p.sections[sectionKey{isOverlap: true}].lines[d]...)
	return string(append(body, p.sections[sectionKey{}].lines[d]...))
}

// updateSections writes again the sections that are out of date, and notes the documents in which they have lines. With
// notesAll it notes those of all sections.
func (p *Publisher) updateSections(changed map[Document]bool, notesAll bool) error {
	isMoved := false
	select {
	case <-p.treeChanged:
		isMoved = true
	default:
	}
	p.treeChanged = p.Store.cfg.Tree.Changed()
	all, err := p.Store.List()
	if err != nil {
		p.sections = nil
		return err
	}
	paged := len(all) - len(all)%batchOrders
	stretches := map[sectionKey][]*Order{{}: all[paged:], {isOverlap: true}: all[max(paged-batchOrders, 0):paged]}
	for i := 0; i < paged; i += pageOrders {
		stretches[sectionKey{page: i/pageOrders + 1}] = all[i:min(i+pageOrders, paged)]
	}
	old := p.sections
	p.sections = map[sectionKey]*section{}
	for key, list := range stretches {
		s := old[key]
		if s == nil || isMoved || !p.isCurrent(s, list) {
			if s, err = p.writeSection(key, list); err != nil {
				p.sections = nil
				return err
			}
		}
		p.sections[key] = s
	}
	for _, sections := range []map[sectionKey]*section{old, p.sections} {
		for key, s := range sections {
			if notesAll || old[key] != p.sections[key] {
				for d := range s.lines {
					changed[d] = true
				}
			}
		}
	}
	return nil
}

func (p *Publisher) isCurrent(s *section, list []*Order) bool {
	now := p.Store.cfg.Now()
	if !slices.Equal(s.orders, list) || now.Before(s.readAt) || timeutil.Compare(s.endsAt, now) <= 0 {
		return false
	}
	if s.sites == nil {
		return true
	}
	sites, err := p.ListSites()
	return err == nil && slices.Equal(sites, s.sites)
}

func (p *Publisher) writeSection(key sectionKey, list []*Order) (_ *section, err error) {
	cfg := &p.Store.cfg
	s := &section{orders: list, readAt: cfg.Now(), lines: map[Document][]byte{}}
	for _, o := range list {
		isOwn := isSameTier(o.Owner, cfg.Site) && cfg.Tree.Contains(cfg.Site, o.Site)
		if !isOwn || !o.IsActive(s.readAt) || key.isOverlap && o.Action == Suppress {
			continue
		}
		s.endsAt = timeutil.Earlier(s.endsAt, o.Until)
		if len(o.Excluded) == 0 {
			s.addLines(o, key.page)
			continue
		}
		if s.sites == nil {
			if s.sites, err = p.ListSites(); err != nil {
				return nil, err
			}
		}
		for _, part := range o.Split(cfg.Tree, s.sites) {
			s.addLines(part, key.page)
		}
	}
	return s, nil
}

// addLines adds nothing for an order that has only a host's name or is for one device.
func (s *section) addLines(o *Order, page int) {
	d := o.Document()
	if o.Action == Suppress {
		s.lines[d] = fmt.Appendln(s.lines[d], formatSuppression(o))
		return
	}
	if o.Device != "" {
		return
	}
	d.Page = page
	line := policy.OrderLine{Reference: o.Reference(), Confirmed: o.Confirmed, Until: o.Until}
	if !o.Subtree {
		line.Site = o.Site.String()
	}
	for _, line.Prefix = range o.Prefixes() {
		s.lines[d] = fmt.Appendln(s.lines[d], line.String())
	}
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

func formatSuppression(o *Order) string {
	a := o.Alerts
	suppression := policy.Suppression{
		Site: o.Site.String(), Detector: a.Detector, Rule: a.Rule, Indicator: a.Indicator,
		Entity: a.Entity, Source: a.Source, Target: a.Destination, Until: o.Until,
	}
	return suppression.String() + " # " + o.Reference()
}
