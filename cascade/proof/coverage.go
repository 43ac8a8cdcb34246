package proof

import (
	"cmp"
	"fmt"
	"slices"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// runsMax limits the number of runs and branches in a file.
const runsMax = 1 << 20

// Range is a range of records in a file, by sequence number.
type Range struct {
	First, Last uint64
	// By is the site whose signature covers the records: their origin or, failing that, the site that wrote the file.
	// It is empty if they are unproved.
	By identity.Site `json:",omitempty"`
}

// UnprovedError means that a file holds records that no signature covers.
type UnprovedError struct {
	Records uint64 // in all streams
	// Stream and Range locate the first of them.
	Stream journal.Stream
	Range  Range
}

// Error returns the number of unproved records and their first range.
func (e *UnprovedError) Error() string {
	return fmt.Sprintf("%d records are not proved, because no signature covers them; the first are %d to %d of stream %s",
		e.Records, e.Range.First, e.Range.Last, e.Stream)
}

// run is a sequence of batches of which each follows from the one before. A gap ends a run: the head after a gap is not
// computed, so a later signature says nothing about the records before it.
type run struct {
	start, end chainPoint
	// The origin's signature covers the run up to signedTo, and the exporter's up to exporterSignedTo. 0 means none of it.
	signedTo, exporterSignedTo uint64
}

// extendRun adds a batch to the run that it continues, or to a new one, and returns that run.
func (v *verifier) extendRun(stream *StreamReport, link journal.Link) *run {
	start := chainPoint{link.First - 1, link.Before}
	r := stream.runByEnd[start]
	if r == nil {
		r = &run{start: start}
		stream.runs = append(stream.runs, r)
		v.runsAndBranches++
	}
	delete(stream.runByEnd, start)
	r.end = chainPoint{link.Last, link.After}
	stream.runByEnd[r.end] = r
	return r
}

// joinRuns lets the signatures of a run count for the run that ends where it starts. A file has batches in their order
// of arrival, so those that filled a hole come after their successors.
func (s *StreamReport) joinRuns() {
	slices.SortStableFunc(s.runs, func(a, b *run) int { return cmp.Compare(a.start.seq, b.start.seq) })
	// runByEnd has one run for each end, so the second copy of a repeated batch stays unproved.
	for _, later := range slices.Backward(s.runs) {
		earlier := s.runByEnd[later.start]
		if earlier == nil {
			continue
		}
		if later.signedTo > 0 {
			earlier.signedTo = earlier.end.seq
		}
		if later.exporterSignedTo > 0 {
			earlier.exporterSignedTo = earlier.end.seq
		}
	}
}

// listRanges divides the stream's records into proved and unproved ranges, and counts them in report.
func (s *StreamReport) listRanges(report *Report) {
	s.joinRuns()
	isSignedSoFar := true
	for _, r := range s.runs {
		signedTo := max(r.start.seq, r.signedTo)
		provedTo := max(signedTo, r.exporterSignedTo)
		s.Proved = appendRange(s.Proved, r.start.seq, signedTo, s.Origin)
		s.Proved = appendRange(s.Proved, signedTo, provedTo, report.Site)
		s.Unproved = appendRange(s.Unproved, provedTo, r.end.seq, "")
		report.Proved += provedTo - r.start.seq
		report.ExporterSigned += provedTo - signedTo
		if !isSignedSoFar {
			continue
		}
		s.Signed = max(s.Signed, r.signedTo)
		if signedTo < r.end.seq {
			isSignedSoFar = false
			s.Signed = min(s.Signed, signedTo)
		}
	}
}

// appendRange appends the records that follow the number after, up to last, if there are any.
func appendRange(ranges []Range, after, last uint64, by identity.Site) []Range {
	if after == last {
		return ranges
	}
	if n := len(ranges); n > 0 && ranges[n-1].Last == after && ranges[n-1].By == by {
		ranges[n-1].Last = last
		return ranges
	}
	return append(ranges, Range{First: after + 1, Last: last, By: by})
}
