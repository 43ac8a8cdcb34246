package enrol

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// maxEarlierRootsInChain is how many roots before its own a chain carries along, for those who have not heard of the newest, or hold an invitation that names an
// earlier one.
const maxEarlierRootsInChain = 2

// IsTop tells whether this is a node of the topmost site, whose certificate is the root.
func (c *Credentials) IsTop() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Member.Site == c.root.Site()
}

// Root is the root that this node's chain ends in. After a change of root it is the old one until the chain has been renewed.
func (c *Credentials) Root() *identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.root
}

// Roots are all that this node has heard of, the newest first.
func (c *Credentials) Roots() []*identity.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.roots)
}

// UpdateRoots takes over what the topmost site says of its roots, the newest first, and tells whether that was news. A line that does not lead on from the
// newest root known here is refused: whoever still has the key of an earlier one cannot draw another future.
func (c *Credentials) UpdateRoots(roots []*identity.Certificate, now time.Time) (changed bool, err error) {
	known := c.Roots()
	if slices.EqualFunc(roots, known, (*identity.Certificate).Equal) || len(roots) > 0 && slices.ContainsFunc(known[1:], roots[0].Equal) {
		return false, nil
	}
	if !slices.ContainsFunc(roots, known[0].Equal) {
		return false, fmt.Errorf("the roots told do not follow %s, the newest known here: %w", known[0].Fingerprint(), identity.ErrUntrusted)
	}
	if err := identity.CheckLine(roots); err != nil {
		return false, fmt.Errorf("the roots told are no line: %w", err)
	}
	if err := c.store.write(trustFile, identity.MarshalPEM(roots)); err != nil {
		return false, err
	}
	if err := c.Trust.Follow(roots); err != nil {
		return false, err
	}
	c.mu.Lock()
	c.roots = slices.Clone(roots)
	chain := append(slices.Clone(c.chain), c.root)
	c.mu.Unlock()
	return true, c.setChain(chain, now)
}

// SuccessorRoots draws the line that begins with the successor of the present root, whose key is next.
func (c *Credentials) SuccessorRoots(next *gmcrypto.PublicKey, now time.Time) ([]*identity.Certificate, error) {
	key, chain := c.authority()
	root, err := identity.Succeed(key, chain[0], next, now.Add(-backdating), RootValidity)
	if err != nil {
		return nil, err
	}
	line := append([]*identity.Certificate{root}, c.Roots()...)
	return line[:min(len(line), identity.LineMax)], nil
}

// setChain makes a chain of this node the present one. Where it ends is up to the roots believed: after a change of root the same certificates may lead
// to an earlier or a later one.
func (c *Credentials) setChain(chain []*identity.Certificate, now time.Time) error {
	peer, err := c.Trust.Verify(chain, now)
	if len(peer.Chain) < 2 { // filled also when only the time is wrong
		return fmt.Errorf("the certificates of this node: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.chain, c.root = peer.Chain[:len(peer.Chain)-1], peer.Chain[len(peer.Chain)-1]
	return nil
}

// withRoots is a chain that ends in the present root, with those before it. The caller holds mu.
func (c *Credentials) withRoots(chain []*identity.Certificate) []*identity.Certificate {
	chain = append(slices.Clone(chain), c.root)
	if i := slices.IndexFunc(c.roots, c.root.Equal); i >= 0 {
		before := c.roots[i+1:]
		chain = append(chain, before[:min(len(before), maxEarlierRootsInChain)]...)
	}
	return chain
}
