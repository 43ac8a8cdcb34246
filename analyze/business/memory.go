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
	actorsMax       = 100_000 // across all systems
	systemShare     = 5       // one system gets at most 1/systemShare of the actors
	lruCapacity     = 16      // addresses and resources per actor
	maxHistoryHours = 40      // hours of view counts per actor: a working week
	minHistoryHours = 4       // hours needed to estimate an actor's usual rate
	minPeers        = 3       // including the actor
)

// Memory holds a node's state about the actors of all monitored business systems. An actor is an account or an address
// that uses such a system. A view is an action of an actor that only reads data. A Check is one kind of anomaly that
// raises an alert. The zero value is ready to use.
type Memory struct {
	ActorsMax int // across all systems, for detectors created afterwards; 0 means 100 000

	Crowded  atomic.Uint64 // actors and days of statistics evicted because of size limits
	Withheld atomic.Uint64 // alerts suppressed by the hourly quota of a check

	mu      sync.Mutex
	systems map[string]*systemState
}

// Actors returns the number of actors in all systems.
func (m *Memory) Actors() (n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, state := range m.systems {
		state.mu.Lock()
		n += len(state.actors)
		state.mu.Unlock()
	}
	return n
}

// systemState holds the counters and history of one system.
type systemState struct {
	mu            sync.Mutex
	actors        map[string]*actor
	peerBaselines lruCache[peerGroup, peerBaseline]
	// ports holds the server ports that were seen but are missing from the system's description, with the time of their
	// last alert.
	ports  lruCache[netip.AddrPort, time.Time]
	quotas map[Check]*quota
	// lastLoggedRequest is the time of the last request seen in a log. Within an hour of it, requests seen in traffic
	// are skipped as copies of logged ones.
	lastLoggedRequest time.Time
	// days holds the system's daily statistics, by date in Beijing time.
	days map[string]*Day
}

func newSystemState() *systemState {
	return &systemState{actors: map[string]*actor{}, quotas: map[Check]*quota{}, days: map[string]*Day{}}
}

// quota counts the alerts of one check in one hour.
type quota struct {
	since time.Time
	count int
}

// peerGroup identifies a set of actors that are compared with each other.
type peerGroup struct {
	Role  string `json:"role,omitempty"`
	Named bool   `json:"named,omitempty"` // the actors are accounts, not addresses
}

// actor is the state of one account or address. Its exported fields survive a restart. Volume learns how many rows the
// actor usually reads, and Networks learns where it usually connects from. Told holds the time of each check's last
// alert about the actor.
type actor struct {
	peerGroup
	Seen     time.Time           `json:"seen"`
	Hours    []int64             `json:"hours,omitempty"` // view counts of the most recent active hours
	Hour     int64               `json:"hour,omitempty"`  // the latest of those hours, as Unix time / 3600
	Volume   baseline.Volume     `json:"volume,omitzero"`
	Networks baseline.Habit      `json:"networks,omitzero"`
	Told     map[Check]time.Time `json:"told,omitempty"`

	// These sum up recent activity: calls over the last minute, and the others over the last hour. calls counts
	// requests other than SQL statements. refusals counts the refused attempts to open a page meant for other roles.
	views, calls, exportedRows, exportedBytes, changedRows, refusals slidingSum

	// resources counts the last minute's requests for each resource. addresses holds the last use of each address.
	resources lruCache[string, slidingSum]
	addresses lruCache[netip.Addr, time.Time]
}

// countView counts one view and returns the number of views in the last hour.
func (a *actor) countView(at time.Time) int64 {
	// Begin a new hourly count, unless the view belongs to the latest hour or arrives late from the one before.
	hour := at.Unix() / 3600
	inLatestHour := hour == a.Hour || hour == a.Hour-1
	if len(a.Hours) == 0 || !inLatestHour {
		a.Hour = hour
		recent := a.Hours[max(0, len(a.Hours)-maxHistoryHours):]
		a.Hours = append(recent, 0)
	}
	a.Hours[len(a.Hours)-1]++
	return a.views.add(at, time.Hour, 1)
}

func (a *actor) inCooldown(c Check, at time.Time) bool {
	lastAlert, ok := a.Told[c]
	return ok && at.Sub(lastAlert).Abs() < checks[c].cooldown
}

// peerBaseline is how many views a typical member of a peer group makes in an hour.
type peerBaseline struct {
	views      int64 // 0 if there are too few peers
	peerCount  int
	usual      int64 // median of past hours, ignoring the current one
	computedAt time.Time
	lookups    int
}

// baselineFor returns the baseline of an actor's group. It is the higher of two medians across the members: that of
// their usual hourly views, and that of their views in the last hour. A rush that affects everyone then raises no
// alert, and one person cannot move the baseline.
func (s *systemState) baselineFor(subject *actor, computedAt time.Time) *peerBaseline {
	cached := s.peerBaselines.getOrAdd(subject.peerGroup)
	cached.lookups++
	// Recomputing reads every actor, so reuse the result for up to a minute, or for as many lookups as there are
	// actors.
	if cached.lookups < len(s.actors) && computedAt.Sub(cached.computedAt).Abs() < time.Minute {
		return cached
	}
	var usual, lastHour []int64
	*cached = peerBaseline{computedAt: computedAt}
	for _, a := range s.actors {
		if a.peerGroup != subject.peerGroup || len(a.Hours) == 0 {
			continue
		}
		if n := a.views.sum(computedAt, time.Hour); n > 0 {
			lastHour = append(lastHour, n)
		}
		if pastHours := a.Hours[:len(a.Hours)-1]; len(pastHours) > 0 {
			usual = append(usual, Median(pastHours))
		}
	}
	cached.usual = Median(usual)
	for _, views := range [][]int64{usual, lastHour} {
		if len(views) >= minPeers {
			cached.views = max(cached.views, Median(views))
			cached.peerCount = max(cached.peerCount, len(views))
		}
	}
	return cached
}

// allowance returns the factor by which an actor is usually busier than its peers. It is capped at 2, so that an actor
// cannot raise its threshold by reading a little more each day.
func (b *peerBaseline) allowance(a *actor) float64 {
	if len(a.Hours) <= minHistoryHours || b.usual == 0 {
		// There is too little history, so use the middle of the range from 1 to 2.
		return 1.5
	}
	return min(max(float64(Median(a.Hours))/float64(b.usual), 1), 2)
}

// Median returns the lower median of values, or 0 if there are none.
func Median(values []int64) int64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[(len(values)-1)/2]
}

// evictActors removes a tenth of the actors and returns their number. Those with the shortest history go first, so that
// a flood of new names evicts only other new names.
func (s *systemState) evictActors() uint64 {
	names := slices.SortedFunc(maps.Keys(s.actors), func(x, y string) int {
		// Volume records peaks of the actor's reading over time, so their number measures the length of its history.
		a, b := s.actors[x], s.actors[y]
		return cmp.Or(cmp.Compare(len(a.Volume.Peaks), len(b.Volume.Peaks)), a.Seen.Compare(b.Seen))
	})
	names = names[:len(names)/10+1]
	for _, name := range names {
		delete(s.actors, name)
	}
	return uint64(len(names))
}

// Save serializes the learned state. It returns nil if there are no systems.
func (m *Memory) Save() ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.systems) == 0 {
		return nil, nil
	}
	all := map[string]json.RawMessage{}
	for name, state := range m.systems {
		state.mu.Lock()
		text, err := json.Marshal(state.actors)
		state.mu.Unlock()
		if err != nil {
			return nil, fmt.Errorf("save the actors of %s: %w", name, err)
		}
		all[name] = text
	}
	return json.Marshal(all)
}

// Restore loads the output of Save. Call it before the first detector is created.
func (m *Memory) Restore(text []byte) error {
	var all map[string]map[string]actor
	if err := json.Unmarshal(text, &all); err != nil {
		return fmt.Errorf("read the learned state of business systems: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.systems = map[string]*systemState{}
	for system, actors := range all {
		m.systems[system] = newSystemState()
		for name, a := range actors {
			m.systems[system].actors[name] = &a
		}
	}
	return nil
}

const windowSlots = 12

// slidingSum is the sum of the amounts in a sliding time window. The window is divided into twelve slots of equal
// length, which are numbered from the Unix epoch. A slidingSum allocates on the first add.
type slidingSum struct {
	newestSlot int64
	amounts    []int64 // by slot, the newest first
}

// add adds amount at the given time, and returns the total of the span that ends then.
func (s *slidingSum) add(at time.Time, span time.Duration, amount int64) int64 {
	slot := at.UnixNano() / int64(span/windowSlots)
	slotsAhead := slot - s.newestSlot
	switch {
	case s.amounts == nil:
		s.newestSlot = slot
		s.amounts = make([]int64, windowSlots)
	case slotsAhead >= windowSlots || slotsAhead <= -windowSlots:
		// also reset on a jump back, to recover from a wrong clock
		s.newestSlot = slot
		clear(s.amounts)
	case slotsAhead > 0:
		s.newestSlot = slot
		copy(s.amounts[slotsAhead:], s.amounts)
		clear(s.amounts[:slotsAhead])
	}
	// The index is 0 unless the amount arrives late and belongs to an older slot.
	s.amounts[s.newestSlot-slot] += amount
	return s.sum(at, span)
}

// sum returns the total of the slots that are still within the span that ends at the given time.
func (s *slidingSum) sum(at time.Time, span time.Duration) (total int64) {
	slotsAhead := at.UnixNano()/int64(span/windowSlots) - s.newestSlot
	for i, amount := range s.amounts {
		if slotsAhead+int64(i) < windowSlots {
			total += amount
		}
	}
	return total
}

// lruCache holds the values of the lruCapacity most recently used keys.
type lruCache[K comparable, V any] []entry[K, V]

type entry[K comparable, V any] struct {
	key   K
	value V
}

// getOrAdd marks key as recently used and returns its value, adding a zero value if needed. The pointer is valid until
// the next call.
func (c *lruCache[K, V]) getOrAdd(key K) *V {
	e := entry[K, V]{key: key}
	if i := slices.IndexFunc(*c, func(e entry[K, V]) bool { return e.key == key }); i >= 0 {
		e = (*c)[i]
		*c = slices.Delete(*c, i, i+1)
	}
	*c = slices.Insert((*c)[:min(len(*c), lruCapacity-1)], 0, e)
	return &(*c)[0].value
}
