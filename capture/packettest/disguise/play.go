package disguise

import (
	"encoding/binary"
	"net/netip"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

// Texts of the HTTP exchange. Attack is the request that rules must detect. Harmless is a benign request of the same
// length, and Answer is the server's response.
const (
	Attack   = "GET /evil-marker HTTP/1.1\r\nHost: lab.example\r\nUser-Agent: lab\r\n\r\n"
	Harmless = "GET /good-banner HTTP/1.1\r\nHost: lab.example\r\nUser-Agent: lab\r\n\r\n"
	Answer   = "HTTP/1.1 200 OK\r\nServer: lab\r\nContent-Type: text/plain\r\nContent-Length: 24\r\n\r\nuid=0(root) gid=0(root)\n"
)

const (
	toServer = packet.ToServer
	toClient = packet.ToClient
)

// seg is one TCP segment. Its offset counts from the first byte after the SYN, so the SYN itself is at -1.
type seg struct {
	offset         int
	data           string
	flags          uint8  // zero means ACK, with PSH if there is data
	noAck          bool   // no ACK flag, and acknowledgement number zero
	ackDelta       int    // added to the normal acknowledgement number, which is that of the other side's next offset
	ttl            uint8  // 64 when zero
	opts           []byte // TCP options, padded
	ipOpts         []byte
	urgent         uint16
	window         int // 64240 when zero, 0 when negative
	timestampDelta int // added to the session's TCP timestamp, if it uses timestamps
	noTS           bool
	badTCPChecksum bool // corrupt the TCP checksum
	badIPChecksum  bool // corrupt the IP checksum
	ipID           uint16
}

// sessionBuilder writes the packets of one case (one evasion technique) to a capture. In its arrays, index 0 is the
// client and index 1 the server.
type sessionBuilder struct {
	capture       *packettest.Capture
	number        int // gives each case its own addresses, so that all cases can share one capture
	addr          [2]netip.AddrPort
	outer         [2]netip.AddrPort // tunnel endpoints
	isn           [2]uint32
	nextOffset    [2]int // each side's next in-order offset
	useTimestamps bool
	tcpTimestamp  uint32
	wrapFrame     func(ipPacket []byte) []byte // wraps each IP packet in a link-layer frame
}

func newSessionBuilder(number int, v6 bool) *sessionBuilder {
	hi, lo := byte(number>>8), byte(number)
	sb := &sessionBuilder{
		capture:      packettest.NewCapture(),
		number:       number,
		isn:          [2]uint32{1000, 500_000},
		tcpTimestamp: 100_000,
	}
	sb.addr = [2]netip.AddrPort{
		netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 1, hi, lo}), 40000),
		netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 168, 2, 80}), 80),
	}
	if v6 {
		sb.addr[0] = netip.AddrPortFrom(netip.AddrFrom16([16]byte{0: 0xfd, 14: hi, 15: lo}), 40000)
		sb.addr[1] = netip.AddrPortFrom(netip.AddrFrom16([16]byte{0: 0xfd, 7: 1, 15: 80}), 80)
	}
	for i := range sb.outer {
		sb.outer[i] = netip.AddrPortFrom(netip.AddrFrom4([4]byte{172, byte(16 + i), hi, lo}), 50000)
	}
	sb.wrapFrame = ethernet
	return sb
}

func ethernet(ip []byte) []byte {
	if ip[0]>>4 == 6 {
		return packettest.Ethernet(packet.EtherTypeIPv6, ip)
	}
	return packettest.Ethernet(packet.EtherTypeIPv4, ip)
}

// ipPacket returns the IP packet of a segment.
func (sb *sessionBuilder) ipPacket(dir packet.Direction, s seg) []byte {
	src, dst := sb.addr[dir], sb.addr[dir.Other()]
	t := packettest.TCP{
		SrcPort: src.Port(),
		DstPort: dst.Port(),
		Seq:     sb.isn[dir] + 1 + uint32(s.offset),
		Flags:   s.flags,
		Window:  64240,
		Urgent:  s.urgent,
		Options: s.opts,
	}
	if s.flags == 0 && !s.noAck {
		t.Flags = packet.ACK
		if s.data != "" {
			t.Flags |= packet.PSH
		}
	}
	if t.Flags&packet.ACK != 0 {
		t.Ack = sb.isn[dir.Other()] + 1 + uint32(sb.nextOffset[dir.Other()]+s.ackDelta)
	}
	if s.window != 0 {
		t.Window = uint16(max(s.window, 0))
	}
	if sb.useTimestamps && !s.noTS {
		sb.tcpTimestamp++
		// Add two NOPs and a timestamp option, whose echo field is zero.
		t.Options = append([]byte{1, 1, 8, 10},
			binary.BigEndian.AppendUint32(nil, sb.tcpTimestamp+uint32(s.timestampDelta))...)
		t.Options = append(binary.BigEndian.AppendUint32(t.Options, 0), s.opts...)
	}
	b := t.Segment(src.Addr(), dst.Addr(), []byte(s.data))
	if s.badTCPChecksum {
		// The TCP checksum is at offset 16.
		b[16] ^= 0x55
	}
	if src.Addr().Is6() {
		ip := packettest.IP6(src.Addr(), dst.Addr(), 6, b)
		if s.ttl != 0 {
			// The IPv6 hop limit is at offset 7.
			ip[7] = s.ttl
		}
		return ip
	}
	ip := packettest.IP4{
		Src:     src.Addr(),
		Dst:     dst.Addr(),
		Proto:   6,
		ID:      max(s.ipID, 1),
		TTL:     s.ttl,
		Options: s.ipOpts,
	}.Packet(b)
	if s.badIPChecksum {
		// The IPv4 header checksum is at offset 10.
		ip[10] ^= 0x55
	}
	return ip
}

// send sends segments without advancing the stream offsets.
func (sb *sessionBuilder) send(dir packet.Direction, list ...seg) {
	for _, s := range list {
		sb.capture.Add(sb.wrapFrame(sb.ipPacket(dir, s)))
	}
}

// synOptions are the TCP options of a SYN: MSS 1460, a NOP, and window scale 7.
var synOptions = [...]byte{2, 4, 5, 0xb4, 1, 3, 3, 7}

func (sb *sessionBuilder) syn() {
	sb.send(toServer, seg{offset: -1, flags: packet.SYN, opts: synOptions[:]})
}

func (sb *sessionBuilder) synAck() {
	sb.send(toClient, seg{offset: -1, flags: packet.SYN | packet.ACK, opts: synOptions[:]})
}

func (sb *sessionBuilder) handshake() {
	sb.syn()
	sb.synAck()
	sb.send(toServer, seg{})
}

// sendRequest sends client data in order.
func (sb *sessionBuilder) sendRequest(data string) {
	sb.send(toServer, seg{offset: sb.nextOffset[0], data: data})
	sb.nextOffset[0] += len(data)
}

// markReceived advances the client's offset by n bytes, as if the server had received them, without sending anything.
func (sb *sessionBuilder) markReceived(n int) { sb.nextOffset[0] += n }

// sendResponse sends the server's ACK, its response and the client's ACK.
func (sb *sessionBuilder) sendResponse() {
	sb.send(toClient, seg{offset: sb.nextOffset[1]}, seg{offset: sb.nextOffset[1], data: Answer})
	sb.nextOffset[1] += len(Answer)
	sb.send(toServer, seg{offset: sb.nextOffset[0]})
}

func (sb *sessionBuilder) close() {
	sb.send(toServer, seg{offset: sb.nextOffset[0], flags: packet.FIN | packet.ACK})
	sb.nextOffset[0]++
	sb.send(toClient, seg{offset: sb.nextOffset[1], flags: packet.FIN | packet.ACK})
	sb.nextOffset[1]++
	sb.send(toServer, seg{offset: sb.nextOffset[0]})
}

// exchange writes an ordinary session with the given request.
func (sb *sessionBuilder) exchange(request string) {
	sb.handshake()
	sb.sendRequest(request)
	sb.sendResponse()
	sb.close()
}

// reconnect begins a new connection on the same addresses and ports.
func (sb *sessionBuilder) reconnect(isn uint32) {
	sb.isn[0] = isn
	sb.nextOffset = [2]int{}
}

func (sb *sessionBuilder) wait(d time.Duration) { sb.capture.Now = sb.capture.Now.Add(d) }

// Case is the capture of one evasion technique.
type Case struct {
	Name      string
	Number    int // determines its addresses: 10.1.x.y, 172.16.x.y, fd00::xy
	Capture   *packettest.Capture
	Midstream bool // the sensor must follow sessions whose handshake it did not see
	Async     bool // the sensor must follow sessions of which it sees only one direction
}

// script is a named function that writes the packets of one case.
type script struct {
	name string
	run  func(sb *sessionBuilder)
}

// requestScript returns a script in which only the sending of the request is special. write must deliver all of Attack
// to the server.
func requestScript(name string, write func(sb *sessionBuilder)) script {
	return script{name, func(sb *sessionBuilder) {
		sb.handshake()
		write(sb)
		sb.nextOffset[0] = len(Attack)
		sb.sendResponse()
		sb.close()
	}}
}

// segmentScript returns a script that sends the request in the given segments.
func segmentScript(name string, list ...seg) script {
	return requestScript(name, func(sb *sessionBuilder) { sb.send(toServer, list...) })
}

// everyNth returns every nth script of list.
func everyNth(list []script, n int) []script {
	var some []script
	for i := 0; i < len(list); i += n {
		some = append(some, list[i])
	}
	return some
}

// Cases returns all evasion cases. The result is deterministic.
func Cases() []Case {
	var all []Case
	const overIPv4, overIPv6 = false, true
	add := func(v6 bool, list []script) {
		for _, s := range list {
			sb := newSessionBuilder(len(all), v6)
			s.run(sb)
			all = append(all, Case{Name: s.name, Number: sb.number, Capture: sb.capture})
		}
	}
	for _, list := range [][]script{
		segmentationScripts(), urgentDataScripts(), ignoredSegmentScripts(), combinedScripts(), overlapScripts(),
		teardownScripts(), unusualHandshakeScripts(), synDataScripts(), skewedCaptureScripts(), captureGapScripts(),
		repeatedSYNScripts(), sequenceWrapScripts(), timestampScripts(), clockJumpScripts(),
		portReuseScripts(), ipv4FragmentScripts(), ipv4HeaderScripts(), tunnelScripts(),
	} {
		add(overIPv4, list)
	}
	add(overIPv6, ipv6ExtensionScripts())
	// Repeat every fifth script of these lists over IPv6.
	for _, list := range [][]script{
		segmentationScripts(), urgentDataScripts(), overlapScripts(),
		teardownScripts(), unusualHandshakeScripts(), timestampScripts(),
	} {
		for i := range list {
			list[i].name = "v6-" + list[i].name
		}
		add(overIPv6, everyNth(list, 5))
	}
	return append(all, partialCaptureCases(len(all))...)
}
