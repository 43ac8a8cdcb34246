package victorialogs

import (
	"context"
	"fmt"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/timeutil"
)

// samplePages limits how many matches findPageStart samples, in pages of Query.Limit rows. If there are more matches,
// the start time that it finds may be too early. That costs little: with so many matches, each step of the engine's own
// search (see Newest) stops after reading a small part of them.
const samplePages = 100

// Newest calls yield for the newest q.Limit rows, in any order. That many rows are called a page. The query must be a
// LogsQL filter, followed at most by pipes that delete fields.
//
// The engine finds the newest rows by bisecting the time range, which takes over 30 steps if the range is unbounded.
// Each step reads rows until it has two pages of matches. For a word with only a few hundred matches, many steps
// therefore read most of the store. To avoid that, Newest first finds a time after which there is a full page, and lets
// the engine search only from that time.
func (s *Store) Newest(ctx context.Context, c event.Class, q Query, yield func(Row) error) error {
	rows, err := s.readFirstRows(ctx, c, q, q.Limit+1)
	if err != nil {
		return err
	}
	if len(rows) <= q.Limit { // There are no further matches, so these rows are the result.
		for _, row := range rows {
			if err := yield(row); err != nil {
				return err
			}
		}
		return nil
	}
	start, err := s.findPageStart(ctx, c, q)
	if err != nil {
		return err
	}
	q.Start = timeutil.Later(q.Start, start)
	return s.Query(ctx, c, q, yield)
}

// readFirstRows returns the first matches that the engine finds, up to limit.
func (s *Store) readFirstRows(ctx context.Context, c event.Class, q Query, limit int) ([]Row, error) {
	q.Query += fmt.Sprintf("\n| limit %d", limit)
	q.Limit = 0
	var rows []Row
	err := s.Query(ctx, c, q, func(row Row) error {
		rows = append(rows, row)
		return nil
	})
	return rows, err
}

// findPageStart returns a time at or after which at least q.Limit rows match, or the zero time if fewer rows match. It
// sorts a sample of the matches, newest first, and takes the time of row number q.Limit. If the sample holds all
// matches, that is exactly the time of the page's oldest row. Otherwise it may be earlier.
func (s *Store) findPageStart(ctx context.Context, c event.Class, q Query) (time.Time, error) {
	q.Query += fmt.Sprintf("\n| fields _time | limit %d | sort by (_time desc) offset %d limit 1", samplePages*q.Limit,
		q.Limit-1)
	rows, err := s.readFirstRows(ctx, c, q, 1)
	if err != nil || len(rows) == 0 {
		return time.Time{}, err
	}
	start, err := time.Parse(time.RFC3339Nano, rows[0].Get("_time"))
	if err != nil {
		return time.Time{}, fmt.Errorf("read the time of an event: %w", err)
	}
	return start, nil
}
