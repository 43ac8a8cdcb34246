package attest

import (
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

const (
	rootWait         = 15 * time.Second
	rootPollInterval = time.Second
	// maxClockLead is how far an origin's clock may have been ahead when it signed its last items with an old key.
	maxClockLead = time.Hour
)

var (
	errAltered    = errors.New("its signature does not match: it was changed on the way")
	errUnsigned   = errors.New("it is unsigned")
	errUnknownKey = errors.New("it is signed with a key that this tree has not certified")
	errReplaced   = errors.New("it is dated after its key was replaced")
)

// pageVerifier holds the state of one call of Receive. A page is one batch of items from a neighbouring site, via.
type pageVerifier struct {
	*Service
	kind     Kind
	via      identity.Site
	keys     map[string]*key    // signing keys by name; nil for a key that is unknown
	usedKeys map[*key]bool      // the keys that have signed an accepted item
	checked  map[string]error   // results of signature checks, by key, message and signature
	replaced map[*key]time.Time // results of findReplacement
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
		Service:  s,
		kind:     kind,
		via:      via,
		keys:     map[string]*key{},
		usedKeys: map[*key]bool{},
		checked:  map[string]error{},
		replaced: map[*key]time.Time{},
	}
	if err := verifier.addKeys(ctx, chains); err != nil {
		return err
	}
	for i := range items {
		if err := verifier.verifyItem(&items[i]); err != nil {
			return err
		}
	}
	var err error
	for k := range verifier.usedKeys {
		err = errors.Join(err, s.storeKey(ctx, k))
	}
	return err
}

// addKeys verifies the chains of a page. The former roots of a site that has just joined the tree travel on another
// stream, and a refused item is not sent again, so it waits for an unknown root until rootWait has passed.
func (v *pageVerifier) addKeys(ctx context.Context, chains [][]byte) error {
	unknown := slices.Clone(chains)
	for waited := time.Duration(0); ; waited += rootPollInterval {
		unknown = slices.DeleteFunc(unknown, func(encoded []byte) bool {
			k := v.verifyChain(encoded)
			if k != nil {
				v.keys[k.name()] = k
			}
			return k != nil || parseChain(encoded) == nil
		})
		if len(unknown) == 0 || waited >= rootWait {
			return nil
		}
		if !task.Sleep(ctx, rootPollInterval) {
			return ctx.Err()
		}
	}
}

// verifyItem refuses an item, or leaves it with the proof to store. It returns an error only if the store fails.
func (v *pageVerifier) verifyItem(item *Item) error {
	encoded := item.Proof
	item.Proof = nil
	if len(encoded) == 0 {
		v.unsigned.Add(1)
		v.refuse(v.kind, v.via, item, errUnsigned)
		return nil
	}
	p, refusal := parseProof(encoded)
	if refusal == nil {
		k, err := v.findKey(keyName(item.Origin, p.key))
		switch {
		case err != nil:
			return err
		case k == nil && item.Origin == v.via:
			return nil
		case k == nil:
			refusal = errUnknownKey
		default:
			isLate, err := v.isAfterReplacement(k, item)
			if err != nil {
				return err
			}
			refusal = errReplaced
			if !isLate {
				refusal = v.verifySignature(k, p, item)
			}
		}
	}
	if refusal != nil {
		v.refuse(v.kind, v.via, item, refusal)
		return nil
	}
	item.Proof = p.bytes()
	return nil
}

// isAfterReplacement reports whether an item was made when its origin no longer used the key. That cannot hold for the
// neighbour's own items, because the link has authenticated it.
func (v *pageVerifier) isAfterReplacement(k *key, item *Item) (_ bool, err error) {
	if item.Origin == v.via {
		return false, nil
	}
	replaced, isCached := v.replaced[k]
	if !isCached {
		replaced, err = v.findReplacement(k)
		v.replaced[k] = replaced
	}
	return !replaced.IsZero() && item.Dated.After(replaced.Add(maxClockLead)), err
}

// findKey returns the key that came with the page or is stored, or nil.
func (v *pageVerifier) findKey(name string) (*key, error) {
	if k, isCached := v.keys[name]; isCached {
		return k, nil
	}
	k, err := v.loadKey(name)
	v.keys[name] = k
	return k, err
}

// verifySignature caches each result, because the items of a batch share one signature.
func (v *pageVerifier) verifySignature(k *key, p proof, item *Item) error {
	msg := signedMessage(v.kind, item.Origin, p.root(item.Digest))
	cacheKey := string(p.key[:]) + string(msg) + string(p.signature)
	err, isCached := v.checked[cacheKey]
	if isCached {
		return err
	}
	if k.Key.Verify(signatureLabel, msg, p.signature) != nil {
		err = errAltered
	} else {
		v.usedKeys[k] = true
	}
	v.checked[cacheKey] = err
	return err
}
