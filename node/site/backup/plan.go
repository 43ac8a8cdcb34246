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
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/archive"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
)

// Directories below the data directory.
const (
	outgoingDir = "backup-outgoing"
	trialDir    = "backup-trial"
)

const (
	lookEvery  = 5 * time.Second
	firstAfter = 10 * time.Minute // a node that has just started has better things to do
	retryFirst = 10 * time.Second
	retryMost  = time.Hour
)

// Plan says when and where this node makes backups by itself.
type Plan struct {
	Every  time.Duration // 0 = never
	Dir    string
	Parent string // the site that keeps them where there is no Dir; "" = none
}

func (p Plan) active() bool { return p.Every > 0 && (p.Dir != "" || p.Parent != "") }

// Manager makes the backups of one node, and tries each.
type Manager struct {
	Site    Site
	Data    string // the node's directory
	Archive string // where its segments lie
	Ensure  func(context.Context, archive.Digest) error
	Plan    func() Plan
	Open    func(context.Context) (net.Conn, error) // to the parent
	Logger  *slog.Logger

	taking sync.Mutex
	fault  atomic.Pointer[error] // of the last planned backup
}

// Take makes a backup in a directory; "" = where the plan says.
func (k *Manager) Take(ctx context.Context, dir string) (made api.Backup, err error) {
	k.taking.Lock()
	defer k.taking.Unlock()
	switch plan := k.Plan(); {
	case dir != "":
		made, _, err = k.take(ctx, k.Site, dir)
	case plan.Dir != "":
		made, _, err = k.take(ctx, k.Site, plan.Dir)
	case plan.Parent != "":
		made, err = k.deposit(ctx, plan.Parent)
	default:
		err = errors.New("there is no place for it: give --to DIR, or set backup.dir")
	}
	if err != nil {
		return api.Backup{}, err
	}
	if made.Planned = dir == ""; made.Planned {
		k.fault.Store(nil)
	}
	return made, Remember(k.Data, made)
}

func (k *Manager) key() string { return k.Site.Credentials.SiteKey().Public().Fingerprint().String() }

// take also returns the chunks of the backup.
func (k *Manager) take(ctx context.Context, s Site, dir string) (api.Backup, []string, error) {
	key := k.key()
	s.Scratch = filepath.Join(k.Data, trialDir)
	t, err := Take(ctx, s, dir)
	if err != nil {
		return api.Backup{}, nil, err
	}
	return api.Backup{Note: t.Note, At: t.At, Index: t.Index, StateBytes: t.State, Segments: t.Segments, Copied: t.Copied, Key: key, UnverifiedReason: t.Untried}, t.chunks, nil
}

// deposit hands a backup to the parent. Segments go from where they lie: the machine may have no room for a second copy.
func (k *Manager) deposit(ctx context.Context, parent string) (made api.Backup, err error) {
	dir := filepath.Join(k.Data, outgoingDir)
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	site := k.Site
	site.Pieces = nil
	site.previous = lastBackupName(Made(k.Data))
	made, names, err := k.take(ctx, site, dir)
	if err != nil {
		return made, err
	}
	named, err := site.Named()
	if err != nil {
		return made, err
	}
	paths := []string{stateOf(made.Note)}
	for _, d := range named {
		if err := k.Ensure(ctx, d); err != nil {
			return made, err
		}
		paths = append(paths, segmentPath(k.Archive, d.String()))
	}
	for _, name := range names {
		paths = append(paths, chunks{dir: dir}.path(name))
	}
	conn, err := k.Open(ctx)
	if err == nil {
		made.Note, made.Copied, err = send(ctx, conn, append(paths, made.Note))
	}
	if err != nil {
		return made, fmt.Errorf("hand the backup to %s: %w", parent, err)
	}
	return made, nil
}

// due tells whether the plan wants a backup. After a change of keys it does at once: the tree would refuse a site restored from the last one.
func due(every time.Duration, made []api.Backup, keyAtStart, key string, running time.Duration) bool {
	i := slices.IndexFunc(made, func(b api.Backup) bool { return b.Planned })
	switch {
	case i >= 0 && made[i].Key != key, i < 0 && keyAtStart != key:
		return true
	case running < min(firstAfter, every):
		return false
	}
	return i < 0 || time.Since(made[i].At).Abs() >= every
}

// Run follows the plan until ctx ends.
func (k *Manager) Run(ctx context.Context) error {
	began, keyAtStart, pause := time.Now(), k.key(), lookEvery
	retry := task.Backoff{First: retryFirst, Max: retryMost}
	for task.Sleep(ctx, pause) {
		pause = lookEvery
		if plan := k.Plan(); !plan.active() || !due(plan.Every, Made(k.Data), keyAtStart, k.key(), time.Since(began)) {
			retry.Reset()
			continue
		}
		made, err := k.Take(ctx, "")
		if err == nil {
			retry.Reset()
			k.Logger.Info("a backup was made", "note", made.Note, "new_segments", made.Copied, "tried", made.UnverifiedReason == "")
		} else if ctx.Err() == nil {
			pause = retry.Next()
			k.fault.Store(&err)
			k.Logger.Error("the planned backup has failed", "error", err, "again_in", pause)
		}
	}
	return nil
}

// Check is the health of backups.
func (k *Manager) Check(context.Context) (telemetry.State, string) {
	if err := k.fault.Load(); err != nil && k.Plan().active() {
		return telemetry.Degraded, "the planned backup has failed: " + (*err).Error()
	}
	switch made := Made(k.Data); {
	case len(made) == 0:
	case made[0].UnverifiedReason != "":
		return telemetry.Degraded, "the last backup was not restored on trial: " + made[0].UnverifiedReason
	case made[0].Key != "" && made[0].Key != k.key():
		return telemetry.Degraded, "the site's key has changed since this node's last backup: take another (fengsui node backup)"
	}
	return telemetry.OK, ""
}
