package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"fengsui/cascade/wire"
)

// Segment states that a node reports in a KindHeld command.
const (
	segmentLost     = 0
	segmentHeld     = 1
	nextSegmentHeld = 2 // the node holds the trimmed segment that will replace the current one
)

// HeldBody returns the body of a KindHeld command, which reports that a node has the segments of these runs on its
// disk, or has lost them. A run is a range of journal entries that is archived as one segment file. The nodes that have
// the file are its holders.
func HeldBody(node string, has bool, runs ...RunRef) []byte {
	if has {
		return heldBody(node, segmentHeld, runs)
	}
	return heldBody(node, segmentLost, runs)
}

// HeldNextBody returns the body of a KindHeld command, which reports that a node has the trimmed segment of a run. A
// trimmed segment is a copy with some records removed (see TrimBody), and is later to replace the original.
func HeldNextBody(node string, r RunRef) []byte { return heldBody(node, nextSegmentHeld, []RunRef{r}) }

// heldBody encodes a KindHeld command: the node, the segment state, and the list of runs.
func heldBody(node string, status byte, runs []RunRef) []byte {
	b := append(appendStr8(nil, node), status)
	b = binary.BigEndian.AppendUint16(b, uint16(len(runs)))
	for _, r := range runs {
		b = appendRunRef(b, r)
	}
	return b
}

// applyHeld records which node has which segments.
func (s store) applyHeld(body []byte) error {
	r := reader{b: body}
	node := r.str8("node")
	status := r.u8("what")
	var runs []*Run
	for n := r.u16("runs"); n > 0 && r.err == nil; n-- {
		run, err := s.run(wire.Class(r.u8("class")), r.u64("run"))
		if err != nil {
			return err
		}
		// Only a sealed run has been written to a segment file.
		if run != nil && run.Sealed {
			runs = append(runs, run)
		}
	}
	if err := r.end(); err != nil || node == "" {
		return fmt.Errorf("held by %q: %w", node, err)
	}
	for _, run := range runs {
		holders := &run.Holders
		if status == nextSegmentHeld {
			if !run.Next.Exists() {
				continue // no trimmed segment has been announced for this run
			}
			holders = &run.Next.Holders
		}
		i := slices.Index(*holders, node)
		listed := i >= 0
		hasSegment := status != segmentLost
		switch {
		case hasSegment && !listed && len(*holders) < holdersMax:
			*holders = append(*holders, node)
		case !hasSegment && listed:
			*holders = slices.Delete(*holders, i, i+1)
		default:
			continue // the list is unchanged, so there is nothing to store
		}
		if err := s.putRun(run); err != nil {
			return err
		}
	}
	return nil
}

// TrimBody returns the body of a KindTrim command, which announces a trimmed segment for the run. In that segment, the
// records that one site delivered are replaced by gaps, which are placeholders for discarded records. Any trimmed
// segment announced earlier is discarded.
func TrimBody(r RunRef, segment Hash, size uint64) []byte {
	return binary.BigEndian.AppendUint64(append(appendRunRef(nil, r), segment[:]...), size)
}

// TrimmedBody returns the body of a KindTrimmed command, which replaces the run's segment with the trimmed one. voters
// is the number of the site's voting nodes, and a majority of them must hold the trimmed segment. stretches lists the
// ranges of records that became gaps.
func TrimmedBody(r RunRef, segment Hash, voters int, stretches []Stretch) []byte {
	return appendStretches(append(append(appendRunRef(nil, r), segment[:]...), byte(voters)), stretches)
}

// applyTrim applies a KindTrim or KindTrimmed command to run. KindTrim records the replacement segment in run.Next, and
// KindTrimmed makes it the run's segment.
//
// A run cannot be trimmed while an operator has protected it from deletion (run.Held, which is unrelated to
// run.Holders). Its records must exist only in the segment (run.Dropped), and the segment must not have expired.
func (s store) applyTrim(kind uint16, run *Run, r *reader) error {
	segment := r.hash("segment")
	switch {
	case run.Held:
		return errors.New("a person holds it")
	case !run.Dropped || run.Expired:
		return errors.New("its records are not in a segment")
	case kind == KindTrim:
		run.Next = File{Segment: segment, Size: r.u64("size")}
		return r.end()
	default:
		// The command is KindTrimmed.
		voters, trimmed := int(r.u8("voters")), readStretches(r, run.Class)
		if err := r.end(); err != nil {
			return err
		}
		if segment != run.Next.Segment || len(run.Next.Holders) <= voters/2 {
			return fmt.Errorf("%x is held by %d of %d nodes: a majority must have it first", segment,
				len(run.Next.Holders), voters)
		}
		// The trimmed segment becomes the current one, and Past remembers the old one for removal.
		run.Past = run.Segment
		run.Segment = run.Next.Segment
		run.Size = run.Next.Size
		run.Holders = run.Next.Holders
		run.Next = File{}
		for _, stretch := range trimmed {
			// Given counts the records that trimming has replaced with gaps.
			run.Given += stretch.Records()
		}
		return s.countDiscarded(trimmed)
	}
}

// countDiscarded counts the trimmed records that the parent site has not received, and which are therefore lost. It
// adds them to their stream's Shed counter. A stream is the hash chain of one class of records from one site.
//
// A stretch is an unbroken range of one stream: Lane identifies the stream, and Link is the range. A stream's Above
// lists the ranges that the parent has.
func (s store) countDiscarded(trimmed []Stretch) error {
	for _, stretch := range trimmed {
		stream, err := s.streamState(stretch.Lane)
		if err != nil {
			return err
		}
		for _, missing := range subtractRanges(stretch.Link, stream.Above) {
			stream.Shed += missing.Records()
		}
		if err := s.putStream(stream); err != nil {
			return err
		}
	}
	return nil
}
