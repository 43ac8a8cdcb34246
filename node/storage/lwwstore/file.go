package lwwstore

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/boltfile"
	"fengsui/gmcrypto/identity"
)

// Buckets of the file.
//
// An item is a value that is identified by its collection, its origin (the site that wrote it) and its key. In memory
// an item is represented by an entry, and on disk by a row. Each write gets a change number, by which peers fetch the
// changes that they lack. A peer is another node of this site, or a node of a child site.
const (
	bucketItems    = "items" // collection, origin and encrypted key, separated by zero bytes → row
	bucketLog      = "log"   // change number → item key; each item appears once
	bucketCounters = "sums"  // quota counter name → amount charged
	bucketPeers    = "peers" // site/node → its peerCursor; "self" → the ID of this file
)

// These limits bound one read transaction, so that no reader blocks the writer.
const (
	pageRows  = 1024
	pageBytes = 256 << 10
)

// file is the store's open database file. totals holds the estimated size of its rows, separately for this site and for
// the sites below.
type file struct {
	db *guardedDB // replaces the file with an empty one if it turns out to be damaged
	id [16]byte   // random; a peer's cursor is valid only for the same file ID

	totals totals
}

// peerCursor is the position up to which a peer's changes have been received. fileID identifies the peer's database
// file, and changeNumber is the last change received from that file.
type peerCursor struct {
	peer         string
	isChildSite  bool
	fileID       [16]byte
	changeNumber uint64
}

// row is an item on disk. Its fields are the change number (8 bytes), the timestamp at the origin (8), the arrival time
// (8), the flag for replication to the parent site (1), the estimated size in memory (4) and the encrypted value. A
// tombstone, which records a deletion, has no value.
type row []byte

const rowHeaderBytes = 29

func (r row) changeNumber() []byte { return r[:8] }
func (r row) timestamp() int64     { return int64(binary.BigEndian.Uint64(r[8:])) }
func (r row) arrived() time.Time   { return time.Unix(0, int64(binary.BigEndian.Uint64(r[16:]))) }
func (r row) replicateUp() bool    { return r[24] == 1 }
func (r row) memorySize() int      { return int(binary.BigEndian.Uint32(r[25:])) }
func (r row) hasValue() bool       { return len(r) > rowHeaderBytes }

func (k itemKey) bytes() []byte {
	return []byte(k.collection + "\x00" + string(k.origin) + "\x00" + k.key)
}

func parseItemKey(k []byte) itemKey {
	collection, rest, _ := strings.Cut(string(k), "\x00")
	origin, key, _ := strings.Cut(rest, "\x00")
	return itemKey{collection, identity.Site(origin), key}
}

// Keys that are equal up to their first separator form a group. On disk, each encrypted key is preceded by a tag of
// groupBytes bytes that identifies its group. The keys of a group are therefore adjacent, and can be found without a
// full scan.
const (
	separators = "/\n"
	groupBytes = 8
)

// encryptKey returns the on-disk form of an item's key. Item keys contain addresses and names, so they are encrypted
// like the values. Lookups need the same result every time. The encryption is therefore deterministic, and always uses
// the first generation of the site's encryption key.
func (s *Store) encryptKey(key itemKey) []byte {
	// All keys without a separator share one group tag.
	group := s.defaultGroupTag()
	if end := strings.IndexAny(key.key, separators); end >= 0 {
		group = s.groupTag(key.key[:end+1])
	}
	const firstKeyGeneration = 1
	prefix := append(itemKey{collection: key.collection, origin: key.origin}.bytes(), group...)
	return s.cfg.Sealer.SealDeterministicWithKey(firstKeyGeneration, prefix, []byte(key.key))
}

// groupTag returns the keyed hash that precedes, on disk, all encrypted keys with this prefix. The string passed to
// BlindIndex is a fixed label for this use of the hash.
func (s *Store) groupTag(prefix string) []byte {
	return s.cfg.Sealer.BlindIndex("shelf", []byte(prefix))[:groupBytes]
}

func (s *Store) decryptKey(diskKey []byte) itemKey {
	p := parseItemKey(diskKey)
	encrypted := p.key[min(groupBytes, len(p.key)):] // skip the group tag
	key, err := s.cfg.Sealer.OpenDeterministic(nil, []byte(encrypted))
	p.key = string(key)
	if err != nil {
		s.unreadable.Add(1)
	}
	return p
}

func encodeUint64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

// openIfExists opens the file if it exists. A file that is no longer a valid database is quarantined (moved aside).
// That is acceptable because its content can be observed or replicated again.
func (s *Store) openIfExists() error {
	if _, err := os.Stat(s.cfg.Path); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	err := s.openOrCreate()
	if errors.Is(err, boltfile.ErrDamaged) {
		return s.quarantine(err)
	}
	return err
}

// openOrCreate opens the file, and creates it with its buckets and a new ID if necessary.
func (s *Store) openOrCreate() error {
	// The last argument says that values are encrypted, so a run of zeros in one counts as damage.
	db, err := boltfile.Open(s.cfg.Path, &bbolt.Options{Timeout: time.Second, FreelistType: bbolt.FreelistMapType},
		true)
	if err != nil {
		return fmt.Errorf("open %s: %w", s.cfg.Path, err)
	}
	f := &file{db: &guardedDB{db: db, store: s}}
	hasID := false
	err = db.View(func(tx *bbolt.Tx) error { // read first, because a node must be able to start on a full disk
		if peers := tx.Bucket([]byte(bucketPeers)); peers != nil {
			hasID = copy(f.id[:], peers.Get([]byte("self"))) > 0
			s.loadTotals(tablesOf(tx), &f.totals)
		}
		return nil
	})
	if !hasID {
		_, _ = rand.Read(f.id[:]) // never fails
		err = db.Update(func(tx *bbolt.Tx) error {
			for _, name := range []string{bucketItems, bucketLog, bucketCounters, bucketPeers} {
				if _, err := tx.CreateBucketIfNotExists([]byte(name)); err != nil {
					return err
				}
			}
			return tablesOf(tx).peers.Put([]byte("self"), f.id[:])
		})
	}
	if err != nil {
		return errors.Join(fmt.Errorf("prepare %s: %w", s.cfg.Path, err), db.Close())
	}
	s.file.Store(f)
	return nil
}

// Close closes the file. A second call does nothing.
func (s *Store) Close() error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	s.closed = true
	if f := s.file.Load(); f != nil {
		return f.db.Close()
	}
	return nil
}

// tables holds the buckets and state of one transaction.
//
// A cutoff is the time up to which the items of one collection and origin have been evicted. Items with a timestamp up
// to the cutoff are not accepted again. Cutoffs are themselves stored and replicated as items of cutoffCollection.
type tables struct {
	items, log, counters, peers *bbolt.Bucket

	cutoffs         map[itemKey]int64 // cache of the cutoffs read so far
	changedCounters map[string]int64  // their new values, until saveCounters writes them
	bytesAdded      *[2]int64         // bytes that the transaction adds to the totals, indexed by ownSite and sitesBelow
}

func tablesOf(tx *bbolt.Tx) tables {
	bucket := func(name string) *bbolt.Bucket { return tx.Bucket([]byte(name)) }
	return tables{
		items:      bucket(bucketItems),
		log:        bucket(bucketLog),
		counters:   bucket(bucketCounters),
		peers:      bucket(bucketPeers),
		cutoffs:    map[itemKey]int64{},
		bytesAdded: new([2]int64),
	}
}

// nextChangeNumber returns the number for a new change. Numbers follow the clock, so that a disk that is rolled back to
// a snapshot does not reuse one.
func (t tables) nextChangeNumber(now time.Time) uint64 {
	return max(t.log.Sequence()+1, uint64(now.UnixNano()))
}

// view runs read in a read-only transaction. It does nothing if the store has no file yet.
func (s *Store) view(read func(tables)) error {
	f := s.file.Load()
	if f == nil {
		return nil
	}
	return f.db.View(func(tx *bbolt.Tx) error { read(tablesOf(tx)); return nil })
}

// update runs change in one transaction, and notifies watchers of the entries that change returns.
func (s *Store) update(change func(tables) ([]entry, error)) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.closed {
		return fmt.Errorf("write to %s: %w", s.cfg.Path, os.ErrClosed)
	}
	if s.file.Load() == nil {
		if err := s.openOrCreate(); err != nil {
			return err
		}
	}
	var changed []entry
	var t tables
	if err := s.file.Load().db.Update(func(tx *bbolt.Tx) (err error) {
		t = tablesOf(tx)
		t.changedCounters = map[string]int64{}
		changed, err = change(t)
		if err != nil {
			return err
		}
		return t.saveCounters()
	}); err != nil {
		return fmt.Errorf("write to %s: %w", s.cfg.Path, err)
	}
	for totalsIndex, n := range t.bytesAdded {
		s.file.Load().totals[totalsIndex].Add(n)
	}
	s.notifyWatchers(changed)
	return nil
}

// apply stores entries, and returns the number that were refused for lack of space. If from is nil, they are local
// writes, and apply assigns their timestamps. Otherwise they come from a peer, whose cursor is saved in the same
// transaction.
func (s *Store) apply(list []entry, from *peerCursor, now time.Time) (refused int, err error) {
	err = s.update(func(t tables) (stored []entry, _ error) {
		for _, e := range list {
			var diskKey []byte
			if e.prepared != nil {
				diskKey = e.prepared.diskKey
			} else {
				diskKey = s.encryptKey(e.itemKey)
			}
			old := row(t.items.Get(diskKey))
			at, accepted := s.timestampToStore(t, e, old, from, now)
			if !accepted {
				continue
			}
			e.at = at
			// A proof is the origin's signature of an item. A signed copy of a row that is stored unsigned only adds
			// the proof, and the row keeps its arrival time.
			onlyAddsProof := old != nil && s.gainsProof(t, e, diskKey, old)
			e.unchanged = onlyAddsProof // watchers are not notified of an unchanged value
			arrived := now
			if onlyAddsProof {
				arrived = old.arrived()
			} else if !s.changesItem(e, diskKey, old, from) {
				continue
			}
			changeNumber := t.nextChangeNumber(now)
			r := s.encodeRow(e, diskKey, changeNumber, arrived)
			// For a row of another site, relay holds the row's proof and names the child site whose quota the row uses.
			// It is nil for a row of this site.
			relay, fitsChildQuota := s.newRelayInfo(t, e, diskKey, r)
			// The row must fit three limits: the child site's quota, the limits of the quota counters that the row is
			// charged to, and the configured size of the store.
			if !fitsChildQuota || !s.fitsQuotas(t, e.itemKey, old, r) || !s.withinLimit(t, e.itemKey, old, r, from) {
				s.refuse(e.itemKey, "has no more room") // counts the refusal and keeps its reason
				refused++
				continue
			}
			if err := errors.Join(s.replace(t, e.itemKey, diskKey, old, r), t.replaceRelayInfo(diskKey, relay),
				t.log.SetSequence(changeNumber)); err != nil {
				return nil, err
			}
			delete(t.cutoffs, e.itemKey) // if e is a cutoff, its cached time is now stale
			stored = append(stored, e)
		}
		if from == nil {
			return stored, nil
		}
		return stored, t.peers.Put([]byte(from.peer), append(from.fileID[:], encodeUint64(from.changeNumber)...))
	})
	return refused, err
}

// timestampToStore returns the timestamp under which e is to be stored. accepted is false if e must be dropped. from is
// nil for a local write.
func (s *Store) timestampToStore(
	t tables, e entry, old row, from *peerCursor, now time.Time,
) (at int64, accepted bool) {
	isCutoff := e.collection == cutoffCollection
	inFuture := from != nil && from.isChildSite && e.at > now.Add(maxClockSkew).UnixNano()
	switch {
	case isCutoff && inFuture:
		// Drop a child's cutoff that is dated too far in the future. Giving it the current time, as the next case does
		// for other entries, would evict all existing items.
		return 0, false
	case !isCutoff && (from == nil || inFuture):
		// A local write, or a child's write that is dated too far in the future, gets its timestamp here.
		return s.assignTimestamp(t, e.itemKey, old, now), true
	case s.isEvicted(t, e.itemKey, e.at):
		return 0, false
	case !e.isTombstone() && s.isExpired(e.itemKey, e.at):
		return 0, false
	}
	return e.at, true
}

// changesItem reports whether e should replace old, the stored row, which is nil for a new item. It returns false for
// a local deletion of an item that does not exist, and for an entry that is not newer than old.
func (s *Store) changesItem(e entry, diskKey []byte, old row, from *peerCursor) bool {
	deletesMissingItem := from == nil && e.isTombstone() && !old.hasValue()
	if deletesMissingItem {
		return false
	}
	return old == nil || s.isNewer(e, diskKey, old)
}

// assignTimestamp returns the timestamp for a write. The timestamp is later than both the replaced row and the cutoff.
// In a collection that evicts its oldest items, timestamps are also unique, so that a cutoff can fall between any two
// items.
func (s *Store) assignTimestamp(t tables, key itemKey, old row, now time.Time) int64 {
	at := max(now.UnixNano(), s.cutoff(t, key)+1)
	if s.registry.evictor(key.collection) != nil {
		// If the clock has not passed the last assigned timestamp, continue from that timestamp. If the clock is behind
		// by a second or more, however, it was set back, and its time is used as it is.
		if at <= s.lastTimestamp && s.lastTimestamp-at < int64(time.Second) {
			at = s.lastTimestamp + 1
		}
		s.lastTimestamp = at
	}
	if old != nil {
		at = max(at, old.timestamp()+1)
	}
	return at
}

// isNewer reports whether e wins over the stored row. It compares timestamps, and breaks ties by the value bytes.
func (s *Store) isNewer(e entry, diskKey []byte, old row) bool {
	if e.at != old.timestamp() {
		return e.at > old.timestamp()
	}
	return bytes.Compare(e.compressed, s.decodeRow(diskKey, old).compressed) > 0
}

func (s *Store) encodeRow(e entry, diskKey []byte, changeNumber uint64, arrived time.Time) row {
	r := binary.BigEndian.AppendUint64(encodeUint64(changeNumber), uint64(e.at))
	r = append(binary.BigEndian.AppendUint64(r, uint64(arrived.UnixNano())), boolByte(e.replicateUp))
	if p := e.prepared; p != nil {
		return append(binary.BigEndian.AppendUint32(r, p.memoryBytes), p.encrypted...)
	}
	r = binary.BigEndian.AppendUint32(r, uint32(estimateMemory(e.compressed)))
	if e.isTombstone() {
		return r
	}
	return s.cfg.Sealer.Seal(r, e.compressed, diskKey)
}

func (s *Store) decodeRow(diskKey []byte, r row) entry {
	e := entry{itemKey: s.decryptKey(diskKey), at: r.timestamp(), replicateUp: r.replicateUp()}
	if r.hasValue() {
		var err error
		e.compressed, err = s.cfg.Sealer.Open(nil, r[rowHeaderBytes:], diskKey)
		if err != nil {
			s.unreadable.Add(1) // treated as a tombstone, it loses to any intact copy with the same timestamp
		}
	}
	return e
}

func (t tables) counter(name []byte) int64 {
	n, isChanged := t.changedCounters[string(name)]
	if !isChanged {
		n, _ = binary.Varint(t.counters.Get(name))
	}
	return n
}

func (t tables) addToCounter(name []byte, n int64) {
	t.changedCounters[string(name)] = t.counter(name) + n
}

func (t tables) saveCounters() (err error) {
	for name, n := range t.changedCounters {
		if n == 0 {
			err = errors.Join(err, t.counters.Delete([]byte(name)))
		} else {
			err = errors.Join(err, t.counters.Put([]byte(name), binary.AppendVarint(nil, n)))
		}
	}
	return err
}

// replace replaces the row old with r, and updates the quota counters and the change log. old is nil for a new item,
// and a nil r removes the item.
func (s *Store) replace(t tables, key itemKey, diskKey []byte, old, r row) (err error) {
	t.bytesAdded[s.totalsIndex(key.origin)] += usageOf(key, r).minus(usageOf(key, old)).Bytes
	for _, c := range s.charges(key, old, r) {
		t.addToCounter([]byte(c.counterKey), c.amount)
	}
	if old != nil {
		err = t.log.Delete(old.changeNumber())
	}
	if r == nil {
		return errors.Join(err, t.items.Delete(diskKey), t.replaceRelayInfo(diskKey, nil))
	}
	return errors.Join(err, t.items.Put(diskKey, r), t.log.Put(r.changeNumber(), diskKey))
}

func (s *Store) get(key itemKey) (e entry, err error) {
	err = s.view(func(t tables) {
		k := s.encryptKey(key)
		if r := t.items.Get(k); r != nil {
			e = s.decodeRow(k, r)
		}
	})
	return e, err
}

// HasItems reports whether the named collection has an item of any origin. It decrypts nothing.
func (s *Store) HasItems(collection string) (found bool, err error) {
	onRow := func(_ []byte, r row) { found = found || r.hasValue() }
	err = s.walk([]byte(collection+"\x00"), onRow, func() bool { return !found })
	return found, err
}

// walk calls onRow for each row under prefix. After each page it calls afterPage, outside the transaction, and stops if
// that returns false.
func (s *Store) walk(prefix []byte, onRow func(k []byte, r row), afterPage func() bool) error {
	return s.walkTables(prefix, func(_ tables, k []byte, r row) { onRow(k, r) }, afterPage)
}

func (s *Store) walkTables(prefix []byte, onRow func(t tables, k []byte, r row), afterPage func() bool) error {
	from := prefix
	for {
		more := false
		err := s.view(func(t tables) {
			c, rows := t.items.Cursor(), 0
			for k, r := c.Seek(from); k != nil && bytes.HasPrefix(k, prefix); k, r = c.Next() {
				rows++
				if rows > pageRows {
					from = bytes.Clone(k)
					more = true
					return
				}
				onRow(t, k, r)
			}
		})
		if err != nil {
			return err
		}
		keepGoing := afterPage() // also called after the last page
		if !keepGoing || !more {
			return nil
		}
	}
}

// each yields the entries whose keys begin with query.key, in order. An empty query.origin selects all origins.
func (s *Store) each(query itemKey, yield func(entry) bool) error {
	keys, err := s.listKeys(query)
	for _, key := range keys {
		if e, err := s.get(key); err != nil || !yield(e) {
			return err
		}
	}
	return err
}

// listKeys returns the keys for each. It has to sort them, because encrypted keys are not stored in order.
func (s *Store) listKeys(query itemKey) ([]itemKey, error) {
	prefix := itemKey{collection: query.collection, origin: query.origin}.bytes()
	// Without an origin, scan the whole collection. If the key contains a separator, scan only the keys that share its
	// group tag.
	if query.origin == "" {
		prefix = prefix[:len(query.collection)+1]
	} else if strings.ContainsAny(query.key, separators) {
		prefix = s.encryptKey(query)[:len(prefix)+groupBytes]
	}
	var found []itemKey
	err := s.walk(prefix, func(k []byte, r row) {
		if key := s.decryptKey(k); r.hasValue() && strings.HasPrefix(key.key, query.key) {
			found = append(found, key)
		}
	}, func() bool { return true })
	slices.SortFunc(found, func(a, b itemKey) int {
		return cmp.Or(cmp.Compare(a.origin, b.origin), cmp.Compare(a.key, b.key))
	})
	return found, err
}

// changesSince reads a page of the changes after number n, and returns the number of the last change that it examined.
// If upward is set, the page holds only the items that are replicated to the parent.
func (s *Store) changesSince(n uint64, upward bool) (list []entry, last uint64, err error) {
	last = n
	err = s.view(func(t tables) {
		c := t.log.Cursor()
		size := 0
		memorySize := 0
		logKey, diskKey := c.Seek(encodeUint64(n + 1))
		for rows := 0; logKey != nil && rows < pageRows && size < pageBytes && memorySize < ValueMax; rows++ {
			// The parent gets only rows that are marked for it, from origins whose data may pass through this site.
			r := row(t.items.Get(diskKey))
			if !upward || (r.replicateUp() && s.cfg.Tree.Carries(s.cfg.Site, s.decryptKey(diskKey).origin)) {
				list = append(list, s.decodeRowWithProof(t, diskKey, r))
				size += len(diskKey) + len(r)
				memorySize += r.memorySize()
			}
			last = binary.BigEndian.Uint64(logKey)
			logKey, diskKey = c.Next()
		}
	})
	return list, last, err
}

// loadCursor sets cursor.changeNumber to the position that is stored for the peer. It leaves the cursor unchanged if no
// position is stored, or if the stored position belongs to a different file of that peer.
func (s *Store) loadCursor(cursor *peerCursor) error {
	return s.view(func(t tables) {
		if n, same := bytes.CutPrefix(t.peers.Get([]byte(cursor.peer)), cursor.fileID[:]); same {
			cursor.changeNumber = binary.BigEndian.Uint64(n)
		}
	})
}
