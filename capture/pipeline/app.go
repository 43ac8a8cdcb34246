package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

const (
	// unconsumedMax bounds what a parser may leave unconsumed before it is taken to be lost.
	unconsumedMax = 256 << 10
	// undetectedMax bounds what is kept of one direction while only the other could still tell the protocol.
	undetectedMax = 64 << 10
	// datagramProbes is how many datagrams of a direction recognition looks at.
	datagramProbes = 2
	layersKeep     = 1024
	restartsMax    = 256 // times a flow may change its protocol
)

func (w *Pipeline) newLayer(f *flow.Flow) *layer {
	var l *layer
	if n := len(w.free); n > 0 {
		l, w.free = w.free[n-1], w.free[:n-1]
	} else {
		l = &layer{}
	}
	l.w, l.f = w, f
	w.share.Open(&l.live.Account, l)
	return l
}

func (w *Pipeline) dropLayer(l *layer) {
	l.live.Account.Close()
	list := l.live.List
	clear(list)
	if cap(list) > 16 {
		list = nil
	}
	*l = layer{}
	l.live.List = list[:0]
	if len(w.free) < layersKeep {
		w.free = append(w.free, l)
	}
}

// feed gives the parser what has become visible of one direction. Each turn of its loop consumes bytes or passes a hole,
// and there are only so many of both in a window.
func (w *Pipeline) feed(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction) {
	s := f.TCP
	for !l.noApp {
		b := s.Ready(dir)
		if len(b) > l.tried[dir] {
			if l.parser == nil {
				turned := w.detect(p, f, l, dir, b)
				if turned {
					dir = dir.Other()
				}
			}
			if l.parser != nil {
				if l.second && l.secondDir == dir {
					w.lookAtSecond(f, l, b)
				}
				settleApp(f, dir)
				w.parse(f, l, dir, b)
				continue
			}
		}
		hole := s.Hole(dir)
		if hole == 0 || l.noApp {
			break
		}
		w.pass(p, f, l, dir, hole)
	}
	if l.noApp {
		w.holes(p, f, l, dir)
		return
	}
	if s.Finished(dir) && !l.ended[dir] && len(s.Ready(dir)) <= l.tried[dir] {
		l.ended[dir] = true
		if l.parser != nil {
			l.parser.End(&w.ctx, dir, s.Ready(dir))
			w.after(l)
		} else {
			f.AppDone[dir] = true
			w.concludeDetection(f, l)
		}
	}
}

func (w *Pipeline) parse(f *flow.Flow, l *layer, dir flow.Direction, b []byte) {
	n, v := w.read(f, l, dir, b)
	n = min(max(n, 0), len(b))
	l.note(n)
	w.streams.Consume(f.TCP, dir, n)
	l.tried[dir] = len(b) - n
	w.after(l)
	switch {
	case v == proto.Restart:
		w.restart(f, l)
	case v == proto.Fail || l.tried[dir] > unconsumedMax:
		w.stats.ParserFailed++
		w.stopApp(f, l)
	case v == proto.Stop:
		w.stopApp(f, l)
	case v == proto.Sealed:
		if l.frames == nil { // encrypted records are frames too: where these are wanted the parser reads on
			w.stopApp(f, l)
		}
		if !f.NoPayload {
			f.NoPayload, f.NoPayloadAt = true, w.number // what has gathered is still shown once
			l.flush = [2]bool{true, true}
		}
	}
}

// after notes what a parser call did.
func (w *Pipeline) after(l *layer) {
	for d := range l.flush {
		l.flush[d] = l.flush[d] || w.ctx.Flush[d]
	}
	w.ctx.Flush = [2]bool{}
	if len(w.ctx.Expected) > 0 {
		w.expect()
	}
	l.dirty = l.dirty || l.live.Changed[0] || l.live.Changed[1]
}

// restart begins recognition anew at the current place of both directions.
func (w *Pipeline) restart(f *flow.Flow, l *layer) {
	l.parser.End(&w.ctx, flow.ToServer, nil)
	l.parser.End(&w.ctx, flow.ToClient, nil)
	w.after(l)
	l.endFrames()
	l.parser, f.AppBefore = nil, f.App
	if l.restarts++; l.restarts > restartsMax {
		w.stopApp(f, l)
		return
	}
	l.tried = [2]int{}
	l.second, l.wantsTLS = false, w.ctx.Next == flow.AppTLS
	f.AppDone = [2]bool{}
	f.AppDir = [2]flow.App{}
	if w.ctx.Next != flow.AppUnknown {
		if w.ctx.Next != flow.AppTLS { // whether TLS really comes is seen by its first bytes
			w.assign(f, l, w.ctx.Next, w.ctx.NextData)
		}
		w.ctx.Next, w.ctx.NextData = flow.AppUnknown, nil
	}
}

func (w *Pipeline) stopApp(f *flow.Flow, l *layer) {
	l.noApp = true
	l.endFrames()
	if f.TCP != nil {
		w.streams.StopApp(f.TCP, flow.ToServer)
		w.streams.StopApp(f.TCP, flow.ToClient)
	}
}

// holes passes holes of a direction that has no parser; its bytes are only matched raw.
func (w *Pipeline) holes(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction) {
	for hole := f.TCP.Hole(dir); hole > 0; hole = f.TCP.Hole(dir) {
		w.rawBefore(p, f, dir)
		w.streams.Skip(f.TCP, dir, hole)
	}
}

// rawBefore shows what lies before a hole: it cannot be shown together with what lies behind. Where the packet that proves the hole is the other side's,
// a pseudo packet stands for this one.
func (w *Pipeline) rawBefore(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if len(w.insp) == 0 || f.TCP.Pending(dir) == 0 {
		return
	}
	if own := p.Src == f.Client.Addr() && p.SrcPort == f.Client.Port(); own == (dir == flow.ToServer) {
		w.raw(p, f, dir)
		return
	}
	w.makePseudo(f, dir)
	w.raw(&w.pseudo[dir], f, dir)
	w.show(&w.pseudo[dir], f, dir)
	w.shown, w.raws = 0, [2]bool{}
}

// pass tells the parser of a hole and goes on behind it.
func (w *Pipeline) pass(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction, hole int64) {
	stream.Note(p, stream.EventGap)
	w.rawBefore(p, f, dir)
	l.tried[dir] = 0
	if l.parser == nil {
		w.streams.Skip(f.TCP, dir, hole)
		f.AppDone[dir] = true
		w.concludeDetection(f, l)
		return
	}
	v := l.parser.Gap(&w.ctx, dir, f.TCP.Ready(dir), hole)
	w.after(l)
	w.streams.Skip(f.TCP, dir, hole)
	if v != proto.Continue {
		w.stats.ParserFailed++
		w.stopApp(f, l)
	}
}

// detect tries to recognise the protocol from one direction. It returns true when it turned the flow round.
func (w *Pipeline) detect(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction, b []byte) bool {
	l.tried[dir] = len(b)
	if !f.AppDone[dir] {
		w.probe = proto.Probe{
			Dir: dir, Data: b[:min(len(b), proto.DetectBytesMax)],
			ServerPort: f.Server.Port(), ClientPort: f.Client.Port(),
		}
		found, reversed, pending := proto.Detect(w.protocols, &w.probe)
		if found != nil {
			turn := reversed && f.TCP.Midstream && !f.TCP.Shown()
			if turn {
				w.table.Swap(f)
				l.tried[0], l.tried[1] = l.tried[1], l.tried[0]
				l.ended[0], l.ended[1] = l.ended[1], l.ended[0]
				dir = dir.Other()
			}
			w.adopt(p, f, l, dir, found)
			return turn
		}
		if !pending {
			f.AppDone[dir] = true
		}
	}
	if len(b) > undetectedMax {
		if f.AppDone[dir] && f.TCP.Size(dir.Other()) == 0 {
			f.AppEvents |= flow.AppEventSkipped
		}
		f.AppDone = [2]bool{true, true}
	}
	w.concludeDetection(f, l)
	return false
}

// adopt gives the flow its protocol and parser, and the parser what the other direction has gathered.
func (w *Pipeline) adopt(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction, q *proto.Protocol) {
	f.App, f.AppDir[dir], f.AppDone[dir] = q.App, q.App, true
	w.adopted(f, l, dir, q)
	liftDepth(f, q)
	w.wantFrames(f, l)
	if q.New == nil {
		w.stopApp(f, l)
		return
	}
	l.parser = q.New(f.TCP == nil)
	if f.TCP == nil {
		return
	}
	if other := dir.Other(); len(f.TCP.Ready(other)) > 0 {
		l.tried[other] = 0
		w.feed(p, f, l, other)
	}
}

// settleApp ends recognition of the second direction with its first bytes: it is of the protocol of the first.
func settleApp(f *flow.Flow, dir flow.Direction) {
	if !f.AppDone[dir] {
		f.AppDir[dir], f.AppDone[dir] = f.App, true
	}
}

// liftDepth takes the depth limit off protocols that carry files whole, as Suricata does.
func liftDepth(f *flow.Flow, q *proto.Protocol) {
	if q.Whole && f.TCP != nil {
		f.TCP.LiftDepth()
	}
}

// concludeDetection gives up once neither direction can tell.
func (w *Pipeline) concludeDetection(f *flow.Flow, l *layer) {
	if f.AppDone[0] && f.AppDone[1] && l.parser == nil && !l.noApp {
		if l.wantsTLS {
			f.AppEvents |= flow.AppEventNoTLS
		}
		if f.App == flow.AppUnknown {
			f.App, f.AppDir = flow.AppFailed, [2]flow.App{flow.AppFailed, flow.AppFailed}
		}
		w.stopApp(f, l)
	}
}

// datagram gives one UDP payload to the flow's parser, recognising the protocol first.
func (w *Pipeline) datagram(p *packet.Packet, f *flow.Flow, l *layer, dir flow.Direction) {
	if l.noApp {
		return
	}
	if l.parser == nil && !f.AppDone[dir] {
		l.probes[dir]++
		w.probe = proto.Probe{Dir: dir, Data: p.Payload, Datagram: true, ServerPort: f.Server.Port(), ClientPort: f.Client.Port()}
		if found, _, _ := proto.Detect(w.protocols, &w.probe); found != nil {
			w.adopt(p, f, l, dir, found)
		} else {
			f.AppDir[dir] = flow.AppFailed // unless the next one tells
			if l.probes[dir] >= datagramProbes {
				f.AppDone[dir] = true
				w.concludeDetection(f, l)
			}
		}
	}
	if l.parser == nil || l.noApp {
		return
	}
	settleApp(f, dir)
	_, v := w.read(f, l, dir, p.Payload)
	w.after(l)
	if v != proto.Continue {
		w.stopApp(f, l)
	}
}
