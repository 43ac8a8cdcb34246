package signature

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
)

// ruleTrace is one step-by-step evaluation of the traced rule. A tracedRule holds the compiled rule (sig) together with
// the text of its options. Each step records one condition, and whether it held.
type ruleTrace struct {
	traced         *tracedRule
	w              *Worker
	headerMismatch string // why the header did not match; nothing else was tried
	txLabel        string
	txID           uint64
	steps          []ExplainStep
	wrongDirection bool // the only mismatch is the packet's direction
	failedOnState  bool // the failed condition reads state that another rule may set
}

func (t *ruleTrace) failedStep() *ExplainStep {
	if n := len(t.steps); n > 0 && !t.steps[n-1].Held {
		return &t.steps[n-1]
	}
	return nil
}

// mayHaveMatched reports whether no step failed, or only a condition on stored state such as flowbits. Other rules may
// change that state, so for such a condition the engine's own verdict decides.
func (t *ruleTrace) mayHaveMatched() bool {
	return t.headerMismatch == "" && (t.failedStep() == nil || t.failedOnState)
}

// heldCount returns the number of steps whose condition held. It is used to rank traces by how close they came to a
// match.
func (t *ruleTrace) heldCount() int {
	n := 0
	for _, s := range t.steps {
		if s.Held {
			n++
		}
	}
	return n
}

// addCondition records whether a condition held, and returns that result so that the caller can stop at the first
// failure. detail explains a failure, and is dropped if the condition held.
func (t *ruleTrace) addCondition(condition string, held bool, detail string) bool {
	if held {
		detail = ""
	}
	t.steps = append(t.steps, ExplainStep{What: condition, Held: held, Detail: detail})
	return held
}

// trace tries the traced rule on the packet, its stream chunks and its transactions. A bidirectional (<>) rule has two
// entries in e.tracedRules, the second with source and destination swapped, and both are tried.
func (e *Explainer) trace(p *packet.Packet, f *flow.Flow, dir flow.Direction) []*ruleTrace {
	w := e.worker
	w.pkt = p
	w.flow = f
	w.dir = dir
	w.flowState = nil
	if f != nil {
		w.flowState, _ = f.Ext.(*flowState)
	}
	defer func() {
		w.pkt = nil
		w.flow = nil
		w.flowState = nil
	}()
	var out []*ruleTrace
	for _, traced := range e.tracedRules {
		s := traced.sig
		// A rule's phase says when it is evaluated: once per flow and direction (phaseAddress), on each packet
		// (phasePacket), or on transactions (phaseTx). A pseudo packet is the one that the engine generates at the end
		// of a flow.
		if s.phase != phaseTx {
			if s.phase == phaseAddress && p.Pseudo {
				continue
			}
			if s.payload != nil && len(e.chunks) == 0 && len(w.payload()) == 0 {
				continue // a bare acknowledgement has nothing to inspect
			}
			t := &ruleTrace{traced: traced, w: w}
			// Each stage records its steps in t, and the first one that fails ends the trace.
			heldSoFar := t.traceHeader() && t.traceConditions() && t.tracePacketHeaders()
			if heldSoFar && s.payload != nil {
				e.tracePayload(t)
			}
			out = append(out, t)
			continue
		}
		// e.txViews holds the sides (request or response) of the transactions that advanced on this packet.
		for i := range e.txViews {
			if t := e.traceTx(traced, &e.txViews[i]); t != nil {
				out = append(out, t)
			}
		}
	}
	// No transaction was seen, so at least report a header that does not match.
	if len(out) == 0 && len(e.tracedRules) > 0 && e.tracedRules[0].sig.phase == phaseTx {
		t := &ruleTrace{traced: e.tracedRules[0], w: w}
		if !t.traceHeader() && !t.wrongDirection {
			out = append(out, t)
		}
	}
	return out
}

// traceTx tries the rule on one side of a transaction. It returns nil if the rule does not inspect that side.
func (e *Explainer) traceTx(traced *tracedRule, side *txView) *ruleTrace {
	s, w := traced.sig, e.worker
	app, ok := flow.ParseApp(side.Tx.Protocol())
	if !ok || w.flow == nil {
		return nil
	}
	t := &ruleTrace{
		traced:  traced,
		w:       w,
		txLabel: fmt.Sprintf("transaction %d (%s)", side.Tx.ID(), side.Tx.Protocol()),
		txID:    side.Tx.ID(),
	}
	// A frame is evaluated like a transaction with a single buffer, under the pseudo-protocol appFrames. Skip the frame
	// unless the rule inspects frames of this kind.
	if frame, ok := side.Tx.(*proto.Frame); ok {
		if s.scheduleFor(appFrames) == nil || s.txBuffers[0].buffer.frame != (frameKind{app: app, name: frame.Name}) {
			return nil
		}
		app = appFrames
		t.txLabel = "frame " + frame.Protocol() + "." + frame.Name
	}
	side.app = app
	// The schedule says in which directions, and from which parser progress on, the rule is evaluated for this
	// protocol.
	schedule := s.scheduleFor(app)
	if schedule == nil {
		t.headerMismatch = "the transaction is " + side.Tx.Protocol() + ", the rule looks at others"
		return t
	}
	// bothSidesOfTx is set for a rule with the direction "=>", which inspects both the request and the response.
	if !s.bothSidesOfTx && !schedule.dirs.has(side.Dir) {
		return nil // the rule is for the other side
	}
	// Looked counts the transaction sides that were inspected.
	e.out.Looked++
	if !t.traceHeader() {
		return t
	}
	if !t.traceConditions() {
		return t
	}
	w.scratch.StartRule()
	if s.payload != nil {
		// The flow's state records the rules whose payload keywords have already matched in this direction.
		if w.flowState != nil && slices.Contains(w.flowState.payloadMatched[side.Dir], s.num) {
			t.addCondition("payload", true, "")
		} else if !e.tracePayload(t) {
			return t
		}
	}
	// txChecks are the keywords that test the transaction itself. sideOf selects the side that a keyword applies to.
	for i := range s.txChecks {
		protocolTest := s.txChecks[i].testFor(app)
		keywordText := textAt(traced.txChecks, i, s.txChecks[i].name)
		held := protocolTest.test(w.sideOf(s, side, protocolTest.dirs))
		if !t.addCondition(keywordText, held, "does not hold for this transaction") {
			return t
		}
	}
	// Each entry of txBuffers holds the keywords that match one buffer of the transaction, such as http.uri.
	for i := range s.txBuffers {
		part := &s.txBuffers[i]
		buffer := part.buffer.byApp[app]
		if !e.traceBuffer(t, part, buffer, w.sideOf(s, side, dirSet(buffer.Dirs)), schedule, side) {
			return t
		}
	}
	return t
}

// textAt returns list[i], the text of a keyword as written in the rule, or fallback if the list is too short.
func textAt(list []string, i int, fallback string) string {
	if i < len(list) {
		return list[i]
	}
	return fallback
}

// traceHeader checks the rule's header: protocol, addresses, ports and direction. A failure is recorded in
// headerMismatch rather than as a step, because the rule then does not apply to the packet at all.
func (t *ruleTrace) traceHeader() bool {
	s, w := t.traced.sig, t.w
	p := w.pkt
	src := p.Src
	dst := p.Dst
	srcPort := p.SrcPort
	dstPort := p.DstPort
	// The header of a "=>" rule describes the request, so swap the ends of a response.
	if s.bothSidesOfTx && w.dir == flow.ToClient {
		src, dst, srcPort, dstPort = dst, src, dstPort, srcPort
	}
	ruleText := t.traced.parsed
	switch {
	case s.protos&kindBits[kindOf(p)] == 0:
		t.headerMismatch = fmt.Sprintf("the packet is %s, the rule asks for %s", protoText(p), ruleText.Proto.Text)
	case s.excludesIPVersion(p.IPVersion):
		t.headerMismatch = fmt.Sprintf("the packet is IPv%d, the rule asks for %s", p.IPVersion, ruleText.Proto.Text)
	case !s.src.Contains(src):
		t.headerMismatch = fmt.Sprintf("source %s is not in %s", src, ruleText.Src.Text)
	case !s.dst.Contains(dst):
		t.headerMismatch = fmt.Sprintf("destination %s is not in %s", dst, ruleText.Dst.Text)
	case !s.srcPort.Contains(srcPort):
		t.headerMismatch = "source port is not in " + ruleText.SrcPorts.Text
	case !s.dstPort.Contains(dstPort):
		t.headerMismatch = "destination port is not in " + ruleText.DstPorts.Text
	case !s.bothSidesOfTx && !s.dirs.has(w.dir):
		t.wrongDirection = true
		t.headerMismatch = "the packet goes " + [2]string{"to the server", "to the client"}[w.dir] +
			", the rule (its flow or its buffers) asks for the other direction"
	}
	if t.headerMismatch != "" {
		return false
	}
	t.steps = append(t.steps, ExplainStep{
		What: "header",
		Held: true,
		Detail: strings.Join([]string{
			ruleText.Proto.Text, ruleText.Src.Text, ruleText.SrcPorts.Text,
			"->", ruleText.Dst.Text, ruleText.DstPorts.Text,
		}, " "),
	})
	return true
}

func protoText(p *packet.Packet) string {
	if name := p.ProtoName(); name != "" {
		return name
	}
	return "not IP"
}

// traceConditions checks the conditions that do not match bytes, such as flow and flowbits, in the engine's order.
func (t *ruleTrace) traceConditions() bool {
	s := t.traced.sig
	w := t.w
	p := t.w.pkt
	if s.apps != 0 {
		app := "not known yet"
		if w.flow != nil && w.flow.App != flow.AppUnknown {
			app = w.flow.App.String()
		}
		ok := w.flow != nil && s.apps&appBit(w.flow.App) != 0
		if !t.addCondition("application protocol "+appListText(s.apps), ok, "that of the flow is "+app) {
			return false
		}
	}
	if s.needsRealPacket &&
		!t.addCondition("a packet of its own", !p.Pseudo, "this is the made-up packet at the end of a flow") {
		return false
	}
	if s.established &&
		!t.addCondition("flow:established", w.isEstablished(),
			"the flow is not established at this packet (no whole handshake was seen; --midstream follows such sessions)") {
		return false
	}
	if s.notEstablished &&
		!t.addCondition("flow:not_established", w.flow != nil && !w.isEstablished(), "the flow is established") {
		return false
	}
	if s.onlyFrag && !t.addCondition("flow:only_frag", p.Rebuilt, "the packet was not fragmented") {
		return false
	}
	if s.noFrag && !t.addCondition("flow:no_frag", !p.Rebuilt, "the packet was put together from fragments") {
		return false
	}
	// Some rules are evaluated only on the packet that decides the flow's application protocol.
	needsDetection := s.protocolDetectionOnly && s.phase == phasePacket && s.payload == nil
	if needsDetection &&
		!t.addCondition("protocol recognition", w.protocolJustDecided(), "not decided on this packet") {
		return false
	}
	for i, check := range s.checks {
		text := textAt(t.traced.checks, i, "condition")
		if !t.addCondition(text, check(w), failureDetail(text)) {
			t.failedOnState = isStateKeyword(text)
			return false
		}
	}
	return true
}

// isStateKeyword reports whether a keyword reads state that other rules set.
func isStateKeyword(text string) bool {
	word, _, _ := strings.Cut(text, ":")
	switch word {
	case "flowbits", "flowint", "xbits", "hostbits", "flowvar", "pktvar":
		return true
	}
	return false
}

// failureDetail explains why a condition did not hold.
func failureDetail(text string) string {
	word, value, _ := strings.Cut(text, ":")
	command, names, _ := strings.Cut(value, ",")
	if !isStateKeyword(text) {
		return "does not hold for this packet"
	}
	switch strings.TrimSpace(command) {
	case "isset":
		return fmt.Sprintf("%s is not set: no rule that sets it has matched here before", strings.TrimSpace(names))
	case "isnotset":
		return strings.TrimSpace(names) + " is set"
	}
	return "the " + word + " have other values"
}

func appListText(apps appSet) string {
	var list []string
	apps.each(func(app flow.App) { list = append(list, app.String()) })
	return strings.Join(list, " or ")
}

// tracePacketHeaders tries the keywords on packet header buffers.
func (t *ruleTrace) tracePacketHeaders() bool {
	t.w.scratch.StartRule()
	for i := range t.traced.sig.headers {
		h := &t.traced.sig.headers[i]
		data := h.buffer.header(t.w.pkt)
		if data == nil {
			return t.addCondition(h.buffer.name, false, "the packet has no such header")
		}
		if !t.traceProgram(h.buffer.name, h.program, [][]byte{t.w.transform(h.transforms, data)}, nil) {
			return false
		}
	}
	return true
}

// tracePayload tries the payload keywords on the same data as the engine: stream chunks, and then the packet.
func (e *Explainer) tracePayload(t *ruleTrace) bool {
	s, w := t.traced.sig, t.w
	var values [][]byte
	var labels []string
	if w.pkt.Kind == packet.KindTCP && (s.wantsStream || s.phase == phaseTx) {
		for i := range e.chunks {
			data := e.chunks[i].data
			// A chunk begins with bytes that were inspected before. Leave them out, so that offsets count from the new
			// data.
			if s.usesAbsoluteOffsets {
				data = data[e.chunks[i].seenBytes:]
			}
			values = append(values, data)
			labels = append(labels, "stream")
		}
	}
	// Decide whether the packet's own payload is inspected too. A TCP payload is normally left to stream inspection if
	// it is part of a stream, or if the rule inspects transactions. A rule can override that by asking for packets.
	//
	// A rule that matches empty input is also tried on an empty packet that delivered stream chunks.
	leftToStream := w.pkt.Kind == packet.KindTCP && (s.phase == phaseTx || w.inStream())
	inspectsPacket := !s.onlyStream && (s.wantsPacket || !leftToStream)
	triesPayload := inspectsPacket && len(w.payload()) > 0
	deliveredChunks := len(values) > 0 && !w.pkt.Pseudo
	triesEmptyPacket := s.matchesEmpty && deliveredChunks && !s.onlyStream && s.phase != phaseTx
	if triesPayload || triesEmptyPacket {
		values = append(values, w.payload())
		labels = append(labels, "payload")
	}
	if len(values) == 0 {
		return t.addCondition("payload", false, "nothing new of the stream is visible on this packet")
	}
	return t.traceProgram(labels[0], s.payload, values, labels)
}

// traceBuffer tries the keywords on one buffer of a transaction. bufferSide is the side that holds the buffer, and
// evaluated is the side being evaluated. They differ only for rules with the direction "=>", which inspect both sides.
func (e *Explainer) traceBuffer(
	t *ruleTrace, matcher *bufferMatcher, buffer *field.Buffer, bufferSide *field.View, schedule *txSchedule, evaluated *txView,
) bool {
	label := matcher.buffer.name
	if matcher.transformNames != "" {
		label += " (" + strings.TrimPrefix(matcher.transformNames, "+") + ")"
	}
	var values [][]byte
	for i := 0; ; i++ {
		data, ok := buffer.Get(bufferSide, i, nil)
		if !ok {
			break
		}
		values = append(values, slices.Clone(t.w.transform(matcher.transforms, data)))
		if !buffer.Multi {
			break
		}
	}
	if len(values) == 0 {
		if matcher.absent {
			t.steps = append(t.steps, ExplainStep{
				What:   "absent",
				Buffer: label,
				Held:   true,
				Detail: "the buffer is not there",
			})
			return true
		}
		detail := "the transaction has no " + matcher.buffer.name
		if need := schedule.minProgress[evaluated.Dir]; !evaluated.Tx.Complete(evaluated.Dir) &&
			evaluated.Tx.Progress(evaluated.Dir) < need {
			detail += " yet: more of this side must come"
		}
		t.steps = append(t.steps, ExplainStep{What: "buffer", Buffer: label, Detail: detail})
		return false
	}
	// The rule requires the buffer to be absent. With orElse, a buffer that is present may match the keywords instead.
	if matcher.absent && !matcher.orElse {
		t.steps = append(t.steps, excerpt(ExplainStep{What: "absent", Buffer: label, Detail: "the buffer is there"},
			values[0], inspect.Span{From: -1}))
		return false
	}
	return t.traceProgram(label, matcher.program, values, nil)
}

// traceProgram tries keywords on each value of a buffer and keeps the trace that got furthest. labels, if not nil,
// names each value and replaces label.
func (t *ruleTrace) traceProgram(label string, program *inspect.Program, values [][]byte, labels []string) bool {
	// Reached is the number of keywords that held before the first failure.
	best, bestIndex := inspect.Trace{Reached: -1}, 0
	for i, data := range values {
		got := program.Trace(&t.w.scratch, &inspect.Buffer{Data: data})
		if got.Matched || got.Reached > best.Reached {
			best, bestIndex = got, i
		}
		if got.Matched {
			break
		}
	}
	if labels != nil {
		label = labels[bestIndex]
	}
	data := values[bestIndex]
	if len(values) > 1 && labels == nil {
		label += fmt.Sprintf(" [%d of %d]", bestIndex+1, len(values))
	}
	steps := program.Steps()
	// Record a step for each keyword that held. Found gives the bytes that it matched.
	for i := range best.Reached {
		span := best.Found[i]
		detail := ""
		if span.From >= 0 {
			detail = fmt.Sprintf("found at %d", span.From)
			if _, regex := steps[i].(*inspect.Regex); regex {
				detail = fmt.Sprintf("matches, ends at %d", span.To)
			}
		}
		t.steps = append(t.steps, excerpt(ExplainStep{
			What:   t.traced.stepText(steps[i]),
			Buffer: label,
			Held:   true,
			Detail: detail,
		}, data, span))
	}
	if best.Matched {
		return true
	}
	t.steps = append(t.steps, excerpt(ExplainStep{
		// This is the keyword that failed. Failed says why, and Near is the part of the data to show with it.
		What:   t.traced.stepText(steps[best.Reached]),
		Buffer: label,
		Detail: best.Failed,
	}, data, best.Near))
	return false
}

// excerpt adds the bytes around span to a step. A span whose From is negative means that there is no position: a failed
// step then shows the start of the buffer, and a step that held shows nothing.
func excerpt(step ExplainStep, data []byte, span inspect.Span) ExplainStep {
	if step.Held && span.From < 0 {
		return step
	}
	const (
		minMarginBytes  = 8                // shown before the span, however long the span is
		maxExcerptBytes = 4 * excerptBytes // a longer span is cut off
	)
	// Clamp the span to the data, and center it in an excerpt of excerptBytes.
	from := min(max(span.From, 0), len(data))
	to := min(max(span.To, from), len(data))
	margin := max((excerptBytes-(to-from))/2, minMarginBytes)
	start := max(from-margin, 0)
	end := min(start+max(excerptBytes, to-start), len(data))
	if end-start > maxExcerptBytes {
		end = start + maxExcerptBytes
	}
	step.Data = slices.Clone(data[start:end])
	step.Offset = start
	if span.From >= 0 {
		step.Mark = [2]int{min(from-start, end-start), min(to-start, end-start)}
	}
	return step
}
