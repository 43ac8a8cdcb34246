package prefilter

import (
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"testing"
)

// The vectors read past the end of a buffer. That must neither touch the next page nor change the result or the count
// of comparisons.
func TestBytesBeyondTheBufferChangeNothing(t *testing.T) {
	page := os.Getpagesize()
	memory, err := syscall.Mmap(-1, 0, 2*page, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(memory) //nolint:errcheck // scratch memory
	if err := syscall.Mprotect(memory[page:], syscall.PROT_NONE); err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(3, 4))
	fill := func(b []byte) []byte {
		for i := range b {
			b[i] = "ab \x00"[rng.IntN(4)]
		}
		return b
	}
	for range 300 {
		var b Builder
		shortest := 2 + rng.IntN(6)
		for id := range uint32(20) {
			b.Add(fill(make([]byte, shortest+rng.IntN(4))), id)
		}
		table := b.Build()
		for n := range 100 {
			atEdge := fill(memory[page-n : page : page])
			inside := fill(memory[:200])[:n]
			copy(inside, atEdge)
			var got, want Hits
			got.Reset(20)
			want.Reset(20)
			table.Scan(inside, &got)
			table.Scan(atEdge, &want)
			if !slices.Equal(got.IDs, want.IDs) || got.Tried != want.Tried {
				t.Fatalf("%q: found %v in %d comparisons, and at the end of a page %v in %d", inside, got.IDs,
					got.Tried, want.IDs, want.Tried)
			}
		}
	}
}
