package engine

import (
	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

// Inspector judges traffic; it is capture's pipeline.Inspector.
type Inspector interface {
	Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction)
	Stream(p *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk)
	Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction)
	FlowEnd(f *flow.Flow)
}

// Detector is compiled knowledge: immutable, shared by workers. It judges traffic, events, or both: see TrafficDetector and EventDetector. At most one
// detector of a Ruleset may use the Ext slots of flows and transactions (the signature detector does).
type Detector interface {
	// Name is the detector's name in alerts.
	Name() string
}

// TrafficDetector judges packets.
type TrafficDetector interface {
	Detector
	// NewInspector makes the part that one goroutine uses. It calls emit for each finding.
	NewInspector(emit func(*alert.Alert)) Inspector
}

// EventDetector judges events: flows and transactions when they are over, and the lines of logs.
type EventDetector interface {
	Detector
	// NewJudge makes the part that one goroutine uses. It calls emit for each finding.
	NewJudge(emit func(*alert.Alert)) EventEvaluator
}

// EventEvaluator looks at one event after the other. It reads e until it returns.
type EventEvaluator interface {
	Event(e *event.Event)
}

// Tap is a detector that raises nothing: it learns from events. Many goroutines call it at once.
type Tap func(e *event.Event)

// Name implements Detector.
func (Tap) Name() string { return "tap" }

// NewJudge implements EventDetector.
func (t Tap) NewJudge(func(*alert.Alert)) EventEvaluator { return t }

// Event implements EventEvaluator.
func (t Tap) Event(e *event.Event) { t(e) }

// Ruleset is a list of detectors, never changed after it has been handed to an Engine.
type Ruleset struct {
	// Version says which rules these are, for people: document versions, file names.
	Version   string
	Detectors []Detector
}
