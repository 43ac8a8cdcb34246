package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/task"
)

func TestStagesStopInTheOppositeOrder(t *testing.T) {
	var mu sync.Mutex
	var seen []string
	note := func(s string) {
		mu.Lock()
		defer mu.Unlock()
		seen = append(seen, s)
	}
	r := New(slog.New(slog.DiscardHandler))
	bad := errors.New("bad")
	for _, name := range []string{"link", "raft", "api"} {
		r.Start(Service{
			Name: name, Budget: time.Second,
			Drain: func(context.Context) error { note("drain " + name); return nil },
			Run:   func(ctx context.Context) error { <-ctx.Done(); note("end " + name); return ctx.Err() },
			Close: func() error {
				note("close " + name)
				if name == "raft" {
					return bad
				}
				return nil
			},
		})
	}
	err := r.Stop()
	if !errors.Is(err, bad) || !strings.Contains(err.Error(), "stop raft") {
		t.Errorf("error: %v", err)
	}
	want := []string{
		"drain api", "end api", "close api", "drain raft",
		"end raft", "close raft", "drain link", "end link", "close link",
	}
	if !slices.Equal(seen, want) {
		t.Errorf("order: %v", seen)
	}
	if err := r.Stop(); err != nil {
		t.Errorf("second stop: %v", err)
	}
}

func TestAStageThatHangsDoesNotHoldTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		ended, release := false, make(chan struct{})
		r.Start(Service{
			Name:   "below",
			Budget: time.Second,
			Run:    func(ctx context.Context) error { <-ctx.Done(); ended = true; return nil },
		})
		r.Start(Service{Name: "hangs", Budget: time.Second, Run: func(context.Context) error { <-release; return nil }})
		if err := r.Stop(); err == nil || !strings.Contains(err.Error(), "hangs: did not stop within 1s") || !ended {
			t.Errorf("%v, ended %v", err, ended)
		}
		close(release)
	})
}

func TestAStageThatBreaksIsReported(t *testing.T) {
	r := New(slog.New(slog.DiscardHandler))
	r.Start(Service{
		Name:   "fine",
		Budget: time.Second,
		Run:    func(ctx context.Context) error { <-ctx.Done(); return nil },
	})
	r.Start(Service{
		Name:   "raft",
		Core:   true,
		Budget: time.Second,
		Run:    func(context.Context) error { return errors.New("disk full") },
	})
	if err := <-r.Failed; err.Error() != "raft: disk full" {
		t.Errorf("%v", err)
	}
	r.Start(Service{Name: "quiet", Core: true, Budget: time.Second, Run: func(context.Context) error { return nil }})
	if err := <-r.Failed; err.Error() != "quiet: exited on its own" {
		t.Errorf("%v", err)
	}
	if err := r.Stop(); err == nil {
		t.Error("stop did not tell of raft")
	}
}

// A panic costs its part a second, also when it happens in a goroutine of the part; a part that cannot begin again ends
// the node in order.
func TestAPanicIsItsPartsRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		starts := 0
		r.Start(Service{Name: "history", Budget: time.Second, Run: func(ctx context.Context) error {
			if starts++; starts < 3 {
				var group task.Group
				group.Go(func() { panic("a strange record") })
				group.Wait()
			}
			<-ctx.Done()
			return nil
		}})
		ended := false
		r.Start(Service{Name: "capture", Budget: time.Second, Run: func(ctx context.Context) error {
			<-ctx.Done()
			ended = true
			return nil
		}})
		<-time.After(10 * time.Second)
		synctest.Wait()
		if p := r.Restarts()["history"]; starts != 3 || p.Count != 2 ||
			!strings.Contains(p.LastError, "a strange record") ||
			ended || len(r.Failed) != 0 {
			t.Errorf("%d starts, %+v", starts, p)
		}
		r.Start(Service{Name: "intake", Core: true, Budget: time.Second, Run: func(context.Context) error { panic("no way on") }})
		if err := <-r.Failed; !strings.Contains(err.Error(), "intake: panic: no way on") {
			t.Errorf("broken by %v", err)
		}
		if err := r.Stop(); err == nil || !ended {
			t.Errorf("stopped with %v", err)
		}
	})
}

func TestAServiceWaitsWhileTheStateIsReopened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		starts := 0
		r.Start(Service{Name: "relays", Budget: time.Second, Run: func(ctx context.Context) error {
			starts++
			if starts < 3 {
				return fmt.Errorf("reading the relays: %w", fsm.ErrClosed)
			}
			<-ctx.Done()
			return nil
		}})
		<-time.After(10 * time.Second)
		synctest.Wait()
		if starts != 3 || len(r.Failed) != 0 || len(r.Restarts()) != 0 {
			t.Errorf("%d starts, %d failures, panics: %v", starts, len(r.Failed), r.Restarts())
		}
		if err := r.Stop(); err != nil {
			t.Error(err)
		}
	})
}

func TestAServiceMayReadTheStateAfterItWasClosedAtShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		stateClosed := make(chan struct{})
		r.Start(Service{Name: "authorizer", Budget: time.Second, Run: func(context.Context) error {
			<-stateClosed
			return fsm.ErrClosed
		}})
		r.Start(Service{Name: "raft", Budget: time.Second, Close: func() error {
			close(stateClosed)
			synctest.Wait()
			return nil
		}})
		if err := r.Stop(); err != nil || len(r.Failed) != 0 {
			t.Errorf("stopped with %v and %d failures", err, len(r.Failed))
		}
	})
}

func TestNothingIsClosedUnderAServiceThatStillRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		var closed []string
		closer := func(name string) func() error { return func() error { closed = append(closed, name); return nil } }
		release := make(chan struct{})
		defer close(release)
		r.OnClose(closer("lock"))
		r.Add(
			Service{
				Name:   "hangs",
				Order:  2,
				Budget: time.Second,
				Run:    func(context.Context) error { <-release; return nil },
				Close:  closer("hangs"),
			},
			Service{Name: "other", Order: 1, Budget: time.Second, Close: closer("other")},
		)
		r.StartAll()
		if err := r.Stop(); !errors.Is(err, errStopTimeout) || !slices.Equal(closed, []string{"other"}) {
			t.Errorf("closed %v: %v", closed, err)
		}
	})
}

func TestAFailedStartClosesWhatWasOpened(t *testing.T) {
	r := New(slog.New(slog.DiscardHandler))
	var closed []string
	closer := func(name string) func() error { return func() error { closed = append(closed, name); return nil } }
	r.OnClose(closer("lock"))
	r.Add(Service{Order: 20, Close: closer("late")}, Service{Order: 10, Close: closer("early")})
	if err := errors.Join(r.Stop(), r.Stop()); err != nil || !slices.Equal(closed, []string{"late", "early", "lock"}) {
		t.Errorf("closed %v: %v", closed, err)
	}
}

func TestOnlyADeclaredErrorEndsTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(slog.New(slog.DiscardHandler))
		errSwitch := errors.New("switch")
		results := []error{errors.New("disk full"), nil, context.Canceled, fmt.Errorf("upgrade: %w", errSwitch)}
		var attempts []context.Context
		r.Start(Service{Name: "upgrade", Budget: time.Second, EndsNodeOn: []error{errSwitch}, Run: func(ctx context.Context) error {
			attempts = append(attempts, ctx)
			return results[len(attempts)-1]
		}})
		if err := <-r.Failed; !errors.Is(err, errSwitch) {
			t.Errorf("the node ended with %v, want %v", err, errSwitch)
		}
		record := r.Restarts()["upgrade"]
		if record.Count != 3 || record.Panics != 0 || !record.IsRecent() {
			t.Errorf("got %+v, want three recent failures without a panic", record)
		}
		if attempts[0].Err() == nil {
			t.Error("the context of the first attempt is alive, want it cancelled")
		}
		<-time.After(recoveryPeriod)
		if record.IsRecent() {
			t.Errorf("IsRecent() = true after %v, want false", recoveryPeriod)
		}
		if err := r.Stop(); !errors.Is(err, errSwitch) {
			t.Errorf("Stop() = %v, want %v", err, errSwitch)
		}
	})
}
