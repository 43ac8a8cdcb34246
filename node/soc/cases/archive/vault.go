package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"fengsui/gmcrypto"
)

// pieceBytes leaves room for the label in a record of the journal.
const pieceBytes = 160 << 10

// ErrUnknown says that nothing of that name is kept, or no longer.
var ErrUnknown = errors.New("it is not in the archive")

// Journal is the site's own records of one type.
type Journal interface {
	// Append returns when the records are committed, in their order.
	Append(ctx context.Context, records [][]byte) error
	// Read shows the records from a position on, the first being 1, while each returns true. It returns where to go on.
	Read(ctx context.Context, from uint64, each func(position uint64, record []byte) bool) (uint64, error)
}

// Item is what is put in the vault. It replaces an earlier one of its name.
type Item struct {
	Name    string          `json:"name"`
	Order   string          `json:"order,omitempty"` // its place in lists; "": it is in none
	Tags    []string        `json:"tags,omitempty"`
	Summary json.RawMessage `json:"card,omitempty"` // what lists show
	Content []byte          `json:"-"`
}

// pieceHeader stands before each piece of an item's content.
type pieceHeader struct {
	Item
	Digest []byte `json:"digest"`
	Piece  int    `json:"piece"`
	Pieces int    `json:"pieces"`
}

// Vault is the archive as one node sees it.
type Vault struct {
	journal Journal
	sealer  *gmcrypto.Sealer
	catalogue

	updating chan struct{}
	next     uint64 // in the journal; 0 until the catalogue was compared with it
}

// New returns a vault whose catalogue lies in file. That is made when there is something to list.
func New(file string, journal Journal, sealer *gmcrypto.Sealer) *Vault {
	return &Vault{journal: journal, sealer: sealer, catalogue: catalogue{file: file}, updating: make(chan struct{}, 1)}
}

const sealContext = "fengsui vault v1"

// Put commits items, whose content is not empty.
func (v *Vault) Put(ctx context.Context, items ...Item) error {
	var records [][]byte
	for _, item := range items {
		sum, pieces := gmcrypto.SM3(item.Content), slices.Collect(slices.Chunk(item.Content, pieceBytes))
		for i, piece := range pieces {
			head, err := json.Marshal(pieceHeader{item, sum[:], i, len(pieces)})
			if err != nil {
				return fmt.Errorf("label %s: %w", item.Name, err)
			}
			records = append(records, v.sealer.Seal(nil, slices.Concat(head, []byte("\n"), piece), []byte(sealContext)))
		}
	}
	if err := v.journal.Append(ctx, records); err != nil {
		return fmt.Errorf("write to the archive: %w", err)
	}
	return v.Update(ctx)
}

func (v *Vault) decodeRecord(record []byte) (l pieceHeader, piece []byte, err error) {
	plain, err := v.sealer.Open(nil, record, []byte(sealContext))
	if err != nil {
		return l, nil, err
	}
	head, piece, _ := bytes.Cut(plain, []byte("\n"))
	err = json.Unmarshal(head, &l)
	return l, piece, err
}

// Get returns the content of an item, checked against its digest.
func (v *Vault) Get(ctx context.Context, name string) ([]byte, error) {
	positions, err := v.positions(name)
	if err != nil {
		return nil, err
	}
	var content, want []byte
	for _, at := range positions {
		record, err := v.recordAt(ctx, at)
		if err != nil {
			return nil, err
		}
		l, piece, err := v.decodeRecord(record)
		if err != nil {
			return nil, fmt.Errorf("read %s in the archive: %w", name, err)
		}
		content, want = append(content, piece...), l.Digest
	}
	if sum := gmcrypto.SM3(content); !bytes.Equal(sum[:], want) {
		return nil, ErrUnknown
	}
	return content, nil
}

func (v *Vault) recordAt(ctx context.Context, at uint64) (found []byte, err error) {
	_, err = v.journal.Read(ctx, at, func(position uint64, record []byte) bool {
		if position == at {
			found = bytes.Clone(record)
		}
		return false
	})
	if err == nil && found == nil {
		err = ErrUnknown
	}
	return found, err
}

// catalogueBatchSize go into the catalogue in one transaction.
const catalogueBatchSize = 5000

// Update brings the catalogue up to the end of the journal.
func (v *Vault) Update(ctx context.Context) error {
	select {
	case v.updating <- struct{}{}:
		defer func() { <-v.updating }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if v.next == 0 {
		if err := v.resume(ctx); err != nil {
			return err
		}
	}
	for canRetry := true; ; {
		if v.broken.Load() {
			v.next = 1
			if err := v.discard(); err != nil {
				return err
			}
		}
		var batch []entry
		next, err := v.journal.Read(ctx, v.next, func(position uint64, record []byte) bool {
			if l, _, err := v.decodeRecord(record); err == nil { // else of an earlier life of the site, whose key is gone
				batch = append(batch, entry{l, position, recordMark(record), v.blindTags(l.Tags), v.sealer.Seal(nil, l.Summary, []byte(l.Order))})
			}
			return len(batch) < catalogueBatchSize
		})
		if err == nil && len(batch) > 0 {
			err = v.addEntries(batch)
		}
		if canRetry && v.broken.Load() {
			canRetry = false
			continue
		}
		if err != nil {
			return fmt.Errorf("catalogue the archive: %w", err)
		}
		if v.next = next; len(batch) < catalogueBatchSize {
			return nil
		}
	}
}

// recordMark tells a record from all others by the end of its seal.
func recordMark(record []byte) []byte { return bytes.Clone(record[max(0, len(record)-16):]) }

// resume goes on where the catalogue ends if the journal has the same record there. After a restore it has not.
func (v *Vault) resume(ctx context.Context) error {
	if position, mark := v.lastIndexed(); position > 0 {
		record, err := v.recordAt(ctx, position)
		if err != nil && !errors.Is(err, ErrUnknown) {
			return err
		}
		if bytes.Equal(recordMark(record), mark) {
			v.next = position + 1
			return nil
		}
	}
	v.next = 1
	return v.discard()
}

const tagBytes = 4

func (v *Vault) blindTags(tags []string) []byte {
	var b []byte
	for _, tag := range tags {
		b = append(b, v.sealer.BlindIndex("vault", []byte(tag))[:tagBytes]...)
	}
	return b
}

// ScanSummaries shows the cards with from <= order < before that have all the tags, the last first, while each returns true. Rarely one without them is among these.
func (v *Vault) ScanSummaries(from, before string, tags []string, each func(summary []byte) bool) error {
	var openErr error
	err := v.scan([]byte(from), []byte(before), v.blindTags(tags), func(order, sealed []byte) bool {
		var summary []byte
		summary, openErr = v.sealer.Open(nil, sealed, order)
		return openErr == nil && each(summary)
	})
	return errors.Join(err, openErr)
}
