package records

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/archiver"
)

// maxOldBatches is how many batches in a row must be too old for a backward read to end. A few may have been received
// while the clock was behind.
const maxOldBatches = 1000

// Span selects the alerts that one read covers. Its zero value selects all of them, the oldest first.
type Span struct {
	From     Position
	Backward bool
	// Limit ends the read after that many alerts, and 0 does not. A backward read finishes its last batch.
	Limit int

	Since      time.Time // batches that arrived earlier are passed over
	OnlyOwn    bool      // those of other sites are passed over
	OnlyUrgent bool      // the journal of medium and low alerts is not read
	// Wanted may pass over further batches, which are then not decoded.
	Wanted func(*journal.Entry) bool
}

// Portion describes what one read has covered.
type Portion struct {
	Next     Position  // also valid after an error
	IsLast   bool      // the journals have no more in that direction
	Received time.Time // when the batch that was read last had arrived; zero if none was read
	Gaps     []Gap
}

// Gap stands for alerts that a read has passed, and could not deliver.
type Gap struct {
	Cause    GapCause
	Site     identity.Site // empty if the alerts may be of any site
	From, To time.Time     // when they arrived
	Count    uint64
}

// GapCause says why alerts are missing.
type GapCause int

// The causes of gaps.
const (
	Deleted      GapCause = iota // this site's archive had them, until they expired or it was full
	Damaged                      // their file or their batch cannot be read
	NeverArrived                 // a site below has discarded them
)

// CountMissed returns the alerts that this site once held, and that the read has passed without delivering them.
func (p *Portion) CountMissed() (count uint64) {
	for _, gap := range p.Gaps {
		if gap.Cause != NeverArrived {
			count += gap.Count
		}
	}
	return count
}

// ReadBatches calls visit for the batches of a span, with the range of their records that belongs to it. An error of
// visit marks those records as damaged. Features do not call this, but follow an alertfeed.Feed.
func (r *Reader) ReadBatches(
	ctx context.Context, span Span, visit func(e *journal.Entry, first, end int) error,
) (Portion, error) {
	span.From = span.From.Later(Start())
	s := &spanReader{Span: span, site: r.cfg.Site, walk: r.walk(span.From, span.Backward)}
	s.walk.selection = archiver.Selection{ReceivedSince: span.Since}
	if span.OnlyOwn {
		s.walk.selection.Origin = r.isOwnSite
	}
	s.walk.journals[1].exhausted = span.OnlyUrgent
	s.walk.onGap = s.notePlaceholder
	err := s.read(ctx, visit)
	s.portion.Next = s.walk.position()
	if s.isAtEnd && span.Backward {
		s.portion.Next = Start()
	}
	s.noteSkippedRanges()
	return s.portion, err
}

// spanReader holds the state of one call of ReadBatches.
type spanReader struct {
	Span
	site    identity.Site
	walk    *walk
	portion Portion

	delivered  int
	oldBatches int // in a row
	isAtEnd    bool
}

func (s *spanReader) read(ctx context.Context, visit func(e *journal.Entry, first, end int) error) error {
	for s.Limit == 0 || s.delivered < s.Limit {
		state, e, err := s.walk.next(ctx)
		if err != nil {
			return err
		}
		s.isAtEnd = e == nil
		if s.isAtEnd || s.Backward && s.oldBatches >= maxOldBatches {
			s.portion.IsLast = true
			return nil
		}
		if !s.selectBatch(e) {
			state.advancePast(e, s.Backward)
			continue
		}
		first, end := s.takeRecords(state, e)
		s.delivered += end - first
		s.portion.Received = e.ReceivedTime()
		if err := visit(e, first, end); err != nil {
			// One batch that cannot be read must not hide the rest.
			s.walk.r.logUnreadableBatch(e, err)
			s.addGap(Damaged, e, e.IngestTime(), end-first)
		}
	}
	return nil
}

func (s *spanReader) selectBatch(e *journal.Entry) bool {
	if e.ReceivedTime().Before(s.Since) {
		s.oldBatches++
		return false
	}
	s.oldBatches = 0
	return (!s.OnlyOwn || e.Origin == s.site) && (s.Wanted == nil || s.Wanted(e))
}

// takeRecords returns the range of a batch that is to be read, and advances past it. An earlier read may have ended
// inside the batch.
func (s *spanReader) takeRecords(state *journalState, e *journal.Entry) (first, end int) {
	boundary := int(min(max(state.position, e.Position)-e.Position, uint64(e.Records)))
	if s.Backward {
		state.position = e.Position
		return 0, boundary
	}
	end = e.Records
	if s.Limit > 0 {
		end = min(end, boundary+s.Limit-s.delivered)
	}
	state.position = e.Position + uint64(end)
	return boundary, end
}

func (s *spanReader) addGap(cause GapCause, e *journal.Entry, at time.Time, count int) {
	s.portion.Gaps = append(s.portion.Gaps, Gap{Cause: cause, Site: e.Origin, From: at, To: at, Count: uint64(count)})
}

// notePlaceholder accounts for an entry that stands for discarded records.
func (s *spanReader) notePlaceholder(e *journal.Entry) {
	switch {
	case e.ReceivedTime().Before(s.Since), s.OnlyOwn && e.Origin != s.site:
	case e.Gap.By != s.site:
		s.addGap(NeverArrived, e, time.Unix(0, e.Gap.At), e.Records)
	case e.Gap.At > e.Received: // a full archive has put it in the place of a batch
		s.addGap(Deleted, e, e.ReceivedTime(), e.Records)
	default: // it tells the parent of records that had their place earlier in this journal, or that never had one
	}
}

// noteSkippedRanges accounts for the parts of skipped ranges that the read has passed. The walk looks ahead in both
// journals, so it may know of others, which the next read will pass.
func (s *spanReader) noteSkippedRanges() {
	for _, skipped := range s.walk.skipped {
		from, next := s.From[skipped.journalIndex], s.portion.Next[skipped.journalIndex]
		first := max(skipped.first, min(from, next))
		end := min(skipped.end, max(from, next))
		gap := Gap{Cause: skipped.cause, From: time.Unix(0, skipped.run.Opened), To: time.Unix(0, skipped.run.Newest)}
		if first < end && !gap.To.Before(s.Since) {
			gap.Count = end - first
			s.portion.Gaps = append(s.portion.Gaps, gap)
		}
	}
}

// DecodeBatch returns the alerts of a batch, by the index of their records. It is zero for a record that holds
// none, and the result is nil if no record does.
func (r *Reader) DecodeBatch(e *journal.Entry) (alerts []alertcodec.Decoded, _ error) {
	var payload []byte
	err := r.cfg.Codec.VisitRecords(e, r.cfg.Sealer, func(records []journal.Record) {
		for i := range records {
			if records[i].Type != alertcodec.TypeAlert { // a newer site may send other types
				continue
			}
			if alerts == nil {
				alerts = make([]alertcodec.Decoded, len(records))
			}
			payload = records[i].AppendPayload(payload[:0])
			if !r.decodeRecord(&alerts[i], e, &records[i], payload) {
				alerts[i] = alertcodec.Decoded{}
			}
		}
	})
	return alerts, err
}
