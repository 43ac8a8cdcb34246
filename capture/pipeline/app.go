package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

const (
	// unconsumedMax is the most that a parser may leave unconsumed before it is considered to have failed.
	unconsumedMax = 256 << 10
	// undetectedMax limits the bytes buffered for one direction while only the other could still identify the protocol.
	undetectedMax = 64 << 10
	// datagramProbes is the number of datagrams per direction that protocol detection examines.
	datagramProbes    = 2
	maxFreeFlowStates = 1024
	restartsMax       = 256 // times a flow may change its protocol
)

func (pi *Pipeline) newFlowState(f *flow.Flow) *flowState {
	var l *flowState
	if n := len(pi.free); n > 0 {
		l, pi.free = pi.free[n-1], pi.free[:n-1]
	} else {
		l = &flowState{}
	}
	l.w, l.f = pi, f
	pi.share.Open(&l.live.Account, l)
	return l
}

func (pi *Pipeline) releaseFlowState(l *flowState) {
	l.live.Account.Close()
	list := l.live.List
	clear(list)
	if cap(list) > 16 {
		list = nil
	}
	*l = flowState{}
	l.live.List = list[:0]
	if len(pi.free) < maxFreeFlowStates {
		pi.free = append(pi.free, l)
	}
}

// feedParser passes the newly available bytes of one direction to the parser. The loop terminates because each
// iteration consumes bytes or skips a gap, and a window has a finite number of both.
func (pi *Pipeline) feedParser(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction) {
	s := f.TCP
	for !l.noApp {
		b := s.Ready(dir)
		if len(b) > l.examinedBytes[dir] {
			if l.parser == nil {
				turned := pi.detect(p, f, l, dir, b)
				if turned {
					dir = dir.Other()
				}
			}
			if l.parser != nil {
				if l.checkSecond && l.secondDir == dir {
					pi.checkSecondDirection(f, l, b)
				}
				inheritProtocol(f, dir)
				pi.parse(f, l, dir, b)
				continue
			}
		}
		hole := s.Hole(dir)
		if hole == 0 || l.noApp {
			break
		}
		pi.handleGap(p, f, l, dir, hole)
	}
	if l.noApp {
		pi.skipGaps(p, f, l, dir)
		return
	}
	if s.Finished(dir) && !l.ended[dir] && len(s.Ready(dir)) <= l.examinedBytes[dir] {
		l.ended[dir] = true
		if l.parser != nil {
			l.parser.End(&pi.ctx, dir, s.Ready(dir))
			pi.afterParserCall(l)
		} else {
			f.AppDone[dir] = true
			pi.concludeDetection(f, l)
		}
	}
}

func (pi *Pipeline) parse(f *flow.Flow, l *flowState, dir flow.Direction, b []byte) {
	n, v := pi.callParser(f, l, dir, b)
	n = min(max(n, 0), len(b))
	l.chargeTx(n)
	pi.streams.Consume(f.TCP, dir, n)
	l.examinedBytes[dir] = len(b) - n
	pi.afterParserCall(l)
	switch {
	case v == proto.Restart:
		pi.restartDetection(f, l)
	case v == proto.Fail || l.examinedBytes[dir] > unconsumedMax:
		pi.stats.ParserFailed++
		pi.stopApp(f, l)
	case v == proto.Stop:
		pi.stopApp(f, l)
	case v == proto.Sealed:
		if l.frames == nil { // encrypted records are frames too, so parsing continues if frames are wanted
			pi.stopApp(f, l)
		}
		if !f.NoPayload {
			// buffered bytes are still inspected once
			f.NoPayload = true
			f.NoPayloadAt = pi.packetNumber
			l.flush = [2]bool{true, true}
		}
	}
}

// afterParserCall collects the flush requests, expected flows and transaction changes from a parser call.
func (pi *Pipeline) afterParserCall(l *flowState) {
	for d := range l.flush {
		l.flush[d] = l.flush[d] || pi.ctx.Flush[d]
	}
	pi.ctx.Flush = [2]bool{}
	if len(pi.ctx.Expected) > 0 {
		pi.addExpectedFlows()
	}
	l.dirty = l.dirty || l.live.Changed[0] || l.live.Changed[1]
}

// restartDetection restarts protocol detection at the current position of both directions.
func (pi *Pipeline) restartDetection(f *flow.Flow, l *flowState) {
	l.parser.End(&pi.ctx, flow.ToServer, nil)
	l.parser.End(&pi.ctx, flow.ToClient, nil)
	pi.afterParserCall(l)
	l.endFrames()
	l.parser, f.AppBefore = nil, f.App
	l.restarts++
	if l.restarts > restartsMax {
		pi.stopApp(f, l)
		return
	}
	l.examinedBytes = [2]int{}
	l.checkSecond = false
	l.wantsTLS = pi.ctx.Next == flow.AppTLS
	f.AppDone = [2]bool{}
	f.AppDir = [2]flow.App{}
	if pi.ctx.Next != flow.AppUnknown {
		if pi.ctx.Next != flow.AppTLS { // TLS must be confirmed by its first bytes
			pi.assignProtocol(f, l, pi.ctx.Next, pi.ctx.NextData)
		}
		pi.ctx.Next = flow.AppUnknown
		pi.ctx.NextData = nil
	}
}

func (pi *Pipeline) stopApp(f *flow.Flow, l *flowState) {
	l.noApp = true
	l.endFrames()
	if f.TCP != nil {
		pi.streams.StopApp(f.TCP, flow.ToServer)
		pi.streams.StopApp(f.TCP, flow.ToClient)
	}
}

// skipGaps skips the gaps of a direction that has no parser; its bytes are only matched raw.
func (pi *Pipeline) skipGaps(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction) {
	for hole := f.TCP.Hole(dir); hole > 0; hole = f.TCP.Hole(dir) {
		pi.inspectBeforeGap(p, f, dir)
		pi.streams.Skip(f.TCP, dir, hole)
	}
}

// inspectBeforeGap inspects the bytes before a gap, because they must not be joined with the bytes after it. If the
// packet that reveals the gap is from the other direction, a pseudo packet is used instead.
func (pi *Pipeline) inspectBeforeGap(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	if len(pi.inspectors) == 0 || f.TCP.Pending(dir) == 0 {
		return
	}
	if own := p.Src == f.Client.Addr() && p.SrcPort == f.Client.Port(); own == (dir == flow.ToServer) {
		pi.inspectStream(p, f, dir)
		return
	}
	pi.makePseudo(f, dir)
	pi.inspectStream(&pi.pseudo[dir], f, dir)
	pi.inspectPacket(&pi.pseudo[dir], f, dir)
	pi.chunksUsed = 0
	pi.streamInspected = [2]bool{}
}

// handleGap reports a gap to the parser and continues after it.
func (pi *Pipeline) handleGap(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction, hole int64) {
	stream.Note(p, stream.EventGap)
	pi.inspectBeforeGap(p, f, dir)
	l.examinedBytes[dir] = 0
	if l.parser == nil {
		pi.streams.Skip(f.TCP, dir, hole)
		f.AppDone[dir] = true
		pi.concludeDetection(f, l)
		return
	}
	v := l.parser.Gap(&pi.ctx, dir, f.TCP.Ready(dir), hole)
	pi.afterParserCall(l)
	pi.streams.Skip(f.TCP, dir, hole)
	if v != proto.Continue {
		pi.stats.ParserFailed++
		pi.stopApp(f, l)
	}
}

// detect tries to detect the protocol from one direction. It reports whether it swapped the flow's client and server.
func (pi *Pipeline) detect(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction, b []byte) bool {
	l.examinedBytes[dir] = len(b)
	if !f.AppDone[dir] {
		pi.probe = proto.Probe{
			Dir: dir, Data: b[:min(len(b), proto.DetectBytesMax)],
			ServerPort: f.Server.Port(), ClientPort: f.Client.Port(),
		}
		found, reversed, pending := proto.Detect(pi.protocols, &pi.probe)
		if found != nil {
			turn := reversed && f.TCP.Midstream && !f.TCP.Shown()
			if turn {
				pi.table.Swap(f)
				l.examinedBytes[0], l.examinedBytes[1] = l.examinedBytes[1], l.examinedBytes[0]
				l.ended[0], l.ended[1] = l.ended[1], l.ended[0]
				dir = dir.Other()
			}
			pi.setDetectedProtocol(p, f, l, dir, found)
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
	pi.concludeDetection(f, l)
	return false
}

// setDetectedProtocol sets the flow's protocol and parser, and feeds the parser the buffered bytes of the other
// direction.
func (pi *Pipeline) setDetectedProtocol(
	p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction, q *proto.Protocol,
) {
	f.App, f.AppDir[dir], f.AppDone[dir] = q.App, q.App, true
	pi.recordDetectionAnomalies(f, l, dir, q)
	liftDepth(f, q)
	pi.attachFramer(f, l)
	if q.New == nil {
		pi.stopApp(f, l)
		return
	}
	l.parser = q.New(f.TCP == nil)
	if f.TCP == nil {
		return
	}
	if other := dir.Other(); len(f.TCP.Ready(other)) > 0 {
		l.examinedBytes[other] = 0
		pi.feedParser(p, f, l, other)
	}
}

// inheritProtocol ends detection for the second direction at its first bytes, by giving it the protocol of the first.
func inheritProtocol(f *flow.Flow, dir flow.Direction) {
	if !f.AppDone[dir] {
		f.AppDir[dir], f.AppDone[dir] = f.App, true
	}
}

// liftDepth removes the stream depth limit for protocols that carry entire files, as Suricata does.
func liftDepth(f *flow.Flow, q *proto.Protocol) {
	if q.Whole && f.TCP != nil {
		f.TCP.LiftDepth()
	}
}

// concludeDetection gives up detection once neither direction can identify the protocol.
func (pi *Pipeline) concludeDetection(f *flow.Flow, l *flowState) {
	if f.AppDone[0] && f.AppDone[1] && l.parser == nil && !l.noApp {
		if l.wantsTLS {
			f.AppEvents |= flow.AppEventNoTLS
		}
		if f.App == flow.AppUnknown {
			f.App = flow.AppFailed
			f.AppDir = [2]flow.App{flow.AppFailed, flow.AppFailed}
		}
		pi.stopApp(f, l)
	}
}

// feedDatagram gives one UDP payload to the flow's parser, recognising the protocol first.
func (pi *Pipeline) feedDatagram(p *packet.Packet, f *flow.Flow, l *flowState, dir flow.Direction) {
	if l.noApp {
		return
	}
	if l.parser == nil && !f.AppDone[dir] {
		l.probes[dir]++
		pi.probe = proto.Probe{
			Dir:        dir,
			Data:       p.Payload,
			Datagram:   true,
			ServerPort: f.Server.Port(),
			ClientPort: f.Client.Port(),
		}
		if found, _, _ := proto.Detect(pi.protocols, &pi.probe); found != nil {
			pi.setDetectedProtocol(p, f, l, dir, found)
		} else {
			f.AppDir[dir] = flow.AppFailed // unless the next datagram is recognised
			if l.probes[dir] >= datagramProbes {
				f.AppDone[dir] = true
				pi.concludeDetection(f, l)
			}
		}
	}
	if l.parser == nil || l.noApp {
		return
	}
	inheritProtocol(f, dir)
	_, v := pi.callParser(f, l, dir, p.Payload)
	pi.afterParserCall(l)
	if v != proto.Continue {
		pi.stopApp(f, l)
	}
}
