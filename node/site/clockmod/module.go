// Package clockmod reports jumps of the system clock, and lets an operator or another node of the site confirm them.
// Package clockguard detects them.
package clockmod

import (
	"context"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/site/membership"
	"fengsui/node/site/mesh"
)

const (
	peerInterval = 5 * time.Second
	peerTimeout  = 3 * time.Second
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh *mesh.Mesh
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh) *Module { return &Module{mesh: mesh} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "clock", Routes: m.addRoutes, Commands: listCommands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.Health.Add("clock jump", m.checkHealth)
	m.Gauge("fengsui_clock_unconfirmed", "1 while deletion by age is paused because the clock is not trusted.",
		func() uint64 {
			if m.Clock.Trusted() {
				return 0
			}
			return 1
		})
	// Order is the service's position in the start-up sequence, and Why is the reason for that position. Budget is the
	// time that the service may take to stop.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "clock",
		Order:  65,
		Budget: 4 * time.Second,
		Run:    m.run,
		Why:    "it asks other nodes, and saves the last known time",
	})
	return nil
}

func (m *Module) checkHealth(context.Context) (telemetry.State, string) {
	status := m.Clock.Status()
	if status.Trusted {
		return telemetry.OK, ""
	}
	return telemetry.Degraded, status.Problem()
}

func (m *Module) run(ctx context.Context) error {
	return task.Alongside(ctx, m.Clock.Run, m.compareWithPeers)
}

// compareWithPeers runs until ctx ends. While this node's clock is not trusted, it compares the clock with those of the
// other nodes. If a trusted clock shows the same time, the jump counts as confirmed.
//
// An operator therefore has to confirm a jump on only one node. A node that was switched off for a long time, which
// looks like a jump, also regains trust this way.
func (m *Module) compareWithPeers(ctx context.Context) {
	for task.Tick(ctx, peerInterval) {
		if m.Clock.Trusted() {
			continue
		}
		for _, node := range m.mesh.LivePeers() {
			vitals, err := m.askVitals(ctx, node)
			if err == nil && vitals.ClockTrusted {
				m.Clock.CompareWithPeer("node "+node, vitals.Clock)
			}
		}
	}
}

// askVitals fetches another node's status, which includes its time and whether its clock is trusted.
func (m *Module) askVitals(ctx context.Context, node string) (api.Vitals, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	conn, err := m.mesh.OpenNode(ctx, node, link.KindMember)
	if err != nil {
		return api.Vitals{}, err
	}
	return membership.AskVitals(ctx, conn)
}
