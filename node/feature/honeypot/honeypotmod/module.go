// Package honeypotmod is the module that runs a node's honeypots in a sandboxed child process.
package honeypotmod

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/honeypot"
	"fengsui/node/feature/honeypot/child"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/site/mesh"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dispatch/dispatchmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh     *mesh.Mesh
	dispatch *dispatchmod.Module
	cases    *casesmod.Module

	svc *honeypot.Service
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh, dispatch *dispatchmod.Module, cases *casesmod.Module) *Module {
	return &Module{mesh: mesh, dispatch: dispatch, cases: cases}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	// Enter is called at the start of every process, and takes over the process if it is the sandboxed child.
	return module.Spec{Name: "honeypots", Routes: m.routes, Commands: commands, Enter: child.Enter, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	// Docs stores the honeypots' settings. Observations stores their states and connections, and needs no quorum.
	m.svc = honeypot.New(honeypot.Config{
		Site:         m.Site,
		Name:         m.SiteName(),
		Node:         m.Config.Node,
		Docs:         m.Documents(),
		Observations: m.Observations,
		Memory:       childMemoryBytes,
		Jobs:         m.Jobs,
		LookupAsset:  m.dispatch.LookupAddress,
		Raise:        m.Alerts.Raise,
		Notify:       m.dispatch.Service.Notifier.Send,
		Logger:       m.Log.With("part", "decoys"),
		Nodes: func() map[string]bool {
			alive := map[string]bool{}
			for _, s := range m.Cluster.Servers() {
				alive[s.Node] = m.mesh.Alive(s.Node)
			}
			alive[m.Config.Node] = true
			return alive
		},
	})
	// These metrics count the connections to honeypots, and those that were dropped or lost their transcript.
	m.Counter("fengsui_decoy_touches_total", "Connections to decoys.", m.svc.ConnectionCount.Load)
	m.Counter("fengsui_decoy_shed_total", "Touches that were not played, or whose transcript was not kept.",
		m.svc.DroppedCount.Load)
	m.Limits.WatchFixed(m.svc.ListLimits)
	// After a restore, Move reassigns the honeypots of the lost node to the restored node.
	m.TakeOver = append(m.TakeOver, m.svc.Move)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "decoys",
		Order:  410,
		Budget: 3 * time.Second,
		Run:    m.svc.Run,
		Why:    "the alerts of the last connections still go out",
	})
	return nil
}

// routes registers the API routes. cases.Port gives them access to the case engine on behalf of the calling user.
func (m *Module) routes(r *api.Router) { honeypotRoutes(r, m.svc, m.cases.Port()) }

func commands() []command.Command {
	// 440 is the position of these commands in the help text.
	return command.WithOrder(440, honeypotSetCommand(), honeypotListCommand(), honeypotRemoveCommand(),
		honeypotConnectionsCommand(), honeypotShowCommand(), honeypotReportCommand())
}

// childMemoryBytes is the memory limit of the sandboxed child process.
const childMemoryBytes = 512 << 20
