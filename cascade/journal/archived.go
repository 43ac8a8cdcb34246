package journal

import (
	"context"
	"encoding/binary"
	"fmt"
)

// Archive reads what has left the state.
type Archive interface {
	// Around returns the entries of a dropped run that lie in its segment together with a position, in order. An *Unread says how far they reach
	// that cannot be read.
	Around(ctx context.Context, run *Run, position uint64) ([]*Entry, error)
	// Holds tells whether a segment has this place of a lane's chain.
	Holds(ctx context.Context, l Lane, seq uint64, head Hash) (bool, error)
}

// Unread is an Archive's error when records cannot be read now: their file is damaged, and nobody else has the piece. Who reads goes on behind them,
// and says that they are missing.
type Unread struct {
	First, End uint64 // positions: of the first record, and behind the last
	Err        error
}

// Error says how many records it is about.
func (u *Unread) Error() string {
	return fmt.Sprintf("%d records cannot be read: %v", u.End-u.First, u.Err)
}

// Unwrap gives the cause.
func (u *Unread) Unwrap() error { return u.Err }

// Records opens a batch and reads its records.
func (c *Codec) Records(e *Entry, s Sealer) ([]Record, error) {
	var list []Record
	var err error
	if e.plain != nil {
		list, err = readRecords(e.plain)
	} else {
		var packed []byte
		if packed, err = e.Packed(s); err != nil {
			return nil, err
		}
		list, err = c.Unpack(packed)
	}
	if err != nil {
		return nil, fmt.Errorf("%s from sequence %d: %w", e.Lane, e.First, err)
	}
	return list, nil
}

// Packed opens a batch as it travels.
func (c *Codec) Packed(e *Entry, s Sealer) ([]byte, error) {
	if e.plain != nil {
		return c.enc.EncodeAll(e.plain, make([]byte, 0, len(e.plain)/2)), nil
	}
	return e.Packed(s)
}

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

// Body is an entry as a segment keeps it, where many are compressed and sealed together: kind u8 ‖ received i64 ‖ the records, or the gap. The rest a
// segment knows itself.
func (c *Codec) Body(e *Entry, s Sealer) ([]byte, error) {
	if e.Gap != nil {
		return appendGap(binary.BigEndian.AppendUint64([]byte{rowGap}, uint64(e.Received)), e.Records, e.Gap), nil
	}
	plain, err := c.plain(e, s)
	if err != nil {
		return nil, err
	}
	return append(e.appendBodyHeader(make([]byte, 0, 9+len(plain))), plain...), nil
}

func (e *Entry) appendBodyHeader(b []byte) []byte {
	return binary.BigEndian.AppendUint64(append(b, rowBatch), uint64(e.Received))
}

// PackedBody is Codec.Body without decompressing: the body is header, then the e.Size bytes that packed holds. Both are nil if the entry is not
// kept compressed.
func (e *Entry) PackedBody(s Sealer) (header, packed []byte, err error) {
	if e.Gap != nil || e.plain != nil {
		return nil, nil, nil
	}
	packed, err = e.Packed(s)
	return e.appendBodyHeader(nil), packed, err
}

// Restore makes the entry of a segment's body, and computes its outline anew.
func (c *Codec) Restore(l Lane, position, first uint64, before Hash, ingest int64, body []byte) (*Entry, error) {
	r := reader{b: body}
	kind := r.u8("kind")
	e := &Entry{Lane: l, Position: position, First: first, Before: before, Ingest: ingest, Received: int64(r.u64("received"))}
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
		return nil, fmt.Errorf("%s from sequence %d: %w", l, first, err)
	}
	e.Outline = outline(records)
	e.Size = len(e.plain)
	return e, nil
}

// RecordError says which record of a batch cannot be read.
type RecordError struct {
	Index int
	Err   error
}

// Error names the record by its place in the batch.
func (e *RecordError) Error() string { return fmt.Sprintf("record %d of a batch: %v", e.Index, e.Err) }

// Unwrap gives the cause.
func (e *RecordError) Unwrap() error { return e.Err }

// EncodeRecords writes records as they lie in a batch before compression.
func EncodeRecords(records []Record) []byte { return appendRecords(nil, records) }

// DecodeRecords reads what EncodeRecords wrote. It believes nothing; a record that cannot be read is a *RecordError.
func DecodeRecords(b []byte) ([]Record, error) { return readRecords(b) }

// Leaves are the hashes of records, each with all its parts.
func Leaves(records []Record) []Hash {
	s := getScratch()
	defer s.release()
	return s.appendLeaves(make([]Hash, 0, len(records)), records)
}

// RootOf is the hash under which leaves enter the chain.
func RootOf(leaves []Hash) Hash { return rootOf(leaves) }
