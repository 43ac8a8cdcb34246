// Package lwwstoretest creates instances of the replicated last-write-wins store (package lwwstore) for the tests of
// packages that use it.
package lwwstoretest

import (
	"context"
	"net"
	"path/filepath"
	"sync"
	"testing"

	"fengsui/cascade/cascadetest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
)

// New returns an empty store that is closed when the test ends.
func New(t testing.TB, site identity.Site) *lwwstore.Store {
	t.Helper()
	return OpenPath(t, site, filepath.Join(t.TempDir(), "shelves.db"))
}

// OpenPath opens the store in the given file. It may be opened again after Close.
func OpenPath(t testing.TB, site identity.Site, path string) *lwwstore.Store {
	t.Helper()
	return Open(t, lwwstore.Config{Site: site, Path: path})
}

// Open is like OpenPath, but takes a full configuration.
func Open(t testing.TB, cfg lwwstore.Config) *lwwstore.Store {
	t.Helper()
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	cfg.Sealer = sealer
	s, err := lwwstore.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// Join replicates from one store to another until the test ends. If the stores belong to different sites, from acts as
// the child and to as its parent. Otherwise they act as the nodes n1 and n2 of one site.
func Join(t testing.TB, from, to *lwwstore.Store) *cascadetest.Link {
	link := cascadetest.NewLink(func(ctx context.Context, conn net.Conn) error {
		return to.Serve(ctx, conn, identity.Peer{Site: from.Site(), Node: "n1"})
	})
	var running sync.WaitGroup
	running.Go(func() { // Uplink and Run always return nil
		if from.Site() != to.Site() {
			_ = from.Uplink(t.Context(), link.Open)
			return
		}
		_ = from.Run(t.Context(), func() []string { return []string{"n2"} },
			func(ctx context.Context, _ string) (net.Conn, error) { return link.Open(ctx) })
	})
	t.Cleanup(func() { running.Wait(); link.Close() })
	return link
}
