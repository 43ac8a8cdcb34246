package eventsmod

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/eventstore/maintenance"
)

// repairStore quarantines and reports the damaged parts of one storage before its engine starts. A storage is the
// directory that holds one class of events. If the whole storage is lost, it is refilled from the separate copies of
// logs (package logcopy). lastEngineOutput is the engine's output from its last crash, which may name a damaged part.
func (m *Module) repairStore(ctx context.Context, dir, lastEngineOutput string) {
	// The callback verifies this node's signature on the manifest of a day's data.
	repairs, err := maintenance.Repair(ctx, dir, lastEngineOutput, func(text, signature []byte) error {
		return m.Cred.NodeKey.Public().Verify(maintenance.Label, text, signature)
	})
	if err != nil {
		m.Log.Error("the event store could not be repaired", "dir", dir, "error", err)
	}
	for _, r := range repairs {
		m.Log.Error("the event store is damaged", "path", r.Path, "why", r.Reason)
		loss := datadir.Loss{Kind: "store", Problem: datadir.Unreadable, MovedTo: r.QuarantinePath}
		loss.File, _ = filepath.Rel(m.Config.Data, r.Path) // cannot fail: the path is inside the data directory
		// An empty QuarantinePath means that nothing was moved to quarantine. The loss is then reported as already
		// recovered.
		if r.QuarantinePath == "" {
			loss.Restored = time.Now()
		}
		m.Inventory.Report(loss)
	}
	if m.copies != nil && m.logsLost(dir) {
		m.copies.StoreLost()
	}
	for _, class := range searchedClasses() {
		if c := m.findCounts(class); c != nil && c.dir == dir && (len(repairs) > 0 || m.isRecordDoubtful(c)) {
			m.requestRecount(c)
		}
	}
}

// isRecordDoubtful reports whether a storage has lost the directory of a day, or may have got lost events back by a
// restore.
func (m *Module) isRecordDoubtful(c *classCounts) bool {
	stored, _ := maintenance.Days(c.dir) // days that cannot be listed are as good as lost
	record := m.readCounts(c.class)
	if _, acknowledged := m.Pump.Settled(c.class); len(stored) == 0 && acknowledged > record.Mark.Stored {
		return true
	}
	for day, counted := range record.Days {
		isGone := counted.Found > 0 && !slices.Contains(stored, day)
		if (isGone || counted.Found < counted.Acknowledged) && !record.Expired(day, m.Clock.Now()) {
			return true
		}
	}
	return false
}

// logsLost reports whether a storage that may have copies must be refilled. Only the storages of logs and alerts have
// copies. Such a storage is lost if it is new, or if it has no daily partitions although it once acknowledged events.
func (m *Module) logsLost(dir string) bool {
	for _, class := range []event.Class{event.ClassLog, event.ClassAlert} {
		if filepath.Base(dir) != storeClasses()[class] {
			continue
		}
		if _, err := os.Stat(filepath.Join(dir, "data")); errors.Is(err, fs.ErrNotExist) {
			return true
		}
		storedDays, err := maintenance.Days(dir)
		// The pump moves events from the journal to the store, and counts those that the store has acknowledged.
		_, acknowledged := m.Pump.Settled(class)
		return err == nil && len(storedDays) == 0 && acknowledged > 0
	}
	return false
}
