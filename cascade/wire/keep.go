package wire

import (
	"context"
	"time"

	"fengsui/federation/task"
)

// These constants bound the backoff between two sessions. The underlying link has its own backoff.
const (
	pauseMin = 50 * time.Millisecond
	pauseMax = 2 * time.Second
)

// Keep runs one session after another until ctx ends. It backs off between sessions, with jitter, so that a parent that
// accepts sessions but cannot serve them is not overloaded. The backoff resets after a session that worked or lasted,
// so that a recovered parent is used promptly. ended is called with each session's error, unless ctx has ended. A panic
// in a session is reported as an error.
func Keep(ctx context.Context, session func(context.Context) (worked bool, err error), ended func(error)) {
	retry := task.Backoff{First: pauseMin, Max: pauseMax, Jitter: true}
	for ctx.Err() == nil {
		start := time.Now()
		var worked bool
		err := task.Catch(func() (err error) {
			worked, err = session(ctx)
			return err
		})
		if worked || time.Since(start) > pauseMax {
			retry.Reset()
		}
		if ctx.Err() != nil {
			return
		}
		ended(err)
		retry.Wait(ctx)
	}
}
