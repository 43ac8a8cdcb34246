package eventsmod

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == EngineSubcommand {
		if child.Serve(os.Args[2:], os.Stdin, os.Stdout) != nil {
			os.Exit(1)
		}
		return
	}
	m.Run()
}

func TestMissingLogsDegradeHealthAndFailVerify(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const node = "440106/n1"
	data, log, m := t.TempDir(), slog.New(slog.DiscardHandler), &Module{Host: &module.Host{}}
	self, err := os.Executable()
	must(err)
	m.Store, err = victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     filepath.Join(data, format.StoreDir),
		Command: []string{self, EngineSubcommand},
		MinFree: 1 << 20,
		Logger:  log,
	})
	must(err)
	m.Journal, err = wal.Open(wal.Config{Dir: filepath.Join(data, format.EventsDir), Logger: log})
	must(err)
	m.Pump, err = eventstore.New(eventstore.Config{Journal: m.Journal, Engine: m.Store, Hold: time.Nanosecond})
	must(err)
	c := &classCounts{class: event.ClassLog, name: "logs", dir: filepath.Join(data, format.StoreDir, "logs")}
	c.counter = embeddedCounter(c.dir)
	c.record, m.eventCounts = counts.Record{
		Node:      node,
		Retention: victorialogs.RetentionMin,
		Mark:      m.currentMark(c.class),
	}, []*classCounts{c}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	all := task.Group{Stop: cancel}
	defer func() {
		cancel()
		all.Wait()
		must(m.Pump.Close())
		must(m.Journal.Close())
	}()
	for _, run := range []func(context.Context) error{m.Store.Run, m.Journal.Run, m.Pump.Run} {
		all.Go(func() { _ = run(ctx) })
	}
	must(m.Store.Ready(ctx))
	var b event.Batch
	var e event.Event
	then := time.Now().Add(-48 * time.Hour)
	for _, at := range []time.Time{then, then, time.Now()} {
		e.Reset("app", at)
		e.Class = event.ClassLog
		e.Str(event.Message, "line")
		b.Add(&e)
	}
	must(m.Journal.Append(ctx, &b))
	must(m.Journal.Commit(ctx))
	for m.currentMark(c.class).Stored < 3 && task.Sleep(ctx, 5*time.Millisecond) {
		continue
	}
	check := func(what string, alerted uint64, days int, health telemetry.State) {
		t.Helper()
		c.record.Recounted = time.Time{} // a day later
		missing, err := c.updateRecord(ctx, m.currentMark(c.class))
		must(err)
		gaps, lines, err := verifyCounts(ctx, command.Env{}, data, false)
		must(err)
		if state, why := m.checkCounts(); missing != alerted || len(gaps["logs"]) != days || state != health {
			t.Errorf("%s: alert for %d, health %v (%s), verify %q", what, missing, state, why, lines)
		}
	}
	check("all stored", 0, 0, telemetry.OK)
	days, err := victorialogs.OpenDays(c.dir)
	must(err)
	defer days.Close()
	day := then.UTC().Format("20060102")
	must(days.Detach(ctx, day))
	check("a day is gone", 2, 1, telemetry.Degraded)
	check("still gone", 0, 1, telemetry.Degraded)
	must(days.Attach(ctx, day))
	check("restored", 0, 0, telemetry.OK)
	must(days.Detach(ctx, day))
	check("gone again", 2, 1, telemetry.Degraded)
	_, _, err = verifyCounts(ctx, command.Env{}, data, true)
	must(err)
	check("accepted", 0, 0, telemetry.OK)
}
