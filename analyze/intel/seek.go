package intel

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
)

// Finder holds indicators: a Set, or a library. It is asked by many goroutines.
type Finder interface {
	// Count is 0 for a kind that need not be asked for.
	Count(Kind) int
	// Find finds an indicator by its whole value in normal form. That of a URL has no scheme.
	Find(k Kind, value []byte) *Indicator
	// FindAddr finds that of an address, or of a network around it.
	FindAddr(netip.Addr) *Indicator
}

// Seeker knows under which values a thing that was seen may be listed, and tries them from the narrowest to the widest. It belongs to one goroutine.
// A port of 0 is one that is not known.
type Seeker struct {
	In    Finder
	Found func(x *Indicator, seen string)

	key []byte
}

// try tells whether the search is over.
func (s *Seeker) try(k Kind, value []byte, seen ...[]byte) bool {
	x := s.In.Find(k, value)
	if x != nil {
		s.Found(x, string(bytes.Join(seen, nil)))
	}
	return x != nil && !x.Weak
}

// Addr looks for an address with its port, and alone.
func (s *Seeker) Addr(a netip.Addr, port uint16) {
	if port != 0 && s.In.Count(IPPort) > 0 {
		if s.key = netip.AddrPortFrom(a.Unmap(), port).AppendTo(s.key[:0]); s.try(IPPort, s.key, s.key) {
			return
		}
	}
	if x := s.In.FindAddr(a); x != nil {
		s.Found(x, a.String())
	}
}

// Name looks for a name and the domains above it, with the port and without.
func (s *Seeker) Name(name []byte, port uint16) {
	if len(name) > nameBytesMax {
		return
	}
	s.key = appendName(s.key[:0], name)
	bare := len(s.key)
	if port != 0 && s.In.Count(DomainPort) > 0 {
		if s.key = appendPort(s.key, port); s.tryDomains(DomainPort, s.key, name) {
			return
		}
	}
	if s.In.Count(Domain) > 0 {
		s.tryDomains(Domain, s.key[:bare], name)
	}
}

func (s *Seeker) tryDomains(k Kind, name, seen []byte) bool {
	for {
		dot := bytes.IndexByte(name, '.')
		if dot < 0 || s.try(k, name, seen) {
			return dot >= 0
		}
		name = name[dot+1:]
	}
}

// Request looks for a URL, then for its host. host comes without port, uri as it was sent.
func (s *Seeker) Request(host []byte, port uint16, uri []byte) {
	if s.In.Count(URL) == 0 || len(host) == 0 || (port == 0 || !s.tryURL(host, port, uri)) && !s.tryURL(host, 0, uri) {
		s.Name(host, port)
	}
}

func (s *Seeker) tryURL(host []byte, port uint16, uri []byte) bool {
	if s.key = appendName(s.key[:0], host); host[0] != '[' && bytes.IndexByte(host, ':') >= 0 {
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
	query := bytes.IndexByte(s.key, '?') // an indicator without one matches whatever query follows its path
	return s.try(URL, s.key, host, path) || query >= 0 && s.try(URL, s.key[:query], host, path)
}

// Text looks for a fingerprint, a digest in hexadecimal digits or a mail address.
func (s *Seeker) Text(k Kind, value []byte) {
	if len(value) > 0 && s.In.Count(k) > 0 {
		s.key = appendName(s.key[:0], value)
		s.try(k, s.key, s.key)
	}
}

// File looks for a file. sum gives a digest by name, nil when it is not known.
func (s *Seeker) File(sum func(name string) []byte) {
	for _, k := range digests {
		if s.In.Count(k) == 0 {
			continue
		}
		if s.key = hex.AppendEncode(s.key[:0], sum(k.String())); s.try(k, s.key, s.key) {
			return
		}
	}
}

// appendName appends in lower case, and without a dot at the end.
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

// pathOf cuts scheme and host off an absolute URI, as proxies are asked.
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
