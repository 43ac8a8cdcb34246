package logreader

import (
	"errors"
	"io"
	"strconv"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestReadAheadKeepsEveryEventInOrderBeforeAnError(t *testing.T) {
	const count = 20_000 // several batches
	read := func(emit func(*event.Event)) error {
		var e event.Event
		for i := range count {
			e.Reset("test", time.Unix(int64(i), 0))
			e.Str(event.Message, strconv.Itoa(i))
			emit(&e)
		}
		return io.ErrUnexpectedEOF
	}
	seen := 0
	err := readAhead(read, func(e *event.Event) {
		if got, want := e.Text(event.Message), strconv.Itoa(seen); got != want || e.Find(event.HostName) != nil {
			t.Errorf("event %d has the message %q and the host %q, want %q and none", seen, got, e.Text(event.HostName), want)
		}
		e.Str(event.HostName, "added")
		seen++
	})
	if seen != count || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("readAhead() = %v after %d events, want io.ErrUnexpectedEOF after %d", err, seen, count)
	}
}
