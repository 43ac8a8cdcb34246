package http2

import (
	"bytes"
	"strings"

	"golang.org/x/net/http2/hpack"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

// resetTable creates an empty HPACK table for a direction, with the protocol's default size of 4096 bytes. p.dirs holds
// the parser's state for each direction.
func (p *Parser) resetTable(dir flow.Direction) {
	half := &p.dirs[dir]
	half.table = hpack.NewDecoder(4096, func(f hpack.HeaderField) { half.addField(f) })
	half.table.SetAllowedMaxDynamicTableSize(tableBytesMax)
	half.table.SetMaxStringLength(stringBytesMax)
}

// addField records one decoded field of the header block being read. It drops the fields beyond the limits.
func (h *halfState) addField(f hpack.HeaderField) {
	// HPACK counts 32 bytes of overhead for each field (RFC 7541 4.1).
	h.blockSize += len(f.Name) + len(f.Value) + 32
	if h.blockSize > blockBytesMax || len(h.fields) >= fieldsMax {
		return
	}
	h.fields = append(h.fields, http.Header{Name: []byte(f.Name), Value: []byte(f.Value)})
}

// readHeadersFrame reads the payload b of a HEADERS or PUSH_PROMISE frame (RFC 9113 6.2, 6.6). Touch marks a side of a
// transaction as changed, so that it is inspected again.
func (p *Parser) readHeadersFrame(c *proto.Context, dir flow.Direction, s *stream, kind, flags byte, b []byte) {
	half := &p.dirs[dir]
	t := s.tx
	// The first byte gives the length of the padding at the end.
	if flags&flagPadded != 0 {
		if len(b) < 1 || int(b[0]) > len(b)-1 {
			t.Anomaly("invalid_frame_data")
			t.Touch(dir)
			return
		}
		b = b[1 : len(b)-int(b[0])]
	}
	half.blockStream = s
	half.pushed = false
	half.headersEndStream = flags&flagEndStream != 0
	switch {
	case kind == FramePush:
		if len(b) < 4 {
			t.Anomaly("invalid_frame_length")
			return
		}
		// The top bit of a stream ID is reserved.
		promised := be32(b) &^ (1 << 31)
		b = b[4:]
		// Only a server may push, and not on stream 0. Attribute an invalid promise to the frame's own stream.
		if promised == 0 || dir == flow.ToServer {
			t.Anomaly("invalid_frame_data")
			promised = t.Stream
		}
		t.Touch(dir)
		half.blockStream = p.stream(c, dir, promised)
		half.pushed = true
		// A promised request has no body, so its headers end its side.
		half.headersEndStream = true
		half.blockStream.tx.Frames[dir].recordType(kind)
	case flags&flagPriority != 0:
		if len(b) < 5 {
			t.Anomaly("invalid_frame_length")
			return
		}
		// The priority is a 4-byte stream dependency and a 1-byte weight. Only the weight is recorded.
		t.Frames[dir].Priorities = appendBounded(t.Frames[dir].Priorities, b[4])
		b = b[5:]
	}
	half.blockOpen = true
	half.blockFailed = false
	half.atBlockStart = true
	half.fields = nil
	half.blockSize = 0
	p.decodeFragment(c, dir, flags, b)
}

// decodeFragment decodes a piece of a header block.
func (p *Parser) decodeFragment(c *proto.Context, dir flow.Direction, flags byte, b []byte) {
	half := &p.dirs[dir]
	t := half.blockStream.tx
	if half.atBlockStart && len(b) > 0 {
		half.atBlockStart = false
		t.Frames[dir].recordSizeUpdates(b)
	}
	if !half.blockFailed {
		if _, err := half.table.Write(b); err != nil {
			p.failBlock(dir, err)
		}
	}
	if half.blockSize > blockBytesMax || len(half.fields) >= fieldsMax {
		t.Anomaly("request_too_many_headers")
	}
	if flags&flagEndHeaders != 0 {
		p.endBlock(c, dir)
		return
	}
	t.Touch(dir)
}

// failBlock records that a header block cannot be decoded, and resets the table.
func (p *Parser) failBlock(dir flow.Direction, err error) {
	half := &p.dirs[dir]
	half.blockFailed = true
	name := "invalid_header"
	if strings.Contains(err.Error(), "varint") { // package hpack exports no error value for this
		name = "header_integer_overflow"
	}
	half.blockStream.tx.Anomaly(name)
	p.resetTable(dir)
}

// recordSizeUpdates records the table size updates at the start of a block (RFC 7541 6.3), which the library applies
// without reporting them.
func (f *Frames) recordSizeUpdates(b []byte) {
	for len(b) > 0 && b[0]&0xe0 == 0x20 {
		// An update is the bits 001 followed by an integer with a 5-bit prefix (RFC 7541 5.1).
		n, shift := uint64(b[0]&0x1f), 0
		b = b[1:]
		// If the prefix is all ones, the integer continues with seven bits in each following byte.
		if n == 0x1f {
			for {
				if len(b) == 0 || shift > 56 {
					return
				}
				n += uint64(b[0]&0x7f) << shift
				shift += 7
				more := b[0]&0x80 != 0
				b = b[1:]
				if !more {
					break
				}
			}
		}
		f.SizeUpdates = appendBounded(f.SizeUpdates, n)
	}
}

// endBlock finishes a header block and stores its fields in the transaction.
func (p *Parser) endBlock(c *proto.Context, dir flow.Direction) {
	half := &p.dirs[dir]
	s, fields := half.blockStream, half.fields
	if !half.blockFailed {
		if err := half.table.Close(); err != nil {
			p.failBlock(dir, err)
		}
	}
	endsStream := half.headersEndStream
	pushed := half.pushed
	half.blockOpen = false
	half.blockStream = nil
	half.fields = nil
	side := dir
	if pushed {
		side = flow.ToServer // a promise is the request the client would have sent
	}
	t := s.tx
	// Ignore the block if its side has already ended.
	if t.Progress(side) < http.Done {
		// A second header block holds trailers if it follows the body or ends the stream.
		isTrailer := s.headersSeen[side] && (s.body[side].Started() || endsStream)
		if isTrailer {
			t.SetTrailers(side, fields)
			t.Advance(side, http.InTrailer)
		} else {
			p.setFields(s, side, fields)
		}
	}
	// Request that the raw stream up to this point be matched against the rules.
	c.Flush[dir] = true
	t.Touch(dir)
	if endsStream {
		p.endSide(c, side, s, true /* complete */)
	}
}

// setFields stores the headers of a request or response. It also prepares to decode the body if that is a DNS over
// HTTPS message.
func (p *Parser) setFields(st *stream, side flow.Direction, fields []http.Header) {
	t := st.tx
	if side == flow.ToServer && hasHostMismatch(fields) {
		t.Anomaly("authority_host_mismatch")
	}
	t.SetFields(side, fields, protocolName)
	st.headersSeen[side] = true
	st.dns[side] = nil
	switch {
	case side == flow.ToClient && t.Response.Status >= 100 && t.Response.Status < 200:
		st.headersSeen[side] = false // a 1xx response is interim, and the final one follows on the same stream
		t.Advance(side, http.InHeaders)
		return
	case side == flow.ToServer:
		r := &t.Request
		if i := bytes.IndexByte(r.HostRaw, '@'); i >= 0 {
			t.Anomaly("userinfo_in_uri")
		}
	}
	st.dns[side] = newDoHMessage(t, side)
	t.Advance(side, http.InBody)
}

// hasHostMismatch reports whether :authority and host differ, in which case a proxy and its server may each use a
// different one (RFC 9113 8.3.1).
func hasHostMismatch(fields []http.Header) bool {
	var authority, host []byte
	for _, f := range fields {
		if string(f.Name) == ":authority" {
			authority = f.Value
		} else if bytes.EqualFold(f.Name, []byte("host")) {
			host = f.Value
		}
	}
	return authority != nil && host != nil && !bytes.EqualFold(authority, host)
}
