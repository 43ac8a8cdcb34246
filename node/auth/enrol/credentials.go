package enrol

import (
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"sync"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Lifetimes. A certificate starts a day in the past so that a peer whose clock is a few hours behind still believes it.
const (
	RootValidity = 30 * 365 * 24 * time.Hour
	SiteValidity = 10 * 365 * 24 * time.Hour
	NodeValidity = 90 * 24 * time.Hour
	backdating   = 24 * time.Hour
)

// ErrNotEnrolled means the data directory holds no complete node.
var ErrNotEnrolled = errors.New("data directory holds no enrolled node")

// Credentials are the keys and certificates of an enrolled node.
type Credentials struct {
	Member  Member
	NodeKey *gmcrypto.PrivateKey
	Sealer  *gmcrypto.Sealer
	Trust   *identity.Trust

	Recovery *gmcrypto.PublicKey // opens backups with its other half; nil: the site has none

	store store

	mu       sync.Mutex // guards what follows: it changes when a node leaves the site, or another root takes the place of the present one
	dataKeys [][]byte   // the ring, the oldest first
	siteKey  *gmcrypto.PrivateKey
	chain    []*identity.Certificate // node, site … down to, without, the root
	root     *identity.Certificate
	roots    []*identity.Certificate // of roots, the newest first
}

// Load reads the credentials of an enrolled node. The error is ErrNotEnrolled when enrolment has not been completed, gmcrypto.ErrPassphrase when
// the passphrase does not open the key.
func Load(dir string, passphrase []byte) (*Credentials, error) {
	s := store{dir}
	if !s.has(nodeCrtFile) {
		return nil, fmt.Errorf("%w: %s (run: fengsui node init)", ErrNotEnrolled, dir)
	}
	if err := s.finishSwitch(); err != nil {
		return nil, err
	}
	m, err := s.member()
	if err != nil {
		return nil, err
	}
	key, err := gmcrypto.LoadKey(s.path(nodeKeyFile), passphrase)
	if err != nil {
		return nil, err
	}
	for _, name := range []string{dataKeyFile, siteKeyFile} { // never made anew under a complete node
		if !s.has(name) {
			return nil, fmt.Errorf("read %s: %w", s.path(name), fs.ErrNotExist)
		}
	}
	c := &Credentials{Member: m, NodeKey: key, store: s}
	if c.dataKeys, err = s.dataKeys(key); err != nil {
		return nil, err
	}
	if c.Sealer, err = gmcrypto.NewSealer(c.dataKeys...); err != nil {
		return nil, err
	}
	keys, err := s.siteKeys(m.Site, c.Sealer)
	if err != nil {
		return nil, err
	}
	if c.roots, err = s.certificates(trustFile); err != nil {
		return nil, err
	}
	c.Trust = identity.NewTrust()
	if err := c.Trust.Follow(c.roots); err != nil {
		return nil, fmt.Errorf("read %s: %w", s.path(trustFile), err)
	}
	chain, err := s.certificates(nodeCrtFile)
	if err != nil {
		return nil, err
	}
	if err := c.setChain(chain, time.Now()); err != nil {
		return nil, fmt.Errorf("%s does not belong to %s: %w", s.path(nodeCrtFile), trustFile, err)
	}
	if c.Recovery, err = s.recoveryKey(); err != nil {
		return nil, err
	}
	return c, c.checkConsistency(keys)
}

// checkConsistency compares the parts with each other: files of two directories mixed up are told here, not by a refused handshake. Of the site's keys on disk
// it takes the one the certificate is for: a change of keys may have been cut short.
func (c *Credentials) checkConsistency(keys []*gmcrypto.PrivateKey) error {
	leaf, site := c.chain[0], c.SiteCertificate()
	for _, k := range keys {
		if site.PublicKey().Equal(k.Public()) {
			c.siteKey = k
		}
	}
	switch {
	case leaf.Role() != identity.RoleNode || leaf.Site() != c.Member.Site || leaf.Node() != c.Member.Node:
		return fmt.Errorf("%s is of %s, %s says %s/%s", c.store.path(nodeCrtFile), leaf, memberFile, c.Member.Site, c.Member.Node)
	case !leaf.PublicKey().Equal(c.NodeKey.Public()):
		return fmt.Errorf("%s does not belong to %s", c.store.path(nodeCrtFile), nodeKeyFile)
	case site.Site() != c.Member.Site || c.siteKey == nil:
		return fmt.Errorf("%s does not belong to the certificate of site %s", c.store.path(siteKeyFile), site.Site())
	}
	return nil
}

// Starts is how often this node has started, by its own disk. An old copy of the disk shows an older count than the site knows.
func (c *Credentials) Starts() (uint64, error) { return c.store.starts() }

// CountStart adds one to it.
func (c *Credentials) CountStart() (uint64, error) {
	n, err := c.store.starts()
	if err != nil {
		return 0, err
	}
	return n + 1, c.store.write(startsFile, strconv.AppendUint(nil, n+1, 10))
}

// authority is the site's key, and its certificate and those above it, as shown to others: the root, and those before it, last.
func (c *Credentials) authority() (*gmcrypto.PrivateKey, []*identity.Certificate) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.siteKey, c.withRoots(c.chain[1:])
}

// SiteKey is the key of the site's authority.
func (c *Credentials) SiteKey() *gmcrypto.PrivateKey { key, _ := c.authority(); return key }

// SiteChain is the site's certificate and those above it, as shown to others: the root, and those before it, last.
func (c *Credentials) SiteChain() []*identity.Certificate { _, chain := c.authority(); return chain }

// SiteCertificate is the certificate of the site's own authority.
func (c *Credentials) SiteCertificate() *identity.Certificate { return c.SiteChain()[0] }

// Chain is the node's present chain as shown to others, leaf first; the root, and those before it, last.
func (c *Credentials) Chain() []*identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.withRoots(c.chain)
}

// Certificate is the node's present certificate.
func (c *Credentials) Certificate() *identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.chain[0]
}

// RenewAt is when the node's certificate should be issued anew: at two thirds of its life.
func (c *Credentials) RenewAt() time.Time {
	crt := c.Certificate()
	return crt.NotBefore().Add(crt.NotAfter().Sub(crt.NotBefore()) * 2 / 3)
}

// RenewalDue tells whether the node's certificate should be issued anew: it is at two thirds of its life, or was issued by a clock that stood ahead and
// has been set back since.
func (c *Credentials) RenewalDue(now time.Time) bool {
	return !now.Before(c.RenewAt()) || now.Before(c.Certificate().NotBefore())
}

// Renew issues the node's certificate anew with the site's key. It needs nobody else, so it also works on a site that is cut off, and on a
// node whose certificate has lapsed. The error is identity.ErrExpired when the site's own has: then only the site above can help.
func (c *Credentials) Renew(now time.Time) error {
	key, above := c.authority()
	return c.certify(key, above, now)
}

// certify issues the node's certificate with an authority and uses it from now on.
func (c *Credentials) certify(key *gmcrypto.PrivateKey, above []*identity.Certificate, now time.Time) error {
	chain, err := issueNode(key, above, c.Member.Node, c.NodeKey.Public(), now)
	if err != nil {
		return err
	}
	peer, err := c.Trust.Verify(chain, now)
	if err != nil { // never replaced by one that nobody would accept
		return fmt.Errorf("the new certificate would not be accepted now: %w", err)
	}
	root := len(peer.Chain) - 1 // it is in a file of its own
	if err := c.store.write(nodeCrtFile, identity.MarshalPEM(peer.Chain[:root])); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.chain, c.root, c.siteKey = peer.Chain[:root], peer.Chain[root], key
	return nil
}

// issueNode certifies a node's key. above are the certificates of the site's authority, root last.
func issueNode(key *gmcrypto.PrivateKey, above []*identity.Certificate, node string, pub *gmcrypto.PublicKey, now time.Time) ([]*identity.Certificate, error) {
	crt, err := identity.IssueNode(key, above[0], node, pub, now.Add(-backdating), NodeValidity+backdating)
	if err != nil {
		return nil, fmt.Errorf("issue the certificate of node %s: %w", node, err)
	}
	return append([]*identity.Certificate{crt}, above...), nil
}
