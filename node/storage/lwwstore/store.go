package lwwstore

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/attest"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/clockguard"
)

const (
	// maxClockSkew is how far a timestamp from a child site may be in the future. A later timestamp is replaced by the
	// arrival time. Otherwise the item would win over valid writes that are made afterwards.
	maxClockSkew = 10 * time.Minute
	// fallbackTTL is how long tombstones (records of deletions) are kept. It also applies to the items of collections
	// that this release does not know.
	fallbackTTL   = 90 * 24 * time.Hour
	sweepInterval = time.Hour
)

// Config configures a Store.
type Config struct {
	Site   identity.Site
	Path   string
	Sealer *gmcrypto.Sealer
	Clock  *clockguard.Guard
	Tree   *topology.Lineage // the tree of sites; if nil, the hierarchy is derived from the site codes
	Logger *slog.Logger      // if nil, logs are discarded

	// Bytes limits the total size of this site's items (see OwnUsage). BytesBelow limits that of the items of the sites
	// below (see LowerSitesUsage). If a limit is 0, only the fixed per-site quotas apply.
	Bytes, BytesBelow int64

	Damaged func() error // called to move a damaged store file aside; if nil, the store renames the file itself
}

// Store holds all collections of one node. A collection is a set of items of one type. Each item is identified by its
// origin, the site that wrote it, and by a key. Of two writes of one item, the later wins.
//
// A collection may have an evictor, which removes this site's old items to keep the collection within a size limit.
type Store struct {
	// Signatures signs items that are replicated upward and verifies items from children. If it is nil, neither is
	// done. Set it before the store runs.
	Signatures *attest.Service

	quotaShift uint // for tests: the quota of a child site is halved this many times
	cfg        Config
	registry   *registry
	file       atomic.Pointer[file] // nil until something is written

	// defaultGroupTag returns the group tag of the keys that contain neither "/" nor a newline. Keys that are equal up
	// to the first such separator form a group. On disk, they are preceded by the group's tag, a keyed hash.
	defaultGroupTag func() []byte

	writeMu       sync.Mutex // held until watchers have been notified
	watchers      map[string][]func(entry)
	closed        bool
	lastTimestamp int64 // timestamp of the last write to a collection that has an evictor
	// changed is closed and replaced at every change.
	changed atomic.Pointer[chan struct{}]

	refused, unreadable atomic.Uint64
	// overLimit counts the items refused because of Config.Bytes (at index ownSite) and because of Config.BytesBelow
	// (at index sitesBelow). They are also counted in refused.
	overLimit   [2]atomic.Uint64
	lastRefusal atomic.Pointer[refusal]

	// inbound tracks the sessions in which peers send items to this store.
	inbound inboundSessions
}

type refusal struct {
	at   time.Time
	text string
}

// itemKey is the full key of an entry.
type itemKey struct {
	collection string
	origin     identity.Site
	key        string
}

// entry is an item in the encoded form in which stores exchange it.
//
// at is the time of the write in Unix nanoseconds, and determines which write wins. replicateUp is set if the item is
// replicated to the sites above.
type entry struct {
	itemKey
	at          int64
	replicateUp bool
	compressed  []byte // compressed JSON; empty for a deletion

	prepared *preparedEntry // nil unless the entry is from prepareEntries

	proof     []byte // the origin's signature; nil if unsigned
	signedAt  int64  // the timestamp that proof covers; later than at if a site above has lowered at (see maxClockSkew)
	unchanged bool   // the value is the same and only the proof or the time is new, so watchers are not notified
}

func (e entry) isTombstone() bool { return len(e.compressed) == 0 }

// Open opens the store's file, if there is one.
func Open(cfg Config) (*Store, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	s := &Store{cfg: cfg, registry: newRegistry(), watchers: map[string][]func(entry){}}
	// Evictions are replicated through a built-in collection. Each of its items is a cutoff: the time up to which the
	// items of another collection are evicted.
	s.registry.setOptions(Options{Name: cutoffCollection, ReplicateUp: true})
	s.changed.Store(new(make(chan struct{})))
	s.defaultGroupTag = sync.OnceValue(func() []byte { return s.groupTag("") })
	return s, s.openIfExists()
}

// optionsOf returns the options of the named collection. A collection that this version does not know is replicated
// upward and kept for fallbackTTL.
func (s *Store) optionsOf(name string) Options {
	if opts, ok := s.registry.options(name); ok {
		return opts
	}
	return Options{Name: name, ReplicateUp: true, TTL: fallbackTTL}
}

// notifyWatchers signals a change and passes the changed entries to watchers. The caller must hold writeMu.
func (s *Store) notifyWatchers(list []entry) {
	if len(list) > 0 {
		close(*s.changed.Swap(new(make(chan struct{}))))
	}
	for _, e := range list {
		if e.unchanged {
			continue
		}
		for _, watcher := range s.watchers[e.collection] {
			watcher(e)
		}
	}
}

// waitForFile blocks until the store has a file. It returns false if ctx ends first.
func (s *Store) waitForFile(ctx context.Context) bool {
	for changed := *s.changed.Load(); s.file.Load() == nil; changed = *s.changed.Load() {
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
	return true
}

func (s *Store) refuse(key itemKey, reason string) {
	s.refused.Add(1)
	s.lastRefusal.Store(&refusal{time.Now(), fmt.Sprintf("%.40q of %.20q %s", key.collection, key.origin, reason)})
}

// Refused returns the number of items refused for lack of space, or because their sender was not allowed to send them.
func (s *Store) Refused() uint64 { return s.refused.Load() }

// Unreadable returns how many times an item could not be decrypted or decoded.
func (s *Store) Unreadable() uint64 { return s.unreadable.Load() }

// LastRefusal describes the most recently refused item, or returns "" if none was refused in the last day.
func (s *Store) LastRefusal() string {
	if r := s.lastRefusal.Load(); r != nil && time.Since(r.at) < 24*time.Hour {
		return r.text
	}
	return ""
}

// write stores entries that came from peer, or local entries if peer is nil. If list contains cutoffs (see Open), write
// then removes the items that they evict. Refused entries cause ErrFull only in a local write.
func (s *Store) write(list []entry, peer *peerCursor) error {
	if len(list) == 0 {
		return nil
	}
	refused, err := s.apply(list, peer, time.Now())
	if err == nil {
		err = s.applyCutoffs(list)
	}
	if err == nil && refused > 0 && peer == nil {
		err = fmt.Errorf("store %d of %d %s: %w", refused, len(list), list[0].collection, ErrFull)
	}
	return err
}

func boolByte(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// Site returns the site that is the origin of local writes.
func (s *Store) Site() identity.Site { return s.cfg.Site }
