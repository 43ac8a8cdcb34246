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

// The first two constants limit the stored records for each county and each city. A record is a site's signing key, or
// a requirement that a site's data be signed. Counties and cities are identified by prefixes of the site code. A site
// that invents sites below itself therefore uses up only the quota of its own area.
const (
	countyRecordsMax = 512
	cityRecordsMax   = 4096
	verifiedMax      = 4096 // verified chains cached in memory
)

// key is a site's public signing key whose certificate chain leads to a known root. encoded is that chain.
type key struct {
	identity.Peer
	encoded []byte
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
	peer, _ := s.cfg.Trust.Verify(parseChain(encoded), time.Now())
	if peer.Key == nil || peer.Role != identity.RoleSite {
		return nil
	}
	k = &key{Peer: peer, encoded: slices.Clone(encoded)}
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
	record, found, err := s.cfg.Store.Get(name)
	if !found {
		return nil, err
	}
	ownDER := s.cfg.Signer.Chain()
	ownCerts := parseChain(encodeChain(ownDER))
	var certsBelowOwn [][]byte
	for _, c := range parseChain(record.Data) {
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
	return s.verifyChain(record.Data), nil
}

// storeKey stores a key, unless the store already has a chain for it that still verifies.
func (s *Service) storeKey(ctx context.Context, k *key) error {
	if stored, err := s.loadKey(k.name()); stored != nil || err != nil {
		return err
	}
	return s.putWithinQuota(ctx, "key/", k.Site, k.name(),
		fmt.Sprintf("signing key of %s recorded: %s", k.Site, k.Key.Fingerprint()), k.encoded)
}

// putWithinQuota stores a record about the site origin. id must begin with prefix, followed by origin. If the records
// with that prefix have reached the limit for the origin's city or county, it drops the record and returns nil.
func (s *Service) putWithinQuota(
	ctx context.Context, prefix string, origin identity.Site, id, auditText string, data []byte,
) error {
	// The first four digits of a site code identify the city, and the first six the county.
	for digits, limit := range map[int]int{4: cityRecordsMax, 6: countyRecordsMax} {
		areaCode := fmt.Sprintf("%.*s", digits, origin)
		n, err := s.cfg.Store.Count(prefix + areaCode)
		if err != nil {
			return err
		}
		if n >= limit {
			s.cfg.Logger.Debug("no room for another signing record", "id", id)
			return nil
		}
	}
	return s.cfg.Store.Put(ctx, id, auditText, data)
}

func requirementID(kind Kind, via, origin identity.Site) string {
	return fmt.Sprintf("required/%s/%s/%s", via, origin, kind)
}

// requireSignatures records that items of this kind and origin must be signed when they arrive through the neighbouring
// site via. An item is a piece of data that sites exchange, such as the observation of a newly discovered asset. Its
// origin is the site that created it.
func (s *Service) requireSignatures(ctx context.Context, kind Kind, via, origin identity.Site) error {
	id := requirementID(kind, via, origin)
	if _, found, err := s.cfg.Store.Get(id); found || err != nil {
		return err
	}
	return s.putWithinQuota(ctx, "required/"+via.String()+"/", origin, id,
		fmt.Sprintf("%s of %s from %s must be signed from now on", kind, origin, via), nil)
}

// isSignatureRequired reports whether items of this kind and origin must be signed when they arrive through the
// neighbour via. A requirement that was recorded for one kind applies to that kind at once. It applies to the other
// kinds only after a day, because their older, unsigned items travel on other streams and may still be on their way.
func (s *Service) isSignatureRequired(kind Kind, via, origin identity.Site) (bool, error) {
	// These are all the kinds of item. Acts are actions on cases.
	for _, k := range []Kind{Observations, Acts, CaseEvents} {
		r, found, err := s.cfg.Store.Get(requirementID(k, via, origin))
		if err != nil {
			return false, err
		}
		if found && (k == kind || time.Since(r.Changed) > day) {
			return true, nil
		}
	}
	return false, nil
}

// RequireOwn requires signatures on the items that come from the parent and name this site as their origin. It does
// nothing until Config.Upgraded reports that all nodes of this site sign their items. Until then, a reinstalled site
// can still get back the unsigned items of its previous installation.
func (s *Service) RequireOwn(ctx context.Context, kind Kind, parent identity.Site) error {
	if s == nil || !s.cfg.Upgraded() {
		return nil
	}
	return s.requireSignatures(ctx, kind, parent, s.cfg.Site)
}
