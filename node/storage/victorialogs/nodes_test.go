package victorialogs_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/victorialogs"
	nodes "fengsui/node/storage/victorialogs/cluster"
)

func TestStorageNodesConformAndSayWhenOneIsMissing(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.Executable()
	must(err)
	text, err := nodes.NewKey()
	must(err)
	keyFile := filepath.Join(t.TempDir(), "store, key")
	must(os.WriteFile(keyFile, text, 0o600))
	key, err := nodes.LoadKey(keyFile)
	must(err)
	config := func() victorialogs.Config {
		return victorialogs.Config{
			Node:    node,
			Dir:     t.TempDir(),
			Command: []string{self, engineWord},
			MinFree: 1 << 20,
			Logger:  slog.New(slog.NewTextHandler(t.Output(), nil)),
		}
	}
	var addresses []string
	var stop func()
	for range 2 {
		storage, err := victorialogs.New(config())
		must(err)
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		must(err)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { storage.Serve(ctx, listener, key) })
		addresses, stop = append(addresses, listener.Addr().String()), func() { cancel(); running.Wait() }
		t.Cleanup(stop)
		must(storage.Ready(ctx))
	}
	cfg := config()
	cfg.KeyFile, cfg.Nodes = keyFile, func() []string { return addresses }
	s := run(t, cfg)
	for s.CheckCluster(t.Context()) != nil && task.Sleep(t.Context(), 10*time.Millisecond) {
	}
	conform(t, s)

	journal := &victorialogs.Ordered{Store: s}
	if held, err := journal.Has(t.Context(), event.ClassTraffic, 1599, 1999); err != nil || len(held) != 1 {
		t.Fatalf("has %v, %v", held, err)
	}
	more := traffic(began())
	more.Number(2000)
	must(journal.Insert(t.Context(), event.ClassTraffic, more)) // to the other one
	must(s.Flush(t.Context(), event.ClassTraffic))
	all := victorialogs.Query{Query: "*"}
	ctx, gap := nodes.AllowPartial(t.Context())
	if n, err := s.Count(ctx, event.ClassTraffic, all); n != 1200 || err != nil || gap() != "" {
		t.Errorf("both are up: %d, %v, %q", n, err, gap())
	}

	stop()
	if n, err := s.Count(ctx, event.ClassTraffic,
		all); n != 600 || err != nil || !strings.Contains(gap(), addresses[1]) {
		t.Errorf("one is down: %d, %v, %q", n, err, gap())
	}
	if n, err := s.Count(t.Context(), event.ClassTraffic, all); !errors.Is(err, victorialogs.ErrDown) {
		t.Errorf("a count that must be whole: %d, %v", n, err)
	}
	if held, err := journal.Has(t.Context(), event.ClassTraffic, 2599, 3000); err == nil {
		t.Errorf("a number that the missing one may have: %v", held)
	}
	if held, err := journal.Has(t.Context(), event.ClassTraffic, 2600, 3000); err != nil || held != nil {
		t.Errorf("numbers that were never sent: %v, %v", held, err)
	}
}
