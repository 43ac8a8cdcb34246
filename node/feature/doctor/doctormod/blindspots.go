package doctormod

import (
	"context"
	"net"
	"slices"
	"time"

	"fengsui/capture/pipeline"
	"fengsui/federation/gossip"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/feature/doctor/blindspot"
	"fengsui/node/feature/doctor/selftest"
	"fengsui/node/infra/telemetry"
)

// roleIdle is the role that a node gossips to the other nodes of its site if it has no source of packets or logs.
const roleIdle = "idle"

// role returns the role that this node gossips: the default role "voter" if it has a source of packets or logs, and
// roleIdle otherwise.
func (m *Module) role() string {
	if blindspot.HasSource(m.sensor.Service.Sources(), m.collector.InputsStatus()) {
		return "voter"
	}
	return roleIdle
}

// captureFacts returns the current state of packet capture, from which package blindspot derives the reasons why this
// node may miss attacks.
func (m *Module) captureFacts() blindspot.Facts {
	f := blindspot.Facts{
		Started: m.Started,
		Capture: m.sensor.Service.Sources(),
		Health:  m.sensor.Service.Health(),
		Now:     time.Now(),
	}
	// The machine's network interfaces are needed only if some source captures from one.
	if slices.ContainsFunc(f.Capture, func(c api.CaptureStatus) bool { return c.Interface != "" }) {
		f.Interfaces, _ = net.Interfaces() // on error, an unplugged interface is reported as one without traffic
	}
	return f
}

const alarmInterval = 5 * time.Second

// runCaptureAlarm raises alerts for sources that miss packets, until ctx ends.
func (m *Module) runCaptureAlarm(ctx context.Context) error {
	alarm := blindspot.Alarm{Node: m.Config.Node}
	for task.Tick(ctx, alarmInterval) {
		for _, a := range alarm.Check(m.captureFacts()) {
			m.Log.Warn("the state of capture has changed", "part", "capture", "alert", a.Msg)
			m.Alerts.Raise(a)
		}
	}
	return nil
}

// linksMax is the maximum number of captured interfaces in a node's vitals (its report on its machine), so that the
// report fits in one protocol frame.
const linksMax = 32

// addSensorVitals adds the state of the captured interfaces and the number of evidence files to v.
func (m *Module) addSensorVitals(v *api.Vitals) {
	v.Captures = blindspot.Links(m.captureFacts())
	v.Captures = v.Captures[:min(len(v.Captures), linksMax)]
	if evidence := m.sensor.EvidenceStatus(); evidence != nil {
		v.EvidenceFiles = evidence.Files
	}
}

// BlindSpots returns the node's blind spots, which are the reasons why it may miss attacks.
func (m *Module) BlindSpots(ctx context.Context) []api.BlindSpot {
	f := m.captureFacts()
	f.Inputs = m.collector.InputsStatus()
	f.Detection = m.detection.Status()
	f.Devices = m.detection.Devices.List() // the security devices that send their alerts to this node
	f.SiblingHasSource = slices.ContainsFunc(m.mesh.Gossip.Members(), func(member gossip.Member) bool {
		return member.Name != m.Config.Node && member.Meta.Role != roleIdle && m.mesh.Alive(member.Name)
	})
	// on error there are no children; a separate health check reports an unreadable ledger
	children, _ := m.tree.Sites(ctx)
	f.HasChildren = slices.ContainsFunc(children, func(s api.Site) bool { return s.State == "approved" })
	// reach describes who would be notified of an alert. It is left out on a probe, a node that only monitors, because
	// a probe's users are at the parent site.
	if reach, err := m.dispatch.Service.Notifier.Reach(); err == nil && !m.Config.Probe {
		f.Notifications = &reach
	}
	return blindspot.Find(f)
}

// replayHints returns the blind spots that may have hidden attacks in a replayed capture file.
func (m *Module) replayHints(faults []pipeline.Fault) []api.BlindSpot {
	return blindspot.OfReplay(faults, m.detection.Status())
}

// listSilentSources names the capture sources whose lack of traffic is a blind spot.
func (m *Module) listSilentSources() (names []string) {
	for _, spot := range blindspot.OfCapture(m.captureFacts()) {
		if spot.ID == blindspot.NoTraffic && spot.Severity == api.SeverityBlind {
			names = append(names, spot.Source)
		}
	}
	return names
}

// publishBlindSpots adds the blind spots to the health report and the metrics. Only blind spots of packet capture
// change the health status. Others, such as an empty duty roster, are not failures of the node.
func (m *Module) publishBlindSpots() {
	m.Health.SetBlindSpots(func(ctx context.Context) any { return m.BlindSpots(ctx) })
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_blind_spots",
		Help:   "Reasons why this node may miss attacks, by severity.",
		Kind:   telemetry.Gauge,
		Labels: []string{"severity"},
		Read: func(emit func(float64, ...string)) {
			count := map[string]float64{api.SeverityBlind: 0, api.SeverityWarning: 0, api.SeverityNote: 0}
			for _, s := range m.BlindSpots(context.Background()) {
				count[s.Severity]++
			}
			for severity, spots := range count {
				emit(spots, severity)
			}
		},
	})
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_blind_spot",
		Help:   "1 for each reason why this node may miss attacks.",
		Kind:   telemetry.Gauge,
		Labels: []string{"id", "source", "severity"},
		Read: func(emit func(float64, ...string)) {
			seen := map[[3]string]bool{} // an interface and an input may have the same name
			for _, s := range m.BlindSpots(context.Background()) {
				if labels := [3]string{s.ID, s.Source, s.Severity}; !seen[labels] {
					seen[labels] = true
					emit(1, labels[:]...)
				}
			}
		},
	})
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_capture_faults_total",
		Help:   "Segments or sessions of a configured source with a fault of the capture.",
		Kind:   telemetry.Counter,
		Labels: []string{"source", "fault"},
		Read: func(emit func(float64, ...string)) {
			for name, h := range m.sensor.Service.Health() {
				for _, f := range h.Total {
					emit(float64(f.Count), name, string(f.Kind))
				}
			}
		},
	})
}

// selfTester returns the node's self-test. A probe gets no notifier, because it has no users of its own.
func (m *Module) selfTester() *selftest.Tester {
	t := &selftest.Tester{
		Site:        m.Site,
		Node:        m.Config.Node,
		Pipeline:    m.sensor.Service.Pipeline(),
		Intake:      m.Intake,
		Status:      m.node.Status,
		Balance:     m.records.Balance, // counts delivered and pending records
		WaitApplied: m.WaitApplied,
	}
	if !m.Config.Probe {
		t.Notifier = m.dispatch.Service.Notifier
	}
	return t
}
