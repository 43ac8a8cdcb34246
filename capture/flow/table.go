package flow

import (
	"hash/maphash"
	"net/netip"
	"time"

	"fengsui/capture/internal/prefetch"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// Timeouts holds the idle timeout for each flow state.
type Timeouts struct{ New, Established, Closed time.Duration }

// FlowsMax is how many flows a process holds by default.
const FlowsMax = 200_000

// Config bounds a Table. A zero field takes the default in its comment.
type Config struct {
	FlowsMax int      // 200 000; a process divides this among its tables with Table.Limit
	TCP      Timeouts // new 60 s, established 600 s, closed 60 s
	UDP      Timeouts // 30 s, 300 s, 10 s
	ICMP     Timeouts // 30 s, 300 s, 10 s
	Other    Timeouts // 30 s, 300 s, 10 s
	Worker   uint16   // becomes the top 16 bits of each flow ID
	VLAN     VLANMode
}

func (c *Config) setDefaults() {
	if c.FlowsMax <= 0 {
		c.FlowsMax = FlowsMax
	}
	set := func(t *Timeouts, newTimeout, established, closed time.Duration) {
		if t.New <= 0 {
			t.New = newTimeout
		}
		if t.Established <= 0 {
			t.Established = established
		}
		if t.Closed <= 0 {
			t.Closed = closed
		}
	}
	set(&c.TCP, 60*time.Second, 600*time.Second, 60*time.Second)
	set(&c.UDP, 30*time.Second, 300*time.Second, 10*time.Second)
	set(&c.ICMP, 30*time.Second, 300*time.Second, 10*time.Second)
	set(&c.Other, 30*time.Second, 300*time.Second, 10*time.Second)
}

// Stats holds the counters of a Table.
type Stats struct {
	// Created counts all flows so far. Now and Peak are the current and the highest number of flows in the table.
	Created, Now, Peak             uint64
	TCP, UDP, ICMP, ICMPv6, Others uint64 // created, by transport
	// Ends counts all flows that have ended. Reused counts those that a new connection on the same addresses and ports
	// replaced.
	TimedOut, Evicted, Reused, Ends uint64
	VLANMismatch                    uint64 // flows whose directions carry different tags
}

// timeoutList is a linked list of flows that share a timeout, least recently used first.
type timeoutList struct {
	head, tail *Flow
	timeout    time.Duration
	count      int
}

const (
	numGroups     = 4 // TCP, UDP, ICMP, other
	numStates     = 3
	numLists      = numGroups * numStates
	bucketsMin    = 1024
	maxFreeFlows  = 1024                   // so that the memory of a flood is given back
	sweepInterval = 100 * time.Millisecond // packet time between checks for expired flows
)

// Table is the bounded flow table of one worker. Each flow is in two linked lists. The chain of its hash bucket
// (Flow.link.chain) serves lookups. The timeout list for its protocol group and state (Flow.link.prev and next) serves
// expiry.
type Table struct {
	cfg     Config
	buckets []*Flow
	mask    uint64
	seed    uint64
	lists   [numLists]timeoutList
	count   int
	// numHashedWithVLAN counts the flows whose hash includes their VLAN tags. The hash normally leaves the tags out, so
	// flows that differ only in their tags share a chain. Once a chain holds siblingsMax such flows, further ones are
	// hashed with their tags, so that a sender cannot make the chain arbitrarily long.
	numHashedWithVLAN int
	// free is the list of ended flows whose memory can be reused.
	free      *Flow
	numFree   int
	nextID    uint64
	clock     packet.Clock
	elapsed   time.Duration // capture time so far; Flow.link.lastSeen and lastSweep use this scale
	lastSweep time.Duration
	onEnd     func(*Flow)
	stats     Stats
}

// NewTable returns an empty table. end is called once for each flow that ends, with Flow.End set.
func NewTable(cfg Config, end func(*Flow)) *Table {
	cfg.setDefaults()
	t := &Table{
		cfg: cfg, buckets: make([]*Flow, bucketsMin), mask: bucketsMin - 1, onEnd: end,
		seed:   maphash.Bytes(maphash.MakeSeed(), []byte("flow table")),
		nextID: uint64(cfg.Worker)<<48 | 1,
	}
	for group, timeouts := range [numGroups]Timeouts{cfg.TCP, cfg.UDP, cfg.ICMP, cfg.Other} {
		t.lists[group*numStates+int(StateNew)].timeout = timeouts.New
		t.lists[group*numStates+int(StateEstablished)].timeout = timeouts.Established
		t.lists[group*numStates+int(StateClosed)].timeout = timeouts.Closed
	}
	return t
}

// Stats returns the counters so far.
func (t *Table) Stats() Stats {
	s := t.stats
	s.Now = uint64(t.count)
	return s
}

// evictMax is the maximum number of flows evicted for one new flow, so a table whose limit was lowered shrinks
// gradually.
const evictMax = 4

// Limit changes how many flows the table may hold.
func (t *Table) Limit(flows int) { t.cfg.FlowsMax = flows }

// Packet finds or creates the flow of a packet, and counts the packet. It returns nil for packets without a flow. isNew
// is true for a new flow, to which the caller then attaches its own state.
func (t *Table) Packet(p *packet.Packet) (f *Flow, dir Direction, isNew bool) {
	var key Key
	// Both directions of a flow have the same key, which orders the two endpoints as A and B. swapped is true if the
	// packet comes from B.
	swapped, ok := key.set(p)
	if !ok {
		return nil, ToServer, false
	}
	t.advance(p.Time)
	var earlierSYN stream.Opening
	var isNewConnection bool
	const joinAcrossVLANs = true // a first reply with other VLAN tags may join an existing flow
	f, hash, hashedWithVLAN := t.find(&key, swapped, joinAcrossVLANs)
	if f != nil {
		// If this flow has timed out or its ports are being reused, it ends below, and its replacement takes over its
		// hash.
		hash = f.link.hash
		hashedWithVLAN = f.link.hashedWithVLAN
		dir = f.direction(swapped)
		switch {
		case t.elapsed-f.link.lastSeen > t.lists[f.link.list].timeout:
			t.stats.TimedOut++
			t.finish(f, EndTimeout)
			f = nil
		case f.TCP != nil && p.Kind == packet.KindTCP:
			prefetch.Value(f.TCP)
			// Renewal reports whether the packet begins a new connection on the same addresses and ports. If the SYN of
			// that connection arrived before this packet, Renewal returns it too, and the new flow keeps it in Opening.
			earlierSYN, isNewConnection = f.TCP.Renewal(p, dir)
			if isNewConnection {
				t.stats.Reused++
				t.finish(f, EndReused)
				f = nil
			}
		}
	}
	if f == nil {
		if isICMPError(p) {
			return nil, ToServer, false
		}
		f = t.create(key, hash, swapped, p)
		f.link.hashedWithVLAN = hashedWithVLAN
		if hashedWithVLAN {
			t.numHashedWithVLAN++
		}
		f.Opening = earlierSYN
		dir = f.direction(swapped)
		isNew = true
	}
	t.countPacket(f, p, dir)
	return f, dir, isNew
}

// Peek finds the flow of a packet without counting it.
func (t *Table) Peek(p *packet.Packet) *Flow {
	key, swapped, ok := MakeKey(p)
	if !ok {
		return nil
	}
	f, _, _ := t.find(&key, swapped, false /* join */)
	return f
}

// isICMPError reports whether p is an ICMP error, which belongs to the flow it quotes and never starts one.
func isICMPError(p *packet.Packet) bool {
	if p.Kind != packet.KindICMP {
		return false
	}
	switch p.ICMP.Type {
	// These are destination unreachable, source quench, redirect, time exceeded and parameter problem.
	case 3, 4, 5, 11, 12:
		return true
	}
	return false
}

// direction returns the direction of a packet within f. swapped is true if the packet comes from endpoint B of the
// flow's key, and clientIsB is true if B is the client.
func (f *Flow) direction(swapped bool) Direction {
	if swapped == f.link.clientIsB {
		return ToServer
	}
	return ToClient
}

// create adds a flow for its first packet p. If the table is full, create first evicts flows.
func (t *Table) create(key Key, hash uint64, swapped bool, p *packet.Packet) *Flow {
	for n := 0; t.count >= t.cfg.FlowsMax && n < evictMax; n++ {
		t.stats.Evicted++
		t.finish(t.evictionCandidate(), EndEvicted)
	}
	f := t.free
	if f != nil {
		t.free = f.link.chain
		t.numFree--
	} else {
		f = &Flow{}
	}
	*f = Flow{
		ID:    t.nextID,
		Key:   key,
		Kind:  p.Kind,
		Proto: p.Proto,
		VLAN:  p.VLAN,
		VLANs: p.VLANs,
		VNI:   p.VNI,
		First: p.Time,
		Last:  p.Time,
	}
	t.nextID++
	f.link.clientIsB = swapped
	f.link.hash = hash
	src := netip.AddrPortFrom(p.Src, p.SrcPort)
	dst := netip.AddrPortFrom(p.Dst, p.DstPort)
	f.Client = src
	f.Server = dst
	// group selects the timeout lists: 0 for TCP, 1 for UDP, 2 for ICMP and 3 for other protocols.
	group := 3
	switch p.Kind {
	case packet.KindTCP:
		t.stats.TCP++
		group = 0
		// If the first packet seen is a SYN-ACK, its sender is the server.
		if p.TCP.Flags&(packet.SYN|packet.ACK) == packet.SYN|packet.ACK {
			f.Client = dst
			f.Server = src
			f.link.clientIsB = !swapped
		}
	case packet.KindUDP:
		t.stats.UDP++
		group = 1
	case packet.KindICMP, packet.KindICMPv6:
		group = 2
		f.ICMPType = p.ICMP.Type
		f.ICMPCode = p.ICMP.Code
		if p.Kind == packet.KindICMP {
			t.stats.ICMP++
		} else {
			t.stats.ICMPv6++
		}
	default:
		t.stats.Others++
	}
	if f.Client == src && p.Src.Is6() && isFromLink(p) {
		f.clientMAC = p.SrcMAC
	}
	if t.count >= len(t.buckets) {
		t.grow()
	}
	b := &t.buckets[hash&t.mask]
	f.link.chain = *b
	*b = f
	// A flow begins in the first list of its group, which is that of StateNew.
	f.link.list = uint8(group * numStates)
	t.pushBack(f)
	t.count++
	t.stats.Created++
	t.stats.Peak = max(t.stats.Peak, uint64(t.count))
	return f
}

// isFromLink reports whether a packet still has one of the hop limits that systems start with. Its hardware address is
// then its sender's, and not a router's.
func isFromLink(p *packet.Packet) bool {
	// A packet from an IP tunnel has no link layer, and inherits the addresses of the outer one.
	return p.HasMAC && p.LinkLen > 0 && (p.TTL == 64 || p.TTL == 128 || p.TTL == 255)
}

// grow doubles the number of buckets. It needs no limit of its own, because the number of flows is limited.
func (t *Table) grow() {
	old := t.buckets
	t.buckets = make([]*Flow, 2*len(old))
	t.mask = uint64(len(t.buckets) - 1)
	for _, f := range old {
		for f != nil {
			next := f.link.chain
			b := &t.buckets[f.link.hash&t.mask]
			f.link.chain = *b
			*b = f
			f = next
		}
	}
}

// countPacket counts a packet of a flow and moves the flow to the end of its list.
func (t *Table) countPacket(f *Flow, p *packet.Packet, dir Direction) {
	c := &f.Count[dir]
	c.Packets++
	if p.Kind == f.Kind {
		f.hasOwnPacket[dir] = true
	}
	c.Bytes += uint64(max(p.OrigLen, len(p.Data)))
	c.Payload += uint64(len(p.Payload))
	if p.Time.After(f.Last) {
		f.Last = p.Time
	}
	f.link.lastSeen = t.elapsed
	f.TCPFlags[dir] |= p.TCP.Flags
	// f.established is the value that rules see as flow:established. For TCP, it reflects the state before this
	// packet. Other protocols are established from the first reply on.
	f.established = f.State == StateEstablished
	if f.Kind == packet.KindTCP {
		if f.TCP != nil && f.TCP.State >= stream.StateEstablished {
			f.established = true
		}
	} else if f.State == StateNew && f.SeenBoth() {
		t.SetState(f, StateEstablished)
		f.established = true
		return // SetState has already moved the flow to the end of its new list
	}
	l := &t.lists[f.link.list]
	if l.tail != f {
		t.unlink(f)
		t.pushBack(f)
	}
}

// SetState changes a flow's state, and with it its timeout.
func (t *Table) SetState(f *Flow, s State) {
	if f.State == s {
		return
	}
	t.unlink(f)
	// A list's index is group*numStates + state, so this selects the new state's list in the same group.
	f.link.list = f.link.list - uint8(f.State) + uint8(s)
	f.State = s
	t.pushBack(f)
}

// Swap exchanges client and server of a flow whose beginning was not seen.
func (t *Table) Swap(f *Flow) {
	f.Client, f.Server = f.Server, f.Client
	f.clientMAC = [6]byte{}
	f.Count[0], f.Count[1] = f.Count[1], f.Count[0]
	f.hasOwnPacket[0], f.hasOwnPacket[1] = f.hasOwnPacket[1], f.hasOwnPacket[0]
	f.TCPFlags[0], f.TCPFlags[1] = f.TCPFlags[1], f.TCPFlags[0]
	// For each direction, AppDir is the recognised application protocol, and AppDone is set once recognition has ended.
	f.AppDir[0], f.AppDir[1] = f.AppDir[1], f.AppDir[0]
	f.AppDone[0], f.AppDone[1] = f.AppDone[1], f.AppDone[0]
	f.link.clientIsB = !f.link.clientIsB
	if f.TCP != nil {
		f.TCP.SwapSides()
	}
}

// Flush ends all flows, oldest activity first within each timeout class.
func (t *Table) Flush() {
	for i := range t.lists {
		for t.lists[i].head != nil {
			t.finish(t.lists[i].head, EndShutdown)
		}
	}
}

// advance moves the clock and ends flows whose time is up.
func (t *Table) advance(now time.Time) {
	// At advances the clock and returns the elapsed capture time.
	t.elapsed = t.clock.At(now)
	if t.elapsed-t.lastSweep < sweepInterval {
		return
	}
	t.lastSweep = t.elapsed
	for i := range t.lists {
		l := &t.lists[i]
		for l.head != nil && t.elapsed-l.head.link.lastSeen > l.timeout {
			t.stats.TimedOut++
			t.finish(l.head, EndTimeout)
		}
	}
}

// evictionCandidate returns the flow to evict from a full table. Normally this is the longest idle of the new and
// closed flows, so that a flood of single packets does not displace established flows. If at most an eighth of the
// flows are new or closed, it is the longest idle flow of all.
func (t *Table) evictionCandidate() *Flow {
	unestablished := 0
	for i := range t.lists {
		if State(i%numStates) != StateEstablished {
			unestablished += t.lists[i].count
		}
	}
	var f *Flow
	for i := range t.lists {
		h := t.lists[i].head
		// Spare established flows while more than an eighth of the table is new or closed.
		spared := unestablished > t.count/8 && State(i%numStates) == StateEstablished
		if h == nil || spared {
			continue
		}
		if f == nil || h.link.lastSeen < f.link.lastSeen {
			f = h
		}
	}
	return f
}

// finish reports the end of a flow to onEnd, removes the flow from the table, and keeps its memory for reuse.
func (t *Table) finish(f *Flow, reason EndReason) {
	f.End = reason
	t.stats.Ends++
	t.onEnd(f)
	t.unlink(f)
	b := &t.buckets[f.link.hash&t.mask]
	for *b != f {
		b = &(*b).link.chain
	}
	*b = f.link.chain
	t.count--
	if f.link.hashedWithVLAN {
		t.numHashedWithVLAN--
	}
	*f = Flow{}
	if t.numFree < maxFreeFlows {
		f.link.chain = t.free
		t.free = f
		t.numFree++
	}
}

func (t *Table) pushBack(f *Flow) {
	l := &t.lists[f.link.list]
	l.count++
	f.link.prev = l.tail
	f.link.next = nil
	if l.tail != nil {
		l.tail.link.next = f
	} else {
		l.head = f
	}
	l.tail = f
}

func (t *Table) unlink(f *Flow) {
	l := &t.lists[f.link.list]
	l.count--
	if f.link.prev != nil {
		f.link.prev.link.next = f.link.next
	} else {
		l.head = f.link.next
	}
	if f.link.next != nil {
		f.link.next.link.prev = f.link.prev
	} else {
		l.tail = f.link.prev
	}
	f.link.next = nil
	f.link.prev = nil
}

// Tick moves the clock without a packet.
func (t *Table) Tick(now time.Time) { t.advance(now) }
