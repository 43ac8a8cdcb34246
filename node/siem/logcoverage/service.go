// Package logcoverage records which kinds of log each host sends, and reports which built-in detections have the data
// that they need.
//
// Each node writes its own records to the observation store, so that nodes never overwrite each other. Reports merge
// the records of all nodes. Times are those of arrival, because a host's clock may be wrong.
package logcoverage

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/coverage"
	"fengsui/capture/windows"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/lwwstore"
)

const (
	// maxRecords limits the pairs of a host and a node that receives its logs.
	maxRecords = 40_000
	// A host is established once it has sent logs for establishedAfter. Established hosts are evicted last. They may
	// take only half of maxRecords, so that there are always enough other records to evict.
	establishedAfter = 24 * time.Hour

	retention     = 30 * 24 * time.Hour
	flushInterval = 10 * time.Second
	// resolution is how old a stored arrival time must be before it is updated.
	resolution = 15 * time.Minute
	// A kind of log that normally arrives often counts as stopped after logWindow of silence, which is longer than a
	// holiday week. Captured traffic has no such pauses, so it counts as stopped after trafficWindow.
	logWindow     = 10 * 24 * time.Hour
	trafficWindow = time.Hour
)

// Config connects a Service to its node.
type Config struct {
	Site         identity.Site
	Node         string
	Observations *lwwstore.Store
	Clock        *clockguard.Guard
	Logger       *slog.Logger
	// Packets counts the packets that this node has captured from its interfaces.
	Packets func() uint64
	// Detections lists all built-in detections with their state.
	Detections func() ([]api.BuiltinDetection, error)
}

// record holds what one node has received from one host. It is never changed once stored.
type record struct {
	Host        string               `json:"host"`
	First       time.Time            `json:"first"`
	Established bool                 `json:"established,omitempty"`
	Seen        map[string]time.Time `json:"seen"` // the last arrival of each kind of log, by the kind's ID
	// Values has the last arrival of each value that should hold message codes, by its ID in a [windows.CodeSet].
	Values map[string]valueArrival `json:"values,omitempty"`
}

// valueArrival says when a value last arrived, and whether it was a translation that could not be undone.
type valueArrival struct {
	At         time.Time `json:"at"`
	Translated bool      `json:"translated,omitempty"`
}

// arrival sums up the logs that have come from a host since the last flush.
type arrival struct {
	kinds                coverage.Set
	readable, translated windows.CodeSet // the results of [windows.InspectCodes]
}

func (a arrival) merge(b arrival) arrival {
	return arrival{a.kinds | b.kinds, a.readable | b.readable, a.translated | b.translated}
}

// listValues reports for the ID of each value that has arrived whether it was translated at least once.
func (a arrival) listValues() map[string]bool {
	isTranslated := map[string]bool{}
	for _, id := range (a.readable | a.translated).IDs() {
		isTranslated[id] = a.translated&windows.LookupCodeSet(id) != 0
	}
	return isTranslated
}

// Service is safe for concurrent use.
type Service struct {
	cfg        Config
	now        func() time.Time
	maxRecords int
	store      *lwwstore.Collection[record]
	traffic    *lwwstore.Collection[time.Time] // by node: when it last captured a packet

	flushes atomic.Uint64 // counts the flushes; after each, an Observer reports the same hosts and kinds again
	refused atomic.Uint64 // arrivals from new hosts that found no room in pending

	flushMu     sync.Mutex
	lastPackets uint64

	mu          sync.Mutex
	pending     map[string]arrival // by host
	records     map[string]record  // a copy of the store
	established int                // the number of records that are Established
}

// New returns a service with the stored records.
func New(cfg Config) (*Service, error) { return newService(cfg, maxRecords) }

func newService(cfg Config, limit int) (*Service, error) {
	s := &Service{
		cfg:        cfg,
		now:        cfg.Clock.Now,
		maxRecords: limit,
		pending:    map[string]arrival{},
		records:    map[string]record{},
		store: lwwstore.NewCollection[record](cfg.Observations,
			lwwstore.Options{Name: "log-hosts", MaxKeysPerOrigin: 2 * limit, TTL: retention}),
		traffic: lwwstore.NewCollection[time.Time](cfg.Observations,
			lwwstore.Options{Name: "traffic-seen", TTL: retention}),
	}
	// Evict enables eviction, which starts at limit records. MaxKeysPerOrigin above is twice that, because a node that
	// is catching up receives new records before it learns of the eviction of old ones.
	s.store.Evict(limit, func(it lwwstore.Item[record]) lwwstore.Priority {
		if it.Value.Established {
			return lwwstore.Established
		}
		return lwwstore.Transient
	})
	return s, s.store.Watch(s.applyStored)
}

// applyStored keeps s.records and s.established in step with a change in the store.
func (s *Service) applyStored(it lwwstore.Item[record]) {
	if it.Origin != s.cfg.Site {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.records[it.Key].Established {
		s.established--
	}
	if it.Deleted {
		delete(s.records, it.Key)
		return
	}
	s.records[it.Key] = it.Value
	if it.Value.Established {
		s.established++
	}
}

// Dropped counts the hosts that were refused or evicted for lack of space.
func (s *Service) Dropped() uint64 { return s.refused.Load() + s.store.Evicted() }

func (s *Service) keyOf(host string) string { return s.cfg.Node + "/" + host }

// addArrival notes that logs have come from a host.
func (s *Service) addArrival(host string, a arrival) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Once pending holds a quarter of maxRecords, refuse hosts that are neither pending nor stored.
	if s.pending[host].kinds == 0 && len(s.pending) >= s.maxRecords/4 && s.records[s.keyOf(host)].Host == "" {
		s.refused.Add(1)
		return
	}
	s.pending[host] = s.pending[host].merge(a)
}

// Run periodically stores the pending arrivals, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		task.Tick(ctx, flushInterval)
		if err := s.flush(); err != nil {
			s.cfg.Logger.Warn("the kinds of log that hosts send could not be stored", "error", err)
		}
	}
	return nil
}

func (s *Service) flush() error {
	s.flushMu.Lock()
	defer s.flushMu.Unlock()
	now := s.now()
	var err error
	if changed := s.takeChanges(now); len(changed) > 0 {
		err = s.store.PutAll(changed)
	}
	return errors.Join(err, s.storeTraffic(now))
}

// takeChanges empties pending, and returns the records that must be written.
func (s *Service) takeChanges(now time.Time) map[string]record {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := map[string]record{}
	established := s.established
	for host, a := range s.pending {
		key := s.keyOf(host)
		r, isKnown := s.records[key]
		if !r.isOutdated(a, now) {
			continue
		}
		if !isKnown {
			r = record{Host: host, First: now}
		}
		if !r.Established && now.Sub(r.First) >= establishedAfter && established < s.maxRecords/2 {
			r.Established = true
			established++
		}
		changed[key] = r.withArrival(a, now)
	}
	clear(s.pending)
	s.flushes.Add(1)
	return changed
}

func (r record) isOutdated(a arrival, now time.Time) bool {
	for i, k := range coverage.Kinds() {
		if a.kinds.Has(i) && now.Sub(r.Seen[k.ID]) >= resolution {
			return true
		}
	}
	for id, isTranslated := range a.listValues() {
		if stored := r.Values[id]; stored.Translated != isTranslated || now.Sub(stored.At) >= resolution {
			return true
		}
	}
	return false
}

func (r record) withArrival(a arrival, now time.Time) record {
	seen := map[string]time.Time{}
	maps.Copy(seen, r.Seen)
	for i, k := range coverage.Kinds() {
		// A clock that was set back must not make a log look older.
		if a.kinds.Has(i) && now.After(seen[k.ID]) {
			seen[k.ID] = now.UTC().Truncate(time.Second)
		}
	}
	r.Seen = seen
	values := map[string]valueArrival{}
	maps.Copy(values, r.Values)
	for id, isTranslated := range a.listValues() {
		values[id] = valueArrival{At: now.UTC(), Translated: isTranslated}
	}
	r.Values = values
	return r
}

// storeTraffic records the current time if this node has captured packets since the last flush.
func (s *Service) storeTraffic(now time.Time) error {
	packets := s.cfg.Packets()
	hasGrown := packets > s.lastPackets
	s.lastPackets = packets
	if !hasGrown {
		return nil
	}
	stored, _, err := s.traffic.Get(s.cfg.Site, s.cfg.Node)
	if err != nil || now.Sub(stored).Abs() < resolution {
		return err
	}
	return s.traffic.Put(s.cfg.Node, now)
}

// hasTraffic reports whether any node of the site captures packets.
func (s *Service) hasTraffic() (bool, error) {
	found := false
	err := s.traffic.Each(s.cfg.Site, "", func(it lwwstore.Item[time.Time]) bool {
		found = s.now().Sub(it.Value) < trafficWindow
		return !found
	})
	return found, err
}
