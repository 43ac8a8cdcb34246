package sensor

import (
	"fengsui/analyze/alert"
	"fengsui/capture/budget"
	"fengsui/capture/evidence"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/recent"
	"fengsui/capture/source"
	"fengsui/capture/stream"
	"fengsui/capture/zone"
	"fengsui/cascade/journal"
	"fengsui/node/siem/sensor/governor"
)

// worker is one pipeline with what stands around it: the recorder of evidence in front, and the guard between pipeline and judge.
type worker struct {
	source string

	pipe  *pipeline.Pipeline
	tap   *recent.Tap
	guard *guard
	rec   *evidence.Recorder // nil: no evidence is kept
	seen  *observer          // nil: no events are kept
}

// newWorker makes the worker of a source or replay of that name; retire ends it.
func (s *Sensor) newWorker(name string, out *outlet) *worker {
	w := &worker{tap: s.sample.NewTap()}
	var list []pipeline.Inspector
	if s.recording.Load() {
		w.rec = s.cfg.Evidence.NewRecorder()
		list = append(list, w.rec) // first: a frame belongs to its flow before an alert asks for it
	}
	g := &guard{zones: s.cfg.Zones, rec: w.rec, id: s.cfg.Intake.NewID, out: out, raise: out.take}
	g.judge, w.guard = s.cfg.Inspector(g.alert), g
	cfg := s.cfg.Pipeline
	if s.cfg.Governor != nil {
		cfg.Load = s.cfg.Governor
	}
	var sink pipeline.Sink
	if s.cfg.Events != nil {
		w.seen = observe(s.cfg.Events, s.newJudge(out), name, out.job != nil)
		w.seen.enrich, w.seen.replayed = s.cfg.Enrich, out.replayed != ""
		sink = zone.NewSink(s.cfg.Zones, w.seen)
	}
	w.source, w.pipe = name, pipeline.New(cfg, append(list, g), sink)
	s.workersMu.Lock()
	s.workers[w] = true
	s.workersMu.Unlock()
	return w
}

func (w *worker) frame(f *source.Frame) {
	if w.rec != nil {
		w.rec.Frame(f)
	}
	w.tap.Frame(f)
	w.pipe.Frame(f)
	w.guard.expire(f.Time)
	if w.seen != nil {
		w.seen.tick()
	}
}

// retire takes a worker that has ended out of the books; what it counted stays.
func (s *Sensor) retire(w *worker) {
	w.guard.release(func(*alert.Alert) bool { return true })
	w.tap.Flush()
	if w.seen != nil {
		w.seen.close()
	}
	if w.rec != nil {
		s.cfg.Evidence.Release(w.rec)
	}
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	if s.workers[w] {
		delete(s.workers, w)
		w.pipe.Close()
		s.health.keep(w)
		s.evicted += w.pipe.Stats().Flows.Evicted
		st := w.pipe.Stats().Shed
		st.Level, st.Budget.Most, st.Budget.Held = 0, 0, [budget.Uses]int64{}
		s.shed = addShed(s.shed, st)
	}
}

// Flows tells how many flows are open, and how many were ended to make room since the start.
func (s *Sensor) Flows() (open int64, evicted uint64) {
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	evicted = s.evicted
	for w := range s.workers {
		flows := w.pipe.Stats().Flows
		open, evicted = open+int64(flows.Now), evicted+flows.Evicted
	}
	return open, evicted
}

// Folds tells how many alerts the fullest source is folding, and how many passed unfolded for want of room since the start.
func (s *Sensor) Folds() (most int64, unfolded uint64) {
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	most = s.logs.folding.Load()
	for w := range s.workers {
		most = max(most, w.guard.out.folding.Load())
	}
	return most, s.total.unfolded.Load()
}

// Recent is a sample of the latest traffic.
func (s *Sensor) Recent() recent.Traffic { return s.sample.Traffic() }

// Reads tells whether packets are being read.
func (s *Sensor) Reads() bool {
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	return len(s.workers) > 0
}

// Load tells what the process uses, the load level that follows, and what workers have shed since the start. The zero status means that no
// governor runs.
func (s *Sensor) Load() (governor.Status, pipeline.ShedStats) {
	s.workersMu.Lock()
	shed := s.shed
	for w := range s.workers {
		shed = addShed(shed, w.pipe.Stats().Shed)
	}
	s.workersMu.Unlock()
	if s.cfg.Governor == nil {
		return governor.Status{}, shed
	}
	return s.cfg.Governor.Status(), shed
}

func addShed(a, b pipeline.ShedStats) pipeline.ShedStats {
	a.Level = max(a.Level, b.Level)
	a.Cuts += b.Cuts
	a.CutBytes += b.CutBytes
	a.Flows += b.Flows
	a.FlowPackets += b.FlowPackets
	a.FlowBytes += b.FlowBytes
	a.Budget = a.Budget.Add(b.Budget)
	return a
}

// Evidence tells what was kept of alerts' packets; false when none are kept.
func (s *Sensor) Evidence() (evidence.Stats, bool) {
	if !s.recording.Load() {
		return evidence.Stats{}, false
	}
	return s.cfg.Evidence.Stats(), true
}

// guard stands between a pipeline and its judge, and completes alerts with the zones of their flow and the name of their evidence. It belongs
// to the worker's goroutine.
type guard struct {
	judge pipeline.Inspector
	zones *zone.Table
	rec   *evidence.Recorder
	id    func() journal.ID // of the record that the alert becomes; its evidence has the same name
	out   *outlet
	raise func(raised)

	flow *flow.Flow // of the call that is under way
	p    *packet.Packet

	waiting []raised // for a response, the oldest first
}

// Packet implements pipeline.Inspector.
func (g *guard) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	g.flow, g.p = f, p
	g.judge.Packet(p, f, dir)
	g.flow, g.p = nil, nil
}

// Stream implements pipeline.Inspector.
func (g *guard) Stream(p *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk) {
	g.flow, g.p = f, p
	g.judge.Stream(p, f, dir, c)
}

// Transaction implements pipeline.Inspector.
func (g *guard) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	g.flow, g.p = f, p
	if len(g.waiting) > 0 && dir == flow.ToClient {
		g.answered(f, tx)
	}
	g.judge.Transaction(p, f, dir, tx)
}

// FlowEnd implements pipeline.Inspector.
func (g *guard) FlowEnd(f *flow.Flow) {
	g.flow, g.p = f, nil
	g.judge.FlowEnd(f)
	if len(g.waiting) > 0 {
		g.release(func(a *alert.Alert) bool { return a.FlowID == f.ID })
	}
	g.flow = nil
}

// alert completes a finding of the judge and hands it on.
func (g *guard) alert(a *alert.Alert) {
	a.ID = g.id()
	if f := g.flow; f != nil && f.ID == a.FlowID && a.Client == alert.SideUnknown {
		if a.Client = alert.SideSource; a.Src == f.Server && a.Dst == f.Client {
			a.Client = alert.SideDestination
		}
	}
	if g.zones.Empty() && g.rec == nil {
		g.pass(raised{Alert: a})
		return
	}
	extra := make(map[string][]string, len(a.Metadata)+5) // the rule's own map is shared by all its alerts
	for k, v := range a.Metadata {
		extra[k] = v
	}
	if !g.zones.Empty() {
		vlan, vni := g.tags()
		g.zones.Path(a.Src.Addr(), a.Dst.Addr(), vlan, vni).Label(extra)
	}
	if a.Metadata = extra; g.rec == nil {
		g.pass(raised{Alert: a})
		return
	}
	x := &exhibit{rec: g.rec, out: g.out, flowID: a.FlowID}
	if x.flowID == 0 && g.flow != nil { // an alert that has waited is raised during another flow's packet
		x.flowID = g.flow.ID
	}
	g.pass(raised{a, x})
}

// tags returns the innermost VLAN and the VNI of what is being judged.
func (g *guard) tags() (vlan uint16, vni uint32) {
	switch {
	case g.flow != nil:
		if n := g.flow.VLANs; n > 0 {
			vlan = g.flow.VLAN[n-1]
		}
		return vlan, g.flow.VNI
	case g.p != nil:
		if n := g.p.VLANs; n > 0 {
			vlan = g.p.VLAN[n-1]
		}
		return vlan, g.p.VNI
	}
	return 0, 0
}
