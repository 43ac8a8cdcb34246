package task

import (
	"context"
	"time"
)

// UntilTick returns the time until a recurring job should run again: about interval, rounded so that all such jobs wake
// the process together. Waking costs an idle node more than most of its jobs do. Intervals of a second or more end on a
// whole second, and shorter ones on a multiple of themselves.
func UntilTick(interval time.Duration) time.Duration {
	now := time.Now()
	return now.Add(interval).Round(min(interval, time.Second)).Sub(now)
}

// Tick is [Sleep] for a loop that runs as long as the node does. It waits for [UntilTick].
func Tick(ctx context.Context, interval time.Duration) bool { return Sleep(ctx, UntilTick(interval)) }
