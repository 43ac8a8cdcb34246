package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// readTrailing handles bytes that directly follow a message (the stage afterMessage). It also handles a body that
// arrived without any header. Unless the bytes start a new message, they are treated as more body than was declared, as
// clients and lenient servers do.
func (p *Parser) readTrailing(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	side := &p.sides[dir]
	if side.stage == afterMessage {
		if n := emptyLines(b); n > 0 {
			return n, proto.Continue
		}
		if len(trim(b)) == 0 {
			return len(b), proto.Continue
		}
	}
	n := bytes.IndexByte(b, '\n') + 1
	lineComplete := n > 0
	if !lineComplete {
		n = len(b)
	}
	var startsMessage bool
	if dir == flow.ToServer {
		startsMessage = startsRequest(b[:n], lineComplete)
	} else if startsResponse(b) {
		// Directly after a message, the lenient check of startsResponse is enough. Inside a body that arrived without a
		// header, the stricter responseLike must agree.
		startsMessage = side.stage == afterMessage || responseLike(b) == proto.Yes
	}
	if startsMessage {
		// End the current message. No bytes are consumed, so they are parsed again as the start of the next one.
		return 0, p.complete(c, dir)
	}
	if dir == flow.ToServer {
		side.tx.Anomaly("request_body_unexpected")
	} else {
		side.tx.Anomaly("response_body_unexpected")
	}
	if side.body.stored == nil {
		p.startBody(side.tx, side, dir)
	}
	side.body.write(c, b[:n])
	side.tx.Touch(dir) // marks the direction as changed, so that it is inspected again
	// midLine keeps the rest of an incomplete line from being taken for the start of a request.
	side.midLine = dir == flow.ToServer && !lineComplete
	return n, proto.Continue
}

// startsResponse reports whether b starts like a response, as leniently as clients check: "http" in any case, after
// optional white space. A shorter prefix of that also matches.
func startsResponse(b []byte) bool {
	for len(b) > 0 && isSpace(b[0]) {
		b = b[1:]
	}
	n := min(len(b), len("http"))
	return strutil.EqualFold(b[:n], "http"[:n])
}

// startsRequest reports whether a line starts a request. The line must either begin with a known method, or begin with
// an upper-case word and contain " HTTP/". If the line is not complete yet, the upper-case word is enough.
func startsRequest(line []byte, complete bool) bool {
	if requestLike(line) != proto.No {
		return true
	}
	word, rest, more := bytes.Cut(line, []byte{' '})
	for _, c := range word {
		if (c < 'A' || c > 'Z') && c != '-' && c != '_' {
			return false
		}
	}
	if len(word) == 0 {
		return false
	}
	if !complete {
		return true
	}
	return more && bytes.Contains(rest, []byte(" HTTP/"))
}

// isBodySkipped reports whether the client, whose request was rejected before it sent the body, continues with its next
// request instead. It clears the rejection flag.
func (p *Parser) isBodySkipped(b []byte) bool {
	p.sides[flow.ToServer].expectRejected = false
	line, _, _ := bytes.Cut(b, []byte{'\n'})
	return requestLike(line) == proto.Yes && bytes.Contains(line, []byte(" HTTP/"))
}

// recordExpectRejection records whether a request with Expect: 100-continue was rejected before its body arrived (RFC
// 9110 10.1.1).
func (p *Parser) recordExpectRejection(t *Transaction) {
	side := &p.sides[flow.ToServer]
	if isClientError := t.Response.Status/100 == 4; !isClientError {
		side.expectRejected = false
		return
	}
	bodyNotBegun := side.tx == t && side.stage == inSizedBody && side.left == t.Request.ContentLength
	side.expectRejected = bodyNotBegun && strutil.EqualFold(t.Request.Get("expect"), "100-continue")
}
