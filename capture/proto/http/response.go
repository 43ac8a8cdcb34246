package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// parseStatusLine parses a status line. line is retained.
func (p *Parser) parseStatusLine(c *proto.Context, line []byte) proto.Verdict {
	side := &p.sides[flow.ToClient]
	// t is the transaction of the oldest request that waits for a response.
	t := p.begin(c, flow.ToClient)
	r := &t.Response
	*r = Response{Message: Message{Line: line, ContentLength: -1}} // replaces any earlier 100 Continue
	for len(line) > 0 && isSpace(line[0]) {
		line = line[1:]
	}
	i := bytes.IndexAny(line, " \t")
	if i < 0 {
		r.Protocol = line
	} else {
		r.Protocol = line[:i]
		rest := bytes.TrimLeft(line[i:], " \t")
		if j := bytes.IndexAny(rest, " \t"); j >= 0 {
			r.StatCode = rest[:j]
			r.StatMsg = bytes.TrimSpace(rest[j:])
		} else {
			r.StatCode = rest
		}
	}
	if !validProtocol(r.Protocol) {
		t.Anomaly("response_invalid_protocol")
	}
	if n, ok := parseUint16(r.StatCode); ok && n >= 100 && n <= 999 {
		r.Status = n
	} else {
		t.Anomaly("response_invalid_status")
	}
	// advance raises the transaction's progress and marks it for inspection. stage is the parser's own state.
	t.advance(flow.ToClient, InHeaders)
	side.stage = atHeaders
	return proto.Continue
}

// responseHeaders chooses the stage that follows a response's header block (RFC 9112 6.3).
func (p *Parser) responseHeaders(c *proto.Context) proto.Verdict {
	side := &p.sides[flow.ToClient]
	t := side.tx
	r := &t.Response
	t.parseFraming(flow.ToClient, &r.Message)
	const (
		statusContinue           = 100
		statusSwitchingProtocols = 101
		statusNoContent          = 204
		statusNotModified        = 304
	)
	method := t.Request.Method
	isInformational := r.Status/100 == 1
	switch {
	case isInformational && (r.Chunked || r.ContentLength > 0):
		// A 1xx response that declares a body is neither interim nor a protocol switch. It is parsed below like any
		// other.
	case isInformational && r.Status != statusSwitchingProtocols && t.RequestSeen:
		// Interim (RFC 9110 15.2): the final response comes under the same request.
		t.advance(flow.ToClient, InHeaders)
		if r.Status == statusContinue && t.continued {
			t.Anomaly("100_continue_already_seen")
		}
		t.continued = true
		side.stage = atStart
		side.tx = nil
		return proto.Continue
	case r.Status == statusSwitchingProtocols:
		// The connection leaves HTTP only if this response answers a request that was seen and is still waiting.
		p.tunnel = t.RequestSeen && len(p.waiting) > 0
		t.advance(flow.ToClient, InBody)
		return p.complete(c, flow.ToClient)
	case bytes.Equal(method, []byte("CONNECT")) && r.Status >= 200 && r.Status < 300:
		p.tunnel = true
		c.Flow.Tunnelled = true
		t.advance(flow.ToClient, InBody)
		return p.complete(c, flow.ToClient)
	case isInformational, r.Status == statusNoContent, r.Status == statusNotModified, string(method) == "HEAD":
		t.advance(flow.ToClient, InBody)
		side.stage = afterMessage // ignore the declared length, but parse a body if one arrives anyway
		return proto.Continue
	}
	// Note whether the server has rejected a request with "Expect: 100-continue" before its body was sent.
	p.recordExpectRejection(t)
	if r.Chunked && hasPrefix(r.Protocol, "HTTP/1.0") {
		t.Anomaly("response_chunked_old_proto")
	}
	const byteRanges = "multipart/byteranges"
	contentType := r.Get("content-type")
	if len(contentType) >= len(byteRanges) && strutil.EqualFold(contentType[:len(byteRanges)], byteRanges) {
		t.Anomaly("response_multipart_byteranges")
	}
	t.advance(flow.ToClient, InBody)
	p.startBody(t, side, flow.ToClient)
	switch {
	case r.Chunked:
		side.stage = atChunk
	case r.ContentLength > 0:
		side.stage = inSizedBody
		side.left = r.ContentLength
	// As above, afterMessage expects the next message, but also accepts a body that was not declared.
	case r.ContentLength == 0:
		side.stage = afterMessage
	default:
		side.stage = inBodyUntilClose
	}
	return proto.Continue
}
