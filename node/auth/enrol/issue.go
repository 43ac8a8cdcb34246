package enrol

import (
	"context"
	"fmt"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
)

// Authority certifies enrolling sites and nodes with a site's key. It implements register.Issuer and register.Secrets.
type Authority struct {
	Credentials *Credentials
	NodeKeys    func() (NodeKeys, error) // returns the site's current nodes, including this one
	// Clock keeps a jump of this node's clock from giving a child a certificate that begins in the future.
	Clock *clockguard.Guard
}

// IssueSite certifies a child's CA key.
func (a Authority) IssueSite(_ context.Context, r identity.Request, name string) ([]*identity.Certificate, error) {
	key, siteChain := a.Credentials.authority()
	// If the system clock has jumped ahead, a.Clock ignores the jump until it is confirmed, and so lags behind. Either
	// clock may be right, so the validity starts at the time of a.Clock and is extended by the difference. Round(0)
	// strips the monotonic reading, so that wall times are compared.
	start := a.Clock.Now()
	validity := SiteValidity + time.Since(start.Round(0)).Truncate(time.Minute)
	crt, err := identity.IssueSite(key, siteChain[0], r.Site, name, r.Key, start.Add(-backdating), validity)
	if err != nil {
		return nil, fmt.Errorf("issue the certificate of site %s: %w", r.Site, err)
	}
	return append([]*identity.Certificate{crt}, siteChain...), nil
}

// IssueNode certifies the key of an additional node of the site.
func (a Authority) IssueNode(_ context.Context, r identity.Request) ([]*identity.Certificate, error) {
	if r.Site != a.Credentials.Member.Site {
		return nil, fmt.Errorf("%s is not this site", r.Site)
	}
	key, siteChain := a.Credentials.authority()
	return issueNode(key, siteChain, r.Node, r.Key, time.Now())
}

// Secrets encrypts the site's secrets to a new node's key.
func (a Authority) Secrets(pub *gmcrypto.PublicKey) ([]byte, error) {
	nodeKeys, err := a.NodeKeys()
	if err != nil {
		return nil, err
	}
	return a.Credentials.Secrets(nodeKeys).Seal(pub)
}
