package damagemod

import (
	"context"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/durable"
	"fengsui/node/storage/datadir"
)

const segmentRetryDelay = 30 * time.Second // for an archive segment that nobody had

// refill finds out which losses are over. Most files are fetched by their owners.
func (m *Module) refill(ctx context.Context) {
	maps.DeleteFunc(m.tried, func(_ string, at time.Time) bool { return time.Since(at) > segmentRetryDelay })
	caughtUp := sync.OnceValue(func() bool {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return m.Cluster.Catchup(ctx) == nil
	})
	for _, l := range m.Inventory.Losses() {
		if !l.Refilled.IsZero() || l.Restart || l.More > 0 || ctx.Err() != nil {
			continue
		}
		restored := false
		switch l.Kind {
		case kindLedger:
			restored = caughtUp()
		case kindObservations: // another node has sent all that it had then, or sends no more
			was := m.copied
			m.copied = m.Observations.Copied()
			restored = m.copied >= uint64(l.Found.UnixNano()) || m.copied > 0 && m.copied == was && len(m.mesh.Helpers()) > 0
		case kindArchive:
			restored = m.refillSegment(ctx, l.File)
		case kindBackups:
			restored = m.backedUpSince(l)
		case kindIntel, kindKeys, kindCache, kindRelease:
			_, err := os.Stat(filepath.Join(m.Config.Data, l.File))
			restored = err == nil
		}
		if restored {
			m.Inventory.Refilled(l)
		}
	}
}

// refillSegment makes an archive segment whole from the other nodes, or else from the site's backup.
func (m *Module) refillSegment(ctx context.Context, name string) bool {
	d, err := archive.ParseDigest(path.Base(name))
	if _, triedRecently := m.tried[name]; err != nil || triedRecently {
		return false
	}
	m.tried[name] = time.Now()
	repair := func() bool {
		_ = m.storage.Archive.Check(ctx, d, 0) // it tells the archive that the file is damaged
		return m.storage.Archive.Ensure(ctx, d) == nil && m.storage.Archive.Check(ctx, d, 0) == nil
	}
	if repair() {
		return true
	}
	dir := m.Live.Load().Backup.Dir
	if dir == "" || ctx.Err() != nil {
		return false
	}
	to := filepath.Join(m.Config.Data, name)
	b, err := os.ReadFile(filepath.Join(dir, "segments", d.String()[:2], d.String()))
	if err == nil {
		err = durable.EnsureDir(filepath.Dir(to), 0o700)
	}
	return err == nil && durable.WriteFile(to, b, 0o600) == nil && repair()
}

// backedUpSince tells whether the child has sent a whole backup since a file of an earlier one, backups/SITE/…, was lost.
func (m *Module) backedUpSince(l datadir.Loss) bool {
	entries, _ := os.ReadDir(filepath.Join(m.Config.Data, filepath.Join(strings.Split(l.File, "/")[:2]...))) // then it has not
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		info, err := e.Info()
		return err == nil && path.Ext(e.Name()) == ".backup" && info.ModTime().After(l.Found)
	})
}
