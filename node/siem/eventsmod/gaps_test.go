package eventsmod

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/module"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/victorialogs"
)

// openWithoutEngines returns a module whose store never runs.
func openWithoutEngines(t *testing.T, dir string) *Module {
	t.Helper()
	m := &Module{Host: &module.Host{Log: slog.New(slog.DiscardHandler), Config: &config.Config{Data: dir}}}
	var err error
	m.Store, err = victorialogs.New(victorialogs.Config{Node: "440106/n1", Dir: dir, Command: []string{"unused"}, Logger: m.Log})
	if err == nil {
		err = m.openGaps()
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func checkGaps(t *testing.T, m *Module, class event.Class, want string) {
	t.Helper()
	gaps, err := m.ListGaps(class)
	got := ""
	for _, g := range gaps {
		got += fmt.Sprintf("%s to %s: %d; ", g.From.UTC().Format(time.DateTime), g.Until.UTC().Format(time.DateTime), g.Events)
	}
	if err != nil || got != want {
		t.Errorf("got the gaps %q and %v, want %q", got, err, want)
	}
}

func TestDroppedEventsAreAGapAtTheirOwnTimeUntilTheyWouldExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		m := openWithoutEngines(t, dir)
		var b event.Batch
		var e event.Event
		// The store would have put the last one at its arrival.
		for _, age := range []time.Duration{0, 48 * time.Hour, 48 * time.Hour, 3650 * day} {
			e.Reset("syslog", time.Now().Add(-age))
			e.Class, e.Ingest = event.ClassLog, time.Now().UnixNano()
			b.Add(&e)
		}
		m.recordDroppedBatch(&b)
		m.RecordLostDatagrams(10)
		problems := m.dropTally.check(t.Context())
		if len(problems) != 1 {
			t.Fatalf("got the problems %v, want one", problems)
		}
		tree := api.TopologySite{Link: "online"}
		code := api.HealthCode{Code: string(sitehealth.EventsDropped)}
		tree.Health.Problems = []api.SiteProblem{{ID: sitehealth.Dropped, HealthCode: code}}
		if remedy := sitehealth.ListActions(tree, time.Now())[0].Remedy.EN; remedy[:31] != "free or enlarge the data volume" {
			t.Errorf("got the advice %q, want one about the disk", remedy)
		}
		if err := m.dropped.Close(); err != nil {
			t.Fatal(err)
		}

		m = openWithoutEngines(t, dir)
		const recent = "1999-12-31 23:59:00 to 2000-01-01 00:00:00: 12; "
		checkGaps(t, m, event.ClassLog, "1999-12-30 00:00:00 to 1999-12-30 00:00:00: 2; "+recent)
		checkGaps(t, m, event.ClassTraffic, "")
		<-time.After(m.Store.Retention(event.ClassLog) + day)
		checkGaps(t, m, event.ClassLog, "")
	})
}

func TestADamagedListMakesTheWholePastAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		path := filepath.Join(dir, "gaps", "periods")
		if err := errors.Join(os.Mkdir(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("damaged"), 0o600)); err != nil {
			t.Fatal(err)
		}
		checkGaps(t, openWithoutEngines(t, dir), event.ClassTraffic, "1999-07-01 00:00:00 to 2000-01-01 00:00:00: 0; ")
	})
}

func TestDaysThatWereDeletedEarlyAreAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := openWithoutEngines(t, t.TempDir())
		c := &classCounts{class: event.ClassTraffic, dir: t.TempDir()}
		m.eventCounts = []*classCounts{c}
		for expiredBefore, want := range map[string]string{
			"19990701": "",
			"19991001": "1999-07-01 00:00:00 to 1999-09-30 23:59:59: 0; ",
		} {
			path := filepath.Join(c.dir, "data", "fengsui-expired-before")
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(expiredBefore), 0o600)); err != nil {
				t.Fatal(err)
			}
			checkGaps(t, m, event.ClassTraffic, want)
		}
	})
}
