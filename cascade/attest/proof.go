package attest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const signatureLabel gmcrypto.Label = "fengsui items v1"

const (
	// batchMax limits the items under one signature. An item is a piece of data that sites exchange, such as an
	// observation or an action on a case.
	batchMax = 32
	keyBytes = 8
	// The header holds the flags, the key ID and the signature length.
	headerBytes = 1 + keyBytes + 1
	// A step of a Merkle path holds the sibling's side (0 for left, 1 for right) and its hash.
	pathStepBytes = 1 + 32

	// flagRequireProofs makes a receiver of release 0.7.0 refuse the origin's unsigned items from then on.
	flagRequireProofs = 1
)

type keyID [keyBytes]byte

func idOf(key *gmcrypto.PublicKey) keyID {
	sum := key.Fingerprint()
	return keyID(sum[:keyBytes])
}

// proof shows that the site of origin signed an item. Items are signed in batches: the signature covers the root of a
// Merkle tree of the batch, and path leads from the item to that root.
//
// A proof is encoded as flags, key ID, signature length, signature, and one path step for each level of the tree.
type proof struct {
	flags           byte
	key             keyID
	signature, path []byte
}

var errMalformed = errors.New("its signature cannot be read")

func parseProof(b []byte) (proof, error) {
	if len(b) < headerBytes || len(b) > wire.ProofBytesMax {
		return proof{}, errMalformed
	}
	signatureBytes := int(b[headerBytes-1])
	end := headerBytes + signatureBytes
	if end > len(b) || (len(b)-end)%pathStepBytes != 0 {
		return proof{}, errMalformed
	}
	return proof{flags: b[0], key: keyID(b[1 : 1+keyBytes]), signature: b[headerBytes:end], path: b[end:]}, nil
}

func (p proof) bytes() []byte {
	return bytes.Join([][]byte{{p.flags}, p.key[:], {byte(len(p.signature))}, p.signature, p.path}, nil)
}

// hashLeaf and hashPair begin with different bytes, so that a leaf cannot be mistaken for an inner node.
func hashLeaf(digest [32]byte) [32]byte    { return gmcrypto.SM3([]byte{0}, digest[:]) }
func hashPair(left, right []byte) [32]byte { return gmcrypto.SM3([]byte{1}, left, right) }

// root returns the Merkle root that the proof's path yields for an item with the given digest.
func (p proof) root(digest [32]byte) [32]byte {
	sum := hashLeaf(digest)
	for path := p.path; len(path) > 0; path = path[pathStepBytes:] {
		if sibling := path[1:pathStepBytes]; path[0] == 0 {
			sum = hashPair(sibling, sum[:])
		} else {
			sum = hashPair(sum[:], sibling)
		}
	}
	return sum
}

// merkleRoot returns the Merkle root of items, and appends each item's path to paths.
func merkleRoot(items []*Item, paths [][]byte) [32]byte {
	if len(items) == 1 {
		return hashLeaf(items[0].Digest)
	}
	half := len(items) / 2
	left := merkleRoot(items[:half], paths[:half])
	right := merkleRoot(items[half:], paths[half:])
	for i := range paths {
		if i < half {
			paths[i] = append(append(paths[i], 1), right[:]...)
		} else {
			paths[i] = append(append(paths[i], 0), left[:]...)
		}
	}
	return hashPair(left[:], right[:])
}

func signedMessage(kind Kind, origin identity.Site, root [32]byte) []byte {
	return fmt.Appendf(nil, "%s\x00%s\x00%s", kind, origin, root[:])
}

// encodeChain concatenates certificates, each prefixed with its length in two bytes.
func encodeChain(chain [][]byte) (b []byte) {
	for _, der := range chain {
		b = append(append(b, byte(len(der)>>8), byte(len(der))), der...)
	}
	return b
}

// parseChain reverses encodeChain. It returns nil if b is not a valid chain.
func parseChain(b []byte) (chain []*identity.Certificate) {
	for len(b) > 0 {
		if len(b) < 2 || len(chain) == identity.ChainMax {
			return nil
		}
		end := 2 + int(binary.BigEndian.Uint16(b))
		if end > len(b) {
			return nil
		}
		c, err := identity.ParseDER(bytes.Clone(b[2:end]))
		if err != nil {
			return nil
		}
		chain = append(chain, c)
		b = b[end:]
	}
	return chain
}
