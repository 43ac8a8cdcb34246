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

// These constants identify and limit the document that carries a site's order.
const (
	documentKind  = "upgrade"
	documentName  = "program"
	orderBytesMax = 4 << 10
)

// StoredOrder is an order as stored in the ledger.
type StoredOrder struct {
	Order
	Issuer string
	own    bool // issued by this site
	header *wire.Document

	// IDs of the higher sites' orders that the issuer knew, by issuer; nil: issued by an earlier release
	knownHigherOrders map[string]int64
	received          int64 // when this site received it
	maxOverriddenID   int64 // highest ID among the lower sites' orders that it overrides
}

// appliesTo reports whether an order applies to site: the document must be addressed to it, and the order must either
// include the subtree or be the site's own.
func (svc *Service) appliesTo(o *StoredOrder, site identity.Site) bool {
	return issue.AppliesTo(svc.Tree, o.header, site) && (o.IncludeSubtree || o.Issuer == site.String())
}

// effectiveOrder returns the order that applies among those that wanted accepts, or nil if there is none.
func (svc *Service) effectiveOrder(filter func(*StoredOrder) bool) (*StoredOrder, error) {
	list, err := svc.orders(filter)
	return selectOrder(list), err
}

// orders lists the orders that wanted accepts. An order of a former parent is ignored entirely, including its date.
func (svc *Service) orders(filter func(*StoredOrder) bool) (found []*StoredOrder, err error) {
	err = svc.Ledger.View(func(b *bbolt.Bucket) error {
		docs, err := issue.Documents(b)
		for _, doc := range docs {
			h := doc.GetHeader()
			if h.GetKind() != documentKind || h.GetBodySize() > orderBytesMax ||
				!svc.Tree.Contains(identity.Site(h.GetIssuer()), svc.Site) {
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
			var decoded orderDocument
			if json.Unmarshal(body, &decoded) != nil {
				continue
			}
			o.Order = decoded.Order
			o.knownHigherOrders = decoded.After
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

// fillProgress fills in the stages that nodes have reported for an order. A document's state has only three values, so
// the upgrade stage is stored as a prefix of its reason.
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
			p.Overtaken = isOvertaken(o, *p)
		}
		return err
	})
}

// Nodes returns the progress of this site's nodes.
func (svc *Service) Nodes(ctx context.Context, o *StoredOrder) ([]Progress, error) {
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
	if err := svc.fillProgress(o, self); err != nil || self[0].Stage+": "+self[0].Detail == reason {
		return err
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

// Status is the state of an upgrade.
type Status struct {
	Version string     `json:"version" doc:"empty: none is ordered"`
	Issuer  string     `json:"issuer,omitempty"`
	Ordered time.Time  `json:"ordered,omitzero"`
	Nodes   []Progress `json:"nodes"`
}

// Ended reports whether every site is done, or has stopped at a failure.
func (s Status) Ended() bool {
	halted := map[string]bool{}
	for _, p := range s.Nodes {
		halted[p.Site] = halted[p.Site] || p.Stage == Failed
	}
	return !slices.ContainsFunc(s.Nodes, func(p Progress) bool { return p.Stage != Done && !halted[p.Site] })
}

// Status lists every node at and below this site that the newest order concerns.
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
