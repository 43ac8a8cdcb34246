package zone

import (
	"fengsui/capture/event"
)

// eventSink is pipeline.Sink, declared here so that this package does not import the pipeline.
type eventSink interface {
	Event(e *event.Event)
}

// Sink adds zones to events on their way.
type Sink struct {
	table *Table
	next  eventSink
}

// NewSink returns a Sink that hands every event on to next, with the zones of its addresses.
func NewSink(t *Table, to eventSink) *Sink { return &Sink{t, to} }

// Event implements pipeline.Sink.
func (s *Sink) Event(e *event.Event) {
	s.table.Tag(e)
	s.next.Event(e)
}

// Tag adds the zones of an event's source and destination, the class and the direction of its flow. Tags of the flow
// are read from the event: the innermost VLAN and the VNI.
func (t *Table) Tag(e *event.Event) {
	if t.Empty() {
		return
	}
	source := e.Find(event.SourceIP)
	destination := e.Find(event.DestinationIP)
	if source == nil || destination == nil {
		return // an event without a flow
	}
	vlan := e.Find(event.NetworkInnerVLANID)
	if vlan == nil {
		vlan = e.Find(event.NetworkVLANID)
	}
	p := t.Path(e.Address(source), e.Address(destination), uint16(fieldNumber(vlan)),
		uint32(fieldNumber(e.Find(event.NetworkVNI))))
	from, to := p.Names()
	e.Str(event.ObserverIngressZone, from)
	e.Str(event.ObserverEgressZone, to)
	e.Str(event.ZoneClass, p.Class.String())
	e.Str(event.ZoneDirection, p.Class.Direction())
	e.Str(event.NetworkDirection, p.NetworkDirection())
}

func fieldNumber(f *event.Field) uint64 {
	if f == nil {
		return 0
	}
	return f.Number()
}
