package durable

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// countedFile counts what Prefill writes.
type countedFile struct {
	*os.File
	bytes, end int64
}

func (f *countedFile) WriteAt(p []byte, at int64) (int, error) {
	f.bytes, f.end = f.bytes+int64(len(p)), at+int64(len(p))
	return f.File.WriteAt(p, at)
}

func TestPrefillKeepsContentAndSize(t *testing.T) {
	const size = 3<<20 + 123
	for _, step := range []int64{1001, 20_000, 400_000} {
		file, err := os.Create(filepath.Join(t.TempDir(), "log"))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		file.Truncate(size)
		f, want := &countedFile{File: file}, bytes.Repeat([]byte{0xa5}, size)
		var p Prefill
		var steps, fresh int
		for at := int64(0); at < size; at += step {
			end := min(at+step, size)
			if steps++; end > f.end {
				fresh++
			}
			file.WriteAt(want[at:end], at)
			p.Advance(f, end)
		}
		if err := SyncData(file); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(file.Name()); err != nil || !bytes.Equal(got, want) {
			t.Errorf("steps of %d: the file has changed: %d bytes, %v", step, len(got), err)
		}
		if step > prefillStepMax && f.bytes > 0 {
			t.Errorf("steps of %d: %d zeros were written", step, f.bytes)
		}
		if step <= prefillStepMax && (fresh > steps/10 || f.bytes > size) {
			t.Errorf("steps of %d: %d of %d wrote new blocks, after %d zeros", step, fresh, steps, f.bytes)
		}
	}
}
