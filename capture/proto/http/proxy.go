package http

import (
	"bytes"
	"net/netip"
	"slices"

	"fengsui/internal/strutil"
)

// maxForwardedHops limits the addresses that are read from a forwarding header.
const maxForwardedHops = 8

// AppendForwardedFor appends the addresses for which the request claims to be forwarded, the nearest hop last. They
// come from X-Forwarded-For, or else from Forwarded, or else from X-Real-IP. Any client can send these headers.
func (t *Transaction) AppendForwardedFor(dst []netip.Addr) []netip.Addr {
	if list := t.Request.Get("x-forwarded-for"); list != nil {
		return appendHops(dst, list, parseHop)
	}
	if list := t.Request.Get("forwarded"); list != nil {
		return appendHops(dst, list, parseForwardedElement)
	}
	return appendHops(dst, t.Request.Get("x-real-ip"), parseHop)
}

// appendHops appends the last addresses of a comma-separated list. It reads from the right, where relays write, and
// stops at an item that is no address, because the items before that one cannot be trusted.
func appendHops(dst []netip.Addr, list []byte, parse func([]byte) netip.Addr) []netip.Addr {
	start := len(dst)
	for len(list) > 0 && len(dst)-start < maxForwardedHops {
		comma := bytes.LastIndexByte(list, ',')
		hop := parse(list[comma+1:])
		if !hop.IsValid() {
			break
		}
		dst = append(dst, hop)
		list = list[:max(comma, 0)]
	}
	slices.Reverse(dst[start:])
	return dst
}

// parseForwardedElement returns the address in an element such as `for="[2001:db8::7]:4711";proto=https` (RFC 7239).
func parseForwardedElement(element []byte) netip.Addr {
	for pair := range bytes.SplitSeq(element, []byte{';'}) {
		name, value, _ := bytes.Cut(bytes.TrimSpace(pair), []byte{'='})
		if strutil.EqualFold(name, "for") {
			return parseHop(value)
		}
	}
	return netip.Addr{}
}

// parseHop parses an address that may have quotes, brackets and a port.
func parseHop(b []byte) netip.Addr {
	b = bytes.Trim(b, " \t\"")
	switch {
	case bytes.HasPrefix(b, []byte{'['}):
		b, _, _ = bytes.Cut(b[1:], []byte{']'})
	case bytes.Count(b, []byte{':'}) == 1:
		b, _, _ = bytes.Cut(b, []byte{':'})
	}
	addr, _ := netip.ParseAddr(string(b)) // the caller checks IsValid
	return addr.WithZone("").Unmap()
}

// ProxyTarget is the server that a client asks a forward proxy to reach.
type ProxyTarget struct {
	Host []byte     // in lower case
	Addr netip.Addr // valid if Host is an address
	Port uint16
}

// ParseProxyTarget returns the target of CONNECT, or of a request with an absolute URI. It returns false for any other
// request.
func ParseProxyTarget(method, uri []byte) (ProxyTarget, bool) {
	isConnect := string(method) == "CONNECT"
	if len(uri) == 0 || uri[0] == '/' {
		return ProxyTarget{}, false
	}
	authority, _, _, _ := splitURI(uri, isConnect)
	host, port, _ := hostName(authority)
	if len(host) == 0 {
		return ProxyTarget{}, false
	}
	scheme, _, _ := bytes.Cut(uri, []byte{':'})
	switch {
	case port > 0: // an explicit port takes precedence over the defaults
	case isConnect || strutil.EqualFold(scheme, "https"):
		port = 443
	case strutil.EqualFold(scheme, "ftp"):
		port = 21
	default:
		port = 80
	}
	return ProxyTarget{Host: host, Addr: parseHop(host), Port: uint16(port)}, true
}

// IsBeyond reports whether the target is evidently not the server that received the request. Some trojans send absolute
// URIs straight to their controller, so such a URI alone does not prove that the server is a proxy. A host name
// cannot be compared with the server's address, so only the ports are compared then.
func (t ProxyTarget) IsBeyond(server netip.AddrPort) bool {
	if t.Addr.IsValid() {
		return t.Addr != server.Addr().Unmap()
	}
	return server.Port() != 0 && t.Port != server.Port()
}
