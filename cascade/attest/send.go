package attest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"fengsui/cascade/wire"
)

// Send prepares one page of items (replicated entries) for sending to another site. It signs this site's own items, and
// keeps the existing proofs (signatures with their Merkle paths) of the items that this site only forwards. It removes
// a proof whose key is unknown. It returns the certificate chains that the receiver needs to verify the proofs.
func (s *Service) Send(ctx context.Context, kind Kind, items []Item) (chains [][]byte, err error) {
	if s == nil {
		return nil, nil
	}
	var own []*Item
	keys := map[string]*key{}
	synced := false
	for i := range items {
		it := &items[i]
		p, parseErr := parseProof(it.Proof)
		it.Proof = nil
		if it.Own {
			own = append(own, it)
		}
		if it.Own || parseErr != nil {
			continue
		}
		name := keyName(it.Origin, p.key)
		k, cached := keys[name]
		if !cached {
			k, err = s.loadKey(name)
			if k == nil && err == nil && !synced { // another node of this site may just have stored the key
				s.cfg.Store.Sync(ctx) // waits until this node has caught up with the site's writes
				synced = true
				k, err = s.loadKey(name)
			}
			if err != nil {
				return nil, err
			}
			keys[name] = k
			if k != nil {
				chains = append(chains, k.encoded)
			}
		}
		if k != nil {
			it.Proof = p.bytes()
		}
	}
	if len(own) == 0 {
		return chains, nil
	}
	chain, err := s.sign(kind, own)
	return append(chains, chain), err
}

// sign sets the proofs of the site's own items, with one signature over the Merkle root of each batch. It returns the
// site's encoded certificate chain.
func (s *Service) sign(kind Kind, items []*Item) ([]byte, error) {
	encoded := encodeChain(s.cfg.Signer.Chain())
	k := s.verifyChain(encoded) // the key that the chain certifies, or nil
	if k == nil {
		return nil, fmt.Errorf("sign %s: this site's certificates lead to no known root, or take more than %d bytes",
			kind, wire.ProofChainBytesMax)
	}
	for batch := range slices.Chunk(items, batchMax) {
		// merkleRoot fills paths with the Merkle path of each item.
		paths := make([][]byte, len(batch))
		signature, err := s.cfg.Signer.Sign(signatureLabel, signedMessage(kind, s.cfg.Site, merkleRoot(batch, paths)))
		if err != nil {
			return nil, fmt.Errorf("sign %s: %w", kind, err)
		}
		for i, it := range batch {
			p := proof{flags: flagRequireProofs, key: idOf(k.Key), signature: signature, path: paths[i]}
			it.Proof = p.bytes()
		}
	}
	if !bytes.Equal(encoded, encodeChain(s.cfg.Signer.Chain())) {
		// The items are signed again in the next replication session.
		return nil, errors.New("the site's key has changed while it signed")
	}
	return encoded, nil
}
