package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"fengsui/gmcrypto"
	"fengsui/internal/ctxsync"
)

// pieceBytes is the maximum size of one piece of an item's content. It leaves space for the pieceHeader in a journal
// record.
const pieceBytes = 160 << 10

// ErrUnknown means that the archive has no item with that name, or no longer has it.
var ErrUnknown = errors.New("it is not in the archive")

// Journal stores this site's own records of one type.
type Journal interface {
	// Append commits the records in order, and returns when they are committed.
	Append(ctx context.Context, records [][]byte) error
	// Read calls each for the records from a position on, until it returns false. The first position is 1. Read returns
	// the position at which to continue.
	Read(ctx context.Context, from uint64, each func(position uint64, record []byte) bool) (uint64, error)
}

// Item is an entry of the vault. It replaces any earlier item with the same name.
type Item struct {
	Name    string          `json:"name"`
	Order   string          `json:"order,omitempty"` // sort key in lists; "" keeps the item out of them
	Tags    []string        `json:"tags,omitempty"`
	Summary json.RawMessage `json:"card,omitempty"` // the data shown in lists
	Content []byte          `json:"-"`
}

// pieceHeader precedes each piece of an item's content in a journal record. Digest is the hash of the whole content.
// Piece is the index of this piece, from 0, and Pieces is their total number.
type pieceHeader struct {
	Item
	Digest []byte `json:"digest"`
	Piece  int    `json:"piece"`
	Pieces int    `json:"pieces"`
}

// Vault gives one node access to the archive of cases. The archive's items are stored, encrypted, in the site's
// journal, with one record for each piece of an item. The catalogue is this node's index of the items.
type Vault struct {
	journal Journal
	sealer  *gmcrypto.Sealer
	catalogue

	updateMu     ctxsync.Mutex // lets one Update run at a time
	nextPosition uint64        // next journal position to index; 0 until the catalogue has been checked against the journal
}

// New returns a vault whose catalogue is stored in file. The file is created when there is something to list.
func New(file string, journal Journal, sealer *gmcrypto.Sealer) *Vault {
	return &Vault{journal: journal, sealer: sealer, catalogue: catalogue{file: file}}
}

const sealContext = "fengsui vault v1"

// Put commits items. Their content must not be empty.
func (v *Vault) Put(ctx context.Context, items ...Item) error {
	var records [][]byte
	for _, item := range items {
		sum := gmcrypto.SM3(item.Content)
		pieces := slices.Collect(slices.Chunk(item.Content, pieceBytes))
		for i, piece := range pieces {
			headerJSON, err := json.Marshal(pieceHeader{Item: item, Digest: sum[:], Piece: i, Pieces: len(pieces)})
			if err != nil {
				return fmt.Errorf("label %s: %w", item.Name, err)
			}
			records = append(records,
				v.sealer.Seal(nil, slices.Concat(headerJSON, []byte("\n"), piece), []byte(sealContext)))
		}
	}
	if err := v.journal.Append(ctx, records); err != nil {
		return fmt.Errorf("write to the archive: %w", err)
	}
	return v.Update(ctx)
}

func (v *Vault) decodeRecord(record []byte) (header pieceHeader, piece []byte, err error) {
	plain, err := v.sealer.Open(nil, record, []byte(sealContext))
	if err != nil {
		return header, nil, err
	}
	headerJSON, piece, _ := bytes.Cut(plain, []byte("\n"))
	err = json.Unmarshal(headerJSON, &header)
	return header, piece, err
}

// Get returns the content of an item. It returns ErrUnknown if the item is not in the archive, or if its pieces do not
// add up to its digest.
func (v *Vault) Get(ctx context.Context, name string) ([]byte, error) {
	positions, err := v.positions(name)
	if err != nil {
		return nil, err
	}
	var content, wantDigest []byte
	for _, position := range positions {
		record, err := v.recordAt(ctx, position)
		if err != nil {
			return nil, err
		}
		header, piece, err := v.decodeRecord(record)
		if err != nil {
			return nil, fmt.Errorf("read %s in the archive: %w", name, err)
		}
		content = append(content, piece...)
		wantDigest = header.Digest
	}
	if sum := gmcrypto.SM3(content); !bytes.Equal(sum[:], wantDigest) {
		return nil, ErrUnknown
	}
	return content, nil
}

func (v *Vault) recordAt(ctx context.Context, wanted uint64) (result []byte, err error) {
	_, err = v.journal.Read(ctx, wanted, func(position uint64, record []byte) bool {
		if position == wanted {
			result = bytes.Clone(record)
		}
		return false
	})
	if err == nil && result == nil {
		err = ErrUnknown
	}
	return result, err
}

// catalogueBatchSize is the number of entries written to the catalogue in one transaction.
const catalogueBatchSize = 5000

// Update brings the catalogue up to the end of the journal.
func (v *Vault) Update(ctx context.Context) error {
	if err := v.updateMu.Lock(ctx); err != nil {
		return err
	}
	defer v.updateMu.Unlock()
	if v.nextPosition == 0 {
		if err := v.resume(ctx); err != nil {
			return err
		}
	}
	canRetry := true
	for {
		// v.isDamaged is set when the catalogue's file is found to be damaged. Discard the file, and index the journal
		// again from its first position.
		if v.isDamaged.Load() {
			v.nextPosition = 1
			if err := v.discard(); err != nil {
				return err
			}
		}
		var batch []entry
		next, err := v.journal.Read(ctx, v.nextPosition, func(position uint64, record []byte) bool {
			// A record that cannot be decoded is skipped. It was written in an earlier epoch (generation) of the site's
			// journal, under a key that has been lost.
			if header, _, err := v.decodeRecord(record); err == nil {
				batch = append(batch, entry{
					pieceHeader: header,
					position:    position,
					fingerprint: recordFingerprint(record),
					tags:        v.blindTags(header.Tags),
					summary:     v.sealer.Seal(nil, header.Summary, []byte(header.Order)),
				})
			}
			return len(batch) < catalogueBatchSize
		})
		if err == nil && len(batch) > 0 {
			err = v.addEntries(batch)
		}
		// If the catalogue turns out to be damaged, rebuild it once.
		if canRetry && v.isDamaged.Load() {
			canRetry = false
			continue
		}
		if err != nil {
			return fmt.Errorf("catalogue the archive: %w", err)
		}
		v.nextPosition = next
		if len(batch) < catalogueBatchSize {
			return nil
		}
	}
}

// recordFingerprint returns the last 16 bytes of an encrypted record, which identify it uniquely.
func recordFingerprint(record []byte) []byte { return bytes.Clone(record[max(0, len(record)-16):]) }

// resume sets the position from which Update continues. If the journal still has the record that was indexed last, that
// is the position after it. Otherwise, as after a restore, resume discards the catalogue and starts from the beginning.
func (v *Vault) resume(ctx context.Context) error {
	if position, fingerprint := v.lastIndexed(); position > 0 {
		record, err := v.recordAt(ctx, position)
		if err != nil && !errors.Is(err, ErrUnknown) {
			return err
		}
		if bytes.Equal(recordFingerprint(record), fingerprint) {
			v.nextPosition = position + 1
			return nil
		}
	}
	v.nextPosition = 1
	return v.discard()
}

const tagBytes = 4

// blindTags concatenates a short keyed hash of each tag, so that the catalogue can be searched without storing the tags
// in clear.
func (v *Vault) blindTags(tags []string) []byte {
	var b []byte
	for _, tag := range tags {
		b = append(b, v.sealer.BlindIndex("vault", []byte(tag))[:tagBytes]...)
	}
	return b
}

// ScanSummaries calls each with the summaries of the items that have all the given tags and an Order in the range
// [from, before). It goes from the highest Order down, until each returns false. Tags are matched by short hashes, so
// an item without a tag may match in rare cases.
func (v *Vault) ScanSummaries(from, before string, tags []string, each func(summary []byte) bool) error {
	var openErr error
	err := v.scan([]byte(from), []byte(before), v.blindTags(tags), func(order, sealed []byte) bool {
		var summary []byte
		summary, openErr = v.sealer.Open(nil, sealed, order)
		return openErr == nil && each(summary)
	})
	return errors.Join(err, openErr)
}
