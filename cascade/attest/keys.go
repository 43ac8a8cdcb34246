package attest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// The first two constants limit the stored keys for each county and each city, which are identified by prefixes of the
// site code. A site that invents sites below itself therefore uses up only the quota of its own area.
const (
	countyKeysMax = 512
	cityKeysMax   = 4096
	verifiedMax   = 4096 // verified chains cached in memory
)

// key is a site's public signing key whose certificate chain leads to a known root. encoded is that chain.
type key struct {
	identity.Peer
	encoded []byte
	// isFormer means that the chain leads to a root which a site had before it joined this tree.
	isFormer bool
}

func keyName(origin identity.Site, id keyID) string { return fmt.Sprintf("key/%s/%x", origin, id[:]) }

func (k *key) name() string { return keyName(k.Site, idOf(k.Key)) }

// verifyChain returns the key of an encoded certificate chain. It returns nil if the chain is not a site's or leads to
// no known root.
func (s *Service) verifyChain(encoded []byte) *key {
	if len(encoded) == 0 || len(encoded) > wire.ProofChainBytesMax {
		return nil
	}
	sum := gmcrypto.SM3(encoded)
	s.mu.Lock()
	k := s.verified[sum]
	s.mu.Unlock()
	if k != nil {
		return k
	}
	// The error is ignored, because signatures must stay valid after a certificate has expired. Verify fills in peer if
	// the chain is valid or only its dates are wrong.
	chain := parseChain(encoded)
	peer, _ := s.cfg.Trust.Present().Verify(chain, time.Now())
	isFormer := peer.Key == nil && len(chain) > 0
	if isFormer {
		// A former root counts only for the time before the join, so ask for the time at which the chain was made.
		newest := slices.MaxFunc(chain, func(a, b *identity.Certificate) int { return a.NotBefore().Compare(b.NotBefore()) })
		peer, _ = s.cfg.Trust.Verify(chain, newest.NotBefore())
	}
	if peer.Key == nil || peer.Role != identity.RoleSite {
		return nil
	}
	k = &key{Peer: peer, encoded: slices.Clone(encoded), isFormer: isFormer}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.verified) >= verifiedMax {
		clear(s.verified)
	}
	s.verified[sum] = k
	return k
}

// loadKey returns a key from the store, or nil if there is none whose chain verifies.
//
// The stored chain may be out of date, because this site may have joined a parent since it was stored. So if a
// certificate in the stored chain has the same site and key as one in this site's own chain, loadKey first tries a
// chain that continues from there with this site's current certificates.
func (s *Service) loadKey(name string) (*key, error) {
	stored, found, err := s.cfg.Store.Get(name)
	if !found {
		return nil, err
	}
	ownDER := s.cfg.Signer.Chain()
	ownCerts := parseChain(encodeChain(ownDER))
	var certsBelowOwn [][]byte
	for _, c := range parseChain(stored) {
		i := slices.IndexFunc(ownCerts, func(certificate *identity.Certificate) bool {
			return certificate.Site() == c.Site() && certificate.PublicKey().Equal(c.PublicKey())
		})
		if i >= 0 {
			updatedChain := append(certsBelowOwn, ownDER[i:]...)
			if k := s.verifyChain(encodeChain(updatedChain)); k != nil {
				return k, nil
			}
			break
		}
		certsBelowOwn = append(certsBelowOwn, c.Raw())
	}
	return s.verifyChain(stored), nil
}

// findReplacement returns when this site first saw a successor of a key, or the zero time. A successor was both
// certified and seen later, so that a parent's wrong clock cannot end the key that is in use.
func (s *Service) findReplacement(k *key) (replaced time.Time, _ error) {
	firstSeen, err := s.cfg.Store.List(fmt.Sprintf("key/%s/", k.Site))
	ownSeen, isStored := firstSeen[k.name()]
	if !isStored {
		return time.Time{}, err
	}
	for name, seen := range firstSeen {
		if !seen.After(ownSeen) || !replaced.IsZero() && seen.After(replaced) {
			continue
		}
		other, err := s.loadKey(name)
		if err != nil {
			return time.Time{}, err
		}
		if other != nil && other.Chain[0].NotBefore().After(k.Chain[0].NotBefore()) {
			replaced = seen
		}
	}
	return replaced, nil
}

// storeKey stores a key, unless the store already has as good a chain for it. If the keys of its site's city or county
// have reached their limit, it drops the key and returns nil.
func (s *Service) storeKey(ctx context.Context, k *key) error {
	stored, err := s.loadKey(k.name())
	if err != nil || stored != nil && (!stored.isFormer || k.isFormer) {
		return err
	}
	// The first four digits of a site code identify the city, and the first six the county.
	for digits, limit := range map[int]int{4: cityKeysMax, 6: countyKeysMax} {
		inArea, err := s.cfg.Store.List(fmt.Sprintf("key/%.*s", digits, k.Site))
		if err != nil {
			return err
		}
		if len(inArea) >= limit {
			s.cfg.Logger.Debug("no room for another signing key", "id", k.name())
			return nil
		}
	}
	auditText := fmt.Sprintf("signing key of %s recorded: %s", k.Site, k.Key.Fingerprint())
	return s.cfg.Store.Put(ctx, k.name(), auditText, k.encoded)
}
