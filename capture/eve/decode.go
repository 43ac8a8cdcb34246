package eve

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// writeDecode writes one anomaly record for each decoder event and stream event of a packet.
func (l *Logger) writeDecode(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// Event 0 means no event. p.Invalid is the event, if any, that stopped the decoding.
	for e := packet.Event(1); e < packet.EventCount; e++ {
		if p.Events.Has(e) || p.Invalid == e {
			l.writePacketAnomaly(p, f, dir, "decode", e.String())
		}
	}
	for e := range stream.EventCount {
		if stream.Noticed(p, e) {
			l.writePacketAnomaly(p, f, dir, "stream", "stream."+e.String())
		}
	}
}

func (l *Logger) writePacketAnomaly(p *packet.Packet, f *flow.Flow, dir flow.Direction, kind, name string) {
	var b []byte
	if f != nil {
		b = l.beginRecord(p, f, dir, "anomaly")
	} else {
		b = l.beginPacketRecord(p, "anomaly")
	}
	b = beginObject(b, "anomaly")
	b = appendString(b, "type", kind)
	b = appendString(b, "event", name)
	l.buf = append(b, '}')
	l.endRecord()
}
