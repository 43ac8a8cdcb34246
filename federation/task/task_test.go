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
