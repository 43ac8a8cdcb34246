package durable

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReserve(t *testing.T) {
	r := Reserve{Path: filepath.Join(t.TempDir(), "reserve"), Bytes: 1 << 20}
	if r.Held() {
		t.Fatal("held before it was taken")
	}
	for range 2 {
		if err := r.Hold(); err != nil {
			t.Fatal(err)
		}
	}
	info, err := os.Stat(r.Path)
	if err != nil || info.Size() != 1<<20 || !r.Held() {
		t.Fatalf("%v, %v", info, err)
	}
	for range 2 {
		if err := r.Release(); err != nil || r.Held() {
			t.Fatalf("given up: %v, held %v", err, r.Held())
		}
	}
	r.Bytes = 1 << 60
	if err := r.Hold(); err == nil || r.Held() {
		t.Fatalf("more than any disk has: %v, held %v", err, r.Held())
	}
}
