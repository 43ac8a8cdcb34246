package collectormod

import (
	"context"

	"fengsui/capture/logs"
	"fengsui/federation/task"
	"fengsui/node/siem/collector/failover"
)

// openFailover creates the service that runs an input on only one of the nodes that have it. The document store records
// which node that is, and the observation store holds the input's read positions.
func (m *Module) openFailover() {
	m.failover = failover.New(failover.Config{
		Site:      m.Site,
		Node:      m.Config.Node,
		Docs:      m.Documents(),
		Positions: m.Observations,
		Alive:     m.mesh.Alive,
		Grace:     failover.Grace,
		Logger:    m.Log.With("part", "logs"),
		WaitCurrent: func(ctx context.Context) error {
			// with one or two voters, every quorum includes this node, so it cannot have missed a commit
			if n := len(m.mesh.Voters()); n == 1 || n == 2 {
				return nil
			}
			return m.Cluster.Catchup(ctx)
		},
		Inputs: func() (list []logs.Input) {
			for _, in := range m.svc.Inputs() {
				list = append(list, in.Run)
			}
			return list
		},
	})
}

// run runs the collector, with the failover service in the background.
func (m *Module) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	background := task.Group{Stop: cancel}
	defer background.Wait()
	defer cancel()
	background.Go(func() { m.failover.Run(ctx) })
	return m.svc.Run(ctx)
}
