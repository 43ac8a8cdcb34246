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
	maxClockSkew  = 10 * time.Minute    // what a child dates later is dated on arrival, or no honest write could follow it
	fallbackTTL   = 90 * 24 * time.Hour // deletions, and items of shelves that only a newer version knows
	sweepInterval = time.Hour
)

// Config is what a store needs.
type Config struct {
	Site   identity.Site
	Path   string
	Sealer *gmcrypto.Sealer
	Clock  *clockguard.Guard
	Tree   *topology.Lineage // nil: by the codes
	Logger *slog.Logger      // nil: discard

	// Limits of this site's items and of all others, as Own and Below count them. 0: only the fixed bounds of each site hold.
	Bytes, BytesBelow int64

	Damaged func() error // moves the damaged file away; nil: it is renamed
}

// Store is all shelves of one node.
type Store struct {
	// Signatures signs what climbs and verifies what children bring; nil does neither. Set it before the store runs.
	Signatures *attest.Service

	quotaShift    uint // tests halve the room of a child so often
	cfg           Config
	optionsByName sync.Map             // of Options, by name
	evictors      sync.Map             // of *evictor, by name
	file          atomic.Pointer[file] // nil until something is written

	plainGroup func() []byte // of keys without a separator

	writeMu       sync.Mutex // held until watchers have been told
	watchers      map[string][]func(entry)
	closed        bool
	lastTimestamp int64 // the last write to an evicting collection
	changed       atomic.Pointer[chan struct{}]

	refused, unreadable atomic.Uint64
	overLimit           [2]atomic.Uint64 // those of refused that Config.Bytes and BytesBelow have cost
	lastRefusal         atomic.Pointer[refusal]

	inbound inboundSessions
}

type refusal struct {
	at   time.Time
	text string
}

// itemKey is where an entry lies.
type itemKey struct {
	collection string
	origin     identity.Site
	key        string
}

// entry is an item as stores exchange it.
type entry struct {
	itemKey
	at          int64
	replicateUp bool
	packed      []byte // compressed JSON; empty for a deletion

	proof     []byte // its origin's signature; nil: none
	signedAt  int64  // the time that was signed, if at is earlier
	unchanged bool   // only the proof or the time is new
}

func (e entry) isTombstone() bool { return len(e.packed) == 0 }

// Open opens the store's file, if there is one.
func Open(cfg Config) (*Store, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	s := &Store{cfg: cfg, watchers: map[string][]func(entry){}}
	s.optionsByName.Store(cutoffCollection, Options{Name: cutoffCollection, ReplicateUp: true})
	s.changed.Store(new(make(chan struct{})))
	s.plainGroup = sync.OnceValue(func() []byte { return s.group("") })
	return s, s.reopen()
}

// optionsOf is the shelf of that name. One that this version does not know is kept and passed on for a while.
func (s *Store) optionsOf(name string) Options {
	if k, ok := s.optionsByName.Load(name); ok {
		return k.(Options)
	}
	return Options{Name: name, ReplicateUp: true, Keep: fallbackTTL}
}

// notifyWatchers is called with writing held.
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

// waitForFile returns when there is a file; false when ctx has ended before.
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

func (s *Store) refuse(p itemKey, reason string) {
	s.refused.Add(1)
	s.lastRefusal.Store(&refusal{time.Now(), fmt.Sprintf("%.40q of %.20q %s", p.collection, p.origin, reason)})
}

// Refused counts items that found no room, or came from a site that may not speak for their origin.
func (s *Store) Refused() uint64 { return s.refused.Load() }

// Unreadable counts the times an item could not be opened or decoded.
func (s *Store) Unreadable() uint64 { return s.unreadable.Load() }

// LastRefusal says what was last refused, for a day; else "".
func (s *Store) LastRefusal() string {
	if r := s.lastRefusal.Load(); r != nil && time.Since(r.at) < 24*time.Hour {
		return r.text
	}
	return ""
}

// write takes entries of this node, or of a peer.
func (s *Store) write(list []entry, from *peerCursor) error {
	if len(list) == 0 {
		return nil
	}
	refused, err := s.apply(list, from, time.Now())
	if err == nil {
		err = s.applyCutoffs(list)
	}
	if err == nil && refused > 0 && from == nil {
		err = fmt.Errorf("shelve %d of %d %s: %w", refused, len(list), list[0].collection, ErrFull)
	}
	return err
}

func boolByte(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// Site is the origin of what is written here.
func (s *Store) Site() identity.Site { return s.cfg.Site }
