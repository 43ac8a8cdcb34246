package intel

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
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
// searches In, and calls Found for each hit. It is not safe for concurrent use. A port of 0 means unknown.
type Seeker struct {
	In    Finder
	Found func(indicator *Indicator, seen string)

	key []byte
}

// tryValue looks up one value and passes a hit to Found, with the concatenation of seen as the observed text. It
// reports whether the search is over, which is the case after a hit. The exception is an indicator marked Weak: the
// search then continues with wider indicators, such as the domain of a URL.
func (s *Seeker) tryValue(k Kind, value []byte, seen ...[]byte) bool {
	x := s.In.Find(k, value)
	if x != nil {
		s.Found(x, string(bytes.Join(seen, nil)))
	}
	return x != nil && !x.Weak
}

// Addr looks up an address, first with its port and then without.
func (s *Seeker) Addr(a netip.Addr, port uint16) {
	if port != 0 && s.In.Count(IPPort) > 0 {
		s.key = netip.AddrPortFrom(a.Unmap(), port).AppendTo(s.key[:0])
		if s.tryValue(IPPort, s.key, s.key) {
			return
		}
	}
	if x := s.In.FindAddr(a); x != nil {
		s.Found(x, a.String())
	}
}

// Name looks up a name and its parent domains, with the port and without.
func (s *Seeker) Name(name []byte, port uint16) {
	if len(name) > nameBytesMax {
		return
	}
	s.key = appendName(s.key[:0], name)
	lenWithoutPort := len(s.key)
	if port != 0 && s.In.Count(DomainPort) > 0 {
		s.key = appendPort(s.key, port)
		if s.tryDomains(DomainPort, s.key, name) {
			return
		}
	}
	if s.In.Count(Domain) > 0 {
		s.tryDomains(Domain, s.key[:lenWithoutPort], name)
	}
}

// tryDomains looks up name and each of its parent domains except the top-level one. It reports whether the search is
// over.
func (s *Seeker) tryDomains(k Kind, name, seen []byte) bool {
	for {
		dot := bytes.IndexByte(name, '.')
		if dot < 0 {
			return false
		}
		if s.tryValue(k, name, seen) {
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

// tryURL looks up a URL with its query and then without. It reports whether the search is over.
func (s *Seeker) tryURL(host []byte, port uint16, uri []byte) bool {
	s.key = appendName(s.key[:0], host)
	// An IPv6 address needs brackets in a URL.
	if host[0] != '[' && bytes.IndexByte(host, ':') >= 0 {
		s.key = append(slices.Insert(s.key, 0, '['), ']')
	}
	if port != 0 {
		s.key = appendPort(s.key, port)
	}
	path := uri
	if len(path) == 0 || path[0] != '/' {
		path = pathOf(uri)
	}
	if len(path) == 0 {
		s.key = append(s.key, '/')
	}
	s.key = append(s.key, path...)
	if s.tryValue(URL, s.key, host, path) {
		return true
	}
	// An indicator without a query matches its path with any query.
	query := bytes.IndexByte(s.key, '?')
	return query >= 0 && s.tryValue(URL, s.key[:query], host, path)
}

// Text looks for a fingerprint, a digest in hexadecimal digits or a mail address.
func (s *Seeker) Text(k Kind, value []byte) {
	if len(value) > 0 && s.In.Count(k) > 0 {
		s.key = appendName(s.key[:0], value)
		s.tryValue(k, s.key, s.key)
	}
}

// File looks up a file by its digests. sum returns the file's digest for the named hash algorithm, or nil if that
// digest is not known.
func (s *Seeker) File(sum func(name string) []byte) {
	for _, k := range digests {
		if s.In.Count(k) == 0 {
			continue
		}
		s.key = hex.AppendEncode(s.key[:0], sum(k.String()))
		if s.tryValue(k, s.key, s.key) {
			return
		}
	}
}

// appendName appends name in lower case, without a trailing dot.
func appendName(to, name []byte) []byte {
	for _, c := range bytes.TrimSuffix(name, []byte(".")) {
		if c >= 'A' && c <= 'Z' {
			c |= 0x20
		}
		to = append(to, c)
	}
	return to
}

func appendPort(to []byte, port uint16) []byte {
	return strconv.AppendUint(append(to, ':'), uint64(port), 10)
}

// pathOf strips the scheme and host from an absolute URI, as sent to proxies.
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
