package lwwstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"fengsui/cascade/attest"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// openingPage is the number of the empty page that opens a session. It announces that each page is followed by its
// proofs. A proof is the signature of an entry's origin, the site that wrote the entry.
const openingPage = math.MaxUint64

// digest hashes the entry as its origin wrote it, which includes the time of the write, e.at. A site above replaces a
// time that lies too far in the future with the time of arrival, and keeps the original in e.signedAt. The later of the
// two times is therefore the one that the origin signed.
func (e entry) digest() [32]byte {
	key := e.bytes() // only the item's key: its collection, origin and name
	return gmcrypto.SM3(encodeUint64(uint64(len(key))), key, encodeUint64(uint64(max(e.at, e.signedAt))),
		[]byte{boolByte(e.replicateUp)}, e.compressed)
}

// sign attaches proofs to entries for another site, and returns the certificate chains to send with them. It signs this
// site's own entries. Relayed entries keep their origin's proof. attest.Observations is the kind of data under which
// this store's entries are signed.
func (s *Store) sign(ctx context.Context, list []entry) ([][]byte, error) {
	items := make([]attest.Item, len(list))
	for i, e := range list {
		items[i] = (attest.Item{Origin: e.origin, Proof: e.proof, Own: e.origin == s.cfg.Site})
		if items[i].Own {
			items[i].Digest = e.digest()
		}
	}
	chains, err := s.Signatures.Send(ctx, attest.Observations, items)
	for i := range list {
		list[i].proof = items[i].Proof
	}
	return chains, err
}

// verify returns the entries from another site that may be stored.
//
// It first drops the unsigned entries that are not newer than the stored row. They would change nothing, and may have
// been written before signatures were in use, so they are not submitted for verification.
func (s *Store) verify(ctx context.Context, from identity.Site, chains [][]byte, list []entry) ([]entry, error) {
	if err := s.view(func(t tables) {
		list = slices.DeleteFunc(list, func(e entry) bool {
			if e.proof != nil {
				return false
			}
			k := s.encryptKey(e.itemKey)
			old := row(t.items.Get(k))
			return old != nil && !s.isNewer(e, k, old)
		})
	}); err != nil {
		return nil, err
	}
	items := make([]attest.Item, len(list))
	for i, e := range list {
		items[i] = attest.Item{Origin: e.origin, Proof: e.proof, Dated: time.Unix(0, max(e.at, e.signedAt))}
		if e.proof != nil {
			items[i].Digest = e.digest()
		}
	}
	if err := s.Signatures.Receive(ctx, attest.Observations, from, chains, items); err != nil {
		return nil, err
	}
	var accepted []entry
	for i, e := range list {
		if !items[i].Refused {
			// Receive has set Proof to the proof to store, which may be none. The signed time is stored with it.
			e.proof = items[i].Proof
			e.signedAt = max(e.at, e.signedAt)
			accepted = append(accepted, e)
		}
	}
	return accepted, nil
}

// appendProofs appends the certificate chains and proofs that follow a page.
//
// The number of chains comes first, in two bytes. Each chain follows, prefixed with its length in two bytes. Then each
// entry has the length of its proof in one byte. If that length is not 0, the signed timestamp in eight bytes and the
// proof follow.
func appendProofs(b []byte, chains [][]byte, list []entry) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(len(chains)))
	for _, chain := range chains {
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(chain))), chain...)
	}
	for _, e := range list {
		b = append(b, byte(len(e.proof)))
		if len(e.proof) > 0 {
			b = append(append(b, encodeUint64(uint64(max(e.at, e.signedAt)))...), e.proof...)
		}
	}
	return b
}

// readProofs reads the output of appendProofs. It fills in the proofs of the page's entries, and returns the
// certificate chains.
func readProofs(r io.Reader, entries []entry) (chains [][]byte, err error) {
	// After the first failed read, readBytes keeps the error in err and returns only zeros, which end the loops below.
	readBytes := func(n int) []byte {
		b := make([]byte, n)
		if err == nil {
			_, err = io.ReadFull(r, b)
		}
		return b
	}
	for range binary.BigEndian.Uint16(readBytes(2)) {
		size := int(binary.BigEndian.Uint16(readBytes(2)))
		moreChainsThanEntries := len(chains) == len(entries)
		if moreChainsThanEntries || size > wire.ProofChainBytesMax {
			return nil, fmt.Errorf("chain %d of a page: %w", len(chains)+1, errOversize)
		}
		chains = append(chains, readBytes(size))
	}
	for i := range entries {
		if size := int(readBytes(1)[0]); size > 0 {
			entries[i].signedAt = int64(binary.BigEndian.Uint64(readBytes(8)))
			entries[i].proof = readBytes(size)
		}
	}
	return chains, err
}

// gainsProof reports whether e is a signed copy of a row that is stored unsigned. old is that row, and k is its
// encrypted key.
func (s *Store) gainsProof(t tables, e entry, k []byte, old row) bool {
	if e.proof == nil || e.origin == s.cfg.Site || e.at != old.timestamp() {
		return false
	}
	stored := s.decodeRowWithProof(t, k, old)
	return stored.proof == nil && bytes.Equal(stored.compressed, e.compressed)
}
