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
	aheadMax  = 10 * time.Minute    // what a child dates later is dated on arrival, or no honest write could follow it
	forgotten = 90 * 24 * time.Hour // deletions, and items of shelves that only a newer version knows
	sweepEach = time.Hour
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

	shrink   uint // tests halve the room of a child so often
	cfg      Config
	kinds    sync.Map             // of Kind, by name
	evictors sync.Map             // of *evictor, by name
	file     atomic.Pointer[file] // nil until something is written

	plainGroup func() []byte // of keys without a separator

	writing  sync.Mutex // held until watchers have been told
	watchers map[string][]func(entry)
	closed   bool
	dated    int64 // the last write to an evicting collection
	changed  atomic.Pointer[chan struct{}]

	refused, unread atomic.Uint64
	overLimit       [2]atomic.Uint64 // those of refused that Config.Bytes and BytesBelow have cost
	lastRefusal     atomic.Pointer[refusal]

	senders senders
}

type refusal struct {
	at   time.Time
	what string
}

// place is where an entry lies.
type place struct {
	shelf  string
	origin identity.Site
	key    string
}

// entry is an item as stores exchange it.
type entry struct {
	place
	at     int64
	climbs bool
	packed []byte // compressed JSON; empty for a deletion

	proof     []byte // its origin's signature; nil: none
	signedAt  int64  // the time that was signed, if at is earlier
	unchanged bool   // only the proof or the time is new
}

func (e entry) gone() bool { return len(e.packed) == 0 }

// Open opens the store's file, if there is one.
func Open(cfg Config) (*Store, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	s := &Store{cfg: cfg, watchers: map[string][]func(entry){}}
	s.kinds.Store(cutoffs, Kind{Name: cutoffs, Climbs: true})
	s.changed.Store(new(make(chan struct{})))
	s.plainGroup = sync.OnceValue(func() []byte { return s.group("") })
	return s, s.reopen()
}

// kind is the shelf of that name. One that this version does not know is kept and passed on for a while.
func (s *Store) kind(name string) Kind {
	if k, ok := s.kinds.Load(name); ok {
		return k.(Kind)
	}
	return Kind{Name: name, Climbs: true, Keep: forgotten}
}

// tell is called with writing held.
func (s *Store) tell(list []entry) {
	if len(list) > 0 {
		close(*s.changed.Swap(new(make(chan struct{}))))
	}
	for _, e := range list {
		if e.unchanged {
			continue
		}
		for _, watcher := range s.watchers[e.shelf] {
			watcher(e)
		}
	}
}

// used returns when there is a file; false when ctx has ended before.
func (s *Store) used(ctx context.Context) bool {
	for changed := *s.changed.Load(); s.file.Load() == nil; changed = *s.changed.Load() {
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
	return true
}

func (s *Store) refuse(p place, why string) {
	s.refused.Add(1)
	s.lastRefusal.Store(&refusal{time.Now(), fmt.Sprintf("%.40q of %.20q %s", p.shelf, p.origin, why)})
}

// Refused counts items that found no room, or came from a site that may not speak for their origin.
func (s *Store) Refused() uint64 { return s.refused.Load() }

// Unread counts the times an item could not be opened or decoded.
func (s *Store) Unread() uint64 { return s.unread.Load() }

// Trouble says what was last refused, for a day; else "".
func (s *Store) Trouble() string {
	if r := s.lastRefusal.Load(); r != nil && time.Since(r.at) < 24*time.Hour {
		return r.what
	}
	return ""
}

// write takes entries of this node, or of a peer.
func (s *Store) write(list []entry, from *mark) error {
	if len(list) == 0 {
		return nil
	}
	left, err := s.apply(list, from, time.Now())
	if err == nil {
		err = s.enforce(list)
	}
	if err == nil && left > 0 && from == nil {
		err = fmt.Errorf("shelve %d of %d %s: %w", left, len(list), list[0].shelf, ErrFull)
	}
	return err
}

func flag(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// Site is the origin of what is written here.
func (s *Store) Site() identity.Site { return s.cfg.Site }
