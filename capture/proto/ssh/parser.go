package ssh

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

// Message numbers (RFC 4250 4.1).
const (
	msgKexInit = 20
	msgNewKeys = 21
)

const (
	bannerBytesMax   = 255       // RFC 4253 4.2, line end included
	maxPreambleLines = 64        // lines before the identification
	maxPreambleBytes = 4096      // bytes of them
	packetBytesMax   = 256 << 10 // the largest accepted value of the length field
	// Packets larger than kexBytesMax are skipped instead of being buffered and parsed.
	kexBytesMax       = 64 << 10
	packetHeaderBytes = 6 // length, padding length, message number
	cookieBytes       = 16
)

// directionState is the parser's state for one direction, also called a side. A side begins with its identification
// line ("SSH-2.0-..."), also called the banner, and continues with binary packets.
type directionState struct {
	lines         line.Cutter
	preambleLines int  // lines before the identification
	preambleBytes int  // bytes of them
	identified    bool // the identification was read
	bytesToSkip   int  // remaining bytes of a skipped packet
	done          bool // parsing has stopped: encrypted, out of sync or closed
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	tx   *Transaction
	dirs [2]directionState
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser. Its argument, which indicates whether the flow consists of datagrams, is ignored.
func New(bool) proto.Parser { return &Parser{} }

// Recognise is the proto.Recogniser of SSH: the identification, from either side.
func Recognise(p *proto.Probe) proto.Match {
	const prefix = "SSH-"
	n := min(len(p.Data), len(prefix))
	switch {
	case string(p.Data[:n]) != prefix[:n]:
		return proto.No
	case n < len(prefix):
		return proto.Maybe
	}
	return proto.Yes
}

// Frames lists the names of the frames that the parser marks. It is read-only.
var Frames = []string{"record.pdu", "record.hdr", "record.data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.tx == nil {
		p.tx = &Transaction{}
		c.Begin(p.tx)
	}
	side := &p.dirs[dir]
	consumed := 0
	for consumed < len(b) {
		switch {
		case side.done:
			return len(b), proto.Continue
		case side.bytesToSkip > 0:
			n := min(side.bytesToSkip, len(b)-consumed)
			side.bytesToSkip -= n
			consumed += n
			continue
		}
		n := 0
		if !side.identified {
			n = p.readIdentification(c, dir, b[consumed:])
		} else {
			n = p.readPacket(c, dir, b[consumed:])
		}
		consumed += n
		if p.dirs[0].done && p.dirs[1].done {
			// Flush asks for pattern matching of each direction's bytes up to this point.
			c.Flush = [2]bool{true, true}
			// Sealed means that the rest of the flow is encrypted, and need not be inspected.
			return consumed, proto.Sealed
		}
		if n == 0 {
			break
		}
	}
	return consumed, proto.Continue
}

// readIdentification reads the identification line, or a line before it. Only a server may send such earlier lines. It
// returns the number of bytes consumed; zero means that more bytes are needed.
func (p *Parser) readIdentification(c *proto.Context, dir flow.Direction, b []byte) int {
	side, t := &p.dirs[dir], p.tx
	l, n := side.lines.Next(b, bannerBytesMax)
	// A line that exceeds the limit arrives truncated, with Cut set. Its remainder arrives with Rest set, and is
	// ignored.
	if n == 0 || l.Rest {
		return n
	}
	if len(l.Text) < 4 || string(l.Text[:4]) != "SSH-" {
		side.preambleLines++
		side.preambleBytes += n
		if dir == flow.ToServer || side.preambleLines > maxPreambleLines || side.preambleBytes > maxPreambleBytes {
			t.Anomaly("invalid_banner")
			c.Malformed++
			p.endSide(dir)
		}
		return n
	}
	if l.Cut {
		t.Anomaly("long_banner")
	}
	if !t.Ident[dir].parse(l.Text) {
		t.Anomaly("invalid_banner")
	}
	side.identified = true
	c.Flush[dir] = true
	t.advance(dir, BannerDone)
	if t.Ident[dir].isSSH1() { // SSH 1 has another packet format, which the other side will use too
		p.endSide(dir)
		if p.dirs[dir.Other()].identified {
			p.endSide(dir.Other())
		}
	}
	return n
}

// readPacket reads one binary packet (RFC 4253 6). It returns the number of bytes consumed. Zero means that more bytes
// are needed, or that the packet is invalid and has ended the side.
func (p *Parser) readPacket(c *proto.Context, dir flow.Direction, b []byte) int {
	side, t := &p.dirs[dir], p.tx
	if side.lines.Pending() { // discard the remainder of an identification line that was too long
		_, length := side.lines.Next(b, bannerBytesMax)
		return length
	}
	if len(b) < packetHeaderBytes {
		return 0
	}
	packetLength := binary.BigEndian.Uint32(b)
	padding, messageNumber := int(b[4]), b[5]
	// The length covers the byte with the padding length, the payload and the padding.
	if packetLength < 2 || packetLength > packetBytesMax || uint32(padding)+1 > packetLength {
		t.Anomaly("invalid_record")
		c.Malformed++
		p.endSide(dir)
		return 0
	}
	size := 4 + int(packetLength)
	// Mark the whole packet, its header and its data as frames, which rules can inspect by these names.
	c.Frames.Record("record.pdu", "record.hdr", "record.data", b, packetHeaderBytes, size)
	switch {
	// Everything that this side sends after NEWKEYS is encrypted.
	case messageNumber == msgNewKeys:
		if len(b) < size {
			return 0
		}
		t.Encrypted[dir] = true
		p.endSide(dir)
		return size
	case size > kexBytesMax:
		if messageNumber == msgKexInit && !t.Offer[dir].Seen {
			t.Anomaly("long_kex_record")
			t.advance(dir, KexDone)
		}
		side.bytesToSkip = size
		return p.consumeSkipped(dir, b)
	case len(b) < size:
		return 0
	// Only a side's first KEXINIT message, its offer of algorithms, is parsed. For any other packet, Touch only marks
	// the side for inspection.
	case messageNumber != msgKexInit || t.Offer[dir].Seen:
		t.Touch(dir)
		return size
	}
	// This is the side's first KEXINIT. Its payload lies between the header and the padding.
	if size-padding < packetHeaderBytes || !t.Offer[dir].parse(b[packetHeaderBytes:size-padding], int(dir)) {
		t.Anomaly("invalid_record")
		c.Malformed++
	}
	c.Flush[dir] = true
	t.advance(dir, KexDone)
	return size
}

// consumeSkipped consumes the available bytes of a skipped packet.
func (p *Parser) consumeSkipped(dir flow.Direction, b []byte) int {
	side := &p.dirs[dir]
	n := min(side.bytesToSkip, len(b))
	side.bytesToSkip -= n
	return n
}

// endSide stops parsing one side.
func (p *Parser) endSide(dir flow.Direction) {
	p.dirs[dir].done = true
	if p.tx != nil && p.tx.progress[dir] != Done {
		p.tx.advance(dir, Done)
	}
}

// Gap implements proto.Parser. n bytes are missing from the stream, and rest holds the unconsumed bytes before them.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, rest []byte, n int64) proto.Verdict {
	side := &p.dirs[dir]
	// If the gap begins inside a packet whose header has arrived and whose content is not needed, parsing can resume
	// after that packet.
	if side.identified && side.bytesToSkip == 0 && len(rest) >= packetHeaderBytes {
		if messageNumber := rest[5]; messageNumber != msgKexInit && messageNumber != msgNewKeys {
			size := 4 + int(min(binary.BigEndian.Uint32(rest), packetBytesMax)) // with the length field itself
			side.bytesToSkip = max(0, size-len(rest))
		}
	}
	// Parsing continues only if the whole gap lies within bytes that are skipped anyway.
	if int64(side.bytesToSkip) >= n {
		side.bytesToSkip -= int(n)
		return proto.Continue
	}
	side.bytesToSkip = 0
	p.endSide(dir)
	if p.dirs[0].done && p.dirs[1].done {
		return proto.Sealed
	}
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(_ *proto.Context, dir flow.Direction, rest []byte) {
	side := &p.dirs[dir]
	if p.tx != nil && !side.identified && !side.done && len(rest) > 4 && string(rest[:4]) == "SSH-" {
		if !p.tx.Ident[dir].parse(rest) { // the stream ended before the identification's line break
			p.tx.Anomaly("invalid_banner")
		}
		p.tx.advance(dir, BannerDone)
	}
	p.endSide(dir)
}

// advance raises a side's progress to the given stage, such as BannerDone, and marks the side for inspection.
func (t *Transaction) advance(dir flow.Direction, to int) {
	t.progress[dir] = max(t.progress[dir], to)
	t.Touch(dir)
}
