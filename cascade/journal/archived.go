package journal

import (
	"context"
	"encoding/binary"
	"fmt"
)

// Archive reads entries that have been moved from the replicated state to segment files.
//
// An entry is either a batch of records, or a gap that stands for discarded records. It belongs to a stream, which is a
// hash chain of one site's records of one class (a priority category). Its position is the index of its first record
// among all records of its class at this site.
type Archive interface {
	// Around returns the entry at position, together with the entries that its segment file stores next to it, in
	// order. run is a range of entries. It must have been archived as one segment file and removed from the replicated
	// state. If the entries cannot be read, the error is an *UnreadableError that gives their range.
	Around(ctx context.Context, run *Run, position uint64) ([]*Entry, error)
	// Holds reports whether a segment contains a batch of the stream that ends at seq with the given head. A head is
	// the hash of the stream's chain up to that sequence number.
	Holds(ctx context.Context, l Stream, seq uint64, head Hash) (bool, error)
}

// UnreadableError is the error that an Archive returns when records are currently unreadable: their file is damaged,
// and no other copy has that part. The reader should continue after them, and report them as missing.
type UnreadableError struct {
	First, End uint64 // position of the first record, and the position after the last
	Err        error
}

// Error reports the number of unreadable records and the cause.
func (u *UnreadableError) Error() string {
	return fmt.Sprintf("%d records cannot be read: %v", u.End-u.First, u.Err)
}

// Unwrap returns the cause.
func (u *UnreadableError) Unwrap() error { return u.Err }

// Records decrypts a batch with s and decodes its records. An entry holds its records either compressed and encrypted,
// or as they are in e.plain. e.Lane is the entry's stream, and e.First is the sequence number of its first record.
func (c *Codec) Records(e *Entry, s Sealer) ([]Record, error) {
	var own scratch
	return c.openRecords(&own, e, s)
}

// VisitRecords is like [Codec.Records], but reuses its memory. The records are valid only until visit returns.
func (c *Codec) VisitRecords(e *Entry, s Sealer, visit func([]Record)) error {
	buffers := getScratch()
	defer buffers.release()
	list, err := c.openRecords(buffers, e, s)
	if err == nil {
		visit(list)
	}
	return err
}

func (c *Codec) openRecords(buffers *scratch, e *Entry, s Sealer) (list []Record, err error) {
	plain := e.plain
	if plain == nil {
		buffers.packed, err = e.appendPacked(buffers.packed[:0], s)
		if err != nil {
			return nil, err
		}
		buffers.plain, err = c.decompress(buffers.plain, buffers.packed)
		plain = buffers.plain
	}
	if err == nil {
		list, err = buffers.readRecords(plain)
	}
	if err != nil {
		return nil, fmt.Errorf("%s from sequence %d: %w", e.Lane, e.First, err)
	}
	return list, nil
}

// Packed returns a batch compressed but not encrypted, the form in which it is sent.
func (c *Codec) Packed(e *Entry, s Sealer) ([]byte, error) {
	if e.plain != nil {
		return c.enc.EncodeAll(e.plain, make([]byte, 0, len(e.plain)/2)), nil
	}
	return e.Packed(s)
}

// plain returns the encoded records of a batch, decrypted and decompressed.
func (c *Codec) plain(e *Entry, s Sealer) ([]byte, error) {
	if e.plain != nil {
		return e.plain, nil
	}
	packed, err := e.Packed(s)
	if err != nil {
		return nil, err
	}
	return c.decompress(nil, packed)
}

// Body encodes an entry for a segment, which compresses and encrypts many entries together. The encoding is the kind
// (u8), the time received (i64), and then the records or the gap. The segment stores the entry's other fields itself.
func (c *Codec) Body(e *Entry, s Sealer) ([]byte, error) {
	if e.Gap != nil {
		return appendGap(binary.BigEndian.AppendUint64([]byte{rowGap}, uint64(e.Received)), e.Records, e.Gap), nil
	}
	plain, err := c.plain(e, s)
	if err != nil {
		return nil, err
	}
	// The header has 9 bytes: the kind and the time received.
	return append(e.appendBodyHeader(make([]byte, 0, 9+len(plain))), plain...), nil
}

func (e *Entry) appendBodyHeader(b []byte) []byte {
	return binary.BigEndian.AppendUint64(append(b, rowBatch), uint64(e.Received))
}

// PackedBody is like Codec.Body, but returns the body in two parts and leaves the records compressed. To get the body,
// decompress packed, which yields e.Size bytes, and append the result to header. Both parts are nil if the entry is not
// stored compressed.
func (e *Entry) PackedBody(s Sealer) (header, packed []byte, err error) {
	if e.Gap != nil || e.plain != nil {
		return nil, nil, nil
	}
	packed, err = e.Packed(s)
	return e.appendBodyHeader(nil), packed, err
}

// Restore rebuilds an entry from its body in a segment. It recomputes the entry's Outline, which is the metadata that
// is derived from the records, such as their root hash and time range.
//
// The other arguments are the fields that the segment stores itself. position is the index of the entry's first record
// among all records of its class at this site, and first is that record's sequence number in the stream. before is the
// chain's head before the entry. ingest is the time at which the site of origin accepted the entry.
func (c *Codec) Restore(stream Stream, position, first uint64, before Hash, ingest int64, body []byte) (*Entry, error) {
	return restoreEntry(&Entry{Lane: stream, Position: position, First: first, Before: before, Ingest: ingest}, body, outline)
}

// RestoreUnhashed is like Restore, but leaves Before and Root zero. It is for readers that need only the records, and
// takes a fraction of the time.
func (c *Codec) RestoreUnhashed(stream Stream, position, first uint64, ingest int64, body []byte) (*Entry, error) {
	return restoreEntry(&Entry{Lane: stream, Position: position, First: first, Ingest: ingest}, body, outlineWithoutRoot)
}

// restoreEntry completes e from its body in a segment.
func restoreEntry(e *Entry, body []byte, outlineOf func([]Record) Outline) (*Entry, error) {
	r := reader{b: body}
	kind := r.u8("kind")
	e.Received = int64(r.u64("received"))
	if kind == rowGap {
		e.Records, e.Gap = readGap(&r)
		return e, r.end()
	}
	e.plain = r.take(len(body)-r.off, "records")
	if r.err != nil || kind != rowBatch {
		return nil, fmt.Errorf("an archived entry of kind %d: %w", kind, r.err)
	}
	records, err := readRecords(e.plain)
	if err != nil {
		return nil, fmt.Errorf("%s from sequence %d: %w", e.Lane, e.First, err)
	}
	e.Outline = outlineOf(records)
	e.Size = len(e.plain)
	return e, nil
}

// RecordError identifies a record of a batch that cannot be decoded.
type RecordError struct {
	Index int
	Err   error
}

// Error names the record by its index in the batch.
func (e *RecordError) Error() string { return fmt.Sprintf("record %d of a batch: %v", e.Index, e.Err) }

// Unwrap returns the cause.
func (e *RecordError) Unwrap() error { return e.Err }

// EncodeRecords encodes records in the uncompressed batch format.
func EncodeRecords(records []Record) []byte { return appendRecords(nil, records) }

// DecodeRecords decodes the output of EncodeRecords, treating b as untrusted. For a record that cannot be decoded it
// returns a *RecordError.
func DecodeRecords(b []byte) ([]Record, error) { return readRecords(b) }

// Leaves returns the Merkle leaf hash of each record. A record's content consists of parts, and the leaf covers the
// hash of each part. It therefore stays the same if a relaying site replaces a part with that hash.
func Leaves(records []Record) []Hash {
	s := getScratch()
	defer s.release()
	return s.appendLeaves(make([]Hash, 0, len(records)), records)
}

// RootOf returns the root hash of the leaves, which represents their batch in the chain.
func RootOf(leaves []Hash) Hash { return rootOf(leaves) }
