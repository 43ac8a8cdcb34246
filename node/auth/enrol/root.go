package enrol

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// maxEarlierRootsInChain is how many earlier root certificates a certificate chain carries after its own root. They are
// for peers that do not know the newest root yet, or whose invite names an earlier root.
const maxEarlierRootsInChain = 2

// IsTop reports whether this node belongs to the top site, whose certificate is the root.
func (c *Credentials) IsTop() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Member.Site == c.root.Site()
}

// Root returns the root that this node's chain ends in. After a change of root, it returns the old one until the chain
// has been renewed.
func (c *Credentials) Root() *identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.root
}

// Roots returns all roots that this node knows, newest first.
func (c *Credentials) Roots() []*identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.roots)
}

// UpdateRoots adopts the top site's list of roots, newest first, and reports whether anything changed. It rejects a
// list that does not continue from the newest root known here, so the holder of an earlier root's key cannot fork the
// succession.
func (c *Credentials) UpdateRoots(roots []*identity.Certificate, now time.Time) (changed bool, err error) {
	known := c.Roots()
	// Ignore a list that is the same as the known one, or older.
	same := slices.EqualFunc(roots, known, (*identity.Certificate).Equal)
	older := len(roots) > 0 && slices.ContainsFunc(known[1:], roots[0].Equal)
	if same || older {
		return false, nil
	}
	if !slices.ContainsFunc(roots, known[0].Equal) {
		return false, fmt.Errorf("the roots received do not follow %s, the newest known here: %w",
			known[0].Fingerprint(),
			identity.ErrUntrusted)
	}
	// Each root must be signed by the next one in the list.
	if err := identity.CheckSuccession(roots); err != nil {
		return false, fmt.Errorf("the roots received do not form a chain: %w", err)
	}
	if err := c.store.write(trustFile, identity.MarshalPEM(roots)); err != nil {
		return false, err
	}
	// Trust the newest root, and each older one for a limited time after it was replaced.
	if err := c.Trust.Follow(roots); err != nil {
		return false, err
	}
	c.mu.Lock()
	c.roots = slices.Clone(roots)
	chain := append(slices.Clone(c.chain), c.root)
	c.mu.Unlock()
	return true, c.setChain(chain, now)
}

// SuccessorRoots issues the successor of the current root, for the key next, and returns the list of roots that begins
// with it.
func (c *Credentials) SuccessorRoots(next *gmcrypto.PublicKey, now time.Time) ([]*identity.Certificate, error) {
	// authority returns the site's CA key and its chain. At the top site, that chain begins with the current root.
	key, chain := c.authority()
	root, err := identity.Succeed(key, chain[0], next, now.Add(-backdating), RootValidity)
	if err != nil {
		return nil, err
	}
	roots := append([]*identity.Certificate{root}, c.Roots()...)
	return roots[:min(len(roots), identity.MaxRoots)], nil
}

// setChain makes chain this node's current certificate chain. It stores the chain as verification builds it from the
// trusted roots, because after a change of root the same certificates may lead to an earlier or a later root.
func (c *Credentials) setChain(chain []*identity.Certificate, now time.Time) error {
	peer, err := c.Trust.Verify(chain, now)
	if len(peer.Chain) < 2 { // err is ignored if a chain was built, as it is when only the validity period is violated
		return fmt.Errorf("the certificates of this node: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.chain = peer.Chain[:len(peer.Chain)-1]
	c.root = peer.Chain[len(peer.Chain)-1]
	return nil
}

// withRoots returns chain followed by the current root and the roots before it. The caller holds mu.
func (c *Credentials) withRoots(chain []*identity.Certificate) []*identity.Certificate {
	chain = append(slices.Clone(chain), c.root)
	if i := slices.IndexFunc(c.roots, c.root.Equal); i >= 0 {
		earlier := c.roots[i+1:]
		chain = append(chain, earlier[:min(len(earlier), maxEarlierRootsInChain)]...)
	}
	return chain
}
