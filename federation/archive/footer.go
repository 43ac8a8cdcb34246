package archive

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
)

const (
	footerVersion   = 2
	footerBytesMax  = 16 << 20
	blocksMax       = 1 << 16
	maxIDRanges     = 64  // per block; a block with more is read for every id lookup
	tooManyIDRanges = 255 // stored instead of the count when it exceeds maxIDRanges
	// These are the encoded sizes of the footer's entries, field by field (see appendEncoded). The entries of a Block
	// and of a Stretch vary in length, so their sizes are minimums.
	blockEntryBytes  = 4 + 32 + 4 + 4*8 + 1 + 1
	idRangeBytes     = idProcessBytes + 2*idCounterBytes
	stretchPartBytes = 4 + 4 + 4 + 32
	stretchBytes     = 1 + 4 + 8 + 32 + 4 + stretchPartBytes
)

// Span is a range of times in nanoseconds since 1970, both ends included.
type Span struct{ First, Last int64 }

// Overlaps reports whether two spans have a time in common.
func (s Span) Overlaps(span Span) bool { return s.First <= span.Last && span.First <= s.Last }

func (s Span) union(span Span) Span { return Span{min(s.First, span.First), max(s.Last, span.Last)} }

// emptySpan returns the identity element of union.
func emptySpan() Span { return Span{math.MaxInt64, math.MinInt64} }

// ID identifies a record: a 10-byte id of the process that created it, followed by a 6-byte counter.
type ID [16]byte

// An ID consists of these two parts.
const (
	idProcessBytes = 10
	idCounterBytes = 6
)

// IDs is a range of ids of one process, both ends included. First and Last differ in their counters only.
type IDs struct{ First, Last ID }

func (i IDs) process() [idProcessBytes]byte { return [idProcessBytes]byte(i.First[:idProcessBytes]) }

func (i IDs) contains(id ID) bool {
	if i.process() != [idProcessBytes]byte(id[:idProcessBytes]) {
		return false
	}
	// The counters are big-endian, so comparing them as strings compares their values.
	counter := string(id[idProcessBytes:])
	return string(i.First[idProcessBytes:]) <= counter && counter <= string(i.Last[idProcessBytes:])
}

// Head is the state of a stream's hash chain at some point: the hash that covers all records up to that point.
type Head [32]byte

// Lane identifies a stream: the hash chain of the records of one class that one site (the origin) wrote in one epoch.
// All records of a segment (one archive file) have the same class, so Lane omits the class. An epoch is a generation of
// a site's streams, in which sequence numbers start again from 1.
type Lane struct {
	Origin string
	Epoch  uint32
}

// Stream is the usual name of Lane. It is only an alias, because exported structs embed the type under the other name.
type Stream = Lane

// Block is the footer's index entry for one block, a group of records that is compressed as a whole. Ingest and Event
// are the ranges of its records' ingest times and event times.
type Block struct {
	Digest  Digest
	First   uint64 // journal position of the first record (see Footer)
	Records uint32
	Ingest  Span
	Event   Span
	Level   uint8 // highest severity in the block
	ids     []IDs // nil if there are too many processes to list
	offset  int64
	length  uint32
}

// MayHold reports whether the block may contain the record with the given id.
func (b *Block) MayHold(id ID) bool {
	for _, r := range b.ids {
		if r.contains(id) {
			return true
		}
	}
	return b.ids == nil
}

// Stretch is a contiguous range of a stream's hash chain within the segment. Before and After are the chain heads at
// its two ends. It has one stretchPart for each block that holds some of its records.
type Stretch struct {
	Lane                 // the stream
	First, Last   uint64 // sequence numbers
	Before, After Head
	parts         []stretchPart
}

// IsInBlock reports whether the block with this index holds records of the stretch.
func (s *Stretch) IsInBlock(block int) bool {
	_, found := slices.BinarySearchFunc(s.parts, block, func(p stretchPart, block int) int { return int(p.block) - block })
	return found
}

// stretchPart describes the part of a stretch that is in one block. before is the chain head before its first record.
type stretchPart struct {
	block   uint32
	records uint32
	bytes   uint32 // uncompressed size of the records, excluding placeholders for dropped ones
	before  Head
}

// Footer is the index of the contents of a segment, which is one archive file.
//
// A site keeps all records of one class, from all streams, in one log called a journal. A record's journal position is
// its index in that log. Run identifies the range of the journal that the segment holds. It has the class, the range's
// number within that class, and the position of its first record.
type Footer struct {
	Run       Run
	Blocks    []Block
	Stretches []Stretch
}

// Records returns the number of records in the segment.
func (f *Footer) Records() uint64 {
	last := f.Blocks[len(f.Blocks)-1]
	return last.First + uint64(last.Records) - f.Run.First
}

// Shares returns the number of bytes of the file attributed to each origin. Blocks are compressed as a whole, so a
// shared block is divided in proportion to each origin's uncompressed bytes. A block that holds only gaps, which are
// placeholders for dropped records, is not attributed to any origin.
func (f *Footer) Shares() map[string]uint64 {
	blockTotals := make([]uint64, len(f.Blocks))
	for i := range f.Stretches {
		for _, part := range f.Stretches[i].parts {
			blockTotals[part.block] += uint64(part.bytes)
		}
	}
	shares := map[string]uint64{}
	for i := range f.Stretches {
		s := &f.Stretches[i]
		for _, part := range s.parts {
			if part.bytes > 0 {
				storedBytes := uint64(f.Blocks[part.block].length)
				share := storedBytes * uint64(part.bytes) / blockTotals[part.block]
				shares[s.Origin] += max(1, share) // rounding must not reduce the share of stored records to zero
			}
		}
	}
	return shares
}

// blocksEnd returns the file offset just after the last block.
func (f *Footer) blocksEnd() int64 {
	last := &f.Blocks[len(f.Blocks)-1]
	return last.offset + int64(last.length)
}

// BlockAt returns the index of the block that holds journal position n.
func (f *Footer) BlockAt(n uint64) (block int, ok bool) {
	if n < f.Run.First || n-f.Run.First >= f.Records() {
		return 0, false
	}
	low, high := 0, len(f.Blocks)
	for high-low > 1 {
		if mid := (low + high) / 2; f.Blocks[mid].First <= n {
			low = mid
		} else {
			high = mid
		}
	}
	return low, true
}

// Place is a point from which a stream can be read: a block, the stream's first sequence number in that block, and the
// chain head before that record.
type Place struct {
	Block    int
	Sequence uint64
	Before   Head
}

// Find returns the places of a stream's record with the given sequence number. There is more than one if the stream's
// chain has forked, so that two records have that number.
func (f *Footer) Find(stream Stream, sequence uint64) []Place {
	var places []Place
	for i := range f.Stretches {
		s := &f.Stretches[i]
		if s.Lane != stream || sequence < s.First || sequence > s.Last {
			continue
		}
		firstInBlock := s.First
		for _, part := range s.parts {
			if sequence-firstInBlock < uint64(part.records) {
				places = append(places, Place{Block: int(part.block), Sequence: firstInBlock, Before: part.before})
				break
			}
			firstInBlock += uint64(part.records)
		}
	}
	return places
}

// HeadIn returns the chain head before a stretch's first record in the given block. stretch and block are indexes into
// f.Stretches and f.Blocks. The caller can compute the later heads from the block's batches of records.
func (f *Footer) HeadIn(stretch, block int) Head {
	for _, part := range f.Stretches[stretch].parts {
		if int(part.block) == block {
			return part.before
		}
	}
	return Head{}
}

// appendEncoded appends the unencrypted encoding of the footer to b. See DESIGN.md for the format.
func (f *Footer) appendEncoded(b []byte) []byte {
	be := binary.BigEndian
	b = append(b, footerVersion, f.Run.Class)
	b = be.AppendUint64(b, f.Run.Number)
	b = be.AppendUint64(b, f.Run.First)
	b = be.AppendUint32(b, uint32(len(f.Blocks)))
	for i := range f.Blocks {
		block := &f.Blocks[i]
		b = be.AppendUint32(b, block.length)
		b = append(b, block.Digest[:]...)
		b = be.AppendUint32(b, block.Records)
		for _, t := range [...]int64{block.Ingest.First, block.Ingest.Last, block.Event.First, block.Event.Last} {
			b = be.AppendUint64(b, uint64(t))
		}
		b = append(b, block.Level)
		if block.ids == nil {
			b = append(b, tooManyIDRanges)
			continue
		}
		b = append(b, byte(len(block.ids)))
		for _, r := range block.ids {
			// Both ends of a range belong to the same process, so only the counter of the last id is stored.
			b = append(b, r.First[:]...)
			b = append(b, r.Last[idProcessBytes:]...)
		}
	}
	b = be.AppendUint32(b, uint32(len(f.Stretches)))
	for i := range f.Stretches {
		s := &f.Stretches[i]
		b = append(append(b, byte(len(s.Origin))), s.Origin...)
		b = be.AppendUint32(b, s.Epoch)
		b = be.AppendUint64(b, s.First)
		b = append(b, s.After[:]...)
		b = be.AppendUint32(b, uint32(len(s.parts)))
		for _, part := range s.parts {
			b = be.AppendUint32(b, part.block)
			b = be.AppendUint32(b, part.records)
			b = be.AppendUint32(b, part.bytes)
			b = append(b, part.before[:]...)
		}
	}
	return b
}

// decodeFooter decodes the output of appendEncoded and checks it for consistency.
func decodeFooter(b []byte) (*Footer, error) {
	c := cursor{b: b}
	if v := c.u8(); v != footerVersion && !c.failed {
		return nil, fmt.Errorf("footer has version %d, this program reads %d", v, footerVersion)
	}
	f := &Footer{Run: Run{Class: c.u8(), Number: c.u64(), First: c.u64()}}
	// count reads the number of entries in a list. Its arguments are the minimum size of an entry and the maximum
	// number.
	blocks := c.count(blockEntryBytes, blocksMax)
	if blocks == 0 {
		return nil, fmt.Errorf("%w: footer without blocks", ErrDamaged)
	}
	f.Blocks = make([]Block, blocks)
	position, offset := f.Run.First, int64(0)
	for i := range f.Blocks {
		block := &f.Blocks[i]
		block.offset = offset
		block.First = position
		block.length = c.u32()
		block.Digest = Digest(c.hash())
		block.Records = c.u32()
		block.Ingest = Span{First: c.i64(), Last: c.i64()}
		block.Event = Span{First: c.i64(), Last: c.i64()}
		block.Level = c.u8()
		block.ids = c.idRanges()
		positionOverflows := position+uint64(block.Records) < position
		// sealedBytesMax is the maximum size of a block after compression and encryption.
		if block.Records == 0 || block.length > sealedBytesMax || positionOverflows {
			return nil, fmt.Errorf("%w: footer's block %d of %d is invalid", ErrDamaged, i, blocks)
		}
		position += uint64(block.Records)
		offset += int64(block.length)
	}
	f.Stretches = make([]Stretch, c.count(stretchBytes, footerBytesMax/stretchBytes))
	blockRecords := make([]uint64, blocks) // records per block, summed over the stretches
	for i := range f.Stretches {
		if err := c.stretch(&f.Stretches[i], blockRecords); err != nil {
			return nil, fmt.Errorf("footer's stretch %d: %w", i, err)
		}
	}
	for i := range f.Blocks {
		if blockRecords[i] != uint64(f.Blocks[i].Records) {
			c.failed = true
		}
	}
	if c.failed || len(c.b) != 0 {
		return nil, fmt.Errorf("%w: footer is inconsistent", ErrDamaged)
	}
	return f, nil
}

// idRanges reads a block's id ranges.
func (c *cursor) idRanges() []IDs {
	n := int(c.u8())
	if n == tooManyIDRanges {
		return nil
	}
	if n > maxIDRanges || n*idRangeBytes > len(c.b) {
		c.failed = true
		return nil
	}
	ranges := make([]IDs, n)
	for i := range ranges {
		copy(ranges[i].First[:], c.take(idProcessBytes+idCounterBytes))
		copy(ranges[i].Last[:idProcessBytes], ranges[i].First[:idProcessBytes])
		copy(ranges[i].Last[idProcessBytes:], c.take(idCounterBytes))
	}
	return ranges
}

// stretch reads one stretch into s and adds its record counts to the per-block totals in blockRecords.
func (c *cursor) stretch(s *Stretch, blockRecords []uint64) error {
	s.Origin = string(c.take(int(c.u8())))
	s.Epoch, s.First, s.After = c.u32(), c.u64(), c.hash()
	s.parts = make([]stretchPart, c.count(stretchPartBytes, len(blockRecords)))
	records := uint64(0)
	for i := range s.parts {
		part := stretchPart{block: c.u32(), records: c.u32(), bytes: c.u32(), before: c.hash()}
		blockExists := int64(part.block) < int64(len(blockRecords))
		inBlockOrder := i == 0 || part.block > s.parts[i-1].block
		if c.failed || !blockExists || part.records == 0 || !inBlockOrder {
			return fmt.Errorf("%w: its blocks are invalid", ErrDamaged)
		}
		s.parts[i] = part
		blockRecords[part.block] += uint64(part.records)
		records += uint64(part.records)
	}
	sequenceOverflows := s.First+records < s.First
	if c.failed || records == 0 || sequenceOverflows {
		return fmt.Errorf("%w: it is empty or cut off", ErrDamaged)
	}
	s.Before = s.parts[0].before
	s.Last = s.First + records - 1
	return nil
}
