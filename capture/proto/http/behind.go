package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// readTrailing reads what follows a message in the same bytes. Where that begins no other message it is more body than was
// announced: servers that read on, and clients, take it so.
func (p *Parser) readTrailing(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	h := &p.half[dir]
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
	if dir == flow.ToClient && startsResponse(b) && (h.stage == atTrailing || responseLike(b) == proto.Yes) || dir == flow.ToServer && startsRequest(b[:n], complete) {
		return 0, p.complete(c, dir)
	}
	h.tx.Anomaly([2]string{flow.ToServer: "request_body_unexpected", flow.ToClient: "response_body_unexpected"}[dir])
	if h.body.dst == nil {
		p.startBody(h.tx, h, dir)
	}
	h.body.write(c, b[:n])
	h.tx.Touch(dir)
	h.midLine = dir == flow.ToServer && !complete
	return n, proto.Continue
}

// startsResponse tells whether b begins like a response, as loosely as clients look at it: "http" in any case behind white space.
// Where less than that has come, it may.
func startsResponse(b []byte) bool {
	for len(b) > 0 && isSpace(b[0]) {
		b = b[1:]
	}
	n := min(len(b), len("http"))
	return equalFold(b[:n], "http"[:n])
}

// startsRequest tells whether a line begins a request: a known method, or a word in capitals and a protocol at the end. Of a line that
// is not whole the word must do.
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
	return len(word) > 0 && (!complete || more && bytes.Contains(rest, []byte(" HTTP/")))
}

// isBodySkipped tells, of a request whose body was refused before it came, whether the client goes on with its next request.
func (p *Parser) isBodySkipped(b []byte) bool {
	p.half[flow.ToServer].expectRejected = false
	line, _, _ := bytes.Cut(b, []byte{'\n'})
	return requestLike(line) == proto.Yes && bytes.Contains(line, []byte(" HTTP/"))
}

// recordExpectRejection notes that a request is turned down before its body has come, which it had asked leave for (RFC 9110 10.1.1).
func (p *Parser) recordExpectRejection(t *Transaction) {
	h := &p.half[flow.ToServer]
	h.expectRejected = t.Response.Status/100 == 4 && h.tx == t && h.stage == atLength && h.left == t.Request.ContentLength && equalFold(t.Request.Get("expect"), "100-continue")
}
