package records

import (
	"context"
	"errors"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// journalCursor is one journal on the way through it.
type journalCursor struct {
	class wire.Class
	at    uint64 // position of the next record forward; the one before which to go on backward
	list  []*journal.Entry
	next  uint64
	end   bool
}

// walk goes through the journals of alerts, merged by the time received: upward from a cursor, or back from its end.
type walk struct {
	r    *Reader
	back bool
	from [len(alertClasses)]journalCursor

	unread uint64 // records passed over because their file is damaged
}

func (r *Reader) walk(c cursor, back bool) *walk {
	w := &walk{r: r, back: back}
	for i, class := range alertClasses {
		w.from[i] = journalCursor{class: class, at: c[i], next: c[i]}
	}
	return w
}

// cursor is where to go on.
func (w *walk) cursor() (c cursor) {
	for i := range w.from {
		c[i] = w.from[i].at
	}
	return c
}

// next returns the next batch of any journal, nil at the end. Gaps are passed over.
func (w *walk) next(ctx context.Context) (*journalCursor, *journal.Entry, error) {
	for {
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
		var first *journalCursor
		for i := range w.from {
			s := &w.from[i]
			for len(s.list) == 0 && !s.end {
				list, next, end, err := w.r.page(ctx, s.class, s.next, w.back)
				if w.skipUnreadable(s, err) {
					continue
				}
				if err != nil {
					return nil, nil, err
				}
				s.list, s.next, s.end = list, next, end
			}
			if len(s.list) > 0 && (first == nil || w.before(s.list[0], first.list[0])) {
				first = s
			}
		}
		if first == nil {
			return nil, nil, nil
		}
		e := first.list[0]
		first.list = first.list[1:]
		if e.Gap == nil {
			return first, e, nil
		}
		first.advancePast(e, w.back)
	}
}

// skipUnreadable goes on behind records that cannot be read now. They are counted, so that whoever asked learns that something is missing.
func (w *walk) skipUnreadable(s *journalCursor, err error) bool {
	var unread *journal.Unread
	if !errors.As(err, &unread) {
		return false
	}
	s.next = unread.End
	if w.back {
		s.next = unread.First
		s.end = s.next <= 1
	}
	s.at = s.next
	w.unread += unread.End - unread.First
	w.r.unread.Add(unread.End - unread.First)
	w.r.cfg.Logger.Error("records cannot be read and are left out of an answer", "class", s.class.Word(), "error", err)
	return true
}

func (w *walk) before(a, b *journal.Entry) bool {
	if w.back {
		return a.Received > b.Received
	}
	return a.Received < b.Received
}

// advancePast moves behind an entry.
func (c *journalCursor) advancePast(e *journal.Entry, back bool) {
	if c.at = e.Position + uint64(e.Records); back {
		c.at = e.Position
	}
}

// errStopWalk ends a walk.
var errStopWalk = errors.New("enough")

// each calls f for every record, with its place, until f returns errStopWalk or fails; wanted decides whether a batch is opened at all. end tells that all
// there is was seen. The walk's cursor is behind the record when f is called.
func (w *walk) each(ctx context.Context, wanted func(*journal.Entry) bool, f func(e *journal.Entry, seq uint64, rec *journal.Record) error) (end bool, err error) {
	for {
		s, e, err := w.next(ctx)
		if err != nil || e == nil {
			return e == nil && err == nil, err
		}
		if !wanted(e) {
			s.advancePast(e, w.back)
			continue
		}
		records, err := w.r.cfg.Codec.Records(e, w.r.cfg.Sealer)
		if err != nil {
			// One batch that cannot be read must not hide the rest.
			w.r.cfg.Logger.Error("a batch cannot be read", "lane", e.Lane.String(), "first", e.First, "records", e.Records, "error", err)
			s.advancePast(e, w.back)
			continue
		}
		for i := range records {
			if w.back {
				i = len(records) - 1 - i
			}
			at := e.Position + uint64(i)
			if !w.back && at < s.at {
				continue // seen before
			}
			if s.at = at; !w.back {
				s.at++
			}
			if err := f(e, e.First+uint64(i), &records[i]); err != nil {
				if errors.Is(err, errStopWalk) {
					err = nil
				}
				return false, err
			}
		}
	}
}
