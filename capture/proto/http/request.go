package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// parseRequestLine parses a request line: method, target and protocol, separated by white space as leniently as servers
// accept. The transaction keeps slices of line, so the caller must not reuse it.
func (p *Parser) parseRequestLine(c *proto.Context, line []byte) proto.Verdict {
	side := &p.sides[flow.ToServer]
	t := p.begin(c, flow.ToServer)
	r := &t.Request
	r.Line = line
	if trimmed := bytes.TrimLeft(line, " \t\v\f\r"); len(trimmed) != len(line) {
		t.Anomaly("request_line_leading_whitespace")
		line = trimmed
	}
	methodEnd := bytes.IndexAny(line, " \t\v\f\r")
	if methodEnd < 0 {
		r.Method = line
		t.Anomaly("request_line_incomplete")
	} else {
		r.Method = line[:methodEnd]
		rest := bytes.TrimLeft(line[methodEnd:], " \t\v\f\r")
		if bytes.ContainsAny(line[methodEnd:len(line)-len(rest)], "\t\v\f\r") {
			t.Anomaly("method_delim_non_compliant")
		}
		t.splitTarget(rest)
	}
	t.normaliseTarget()
	noProtocol := r.Protocol == nil
	if !noProtocol && !validProtocol(r.Protocol) {
		t.Anomaly("request_invalid_protocol")
	}
	t.advance(flow.ToServer, InHeaders)
	// A GET without a protocol may be HTTP/0.9, which has no headers. In the stage afterBareRequestLine, the next bytes
	// decide whether headers follow.
	if noProtocol && bytes.Equal(r.Method, []byte("GET")) {
		side.stage = afterBareRequestLine
		return proto.Continue
	}
	if noProtocol {
		t.Anomaly("request_line_missing_protocol")
	}
	side.stage = atHeaders
	return proto.Continue
}

// splitTarget parses "target protocol". The target normally ends at the first space. If more words follow and the last
// one begins with "HTTP/", the target extends up to that last word instead.
func (t *Transaction) splitTarget(rest []byte) {
	r := &t.Request
	targetEnd := bytes.IndexByte(rest, ' ')
	if targetEnd < 0 {
		targetEnd = bytes.IndexAny(rest, "\t\v\f\r")
		if targetEnd >= 0 {
			t.Anomaly("uri_delim_non_compliant")
		}
	}
	if targetEnd < 0 {
		r.RawURI = rest
		return
	}
	r.RawURI = rest[:targetEnd]
	if afterTarget := bytes.TrimSpace(rest[targetEnd:]); len(afterTarget) > 0 {
		r.Protocol = afterTarget
		// "GET /a b HTTP/1.1": the last word is the protocol, the spaces belong to the target.
		lastSpace := bytes.LastIndexByte(afterTarget, ' ')
		if lastSpace >= 0 && hasPrefix(afterTarget[lastSpace+1:], "HTTP/") {
			r.Protocol = afterTarget[lastSpace+1:]
			// lastSpace counts from the second word of rest, so find where that word begins.
			secondWordAt := len(rest) - len(bytes.TrimLeft(rest[targetEnd:], " \t"))
			r.RawURI = bytes.TrimRight(rest[:secondWordAt+lastSpace], " ")
		}
	}
}

// validProtocol reports whether b has the form "HTTP/1.1", with any two digits.
func validProtocol(b []byte) bool {
	if len(b) != len("HTTP/1.1") || !hasPrefix(b, "HTTP/") {
		return false
	}
	major, dot, minor := b[5], b[6], b[7]
	return major >= '0' && major <= '9' && dot == '.' && minor >= '0' && minor <= '9'
}

// normaliseTarget sets the normalised URI, and the host if the target names one.
func (t *Transaction) normaliseTarget() {
	r := &t.Request
	connect := bytes.Equal(r.Method, []byte("CONNECT"))
	authority, path, query, fragment := splitURI(r.RawURI, connect)
	if connect {
		r.URI = r.RawURI
	} else {
		r.URI = normalURI(make([]byte, 0, len(r.RawURI)+1), path, query, fragment, t.Anomaly)
	}
	if len(authority) > 0 {
		host, port, valid := hostName(authority)
		if !valid {
			t.Anomaly("request_uri_host_invalid")
		}
		if hasInvalidPort(authority, port) {
			t.Anomaly("invalid_authority_port")
		}
		r.HostRaw = authority
		r.Host = host
	}
}

// resolveHost takes the host from the Host header unless the target named one.
func (t *Transaction) resolveHost(dir flow.Direction, serverPort uint16) {
	if dir == flow.ToClient {
		return
	}
	r := &t.Request
	v := r.Get("host")
	if v == nil {
		if hasPrefix(r.Protocol, "HTTP/1.1") && r.Host == nil {
			t.deferHostAnomaly("missing_host_header")
		}
		return
	}
	host, port, valid := hostName(v)
	if !valid {
		t.deferHostAnomaly("request_header_host_invalid")
	}
	if port >= 0 && serverPort != 0 && port != int(serverPort) {
		t.deferHostAnomaly("request_server_port_tcp_port_mismatch")
	}
	if r.Host == nil {
		r.Host = host
		r.HostRaw = v
	} else if !bytes.Equal(r.Host, host) {
		t.deferHostAnomaly("host_header_ambiguous")
	}
}

// deferHostAnomaly holds a host anomaly until the request is complete. As in Suricata, it is not raised for a truncated
// request.
func (t *Transaction) deferHostAnomaly(name string) { t.hostAnomalies = append(t.hostAnomalies, name) }

// checkAuthScheme records an anomaly for an unknown authorization scheme.
func (t *Transaction) checkAuthScheme(v []byte) {
	scheme, _, _ := bytes.Cut(v, []byte{' '})
	switch {
	case v == nil, strutil.EqualFold(scheme, "basic"), strutil.EqualFold(scheme, "digest"), strutil.EqualFold(scheme, "bearer"),
		strutil.EqualFold(scheme, "negotiate"), strutil.EqualFold(scheme, "ntlm"):
		return // the header is absent, or the scheme is known
	default:
		t.Anomaly("request_auth_unrecognized")
	}
}

// finishRequestHeaders processes a request's complete header block, and chooses the next parsing stage according to how
// the body is delimited.
func (p *Parser) finishRequestHeaders(c *proto.Context) proto.Verdict {
	side := &p.sides[flow.ToServer]
	t := side.tx
	r := &t.Request
	t.resolveHost(flow.ToServer, c.Flow.Server.Port())
	t.parseFraming(flow.ToServer, &r.Message)
	t.checkAuthScheme(r.Get("authorization"))
	t.advance(flow.ToServer, InBody)
	switch {
	case r.Chunked:
		side.stage = atChunk
	case r.ContentLength > 0:
		side.stage = inSizedBody
		side.left = r.ContentLength
	case bytes.Equal(r.Method, []byte("PUT")) && r.ContentLength < 0 && !hasPrefix(r.Protocol, "HTTP/1"):
		// The body of a PUT without a length, in a protocol other than HTTP/1.x, lasts until the connection closes.
		side.stage = inBodyUntilClose
	default:
		// The request has no body. If the client may switch to another protocol after it, it is complete now.
		// Otherwise, the stage afterMessage checks whether the next bytes are a new message or an undeclared body.
		if t.requestsSwitch() {
			return p.complete(c, flow.ToServer)
		}
		side.stage = afterMessage
		return proto.Continue
	}
	p.startBody(t, side, flow.ToServer)
	return proto.Continue
}

func (p *Parser) startBody(t *Transaction, side *directionState, dir flow.Direction) {
	side.body.start(t, dir, p.shared)
}
