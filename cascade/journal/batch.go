package journal

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/klauspost/compress/zstd"

	"fengsui/cascade/wire"
)

// Limits of one batch. A record of the maximum size always fits into a batch of its own.
const (
	BatchRecordsMax = 1024
	BatchBytesMax   = 512 << 10 // before compression
	// PackedBytesMax is the maximum size of a compressed batch. Compression may slightly enlarge incompressible data.
	PackedBytesMax = wire.PackedBytesMax
)

const batchFormat = 1

// Batch is a sequence of records of one class (such as alerts), created once by one node. It is never split, merged or
// renumbered on its way from that node's local queue (the spool) to the top site.
type Batch struct {
	Outline
	Packed []byte // the records, compressed; see Unpack
}

// Outline is the metadata of a batch. A site's replicated store (the ledger) can read it without decrypting the batch.
// The creator and every receiver compute it from the records.
//
// Root is the root hash of the records. It represents them in the hash chain that links successive batches.
//
// A record ID consists of the ID of the creating process (one run of the program) and a counter. Process, Low and High
// thus describe the range of the batch's IDs.
type Outline struct {
	Root     Hash
	Records  int
	Size     int   // bytes before compression
	From, To int64 // earliest and latest event time
	Level    uint8 // highest severity
	Process  Process
	Low      uint64 // lowest counter among the record IDs
	High     uint64 // highest counter; Process, Low and High are zero if the IDs come from several processes
}

// Codec packs and unpacks batches; it holds the compressor's memory. Safe for concurrent use.
type Codec struct {
	enc *zstd.Encoder
	dec *zstd.Decoder
}

// NewCodec returns a Codec.
func NewCodec() (*Codec, error) {
	enc, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false),
		zstd.WithSingleSegment(true), zstd.WithEncoderConcurrency(2),
		zstd.WithWindowSize(BatchBytesMax))
	if err != nil {
		return nil, fmt.Errorf("making the compressor: %w", err)
	}
	dec, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(2), zstd.WithDecoderMaxMemory(BatchBytesMax),
		zstd.WithDecoderMaxWindow(BatchBytesMax), zstd.WithDecoderLowmem(true))
	if err != nil {
		return nil, fmt.Errorf("making the decompressor: %w", err)
	}
	return &Codec{enc, dec}, nil
}

// Size returns the number of bytes that the record counts towards BatchBytesMax.
func (r *Record) Size() int {
	const (
		idBytes, timeBytes, levelBytes  = 16, 8, 1
		typeLengthBytes, partCountBytes = 1, 1
		tagBytes, dataLengthBytes       = 1, 4
	)
	n := idBytes + timeBytes + levelBytes + typeLengthBytes + len(r.Type) + partCountBytes
	// A part is a section of the record that can be withheld, leaving only its hash. It counts with the larger of its
	// two encodings: withheld, or complete. A complete part may include a random salt; see addSalts.
	for i := range r.Parts {
		completeBytes := dataLengthBytes + saltBytes + len(r.Parts[i].Data)
		n += tagBytes + max(len(Hash{}), completeBytes)
	}
	return n
}

// Form builds a batch from records, all of which must pass Record.Check.
func (c *Codec) Form(records []Record) (*Batch, error) {
	if len(records) == 0 || len(records) > BatchRecordsMax {
		return nil, fmt.Errorf("forming a batch: %d records, want 1 to %d", len(records), BatchRecordsMax)
	}
	// A batch begins with a format byte and a 16-bit record count.
	size := 3
	for i := range records {
		if err := records[i].Check(); err != nil {
			return nil, fmt.Errorf("forming a batch: %w", err)
		}
		size += records[i].Size()
	}
	if size > BatchBytesMax {
		return nil, fmt.Errorf("forming a batch: %d bytes, at most %d", size, BatchBytesMax)
	}
	addSalts(records)
	s := getScratch()
	defer s.release()
	// s is a set of reusable buffers, so the compressed result is cloned below.
	s.plain = appendRecords(slices.Grow(s.plain[:0], size), records)
	s.packed = c.enc.EncodeAll(s.plain, s.packed[:0])
	b := &Batch{Outline: s.outline(records), Packed: bytes.Clone(s.packed)}
	b.Size = len(s.plain)
	return b, nil
}

// addSalts generates a random salt for every part that needs one and has none yet. The salt keeps anyone who has only a
// withheld part's hash from guessing the content. A part's Tag is its kind, which decides whether it needs a salt.
func addSalts(records []Record) {
	totalBytes := 0
	forEachUnsalted := func(f func(p *Part)) {
		for i := range records {
			for j := range records[i].Parts {
				if p := &records[i].Parts[j]; p.Tag.salted() && p.withheld == nil && p.salt == nil {
					f(p)
				}
			}
		}
	}
	forEachUnsalted(func(*Part) { totalBytes += saltBytes })
	random := make([]byte, totalBytes)
	_, _ = rand.Read(random) // never fails
	forEachUnsalted(func(p *Part) {
		p.salt = random[:saltBytes:saltBytes]
		random = random[saltBytes:]
	})
}

func appendRecords(b []byte, records []Record) []byte {
	b = append(b, batchFormat)
	b = binary.BigEndian.AppendUint16(b, uint16(len(records)))
	for i := range records {
		b = records[i].appendTo(b)
	}
	return b
}

// outline computes every field of the Outline except Size.
func outline(records []Record) Outline {
	s := getScratch()
	defer s.release()
	return s.outline(records)
}

func (s *scratch) outline(records []Record) Outline {
	o := outlineWithoutRoot(records)
	o.Root = s.root(records)
	return o
}

func outlineWithoutRoot(records []Record) Outline {
	o := Outline{
		Records: len(records),
		From:    records[0].At,
		To:      records[0].At,
		Process: records[0].ID.Process(),
		Low:     records[0].ID.Counter(),
	}
	o.High = o.Low
	for i := range records {
		r := &records[i]
		o.From = min(o.From, r.At)
		o.To = max(o.To, r.At)
		o.Level = max(o.Level, r.Level)
		if r.ID.Process() != o.Process {
			o.Process = Process{}
		}
		o.Low, o.High = min(o.Low, r.ID.Counter()), max(o.High, r.ID.Counter())
	}
	if o.Process == (Process{}) {
		o.Low = 0
		o.High = 0
	}
	return o
}

// Holds reports whether the batch may contain a record with this ID.
func (o *Outline) Holds(id ID) bool {
	if o.Process == (Process{}) {
		return true // the IDs come from several processes, so their range is unknown
	}
	return o.Process == id.Process() && o.Low <= id.Counter() && id.Counter() <= o.High
}

// Unpack decompresses and decodes the records of a batch. It treats packed as untrusted, including its lengths and its
// format.
func (c *Codec) Unpack(packed []byte) ([]Record, error) {
	plain, err := c.decompress(nil, packed)
	if err != nil {
		return nil, err
	}
	return readRecords(plain)
}

// decompress decompresses a batch, into buf if it fits.
func (c *Codec) decompress(buf, packed []byte) ([]byte, error) {
	if len(packed) > PackedBytesMax {
		return nil, fmt.Errorf("a batch of %d packed bytes, at most %d", len(packed), PackedBytesMax)
	}
	var header zstd.Header
	if err := header.Decode(packed); err != nil || !header.HasFCS || header.FrameContentSize > BatchBytesMax {
		return nil, fmt.Errorf("a batch does not declare its size, or declares more than %d bytes", BatchBytesMax)
	}
	const spare = 16 // extra capacity that lets the decoder copy whole words
	plain, err := c.dec.DecodeAll(packed, slices.Grow(buf[:0], int(header.FrameContentSize)+spare))
	if err != nil {
		return nil, fmt.Errorf("a batch does not decompress: %w", err)
	}
	return plain, nil
}

func readRecords(plain []byte) ([]Record, error) {
	var own scratch
	return own.readRecords(plain)
}

// readRecords decodes the records of a decompressed batch. The records share memory with plain and with the scratch
// buffers in s, so they are valid only until either is reused.
func (s *scratch) readRecords(plain []byte) ([]Record, error) {
	r := reader{b: plain}
	if v := r.u8("format"); r.err == nil && v != batchFormat {
		return nil, fmt.Errorf("a batch has format %d, known here is %d: upgrade this node", v, batchFormat)
	}
	n := int(r.u16("records"))
	if n == 0 || n > BatchRecordsMax {
		return nil, fmt.Errorf("a batch of %d records, want 1 to %d", n, BatchRecordsMax)
	}
	s.records = slices.Grow(s.records[:0], n)[:n]
	// All records share one slice of parts. Two parts per record is only the initial capacity.
	s.parts = slices.Grow(s.parts[:0], 2*n)
	for i := range s.records {
		s.parts = readRecord(&r, &s.records[i], s.parts)
		if r.err != nil {
			return nil, &RecordError{i, r.err}
		}
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("a batch: %w", err)
	}
	return s.records, nil
}

// Receive validates every record of a batch from another site, and recomputes its outline.
func (c *Codec) Receive(packed []byte) (*Batch, error) {
	s := getScratch()
	defer s.release()
	plain, err := c.decompress(s.plain, packed)
	if err != nil {
		return nil, err
	}
	s.plain = plain
	records, err := s.readRecords(plain)
	if err != nil {
		return nil, err
	}
	for i := range records {
		if err := records[i].Check(); err != nil {
			return nil, fmt.Errorf("record %d of a batch: %w", i, err)
		}
	}
	b := &Batch{Outline: s.outline(records), Packed: packed}
	b.Size = len(plain)
	return b, nil
}
