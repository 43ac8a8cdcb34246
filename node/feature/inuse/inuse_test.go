package inuse

import (
	"context"
	"errors"
	"log/slog"
	"testing"
)

func TestAModuleStaysInUseOnceItHadData(t *testing.T) {
	var hasData bool
	var checkErr error
	tracker := NewTracker(map[string]Check{
		"websites": func(context.Context) (bool, error) { return hasData, checkErr },
	}, slog.New(slog.DiscardHandler))

	for _, step := range []struct {
		name    string
		hasData bool
		err     error
		want    bool
	}{
		{name: "empty"},
		{name: "unreadable", err: errors.New("the ledger is closed"), want: true},
		{name: "readable again"},
		{name: "set up", hasData: true, want: true},
		{name: "emptied", want: true},
	} {
		hasData, checkErr = step.hasData, step.err
		if got := tracker.List(t.Context())["websites"]; got != step.want {
			t.Errorf("%s: got in use = %t, want %t", step.name, got, step.want)
		}
	}
}
