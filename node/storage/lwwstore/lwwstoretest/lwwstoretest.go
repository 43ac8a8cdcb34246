// Package lwwstoretest makes stores for tests of those who keep things on shelves.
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

// New is an empty store that lives as long as the test.
func New(t testing.TB, site identity.Site) *lwwstore.Store {
	t.Helper()
	return OpenPath(t, site, filepath.Join(t.TempDir(), "shelves.db"))
}

// OpenPath is the store in a file, which may be opened again after Close.
func OpenPath(t testing.TB, site identity.Site, path string) *lwwstore.Store {
	t.Helper()
	return Open(t, lwwstore.Config{Site: site, Path: path})
}

// Open is OpenPath with further settings.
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

// Join supplies one store from another until the test ends: as its child, or as another node of the same site.
func Join(t testing.TB, from, to *lwwstore.Store) *cascadetest.Link {
	link := cascadetest.NewLink(func(ctx context.Context, conn net.Conn) error {
		return to.Serve(ctx, conn, identity.Peer{Site: from.Site(), Node: "n1"})
	})
	var running sync.WaitGroup
	running.Go(func() { // both end with nil
		if from.Site() != to.Site() {
			_ = from.Uplink(t.Context(), link.Open)
			return
		}
		_ = from.Run(t.Context(), func() []string { return []string{"n2"} }, func(ctx context.Context, _ string) (net.Conn, error) { return link.Open(ctx) })
	})
	t.Cleanup(func() { running.Wait(); link.Close() })
	return link
}
