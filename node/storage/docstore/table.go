package docstore

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// KindChange is the command that puts and removes documents. The number is part of the storage format.
const KindChange uint16 = 630

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindChange} }

// A key consists of the collection's name, one of these infixes, and a suffix. Each comment below has the form "suffix
// → stored value". Every write to a collection gets the next change number.
const (
	keyCounters    = "/t" // no suffix → counters
	keyDoc         = "/c" // document ID → docMeta, followed by the encrypted document
	keyChangeIndex = "/p" // change number of a document's latest write → document ID
	keyRemoved     = "/r" // change number of a removal → document ID
)

const (
	keyBytesMax = 128
	docBytesMax = 1 << 20
	removedMax  = 2000 // removals remembered per collection; a reader that missed more reloads everything
)

// Refusal codes of the table.
const (
	codeChanged uint32 = iota + 1
	codeFull
)

type command struct {
	Object string  `json:"object,omitempty"`
	Action string  `json:"what,omitempty"`
	Writes []write `json:"writes"`
}

// write stores a document, or removes it if Sealed, the encrypted document, is nil.
type write struct {
	Collection string `json:"d"`
	// MaxDocs is the collection's limit. The proposer puts it into the command, so that replicas of different releases
	// apply the same limit.
	MaxDocs     uint64 `json:"most"`
	ID          string `json:"id"`
	FromVersion uint32 `json:"from,omitempty"` // the version that it replaces; 0 for a new document
	Sealed      []byte `json:"sealed,omitempty"`
}

// counters holds the counts of a collection: the number of its latest change, its documents, and the removals that it
// remembers. Floor is the change number of the newest removal that has been forgotten.
type counters struct{ Changes, Docs, Removed, Floor uint64 }

// docMeta is the unencrypted metadata of a document. Change is the change number of its latest write, and At is the
// time of that write in Unix nanoseconds. Version starts at 1, so 0 means that the document does not exist.
type docMeta struct {
	Change  uint64
	At      int64
	Version uint32
}

// decode reads counters or a docMeta. Empty input yields the zero value.
func decode[T counters | docMeta](b []byte) (v T, rest []byte) {
	n, _ := binary.Decode(b, binary.BigEndian, &v)
	return v, b[n:]
}

func encode[T counters | docMeta](v T) []byte {
	b, _ := binary.Append(nil, binary.BigEndian, v) // cannot fail: both types have a fixed size
	return b
}

func numberedKey(prefix string, n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), n)
}

// Table is the table of the ledger (the site's Raft-replicated state) that stores the documents. All its state is in
// its bbolt bucket. In error messages, "cabinet" means this table and "card" means a document.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply executes one command.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Kind != KindChange || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to the cabinet: upgrade this node",
			c.Kind, c.Version)
	}
	var body command
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("read a change of cards: %w", err)
	}
	if err := validateWrites(tx.Bucket(), body.Writes); err != nil {
		return nil, err
	}
	for i, w := range body.Writes {
		if err := w.apply(tx.Bucket(), c.At.UnixNano()); err != nil {
			return nil, err
		}
		// Notify the collection's watchers, once for each run of writes to the same collection.
		if i == 0 || body.Writes[i-1].Collection != w.Collection {
			tx.Wake(w.Collection)
		}
	}
	return nil, nil
}

// validateWrites checks sizes, versions and collection limits before anything is written, so that a command applies
// completely or not at all.
func validateWrites(b *bbolt.Bucket, writes []write) error {
	seen := map[string]bool{}
	netAddedDocs := map[string]int{}
	for _, w := range writes {
		key := w.Collection + keyDoc + w.ID
		if w.ID == "" || len(key) > keyBytesMax || len(w.Sealed) > docBytesMax || seen[key] {
			return fmt.Errorf("the card %.80q is too large, has no name, or is changed twice", key)
		}
		seen[key] = true
		stored, _ := decode[docMeta](b.Get([]byte(key)))
		isNew := w.FromVersion == 0
		isRemoval := w.Sealed == nil
		switch {
		// The version must match, and a document that does not exist cannot be removed.
		case stored.Version != w.FromVersion, isNew && isRemoval:
			return &ledger.Refusal{
				Code: codeChanged,
				Text: fmt.Sprintf("%s %s is at version %d, not %d", w.Collection, w.ID, stored.Version, w.FromVersion),
			}
		case isRemoval:
			netAddedDocs[w.Collection]--
		case isNew:
			counts, _ := decode[counters](b.Get([]byte(w.Collection + keyCounters)))
			netAddedDocs[w.Collection]++
			if int(counts.Docs)+netAddedDocs[w.Collection] > int(w.MaxDocs) {
				return &ledger.Refusal{
					Code: codeFull,
					Text: describeLimit(w),
				}
			}
		}
	}
	return nil
}

func (w write) apply(b *bbolt.Bucket, at int64) (err error) {
	key := []byte(w.Collection + keyDoc + w.ID)
	counts, _ := decode[counters](b.Get([]byte(w.Collection + keyCounters)))
	counts.Changes++
	// If the document exists, take its old version out of the count and the change index.
	if old, _ := decode[docMeta](b.Get(key)); old.Version != 0 {
		counts.Docs--
		err = b.Delete(numberedKey(w.Collection+keyChangeIndex, old.Change))
	}
	if w.Sealed != nil {
		counts.Docs++
		meta := docMeta{Change: counts.Changes, At: at, Version: w.FromVersion + 1}
		err = errors.Join(err, b.Put(key, append(encode(meta), w.Sealed...)),
			b.Put(numberedKey(w.Collection+keyChangeIndex, counts.Changes), []byte(w.ID)))
	} else {
		counts.Removed++
		err = errors.Join(err, b.Delete(key), b.Put(numberedKey(w.Collection+keyRemoved, counts.Changes), []byte(w.ID)))
	}
	// Forget the oldest removal. Its change number is the last 8 bytes of its key.
	if counts.Removed > removedMax {
		oldest, _ := b.Cursor().Seek(numberedKey(w.Collection+keyRemoved, counts.Floor+1))
		counts.Removed = removedMax
		counts.Floor = binary.BigEndian.Uint64(oldest[len(oldest)-8:])
		err = errors.Join(err, b.Delete(bytes.Clone(oldest)))
	}
	return errors.Join(err, b.Put([]byte(w.Collection+keyCounters), encode(counts)))
}

// Describe returns the object and the action of a command, for the audit trail.
func Describe(body []byte) (object, action string) {
	// "what" is the JSON name of command.Action.
	var c struct{ Object, What string }
	_ = json.Unmarshal(body, &c) // the table has already refused unreadable commands
	return c.Object, c.What
}

func describeLimit(w write) string {
	return fmt.Sprintf("a site keeps at most %d %s", w.MaxDocs, w.Collection)
}
