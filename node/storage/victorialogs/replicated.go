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
	// mirrorDir lies in Config.Dir, and is the Config.Dir of the second copy.
	mirrorDir = "mirror"
	// mirrorPurpose is the Config.Purpose of the second copy.
	mirrorPurpose = " mirror"
	// expiredBeforeFile lies among the engine's files, so that it is restored and lost with them.
	expiredBeforeFile = "data/fengsui-expired-before"
)

// Replicated is one or two full copies of the events, each on storage nodes of its own.
type Replicated struct {
	// Store runs all copies, and sends each search to a complete one.
	*Store
	// Copies answer from one copy each, complete or not. They are not to be run.
	Copies []*Store

	routers [numClasses]*cluster.Copies
}

// NewReplicated prepares a store on the storage nodes of cfg.Nodes. If mirror is not nil, it lists those of a second copy.
func NewReplicated(cfg Config, mirror func() []string) (*Replicated, error) {
	configs := []Config{cfg}
	if mirror != nil {
		second := cfg
		second.Dir, second.Nodes, second.Purpose = filepath.Join(cfg.Dir, mirrorDir), mirror, mirrorPurpose
		configs = append(configs, second)
	}
	r := &Replicated{Store: &Store{cfg: cfg}}
	for _, cfg := range configs {
		one, err := New(cfg)
		if err != nil {
			return nil, err
		}
		r.Copies = append(r.Copies, one)
		r.procs = append(r.procs, one.procs...)
		r.pools = append(r.pools, one.pools...)
	}
	for class, first := range r.Copies[0].clients {
		var pools []*cluster.Pool
		for _, one := range r.Copies {
			pools = append(pools, one.pools[class])
		}
		r.routers[class] = cluster.NewCopies(pools...)
		r.clients[class] = newClient(first.url, cfg.Node, 0, first.class, nil, cfg.NewEncryptor)
		r.clients[class].http.Transport = r.routers[class]
	}
	return r, nil
}

// Router returns what chooses a copy for the searches of a class.
func (r *Replicated) Router(c event.Class) *cluster.Copies { return r.routers[c] }

// Pool returns the storage nodes of one copy of a class.
func (r *Replicated) Pool(copyIndex int, c event.Class) *cluster.Pool {
	return r.Copies[copyIndex].pools[c]
}

// ClusterDir is where a node with the store directory dir keeps its own files about a class on storage nodes.
func ClusterDir(dir, class string) string { return filepath.Join(dir, clusterDir, class) }

func outboxDir(dir, class string) string { return filepath.Join(ClusterDir(dir, class), "outbox") }

// otherOutboxDir returns the outboxes of the copy that cfg does not describe.
func otherOutboxDir(cfg Config, class string) string {
	if cfg.Purpose == mirrorPurpose {
		return outboxDir(filepath.Dir(cfg.Dir), class)
	}
	return outboxDir(filepath.Join(cfg.Dir, mirrorDir), class)
}

// MarkMirrorSuspect tells the node with the store directory dir, running or not, that its second copy lacks events of the first.
func MarkMirrorSuspect(dir string) error {
	for _, cls := range defaultClasses() {
		if err := cluster.MarkSuspect(outboxDir(filepath.Join(dir, mirrorDir), cls.name)); err != nil {
			return err
		}
	}
	return nil
}

// recordExpiry records, before a day of the storage in dir is deleted on purpose, that nobody should miss it or an earlier one.
func recordExpiry(dir string, dayEnd time.Time) error {
	day := dayEnd.UTC().Format("20060102")
	known, err := readExpiry(dir)
	if err != nil || day <= known {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, expiredBeforeFile), []byte(day), 0o600)
}

// readExpiry returns the value of cluster.Status.ExpiredBefore for the storage in dir.
func readExpiry(dir string) (string, error) {
	day, err := os.ReadFile(filepath.Join(dir, expiredBeforeFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(day), err
}
