package pipeline

import (
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

const (
	// unconsumedMax is the number of bytes that a parser may leave unconsumed before it is considered to have failed.
	unconsumedMax = 256 << 10
	// undetectedMax limits the bytes that are buffered for one direction while detection waits for the other direction
	// to identify the protocol.
	undetectedMax = 64 << 10
	// datagramProbes is the number of datagrams per direction that protocol detection examines.
	datagramProbes    = 2
	maxFreeFlowStates = 1024
	restartsMax       = 256 // times a flow may change its protocol
)

func (pi *Pipeline) newFlowState(f *flow.Flow) *flowState {
	var fs *flowState
	if n := len(pi.freeFlowStates); n > 0 {
		fs = pi.freeFlowStates[n-1]
		pi.freeFlowStates = pi.freeFlowStates[:n-1]
	} else {
		fs = &flowState{}
	}
	fs.pipeline = pi
	fs.flow = f
	// fs.live holds the flow's open transactions. Opening its Account charges their memory to this worker's share of
	// the memory budget.
	pi.budgetShare.Open(&fs.live.Account, fs)
	return fs
}

func (pi *Pipeline) releaseFlowState(fs *flowState) {
	fs.live.Account.Close()
	list := fs.live.List
	clear(list)
	const maxReusedListCap = 16
	if cap(list) > maxReusedListCap {
		list = nil
	}
	*fs = flowState{}
	fs.live.List = list[:0]
	if len(pi.freeFlowStates) < maxFreeFlowStates {
		pi.freeFlowStates = append(pi.freeFlowStates, fs)
	}
}

// feedParser passes the newly available bytes of one direction to the flow's parser. If there is no parser yet, it
// first tries to detect the application protocol.
//
// Bytes stay in the stream's buffer until the parser consumes them. fs.examinedBytes counts those buffered bytes that
// the parser or detection has already seen, so there is work only if the buffer holds more.
//
// The loop terminates because each iteration examines new bytes or skips a gap, and the buffer has a finite number of
// both.
func (pi *Pipeline) feedParser(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction) {
	session := f.TCP
	for !fs.parsingStopped {
		// Ready returns the buffered bytes up to the next gap. Hole, below, returns the size of that gap, or 0 if there
		// is none.
		b := session.Ready(dir)
		if len(b) > fs.examinedBytes[dir] {
			// The client's stream may begin with a PROXY protocol header. Remove it to detect the protocol after it.
			if dir == flow.ToServer && session.Position(dir) == 0 && pi.consumeProxyHeader(f, b) {
				fs.examinedBytes[dir] = 0
				continue
			}
			if fs.parser == nil {
				swapped := pi.detect(p, f, fs, dir, b)
				if swapped {
					dir = dir.Other()
				}
			}
			if fs.parser != nil {
				// The protocol was detected from one direction. Check the first bytes of the other direction
				// (secondDir) once.
				if fs.mustCheckSecondDir && fs.secondDir == dir {
					pi.checkSecondDirection(f, fs, b)
				}
				inheritProtocol(f, dir)
				pi.parse(f, fs, dir, b)
				continue
			}
		}
		gapSize := session.Hole(dir)
		if gapSize == 0 || fs.parsingStopped {
			break
		}
		pi.handleGap(p, f, fs, dir, gapSize)
	}
	if fs.parsingStopped {
		pi.skipGaps(p, f, fs, dir)
		return
	}
	// The direction has finished, and all its bytes have been examined.
	if session.Finished(dir) && !fs.ended[dir] && len(session.Ready(dir)) <= fs.examinedBytes[dir] {
		fs.ended[dir] = true
		if fs.parser != nil {
			fs.parser.End(&pi.ctx, dir, session.Ready(dir))
			pi.afterParserCall(fs)
		} else {
			f.AppDone[dir] = true
			pi.giveUpIfUndetected(f, fs)
		}
	}
}

// parse gives b to the parser, consumes the bytes that the parser has read, and acts on its verdict. The verdict Sealed
// means that the rest of the flow is encrypted.
func (pi *Pipeline) parse(f *flow.Flow, fs *flowState, dir flow.Direction, b []byte) {
	n, verdict := pi.callParser(f, fs, dir, b)
	n = min(max(n, 0), len(b))
	// Charge the parsed bytes to the memory of the newest transaction.
	fs.chargeTx(n)
	pi.streams.Consume(f.TCP, dir, n)
	fs.examinedBytes[dir] = len(b) - n
	pi.afterParserCall(fs)
	switch {
	case verdict == proto.Restart:
		pi.restartDetection(f, fs)
	case verdict == proto.Fail || fs.examinedBytes[dir] > unconsumedMax:
		pi.stats.ParserFailed++
		pi.stopParsing(f, fs)
	case verdict == proto.Stop:
		pi.stopParsing(f, fs)
	case verdict == proto.Sealed:
		// Rules can inspect frames (protocol units, such as TLS records) even if they are encrypted. fs.frames is set
		// if any rule does, and parsing then continues.
		if fs.frames == nil {
			pi.stopParsing(f, fs)
		}
		if !f.NoPayload {
			// Stop inspecting the payload, but flush the buffered bytes so that they are still inspected once.
			f.NoPayload = true
			f.NoPayloadAt = pi.packetNumber // NoPayload applies only to the packets after this one
			fs.inspectStreamNow = [2]bool{true, true}
		}
	}
}

// afterParserCall collects the side effects of a parser call from pi.ctx. These are requests to inspect the raw stream
// now (Flush), and announcements of related flows, such as FTP data connections (Expected). It also sets fs.txAdvanced
// if a transaction has advanced in either direction.
func (pi *Pipeline) afterParserCall(fs *flowState) {
	for d := range fs.inspectStreamNow {
		fs.inspectStreamNow[d] = fs.inspectStreamNow[d] || pi.ctx.Flush[d]
	}
	pi.ctx.Flush = [2]bool{}
	if len(pi.ctx.Expected) > 0 {
		pi.addExpectedFlows()
	}
	fs.txAdvanced = fs.txAdvanced || fs.live.Changed[0] || fs.live.Changed[1]
}

// restartDetection restarts protocol detection at the current position of both directions, as after STARTTLS. The
// parser may have named the next protocol in pi.ctx.Next.
func (pi *Pipeline) restartDetection(f *flow.Flow, fs *flowState) {
	fs.parser.End(&pi.ctx, flow.ToServer, nil)
	fs.parser.End(&pi.ctx, flow.ToClient, nil)
	pi.afterParserCall(fs)
	fs.endFrames()
	fs.parser = nil
	f.AppBefore = f.App
	fs.detectionRestarts++
	if fs.detectionRestarts > restartsMax {
		pi.stopParsing(f, fs)
		return
	}
	fs.examinedBytes = [2]int{}
	fs.mustCheckSecondDir = false
	fs.wantsTLS = pi.ctx.Next == flow.AppTLS
	f.AppDone = [2]bool{}
	f.AppDir = [2]flow.App{}
	if pi.ctx.Next != flow.AppUnknown {
		// assign the announced protocol at once, except TLS, which its first bytes must confirm
		if pi.ctx.Next != flow.AppTLS {
			pi.assignProtocol(f, fs, pi.ctx.Next, pi.ctx.NextData)
		}
		pi.ctx.Next = flow.AppUnknown
		pi.ctx.NextData = nil
	}
}

// stopParsing ends the detection and parsing of a flow's application protocol.
func (pi *Pipeline) stopParsing(f *flow.Flow, fs *flowState) {
	fs.parsingStopped = true
	fs.endFrames()
	if f.TCP != nil {
		pi.streams.StopApp(f.TCP, flow.ToServer)
		pi.streams.StopApp(f.TCP, flow.ToClient)
	}
}

// skipGaps skips the gaps of a direction that has no parser. The bytes of such a direction are used only for pattern
// matching on the raw stream.
func (pi *Pipeline) skipGaps(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction) {
	for gapSize := f.TCP.Hole(dir); gapSize > 0; gapSize = f.TCP.Hole(dir) {
		pi.inspectBeforeGap(p, f, dir)
		pi.streams.Skip(f.TCP, dir, gapSize)
	}
}

// inspectBeforeGap inspects the bytes before a gap, because they must not be joined with the bytes after it. Inspectors
// need a packet that travels in the direction of those bytes. If p travels the other way, a pseudo packet (a synthetic
// one with the flow's addresses) is used instead.
func (pi *Pipeline) inspectBeforeGap(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// Pending counts the bytes that have not yet been delivered for inspection of the raw stream.
	if len(pi.inspectors) == 0 || f.TCP.Pending(dir) == 0 {
		return
	}
	fromClient := p.Src == f.Client.Addr() && p.SrcPort == f.Client.Port()
	travelsInDir := fromClient == (dir == flow.ToServer)
	if travelsInDir {
		pi.inspectStream(p, f, dir)
		return
	}
	pi.makePseudo(f, dir)
	pi.inspectStream(&pi.pseudo[dir], f, dir)
	pi.inspectPacket(&pi.pseudo[dir], f, dir)
	// Reset the per-packet inspection state that the pseudo packet has used.
	pi.chunksUsed = 0
	pi.streamSeenSincePacket = [2]bool{}
}

// handleGap reports a gap to the parser and continues after it.
func (pi *Pipeline) handleGap(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction, gapSize int64) {
	stream.Note(p, stream.EventGap)
	pi.inspectBeforeGap(p, f, dir)
	fs.examinedBytes[dir] = 0
	if fs.parser == nil {
		pi.streams.Skip(f.TCP, dir, gapSize)
		f.AppDone[dir] = true
		pi.giveUpIfUndetected(f, fs)
		return
	}
	verdict := fs.parser.Gap(&pi.ctx, dir, f.TCP.Ready(dir), gapSize)
	pi.afterParserCall(fs)
	pi.streams.Skip(f.TCP, dir, gapSize)
	if verdict != proto.Continue {
		pi.stats.ParserFailed++
		pi.stopParsing(f, fs)
	}
}

// detect tries to detect the protocol from one direction. It reports whether it swapped the flow's client and server.
//
// The flow's App is its application protocol, and AppDir is the protocol seen in each direction. AppDone marks the
// directions in which detection has finished. AppEvents holds anomalies of the detection, which rules can match.
func (pi *Pipeline) detect(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction, b []byte) bool {
	fs.examinedBytes[dir] = len(b)
	if !f.AppDone[dir] {
		pi.probe = proto.Probe{
			Dir: dir, Data: b[:min(len(b), proto.DetectBytesMax)],
			ServerPort: f.Server.Port(), ClientPort: f.Client.Port(),
		}
		// reversed means that the bytes match the opposite direction, and pending that more bytes may still match.
		found, reversed, pending := proto.Detect(pi.protocols, &pi.probe)
		if found != nil {
			// In a session picked up midstream, client and server were guessed. Swap them if the protocol shows the
			// opposite roles, unless stream bytes have already been delivered for inspection.
			swap := reversed && f.TCP.Midstream && !f.TCP.RawDelivered()
			if swap {
				pi.table.Swap(f)
				fs.examinedBytes[0], fs.examinedBytes[1] = fs.examinedBytes[1], fs.examinedBytes[0]
				fs.ended[0], fs.ended[1] = fs.ended[1], fs.ended[0]
				dir = dir.Other()
			}
			pi.setDetectedProtocol(p, f, fs, dir, found)
			return swap
		}
		if !pending {
			f.AppDone[dir] = true
		}
	}
	// Too much is buffered to wait any longer for the other direction, so end detection in both.
	if len(b) > undetectedMax {
		// Record an anomaly if this direction was not recognised and the other has sent nothing.
		if f.AppDone[dir] && f.TCP.Size(dir.Other()) == 0 {
			f.AppEvents |= flow.AppEventSkipped
		}
		f.AppDone = [2]bool{true, true}
	}
	pi.giveUpIfUndetected(f, fs)
	return false
}

// setDetectedProtocol sets the flow's protocol and parser, and feeds the parser the buffered bytes of the other
// direction.
func (pi *Pipeline) setDetectedProtocol(
	p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction, protocol *proto.Protocol,
) {
	f.App = protocol.App
	f.AppDir[dir] = protocol.App
	f.AppDone[dir] = true
	pi.recordDetectionAnomalies(f, fs, dir, protocol)
	removeDepthLimit(f, protocol)
	// If rules inspect this protocol's frames, give the flow a framer, which divides its bytes into frames.
	pi.attachFramer(f, fs)
	// Some protocols are only detected, and have no parser.
	if protocol.New == nil {
		pi.stopParsing(f, fs)
		return
	}
	// The argument is true for a datagram flow.
	fs.parser = protocol.New(f.TCP == nil)
	if f.TCP == nil {
		return
	}
	if other := dir.Other(); len(f.TCP.Ready(other)) > 0 {
		fs.examinedBytes[other] = 0
		pi.feedParser(p, f, fs, other)
	}
}

// inheritProtocol gives a direction the flow's protocol, which was detected from the other direction. That ends
// detection in this direction too.
func inheritProtocol(f *flow.Flow, dir flow.Direction) {
	if !f.AppDone[dir] {
		f.AppDir[dir] = f.App
		f.AppDone[dir] = true
	}
}

// removeDepthLimit removes the limit on how many bytes of a stream are reassembled. As in Suricata, that applies to
// protocols that carry entire files.
func removeDepthLimit(f *flow.Flow, protocol *proto.Protocol) {
	// Whole marks a protocol that carries files of any size.
	if protocol.Whole && f.TCP != nil {
		f.TCP.LiftDepth()
	}
}

// giveUpIfUndetected stops detection and parsing if detection has finished in both directions without finding a parser.
func (pi *Pipeline) giveUpIfUndetected(f *flow.Flow, fs *flowState) {
	if f.AppDone[0] && f.AppDone[1] && fs.parser == nil && !fs.parsingStopped {
		if fs.wantsTLS {
			f.AppEvents |= flow.AppEventNoTLS
		}
		if f.App == flow.AppUnknown {
			f.App = flow.AppFailed
			f.AppDir = [2]flow.App{flow.AppFailed, flow.AppFailed}
		}
		pi.stopParsing(f, fs)
	}
}

// feedDatagram gives one UDP payload to the flow's parser, recognising the protocol first.
func (pi *Pipeline) feedDatagram(p *packet.Packet, f *flow.Flow, fs *flowState, dir flow.Direction) {
	if fs.parsingStopped {
		return
	}
	if fs.parser == nil && !f.AppDone[dir] {
		fs.probedDatagrams[dir]++
		pi.probe = proto.Probe{
			Dir:        dir,
			Data:       p.Payload,
			Datagram:   true,
			ServerPort: f.Server.Port(),
			ClientPort: f.Client.Port(),
		}
		if found, _, _ := proto.Detect(pi.protocols, &pi.probe); found != nil {
			pi.setDetectedProtocol(p, f, fs, dir, found)
		} else {
			f.AppDir[dir] = flow.AppFailed // unless the next datagram is recognised
			if fs.probedDatagrams[dir] >= datagramProbes {
				f.AppDone[dir] = true
				pi.giveUpIfUndetected(f, fs)
			}
		}
	}
	if fs.parser == nil || fs.parsingStopped {
		return
	}
	inheritProtocol(f, dir)
	_, verdict := pi.callParser(f, fs, dir, p.Payload)
	pi.afterParserCall(fs)
	if verdict != proto.Continue {
		pi.stopParsing(f, fs)
	}
}
