package signature

import (
	"errors"
	"fmt"

	"fengsui/analyze/signature/inspect"
	"fengsui/capture/flow"
)

// finish compiles the keyword list of each buffer and determines when the rule is evaluated. It stores the results in
// b.out, the compiled rule. On error it also returns the offending keyword.
func (b *builder) finish() (keyword string, err error) {
	if b.out.SID == 0 {
		return "sid", errors.New("rule has no sid")
	}
	// b.base64 is the rule's base64_decode keyword. The keywords after base64_data (b.base64Steps) become the program
	// that it runs on the decoded bytes.
	if b.base64 != nil && len(b.base64Steps) > 0 {
		b.base64.Then = inspect.NewProgram(b.base64Steps)
	} else if b.inBase64Data {
		return "base64_data", errors.New("nothing follows base64_data")
	}
	// Compile the keywords of each buffer. addList skips a buffer that the rule selects but does not test.
	for _, l := range b.lists {
		if err := b.addList(l); err != nil {
			name := "content"
			if l.buffer != nil {
				name = l.buffer.name
			}
			return name, err
		}
	}
	if keyword, err := b.schedule(); err != nil {
		return keyword, err
	}
	return b.classify()
}

// addList compiles the keywords of one buffer and adds them to the rule. A list without a buffer applies to the
// payload, a header buffer applies to a packet header, and any other buffer is part of an application-layer
// transaction. l.absent means that the rule matches if the buffer does not exist. With l.orElse, it also matches if the
// buffer exists and satisfies the keywords.
func (b *builder) addList(l *stepList) error {
	if len(l.steps) == 0 && !l.absent {
		return nil
	}
	program := inspect.NewProgram(l.steps)
	switch {
	case l.buffer == nil:
		b.out.payload = program
		b.out.hasDepthOrOffset = hasDepthOrOffset(program)
		b.out.usesAbsoluteOffsets = program.UsesAbsoluteOffsets()
		b.out.matchesEmpty = program.Match(&inspect.Scratch{}, &inspect.Buffer{})
	case l.buffer.header != nil:
		// At the end of a flow, the engine makes up a pseudo packet to flush the remaining data. That packet has no
		// headers, so the rule needs a real one.
		b.out.needsRealPacket = true
		b.out.wantsPacket = true
		b.out.headers = append(b.out.headers, bufferMatcher{
			buffer:     l.buffer,
			transforms: l.transforms,
			program:    program,
		})
	default:
		b.out.txBuffers = append(b.out.txBuffers, bufferMatcher{
			buffer:         l.buffer,
			transforms:     l.transforms,
			transformNames: l.transformNames,
			program:        program,
			absent:         l.absent,
			orElse:         l.orElse,
		})
	}
	return nil
}

// schedule determines on which transactions the rule can match, and when. The rule's transaction keywords are its
// buffers (txBuffers) and its other tests (txChecks). The rule gets one txSchedule for each protocol that supports all
// these keywords in a common direction.
func (b *builder) schedule() (keyword string, err error) {
	compiled := b.out
	if len(compiled.txBuffers) == 0 && len(compiled.txChecks) == 0 {
		return "", nil
	}
	// A rule with the frame keyword inspects the parser's raw records, and is scheduled separately.
	if compiled.inspectsRecords() {
		return "frame", b.scheduleFrame()
	}
	// b.txApps holds the application protocols whose transactions the rule's header allows. In contrast, compiled.apps
	// holds the protocols of the flows that the rule accepts. In both sets, 0 means any.
	apps := b.txApps
	if apps == 0 {
		apps = ^appSet(0) // the header names no protocol, so begin with all of them
	}
	for i := range compiled.txBuffers {
		buf := compiled.txBuffers[i].buffer
		if apps&buf.apps == 0 {
			return buf.name, fmt.Errorf("%s belongs to %s, which the rule's protocol or other keywords exclude",
				buf.name, buf.apps)
		}
		apps &= buf.apps
	}
	for i := range compiled.txChecks {
		c := &compiled.txChecks[i]
		if apps&c.apps == 0 {
			return c.name, fmt.Errorf("%s belongs to %s, which the rule's protocol or other keywords exclude", c.name,
				c.apps)
		}
		apps &= c.apps
	}
	if apps.has(flow.AppDNS) { // the DNS message is evaluated by itself, not the HTTP/2 stream that carries it
		apps &^= appBit(flow.AppHTTP2)
	}
	badKeyword := ""
	apps.each(func(app flow.App) {
		sched, conflict := b.scheduleFor(app)
		if conflict != "" {
			badKeyword = conflict
			return
		}
		compiled.schedules = append(compiled.schedules, sched)
	})
	if len(compiled.schedules) == 0 {
		return badKeyword, fmt.Errorf("%s is not there in the direction that the rule's flow or other buffers ask for",
			badKeyword)
	}
	dirs, flowApps := dirSet(0), appSet(0)
	for i := range compiled.schedules {
		dirs |= compiled.schedules[i].dirs
		flowApps |= appBit(compiled.schedules[i].app)
	}
	// A rule written with "=>" (bothSidesOfTx) inspects a request and its response, so its directions are not narrowed.
	if !compiled.bothSidesOfTx {
		compiled.dirs = dirs
	}
	// Also accept the flows that can carry these protocols, such as DNS over HTTP/2.
	flowApps = withCarrierFlows(flowApps)
	if compiled.apps != 0 {
		flowApps &= compiled.apps
	}
	compiled.apps = flowApps
	return "", nil
}

// scheduleFor makes the schedule for one protocol. badKeyword names the keyword that leaves no possible direction.
func (b *builder) scheduleFor(app flow.App) (sched txSchedule, badKeyword string) {
	compiled := b.out
	sched = txSchedule{app: app, dirs: compiled.dirs}
	// addRequirement restricts the schedule to one keyword's directions, and reports whether a direction remains. need
	// gives, for each direction, the parsing progress that the transaction must reach before the keyword can be
	// evaluated. A rule that inspects both sides of a transaction is not restricted.
	addRequirement := func(name string, dirs dirSet, need [2]int) bool {
		if !compiled.bothSidesOfTx {
			sched.dirs &= dirs
		}
		for dir := range need {
			if dirs.has(flow.Direction(dir)) {
				sched.minProgress[dir] = max(sched.minProgress[dir], need[dir])
			}
		}
		if sched.dirs == 0 {
			badKeyword = name
		}
		return sched.dirs != 0
	}
	for i := range compiled.txBuffers {
		access := compiled.txBuffers[i].buffer.byApp[app]
		if !addRequirement(compiled.txBuffers[i].buffer.name, dirSet(access.Dirs), access.Need) {
			return sched, badKeyword
		}
		sched.grows = sched.grows || access.Grows
	}
	for i := range compiled.txChecks {
		test := compiled.txChecks[i].testFor(app)
		if !addRequirement(compiled.txChecks[i].name, test.dirs, test.minProgress) {
			return sched, badKeyword
		}
		if !test.mayMatchLater {
			continue
		}
		// This test may become true after its first evaluation, so it is repeated. lastProgress is the parsing progress
		// at which the repetition stops. 0 means that it continues until that side of the transaction is complete. The
		// schedule takes the latest stop among its repeated tests.
		switch {
		case !sched.mayMatchLater: // the schedule's first repeated test
			sched.lastProgress = test.lastProgress
		case sched.lastProgress == 0 || test.lastProgress == 0:
			sched.lastProgress = 0
		default:
			sched.lastProgress = max(sched.lastProgress, test.lastProgress)
		}
		sched.mayMatchLater = true
	}
	return sched, ""
}

// classify determines the phase in which the rule is evaluated: on transactions (phaseTx), on every packet
// (phasePacket), or once per flow and direction (phaseAddress).
func (b *builder) classify() (keyword string, err error) {
	compiled := b.out
	isTx := len(compiled.txBuffers) > 0 || len(compiled.txChecks) > 0
	if compiled.bothSidesOfTx && !isTx {
		return "=>", errors.New("a => rule needs a transaction buffer")
	}
	if isTx {
		compiled.phase = phaseTx
		for i := range compiled.txBuffers {
			part := &compiled.txBuffers[i]
			// Two kinds of condition can be decided only when the side is complete. One is that a buffer is absent. The
			// other depends on the end of a buffer that grows as more data arrives.
			dependsOnEnd := part.buffer.grows && needsEnd(part.program)
			if part.absent || dependsOnEnd {
				compiled.needsCompleteSide = true
			}
		}
		for i := range compiled.txChecks {
			compiled.needsCompleteSide = compiled.needsCompleteSide || compiled.txChecks[i].needsCompleteSide
		}
		if compiled.protos&(protoTCP|protoUDP) == 0 {
			return "", errors.New("transaction buffers need tcp, udp or an application protocol")
		}
		return "", nil
	}
	compiled.phase = phasePacket
	// A rule with stream_size skips the pseudo packet at the end of a flow. Transaction rules are exempt, because they
	// are also evaluated on the pseudo packet that completes a transaction.
	compiled.needsRealPacket = compiled.needsRealPacket || b.hasStreamSize
	inspectsBytes := compiled.payload != nil || len(compiled.headers) > 0
	compiled.protocolDetectionOnly = b.hasAppProto && !inspectsBytes && b.isProtocolOnly()
	if !inspectsBytes && !b.needsPerPacketCheck && b.isAddressOnly() {
		// As in Suricata, rules with negated addresses are evaluated on every packet.
		compiled.addressOnlyButNegated = compiled.src.Negated() || compiled.dst.Negated()
		if !compiled.addressOnlyButNegated {
			compiled.phase = phaseAddress
			return "", nil
		}
	}
	// A TCP rule that asks for neither packets nor the stream inspects the stream. It also inspects packets if it uses
	// stream_size, depth or offset.
	if compiled.protos&protoTCP != 0 && !compiled.wantsPacket && !compiled.wantsStream {
		compiled.wantsStream = true
		if b.hasStreamSize || compiled.hasDepthOrOffset {
			compiled.wantsPacket = true
		}
	}
	return "", nil
}

// isAddressOnly reports whether the rule tests only the endpoints. Such a rule is evaluated once per flow and
// direction, as in Suricata.
func (b *builder) isAddressOnly() bool {
	compiled := b.out
	// protoPkt marks the rule protocol pkthdr, which also covers packets without IP.
	if compiled.apps != 0 || compiled.protos&protoPkt != 0 || compiled.dirs != bothDirs {
		return false
	}
	for _, o := range b.src.Options {
		if k := b.c.keywords[o.Name]; !k.allowedInAddressOnly {
			return false
		}
		if o.Name == "flowbits" && !isFlowbitsSet(o.Value) {
			return false
		}
	}
	return true
}

// isProtocolOnly reports whether a rule with app-layer-protocol tests nothing else but a direction. As in Suricata,
// such a rule is evaluated when the protocol is detected. Any test of packets or of the flow's state makes it a rule
// for every packet.
func (b *builder) isProtocolOnly() bool {
	compiled := b.out
	if compiled.apps != 0 || compiled.protos&protoPkt != 0 {
		return false
	}
	testsFlowState := compiled.established || compiled.notEstablished
	selectsPackets := compiled.onlyStream || compiled.wantsPacket || compiled.noFrag || compiled.onlyFrag
	if testsFlowState || selectsPackets {
		return false
	}
	for _, o := range b.src.Options {
		switch o.Name {
		case "app-layer-protocol", "flow":
			continue // always allowed
		case "flowbits":
			if !isFlowbitsSet(o.Value) {
				return false
			}
		default:
			if !b.c.keywords[o.Name].allowedInAddressOnly {
				return false
			}
		}
	}
	return true
}

func hasDepthOrOffset(p *inspect.Program) bool {
	for _, step := range p.Steps() {
		if c, ok := step.(*inspect.Content); ok && (c.HasDepth || c.HasOffset) {
			return true
		}
	}
	return false
}

// needsEnd reports whether a program on a growing buffer can only be evaluated when the buffer is complete.
func needsEnd(p *inspect.Program) bool {
	for _, step := range p.Steps() {
		switch t := step.(type) {
		case *inspect.Content:
			if t.Negated || t.EndsWith {
				return true
			}
		case *inspect.Regex:
			if t.Negated {
				return true
			}
		case *inspect.DataAt:
			if t.Negated {
				return true
			}
		case *inspect.Check: // a test of the buffer as a whole
			return true
		}
	}
	return false
}
