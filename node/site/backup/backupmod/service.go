package backupmod

import (
	"context"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/archive"
	"fengsui/federation/fsm"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/eventbackup"
	"fengsui/node/site/backup/nodefiles"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/format"
)

// segments lists the archive segments that the site's ledger refers to, newest first. The ledger is the site's
// replicated state. Its older records are moved to files called segments.
func (m *Module) segments() (list []archive.Digest, err error) {
	runs, err := m.mesh.Runs()
	// A run is a contiguous range of those records, and Newest is the time at which its last one was accepted. The
	// difference is clamped to -1, 0 or 1, so that it fits an int.
	slices.SortFunc(runs, func(a, b *journal.Run) int { return int(min(max(b.Newest-a.Newest, -1), 1)) })
	for _, r := range runs {
		// A run is sealed once it has been written to a segment, and expired once that segment may be deleted.
		if r.Sealed && !r.Expired {
			list = append(list, r.Segment)
		}
	}
	return list, err
}

// segmentSource reads segments from this node's archive, which fetches missing ones from other nodes.
type segmentSource struct{ m *Module }

// Pieces ensures that the whole segment is on this node. It then passes count consecutive pieces of the segment to
// take, beginning with piece number first.
func (s segmentSource) Pieces(ctx context.Context, d archive.Digest, first, count int, take func([]byte) error) error {
	if err := s.m.storage.Archive.Ensure(ctx, d); err != nil {
		return err
	}
	return s.m.storage.Archive.Pieces(ctx, d, first, count, take)
}

// Backup makes a backup of the site in the directory r.To on this machine. If r.To is empty, it uses the destination of
// scheduled backups.
func (m *Module) Backup(ctx context.Context, r api.BackupRequest) (api.Backup, error) {
	if relativePath, err := filepath.Rel(m.Config.Data, r.To); err == nil && filepath.IsLocal(relativePath) {
		return api.Backup{}, api.Problemf(api.CodeBadRequest, "store backups on another disk",
			"%s lies inside the data directory", r.To)
	}
	result, err := m.svc.Take(ctx, r.To)
	if err != nil {
		// The caller can fix the likely causes, such as a missing recovery key, a directory that belongs to another
		// site, or a full disk. The error is therefore reported as a refusal.
		return api.Backup{}, api.Problemf(api.CodeRefused, "", "no backup was made: %v", err)
	}
	// The site's backup stands even if its events could not be copied.
	if result.Scheduled {
		m.events.Copy(ctx)
		_, result.EventsMissing = m.events.Status()
	}
	return result, nil
}

// EventStatus returns when this node's events were last backed up whole, and why they are not, if that is so.
func (m *Module) EventStatus() (at time.Time, missing string) { return m.events.Status() }

// run follows the schedule. Events are copied beside it, so that a long copy delays no backup of the ledger.
func (m *Module) run(ctx context.Context) error {
	return task.Alongside(ctx, m.svc.Run, m.events.Run, m.mirror.Run)
}

func (m *Module) checkBackups(ctx context.Context) []telemetry.Problem {
	if problems := m.svc.Check(ctx); len(problems) > 0 {
		return problems
	}
	state, detail := m.events.Check()
	if losses := m.events.ListLosses(); len(losses) > 0 && state == telemetry.OK {
		return losses
	}
	return []telemetry.Problem{{State: state, Detail: detail}}
}

func (m *Module) eventSettings() eventbackup.Settings {
	c := m.ConfigInForce().Backup
	s := eventbackup.Settings{Plan: m.backupPlan(), Events: c.Events, SharedDisk: c.SharedDisk}
	if len(m.Cluster.Servers()) > 1 {
		s.Node = m.Config.Node
	}
	return s
}

// childBackupsDir holds the backups of child sites.
const childBackupsDir = "backups"

// openBackups creates the manager, which makes this site's backups, and the store, which receives those of child sites.
func (m *Module) openBackups() error {
	m.schedules = docstore.Open[*storedSchedule](m.Documents(), "backup schedule", 1)
	m.svc = &backup.Manager{
		Site: backup.Site{
			Node:          m.Config.Node,
			Version:       m.Version,
			Credentials:   m.Cred,
			State:         m.mesh.State.Copy,
			ListSegments:  m.segments,
			SegmentSource: segmentSource{m},
			Tables:        func() []fsm.Spec { return m.mesh.Tables(m.Site) },
			AddContents:   m.contents,
		},
		Data:          m.Config.Data,
		ArchiveDir:    filepath.Join(m.Config.Data, format.ArchiveDir),
		EnsureSegment: m.storage.Archive.Ensure,
		Plan:          m.backupPlan,
		Logger:        m.Log.With("part", "backup"),
		// Open opens a rate-limited stream to the parent site.
		Open: func(ctx context.Context) (net.Conn, error) {
			conn, err := m.tree.Up.Open(ctx, link.KindBackup)
			if err != nil {
				return nil, err
			}
			return m.tree.Bandwidth.Conn(ctx, conn), nil
		},
	}
	m.store = &backup.Store{
		Dir:   filepath.Join(m.Config.Data, childBackupsDir),
		Name:  m.Config.Site + "/" + m.Config.Node,
		Quota: m.ComputeChildQuota,
	}
	takeEvents := eventbackup.NewHandler(m.store)
	m.store.Handlers = map[string]backup.Handler{backup.KindEvents: takeEvents, backup.KindEventsAndKept: takeEvents}
	m.events = &eventbackup.Service{
		Data:      m.Config.Data,
		Store:     m.Config.Store,
		Settings:  m.eventSettings,
		Retention: func() config.Store { return m.ConfigInForce().Store },
		Open:      m.svc.Open,
		Vault:     sealfile.Vault{Sealer: m.Cred.Sealer},
		Age:       m.Clock.SpanAge,
		Logger:    m.svc.Logger,
	}
	// A node that is embedded in another program has no engine, and so no store of its own.
	if len(m.Engine) == 0 && m.Config.Store.URL == "" {
		m.events.Store.Off = true
	}
	// Replicate registers both directions of the backup streams. The store serves the streams that child sites open. On
	// the leader, Hooks.Uplink opens streams to the parent and sends this site's requests, such as those for lost data.
	// A later module sets that hook, so it is looked up at each call.
	m.tree.Replicate(link.KindBackup, m.store.Serve,
		func(ctx context.Context, parent identity.Site, open func(context.Context) (net.Conn, error)) error {
			return m.Hooks.Uplink(ctx, parent, open)
		})
	return nil
}

// HandleRequest registers another module's handler for one kind of request from child sites. Call it from that module's
// Open method.
func (m *Module) HandleRequest(kind string, h backup.Handler) { m.store.Handlers[kind] = h }

// contents adds to a backup the node's data outside the ledger: its configuration, observations and files, and the
// backups of child sites. It returns metadata about that data, which the backup stores as JSON.
func (m *Module) contents(w *backup.Writer) (any, error) {
	return nodefiles.Node{
		Config:       m.Live.Load(),
		Observations: m.Observations,
		Files:        m.BackupFiles,
		ChildBackups: m.store.Dir,
	}.Save(w)
}

// ComputeChildQuota returns the bytes for each child's backups. Unless they are set, the children share half of the disk.
func (m *Module) ComputeChildQuota() int64 {
	quota := m.ConfigInForce().Backup.Quota
	isSet := m.Live.Load().IsSet("backup.quota") || quota != config.Default().Backup.Quota
	var volume syscall.Statfs_t
	if isSet || syscall.Statfs(m.Config.Data, &volume) != nil {
		return quota
	}
	site, _ := m.tree.View() // the default holds if the ledger cannot be read
	return max(quota, int64(volume.Blocks)*volume.Bsize/2/int64(max(1, len(site.Children))))
}

func (m *Module) registerMetrics() {
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_child_backup_bytes",
		Help:   "Disk that the backups of a child take of backup.quota.",
		Kind:   telemetry.Gauge,
		Labels: []string{"site"},
		Read: func(emit func(float64, ...string)) {
			used := m.store.Used()
			for _, site := range slices.Sorted(maps.Keys(used)) {
				emit(float64(used[site]), site)
			}
		},
	})
	m.Gauge("fengsui_backup_timestamp_seconds", "When this node last made a backup; 0 = never.", func() uint64 {
		if history := backup.History(m.Config.Data); len(history) > 0 {
			return uint64(history[0].At.Unix())
		}
		return 0
	})
}
