package blockingmod

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"fengsui/cascade/issue"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/storage/schema"
)

// orderPolicies implements [orders.Policies] with the site's ledger.
type orderPolicies struct{ *Module }

// Issue implements orders.Policies.
func (p orderPolicies) Issue(ctx context.Context, d orders.Document, body string) error {
	_, err := p.tree.Publisher.Issue(ctx, issue.Draft{
		Kind:    d.Kind,
		Name:    d.Name(),
		Targets: []identity.Site{d.Site},
		Body:    []byte(body),
	})
	return err
}

// Issued implements orders.Policies.
func (p orderPolicies) Issued(context.Context) (map[orders.Document]string, error) {
	store := p.openPolicies()
	sites, errSites := p.listSites()
	newest, errNewest := store.Documents()
	behind, errBehind := store.ListBehind(p.Site)
	if err := errors.Join(errSites, errNewest, errBehind); err != nil {
		return nil, err
	}
	issued := map[orders.Document]string{}
	for _, stored := range newest {
		key := issue.KeyOf(stored.GetHeader())
		if d, ok := orders.ParseDocument(key.Kind, key.Name); ok && key.Issuer == p.Site && slices.Contains(sites, d.Site) {
			body, err := store.Body(stored)
			if err != nil {
				return nil, fmt.Errorf("read the %s for %s: %w", d.Kind, d.Site, err)
			}
			issued[d] = string(body)
		}
	}
	for _, key := range behind {
		if d, ok := orders.ParseDocument(key.Kind, key.Name); ok && slices.Contains(sites, d.Site) {
			issued[d] = ""
		}
	}
	return issued, nil
}

func (m *Module) openPolicies() issue.Store {
	return issue.Store{Ledger: m.Table(schema.TableIssue), Sealer: m.Cred.Sealer}
}

// readPolicyStatus returns the state of a policy together with its pages. A site has applied it if it has applied all.
func (m *Module) readPolicyStatus(issuer identity.Site, first orders.Document) (status api.PolicyStatus) {
	// A site above the issuer does not have the policy. An unreadable ledger has its own check.
	newest, _ := m.openPolicies().Documents()
	for _, stored := range newest {
		key := issue.KeyOf(stored.GetHeader())
		d, ok := orders.ParseDocument(key.Kind, key.Name)
		if !ok || d.Kind != first.Kind || d.Site != first.Site || key.Issuer != issuer {
			continue
		}
		page, _ := m.policy.PolicyStatus(context.Background(), issuer.String(), key.Kind, key.Name)
		page.Policy.Created = timeutil.Later(page.Policy.Created, status.Policy.Created)
		for _, site := range status.Sites {
			i := slices.IndexFunc(page.Sites, func(s api.PolicySite) bool { return s.Site == site.Site })
			if i >= 0 && page.Sites[i].State == "applied" {
				page.Sites[i] = site
			}
		}
		status = page
	}
	return status
}
