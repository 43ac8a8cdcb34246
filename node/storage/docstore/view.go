package docstore

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"sync"
	"time"

	"go.etcd.io/bbolt"
)

// untypedCollection implements [Collection].
type untypedCollection struct {
	store   *Store
	name    string
	maxDocs int
	newDoc  func() Document
	merge   func(cached any, diff Difference) any // [mergeDifference] for the collection's type

	mu         sync.Mutex
	docs       any    // caches the documents by ID, as a map of the collection's type
	lastChange uint64 // number of the latest change that docs includes
}

func (co *untypedCollection) watch() <-chan struct{} { return co.store.Ledger.WatchTopic(co.name) }

func (co *untypedCollection) put(doc Document) Change {
	// A write differs from a removal only in that it carries the document.
	c := co.remove(doc)
	c.doc = doc
	return c
}

func (co *untypedCollection) remove(doc Document) Change {
	h := doc.Heading()
	return Change{write: write{Collection: co.name, MaxDocs: uint64(co.maxDocs), ID: h.ID, FromVersion: h.Version}}
}

func (co *untypedCollection) since(change uint64) (diff Difference, err error) {
	type stored struct{ id, value []byte }
	var found []stored
	err = co.store.Ledger.View(func(b *bbolt.Bucket) error {
		counts, _ := decode[counters](b.Get([]byte(co.name + keyCounters)))
		diff.Change = counts.Changes
		// Only recent removals are remembered, and Floor is the number of the newest forgotten one. Return everything
		// if the caller has missed such a removal, or if change is ahead of the collection.
		diff.Full = change < counts.Floor || change > counts.Changes
		if diff.Full {
			change = 0
		}
		for id := range idsAfter(b, co.name+keyRemoved, change) {
			diff.Removed = append(diff.Removed, string(id))
		}
		for id := range idsAfter(b, co.name+keyChangeIndex, change) {
			found = append(found, stored{bytes.Clone(id), bytes.Clone(b.Get(append([]byte(co.name+keyDoc), id...)))})
		}
		return nil
	})
	for _, s := range found { // outside the transaction, because decrypting may wait for a key
		doc, err := co.decrypt(string(s.id), s.value)
		if err != nil {
			return diff, fmt.Errorf("read %s of the %s: %w", s.id, co.name, err)
		}
		diff.Put = append(diff.Put, doc)
	}
	return diff, err
}

// idsAfter iterates over the index under prefix, which maps change numbers to document IDs, starting after change.
func idsAfter(b *bbolt.Bucket, prefix string, change uint64) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		c := b.Cursor()
		for k, id := c.Seek(numberedKey(prefix, change+1)); bytes.HasPrefix(k, []byte(prefix)); k, id = c.Next() {
			if !yield(id) {
				return
			}
		}
	}
}

func (co *untypedCollection) decrypt(id string, value []byte) (Document, error) {
	meta, sealed := decode[docMeta](value)
	plain, err := co.store.Sealer.Open(nil, sealed, sealContext(co.name, id))
	if err != nil {
		return nil, err
	}
	doc := co.newDoc()
	if err := json.Unmarshal(plain, doc); err != nil {
		return nil, err
	}
	*doc.Heading() = Head{ID: id, Version: meta.Version, Changed: time.Unix(0, meta.At).UTC()}
	return doc, nil
}

func (co *untypedCollection) read() (docs any, change uint64, err error) {
	co.mu.Lock()
	defer co.mu.Unlock()
	diff, err := co.since(co.lastChange)
	if err == nil && diff.Change != co.lastChange {
		co.docs = co.merge(co.docs, diff)
		co.lastChange = diff.Change
	}
	return co.docs, co.lastChange, err
}

func (co *untypedCollection) load(id string) (Document, error) {
	var value []byte
	err := co.store.Ledger.View(func(b *bbolt.Bucket) error {
		value = bytes.Clone(b.Get([]byte(co.name + keyDoc + id)))
		return nil
	})
	if err != nil {
		return nil, err
	}
	if value == nil {
		return nil, co.unknownError(id)
	}
	doc, err := co.decrypt(id, value)
	if err != nil {
		return nil, fmt.Errorf("read %s of the %s: %w", id, co.name, err)
	}
	return doc, nil
}

func (co *untypedCollection) count() (n uint64) {
	_ = co.store.Ledger.View(func(b *bbolt.Bucket) error { // reading the documents reports the error
		counts, _ := decode[counters](b.Get([]byte(co.name + keyCounters)))
		n = counts.Docs
		return nil
	})
	return n
}

func (co *untypedCollection) unknownError(id string) error {
	return fmt.Errorf("%w: %.80q among the %s", ErrUnknown, id, co.name)
}
