package journal

import (
	"encoding/binary"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Hash is an SM3 digest.
type Hash = [32]byte

// Domain separation: every hash input begins with one of these bytes, so that different kinds of content never share a
// digest.
//
// The batches of a stream form a hash chain; the functions below describe its hashes. hashEnds is for the digest of an
// Ends value, which lists the ranges of a chain that a site holds.
const (
	hashLeaf    = 0
	hashRoot    = 1
	hashHead    = 2
	hashGenesis = 3
	hashEnds    = 4
	hashEpochID = 5
)

// appendLeafHeader appends the start of the hash input of a leaf, which is the hash of one record: 0 ‖ u16 length ‖
// header ‖ u8 number of parts. The caller appends SM3(part 1) ‖ … after it. A part is a section of the record. It is
// hashed separately, so that its content can be left out and the leaf still be verified.
func (r *Record) appendLeafHeader(b []byte) []byte {
	// at is the offset of the two length bytes, which are filled in once the header has been appended.
	at := len(b) + 1
	b = r.appendHeader(append(b, hashLeaf, 0, 0))
	binary.BigEndian.PutUint16(b[at:], uint16(len(b)-at-2))
	return append(b, byte(len(r.Parts)))
}

// rootOf returns the root hash of a batch from the leaves of its records: SM3(1 ‖ u16 records ‖ leaf 1 ‖ …).
func rootOf(leaves []Hash) Hash {
	root, _ := hashLeaves(make([]byte, 0, 3+len(leaves)*len(Hash{})), leaves)
	return root
}

// hashLeaves is like rootOf but uses buf as scratch space, and returns it for reuse.
func hashLeaves(buf []byte, leaves []Hash) (Hash, []byte) {
	buf = binary.BigEndian.AppendUint16(append(buf[:0], hashRoot), uint16(len(leaves)))
	for i := range leaves {
		buf = append(buf, leaves[i][:]...)
	}
	return gmcrypto.SM3(buf), buf
}

// Next returns the chain's head, its latest hash, after a batch: SM3(2 ‖ head before ‖ first sequence u64 ‖ records u16
// ‖ ingest i64 ‖ root). ingest is the time at which the origin site accepted the batch.
func Next(before Hash, first uint64, records int, ingest int64, root Hash) Hash {
	b := make([]byte, 0, 83)
	b = append(b, hashHead)
	b = append(b, before[:]...)
	b = binary.BigEndian.AppendUint64(b, first)
	b = binary.BigEndian.AppendUint16(b, uint16(records))
	b = binary.BigEndian.AppendUint64(b, uint64(ingest))
	return gmcrypto.SM3(append(b, root[:]...))
}

// Genesis returns the head before a stream's first batch: SM3(3 ‖ str8 origin ‖ epoch u32 ‖ class u8 ‖ epoch ID). str8
// is a string with a one-byte length.
//
// An epoch is one generation of a site's streams. Because the hash includes the epoch ID, two epochs of a site have
// different chains even if they have the same number.
func Genesis(origin identity.Site, epoch uint32, class wire.Class, epochID Hash) Hash {
	b := make([]byte, 0, 80)
	b = append(b, hashGenesis, byte(len(origin)))
	b = append(b, origin...)
	b = binary.BigEndian.AppendUint32(b, epoch)
	b = append(b, byte(class))
	return gmcrypto.SM3(append(b, epochID[:]...))
}
