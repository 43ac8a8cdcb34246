package prefilter

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestCacheChangesNoTable(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 4))
	texts := make([][]byte, 400)
	for i := range texts {
		texts[i] = randomBytes(rng, 2+rng.IntN(10))
	}
	var cache Cache
	passes := 0
	for range 100 {
		var b Builder
		absent, moved := rng.IntN(4), 4+rng.IntN(4)
		for i, text := range texts {
			to := []int{20, 90, 500, 0}[i%4]
			if i == moved && to > 0 {
				to--
			}
			if i != absent {
				b.AddWithin(text, uint32(i), 0, to)
			}
		}
		got, want := b.BuildShared(&cache), b.Build()
		for i, z := range want.zones {
			if !reflect.DeepEqual(got.zones[i].passes, z.passes) {
				t.Fatalf("zone %d differs without pattern %d and with %d moved", i, absent, moved)
			}
			passes += len(z.passes)
		}
	}
	if len(cache.passes) > passes/10 {
		t.Errorf("%d of %d passes were built", len(cache.passes), passes)
	}
}
