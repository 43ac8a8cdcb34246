package signature

import (
	"slices"
	"time"

	"fengsui/analyze/signature/inspect"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// evaluate finds the rules that match the packet, in Suricata's order. Address rules, which test only addresses, come
// first and run once per flow and direction. Packet and stream rules follow, and then transaction rules.
func (w *Worker) evaluate() {
	// A group holds the rules for one kind of packet and one direction.
	g := &w.set.groups[kindOf(w.pkt)][w.dir]
	if len(g.addressRules) > 0 && !w.pkt.Pseudo && (w.flow == nil || w.isFirstInDirection()) {
		for _, num := range g.addressRules {
			if s := w.set.sigs[num]; w.conditionsMatch(s) {
				// The action of an address rule applies to the whole flow.
				w.recordMatch(s, nil /* no transaction */, true /* wholeFlow */)
			}
		}
	}
	w.gatherCandidates(g)
	if len(w.packetCandidates.IDs) > 0 {
		w.stats.Candidates += uint64(len(w.packetCandidates.IDs))
		slices.Sort(w.packetCandidates.IDs)
		for _, num := range w.packetCandidates.IDs {
			w.evaluateAndProfile(w.set.sigs[num])
		}
	}
	// advancedTxs holds the transactions that have advanced on this packet.
	for i := range w.advancedTxs {
		w.evaluateTx(&w.advancedTxs[i])
	}
}

// isFirstInDirection reports whether this is the flow's first packet in its direction. Without ports the directions
// cannot be distinguished, so only the flow's first packet counts, as in Suricata.
func (w *Worker) isFirstInDirection() bool {
	c := &w.flow.Count
	if w.flow.Kind == packet.KindIP {
		return c[0].Packets+c[1].Packets <= 1
	}
	return c[w.dir].Packets <= 1
}

// gatherCandidates runs the prefilter, a multi-pattern search, on the packet's own bytes and on its stream chunks. The
// chunks are the reassembled TCP bytes that this packet has delivered. The rules that may match are collected in
// w.packetCandidates.
func (w *Worker) gatherCandidates(g *group) {
	w.packetCandidates.Reset(len(w.set.sigs))
	// The rules without a pattern for the prefilter are candidates on every packet.
	w.gatherList(&g.patternless)
	payload := w.payload()
	if len(payload) > 0 {
		w.scanPayload(g.packet, payload)
		// g.unstreamed holds the patterns of stream rules. They are searched in the packet only if no stream has its
		// bytes.
		if g.unstreamed != nil && !w.inStream() {
			w.scanPayload(g.unstreamed, payload)
		}
	}
	for _, c := range w.chunks {
		if g.stream == nil {
			break
		}
		if t := w.tableFor(g.stream); t != nil {
			// c.seen is the number of leading bytes that were already evaluated with an earlier chunk.
			t.ScanChunk(w.chunkBytes[c.from:c.to], c.seen, &w.packetCandidates)
		}
	}
	if len(payload) > 0 || len(w.chunks) > 0 {
		// These rules have no pattern either, but can match only if there are payload or stream bytes.
		w.gatherList(&g.patternlessPayload)
	}
}

// payload returns the packet bytes that rules may inspect. It returns nil in four cases: the packet is a pseudo packet,
// which only flushes a flow; the packet encapsulates another (Carrier); matching in its direction was turned off to
// shed load (Cut); or the flow has become encrypted or is bypassed (NoPayload). NoPayload applies only to the packets
// after number NoPayloadAt.
func (w *Worker) payload() []byte {
	if w.pkt.Pseudo || w.pkt.Carrier {
		return nil
	}
	if w.flow != nil {
		pastLastInspected := w.flow.NoPayload && w.pkt.Number > w.flow.NoPayloadAt
		if w.flow.Cut[w.dir] || pastLastInspected {
			return nil
		}
	}
	return w.pkt.Payload
}

// scanPayload searches a packet's payload for the patterns of s, and adds their rules to w.packetCandidates. A slot is
// a set of prefilter patterns, and tableFor returns its search table for the current packet.
func (w *Worker) scanPayload(s *slot, data []byte) {
	if s == nil {
		return
	}
	if t := w.tableFor(s); t != nil {
		t.Scan(data, &w.packetCandidates)
	}
}

// inStream reports whether the packet's payload was added to its stream, where stream rules will see it.
func (w *Worker) inStream() bool { return w.pkt.InStream }

// passesQuickCheck checks the conditions that are cheap and fail most often.
func (w *Worker) passesQuickCheck(s *sig) bool {
	// s.apps is the bit set of the application protocols that the rule names, or 0 if any will do.
	if s.apps != 0 && (w.flow == nil || s.apps&appBit(w.flow.App) == 0) {
		return false
	}
	return s.srcPort.Contains(w.pkt.SrcPort) && s.dstPort.Contains(w.pkt.DstPort)
}

// conditionsMatch reports whether the header, the flow options and the other conditions of a rule hold for the packet.
func (w *Worker) conditionsMatch(s *sig) bool {
	p := w.pkt
	if s.excludesIPVersion(p.IPVersion) {
		return false
	}
	// If the rule names application protocols, they must include that of the flow or of the current transaction.
	if s.apps != 0 {
		if w.flow == nil || s.apps&(appBit(w.flow.App)|w.currentTxApp) == 0 {
			return false
		}
	}
	if !s.bothSidesOfTx && !s.dirs.has(w.dir) {
		return false
	}
	// A pseudo packet exists only to flush streams and transactions, so rules about the packet itself skip it.
	if p.Pseudo {
		// A rule's phase marks it as an address, packet or transaction rule, and s.payload holds its payload
		// keywords. addressOnlyButNegated marks a rule that would be an address rule if it had no negated address.
		inspectsHeadersOnly := s.phase == phasePacket && s.payload == nil && !s.addressOnlyButNegated
		if s.needsRealPacket || inspectsHeadersOnly {
			return false
		}
	}
	src := p.Src
	dst := p.Dst
	srcPort := p.SrcPort
	dstPort := p.DstPort
	// A rule that spans request and response (=>) names the client as its source, so swap the endpoints of a response.
	if s.bothSidesOfTx && w.dir == flow.ToClient {
		src, dst, srcPort, dstPort = dst, src, dstPort, srcPort
	}
	if !s.srcPort.Contains(srcPort) || !s.dstPort.Contains(dstPort) || !s.src.Contains(src) || !s.dst.Contains(dst) {
		return false
	}
	return w.meetsConditions(s)
}

// excludesIPVersion reports whether the rule is restricted to an IP version other than the given one.
func (s *sig) excludesIPVersion(version uint8) bool {
	if s.protos&protoV4 != 0 && version != 4 {
		return true
	}
	return s.protos&protoV6 != 0 && version != 6
}

// meetsConditions reports whether the rule's flow keywords and packet checks hold.
func (w *Worker) meetsConditions(s *sig) bool {
	p := w.pkt
	if s.established && !w.isEstablished() {
		return false
	}
	if s.notEstablished && (w.flow == nil || w.isEstablished()) {
		return false
	}
	// Rebuilt means that the packet was reassembled from fragments.
	if s.onlyFrag && !p.Rebuilt {
		return false
	}
	if s.noFrag && p.Rebuilt {
		return false
	}
	// A rule that tests only the result of protocol detection matches only on the packet that decides the protocol.
	if s.protocolDetectionOnly && s.phase == phasePacket && s.payload == nil && !w.protocolJustDecided() {
		return false
	}
	for _, c := range s.checks {
		if !c(w) {
			return false
		}
	}
	return true
}

// protocolJustDecided reports whether protocol detection for this direction succeeded or gave up on the current packet.
// It takes the first packet for which it sees a result as the deciding one, and remembers it in the flow's state.
func (w *Worker) protocolJustDecided() bool {
	if w.flow == nil || w.flow.AppDir[w.dir] == flow.AppUnknown {
		return false
	}
	fs := w.state()
	// The flow's packet count identifies the current packet. One is added so that 0 can mean "not yet".
	packetOrdinal := w.flow.Count[flow.ToServer].Packets + w.flow.Count[flow.ToClient].Packets + 1
	if fs.protocolDecidedAt[w.dir] == 0 {
		fs.protocolDecidedAt[w.dir] = packetOrdinal
	}
	if fs.protocolDecidedAt[w.dir] == packetOrdinal {
		return true
	}
	if w.pkt.Kind == packet.KindTCP {
		return false
	}
	// For protocols other than TCP, the next packet in the same direction counts too, as in Suricata.
	if fs.packetAfterDecision[w.dir] == 0 {
		fs.packetAfterDecision[w.dir] = packetOrdinal
	}
	return fs.packetAfterDecision[w.dir] == packetOrdinal
}

// evaluateAndProfile evaluates a rule on packet and stream bytes. If profiling is on, it also records the rule's cost.
func (w *Worker) evaluateAndProfile(s *sig) {
	if w.costs == nil {
		w.evaluatePacketRule(s)
		return
	}
	begun, before := time.Now(), len(w.matched)
	w.evaluatePacketRule(s)
	w.recordCost(s, begun, len(w.matched)-before)
}

func (w *Worker) evaluatePacketRule(s *sig) {
	// For a transaction rule, only the payload keywords are tried here. A match is remembered until a transaction
	// satisfies the rest of the rule.
	if s.phase == phaseTx {
		if w.flow == nil || s.payload == nil {
			return
		}
		hostsMatch := s.bothSidesOfTx || (s.src.Contains(w.pkt.Src) && s.dst.Contains(w.pkt.Dst))
		if w.passesQuickCheck(s) && hostsMatch && w.payloadMatches(s) {
			fs := w.state()
			if !slices.Contains(fs.payloadMatched[w.dir], s.num) {
				fs.payloadMatched[w.dir] = append(fs.payloadMatched[w.dir], s.num)
			}
		}
		return
	}
	if !w.conditionsMatch(s) {
		return
	}
	w.scratch.StartRule() // clears the variables and captures of the previous rule
	// Match the keywords that inspect raw packet headers, such as tcp.hdr.
	for i := range s.headers {
		headerPart := &s.headers[i]
		data := headerPart.buffer.header(w.pkt)
		if data == nil {
			return
		}
		data = w.transform(headerPart.transforms, data)
		if !headerPart.program.Match(&w.scratch, w.buffer(inspect.Buffer{Data: data})) {
			return
		}
	}
	// wholeFlow means that the rule's action applies to the flow, not just to this packet. That is so if the rule has
	// payload keywords and the packet delivered stream bytes, or if the rule tests the application protocol.
	wholeFlow := false
	if s.payload != nil {
		if !w.payloadMatches(s) {
			return
		}
		wholeFlow = len(w.chunks) > 0
	}
	w.recordMatch(s, nil /* no transaction */, wholeFlow || s.protocolDetectionOnly || s.apps != 0)
}

// payloadMatches tries a rule's payload keywords on the stream chunks and then, if the rule inspects packets, on the
// packet.
//
// A TCP rule may inspect the reassembled stream (wantsStream), single packets (wantsPacket), or both. A stream rule
// also inspects packets whose bytes are not in the stream, unless onlyStream is set.
func (w *Worker) payloadMatches(s *sig) bool {
	if w.pkt.Kind == packet.KindTCP && (s.wantsStream || s.phase == phaseTx) {
		for _, c := range w.chunks {
			data := w.chunkBytes[c.from:c.to]
			// A rule's absolute offsets count from the first byte that has not been evaluated before, as in Suricata.
			// That byte starts a message if the protocol parser knows the message boundaries.
			if s.usesAbsoluteOffsets {
				data = data[c.seen:]
			}
			if s.payload.Match(&w.scratch, w.buffer(inspect.Buffer{Data: data})) {
				return true
			}
		}
		txRuleOnStream := s.phase == phaseTx && !s.wantsPacket
		if s.onlyStream || txRuleOnStream {
			return false
		}
	}
	data := w.payload()
	// A bare acknowledgement that delivered stream bytes counts as a packet with an empty payload, so it matches a rule
	// that has only negated keywords.
	if len(data) == 0 {
		return s.matchesEmpty && len(w.chunks) > 0 && !w.pkt.Pseudo
	}
	if w.pkt.Kind == packet.KindTCP {
		// Bytes outside the stream do not count as data of an application protocol.
		if s.apps != 0 && !w.inStream() {
			return false
		}
		// Bytes inside the stream are inspected there, unless the rule asks for packets.
		if !s.wantsPacket && w.inStream() {
			return false
		}
	}
	return s.payload.Match(&w.scratch, w.buffer(inspect.Buffer{Data: data}))
}
