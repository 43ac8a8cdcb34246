package ctxsync

import (
	"context"
	"errors"
	"sync"
	"testing"
)

func TestLockGivesUpOnlyWhileTheMutexIsHeld(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	var m Mutex
	for range 100 {
		if err := m.Lock(ended); err != nil {
			t.Fatalf("locking a free mutex: %v", err)
		}
		if err := m.Lock(ended); !errors.Is(err, context.Canceled) {
			t.Fatalf("locking a held mutex: got %v, want context.Canceled", err)
		}
		m.Unlock()
	}
}

func TestLockExcludesOthers(t *testing.T) {
	const workers, rounds = 8, 1000
	var m Mutex
	var running sync.WaitGroup
	count := 0
	for range workers {
		running.Go(func() {
			for range rounds {
				if err := m.Lock(t.Context()); err != nil {
					t.Error(err)
					return
				}
				count++
				m.Unlock()
			}
		})
	}
	running.Wait()
	if count != workers*rounds {
		t.Errorf("counted %d, want %d", count, workers*rounds)
	}
}
