package lwwstore

import (
	"bytes"
	"encoding/binary"

	"fengsui/gmcrypto/identity"
)

// bucketRelayed holds a relayInfo for each row of another site, under the row's key. A row is an item as it is stored
// on disk, and an entry is the same item decoded.
//
// Every write gives a row a new change number. Earlier releases rewrite rows without updating this bucket, so a
// relayInfo is valid only while its change number equals the row's.
const bucketRelayed = "relayed"

// These quotas limit the items of one child site together with all sites below it, so a child gains no space by
// inventing sites. The child's tier (county, city or province) decides which quota applies. An item's proof, which is
// the signature of the site that wrote it, counts towards the quota too.
const (
	countyQuotaBytes   = 1 << 30
	cityQuotaBytes     = 4 << 30
	provinceQuotaBytes = 32 << 30
)

// relayInfo is the metadata of a row from another site. Its encoding is:
//
//   - the row's change number (8 bytes)
//   - the number of bytes charged to a quota (8 bytes)
//   - the code of the child whose quota is charged, ended by a zero byte
//   - if the row is signed, the signed timestamp and the proof, encrypted
type relayInfo []byte

const relayInfoHeaderBytes = 16

func (i relayInfo) chargedBytes() int64 { return int64(binary.BigEndian.Uint64(i[8:])) }

// payerAndProof returns the child whose quota is charged, and the encrypted timestamp and proof, if any.
func (i relayInfo) payerAndProof() (payer identity.Site, sealed []byte) {
	name, sealed, _ := bytes.Cut(i[relayInfoHeaderBytes:], []byte{0})
	return identity.Site(name), sealed
}

func (t tables) loadRelayInfo(diskKey []byte) relayInfo {
	if b := t.items.Tx().Bucket([]byte(bucketRelayed)); b != nil {
		if info := b.Get(diskKey); len(info) > relayInfoHeaderBytes {
			return info
		}
	}
	return nil
}

// subtreeCounter returns the key of the counter that holds the bytes charged to a child's quota.
func subtreeCounter(child identity.Site) []byte { return []byte("branch " + child) }

// childOf returns the site one tier below this one whose subtree contains origin. It follows the site codes, except
// where the topology document, which can assign a site another parent, has moved a site.
func (s *Store) childOf(origin identity.Site) identity.Site {
	// A site code has two digits per tier and is padded with zeros to six digits. Prefix returns it without the
	// padding. Each round of the loop replaces origin with its parent, until it reaches the tier of this site's
	// children.
	const zeros = "000000"
	doc := s.cfg.Tree.Document()
	childDigits := len(s.cfg.Site.Prefix()) + 2
	prefix := origin.Prefix()
	for len(prefix) > childDigits {
		switch parent := doc.Place(origin).Parent; parent {
		case s.cfg.Site:
			return origin
		case "":
			// The document names no parent, so the site code decides.
			prefix = prefix[:len(prefix)-2]
		default:
			prefix = parent.Prefix() // always shorter, because a parent is of a higher tier
		}
		padding := zeros[min(len(prefix), len(zeros)):]
		origin = identity.Site(prefix + padding)
	}
	return origin
}

// newRelayInfo returns the relayInfo for a new row, or nil for a row of this site. It also reports whether the row fits
// in the child's quota.
func (s *Store) newRelayInfo(t tables, e entry, diskKey []byte, r row) (info relayInfo, fits bool) {
	if e.origin == s.cfg.Site {
		return nil, true
	}
	child := s.childOf(e.origin)
	quota := int64(countyQuotaBytes)
	const provinceDigits = 2
	if digits := len(child.Prefix()); digits <= provinceDigits {
		quota = provinceQuotaBytes
	} else if digits < countyDigits {
		quota = cityQuotaBytes
	}
	// The row counts with the larger of its stored size and its decoded size (memorySize). The key counts three times,
	// because the items bucket, the change log and bucketRelayed each hold it.
	size := int64(max(len(r), r.memorySize()) + 3*len(diskKey) + len(e.proof))
	// See relayInfo for this encoding. Seal appends to info.
	info = bytes.Join([][]byte{r.changeNumber(), encodeUint64(uint64(size)), []byte(child), {0}}, nil)
	if e.proof != nil {
		info = s.cfg.Sealer.Seal(info, append(encodeUint64(uint64(e.signedAt)), e.proof...), diskKey)
	}
	// If the same child was charged for the row that is being replaced, only the growth counts.
	if old := t.loadRelayInfo(diskKey); old != nil {
		if payer, _ := old.payerAndProof(); payer == child {
			size -= old.chargedBytes()
		}
	}
	quota >>= s.quotaShift // only tests reduce the quota
	return info, size <= 0 || t.counter(subtreeCounter(child))+size <= quota
}

// replaceRelayInfo replaces the relayInfo of a row, or removes it if info is nil.
func (t tables) replaceRelayInfo(diskKey []byte, info relayInfo) error {
	old := t.loadRelayInfo(diskKey)
	if old == nil && info == nil {
		return nil
	}
	b, err := t.items.Tx().CreateBucketIfNotExists([]byte(bucketRelayed))
	if err != nil {
		return err
	}
	if old != nil {
		payer, _ := old.payerAndProof()
		t.addToCounter(subtreeCounter(payer), -old.chargedBytes())
	}
	if info == nil {
		return b.Delete(diskKey)
	}
	payer, _ := info.payerAndProof()
	t.addToCounter(subtreeCounter(payer), info.chargedBytes())
	return b.Put(diskKey, info)
}

// decodeRowWithProof is like decodeRow, but also loads the row's proof.
func (s *Store) decodeRowWithProof(t tables, diskKey []byte, r row) entry {
	e := s.decodeRow(diskKey, r)
	// The relayInfo is valid only if it begins with the row's change number.
	if info := t.loadRelayInfo(diskKey); bytes.HasPrefix(info, r.changeNumber()) {
		if _, sealed := info.payerAndProof(); len(sealed) > 0 {
			// The plaintext is the signed timestamp in 8 bytes, followed by the proof.
			if plain, err := s.cfg.Sealer.Open(nil, sealed, diskKey); err == nil && len(plain) > 8 {
				e.signedAt = int64(binary.BigEndian.Uint64(plain))
				e.proof = plain[8:]
			}
		}
	}
	return e
}
