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

// Command kinds of the table. The numbers are a file format.
const (
	KindAppend    uint16 = 210 // a batch of this site's own
	KindAccept    uint16 = 211 // batches and gaps from a child
	KindAbove     uint16 = 212 // what the parent holds
	KindNewEpoch  uint16 = 213 // begin a new life
	KindAttest    uint16 = 214 // signed statements: grants, heads, receipts
	KindNote      uint16 = 215 // a record that the ledger makes itself, in the transaction of what it is about
	KindHalt      uint16 = 216 // the origin signed another head than the one here
	KindResume    uint16 = 217 // a person lets the lane go on
	KindGrant     uint16 = 218 // KindAttest for an enrolled child, where this site has granted lives to OriginsMax sites already
	KindClose     uint16 = 220
	KindSealed    uint16 = 221
	KindHeld      uint16 = 222
	KindDrop      uint16 = 223
	KindExpire    uint16 = 224
	KindShed      uint16 = 225
	KindHold      uint16 = 226
	KindTrim      uint16 = 227
	KindTrimmed   uint16 = 228
	commandFormat        = 1
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 {
	return []uint16{KindAppend, KindAccept, KindAbove, KindNewEpoch, KindAttest, KindNote, KindHalt, KindResume, KindGrant, KindClose, KindSealed, KindHeld, KindDrop, KindExpire, KindShed, KindHold, KindTrim, KindTrimmed}
}

// Table is what a site has of its own records and of those from below. It holds no state itself: all of it lies in the bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply carries out one command. An error means that nothing was changed; what a sender decides upon is in the value.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > commandFormat {
		return nil, fmt.Errorf("journal command %d has version %d, known up to %d: upgrade this node", c.Kind, c.Version, commandFormat)
	}
	s, at := store{tx.Bucket()}, c.At.UnixNano()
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

// Formed is a batch as a node offers it: sealed, and numbered in the name of its process.
type Formed struct {
	Origin  identity.Site
	Class   wire.Class
	Process Process // whose numbers these are; the ids of the records may be of others
	Number  uint64  // 1, 2, 3 … for each class
	Outline
	Lost   uint32 // instead of records: how many are gone
	Sealed []byte
}

// Seal seals a batch for the site's ledger.
func (b *Batch) Seal(s Sealer, class wire.Class) []byte {
	return s.Seal(make([]byte, 0, len(b.Packed)+sealOverheadMax), b.Packed, sealContext(class, b.Root))
}

// Encode is the body of KindAppend, and how a spool keeps the batch.
func (f *Formed) Encode() []byte {
	b := appendStr8(make([]byte, 0, 128+len(f.Sealed)), string(f.Origin))
	b = append(append(b, byte(f.Class)), f.Process[:]...)
	b = binary.BigEndian.AppendUint64(b, f.Number)
	return append(appendOutline(b, &f.Outline), f.Sealed...)
}

// Void is a batch without records: it spends the number of one that is gone, and puts a gap in the place of what was in it.
func Void(origin identity.Site, class wire.Class, process Process, number uint64, lost uint32) []byte {
	f := Formed{Origin: origin, Class: class, Process: process, Number: number, Outline: Outline{Size: int(lost)}}
	return f.Encode()
}

// DecodeFormed reads what Encode wrote; the sealed bytes alias b.
func DecodeFormed(b []byte) (*Formed, error) {
	r := reader{b: b}
	f := &Formed{Origin: identity.Site(r.str8("origin")), Class: wire.Class(r.u8("class"))}
	copy(f.Process[:], r.take(ProcessBytes, "process"))
	f.Number = r.u64("number")
	if len(b)-r.off == outlineBytes && r.err == nil { // void
		r.take(len(f.Root)+2, "nothing")
		f.Lost = r.u32("lost")
		return f, nil
	}
	f.Outline = readOutline(&r)
	f.Sealed = r.take(len(b)-r.off, "batch")
	if r.err == nil && (f.Origin == "" || !f.Class.Valid() || f.Number == 0 || len(f.Sealed) > PackedBytesMax+sealOverheadMax) {
		r.fail("batch %d of %s, class %d, %d bytes", f.Number, f.Origin, f.Class, len(f.Sealed))
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("a formed batch: %w", err)
	}
	return f, nil
}

// Answer is the value of KindAppend: what became of the batch, and where it lies if it was taken now. First is then its sequence; of a batch that came
// early it is the number that is wanted.
type Answer struct {
	Verdict Verdict
	Epoch   uint32
	First   uint64
}

// DecodeAnswer reads the value of KindAppend.
func DecodeAnswer(b []byte) (a Answer, err error) {
	r := reader{b: b}
	a.Verdict, a.Epoch, a.First = Verdict(r.u8("verdict")), r.u32("epoch"), r.u64("first")
	if err := r.end(); err != nil || a.Verdict == 0 || a.Verdict > Early {
		return a, fmt.Errorf("the answer to a batch cannot be read (verdict %d): %w", a.Verdict, errors.Join(err))
	}
	return a, nil
}

func (a Answer) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32([]byte{byte(a.Verdict)}, a.Epoch), a.First)
}

// markRetention is how long the mark of a process that no longer speaks is remembered: longer than any spool is believed.
const markRetention = 13 * 30 * 24 * time.Hour

func (s store) applyAppend(c *ledger.Command) ([]byte, error) {
	f, err := DecodeFormed(c.Body)
	if err != nil {
		return nil, err
	}
	o, err := s.ownSite()
	if err != nil {
		return nil, err
	}
	if o.origin != "" && o.origin != f.Origin {
		return nil, fmt.Errorf("own records are of %s here, not of %s", o.origin, f.Origin)
	}
	key := append([]byte{byte(f.Class)}, f.Process[:]...)
	var mark Mark
	if v := s.get(bucketMarks, key); v != nil {
		mark = Mark(binary.BigEndian.Uint64(v))
	}
	next, verdict := mark.Take(f.Number)
	switch {
	case verdict == Early:
		return Answer{Verdict: verdict, First: uint64(mark) + 1}.encode(), nil
	case verdict == Taken && f.Lost > 0:
		return Answer{Verdict: verdict}.encode(), errors.Join(s.appendLost(o, f, c), s.putMark(key, next, c))
	case verdict == Taken && f.Records == 0:
		return Answer{Verdict: verdict}.encode(), s.putMark(key, next, c)
	case verdict != Taken:
		return Answer{Verdict: verdict}.encode(), nil
	}
	if o.epoch == 0 {
		if o, err = s.beginEpoch(ownSite{origin: f.Origin}, c.At, c.ID); err != nil {
			return nil, err
		}
	}
	e := &Entry{Outline: f.Outline, sealed: f.Sealed}
	if err := s.appendOwn(o, f.Class, e, c.At.UnixNano()); err != nil {
		return nil, err
	}
	if err := errors.Join(s.putMark(key, next, c), s.closeLargestRun()); err != nil {
		return nil, err
	}
	return Answer{Taken, o.epoch, e.First}.encode(), nil
}

// lostReason is what the books say of records that a node could neither offer nor write down.
const lostReason = "lost on the node that had them: neither the ledger nor its disk took them in time"

// appendLost puts gaps in the place of records that a node lost.
func (s store) appendLost(o ownSite, f *Formed, c *ledger.Command) (err error) {
	if o.epoch == 0 {
		if o, err = s.beginEpoch(ownSite{origin: f.Origin}, c.At, c.ID); err != nil {
			return err
		}
	}
	at := c.At.UnixNano()
	for left := uint64(f.Lost); left > 0; {
		n := min(left, GapRecordsMax)
		left -= n
		gap := &Gap{By: f.Origin, Reason: lostReason, At: at}
		if err := s.appendOwn(o, f.Class, &Entry{Outline: Outline{Records: int(n)}, Gap: gap}, at); err != nil {
			return err
		}
	}
	return s.closeLargestRun()
}

// appendOwn puts an entry of which only the content is known at the end of an own lane.
func (s store) appendOwn(o ownSite, class wire.Class, e *Entry, at int64) error {
	stream, err := s.streamState(Lane{o.origin, o.epoch, class})
	if err != nil {
		return err
	}
	e.Lane, e.First, e.Before, e.Ingest = stream.Lane, 1, Genesis(o.origin, o.epoch, class, o.epochID), at
	if len(stream.Ends) > 0 {
		e.First, e.Before = stream.Ends[0].Last+1, stream.Ends[0].After
	}
	if e.Gap != nil {
		e.Gap.After = Next(e.Before, e.First, e.Records, at, Hash{})
	}
	if taken, err := s.appendToStream(stream, e, stream.Ends.Hash(), at); err != nil || !taken {
		return fmt.Errorf("the own lane %s does not go on from %d: %w", stream.Lane, e.First, errors.Join(err))
	}
	return s.putStream(stream)
}

// putMark moves a process's mark. When a process is new, those that have been silent for very long are forgotten: names begin with the time of
// the start, so they come first.
func (s store) putMark(key []byte, mark Mark, c *ledger.Command) error {
	at := c.At.UnixNano()
	if mark == 1 {
		var old [][]byte
		err := s.each(bucketMarks, key[:1], func(k, v []byte) (bool, error) {
			if c.ExpiryTime().UnixNano()-int64(binary.BigEndian.Uint64(v[8:])) > int64(markRetention) {
				old = append(old, append([]byte(nil), k...))
			}
			return len(old) < 4, nil
		})
		if err != nil {
			return err
		}
		for _, k := range old {
			if err := s.Bucket.Bucket(bucketMarks).Delete(k); err != nil {
				return fmt.Errorf("forgetting a process: %w", err)
			}
		}
	}
	return s.put(bucketMarks, key, binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(mark)), uint64(at)))
}

// appendToStream lets a lane take an entry, if it does; the lane is the caller's to write.
func (s store) appendToStream(stream *LaneState, e *Entry, seen Hash, at int64) (bool, error) {
	if e.First > math.MaxInt64 {
		return false, nil
	}
	ends, taken := stream.Ends.Take(e.Link(), seen)
	if !taken {
		return false, nil
	}
	if err := s.addEntry(e, at); err != nil {
		return false, err
	}
	stream.Ends, stream.At = ends, at
	stream.Bytes += uint64(len(e.sealed) + len(e.plain))
	if e.Gap != nil {
		stream.Shed += uint64(e.Records)
	}
	return true, nil
}

// NewEpochBody is the body of KindNewEpoch: the site begins a new life, unless it has left the given epoch already. The value is the epoch in force.
func NewEpochBody(origin identity.Site, leaving uint32) []byte {
	return appendStream(nil, Lane{Origin: origin, Epoch: leaving})
}

func (s store) applyNewEpoch(c *ledger.Command) ([]byte, error) {
	r := reader{b: c.Body}
	origin, leaving := identity.Site(r.str8("origin")), r.u32("epoch")
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("life: %w", err)
	}
	o, err := s.ownSite()
	if err != nil {
		return nil, err
	}
	if o.origin != "" && o.origin != origin || origin == "" {
		return nil, fmt.Errorf("life: this site is %q, not %q", o.origin, origin)
	}
	if o.epoch <= leaving {
		o.origin = origin
		if o, err = s.beginEpoch(o, c.At, c.ID); err != nil {
			return nil, err
		}
	}
	return binary.BigEndian.AppendUint32(nil, o.epoch), nil
}

// AboveBody is the body of KindAbove: the parent holds everything of a class before a position, and these pieces of some lanes.
func AboveBody(class wire.Class, before uint64, streams map[Lane]Ends) []byte {
	b := binary.BigEndian.AppendUint64([]byte{byte(class)}, before)
	b = binary.BigEndian.AppendUint16(b, uint16(len(streams)))
	for l, pieces := range streams {
		b = appendEnds(appendStream(b, l), pieces[:min(len(pieces), PiecesMax)])
	}
	return b
}

// PiecesMax is how many pieces of a lane are remembered as delivered; of more, the rest is found again at the next session.
const PiecesMax = 16

func (s store) applyParentProgress(body []byte) error {
	r := reader{b: body}
	class, err := s.class(wire.Class(r.u8("class")))
	if err != nil {
		return err
	}
	class.Above = min(r.u64("position"), class.Next)
	var list []*LaneState
	for n := int(r.u16("lanes")); n > 0 && r.err == nil; n-- {
		l, pieces := readStream(&r, class.Class), readEnds(&r)
		stream, err := s.streamState(l)
		if err != nil {
			return err
		}
		if len(stream.Ends) > 0 {
			stream.Above = pieces
			list = append(list, stream)
		}
	}
	if err := r.end(); err != nil || !class.Class.Valid() {
		return fmt.Errorf("above: %w", errors.Join(err))
	}
	for _, stream := range list {
		if err := s.putStream(stream); err != nil {
			return err
		}
	}
	return s.putClass(class)
}
