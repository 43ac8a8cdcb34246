package eventsmod

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/eventstore/maintenance"
)

// repairStore quarantines and reports the damaged parts of one storage before its engine starts. A storage that is lost
// entirely is refilled from the copies of logs.
func (m *Module) repairStore(ctx context.Context, dir, lastEngineOutput string) {
	repairs, err := maintenance.Repair(ctx, dir, lastEngineOutput, func(text, signature []byte) error {
		return m.Cred.NodeKey.Public().Verify(maintenance.Label, text, signature)
	})
	if err != nil {
		m.Log.Error("the event store could not be repaired", "dir", dir, "error", err)
	}
	for _, r := range repairs {
		m.Log.Error("the event store is damaged", "path", r.Path, "why", r.Why)
		loss := datadir.Loss{Kind: "store", Problem: datadir.Unreadable, Aside: r.QuarantinePath}
		loss.File, _ = filepath.Rel(m.Config.Data, r.Path) // cannot fail: the path is inside the data directory
		// QuarantinePath is the path to which the damaged part was moved. If nothing was moved, the damage counts as
		// recovered.
		if r.QuarantinePath == "" {
			loss.Restored = time.Now()
		}
		m.Inventory.Report(loss)
	}
	if m.copies != nil && m.logsLost(dir) {
		m.copies.StoreLost()
	}
}

// logsLost reports whether dir is the storage of logs or alerts, which may have copies, and is either new or has lost
// all its days.
func (m *Module) logsLost(dir string) bool {
	for _, class := range []event.Class{event.ClassLog, event.ClassAlert} {
		if filepath.Base(dir) != storeClasses()[class] {
			continue
		}
		if _, err := os.Stat(filepath.Join(dir, "data")); errors.Is(err, fs.ErrNotExist) {
			return true
		}
		storedDays, err := maintenance.Days(dir)
		_, acknowledged := m.Pump.Settled(class)
		return err == nil && len(storedDays) == 0 && acknowledged > 0
	}
	return false
}
