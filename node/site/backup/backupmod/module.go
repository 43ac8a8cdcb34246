// Package backupmod makes backups, on request and on a schedule, and stores those of child sites.
package backupmod

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/site/backup"
	"fengsui/node/site/mesh"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/tree"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh    *mesh.Mesh
	storage *storagemod.Module
	tree    *tree.Tree

	Hooks Hooks

	svc   *backup.Manager
	store *backup.Store
}

// Hooks holds the dependencies that later modules provide.
type Hooks struct {
	// handbackmod sets this. It runs on the leader, with streams for requests to the parent (backup.Ask).
	Uplink tree.Uplink
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh, storage *storagemod.Module, tree *tree.Tree) *Module {
	return &Module{mesh: mesh, storage: storage, tree: tree}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "backups", Hooks: &m.Hooks, Routes: m.routes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	if err := m.openBackups(); err != nil {
		return err
	}
	m.registerMetrics()
	m.Health.Add("backup", m.svc.Check)
	if m.Standalone {
		m.Lifecycle.Add(lifecycle.Service{
			Name:    "backup",
			Order:   460,
			Budget:  10 * time.Second,
			Run:     m.svc.Run,
			Restart: true,
			Why:     "it reads the ledger and uses the uplink",
		})
	}
	return nil
}

func (m *Module) routes(r *api.Router) { backupRoutes(r, m) }

func commands() []command.Command { return command.WithOrder(60, nodeBackupCommand()) }
