package business

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/ml/baseline"
)

const (
	actorsMax       = 100_000 // of all systems
	systemShare     = 5       // one system has at most this part of them
	recentMax       = 16      // addresses and resources of one actor
	maxHistoryHours = 40      // of one actor's views: a working week
	minHistoryHours = 4       // that tell his pace
	minPeers        = 3       // with the actor himself
)

// Memory is what a node knows of the actors of all systems. The zero value is ready.
type Memory struct {
	ActorsMax int // of all systems, for detectors made from now on; 0: 100 000

	Crowded  atomic.Uint64 // actors, and days of use, that were forgotten for want of room
	Withheld atomic.Uint64 // alerts beyond what one check may raise in an hour

	mu      sync.Mutex
	systems map[string]*systemState
}

// Actors is how many actors all systems hold.
func (m *Memory) Actors() (n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.systems {
		r.mu.Lock()
		n += len(r.actors)
		r.mu.Unlock()
	}
	return n
}

// systemState is what is known of one system.
type systemState struct {
	mu                sync.Mutex
	actors            map[string]*actor
	peerBaselines     lruCache[peerGroup, peerBaseline]
	ports             lruCache[netip.AddrPort, time.Time] // odd ones, and when they were told of
	quotas            map[Check]*quota
	lastLoggedRequest time.Time // when a log last told of a request
	days              map[string]*Day
}

func newRecord() *systemState {
	return &systemState{actors: map[string]*actor{}, quotas: map[Check]*quota{}, days: map[string]*Day{}}
}

// quota counts the alerts of one check in one hour.
type quota struct {
	since time.Time
	count int
}

// peerGroup is those who are compared with each other.
type peerGroup struct {
	Role  string `json:"role,omitempty"`
	Named bool   `json:"named,omitempty"` // accounts, not addresses
}

// actor is one account or address. What is exported outlives a restart.
type actor struct {
	peerGroup
	Seen     time.Time           `json:"seen"`
	Hours    []int64             `json:"hours,omitempty"` // views in the last hours that had any
	Hour     int64               `json:"hour,omitempty"`  // the last of them
	Volume   baseline.Volume     `json:"volume,omitzero"`
	Networks baseline.Habit      `json:"networks,omitzero"`
	Told     map[Check]time.Time `json:"told,omitempty"`

	views, calls, exported, bytes, changed, refused window

	resources lruCache[string, window]
	addresses lruCache[netip.Addr, time.Time]
}

// countView counts one, and returns those of the last hour.
func (a *actor) countView(at time.Time) int64 {
	if hour := at.Unix() / 3600; len(a.Hours) == 0 || hour != a.Hour && hour != a.Hour-1 {
		a.Hour, a.Hours = hour, append(a.Hours[max(0, len(a.Hours)-maxHistoryHours):], 0)
	}
	a.Hours[len(a.Hours)-1]++
	return a.views.add(at, time.Hour, 1)
}

func (a *actor) inCooldown(c Check, at time.Time) bool {
	lastAlert, ok := a.Told[c]
	return ok && at.Sub(lastAlert).Abs() < checks[c].cooldown
}

// peerBaseline is how much one of a group views in an hour.
type peerBaseline struct {
	views   int64 // 0: they are too few to tell
	people  int
	usual   int64 // whatever this hour is like
	at      time.Time
	lookups int
}

// peerBaseline is the median over the group, of their usual hour or of this one, whichever is more: a rush that all share is nobody's fault, and one person cannot move it.
func (s *systemState) peerBaseline(of *actor, at time.Time) *peerBaseline {
	y := s.peerBaselines.getOrAdd(of.peerGroup)
	if y.lookups++; y.lookups < len(s.actors) && at.Sub(y.at).Abs() < time.Minute {
		return y
	}
	var usual, now []int64
	*y = peerBaseline{at: at}
	for _, a := range s.actors {
		if a.peerGroup != of.peerGroup || len(a.Hours) == 0 {
			continue
		}
		if n := a.views.sum(at, time.Hour); n > 0 {
			now = append(now, n)
		}
		if closed := a.Hours[:len(a.Hours)-1]; len(closed) > 0 {
			usual = append(usual, Median(closed))
		}
	}
	y.usual = Median(usual)
	for _, views := range [][]int64{usual, now} {
		if len(views) >= minPeers {
			y.views, y.people = max(y.views, Median(views)), max(y.people, len(views))
		}
	}
	return y
}

// allowance is how much busier than the others somebody is known to be. It ends at twice: more cannot be earned by taking a little more each day.
func (b *peerBaseline) allowance(a *actor) float64 {
	if len(a.Hours) <= minHistoryHours || b.usual == 0 {
		return 1.5
	}
	return min(max(float64(Median(a.Hours))/float64(b.usual), 1), 2)
}

// Median returns the lower one, and 0 of nothing.
func Median(values []int64) int64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[(len(values)-1)/2]
}

// evictActors forgets a tenth of the actors: those with the shortest past first, so that a flood of new names pushes out its own kind.
func (s *systemState) evictActors() uint64 {
	names := slices.SortedFunc(maps.Keys(s.actors), func(x, y string) int {
		a, b := s.actors[x], s.actors[y]
		return cmp.Or(cmp.Compare(len(a.Volume.Peaks), len(b.Volume.Peaks)), a.Seen.Compare(b.Seen))
	})
	names = names[:len(names)/10+1]
	for _, name := range names {
		delete(s.actors, name)
	}
	return uint64(len(names))
}

// Save returns what has been learnt; nil if there is no system.
func (m *Memory) Save() ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.systems) == 0 {
		return nil, nil
	}
	all := map[string]json.RawMessage{}
	for name, r := range m.systems {
		r.mu.Lock()
		text, err := json.Marshal(r.actors)
		r.mu.Unlock()
		if err != nil {
			return nil, fmt.Errorf("write down the actors of %s: %w", name, err)
		}
		all[name] = text
	}
	return json.Marshal(all)
}

// Restore reads what Save wrote, before the first detector is made.
func (m *Memory) Restore(text []byte) error {
	var all map[string]map[string]actor
	if err := json.Unmarshal(text, &all); err != nil {
		return fmt.Errorf("read what was learnt of business systems: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.systems = map[string]*systemState{}
	for system, actors := range all {
		m.systems[system] = newRecord()
		for name, a := range actors {
			m.systems[system].actors[name] = &a
		}
	}
	return nil
}

const windowSlots = 12

// window sums amounts over a span that slides in twelfths. It takes memory from its first amount on.
type window struct {
	newest  int64
	amounts []int64 // the newest first
}

func (w *window) add(at time.Time, span time.Duration, amount int64) int64 {
	slot := at.UnixNano() / int64(span/windowSlots)
	switch ahead := slot - w.newest; {
	case w.amounts == nil:
		w.newest, w.amounts = slot, make([]int64, windowSlots)
	case ahead >= windowSlots || ahead <= -windowSlots: // backwards too: a clock that was wrong must not blind it
		w.newest = slot
		clear(w.amounts)
	case ahead > 0:
		w.newest = slot
		copy(w.amounts[ahead:], w.amounts)
		clear(w.amounts[:ahead])
	}
	w.amounts[w.newest-slot] += amount
	return w.sum(at, span)
}

func (w *window) sum(at time.Time, span time.Duration) (total int64) {
	ahead := at.UnixNano()/int64(span/windowSlots) - w.newest
	for i, amount := range w.amounts {
		if ahead+int64(i) < windowSlots {
			total += amount
		}
	}
	return total
}

// lruCache keeps values for the few keys that were used last.
type lruCache[K comparable, V any] []entry[K, V]

type entry[K comparable, V any] struct {
	key   K
	value V
}

// getOrAdd returns the value of a key, good until the next call.
func (c *lruCache[K, V]) getOrAdd(key K) *V {
	e := entry[K, V]{key: key}
	if i := slices.IndexFunc(*c, func(e entry[K, V]) bool { return e.key == key }); i >= 0 {
		e = (*c)[i]
		*c = slices.Delete(*c, i, i+1)
	}
	*c = slices.Insert((*c)[:min(len(*c), recentMax-1)], 0, e)
	return &(*c)[0].value
}
