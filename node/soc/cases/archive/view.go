package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/boltfile"
)

// These are the catalogue's single bucket and its key prefixes. Each comment below has the form "key → value".
//
// An archived item is split into pieces, each of which is one record in the journal, an append-only log. "Position" is
// the place of such a record in the journal. "Digest" is the hash of one version of an item's content. "Order" is an
// item's sort key.
//
// Blinded tags are short keyed hashes of an item's tags. They are stored separately from the summaries, so that a
// search by tag reads few database pages.
const (
	bucket        = "catalogue"
	prefixName    = "n" // name → digest of the newest complete content
	prefixPiece   = "p" // name, digest, piece → position
	prefixTags    = "t" // order → blinded tags
	prefixSummary = "c" // order → encrypted summary
	keyLast       = "l" // the whole key → position and fingerprint of the last indexed record
)

// catalogue is a local index of the archived items. It can be rebuilt from the journal.
type catalogue struct {
	// OnDamaged is called before a damaged file is deleted, and may move the file away to keep it. The catalogue is
	// then rebuilt. OnDamaged is optional, and must be set before the first use.
	OnDamaged func()

	file      string
	db        atomic.Pointer[boltfile.DB] // nil while there is no file
	isDamaged atomic.Bool                 // the file is damaged; cleared when discard removes it
}

// entry is the catalogue's data for one journal record. The fingerprint is the last bytes of the record. It shows later
// whether the journal still has the same record at that position.
type entry struct {
	pieceHeader
	position                   uint64
	fingerprint, tags, summary []byte
}

func (c *catalogue) openFile() error {
	if c.db.Load() != nil {
		return nil
	}
	db, err := boltfile.Open(c.file, &bbolt.Options{Timeout: time.Second}, true /* values are encrypted */)
	c.db.Store(db)
	return c.trackDamage(err)
}

// trackDamage returns err, and sets isDamaged if err reports a damaged file.
func (c *catalogue) trackDamage(err error) error {
	if errors.Is(err, boltfile.ErrDamaged) {
		c.isDamaged.Store(true)
	}
	return err
}

// Close closes the catalogue's file.
func (c *catalogue) Close() error {
	if db := c.db.Swap(nil); db != nil {
		return db.Close()
	}
	return nil
}

// discard closes and deletes the catalogue's file, so that the catalogue is rebuilt from the journal.
func (c *catalogue) discard() error {
	err := c.Close()
	if c.isDamaged.Swap(false) && c.OnDamaged != nil {
		c.OnDamaged()
	}
	return errors.Join(err, os.RemoveAll(c.file))
}

func (c *catalogue) view(f func(b *bbolt.Bucket)) error {
	db := c.db.Load()
	if db == nil {
		return nil
	}
	return c.trackDamage(db.View(func(tx *bbolt.Tx) error {
		if b := tx.Bucket([]byte(bucket)); b != nil {
			f(b)
		}
		return nil
	}))
}

// lastIndexed returns the position and fingerprint of the last indexed record. The position is 0 if there is no
// readable catalogue.
func (c *catalogue) lastIndexed() (position uint64, fingerprint []byte) {
	if _, err := os.Stat(c.file); err != nil || c.openFile() != nil {
		return 0, nil
	}
	_ = c.view(func(b *bbolt.Bucket) { // on error the catalogue is rebuilt
		const positionBytes = 8
		if v := b.Get([]byte(keyLast)); len(v) > positionBytes {
			position = binary.BigEndian.Uint64(v)
			fingerprint = bytes.Clone(v[positionBytes:])
		}
	})
	return position, fingerprint
}

// piecesKey returns the key prefix of the pieces of one version of an item. It includes the first 8 bytes of the
// digest.
func piecesKey(name string, digest []byte) []byte {
	return fmt.Appendf(nil, "%s%s\x00%.8x/", prefixPiece, name, digest)
}

func (c *catalogue) addEntries(batch []entry) error {
	if err := c.openFile(); err != nil {
		return err
	}
	return c.trackDamage(c.db.Load().Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists([]byte(bucket))
		if err != nil {
			return err
		}
		b.FillPercent = 0.9 // keys mostly ascend
		put := func(k string, v []byte) { err = errors.Join(err, b.Put([]byte(k), v)) }
		for _, e := range batch {
			position := binary.BigEndian.AppendUint64(nil, e.position)
			put(fmt.Sprintf("%s%05d", piecesKey(e.Name, e.Digest), e.Piece), position)
			put(keyLast, append(position, e.fingerprint...))
			// An item becomes visible only with its last piece.
			if e.Piece < e.Pieces-1 {
				continue
			}
			put(prefixName+e.Name, e.Digest)
			// An item without a sort key does not appear in lists.
			if e.Order != "" {
				put(prefixTags+e.Order, e.tags)
				put(prefixSummary+e.Order, e.summary)
			}
		}
		return err
	}))
}

// positions returns the journal positions of the pieces of an item's newest content, in order.
func (c *catalogue) positions(name string) (list []uint64, err error) {
	err = c.view(func(b *bbolt.Bucket) {
		prefix := piecesKey(name, b.Get([]byte(prefixName+name)))
		cursor := b.Cursor()
		for k, v := cursor.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			list = append(list, binary.BigEndian.Uint64(v))
		}
	})
	return list, err
}

// scan calls yield for the items whose sort key satisfies from <= order < before, and that have all of the given
// blinded tags. It proceeds in descending order, until yield returns false.
func (c *catalogue) scan(from, before, tags []byte, yield func(order, summary []byte) bool) error {
	return c.view(func(b *bbolt.Bucket) {
		cursor := b.Cursor()
		lowestKey := append([]byte(prefixTags), from...)
		startCursor := cursor.Prev
		// Start at the last key that sorts below the upper bound. If no key reaches the bound, that is the last key of
		// the bucket.
		if k, _ := cursor.Seek(append([]byte(prefixTags), before...)); k == nil {
			startCursor = cursor.Last
		}
		for k, v := startCursor(); bytes.Compare(k, lowestKey) >= 0; k, v = cursor.Prev() {
			order := k[len(prefixTags):]
			if !hasAll(v, tags) {
				continue
			}
			summary := b.Get(append([]byte(prefixSummary), order...))
			if !yield(order, summary) {
				return
			}
		}
	})
}

// hasAll reports whether itemTags contains every wanted tag. Both are concatenated hashes of tagBytes bytes each. The
// hashes are short and the search ignores their boundaries, so a rare false match is possible.
func hasAll(itemTags, wanted []byte) bool {
	for ; len(wanted) > 0; wanted = wanted[tagBytes:] {
		if !bytes.Contains(itemTags, wanted[:tagBytes]) {
			return false
		}
	}
	return true
}
