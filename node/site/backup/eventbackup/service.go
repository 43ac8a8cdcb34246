// Package eventbackup adds a node's logs, traffic events, kept packets and extracted files to its scheduled backups, and
// restores them with the site. In a site of several nodes, [Mirror] also copies the packets and files to another node.
//
// Each subdirectory of backup.EventsDir has the layout that `fengsui store backup` writes:
//
//	DIR/store/single/{logs,events}/DAY/…      the store of a site of one node, whatever that node is called
//	DIR/store/node-NAME/{logs,events}/DAY/…   the store of one of several nodes
//
// Beside logs and events, the directories packets and files hold the packs of package keptcopy.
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
	"fengsui/node/site/backup/keptcopy"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// The directory names of the classes of events, in the store and in a backup.
const (
	classLogs    = "logs"
	classTraffic = "events"
)

// nodePrefix and a node's name are the name of its directory, in a site of several nodes.
const nodePrefix = "node-"

const (
	pollInterval = 5 * time.Second
	startupDelay = 10 * time.Minute // keeps load off a node that has just started
)

// These reasons follow from how the sites are set up. They are reported, but are not failures.
var (
	errSharedDisk = errors.New("the backups are on the volume of the data or of the system: " +
		"choose another disk, or set backup.shared_disk")
	errOldParent    = errors.New("the parent's release does not take them: upgrade it, or set backup.dir")
	errKeptNotTaken = errors.New("packets and files are not backed up: upgrade the parent, or set backup.dir")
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
	Kept      []Kept // set before Run

	copyMu  ctxsync.Mutex               // held during a copy
	copiers map[string]*keptcopy.Copier // by class; guarded by copyMu

	mu       sync.Mutex // guards the following
	last     occasion
	lastErr  error
	copiedAt time.Time // when the last successful copy began
	losses   losses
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
	for task.Tick(ctx, pollInterval) {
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
	return err != nil && !errors.Is(err, errSharedDisk) && !errors.Is(err, errOldParent) && !errors.Is(err, errKeptNotTaken)
}

// Copy brings the backup of the events up to date. [Service.Status] tells the outcome.
func (s *Service) Copy(ctx context.Context) {
	if s.copyMu.Lock(ctx) != nil {
		return // the copy that is running records its outcome
	}
	defer s.copyMu.Unlock()
	began := time.Now()
	current := s.findOccasion()
	if !s.hasEvents() && !s.hasKept(current.settings) || current.settings.Events == config.BackupNoEvents {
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
	if s.hasEvents() && (err == nil || errors.Is(err, errKeptNotTaken)) {
		s.copiedAt = began
	}
}

// hasEvents reports whether this node stores events itself.
func (s *Service) hasEvents() bool { return !s.Store.Off && !s.Store.IsExternal() }

func (s *Service) copyToDirectory(ctx context.Context, settings Settings) error {
	freePercent := int64(freePercentOwnDisk)
	if backup.IsOnVolumeOf(settings.Dir, s.Data, filepath.Join(s.Data, format.StoreDir), "/") {
		if !settings.SharedDisk {
			return errSharedDisk
		}
		freePercent = freePercentSharedDisk
	}
	err := s.copyTo(ctx, settings, maintenance.Directory{
		Root:         filepath.Join(settings.Dir, backup.EventsDir),
		MeasureSpace: func() (int64, error) { return measureFreeSpace(settings.Dir, freePercent) },
	}, s.Kept)
	if errors.Is(err, maintenance.ErrNoSpace) {
		return fmt.Errorf("%w; events leave %d %% of the volume of backup.dir free: enlarge it, or narrow backup.events",
			err, freePercent)
	}
	return err
}

func (s *Service) copyToParent(ctx context.Context, settings Settings) error {
	ask := func(kind string, kept []Kept) error {
		conn, err := s.Open(ctx)
		if err != nil {
			return err
		}
		return backup.Ask(ctx, conn, kind, func(stream io.ReadWriter) error {
			parent := &remote{stream: stream}
			defer parent.finish()
			return s.copyTo(ctx, settings, parent, kept)
		})
	}
	err := ask(backup.KindEventsAndKept, s.Kept)
	if errors.Is(err, backup.ErrNotOffered) {
		err = ask(backup.KindEvents, nil)
		if err == nil && s.hasKept(settings) {
			return errKeptNotTaken
		}
	}
	switch {
	case errors.Is(err, backup.ErrNotOffered):
		return errOldParent
	case errors.Is(err, maintenance.ErrNoSpace):
		return fmt.Errorf("%w; raise backup.quota or free the disk at %s, set backup.dir, or narrow backup.events",
			err, settings.Parent)
	}
	return err
}

// copyTo removes what has expired from a destination, and then copies logs, the kept packets and files, and traffic events.
// The law requires the logs, so all else gives way to them. The oldest days of traffic give way to packets and files too.
func (s *Service) copyTo(ctx context.Context, settings Settings, to keptcopy.Destination, kept []Kept) error {
	store := "single"
	if settings.Node != "" {
		store = nodePrefix + settings.Node
	}
	if err := s.removeExpiredDays(to); err != nil {
		return err
	}
	keptStore := store
	if !s.hasKept(settings) {
		keptStore = ""
	}
	if err := removeExpiredPacks(to, kept, keptStore); err != nil {
		return err
	}
	dropTraffic := func() (bool, error) { return s.removeOldestTraffic(to, store) }
	dropKept := func() (bool, error) { return s.removeOldestPack(to, store, kept) }
	if s.hasEvents() {
		if err := copyFreeingSpace(func() error { return s.copyClass(ctx, to, store, classLogs) }, dropTraffic, dropKept); err != nil {
			return err
		}
	}
	if s.hasKept(settings) {
		if err := copyFreeingSpace(func() error { return s.copyKept(ctx, to, store, kept) }, dropTraffic); err != nil {
			return err
		}
	}
	if !s.hasEvents() || settings.Events == config.BackupLogsOnly {
		return nil
	}
	return s.copyClass(ctx, to, store, classTraffic)
}

// copyFreeingSpace repeats a copy that lacks room. Before each try, it calls the first of removers that has something to remove.
func copyFreeingSpace(copyAll func() error, removers ...func() (removed bool, err error)) error {
	err := copyAll()
	for len(removers) > 0 && errors.Is(err, maintenance.ErrNoSpace) {
		removed, removeErr := removers[0]()
		switch {
		case removeErr != nil:
			return removeErr
		case removed:
			err = copyAll()
		default:
			removers = removers[1:]
		}
	}
	return err
}

func (s *Service) removeOldestTraffic(from maintenance.Destination, store string) (bool, error) {
	dir := filepath.Join(store, classTraffic)
	days, err := from.List(dir)
	if err != nil || len(days) == 0 {
		return false, err
	}
	day := slices.Min(slices.Collect(maps.Keys(days)))
	s.Logger.Warn("a day of traffic events is removed from the backup, to make room", "day", day)
	return true, from.Remove(filepath.Join(dir, day))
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
	case !s.hasEvents() && isFailure(s.lastErr):
		return telemetry.Degraded, fmt.Sprintf("not all packets and files are backed up: %v", s.lastErr)
	case errors.Is(s.lastErr, errKeptNotTaken):
		return telemetry.OK, s.lastErr.Error()
	case s.Store.Off && s.lastErr != nil:
		return telemetry.OK, fmt.Sprintf("not all packets and files are backed up: %v", s.lastErr)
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
