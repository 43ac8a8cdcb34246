package eventsmod

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/query"
	"fengsui/internal/timeutil"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/gaps"
	"fengsui/node/storage/format"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/victorialogs"
)

// A store lacks events for four kinds of reason. Those that never reached it are in the list of package gaps. Those
// that it has lost show in its counts, so that a restore closes the gap. Days that it has deleted before their time
// show in its record of expiry. The time since a restored backup shows in the record of the restore.

const (
	day = 24 * time.Hour
	// dropWarningPeriod is how long dropped events are reported, so that the next day's officer still sees them.
	dropWarningPeriod = day
	// maxDatagramDelay is how long before a datagram the kernel is taken to have dropped those that it reports with it.
	maxDatagramDelay  = time.Minute
	shareGapsInterval = 2 * time.Second
	// maxUnsavedAge is how long before a backup an event or a gap may have arisen without being in it.
	maxUnsavedAge = time.Minute
)

// searchedClasses leaves out alerts, which the ledger keeps.
func searchedClasses() []event.Class { return []event.Class{event.ClassTraffic, event.ClassLog} }

// dropTally counts the events that were dropped since the node started.
type dropTally struct {
	mu     sync.Mutex
	events uint64
	last   time.Time
}

func (t *dropTally) add(events uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events += events
	t.last = time.Now()
}

// check keeps a loss in the node's health after its cause has gone.
func (t *dropTally) check(context.Context) []telemetry.Problem {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.events == 0 || time.Since(t.last) >= dropWarningPeriod {
		return nil
	}
	return sitehealth.EventsDropped.Warning(t.events)
}

func (m *Module) openGaps() (err error) {
	m.dropped, err = gaps.Open(filepath.Join(m.Config.Data, format.GapsDir))
	if errors.Is(err, gaps.ErrDamaged) {
		m.Log.Error("searches of the time until now are partial", "error", err)
		m.doubtAllUntil(time.Now())
	} else if err != nil {
		return err
	}
	for _, loss := range m.Inventory.Losses() {
		if loss.File == format.GapsDir+"/"+gaps.FileName && loss.Problem == datadir.Deleted {
			m.doubtAllUntil(loss.Found)
		}
	}
	if m.Config.Store.IsExternal() {
		options := lwwstore.Options{Name: "store-gaps", MaxKeysPerOrigin: 128}
		m.sharedGaps = lwwstore.NewCollection[[]query.Gap](m.Observations, options)
	}
	return nil
}

// doubtAllUntil stands in for a list of gaps that is lost.
func (m *Module) doubtAllUntil(until time.Time) {
	for _, class := range searchedClasses() {
		m.dropped.Add(query.Gap{Store: storeClasses()[class], From: time.Unix(0, 0), Until: until})
	}
}

// describeEventGap returns the gap that one event leaves, at the time under which it would have been stored.
func (m *Module) describeEventGap(e *event.Event) query.Gap {
	now := time.Now()
	at, isStorable := m.Store.StoredTime(e.Class, e, now)
	if !isStorable {
		at = now
	}
	return query.Gap{Store: storeClasses()[e.Class], From: at, Until: at, Events: 1}
}

// recordDroppedBatch records each batch for which the journal has no room.
func (m *Module) recordDroppedBatch(b *event.Batch) {
	m.dropTally.add(uint64(b.Len()))
	if m.Store == nil {
		return
	}
	var e event.Event
	dropped := make([]query.Gap, 0, b.Len())
	for i := range b.Len() {
		b.Event(i, &e)
		if slices.Contains(searchedClasses(), e.Class) {
			dropped = append(dropped, m.describeEventGap(&e))
		}
	}
	m.dropped.Add(query.JoinGaps(dropped, len(dropped))...)
}

// recordUnseen records events that were dropped before anyone looked at them.
func (m *Module) recordUnseen(class event.Class, since time.Time, events uint64) {
	m.dropTally.add(events)
	if now := time.Now(); m.Store != nil {
		m.dropped.Add(query.Gap{Store: storeClasses()[class], From: timeutil.Earlier(since, now), Until: now, Events: events})
	}
}

// RecordLostDatagrams records logs that the kernel has dropped, because an input did not read them in time.
func (m *Module) RecordLostDatagrams(n uint64) {
	m.recordUnseen(event.ClassLog, time.Now().Add(-maxDatagramDelay), n)
}

// pumpLosses implements eventstore.Losses.
type pumpLosses struct{ module *Module }

// RecordMissed implements eventstore.Losses.
func (l pumpLosses) RecordMissed(class event.Class, since time.Time, next, n uint64) {
	if now := time.Now(); slices.Contains(searchedClasses(), class) {
		gap := query.Gap{Store: storeClasses()[class], From: timeutil.Earlier(since, now), Until: now, Events: n}
		l.module.dropped.AddOnce(gap, next)
	}
}

// RecordRefused implements eventstore.Losses.
func (l pumpLosses) RecordRefused(e *event.Event) {
	if slices.Contains(searchedClasses(), e.Class) {
		l.module.dropped.AddOnce(l.module.describeEventGap(e), e.Sequence+1)
	}
}

// ListGaps returns the periods within the retention of which a search at this node misses events. While the store is
// being counted after damage, they are not known, and the result is an error that matches query.ErrBehind.
func (m *Module) ListGaps(class event.Class) ([]query.Gap, error) {
	if class == event.ClassAlert { // the ledger has all others
		return m.listRestoreGaps(class)
	}
	if c := m.findCounts(class); c != nil && c.doubts.Load() > 0 {
		return nil, recountError{}
	}
	forgotten, err := m.listRestoreGaps(class)
	if err != nil {
		return nil, err
	}
	list := slices.Concat(m.listOwnGaps(class), m.listEarlyDeletion(class), forgotten)
	// In a shared store this node searches the events of the others too.
	if m.sharedGaps != nil {
		err := m.sharedGaps.Each(m.Site, "", func(it lwwstore.Item[[]query.Gap]) bool {
			if it.Key != m.Config.Node {
				list = append(list, it.Value...)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	oldest := m.Clock.Now().Add(-m.Store.Retention(class)).Truncate(day)
	list = slices.DeleteFunc(list, func(g query.Gap) bool { return g.Store != storeClasses()[class] || g.Until.Before(oldest) })
	for i := range list {
		list[i].From = timeutil.Later(list[i].From, oldest)
	}
	return list, nil
}

// listRestoreGaps returns the periods that the site has forgotten by going back in time. It knows neither their events nor
// what it has dropped in them.
func (m *Module) listRestoreGaps(class event.Class) (list []query.Gap, _ error) {
	if m.listRestores == nil {
		return nil, nil
	}
	records, err := m.listRestores()
	for _, r := range records {
		list = append(list, query.Gap{Store: storeClasses()[class], From: r.CompleteThrough.Add(-maxUnsavedAge), Until: r.At})
	}
	return list, err
}

// MayHaveGaps reports whether the store lacks events or logs of any period, or that is not known.
func (m *Module) MayHaveGaps() bool {
	return slices.ContainsFunc(searchedClasses(), func(class event.Class) bool {
		list, err := m.ListGaps(class)
		return err != nil || len(list) > 0
	})
}

type recountError struct{}

func (recountError) Error() string {
	return "the event store was damaged, and its events are being counted"
}

func (recountError) Is(target error) bool { return target == query.ErrBehind }

func (m *Module) findCounts(class event.Class) *classCounts {
	if i := slices.IndexFunc(m.eventCounts, func(c *classCounts) bool { return c.class == class }); i >= 0 {
		return m.eventCounts[i]
	}
	return nil
}

// readCounts returns an empty record for a store at store.url, which is not counted.
func (m *Module) readCounts(class event.Class) counts.Record {
	if c := m.findCounts(class); c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.record
	}
	if m.refill != nil {
		return m.refill.States()[class].Record
	}
	return counts.Record{}
}

// listOwnGaps returns the gaps in the events that this node has received.
func (m *Module) listOwnGaps(class event.Class) []query.Gap {
	store := storeClasses()[class]
	list := slices.DeleteFunc(m.dropped.List(), func(g query.Gap) bool { return g.Store != store })
	record := m.readCounts(class)
	for _, loss := range record.ListLosses(m.Clock.Now()) {
		list = append(list, query.Gap{Store: store, From: loss.From, Until: loss.Until.Add(-1), Events: loss.Events})
	}
	slices.SortFunc(list, func(a, b query.Gap) int { return a.From.Compare(b.From) })
	return list
}

// listEarlyDeletion returns the days that a full store has deleted while its clock was ahead. It measures by the legal
// minimum, because a longer retention may have been set only recently.
func (m *Module) listEarlyDeletion(class event.Class) []query.Gap {
	var expiredBefore string
	if c := m.findCounts(class); c != nil {
		expiredBefore = victorialogs.FindExpiry(c.dir)
	} else if m.nodes != nil {
		expiredBefore = m.nodes.Pool(0, class).ExpiredBefore()
	}
	oldest := m.Clock.Now().Add(-min(m.Store.Retention(class), config.HistoryDaysMin*day))
	end, err := time.Parse("20060102", expiredBefore)
	if err != nil || end.Sub(oldest) < day {
		return nil
	}
	return []query.Gap{{Store: storeClasses()[class], From: oldest.Truncate(day), Until: end.Add(-1)}}
}

// shareGaps tells the other nodes of a shared store which of this node's events it lacks, until ctx ends.
func (m *Module) shareGaps(ctx context.Context) {
	var shared []query.Gap
	isKnown := false
	share := func(context.Context) (err error) {
		if !isKnown {
			if shared, _, err = m.sharedGaps.Get(m.Site, m.Config.Node); err != nil {
				return err
			}
			isKnown = true
		}
		own := query.JoinGaps(append(m.listOwnGaps(event.ClassTraffic), m.listOwnGaps(event.ClassLog)...), gaps.MaxGaps)
		if slices.EqualFunc(own, shared, isSameGap) {
			return nil
		}
		isKnown = false
		return m.sharedGaps.Put(m.Config.Node, own)
	}
	m.Jobs.Run(ctx, background.Job{
		Name: "share the gaps of the store", Pass: background.Every(shareGapsInterval, share), EveryNode: true,
	})
}

func isSameGap(a, b query.Gap) bool {
	return a.Store == b.Store && a.From.Equal(b.From) && a.Until.Equal(b.Until) && a.Events == b.Events
}
