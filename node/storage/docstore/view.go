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

// Difference is what has become of a collection since one of its changes.
type Difference[T Document] struct {
	Whole   bool     // Put is all there is: forget the rest
	Removed []string // comes before Put, for a document may be back
	Put     []T
	Change  uint64 // the number of the latest
}

// Since returns what has changed after the change of that number.
func (d *Collection[T]) Since(change uint64) (diff Difference[T], err error) {
	type stored struct{ id, value []byte }
	var found []stored
	err = d.cabinet.Ledger.View(func(b *bbolt.Bucket) error {
		t, _ := decode[tally](b.Get([]byte(d.name + keyTally)))
		if diff.Change, diff.Whole = t.Changes, change < t.Floor || change > t.Changes; diff.Whole {
			change = 0
		}
		for id := range after(b, d.name+keyRemoved, change) {
			diff.Removed = append(diff.Removed, string(id))
		}
		for id := range after(b, d.name+keyPut, change) {
			found = append(found, stored{bytes.Clone(id), bytes.Clone(b.Get(append([]byte(d.name+keyCard), id...)))})
		}
		return nil
	})
	for _, s := range found { // outside the transaction: opening may wait for a key
		card, err := d.open(string(s.id), s.value)
		if err != nil {
			return diff, fmt.Errorf("read %s of the %s: %w", s.id, d.name, err)
		}
		diff.Put = append(diff.Put, card)
	}
	return diff, err
}

func after(b *bbolt.Bucket, prefix string, change uint64) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		c := b.Cursor()
		for k, id := c.Seek(numbered(prefix, change+1)); bytes.HasPrefix(k, []byte(prefix)); k, id = c.Next() {
			if !yield(id) {
				return
			}
		}
	}
}

func (d *Collection[T]) open(id string, value []byte) (card T, err error) {
	s, sealed := decode[stamp](value)
	plain, err := d.cabinet.Sealer.Open(nil, sealed, sealContext(d.name, id))
	if err == nil {
		err = json.Unmarshal(plain, &card)
	}
	if err == nil {
		*card.Heading() = Head{ID: id, Version: s.Version, Changed: time.Unix(0, s.At).UTC()}
	}
	return card, err
}

// Read returns all documents by ID, and the number of the latest change. It opens only those that have changed since the last call; the map is never changed again.
func (d *Collection[T]) Read() (map[string]T, uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	diff, err := d.Since(d.change)
	if err != nil || diff.Change == d.change {
		return d.cards, d.change, err
	}
	cards := map[string]T{}
	if !diff.Whole && d.cards != nil {
		cards = maps.Clone(d.cards)
	}
	for _, id := range diff.Removed {
		delete(cards, id)
	}
	for _, card := range diff.Put {
		cards[card.Heading().ID] = card
	}
	d.cards, d.change = cards, diff.Change
	return cards, d.change, nil
}

// Len counts the documents without opening any. It is 0 while the ledger cannot be read.
func (d *Collection[T]) Len() (n uint64) {
	_ = d.cabinet.Ledger.View(func(b *bbolt.Bucket) error { // whoever reads the documents gets the error
		t, _ := decode[tally](b.Get([]byte(d.name + keyTally)))
		n = t.Cards
		return nil
	})
	return n
}

// All is Read for who does not count changes.
func (d *Collection[T]) All() (map[string]T, error) {
	cards, _, err := d.Read()
	return cards, err
}

// Get returns one document, or ErrUnknown.
func (d *Collection[T]) Get(id string) (T, error) {
	cards, err := d.All()
	card, ok := cards[id]
	if err == nil && !ok {
		err = fmt.Errorf("%w: %.80q among the %s", ErrUnknown, id, d.name)
	}
	return card, err
}
