package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestRepeatedSearchesAreOneLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var lines []string
		down := false
		b := &aggregator{write: func(_ context.Context, s repeatable) error {
			mu.Lock()
			defer mu.Unlock()
			if down {
				return errors.New("no majority")
			}
			search := s.(Search)
			lines = append(lines, search.describe())
			return nil
		}}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { b.run(ctx); close(done) }()
		want := func(what string, list ...string) {
			t.Helper()
			synctest.Wait()
			mu.Lock()
			defer mu.Unlock()
			if !slices.Equal(lines, list) {
				t.Errorf("%s: %q, want %q", what, lines, list)
			}
			lines = nil
		}
		ask := func(who, query string) {
			b.record(t.Context(), who, Search{Where: "logs", What: "searched for", Query: query})
		}
		for range 5 {
			ask("li", "root")
		}
		ask("wang", "root")
		want("at once", "searched for root", "searched for root")
		<-time.After(aggregationWindow + sweepInterval)
		want("later", "searched for root (4 times more)")
		mu.Lock()
		down = true
		mu.Unlock()
		ask("li", "sshd")
		ask("li", "sshd")
		want("without a majority")
		mu.Lock()
		down = false
		mu.Unlock()
		<-time.After(sweepInterval)
		want("with one again", "searched for sshd (1 times more)")
		for i := range maxTrackedActions + 10 {
			ask("li", fmt.Sprint(i))
		}
		mu.Lock()
		if len(lines) != maxTrackedActions+10 || len(b.actions) > maxTrackedActions {
			t.Errorf("%d lines, %d remembered", len(lines), len(b.actions))
		}
		lines = nil
		mu.Unlock()
		ask("li", fmt.Sprint(maxTrackedActions))
		cancel()
		<-done
		want("at the end", fmt.Sprintf("searched for %d (1 times more)", maxTrackedActions))
	})
}
