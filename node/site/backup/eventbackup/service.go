// Package eventbackup adds a node's logs and traffic events to its scheduled backups, and restores them with the site.
//
// Each subdirectory of backup.EventsDir has the layout that `fengsui store backup` writes:
//
//	DIR/store/single/{logs,events}/DAY/…      the store of a site of one node, whatever that node is called
//	DIR/store/node-NAME/{logs,events}/DAY/…   the store of one of several nodes
//
// Alerts are left out, because a node copies them from the ledger into its store.
//
// Events never take the room of the ledger's backups: they leave a part of each volume, and of a parent's quota, free.
package eventbackup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/sealfile"
	"fengsui/internal/ctxsync"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// The directory names of the classes of events, in the store and in a backup.
const (
	classLogs    = "logs"
	classTraffic = "events"
)

const (
	pollInterval = 5 * time.Second
	startupDelay = 10 * time.Minute // keeps load off a node that has just started
)

// These reasons follow from how the sites are set up. They are reported, but are not failures.
var (
	errSharedDisk = errors.New("backup.dir is on the volume of the data or of the system: " +
		"choose another disk, or set backup.shared_disk")
	errOldParent = errors.New("the parent's release does not take them: upgrade it, or set backup.dir")
)

// Settings are the parts of the configuration that can change while the node runs.
type Settings struct {
	backup.Plan
	Events     string // backup.events
	SharedDisk bool   // backup.shared_disk
	Node       string // this node's name; "" if it is the site's only node
}

// Service copies the events of one node to the destination of its scheduled backups.
type Service struct {
	Data      string // the node's data directory
	Store     config.Store
	Retention func() config.Store // gives the periods in force, which a site above may change
	Settings  func() Settings
	Open      func(context.Context) (net.Conn, error) // opens a stream to the parent
	Vault     sealfile.Vault
	Age       func(first, last time.Time) time.Duration // as clockguard.Guard.SpanAge
	Logger    *slog.Logger

	copyMu ctxsync.Mutex // held during a copy

	mu       sync.Mutex // guards the following
	last     occasion
	lastErr  error
	copiedAt time.Time // when the last successful copy began
}

// occasion is the reason for a copy. Another copy is due when it changes.
type occasion struct {
	settings Settings
	manifest string // of the newest scheduled backup of the ledger
}

func (s *Service) findOccasion() occasion {
	current := occasion{settings: s.Settings()}
	for _, b := range backup.History(s.Data) {
		if b.Scheduled {
			current.manifest = b.ManifestPath
			break
		}
	}
	return current
}

// Run copies events after each scheduled backup and after a change of the settings, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	began := time.Now()
	atStart := s.findOccasion()
	retry := task.Backoff{First: time.Minute, Max: time.Hour}
	var retryAt time.Time
	for task.Sleep(ctx, pollInterval) {
		current := s.findOccasion()
		isStarting := current == atStart && time.Since(began) < startupDelay
		if isStarting || current.manifest == "" || !current.settings.IsActive() {
			continue
		}
		s.mu.Lock()
		isNew, hasFailed := current != s.last, isFailure(s.lastErr)
		s.mu.Unlock()
		if isNew {
			retry.Reset()
		}
		if isNew || hasFailed && time.Now().After(retryAt) {
			s.Copy(ctx)
			retryAt = time.Now().Add(retry.Next())
		}
	}
}

func isFailure(err error) bool {
	return err != nil && !errors.Is(err, errSharedDisk) && !errors.Is(err, errOldParent)
}

// Copy brings the backup of the events up to date. [Service.Status] tells the outcome.
func (s *Service) Copy(ctx context.Context) {
	if s.copyMu.Lock(ctx) != nil {
		return // the copy that is running records its outcome
	}
	defer s.copyMu.Unlock()
	began := time.Now()
	current := s.findOccasion()
	if s.Store.Off || s.Store.IsExternal() || current.settings.Events == config.BackupNoEvents {
		return
	}
	var err error
	if current.settings.Dir != "" {
		err = s.copyToDirectory(ctx, current.settings)
	} else {
		err = s.copyToParent(ctx, current.settings)
	}
	if ctx.Err() != nil {
		return
	}
	if isFailure(err) {
		s.Logger.Error("the backup of events has failed", "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last, s.lastErr = current, err
	if err == nil {
		s.copiedAt = began
	}
}

func (s *Service) copyToDirectory(ctx context.Context, settings Settings) error {
	freePercent := int64(freePercentOwnDisk)
	if isOnVolumeOf(settings.Dir, s.Data, filepath.Join(s.Data, format.StoreDir), "/") {
		if !settings.SharedDisk {
			return errSharedDisk
		}
		freePercent = freePercentSharedDisk
	}
	err := s.copyTo(ctx, settings, maintenance.Directory{
		Root:         filepath.Join(settings.Dir, backup.EventsDir),
		MeasureSpace: func() (int64, error) { return measureFreeSpace(settings.Dir, freePercent) },
	})
	if errors.Is(err, maintenance.ErrNoSpace) {
		return fmt.Errorf("%w; events leave %d %% of the volume of backup.dir free: enlarge it, or narrow backup.events",
			err, freePercent)
	}
	return err
}

func (s *Service) copyToParent(ctx context.Context, settings Settings) error {
	conn, err := s.Open(ctx)
	if err != nil {
		return err
	}
	err = backup.Ask(ctx, conn, backup.KindEvents, func(stream io.ReadWriter) error {
		parent := &remote{stream: stream}
		defer parent.finish()
		return s.copyTo(ctx, settings, parent)
	})
	switch {
	case errors.Is(err, backup.ErrNotOffered):
		return errOldParent
	case errors.Is(err, maintenance.ErrNoSpace):
		return fmt.Errorf("%w; raise backup.quota or free the disk at %s, set backup.dir, or narrow backup.events",
			err, settings.Parent)
	}
	return err
}

// copyTo removes the expired days from a destination, and then copies logs and traffic events. The law requires the
// logs, so the oldest days of traffic give way to them.
func (s *Service) copyTo(ctx context.Context, settings Settings, to maintenance.Destination) error {
	if err := s.removeExpiredDays(to); err != nil {
		return err
	}
	store := "single"
	if settings.Node != "" {
		store = "node-" + settings.Node
	}
	trafficDir := filepath.Join(store, classTraffic)
	trafficDays, err := to.List(trafficDir)
	if err != nil {
		return err
	}
	err = s.copyClass(ctx, to, store, classLogs)
	for _, day := range slices.Sorted(maps.Keys(trafficDays)) {
		if !errors.Is(err, maintenance.ErrNoSpace) {
			break
		}
		s.Logger.Warn("a day of traffic events is removed from the backup, to make room for logs", "day", day)
		if err := to.Remove(filepath.Join(trafficDir, day)); err != nil {
			return err
		}
		err = s.copyClass(ctx, to, store, classLogs)
	}
	if err != nil || settings.Events == config.BackupLogsOnly {
		return err
	}
	return s.copyClass(ctx, to, store, classTraffic)
}

func (s *Service) copyClass(ctx context.Context, to maintenance.Destination, store, class string) error {
	dir := filepath.Join(s.Data, format.StoreDir, class)
	days, err := victorialogs.OpenDays(dir)
	if err != nil {
		return err
	}
	var engine maintenance.Engine // stays nil if no engine runs
	if days != nil {
		defer func() { _ = days.Close() }() // nothing is written through it
		engine = days
	}
	if _, err := maintenance.BackupTo(ctx, dir, to, filepath.Join(store, class), class, engine, s.Vault); err != nil {
		return fmt.Errorf("%s: %w", class, err)
	}
	return nil
}

// removeExpiredDays applies the store's retention to the backup, also to the stores of former nodes. A day that the
// store has lost before its time stays.
func (s *Service) removeExpiredDays(to maintenance.Destination) error {
	stores, err := to.List("")
	if err != nil {
		return err
	}
	retention := s.Retention()
	for store := range stores {
		if !storeName.MatchString(store) {
			continue
		}
		for class, retentionDays := range map[string]int{classLogs: retention.LogDays, classTraffic: retention.EventDays} {
			days, err := to.List(filepath.Join(store, class))
			for name := range days {
				if s.hasExpired(name, retentionDays) {
					err = errors.Join(err, to.Remove(filepath.Join(store, class, name)))
				}
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// hasExpired reports whether name is the directory of a day, or of an earlier copy of one, whose retention is over.
func (s *Service) hasExpired(name string, retentionDays int) bool {
	const day = 24 * time.Hour
	date, _, _ := strings.Cut(name, ".")
	start, err := time.Parse("20060102", date)
	return err == nil && retentionDays > 0 && s.Age(start, start.Add(day)) >= time.Duration(retentionDays)*day
}

// Status returns when the last successful copy began. missing says why the backup lacks events, if it does.
func (s *Service) Status() (copiedAt time.Time, missing string) {
	s.mu.Lock()
	copiedAt = s.copiedAt
	s.mu.Unlock()
	_, missing = s.Check()
	return copiedAt, missing
}

// Check is the health check. It names every reason why events are not backed up, but only a failure degrades it.
func (s *Service) Check() (telemetry.State, string) {
	settings := s.Settings()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.Store.Off:
		return telemetry.OK, ""
	case s.Store.IsExternal():
		return telemetry.OK, "events are not backed up: they are on storage nodes or at store.url"
	case settings.Events == config.BackupNoEvents:
		return telemetry.OK, "events are not backed up: backup.events is none"
	case !settings.IsActive():
		return telemetry.OK, "events are not backed up on a schedule: set backup.dir and backup.every"
	case isFailure(s.lastErr):
		return telemetry.Degraded, fmt.Sprintf("not all events are backed up: %v", s.lastErr)
	case s.lastErr != nil:
		return telemetry.OK, fmt.Sprintf("events are not backed up: %v", s.lastErr)
	case s.copiedAt.IsZero():
		return telemetry.OK, "events have not been backed up since the node started"
	case settings.Events == config.BackupLogsOnly:
		return telemetry.OK, "only logs are backed up, as backup.events says"
	}
	return telemetry.OK, ""
}
