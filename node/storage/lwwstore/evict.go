package lwwstore

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/s2"
)

// Worth says how an item of an evicting collection is treated.
type Worth int

// An item is evicted only when those of less worth free too little.
const (
	Transient   Worth = iota // evicted first, oldest first
	Established              // outlasts a flood of transient ones
	Referenced               // a person's record refers to it: it is never evicted and does not expire
)

// cutoffs is the collection that replicates evictions. The key of an item is a collection's name, and its time is the cutoff: that origin's items up
// to then are gone, and are not accepted again. Unlike deletions it takes no room for each item. Of two cutoffs the later wins, as of any two writes.
// Earlier releases keep it and pass it on, and keep the items too.
const cutoffs = "cutoffs"

const (
	evictingShare = 6   // one evicting collection may fill this part of Config.Bytes
	evictEvery    = 512 // items of one write, which therefore never needs much room at once
)

// evictor keeps this site's part of one collection within its limit.
type evictor struct {
	kind    Kind
	limit   int64
	worth   func(entry) Worth
	evicted atomic.Uint64

	mu    sync.Mutex
	stuck Usage // when nothing could be evicted; it is tried again an eighth of the limit later
}

// Evict makes the collection drop its oldest items, on all nodes and at the sites above, when this site has limit of them or they fill their share of
// the store. A quarter goes at a time. worth is called during writes, outside the store's lock. Call Evict before the store runs.
//
// Kind.Most should be twice the limit: a peer that catches up gets new items before the cutoff that evicts the old ones.
func (s *Collection[T]) Evict(limit int, worth func(Item[T]) Worth) {
	s.store.evictors.Store(s.kind.Name, &evictor{kind: s.kind, limit: int64(limit), worth: func(e entry) Worth {
		if it := s.item(e); !it.Gone {
			return worth(it)
		}
		return Transient
	}})
}

// Evicted counts the items that this node has chosen to evict.
func (s *Collection[T]) Evicted() uint64 {
	if v := s.store.evictor(s.kind.Name); v != nil {
		return v.evicted.Load()
	}
	return 0
}

func (s *Store) evictor(shelf string) *evictor {
	v, _ := s.evictors.Load(shelf)
	found, _ := v.(*evictor)
	return found
}

// cutoff returns the time up to which the items of p's collection and origin are evicted; 0 if none are.
func (s *Store) cutoff(t tables, p place) int64 {
	where := place{cutoffs, p.origin, p.shelf}
	at, known := t.cutoffs[where]
	if !known {
		if r := row(t.items.Get(s.hide(where))); r.live() {
			at = r.at()
		}
		t.cutoffs[where] = at
	}
	return at
}

func (s *Store) cutOff(t tables, p place, at int64) bool {
	cutoff := s.cutoff(t, p)
	return cutoff != 0 && at <= cutoff && p.shelf != cutoffs
}

// candidate is a row that may be evicted.
type candidate struct {
	key   []byte
	at    int64
	usage Usage
	worth Worth
}

// oldestFirst lists this site's rows of a collection, with deletions.
func (s *Store) oldestFirst(shelf string) (list []candidate, err error) {
	err = s.walk(place{shelf, s.cfg.Site, ""}.bytes(), func(k []byte, r row) {
		list = append(list, candidate{key: bytes.Clone(k), at: r.at(), usage: usageOf(s.unhide(k), r), worth: -1})
	}, func() bool { return true })
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Compare(a.at, b.at) })
	return list, err
}

func (s *Store) worthOf(v *evictor, c *candidate) Worth {
	if c.worth < 0 {
		var e entry
		err := s.view(func(t tables) {
			if r := row(t.items.Get(c.key)); r != nil {
				e = s.open(c.key, r)
			}
		})
		if c.worth = Referenced; err == nil {
			c.worth = v.worth(e)
		}
	}
	return c.worth
}

// writeEvicting writes in parts, and evicts between them.
func (s *Store) writeEvicting(v *evictor, list []entry) (full error) {
	for part := range slices.Chunk(list, evictEvery) {
		if err := s.write(part, nil); errors.Is(err, ErrFull) {
			full = err
		} else if err != nil {
			return err
		}
		if err := s.evict(v, time.Now()); err != nil {
			return err
		}
	}
	return full
}

// evict brings a collection back to three quarters of its limit, if it has reached that.
func (s *Store) evict(v *evictor, now time.Time) error {
	if !v.mu.TryLock() { // another writer does it
		return nil
	}
	defer v.mu.Unlock()
	have, limit := s.usage(v.kind.Name), Usage{Items: v.limit, Bytes: cmp.Or(s.cfg.Bytes, roomOwn) / evictingShare}
	if have.Items < limit.Items && have.Bytes < limit.Bytes {
		v.stuck = Usage{}
		return nil
	}
	if have.minus(v.stuck).within(limit, 1) {
		return nil
	}
	list, err := s.oldestFirst(v.kind.Name)
	if err != nil {
		return err
	}
	for spared := Established; spared <= Referenced; spared++ {
		left, n := have, 0
		for i := 0; i < len(list) && (!left.within(limit, 6) || n > 0 && list[i].at == list[n-1].at); i++ {
			if s.worthOf(v, &list[i]) < spared {
				left, n = left.minus(list[i].usage), i+1
			}
		}
		// What is spared is written again, which is worth it only for an eighth of the limit.
		freed := have.minus(left)
		if n == 0 || !left.within(limit, 7) && (spared < Referenced || freed.within(limit, 1)) {
			continue
		}
		cutoff := list[n-1].at
		for n < len(list) && list[n].at == cutoff {
			n++
		}
		kept := slices.DeleteFunc(list[:n], func(c candidate) bool { return s.worthOf(v, &c) < spared })
		if err := s.redate(kept, cutoff+1, now); err != nil {
			return err
		}
		v.stuck = Usage{}
		v.evicted.Add(uint64(freed.Items))
		return s.write([]entry{{place: place{cutoffs, s.cfg.Site, v.kind.Name}, at: cutoff, climbs: v.kind.Climbs, packed: s2.Encode(nil, []byte("true"))}}, nil)
	}
	v.stuck = have
	return nil
}

// redate moves rows to times from at on, in their order. That is no later than needed, so that a write which another node has made meanwhile still wins.
func (s *Store) redate(list []candidate, at int64, now time.Time) error {
	for page := range slices.Chunk(list, pageRows) {
		err := s.update(func(t tables) (done []entry, _ error) {
			for i, c := range page {
				old := row(t.items.Get(c.key))
				if !old.live() || old.at() != c.at {
					continue
				}
				e, next := s.open(c.key, old), t.next(now)
				if e.gone() { // it cannot be read, and must not travel as a deletion
					continue
				}
				e.at, e.unchanged = at+int64(i), true
				if err := errors.Join(s.replace(t, e.place, c.key, old, s.seal(e, c.key, next, now)), t.log.SetSequence(next)); err != nil {
					return nil, err
				}
				done = append(done, e)
			}
			return done, nil
		})
		if at += int64(len(page)); err != nil {
			return err
		}
	}
	return nil
}

// renew keeps referenced items from expiring: those in the last quarter of their time get half of it back.
func (s *Store) renew(now time.Time) (err error) {
	s.evictors.Range(func(_, value any) bool {
		v := value.(*evictor)
		if v.kind.Keep == 0 {
			return true
		}
		list, failed := s.oldestFirst(v.kind.Name)
		due := now.Add(-v.kind.Keep / 4 * 3).UnixNano()
		list = slices.DeleteFunc(list, func(c candidate) bool { return c.at > due || s.worthOf(v, &c) < Referenced })
		err = errors.Join(err, failed, s.redate(list, now.Add(-v.kind.Keep/2).UnixNano(), now))
		return true
	})
	return err
}
