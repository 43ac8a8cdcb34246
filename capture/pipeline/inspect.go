package pipeline

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

// Inspector evaluates traffic. All calls come from the worker that owns the flow, in the order given in the package
// comment. Arguments are not valid after the call returns, except that f is the same *flow.Flow until FlowEnd, and tx
// is the same object until its flow ends. Their Ext fields belong to the inspector.
type Inspector interface {
	// Packet is called once for each packet, after its flow, stream and transactions are up to date, as the last call
	// for that packet. f is nil for packets without a flow (no IP, malformed, fragments).
	Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction)
	// Stream is called with reassembled bytes of a TCP flow in the direction of p.
	Stream(p *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk)
	// Transaction is called when a packet in direction dir has advanced that side of tx. It is called at least once
	// when that side is complete. Protocol frames that were requested through Config.Frames are also delivered here,
	// with a *proto.Frame as tx.
	Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction)
	// FlowEnd is the last call for f. f.Ext is dropped afterwards.
	FlowEnd(f *flow.Flow)
}

// Sink receives flow and transaction events. e is reused after the call returns, so a Sink must Clone it to keep it.
type Sink interface {
	Event(e *event.Event)
}
