package http

import (
	"bytes"
	"slices"
	"unicode"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// methods lists the methods that a stream may begin with: HTTP, WebDAV and its versioning (RFC 9110, 4918, 3253, 5789).
// It is read-only.
var methods = []string{
	"GET", "POST", "HEAD", "PUT", "OPTIONS", "CONNECT",
	"DELETE", "TRACE", "PATCH", "PROPFIND", "PROPPATCH", "MKCOL", "COPY",
	"MOVE", "LOCK", "UNLOCK", "REPORT", "SEARCH", "CHECKOUT", "CHECKIN", "UNCHECKOUT", "UPDATE", "LABEL", "MKWORKSPACE",
	"MKACTIVITY", "MERGE", "INVALID", "VERSION-CONTROL",
	"BASELINE-CONTROL", "BIND", "SUBSCRIBE", "UNSUBSCRIBE", "NOTIFY",
	"M-SEARCH", "BDELETE", "BPROPPATCH", "BCOPY", "BMOVE",
	"BPROPFIND", "POLL", "RPC_CONNECT", "RPC_IN_DATA", "RPC_OUT_DATA",
	"BITS_POST", "CCM_POST", "SMS_POST",
}

// sharedMethods lists the methods that SIP or RTSP have as well. It is read-only.
var sharedMethods = []string{"OPTIONS", "SUBSCRIBE", "NOTIFY", "UPDATE", "INVALID"}

// versions lists those that may end a request line. It is read-only.
var versions = []string{"HTTP/1.1", "HTTP/1.0", "HTTP/0.9", "HTTP/2.0"}

// Recognise is the proto.Recogniser of HTTP/1. It returns Reversed for HTTP that travels in the wrong direction, which
// means that the flow was picked up midstream with client and server swapped.
func Recognise(p *proto.Probe) proto.Match {
	if p.Datagram {
		return proto.No
	}
	b := bytes.TrimLeft(p.Data, "\r\n\t ")
	if len(b) == 0 {
		return proto.Maybe
	}
	if m := responseLike(b); m != proto.No {
		if m == proto.Yes && p.Dir == flow.ToServer {
			return proto.Reversed
		}
		return m
	}
	m := requestLike(b)
	if bytes.HasPrefix(b, []byte("${")) {
		m = matchLookupAsMethod(b)
	}
	if m == proto.No && p.Dir == flow.ToServer && hasMalformedRequestLine(b) {
		return proto.Yes
	}
	if m == proto.Yes && p.Dir == flow.ToClient {
		return proto.Reversed
	}
	return m
}

// matchLookupAsMethod recognises a request that has a Log4j lookup in place of its method. Servers log such a line,
// often without answering it.
func matchLookupAsMethod(b []byte) proto.Match {
	line, _, complete := bytes.Cut(b, []byte{'\n'})
	switch {
	case bytes.Contains(line, []byte(" HTTP/1.")), bytes.Contains(line, []byte("//")) && bytes.Contains(line, []byte("}")):
		return proto.Yes
	case complete:
		return proto.No
	}
	return proto.Maybe
}

// hasMalformedRequestLine recognises a request that begins with no known method. An exploit in such a line may hang or
// crash the server, so that no response shows the protocol.
func hasMalformedRequestLine(b []byte) bool {
	line, rest, complete := bytes.Cut(b, []byte{'\n'})
	line = bytes.TrimRight(line, "\r ")
	if slices.ContainsFunc(line, func(c byte) bool { return c < ' ' && c != '\t' }) {
		return false
	}
	// RTSP and other relatives of HTTP may have a Host header too, but end the line with their own version.
	hasOnlyTarget := bytes.Count(line, []byte(" ")) <= 1 && bytes.Contains(line, []byte("/"))
	hasHost := hasOnlyTarget && hasPrefix(rest, "Host: ") && !bytes.Contains(line, []byte("/0.")) && !bytes.Contains(line, []byte("/1."))
	lacksSpace := hasPrefix(line, "GET/") || hasPrefix(line, "POST/")
	lacksMethod := hasPrefix(line, "/") && hasOnlyTarget && hasPrefix(rest, "\r\n")
	if hasHost || lacksSpace || lacksMethod || hasOddMethodAndPath(line) || complete && isBareCode(line, rest) {
		return true
	}
	hasVersion := slices.ContainsFunc(versions, func(version string) bool { return bytes.HasSuffix(line, []byte(version)) })
	if !complete || !hasVersion || hasPrefix(line, "PRI * ") {
		return false
	}
	// A log may quote a request line too, but no header follows there.
	name, _, isField := bytes.Cut(rest, []byte(": "))
	isAlone := len(rest) == 0 && !bytes.Contains(line, []byte("GET /")) && !bytes.Contains(line, []byte("POST /"))
	return isAlone || emptyLines(rest) > 0 || isField && !bytes.ContainsAny(name, " \n")
}

// isBareCode recognises a request that is only a Log4j lookup or a line of PHP, which is meant for the server's log.
func isBareCode(line, rest []byte) bool {
	if hasPrefix(line, "<?") {
		return !hasPrefix(line, "<?xml") && bytes.HasSuffix(line, []byte("?>")) && string(rest) == "\r\n"
	}
	_, lookup, _ := bytes.Cut(line, []byte("${"))
	hasAddress := bytes.Contains(lookup, []byte(":")) && bytes.Contains(lookup, []byte("/"))
	return hasAddress && bytes.HasSuffix(line, []byte("}")) && !bytes.ContainsAny(line, ` "=`)
}

// hasOddMethodAndPath recognises a line of one word and a path. Commands of FTP, Redis and shells have that form too, so
// the line must also have a version or a query, unless it gets a path through a parent folder.
func hasOddMethodAndPath(line []byte) bool {
	method, rest, _ := bytes.Cut(line, []byte(" "))
	isWord := len(method) > 0 && !bytes.ContainsFunc(method, func(r rune) bool { return !unicode.IsLetter(r) })
	if !isWord || !bytes.HasPrefix(rest, []byte("/")) {
		return false
	}
	target, version, hasVersion := bytes.Cut(rest, []byte(" "))
	if hasVersion {
		return bytes.HasPrefix(bytes.ToUpper(version), []byte("HTTP/"))
	}
	_, query, _ := bytes.Cut(target, []byte("?"))
	return bytes.Contains(query, []byte("=")) || bytes.EqualFold(method, []byte("GET")) && bytes.Contains(target, []byte("/../"))
}

// responseLike returns Yes if b begins like an HTTP/0 or HTTP/1 status line, and Maybe if it is too short to decide.
func responseLike(b []byte) proto.Match {
	const start = "HTTP/"
	if len(b) <= len(start) {
		if bytes.HasPrefix([]byte(start), b) {
			return proto.Maybe
		}
		return proto.No
	}
	if string(b[:len(start)]) != start {
		return proto.No
	}
	if major := b[len(start)]; major != '0' && major != '1' {
		return proto.No
	}
	return proto.Yes
}

// requestLike returns Yes if b begins with a known method and white space, and Maybe if it is too short to decide.
func requestLike(b []byte) proto.Match {
	if bytes.HasPrefix(b, []byte("PRI * HTTP/2")) {
		return proto.No
	}
	for _, m := range methods {
		if len(b) <= len(m) {
			if string(b) == m[:len(b)] {
				return proto.Maybe
			}
			continue
		}
		if string(b[:len(m)]) == m && (b[len(m)] == ' ' || b[len(m)] == '\t') {
			if !slices.Contains(sharedMethods, m) {
				return proto.Yes
			}
			return matchHTTPRequestLine(b[len(m):])
		}
	}
	return proto.No
}

// matchHTTPRequestLine distinguishes HTTP requests from other text protocols that share a method name, such as SIP's
// OPTIONS or RTSP. It rejects a line that ends with the name of such a protocol.
func matchHTTPRequestLine(b []byte) proto.Match {
	line, _, complete := bytes.Cut(b, []byte{'\n'})
	if !complete {
		const maxUndecidedBytes = 64 // a longer line is taken for HTTP without waiting for its end
		if len(b) > maxUndecidedBytes {
			return proto.Yes
		}
		return proto.Maybe
	}
	line = bytes.TrimRight(line, "\r ")
	for _, other := range []string{"SIP/2.0", "RTSP/1.0", "RTSP/2.0", "ICY/1.0"} {
		if bytes.HasSuffix(line, []byte(other)) {
			return proto.No
		}
	}
	return proto.Yes
}
