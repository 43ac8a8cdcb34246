package prefilter

import (
	"slices"
	"testing"
)

func TestResetForgetsEveryHit(t *testing.T) {
	var h Hits
	for _, limit := range []int{65, 65, 1000, 130} {
		h.Reset(limit)
		for id := range uint32(limit) {
			if h.Has(id) {
				t.Fatalf("Has(%d) = true after Reset(%d), want false", id, limit)
			}
		}
		want := []uint32{uint32(limit - 1), 0, 63}
		for _, id := range slices.Concat(want, want) {
			h.Add(id)
		}
		if !slices.Equal(h.IDs, want) {
			t.Errorf("limit %d: IDs = %v, want %v", limit, h.IDs, want)
		}
		h.IDs = h.IDs[:1] // a caller may consume the list
	}
}
