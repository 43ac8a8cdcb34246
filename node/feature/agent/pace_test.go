package agent

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limited, free := newLimiter(burstBytes), newLimiter(0)
		began := time.Now()
		// the first batch goes at once, and the burst is free
		for i, want := range []time.Duration{0, 9 * time.Second, 19 * time.Second} {
			err := errors.Join(pace(t.Context(), free, 1<<20), pace(t.Context(), limited, 10*burstBytes))
			if at := time.Since(began); err != nil || (at-want).Abs() > time.Millisecond {
				t.Errorf("batch %d went after %v, want %v: %v", i, at, want, err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := pace(ctx, limited, 1); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a wait that is cut short: %v", err)
		}
	})
}
