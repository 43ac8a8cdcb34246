package blockingmod

import (
	"context"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/orders"
)

// orderPolicies implements orders.Policies. It issues the blocks and suppressions that analysts have ordered as policy documents,
// which are stored in the site's ledger.
type orderPolicies struct {
	Site      identity.Site
	Ledger    *ledger.Handle // the ledger table that holds the issued documents (package cascade/issue)
	Sealer    issue.Sealer
	Publisher *issue.Publisher
	// Subtree returns a summary that lists this site and all sites below it.
	Subtree func() (*wire.Summary, error)
}

// Issue implements orders.Policies.
func (p *orderPolicies) Issue(ctx context.Context, d orders.Document, body string) error {
	_, err := p.Publisher.Issue(ctx, issue.Draft{
		Kind:    d.Kind,
		Name:    d.Name(),
		Targets: []identity.Site{d.Site},
		Body:    []byte(body),
	})
	return err
}

// Issued implements orders.Policies. It returns the latest body of each document that this site has issued.
func (p *orderPolicies) Issued(context.Context) (map[orders.Document]string, error) {
	subtree, err := p.Subtree()
	if err != nil {
		return nil, err
	}
	issued := map[orders.Document]string{}
	return issued, p.Ledger.View(func(b *bbolt.Bucket) error {
		for _, s := range subtree.GetSites() {
			for _, d := range orders.ListDocuments(identity.Site(s.GetSite())) {
				if err := p.readLatestBody(b, d, issued); err != nil {
					return fmt.Errorf("read the %s for %s: %w", d.Kind, s.GetSite(), err)
				}
			}
		}
		return nil
	})
}

// readLatestBody adds the body of d's latest version to bodies. It adds nothing if d was never issued.
//
// After a restore from backup, a site below may hold a newer version than this site does. The body of that version is
// unknown here, so "" is added.
func (p *orderPolicies) readLatestBody(b *bbolt.Bucket, d orders.Document, bodies map[orders.Document]string) error {
	key := issue.Key{Issuer: p.Site, Kind: d.Kind, Name: d.Name()}
	highest, err := issue.Highest(b, key)
	if err != nil || highest == 0 {
		return err
	}
	versions, err := issue.History(b, key)
	var body []byte
	if len(versions) > 0 && versions[0].GetHeader().GetVersion() == highest {
		body, err = issue.Body(b, p.Sealer, versions[0])
	}
	bodies[d] = string(body)
	return err
}
