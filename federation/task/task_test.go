package task

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestAPanicEndsItsGroupAlone(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	outer := func() error {
		inner := Group{Stop: cancel}
		inner.Go(func() { <-ctx.Done() })
		inner.Go(func() { panic("a strange frame") })
		inner.Wait()
		return nil
	}
	var group Group
	var err error
	group.Go(func() { err = Catch(outer) })
	group.Wait()
	var p *Panic
	if !errors.As(err, &p) || p.Error() != "panic: a strange frame" ||
		!strings.Contains(string(p.Stack), "TestAPanicEndsItsGroupAlone") {
		t.Errorf("caught %v", err)
	}
	if err := Catch(func() error { return context.Canceled }); !errors.Is(err, context.Canceled) {
		t.Errorf("an ordinary error became %v", err)
	}
}

func TestAlongsideStopsAndAwaitsTheOthers(t *testing.T) {
	errMain := errors.New("main has ended")
	hasStopped := false
	err := Alongside(t.Context(), func(context.Context) error { return errMain }, func(ctx context.Context) {
		<-ctx.Done()
		hasStopped = true
	})
	if !errors.Is(err, errMain) || !hasStopped {
		t.Errorf("got %v, and stopped is %v; want the error of main, and the other function stopped", err, hasStopped)
	}
}

func TestPanicInEachStopsTheOthers(t *testing.T) {
	err := Catch(func() error {
		Each(t.Context(), []bool{false, true}, func(ctx context.Context, panics bool) {
			if panics {
				panic("broken")
			}
			<-ctx.Done()
		})
		return nil
	})
	if !errors.As(err, new(*Panic)) {
		t.Errorf("got %v, want the panic", err)
	}
}

func TestSignalKeepsOnePending(t *testing.T) {
	c := make(chan struct{}, 1)
	Signal(c)
	Signal(c)
	if len(c) != 1 {
		t.Errorf("%d signals are pending, want 1", len(c))
	}
}
