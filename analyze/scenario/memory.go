package scenario

import (
	"container/list"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Keys of all steps together. Each takes some 300 bytes, and a few thousand at worst.
const (
	keysMax   = 1 << 19
	stepShare = 16 // one step has at most this part of them
)

// Memory holds the gauges of a node. The zero value is ready.
type Memory struct {
	KeysMax int // of all steps, for detectors made from now on; 0: 524 288

	crowded, backdated atomic.Uint64

	mu     sync.Mutex
	tables map[string]*table // by Scenario.id
}

// Crowded counts the keys that were given up for want of room.
func (m *Memory) Crowded() uint64 { return m.crowded.Load() }

// Keys is how many keys all steps hold.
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

// Backdated counts, once for each step, the log events that were counted apart because they were dated long before the newest of their key.
func (m *Memory) Backdated() uint64 { return m.backdated.Load() }

// table is the keys of one step.
type table struct {
	gauge string

	mu    sync.Mutex
	keys  map[string]*list.Element
	order list.List // of *track, the one that was seen longest ago first
}

func newTable(gauge string) *table { return &table{gauge: gauge, keys: map[string]*list.Element{}} }

// track is what a step knows of one key.
type track struct {
	key    string
	gauge  gauge
	seen   time.Time
	count  int      // of its events
	events []uint64 // the last of them
	passed *passage // when its gauge last ran over
	older  *track   // for logs that are dated long before seen; it is not saved
}

// passage is the way through a step and those before it. It is never changed.
type passage struct {
	from    time.Time // of the event that completed it
	at      time.Time // of the key's newest event then
	reasons []reason
	events  []uint64
}

// passed returns the passage of a key that an event at that time may follow.
func (t *table) passed(key string, at time.Time, within time.Duration) *passage {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.keys[key]; e != nil {
		for one := e.Value.(*track); one != nil; one = one.older {
			if one.passed.leadsTo(at, within) {
				return one.passed
			}
		}
	}
	return nil
}

// find returns the track of a key, a new one if need be; called with mu held.
func (p *post) find(key string, at time.Time) *track {
	if e := p.keys[key]; e != nil {
		p.order.MoveToBack(e)
		return e.Value.(*track)
	}
	p.makeRoom(at)
	t := &track{key: key, gauge: gauges[p.table.gauge].make()}
	p.keys[key] = p.order.PushBack(t)
	return t
}

// makeRoom lets idle keys go, and others when the table is full. A key buys another round with half of its events, so a flood of keys that are seen once
// pushes out its own kind before a filling bucket or a baseline.
func (p *post) makeRoom(at time.Time) {
	for gone := 0; len(p.keys) > 0 && (gone < 2 || len(p.keys) >= p.room); {
		oldest := p.order.Front()
		t := oldest.Value.(*track)
		switch idle := at.Sub(t.seen) > p.keep && (t.passed == nil || at.Sub(t.passed.at) > max(p.scenario.within, p.scenario.quiet)); {
		case idle:
		case len(p.keys) < p.room:
			return
		case t.count > 1:
			t.count /= 2
			p.order.MoveToBack(oldest)
			continue
		default:
			p.crowded.Add(1)
		}
		delete(p.keys, p.order.Remove(oldest).(*track).key)
		gone++
	}
}

// learnt is a baseline as it is kept on disk.
type learnt struct {
	Step  string          `json:"step"`
	Gauge string          `json:"gauge"`
	Key   string          `json:"key"`
	Seen  time.Time       `json:"seen"`
	Count int             `json:"count"`
	State json.RawMessage `json:"state"`
}

// Save returns the baselines, nil when there are none. They name people.
func (m *Memory) Save() ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []learnt
	for id, t := range m.tables {
		some, err := t.save(id)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if all == nil {
		return nil, nil
	}
	return json.Marshal(all)
}

func (t *table) save(id string) (all []learnt, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for e := t.order.Front(); e != nil && gauges[t.gauge].learns; e = e.Next() {
		one := e.Value.(*track)
		state, err := json.Marshal(one.gauge)
		if err != nil {
			return nil, fmt.Errorf("write a baseline of %s: %w", id, err)
		}
		all = append(all, learnt{id, t.gauge, one.key, one.seen, one.count, state})
	}
	return all, nil
}

// Restore takes what Save returned, before the first detector is made.
func (m *Memory) Restore(saved []byte) error {
	var all []learnt
	if err := json.Unmarshal(saved, &all); err != nil {
		return fmt.Errorf("read baselines: %w", err)
	}
	tables := map[string]*table{}
	for _, l := range all {
		if !gauges[l.Gauge].learns { // of a newer version
			continue
		}
		if tables[l.Step] == nil {
			tables[l.Step] = newTable(l.Gauge)
		}
		t, one := tables[l.Step], &track{key: l.Key, gauge: gauges[l.Gauge].make(), seen: l.Seen, count: l.Count}
		if err := json.Unmarshal(l.State, one.gauge); err != nil {
			return fmt.Errorf("read a baseline of %s: %w", l.Step, err)
		}
		t.keys[l.Key] = t.order.PushBack(one)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tables = tables
	return nil
}
