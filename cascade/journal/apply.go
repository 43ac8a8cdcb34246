package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// Command kinds of the journal table. The numbers are stored on disk and must not change.
//
// The journal keeps records in streams. A stream is a hash chain. It holds the records of one class (a priority
// category) that one site, the origin, produced in one epoch. An epoch is a period in which the site numbers its
// records consecutively; the site begins a new one after a restore, for example. A head is the hash of a chain up to
// some sequence number. An entry of a stream is either a batch of records or a gap, which stands in for lost or
// discarded records.
//
// The kinds from KindClose on manage a run, which is a range of entries that is archived as one segment file.
// segment.go describes the lifecycle of a run.
const (
	KindAppend   uint16 = 210 // appends a batch produced by this site
	KindAccept   uint16 = 211 // accepts batches and gaps from a child
	KindAbove    uint16 = 212 // records which entries the parent holds
	KindNewEpoch uint16 = 213 // begins a new epoch
	KindAttest   uint16 = 214 // stores signed statements: grants (see KindGrant), heads, and the parent's receipts
	// KindNote appends a record that the ledger creates itself, in the same transaction as the action that the record
	// describes.
	KindNote   uint16 = 215
	KindHalt   uint16 = 216 // halts a stream whose origin signed a head that differs from the local one
	KindResume uint16 = 217 // resumes a halted stream at an operator's request
	// KindGrant stores a grant, the statement by which a parent recognizes an epoch of a child. KindAttest can store
	// grants too, but only for up to OriginsMax sites. KindGrant accepts the grant for an enrolled child even beyond
	// that limit.
	KindGrant uint16 = 218
	// The following kinds manage a run and its segment file.
	KindClose  uint16 = 220 // closes a run
	KindSealed uint16 = 221 // records the segment that a run was written to
	KindHeld   uint16 = 222 // records which nodes store a copy of a segment
	KindDrop   uint16 = 223 // drops a run's entries from the replicated state
	KindExpire uint16 = 224 // ends a run's retention
	KindShed   uint16 = 225 // discards a run
	// KindHold places or releases an operator's hold, which keeps a run from expiring or being discarded.
	KindHold    uint16 = 226
	KindTrim    uint16 = 227 // announces a trimmed segment, in which gaps replace the records that one site delivered
	KindTrimmed uint16 = 228 // replaces a run's segment with the trimmed one

	commandFormat = 1 // newest command version that this release can apply
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 {
	return []uint16{
		KindAppend, KindAccept, KindAbove, KindNewEpoch, KindAttest, KindNote, KindHalt, KindResume, KindGrant,
		KindClose, KindSealed, KindHeld, KindDrop, KindExpire, KindShed, KindHold, KindTrim, KindTrimmed,
	}
}

// Table is the ledger table that holds the records of a site and of the sites below it. All of its state is in its
// bbolt bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply executes one command. An error means that nothing was changed. Outcomes that a sender acts on are returned in
// the result, not as errors.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > commandFormat {
		return nil, fmt.Errorf("journal command %d has version %d, known up to %d: upgrade this node", c.Kind,
			c.Version, commandFormat)
	}
	s := store{tx.Bucket()}
	at := c.At.UnixNano()
	switch c.Kind {
	case KindAppend:
		return s.applyAppend(c)
	case KindAccept:
		return s.applyAccept(at, c.Body)
	case KindAbove:
		return nil, s.applyParentProgress(c.Body)
	case KindNewEpoch:
		return s.applyNewEpoch(c)
	case KindAttest, KindGrant:
		return nil, s.applyAttest(at, c.Body, c.Kind == KindGrant)
	case KindNote:
		return nil, s.applyNote(c)
	case KindHalt:
		return nil, s.applyHalt(c.Body)
	case KindResume:
		return nil, s.applyResume(c.Body)
	case KindHeld:
		return nil, s.applyHeld(c.Body)
	case KindClose, KindSealed, KindDrop, KindExpire, KindShed, KindHold, KindTrim, KindTrimmed:
		return nil, s.applyRunCommand(c.Kind, at, c.Body)
	}
	return nil, fmt.Errorf("command kind %d does not belong to the journal", c.Kind)
}

// Formed is an encrypted batch of records, as a node proposes it to the ledger. It is numbered by the process that
// created it, where a process is one execution of the node's program. The embedded Outline is the metadata that can be
// read without decrypting Sealed.
type Formed struct {
	Origin  identity.Site
	Class   wire.Class
	Process Process // the process that numbered the batch; other processes may have created its records
	Number  uint64  // 1, 2, 3 … for each class
	Outline
	Lost   uint32 // number of lost records, if the batch has no records; see EncodeEmptyBatch
	Sealed []byte
}

// Seal encrypts the batch for the site's ledger.
func (b *Batch) Seal(s Sealer, class wire.Class) []byte {
	return s.Seal(make([]byte, 0, len(b.Packed)+sealOverheadMax), b.Packed, sealContext(class, b.Root))
}

// Encode returns the body of a KindAppend command. A node's spool, its on-disk queue of uncommitted batches, uses the
// same format.
func (f *Formed) Encode() []byte {
	b := appendStr8(make([]byte, 0, 128+len(f.Sealed)), string(f.Origin))
	b = append(append(b, byte(f.Class)), f.Process[:]...)
	b = binary.BigEndian.AppendUint64(b, f.Number)
	return append(appendOutline(b, &f.Outline), f.Sealed...)
}

// EncodeEmptyBatch returns an encoded batch without records. It consumes the number of a lost batch, and records a gap
// in place of the lost records.
func EncodeEmptyBatch(origin identity.Site, class wire.Class, process Process, number uint64, lost uint32) []byte {
	f := Formed{Origin: origin, Class: class, Process: process, Number: number, Outline: Outline{Size: int(lost)}}
	return f.Encode()
}

// DecodeFormed decodes the output of [Formed.Encode]. The Sealed field of the result aliases b.
func DecodeFormed(b []byte) (*Formed, error) {
	r := reader{b: b}
	f := &Formed{Origin: identity.Site(r.str8("origin")), Class: wire.Class(r.u8("class"))}
	copy(f.Process[:], r.take(ProcessBytes, "process"))
	f.Number = r.u64("number")
	// If only an outline is left, the batch has no records (see EncodeEmptyBatch). The outline's Size field then holds
	// the number of lost records.
	if len(b)-r.off == outlineBytes && r.err == nil {
		r.take(len(f.Root)+2, "nothing") // skip the outline's root hash and 16-bit record count
		f.Lost = r.u32("lost")
		return f, nil
	}
	f.Outline = readOutline(&r)
	f.Sealed = r.take(len(b)-r.off, "batch")
	invalidHeader := f.Origin == "" || !f.Class.Valid() || f.Number == 0
	tooLarge := len(f.Sealed) > PackedBytesMax+sealOverheadMax
	if r.err == nil && (invalidHeader || tooLarge) {
		r.fail("batch %d of %s, class %d, %d bytes", f.Number, f.Origin, f.Class, len(f.Sealed))
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("a formed batch: %w", err)
	}
	return f, nil
}

// Answer is the result of a KindAppend command. Its meaning depends on the verdict.
//
// Taken means that the batch was accepted. Epoch and First then give the epoch and sequence number of its first record.
//
// Recognised means that the batch is a duplicate of one that was accepted before.
//
// Early means that earlier batches of the process are missing. First is then the batch number that the site expects
// next.
type Answer struct {
	Verdict Verdict
	Epoch   uint32
	First   uint64
}

// DecodeAnswer decodes the result of a KindAppend command.
func DecodeAnswer(b []byte) (a Answer, err error) {
	r := reader{b: b}
	a.Verdict, a.Epoch, a.First = Verdict(r.u8("verdict")), r.u32("epoch"), r.u64("first")
	knownVerdict := Taken <= a.Verdict && a.Verdict <= Early
	if err := r.end(); err != nil || !knownVerdict {
		return a, fmt.Errorf("the answer to a batch cannot be read (verdict %d): %w", a.Verdict, errors.Join(err))
	}
	return a, nil
}

func (a Answer) encode() []byte {
	b := binary.BigEndian.AppendUint32([]byte{byte(a.Verdict)}, a.Epoch)
	return binary.BigEndian.AppendUint64(b, a.First)
}

// markRetention is how long the Mark of an inactive process is kept. A Mark is the number of the last batch that was
// accepted from a process, and it is how duplicates are recognized. The retention therefore exceeds the age up to which
// a spooled batch may still be proposed.
const markRetention = 13 * 30 * 24 * time.Hour

// applyAppend appends one of this site's own batches, provided that its number is the next one expected from its
// process. The site's first batch also begins its first epoch.
func (s store) applyAppend(c *ledger.Command) ([]byte, error) {
	batch, err := DecodeFormed(c.Body)
	if err != nil {
		return nil, err
	}
	own, err := s.ownSite()
	if err != nil {
		return nil, err
	}
	if own.origin != "" && own.origin != batch.Origin {
		return nil, fmt.Errorf("own records are of %s here, not of %s", own.origin, batch.Origin)
	}
	markKey := append([]byte{byte(batch.Class)}, batch.Process[:]...)
	var mark Mark
	if v := s.get(bucketLastBatches, markKey); v != nil {
		mark = Mark(binary.BigEndian.Uint64(v))
	}
	// Take compares the batch number with the mark. The switch handles every batch that adds no records. An accepted
	// batch with records is appended after it.
	newMark, verdict := mark.Take(batch.Number)
	switch {
	// The batch arrived before an earlier one of its process.
	case verdict == Early:
		return Answer{Verdict: verdict, First: uint64(mark) + 1}.encode(), nil
	case verdict == Taken && batch.Lost > 0:
		// The batch stands in for records that its node lost.
		err := errors.Join(s.appendLost(own, batch, c), s.putMark(markKey, newMark, c))
		return Answer{Verdict: verdict}.encode(), err
	case verdict == Taken && batch.Records == 0:
		// An empty batch only consumes its number.
		return Answer{Verdict: verdict}.encode(), s.putMark(markKey, newMark, c)
	case verdict != Taken:
		// The batch is a duplicate of one that was accepted before.
		return Answer{Verdict: verdict}.encode(), nil
	}
	if own.epoch == 0 {
		own, err = s.beginEpoch(ownSite{origin: batch.Origin}, c.At, c.ID)
		if err != nil {
			return nil, err
		}
	}
	e := &Entry{Outline: batch.Outline, sealed: batch.Sealed}
	if err := s.appendOwn(own, batch.Class, e, c.At.UnixNano()); err != nil {
		return nil, err
	}
	// closeLargestRun closes a run only if the open runs together have become too large.
	if err := errors.Join(s.putMark(markKey, newMark, c), s.closeLargestRun()); err != nil {
		return nil, err
	}
	return Answer{Verdict: Taken, Epoch: own.epoch, First: e.First}.encode(), nil
}

// lostReason is the reason given for records that a node could neither propose nor spool. It appears in the
// reconciliation, the report of how many records each site has produced, delivered and discarded.
const lostReason = "lost on the node that had them: neither the ledger nor its disk took them in time"

// appendLost appends gaps in place of records that a node lost.
func (s store) appendLost(own ownSite, batch *Formed, c *ledger.Command) (err error) {
	if own.epoch == 0 {
		own, err = s.beginEpoch(ownSite{origin: batch.Origin}, c.At, c.ID)
		if err != nil {
			return err
		}
	}
	at := c.At.UnixNano()
	for remaining := uint64(batch.Lost); remaining > 0; {
		n := min(remaining, GapRecordsMax)
		remaining -= n
		gap := &Gap{By: batch.Origin, Reason: lostReason, At: at}
		if err := s.appendOwn(own, batch.Class, &Entry{Outline: Outline{Records: int(n)}, Gap: gap}, at); err != nil {
			return err
		}
	}
	return s.closeLargestRun()
}

// appendOwn appends e to this site's own stream of the class. The caller sets only the content of e; appendOwn fills in
// its place in the chain.
func (s store) appendOwn(own ownSite, class wire.Class, e *Entry, at int64) error {
	stream, err := s.streamState(Stream{Origin: own.origin, Epoch: own.epoch, Class: class})
	if err != nil {
		return err
	}
	// Fill in the ID of the stream (Lane), the time of arrival (Ingest), the first sequence number, and the head that
	// precedes e (Before).
	//
	// stream.Ends lists the unbroken ranges of the stream that this site holds. If there is no range yet, e starts the
	// stream. Otherwise e continues the first range, whose final head is After.
	e.Lane = stream.Lane
	e.Ingest = at
	e.First = 1
	e.Before = Genesis(own.origin, own.epoch, class, own.epochID)
	if len(stream.Ends) > 0 {
		e.First, e.Before = stream.Ends[0].Last+1, stream.Ends[0].After
	}
	if e.Gap != nil {
		// A gap has no records to hash, so the chain advances with a zero root hash.
		e.Gap.After = Next(e.Before, e.First, e.Records, at, Hash{})
	}
	taken, err := s.appendToStream(stream, e, stream.Ends.Hash(), at)
	if err != nil || !taken {
		return fmt.Errorf("the own lane %s does not go on from %d: %w", stream.Lane, e.First, errors.Join(err))
	}
	return s.putStream(stream)
}

// putMark stores a process's mark. For a new process it also deletes marks that have been inactive for longer than
// markRetention. Process IDs begin with the start time, so the search meets the oldest marks first.
func (s store) putMark(key []byte, mark Mark, c *ledger.Command) error {
	at := c.At.UnixNano()
	// This is the first batch of the process in this class. Delete up to four expired marks of the class.
	if mark == 1 {
		var expired [][]byte
		const maxDeletions = 4
		classPrefix := key[:1]
		err := s.each(bucketLastBatches, classPrefix, func(k, v []byte) (bool, error) {
			// The value holds the mark and then the time of its last update, 8 bytes each.
			updatedAt := int64(binary.BigEndian.Uint64(v[8:]))
			// ExpiryTime is c.At, unless the proposer distrusts its clock. It is then so early that nothing expires.
			if c.ExpiryTime().UnixNano()-updatedAt > int64(markRetention) {
				expired = append(expired, append([]byte(nil), k...))
			}
			return len(expired) < maxDeletions, nil
		})
		if err != nil {
			return err
		}
		for _, k := range expired {
			if err := s.Bucket.Bucket(bucketLastBatches).Delete(k); err != nil {
				return fmt.Errorf("forgetting a process: %w", err)
			}
		}
	}
	return s.put(bucketLastBatches, key,
		binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(mark)), uint64(at)))
}

// appendToStream adds e to the journal if the stream accepts it, and reports whether it did. It updates stream in
// memory; the caller must store it.
//
// senderRangesHash is the hash of the stream's ranges as the sender last saw them. An entry that continues no range is
// accepted only if that hash is current, which shows that the sender knew the entry to be missing here.
func (s store) appendToStream(stream *StreamState, e *Entry, senderRangesHash Hash, at int64) (bool, error) {
	if e.First > math.MaxInt64 {
		return false, nil
	}
	// Link is the part of the chain that e covers. Take returns the stream's ranges with that part added.
	ends, taken := stream.Ends.Take(e.Link(), senderRangesHash)
	if !taken {
		return false, nil
	}
	if err := s.addEntry(e, at); err != nil {
		return false, err
	}
	stream.Ends = ends
	stream.At = at
	// An entry holds its records either encrypted (sealed) or unencrypted (plain).
	stream.Bytes += uint64(len(e.sealed) + len(e.plain))
	if e.Gap != nil {
		// Shed counts the stream's discarded records.
		stream.Shed += uint64(e.Records)
	}
	return true, nil
}

// NewEpochBody returns the body of a KindNewEpoch command. leaving is the epoch that the site wants to end. The command
// begins a new epoch, unless the site has already moved past that one. The command's result is the current epoch.
func NewEpochBody(origin identity.Site, leaving uint32) []byte {
	return appendStream(nil, Stream{Origin: origin, Epoch: leaving})
}

func (s store) applyNewEpoch(c *ledger.Command) ([]byte, error) {
	r := reader{b: c.Body}
	origin, leaving := identity.Site(r.str8("origin")), r.u32("epoch")
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("life: %w", err)
	}
	own, err := s.ownSite()
	if err != nil {
		return nil, err
	}
	isOtherSite := own.origin != "" && own.origin != origin
	if isOtherSite || origin == "" {
		return nil, fmt.Errorf("life: this site is %q, not %q", own.origin, origin)
	}
	if own.epoch <= leaving {
		own.origin = origin
		own, err = s.beginEpoch(own, c.At, c.ID)
		if err != nil {
			return nil, err
		}
	}
	return binary.BigEndian.AppendUint32(nil, own.epoch), nil
}

// AboveBody returns the body of a KindAbove command, which records how much the parent holds. The parent holds all
// records of the class whose position in this site's journal is below the parameter before. In addition, streams gives
// the ranges of each stream that the parent holds.
func AboveBody(class wire.Class, before uint64, streams map[Stream]Ends) []byte {
	b := binary.BigEndian.AppendUint64([]byte{byte(class)}, before)
	b = binary.BigEndian.AppendUint16(b, uint16(len(streams)))
	for streamID, delivered := range streams {
		// The encoding calls each range of a stream a branch.
		b = appendBranches(appendStream(b, streamID), delivered[:min(len(delivered), PiecesMax)])
	}
	return b
}

// PiecesMax is the maximum number of ranges of a stream that are remembered as delivered to the parent. Any further
// ranges are rediscovered in the next replication session.
const PiecesMax = 16

// applyParentProgress applies a KindAbove command. The Above fields of the class and of its streams record how much the
// parent holds.
func (s store) applyParentProgress(body []byte) error {
	r := reader{b: body}
	class, err := s.class(wire.Class(r.u8("class")))
	if err != nil {
		return err
	}
	// Next is the position of the next record in this site's journal, so the parent cannot be beyond it.
	class.Above = min(r.u64("position"), class.Next)
	var updated []*StreamState
	// The body continues with a count of streams, and the ID and delivered ranges of each. Streams of which this site
	// holds nothing are ignored.
	for n := int(r.u16("lanes")); n > 0 && r.err == nil; n-- {
		streamID := readStream(&r, class.Class)
		delivered := readBranches(&r)
		stream, err := s.streamState(streamID)
		if err != nil {
			return err
		}
		if len(stream.Ends) > 0 {
			stream.Above = delivered
			updated = append(updated, stream)
		}
	}
	if err := r.end(); err != nil || !class.Class.Valid() {
		return fmt.Errorf("above: %w", errors.Join(err))
	}
	for _, stream := range updated {
		if err := s.putStream(stream); err != nil {
			return err
		}
	}
	return s.putClass(class)
}
