package feed

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
)

// maxNewest is how many alerts of each journal one call of ReadNewest examines. They take about half a second.
const maxNewest = 100_000

// ReadNewest calls emit for the newest alerts that neither it nor ReadNew has read. ReadNew will
// still deliver them in their turn. The two must not run at the same time.
func (f *Feed) ReadNewest(ctx context.Context, since time.Time, emit func(*triage.Group)) error {
	end, err := f.Follower.EndPosition()
	if err != nil {
		return err
	}
	earliest := records.Position{max(end[0], maxNewest) - maxNewest, max(end[1], maxNewest) - maxNewest}
	from := earliest.Later(f.readPosition).Later(f.newestPosition)
	span := records.Span{
		From:   from,
		Limit:  int(from.CountUntil(end)),
		Since:  since,
		Wanted: func(e *journal.Entry) bool { return !f.skipsOrigin(e.Origin) },
	}
	if span.Limit == 0 {
		return nil
	}
	portion, err := f.Follower.Read(ctx, span, func(a *alertfeed.Alert) {
		if f.needsGroup(a) {
			emit(groupOf(a))
		}
	})
	f.newestPosition = portion.Next
	return err
}

// Gather lets alerts accumulate for a time, unless many are waiting.
func (f *Feed) Gather(ctx context.Context, delay time.Duration) { f.Follower.Gather(ctx, delay) }
