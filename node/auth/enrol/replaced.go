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

// Signatures verifies the signers of documents. The site's own chain holds the newest known certificates of the sites
// above. An older certificate with a different key is rejected, because a removed node may still use that key.
type Signatures struct{ *Credentials }

// Verify is like Trust.Verify, but also rejects keys that are known to have been replaced.
func (s Signatures) Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error) {
	// Present leaves out the roots that this site trusted before it joined its parent.
	peer, err := s.Trust.Present().Verify(chain, now)
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, c := range peer.Chain { // the chain is set even if it has expired
		followsSameSite := i > 0 && peer.Chain[i-1].Role() == identity.RoleSite && peer.Chain[i-1].Site() == c.Site()
		if followsSameSite {
			break // an earlier root, which only certifies its successor
		}
		// Compare with this node's own issuers and its root. A certificate of the same site that has a different key
		// and is not newer has been replaced.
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
