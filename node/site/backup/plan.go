package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/task"
	"fengsui/internal/ctxsync"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// Directories below the data directory. outgoingDir holds a backup while it is sent to the parent site, and trialDir
// holds the trial restore that verifies a backup.
const (
	outgoingDir = "backup-outgoing"
	trialDir    = "backup-trial"
)

const (
	pollInterval  = 5 * time.Second
	startupDelay  = 10 * time.Minute // keeps load off a node that has just started
	minRetryDelay = 10 * time.Second
	maxRetryDelay = time.Hour
)

// Plan is the schedule and destination of this node's automatic backups. They go to the local directory Dir if it is
// set, and otherwise to the parent site.
type Plan struct {
	Every  time.Duration // 0 = never
	Dir    string
	Parent string // the site that stores the backups if Dir is empty; "" = none
}

// IsActive reports whether the plan has a schedule and a destination.
func (p Plan) IsActive() bool { return p.Every > 0 && (p.Dir != "" || p.Parent != "") }

// Manager makes the backups of one node, and verifies each with a trial restore.
type Manager struct {
	Site       Site   // access to the running site's credentials and data
	Data       string // the node's data directory
	ArchiveDir string // directory of the node's archive segments
	// EnsureSegment fetches an archive segment to this node if it is missing here.
	EnsureSegment func(context.Context, archive.Digest) error
	Plan          func() Plan
	Open          func(context.Context) (net.Conn, error) // opens a stream to the parent
	Logger        *slog.Logger

	takeMu  ctxsync.Mutex
	lastErr atomic.Pointer[error] // error of the last scheduled backup
}

// Take makes a backup in dir or, if dir is empty, at the plan's destination. A backup to the plan's destination counts
// as scheduled, even if a user asked for it.
func (m *Manager) Take(ctx context.Context, dir string) (made api.Backup, err error) {
	if err := m.takeMu.Lock(ctx); err != nil {
		return made, err
	}
	defer m.takeMu.Unlock()
	switch plan := m.Plan(); {
	case dir != "":
		made, _, err = m.writeBackup(ctx, m.Site, dir)
	case plan.Dir != "":
		made, _, err = m.writeBackup(ctx, m.Site, plan.Dir)
	case plan.Parent != "":
		made, err = m.sendToParent(ctx, plan.Parent)
	default:
		err = errors.New("no backup destination: give --to DIR, or set backup.dir")
	}
	if err != nil {
		return api.Backup{}, err
	}
	made.Scheduled = dir == ""
	made.IsOnDataDisk = !isAtParent(made) && IsOnVolumeOf(made.ManifestPath, m.Data)
	if made.Scheduled {
		m.lastErr.Store(nil)
	}
	return made, AddToHistory(m.Data, made)
}

func (m *Manager) keyFingerprint() string {
	return m.Site.Credentials.SiteKey().Public().Fingerprint().String()
}

// writeBackup makes a backup in dir with the package-level function Take. It also returns the names of the backup's
// chunks, which are the files that hold the data from outside the ledger (the site's replicated state).
func (m *Manager) writeBackup(ctx context.Context, s Site, dir string) (api.Backup, []string, error) {
	key := m.keyFingerprint()
	s.ScratchDir = filepath.Join(m.Data, trialDir)
	result, err := Take(ctx, s, dir)
	if err != nil {
		return api.Backup{}, nil, err
	}
	return api.Backup{
		ManifestPath:     result.ManifestPath,
		At:               result.At,
		Index:            result.Index,
		StateBytes:       result.State,
		Segments:         result.Segments,
		Copied:           result.Copied,
		Key:              key,
		UnverifiedReason: result.UnverifiedReason,
		TrialLackedSpace: result.trialLackedSpace,
	}, result.chunks, nil
}

// sendToParent makes a backup and sends it to the parent. Segments (archive files of old ledger records) are sent
// straight from the archive, because the machine may have no space for a second copy.
func (m *Manager) sendToParent(ctx context.Context, parent string) (made api.Backup, err error) {
	dir := filepath.Join(m.Data, outgoingDir)
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	site := m.Site
	// Without a SegmentSource, writeBackup only counts the segments and does not copy them.
	site.SegmentSource = nil
	// The earlier backups are not in dir. Name the last one, so that the new backup gets a later name.
	site.previousBackupName = lastBackupName(History(m.Data))
	made, chunks, err := m.writeBackup(ctx, site, dir)
	if err != nil {
		return made, err
	}
	segments, err := site.ListSegments()
	if err != nil {
		return made, err
	}
	// Send the state file, the segments, the chunks and finally the manifest. The manifest is last because its arrival
	// marks the backup as complete.
	paths := []string{stateFileOf(made.ManifestPath)}
	for _, d := range segments {
		if err := m.EnsureSegment(ctx, d); err != nil {
			return made, err
		}
		paths = append(paths, segmentPath(m.ArchiveDir, d.String()))
	}
	for _, name := range chunks {
		paths = append(paths, chunkStore{dir: dir}.path(name))
	}
	conn, err := m.Open(ctx)
	if err == nil {
		made.ManifestPath, made.Copied, err = send(ctx, conn, append(paths, made.ManifestPath))
	}
	if err != nil {
		return made, fmt.Errorf("upload the backup to %s: %w", parent, err)
	}
	return made, nil
}

// isAtParent reports whether a backup was sent to the parent, whose name then begins its path.
func isAtParent(b api.Backup) bool { return !filepath.IsAbs(b.ManifestPath) }

// listBackupsAt returns the backups of the node that lie at the plan's destination, so that a new one gets a backup at once.
func (m *Manager) listBackupsAt(plan Plan) []api.Backup {
	return slices.DeleteFunc(History(m.Data), func(b api.Backup) bool {
		if plan.Dir == "" {
			return !isAtParent(b)
		}
		return filepath.Dir(b.ManifestPath) != filepath.Clean(plan.Dir)
	})
}

// isDue reports whether a scheduled backup is due. After the site's key has changed, one is due at once, because the
// other sites would refuse a site restored with the old key. key and keyAtStart are fingerprints of the site's key, now
// and when this node started. history lists the backups, newest first.
func isDue(every time.Duration, history []api.Backup, keyAtStart, key string, uptime time.Duration) bool {
	lastScheduled := slices.IndexFunc(history, func(b api.Backup) bool { return b.Scheduled })
	lastKey := keyAtStart
	if lastScheduled >= 0 {
		lastKey = history[lastScheduled].Key
	}
	switch {
	case lastKey != key:
		return true
	case uptime < min(startupDelay, every):
		return false
	}
	// Abs keeps a backup that is dated far in the future from postponing the next one until then.
	return lastScheduled < 0 || time.Since(history[lastScheduled].At).Abs() >= every
}

// Run follows the plan until ctx ends.
func (m *Manager) Run(ctx context.Context) error {
	began := time.Now()
	keyAtStart := m.keyFingerprint()
	pause := pollInterval
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for task.Tick(ctx, pause) {
		pause = pollInterval
		plan := m.Plan()
		due := plan.IsActive() && isDue(plan.Every, m.listBackupsAt(plan), keyAtStart, m.keyFingerprint(), time.Since(began))
		if !due {
			retry.Reset()
			continue
		}
		made, err := m.Take(ctx, "")
		if err == nil {
			retry.Reset()
			m.Logger.Info("a backup was made", "note", made.ManifestPath, "new_segments", made.Copied,
				"tried", made.UnverifiedReason == "")
		} else if ctx.Err() == nil {
			pause = retry.Next()
			m.lastErr.Store(&err)
			m.Logger.Error("the planned backup has failed", "error", err, "again_in", pause)
		}
	}
	return nil
}

// Check is the health check for backups.
func (m *Manager) Check(context.Context) []telemetry.Problem {
	if err := m.lastErr.Load(); err != nil && m.Plan().IsActive() {
		return sitehealth.BackupFailed.Degraded(*err)
	}
	history := History(m.Data)
	if len(history) == 0 {
		return nil
	}
	switch latest := history[0]; {
	case latest.TrialLackedSpace:
		return sitehealth.BackupTrialLacksSpace.Degraded(latest.UnverifiedReason)
	case latest.UnverifiedReason != "":
		return sitehealth.BackupUntried.Degraded(latest.UnverifiedReason)
	case latest.Key != "" && latest.Key != m.keyFingerprint():
		return sitehealth.BackupKeyChanged.Degraded()
	}
	return nil
}
