package websocket

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http/coding"
)

const payloadMax = 64 << 10

// directionState is the parser's state for one direction.
type directionState struct {
	skip        uint64 // payload bytes still to skip
	fragments   []byte // payload of a fragmented message so far
	inFragments bool   // a fragmented message is in progress
	compressed  bool
	// part of the current message was dropped, so later messages cannot build on its compression context
	messageTruncated  bool
	inflate           *coding.Inflater // created for the first compressed message
	noContextTakeover bool             // each message is compressed independently
	contextLost       bool             // messages cannot be decompressed until the compression context is reset
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	dirs          [2]directionState
	clientHasSent bool // the client has sent something
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser. It ignores its argument, which indicates whether the transport uses datagrams.
func New(bool) proto.Parser { return &Parser{} }

// NewExpected makes a parser for a connection that was upgraded from HTTP. data is an http.Switched, which holds the
// HTTP transaction of the upgrade.
func NewExpected(data any) proto.Parser {
	p := &Parser{}
	if s, ok := data.(http.Switched); ok {
		v := bytes.ToLower(s.Tx.Response.Get("sec-websocket-extensions"))
		p.dirs[flow.ToServer].noContextTakeover = bytes.Contains(v, []byte("client_no_context_takeover"))
		p.dirs[flow.ToClient].noContextTakeover = bytes.Contains(v, []byte("server_no_context_takeover"))
	}
	return p
}

// Recognise is the proto.Recogniser of WebSocket. It never matches, because WebSocket is reached only by an upgrade.
func Recognise(*proto.Probe) proto.Match { return proto.No }

// Frames lists the names of the byte ranges that the parser marks for rules to inspect. Suricata calls such ranges
// frames. Here they are a whole WebSocket frame ("pdu"), its header and its payload ("data"). The slice is read-only.
var Frames = []string{"pdu", "header", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if dir == flow.ToServer && !p.clientHasSent {
		// The client is still speaking HTTP, so the upgrade did not take effect. Restart asks for the protocol to be
		// detected again.
		if http.GoesOn(b) {
			return 0, proto.Restart
		}
		p.clientHasSent = true
	}
	state := &p.dirs[dir]
	consumed := 0
	for consumed < len(b) {
		rest := b[consumed:]
		if state.skip > 0 {
			n := min(state.skip, uint64(len(rest)))
			state.skip -= n
			consumed += int(n)
			continue
		}
		n, ok := p.parseFrame(c, dir, rest)
		if !ok {
			c.Malformed++
			return consumed, proto.Fail
		}
		if n == 0 {
			break
		}
		consumed += n
	}
	return consumed, proto.Continue
}

// parseFrame parses one frame (RFC 6455 5.2). It returns the bytes consumed, 0 if the frame is incomplete, and false if
// it is invalid.
func (p *Parser) parseFrame(c *proto.Context, dir flow.Direction, b []byte) (int, bool) {
	// The reserved bits RSV2 and RSV3 must be clear.
	if b[0]&0x30 != 0 {
		return 0, false
	}
	if len(b) < 2 {
		return 0, true
	}
	t := &Transaction{Flags: b[0] & 0xf0, Opcode: b[0] & 0x0f, Masked: b[1]&0x80 != 0, Length: uint64(b[1] & 0x7f)}
	headerSize := 2
	// The values 126 and 127 announce that the real length follows in 2 or 8 bytes.
	switch t.Length {
	case 126:
		if len(b) < 4 {
			return 0, true
		}
		t.Length = uint64(binary.BigEndian.Uint16(b[2:]))
		headerSize = 4
	case 127:
		if len(b) < 10 {
			return 0, true
		}
		t.Length = binary.BigEndian.Uint64(b[2:])
		headerSize = 10
		if t.Length>>63 != 0 {
			return 0, false
		}
	}
	var maskKey []byte
	if t.Masked {
		if len(b) < headerSize+4 {
			return 0, true
		}
		maskKey = b[headerSize : headerSize+4]
		t.Mask = binary.BigEndian.Uint32(maskKey)
		headerSize += 4
	}
	// Mark the three ranges that Frames lists. The size is capped so that it fits into an int.
	c.Frames.Record("pdu", "header", "data", b, headerSize, headerSize+int(min(t.Length, 1<<30)))
	// Only the first payloadMax bytes of the payload are kept. Data skips the rest.
	n := int(min(t.Length, payloadMax))
	if len(b) < headerSize+n {
		return 0, true
	}
	t.SetOneSide(dir)
	payload := bytes.Clone(b[headerSize : headerSize+n])
	for i := range payload {
		if maskKey != nil {
			payload[i] ^= maskKey[i&3]
		}
	}
	state := &p.dirs[dir]
	state.skip = t.Length - uint64(n)
	if state.skip > 0 {
		t.Anomaly("skip_end_of_payload")
	}
	t.Payload = payload
	if t.Opcode < 8 { // a data frame; control frames (opcode 8 and above) may come between fragments and are not joined
		state.reassemble(t)
	}
	// Publish the transaction, and request that rules inspect both it and the raw stream up to here.
	c.Begin(t)
	t.Touch(dir)
	c.Flush[dir] = true
	return headerSize + n, true
}

// reassemble joins fragments, and decompresses the message if t completes it.
func (s *directionState) reassemble(t *Transaction) {
	fin := t.Flags&FlagFin != 0
	if !s.inFragments {
		s.compressed = t.Flags&FlagCompressed != 0
		s.messageTruncated = false
	}
	s.messageTruncated = s.messageTruncated || s.skip > 0
	if s.inFragments || !fin {
		free := payloadMax - len(s.fragments)
		if len(t.Payload) > free {
			t.Anomaly("reassembly_limit_reached")
			s.messageTruncated = true
		}
		s.fragments = append(s.fragments, t.Payload[:min(len(t.Payload), free)]...)
	}
	if !fin {
		s.inFragments = true
		return
	}
	if s.inFragments {
		t.Payload = s.fragments
		s.inFragments = false
		s.fragments = nil
	}
	if s.compressed {
		s.decompress(t)
	}
}

// decompress undoes permessage-deflate (RFC 7692 7.2.2). A payload that cannot be decompressed is left as sent.
func (s *directionState) decompress(t *Transaction) {
	if s.inflate == nil {
		s.inflate = &coding.Inflater{}
	}
	if s.noContextTakeover {
		s.inflate.Reset()
		s.contextLost = false
	} else {
		s.inflate.NextMessage()
	}
	if s.contextLost {
		return
	}
	out := make([]byte, 0, 4*len(t.Payload))
	total := 0
	sink := func(b []byte) bool {
		total += len(b)
		out = append(out, b[:min(len(b), payloadMax-len(out))]...)
		// Stop at the limit for decompression bombs.
		return total <= coding.BombBytes
	}
	_, err := s.inflate.Write(t.Payload, sink)
	if err == nil {
		// The sender strips these four bytes from the end of each message.
		_, err = s.inflate.Write([]byte{0, 0, 0xff, 0xff}, sink)
	}
	if total > payloadMax {
		t.Anomaly("reassembly_limit_reached")
	}
	s.contextLost = err != nil || s.messageTruncated
	if len(out) > 0 {
		t.Payload = out
	}
}

// Gap implements proto.Parser. Parsing can continue only if the missing bytes lie within payload that is being skipped
// anyway.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	state := &p.dirs[dir]
	if state.skip >= uint64(n) {
		state.skip -= uint64(n)
		return proto.Continue
	}
	return proto.Fail
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
