package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
)

// attachFramer gives a flow a framer once its protocol is known, if rules inspect frames of that protocol.
func (pi *Pipeline) attachFramer(f *flow.Flow, l *flowState) {
	if pi.cfg.Frames == nil || len(pi.inspectors) == 0 {
		return
	}
	names := pi.cfg.Frames(f.App)
	if l.frames == nil && len(names) > 0 {
		l.frames = proto.NewFramer(&l.live.Account)
	}
	if l.frames != nil {
		l.frames.Want(f.App, names)
	}
}

// callParser gives bytes to the flow's parser, through its framer where it has one.
func (pi *Pipeline) callParser(f *flow.Flow, l *flowState, dir flow.Direction, b []byte) (int, proto.Verdict) {
	switch {
	case l.frames == nil:
		return l.parser.Data(&pi.ctx, dir, b)
	case f.TCP == nil:
		return l.frames.Datagram(l.parser, &pi.ctx, dir, b)
	}
	return l.frames.Stream(l.parser, &pi.ctx, dir, f.TCP.Position(dir), b)
}

func (pi *Pipeline) inspectFrames(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction) {
	if l.ended[dir] {
		l.frames.End(dir)
	}
	pi.stats.TxLost += l.frames.Show(dir, func(frame *proto.Frame) {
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
		fs.frames.Show(flow.ToServer, func(*proto.Frame) {})
		fs.frames.Show(flow.ToClient, func(*proto.Frame) {})
		fs.frames = nil
	}
}
