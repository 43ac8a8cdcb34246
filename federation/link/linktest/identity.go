package linktest

import (
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// certValidity is the lifetime of test certificates. It starts an hour before they are created.
const certValidity = 24 * time.Hour

// CA is the certificate authority of one site.
type CA struct {
	Site identity.Site
	Key  *gmcrypto.PrivateKey
	// Chain is the authority's certificate and those above it, root last.
	Chain []*identity.Certificate
}

// Node is a node's key and chain.
type Node struct {
	Site  identity.Site
	Name  string
	Key   *gmcrypto.PrivateKey
	chain []*identity.Certificate
}

// Chain returns the node's certificates, leaf first, as link.Config wants them.
func (n *Node) Chain() []*identity.Certificate { return n.chain }

// Root creates the CA of a top-level site.
func Root(tb testing.TB, site string) *CA {
	tb.Helper()
	code, err := identity.ParseSite(site)
	must(tb, err)
	key := newKey(tb)
	cert, err := identity.NewRoot(key, code, "test "+site, time.Now().Add(-time.Hour), certValidity)
	must(tb, err)
	return &CA{Site: code, Key: key, Chain: []*identity.Certificate{cert}}
}

// Child creates the CA of a child site.
func (ca *CA) Child(tb testing.TB, site string) *CA {
	tb.Helper()
	code, err := identity.ParseSite(site)
	must(tb, err)
	key := newKey(tb)
	cert, err := identity.IssueSite(ca.Key, ca.Chain[0], code, "test "+site, key.Public(), time.Now().Add(-time.Hour),
		certValidity)
	must(tb, err)
	return &CA{Site: code, Key: key, Chain: append([]*identity.Certificate{cert}, ca.Chain...)}
}

// Node makes a node of the authority's site.
func (ca *CA) Node(tb testing.TB, name string) *Node {
	tb.Helper()
	return ca.NodeWithKey(tb, name, newKey(tb))
}

// NodeWithKey makes a node whose key is given.
func (ca *CA) NodeWithKey(tb testing.TB, name string, key *gmcrypto.PrivateKey) *Node {
	tb.Helper()
	cert, err := identity.IssueNode(ca.Key, ca.Chain[0], name, key.Public(), time.Now().Add(-time.Hour), certValidity)
	must(tb, err)
	return &Node{Site: ca.Site, Name: name, Key: key, chain: append([]*identity.Certificate{cert}, ca.Chain...)}
}

// SelfSigned creates an unenrolled node whose self-signed certificate claims a site and a name.
func SelfSigned(tb testing.TB, site, name string) *Node {
	tb.Helper()
	code, err := identity.ParseSite(site)
	must(tb, err)
	key := newKey(tb)
	cert, err := identity.NewEnrolmentCertificate(key, code, name, time.Now().Add(-time.Hour))
	must(tb, err)
	return &Node{Site: code, Name: name, Key: key, chain: []*identity.Certificate{cert}}
}

// Anything is a link.Config.Admit function that allows every peer to use every kind of stream and datagram.
func Anything(identity.Peer, link.Kind) error { return nil }

// Verify returns a link.Config.Verify function that accepts the given CAs and self-signed certificates.
func Verify(cas ...*CA) func([]*identity.Certificate) (identity.Peer, error) {
	roots := make([]*identity.Certificate, 0, len(cas))
	for _, ca := range cas {
		roots = append(roots, ca.Chain[len(ca.Chain)-1])
	}
	trust := identity.NewTrust(roots...).WithEnrollingPeers()
	return func(chain []*identity.Certificate) (identity.Peer, error) { return trust.Verify(chain, time.Now()) }
}

// WarmUp must be called once, in TestMain, by tests that use testing/synctest. The SM library creates a channel on
// first use, and a channel created inside one bubble cannot be used in another.
func WarmUp() error {
	_, err := gmcrypto.GenerateKey()
	return err
}

func newKey(tb testing.TB) *gmcrypto.PrivateKey {
	tb.Helper()
	key, err := gmcrypto.GenerateKey()
	must(tb, err)
	return key
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
