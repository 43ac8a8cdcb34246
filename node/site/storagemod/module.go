// Package storagemod opens the storage that accompanies the ledger, which is the site's replicated state. That storage
// has three parts. The history is the archive of the ledger's older records. The intake is the queue that submits new
// records to the ledger. The observation store holds observed data, such as discovered assets, and is written without a
// quorum.
package storagemod

import (
	"time"

	"fengsui/federation/archive"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/site/mesh"
	"fengsui/node/site/migrate"
	"fengsui/node/storage/ingest"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh *mesh.Mesh

	Archive  *archive.Archive
	spool    *ingest.Spool  // the intake's disk queue, for records that wait for a quorum
	OldSpool *migrate.Spool // a spool left by an earlier release
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh) *Module { return &Module{mesh: mesh} }

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "storage", Open: m.open} }

func (m *Module) open(h *module.Host) error {
	m.Host = h
	for _, open := range []func() error{m.openHistory, m.openObservations, m.openIntake, m.openOldSpool} {
		if err := open(); err != nil {
			return err
		}
	}
	// Services start in ascending Order and stop in reverse. Why gives the reason for the Order: a service that
	// proposes commands to the ledger must stop before the ledger does. Budget is the time that a service gets to stop.
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:   "history",
			Order:  50,
			Budget: 3 * time.Second,
			Run:    m.History.Run,
			Why:    "it proposes, and asks other nodes",
		},
		lifecycle.Service{
			Name:   "intake",
			Core:   true,
			Order:  90,
			Budget: 4 * time.Second,
			Run:    m.Intake.Run,
			Drain:  m.Intake.Drain,
			Close:  m.spool.Close,
			Why:    "what was detected reaches the ledger or the disk before the ledger stops",
		},
		lifecycle.Service{
			Name:   "migrated spool",
			Order:  100,
			Budget: 3 * time.Second,
			Run:    m.OldSpool.Run,
			Why:    "it proposes",
		},
	)
	m.registerMetrics()
	m.Health.Add("ledger", m.checkLedger)
	m.Health.AddProblems("history", m.checkHistory)
	m.Health.AddProblems("intake", m.checkIntake)
	return nil
}
