package paging

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestTopAgreesWithAFullSort(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for size := range 60 {
		for _, limit := range []int{1, 2, 7, 59, math.MaxInt} {
			top := Top[int]{Limit: limit, Compare: func(a, b *int) int { return cmp.Compare(*a, *b) }}
			all := make([]int, size)
			for i := range all {
				all[i] = random.IntN(20)
				top.Offer(all[i])
			}
			slices.Sort(all)
			got, hasMore := top.Sort()
			if want := all[:min(size, limit)]; !slices.Equal(got, want) || hasMore != (size > limit) {
				t.Fatalf("the first %d of %v: got %v and %t", limit, all, got, hasMore)
			}
		}
	}
}
