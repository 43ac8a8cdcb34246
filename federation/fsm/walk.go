package fsm

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"go.etcd.io/bbolt"
)

// A state's content is encoded as a stream of items in key order. The stream is the same on every replica, regardless
// of the file's physical layout:
//
//	1, uvarint length, name, u64 sequence      enter a bucket (at the top level, a table's)
//	2, uvarint length, key, uvarint length, value
//	3                                          leave the bucket
//
// The state machine's own bucket and empty top-level buckets are omitted.
const (
	itemEnter = 1
	itemPair  = 2
	itemLeave = 3
)

// writeState writes every table of tx as items.
func writeState(w io.Writer, tx *bbolt.Tx) error {
	out := bufio.NewWriterSize(w, 64<<10)
	c := tx.Cursor()
	for name, value := c.First(); name != nil; name, value = c.Next() {
		if value != nil || bytes.Equal(name, metaBucketBytes) {
			continue // skip the state machine's own bucket, and anything that is not a bucket
		}
		b := tx.Bucket(name)
		// Skip an empty bucket, which has no keys and has never advanced its sequence counter.
		if k, _ := b.Cursor().First(); k == nil && b.Sequence() == 0 {
			continue
		}
		if err := writeBucket(out, name, b, 1); err != nil {
			return fmt.Errorf("table %q: %w", name, err)
		}
	}
	return out.Flush()
}

func writeBucket(w *bufio.Writer, name []byte, b *bbolt.Bucket, depth int) error {
	if depth > bucketDepthMax {
		return fmt.Errorf("buckets nested deeper than %d", bucketDepthMax)
	}
	// bufio.Writer keeps the first error; it is returned by the last write or Flush.
	_ = w.WriteByte(itemEnter)
	writeBytes(w, name)
	_, _ = w.Write(binary.BigEndian.AppendUint64(nil, b.Sequence()))
	c := b.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		// A nil value denotes a nested bucket.
		if v == nil {
			if err := writeBucket(w, k, b.Bucket(k), depth+1); err != nil {
				return err
			}
			continue
		}
		if len(v) > valueBytesMax {
			return fmt.Errorf("value of %d bytes, at most %d", len(v), valueBytesMax)
		}
		_ = w.WriteByte(itemPair)
		writeBytes(w, k)
		writeBytes(w, v)
	}
	return w.WriteByte(itemLeave)
}

func writeBytes(w *bufio.Writer, b []byte) {
	var n [binary.MaxVarintLen64]byte
	_, _ = w.Write(n[:binary.PutUvarint(n[:], uint64(len(b)))])
	_, _ = w.Write(b)
}

// item is one decoded item. key is the bucket's name for itemEnter.
type item struct {
	tag        byte
	key, value []byte
	sequence   uint64
}

// itemReader decodes items and checks nesting and order.
type itemReader struct {
	r        *bufio.Reader
	lastKeys [][]byte // last key seen at the top level and in each open bucket, so the length is 1 outside all buckets
}

func newItemReader(r io.Reader) *itemReader {
	return &itemReader{r: bufio.NewReaderSize(r, 64<<10), lastKeys: [][]byte{nil}}
}

// next returns the next item, or io.EOF after the last one at the top level.
func (r *itemReader) next() (item, error) {
	tag, err := r.r.ReadByte()
	if errors.Is(err, io.EOF) && len(r.lastKeys) > 1 {
		return item{}, fmt.Errorf("%w: ends inside a bucket", ErrCorrupt)
	}
	if err != nil {
		return item{}, err
	}
	it := item{tag: tag}
	switch {
	case tag == itemEnter:
		if len(r.lastKeys) > bucketDepthMax {
			return item{}, fmt.Errorf("%w: buckets nested deeper than %d", ErrCorrupt, bucketDepthMax)
		}
		it.key, err = r.readKey()
		if err != nil {
			return item{}, err
		}
		var seq [8]byte
		if _, err := io.ReadFull(r.r, seq[:]); err != nil {
			return item{}, wrapTruncation(err)
		}
		it.sequence = binary.BigEndian.Uint64(seq[:])
		r.lastKeys = append(r.lastKeys, nil)
	case tag == itemPair && len(r.lastKeys) > 1:
		it.key, err = r.readKey()
		if err != nil {
			return item{}, err
		}
		it.value, err = r.readBytes(valueBytesMax)
		if err != nil {
			return item{}, err
		}
	case tag == itemLeave && len(r.lastKeys) > 1:
		r.lastKeys = r.lastKeys[:len(r.lastKeys)-1]
	default:
		return item{}, fmt.Errorf("%w: item %d at depth %d", ErrCorrupt, tag, len(r.lastKeys)-1)
	}
	return it, nil
}

// readKey reads a key, which must be greater than the previous key in the same bucket.
func (r *itemReader) readKey() ([]byte, error) {
	k, err := r.readBytes(keyBytesMax)
	if err != nil {
		return nil, err
	}
	top := len(r.lastKeys) - 1
	previous := r.lastKeys[top]
	outOfOrder := previous != nil && bytes.Compare(k, previous) <= 0
	if len(k) == 0 || outOfOrder {
		return nil, fmt.Errorf("%w: keys out of order", ErrCorrupt)
	}
	if top == 0 && bytes.Equal(k, metaBucketBytes) {
		return nil, fmt.Errorf("%w: holds the state machine's own bucket", ErrCorrupt)
	}
	r.lastKeys[top] = k
	return k, nil
}

// readLength reads a varint. Unlike binary.ReadUvarint, it distinguishes an overflow, which means corruption, from a
// failed read.
func (r *itemReader) readLength() (uint64, error) {
	var encoded [binary.MaxVarintLen64]byte
	for i := range encoded {
		b, err := r.r.ReadByte()
		if err != nil {
			return 0, wrapTruncation(err)
		}
		encoded[i] = b
		if b < 0x80 { // no continuation bit
			break
		}
	}
	length, size := binary.Uvarint(encoded[:])
	if size <= 0 {
		return 0, fmt.Errorf("%w: a length overflows 64 bits", ErrCorrupt)
	}
	return length, nil
}

// readBytes reads a length and that many bytes. Beyond frameBytesMax, memory grows only as data arrives, so that a
// corrupt length cannot cause a large allocation.
func (r *itemReader) readBytes(limit uint64) ([]byte, error) {
	n, err := r.readLength()
	if err != nil {
		return nil, err
	}
	if n > limit {
		return nil, fmt.Errorf("%w: %d bytes announced, at most %d", ErrCorrupt, n, limit)
	}
	if n <= frameBytesMax {
		b := make([]byte, n)
		_, err := io.ReadFull(r.r, b)
		return b, wrapTruncation(err)
	}
	var buf bytes.Buffer
	if _, err := io.CopyN(&buf, r.r, int64(n)); err != nil {
		return nil, wrapTruncation(err)
	}
	return buf.Bytes(), nil
}

// wrapTruncation converts an EOF in the middle of an item into ErrCorrupt.
func wrapTruncation(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: ends inside an item", ErrCorrupt)
	}
	return err
}

// hashLabel is mixed into state hashes, so that they never equal a snapshot digest.
const hashLabel = "fengsui fsm state v1"

// Hash is a digest over the content of all tables, equal on replicas that have applied
// the same commands. It reads the whole state.
func (f *FSM) Hash() (sum [32]byte, err error) {
	err = f.View(func(tx *bbolt.Tx) error {
		sum, err = hash(tx)
		return err
	})
	return sum, err
}

func hash(tx *bbolt.Tx) ([32]byte, error) {
	// The frame writer splits a snapshot stream into frames and hashes them. Without a destination, it only computes
	// the digest.
	w := newFrameWriter(nil, newDigestChain(hashLabel, nil))
	if err := writeState(w, tx); err != nil {
		return [32]byte{}, err
	}
	return w.finish()
}
