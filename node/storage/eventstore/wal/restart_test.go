package wal

import (
	"errors"
	"os"
	"testing"
)

// A process that is killed at its first write leaves a file without a whole batch. The counts then go on from the file
// before it.
func TestCountsSurviveAFileWithoutEvents(t *testing.T) {
	for name, spoil := range map[string]func(whole []byte) []byte{
		"created":        func([]byte) []byte { return nil },
		"allocated":      func([]byte) []byte { return make([]byte, 4096) },
		"half a header":  func(whole []byte) []byte { return whole[:headerBytes/2] },
		"half the batch": func(whole []byte) []byte { return whole[:len(whole)-3] },
	} {
		t.Run(name, func(t *testing.T) {
			cfg, pump := Config{Dir: t.TempDir()}, ReaderConfig{Name: "pump", PinsEvents: true}
			j := open(t, cfg)
			r := reader(t, j, pump)
			add(t, j, "a", "b", "c")
			if err := errors.Join(r.Close(), j.Close()); err != nil {
				t.Fatal(err)
			}
			j = open(t, cfg)
			add(t, j, "unacknowledged")
			newest := j.segments[1].path
			if err := j.Close(); err != nil {
				t.Fatal(err)
			}
			whole, err := os.ReadFile(newest)
			if err := errors.Join(err, os.WriteFile(newest, spoil(whole), 0o600)); err != nil {
				t.Fatal(err)
			}

			j = open(t, cfg)
			add(t, j, "d")
			r = reader(t, j, pump)
			if taken, account := r.Reconcile(); taken != 4 || account != (Reconciliation{Waiting: 4}) {
				t.Errorf("%d taken, %+v", taken, account)
			}
			got, at := rest(t, r)
			if err := r.Acknowledge(at, 4, 0); err != nil {
				t.Fatal(err)
			}
			if taken, account := r.Reconcile(); got != "abc d" || taken != 4 ||
				account != (Reconciliation{Delivered: 4}) {
				t.Errorf("read %q: %d taken, %+v", got, taken, account)
			}
		})
	}
}
