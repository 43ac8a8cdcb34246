package journal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// A run is a range of the journal that is archived as one segment file. It passes through the following steps. The
// leader proposes each step after the files that it needs are durable.
//
// First, the run is closed, and accepts no more entries. It is then sealed (KindSealed), which means written to a
// segment. Once a majority of the nodes hold the segment, KindDrop removes the run's entries from the replicated state.
// Finally, KindExpire ends the retention of the segment, and only the run's metadata remains.
//
// A run can also be shed (KindShed), which means discarded early. Records that were not yet delivered to the parent
// site are then replaced by gaps. A gap is a placeholder that keeps the hash chain of the records unbroken.
//
// The records that one site delivered can be removed from a run that it shares with others. KindTrim announces a
// segment with gaps in their place. Once a majority holds that segment, KindTrimmed makes it the run's segment.

// LegalFloor is the minimum retention of logs and history: six months, T/DSAG 003-2025 §6.2 c.
const LegalFloor = 184 * 24 * time.Hour

// RunRef names a run in a command.
type RunRef struct {
	Class  wire.Class
	Number uint64
}

func (r RunRef) String() string { return fmt.Sprintf("run %d of %s", r.Number, r.Class.Word()) }

func appendRunRef(b []byte, r RunRef) []byte {
	return binary.BigEndian.AppendUint64(append(b, byte(r.Class)), r.Number)
}

// CloseBody returns the body of a KindClose command, which closes an open run so that it can be archived. It is used
// for a run that has been open for too long.
func CloseBody(r RunRef) []byte { return appendRunRef(nil, r) }

// SealedBody returns the body of a KindSealed command, which records that a closed run has been written to the segment
// with that digest. voters is the number of the site's voting nodes. A later command can replace the segment only while
// no majority of the voters holds it.
func SealedBody(r RunRef, segment Hash, size uint64, voters int) []byte {
	b := append(appendRunRef(nil, r), segment[:]...)
	return append(binary.BigEndian.AppendUint64(b, size), byte(voters))
}

// DropBody returns the body of a KindDrop command, which removes the run's entries from the replicated state, so that
// they exist only in the segment. A majority of the given number of voters must hold the segment.
func DropBody(r RunRef, voters int) []byte { return append(appendRunRef(nil, r), byte(voters)) }

// ExpireBody returns the body of a KindExpire command, which ends the run's retention. The parent must already hold the
// run's records, unless top says that this is the top site.
func ExpireBody(r RunRef, top bool) []byte { return appendFlag(appendRunRef(nil, r), top) }

func appendFlag(b []byte, set bool) []byte {
	if set {
		return append(b, 1)
	}
	return append(b, 0)
}

// HoldBody returns the body of a KindHold command, with which an operator places or releases a hold on a run. A run
// with a hold (Run.Held) can neither expire nor be discarded. This is unrelated to Run.Holders, the nodes that store
// its segment.
func HoldBody(r RunRef, hold bool) []byte { return appendFlag(appendRunRef(nil, r), hold) }

// Stretch is an unbroken range of one stream within a run. A stream is a hash chain of the records of one class from
// one site. Link gives the range's first and last sequence numbers, and the chain's heads (its hash values) before and
// after the range.
type Stretch struct {
	Lane // the stream
	Link
}

// ShedBody returns the body of a KindShed command, with which a site discards a run for the given reason. stretches
// must list the run's whole content. Records that the parent does not hold become gaps, which are placeholders that
// keep the hash chain unbroken.
func ShedBody(r RunRef, by identity.Site, reason string, stretches []Stretch) []byte {
	b := appendStr8(appendRunRef(nil, r), string(by))
	b = appendStr8(b, reason[:min(len(reason), reasonBytesMax)])
	return appendStretches(b, stretches)
}

func appendStretches(b []byte, stretches []Stretch) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(stretches)))
	for _, s := range stretches {
		// Ends is a list of ranges of one stream, which are called branches. A stretch is encoded as a list of one.
		b = appendBranches(appendStream(b, s.Lane), Ends{s.Link})
	}
	return b
}

func readStretches(r *reader, class wire.Class) (list []Stretch) {
	for n := r.u32("stretches"); n > 0 && r.err == nil; n-- {
		stream := readStream(r, class)
		ends := readBranches(r)
		if r.err == nil && len(ends) != 1 {
			r.fail("a stretch of %d pieces", len(ends))
		}
		if r.err == nil {
			list = append(list, Stretch{stream, ends[0]})
		}
	}
	return list
}

// applyRunCommand applies the commands whose body begins with a RunRef.
func (s store) applyRunCommand(kind uint16, at int64, body []byte) error {
	r := reader{b: body}
	ref := RunRef{wire.Class(r.u8("class")), r.u64("run")}
	if r.err != nil {
		return fmt.Errorf("a run: %w", r.err)
	}
	run, err := s.run(ref.Class, ref.Number)
	if err != nil {
		return err
	}
	if run == nil || !run.Closed && kind != KindClose {
		return fmt.Errorf("%s is not closed", ref)
	}
	switch kind {
	case KindClose:
		if run.Closed {
			return r.end()
		}
		return errors.Join(r.end(), s.closeRun(run))
	case KindSealed:
		segment := r.hash("segment")
		size := r.u64("size")
		voters := int(r.u8("voters"))
		if err := r.end(); err != nil {
			return fmt.Errorf("sealed: %w", err)
		}
		// A different segment cannot replace one that a majority holds, or that is the only copy of the records because
		// KindDrop has removed them from the state.
		replacesSegment := run.Sealed && run.Segment != segment
		majorityHasSegment := len(run.Holders) > voters/2
		if replacesSegment && (run.Dropped || majorityHasSegment) {
			return fmt.Errorf("%s has a segment already: %x", ref, run.Segment)
		}
		if run.Segment != segment {
			run.Holders = nil
		}
		run.Sealed = true
		run.Segment = segment
		run.Size = size
	case KindDrop:
		voters := int(r.u8("voters"))
		if err := r.end(); err != nil {
			return fmt.Errorf("drop: %w", err)
		}
		if !run.Sealed || len(run.Holders) <= voters/2 {
			return fmt.Errorf(
				"%s is held by %d of %d nodes: a majority must have its segment before its records leave the state",
				ref, len(run.Holders), voters)
		}
		if err := s.dropData(run); err != nil {
			return err
		}
	case KindExpire:
		top := r.u8("top") == 1
		if err := errors.Join(r.end(), s.checkCanExpire(run, at, top)); err != nil {
			return fmt.Errorf("expire %s: %w", ref, err)
		}
		run.Expired = true
	case KindHold:
		run.Held = r.u8("hold") == 1
		if err := r.end(); err != nil {
			return fmt.Errorf("hold: %w", err)
		}
	case KindShed:
		if err := s.shed(run, at, &r); err != nil {
			return fmt.Errorf("shed %s: %w", ref, err)
		}
	case KindTrim, KindTrimmed:
		if err := s.applyTrim(kind, run, &r); err != nil {
			return fmt.Errorf("trim %s: %w", ref, err)
		}
	}
	return s.putRun(run)
}

// checkCanExpire returns an error if the run must be kept.
func (s store) checkCanExpire(run *Run, at int64, top bool) error {
	class, err := s.class(run.Class)
	switch {
	case err != nil:
		return err
	case run.Held:
		return errors.New("a person holds it")
	case !run.Dropped:
		return errors.New("its records are still in the state")
	// History and logs must be kept for the legal minimum.
	case run.Class.History() && at-run.Newest < int64(LegalFloor):
		return fmt.Errorf(
			"its newest record is %d days old; T/DSAG 003-2025 §6.2 c wants history and logs kept for 6 months",
			(at-run.Newest)/int64(24*time.Hour))
	// class.Above is the position before which the parent (the site above) has all records.
	case !top && class.Above < run.End():
		return errors.New("the parent does not have all of it yet")
	}
	return nil
}

// shed appends gaps for all records of the run that the parent does not hold, and discards the run.
func (s store) shed(run *Run, at int64, r *reader) error {
	gap := Gap{By: identity.Site(r.str8("site")), Reason: r.str8("reason"), At: at}
	list := readStretches(r, run.Class)
	if err := r.end(); err != nil {
		return err
	}
	if run.Held {
		return errors.New("a person holds it")
	}
	for _, stretch := range list {
		stream, err := s.streamState(stretch.Lane)
		if err != nil {
			return err
		}
		// stream.Above lists the ranges that the parent has. stream.Shed counts the discarded records.
		for _, missing := range subtractRanges(stretch.Link, stream.Above) {
			if err := s.addGaps(stretch.Lane, missing, gap, at); err != nil {
				return err
			}
			stream.Shed += missing.Records()
		}
		if err := s.putStream(stream); err != nil {
			return err
		}
	}
	run.Expired = true
	return s.dropData(run)
}

// addGaps appends as many gaps as are needed to cover missing, because one gap covers at most GapRecordsMax records.
// The last gap ends at the real chain head. The heads between the gaps are synthesized, because the real ones may have
// been deleted with the records.
func (s store) addGaps(stream Stream, missing Link, gap Gap, at int64) error {
	for first, before := missing.First, missing.Before; first <= missing.Last; {
		g := gap
		n := min(missing.Last-first+1, GapRecordsMax)
		g.After = missing.After
		// If another gap follows, synthesize the head. Next computes the chain's head after a batch of records. A zero
		// hash stands in for the root hash of those records.
		if first+n <= missing.Last {
			g.After = Next(before, first, int(n), at, Hash{})
		}
		// Ingest is the time at which the entry was accepted. Outline summarizes the records, here only by their count.
		e := &Entry{Lane: stream, First: first, Before: before, Ingest: at, Outline: Outline{Records: int(n)}, Gap: &g}
		if err := s.addEntry(e, at); err != nil {
			return err
		}
		first = first + n
		before = g.After
	}
	return nil
}

// subtractRanges returns the parts of remaining that lie outside the covered ranges. The result takes its hashes from
// the ends of those ranges, so they must belong to the same hash chain as remaining. That was verified when the ranges
// were recorded.
func subtractRanges(remaining Link, covered Ends) (uncovered []Link) {
	covered = slices.Clone(covered)
	slices.SortFunc(covered, func(a, b Link) int { return cmp.Compare(a.First, b.First) })
	for _, coveredRange := range covered {
		switch {
		case coveredRange.Last < remaining.First:
			continue // this range ends before the remaining part
		case coveredRange.First > remaining.Last: // this range and all later ones begin after the remaining part
			return append(uncovered, remaining)
		default:
			if coveredRange.First > remaining.First {
				uncovered = append(uncovered, Link{
					First:  remaining.First,
					Before: remaining.Before,
					Last:   coveredRange.First - 1,
					After:  coveredRange.Before,
				})
			}
			if coveredRange.Last >= remaining.Last {
				return uncovered
			}
			remaining.First, remaining.Before = coveredRange.Last+1, coveredRange.After
		}
	}
	return append(uncovered, remaining)
}
