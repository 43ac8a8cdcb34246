// Package backupmod makes backups, on request and on a schedule, and stores those of child sites.
package backupmod

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/eventbackup"
	"fengsui/node/site/mesh"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/tree"
	"fengsui/node/storage/docstore"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh    *mesh.Mesh
	storage *storagemod.Module
	tree    *tree.Tree

	Hooks Hooks

	schedules *docstore.Collection[*storedSchedule]

	svc    *backup.Manager
	store  *backup.Store
	events *eventbackup.Service
	mirror *eventbackup.Mirror
}

// Hooks holds the dependencies that are provided by modules created after this one.
type Hooks struct {
	// Uplink runs on the site's leader and sends requests to the parent site, each over its own stream (see
	// backup.Ask). Package handbackmod sets it, to get back from the parent the data that this site has lost.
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
	m.openMirror()
	m.registerMetrics()
	m.Health.AddProblems("backup", m.checkBackups)
	// The backup service runs only on a Standalone node, which is a node that has its process to itself.
	if m.Standalone {
		m.Lifecycle.Add(lifecycle.Service{
			Name:   "backup",
			Order:  460,
			Budget: 10 * time.Second,
			Run:    m.run,
			Why:    "it reads the ledger and uses the uplink",
		})
	}
	return nil
}

func (m *Module) routes(r *api.Router) { backupRoutes(r, m) }

// commands returns the module's commands. The number sets their position in the help output.
func commands() []command.Command { return command.WithOrder(60, nodeBackupCommand()) }
