package victorialogs

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestTimeTextEqualsRFC3339Nano(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	times := []int64{0, 1, -1, 1e9, 1e9 + 1e8, math.MaxInt64, math.MinInt64}
	for range 2000 {
		at := int64(random.Uint64())
		times = append(times, at, at/1e3*1e3, at/1e8*1e8, at/1e9*1e9)
	}
	var text timeFormatter
	for _, at := range times {
		if got, want := string(text.append(nil, at)), time.Unix(0, at).UTC().Format(time.RFC3339Nano); got != want {
			t.Fatalf("%d reads %s, want %s", at, got, want)
		}
	}
}
