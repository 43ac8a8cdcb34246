package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// readTrailing handles bytes that directly follow a message. Unless they start a new message, they are treated as more
// body than was declared, as clients and lenient servers do.
func (p *Parser) readTrailing(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	h := &p.sides[dir]
	if h.stage == atTrailing {
		if n := emptyLines(b); n > 0 {
			return n, proto.Continue
		}
		if len(trim(b)) == 0 {
			return len(b), proto.Continue
		}
	}
	n := bytes.IndexByte(b, '\n') + 1
	complete := n > 0
	if !complete {
		n = len(b)
	}
	var startsMessage bool
	if dir == flow.ToServer {
		startsMessage = startsRequest(b[:n], complete)
	} else if startsResponse(b) {
		// The lenient check is enough directly after a message. Inside a body without a header, the strict one must
		// pass too.
		startsMessage = h.stage == atTrailing || responseLike(b) == proto.Yes
	}
	if startsMessage {
		return 0, p.complete(c, dir)
	}
	if dir == flow.ToServer {
		h.tx.Anomaly("request_body_unexpected")
	} else {
		h.tx.Anomaly("response_body_unexpected")
	}
	if h.body.stored == nil {
		p.startBody(h.tx, h, dir)
	}
	h.body.write(c, b[:n])
	h.tx.Touch(dir)
	h.midLine = dir == flow.ToServer && !complete
	return n, proto.Continue
}

// startsResponse reports whether b starts like a response, as leniently as clients check: "http" in any case, after
// optional white space. A shorter prefix of that also matches.
func startsResponse(b []byte) bool {
	for len(b) > 0 && isSpace(b[0]) {
		b = b[1:]
	}
	n := min(len(b), len("http"))
	return equalFold(b[:n], "http"[:n])
}

// startsRequest reports whether a line starts a request: it has a known method, or an upper-case word and a protocol at
// the end. For an incomplete line the word is enough.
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
	h := &p.sides[flow.ToServer]
	if isClientError := t.Response.Status/100 == 4; !isClientError {
		h.expectRejected = false
		return
	}
	bodyNotBegun := h.tx == t && h.stage == atLength && h.left == t.Request.ContentLength
	h.expectRejected = bodyNotBegun && equalFold(t.Request.Get("expect"), "100-continue")
}
