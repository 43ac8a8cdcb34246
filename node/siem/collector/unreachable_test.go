package collector

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/logs"
)

func TestAnInputStaysFailedUntilItHasReachedItsSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dialled := make(chan error)
		c := collector(&memory{}, func(ctx context.Context, in logs.Intake) error {
			if err := <-dialled; err != nil {
				return err
			}
			in.Open(logs.Wait)
			<-ctx.Done()
			return nil
		})
		go func() { _ = c.Run(t.Context()) }()
		dialled <- errors.New("no answer")
		<-time.After(2 * maxRetryDelay) // simulated; it is dialling again by then
		if s := c.Status()[0]; s.State != StateFailed || s.Err == nil {
			t.Errorf("while it dials again: %+v", s)
		}
		dialled <- nil
		synctest.Wait()
		if s := c.Status()[0]; s.State != StateRunning || s.Err != nil {
			t.Errorf("once it is connected: %+v", s)
		}
	})
}
