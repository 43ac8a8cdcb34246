package feed

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/grouping"
)

const (
	// backlogMax is the default limit on alerts read at once, so that the first query after a flood takes seconds
	// rather than minutes.
	backlogMax = 500_000
	// countedMax limits how many alerts of each journal are examined when the backlog is measured. A journal is an
	// append-only log of alerts in the ledger, the site's replicated state. Older alerts are skipped unread, and are
	// not included in the statistics of Backlog.
	countedMax = 3_000_000
)

// quotaKey identifies a sender, which gets its own share of the backlog. A sender is one county's alerts in one
// journal. The county is the administrative region given by the first six digits of a site's code. All sites of a
// county share the quota, so that a county gains nothing by adding sites.
type quotaKey struct {
	county identity.Site
	class  wire.Class
}

// quotaKeyOf returns the sender of a journal entry. An entry is a batch of e.Records alerts from one site.
func quotaKeyOf(e *journal.Entry) quotaKey { return quotaKey{triage.County(e.Origin), e.Class} }

// fairShare returns the max-min fair limit per sender at which the total fits into capacity. Capacity that one sender
// leaves unused goes to the others.
func fairShare(waiting map[quotaKey]int, capacity int) int {
	for i, n := range slices.Sorted(maps.Values(waiting)) {
		if share := capacity / (len(waiting) - i); n > share {
			return share
		}
		capacity -= n
	}
	return math.MaxInt
}

// quota holds the unread alerts of one period by sender, and how many of its newest each sender may have read.
type quota struct {
	waiting map[quotaKey]int
	share   int
}

// divide sets the share of each sender, and returns how many alerts will be read.
func (q *quota) divide(capacity int) int {
	q.share = fairShare(q.waiting, capacity)
	total := 0
	for _, n := range q.waiting {
		total += n
	}
	return min(total, capacity)
}

// backlog holds the counts of the unread alerts before end. The last day is served first, so that the week that is read
// after a restart does not take the place of what the lists show.
type backlog struct {
	end              records.Position
	lastDayStart     time.Time
	lastDay, earlier quota
	size             int // alerts that will be read
}

func (b *backlog) quotaOf(e *journal.Entry) *quota {
	if e.ReceivedTime().Before(b.lastDayStart) {
		return &b.earlier
	}
	return &b.lastDay
}

// take removes a batch from the backlog. It reports false if the sender's newer alerts fill its share.
func (b *backlog) take(e *journal.Entry) bool {
	q := b.quotaOf(e)
	q.waiting[quotaKeyOf(e)] -= e.Records
	return q.waiting[quotaKeyOf(e)] < q.share
}

// countBacklog counts the unread alerts without decoding any.
func (f *Feed) countBacklog(ctx context.Context, since time.Time, end records.Position) (b *backlog, err error) {
	b = &backlog{
		lastDayStart: time.Now().Add(-triage.LastDay),
		lastDay:      quota{waiting: map[quotaKey]int{}},
		earlier:      quota{waiting: map[quotaKey]int{}},
	}
	limit := cmp.Or(f.BacklogMax, backlogMax)
	if unread := int(f.readPosition.CountUntil(end)); unread <= limit/5 { // they fit whatever their senders and days
		b.end = end
		b.size = unread
		b.lastDay.share = math.MaxInt
		b.earlier.share = math.MaxInt
		return b, nil
	}
	count := func(e *journal.Entry) bool {
		b.quotaOf(e).waiting[quotaKeyOf(e)] += e.Records
		return false
	}
	counted, err := f.Follower.Read(ctx, records.Span{From: f.readPosition, Since: since, Wanted: count}, nil)
	if err != nil {
		return nil, err
	}
	b.end = counted.Next
	b.size = b.lastDay.divide(limit)
	// Earlier days keep a fifth, so that a flood cannot hide their urgent alerts.
	b.size += b.earlier.divide(max(limit-b.size, limit/5))
	return b, nil
}

// skipExcess advances the read position until at most countedMax alerts remain in each journal. skippedUntil is the
// arrival time up to which it skipped alerts, or zero if it skipped none that arrived after since.
func (f *Feed) skipExcess(ctx context.Context, since time.Time, end records.Position) (skippedUntil time.Time, err error) {
	// A Position holds one position in the journal of urgent alerts, and one in that of the rest. Both start at 1.
	for journalIndex := range end {
		f.readPosition[journalIndex] = max(f.readPosition[journalIndex], 1)
		if end[journalIndex] <= f.readPosition[journalIndex]+countedMax {
			continue
		}
		// An alert's number is its position shifted left by one, with the index of its journal in the lowest bit.
		position := end[journalIndex] - countedMax
		first, err := f.Records.ByNumber(ctx, position<<1|uint64(journalIndex))
		if err != nil {
			return skippedUntil, err
		}
		f.readPosition[journalIndex] = position
		if first != nil && !first.Received.Before(since) {
			skippedUntil = timeutil.Later(skippedUntil, first.Received)
		}
	}
	return skippedUntil, nil
}

// ReadNew implements triage.Alerts. It calls emit for each alert that has arrived after the last call and not before
// since. If there are too many, it skips some. It returns the arrival time up to which alerts were skipped or gone.
//
// It counts the backlog before decoding any of it, so that a flood drops only the oldest alerts of the sender that
// floods.
func (f *Feed) ReadNew(
	ctx context.Context, since time.Time, emit func(*triage.Group),
) (skippedUntil time.Time, err error) {
	defer func() { f.Follower.SetCheckpoint(f.readPosition) }()
	// The caller now wants older alerts too, so start over.
	if since.Before(f.lastSince) {
		f.readPosition = records.Position{}
	}
	// A call that continues an interrupted one need not count the backlog again.
	if b := f.backlog; b != nil {
		isRead := f.readPosition.CountUntil(b.end) == 0
		if isRead || !since.Equal(f.lastSince) {
			f.backlog = nil
		}
	}
	f.lastSince = since
	end, err := f.Follower.EndPosition()
	if err != nil || end == f.readPosition {
		return skippedUntil, err
	}
	if f.backlog == nil {
		skippedUntil, err = f.skipExcess(ctx, since, end)
		if err != nil {
			return skippedUntil, err
		}
		f.backlog, err = f.countBacklog(ctx, since, end)
		if err != nil {
			return skippedUntil, err
		}
	}
	f.alertsBeingRead.Store(int64(f.backlog.size))
	defer f.alertsBeingRead.Store(0)
	wanted := func(e *journal.Entry) bool {
		isWithinShare := f.backlog.take(e)
		if f.skipsOrigin(e.Origin) {
			return false
		}
		if !isWithinShare {
			f.alertsSkipped.Add(uint64(e.Records))
			skippedUntil = timeutil.Later(skippedUntil, e.ReceivedTime().UTC())
		}
		return isWithinShare
	}
	span := records.Span{From: f.readPosition, Since: since, Wanted: wanted}
	var outline triage.Group
	portion, err := f.Follower.Read(ctx, span, func(a *alertfeed.Alert) {
		if f.needsGroup(a) {
			emit(groupOf(a))
			return
		}
		outline.Origin = identity.Site(a.Origin)
		outline.Received = a.Received
		outline.ProofInferred = a.ProofInferred
		emit(&outline)
	})
	f.readPosition = portion.Next
	for _, gap := range portion.Gaps {
		if gap.Cause != records.NeverArrived { // the event store may still have them
			skippedUntil = timeutil.Later(skippedUntil, gap.To.UTC())
		}
	}
	if err == nil {
		f.backlog = nil
	}
	return skippedUntil, err
}

func (f *Feed) skipsOrigin(site identity.Site) bool { return f.SkipOrigin != nil && f.SkipOrigin(site) }

func (f *Feed) needsGroup(a *alertfeed.Alert) bool {
	return f.NeedsGroup == nil || f.NeedsGroup(&a.Alert)
}

// CountUnread implements triage.Alerts.
func (f *Feed) CountUnread() uint64 { return f.Follower.CountUnread() }

// groupOf returns a group that holds only one alert.
func groupOf(a *alertfeed.Alert) *triage.Group {
	g := grouping.FromAlert(&a.Alert)
	g.Newest = a.Number
	return g
}

// Backlog returns how many alerts ReadNew is reading, and how many it has skipped and left to the event store. It is
// safe for concurrent use.
func (f *Feed) Backlog() (reading int64, skipped uint64) {
	return f.alertsBeingRead.Load(), f.alertsSkipped.Load()
}
