package threatintel

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/lwwstore"
)

const (
	sightingsMax  = 20_000 // per site
	flushInterval = 2 * time.Second
)

// Sighting summarises how often and when an indicator's value, such as an address or a domain, has occurred at one
// site.
type Sighting struct {
	Site  string    `json:"site,omitempty"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Hits counts the live matches since the value became an indicator, and Today those of today in Beijing time.
	Hits  uint32 `json:"hits" doc:"since it is known"`
	Today uint32 `json:"today" doc:"of those, by Beijing time"`
	// Stored counts the matching events from before the value became an indicator. A search of the event store finds
	// them.
	Stored uint32 `json:"stored" doc:"events from before"`
}

func (s *Sighting) add(sighting Sighting) {
	s.First = timeutil.Earlier(s.First, sighting.First)
	if sighting.Last.After(s.Last) {
		s.Last = sighting.Last
		s.Site = sighting.Site
	}
	s.Hits = s.Hits + sighting.Hits
	s.Today = s.Today + sighting.Today
	s.Stored = s.Stored + sighting.Stored
}

// nodeSighting is the sighting that one node has recorded. Key identifies the indicator. No sighting records which
// hosts or users were involved.
//
// A private sighting is not replicated to the sites above. Sightings of TLP:RED indicators and of mail addresses are
// private.
type nodeSighting struct {
	Sighting
	Key string `json:"key"`
	Day int64  `json:"day"` // the day to which Today refers

	private bool
}

// today returns the number of days since 1970, in Beijing time. claim.Day is 24 hours.
func today() int64 { return time.Now().Add(chinatime.Offset).Unix() / int64(claim.Day.Seconds()) }

// current returns the sighting, with Today cleared if it refers to another day.
func (s nodeSighting) current() Sighting {
	if s.Day != today() {
		s.Today = 0
	}
	return s.Sighting
}

// sightingID identifies a sighting in the observation store. origin is the site that recorded it. name is its name in
// the collection, which consists of the hash of the indicator's key, a slash and the node's name.
type sightingID struct {
	origin  identity.Site
	name    string
	private bool
}

// sightings buffers hits in memory and writes them to the observation store, a replicated last-write-wins store. It
// also keeps an index of all stored sightings, including those that the sites below have replicated to this one.
type sightings struct {
	cfg         Config
	collections map[bool]*lwwstore.Collection[nodeSighting] // by whether the sightings are private
	dropped     atomic.Uint64
	wake        chan struct{}
	flushMu     sync.Mutex

	pendingMu sync.Mutex // taken on the packet path, so readers never hold it
	pending   map[string]nodeSighting

	mu          sync.Mutex
	byIndicator map[string]map[sightingID]nodeSighting
	// indicatorKeys maps each sighting in byIndicator to the key of its indicator.
	indicatorKeys map[sightingID]string
}

func openSightings(cfg Config) (s *sightings, err error) {
	s = &sightings{
		cfg:           cfg,
		collections:   map[bool]*lwwstore.Collection[nodeSighting]{},
		wake:          make(chan struct{}, 1),
		pending:       map[string]nodeSighting{},
		byIndicator:   map[string]map[sightingID]nodeSighting{},
		indicatorKeys: map[sightingID]string{},
	}
	for private, name := range map[bool]string{false: "intel-sightings", true: "intel-private-sightings"} {
		s.collections[private] = lwwstore.NewCollection[nodeSighting](cfg.Observations, lwwstore.Options{
			Name:             name,
			ReplicateUp:      !private,
			MaxKeysPerOrigin: sightingsMax,
			Rolling:          true,
			TTL:              180 * claim.Day,
		})
		err = errors.Join(err, s.collections[private].Watch(func(it lwwstore.Item[nodeSighting]) {
			s.updateIndex(sightingID{it.Origin, it.Key, private}, it.Value)
		}))
	}
	return s, err
}

// updateIndex applies a change from the observation store. An empty sighting means that the item was deleted.
func (s *sightings) updateIndex(id sightingID, sighting nodeSighting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Remove the previous version of the sighting, if any, from both maps.
	delete(s.byIndicator[s.indicatorKeys[id]], id)
	if len(s.byIndicator[s.indicatorKeys[id]]) == 0 {
		delete(s.byIndicator, s.indicatorKeys[id])
	}
	delete(s.indicatorKeys, id)
	const maxKeyBytes = 5000
	if sighting.Key == "" || len(sighting.Key) > maxKeyBytes {
		return
	}
	if s.byIndicator[sighting.Key] == nil {
		s.byIndicator[sighting.Key] = map[sightingID]nodeSighting{}
	}
	sighting.Site = id.origin.String()
	s.byIndicator[sighting.Key][id] = sighting
	s.indicatorKeys[id] = sighting.Key
}

func (s *sightings) hit(e *Entry, at time.Time) {
	s.record(e, Sighting{First: at, Last: at, Hits: 1, Today: 1})
}

// record adds seen to the pending sighting of the indicator e, for the next flush. If too many indicators are pending,
// the sighting is dropped and only counted.
func (s *sightings) record(e *Entry, seen Sighting) {
	s.pendingMu.Lock()
	defer s.pendingMu.Unlock()
	sighting, known := s.pending[e.Key]
	if !known && len(s.pending) == sightingsMax {
		s.dropped.Add(1)
		return
	}
	sighting.add(seen)
	sighting.Key = e.Key
	sighting.private = e.isPrivate() || e.Kind == "email"
	s.pending[e.Key] = sighting
	task.Signal(s.wake)
}

// run flushes the pending sightings, at most once per flushInterval, until ctx ends.
func (s *sightings) run(ctx context.Context) {
	defer s.flush()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-s.wake:
			s.flush()
		}
		task.Sleep(ctx, flushInterval)
	}
}

// flush adds the pending sightings to this node's earlier totals, and writes the sums to the observation store.
func (s *sightings) flush() {
	s.flushMu.Lock()
	defer s.flushMu.Unlock()
	s.pendingMu.Lock()
	pending := s.pending
	s.pending = map[string]nodeSighting{}
	s.pendingMu.Unlock()
	// There is one batch for the private sightings and one for the others.
	batches := map[bool]map[string]nodeSighting{false: {}, true: {}}
	s.mu.Lock()
	for indicatorKey, sighting := range pending {
		name := hashKey(indicatorKey) + "/" + s.cfg.Node
		ownID := sightingID{origin: s.cfg.Site, name: name, private: sighting.private}
		sum := s.byIndicator[indicatorKey][ownID].current()
		// Take the maximum instead of the sum, because a repeated search of the event store finds the same events.
		stored := max(sum.Stored, sighting.Stored)
		sum.add(sighting.Sighting)
		sum.Stored = stored
		batches[sighting.private][name] = nodeSighting{Sighting: sum, Key: indicatorKey, Day: today()}
	}
	s.mu.Unlock()
	for private, batch := range batches {
		if len(batch) == 0 {
			continue
		}
		err := s.collections[private].PutAll(batch)
		// Evict enough of the oldest sightings for this batch, plus a twentieth of the limit, and try again.
		if errors.Is(err, lwwstore.ErrFull) {
			evicted := s.oldest(private, len(batch)+sightingsMax/20)
			deleteErr := s.collections[private].Delete(evicted...)
			putErr := s.collections[private].PutAll(batch)
			err = cmp.Or(deleteErr, putErr)
		}
		if err == nil {
			continue
		}
		totalLost := s.dropped.Add(uint64(len(batch)))
		if isFirstLoss := totalLost == uint64(len(batch)); isFirstLoss {
			s.cfg.Logger.Warn("sightings are not recorded; further ones are only counted", "error", err)
		}
	}
}

// oldest returns the names of up to limit of this site's least recently seen sightings, for eviction. Without eviction,
// sightings of Internet scanners would fill the collection, however large it is.
func (s *sightings) oldest(private bool, limit int) (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lastSeen := map[string]time.Time{}
	for id, indicatorKey := range s.indicatorKeys {
		if id.origin == s.cfg.Site && id.private == private {
			lastSeen[id.name] = s.byIndicator[indicatorKey][id].Last
		}
	}
	names = slices.SortedFunc(maps.Keys(lastSeen), func(a, b string) int { return lastSeen[a].Compare(lastSeen[b]) })
	return names[:min(limit, len(names))]
}

// bySite returns one sighting for each site that has seen the indicator with the given key, ordered by first sighting.
// It includes only the sites for which within returns true.
func (s *sightings) bySite(indicatorKey string, within func(identity.Site) bool) []Sighting {
	s.mu.Lock()
	defer s.mu.Unlock()
	sites := map[identity.Site]Sighting{}
	for id, sighting := range s.byIndicator[indicatorKey] {
		if sum := sites[id.origin]; within(id.origin) {
			sum.add(sighting.current())
			sites[id.origin] = sum
		}
	}
	return slices.SortedFunc(maps.Values(sites), func(a, b Sighting) int {
		return cmp.Or(a.First.Compare(b.First), cmp.Compare(a.Site, b.Site))
	})
}

// totals returns, for each indicator key, the sum of the sightings of the sites for which within returns true. The Site
// of a sum is the site that saw the indicator last.
func (s *sightings) totals(within func(identity.Site) bool) map[string]Sighting {
	s.mu.Lock()
	defer s.mu.Unlock()
	sums := map[string]Sighting{}
	for id, indicatorKey := range s.indicatorKeys {
		if sum := sums[indicatorKey]; within(id.origin) {
			sum.add(s.byIndicator[indicatorKey][id].current())
			sums[indicatorKey] = sum
		}
	}
	return sums
}
