package victorialogs

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/storage/victorialogs/cluster"
)

// clusterDir is the subdirectory of Config.Dir that is used when events are kept on storage nodes. It keeps those files
// apart from any local databases that remain from a time when the node stored its events itself.
const clusterDir = "cluster"

// newStorageNodeClient returns the client for a class of events that is kept on storage nodes. It also creates a local
// engine (a VictoriaLogs process), which stores nothing and only merges the storage nodes' search results.
func (s *Store) newStorageNodeClient(cls classConfig) (*client, error) {
	key, err := cluster.LoadKey(s.cfg.KeyFile)
	if err != nil {
		return nil, err
	}
	keyPath, err := filepath.Abs(s.cfg.KeyFile) // the engine runs in its own directory
	if err != nil {
		return nil, err
	}
	cfg := s.cfg
	// The local engine stores no events, so it needs no repair hook and no share of the store's disk quota.
	cfg.Repair = nil
	localEngine := newProcess(cfg, cls, ClusterDir(cfg.Dir, cls.name))
	localEngine.quota = &quota{}
	localEngine.flags = []string{"-storageNode.tls", "-storageNode.tlsServerName=" + cluster.ServerName}
	// The one key file serves as CA certificate, certificate and private key.
	for _, flagPart := range []string{"CA", "Cert", "Key"} {
		localEngine.flags = append(localEngine.flags, "-storageNode.tls"+flagPart+"File="+strconv.Quote(keyPath))
	}
	// The host in the URL is never dialled, because the transport is replaced below. The account is the tenant ID in
	// VictoriaLogs.
	c := newClient("http://"+cls.name, cfg.Node, 0 /* account */, cls, localEngine, cfg.NewEncryptor)
	// The pool sends events to the storage nodes, and queues them in an outbox directory until then. A site may keep
	// two full copies of its events, and the second is called the mirror. cfg.SenderSuffix distinguishes this node's
	// store for the mirror from its main store.
	pool, err := cluster.New(cluster.Config{
		Class:         cls.name,
		Sender:        cfg.Node + cfg.SenderSuffix,
		Nodes:         cfg.Nodes,
		Dir:           outboxDir(cfg.Dir, cls.name),
		TLS:           key,
		RetentionDays: wholeDays(cls.retention),
		// The pool keeps a sent batch for this long, which is the time that a storage node may need to write it to
		// disk.
		DurabilityDelay: DurabilityDelay,
		Version:         protocolVersion,
		Merger:          waitReadyTransport{next: c.http.Transport, process: localEngine},
		Logger:          localEngine.log,
		Clock:           cfg.Clock,
		// Second is true if this pool serves the mirror. OtherDir is the outbox directory of the other copy.
		Second:   cfg.SenderSuffix == mirrorPurpose,
		OtherDir: otherOutboxDir(cfg, cls.name),
	})
	if err != nil {
		return nil, err
	}
	// Route the client's requests to the pool of storage nodes instead of the local engine. The pool itself calls the
	// local engine, through Merger, to merge search results.
	c.proc = nil
	c.http.Transport = pool
	s.procs = append(s.procs, localEngine)
	s.pools = append(s.pools, pool)
	return c, nil
}

// waitReadyTransport delays a request until a starting engine is ready.
type waitReadyTransport struct {
	next    http.RoundTripper
	process *process
}

// RoundTrip implements http.RoundTripper.
func (w waitReadyTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), 2*maxRestartDelay)
	defer cancel()
	_ = w.process.waitReady(ctx) // if the engine is not ready, the request itself fails
	return w.next.RoundTrip(r)
}

func wholeDays(d time.Duration) int { return int(d / (24 * time.Hour)) }

// Nodes lists the storage nodes. A node counts as down if any of its classes is down.
func (s *Store) Nodes() (list []cluster.Node) {
	indexOf := map[string]int{}
	for _, pool := range s.pools {
		for _, n := range pool.Nodes() {
			if i, seen := indexOf[n.Address]; !seen {
				indexOf[n.Address] = len(list)
				list = append(list, n)
			} else if list[i].Err == nil {
				list[i].Err = n.Err
			}
		}
	}
	return list
}

// Drain waits until the storage nodes have written all rows sent to them.
func (s *Store) Drain(ctx context.Context) error {
	for _, pool := range s.pools {
		for !pool.Drained() {
			if !task.Sleep(ctx, time.Second) {
				return context.Cause(ctx)
			}
			if err := s.checkNodes(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkNodes probes every storage node, and returns an error for each one that is down.
func (s *Store) checkNodes(ctx context.Context) (err error) {
	for _, pool := range s.pools {
		if err := pool.Check(ctx); err != nil {
			return err
		}
	}
	for _, n := range s.Nodes() {
		if n.Err != nil {
			err = errors.Join(err, fmt.Errorf("storage node %s is down: %w", n.Address, n.Err))
		}
	}
	return err
}

// Ordered wraps a Store for the node's event journal, whose sequence numbers only increase.
//
// The journal calls Has to find out which of its sequence numbers are already stored. That query normally needs all
// storage nodes to be up. Once the storage nodes have confirmed that they hold nothing beyond some number, Ordered
// remembers that number, and advances it with every insert. It answers Has for later numbers without a query, so that
// the loss of one storage node does not block new events.
type Ordered struct {
	*Store
	// firstUnused holds, for each class, a sequence number such that no storage node has that number or a later one. It
	// is 0 while no such number is known.
	firstUnused [numClasses]atomic.Uint64
}

// Insert calls Store.Insert. If firstUnused is known, Insert advances it past the batch's last event.
func (o *Ordered) Insert(ctx context.Context, c event.Class, b *event.Batch) error {
	err := o.Store.Insert(ctx, c, b)
	mayBeStored := err == nil || ctx.Err() != nil // a canceled insert may have been stored too
	if firstUnused := o.firstUnused[c].Load(); firstUnused != 0 && b.Len() > 0 && mayBeStored {
		var e event.Event
		b.Event(b.Len()-1, &e)
		o.firstUnused[c].Store(max(firstUnused, e.Sequence+1))
	}
	return err
}

// Has is like Store.Has, but skips the query for sequence numbers that are known not to be stored.
func (o *Ordered) Has(ctx context.Context, c event.Class, first, last uint64) ([]uint64, error) {
	firstUnused := o.firstUnused[c].Load()
	if firstUnused != 0 && first >= firstUnused {
		return nil, nil
	}
	stored, err := o.Store.Has(ctx, c, first, last)
	hasStorageNodes := len(o.pools) > 0
	if err != nil || firstUnused != 0 || !hasStorageNodes {
		return stored, err
	}
	// Ask whether any of this node's events follows last. If none does, the first unused number is known, so remember
	// it. The query excludes the alerts from the ledger (the site's replicated state), which have their own sequence
	// numbers.
	laterEventsQuery := fmt.Sprintf("{%s=%q,%s!=%q} %s:range(%d,%d] | limit 1", event.Node, o.cfg.Node, columnDataset,
		"alert", columnSequence, last, int64(math.MaxInt64))
	if n, err := o.Count(ctx, c, Query{Query: laterEventsQuery}); err == nil && n == 0 {
		firstUnused = max(first, 1) // 0 would mean that the number is not known
		if len(stored) > 0 {
			firstUnused = stored[len(stored)-1] + 1
		}
		o.firstUnused[c].Store(firstUnused)
	}
	return stored, nil
}
