package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
)

// attachFramer gives a flow a framer once its protocol is known, if rules inspect frames of that protocol. A frame here
// is a raw record of the application protocol, not a link-layer frame.
func (pi *Pipeline) attachFramer(f *flow.Flow, fs *flowState) {
	if pi.cfg.Frames == nil || len(pi.inspectors) == 0 {
		return
	}
	// Get the names of the frames that rules inspect in this application protocol.
	names := pi.cfg.Frames(f.App)
	if fs.frames == nil && len(names) > 0 {
		// The framer collects the frames that the parser marks. Its memory is charged to the flow's account.
		fs.frames = proto.NewFramer(&fs.live.Account)
	}
	if fs.frames != nil {
		fs.frames.Want(f.App, names)
	}
}

// callParser gives bytes to the flow's parser, through its framer where it has one.
func (pi *Pipeline) callParser(f *flow.Flow, fs *flowState, dir flow.Direction, b []byte) (int, proto.Verdict) {
	switch {
	case fs.frames == nil:
		return fs.parser.Data(&pi.ctx, dir, b)
	case f.TCP == nil:
		return fs.frames.Datagram(fs.parser, &pi.ctx, dir, b)
	}
	return fs.frames.Stream(fs.parser, &pi.ctx, dir, f.TCP.Position(dir), b)
}

func (pi *Pipeline) inspectFrames(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction) {
	if fs.ended[dir] {
		fs.frames.End(dir)
	}
	// Inspectors receive a frame like a transaction. Deliver returns the number of frames dropped because there were
	// too many.
	pi.stats.TxLost += fs.frames.Deliver(dir, func(frame *proto.Frame) {
		for _, in := range pi.inspectors {
			in.Transaction(p, f, dir, frame)
		}
	})
}

// endFrames completes the flow's frames when its parser stops reading.
func (fs *flowState) endFrames() {
	if fs.frames != nil {
		fs.frames.End(flow.ToServer)
		fs.frames.End(flow.ToClient)
	}
}

// dropFrames discards the frames of a flow that is no longer inspected.
func (fs *flowState) dropFrames() {
	if fs.frames != nil {
		fs.endFrames()
		fs.frames.Deliver(flow.ToServer, func(*proto.Frame) {})
		fs.frames.Deliver(flow.ToClient, func(*proto.Frame) {})
		fs.frames = nil
	}
}
