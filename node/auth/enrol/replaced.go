package enrol

import (
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
)

// ErrReplaced means that a signature relies on a key that its site, or a site above it, has replaced.
var ErrReplaced = fmt.Errorf("%w: its key was replaced", identity.ErrUntrusted)

// Signatures verifies the certificate chains of those who sign documents. This node's own chain holds the newest known
// certificates of its site and the sites above. A signer's chain is rejected if it has an older certificate with a
// different key for one of those sites. Such a key has been replaced, but a node that was removed from the site may
// still use it.
type Signatures struct{ *Credentials }

// Verify is like Trust.Verify, but also rejects keys that are known to have been replaced.
func (s Signatures) Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error) {
	// Present returns the currently trusted roots, without those that this site trusted before it joined its parent.
	peer, err := s.Trust.Present().Verify(chain, now)
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, c := range peer.Chain { // leaf first; set even if err reports an expired certificate
		followsSameSite := i > 0 && peer.Chain[i-1].Role() == identity.RoleSite && peer.Chain[i-1].Site() == c.Site()
		if followsSameSite {
			break // c is the site's previous root, which is in the chain only to certify the new root
		}
		// Compare c with the certificates of this node's issuers (its chain without the leaf) and its root. c has been
		// replaced if it belongs to the same site, has a different key, and is not newer.
		ownIssuers := append(slices.Clone(s.chain[1:]), s.root)
		for _, own := range ownIssuers {
			sameSite := c.Site() == own.Site() && c.Role() == identity.RoleSite
			newer := c.NotBefore().After(own.NotBefore())
			if sameSite && !c.PublicKey().Equal(own.PublicKey()) && !newer {
				return peer, fmt.Errorf("%s of %s: %w", c, beijing.Stamp(c.NotBefore()), ErrReplaced)
			}
		}
	}
	return peer, err
}
