package eventsmod

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/victorialogs"
)

// countedNode runs the check on a simulated clock, over a store of logs in memory.
type countedNode struct {
	t    *testing.T
	dir  string
	m    *Module
	stop func()

	mu       sync.Mutex
	days     []string // of each log by its number; "" = lost
	state    victorialogs.State
	fault    error
	hangs    bool // a count of all days never ends
	recounts int
	alerts   []*alert.Alert
}

func withCounts(t *testing.T, f func(n *countedNode)) {
	synctest.Test(t, func(t *testing.T) {
		n := &countedNode{
			t:     t,
			dir:   t.TempDir(),
			days:  []string{""},
			state: victorialogs.State{Up: true},
			stop:  func() {},
		}
		defer func() { n.stop() }()
		n.restart()
		f(n)
	})
}

func (n *countedNode) restart() {
	n.stop()
	c := &classCounts{class: event.ClassLog, name: "logs", dir: n.dir, counter: n}
	var err error
	if c.record, err = counts.Load(n.dir); err != nil {
		n.t.Fatal(err)
	}
	if c.record.Node == "" {
		c.record = counts.Record{Node: "440106/n1", Retention: victorialogs.RetentionMin, Mark: n.mark(c.class)}
	}
	m := &Module{Host: &module.Host{Log: slog.New(slog.DiscardHandler)}, eventCounts: []*classCounts{c}}
	ctx, cancel := context.WithCancel(n.t.Context())
	m.Alerts = alertFunc(func(a *alert.Alert) {
		if ctx.Err() == nil { // the sensor stops first
			n.change(func() { n.alerts = append(n.alerts, a) })
		}
	})
	var running sync.WaitGroup
	running.Go(func() { m.watchCounts(ctx, n.states, n.mark) })
	n.m, n.stop = m, func() { cancel(); running.Wait() }
}

func (n *countedNode) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *countedNode) states() []victorialogs.State {
	n.mu.Lock()
	defer n.mu.Unlock()
	return []victorialogs.State{event.ClassLog: n.state}
}

func (n *countedNode) mark(event.Class) counts.Mark {
	n.mu.Lock()
	defer n.mu.Unlock()
	return counts.Mark{Next: uint64(len(n.days)), Stored: uint64(len(n.days) - 1), At: time.Now()}
}

func (n *countedNode) Count(ctx context.Context, _ string, first, next uint64) (map[string]uint64, error) {
	n.mu.Lock()
	hangs := n.hangs
	n.mu.Unlock()
	if hangs && first == 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if first == 0 {
		n.recounts++
	}
	found := map[string]uint64{}
	for _, day := range n.days[first:next] {
		found[day]++
	}
	delete(found, "")
	return found, n.fault
}

func (n *countedNode) store(logs int) {
	n.change(func() { n.days = append(n.days, slices.Repeat([]string{time.Now().UTC().Format("20060102")}, logs)...) })
}

func (n *countedNode) lose(first, next int) { n.change(func() { clear(n.days[first:next]) }) }

// after lets time pass, and checks the health and the alerts that were raised meanwhile.
func (n *countedNode) after(d time.Duration, health string, alerts ...string) {
	n.t.Helper()
	<-time.After(d)
	synctest.Wait()
	var got []string
	n.change(func() {
		for _, a := range n.alerts {
			got = append(got, a.Rule+": "+strings.TrimPrefix(a.Msg, "the event store of 440106/n1 has lost "))
			if a.Grade != alert.High || a.Entity != "store:440106/n1/logs" ||
				!strings.Contains(a.Metadata["title_zh"][0], "条日志") {
				n.t.Errorf("%+v", a)
			}
		}
		n.alerts = nil
	})
	state, why := n.m.checkCounts()
	if !slices.Equal(got, alerts) || (state == telemetry.OK) != (health == "") || !strings.Contains(why, health) {
		n.t.Errorf("alerts %q and health %q, want %q and %q", got, why, alerts, health)
	}
}

func TestNewLogsAreCountedHourlyAndAllDaily(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.store(100)
		n.after(2*time.Hour, "")
		n.change(func() { n.recounts = 0 })
		n.after(72*time.Hour, "")
		n.change(func() {
			if n.recounts != 3 {
				n.t.Errorf("all logs were counted %d times in three days", n.recounts)
			}
		})
		n.lose(1, 8)
		n.after(24*time.Hour, "7 acknowledged logs are missing", "store-lost-events: 7 logs")
		n.restart()
		n.after(48*time.Hour, "7 acknowledged logs are missing")
		n.store(10)
		n.lose(101, 104)
		n.after(time.Hour, "10 acknowledged logs are missing", "store-lost-events: 3 logs")
	})
}

func TestANodeThatRestartsOftenIsCounted(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.after(25*time.Minute, "")
		n.store(10)
		n.lose(1, 3)
		n.restart()
		n.after(25*time.Minute, "")
		n.restart()
		n.after(25*time.Minute, "2 acknowledged", "store-lost-events: 2 logs")
	})
}

func TestALossFoundWhileTheNodeStopsIsRaisedAfterTheStart(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.after(2*time.Minute, "")
		n.store(10)
		n.lose(1, 3)
		n.change(func() { n.hangs = true })
		n.after(2*time.Hour, "")
		n.stop()
		n.change(func() { n.hangs = false })
		n.restart()
		n.after(time.Hour, "2 acknowledged", "store-lost-events: 2 logs")
	})
}

func TestCountsGoOnAfterTheClockWasSetBack(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.store(10)
		n.after(2*time.Hour, "")
		n.stop()
		r := n.m.eventCounts[0].record
		r.Mark.At, r.Recounted = r.Mark.At.AddDate(0, 1, 0), r.Recounted.AddDate(0, 1, 0)
		if err := r.Save(n.dir); err != nil {
			n.t.Fatal(err)
		}
		n.lose(1, 5)
		n.restart()
		n.after(25*time.Hour, "4 acknowledged", "store-lost-events: 4 logs")
	})
}

func TestAFailedCountIsShownAndRepeated(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.change(func() { n.state.Up, n.fault = false, errors.New("too busy") })
		n.after(2*time.Hour, "")
		n.change(func() { n.state.Up = true })
		n.after(time.Minute, "could not be counted: count new events: too busy")
		n.change(func() { n.fault = nil })
		n.after(countRetryDelay, "")
	})
}

func TestLogsThatTheEngineDropsAreRaisedOnce(t *testing.T) {
	withCounts(t, func(n *countedNode) {
		n.change(func() { n.state.Dropped = 5 })
		n.after(time.Minute, "dropped at least 5 logs", "store-dropped-events: 5 logs")
		n.change(func() { n.state.Dropped = 6 })
		n.after(23*time.Hour, "dropped at least 6 logs", "store-dropped-events: 1 logs")
		n.after(2*time.Hour, "")
	})
}

// alertFunc makes a function a module.AlertSink.
type alertFunc func(*alert.Alert)

func (f alertFunc) Raise(a *alert.Alert) { f(a) }
