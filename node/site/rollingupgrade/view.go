package rollingupgrade

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// An order is a site's instruction to upgrade the program to a given version. It is distributed to the sites below as a
// signed document. These constants identify that document and limit its size.
const (
	documentKind  = "upgrade"
	documentName  = "program"
	orderBytesMax = 4 << 10
)

// StoredOrder is an order as stored in the ledger, the site's replicated state store. An order's ID is its time of
// issue in Unix nanoseconds, raised if necessary above the IDs of earlier orders.
type StoredOrder struct {
	Order
	Issuer string
	own    bool // issued by this site
	header *wire.Document

	// knownHigherOrders holds, by issuer, the IDs of the higher sites' orders that this order's issuer knew of. A lower
	// site's order overrides a higher site's order only if its issuer already knew of that order. The map is nil in
	// orders of earlier releases, which did not record it.
	knownHigherOrders map[string]int64
	received          int64 // when this site received it
	maxOverriddenID   int64 // highest ID among the lower sites' orders that it overrides
}

// appliesTo reports whether an order applies to site. The document must be addressed to the site. In addition, the
// order must either include the issuer's whole subtree or have been issued by that site itself.
func (svc *Service) appliesTo(o *StoredOrder, site identity.Site) bool {
	return issue.AppliesTo(svc.Tree, o.header, site) && (o.IncludeSubtree || o.Issuer == site.String())
}

// effectiveOrder returns the order that takes precedence among those that filter accepts, or nil if there is none.
func (svc *Service) effectiveOrder(filter func(*StoredOrder) bool) (*StoredOrder, error) {
	list, err := svc.orders(filter)
	return selectOrder(list), err
}

// orders lists the orders that filter accepts. It considers only the well-formed orders of this site and of the sites
// now above it. The orders of a former parent are thus skipped, and their IDs have no effect on later orders either.
func (svc *Service) orders(filter func(*StoredOrder) bool) (found []*StoredOrder, err error) {
	err = svc.Ledger.View(func(b *bbolt.Bucket) error {
		docs, err := issue.Documents(b)
		for _, doc := range docs {
			h := doc.GetHeader()
			isOrder := h.GetKind() == documentKind && h.GetBodySize() <= orderBytesMax
			if !isOrder || !svc.Tree.Contains(identity.Site(h.GetIssuer()), svc.Site) {
				continue
			}
			body, err := issue.Body(b, svc.Sealer, doc)
			if err != nil {
				return err
			}
			o := &StoredOrder{
				Issuer:   h.GetIssuer(),
				own:      h.GetIssuer() == svc.Site.String(),
				header:   h,
				received: doc.GetReceived(),
			}
			var content orderDocument
			if json.Unmarshal(body, &content) != nil {
				continue
			}
			o.Order = content.Order
			// The document calls them After, because this order was issued after them.
			o.knownHigherOrders = content.After
			if filter(o) {
				found = append(found, o)
			}
		}
		return err
	})
	return found, err
}

// StoredOrder returns the order that applies to this site, or nil if there is none.
func (svc *Service) StoredOrder() (*StoredOrder, error) {
	return svc.effectiveOrder(func(o *StoredOrder) bool { return svc.appliesTo(o, svc.Site) })
}

// OrderIDs returns the ID of each order in the ledger, by issuer.
func (svc *Service) OrderIDs() (map[string]int64, error) {
	orders, err := svc.orders(func(*StoredOrder) bool { return true })
	ids := map[string]int64{}
	for _, o := range orders {
		ids[o.Issuer] = o.ID
	}
	return ids, err
}

// Changed returns a channel that is closed when the next document is committed.
func (svc *Service) Changed() <-chan struct{} { return svc.Ledger.WatchTopic(issue.TopicDocuments) }

// fillProgress fills in the stages that nodes have reported for an order. A node's report on a document has a state and
// a free-text reason. The state can only be received, applied or refused, so the finer upgrade stage is stored in the
// reason, as "stage: detail".
func (svc *Service) fillProgress(o *StoredOrder, nodes []Progress) error {
	return svc.Ledger.View(func(b *bbolt.Bucket) error {
		states, err := issue.States(b, svc.Sealer, issue.KeyOf(o.header))
		reported := map[[2]string]string{}
		for _, s := range states {
			if s.GetVersion() == o.header.GetVersion() {
				reported[[2]string{s.GetSite(), s.GetNode()}] = s.GetReason()
			}
		}
		for i := range nodes {
			p := &nodes[i]
			p.Stage, p.Detail, _ = strings.Cut(reported[[2]string{p.Site, p.Node}], ": ")
			if !slices.Contains([]string{Fetching, Ready, Trying, Done, Failed}, p.Stage) {
				p.Stage = Unknown
			}
			if p.NeedsLocalUpgrade() {
				p.Detail = "it is linked by files, which carry no bundles: upgrade it there"
			}
			// A node is overtaken if it is done with the order, yet runs a version other than the ordered one.
			p.Overtaken = isOvertaken(o, *p)
		}
		return err
	})
}

// Nodes returns the progress of this site's nodes.
func (svc *Service) Nodes(ctx context.Context, o *StoredOrder) ([]Progress, error) {
	// Wait until this node's copy of the ledger is up to date.
	if err := svc.Catchup(ctx); err != nil {
		return nil, err
	}
	nodes := svc.Members()
	return nodes, svc.fillProgress(o, nodes)
}

// ReportStage writes this node's stage to the ledger, unless it is already stored there.
func (svc *Service) ReportStage(ctx context.Context, o *StoredOrder, stage, detail string) error {
	reason := wire.Clip(stage + ": " + detail)
	self := []Progress{{Site: svc.Site.String(), Node: svc.Node}}
	if err := svc.fillProgress(o, self); err != nil {
		return err
	}
	if storedReason := self[0].Stage + ": " + self[0].Detail; storedReason == reason {
		return nil
	}
	state := wire.StateReceived
	switch stage {
	case Done:
		state = wire.StateApplied
	case Failed:
		state = wire.StateRefused
	}
	return svc.Reporter.Report(ctx, issue.Report{
		Key:     issue.KeyOf(o.header),
		Version: o.header.GetVersion(),
		State:   state,
		Reason:  reason,
		At:      time.Now(),
	})
}

// Status is the state of an upgrade. Version is empty if no upgrade has been ordered.
type Status struct {
	Version string     `json:"version" doc:"empty: none is ordered"`
	Issuer  string     `json:"issuer,omitempty"`
	Ordered time.Time  `json:"ordered,omitzero"`
	Nodes   []Progress `json:"nodes"`
}

// NeedsLocalUpgrade reports whether the node lacks a bundle that cannot reach it.
func (p Progress) NeedsLocalUpgrade() bool {
	return p.ByFiles && (p.Stage == Unknown || p.Stage == Fetching)
}

// Ended reports whether every site is done, has stopped at a failure, or cannot get the bundle.
func (s Status) Ended() bool {
	failedSites := map[string]bool{}
	for _, p := range s.Nodes {
		failedSites[p.Site] = failedSites[p.Site] || p.Stage == Failed
	}
	return !slices.ContainsFunc(s.Nodes, func(p Progress) bool {
		return p.Stage != Done && !failedSites[p.Site] && !p.NeedsLocalUpgrade()
	})
}

// Status returns the progress of every node, at this site and below, to which the effective order applies. It considers
// this site's own orders, and those of higher sites that include their subtree.
func (svc *Service) Status(ctx context.Context) (Status, error) {
	o, err := svc.effectiveOrder(func(o *StoredOrder) bool { return o.IncludeSubtree || o.own })
	if err != nil || o == nil {
		return Status{Nodes: []Progress{}}, err
	}
	nodes, err := svc.Subtree(ctx)
	if err != nil {
		return Status{}, err
	}
	nodes = slices.DeleteFunc(nodes, func(p Progress) bool { return !svc.appliesTo(o, identity.Site(p.Site)) })
	return Status{
		Version: o.Version,
		Issuer:  o.Issuer,
		Ordered: time.Unix(0, o.ID),
		Nodes:   nodes,
	}, svc.fillProgress(o, nodes)
}
