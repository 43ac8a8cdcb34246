package wal

import (
	"slices"
	"strconv"
	"testing"

	"fengsui/capture/event"
)

func TestCopiesInMemoryEqualTheRecords(t *testing.T) {
	j := open(t, Config{Dir: t.TempDir()})
	fast := reader(t, j, ReaderConfig{})
	slow := reader(t, j, ReaderConfig{})
	var want [][]byte
	for i := range maxRecentBatches + 2 {
		b := batch(slices.Repeat([]string{"flow" + strconv.Itoa(i)}, 2000)...)
		if err := j.Append(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		want = append(want, b.AppendBinary(nil))
		b.Reset() // the caller may reuse it
	}
	if got := len(j.recent.waiting); got != maxRecentBatches {
		t.Errorf("the journal keeps %d copies, want %d", got, maxRecentBatches)
	}
	var b event.Batch
	for _, r := range []*Reader{fast, slow} {
		for i := range want {
			if _, err := r.Next(t.Context(), &b); err != nil || !slices.Equal(b.AppendBinary(nil), want[i]) {
				t.Fatalf("batch %d differs from the one that was appended (%v)", i, err)
			}
		}
		if got := len(j.recent.waiting); got != 0 {
			t.Errorf("the journal keeps %d copies after they were read, want none", got)
		}
	}
}
