package docstore

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"time"

	"go.etcd.io/bbolt"
)

// Difference lists the changes to a collection after a given change number. Every write to a collection gets the next
// change number.
type Difference[T Document] struct {
	Full    bool     // Put holds the whole collection; discard all other documents
	Removed []string // apply before Put, because a document may have been created again
	Put     []T
	Change  uint64 // number of the latest change
}

// Since returns the changes after the given change number.
func (co *Collection[T]) Since(change uint64) (diff Difference[T], err error) {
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

func (co *Collection[T]) decrypt(id string, value []byte) (doc T, err error) {
	meta, sealed := decode[docMeta](value)
	plain, err := co.store.Sealer.Open(nil, sealed, sealContext(co.name, id))
	if err == nil {
		err = json.Unmarshal(plain, &doc)
	}
	if err == nil {
		*doc.Heading() = Head{ID: id, Version: meta.Version, Changed: time.Unix(0, meta.At).UTC()}
	}
	return doc, err
}

// Read returns all documents by ID, and the number of the latest change. It decrypts only the documents that changed
// since the last call. The returned map is never modified afterwards.
func (co *Collection[T]) Read() (map[string]T, uint64, error) {
	co.mu.Lock()
	defer co.mu.Unlock()
	diff, err := co.Since(co.lastChange)
	if err != nil || diff.Change == co.lastChange {
		return co.docs, co.lastChange, err
	}
	docs := map[string]T{}
	if !diff.Full && co.docs != nil {
		docs = maps.Clone(co.docs)
	}
	for _, id := range diff.Removed {
		delete(docs, id)
	}
	for _, doc := range diff.Put {
		docs[doc.Heading().ID] = doc
	}
	co.docs = docs
	co.lastChange = diff.Change
	return docs, co.lastChange, nil
}

// Len returns the number of documents without decrypting any. It returns 0 while the ledger cannot be read.
func (co *Collection[T]) Len() (n uint64) {
	_ = co.store.Ledger.View(func(b *bbolt.Bucket) error { // reading the documents reports the error
		counts, _ := decode[counters](b.Get([]byte(co.name + keyCounters)))
		n = counts.Docs
		return nil
	})
	return n
}

// All is like Read, without the change number.
func (co *Collection[T]) All() (map[string]T, error) {
	docs, _, err := co.Read()
	return docs, err
}

// Get returns one document, or ErrUnknown.
func (co *Collection[T]) Get(id string) (T, error) {
	docs, err := co.All()
	doc, ok := docs[id]
	if err == nil && !ok {
		err = fmt.Errorf("%w: %.80q among the %s", ErrUnknown, id, co.name)
	}
	return doc, err
}
