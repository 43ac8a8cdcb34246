package prefilter

import (
	"math/rand/v2"
	"slices"
	"testing"

	"fengsui/analyze/signature/prefilter/vector"
)

func randomBytes(rng *rand.Rand, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

func TestTeddyVectorsAgainstPlain(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 1))
	for range 3000 {
		var masks vector.Masks
		for i := range masks {
			for v := range 16 {
				masks[i].Low[v], masks[i].High[v] = byte(rng.Uint32()&rng.Uint32()), byte(rng.Uint32())
			}
		}
		blocks := 1 + rng.IntN(20)
		data := randomBytes(rng, blocks*blockSize+teddyWindowBytes-1)
		var got, want [blockSize]byte
		skipped, hits := vector.Teddy(data, blocks, &masks, &got)
		wantSkipped, wantHits := vector.TeddyPlain(data, blocks, &masks, &want)
		if skipped != wantSkipped || hits != wantHits || got != want {
			t.Fatalf("skipped %d, hits %#x, buckets %x; plain %d, %#x, %x", skipped, hits, got, wantSkipped, wantHits,
				want)
		}
	}
}

// occurs is the obvious search for a pattern with its bounds.
func occurs(p pattern, data []byte, anchor, seen int) bool {
	for at := 0; at+len(p.lower) <= len(data); at++ {
		end := at + len(p.lower)
		if end > seen && (p.to == noBound || at-anchor >= int(p.from) && end-anchor <= int(p.to)) &&
			equalLower(data[at:end], p.lower) {
			return true
		}
	}
	return false
}

// Patterns of any bytes are rare enough for Teddy, so they are planted: alone in a teddy, and in tables that join zones
// and split them by length.
func TestTeddyAgainstNaive(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 2))
	teddies, found := 0, 0
	for range 2000 {
		var b Builder
		data := randomBytes(rng, rng.IntN(700))
		for id := range uint32(1 + rng.IntN(80)) {
			text, from, to := randomBytes(rng, 2+rng.IntN(10)), 0, 0
			if rng.IntN(2) == 0 {
				from = rng.IntN(10)
				to = from + len(text) + rng.IntN(1<<rng.IntN(11))
			}
			b.AddWithin(text, id, from, to)
			if room := len(data) - len(text); room >= 0 {
				copy(data[[]int{0, room, rng.IntN(room + 1)}[rng.IntN(3)]:], text)
			}
		}
		table, few := b.Build(), newTeddy(b.patterns)
		seen := rng.IntN(len(data)+1) * rng.IntN(2)
		for _, anchor := range []int{0, seen} {
			var want []uint32
			for _, p := range b.patterns {
				if occurs(p, data, anchor, seen) {
					want = append(want, p.id)
				}
			}
			check := func(name string, scan func(*Hits)) {
				var h Hits
				h.Reset(b.Len())
				scan(&h)
				if slices.Sort(h.IDs); !slices.Equal(h.IDs, want) {
					t.Fatalf("%s: patterns %v data %q seen %d anchor %d: got %v want %v", name, b.patterns, data, seen,
						anchor, h.IDs, want)
				}
			}
			check("table", func(h *Hits) { table.scan(data, seen, anchor, h) })
			if few != nil {
				check("teddy", func(h *Hits) { few.scan(data, anchor, seen, h) })
				teddies++
				found += len(want)
			}
		}
	}
	if teddies < 1000 || found < 1000 {
		t.Errorf("%d teddies found %d patterns: the test shows little", teddies, found)
	}
}
