package wal

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
)

// TestNothingIsInClearOnDisk writes sealed batches, and reads them with the key and without.
func TestNothingIsInClearOnDisk(t *testing.T) {
	sealer, err := gmcrypto.NewSealer(bytes.Repeat([]byte{7}, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	j, err := Open(Config{Dir: dir, Sealer: sealer})
	if err != nil {
		t.Fatal(err)
	}
	var b event.Batch
	var e event.Event
	e.Reset("sshd", time.Now())
	e.Str(event.Message, "Accepted password for zhang")
	b.Add(&e)
	if err := errors.Join(j.Append(t.Context(), &b), j.Close()); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*"+segmentSuffix))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	text, err := os.ReadFile(files[0])
	if err != nil || bytes.Contains(text, []byte("zhang")) || bytes.Contains(text, []byte("sshd")) {
		t.Errorf("it can be read on disk: %q, %v", text, err)
	}
	seen := ""
	show := func(b *event.Batch) error {
		b.Event(0, &e)
		seen = e.Text(event.Message)
		return nil
	}
	if err := Follow(t.Context(), dir, sealer, 1, false, show); err != nil || seen != "Accepted password for zhang" {
		t.Errorf("with the key: %q, %v", seen, err)
	}
	if err := Follow(t.Context(), dir, nil, 1, false, show); err == nil {
		t.Error("it was read without a key")
	}
	if found, err := Verify(t.Context(), dir, nil); err != nil || found.Events != 1 || len(found.Damaged) > 0 {
		t.Errorf("checked without a key: %+v, %v", found, err)
	}
}
