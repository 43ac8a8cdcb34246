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

// A record on disk is a head of fixed size and a batch, packed with s2 and then sealed:
//
//	magic 4 · packed size 4 · CRC of the packed batch 4 · sequence number of its first event 8 · events by class 3 × 4 · events of each class before it 3 × 8 · CRC of the head 4
//
// Numbers are little-endian. The head has a sum of its own, so that one can go from record to record without reading batches, and damage to a batch costs
// that batch alone. The sum is over the head's place as well: text in an event that looks like a head is none, and neither is what a disk has left from an
// older file.
const (
	magic     = "FJ1\x9d"
	headBytes = 60
	// batchBytesMax bounds a batch, packed or not: no length on disk is trusted beyond it.
	batchBytesMax = 64 << 20
	classes       = int(event.ClassAlert) + 1
	// sealedMark in a head's size says that the batch is sealed.
	sealedMark = 1 << 31
)

// Sealer keeps what lies on disk from whoever has the disk: gmcrypto.Sealer.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// purpose binds sealed batches to this journal.
const purpose = "fengsui event journal v1"

// Totals counts events by class.
type Totals [classes]uint64

// Sum is how many there are of all classes.
func (t Totals) Sum() (n uint64) {
	for _, v := range t {
		n += v
	}
	return n
}

// Of counts the events of a class.
func (t Totals) Of(c event.Class) uint64 { return t[c] }

func (t Totals) plus(o Totals) Totals {
	for i, v := range o {
		t[i] += v
	}
	return t
}

// head is what stands before a batch.
type head struct {
	sealed bool
	size   uint32
	sum    uint32
	first  uint64
	events Totals // of the batch
	before Totals // that the journal had taken before it
}

// next is the sequence number after the batch.
func (h *head) next() uint64 { return h.first + h.events.Sum() }

func castagnoli(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// sumAt is the sum of a head that stands at offset in the file of segment.
func sumAt(b []byte, segment uint64, offset int64) uint32 {
	var place [16]byte
	binary.LittleEndian.PutUint64(place[:], segment)
	binary.LittleEndian.PutUint64(place[8:], uint64(offset))
	return crc32.Update(castagnoli(place[:]), crc32.MakeTable(crc32.Castagnoli), b)
}

// write fills the first bytes of dst.
func (h *head) write(dst []byte, segment uint64, offset int64) {
	b, size := append(dst[:0], magic...), h.size
	if h.sealed {
		size |= sealedMark
	}
	b = binary.LittleEndian.AppendUint32(b, size)
	b = binary.LittleEndian.AppendUint32(b, h.sum)
	b = binary.LittleEndian.AppendUint64(b, h.first)
	for _, n := range h.events {
		b = binary.LittleEndian.AppendUint32(b, uint32(n))
	}
	for _, n := range h.before {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	binary.LittleEndian.AppendUint32(b, sumAt(b, segment, offset))
}

// readHead reads a head; false when there is none.
func readHead(b []byte, segment uint64, offset int64) (h head, ok bool) {
	if len(b) < headBytes || string(b[:4]) != magic || sumAt(b[:headBytes-4], segment, offset) != binary.LittleEndian.Uint32(b[headBytes-4:]) {
		return h, false
	}
	h.size, h.sum, h.first = binary.LittleEndian.Uint32(b[4:]), binary.LittleEndian.Uint32(b[8:]), binary.LittleEndian.Uint64(b[12:])
	for i := range h.events {
		h.events[i] = uint64(binary.LittleEndian.Uint32(b[20+4*i:]))
		h.before[i] = binary.LittleEndian.Uint64(b[20+4*classes+8*i:])
	}
	h.sealed, h.size = h.size&sealedMark != 0, h.size&^sealedMark
	return h, h.size <= batchBytesMax
}

// records is a file of the journal as it is read.
type records struct {
	io.ReaderAt
	segment uint64 // its name
	size    int64
}

// find returns the first head at or after offset, and where it stands; io.EOF when there is none. After damage it goes on from byte to byte.
func (r records) find(offset int64) (h head, at int64, err error) {
	var b [headBytes]byte
	if offset+headBytes <= r.size {
		if _, err = r.ReadAt(b[:], offset); err != nil {
			return h, offset, err
		}
		if h, ok := readHead(b[:], r.segment, offset); ok {
			return h, offset, nil
		}
	}
	window := make([]byte, 256<<10)
	for at = offset; at+headBytes <= r.size; at += int64(len(window)) - headBytes + 1 {
		window = window[:min(int64(cap(window)), r.size-at)]
		if _, err = r.ReadAt(window, at); err != nil {
			return h, offset, err
		}
		for i := 0; i < len(window); i++ {
			n := bytes.Index(window[i:], []byte(magic))
			if n < 0 {
				break
			}
			i += n
			if h, ok := readHead(window[i:], r.segment, at+int64(i)); ok {
				return h, at + int64(i), nil
			}
		}
	}
	return h, r.size, io.EOF
}

// errDamaged means that a batch does not have the sum its head tells.
var errDamaged = errors.New("the batch is damaged")

// packing is working memory for one batch on its way to disk or back.
type packing struct {
	sealer               Sealer // nil: batches are written in clear
	plain, packed, small []byte
}

// pack makes a record of a batch, but for what is known only when it is written: its place among the others.
func (p *packing) pack(b *event.Batch) (h head, err error) {
	var e event.Event
	for i := range b.Len() {
		b.Event(i, &e)
		if int(e.Class) >= classes {
			return h, fmt.Errorf("append events: there is no class %d", e.Class)
		}
		h.events[e.Class]++
	}
	b.Number(0) // on disk they count from the head's
	p.plain = b.AppendBinary(p.plain[:0])
	if len(p.plain) > batchBytesMax {
		return h, fmt.Errorf("append events: a batch of %d bytes is larger than %d: make smaller ones", len(p.plain), batchBytesMax)
	}
	if p.sealer != nil {
		if need := s2.MaxEncodedLen(len(p.plain)); cap(p.small) < need {
			p.small = make([]byte, need)
		}
		p.small = s2.Encode(p.small[:cap(p.small)], p.plain)
		p.packed = p.sealer.Seal(append(p.packed[:0], make([]byte, headBytes)...), p.small, []byte(purpose))
		h.sealed, h.size, h.sum = true, uint32(len(p.packed)-headBytes), castagnoli(p.packed[headBytes:])
		return h, nil
	}
	if need := headBytes + s2.MaxEncodedLen(len(p.plain)); cap(p.packed) < need {
		p.packed = make([]byte, need)
	}
	p.packed = p.packed[:cap(p.packed)]
	body := s2.Encode(p.packed[headBytes:], p.plain)
	p.packed = p.packed[:headBytes+len(body)]
	h.size, h.sum = uint32(len(body)), castagnoli(body)
	return h, nil
}

// load reads the packed batch of the record at offset.
func (p *packing) load(r records, offset int64, h *head) error {
	if offset+headBytes+int64(h.size) > r.size {
		return errDamaged
	}
	if cap(p.packed) < int(h.size) {
		p.packed = make([]byte, h.size)
	}
	p.packed = p.packed[:h.size]
	if _, err := r.ReadAt(p.packed, offset+headBytes); err != nil {
		return err
	}
	if castagnoli(p.packed) != h.sum {
		return errDamaged
	}
	return nil
}

// unpack reads the events of the record at offset into b, which is empty.
func (p *packing) unpack(r records, offset int64, h *head, b *event.Batch) error {
	if err := p.load(r, offset, h); err != nil {
		return err
	}
	packed := p.packed
	if h.sealed {
		if p.sealer == nil {
			return errors.New("the event journal is encrypted, and there is no key")
		}
		var err error
		if p.small, err = p.sealer.Open(p.small[:0], p.packed, []byte(purpose)); err != nil {
			return fmt.Errorf("%w: %w", errDamaged, err)
		}
		packed = p.small
	}
	n, err := s2.DecodedLen(packed)
	if err != nil || n > batchBytesMax {
		return errDamaged
	}
	if p.plain, err = s2.Decode(p.plain[:cap(p.plain)], packed); err != nil {
		return errDamaged
	}
	if err := b.Decode(p.plain); err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	if uint64(b.Len()) != h.events.Sum() {
		return errDamaged
	}
	b.Number(h.first)
	return nil
}
