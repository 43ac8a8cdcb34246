package lwwstore

import (
	"encoding/binary"
	"strings"
	"sync/atomic"

	"fengsui/gmcrypto/identity"
)

// rowOverhead is the file space that a row takes in addition to its charged bytes. A row is the stored form of an item,
// and its charged bytes are the bytes that count against quotas. The overhead covers two copies of the encrypted key,
// headers, and half-empty pages.
const rowOverhead = 500

// Usage is the space that items take. Bytes is an estimate of their part of the file.
type Usage struct{ Items, Bytes int64 }

// fileBytes estimates the file space that items take, from their number and the bytes charged to quotas for them. The
// estimate is twice the charged bytes, plus a fixed overhead for each item.
func fileBytes(charged, items int64) int64 { return charged*2 + items*rowOverhead }

func usageOf(key itemKey, r row) Usage {
	var items int64 // a tombstone does not count as an item
	if r.hasValue() {
		items = 1
	}
	return Usage{Items: items, Bytes: fileBytes(chargedBytes(key, r), items)}
}

func (u Usage) minus(other Usage) Usage { return Usage{u.Items - other.Items, u.Bytes - other.Bytes} }

// withinEighths reports whether u is at most eighths/8 of limit.
func (u Usage) withinEighths(limit Usage, eighths int64) bool {
	return u.Items*8 <= limit.Items*eighths && u.Bytes*8 <= limit.Bytes*eighths
}

// These are the indexes into totals. Sites form a tree, and the store holds both this site's items and the items of all
// sites below it. Each of the two groups has its own total and its own limit.
const (
	ownSite = iota
	sitesBelow
)

// totals holds the estimated size in bytes of a file's rows. It is not stored but recomputed when the file is opened,
// because an earlier release could write to the file without updating a stored value.
type totals [2]atomic.Int64

func (s *Store) totalsIndex(origin identity.Site) int {
	if origin == s.cfg.Site {
		return ownSite
	}
	return sitesBelow
}

// loadTotals computes the totals from the counters that are stored in the file.
func (s *Store) loadTotals(t tables, into *totals) {
	c := t.counters.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		// The key of a collection's counter has the form of an itemKey: the collection, the origin (the site that wrote
		// the items) and a third part, separated by zero bytes. Skip all other counters.
		if strings.Count(string(k), "\x00") < 2 {
			continue
		}
		// A collection has two counters for each origin. The third part of the key is empty for the number of items,
		// and "bytes" for their charged bytes.
		n, _ := binary.Varint(v)
		counter := parseItemKey(k)
		var charged, items int64
		if counter.key == "" {
			items = n
		} else {
			charged = n
		}
		into[s.totalsIndex(counter.origin)].Add(fileBytes(charged, items))
	}
}

// OwnUsage estimates how much of the file this site's items take. It also returns the number of writes that were
// refused for exceeding Config.Bytes.
func (s *Store) OwnUsage() (bytes int64, refused uint64) { return s.usageAndRefusals(ownSite) }

// LowerSitesUsage is like OwnUsage, for the items of the sites below and Config.BytesBelow.
func (s *Store) LowerSitesUsage() (bytes int64, refused uint64) {
	return s.usageAndRefusals(sitesBelow)
}

func (s *Store) usageAndRefusals(totalIndex int) (bytes int64, refused uint64) {
	if f := s.file.Load(); f != nil {
		bytes = f.totals[totalIndex].Load()
	}
	return bytes, s.overLimit[totalIndex].Load()
}

// withinLimit reports whether replacing the row old with replacement stays within the configured limit, and counts a
// refusal if it does not. A limit of 0 means none.
//
// sender is nil for a local write. Otherwise it is the peer that sent the row, which is either a child site or another
// node of this site. Rows that another node of this site has accepted are exempt, because nodes with different limits
// would otherwise diverge.
func (s *Store) withinLimit(t tables, key itemKey, old, replacement row, sender *peerCursor) bool {
	totalIndex := s.totalsIndex(key.origin)
	growth := usageOf(key, replacement).minus(usageOf(key, old)).Bytes
	limit := s.cfg.Bytes
	if totalIndex == sitesBelow {
		limit = s.cfg.BytesBelow
	}
	fromNodeOfSite := sender != nil && !sender.isChildSite
	// A cutoff is a special item that evicts all of a collection's items up to some time. This site's own cutoffs are
	// exempt too, because they free space.
	isOwnCutoff := key.collection == cutoffCollection && totalIndex == ownSite
	if fromNodeOfSite || isOwnCutoff || limit == 0 || growth <= 0 {
		return true
	}
	// The totals do not yet include bytesAdded, the growth in the current transaction.
	used := s.file.Load().totals[totalIndex].Load() + t.bytesAdded[totalIndex]
	if used+growth <= limit {
		return true
	}
	s.overLimit[totalIndex].Add(1)
	return false
}

// collectionUsage returns the usage of this site's items in a collection. It reads the two counters that loadTotals
// describes.
func (s *Store) collectionUsage(collection string) (u Usage) {
	itemCounterKey := itemKey{collection, s.cfg.Site, ""}.bytes()
	_ = s.view(func(t tables) { // a closed store holds nothing
		u.Items = t.counter(itemCounterKey)
		u.Bytes = fileBytes(t.counter(append(itemCounterKey, "bytes"...)), u.Items)
	})
	return u
}

// Collections returns the usage of this site's part of each collection, by name.
func (s *Store) Collections() map[string]Usage {
	all := map[string]Usage{}
	for _, name := range s.registry.names() {
		all[name] = s.collectionUsage(name)
	}
	return all
}
