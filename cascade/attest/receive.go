package attest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// standbyWait limits how long unsigned items wait if they arrive through a backup parent while their origin, the site
// that made them, is still reported online at its usual parent. After that time they are refused.
const standbyWait = 15 * time.Second

var (
	errAltered = errors.New("its signature does not match: it was changed on the way")
	errStandby = errors.New("it is unsigned, and comes from a backup parent that is not in use")
)

// pageVerifier holds the state of one call of Receive. A page is one batch of items from a neighbouring site, via. An
// item is a piece of replicated data that its origin may have signed.
type pageVerifier struct {
	*Service
	kind             Kind
	via              identity.Site
	keys             map[string]*key         // signing keys by name; nil for a key that is unknown
	checked          map[string]error        // results of signature checks, by key, message and signature
	unsignedRefusals map[identity.Site]error // by origin: why its unsigned items are refused; nil if they are accepted
	// waited is the total time that this page has waited, up to standbyWait.
	waited time.Duration
}

// Receive verifies a page of items sent by the neighbouring site via. chains holds the certificate chains of the
// signing keys. An item's proof is its origin's signature over a Merkle root, with the path from the item to that root.
//
// Receive sets Refused on the items that it refuses. On the other items, it sets Proof to the proof to store, if any.
// After an error the results are invalid, and the page must be sent again. A nil Service accepts all items, and drops
// their proofs.
func (s *Service) Receive(ctx context.Context, kind Kind, via identity.Site, chains [][]byte, items []Item) error {
	if s == nil {
		for i := range items {
			items[i].Proof = nil
		}
		return nil
	}
	if len(items) == 0 {
		return nil
	}
	verifier := &pageVerifier{
		Service:          s,
		kind:             kind,
		via:              via,
		keys:             map[string]*key{},
		checked:          map[string]error{},
		unsignedRefusals: map[identity.Site]error{},
	}
	for _, encoded := range chains {
		if k := s.verifyChain(encoded); k != nil {
			verifier.keys[k.name()] = k
		}
	}
	usedKeys := map[*key]bool{}
	mustSign := map[identity.Site]bool{}
	// A site is upgraded if all its nodes run a release that signs items and forwards proofs.
	thisSiteUpgraded := s.cfg.Upgraded()
	for i := range items {
		item := &items[i]
		itemProof, k, err := verifier.check(item)
		isUnsigned := err == nil && k == nil && !item.Refused
		if isUnsigned {
			err = verifier.checkUnsigned(ctx, item)
		}
		if err != nil {
			return err
		}
		item.Proof = nil
		if k != nil {
			// The proof is valid, so keep it for the next site. Its flagAllNodesUpgraded shows that every node on its
			// way forwards proofs, so the flag is cleared unless this site is upgraded too.
			item.Proof = itemProof.encodeForwarded(thisSiteUpgraded)
			usedKeys[k] = true
			// If the flag arrived set, no node between the origin and this site drops proofs, so later items of this
			// origin must be signed too. The exception is a neighbour's own items, which need no proof.
			if itemProof.flags&flagAllNodesUpgraded != 0 && item.Origin != via {
				mustSign[item.Origin] = true
			}
		}
	}
	var err error
	for k := range usedKeys {
		err = errors.Join(err, s.storeKey(ctx, k))
	}
	for origin := range mustSign {
		err = errors.Join(err, s.requireSignatures(ctx, kind, via, origin))
	}
	return err
}

// check verifies an item's proof. It has three outcomes besides an error. If the proof is valid, check returns it with
// the key that signed it. If the item has no proof or names an unknown key, the key is nil, and the item counts as
// unsigned. If the proof is invalid, the key is nil too, and check sets the item's Refused.
func (v *pageVerifier) check(item *Item) (p proof, k *key, err error) {
	if len(item.Proof) == 0 {
		return p, nil, nil
	}
	p, proofErr := parseProof(item.Proof)
	if proofErr != nil {
		v.refuse(v.kind, v.via, item, proofErr)
		return p, nil, nil
	}
	name := keyName(item.Origin, p.key)
	k, cached := v.keys[name]
	if !cached {
		k, err = v.loadKey(name)
		v.keys[name] = k
	}
	if k == nil {
		return p, nil, err
	}
	// The items of a batch share one signature, so each result is cached.
	msg := signedMessage(v.kind, item.Origin, p.root(item.Digest))
	cacheKey := name + string(msg) + string(p.signature)
	proofErr, cached = v.checked[cacheKey]
	if !cached {
		if k.Key.Verify(signatureLabel, msg, p.signature) != nil {
			proofErr = errAltered
		}
		v.checked[cacheKey] = proofErr
	}
	if proofErr != nil {
		v.refuse(v.kind, v.via, item, proofErr)
		return p, nil, nil
	}
	return p, k, nil
}

// checkUnsigned accepts or refuses an unsigned item, deciding once per origin and page. The neighbour's own items are
// always accepted. Other items are refused in two cases:
//
//   - Their origin is known to sign, and AcceptUnsigned lists neither the origin nor the neighbour.
//   - The neighbour is only the origin's backup parent, and the origin stays online at its usual parent for standbyWait.
func (v *pageVerifier) checkUnsigned(ctx context.Context, item *Item) error {
	refusal, decided := v.unsignedRefusals[item.Origin]
	unsignedAllowed := slices.Contains(v.cfg.AcceptUnsigned, item.Origin.String()) ||
		slices.Contains(v.cfg.AcceptUnsigned, v.via.String())
	if !decided && item.Origin != v.via {
		required, err := v.isSignatureRequired(v.kind, v.via, item.Origin)
		if err != nil {
			return err
		}
		if required && !unsignedAllowed {
			refusal = fmt.Errorf("it is unsigned, though that site signs; if %s or %s has gone back to an earlier "+
				"release, list it in accept_unsigned and restart",
				item.Origin, v.via)
		}
		// Standby reports whether the neighbour is only a backup parent of an origin that is online at its usual
		// parent. The origin may just have failed over, so poll until that is no longer reported.
		for refusal == nil && v.cfg.Standby(v.via, item.Origin) {
			v.waited += time.Second
			if v.waited > standbyWait {
				refusal = errStandby
			} else if !task.Sleep(ctx, time.Second) {
				return ctx.Err()
			}
		}
		v.unsignedRefusals[item.Origin] = refusal
	}
	if refusal != nil {
		v.refuse(v.kind, v.via, item, refusal)
	} else {
		v.acceptUnsigned(item.Origin) // only counts the item and records the time
	}
	return nil
}
