package victorialogs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/node/storage/victorialogs/cluster"
)

const (
	// mirrorDir is the subdirectory of Config.Dir that serves as the Config.Dir of the second copy.
	mirrorDir = "mirror"
	// mirrorPurpose is the Config.SenderSuffix of the second copy. It is appended to the node's name, hence the leading
	// space, so that storage nodes can distinguish the senders of the two copies.
	mirrorPurpose = " mirror"
	// expiredBeforeFile holds the date before which all days have expired. It is stored among the files of the engine,
	// the VictoriaLogs process, so that it is restored and lost with them.
	expiredBeforeFile = "data/fengsui-expired-before"
)

// Replicated holds one or two full copies of the events, each on its own storage nodes.
type Replicated struct {
	// Store runs the engines of all copies, and sends each search to a copy that lacks no events.
	*Store
	// Copies has one Store for each copy, which queries that copy even if it lacks events. Do not call Run on them.
	Copies []*Store

	// routers has one entry for each class of events (traffic, logs or alerts). It chooses the copy that answers a
	// search of that class.
	routers [numClasses]*cluster.Copies
}

// NewReplicated prepares a store on the storage nodes of cfg.Nodes. If mirror is not nil, it lists the storage nodes of
// a second copy.
func NewReplicated(cfg Config, mirror func() []string) (*Replicated, error) {
	configs := []Config{cfg}
	if mirror != nil {
		second := cfg
		second.Dir = filepath.Join(cfg.Dir, mirrorDir)
		second.Nodes = mirror
		second.SenderSuffix = mirrorPurpose
		configs = append(configs, second)
	}
	r := &Replicated{Store: &Store{cfg: cfg}}
	for _, cfg := range configs {
		store, err := New(cfg)
		if err != nil {
			return nil, err
		}
		r.Copies = append(r.Copies, store)
		// The combined Store takes over the copy's engine processes and pools. A pool is the set of storage nodes that
		// holds one class.
		r.procs = append(r.procs, store.procs...)
		r.pools = append(r.pools, store.pools...)
	}
	for class, first := range r.Copies[0].clients {
		var pools []*cluster.Pool
		for _, store := range r.Copies {
			pools = append(pools, store.pools[class])
		}
		r.routers[class] = cluster.NewCopies(pools...)
		// This client has neither a tenant account nor an embedded engine. It sends all its requests through the
		// router.
		r.clients[class] = newClient(first.url, cfg.Node, 0, first.class, nil, cfg.NewEncryptor)
		r.clients[class].http.Transport = r.routers[class]
	}
	return r, nil
}

// Router returns the router that chooses a copy for the searches of a class.
func (r *Replicated) Router(c event.Class) *cluster.Copies { return r.routers[c] }

// Pool returns the storage nodes of one copy of a class.
func (r *Replicated) Pool(copyIndex int, c event.Class) *cluster.Pool {
	return r.Copies[copyIndex].pools[c]
}

// ClusterDir returns the directory in which a node keeps its local files for a class on storage nodes. dir is the
// node's store directory.
func ClusterDir(dir, class string) string { return filepath.Join(dir, clusterDir, class) }

// outboxDir returns the directory of the outboxes, in which batches are kept until a storage node has stored them
// safely.
func outboxDir(dir, class string) string { return filepath.Join(ClusterDir(dir, class), "outbox") }

// otherOutboxDir returns the outbox directory of the copy that cfg does not describe.
func otherOutboxDir(cfg Config, class string) string {
	if cfg.SenderSuffix == mirrorPurpose {
		return outboxDir(filepath.Dir(cfg.Dir), class)
	}
	return outboxDir(filepath.Join(cfg.Dir, mirrorDir), class)
}

// MarkMirrorSuspect records in the store directory dir that the second copy lacks events of the first. Search results
// from that copy count as partial until the mark is cleared. The node may be running or stopped.
func MarkMirrorSuspect(dir string) error {
	for _, cls := range defaultClasses() {
		if err := cluster.MarkSuspect(outboxDir(filepath.Join(dir, mirrorDir), cls.name)); err != nil {
			return err
		}
	}
	return nil
}

// recordExpiry records that the day ending at dayEnd and all earlier days have expired, so that they are not treated as
// missing. Call it before deleting a day of the storage in dir.
func recordExpiry(dir string, dayEnd time.Time) error {
	day := dayEnd.UTC().Format("20060102")
	known, err := readExpiry(dir)
	if err != nil || day <= known {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, expiredBeforeFile), []byte(day), 0o600)
}

// readExpiry returns the date, as YYYYMMDD, before which all days of the storage in dir have expired. It returns "" if
// none has been recorded. The date is reported as cluster.Status.ExpiredBefore.
func readExpiry(dir string) (string, error) {
	day, err := os.ReadFile(filepath.Join(dir, expiredBeforeFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(day), err
}
