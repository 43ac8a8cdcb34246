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
	skip              uint64 // payload bytes still to skip
	parts             []byte // payload of a fragmented message so far
	open              bool   // a fragmented message is in progress
	compressed        bool
	lost              bool             // part of the message was skipped, so it cannot be decompressed
	inflate           *coding.Inflater // created for the first compressed message
	noContextTakeover bool             // each message is compressed independently
	broken            bool             // the compression context is lost
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	dirs  [2]directionState
	begun bool // the client has sent something
}

var _ proto.Parser = (*Parser)(nil)

// New makes a parser.
func New(bool) proto.Parser { return &Parser{} }

// NewExpected makes a parser for an upgraded connection; data is http.Switched.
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

// Frames lists the names of the frames that the parser marks. It is read-only.
var Frames = []string{"pdu", "header", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if dir == flow.ToServer && !p.begun {
		// The client is still speaking HTTP, so the upgrade did not take effect.
		if http.GoesOn(b) {
			return 0, proto.Restart
		}
		p.begun = true
	}
	side := &p.dirs[dir]
	done := 0
	for done < len(b) {
		rest := b[done:]
		if side.skip > 0 {
			n := min(side.skip, uint64(len(rest)))
			side.skip -= n
			done += int(n)
			continue
		}
		n, ok := p.parseFrame(c, dir, rest)
		if !ok {
			c.Malformed++
			return done, proto.Fail
		}
		if n == 0 {
			break
		}
		done += n
	}
	return done, proto.Continue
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
	at := 2
	switch t.Length {
	case 126:
		if len(b) < 4 {
			return 0, true
		}
		t.Length = uint64(binary.BigEndian.Uint16(b[2:]))
		at = 4
	case 127:
		if len(b) < 10 {
			return 0, true
		}
		t.Length = binary.BigEndian.Uint64(b[2:])
		at = 10
		if t.Length>>63 != 0 {
			return 0, false
		}
	}
	var key []byte
	if t.Masked {
		if len(b) < at+4 {
			return 0, true
		}
		key = b[at : at+4]
		t.Mask = binary.BigEndian.Uint32(key)
		at += 4
	}
	c.Frames.Record("pdu", "header", "data", b, at, at+int(min(t.Length, 1<<30)))
	n := int(min(t.Length, payloadMax))
	if len(b) < at+n {
		return 0, true
	}
	// Each frame is its own transaction, which has only the direction dir.
	t.OneSide = true
	t.Only = dir
	payload := bytes.Clone(b[at : at+n])
	for i := range payload {
		if key != nil {
			payload[i] ^= key[i&3]
		}
	}
	side := &p.dirs[dir]
	side.skip = t.Length - uint64(n)
	if side.skip > 0 {
		t.Anomaly("skip_end_of_payload")
	}
	t.Payload = payload
	if t.Opcode < 8 { // control frames may come between the fragments of a message
		side.reassemble(t)
	}
	c.Begin(t)
	t.Touch(dir)
	c.Flush[dir] = true
	return at + n, true
}

// reassemble joins fragments, and decompresses the message if t completes it.
func (s *directionState) reassemble(t *Transaction) {
	fin := t.Flags&FlagFin != 0
	if !s.open {
		s.compressed = t.Flags&FlagCompressed != 0
		s.lost = false
	}
	s.lost = s.lost || s.skip > 0
	if s.open || !fin {
		free := payloadMax - len(s.parts)
		if len(t.Payload) > free {
			t.Anomaly("reassembly_limit_reached")
			s.lost = true
		}
		s.parts = append(s.parts, t.Payload[:min(len(t.Payload), free)]...)
	}
	if !fin {
		s.open = true
		return
	}
	if s.open {
		t.Payload = s.parts
		s.open = false
		s.parts = nil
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
		s.broken = false
	} else {
		s.inflate.NextMessage()
	}
	if s.broken {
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
	s.broken = err != nil || s.lost
	if len(out) > 0 {
		t.Payload = out
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(_ *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	side := &p.dirs[dir]
	if side.skip >= uint64(n) {
		side.skip -= uint64(n)
		return proto.Continue
	}
	return proto.Fail
}

// End implements proto.Parser.
func (p *Parser) End(*proto.Context, flow.Direction, []byte) {}
