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

// KindChange is the command that puts and removes documents. The number is a file format.
const KindChange uint16 = 630

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindChange} }

// The keys of a collection are its name, one of these, and what stands beside it.
const (
	keyTally   = "/t" // → tally
	keyCard    = "/c" // ID → stamp, sealed document
	keyPut     = "/p" // number of a document's latest change → ID
	keyRemoved = "/r" // number of a removal → ID
)

const (
	idBytesMax   = 128
	cardBytesMax = 1 << 20
	removedMax   = 2000 // removals that a collection remembers; a reader who has missed more begins anew
)

// Refusal codes of the table.
const (
	codeChanged uint32 = iota + 1
	codeFull
)

type command struct {
	Object string  `json:"object,omitempty"`
	What   string  `json:"what,omitempty"`
	Writes []write `json:"writes"`
}

// write puts a document; without Sealed it removes one.
type write struct {
	Drawer string `json:"d"`
	Most   uint64 `json:"most"` // cards in the collection: the proposer's word, so that replicas of two releases agree
	ID     string `json:"id"`
	From   uint32 `json:"from,omitempty"` // the version it replaces; 0: there is none
	Sealed []byte `json:"sealed,omitempty"`
}

// tally counts for a collection. Removals up to the change Floor are forgotten.
type tally struct{ Changes, Cards, Removed, Floor uint64 }

// stamp is what the table knows of a document.
type stamp struct {
	Change  uint64
	At      int64
	Version uint32
}

// decode reads a tally or a stamp; of nothing it makes the zero value.
func decode[T tally | stamp](b []byte) (v T, rest []byte) {
	n, _ := binary.Decode(b, binary.BigEndian, &v)
	return v, b[n:]
}

func encode[T tally | stamp](v T) []byte {
	b, _ := binary.Append(nil, binary.BigEndian, v) // both have a fixed size
	return b
}

func numbered(prefix string, n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), n)
}

// Table keeps the documents. All its state lies in the bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply carries out one command.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Kind != KindChange || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to the cabinet: upgrade this node", c.Kind, c.Version)
	}
	var body command
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("read a change of cards: %w", err)
	}
	if err := admit(tx.Bucket(), body.Writes); err != nil {
		return nil, err
	}
	for i, w := range body.Writes {
		if err := w.apply(tx.Bucket(), c.At.UnixNano()); err != nil {
			return nil, err
		}
		if i == 0 || body.Writes[i-1].Drawer != w.Drawer {
			tx.Wake(w.Drawer)
		}
	}
	return nil, nil
}

func admit(b *bbolt.Bucket, writes []write) error {
	seen, more := map[string]bool{}, map[string]int{}
	for _, w := range writes {
		key := w.Drawer + keyCard + w.ID
		if w.ID == "" || len(key) > idBytesMax || len(w.Sealed) > cardBytesMax || seen[key] {
			return fmt.Errorf("the card %.80q is too large, has no name, or is changed twice", key)
		}
		seen[key] = true
		present, _ := decode[stamp](b.Get([]byte(key)))
		switch {
		case present.Version != w.From, w.From == 0 && w.Sealed == nil:
			return &ledger.Refusal{Code: codeChanged, Text: fmt.Sprintf("%s %s is at version %d, not %d", w.Drawer, w.ID, present.Version, w.From)}
		case w.Sealed == nil:
			more[w.Drawer]--
		case w.From == 0:
			t, _ := decode[tally](b.Get([]byte(w.Drawer + keyTally)))
			if more[w.Drawer]++; int(t.Cards)+more[w.Drawer] > int(w.Most) {
				return &ledger.Refusal{Code: codeFull, Text: fmt.Sprintf("a site keeps at most %d %s", w.Most, w.Drawer)}
			}
		}
	}
	return nil
}

func (w write) apply(b *bbolt.Bucket, at int64) (err error) {
	key := []byte(w.Drawer + keyCard + w.ID)
	t, _ := decode[tally](b.Get([]byte(w.Drawer + keyTally)))
	t.Changes++
	if old, _ := decode[stamp](b.Get(key)); old.Version != 0 {
		t.Cards--
		err = b.Delete(numbered(w.Drawer+keyPut, old.Change))
	}
	if w.Sealed != nil {
		t.Cards++
		err = errors.Join(err, b.Put(key, append(encode(stamp{t.Changes, at, w.From + 1}), w.Sealed...)), b.Put(numbered(w.Drawer+keyPut, t.Changes), []byte(w.ID)))
	} else {
		t.Removed++
		err = errors.Join(err, b.Delete(key), b.Put(numbered(w.Drawer+keyRemoved, t.Changes), []byte(w.ID)))
	}
	if t.Removed > removedMax {
		oldest, _ := b.Cursor().Seek(numbered(w.Drawer+keyRemoved, t.Floor+1))
		t.Removed, t.Floor = removedMax, binary.BigEndian.Uint64(oldest[len(oldest)-8:])
		err = errors.Join(err, b.Delete(bytes.Clone(oldest)))
	}
	return errors.Join(err, b.Put([]byte(w.Drawer+keyTally), encode(t)))
}

// About says of a command what it concerns and does, for the audit.
func About(body []byte) (object, what string) {
	var c struct{ Object, What string }
	_ = json.Unmarshal(body, &c) // the table has refused what cannot be read
	return c.Object, c.What
}
