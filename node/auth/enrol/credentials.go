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

// Validity periods. A certificate starts one day in the past, so that a peer whose clock is a few hours behind still
// accepts it.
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

	Recovery *gmcrypto.PublicKey // public half of the key that decrypts backups; nil if the site has none

	store store

	// mu guards the fields below. The site's keys are rotated when a node leaves it, and the root can be replaced.
	mu       sync.Mutex
	dataKeys [][]byte // the keys with which Sealer encrypts stored data, oldest first
	siteKey  *gmcrypto.PrivateKey
	chain    []*identity.Certificate // the node's certificate and its issuers, without the root
	root     *identity.Certificate   // the root that chain leads to
	roots    []*identity.Certificate // all known roots, newest first
}

// Load reads the credentials of an enrolled node. It returns ErrNotEnrolled if enrolment is incomplete, and
// gmcrypto.ErrPassphrase if the passphrase does not decrypt the key.
func Load(dir string, passphrase []byte) (*Credentials, error) {
	s := store{dir}
	if !s.has(nodeCrtFile) {
		return nil, fmt.Errorf("%w: %s (run: fengsui node init)", ErrNotEnrolled, dir)
	}
	// Complete an interrupted change of credentials, left over from joining a parent.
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
	for _, name := range []string{dataKeyFile, siteKeyFile} { // never regenerated for an enrolled node
		if !s.has(name) {
			return nil, fmt.Errorf("read %s: %w", s.path(name), fs.ErrNotExist)
		}
	}
	c := &Credentials{Member: m, NodeKey: key, store: s}
	c.dataKeys, err = s.dataKeys(key)
	if err != nil {
		return nil, err
	}
	c.Sealer, err = gmcrypto.NewSealer(c.dataKeys...)
	if err != nil {
		return nil, err
	}
	keys, err := s.siteKeys(m.Site, c.Sealer)
	if err != nil {
		return nil, err
	}
	c.roots, err = s.certificates(trustFile)
	if err != nil {
		return nil, err
	}
	c.Trust = identity.NewTrust()
	// Trust the newest root, and each older one for a limited time after it was replaced.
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
	c.Recovery, err = s.recoveryKey()
	if err != nil {
		return nil, err
	}
	return c, c.checkConsistency(keys)
}

// checkConsistency checks that the files belong together, so that a mix of two directories is reported here and not by
// a refused handshake. Of the site keys on disk it selects the one that the certificate is for, because a key change
// may have been interrupted.
func (c *Credentials) checkConsistency(keys []*gmcrypto.PrivateKey) error {
	leaf, site := c.chain[0], c.SiteCertificate()
	for _, k := range keys {
		if site.PublicKey().Equal(k.Public()) {
			c.siteKey = k
		}
	}
	switch {
	case leaf.Role() != identity.RoleNode || leaf.Site() != c.Member.Site || leaf.Node() != c.Member.Node:
		return fmt.Errorf("%s belongs to %s, but %s says %s/%s", c.store.path(nodeCrtFile), leaf, memberFile,
			c.Member.Site,
			c.Member.Node)
	case !leaf.PublicKey().Equal(c.NodeKey.Public()):
		return fmt.Errorf("%s does not belong to %s", c.store.path(nodeCrtFile), nodeKeyFile)
	case site.Site() != c.Member.Site || c.siteKey == nil:
		return fmt.Errorf("%s does not belong to the certificate of site %s", c.store.path(siteKeyFile), site.Site())
	}
	return nil
}

// Starts returns how often the node has started, according to its own disk. The site records this count too, so a lower
// count here reveals that the node runs from an old copy of its disk.
func (c *Credentials) Starts() (uint64, error) { return c.store.startCount() }

// CountStart increments the start count and returns the new value.
func (c *Credentials) CountStart() (uint64, error) {
	n, err := c.store.startCount()
	if err != nil {
		return 0, err
	}
	return n + 1, c.store.write(startsFile, strconv.AppendUint(nil, n+1, 10))
}

// authority returns the site's CA key and its chain as presented to peers, which ends with the root and earlier roots.
func (c *Credentials) authority() (*gmcrypto.PrivateKey, []*identity.Certificate) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.siteKey, c.withRoots(c.chain[1:])
}

// SiteKey returns the site's CA key.
func (c *Credentials) SiteKey() *gmcrypto.PrivateKey { key, _ := c.authority(); return key }

// SiteChain returns the site's chain as presented to peers, which ends with the root and earlier roots.
func (c *Credentials) SiteChain() []*identity.Certificate { _, chain := c.authority(); return chain }

// SiteCertificate returns the site's CA certificate.
func (c *Credentials) SiteCertificate() *identity.Certificate { return c.SiteChain()[0] }

// Chain returns the node's current chain as presented to peers: the leaf first, and the root and earlier roots last.
func (c *Credentials) Chain() []*identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.withRoots(c.chain)
}

// Certificate returns the node's current certificate.
func (c *Credentials) Certificate() *identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.chain[0]
}

// RenewAt returns when the node's certificate should be renewed: after two thirds of its validity period.
func (c *Credentials) RenewAt() time.Time {
	crt := c.Certificate()
	return crt.NotBefore().Add(crt.NotAfter().Sub(crt.NotBefore()) * 2 / 3)
}

// RenewalDue reports whether the node's certificate should be renewed: RenewAt has passed, or the certificate was
// issued by a clock that was ahead and has since been set back.
func (c *Credentials) RenewalDue(now time.Time) bool {
	return !now.Before(c.RenewAt()) || now.Before(c.Certificate().NotBefore())
}

// Renew reissues the node's certificate with the site's key. It needs no other node, so it also works at a site that is
// cut off and on a node whose certificate has expired. It returns identity.ErrExpired if the site's own certificate has
// expired, which only the parent can renew.
func (c *Credentials) Renew(now time.Time) error {
	key, siteChain := c.authority()
	return c.certify(key, siteChain, now)
}

// certify issues the node's certificate with the given CA key and chain, stores it and starts using it.
func (c *Credentials) certify(key *gmcrypto.PrivateKey, siteChain []*identity.Certificate, now time.Time) error {
	chain, err := issueNode(key, siteChain, c.Member.Node, c.NodeKey.Public(), now)
	if err != nil {
		return err
	}
	peer, err := c.Trust.Verify(chain, now)
	if err != nil { // never switch to a certificate that peers would reject
		return fmt.Errorf("the new certificate would not be accepted now: %w", err)
	}
	rootIndex := len(peer.Chain) - 1 // the root is stored in a separate file
	if err := c.store.write(nodeCrtFile, identity.MarshalPEM(peer.Chain[:rootIndex])); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.chain = peer.Chain[:rootIndex]
	c.root = peer.Chain[rootIndex]
	c.siteKey = key
	return nil
}

// issueNode certifies a node's key with the site's CA key. siteChain is the site's CA chain, root last. The result is
// the new certificate followed by siteChain.
func issueNode(
	key *gmcrypto.PrivateKey,
	siteChain []*identity.Certificate,
	node string,
	pub *gmcrypto.PublicKey,
	now time.Time,
) ([]*identity.Certificate, error) {
	crt, err := identity.IssueNode(key, siteChain[0], node, pub, now.Add(-backdating), NodeValidity+backdating)
	if err != nil {
		return nil, fmt.Errorf("issue the certificate of node %s: %w", node, err)
	}
	return append([]*identity.Certificate{crt}, siteChain...), nil
}
