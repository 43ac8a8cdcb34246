package http

import (
	"bytes"
	"math"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// chunkSize parses a chunk-size line (RFC 9112 7.1) as leniently as servers and clients do: white space and empty lines
// may precede the digits, and anything may follow them. It returns the number of bytes consumed.
func (p *Parser) chunkSize(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	blank := 0
	for blank < len(b) {
		ch := b[blank]
		isControlSpace := ch >= '\t' && ch <= '\r'
		if ch != ' ' && !isControlSpace {
			break
		}
		blank++
	}
	if blank == len(b) {
		return blank, proto.Continue
	}
	size, digits := chunkNumber(b[blank:])
	lineEnd := bytes.IndexByte(b[blank:], '\n')
	if digits > 0 && lineEnd < 0 && len(b)-blank < chunkLineMax { // wait for the rest of the line
		return blank, proto.Continue
	}
	if digits == 0 || lineEnd < 0 {
		side.tx.Anomaly("invalid_" + sideName(dir) + "_chunk_len")
		// Either the Transfer-Encoding header or the chunks are wrong. Like other HTTP parsers, treat the rest as a
		// body that ends with the connection.
		side.stage = inBodyUntilClose
		return 0, proto.Continue
	}
	line := b[blank : blank+lineEnd]
	if bytes.IndexByte(line, ';') >= 0 {
		side.tx.Anomaly(sideName(dir) + "_chunk_extension")
	}
	switch {
	case size > math.MaxInt32: // implausibly large: skip the line
	case size == 0:
		side.stage = atTrailer
		side.tx.advance(dir, InTrailer)
	default:
		side.stage = atData
		side.left = size
	}
	return blank + lineEnd + 1, proto.Continue
}

// chunkNumber parses the hexadecimal digits at the start of b. The value saturates at math.MaxInt32+1.
func chunkNumber(b []byte) (n int64, digits int) {
	for _, c := range b {
		d, ok := strutil.HexDigit(c)
		if !ok {
			break
		}
		digits++
		n = min(n<<4|int64(d), math.MaxInt32+1)
	}
	return n, digits
}

// chunkEnd skips to the end of the line that follows a chunk's data.
func (p *Parser) chunkEnd(dir flow.Direction, b []byte) (int, proto.Verdict) {
	i := bytes.IndexByte(b, '\n')
	if i < 0 {
		return len(b), proto.Continue
	}
	p.sides[dir].stage = atChunk
	return i + 1, proto.Continue
}
