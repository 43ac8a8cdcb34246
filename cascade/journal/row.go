package journal

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Lane identifies a stream. A stream is a hash chain of the records of one class (a priority category) that one site,
// the origin, produced in one epoch. An epoch is a span of time in which the origin's chain continues without starting
// over. The head of a chain is its hash at a given point.
type Lane struct {
	Origin identity.Site
	Epoch  uint32 // the second in which the epoch began, by the origin's clock
	Class  wire.Class
}

// Stream is an alias of Lane, and is the preferred name. Lane cannot be renamed, because it is also the name of an
// embedded field in exported structs.
type Stream = Lane

// String formats the stream as origin/epoch/class, for logs and errors.
func (l Lane) String() string { return fmt.Sprintf("%s/%d/%s", l.Origin, l.Epoch, l.Class.Word()) }

// Entry is a batch of records, or a gap, as it is stored in a site's journal. Its encoded form in the database is
// called a row.
type Entry struct {
	Lane            // the stream
	Position uint64 // index of its first record among all records of the class, in the order this site accepted them
	First    uint64 // sequence number of its first record in the stream
	Before   Hash   // the chain's head before it
	Ingest   int64  // when the origin's ledger accepted it, by the origin's clock
	Received int64  // when this site's ledger accepted it
	Outline         // the batch's unencrypted metadata; for a gap, only Records is set
	Gap      *Gap   // nil for a batch
	sealed   []byte
	// unencrypted records, set instead of sealed for a rowPlain row or an entry read from an archive segment
	plain []byte
}

// Gap is a placeholder for discarded records. It keeps the chain unbroken, and lets reconciliation show which site
// discarded them.
type Gap struct {
	After  Hash          // the chain's head after the gap
	By     identity.Site // the site that discarded the records
	Reason string
	At     int64
}

// After returns the chain's head after the entry.
func (e *Entry) After() Hash {
	if e.Gap != nil {
		return e.Gap.After
	}
	// Next hashes the previous head together with the batch's metadata and Root, the root hash of its records.
	return Next(e.Before, e.First, e.Records, e.Ingest, e.Root)
}

// Link returns the entry's range in the chain.
func (e *Entry) Link() Link {
	return Link{First: e.First, Before: e.Before, Last: e.First + uint64(e.Records) - 1, After: e.After()}
}

// IngestTime returns the time when the origin's ledger accepted the entry.
func (e *Entry) IngestTime() time.Time { return time.Unix(0, e.Ingest) }

// ReceivedTime returns the time when this site's ledger accepted the entry.
func (e *Entry) ReceivedTime() time.Time { return time.Unix(0, e.Received) }

// Sealer encrypts and decrypts batches with the site's data key. *gmcrypto.Sealer implements it. Both methods append to
// dst.
type Sealer interface {
	Seal(dst, plaintext, aad []byte) []byte
	Open(dst, sealed, aad []byte) ([]byte, error)
}

// sealContext returns the associated data that binds an encrypted batch to its class and content.
func sealContext(class wire.Class, root Hash) []byte {
	b := append(make([]byte, 0, 24+len(root)), "fengsui batch v2"...)
	b = append(b, byte(class))
	return append(b, root[:]...)
}

// Packed decrypts the batch and returns its compressed records; see Codec.Unpack.
func (e *Entry) Packed(s Sealer) ([]byte, error) { return e.appendPacked(nil, s) }

func (e *Entry) appendPacked(dst []byte, s Sealer) ([]byte, error) {
	if e.Gap != nil {
		return nil, fmt.Errorf("opening %s from sequence %d: %d records were discarded by %s: %s", e.Lane, e.First,
			e.Records, e.Gap.By, e.Gap.Reason)
	}
	p, err := s.Open(slices.Grow(dst, len(e.sealed)), e.sealed, sealContext(e.Class, e.Root))
	if err != nil {
		return nil, fmt.Errorf("opening %s from sequence %d: %w", e.Lane, e.First, err)
	}
	return p, nil
}

const (
	// The first byte of a row is its kind.
	rowBatch = 1
	rowGap   = 2
	// rowPlain is an unencrypted batch, which the ledger created without access to a key. Any secrets in its records
	// are already encrypted.
	rowPlain = 3

	reasonBytesMax  = 200
	sealOverheadMax = 512 // bytes that encryption may add
	// outlineBytes is the size of an encoded Outline: Root, Records, Size, From, To, Level, Process, Low and High.
	// Size is the batch's size before compression. From and To are its earliest and latest event time, and Level is its
	// highest severity. A record ID consists of a process ID (Process) and a counter, which ranges from Low to High.
	outlineBytes = 32 + 2 + 4 + 8 + 8 + 1 + ProcessBytes + 6 + 6
)

func appendOutline(b []byte, o *Outline) []byte {
	b = append(b, o.Root[:]...)
	b = binary.BigEndian.AppendUint16(b, uint16(o.Records))
	b = binary.BigEndian.AppendUint32(b, uint32(o.Size))
	b = binary.BigEndian.AppendUint64(b, uint64(o.From))
	b = binary.BigEndian.AppendUint64(b, uint64(o.To))
	b = append(b, o.Level)
	b = append(b, o.Process[:]...)
	// Low and High are the lowest and highest counter among the record IDs. They have 48 bits each, and are packed into
	// 12 bytes: first Low with the top 16 bits of High, and then the other 32 bits of High.
	b = binary.BigEndian.AppendUint64(b, o.Low<<16|o.High>>32)
	return binary.BigEndian.AppendUint32(b, uint32(o.High))
}

// readOutline decodes the output of appendOutline. The strings passed to r name the fields in error messages.
func readOutline(r *reader) (o Outline) {
	o.Root = r.hash("root")
	o.Records, o.Size = int(r.u16("records")), int(r.u32("size"))
	o.From, o.To, o.Level = int64(r.u64("from")), int64(r.u64("to")), r.u8("level")
	copy(o.Process[:], r.take(ProcessBytes, "process"))
	// These 8 bytes hold the 48 bits of Low and the top 16 bits of High. The rest of High follows.
	lowAndTopOfHigh := r.u64("ids")
	o.Low = lowAndTopOfHigh >> 16
	o.High = (lowAndTopOfHigh&0xffff)<<32 | uint64(r.u32("ids"))
	if r.err == nil && (o.Records == 0 || o.Records > BatchRecordsMax || o.Size > BatchBytesMax) {
		r.fail("a batch of %d records, %d bytes", o.Records, o.Size)
	}
	return o
}

func appendGap(b []byte, records int, g *Gap) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(records))
	b = append(b, g.After[:]...)
	b = appendStr8(b, string(g.By))
	b = appendStr8(b, g.Reason)
	return binary.BigEndian.AppendUint64(b, uint64(g.At))
}

func readGap(r *reader) (records int, g *Gap) {
	records = int(r.u32("records"))
	g = &Gap{
		After:  r.hash("head after"),
		By:     identity.Site(r.str8("site")),
		Reason: r.str8("reason"),
		At:     int64(r.u64("time")),
	}
	if r.err == nil && (records == 0 || records > GapRecordsMax || g.By == "") {
		r.fail("a gap of %d records by %q", records, g.By)
	}
	return records, g
}

// GapRecordsMax is the maximum number of records in one gap; a larger loss takes several gaps. The limit exists because
// gaps are archived in segment files, whose blocks store their record counts in 32 bits. It equals the record
// limit of a run, which is the range of the journal that one segment holds.
const GapRecordsMax = RunRecordsMax

// appendStream appends the stream's origin and epoch. The class is not included.
func appendStream(b []byte, l Stream) []byte {
	b = appendStr8(b, string(l.Origin))
	return binary.BigEndian.AppendUint32(b, l.Epoch)
}

func readStream(r *reader, class wire.Class) Stream {
	originLen := int(r.u8("origin"))
	l := Stream{Origin: identity.Site(r.internedString(originLen)), Epoch: r.u32("epoch"), Class: class}
	if r.err == nil && (l.Origin == "" || l.Epoch == 0 || !class.Valid()) {
		r.fail("%s is no lane", l)
	}
	return l
}

// appendRow appends the entry in its storage format, without its class and position, which form the key.
func (e *Entry) appendRow(b []byte) []byte {
	kind := byte(rowBatch)
	if e.Gap != nil {
		kind = rowGap
	}
	if e.plain != nil {
		kind = rowPlain
	}
	b = appendStream(append(b, kind), e.Lane)
	b = binary.BigEndian.AppendUint64(b, e.First)
	b = append(b, e.Before[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(e.Ingest))
	b = binary.BigEndian.AppendUint64(b, uint64(e.Received))
	if e.Gap != nil {
		return appendGap(b, e.Records, e.Gap)
	}
	b = appendOutline(b, &e.Outline)
	// Only one of sealed and plain is set.
	b = append(b, e.sealed...)
	return append(b, e.plain...)
}

// readRow decodes the output of appendRow. The entry's encrypted bytes alias b.
func readRow(class wire.Class, position uint64, b []byte) (*Entry, error) {
	r := reader{b: b}
	kind := r.u8("kind")
	e := &Entry{Lane: readStream(&r, class), Position: position}
	e.First, e.Before = r.u64("first"), r.hash("head before")
	e.Ingest, e.Received = int64(r.u64("ingest")), int64(r.u64("received"))
	switch kind {
	case rowBatch:
		e.Outline = readOutline(&r)
		e.sealed = r.take(len(b)-r.off, "batch")
	case rowPlain:
		e.Outline = readOutline(&r)
		e.plain = r.take(len(b)-r.off, "records")
	case rowGap:
		e.Records, e.Gap = readGap(&r)
	default:
		r.fail("a row of kind %d: upgrade this node", kind)
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("journal of %s, position %d: %w", class.Word(), position, err)
	}
	return e, nil
}
