package workload

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestCheatsAreFound: a chain gets figures only when every record came once, and none through the cut.
func TestCheatsAreFound(t *testing.T) {
	for want, copies := range map[string]int{
		"":                       1,
		"arrived twice":          2,
		"deadline exceeded":      0,
		"while the link was cut": -1,
	} {
		synctest.Test(t, func(t *testing.T) {
			var s Stopwatch
			var held [][]byte
			cut := false
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			got, err := s.Run(ctx, RunConfig{Hops: 1, Cut: true, Time: 100 * time.Millisecond}, Chain{
				Cut: func() { cut = copies >= 0 },
				Send: func(r []byte, _ bool) error {
					if cut {
						held = append(held, r)
					} else {
						s.Arrive(r)
					}
					return nil
				},
				Restore: func() {
					cut = false
					time.AfterFunc(time.Second, func() {
						for range copies {
							s.Arrive(held[0])
						}
						for _, r := range held[1:] {
							s.Arrive(r)
						}
					})
				},
			})
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
			if err == nil && (int(got["first"]) != 1 || int(got["catch-up"]/100) != 19) {
				t.Errorf("2000 records after a simulated second: %v", got)
			}
		})
	}
}
