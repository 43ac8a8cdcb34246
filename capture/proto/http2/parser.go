package http2

import (
	"encoding/binary"

	"golang.org/x/net/http2/hpack"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

const (
	frameHeaderBytes = 9
	streamsMax       = 512
	frameBytesMax    = 256<<10 - 1 - frameHeaderBytes // limit on a frame that is buffered whole
	blockBytesMax    = 64 << 10                       // limit on a header list
	fieldsMax        = 1024
	tableBytesMax    = 64 << 10
	stringBytesMax   = 32 << 10

	flagEndStream  = 0x01 // END_STREAM, and ACK of settings and pings
	flagEndHeaders = 0x04 // END_HEADERS
	flagPadded     = 0x08
	flagPriority   = 0x20
)

// halfState is the parser's state for one direction of the connection. The part of a stream that travels in one
// direction, its request or its response, is called a side.
type halfState struct {
	prefaceDone bool // the preface has been consumed or is not expected
	skip        int  // bytes to pass over

	// The DATA frame being read. dataStream is nil if there is none, or if its stream was removed in mid-frame. The
	// remaining content is then discarded.
	dataStream     *stream
	dataLeft       int // content bytes still to come
	padding        int
	dataEndsStream bool // the frame has END_STREAM

	// The header block being read. A block is the compressed header list in a HEADERS or PUSH_PROMISE frame and the
	// CONTINUATION frames that follow it.
	table            *hpack.Decoder
	fields           []http.Header
	blockSize        int
	blockOpen        bool // CONTINUATION frames are expected
	blockStream      *stream
	pushed           bool // the block is of PUSH_PROMISE
	headersEndStream bool // the block's HEADERS frame has END_STREAM
	blockFailed      bool // HPACK decoding failed, so the rest of the block is not decoded
	atBlockStart     bool // no byte of the block was read

	// framingLost is set after a gap in the captured bytes, until a plausible frame header is found.
	framingLost     bool
	highestStreamID uint32 // highest stream ID opened
}

// stream is an open stream.
type stream struct {
	tx          *Transaction
	body        [2]http.BodyStream
	headersSeen [2]bool // a header block has come
	dns         [2]*dohMessage
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	// kit holds the limits and decoders that the parsers of one worker share.
	kit         *http.Kit
	dirs        [2]halfState
	streams     map[uint32]*stream
	streamOrder []uint32          // stream IDs in order of opening
	upgradeTx   *http.Transaction // the HTTP/1 request that upgraded the connection; nil once it has become a stream
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser factory with these HTTP limits. All parsers from one factory belong to one worker.
func New(l http.Limits) func(datagram bool) proto.Parser {
	k := http.NewKit(l)
	return func(bool) proto.Parser { return newParser(k) }
}

// NewExpected returns a parser factory for connections upgraded from HTTP/1; data is an http.Switched.
func NewExpected(l http.Limits) func(data any) proto.Parser {
	k := http.NewKit(l)
	return func(data any) proto.Parser {
		p := newParser(k)
		if s, ok := data.(http.Switched); ok {
			p.upgradeTx = s.Tx
		}
		return p
	}
}

func newParser(kit *http.Kit) *Parser {
	p := &Parser{kit: kit, streams: map[uint32]*stream{}}
	for dir := range p.dirs {
		p.resetTable(flow.Direction(dir))
	}
	p.dirs[flow.ToClient].prefaceDone = true // only the client sends a preface string
	return p
}

// FrameNames lists the names under which rules can inspect a frame: "pdu" is the whole frame, "hdr" its header, and
// "data" its payload. It must not be modified.
var FrameNames = []string{"pdu", "hdr", "data"}

// Data implements proto.Parser.
func (p *Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	if p.upgradeTx != nil {
		p.adoptUpgradeRequest(c)
	}
	consumed := 0
	for consumed < len(b) {
		n, v := p.step(c, dir, b[consumed:])
		consumed += n
		if v != proto.Continue || n == 0 {
			return consumed, v
		}
	}
	return consumed, proto.Continue
}

// step consumes the preface, a frame, or the available part of a DATA frame. It returns the number of bytes consumed,
// which is 0 if more input is needed.
func (p *Parser) step(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	h := &p.dirs[dir]
	switch {
	case h.skip > 0:
		n := min(h.skip, len(b))
		h.skip -= n
		return n, proto.Continue
	case h.dataStream != nil || h.dataLeft > 0:
		return p.readData(c, dir, b), proto.Continue
	case !h.prefaceDone:
		return p.readPreface(c, dir, b)
	}
	return p.readFrame(c, dir, b)
}

func (p *Parser) readPreface(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	n := min(len(b), len(preface))
	if string(b[:n]) != preface[:n] {
		// GoesOn reports whether the client has continued with an HTTP/1 request. In that case, detect the protocol
		// again.
		if http.GoesOn(b) {
			return 0, proto.Restart
		}
		p.dirs[dir].prefaceDone = true
		if len(b) >= frameHeaderBytes && isPlausibleFrameHeader(b) { // the capture began in mid-connection
			return p.readFrame(c, dir, b)
		}
		p.connectionAnomaly(c, dir, "invalid_client_magic")
		return 0, proto.Fail
	}
	if n < len(preface) {
		return 0, proto.Continue
	}
	p.dirs[dir].prefaceDone = true
	return n, proto.Continue
}

// isPlausibleFrameHeader reports whether b begins with a plausible frame header: a 3-byte length, a type, flags and a
// 4-byte stream ID (RFC 9113 4.1). Length and stream ID must suit the type. Where the RFC sets no tight bound, the
// limits are heuristic.
func isPlausibleFrameHeader(b []byte) bool {
	length := int(b[0])<<16 | int(b[1])<<8 | int(b[2])
	kind := b[3]
	id := binary.BigEndian.Uint32(b[5:])
	switch kind {
	case FrameData, FrameHeaders, FramePush, FrameContinuation:
		return id > 0 && id < 1<<24 && length <= 1<<16
	case FramePriority:
		return length == 5 && id > 0
	case FrameReset:
		return length == 4 && id > 0
	case FrameSettings:
		return length%6 == 0 && length < 256 && id == 0
	case FramePing:
		return length == 8 && id == 0
	case FrameGoAway:
		return length >= 8 && length < 1<<14 && id == 0
	case FrameWindow:
		return length == 4
	}
	return false
}

// connectionAnomaly records a connection-level anomaly in a transaction of its own.
func (p *Parser) connectionAnomaly(c *proto.Context, dir flow.Direction, name string) {
	t := p.beginConnectionTx(c, dir)
	t.Anomaly(name)
}

// beginConnectionTx begins the transaction for a connection-level frame. It is complete at once in both directions.
func (p *Parser) beginConnectionTx(c *proto.Context, dir flow.Direction) *Transaction {
	t := &Transaction{}
	// A length of -1 means that none was declared.
	t.Request.ContentLength = -1
	t.Response.ContentLength = -1
	c.Begin(t)
	t.Request.Protocol = []byte(protocolName)
	t.Response.Protocol = []byte(protocolName)
	t.Response.StatMsg = []byte{} // HTTP/2 has no reason phrase; rules see an empty one, whereas nil would be absent
	t.Advance(dir, http.Done)
	t.Advance(dir.Other(), http.Done)
	c.Flush[dir] = true // requests that the raw stream up to here be matched against the rules
	return t
}

// protocolName is the protocol name in synthesized start lines.
const protocolName = "HTTP/2"

// readFrame reads one frame header, and the frame unless it is DATA.
func (p *Parser) readFrame(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	h := &p.dirs[dir]
	if len(b) < frameHeaderBytes {
		return 0, proto.Continue
	}
	if h.framingLost {
		if !isPlausibleFrameHeader(b) {
			return 1, proto.Continue // after a gap, skip one byte at a time until a frame header is found
		}
		h.framingLost = false
	}
	length := int(b[0])<<16 | int(b[1])<<8 | int(b[2])
	kind := b[3]
	flags := b[4]
	// The top bit of a stream ID is reserved.
	id := binary.BigEndian.Uint32(b[5:]) &^ (1 << 31)
	// Mark the whole frame, its header and its payload for rules that inspect frames.
	c.Frames.Record("pdu", "hdr", "data", b, frameHeaderBytes, frameHeaderBytes+length)
	if kind == FrameData && id > 0 {
		return p.beginData(c, dir, b, length, flags, id)
	}
	if length > frameBytesMax {
		p.connectionAnomaly(c, dir, "long_frame_data")
		h.skip = length
		return frameHeaderBytes, proto.Continue
	}
	if len(b) < frameHeaderBytes+length {
		return 0, proto.Continue
	}
	p.handleFrame(c, dir, kind, flags, id, b[frameHeaderBytes:frameHeaderBytes+length])
	return frameHeaderBytes + length, proto.Continue
}

// beginData parses the header of a DATA frame. The content is consumed as it arrives.
func (p *Parser) beginData(
	c *proto.Context, dir flow.Direction, b []byte, payloadBytes int, flags byte, id uint32,
) (int, proto.Verdict) {
	h := &p.dirs[dir]
	consumed := frameHeaderBytes
	h.padding = 0
	if flags&flagPadded != 0 && payloadBytes > 0 {
		if len(b) < frameHeaderBytes+1 {
			return 0, proto.Continue
		}
		h.padding = int(b[frameHeaderBytes])
		consumed++
		payloadBytes--
	}
	s := p.stream(c, dir, id)
	s.tx.Frames[dir].recordType(FrameData)
	if h.padding > payloadBytes {
		s.tx.Anomaly("invalid_frame_data")
		h.padding = payloadBytes
	}
	h.dataStream = s
	h.dataLeft = payloadBytes - h.padding
	h.dataEndsStream = flags&flagEndStream != 0
	s.tx.Touch(dir) // marks the side as changed, so that it is inspected again
	if h.dataLeft == 0 {
		p.endData(c, dir)
	}
	return consumed, proto.Continue
}

// readData consumes the available content of the current DATA frame, and returns the number of bytes consumed.
func (p *Parser) readData(c *proto.Context, dir flow.Direction, b []byte) int {
	h := &p.dirs[dir]
	n := min(h.dataLeft, len(b))
	h.dataLeft -= n
	if s := h.dataStream; s != nil {
		p.writeBody(c, dir, s, b[:n])
	}
	if h.dataLeft == 0 {
		p.endData(c, dir)
	}
	return n
}

func (p *Parser) writeBody(c *proto.Context, dir flow.Direction, s *stream, b []byte) {
	body := &s.body[dir]
	if !body.Started() {
		if s.tx.Progress(dir) >= http.Done {
			return
		}
		body.Start(&s.tx.Transaction, dir, p.kit)
		s.tx.Advance(dir, http.InBody)
	}
	body.Write(c, b)
	if message := s.dns[dir]; message != nil && !message.write(b) {
		// The body is a DNS over HTTPS message, and has exceeded its size limit.
		anomalyByDirection := [2]string{"dns_request_too_long", "dns_response_too_long"}
		s.tx.Anomaly(anomalyByDirection[dir])
	}
	s.tx.Touch(dir)
}

func (p *Parser) endData(c *proto.Context, dir flow.Direction) {
	h := &p.dirs[dir]
	s := h.dataStream
	h.dataStream = nil
	h.skip = h.padding
	h.padding = 0
	if s != nil && h.dataEndsStream {
		p.endSide(c, dir, s, true /* complete */)
	}
}

// endSide completes one side of a stream. complete is false if the side was cut short, such as by a reset or a gap.
func (p *Parser) endSide(c *proto.Context, dir flow.Direction, s *stream, complete bool) {
	t := s.tx
	if t.Progress(dir) >= http.Done {
		return
	}
	s.body[dir].Finish(c, complete)
	if message := s.dns[dir]; message != nil && complete {
		t.DNS[dir] = message.finish(c, dir)
	}
	t.Side(dir).Body.Done = true
	t.Advance(dir, http.Done)
	c.Flush[dir] = true
	// The stream is finished once both sides have ended.
	if t.Complete(dir.Other()) {
		p.removeStream(t.Stream)
	}
}

// Gap implements proto.Parser.
func (p *Parser) Gap(c *proto.Context, dir flow.Direction, _ []byte, n int64) proto.Verdict {
	h := &p.dirs[dir]
	switch {
	// A gap within skipped bytes, or within the content of a DATA frame, leaves the framing intact.
	case int64(h.skip) >= n && h.dataStream == nil && h.dataLeft == 0:
		h.skip -= int(n)
		return proto.Continue
	case h.dataStream != nil && int64(h.dataLeft) >= n:
		h.dataLeft -= int(n)
		h.dataStream.tx.Side(dir).Gap = true
		if h.dataStream.body[dir].Started() {
			h.dataStream.body[dir].Gap(n)
		}
		if h.dataLeft == 0 {
			p.endData(c, dir)
		}
		return proto.Continue
	}
	// The frame boundary is lost, and the header table may be out of step. Reset both.
	if h.dataStream != nil {
		p.endSide(c, dir, h.dataStream, false /* complete */)
	}
	if h.blockStream != nil {
		h.blockStream.tx.Side(dir).Gap = true
	}
	h.dataStream = nil
	h.dataLeft = 0
	h.padding = 0
	h.skip = 0
	h.blockOpen = false
	h.blockStream = nil
	h.fields = nil
	h.prefaceDone = true
	h.framingLost = true
	p.resetTable(dir)
	return proto.Continue
}

// End implements proto.Parser.
func (p *Parser) End(c *proto.Context, dir flow.Direction, _ []byte) {
	if p.upgradeTx != nil {
		p.adoptUpgradeRequest(c)
	}
	// Iterate over a copy, because endSide may remove streams.
	for _, id := range append([]uint32(nil), p.streamOrder...) {
		if s := p.streams[id]; s != nil {
			p.endSide(c, dir, s, false /* complete */)
		}
	}
}
