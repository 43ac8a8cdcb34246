package triage

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/task"
)

// slowAlerts takes a millisecond to read an alert, and stops when its context ends.
type slowAlerts struct {
	*office
	read atomic.Uint64
}

func (s *slowAlerts) CountUnread() uint64 { return uint64(len(s.alerts)) - s.read.Load() }

func (s *slowAlerts) ReadNew(ctx context.Context, _ time.Time, emit func(*Group)) (time.Time, error) {
	for _, g := range s.alerts[s.shown:] {
		if ctx.Err() != nil {
			return time.Time{}, ctx.Err()
		}
		<-time.After(time.Millisecond)
		s.shown++
		emit(&g)
	}
	s.read.Store(uint64(s.shown))
	return time.Time{}, nil
}

func TestRecentSaysWhatABacklogMayHide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backlog = 2000
		o := newOffice(t)
		o.recent.alerts = &slowAlerts{office: o}
		raisedAt := time.Now()
		for i := range backlog {
			o.raise(county, 1, fmt.Sprintf("10.1.%d.%d", i/256, i%256))
		}
		runInBackground(t, o)
		keepAll := func(*Group) bool { return true }

		groups, horizon, err := o.Recent(t.Context(), keepAll)
		if err != nil || len(groups) == 0 || len(groups) == backlog || !horizon.After(raisedAt) {
			t.Fatalf("during the backlog: %d groups, complete since %s, error %v", len(groups), horizon, err)
		}

		if err := o.CatchUp(t.Context()); err != nil {
			t.Fatal(err)
		}
		groups, horizon, err = o.Recent(t.Context(), keepAll)
		if err != nil || len(groups) != backlog || !horizon.Before(raisedAt) {
			t.Fatalf("after the backlog: %d groups, complete since %s, error %v", len(groups), horizon, err)
		}
		for _, g := range groups {
			if g.Group.Count != 1 {
				t.Fatalf("the alert from %s was counted %d times", g.Group.Source, g.Group.Count)
			}
		}
	})
}

func TestACancelledCallerDoesNotWaitForAnothersBacklog(t *testing.T) {
	const patience = 100 * time.Millisecond
	for name, call := range map[string]func(*office, context.Context) error{
		"CatchUp": (*office).CatchUp,
		"RecentSince": func(o *office, ctx context.Context) error {
			_, err := o.RecentSince(ctx, "", time.Time{})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := newOffice(t)
				o.recent.alerts = &slowAlerts{office: o}
				for i := range 2000 {
					o.raise(county, 1, fmt.Sprintf("10.1.%d.%d", i/256, i%256))
				}
				runInBackground(t, o)
				checkPromptList(t, o, time.Time{}) // starts to read the backlog in the background

				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				began := time.Now()
				err := call(o, ctx)
				if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != patience {
					t.Errorf("got %v after %s, want the deadline's error after %s", err, took, patience)
				}
			})
		})
	}
}

func runInBackground(t *testing.T, o *office) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = o.Run(t.Context()) }) // it ends with its context
}

// checkPromptList lists groups without waiting, and checks that the answer comes within half a second.
func checkPromptList(t *testing.T, o *office, from time.Time) Listing {
	t.Helper()
	began := time.Now()
	listing, err := o.List(t.Context(), chen, Filter{From: from, Limit: 10, NoWait: true})
	if took := time.Since(began); err != nil || took > 500*time.Millisecond {
		t.Fatalf("the list took %s, and its error is %v", took, err)
	}
	return listing
}

func TestAListNeedNotWaitForABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backlog = 2000
		o := newOffice(t)
		o.recent.alerts = &slowAlerts{office: o}
		for i := range backlog {
			o.raise(county, 1, fmt.Sprintf("10.1.%d.%d", i/256, i%256))
		}
		runInBackground(t, o)

		if got := checkPromptList(t, o, time.Time{}); !got.Loading || got.Partial.IsZero() || got.Total == backlog {
			t.Errorf("during the backlog: %d groups, loading: %t, partial: %s", got.Total, got.Loading, got.Partial)
		}
		<-time.After(time.Minute)
		if got := checkPromptList(t, o, time.Time{}); got.Loading || !got.Partial.IsZero() || got.Total != backlog {
			t.Errorf("after the backlog: %d groups, loading: %t, partial: %s", got.Total, got.Loading, got.Partial)
		}
	})
}

// slowStore takes a time to answer each query.
type slowStore struct {
	*office
	delay time.Duration
}

func (s slowStore) Stored(ctx context.Context, scope Selection, from, to time.Time, limit int, emit func(*Group)) error {
	task.Sleep(ctx, s.delay)
	return s.office.Stored(ctx, scope, from, to, limit, emit)
}

func TestAListNeedNotWaitForTheStore(t *testing.T) {
	type answer struct {
		total              int
		loading, isPartial bool
	}
	complete := answer{total: 2}
	for name, test := range map[string]struct {
		delay        time.Duration
		hasStore     bool
		first, later answer
	}{
		"a slow store": {20 * time.Second, true, answer{total: 1, loading: true, isPartial: true}, complete},
		"a fast store": {50 * time.Millisecond, true, complete, complete},
		"no store":     {0, false, answer{total: 1, isPartial: true}, answer{total: 1, isPartial: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := newOffice(t)
			o.hasStore = test.hasStore
			o.older.alerts = slowStore{o, test.delay}
			from := time.Now().Add(-time.Hour)
			o.raise(county, 1, "10.1.0.1")
			o.shown++ // only the store has this alert
			<-time.After(20 * day)
			o.raise(county, 1, "10.1.0.2")
			runInBackground(t, o)

			// The third list comes after the cached result is due to be loaded again.
			for i, want := range []answer{test.first, test.later, test.later} {
				listing := checkPromptList(t, o, from)
				if got := (answer{listing.Total, listing.Loading, !listing.Partial.IsZero()}); got != want {
					t.Errorf("%s, list %d: got %+v, want %+v", name, i+1, got, want)
				}
				<-time.After(50 * time.Second)
			}
		})
	}
}
