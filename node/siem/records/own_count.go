package records

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/internal/ctxsync"
	"fengsui/node/storage/archiver"
)

// OwnCounter counts the alerts that this site has raised recently. A stream numbers its alerts, so the count follows
// from the first batch of the period, and no alert is decoded. It is safe for concurrent use.
type OwnCounter struct {
	r *Reader

	mu    ctxsync.Mutex
	since time.Time
	// lastBefore caches, for each stream, the sequence number of its last alert before since.
	lastBefore map[journal.Stream]uint64
}

// NewOwnCounter returns a counter of this site's alerts.
func (r *Reader) NewOwnCounter() *OwnCounter { return &OwnCounter{r: r} }

// CountRecent returns how many alerts this site has raised within a window, which begins on a whole minute and ends
// now. It searches the ledger at most once a minute.
func (c *OwnCounter) CountRecent(ctx context.Context, now time.Time, window time.Duration) (uint64, error) {
	if err := c.mu.Lock(ctx); err != nil {
		return 0, err
	}
	defer c.mu.Unlock()
	since := now.Add(-window).Truncate(time.Minute)
	if !since.Equal(c.since) {
		c.since = since
		c.lastBefore = map[journal.Stream]uint64{}
	}
	_, streams, err := c.r.alertStreams()
	if err != nil {
		return 0, err
	}
	var count uint64
	for _, stream := range streams {
		if !c.r.isOwnSite(stream.Origin) || stream.At < since.UnixNano() {
			continue
		}
		lastBefore, isCached := c.lastBefore[stream.Lane]
		if !isCached {
			lastBefore, err = c.r.findLastBefore(ctx, stream, since, now.Add(time.Minute))
			if err != nil {
				return 0, err
			}
			c.lastBefore[stream.Lane] = lastBefore
		}
		count += max(stream.Ends.Last(), lastBefore) - lastBefore
	}
	return count, nil
}

// findLastBefore returns the sequence number before that of the first alert that an own stream got between two times.
// The later time keeps out old batches from a time at which the clock was ahead.
func (r *Reader) findLastBefore(ctx context.Context, stream *journal.StreamState, from, to time.Time) (uint64, error) {
	runs, err := r.listRuns(stream.Class)
	if err != nil {
		return 0, err
	}
	first := len(runs)
	for first > 0 && runs[first-1].Newest >= from.UnixNano() {
		first--
	}
	if first == len(runs) {
		return stream.Ends.Last(), nil
	}
	selection := &archiver.Selection{Origin: r.isOwnSite}
	for position, isEnd := runs[first].First, false; !isEnd; {
		var entries []*journal.Entry
		entries, position, isEnd, err = r.readSelectedPage(ctx, stream.Class, position, false /* backward */, selection, nil)
		if err != nil {
			return 0, err
		}
		for _, e := range entries {
			isInPeriod := !e.IngestTime().Before(from) && e.IngestTime().Before(to)
			if e.Lane == stream.Lane && e.Gap == nil && isInPeriod {
				return e.First - 1, nil
			}
		}
	}
	return stream.Ends.Last(), nil
}
