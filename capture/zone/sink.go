package zone

import (
	"fengsui/capture/event"
)

// eventSink is pipeline.Sink, declared here so that this package does not import the pipeline.
type eventSink interface {
	Event(e *event.Event)
}

// Sink adds network zones to each event, and passes the event on to the next sink.
type Sink struct {
	table *Table
	next  eventSink
}

// NewSink returns a Sink that hands every event on to next, with the zones of its addresses.
func NewSink(t *Table, next eventSink) *Sink { return &Sink{t, next} }

// Event implements pipeline.Sink.
func (s *Sink) Event(e *event.Event) {
	s.table.Tag(e)
	s.next.Event(e)
}

// Tag adds to an event the zones of its source and destination, and the class and direction of its flow. The class is
// the kind of zone that the flow is attributed to. The zones are looked up by the event's addresses, its innermost VLAN
// ID and its VNI (the network identifier of a tunnel).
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
