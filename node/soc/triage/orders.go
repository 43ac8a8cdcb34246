package triage

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
)

// DocumentPrefix, followed by a site code, is the name of the policy documents that hold the orders for that site. An
// order is an instruction that an analyst has given for a group of alerts: either to block an address, or to suppress
// further alerts. To issue a document is to publish it to the site that enforces it.
const DocumentPrefix = policy.TriagePrefix

// Document identifies the policy document with the orders of one kind for one site.
type Document struct {
	Kind string // policy.KindBlocklist or policy.KindSuppress
	Site identity.Site
}

// Publisher issues the documents of this site.
type Publisher interface {
	// Issued returns the bodies of the issued documents. After this site was restored from a backup, the sites below
	// may hold a version of a document that this site no longer has. The body of such a document is "".
	Issued(ctx context.Context) (map[Document]string, error)
	Issue(ctx context.Context, d Document, body string) error
}

// Orders issues the blocks and suppressions that were ordered at this site, and withdraws those that were undone or
// have expired.
//
// Each action of an analyst is recorded as an act in Log. Orders derives the documents from that log in the background.
// An action therefore needs only the one commit that records it, and a crash after that commit leaves nothing half
// done.
type Orders struct {
	Site      identity.Site
	Tree      *topology.Lineage
	Log       actlog.Log
	Publisher Publisher
	Jobs      *background.Runner

	logPosition     uint64
	staleGroups     map[ID]bool  // alert groups whose acts must be read again
	active          map[ID][]Act // by alert group: the acts whose orders are in force
	issued          map[Document]string
	issuedReadAt    time.Time          // when issued was last read; zero means that it is stale
	lastExpiryCheck int64              // Unix time at which orders were last checked for expiry
	tree            *topology.Document // the hierarchy of sites when the active orders were selected
}

// ordersPollInterval is how often Run checks for expired orders, and the longest delay of a retry.
const ordersPollInterval = 5 * time.Second

// compareInterval is how often Run reads the issued documents again through Publisher.Issued. After this site was
// restored from a backup, a site below may hold a version that this site no longer has. Reading the documents reveals
// that, and the document is then issued again.
const compareInterval = time.Minute

const documentHeader = "# Written from what people have decided about alerts. Change it there, not here.\n"

// Run keeps the documents current until ctx ends.
func (o *Orders) Run(ctx context.Context) error {
	o.logPosition = 0
	o.staleGroups = map[ID]bool{}
	o.active = map[ID][]Act{}
	o.issued = map[Document]string{}
	o.Jobs.Run(ctx, background.Job{
		Name: "issue blocks and suppressions",
		Pass: func(ctx context.Context) (time.Duration, error) {
			err := o.publish(ctx)
			if err != nil {
				o.issuedReadAt = time.Time{}
			}
			return ordersPollInterval, err
		},
		Begin: func(context.Context) { o.issuedReadAt = time.Time{} },
		Watch: []background.Watch{o.Log.Watch},
		Retry: task.Backoff{First: 200 * time.Millisecond, Max: ordersPollInterval},
	})
	return nil
}

// publish renders the active orders as documents and issues those that have changed.
func (o *Orders) publish(ctx context.Context) error {
	if time.Since(o.issuedReadAt) > compareInterval {
		issued, err := o.Publisher.Issued(ctx)
		if err != nil {
			return err
		}
		// Merge rather than replace, because Issued omits the documents for a site that has left the tree.
		maps.Copy(o.issued, issued)
		o.issuedReadAt = time.Now()
	}
	if err := o.refreshActive(); err != nil {
		return err
	}
	linesByDocument := map[Document][]string{}
	// Start with the documents already issued, so that one whose orders have all ended is reissued empty.
	for d := range o.issued {
		if o.tree.Contains(o.Site, d.Site) {
			linesByDocument[d] = nil
		}
	}
	for id, list := range o.active {
		for _, a := range list {
			// Acts are logged by case, and each alert group is one case, which asCase returns. Home is the site that
			// raised the alerts, where the order is enforced.
			d, line := lineOf(id.asCase().Home, &a)
			// A comment on the line names the alert group. For a block it also holds the end time, at which nodes lift
			// the block.
			line += " # " + string(id)
			if d.Kind == policy.KindBlocklist {
				line += policy.Until(a.Order.Until)
			}
			linesByDocument[d] = append(linesByDocument[d], line+"\n")
		}
	}
	for d, list := range linesByDocument {
		slices.Sort(list)
		if body := documentHeader + strings.Join(slices.Compact(list), ""); body != o.issued[d] {
			if err := o.Publisher.Issue(ctx, d, body); err != nil {
				return fmt.Errorf("issue %s for %s: %w", d.Kind, d.Site, err)
			}
			o.issued[d] = body
		}
	}
	return nil
}

// refreshActive updates the set of orders in force.
func (o *Orders) refreshActive() (err error) {
	now := time.Now()
	// The clock was set back, so orders that seemed expired may still be in force. Read the log again from its start.
	if now.Unix() < o.lastExpiryCheck {
		o.logPosition = 0
	}
	// The hierarchy has changed, so orders for other sites may apply now. Read the log again from its start.
	if tree := o.Tree.Document(); tree != o.tree {
		o.tree = tree
		o.logPosition = 0
	}
	o.lastExpiryCheck = now.Unix()
	o.logPosition, err = o.Log.Changes(o.logPosition, func(c actlog.Case, origin identity.Site) {
		// Only the cases of the triage topic are alert groups. Ignore acts from sites of a lower tier, which can
		// neither give nor undo this site's orders.
		if c.Topic == topic && !topology.Outranks(o.Site, origin) {
			o.staleGroups[idOf(c)] = true
		}
	})
	if err != nil {
		return err
	}
	// An order is inactive once it is undone or has expired. It is also inactive unless the analyst's site is of the
	// same tier (province, city or county) as this site. The tier is compared rather than the site itself, because a
	// county can be moved to another city. The new city then keeps the orders that the previous city gave for that
	// county.
	isInactive := func(a Act) bool {
		if a.Order == nil || a.Undone {
			return true
		}
		// Prefix is the site code without its trailing pairs of zeros, so its length identifies the tier.
		sameTier := len(a.By.Site.Prefix()) == len(o.Site.Prefix())
		return !sameTier || !a.Order.Until.After(now)
	}
	for id, list := range o.active {
		o.active[id] = slices.DeleteFunc(list, isInactive)
	}
	for id := range o.staleGroups {
		read, err := o.Log.Read(id.asCase())
		if err != nil {
			return err
		}
		// Read returns one list of acts for each case, so read[0] holds the acts of this group.
		o.active[id] = slices.DeleteFunc(deriveHistory(read[0]).acts, isInactive)
		delete(o.staleGroups, id)
	}
	// Forget the groups without active orders, and the groups of sites outside this site's subtree.
	maps.DeleteFunc(o.active, func(id ID, list []Act) bool {
		return len(list) == 0 || !o.tree.Contains(o.Site, id.asCase().Home)
	})
	return nil
}

// lineOf returns the document that an act's order belongs in, and the order's line in it.
func lineOf(site identity.Site, a *Act) (Document, string) {
	order := a.Order
	if a.Verb == Block {
		return Document{Kind: policy.KindBlocklist, Site: site}, order.Source + " at " + site.String()
	}
	return Document{Kind: policy.KindSuppress, Site: site}, policy.Suppression{
		Site:      site.String(),
		Detector:  order.Detector,
		Rule:      order.Rule,
		Indicator: order.Indicator,
		Entity:    order.Entity,
		Source:    order.Source,
		Target:    order.Target,
		Until:     order.Until,
	}.String()
}

// IsReservedName reports whether name is reserved for the policy documents that hold triage blocks and suppressions.
func IsReservedName(name string) bool { return strings.HasPrefix(name, DocumentPrefix) }
