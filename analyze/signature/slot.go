package signature

import (
	"slices"
	"sync"

	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/prefilter"
	"fengsui/capture/flow"
)

// slot holds the payload patterns for one kind of packet, one direction and one source of data (packets or stream
// chunks). The patterns are compiled into prefilter tables. One search with such a table finds the rules that are worth
// evaluating, which are called candidates.
//
// Rules specify protocols and ports, so only a few of the patterns apply to any one packet. Ports that no rule of the
// slot tells apart form a port class. Packets with the same application protocol and the same two port classes form a
// packet class. Each packet class has a table of just its own patterns, built by the worker that sees its first packet.
type slot struct {
	entries   []slotEntry
	fullTable *prefilter.Table // all patterns, for when there are too many packet classes
	apps      appSet           // application protocols that the slot's rules name
	dst, src  portClasses
	number    uint8 // index among the slots of its rule set
	tcp       bool  // packets outside established flows get separate tables, because nearly all TCP rules skip them
}

// slotEntry is a pattern with the compiled rule (sig) that it belongs to.
type slotEntry struct {
	pattern prefilter.Pattern
	sig     *sig
}

// classKey identifies a packet class, and so its table. From the high bits down, it holds the slot's number (8 bits),
// the application protocol (8 bits), and the port classes of the destination and the source (16 bits each).
type classKey uint64

// notEstablished marks the key of packets outside established flows.
const notEstablished classKey = 1 << 48

// key returns the key of the table for a protocol and port classes. app is AppUnknown for a protocol that no rule of
// the slot names.
func (s *slot) key(app flow.App, dst, src uint16) classKey {
	return classKey(s.number)<<40 | classKey(app)<<32 | classKey(dst)<<16 | classKey(src)
}

// tablesMax limits the number of class tables of a rule set. Further classes use their slot's fullTable.
const tablesMax = 1024

// portClasses partitions ports into classes that no rule of a slot distinguishes.
type portClasses struct {
	classOf *[256]*portPage // by the port's high byte; nil: all ports are in one class
	ports   []uint16        // the lowest port of each class
}

// portPage holds the classes of 256 consecutive ports.
type portPage [256]uint16

// sharePages stores each run of equal pages once, which makes a table of all ports twenty times smaller.
func sharePages(classOf []uint16) *[256]*portPage {
	var pages [256]*portPage
	for i := range pages {
		page := portPage(classOf[i<<8:])
		if i > 0 && *pages[i-1] == page {
			pages[i] = pages[i-1]
		} else {
			pages[i] = new(page)
		}
	}
	return &pages
}

func (c *portClasses) classOfPort(port uint16) uint16 {
	if c.classOf == nil {
		return 0
	}
	return c.classOf[port>>8][uint8(port)]
}

// representative returns the lowest port of a port class.
func (c *portClasses) representative(class uint16) uint16 {
	if c.classOf == nil {
		return 0
	}
	return c.ports[class]
}

// classifyPorts computes the equivalence classes of ports under the given sets.
func classifyPorts(sets []*address.Ports) portClasses {
	var c portClasses
	// A boundary is a port at which a range of one of the sets begins, or the first port after such a range.
	boundaries := []int{0}
	for _, s := range sets {
		s.Edges(func(port int) { boundaries = append(boundaries, port) })
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	if len(boundaries) == 1 {
		return c
	}
	classOf := make([]uint16, 1<<16)
	classByMembership := map[string]uint16{}
	// Between two boundaries, all ports belong to the same sets. Ranges with the same membership form one class.
	membership := make([]byte, len(sets))
	for i, from := range boundaries {
		to := 1 << 16
		if i+1 < len(boundaries) {
			to = boundaries[i+1]
		}
		for k, s := range sets {
			membership[k] = '0'
			if s.Contains(uint16(from)) {
				membership[k] = '1'
			}
		}
		class, ok := classByMembership[string(membership)]
		if !ok {
			class = uint16(len(c.ports))
			classByMembership[string(membership)] = class
			c.ports = append(c.ports, uint16(from))
		}
		for port := from; port < to; port++ {
			classOf[port] = class
		}
	}
	c.classOf = sharePages(classOf)
	return c
}

// add registers a rule's pattern. The pattern must occur within the byte range [pattern.from, pattern.to) of the data,
// and is left out if it cannot fit there.
func (s *slot) add(compiled *sig, pattern prefilterPattern) {
	if p, ok := prefilter.Prepare(pattern.pattern, compiled.num, pattern.from, pattern.to); ok {
		s.entries = append(s.entries, slotEntry{pattern: p, sig: compiled})
	}
}

// finish makes the slot ready for use.
func (s *slot) finish() {
	var dst, src []*address.Ports
	for i := range s.entries {
		compiled := s.entries[i].sig
		s.apps |= compiled.apps
		if !slices.Contains(dst, compiled.dstPort) {
			dst = append(dst, compiled.dstPort)
		}
		if !slices.Contains(src, compiled.srcPort) {
			src = append(src, compiled.srcPort)
		}
	}
	s.dst, s.src = classifyPorts(dst), classifyPorts(src)
	s.fullTable = s.build(nil, len(s.entries), func(*sig) bool { return true })
}

// build makes a table of the entries whose rules satisfy include. count is the number of such entries. It returns nil
// if there are none. cache lets tables share the lookup structures that they have in common, and may be nil.
func (s *slot) build(cache *prefilter.Cache, count int, include func(s *sig) bool) *prefilter.Table {
	var b prefilter.Builder
	b.Grow(count)
	for i := range s.entries {
		if e := &s.entries[i]; include(e.sig) {
			b.AddPrepared(e.pattern)
		}
	}
	if b.Len() == 0 {
		return nil
	}
	return b.BuildShared(cache)
}

// tables caches the tables of the packet classes of a rule set. All workers share it. Each worker also keeps its own
// map of the tables that it has requested.
type tables struct {
	mu        sync.Mutex
	byClass   map[classKey]*prefilter.Table
	byMembers map[membersKey]*prefilter.Table // lets classes with the same rules share a table
	cache     prefilter.Cache
}

type membersKey struct {
	slot    *slot
	members string // one bit per entry
}

// get returns the table of a class, building it on first use. It returns nil if no rule applies to the class.
func (t *tables) get(s *slot, k classKey) *prefilter.Table {
	t.mu.Lock()
	defer t.mu.Unlock()
	if found, ok := t.byClass[k]; ok {
		return found
	}
	if len(t.byClass) >= tablesMax {
		return s.fullTable
	}
	if t.byClass == nil {
		t.byClass = map[classKey]*prefilter.Table{}
		t.byMembers = map[membersKey]*prefilter.Table{}
	}
	return t.buildClassTable(s, k)
}

// buildClassTable builds the table of a class. The caller holds mu.
func (t *tables) buildClassTable(s *slot, k classKey) *prefilter.Table {
	// Unpack the key; see slot.key.
	app := flow.App(k >> 32)
	dst := s.dst.representative(uint16(k >> 16))
	src := s.src.representative(uint16(k))
	memberBits := make([]byte, (len(s.entries)+7)/8)
	memberCount := 0
	for i := range s.entries {
		entryRule := s.entries[i].sig
		// Outside established flows, leave out the rules that inspect packets and require an established flow. Rules
		// that inspect application transactions stay in, because their flow keyword is checked later.
		if k&notEstablished != 0 && entryRule.established && entryRule.phase == phasePacket {
			continue
		}
		// Leave out the rules that are restricted to other application protocols.
		if entryRule.apps != 0 && (app == flow.AppUnknown || entryRule.apps&appBit(app) == 0) {
			continue
		}
		if entryRule.dstPort.Contains(dst) && entryRule.srcPort.Contains(src) {
			memberBits[i/8] |= 1 << (i % 8)
			memberCount++
		}
	}
	mk := membersKey{slot: s, members: string(memberBits)}
	found, ok := t.byMembers[mk]
	if !ok {
		// build calls the function once for each entry, in order.
		next := 0
		found = s.build(&t.cache, memberCount, func(*sig) bool {
			isMember := memberBits[next/8]&(1<<(next%8)) != 0
			next++
			return isMember
		})
		t.byMembers[mk] = found
	}
	t.byClass[k] = found
	return found
}

// recentTable is an entry of a worker's direct-mapped cache of tables. Its key is laid out like a classKey, but holds
// the packet's actual ports instead of their classes. The bit recentUsed is set in every key, so that an empty entry
// never matches.
type recentTable struct {
	key   classKey
	table *prefilter.Table
}

const (
	recentBits          = 8 // the cache has 1<<recentBits entries
	recentUsed classKey = 1 << 49
)

// tableFor returns the table for the current packet, or nil if no rule of the slot can match it.
func (w *Worker) tableFor(s *slot) *prefilter.Table {
	// Parted is a build constant. It is false with Hyperscan, which gains nothing from smaller tables, so one table
	// then serves all classes.
	if !prefilter.Parted {
		return s.fullTable
	}
	app := flow.AppUnknown
	if w.flow != nil && s.apps&appBit(w.flow.App) != 0 {
		app = w.flow.App
	}
	var state classKey
	if s.tcp && !w.isEstablished() {
		state = notEstablished
	}
	recentKey := s.key(app, w.pkt.DstPort, w.pkt.SrcPort) | state | recentUsed
	// Fibonacci hashing maps the key to a cache entry.
	cached := &w.recentTables[recentKey*0x9E3779B97F4A7C15>>(64-recentBits)]
	if cached.key != recentKey {
		key := s.key(app, s.dst.classOfPort(w.pkt.DstPort), s.src.classOfPort(w.pkt.SrcPort)) | state
		*cached = recentTable{key: recentKey, table: w.classTable(s, key)}
	}
	return cached.table
}

// classTable returns the table of a class, without taking the set's lock if the worker has requested it before.
func (w *Worker) classTable(s *slot, k classKey) *prefilter.Table {
	t, ok := w.tables[k]
	if ok {
		return t
	}
	if len(w.tables) >= tablesMax {
		return s.fullTable
	}
	t = w.set.tables.get(s, k)
	w.tables[k] = t
	return t
}

// ruleList holds the numbers of rules that have no pattern, and so cannot be prefiltered. Most of these rules name a
// port, so a bitmap of ports lets most packets skip them.
type ruleList struct {
	anyPort  []uint32
	withPort []uint32
	src, dst *portBitmap // dst has the withPort rules' destination ports; src the source ports of those with none
}

type portBitmap [1 << 16 / 64]uint64

func (b *portBitmap) has(port uint16) bool { return b[port/64]>>(port%64)&1 != 0 }

func (b *portBitmap) add(ports *address.Ports) {
	ports.Each(func(port uint16) { b[port/64] |= 1 << (port % 64) })
}

func (l *ruleList) empty() bool { return len(l.anyPort) == 0 && len(l.withPort) == 0 }

func (l *ruleList) add(s *sig) {
	if s.srcPort.IsAny() && s.dstPort.IsAny() {
		l.anyPort = append(l.anyPort, s.num)
		return
	}
	if l.withPort == nil {
		l.src = new(portBitmap)
		l.dst = new(portBitmap)
	}
	l.withPort = append(l.withPort, s.num)
	if s.dstPort.IsAny() {
		l.src.add(s.srcPort)
	} else {
		l.dst.add(s.dstPort)
	}
}

// gatherList adds to the candidates the rules whose protocol and ports match the packet.
func (w *Worker) gatherList(l *ruleList) {
	w.addCandidates(l.anyPort)
	if l.withPort != nil && (l.dst.has(w.pkt.DstPort) || l.src.has(w.pkt.SrcPort)) {
		w.addCandidates(l.withPort)
	}
}

// addCandidates adds the rules with these numbers to the candidates, if they pass the cheap preliminary checks.
func (w *Worker) addCandidates(nums []uint32) {
	for _, num := range nums {
		s := w.set.sigs[num]
		// Test the rule's stream_size keyword early. A rule about the start of a connection would otherwise be a
		// candidate for every later packet.
		if s.streamSizeCheck != nil && s.phase == phasePacket && !s.streamSizeCheck(w) {
			continue
		}
		if w.passesQuickCheck(s) {
			w.packetCandidates.Add(num)
		}
	}
}
