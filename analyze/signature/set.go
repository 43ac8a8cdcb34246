package signature

import (
	"cmp"
	"slices"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/prefilter"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// packetKind groups packets by the rules that can apply to them.
type packetKind uint8

const (
	kindTCP packetKind = iota
	kindUDP
	kindICMP
	kindICMPv6
	kindSCTP
	kindOther // IP without a transport we know
	kindNoIP
	kindCount
)

// kindBits maps each packet kind to its bit in the set of protocols that a rule applies to. protoPkt is the bit
// of the rule protocol pkthdr, which also covers packets without IP. The array is read-only.
var kindBits = [kindCount]protoSet{protoTCP, protoUDP, protoICMP, protoICMPv6, protoSCTP, protoOther, protoPkt}

func kindOf(p *packet.Packet) packetKind {
	switch p.Kind {
	case packet.KindTCP:
		return kindTCP
	case packet.KindUDP:
		return kindUDP
	case packet.KindICMP:
		return kindICMP
	case packet.KindICMPv6:
		return kindICMPv6
	}
	if p.IPVersion == 0 {
		return kindNoIP
	}
	switch p.Proto { // a transport header that could not be read still has its protocol
	case packet.ProtoTCP:
		return kindTCP
	case packet.ProtoUDP:
		return kindUDP
	case packet.ProtoICMP:
		return kindICMP
	case packet.ProtoICMPv6:
		return kindICMPv6
	case packet.ProtoSCTP:
		return kindSCTP
	}
	return kindOther
}

// appsMax is the number of application protocols that an appSet, and each table indexed by protocol, can hold.
const appsMax = 64

// A prefilter searches for the patterns of many rules at once, and a rule with such a pattern is evaluated only if its
// pattern is found. A slot is a set of prefilter patterns that are searched for in the same data. The payload patterns
// of each group of rules (see group) are divided into three slots.
const (
	packetSlot     = iota // the payload of every packet
	unstreamedSlot        // the payload of packets that are in no stream
	streamSlot            // stream chunks
	slotsPerGroup
)

// txGroup holds the rules and prefilters for the transactions of one protocol and direction. A transaction's progress
// is a number that grows as its parser advances. A buffer or a rule can be inspected only once the transaction has
// reached the progress that it needs.
type txGroup struct {
	fixed       []bufferPrefilter // buffers that are final once present, sorted by the progress that they need
	growing     []growingBuffer   // bodies
	patternless []patternlessRule // rules without a pattern, sorted by the progress that they need
}

// growingBuffer is a buffer that gains bytes over time, with the prefilters over its raw and transformed forms.
type growingBuffer struct {
	field      *field.Buffer
	prefilters []bufferPrefilter
}

// patternlessRule is a rule without a prefilter pattern, with the progress from which it can be evaluated.
type patternlessRule struct {
	num            uint32
	neededProgress int
	// firstTest is the rule's first test of a field, or nil. It rules out most transactions without a look at the rule.
	firstTest func(v *field.View) bool
}

func (g *txGroup) addGrowing(prefilter bufferPrefilter) {
	for i := range g.growing {
		if g.growing[i].field == prefilter.field {
			g.growing[i].prefilters = append(g.growing[i].prefilters, prefilter)
			return
		}
	}
	g.growing = append(g.growing, growingBuffer{field: prefilter.field, prefilters: []bufferPrefilter{prefilter}})
}

// group holds the rules and prefilters for the packets of one kind and direction.
type group struct {
	addressRules       []uint32 // numbers of the phaseAddress rules, which are evaluated once per flow and direction
	patternless        ruleList // evaluated on every packet
	packet             *slot    // payload of single packets
	unstreamed         *slot    // payload of packets that are in no stream, for rules that prefer streams
	stream             *slot    // stream chunks
	patternlessPayload ruleList // TCP rules without a pattern; evaluated only when there is payload or a stream chunk
	txNeedsChunks      bool     // a transaction rule also inspects stream chunks, so workers must keep them
}

// Set is a compiled rule set, immutable and safe for concurrent use. Each compiled rule is a sig (signature), and a
// rule's number is its index in the evaluation order.
type Set struct {
	sigs         []*sig
	ruleCount    int
	groups       [kindCount][2]group
	txs          [appsMax][2]txGroup
	tables       tables // prefilter tables of payload patterns, built lazily for each combination of protocol and ports
	needsRecords bool   // some rule inspects the raw protocol records that parsers keep
}

// Len returns the number of rules. A bidirectional (<>) rule counts once, although it is compiled into two.
func (s *Set) Len() int { return s.ruleCount }

// Rules calls visit for each rule, in evaluation order. It skips the mirrored copy of a bidirectional rule.
func (s *Set) Rules(visit func(m *Meta)) {
	for _, r := range s.sigs {
		if !r.Duplicate {
			visit(&r.Meta)
		}
	}
}

// assembler builds the tables of a set.
type assembler struct {
	set      *Set
	slots    [kindCount][2][slotsPerGroup]slot // by packet kind and direction
	builders map[tableKey]*prefilter.Builder
	matchers map[tableKey]bufferMatcher
}

// tableKey identifies the prefilter table of one transaction buffer: the protocol, the direction, the buffer's name,
// and the transforms that are applied to the buffer before the search.
type tableKey struct {
	app            flow.App
	dir            flow.Direction
	name           string
	transformNames string
}

// assemble builds a Set from compiled rules. It files each rule by its phase, which indicates whether the rule is
// evaluated once per flow (phaseAddress), on each packet or on transactions. ruleCount is the result for Set.Len.
func (c *compiler) assemble(sigs []*sig, ruleCount int) *Set {
	a := &assembler{
		set:      &Set{sigs: sigs, ruleCount: ruleCount},
		builders: map[tableKey]*prefilter.Builder{},
		matchers: map[tableKey]bufferMatcher{},
	}
	for _, s := range sigs {
		a.set.needsRecords = a.set.needsRecords || s.inspectsRecords()
		choice := c.prefilter[s]
		switch {
		case s.phase == phaseAddress:
			a.eachGroup(s, func(g *group, _ packetKind, _ int) { g.addressRules = append(g.addressRules, s.num) })
		// choice.part says where the rule's prefilter pattern is searched. It is onPayload for the payload, or an index
		// into s.txBuffers for a transaction buffer. Any other value means that the rule has no pattern.
		case choice.part == onPayload:
			a.addPayload(s, choice)
		case s.phase == phasePacket:
			a.eachGroup(s, func(g *group, kind packetKind, _ int) {
				if s.payload != nil && kind == kindTCP {
					g.patternlessPayload.add(s)
				} else {
					g.patternless.add(s)
				}
			})
		case choice.part >= 0:
			a.keepChunks(s)
			a.addTx(s, &s.txBuffers[choice.part], choice)
		default:
			a.keepChunks(s)
			a.addPatternlessTx(s)
		}
	}
	a.finish()
	return a.set
}

// eachGroup visits the groups a rule belongs to.
func (a *assembler) eachGroup(s *sig, visit func(g *group, kind packetKind, dir int)) {
	for kind := range kindCount {
		if s.protos&kindBits[kind] == 0 {
			continue
		}
		for dir := range 2 {
			if s.dirs.has(flow.Direction(dir)) {
				visit(&a.set.groups[kind][dir], kind, dir)
			}
		}
	}
}

// inspectsRecords reports whether a rule needs the raw records that parsers keep.
func (s *sig) inspectsRecords() bool {
	for i := range s.txBuffers {
		for _, f := range s.txBuffers[i].buffer.byApp {
			if f != nil && f.Record {
				return true
			}
		}
	}
	return false
}

// keepChunks makes workers keep stream chunks if the transaction rule s inspects the payload. This must be requested
// explicitly, because the rule has no prefilter pattern in the stream slot.
func (a *assembler) keepChunks(s *sig) {
	if s.payload != nil {
		a.eachGroup(s, func(g *group, _ packetKind, _ int) { g.txNeedsChunks = true })
	}
}

// addPayload registers the payload pattern of a rule in the prefilters of its groups. When a single packet is searched,
// the rule's dsize keyword also limits the offset at which the pattern can end. A pattern.to of 0 means no limit.
//
// Only TCP has streams, so the other kinds use the packet slot alone. A TCP rule can inspect single packets
// (wantsPacket), the reassembled stream (wantsStream), or both. If it does not ask for single packets, it is still
// tried on the packets that are in no stream.
func (a *assembler) addPayload(s *sig, pattern prefilterPattern) {
	inPacket := pattern
	if s.phase == phasePacket && s.dsizeMax > 0 && (pattern.to == 0 || s.dsizeMax < pattern.to) {
		inPacket.to = s.dsizeMax
	}
	a.eachGroup(s, func(_ *group, kind packetKind, dir int) {
		slots := &a.slots[kind][dir]
		if kind != kindTCP {
			slots[packetSlot].add(s, inPacket)
			return
		}
		if s.phase == phaseTx {
			slots[streamSlot].add(s, pattern)
			return
		}
		if s.wantsPacket {
			slots[packetSlot].add(s, inPacket)
		} else {
			slots[unstreamedSlot].add(s, pattern)
		}
		if s.wantsStream {
			slots[streamSlot].add(s, pattern)
		}
	})
}

// addTx registers the pattern of a rule in the prefilter of the buffer that matcher inspects. s.schedules has one entry
// for each of the rule's protocols, with the directions and the progress at which the rule is evaluated. The pattern is
// registered for each of those protocols, in each direction in which the protocol has the buffer and the rule inspects
// it.
func (a *assembler) addTx(s *sig, matcher *bufferMatcher, pattern prefilterPattern) {
	for i := range s.schedules {
		schedule := &s.schedules[i]
		buffer := matcher.buffer.byApp[schedule.app]
		for dir := range 2 {
			d := flow.Direction(dir)
			ruleInspectsSide := s.bothSidesOfTx || schedule.dirs.has(d)
			if !buffer.Dirs.Has(d) || !ruleInspectsSide {
				continue
			}
			key := tableKey{
				app:            schedule.app,
				dir:            d,
				name:           matcher.buffer.name,
				transformNames: matcher.transformNames,
			}
			b := a.builders[key]
			if b == nil {
				b = &prefilter.Builder{}
				a.builders[key] = b
				a.matchers[key] = *matcher
			}
			b.AddWithin(pattern.pattern, s.num, pattern.from, pattern.to)
		}
	}
}

func (a *assembler) addPatternlessTx(s *sig) {
	for i := range s.schedules {
		for dir := range 2 {
			if s.bothSidesOfTx || s.schedules[i].dirs.has(flow.Direction(dir)) {
				g := &a.set.txs[s.schedules[i].app][dir]
				entry := patternlessRule{num: s.num, neededProgress: s.schedules[i].minProgress[dir]}
				if len(s.txChecks) > 0 && !s.bothSidesOfTx {
					entry.firstTest = s.txChecks[0].testFor(s.schedules[i].app).test
				}
				g.patternless = append(g.patternless, entry)
			}
		}
	}
}

// finish stores the slots that have patterns in their groups, builds the prefilters of the transaction buffers, and
// sorts each transaction group by the progress that its entries need.
func (a *assembler) finish() {
	nextSlotNumber := uint8(0)
	for kind := range a.slots {
		for dir := range a.slots[kind] {
			g := &a.set.groups[kind][dir]
			// groupFields points to the field of g that receives each slot. The field stays nil if the slot is empty.
			groupFields := [slotsPerGroup]**slot{
				packetSlot:     &g.packet,
				unstreamedSlot: &g.unstreamed,
				streamSlot:     &g.stream,
			}
			for i, groupField := range groupFields {
				if s := a.slots[kind][dir][i]; len(s.entries) > 0 {
					s.number = nextSlotNumber
					s.tcp = packetKind(kind) == kindTCP
					s.finish()
					nextSlotNumber++
					*groupField = &s
				}
			}
		}
	}
	for key, b := range a.builders {
		p := a.matchers[key]
		t := bufferPrefilter{
			field:      p.buffer.byApp[key.app],
			transforms: p.transforms,
			name:       key.name + p.transformNames,
			patterns:   b.Build(),
		}
		g := &a.set.txs[key.app][key.dir]
		if t.field.Grows {
			g.addGrowing(t)
		} else {
			g.fixed = append(g.fixed, t)
		}
	}
	for app := range a.set.txs {
		for dir := range a.set.txs[app] {
			g := &a.set.txs[app][dir]
			slices.SortFunc(g.fixed, func(x, y bufferPrefilter) int {
				return cmp.Or(cmp.Compare(x.field.Need[dir], y.field.Need[dir]), cmp.Compare(x.name, y.name))
			})
			slices.SortStableFunc(g.patternless, func(x, y patternlessRule) int {
				return cmp.Compare(x.neededProgress, y.neededProgress)
			})
		}
	}
}
