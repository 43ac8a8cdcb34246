package sensor

import (
	"slices"
	"sync"
	"time"

	"fengsui/capture/pipeline"
)

// Faults are judged over the last healthSamples steps, so that a mirror port that was repaired stops being reported.
const (
	healthStep    = 10 * time.Second
	healthSamples = 60
	minuteSamples = int(time.Minute / healthStep)
)

// Health is what a configured source has delivered.
type Health struct {
	Since               time.Time // it is watched
	LastPacket, LastTCP time.Time // zero: none yet
	Total               []pipeline.Fault
	Recent              []pipeline.Fault // of the last ten minutes

	LastMinute, LastTenMinutes Loss
}

// Loss is what a source did not inspect.
type Loss struct {
	Read, Dropped uint64 // packets
	DropSteps     uint64 // steps of ten seconds in which some were dropped
	GaveWay       uint64 // times a flow gave way because the memory for traffic was full
}

func (l Loss) since(then Loss) Loss {
	return Loss{l.Read - then.Read, l.Dropped - then.Dropped, l.DropSteps - then.DropSteps, l.GaveWay - then.GaveWay}
}

// healthBook follows the sources by name.
type healthBook struct {
	looking sync.Mutex // taken first: older counters must not follow newer ones, which would look like a new source
	mu      sync.Mutex
	sampled time.Time
	sources map[string]*healthLog
}

type healthLog struct {
	Health
	ended        pipeline.Stats // of workers that have ended
	packets, tcp uint64
	samples      [][]pipeline.Fault // the oldest first

	loss   Loss
	losses []Loss // one for each step, the oldest first
}

// log returns the entry of a source; called with mu held.
func (b *healthBook) log(name string, now time.Time) *healthLog {
	if b.sources[name] == nil {
		if b.sources == nil {
			b.sources = map[string]*healthLog{}
		}
		b.sources[name] = &healthLog{Health: Health{Since: now}}
	}
	return b.sources[name]
}

// keep adds the counters of a worker that has ended; called with workersMu held, so that they are never counted twice or not at all.
func (b *healthBook) keep(w *worker) {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := b.log(w.source, time.Now())
	l.ended = pipeline.Sum(l.ended, w.pipe.Stats())
}

// Health tells of each configured source, by name.
func (s *Sensor) Health() map[string]Health { return s.look(time.Now()) }

// watchHealth is called every second.
func (s *Sensor) watchHealth(now time.Time) {
	s.health.mu.Lock()
	due := now.Sub(s.health.sampled).Abs() >= healthStep
	s.health.mu.Unlock()
	if due {
		s.look(now)
	}
}

func (s *Sensor) look(now time.Time) map[string]Health {
	b := &s.health
	b.looking.Lock()
	defer b.looking.Unlock()
	sources := s.Sources()
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	due := now.Sub(b.sampled).Abs() >= healthStep
	out, kept := map[string]Health{}, map[string]*healthLog{}
	for _, src := range sources {
		l := b.log(src.Name, now)
		stats := []pipeline.Stats{l.ended}
		for w := range s.workers {
			if w.source == src.Name {
				stats = append(stats, w.pipe.Stats())
			}
		}
		sum := pipeline.Sum(stats...)
		l.update(now, sum.Packets, sum.TCP, s.cfg.Pipeline.Faults(&sum), due)
		l.updateLoss(Loss{Read: src.Packets, Dropped: src.Dropped, GaveWay: sum.Shed.Budget.Times}, due)
		out[src.Name], kept[src.Name] = l.Health, l
	}
	if b.sources = kept; due { // replays and sources that were removed are forgotten
		b.sampled = now
	}
	return out
}

func (l *healthLog) update(now time.Time, packets, tcp uint64, total []pipeline.Fault, sample bool) {
	if packets != l.packets {
		l.packets, l.LastPacket = packets, now
	}
	if tcp != l.tcp {
		l.tcp, l.LastTCP = tcp, now
	}
	if sample {
		l.samples = append(l.samples[max(0, len(l.samples)-healthSamples):], total)
	}
	l.Total, l.Recent = total, slices.Clone(total)
	if len(l.samples) <= healthSamples {
		return
	}
	for i, then := range l.samples[0] {
		f := &l.Recent[i]
		f.Count, f.Of = f.Count-min(f.Count, then.Count), f.Of-min(f.Of, then.Of)
	}
}

// updateLoss takes the counters of the source since it was added.
func (l *healthLog) updateLoss(total Loss, sample bool) {
	total.DropSteps = l.loss.DropSteps
	if len(l.losses) == 0 || total.Read < l.loss.Read || total.Dropped < l.loss.Dropped || total.GaveWay < l.loss.GaveWay { // changed settings count anew
		l.losses, total.DropSteps = []Loss{{}}, 0
	}
	if sample {
		if total.Dropped > l.losses[len(l.losses)-1].Dropped {
			total.DropSteps++
		}
		l.losses = append(l.losses[max(0, len(l.losses)-healthSamples):], total)
	}
	l.loss = total
	l.LastMinute, l.LastTenMinutes = total.since(l.losses[max(0, len(l.losses)-1-minuteSamples)]), total.since(l.losses[0])
}

// Pipeline is how this sensor reads packets.
func (s *Sensor) Pipeline() pipeline.Config { return s.cfg.Pipeline }
