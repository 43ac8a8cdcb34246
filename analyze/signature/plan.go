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
	if b.base64 != nil && len(b.base64Steps) > 0 {
		b.base64.Then = inspect.NewProgram(b.base64Steps)
	} else if b.inBase64Data {
		return "base64_data", errors.New("nothing follows base64_data")
	}
	// A sticky buffer without keywords imposes no condition.
	for _, l := range b.lists {
		if err := b.addList(l); err != nil {
			name := "content"
			if l.buffer != nil {
				name = l.buffer.name
			}
			return name, err
		}
	}
	if keyword, err := b.plan(); err != nil {
		return keyword, err
	}
	return b.classify()
}

// addList compiles the keywords of one buffer and adds them to the rule. A list without a buffer applies to the
// payload, a header buffer applies to a packet header, and any other buffer is part of an application-layer
// transaction.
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
		// The pseudo packet at the end of a flow has no headers, so the rule needs a real packet.
		b.out.needsRealPacket = true
		b.out.wantsPacket = true
		b.out.headers = append(b.out.headers, bufferMatcher{
			buffer:     l.buffer,
			transforms: l.transforms,
			program:    program,
		})
	default:
		b.out.parts = append(b.out.parts, bufferMatcher{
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

// plan determines on which transactions the rule can match, and when. The rule's transaction keywords are its buffers
// (s.parts) and its other tests (s.txChecks). The rule gets one plan for each protocol that supports all these keywords
// in a common direction.
func (b *builder) plan() (keyword string, err error) {
	s := b.out
	if len(s.parts) == 0 && len(s.txChecks) == 0 {
		return "", nil
	}
	// A rule with the frame keyword inspects the parser's raw records, and is planned separately.
	if s.inspectsRecords() {
		return "frame", b.planFrame()
	}
	apps := b.txApps
	if apps == 0 {
		apps = ^appSet(0) // the header names no protocol, so begin with all of them
	}
	for i := range s.parts {
		bf := s.parts[i].buffer
		if apps&bf.apps == 0 {
			return bf.name, fmt.Errorf("%s belongs to %s, which the rule's protocol or other keywords exclude",
				bf.name, bf.apps)
		}
		apps &= bf.apps
	}
	for i := range s.txChecks {
		c := &s.txChecks[i]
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
		p, conflict := b.planFor(app)
		if conflict != "" {
			badKeyword = conflict
			return
		}
		s.schedules = append(s.schedules, p)
	})
	if len(s.schedules) == 0 {
		return badKeyword, fmt.Errorf("%s is not there in the direction that the rule's flow or other buffers ask for",
			badKeyword)
	}
	dirs, flows := dirSet(0), appSet(0)
	for i := range s.schedules {
		dirs |= s.schedules[i].dirs
		flows |= appBit(s.schedules[i].app)
	}
	if !s.bothSidesOfTx {
		s.dirs = dirs
	}
	// Also accept the flows that can carry these protocols, such as DNS over HTTP/2.
	flows = withCarrierFlows(flows)
	if s.apps != 0 {
		flows &= s.apps
	}
	s.apps = flows
	return "", nil
}

// planFor makes the plan for one protocol. badKeyword names the keyword that leaves no possible direction.
func (b *builder) planFor(app flow.App) (p txSchedule, badKeyword string) {
	s := b.out
	p = txSchedule{app: app, dirs: s.dirs}
	// addRequirement restricts the plan to one keyword's directions, and reports whether a direction remains. need
	// gives, for each direction, the parsing progress that the transaction must reach before the keyword can be
	// evaluated.
	addRequirement := func(name string, dirs dirSet, need [2]int) bool {
		if !s.bothSidesOfTx {
			p.dirs &= dirs
		}
		for dir := range need {
			if dirs.has(flow.Direction(dir)) {
				p.minProgress[dir] = max(p.minProgress[dir], need[dir])
			}
		}
		if p.dirs == 0 {
			badKeyword = name
		}
		return p.dirs != 0
	}
	for i := range s.parts {
		f := s.parts[i].buffer.byApp[app]
		if !addRequirement(s.parts[i].buffer.name, dirSet(f.Dirs), f.Need) {
			return p, badKeyword
		}
		p.grows = p.grows || f.Grows
	}
	for i := range s.txChecks {
		t := s.txChecks[i].testFor(app)
		if !addRequirement(s.txChecks[i].name, t.dirs, t.minProgress) {
			return p, badKeyword
		}
		if !t.mayMatchLater {
			continue
		}
		// A late test may become true after its first evaluation, so it is repeated. t.until is the progress at which
		// the repetition stops; 0 means that it continues until that side of the transaction is complete. The plan is
		// repeated for as long as any of its late tests is.
		switch {
		case !p.mayMatchLater: // the plan's first late test
			p.lastProgress = t.lastProgress
		case p.lastProgress == 0 || t.lastProgress == 0:
			p.lastProgress = 0
		default:
			p.lastProgress = max(p.lastProgress, t.lastProgress)
		}
		p.mayMatchLater = true
	}
	return p, ""
}

// classify determines the phase in which the rule is evaluated: on transactions (phaseTx), on every packet
// (phasePacket), or once per flow and direction (phaseAddress).
func (b *builder) classify() (keyword string, err error) {
	s := b.out
	isTx := len(s.parts) > 0 || len(s.txChecks) > 0
	if s.bothSidesOfTx && !isTx {
		return "=>", errors.New("a => rule needs a transaction buffer")
	}
	if isTx {
		s.phase = phaseTx
		for i := range s.parts {
			p := &s.parts[i]
			// Absence, and conditions on the end of a growing buffer, can be decided only when the side is complete.
			dependsOnEnd := p.buffer.grows && needsEnd(p.program)
			if p.absent || dependsOnEnd {
				s.needsCompleteSide = true
			}
		}
		for i := range s.txChecks {
			s.needsCompleteSide = s.needsCompleteSide || s.txChecks[i].needsCompleteSide
		}
		if s.protos&(protoTCP|protoUDP) == 0 {
			return "", errors.New("transaction buffers need tcp, udp or an application protocol")
		}
		return "", nil
	}
	s.phase = phasePacket
	// A rule with stream_size skips the pseudo packet at the end of a flow. Transaction rules are exempt, because they
	// are also evaluated on the pseudo packet that completes a transaction.
	s.needsRealPacket = s.needsRealPacket || b.hasStreamSize
	inspectsBytes := s.payload != nil || len(s.headers) > 0
	s.protocolDetectionOnly = b.hasAppProto && !inspectsBytes && b.isProtocolOnly()
	if !inspectsBytes && !b.needsPerPacketCheck && b.isAddressOnly() {
		// As in Suricata, rules with negated addresses are evaluated on every packet.
		s.addressOnlyButNegated = s.src.Negated() || s.dst.Negated()
		if !s.addressOnlyButNegated {
			s.phase = phaseAddress
			return "", nil
		}
	}
	// A TCP rule that asks for neither packets nor the stream inspects the stream. It also inspects packets if it uses
	// stream_size, depth or offset.
	if s.protos&protoTCP != 0 && !s.wantsPacket && !s.wantsStream {
		s.wantsStream = true
		if b.hasStreamSize || s.hasDepthOrOffset {
			s.wantsPacket = true
		}
	}
	return "", nil
}

// isAddressOnly reports whether the rule tests only the endpoints. Such a rule is evaluated once per flow and
// direction, as in Suricata.
func (b *builder) isAddressOnly() bool {
	s := b.out
	if s.apps != 0 || s.protos&protoPkt != 0 || s.dirs != bothDirs {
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
	s := b.out
	if s.apps != 0 || s.protos&protoPkt != 0 {
		return false
	}
	testsFlowState := s.established || s.notEstablished
	selectsPackets := s.onlyStream || s.wantsPacket || s.noFrag || s.onlyFrag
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
		case *inspect.Check:
			return true
		}
	}
	return false
}
