package handback

import (
	"context"
	"errors"
	"net"
	"time"

	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/node/infra/background"
)

// NewDirectJob returns the job that fetches the observations and policies which the site has sent on its direct route
// and then lost. The parent has seen none of them, and so cannot notice a roll-back. The job therefore asks once after
// every start. callTop passes a stream to the top site to its function. Call NewDirectJob before the uplink opens.
func (s *Service) NewDirectJob(tree *topology.Lineage, callTop func(context.Context, func(net.Conn) error) error) background.Job {
	s.parentAnswered = make(chan struct{}, 1)
	isDone := false
	fetchFromTop := func(ctx context.Context) error {
		doc := tree.Document()
		// The parent comes first, because it usually has more, and any answer marks a new store as filled.
		if isDone || !s.hasParentAnswered.Load() || !doc.Place(s.Site).Direct {
			return nil
		}
		err := callTop(ctx, func(conn net.Conn) error { return s.fetchObservationsFrom(ctx, doc.Top, conn) })
		err = errors.Join(err, s.Policies.SyncCopies(ctx))
		isDone = err == nil
		return err
	}
	return background.Job{
		Name:    "ask the top site for lost data",
		Pass:    background.Every(0, fetchFromTop),
		Watch:   []background.Watch{tree.Changed, background.OnSignal(s.parentAnswered)},
		Retry:   task.Backoff{First: time.Second, Max: 2 * time.Minute},
		NoAlarm: true, // The direct route has its own health check.
	}
}
