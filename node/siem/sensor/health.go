package sensor

import (
	"slices"
	"sync"
	"time"

	"fengsui/capture/pipeline"
)

// A fault is a sign that traffic is captured incompletely. The counters are sampled once per healthStep, and faults are
// evaluated over the last healthSamples samples, so that a repaired mirror port stops being reported.
const (
	healthStep    = 10 * time.Second
	healthSamples = 60
	minuteSamples = int(time.Minute / healthStep)
)

// Health describes the traffic that a configured source has delivered.
type Health struct {
	Since               time.Time // when monitoring began
	LastPacket, LastTCP time.Time // zero: none yet
	// Total counts each kind of fault since monitoring began.
	Total  []pipeline.Fault
	Recent []pipeline.Fault // of the last ten minutes

	LastMinute, LastTenMinutes Loss
}

// Loss counts the traffic that a source did not inspect.
type Loss struct {
	Read, Dropped uint64 // packets
	DropSteps     uint64 // ten-second steps in which packets were dropped
	Evictions     uint64 // times a flow released memory because the traffic memory limit was reached
}

func (l Loss) since(earlier Loss) Loss {
	return Loss{
		Read:      l.Read - earlier.Read,
		Dropped:   l.Dropped - earlier.Dropped,
		DropSteps: l.DropSteps - earlier.DropSteps,
		Evictions: l.Evictions - earlier.Evictions,
	}
}

// healthTracker tracks the health of the sources, by name.
type healthTracker struct {
	// sampleMu serializes sampling, and is locked before the other mutexes. Without it, older counters could be
	// recorded after newer ones, and the decrease would look like a restart of the source.
	sampleMu  sync.Mutex
	mu        sync.Mutex
	sampledAt time.Time
	sources   map[string]*sourceHealth
}

type sourceHealth struct {
	Health
	endedWorkerStats pipeline.Stats // of workers that have ended
	packets, tcp     uint64
	faultSamples     [][]pipeline.Fault // the oldest first

	latestLoss  Loss
	lossSamples []Loss // one for each step, the oldest first
}

// entry returns the entry of a source, creating it if needed. The caller holds mu.
func (t *healthTracker) entry(name string, now time.Time) *sourceHealth {
	if t.sources[name] == nil {
		if t.sources == nil {
			t.sources = map[string]*sourceHealth{}
		}
		t.sources[name] = &sourceHealth{Health: Health{Since: now}}
	}
	return t.sources[name]
}

// addEndedWorker adds the counters of a worker that has ended. The caller holds workersMu, so that they are counted
// exactly once.
func (t *healthTracker) addEndedWorker(w *worker) {
	t.mu.Lock()
	defer t.mu.Unlock()
	entry := t.entry(w.source, time.Now())
	entry.endedWorkerStats = pipeline.Sum(entry.endedWorkerStats, w.pipe.Stats())
}

// Health returns the health of each configured source, by name.
func (s *Sensor) Health() map[string]Health { return s.sampleHealth(time.Now()) }

// watchHealth takes a sample if healthStep has passed since the last one. It is called every second.
func (s *Sensor) watchHealth(now time.Time) {
	s.health.mu.Lock()
	due := now.Sub(s.health.sampledAt).Abs() >= healthStep
	s.health.mu.Unlock()
	if due {
		s.sampleHealth(now)
	}
}

func (s *Sensor) sampleHealth(now time.Time) map[string]Health {
	tracker := &s.health
	tracker.sampleMu.Lock()
	defer tracker.sampleMu.Unlock()
	sources := s.Sources()
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	tracker.mu.Lock()
	defer tracker.mu.Unlock()
	due := now.Sub(tracker.sampledAt).Abs() >= healthStep
	out := map[string]Health{}
	current := map[string]*sourceHealth{}
	for _, src := range sources {
		entry := tracker.entry(src.Name, now)
		stats := []pipeline.Stats{entry.endedWorkerStats}
		for w := range s.workers {
			if w.source == src.Name {
				stats = append(stats, w.pipe.Stats())
			}
		}
		sum := pipeline.Sum(stats...)
		entry.update(now, sum.Packets, sum.TCP, s.cfg.Pipeline.Faults(&sum), due)
		// Shed.Budget.Times counts the evictions at the traffic memory limit.
		entry.updateLoss(Loss{Read: src.Packets, Dropped: src.Dropped, Evictions: sum.Shed.Budget.Times}, due)
		out[src.Name] = entry.Health
		current[src.Name] = entry
	}
	// This drops the entries of replays and removed sources.
	tracker.sources = current
	if due { // only a periodic sample restarts the interval
		tracker.sampledAt = now
	}
	return out
}

// update records a source's packet counts and fault totals, and computes the recent faults. If keepSample is true,
// total is also kept as a sample. The history holds up to healthSamples+1 samples, which span ten minutes.
func (h *sourceHealth) update(now time.Time, packets, tcp uint64, total []pipeline.Fault, keepSample bool) {
	if packets != h.packets {
		h.packets = packets
		h.LastPacket = now
	}
	if tcp != h.tcp {
		h.tcp = tcp
		h.LastTCP = now
	}
	if keepSample {
		h.faultSamples = append(h.faultSamples[max(0, len(h.faultSamples)-healthSamples):], total)
	}
	h.Total = total
	h.Recent = slices.Clone(total)
	// Until the history is full, all faults are recent.
	if len(h.faultSamples) <= healthSamples {
		return
	}
	// Each fault records Count occurrences among Of observations. Subtract the oldest sample from both numbers. Every
	// sample lists the faults in the same order.
	for i, oldest := range h.faultSamples[0] {
		f := &h.Recent[i]
		f.Count = f.Count - min(f.Count, oldest.Count)
		f.Of = f.Of - min(f.Of, oldest.Of)
	}
}

// updateLoss updates the loss statistics. total holds the source's counters since it was added, except for DropSteps,
// which is counted here. If keepSample is true, total is also kept as a sample, and the oldest sample is dropped if the
// history is full.
func (h *sourceHealth) updateLoss(total Loss, keepSample bool) {
	total.DropSteps = h.latestLoss.DropSteps
	// The source's counters restart when its settings change. The history then starts again from one zero sample.
	restarted := total.Read < h.latestLoss.Read || total.Dropped < h.latestLoss.Dropped ||
		total.Evictions < h.latestLoss.Evictions
	if len(h.lossSamples) == 0 || restarted {
		h.lossSamples = []Loss{{}}
		total.DropSteps = 0
	}
	if keepSample {
		if total.Dropped > h.lossSamples[len(h.lossSamples)-1].Dropped {
			total.DropSteps++
		}
		h.lossSamples = append(h.lossSamples[max(0, len(h.lossSamples)-healthSamples):], total)
	}
	h.latestLoss = total
	minuteAgo := max(0, len(h.lossSamples)-1-minuteSamples)
	h.LastMinute = total.since(h.lossSamples[minuteAgo])
	h.LastTenMinutes = total.since(h.lossSamples[0])
}

// Pipeline returns the sensor's pipeline configuration.
func (s *Sensor) Pipeline() pipeline.Config { return s.cfg.Pipeline }
