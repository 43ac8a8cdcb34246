// Package eventsmod is the module that moves events and logs through the journal into the event store. It also copies
// the alerts there from the ledger, the site's replicated state. The journal is the node's write-ahead log of events.
package eventsmod

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/query"
	"fengsui/federation/task"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/gaps"
	"fengsui/node/storage/eventstore/refill"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/logcopy"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/restores"
	"fengsui/node/storage/victorialogs"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh    *mesh.Mesh
	copies  *logcopy.Service // replicates logs to a second node; nil without a store
	masking *maskingmod.Module
	records *recordsmod.Module

	Journal *wal.Journal
	Store   *victorialogs.Store // nil if this node stores no events
	// Pump moves events from the journal into the store.
	Pump *eventstore.Pump
	// Index copies alerts from the ledger into the store.
	Index *AlertIndex

	nodes  *victorialogs.Replicated // the store's remote storage nodes; nil if there are none
	refill *refill.Service          // resends events that storage nodes have lost; nil without them

	eventCounts     []*classCounts
	recountRequests chan struct{}

	dropped      *gaps.Log
	dropTally    dropTally
	listRestores func() ([]*restores.Record, error) // nil until the module is open
	sharedGaps   *lwwstore.Collection[[]query.Gap]  // by node; nil unless the nodes share their store
}

// New returns the module, not yet open.
func New(site *mesh.Mesh, masking *maskingmod.Module, records *recordsmod.Module) *Module {
	return &Module{mesh: site, masking: masking, records: records}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "events", Routes: m.clusterRoutes, Commands: commands, Open: m.open}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.listRestores = restores.Open(m.Documents()).List
	if err := m.openGaps(); err != nil {
		return err
	}
	err := m.openEvents()
	// Register the journal even if openEvents has failed to open the store, so that the journal gets closed.
	if m.Journal != nil {
		m.Lifecycle.Add(lifecycle.Service{
			Name: "events", Order: 120, Budget: 3 * time.Second, Run: m.runJournal, Close: m.closeJournal,
			Why: "what was observed is on disk before the node ends",
		})
	}
	if err != nil {
		return err
	}
	m.registerEventMetrics()
	// Load the event counts by which lost events are detected.
	m.openCounts()
	m.Health.AddProblems("events", m.checkEvents)
	if m.Config.Store.URL != "" {
		m.Health.AddProblems(sitehealth.Retention, m.checkRetention)
	}
	m.Health.AddProblems(sitehealth.Dropped, m.dropTally.check)
	// These services stop from last to first. The pump stops first, so that the store gets no new events while it
	// writes those it has accepted. Stopping the index loses nothing, because the ledger keeps all alerts. Content that
	// has not been signed yet is signed later.
	if m.Store != nil {
		m.Lifecycle.Add(
			lifecycle.Service{
				Name:   "store",
				Order:  130,
				Budget: 25 * time.Second,
				Run:    m.Store.Run,
				Why:    "it writes what it has taken",
			},
			lifecycle.Service{
				Name:   "alerts for the store",
				Order:  140,
				Budget: 3 * time.Second,
				Run:    m.Index.Run,
				Why:    "the ledger has them all",
			},
			lifecycle.Service{
				// watchStore signs and counts the store's content.
				Name: "manifests of the store", Order: 160, Budget: 3 * time.Second, Run: m.watchStore,
				Why: "what is not signed today is signed tomorrow",
			},
			lifecycle.Service{
				Name:   "way to the store",
				Order:  170,
				Budget: 3 * time.Second,
				Run:    m.Pump.Run,
				Close:  m.Pump.Close,
				Why:    "nothing new for a store that is about to end",
			},
		)
		return m.openCopies()
	}
	return nil
}

func (m *Module) runJournal(ctx context.Context) error {
	ctx, tasks := task.WithContext(ctx)
	defer tasks.Close()
	tasks.Go(func() { m.dropped.Run(ctx, m.Log) })
	return m.Journal.Run(ctx)
}

func (m *Module) closeJournal() error {
	if err := m.dropped.Close(); err != nil {
		m.Log.Error("searches will not name the events that were dropped last", "error", err)
	}
	return m.Journal.Close()
}

func commands() []command.Command {
	return slices.Concat(
		// 390 is the position of these commands in help.
		command.WithOrder(390, storeTailCommand(), storeVerifyCommand(), storeBackupCommand(), storeRestoreCommand(),
			storeMoveCommand()),
		// The cluster consists of the store's remote storage nodes.
		clusterCommands(),
		// The node runs this hidden command to start an engine, a child process that stores and searches events.
		[]command.Command{{Name: EngineSubcommand, Hidden: true, Run: runEngine}},
	)
}
