package eventstore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// lossList implements Losses.
type lossList struct {
	missed  uint64
	since   time.Time
	refused []string
}

func (l *lossList) RecordMissed(_ event.Class, since time.Time, _, n uint64) {
	l.missed += n
	l.since = since
}

func (l *lossList) RecordRefused(e *event.Event) { l.refused = append(l.refused, e.Kind) }

func TestDamagedAndRefusedEventsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		journal, err := wal.Open(wal.Config{Dir: dir, SegmentBytes: 1})
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		for _, kinds := range [][]string{{"syslog"}, {"syslog", "syslog"}, {"syslog", "odd"}} {
			var b event.Batch
			var e event.Event
			for _, kind := range kinds {
				e.Reset(kind, time.Now())
				e.Class = event.ClassLog
				b.Add(&e)
			}
			err = errors.Join(err, journal.Append(t.Context(), &b))
			<-time.After(time.Hour)
		}
		segments, _ := filepath.Glob(filepath.Join(dir, "*.events"))
		if err := errors.Join(err, journal.Close(), os.WriteFile(segments[1], make([]byte, 4096), 0o600)); err != nil {
			t.Fatal(err)
		}
		var losses lossList
		isRefused := func(err error) bool { return errors.Is(err, errRefused) }
		pump, err := New(Config{Journal: journal, Engine: newReliableEngine(), IsRefused: isRefused, Losses: &losses})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var running sync.WaitGroup
		running.Go(func() { _ = pump.Run(ctx) })
		running.Wait()
		if losses.missed != 2 || !losses.since.Equal(began) || !slices.Equal(losses.refused, []string{"odd"}) {
			t.Errorf("got %+v, want 2 missed since %v, and the odd one refused", losses, began)
		}
		if err := pump.Close(); err != nil {
			t.Error(err)
		}
	})
}
