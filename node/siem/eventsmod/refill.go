package eventsmod

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/beijing"
	"fengsui/node/siem/alertindex"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/refill"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// maxAlertHours is the maximum number of hours listed in an alert about lost events. `store verify` lists all of them.
const maxAlertHours = 48

// AlertIndex copies the alerts in the ledger (the site's Raft state) into every copy of the event store, where they can
// be searched. A copy is a complete replica of the store. If the store runs on separate storage nodes, the nodes in
// store.nodes hold the first copy, and those in store.mirror_nodes hold the second.
type AlertIndex struct {
	copiers      []*alertindex.Mirror     // each one copies the alerts into one copy of the store
	storageNodes *victorialogs.Replicated // nil without storage nodes
}

// Run copies alerts until ctx ends.
func (a *AlertIndex) Run(ctx context.Context) error {
	task.Each(ctx, a.copiers, func(ctx context.Context, m *alertindex.Mirror) { _ = m.Run(ctx) }) // it never fails
	return nil
}

// IsUpToDate reports whether every copy of the store has all alerts. If not, a search reads the ledger. A copy on
// storage nodes does not qualify while Lacking returns a reason why it may be incomplete. The Router that knows this
// chooses the copy for the searches of one class of events.
func (a *AlertIndex) IsUpToDate(ctx context.Context) bool {
	for copyIndex, copier := range a.copiers {
		if a.storageNodes != nil && a.storageNodes.Router(event.ClassAlert).Lacking(copyIndex) != nil {
			return false
		}
		if !copier.IsUpToDate(ctx) {
			return false
		}
	}
	return true
}

// openStore opens the store that the configuration names, and returns its copies.
func (m *Module) openStore(cfg victorialogs.Config) (copies []*victorialogs.Store, err error) {
	if len(m.Config.Store.Nodes) == 0 {
		m.Store, err = victorialogs.New(cfg)
		if err != nil {
			return nil, err
		}
		return []*victorialogs.Store{m.Store}, m.forgetStorageNodeCounts()
	}
	cfg.KeyFile = m.Config.Store.KeyFile
	cfg.Nodes = func() []string { return m.Live.Load().Store.Nodes }
	var mirrorNodes func() []string
	if len(m.Config.Store.MirrorNodes) > 0 {
		mirrorNodes = func() []string { return m.Live.Load().Store.MirrorNodes }
	}
	m.nodes, err = victorialogs.NewReplicated(cfg, mirrorNodes)
	if err != nil {
		return nil, err
	}
	m.Store = m.nodes.Store
	m.Health.Add("storage", m.checkStorageNodes)
	return m.nodes.Copies, nil
}

// forgetStorageNodeCounts deletes the counts of the events that were sent to storage nodes. It is called when the node
// is configured without storage nodes, and so stores its events locally. If storage nodes were configured again later,
// the old counts would make those local events appear to be missing from the storage nodes.
func (m *Module) forgetStorageNodeCounts() error {
	for _, class := range storeClasses() {
		dir := victorialogs.ClusterDir(filepath.Join(m.Config.Data, format.StoreDir), class)
		if err := os.RemoveAll(filepath.Join(dir, "counts")); err != nil {
			return err
		}
	}
	return nil
}

// pumpToStorageNodes configures the pump, which moves events from the journal into the store, for one or two copies on
// storage nodes.
func (m *Module) pumpToStorageNodes(cfg *eventstore.Config) {
	// The storage nodes may have received events in another way, for example while they held the second copy. Shared
	// makes the pump ask them whether they already have an event of its backlog before it sends that event.
	cfg.Shared = true
	// The pump calls BeforeSkip before it lets one copy skip events that the other copy has. Mark the skipping copy as
	// possibly incomplete. A Pool is the set of storage nodes that hold one copy of one class of events.
	cfg.BeforeSkip = func(copyIndex int, c event.Class) error { return m.nodes.Pool(copyIndex, c).MarkSuspect() }
	// cfg.Mirror is the second copy. Asking whether it has an event normally needs all its storage nodes to be up. The
	// Ordered wrapper can answer for new events without a query, so that the loss of one node does not block them.
	if len(m.nodes.Copies) > 1 {
		cfg.Mirror = &victorialogs.Ordered{Store: m.nodes.Copies[1]}
	}
}

// openRefill opens the service that counts this node's events on the storage nodes, and sends missing ones again. node
// is this node's name, in the form site/node.
func (m *Module) openRefill(node string) (err error) {
	m.refill, err = refill.New(refill.Config{
		Node:    node,
		Dir:     filepath.Join(m.Config.Data, format.StoreDir),
		Store:   m.nodes,
		Pump:    m.Pump,
		Journal: m.Journal,
		Clock:   m.Clock,
		Members: func() []string {
			members := []string{node}
			for _, other := range m.OtherNodes() {
				members = append(members, m.Site.String()+"/"+other)
			}
			return members
		},
		RefillAlerts: func(ctx context.Context, copyIndex int) error {
			ctx, cancel := context.WithTimeout(ctx, time.Hour)
			defer cancel()
			return m.Index.copiers[copyIndex].Recheck(ctx)
		},
		OnLoss: func(c event.Class, gaps []counts.Gap) { m.raiseLostHours(node, c, gaps) },
		Logger: m.Log.With("part", "storage nodes"),
	})
	return err
}

// raiseLostHours raises an alert about events that the storage nodes have lost. Each gap is an hour for which fewer
// events were found than had been acknowledged. The alert lists each hour with the number of lost events.
func (m *Module) raiseLostHours(node string, class event.Class, gaps []counts.Gap) {
	var hours []string
	for _, g := range gaps[:min(len(gaps), maxAlertHours)] {
		hours = append(hours, fmt.Sprintf("%s %d", beijing.Stamp(startOfHour(g)), g.Acknowledged-g.Found))
	}
	// raiseLoss needs only the class and the node's name, so no counts are filled in.
	lost := &classCounts{class: class, name: storeClasses()[class], record: counts.Record{Node: node}}
	m.raiseLoss(lost, "store-lost-events", sumMissing(gaps), hours...)
}

// startOfHour returns the start of a gap. Events on storage nodes are counted by the hour, so the field Day holds an
// hour despite its name.
func startOfHour(g counts.Gap) time.Time {
	start, _ := time.Parse(victorialogs.HourLayout, g.Day) // cannot fail, because the node formatted it
	return start
}

func sumMissing(gaps []counts.Gap) (missing uint64) {
	for _, g := range gaps {
		missing += g.Acknowledged - g.Found
	}
	return missing
}

// hourRange returns the start of the first hour and the end of the last, in Beijing time.
func hourRange(gaps ...counts.Gap) (from, to string) {
	const layout = "2006-01-02 15:04"
	start := startOfHour(gaps[0])
	end := startOfHour(gaps[len(gaps)-1]).Add(time.Hour)
	return beijing.Format(start, layout), beijing.Format(end, layout)
}

// lostEvents returns how many acknowledged events of a class the store has lost. With storage nodes, problem describes
// the losses that no operator has accepted yet. It is empty otherwise.
func (m *Module) lostEvents(class event.Class) (lost uint64, problem string) {
	for _, c := range m.eventCounts {
		if c.class == class {
			c.mu.Lock()
			defer c.mu.Unlock()
			return c.record.Lost(), ""
		}
	}
	if m.refill == nil {
		return 0, ""
	}
	state := m.refill.States()[class]
	// The error is ignored: if the list of accepted losses cannot be read, Gaps reports all losses.
	gaps, _ := state.Record.Gaps(state.Dir, m.Clock.Now())
	if len(gaps) > 0 {
		from, to := hourRange(gaps...)
		problem = fmt.Sprintf("the storage nodes have lost %d %s between %s and %s: run fengsui store verify",
			sumMissing(gaps), state.Class, from, to)
	}
	return state.Record.Lost(), problem
}

// copyProblems lists the copies that would give incomplete results although their storage nodes are up.
func (m *Module) copyProblems() (problems []string) {
	// Each copy is named by the configuration key that lists its storage nodes.
	for copyIndex, key := range []string{"store.nodes", "store.mirror_nodes"}[:len(m.nodes.Copies)] {
		var classes []string
		var cause error
		for class := event.ClassTraffic; class <= event.ClassAlert; class++ {
			err := m.nodes.Router(class).Lacking(copyIndex)
			if err != nil && m.nodes.Pool(copyIndex, class).Unreachable() == nil {
				classes = append(classes, storeClasses()[class])
				cause = err
			}
		}
		if cause != nil {
			problems = append(problems,
				fmt.Sprintf("the copy on %s is not complete (%s): %v", key, strings.Join(classes, ", "), cause))
		}
	}
	return problems
}
