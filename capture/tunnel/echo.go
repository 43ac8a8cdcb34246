package tunnel

import (
	"encoding/binary"
	"math"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

const (
	sampleBytes   = 32
	recentSamples = 4
	// maxStampBytes is the most that ping programs use for a timestamp and identifiers at the start of a payload. The
	// rest of their payload is a fixed pattern, the filler.
	maxStampBytes = 24

	minDifferingReplies = 3
	minIPPackets        = 2
	// Pings with new content are reported after minChangingPings packets if they hold text, or if their size has also
	// changed minSizeChanges times. Otherwise it takes minLargePings packets of at least minLargePayload bytes.
	minChangingPings = 8
	minSizeChanges   = 4
	minLargePings    = 16
	minLargePayload  = 256
)

// sample holds a part of a ping's payload.
type sample struct {
	data    [sampleBytes]byte
	length  int    // of data
	size    int    // of the whole payload
	request uint32 // identifier and sequence number
}

func newSample(part []byte, p *packet.Packet) sample {
	s := sample{size: len(p.Payload), request: uint32(p.ICMP.ID)<<16 | uint32(p.ICMP.Seq)}
	s.length = copy(s.data[:], part)
	return s
}

// countDifferences compares the bytes that both samples have.
func (s *sample) countDifferences(other *sample) (differences, compared int) {
	compared = min(s.length, other.length)
	for i := range compared {
		if s.data[i] != other.data[i] {
			differences++
		}
	}
	return differences, compared
}

// sampleRing holds the latest samples.
type sampleRing struct {
	samples [recentSamples]sample
	count   int
}

func (r *sampleRing) add(s sample) {
	r.samples[r.count%recentSamples] = s
	r.count++
}

func (r *sampleRing) list() []sample { return r.samples[:min(r.count, recentSamples)] }

// echoState holds the evidence that the pings between two hosts carry an ICMP tunnel.
type echoState struct {
	requests, contents sampleRing // the starts of recent requests, and recent new content (see addContent)
	lastSize           int        // payload size of the last ping with new content

	differingReplies, ipPackets         uint8 // replies unlike their request, and pings that hold an IP packet
	textPings, largePings, resizedPings uint8 // subsets of changingPings
	changingPings                       uint8 // pings with new content
}

func increment(counter *uint8) {
	if *counter < math.MaxUint8 {
		*counter++
	}
}

func isEchoRequest(kind packet.Kind, icmpType uint8) bool {
	return kind == packet.KindICMP && icmpType == 8 || kind == packet.KindICMPv6 && icmpType == 128
}

func isEchoReply(kind packet.Kind, icmpType uint8) bool {
	return kind == packet.KindICMP && icmpType == 0 || kind == packet.KindICMPv6 && icmpType == 129
}

// observeEcho examines an ICMP packet of flow f for signs of a tunnel. It reports Nested if pings carry another
// protocol, EchoDiffers if replies do not repeat their requests, and EchoChanges if pings keep carrying new data.
func (o *Observer) observeEcho(s *State, p *packet.Packet, f *flow.Flow) {
	isRequest := isEchoRequest(p.Kind, p.ICMP.Type)
	if !isRequest && !isEchoReply(p.Kind, p.ICMP.Type) {
		return
	}
	// Allocate the state only from the flow's second packet on, because a ping sweep sends one to each address.
	if s.echo == nil && f.Count[0].Packets+f.Count[1].Packets > 1 {
		s.echo = &echoState{}
	}
	// Look for the first message of another protocol, such as SSH, that is too structured to occur by chance.
	if found, _ := findOpening(p.Payload); found.protocol.isDistinctive() {
		o.report(s, f, Nested, found.protocol.String())
	}
	echo := s.echo
	if echo == nil {
		return
	}
	if hasIPPacket(p.Payload) {
		increment(&echo.ipPackets)
	}
	start := newSample(p.Payload, p)
	if isRequest {
		echo.requests.add(start)
	} else if echo.differsFromRequest(&start) {
		increment(&echo.differingReplies)
	}
	echo.addContent(p)
	switch {
	case s.reported != 0:
		// The flow has already been reported, and one finding is enough.
	case echo.ipPackets >= minIPPackets:
		o.report(s, f, Nested, "ip")
	case echo.differingReplies >= minDifferingReplies:
		o.report(s, f, EchoDiffers, "")
	case echo.textPings >= minChangingPings, echo.largePings >= minLargePings,
		echo.changingPings >= minChangingPings && echo.resizedPings >= minSizeChanges:
		o.report(s, f, EchoChanges, "")
	}
}

// differsFromRequest reports whether a reply's request was seen and had other content. Some servers shorten their
// replies, and some measurement tools write a timestamp into them; neither counts.
func (e *echoState) differsFromRequest(reply *sample) bool {
	const maxStampDifferences = 8
	hasRequest := false
	for i := range e.requests.list() {
		request := &e.requests.samples[i]
		if request.request != reply.request {
			continue
		}
		hasRequest = true
		differences, _ := request.countDifferences(reply)
		if reply.size < request.size && differences == 0 || reply.size == request.size && differences <= maxStampDifferences {
			return false
		}
	}
	// A reply of only zero bytes does not count, because it may be padding to the minimum frame size.
	return hasRequest && slices.ContainsFunc(reply.data[:reply.length], func(b byte) bool { return b != 0 })
}

// addContent counts a ping if it has new content: a payload that is not filler, and that differs from each recent
// content in more than half of the sampled bytes.
func (e *echoState) addContent(p *packet.Packet) {
	const minContent = 8
	content := p.Payload
	// Skip the bytes that may be a timestamp, unless the payload is short text.
	if !isText(content[:min(len(content), sampleBytes)]) || len(content) >= maxStampBytes+sampleBytes {
		content = content[min(len(content), maxStampBytes):]
	}
	current := newSample(content, p)
	content = current.data[:current.length]
	if len(content) < minContent || isFiller(content) {
		return
	}
	for i := range e.contents.list() {
		if differences, compared := current.countDifferences(&e.contents.samples[i]); differences <= compared/2 {
			return
		}
	}
	e.contents.add(current)
	increment(&e.changingPings)
	if isText(content) {
		increment(&e.textPings)
	}
	if current.size >= minLargePayload {
		increment(&e.largePings)
	}
	if e.lastSize != 0 && current.size != e.lastSize {
		increment(&e.resizedPings)
	}
	e.lastSize = current.size
}

// isFiller reports whether most bytes equal the previous byte or exceed it by one, as in the payloads of ping programs.
func isFiller(data []byte) bool {
	steps := 0
	for i := 1; i < len(data); i++ {
		if data[i]-data[i-1] <= 1 {
			steps++
		}
	}
	return steps >= len(data)*3/4
}

func isText(data []byte) bool {
	return !slices.ContainsFunc(data, func(b byte) bool { return (b < ' ' || b > '~') && b != '\r' && b != '\n' && b != '\t' })
}

// hasIPPacket reports whether a payload consists of a whole IP packet, optionally preceded by a short tunnel header.
func hasIPPacket(payload []byte) bool {
	const maxHeader, ipv4Header, ipv6Header = 32, 20, 40
	for offset := 0; offset <= maxHeader && offset+ipv4Header < len(payload); offset++ {
		data := payload[offset:]
		switch {
		// IPv4 without options, whose total length matches the data.
		case data[0] == 0x45 && int(binary.BigEndian.Uint16(data[2:])) == len(data):
			if hasValidChecksum(data[:ipv4Header]) {
				return true
			}
		// IPv6, whose payload length matches the data. It has no checksum, so test the next header instead.
		case data[0]>>4 == 6 && int(binary.BigEndian.Uint16(data[4:])) == len(data)-ipv6Header:
			next := packet.Proto(data[6])
			if next == packet.ProtoTCP || next == packet.ProtoUDP || next == packet.ProtoICMPv6 {
				return true
			}
		}
	}
	return false
}

func hasValidChecksum(header []byte) bool {
	sum := 0
	for i := 0; i < len(header); i += 2 {
		sum += int(binary.BigEndian.Uint16(header[i:]))
	}
	return sum%math.MaxUint16 == 0 // equivalent to a ones' complement sum of zero
}
