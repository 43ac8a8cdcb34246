package proof

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
)

// frameBytesMax limits the size of a frame. It is checked before memory is allocated.
const frameBytesMax = 2 << 20

// streamsMax limits the number of streams in a file.
const streamsMax = 1 << 20

// Report describes the verified content of an export file.
type Report struct {
	Site identity.Site // the site that wrote the file
	At   time.Time
	// Root is the fingerprint of the root certificate that all signatures lead to. Compare it out of band, for example
	// by phone, with the root of the top site (the province).
	Root    gmcrypto.Fingerprint
	Entries uint64 // batches of records, and gaps that stand for missing records
	Records uint64
	// Proved counts the records that a signature covers. ExporterSigned counts those among them that only Site has signed, as
	// a site above their origin.
	Proved, ExporterSigned uint64
	// Sealed means that Site has signed the file as a whole. Otherwise Site, At and the gaps are not proved, and
	// records may have been taken out. Releases up to 0.4.0 write no seal.
	Sealed bool
	// Lanes has one report for each stream in the file.
	Lanes []*StreamReport
}

// StreamReport describes the verified content of one stream. A stream is the hash chain of the records that have the
// same origin site, class and epoch. An epoch is one unbroken period of the origin's history; a restore begins a new
// one. The head of a stream at a sequence number is the chain's hash after that record. Field names and error messages
// call a stream a "lane", and an epoch a "life".
//
// A record consists of parts. An export can withhold a part, such as one with identifying data, by replacing its
// content with its hash. The record can still be verified.
type StreamReport struct {
	journal.Lane        // the stream
	First, Last  uint64 // range of sequence numbers in the file
	Records      uint64
	Withheld     uint64 // parts of records that were left out, and are present only as hashes
	GivenUp      uint64 // records that are missing, and are represented by gaps
	Signed       uint64 // the origin's signature covers all of the file's records up to this sequence number
	Whole        bool   // the file has the stream unbroken from its first record, and every record is proved
	// A record is proved if an unbroken run of batches leads from it to a signed head, or to a receipt of the site that
	// wrote the file.
	Proved, Unproved []Range
	Receipts         []Receipt
	epochIDs         []journal.Hash // normally one, but distinct epochs of the origin can have the same number
	// A branch is an unbroken range of batches and gaps. A file can hold several branches of one stream, for example
	// if records between them are absent. branchHeads has the heads in which they end, by sequence number.
	branches    int
	branchHeads map[uint64][]journal.Hash
	runs        []*run
	runByEnd    map[chainPoint]*run
}

// Receipt is a site's signed statement that it held a stream up to a sequence number.
type Receipt struct {
	By  identity.Site
	Seq uint64
	At  time.Time
}

// chainPoint is a sequence number of a stream, with the head at that number.
type chainPoint struct {
	seq  uint64
	head journal.Hash
}

// Fault is a verification error, with the stream and record where it was found.
type Fault struct {
	Lane journal.Stream
	Seq  uint64     // 0 if the error is not about one record
	ID   journal.ID // the record's ID; zero if it cannot be read
	What string
}

// Error returns the message, with the stream and, if known, the record.
func (f *Fault) Error() string {
	switch {
	case f.Seq == 0:
		return fmt.Sprintf("lane %s: %s", f.Lane, f.What)
	case f.ID == journal.ID{}:
		return fmt.Sprintf("lane %s, record %d: %s", f.Lane, f.Seq, f.What)
	}
	return fmt.Sprintf("lane %s, record %d (%s): %s", f.Lane, f.Seq, f.ID, f.What)
}

// errShort means that a frame ends before its content does.
var errShort = errors.New("a frame of the export is cut short")

// frameReader decodes the fields of a frame. The first field that does not fit sets truncated.
type frameReader struct {
	b         []byte
	truncated bool
}

func (f *frameReader) take(n int) []byte {
	if f.truncated || n > len(f.b) {
		f.truncated = true
		// Return enough zero bytes for any fixed-size field, so that callers can decode them and check truncated later.
		return make([]byte, max(min(n, 64), 8))
	}
	v := f.b[:n]
	f.b = f.b[n:]
	return v
}

func (f *frameReader) u8() byte     { return f.take(1)[0] }
func (f *frameReader) u16() uint16  { return binary.BigEndian.Uint16(f.take(2)) }
func (f *frameReader) u32() uint32  { return binary.BigEndian.Uint32(f.take(4)) }
func (f *frameReader) u64() uint64  { return binary.BigEndian.Uint64(f.take(8)) }
func (f *frameReader) text() string { return string(f.take(int(f.u8()))) }

func (f *frameReader) hash() (h journal.Hash) {
	copy(h[:], f.take(len(h)))
	return h
}

// verifier is the state of Verify.
//
// Besides records, a file holds three kinds of signed statements. In a signed head, the origin states its head at a
// sequence number. In a receipt, a site above states that it holds the stream up to a sequence number and head. In a
// grant, the parent site recognizes an epoch of the origin. grants holds the grants by epoch ID.
//
// digest is the running hash of all frames so far. ended is set once the end frame has been read.
type verifier struct {
	Report
	trust      journal.Verifier
	signatures crosscheck.Batch
	// signed heads and receipts that have not yet been matched to a batch or a gap
	unmatched map[journal.Stream]map[chainPoint][]*journal.Signed
	grants    map[journal.Hash]*journal.Signed
	digest    hash.Hash
	ended     bool

	needsSeal       bool // a statement was signed for a sealed file
	hasSignature    bool
	runsAndBranches int
}

// Verify reads and verifies a whole export file. All signatures must lead to root. If root is nil, the file's own root
// is used and named in the report. An error that concerns a particular record or stream is a *Fault.
//
// If the file is intact but holds records that no signature covers, the error is an *UnprovedError. Only then is a
// report returned with the error, and it names the proved and the unproved ranges.
func Verify(r io.Reader, root *gmcrypto.Fingerprint) (*Report, error) {
	in := bufio.NewReaderSize(r, 256<<10)
	if start, err := in.ReadSlice('\n'); err != nil || string(start) != magic {
		var version int
		if _, err := fmt.Sscanf(string(start), "fengsui export v%d\n", &version); err == nil && version > 1 {
			return nil, fmt.Errorf("the export has format %d and was written by a newer release; this program reads up to format 1: install the newer release",
				version)
		}
		return nil, errors.New("not a ledger export, or from a different version")
	}
	v := &verifier{
		unmatched: map[journal.Stream]map[chainPoint][]*journal.Signed{},
		grants:    map[journal.Hash]*journal.Signed{},
		digest:    gmcrypto.NewSM3(),
	}
	if root != nil {
		v.trust, v.Root = identity.NewPinned(*root), *root
	}
	for {
		// A frame's header is its kind (1 byte) and the length of its content (4 bytes).
		var header [5]byte
		if _, err := io.ReadFull(in, header[:]); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("the export is cut short: %w", err)
		}
		size := binary.BigEndian.Uint32(header[1:])
		if size > frameBytesMax || v.ended {
			return nil, fmt.Errorf("the export is damaged: a frame of kind %d, %d bytes", header[0], size)
		}
		content := make([]byte, size)
		if _, err := io.ReadFull(in, content); err != nil {
			return nil, fmt.Errorf("the export is cut short: %w", err)
		}
		if err := v.verifyFrame(header[0], content); err != nil {
			return nil, err
		}
		v.digest.Write(header[:])
		v.digest.Write(content)
	}
	if !v.ended {
		return nil, errors.New("the export is cut short: it has no end")
	}
	report, err := v.finish()
	if report == nil {
		return nil, err
	}
	if err := v.signatures.Flush(); err != nil {
		return nil, err
	}
	return report, err
}

func (v *verifier) verifyFrame(kind byte, b []byte) error {
	f := frameReader{b: b}
	// The exporter's receipts count as proof, so it must be known from the start and cannot change.
	if (kind == frameExporter) != (v.Site == "") {
		return fmt.Errorf("the export is damaged: a frame of kind %d", kind)
	}
	var err error
	switch kind {
	// This frame says which site wrote the file, and when.
	case frameExporter:
		v.Site, v.At = identity.Site(f.text()), time.Unix(0, int64(f.u64())).UTC()
	case frameStream:
		stream := &StreamReport{
			Lane: journal.Stream{Origin: identity.Site(f.text()), Epoch: f.u32(), Class: wire.Class(f.u8())},

			branchHeads: map[uint64][]journal.Hash{},
			runByEnd:    map[chainPoint]*run{},
		}
		for n := f.u8(); n > 0 && !f.truncated; n-- {
			stream.epochIDs = append(stream.epochIDs, f.hash())
		}
		v.Lanes = append(v.Lanes, stream)
		if len(v.Lanes) > streamsMax {
			return fmt.Errorf("the export lists more than %d streams", streamsMax)
		}
	case frameStatement:
		return v.verifyStatement(b)
	case frameBatch:
		err = v.verifyBatch(&f)
	case frameGap:
		err = v.verifyGap(&f)
	case frameEnd:
		entries := f.u64()
		records := f.u64()
		sum := f.hash()
		if !f.truncated && (entries != v.Entries || records != v.Records) {
			return fmt.Errorf("the export says that it has %d batches with %d records, and has %d with %d", entries,
				records, v.Entries, v.Records)
		}
		if have := v.digest.Sum(nil); !f.truncated && journal.Hash(have) != sum {
			return errors.New("the export was changed outside its records")
		}
		if !f.truncated {
			err = v.verifySeal(f.b, sum)
		}
		v.ended = true
	default:
		return fmt.Errorf("the export is damaged: a frame of kind %d", kind)
	}
	if err == nil && f.truncated {
		err = errShort
	}
	return err
}

// verifyStatement checks the signature of a statement, which is a grant, a signed head or a receipt. The chain hash
// that a signed head or a receipt states is compared later, when the records have been read.
func (v *verifier) verifyStatement(b []byte) error {
	s, err := journal.DecodeSigned(b)
	if err != nil {
		return fmt.Errorf("the export is damaged: %w", err)
	}
	if err := v.verifySignature(s); err != nil {
		return &Fault{Lane: s.Lane, What: err.Error()}
	}
	if s.Kind == journal.StatementGrant {
		// A grant is the parent's recognition of an epoch, and its Head holds the epoch ID.
		v.grants[s.Head] = s
		return nil
	}
	v.needsSeal = v.needsSeal || demandsSeal(s)
	if v.unmatched[s.Lane] == nil {
		v.unmatched[s.Lane] = map[chainPoint][]*journal.Signed{}
	}
	point := chainPoint{s.Seq, s.Head}
	v.unmatched[s.Lane][point] = append(v.unmatched[s.Lane][point], s)
	return nil
}

// verifySignature checks that the site named in a statement has signed it, under the root of trust.
func (v *verifier) verifySignature(s *journal.Signed) error {
	// The caller gave no root, so trust the topmost certificate of the first statement.
	if v.trust == nil {
		if len(s.Chain) == 0 {
			return errors.New("a statement without certificates")
		}
		top, err := identity.ParseDER(s.Chain[len(s.Chain)-1])
		if err != nil {
			return fmt.Errorf("the topmost certificate of %s: %w", s.By, err)
		}
		v.Root = top.Fingerprint()
		v.trust = identity.NewPinned(v.Root)
	}
	if err := s.VerifyWith(v.trust, v.signatures.Add); err != nil {
		return fmt.Errorf("what %s signed: %w", s.By, err)
	}
	v.hasSignature = true
	return nil
}

// readStream reads a stream's index from a frame, and returns that stream's report.
func (v *verifier) readStream(f *frameReader) (*StreamReport, error) {
	i := f.u32()
	if f.truncated || int(i) >= len(v.Lanes) {
		return nil, fmt.Errorf("the export is damaged: stream %d of %d", i, len(v.Lanes))
	}
	return v.Lanes[i], nil
}

// verifyBatch checks each record of a batch against the hash that the frame lists for it. It then computes the head
// after the batch, and adds the batch to the stream's chain.
func (v *verifier) verifyBatch(f *frameReader) error {
	stream, err := v.readStream(f)
	if err != nil {
		return err
	}
	first := f.u64()
	headBefore := f.hash()
	acceptedAt := int64(f.u64())
	recordHashes := make([]journal.Hash, f.u16())
	for i := range recordHashes {
		recordHashes[i] = f.hash()
	}
	if f.truncated || len(recordHashes) == 0 {
		return errShort
	}
	records, err := journal.DecodeRecords(f.b)
	var unreadable *journal.RecordError
	if errors.As(err, &unreadable) {
		return &Fault{
			Lane: stream.Lane,
			Seq:  first + uint64(unreadable.Index),
			What: "it was changed: " + unreadable.Err.Error(),
		}
	}
	if err != nil || len(records) != len(recordHashes) {
		return &Fault{
			Lane: stream.Lane,
			Seq:  first,
			What: fmt.Sprintf("the batch that begins here was changed: %d records, %d leaves (%v)", len(records),
				len(recordHashes), err),
		}
	}
	for i, computedHash := range journal.Leaves(records) {
		if computedHash != recordHashes[i] {
			return &Fault{Lane: stream.Lane, Seq: first + uint64(i), ID: records[i].ID, What: "it was changed"}
		}
		for j := range records[i].Parts {
			if records[i].Parts[j].Withheld() {
				stream.Withheld++
			}
		}
	}
	// RootOf combines the hashes of the records into the root of a hash tree, which stands for the batch in the chain.
	headAfter := journal.Next(headBefore, first, len(recordHashes), acceptedAt, journal.RootOf(recordHashes))
	stream.Records += uint64(len(recordHashes))
	v.Records += uint64(len(recordHashes))
	link := journal.Link{First: first, Before: headBefore, Last: first + uint64(len(recordHashes)) - 1, After: headAfter}
	return v.addLink(stream, link, v.extendRun(stream, link))
}

// verifyGap adds a gap to the stream's chain. The records of a gap are missing, so the head after it cannot be computed
// and is taken from the frame.
func (v *verifier) verifyGap(f *frameReader) error {
	stream, err := v.readStream(f)
	if err != nil {
		return err
	}
	first := f.u64()
	headBefore := f.hash()
	records := f.u32()
	headAfter := f.hash()
	if f.truncated || records == 0 {
		return errShort
	}
	stream.GivenUp += uint64(records)
	link := journal.Link{First: first, Before: headBefore, Last: first + uint64(records) - 1, After: headAfter}
	return v.addLink(stream, link, nil)
}

// addLink adds a batch or a gap to the stream's chain, and matches it against the signed statements. r is the run that
// ends in the batch, or nil for a gap.
func (v *verifier) addLink(stream *StreamReport, link journal.Link, r *run) error {
	v.Entries++
	if link.First == 0 || link.Last < link.First || link.Last == math.MaxUint64 {
		return &Fault{Lane: stream.Lane, What: "a sequence number is out of range"}
	}
	if err := v.extendBranch(stream, link); err != nil {
		return err
	}
	if v.runsAndBranches > runsMax {
		return fmt.Errorf("the export has more than %d separate ranges of records", runsMax)
	}
	if stream.First == 0 || link.First < stream.First {
		stream.First = link.First
	}
	stream.Last = max(stream.Last, link.Last)
	end := chainPoint{link.Last, link.After}
	for _, s := range v.unmatched[stream.Lane][end] {
		if s.Kind == journal.StatementReceipt {
			stream.Receipts = append(stream.Receipts, Receipt{s.By, s.Seq, time.Unix(0, s.At).UTC()})
		}
		switch {
		case r == nil: // a signature at the end of a gap covers no record
		case s.Kind == journal.StatementHead:
			r.signedTo = s.Seq
		case s.By == v.Site:
			r.exporterSignedTo = s.Seq
		}
	}
	delete(v.unmatched[stream.Lane], end)
	return nil
}

// extendBranch adds a batch or a gap to the branch that it continues, or begins a new one.
func (v *verifier) extendBranch(stream *StreamReport, link journal.Link) error {
	heads := stream.branchHeads[link.First-1]
	beginsEpoch := func(epochID journal.Hash) bool {
		return journal.Genesis(stream.Origin, stream.Epoch, stream.Class, epochID) == link.Before
	}
	i := slices.Index(heads, link.Before)
	switch {
	case i >= 0 && len(heads) == 1:
		delete(stream.branchHeads, link.First-1)
	case i >= 0:
		stream.branchHeads[link.First-1] = slices.Delete(heads, i, i+1)
	case link.First == 1 && !slices.ContainsFunc(stream.epochIDs, beginsEpoch):
		return &Fault{Lane: stream.Lane, Seq: 1, What: "the lane does not begin with a life of its origin"}
	case len(heads) > 0:
		return &Fault{
			Lane: stream.Lane,
			Seq:  link.First,
			What: "the batch that begins here does not follow from the one before: one of the two was changed",
		}
	default:
		stream.branches++
		v.runsAndBranches++
	}
	stream.branchHeads[link.Last] = append(stream.branchHeads[link.Last], link.After)
	return nil
}

// checkUnmatched fails if a statement within the file's range matched no entry, which means that the chain was changed.
// The exception is a stream with several branches, because each branch has its own signed heads.
func (v *verifier) checkUnmatched(stream *StreamReport) error {
	var first *journal.Signed
	for point, statements := range v.unmatched[stream.Lane] {
		isInRange := point.seq >= stream.First && point.seq <= stream.Last
		if isInRange && (first == nil || point.seq < first.Seq) {
			first = statements[0]
		}
	}
	if first == nil || stream.branches > 1 {
		return nil
	}
	return &Fault{
		Lane: stream.Lane,
		Seq:  first.Seq,
		What: fmt.Sprintf("%s signed another history up to here: something at or before it was changed", first.By),
	}
}

// finish checks the signed statements that matched no entry, and completes the report.
func (v *verifier) finish() (*Report, error) {
	for _, stream := range v.Lanes {
		if err := v.checkUnmatched(stream); err != nil {
			return nil, err
		}
		for _, epochID := range stream.epochIDs {
			if g := v.grants[epochID]; g != nil && (g.Origin != stream.Origin || g.Epoch != stream.Epoch) {
				return nil, &Fault{Lane: stream.Lane, What: "its grant is for another life"}
			}
		}
		stream.listRanges(&v.Report)
		stream.Whole = stream.First == 1 && stream.branches == 1 && len(stream.Unproved) == 0
		slices.SortFunc(stream.Receipts, func(a, b Receipt) int {
			return cmp.Or(cmp.Compare(a.By, b.By), cmp.Compare(a.Seq, b.Seq))
		})
	}
	for _, stream := range v.Lanes {
		if len(stream.Unproved) > 0 {
			unproved := v.Records - v.Proved
			return &v.Report, &UnprovedError{Records: unproved, Stream: stream.Lane, Range: stream.Unproved[0]}
		}
	}
	if !v.hasSignature {
		return nil, errors.New("the export has no signature, and proves nothing")
	}
	return &v.Report, nil
}
