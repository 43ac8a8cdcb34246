package scenario

import (
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/scenario/internal/beacon"
	"fengsui/analyze/scenario/internal/logins"
)

// Limits on the keys of all steps together. A scenario describes an attack as a sequence of steps, each of which
// selects certain events. A key is the value, such as an address or an account, for which a step accumulates events. A
// key takes about 300 bytes, and a few kilobytes at worst.
const (
	keysMax   = 1 << 19
	stepShare = 16 // one step may hold at most 1/stepShare of all keys
)

// Memory holds the gauges of a node. A gauge accumulates the events of one step for one key until it triggers; examples
// are a leaky bucket and a baseline of normal behaviour. A beacon gauge looks for command-and-control traffic in a
// host's calls to a server. The zero value is ready to use.
type Memory struct {
	KeysMax int // limit for all steps together, used by detectors made from now on; 0 means keysMax

	evicted, backdated atomic.Uint64
	census             beacon.Census  // records who uses each server; shared by all beacon gauges
	answers            beacon.Answers // the addresses that DNS has given; not saved
	logins             logins.Tracker

	mu     sync.Mutex
	tables map[string]*table // one table for each step, by the ID of the step
}

// Evicted returns the number of keys that were dropped because a table was full.
func (m *Memory) Evicted() uint64 { return m.evicted.Load() + m.census.Evicted() }

// EvictedStepKeys is like Evicted, without the servers of beacon detection.
func (m *Memory) EvictedStepKeys() uint64 { return m.evicted.Load() }

// SetMaxServers limits the servers and TLS clients that beacon detection knows. 0 is the default.
func (m *Memory) SetMaxServers(servers int) { m.census.SetLimit(servers) }

// Servers returns how many servers and TLS clients beacon detection knows, and how many recurring ones it has forgotten.
func (m *Memory) Servers() (held int64, lost uint64) { return m.census.Usage() }

// Keys returns the number of keys in all steps.
func (m *Memory) Keys() (n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.tables {
		t.mu.Lock()
		n += len(t.keys)
		t.mu.Unlock()
	}
	return n
}

// Backdated returns the number of log events that were dated long before the newest event of their key, and therefore
// went into a separate gauge. An event counts once for each step that selected it.
func (m *Memory) Backdated() uint64 { return m.backdated.Load() }

// table holds the keys of one step.
type table struct {
	gaugeKind string

	mu   sync.Mutex
	keys map[string]*keyState
	lru  keyQueue
}

func newTable(gauge string) *table { return &table{gaugeKind: gauge, keys: map[string]*keyState{}} }

// keyState is the state of one step for one key.
type keyState struct {
	key            string
	gauge          gauge
	lastSeen       time.Time
	count          int         // number of the key's events; halved by evictKeys
	events         []uint64    // sequence numbers of the key's latest events
	lastCompletion *completion // set when the gauge last triggered; nil if it never has
	backdatedState *keyState   // separate state for logs that are dated long before lastSeen; it is not saved

	previous, next *keyState // neighbours in the table's keyQueue
	firstEvents    [2]uint64 // backs events at first, because most keys see few
}

// completion records that a key has completed a step and all steps before it. It is immutable.
type completion struct {
	triggeredAt time.Time // time of the event that completed the step; the next step must not be earlier
	keyLastSeen time.Time // time of the key's newest event at completion; the next step's time limit counts from it
	reasons     []reason
	events      []uint64
	// wasSuppressed keeps an excepted request from starting a quiet period, in which an attack would raise nothing.
	wasSuppressed bool
}

// findCompletion returns the key's completion of this table's step, if an event at time at may continue the scenario
// from it. That event must not precede the completion, and must follow it by no more than within. Both the key's main
// state and its backdatedState are searched. The result is nil if there is no such completion.
func (t *table) findCompletion(key []byte, at time.Time, within time.Duration) *completion {
	t.mu.Lock()
	defer t.mu.Unlock()
	for state := t.keys[string(key)]; state != nil; state = state.backdatedState {
		if state.lastCompletion.isFollowedAt(at, within) {
			return state.lastCompletion
		}
	}
	return nil
}

// findOrCreateKey returns the state of a key, creating it if necessary. activeStep embeds the table of its step, and
// the caller must hold that table's mu.
func (as *activeStep) findOrCreateKey(key []byte, at time.Time) *keyState {
	if state := as.keys[string(key)]; state != nil {
		as.lru.moveToBack(state)
		return state
	}
	as.evictKeys(at)
	// A key beyond the step's reserved number is taken from the spare pool that all steps share; see divideKeys.
	if len(as.keys) >= as.reservedKeys {
		as.spareKeys.Add(-1)
	}
	state := &keyState{key: string(key), gauge: gauges[as.table.gaugeKind].make()}
	state.events = state.firstEvents[:0]
	as.insertKey(state)
	return state
}

func (t *table) insertKey(state *keyState) {
	t.keys[state.key] = state
	t.lru.pushBack(state)
}

// evictKeys removes idle keys, and also active ones when the table is full. An active key with several events is
// spared: it moves to the back of the queue, and its count is halved. A flood of keys that are seen only once therefore
// evicts those keys first, rather than keys with a partly filled bucket or a learned baseline.
func (as *activeStep) evictKeys(at time.Time) {
	// Remove up to two idle keys on each call, and continue for as long as the table is full.
	removed := 0
	for len(as.keys) > 0 && (removed < 2 || as.isFull()) {
		state := as.lru.front
		idle := at.Sub(state.lastSeen) > as.idleTTL
		if idle && state.lastCompletion != nil {
			// A completion is kept while the next step may follow it, or while it suppresses further alerts.
			idle = at.Sub(state.lastCompletion.keyLastSeen) > max(as.scenario.maxStepInterval, as.scenario.suppressFor)
		}
		if !idle {
			// An active key is removed only from a full table. Unlike an idle key, it then counts as evicted.
			if !as.isFull() {
				return
			}
			if state.count > 1 {
				// Spare this key, and examine the next oldest.
				state.count /= 2
				as.lru.moveToBack(state)
				continue
			}
			as.evicted.Add(1)
		}
		as.lru.remove(state)
		delete(as.keys, state.key)
		removed++
		if len(as.keys) >= as.reservedKeys {
			as.spareKeys.Add(1)
		}
	}
}

func (as *activeStep) isFull() bool {
	return len(as.keys) >= as.maxKeys || len(as.keys) >= as.reservedKeys && as.spareKeys.Load() <= 0
}

// divideKeys reserves half of the limit for the steps, in proportion to their keyShares, so that a flood in some steps
// cannot starve the others. A step with a beacon gauge has several shares, and any other step has one. The other half
// is a spare pool for any step that needs it, because most hold few keys.
func divideKeys(steps []*activeStep, limit int) {
	totalShares := 0
	for _, as := range steps {
		totalShares += as.step.keyShares()
	}
	spare := new(atomic.Int64)
	spare.Store(int64(limit / 2))
	for _, as := range steps {
		as.maxKeys = max(limit/stepShare, 1)
		as.reservedKeys = max(limit/2/totalShares*as.step.keyShares(), 1)
		as.spareKeys = spare
		// The table may have keys from an earlier version of the scenarios.
		as.mu.Lock()
		spare.Add(-int64(max(len(as.keys)-as.reservedKeys, 0)))
		as.mu.Unlock()
	}
}

// savedBaseline is the stored form of a baseline.
type savedBaseline struct {
	Step  string          `json:"step"`
	Gauge string          `json:"gauge"`
	Key   string          `json:"key"`
	Seen  time.Time       `json:"seen"`
	Count int             `json:"count"`
	State json.RawMessage `json:"state"`
}

// Save returns the baselines, or nil if there are none. Baselines are the only gauges that learn over time, and so the
// only ones that are saved. They contain personal data.
func (m *Memory) Save() ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []savedBaseline
	for id, t := range m.tables {
		some, err := t.save(id)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if !m.census.IsEmpty() {
		state, err := m.census.MarshalJSON()
		if err != nil {
			return nil, fmt.Errorf("write a baseline of %s: %w", censusID, err)
		}
		all = append(all, savedBaseline{Gauge: censusID, State: state})
	}
	if all == nil {
		return nil, nil
	}
	return json.Marshal(all)
}

func (t *table) save(id string) (all []savedBaseline, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !gauges[t.gaugeKind].learns {
		return nil, nil
	}
	for ks := t.lru.front; ks != nil; ks = ks.next {
		state, err := json.Marshal(ks.gauge)
		if err != nil {
			return nil, fmt.Errorf("write a baseline of %s: %w", id, err)
		}
		all = append(all, savedBaseline{
			Step: id, Gauge: t.gaugeKind, Key: ks.key, Seen: ks.lastSeen, Count: ks.count, State: state,
		})
	}
	return all, nil
}

// Restore loads the output of Save. Call it before the first detector is made.
func (m *Memory) Restore(saved []byte) error {
	var all []savedBaseline
	if err := json.Unmarshal(saved, &all); err != nil {
		return fmt.Errorf("read baselines: %w", err)
	}
	tables := map[string]*table{}
	for _, entry := range all {
		if entry.Gauge == censusID {
			if err := m.census.UnmarshalJSON(entry.State); err != nil {
				return fmt.Errorf("read a baseline of %s: %w", censusID, err)
			}
		}
		if !gauges[entry.Gauge].learns { // the census, or an unknown kind of gauge that a newer version saved
			continue
		}
		if tables[entry.Step] == nil {
			tables[entry.Step] = newTable(entry.Gauge)
		}
		t := tables[entry.Step]
		state := &keyState{
			key:      entry.Key,
			gauge:    gauges[entry.Gauge].make(),
			lastSeen: entry.Seen,
			count:    entry.Count,
		}
		if err := json.Unmarshal(entry.State, state.gauge); err != nil {
			return fmt.Errorf("read a baseline of %s: %w", entry.Step, err)
		}
		t.insertKey(state)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tables = tables
	return nil
}
