package eventsmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// The store's events are counted in order to detect losses. New events are counted every hour, and all events again
// every day.
const (
	countInterval        = time.Hour
	recountInterval      = 24 * time.Hour
	countRetryDelay      = 5 * time.Minute
	droppedCheckInterval = time.Minute // how often the storage engines' warnings about dropped events are checked
	doubtCheckInterval   = time.Second / 2
	doubtRetryDelay      = 10 * time.Second
)

// classCounts tracks the event counts of one storage. The event store has one storage for each class of events
// (traffic, logs and alerts), and each storage is run by its own database engine.
//
// record is the count record, which is saved in dir. For each day, it holds how many events the storage acknowledged
// and how many the last count found. Its map Days is nil before the first count.
type classCounts struct {
	class       event.Class
	name, dir   string
	counter     counts.Counter
	dropped     uint64    // events dropped according to the engine's warnings, as last reported
	lastAttempt time.Time // time of the last attempt to count
	// spareDir has a copy of the record, which outlasts the loss of the whole storage. It may be empty.
	spareDir string
	// doubts counts the times that the storage was found damaged since all its events were last counted.
	doubts atomic.Int64

	mu        sync.Mutex // guards the fields below, which the health check reads
	record    counts.Record
	droppedAt time.Time
	countErr  error
}

// openCounts loads the count records of the embedded storages, which are those that this node runs itself. It runs
// before the start of the pump, which moves events from the journal into the store.
func (m *Module) openCounts() {
	if m.Store == nil || m.Config.Store.IsExternal() {
		return
	}
	m.recountRequests = make(chan struct{}, 1)
	for class := event.ClassTraffic; class <= event.ClassAlert; class++ {
		c := &classCounts{class: class, name: storeClasses()[class]}
		c.dir = filepath.Join(m.Config.Data, format.StoreDir, c.name)
		c.spareDir = filepath.Join(m.Config.Data, format.GapsDir, c.name)
		c.counter = embeddedCounter(c.dir)
		c.record = m.loadRecord(c)
		c.record.Retention = m.Store.Retention(class)
		m.eventCounts = append(m.eventCounts, c)
	}
}

// loadRecord begins a new record at the current point in the journal if there is none of this node.
func (m *Module) loadRecord(c *classCounts) counts.Record {
	node := m.Site.String() + "/" + m.Config.Node
	for _, dir := range []string{c.dir, c.spareDir} {
		record, err := counts.Load(dir)
		if err != nil {
			m.Log.Error("a record of the counts of stored events is damaged", "error", err)
		}
		if record.Node == node {
			return record
		}
	}
	record := counts.Record{Node: node, Mark: m.currentMark(c.class)}
	_ = record.Save(c.spareDir) // the first count saves it again, and reports a failure
	return record
}

// requestRecount has all events of a storage counted at once. Searches are partial until then.
func (m *Module) requestRecount(c *classCounts) {
	c.doubts.Add(1)
	select {
	case m.recountRequests <- struct{}{}:
	default:
	}
}

// awaitCount waits until a count may be due, and reports whether ctx is still alive.
func (m *Module) awaitCount(ctx context.Context) bool {
	delay := droppedCheckInterval
	if slices.ContainsFunc(m.eventCounts, func(c *classCounts) bool { return c.doubts.Load() > 0 }) {
		delay = doubtCheckInterval
	}
	select {
	case <-ctx.Done():
	case <-m.recountRequests:
	case <-time.After(delay):
	}
	return ctx.Err() == nil
}

// embeddedCounter counts events in the embedded storage in this directory.
type embeddedCounter string

// Count implements counts.Counter.
func (c embeddedCounter) Count(ctx context.Context, node string, first, next uint64) (map[string]uint64, error) {
	days, err := victorialogs.OpenDays(string(c))
	if days == nil {
		return nil, cmp.Or(err, errors.New("the store's engine does not run"))
	}
	found, countErr := days.Count(ctx, node, first, next)
	return found, errors.Join(err, countErr, days.Close())
}

// currentMark returns the point in the journal up to which the events of a class have been delivered to the store.
func (m *Module) currentMark(class event.Class) counts.Mark {
	// next is a sequence number in the journal, and stored counts the class's events before it that the store has
	// acknowledged.
	next, stored := m.Pump.Settled(class)
	return counts.Mark{Next: next, Stored: stored, At: m.Clock.Now()}
}

// watchStore runs the background tasks that sign and count the store's content.
func (m *Module) watchStore(ctx context.Context) error {
	ctx, tasks := task.WithContext(ctx)
	defer tasks.Close()
	tasks.Go(func() { m.watchCounts(ctx, m.Store.States, m.currentMark) })
	if m.sharedGaps != nil {
		tasks.Go(func() { m.shareGaps(ctx) })
	}
	// refill resends the events that storage nodes have lost. It is nil if the site has no storage nodes.
	if m.refill != nil {
		tasks.Go(func() { m.refill.Run(ctx) })
	}
	return m.attestStore(ctx)
}

// watchCounts raises an alert when the store has lost events.
func (m *Module) watchCounts(
	ctx context.Context, storageStates func() []victorialogs.State, markOf func(event.Class) counts.Mark,
) {
	for len(m.eventCounts) > 0 && m.awaitCount(ctx) {
		states := storageStates()
		for _, c := range m.eventCounts {
			if n := states[c.class].Dropped; n > c.dropped {
				m.raiseLoss(c, "store-dropped-events", n-c.dropped)
				c.mu.Lock()
				c.dropped = n
				c.droppedAt = time.Now()
				c.mu.Unlock()
			}
			// The storage of alerts is not counted, because alerts come from the ledger, which keeps them, and not
			// through the journal.
			if c.class == event.ClassAlert || !c.isDue(m.Clock.Now()) || !states[c.class].Up {
				continue
			}
			// Logs that are coming back from their copies are not lost.
			if c.class == event.ClassLog && c.doubts.Load() > 0 && m.MissingLogs() != "" {
				continue
			}
			missing, err := c.updateRecord(ctx, markOf(c.class))
			if missing > 0 {
				m.raiseLoss(c, "store-lost-events", missing)
			}
			if ctx.Err() != nil {
				return
			}
			c.mu.Lock()
			c.countErr, c.lastAttempt = err, m.Clock.Now()
			c.mu.Unlock()
		}
	}
}

// isDue reports whether a count is due. It uses the time in the saved record, so that counts also happen on a node that
// restarts often.
func (c *classCounts) isDue(now time.Time) bool {
	if c.doubts.Load() > 0 {
		return c.countErr == nil || hasElapsed(c.lastAttempt, now, doubtRetryDelay)
	}
	if c.countErr != nil {
		return hasElapsed(c.lastAttempt, now, countRetryDelay)
	}
	return c.record.Days == nil || hasElapsed(c.record.Mark.At, now, countInterval)
}

// hasElapsed reports whether d has passed since the given time. It is also true if the clock was set back by d, because
// waiting for the clock to catch up would suspend the check.
func hasElapsed(since, now time.Time, d time.Duration) bool { return now.Sub(since).Abs() >= d }

// updateRecord counts the events that were stored up to a mark (a point in the journal), and saves the record. It
// returns how many more events are missing than before. A gap is a day for which the storage has fewer events than it
// acknowledged.
func (c *classCounts) updateRecord(ctx context.Context, to counts.Mark) (missing uint64, err error) {
	doubts := c.doubts.Load()
	before, r := c.record, c.record
	if err := r.Advance(ctx, c.counter, to); err != nil { // gives r its own map, so before is unchanged
		return 0, err
	}
	gaps, _ := r.Gaps(c.dir, to.At) // the health check reports the error
	// Count all days again if events seem to be missing, if the daily recount is due, or if the engine has dropped
	// events since the last one.
	if len(gaps) > 0 || doubts > 0 || hasElapsed(r.Recounted, to.At, recountInterval) || c.droppedAt.After(r.Recounted) {
		err = r.Recount(ctx, c.counter, to.At)
		gaps, _ = r.Gaps(c.dir, to.At)
	}
	// Do not save the record if the node is stopping. A stopping node raises no alert. After a restart, the saved loss
	// would count as already known, so it would never be raised.
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	for _, g := range gaps {
		oldDay := before.Days[g.Day]
		newDay := r.Days[g.Day]
		// Count only the increase in the day's missing events.
		oldMissing := oldDay.Acknowledged - oldDay.Found
		newMissing := newDay.Acknowledged - newDay.Found
		if newMissing > oldMissing {
			missing += newMissing - oldMissing
		}
	}
	c.mu.Lock()
	c.record = r
	c.mu.Unlock()
	if err == nil {
		c.doubts.Add(-doubts)
	}
	if c.spareDir != "" {
		err = errors.Join(err, r.Save(c.spareDir))
	}
	return missing, errors.Join(err, r.Save(c.dir))
}

// raiseLoss raises an alert for n lost events. hours optionally gives the details: each string is the start time of an
// hour, a space, and the number of events lost in that hour.
func (m *Module) raiseLoss(c *classCounts, rule string, n uint64, hours ...string) {
	m.Log.Error("the event store has lost events: run fengsui store verify", "class", c.name, "events", n)
	if m.Alerts == nil {
		return
	}
	chinese := [...]string{event.ClassTraffic: "流量事件", event.ClassLog: "日志", event.ClassAlert: "告警"}[c.class]
	metadata := map[string][]string{"title_zh": {fmt.Sprintf("节点 %s 的事件存储丢失了 %d 条%s", c.record.Node, n, chinese)}}
	if len(hours) > 0 {
		metadata["lost_hours"] = hours
	}
	m.Alerts.Raise(&alert.Alert{
		Detector: alert.Collection,
		Rule:     rule,
		Class:    "Stored events lost",
		Grade:    alert.High,
		Severity: int(alert.High),
		Entity:   "store:" + c.record.Node + "/" + c.name,
		Msg:      fmt.Sprintf("the event store of %s has lost %d %s", c.record.Node, n, c.name),
		Metadata: metadata,
	})
}

// checkCounts is the health check that the store still holds the events that it has acknowledged.
func (m *Module) checkCounts() (telemetry.State, string) {
	for _, c := range m.eventCounts {
		c.mu.Lock()
		r := c.record
		dropped := c.dropped
		droppedAt := c.droppedAt
		countErr := c.countErr
		c.mu.Unlock()
		// A gap is a day for which the store has fewer events than it acknowledged.
		gaps, err := r.Gaps(c.dir, m.Clock.Now())
		missing := sumMissing(gaps)
		switch err = errors.Join(countErr, err); {
		case missing > 0:
			return telemetry.Degraded, fmt.Sprintf(
				"%d acknowledged %s are missing from the store: run fengsui store verify", missing, c.name)
		case time.Since(droppedAt) < recountInterval:
			return telemetry.Degraded, fmt.Sprintf("the store's engine has dropped at least %d %s: see the node's log",
				dropped, c.name)
		case err != nil:
			return telemetry.Degraded, fmt.Sprintf("the stored %s could not be counted: %v", c.name, err)
		}
	}
	return telemetry.OK, ""
}

// verifyCounts compares each storage with its count record. If accept is set (by the flag --mend), the missing events
// are not reported again. lines holds alternating labels and texts for display.
func verifyCounts(
	ctx context.Context, e command.Env, dataDir string, accept bool,
) (missing map[string][]counts.Gap, lines []any, err error) {
	missing = map[string][]counts.Gap{}
	err = eachStorage(dataDir, func(s classStorage) error {
		r, err := counts.Load(s.dir)
		if err != nil {
			lines = append(lines, "not counted", e.Sprintf("%v; the node writes it anew", err))
			return nil
		}
		if r.Days == nil {
			return nil
		}
		countSource := "as last counted by the node, which is stopped"
		// A node that has moved to an external store runs no engine for the events that it stored before.
		if storeSettings(dataDir).IsExternal() {
			countSource = "as last counted by the node"
		}
		// s.engine is nil unless the node is running, so the assertion succeeds only for a running node.
		if engine, running := s.engine.(counts.Counter); running {
			if err := r.Recount(ctx, engine, time.Now()); err != nil {
				// A damaged data file can make the query fail. Continue, so that the damage is still listed.
				lines = append(lines, "not counted", e.Message(err.Error()))
				countSource = "as last counted by the node"
			} else {
				countSource = "counted now"
			}
		}
		var found, acknowledged uint64
		for _, d := range r.Days {
			found = found + d.Found
			acknowledged = acknowledged + d.Acknowledged
		}
		lines = append(lines,
			"counts", e.Sprintf("%d of %d %s acknowledged until %s are stored (%s)", found, acknowledged,
				command.Word(s.class), command.FormatTime(r.Mark.At), command.Word(countSource)))
		gaps, gapsErr := r.Gaps(s.dir, time.Now())
		for _, g := range gaps {
			missing[s.class] = append(missing[s.class], g)
			lines = append(lines,
				"missing",
				e.Sprintf("%d of %d %s of %s", g.Acknowledged-g.Found, g.Acknowledged, command.Word(s.class), g.Day))
		}
		if accept && (len(gaps) > 0 || gapsErr != nil) {
			lines = append(lines, "accepted", e.Sprintf("the missing %s are not reported again", command.Word(s.class)))
			return r.Accept(s.dir)
		}
		if gapsErr != nil {
			return fmt.Errorf("%w; --mend regenerates it", gapsErr)
		}
		return nil
	})
	return missing, lines, err
}
