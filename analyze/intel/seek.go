package intel

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"

	"fengsui/capture/proto/http"
	"fengsui/internal/strutil"
)

// Finder looks up indicators, in a Set or in the intelligence store. It must be safe for concurrent use.
type Finder interface {
	// Count returns the number of indicators of a kind. If it is 0, lookups of that kind can be skipped.
	Count(Kind) int
	// Find looks up an indicator by its complete, normalized value. The value of a URL has no scheme.
	Find(k Kind, value []byte) *Indicator
	// FindAddr looks up the indicator for an address, or for a network that contains it.
	FindAddr(netip.Addr) *Indicator
}

// Seeker looks up an observed value under each form in which it may be listed, from the most specific to the least. It
// searches In, and calls Found for each hit, with the indicator and the text that was observed. A port of 0 means
// unknown.
//
// A Seeker is not safe for concurrent use, because it builds each form in the reused buffer scratch.
type Seeker struct {
	In    Finder
	Found func(indicator *Indicator, seen string)

	scratch []byte
}

// tryValue looks up value, and passes a hit to Found. The concatenation of observedParts is reported as the observed
// text; it is often the value itself.
//
// tryValue reports whether the search is over, which is the case after a hit. The exception is an indicator marked
// Weak, which is listed in the intelligence store but is not active. The search then continues with wider indicators,
// such as the domain of a URL.
func (s *Seeker) tryValue(k Kind, value []byte, observedParts ...[]byte) bool {
	indicator := s.In.Find(k, value)
	if indicator != nil {
		s.Found(indicator, string(bytes.Join(observedParts, nil)))
	}
	return indicator != nil && !indicator.Weak
}

// Addr looks up an address, first with its port and then without.
func (s *Seeker) Addr(a netip.Addr, port uint16) {
	if port != 0 && s.In.Count(IPPort) > 0 {
		s.scratch = netip.AddrPortFrom(a.Unmap(), port).AppendTo(s.scratch[:0])
		if s.tryValue(IPPort, s.scratch, s.scratch) {
			return
		}
	}
	if indicator := s.In.FindAddr(a); indicator != nil {
		s.Found(indicator, a.String())
	}
}

// Name looks up a name and its parent domains, with the port and without.
func (s *Seeker) Name(name []byte, port uint16) {
	if len(name) > nameBytesMax {
		return
	}
	s.scratch = appendNormalized(s.scratch[:0], name)
	lenWithoutPort := len(s.scratch)
	if port != 0 && s.In.Count(DomainPort) > 0 {
		s.scratch = appendPort(s.scratch, port)
		if s.tryDomains(DomainPort, s.scratch, name) {
			return
		}
	}
	if s.In.Count(Domain) > 0 {
		s.tryDomains(Domain, s.scratch[:lenWithoutPort], name)
	}
}

// tryDomains looks up name and each of its parent domains except the top-level one. It reports whether the search is
// over.
func (s *Seeker) tryDomains(k Kind, name, observed []byte) bool {
	for {
		dot := bytes.IndexByte(name, '.')
		if dot < 0 {
			return false
		}
		if s.tryValue(k, name, observed) {
			return true
		}
		name = name[dot+1:]
	}
}

// Request looks up a URL with its port, then without it, and then the host alone. It stops at the first hit that is not
// Weak. host has no port, and uri is as it was sent.
func (s *Seeker) Request(host []byte, port uint16, uri []byte) {
	if s.In.Count(URL) != 0 && len(host) > 0 {
		if port != 0 && s.tryURL(host, port, uri) {
			return
		}
		if s.tryURL(host, 0, uri) {
			return
		}
	}
	s.Name(host, port)
}

// seekHTTP looks up an HTTP request that was sent to server. A request to a forward proxy is looked up by the host and
// port of its target, because the client's packets go only to the proxy.
func (s *Seeker) seekHTTP(method, host, uri []byte, server netip.AddrPort) {
	target, ok := http.ParseProxyTarget(method, uri)
	if !ok {
		s.Request(host, server.Port(), uri)
		return
	}
	// IsBeyond reports whether the target differs from the server that received the request.
	if target.Addr.IsValid() && target.IsBeyond(server) {
		s.Addr(target.Addr, target.Port)
	}
	if string(method) == "CONNECT" {
		s.Name(target.Host, target.Port)
		return
	}
	s.Request(target.Host, target.Port, uri)
	// The server may be the target itself, on a port that the URI leaves out.
	if server.Port() != 0 && server.Port() != target.Port {
		s.Request(target.Host, server.Port(), uri)
	}
}

// tryURL looks up a URL with its query and then without. It reports whether the search is over.
func (s *Seeker) tryURL(host []byte, port uint16, uri []byte) bool {
	s.scratch = appendNormalized(s.scratch[:0], host)
	// An IPv6 address needs brackets in a URL.
	if host[0] != '[' && bytes.IndexByte(host, ':') >= 0 {
		s.scratch = append(slices.Insert(s.scratch, 0, '['), ']')
	}
	if port != 0 {
		s.scratch = appendPort(s.scratch, port)
	}
	path := uri
	if len(path) == 0 || path[0] != '/' {
		path = pathOf(uri)
	}
	if len(path) == 0 {
		s.scratch = append(s.scratch, '/')
	}
	s.scratch = append(s.scratch, path...)
	if s.tryValue(URL, s.scratch, host, path) {
		return true
	}
	// An indicator without a query matches its path with any query.
	queryStart := bytes.IndexByte(s.scratch, '?')
	return queryStart >= 0 && s.tryValue(URL, s.scratch[:queryStart], host, path)
}

// Text looks up a value that has only one form: a fingerprint, a digest in hexadecimal digits or a mail address.
func (s *Seeker) Text(k Kind, value []byte) {
	if len(value) > 0 && s.In.Count(k) > 0 {
		s.scratch = appendNormalized(s.scratch[:0], value)
		s.tryValue(k, s.scratch, s.scratch)
	}
}

// File looks up a file by its digests. sum returns the file's digest for the named hash algorithm, or nil if that
// digest is not known.
func (s *Seeker) File(sum func(name string) []byte) {
	// digests lists the kinds of indicators that are file hashes. The name of each kind is that of its algorithm.
	for _, k := range digests {
		if s.In.Count(k) == 0 {
			continue
		}
		s.scratch = hex.AppendEncode(s.scratch[:0], sum(k.String()))
		if s.tryValue(k, s.scratch, s.scratch) {
			return
		}
	}
}

// appendNormalized appends a host name or other text in lower case, without a trailing dot.
func appendNormalized(to, name []byte) []byte {
	return strutil.AppendLower(to, bytes.TrimSuffix(name, []byte(".")))
}

func appendPort(to []byte, port uint16) []byte {
	return strconv.AppendUint(append(to, ':'), uint64(port), 10)
}

// pathOf strips the scheme and host from an absolute URI, as sent to proxies. It returns a URI without "://" unchanged.
func pathOf(uri []byte) []byte {
	i := 0
	for ; i+2 < len(uri); i++ {
		if uri[i] == ':' && uri[i+1] == '/' && uri[i+2] == '/' {
			i += 3
			for i < len(uri) && uri[i] != '/' {
				i++
			}
			return uri[i:]
		}
	}
	return uri
}
