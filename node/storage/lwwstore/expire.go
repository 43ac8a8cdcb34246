package lwwstore

import (
	"bytes"
	"errors"
	"time"
)

// isExpired reports whether an item of this site has outlived its TTL. Its age counts from the time of the write, which
// is the same on all nodes however late they received it. Lower sites may have wrong clocks, so the age of their items
// counts from arrival instead (see sweep).
func (s *Store) isExpired(key itemKey, at int64) bool {
	opts, known := s.optionsByName.Load(key.collection)
	if !known || key.origin != s.cfg.Site {
		return false
	}
	ttl := opts.(Options).TTL
	return ttl > 0 && s.cfg.Clock.Age(time.Unix(0, at)) > ttl
}

// sweep removes expired and evicted items, and the items of sites that are no longer below this one.
func (s *Store) sweep() error {
	if err := s.renewReferenced(s.cfg.Clock.Now()); err != nil {
		return err
	}
	return s.removeRows(nil, func(t tables, key itemKey, r row) bool {
		ttl := s.optionsOf(key.collection).TTL
		// Tombstones, and items whose origin is no longer in this site's subtree, expire after fallbackTTL.
		if !r.live() || !s.cfg.Tree.Carries(s.cfg.Site, key.origin) {
			ttl = fallbackTTL
		}
		if ttl > 0 && s.cfg.Clock.Age(r.arrived()) > ttl {
			return true
		}
		if r.live() && s.isExpired(key, r.timestamp()) {
			return true
		}
		return s.isEvicted(t, key, r.timestamp())
	})
}

// applyCutoffs removes the items evicted by any cutoff entries in list. A cutoff's key names a collection, and its
// timestamp is the time up to which that collection's items are evicted. If the node stops first, the next sweep
// removes them.
func (s *Store) applyCutoffs(list []entry) (err error) {
	applied := map[itemKey]bool{}
	for _, e := range list {
		if e.collection == cutoffCollection && !applied[e.itemKey] {
			applied[e.itemKey] = true
			prefix := itemKey{collection: e.key, origin: e.origin}.bytes()
			isEvicted := func(t tables, key itemKey, r row) bool { return s.isEvicted(t, key, r.timestamp()) }
			err = errors.Join(err, s.removeRows(prefix, isEvicted))
		}
	}
	return err
}

// removeRows removes the rows under prefix for which shouldRemove returns true, from this file only. The key that
// shouldRemove receives is still encrypted.
func (s *Store) removeRows(prefix []byte, shouldRemove func(tables, itemKey, row) bool) (err error) {
	var page [][]byte
	remove := func(t tables) (removed []entry, err error) {
		for _, diskKey := range page {
			// recheck, because the row may have been rewritten
			if r := row(t.items.Get(diskKey)); r != nil && shouldRemove(t, parseItemKey(diskKey), r) {
				key := s.decryptKey(diskKey)
				if !bytes.Equal(s.encryptKey(key), diskKey) { // its key cannot be decrypted
					continue
				}
				if r.live() {
					removed = append(removed, entry{itemKey: key, at: r.timestamp()})
				}
				err = errors.Join(err, s.replace(t, key, diskKey, r, nil))
			}
		}
		return removed, err
	}
	flush := func() {
		if len(page) > 0 && err == nil {
			err = s.update(remove)
		}
		page = nil
	}
	// Collect the keys in read transactions, and remove them a page at a time between those transactions.
	walkErr := s.walkTables(prefix, func(t tables, diskKey []byte, r row) {
		if shouldRemove(t, parseItemKey(diskKey), r) {
			page = append(page, bytes.Clone(diskKey))
		}
	}, func() bool {
		if len(page) >= pageRows {
			flush()
		}
		return err == nil
	})
	flush()
	return errors.Join(walkErr, err)
}
