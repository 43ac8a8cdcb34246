package sensor

import (
	"strconv"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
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
	"fengsui/node/siem/detection/alerting"
	"fengsui/node/siem/sensor/governor"
)

// worker inspects the packets of one capture source or replay. It consists of a pipeline and its helpers. The recorder
// sees each frame before the pipeline does, and keeps packets as evidence for alerts. The annotator sits between the
// pipeline and its detector. The observer turns the pipeline's output into events.
type worker struct {
	source string

	pipe      *pipeline.Pipeline
	tap       *recent.Tap
	annotator *annotator
	recorder  *evidence.Recorder // nil: no evidence is kept
	observer  *observer          // nil: no events are kept
}

// newWorker creates a worker for the named capture source or replay. The caller must pass the worker to retire when it
// has ended.
func (s *Sensor) newWorker(name string, out *alerting.Sink) *worker {
	w := &worker{tap: s.recentTraffic.NewTap()}
	var inspectors []pipeline.Inspector
	if s.recording.Load() { // new workers are to keep evidence
		w.recorder = s.cfg.Evidence.NewRecorder()
		// The recorder comes first, so that a frame is assigned to its flow before an alert requests it.
		inspectors = append(inspectors, w.recorder)
	}
	an := &annotator{
		zones:    s.cfg.Zones,
		relays:   s.cfg.Relays,
		recorder: w.recorder,
		newID:    s.cfg.Alerts.Intake.NewID,
		grouping: grouping{s.cfg.Alerts.Site, s.cfg.GroupOf, out.Source},
		raise:    func(a raisedAlert) { a.addTo(out) },

		labelWebsite: s.cfg.LabelWebsite,
		labelURL:     s.cfg.LabelURL,
	}
	// An alert from the detector passes through an.attribute, an.admit, an.onAlert and an.raise, in this order.
	// They replace a proxy's address with its client's, drop suppressed alerts, add labels, and deliver the alert.
	an.admit = an.onAlert
	if s.cfg.Suppress != nil {
		an.admit = s.cfg.Suppress(an.onAlert)
	}
	an.detector = s.cfg.Inspector(an.attribute)
	w.annotator = an
	cfg := s.cfg.Pipeline
	if s.cfg.Governor != nil {
		cfg.Load = s.cfg.Governor
	}
	var sink pipeline.Sink
	if s.cfg.Events != nil {
		// Only a replay has a job, which tracks its alerts until they are committed. A file can wait for the event
		// store, whereas live traffic cannot.
		fromFile := out.Job != nil
		var evaluator Evaluator
		if s.cfg.NewEvaluator != nil {
			evaluator = s.cfg.NewEvaluator(out.Raise)
		}
		if evaluator != nil && s.cfg.CatchPanic != nil {
			evaluator = guardedEvaluator{evaluator, s.cfg.CatchPanic}
		}
		w.observer = newObserver(s.cfg.Events, evaluator, name, fromFile)
		w.observer.enrich = s.cfg.Enrich
		// A replay has a ReplayName only if its results are listed under the current time instead of the packets'
		// times. The observer then files its events under their arrival time.
		w.observer.replayed = out.ReplayName != ""
		sink = zone.NewSink(s.cfg.Zones, w.observer)
	}
	w.source = name
	w.pipe = pipeline.New(cfg, append(inspectors, an), sink)
	s.workersMu.Lock()
	s.workers[w] = true
	s.workersMu.Unlock()
	return w
}

func (w *worker) frame(f *source.Frame) {
	if w.recorder != nil {
		w.recorder.Frame(f)
	}
	w.tap.Frame(f)
	w.pipe.Frame(f)
	w.annotator.expire(f.Time) // forwards the held alerts whose wait is over
	if w.observer != nil {
		w.observer.tick() // hands the buffered events to the writer if a flush is due
	}
}

// retire unregisters a worker that has ended, and keeps its counters.
func (s *Sensor) retire(w *worker) {
	// The annotator holds some alerts while it waits to learn the client behind a proxy, or for a server's response. No
	// more packets will arrive, so forward them all.
	w.annotator.retryAttribution(func(*alert.Alert) bool { return true })
	w.annotator.release(func(*alert.Alert) bool { return true })
	w.tap.Flush()
	if w.observer != nil {
		w.observer.close()
	}
	if w.recorder != nil {
		s.cfg.Evidence.Release(w.recorder)
	}
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	if s.workers[w] {
		delete(s.workers, w)
		w.pipe.Close()
		s.health.addEndedWorker(w)
		s.evicted += w.pipe.Stats().Flows.Evicted
		shed := w.pipe.Stats().Shed
		// Keep only the cumulative counters of shed traffic. Clear the values that describe the present: the load
		// level, the memory limit (Most) and the memory in use (Held).
		shed.Level = 0
		shed.Budget.Most = 0
		shed.Budget.Held = [budget.Uses]int64{}
		s.shed = sumShedStats(s.shed, shed)
	}
}

// Flows returns how many flows are open, and how many were evicted since the start.
func (s *Sensor) Flows() (open int64, evicted uint64) {
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	evicted = s.evicted
	for w := range s.workers {
		flows := w.pipe.Stats().Flows
		open = open + int64(flows.Now) // Now is the number of open flows
		evicted = evicted + flows.Evicted
	}
	return open, evicted
}

// Recent returns a sample of the latest traffic.
func (s *Sensor) Recent() recent.Traffic { return s.recentTraffic.Traffic() }

// IsReading reports whether packets are being read.
func (s *Sensor) IsReading() bool {
	s.workersMu.Lock()
	defer s.workersMu.Unlock()
	return len(s.workers) > 0
}

// Load returns the process's resource usage with the resulting load level, and the traffic that workers have shed since
// the start. A zero status means that no governor runs.
func (s *Sensor) Load() (governor.Status, pipeline.ShedStats) {
	s.workersMu.Lock()
	shed := s.shed
	for w := range s.workers {
		shed = sumShedStats(shed, w.pipe.Stats().Shed)
	}
	s.workersMu.Unlock()
	if s.cfg.Governor == nil {
		return governor.Status{}, shed
	}
	return s.cfg.Governor.Status(), shed
}

func sumShedStats(a, b pipeline.ShedStats) pipeline.ShedStats {
	a.Level = max(a.Level, b.Level)
	// Cuts counts the flow directions in which payload inspection was stopped to save work.
	a.Cuts += b.Cuts
	a.CutBytes += b.CutBytes
	a.Flows += b.Flows
	a.FlowPackets += b.FlowPackets
	a.FlowBytes += b.FlowBytes
	a.Budget = a.Budget.Add(b.Budget)
	return a
}

// Evidence returns the statistics of stored evidence. It returns false if evidence is not being stored.
func (s *Sensor) Evidence() (evidence.Stats, bool) {
	if !s.recording.Load() {
		return evidence.Stats{}, false
	}
	return s.cfg.Evidence.Stats(), true
}

// annotator wraps a pipeline's detector, and adds the flow's network zones and the name of the evidence to its alerts.
// It holds an alert about an HTTP request until the server responds, because the status shows whether the attack may
// have worked. If an alert names a relay, such as a proxy or a load balancer, the annotator attributes the alert to the
// client behind that relay. It is used only by the worker's goroutine.
type annotator struct {
	detector pipeline.Inspector
	zones    *zone.Table
	relays   *relay.Table
	admit    func(*alert.Alert) // calls onAlert, unless the alert is suppressed
	recorder *evidence.Recorder
	newID    func() journal.ID // generates the id of the alert's record, which also names its evidence
	grouping grouping
	raise    func(raisedAlert)

	labelWebsite func(a *alert.Alert, host string, port uint16, uri string) // may be nil
	labelURL     func(a *alert.Alert, target string)                        // may be nil

	flow   *flow.Flow // the flow of the current call
	packet *packet.Packet

	waiting      []raisedAlert       // alerts waiting for a response, oldest first
	unattributed []unattributedAlert // alerts for which the client behind a relay is not known yet, oldest first
}

// Packet implements pipeline.Inspector.
func (an *annotator) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	an.flow = f
	an.packet = p
	if !an.relays.IsEmpty() {
		an.relays.ObservePacket(p, f, dir)
	}
	an.detector.Packet(p, f, dir)
	an.flow = nil
	an.packet = nil
}

// Stream implements pipeline.Inspector.
func (an *annotator) Stream(p *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk) {
	an.flow = f
	an.packet = p
	an.detector.Stream(p, f, dir, c)
}

// Transaction implements pipeline.Inspector.
func (an *annotator) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	an.flow = f
	an.packet = p
	if len(an.waiting) > 0 && dir == flow.ToClient {
		an.applyResponse(f, tx)
	}
	an.relays.ObserveTransaction(p, f, tx)
	an.detector.Transaction(p, f, dir, tx)
}

// FlowEnd implements pipeline.Inspector.
func (an *annotator) FlowEnd(f *flow.Flow) {
	an.flow = f
	an.packet = nil
	an.detector.FlowEnd(f)
	if len(an.unattributed) > 0 {
		an.retryAttribution(func(a *alert.Alert) bool { return a.FlowID == f.ID })
	}
	if len(an.waiting) > 0 {
		an.release(func(a *alert.Alert) bool { return a.FlowID == f.ID })
	}
	an.flow = nil
}

// onAlert annotates an alert from the detector and forwards it.
func (an *annotator) onAlert(a *alert.Alert) {
	a.ID = an.newID()
	vlan, vni := an.tags()
	lacksHandshake := an.lacksHandshake(a)
	if an.zones.Empty() && an.recorder == nil && vlan == 0 && !lacksHandshake {
		an.forwardOrHold(raisedAlert{Alert: a})
		return
	}
	// Copy the metadata, with space for the labels added below, because the rule's map is shared by all its alerts.
	metadata := make(map[string][]string, len(a.Metadata)+5)
	for k, v := range a.Metadata {
		metadata[k] = v
	}
	if vlan != 0 {
		metadata[alert.LabelVLAN] = []string{strconv.Itoa(int(vlan))}
	}
	if lacksHandshake {
		metadata[alert.LabelNoHandshake] = []string{"true"}
	}
	if !an.zones.Empty() {
		an.zones.Path(a.Src.Addr(), a.Dst.Addr(), vlan, vni).Label(metadata)
	}
	a.Metadata = metadata
	if an.recorder == nil {
		an.forwardOrHold(raisedAlert{Alert: a})
		return
	}
	pending := &pendingEvidence{rec: an.recorder, grouping: &an.grouping, flowID: a.FlowID}
	// The current flow is only a fallback, because a delayed alert may be raised during another flow's packet.
	if pending.flowID == 0 && an.flow != nil {
		pending.flowID = an.flow.ID
	}
	an.forwardOrHold(raisedAlert{a, pending})
}

// lacksHandshake reports whether an alert is about the current flow, and a forger could have sent that without
// getting any answer.
func (an *annotator) lacksHandshake(a *alert.Alert) bool {
	f := an.flow
	return f != nil && f.ID == a.FlowID && f.TCP != nil && (f.TCP.Midstream || f.TCP.Async)
}

// tags returns the innermost VLAN and the VNI of the flow or packet under inspection.
func (an *annotator) tags() (vlan uint16, vni uint32) {
	switch {
	case an.flow != nil:
		if n := an.flow.VLANs; n > 0 {
			vlan = an.flow.VLAN[n-1]
		}
		return vlan, an.flow.VNI
	case an.packet != nil:
		if n := an.packet.VLANs; n > 0 {
			vlan = an.packet.VLAN[n-1]
		}
		return vlan, an.packet.VNI
	}
	return 0, 0
}
