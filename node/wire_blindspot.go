package node

import (
	"context"
	"slices"
	"time"

	"fengsui/capture/pipeline"
	"fengsui/federation/gossip"
	"fengsui/node/api"
	"fengsui/node/blindspot"
	"fengsui/node/monitor"
	"fengsui/node/selftest"
)

// roleIdle is what a node without a source tells the others of its site. Older releases tell nothing, and are taken to have one.
const roleIdle = "idle"

func (n *Node) role() string {
	if blindspot.Watches(n.sensor.Sources(), n.inputsStatus()) {
		return "voter"
	}
	return roleIdle
}

// blindSpots says why this node may miss attacks.
func (n *Node) blindSpots(ctx context.Context) []api.BlindSpot {
	f := blindspot.Facts{
		Started: n.started, Capture: n.sensor.Sources(), Health: n.sensor.Health(), Inputs: n.inputsStatus(), Detection: n.detect.status(), Now: time.Now(),
		Siblings: slices.ContainsFunc(n.mesh.gossip.Members(), func(m gossip.Member) bool {
			return m.Name != n.cfg.Node && m.Meta.Role != roleIdle && n.mesh.alive(m.Name)
		}),
	}
	children, _ := sitesPort{n}.Sites(ctx) // a ledger that cannot be read fails a health check of its own
	f.Children = slices.ContainsFunc(children, func(s api.Site) bool { return s.State == "approved" })
	if reach, err := n.office.Notifier.Reach(); err == nil && !n.cfg.Probe {
		f.Reach = &reach
	}
	return blindspot.Find(f)
}

func (n *Node) replayHints(faults []pipeline.Fault) []api.BlindSpot {
	return blindspot.OfReplay(faults, n.detect.status())
}

// watchBlindSpots publishes them beside the health checks, whose status they leave alone: a load balancer must not take a node out for an empty roster.
func (n *Node) watchBlindSpots() {
	n.health.SetBlindSpots(func(ctx context.Context) any { return n.blindSpots(ctx) })
	n.addFamily(monitor.Family{
		Name: "fengsui_blind_spots", Help: "Reasons why this node may miss attacks, by severity.", Kind: monitor.Gauge, Labels: []string{"severity"},
		Read: func(emit func(float64, ...string)) {
			count := map[string]float64{api.SeverityBlind: 0, api.SeverityWarning: 0, api.SeverityNote: 0}
			for _, s := range n.blindSpots(context.Background()) {
				count[s.Severity]++
			}
			for severity, spots := range count {
				emit(spots, severity)
			}
		},
	})
	n.addFamily(monitor.Family{
		Name: "fengsui_blind_spot", Help: "1 for each reason why this node may miss attacks.", Kind: monitor.Gauge, Labels: []string{"id", "source", "severity"},
		Read: func(emit func(float64, ...string)) {
			seen := map[[3]string]bool{} // an interface and an input may have the same name
			for _, s := range n.blindSpots(context.Background()) {
				if labels := [3]string{s.ID, s.Source, s.Severity}; !seen[labels] {
					seen[labels] = true
					emit(1, labels[:]...)
				}
			}
		},
	})
	n.addFamily(monitor.Family{
		Name: "fengsui_capture_faults_total", Help: "Segments or sessions of a configured source with a fault of the capture.", Kind: monitor.Counter, Labels: []string{"source", "fault"},
		Read: func(emit func(float64, ...string)) {
			for name, h := range n.sensor.Health() {
				for _, f := range h.Total {
					emit(float64(f.Count), name, string(f.Kind))
				}
			}
		},
	})
}

func (n *Node) selfTester() *selftest.Tester {
	t := &selftest.Tester{
		Site: n.site, Node: n.cfg.Node, Pipeline: n.sensor.Pipeline(), Intake: n.intake, Status: nodePort{n}.Status, Balance: nodePort{n}.Balance, Settle: n.settle,
	}
	if !n.cfg.Probe {
		t.Notifier = n.office.Notifier
	}
	return t
}
