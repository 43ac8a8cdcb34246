package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/s2"

	"fengsui/capture/event"
)

// A record on disk is a fixed-size header followed by a packed batch of events. A packed batch is compressed with s2,
// and then encrypted if the journal has a key. Each event belongs to one of three classes: traffic, log or alert.
//
// The header has these fields, in order: the magic (4 bytes), the size of the packed batch (4), the CRC of the packed
// batch (4), the sequence number of the batch's first event (8), the batch's event count for each class (3 × 4), the
// count of all earlier events for each class (3 × 8), and the CRC of the header (4). Numbers are little-endian.
//
// The header has its own checksum, so that records can be skipped without reading their batches, and damage to a batch
// loses only that batch. The checksum also covers the header's segment (the journal file) and its offset there.
// Therefore neither event text that looks like a header nor stale disk data from an older file passes as a header.
const (
	magic       = "FJ1\x9d"
	headerBytes = 60
	// batchBytesMax bounds a batch, packed or not: no length on disk is trusted beyond it.
	batchBytesMax = 64 << 20
	classCount    = int(event.ClassAlert) + 1
	// encryptedFlag is set in a header's size field if the batch is encrypted.
	encryptedFlag = 1 << 31
)

// Sealer encrypts data at rest. gmcrypto.Sealer implements it.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// batchAAD is the additional authenticated data that binds encrypted batches to the event journal.
const batchAAD = "fengsui event journal v1"

// Totals counts events by class.
type Totals [classCount]uint64

// Sum returns the total of all classes.
func (t Totals) Sum() (n uint64) {
	for _, v := range t {
		n += v
	}
	return n
}

// Of counts the events of a class.
func (t Totals) Of(c event.Class) uint64 { return t[c] }

func (t Totals) plus(totals Totals) Totals {
	for i, v := range totals {
		t[i] += v
	}
	return t
}

// header precedes each batch on disk.
type header struct {
	encrypted    bool
	size         uint32
	checksum     uint32
	first        uint64
	events       Totals // in this batch
	totalsBefore Totals // accepted by the journal before this batch
}

// next is the sequence number after the batch.
func (h *header) next() uint64 { return h.first + h.events.Sum() }

func castagnoli(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// headerChecksum returns the checksum of header bytes b at the given segment and offset.
func headerChecksum(b []byte, segment uint64, offset int64) uint32 {
	var location [16]byte
	binary.LittleEndian.PutUint64(location[:], segment)
	binary.LittleEndian.PutUint64(location[8:], uint64(offset))
	return crc32.Update(castagnoli(location[:]), crc32.MakeTable(crc32.Castagnoli), b)
}

// write encodes the header into the first bytes of dst.
func (h *header) write(dst []byte, segment uint64, offset int64) {
	b := append(dst[:0], magic...)
	size := h.size
	if h.encrypted {
		size |= encryptedFlag
	}
	b = binary.LittleEndian.AppendUint32(b, size)
	b = binary.LittleEndian.AppendUint32(b, h.checksum)
	b = binary.LittleEndian.AppendUint64(b, h.first)
	for _, n := range h.events {
		b = binary.LittleEndian.AppendUint32(b, uint32(n))
	}
	for _, n := range h.totalsBefore {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	// b shares its memory with dst, so the result is not needed.
	binary.LittleEndian.AppendUint32(b, headerChecksum(b, segment, offset))
}

// parseHeader decodes a header and reports whether it is valid.
func parseHeader(b []byte, segment uint64, offset int64) (h header, ok bool) {
	// Offsets of the fields that follow the magic, size, batch checksum and first sequence number.
	const (
		eventsAt   = 4 + 4 + 4 + 8
		totalsAt   = eventsAt + 4*classCount
		checksumAt = headerBytes - 4
	)
	if len(b) < headerBytes || string(b[:len(magic)]) != magic {
		return h, false
	}
	if headerChecksum(b[:checksumAt], segment, offset) != binary.LittleEndian.Uint32(b[checksumAt:]) {
		return h, false
	}
	h.size = binary.LittleEndian.Uint32(b[4:])
	h.checksum = binary.LittleEndian.Uint32(b[8:])
	h.first = binary.LittleEndian.Uint64(b[12:])
	for i := range h.events {
		h.events[i] = uint64(binary.LittleEndian.Uint32(b[eventsAt+4*i:]))
		h.totalsBefore[i] = binary.LittleEndian.Uint64(b[totalsAt+8*i:])
	}
	h.encrypted = h.size&encryptedFlag != 0
	h.size = h.size &^ encryptedFlag
	return h, h.size <= batchBytesMax
}

// segmentFile is a segment opened for reading.
type segmentFile struct {
	io.ReaderAt
	segment uint64 // its first sequence number, which names the file
	size    int64
}

// find returns the first header at or after offset and its position, or io.EOF if there is none. It scans byte by byte
// past damaged data.
func (f segmentFile) find(offset int64) (h header, at int64, err error) {
	var b [headerBytes]byte
	if offset+headerBytes <= f.size {
		if _, err = f.ReadAt(b[:], offset); err != nil {
			return h, offset, err
		}
		if h, ok := parseHeader(b[:], f.segment, offset); ok {
			return h, offset, nil
		}
	}
	// No valid header is at offset, so search for the magic bytes, one window of the file at a time. Consecutive
	// windows overlap, so that every header lies wholly within one of them.
	window := make([]byte, 256<<10)
	for at = offset; at+headerBytes <= f.size; at += int64(len(window)) - headerBytes + 1 {
		window = window[:min(int64(cap(window)), f.size-at)]
		if _, err = f.ReadAt(window, at); err != nil {
			return h, offset, err
		}
		for i := 0; i < len(window); i++ {
			n := bytes.Index(window[i:], []byte(magic))
			if n < 0 {
				break
			}
			i += n
			if h, ok := parseHeader(window[i:], f.segment, at+int64(i)); ok {
				return h, at + int64(i), nil
			}
		}
	}
	return h, f.size, io.EOF
}

// errDamaged means that a batch fails its checksum or cannot be decoded.
var errDamaged = errors.New("the batch is damaged")

// batchCodec encodes and decodes batches, reusing its buffers.
type batchCodec struct {
	sealer                    Sealer // nil: batches are written in plaintext
	plain, packed, compressed []byte
}

// pack encodes a batch as a record in c.packed, leaving space for the header at its start. The header fields that
// depend on the record's position in the journal are filled in when the record is written.
func (c *batchCodec) pack(b *event.Batch) (h header, err error) {
	for i := range b.Len() {
		class := b.Head(i).Class
		if int(class) >= classCount {
			return h, fmt.Errorf("append events: there is no class %d", class)
		}
		h.events[class]++
	}
	b.Number(0) // number the events from 0: stored sequence numbers are relative to header.first
	c.plain = b.AppendBinary(c.plain[:0])
	if len(c.plain) > batchBytesMax {
		return h, fmt.Errorf("append events: a batch of %d bytes is larger than %d: make smaller ones", len(c.plain),
			batchBytesMax)
	}
	if c.sealer != nil {
		if need := s2.MaxEncodedLen(len(c.plain)); cap(c.compressed) < need {
			c.compressed = make([]byte, need)
		}
		c.compressed = s2.Encode(c.compressed[:cap(c.compressed)], c.plain)
		blankHeader := append(c.packed[:0], make([]byte, headerBytes)...)
		c.packed = c.sealer.Seal(blankHeader, c.compressed, []byte(batchAAD))
		h.encrypted = true
		h.size = uint32(len(c.packed) - headerBytes)
		h.checksum = castagnoli(c.packed[headerBytes:])
		return h, nil
	}
	// Without encryption, compress straight into the record.
	if need := headerBytes + s2.MaxEncodedLen(len(c.plain)); cap(c.packed) < need {
		c.packed = make([]byte, need)
	}
	c.packed = c.packed[:cap(c.packed)]
	body := s2.Encode(c.packed[headerBytes:], c.plain)
	c.packed = c.packed[:headerBytes+len(body)]
	h.size = uint32(len(body))
	h.checksum = castagnoli(body)
	return h, nil
}

// load reads the packed batch of the record at offset into c.packed, without the header, and verifies its checksum.
func (c *batchCodec) load(file segmentFile, offset int64, h *header) error {
	if offset+headerBytes+int64(h.size) > file.size {
		return errDamaged
	}
	if cap(c.packed) < int(h.size) {
		c.packed = make([]byte, h.size)
	}
	c.packed = c.packed[:h.size]
	if _, err := file.ReadAt(c.packed, offset+headerBytes); err != nil {
		return err
	}
	if castagnoli(c.packed) != h.checksum {
		return errDamaged
	}
	return nil
}

// unpack reads the events of the record at offset into b, which is empty.
func (c *batchCodec) unpack(file segmentFile, offset int64, h *header, b *event.Batch) error {
	if err := c.load(file, offset, h); err != nil {
		return err
	}
	return c.decode(h, b)
}

// decode reads the events of the loaded record into b, which is empty.
func (c *batchCodec) decode(h *header, b *event.Batch) error {
	compressed := c.packed
	if h.encrypted {
		if c.sealer == nil {
			return errors.New("the event journal is encrypted, and there is no key")
		}
		var err error
		c.compressed, err = c.sealer.Open(c.compressed[:0], c.packed, []byte(batchAAD))
		if err != nil {
			return fmt.Errorf("%w: %w", errDamaged, err)
		}
		compressed = c.compressed
	}
	n, err := s2.DecodedLen(compressed)
	if err != nil || n > batchBytesMax {
		return errDamaged
	}
	c.plain, err = s2.Decode(c.plain[:cap(c.plain)], compressed)
	if err != nil {
		return errDamaged
	}
	if err := b.Decode(c.plain); err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	if uint64(b.Len()) != h.events.Sum() {
		return errDamaged
	}
	b.Number(h.first)
	return nil
}
