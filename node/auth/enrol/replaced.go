package enrol

import (
	"fmt"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
)

// ErrReplaced means that a signature goes by a key that its site, or one above it, has replaced.
var ErrReplaced = fmt.Errorf("%w: its key was replaced", identity.ErrUntrusted)

// Signatures verifies by whom documents are signed. What the site's own chain shows of those above is the newest that is known of them: an older
// certificate with another key is one that somebody who left may still use.
type Signatures struct{ *Credentials }

// Verify is Trust.Verify, and besides refuses keys that are known to have been replaced.
func (s Signatures) Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error) {
	peer, err := s.Trust.Present().Verify(chain, now)
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, c := range peer.Chain { // also there when its time is over
		if i > 0 && peer.Chain[i-1].Role() == identity.RoleSite && peer.Chain[i-1].Site() == c.Site() {
			break // an earlier root, by which one believes in the one below it
		}
		for _, own := range append(s.chain[1:len(s.chain):len(s.chain)], s.root) {
			if c.Site() == own.Site() && c.Role() == identity.RoleSite && !c.PublicKey().Equal(own.PublicKey()) && !c.NotBefore().After(own.NotBefore()) {
				return peer, fmt.Errorf("%s of %s: %w", c, beijing.Stamp(c.NotBefore()), ErrReplaced)
			}
		}
	}
	return peer, err
}
