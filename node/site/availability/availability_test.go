package availability

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func testConfig(t *testing.T) Config {
	return Config{
		Site:         "440000",
		Node:         "n1",
		Docs:         docstoretest.New(t),
		Observations: lwwstoretest.New(t, "440000"),
		Logger:       slog.New(slog.DiscardHandler),
	}
}

func report(t *testing.T, s *Service) AvailabilityReport {
	t.Helper()
	r, err := s.Report()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestSiteIsDownOnlyWhileNoNodeServes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := testConfig(t)
		var noQuorum atomic.Bool
		cfg.Serving = func(context.Context) bool { return !noQuorum.Load() }
		start := func(node string) (*Service, func()) {
			cfg.Node = node
			s := New(cfg)
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			running.Go(func() { s.Run(ctx) })
			return s, func() { cancel(); running.Wait() }
		}
		_, stop1 := start("n1")
		_, stop2 := start("n2")
		<-time.After(2 * time.Minute)
		stop1() // n2 serves
		<-time.After(2 * time.Minute)
		stop2()
		<-time.After(5 * time.Minute)
		s, stop := start("n1")
		defer stop()
		<-time.After(65 * time.Second)
		noQuorum.Store(true)
		<-time.After(94500 * time.Millisecond)
		noQuorum.Store(false)
		<-time.After(60500 * time.Millisecond)
		r := report(t, s)
		// from the last good sample on
		if m := r.Months[0]; len(r.Outages) != 2 || m.Observed != 760 || m.Unplanned != 300+100 || m.Planned != 0 ||
			m.Met {
			t.Errorf("%+v", r)
		}
	})
}

func TestMonthsSeparatePlannedFromUnplannedDowntime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(testConfig(t))
		february := monthOf(time.Now()).AddDate(0, 1, 0)
		march, april := february.AddDate(0, 1, 0), february.AddDate(0, 2, 0)
		if _, err := s.Announce(t.Context(), MaintenanceWindow{
			From:   march.Add(-10 * time.Minute),
			To:     march.Add(30 * time.Minute),
			Reason: "换电源",
		}); err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Until(april) - time.Second)
		s.save(span{february.Unix(), march.Unix() - 20*60})
		s.save(span{march.Unix() + 60*60, time.Now().Unix()})
		r := report(t, s)
		want := []AvailabilityPeriod{
			{
				Month:          "2000-03",
				Observed:       31*86400 - 1,
				Planned:        1800,
				Unplanned:      1800,
				Percent:        99.865,
				WithoutPlanned: 99.932,
			},
			{
				Month:          "2000-02",
				Observed:       29 * 86400,
				Planned:        600,
				Unplanned:      600,
				Percent:        99.952,
				WithoutPlanned: 99.976,
				Met:            true,
			},
		}
		if len(r.Months) != 2 || r.Months[0] != want[0] || r.Months[1] != want[1] {
			t.Errorf("%+v", r.Months)
		}
		if y := r.Year; y.Planned != 2400 || y.Unplanned != 2400 || y.Percent != 99.907 || !y.Met ||
			len(r.Outages) != 1 || r.Outages[0].Planned != 2400 {
			t.Errorf("%+v, %+v", y, r.Outages)
		}
	})
}

func TestMaintenanceCannotChangeThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, now := New(testConfig(t)), time.Now()
		announce := func(from, to time.Duration) (MaintenanceWindow, error) {
			return s.Announce(t.Context(), MaintenanceWindow{From: now.Add(from), To: now.Add(to), Reason: "x"})
		}
		for _, w := range [][2]time.Duration{
			{-time.Hour, time.Hour}, {time.Hour, time.Minute}, {0, 8 * 24 * time.Hour},
		} {
			if _, err := announce(w[0], w[1]); !errors.Is(err, docstore.ErrInvalid) {
				t.Errorf("%v: %v", w, err)
			}
		}
		begun, _ := announce(-30*time.Second, time.Hour)
		later, _ := announce(time.Hour, 2*time.Hour)
		if err := s.Cancel(t.Context(), begun.ID); !errors.Is(err, docstore.ErrInvalid) || !begun.From.Equal(now) {
			t.Errorf("%+v: %v", begun, err)
		}
		if err := s.Cancel(t.Context(), later.ID); err != nil || len(report(t, s).Windows) != 1 {
			t.Errorf("%v, %+v", err, report(t, s))
		}
	})
}
