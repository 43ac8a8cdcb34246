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

const segmentRetryDelay = 30 * time.Second // after no source had the segment

// markRestoredLosses goes through the losses, which are the records of damaged data files, and marks those whose
// content is back. It fetches only archive segments itself; the other files are fetched by the components that own
// them.
func (m *Module) markRestoredLosses(ctx context.Context) {
	maps.DeleteFunc(m.segmentRequestedAt, func(_ string, at time.Time) bool {
		return time.Since(at) > segmentRetryDelay
	})
	caughtUp := sync.OnceValue(func() bool {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return m.Cluster.Catchup(ctx) == nil
	})
	for _, l := range m.Inventory.Losses() {
		// Skip losses that are already restored, that only a restart can repair, or that also stand for further losses
		// which the inventory does not list.
		if !l.Restored.IsZero() || l.NeedsRestart || l.UnlistedCount > 0 || ctx.Err() != nil {
			continue
		}
		restored := false
		switch l.Kind {
		case kindLedger: // the site's replicated state, which is back once this node has caught up with the leader
			restored = caughtUp()
		case kindObservations: // the site's other nodes send the observations again
			// LastPeerChange is the time, in nanoseconds, of the newest change received from another node.
			previousChange := m.lastPeerChange
			m.lastPeerChange = m.Observations.LastPeerChange()
			receivedUpToLoss := m.lastPeerChange >= uint64(l.Found.UnixNano())
			// If changes have stopped arriving although a peer is alive, that peer has nothing more to send.
			changesStopped := m.lastPeerChange > 0 && m.lastPeerChange == previousChange
			restored = receivedUpToLoss || (changesStopped && len(m.mesh.LivePeers()) > 0)
		case kindArchive:
			restored = m.restoreSegment(ctx, l.File)
		case kindBackups:
			restored = m.backedUpSince(l)
		case kindIntel, kindKeys, kindCache, kindRelease:
			_, err := os.Stat(filepath.Join(m.Config.Data, l.File))
			restored = err == nil
		}
		if restored {
			m.Inventory.MarkRestored(l)
		}
	}
}

// restoreSegment repairs an archive segment from the other nodes, or else from the site's backup. It reports whether
// the segment is now intact.
func (m *Module) restoreSegment(ctx context.Context, name string) bool {
	digest, err := archive.ParseDigest(path.Base(name))
	if _, triedRecently := m.segmentRequestedAt[name]; err != nil || triedRecently {
		return false
	}
	m.segmentRequestedAt[name] = time.Now()
	repair := func() bool {
		// The first Check marks a damaged file, so that Ensure repairs it. The 0 means no pause between blocks.
		_ = m.storage.Archive.Check(ctx, digest, 0)
		return m.storage.Archive.Ensure(ctx, digest) == nil && m.storage.Archive.Check(ctx, digest, 0) == nil
	}
	if repair() {
		return true
	}
	backupDir := m.ConfigInForce().Backup.Dir
	if backupDir == "" || ctx.Err() != nil {
		return false
	}
	// Copy the segment from the backup, and then verify it. In the backup, its directory is named after the first two
	// characters of its digest.
	segmentPath := filepath.Join(m.Config.Data, name)
	b, err := os.ReadFile(filepath.Join(backupDir, "segments", digest.String()[:2], digest.String()))
	if err == nil {
		err = durable.EnsureDir(filepath.Dir(segmentPath), 0o700)
	}
	return err == nil && durable.WriteFile(segmentPath, b, 0o600) == nil && repair()
}

// backedUpSince reports whether a child site has sent a complete backup since the loss l was found. The lost file
// belongs to an earlier backup of that child, and its path has the form backups/SITE/….
func (m *Module) backedUpSince(l datadir.Loss) bool {
	// List the directory backups/SITE. If it cannot be read, there is no backup.
	entries, _ := os.ReadDir(filepath.Join(m.Config.Data, filepath.Join(strings.Split(l.File, "/")[:2]...)))
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		info, err := e.Info()
		return err == nil && path.Ext(e.Name()) == ".backup" && info.ModTime().After(l.Found)
	})
}
