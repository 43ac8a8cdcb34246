package journal

import (
	"encoding/binary"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Offer is a batch, or a gap (a placeholder for discarded records), that a child site sends to its parent.
//
// Every offer belongs to a stream: the hash chain of the records that one site, the origin, produced in one class and
// one epoch. A class is a category of records, such as alerts. An epoch is a period of the origin's history, and a new
// one begins when the origin loses its ledger (its Raft-replicated database). The type Lane, whose alias is Stream,
// identifies a stream, and so do the fields with that name.
//
// A site may hold only parts of a stream. Each unbroken range of it is called a branch, and [Ends] lists the branches
// that a site holds.
//
// Seen is the hash of the parent's Ends as the child last saw them. The parent accepts an offer that continues none of
// its branches only if Seen is current. That shows that the child knew exactly which branches the parent holds.
type Offer struct {
	Entry
	Seen Hash
}

// NewOffer returns the offer for a batch that the parent has received from a child. first is the sequence number of the
// batch's first record, and before is the hash of the stream's chain before that record. ingest is the time when the
// origin's ledger accepted the batch. sealed is the batch, encrypted for the parent's ledger.
func NewOffer(stream Stream, first uint64, before Hash, ingest int64, b *Batch, sealed []byte, seen Hash) *Offer {
	return &Offer{
		// The outline is the metadata of the batch that can be read without decrypting it.
		Entry: Entry{Lane: stream, First: first, Before: before, Ingest: ingest, Outline: b.Outline, sealed: sealed},
		Seen:  seen,
	}
}

// NewGapOffer returns the offer for a gap.
func NewGapOffer(stream Stream, first uint64, before Hash, ingest int64, records int, g Gap, seen Hash) *Offer {
	return &Offer{
		Entry: Entry{
			Lane:    stream,
			First:   first,
			Before:  before,
			Ingest:  ingest,
			Outline: Outline{Records: records},
			Gap:     &g,
		},
		Seen: seen,
	}
}

// Bytes returns the approximate size of the offer in the Raft command that writes it to the parent's ledger: the
// encrypted batch, plus 256 bytes for the other fields.
func (o *Offer) Bytes() int { return 256 + len(o.sealed) }

// AcceptOffersMax is the maximum number of offers in one command.
const AcceptOffersMax = 256

// AcceptBody returns the body of a KindAccept command, which holds a child's offers of one class.
func AcceptBody(child identity.Site, class wire.Class, offers []*Offer) []byte {
	const headerBytesEstimate = 64
	size := headerBytesEstimate
	for _, o := range offers {
		size += o.Bytes()
	}
	b := append(appendStr8(make([]byte, 0, size), string(child)), byte(class))
	b = binary.BigEndian.AppendUint16(b, uint16(len(offers)))
	for _, o := range offers {
		b = append(b, o.Seen[:]...)
		// Reserve 4 bytes for the length of the entry, and fill them in after encoding it. A row is an entry in its
		// storage format.
		lengthOffset := len(b)
		b = o.appendRow(append(b, 0, 0, 0, 0))
		binary.BigEndian.PutUint32(b[lengthOffset:], uint32(len(b)-lengthOffset-4))
	}
	return b
}

// Outcome is the result of applying an offer.
type Outcome uint8

// Outcomes of an offer.
const (
	OfferTaken   Outcome = 1
	OfferSkipped Outcome = 2 // duplicate, conflicting or out of order; compare with Accepted.Lanes
	OfferUnknown Outcome = 3 // the epoch is not registered at this site
	OfferForeign Outcome = 4 // the offer does not start from the initial hash of the registered epoch's stream
	OfferHalted  Outcome = 5 // the stream accepts nothing until an operator resolves a hash conflict
)

// Accepted is the result of a KindAccept command. It has an outcome for each offer. Lanes lists the branches of every
// stream that the offers belong to.
type Accepted struct {
	Outcomes []Outcome
	Lanes    []StreamEnds
}

// StreamEnds lists the branches of a stream that a site holds.
type StreamEnds struct {
	Lane // the stream
	Ends
}

// applyAccept applies a KindAccept command. Its result, which DecodeAccepted reads, has one outcome byte per offer,
// followed by the branches of each stream.
func (s store) applyAccept(now int64, body []byte) ([]byte, error) {
	r := reader{b: body}
	child, class := identity.Site(r.str8("child")), wire.Class(r.u8("class"))
	n := int(r.u16("offers"))
	if n > AcceptOffersMax || child == "" || !class.Valid() {
		return nil, fmt.Errorf("accept: %d offers of %q, class %d", n, child, class)
	}
	own, err := s.ownSite()
	if err != nil {
		return nil, err
	}
	offers := make([]*Offer, 0, n)
	for ; n > 0 && r.err == nil; n-- {
		seen := r.hash("seen")
		const noPosition = 0 // an entry gets its position in the journal when it is accepted
		e, err := readRow(class, noPosition, r.take(int(r.u32("length")), "offer"))
		if r.err != nil {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("accept: offer %d: %w", len(offers), err)
		}
		// A child may deliver its own records and those of lower tiers, but never this site's. The node that proposed
		// the command has already checked that the origin really is below the child.
		fromChildOrLower := child == e.Origin || topology.Outranks(child, e.Origin)
		if !fromChildOrLower || e.Origin == own.origin {
			return nil, fmt.Errorf("accept: offer %d: %s has no business with records of %s", len(offers), child,
				e.Origin)
		}
		offers = append(offers, &Offer{Entry: *e, Seen: seen})
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("accept: %w", err)
	}
	streams := map[Stream]*StreamState{}
	streamsInOrder := []*StreamState(nil)
	result := make([]byte, 0, 256)
	for _, o := range offers {
		stream := streams[o.Lane]
		if stream == nil {
			stream, err = s.streamState(o.Lane)
			if err != nil {
				return nil, err
			}
			streams[o.Lane] = stream
			streamsInOrder = append(streamsInOrder, stream)
		}
		outcome, err := s.acceptOffer(stream, o, now)
		if err != nil {
			return nil, err
		}
		result = append(result, byte(outcome))
	}
	for _, stream := range streamsInOrder {
		// A stream without branches has accepted nothing, so it is not stored.
		if len(stream.Ends) > 0 {
			if err := s.putStream(stream); err != nil {
				return nil, err
			}
		}
		result = appendBranches(appendStream(result, stream.Lane), stream.Ends)
	}
	// The new entries were added to open runs. A run is a range of the journal. It is open while entries are added to
	// it, and is archived as one file after it is closed. Close the largest run if the open runs have grown too large.
	return result, s.closeLargestRun()
}

// acceptOffer adds the offer to its stream if the stream accepts it. The epoch is checked only if the stream is new to
// this site or the offer starts at sequence number 1.
func (s store) acceptOffer(stream *StreamState, o *Offer, at int64) (Outcome, error) {
	if stream.Halted() {
		return OfferHalted, nil
	}
	if len(stream.Ends) == 0 || o.First == 1 {
		known, validStart, err := s.checkEpoch(o.Lane, o.First, o.Before)
		switch {
		case err != nil:
			return 0, err
		case !known:
			return OfferUnknown, nil
		case !validStart:
			return OfferForeign, nil
		}
	}
	taken, err := s.appendToStream(stream, &o.Entry, o.Seen, at)
	if err != nil || !taken {
		return OfferSkipped, err
	}
	return OfferTaken, nil
}

// DecodeAccepted decodes the result of a KindAccept command that had the given class and number of offers.
func DecodeAccepted(value []byte, class wire.Class, offers int) (*Accepted, error) {
	r := reader{b: value}
	a := &Accepted{}
	for range offers {
		a.Outcomes = append(a.Outcomes, Outcome(r.u8("outcome")))
	}
	for r.err == nil && r.off < len(value) {
		a.Lanes = append(a.Lanes, StreamEnds{Lane: readStream(&r, class), Ends: readBranches(&r)})
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("the answer to %d offers cannot be read: %w", offers, err)
	}
	return a, nil
}
