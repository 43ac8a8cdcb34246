package archiver

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/archive"
	"fengsui/gmcrypto/identity"
)

// Selection describes the records that a reader looks for, so that blocks without any need not be read. A field that
// has its zero value excludes nothing.
type Selection struct {
	Since, Until  time.Time // of the event; Until is exclusive
	ReceivedSince time.Time // by this site
	ID            journal.ID
	Origin        func(identity.Site) bool
}

func (s *Selection) eventSpan() archive.Span {
	span := archive.Span{First: math.MinInt64, Last: math.MaxInt64}
	if !s.Since.IsZero() {
		span.First = s.Since.UnixNano()
	}
	if !s.Until.IsZero() {
		span.Last = s.Until.UnixNano() - 1
	}
	return span
}

func (s *Selection) mayMatchSegment(summary segmentSummary) bool {
	return summary.events.Overlaps(s.eventSpan()) && (s.Origin == nil || slices.ContainsFunc(summary.origins, s.Origin))
}

// findBlock returns the first block from start on, in the given direction, that may hold a selected record.
func (s *Selection) findBlock(footer *archive.Footer, start int, backward bool) (block int, found bool) {
	var stretches []*archive.Stretch
	for i := range footer.Stretches {
		if stretch := &footer.Stretches[i]; s.Origin != nil && s.Origin(identity.Site(stretch.Origin)) {
			stretches = append(stretches, stretch)
		}
	}
	step := 1
	if backward {
		step = -1
	}
	events := s.eventSpan()
	for i := start; i >= 0 && i < len(footer.Blocks); i += step {
		isInBlock := func(stretch *archive.Stretch) bool { return stretch.IsInBlock(i) }
		switch b := &footer.Blocks[i]; {
		case !b.Event.Overlaps(events):
		case s.ID != (journal.ID{}) && !b.MayHold(archive.ID(s.ID)):
		case s.Origin != nil && !slices.ContainsFunc(stretches, isInBlock):
		default:
			return i, true
		}
	}
	return 0, false
}

// Select is like Around, but passes over blocks that hold no selected record. It searches the run from position on, in
// the given direction, and returns nil if no block is left. The block that it returns may also hold other records.
//
// The entries lack the hashes of their chain, which take longer to compute than all the rest. A block is verified by
// its digest either way.
func (m *Manager) Select(
	ctx context.Context, run *journal.Run, position uint64, backward bool, selection *Selection,
) ([]*journal.Entry, error) {
	// If the clock was set back during a run, its last entry is not its newest.
	if run.Opened <= run.Newest && time.Unix(0, run.Newest).Before(selection.ReceivedSince) {
		return nil, nil
	}
	if summary, ok := m.summaries.get(run.Segment); ok && !selection.mayMatchSegment(summary) {
		return nil, nil
	}
	segment, err := m.cfg.Archive.Segment(ctx, run.Segment)
	if err != nil {
		return nil, unreadableError(ctx, run.First, run.End(), err)
	}
	m.summaries.add(segment)
	start, ok := segment.BlockAt(position)
	if !ok {
		return nil, fmt.Errorf("%s has no position %d", runRef(run), position)
	}
	i, found := selection.findBlock(segment.Footer, start, backward)
	if !found {
		return nil, nil
	}
	list, err := m.readUnhashedBlock(ctx, segment, i)
	if err != nil {
		block := &segment.Blocks[i]
		return nil, unreadableError(ctx, block.First, block.First+uint64(block.Records), err)
	}
	return list, nil
}

// segmentSummary is small enough to be kept for every segment. Footers are not: a province has 200 MB of them.
type segmentSummary struct {
	events  archive.Span
	origins []identity.Site
}

// maxSummaries is the number of segments in an archive of about 200 GB.
const maxSummaries = 20_000

// summaryCache holds the summaries of the segments that have been opened. It is safe for concurrent use.
type summaryCache struct {
	mu       sync.Mutex
	byDigest map[archive.Digest]segmentSummary
}

func (c *summaryCache) get(digest archive.Digest) (segmentSummary, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	summary, ok := c.byDigest[digest]
	return summary, ok
}

func (c *summaryCache) add(segment *archive.Segment) {
	if _, ok := c.get(segment.Digest); ok {
		return
	}
	summary := segmentSummary{events: segment.Blocks[0].Event}
	for i := range segment.Blocks {
		summary.events.First = min(summary.events.First, segment.Blocks[i].Event.First)
		summary.events.Last = max(summary.events.Last, segment.Blocks[i].Event.Last)
	}
	for i := range segment.Stretches {
		summary.origins = append(summary.origins, identity.Site(segment.Stretches[i].Origin))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	// Starting again also forgets the segments that have expired.
	if c.byDigest == nil || len(c.byDigest) == maxSummaries {
		c.byDigest = map[archive.Digest]segmentSummary{}
	}
	c.byDigest[segment.Digest] = summary
}
