package archive

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/zstd"

	"fengsui/gmcrypto"
)

const (
	// BodyBytesMax caps one batch.
	BodyBytesMax = 640 << 10
	// blockBytes is what a block holds before compression; only a single larger batch makes it larger.
	blockBytes = 128 << 10

	batchHeaderMax = 6 * binary.MaxVarintLen64
	plainBytesMax  = BodyBytesMax + batchHeaderMax
	// sealedBytesMax allows for what compression adds to bytes it cannot make smaller.
	sealedBytesMax = 1 + plainBytesMax + 4096 + gmcrypto.SealOverhead
)

// The first byte of a block's clear form.
const (
	formPlain = 0
	formZstd  = 1
)

// Batch is one batch of a journal. The archive keeps and returns it as it is.
type Batch struct {
	Lane
	Position uint64 // of its first record in the journal
	Sequence uint64 // of its first record in the lane
	Records  uint32
	Ingest   int64
	Body     []byte
	Stretch  int // which of the footer's stretches it is in; only set by reading
}

// Outline is what the archive can find a batch by. It goes into the footer.
type Outline struct {
	Before, After Head // of the lane's chain
	Event         Span
	Level         uint8
	IDs           IDs  // the zero value: its ids are of several processes
	Gap           bool // it stands for records that were given up: it has no ids, and nobody pays for it
}

// packer turns batches into the sealed bytes of blocks, and back. It is safe for concurrent use.
type packer struct {
	sealer Sealer
	enc    *zstd.Encoder
	dec    *zstd.Decoder
}

func newPacker(s Sealer) (*packer, error) {
	enc, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedDefault), zstd.WithEncoderCRC(false), zstd.WithWindowSize(1<<20), zstd.WithSingleSegment(true), zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true))
	if err != nil {
		return nil, fmt.Errorf("making the archive's compressor: %w", err)
	}
	dec, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(2), zstd.WithDecoderMaxMemory(plainBytesMax), zstd.WithDecoderLowmem(true))
	if err != nil {
		return nil, fmt.Errorf("making the archive's decompressor: %w", err)
	}
	return &packer{s, enc, dec}, nil
}

// blockAAD binds a block to its place: nobody can pass one off as another.
func (r Run) blockAAD(block int) []byte {
	b := append([]byte("fengsui segment block v1"), r.Class)
	b = binary.BigEndian.AppendUint64(b, r.Number)
	return binary.BigEndian.AppendUint32(b, uint32(block))
}

// footerAAD says that sealed bytes are a footer. What else it is bound to is its own digest, by which it is asked for.
const footerAAD = "fengsui segment footer v1"

// seal makes a block of what is compressed already and of the batches that follow it.
func (p *packer) seal(run Run, block int, frames, batches []byte) []byte {
	plaintext := append(make([]byte, 1, 1+len(frames)+len(batches)), frames...)
	if run.Plain {
		plaintext = append(plaintext, batches...)
	} else {
		plaintext[0] = formZstd
		if len(batches) > 0 {
			plaintext = p.enc.EncodeAll(batches, plaintext)
		}
	}
	return p.sealer.Seal(make([]byte, 0, len(plaintext)+gmcrypto.SealOverhead+sealerHeaderBytes), plaintext, run.blockAAD(block))
}

// sealerHeaderBytes is for what a sealer with several keys writes before the sealed bytes.
const sealerHeaderBytes = 16

// open reads the batches of block i out of its sealed bytes.
func (p *packer) open(f *Footer, i int, sealed []byte) ([]Batch, error) {
	plaintext, err := p.sealer.Open(make([]byte, 0, len(sealed)), sealed, f.Run.blockAAD(i))
	if err != nil {
		return nil, fmt.Errorf("opening block %d: %w", i, err)
	}
	if len(plaintext) == 0 {
		return nil, fmt.Errorf("%w: block %d is empty", ErrDamaged, i)
	}
	plain := plaintext[1:]
	switch plaintext[0] {
	case formPlain:
	case formZstd:
		if plain, err = p.dec.DecodeAll(plain, nil); err != nil { // stops at plainBytesMax, whatever the block says of its size
			return nil, fmt.Errorf("%w: block %d does not decompress: %w", ErrDamaged, i, err)
		}
	default:
		return nil, fmt.Errorf("block %d has form %d, unknown here: upgrade this node", i, plaintext[0])
	}
	return decodeBatches(f, i, plain)
}

// appendBatch writes one batch: stretch, records and length as uvarints, the time since the batch before as a varint, the body.
func appendBatch(dst []byte, stretch int, b *Batch, prevIngest int64, length int) []byte {
	dst = binary.AppendUvarint(dst, uint64(stretch))
	dst = binary.AppendUvarint(dst, uint64(b.Records))
	dst = binary.AppendVarint(dst, b.Ingest-prevIngest)
	dst = binary.AppendUvarint(dst, uint64(length))
	return append(dst, b.Body...)
}

// decodeBatches reads block i. Lanes, sequences and positions come from the footer, which knows where each stretch goes on.
func decodeBatches(f *Footer, i int, plain []byte) ([]Batch, error) {
	block := &f.Blocks[i]
	next := make(map[uint64]uint64) // sequence at which a stretch goes on
	var all []Batch
	c := cursor{b: plain}
	position, ingest := block.First, int64(0)
	for len(c.b) > 0 {
		stretch, records := c.uvarint(), c.uvarint()
		ingest += c.varint()
		size := c.uvarint()
		if c.failed || stretch >= uint64(len(f.Stretches)) || records == 0 || records > uint64(block.Records) || size > BodyBytesMax {
			return nil, fmt.Errorf("%w: block %d: batch %d cannot be", ErrDamaged, i, len(all))
		}
		s := &f.Stretches[stretch]
		sequence, seen := next[stretch]
		if !seen {
			sequence = s.firstSequenceIn(i)
		}
		next[stretch] = sequence + records
		body := c.take(int(size))
		all = append(all, Batch{Lane: s.Lane, Position: position, Sequence: sequence, Records: uint32(records), Ingest: ingest, Body: body, Stretch: int(stretch)})
		position += records
	}
	if c.failed || position != block.First+uint64(block.Records) {
		return nil, fmt.Errorf("%w: block %d does not hold what its footer says", ErrDamaged, i)
	}
	return all, nil
}

// firstSequenceIn is the first sequence of the stretch in block i.
func (s *Stretch) firstSequenceIn(i int) uint64 {
	at := s.First
	for _, m := range s.marks {
		if int(m.block) >= i {
			break
		}
		at += uint64(m.records)
	}
	return at
}
