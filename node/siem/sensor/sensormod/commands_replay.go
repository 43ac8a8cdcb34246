package sensormod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

const (
	replayPollInterval = 250 * time.Millisecond
	stalledPolls       = 8 // polls without a commit before the node's health is checked
)

// replayWatcher is the part of api.Client that awaitReplay needs.
type replayWatcher interface {
	Replay(ctx context.Context, id string, wait bool) (api.Replay, error)
	Health(ctx context.Context) (api.Health, error)
}

// awaitReplay waits for a replay to end. It shows the counts and, while alerts are not being committed, the node's
// failing health checks.
func awaitReplay(ctx context.Context, e command.Env, watcher replayWatcher, id string) (ended api.Replay, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		// With wait set to true, the call blocks until the replay ends.
		ended, err = watcher.Replay(ctx, id, true)
	}()
	progress := e.Progress()
	tick := time.NewTicker(replayPollInterval)
	defer progress.Done()
	defer tick.Stop()
	reported := map[string]bool{}
	var committed uint64
	for stalled := 0; ; {
		select {
		case <-done:
			return ended, err
		case <-tick.C:
		}
		r, pollErr := watcher.Replay(ctx, id, false)
		if pollErr != nil { // the blocking call above reports the error
			continue
		}
		progress.Show("replaying: %d packets, %d alerts, %d committed", r.Packets, r.Alerts, r.Committed)
		if r.Committed > committed || r.Committed >= r.Alerts {
			stalled = 0
			committed = r.Committed
			continue
		}
		stalled++
		if stalled%stalledPolls != 0 {
			continue
		}
		health, _ := watcher.Health(ctx) // on error, no reason is shown
		for _, check := range health.Checks {
			if check.Status == "failing" && !reported[check.Name] {
				reported[check.Name] = true
				progress.Done()
				e.Notef("%d alerts wait to be committed; the health check %s fails: %s\n", r.Alerts-r.Committed,
					terminal.Clean(check.Name), terminal.Clean(e.Message(check.Detail)))
			}
		}
	}
}
