package agent

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs/logstest"
)

func batch(lines ...string) *event.Batch {
	var b event.Batch
	for _, l := range lines {
		var e event.Event
		e.Reset("log", time.Unix(1796633953, 0))
		e.Str(event.EventOriginal, l)
		e.Str(event.Collector, "files")
		e.Str(event.Sender, "/var/log/a")
		e.Str(event.LogsourceProduct, "invented")
		b.Add(&e)
	}
	return &b
}

func TestAnsweredWhenCommitted(t *testing.T) {
	in := logstest.New(t)
	here, there := net.Pipe()
	defer here.Close()
	proved := false
	done := make(chan error, 1)
	go func() {
		defer there.Close()
		done <- serve(context.Background(), in, there, func(token []byte) (string, bool) {
			proved = string(token) == "s3cret"
			return "web01", proved
		})
	}()
	packed, _ := AppendEvents(AppendToken(nil, "s3cret"), nil, batch("one", "二\n三"))
	if _, err := here.Write(packed); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(here, make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	in.Committed(2)
	got := in.Lines(2)
	for _, want := range []string{
		`web01|`, `"event.original":"二\n三"`, `"host.name":"web01"`, `"fengsui.sender":"/var/log/a"`, "08:59:13",
	} {
		if !strings.Contains(got[1], want) {
			t.Errorf("no %s in %s", want, got[1])
		}
	}
	if strings.Contains(got[1], "invented") || strings.Contains(got[1], "fengsui.collector") {
		t.Errorf("an agent says what only a node may: %s", got[1])
	}
	here.Close()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestUnknownToken(t *testing.T) {
	here, there := net.Pipe()
	go func() { _, _ = here.Write(AppendToken(nil, "guess")); here.Close() }()
	if err := serve(t.Context(), logstest.New(t), there, func([]byte) (string, bool) {
		return "", false
	}); !errors.Is(err, ErrToken) {
		t.Errorf("got %v", err)
	}
}

func FuzzEvents(f *testing.F) {
	packed, _ := AppendEvents(nil, nil, batch("x"))
	f.Add(packed)
	f.Add([]byte("\xff\xff\xff\xffx"))
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _ = readEvents(bytes.NewReader(b)) // whatever it is, it is an error or a text
	})
}
