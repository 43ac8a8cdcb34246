// Package damagemod watches the data directory for lost and damaged files. It defines the kinds of file that the
// directory holds. It reports each loss with its remedy in the status and health checks. It tracks the loss until the
// content is restored, which the API calls "refilled", or until the operator acknowledges the loss.
//
// The files and their losses are recorded by the host's Inventory. start.go has the code that runs before any module
// opens.
package damagemod

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/module"
	"fengsui/node/site/mesh"
	"fengsui/node/site/storagemod"
	"fengsui/node/storage/datadir"
)

const (
	scanInterval     = 2 * time.Second
	scansPerBulkScan = 30 // numerous or busy files (bulk files) are checked only once in this many scans
	reportedFilesMax = 10 // files of one kind in a health report
)

// Module implements module.Module.
type Module struct {
	*module.Host
	mesh    *mesh.Mesh
	storage *storagemod.Module

	// The remaining fields need no lock, because only the run goroutine uses them once it has started.
	reportedUnreadable uint64 // unreadable state files of the ledger that were already reported
	// lastPeerChange is the time, in nanoseconds, of the newest change that other nodes had sent to the observation
	// store when it was last checked. That store replicates data such as discovered assets and vulnerabilities.
	lastPeerChange     uint64
	segmentRequestedAt map[string]time.Time // when each archive segment was last requested
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh, storage *storagemod.Module) *Module {
	return &Module{mesh: mesh, storage: storage, segmentRequestedAt: map[string]time.Time{}}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{Name: "inventory", Routes: m.routes, Commands: commands, Open: m.open, Ready: m.ready}
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.Health.Add("damage", m.checkHealth)
	m.Gauge("fengsui_damaged_files", "Damaged files of the data directory that are neither refilled nor acknowledged.",
		func() (n uint64) {
			for _, l := range m.Inventory.Losses() {
				if l.Restored.IsZero() {
					// A loss stands for one listed file, and for UnlistedCount further files of the same kind.
					n += uint64(1 + l.UnlistedCount)
				}
			}
			return n
		})
	// Services start in ascending Order. Why gives the reason for this Order: the scans query the ledger (the site's
	// replicated database) and the archive, so those must be running. Budget limits the wait for the service to stop.
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "inventory",
		Order:  55,
		Budget: 2 * time.Second,
		Run:    m.run,
		Why:    "it asks the ledger and the archive",
	})
	return nil
}

func (m *Module) ready() error {
	// Record the files that the data directory has now. Later scans are compared with this baseline.
	m.Inventory.Begin()
	m.reportUnreadableState()
	return nil
}

func (m *Module) run(ctx context.Context) error {
	for i := 0; task.Tick(ctx, scanInterval); i++ {
		// Keep a copy of the other nodes' keys outside the ledger, so that those nodes can be admitted if its state is
		// lost.
		m.mesh.SaveNodeKeys(ctx)
		// Bulk files are first included in the second scan, and then at regular intervals.
		includeBulkFiles := i%scansPerBulkScan == 1
		m.Inventory.Scan(ctx, includeBulkFiles)
		m.reportUnreadableState()
		m.markRestoredLosses(ctx)
	}
	return nil
}

// reportUnreadableState reports a loss if the ledger has found its state file unreadable and has moved it aside.
func (m *Module) reportUnreadableState() {
	if n := m.mesh.State.Stats().Unreadable; n > m.reportedUnreadable {
		m.reportedUnreadable = n
		m.Inventory.Report(datadir.Loss{
			File:    stateFile,
			Kind:    kindLedger,
			Problem: datadir.Unreadable,
			MovedTo: stateFile + ".aside",
		})
	}
}

// Losses lists the reported losses, the oldest first.
func (m *Module) Losses() []api.FileLoss { return describe(m.Inventory.Losses()) }

// checkHealth reports a degraded state while any data is lost. It also names files that have been restored, because the
// disk may be failing.
func (m *Module) checkHealth(context.Context) (telemetry.State, string) {
	type group struct {
		files []string
		count int
		text  string
	}
	var groups []*group
	state := telemetry.OK
	// Losses with the same description are grouped. Refilled is the time at which a file was restored, and is zero
	// while the file is still lost. Sorting by it therefore puts the unrestored losses first.
	list := m.Losses()
	slices.SortStableFunc(list, func(a, b api.FileLoss) int { return a.Refilled.Compare(b.Refilled) })
	for _, l := range list {
		text := "refilled, check the disk"
		if l.Refilled.IsZero() {
			state = telemetry.Degraded
			text = "lost: " + l.Lost.EN + "; " + l.Remedy.EN
		}
		i := slices.IndexFunc(groups, func(g *group) bool { return g.text == text })
		if i < 0 {
			i = len(groups)
			groups = append(groups, &group{text: text})
		}
		// More is the number of further files of the same kind that are not listed.
		groups[i].count += 1 + l.More
		if len(groups[i].files) < reportedFilesMax {
			groups[i].files = append(groups[i].files, l.File+" ("+l.Problem+")")
		}
	}
	var lines []string
	for _, g := range groups {
		names := strings.Join(g.files, ", ")
		if more := g.count - len(g.files); more > 0 {
			names += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, names+": "+g.text)
	}
	if state != telemetry.OK {
		lines = append(lines, "To accept a loss: fengsui node acknowledge")
	}
	return state, strings.Join(lines, ". ")
}
