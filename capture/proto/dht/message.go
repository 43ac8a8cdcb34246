package dht

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"strconv"

	"fengsui/capture/proto/wire"
)

const (
	depthMax      = 8
	listMax       = 64
	textMax       = 256
	idBytes       = 20
	nodeBytesIPv4 = idBytes + 6
	nodeBytesIPv6 = idBytes + 18
)

// Message is the decoded content of one datagram.
type Message struct {
	Transaction []byte
	Type        byte // q (query), r (response) or e (error)
	Request     []byte
	NodeID      []byte // ID of the sending node
	Target      []byte
	InfoHash    []byte
	Port        int64
	HasPort     bool
	Peers       []netip.AddrPort
	Nodes       []netip.AddrPort
	Client      []byte
	ErrorCode   int64
	Error       []byte
}

// cutValue splits the first bencoded value from b. ok is false if b does not start with one.
func cutValue(b []byte, depth int) (value, rest []byte, ok bool) {
	if len(b) == 0 || depth > depthMax {
		return nil, b, false
	}
	switch c := b[0]; {
	// Bencoding has integers (i…e), strings (length:…), lists (l…e) and dictionaries (d…e).
	case c == 'i':
		const integerBytesMax = 24 // enough for any int64 with its delimiters
		end := bytes.IndexByte(b[:min(len(b), integerBytesMax)], 'e')
		if end < 2 {
			return nil, b, false
		}
		return b[:end+1], b[end+1:], true
	case c >= '0' && c <= '9':
		_, rest, ok := cutString(b)
		return b[:len(b)-len(rest)], rest, ok
	case c == 'l' || c == 'd':
		rest := b[1:]
		for len(rest) > 0 && rest[0] != 'e' {
			if c == 'd' {
				_, rest, ok = cutString(rest)
				if !ok {
					return nil, b, false
				}
			}
			_, rest, ok = cutValue(rest, depth+1)
			if !ok {
				return nil, b, false
			}
		}
		if len(rest) == 0 {
			return nil, b, false
		}
		return b[:len(b)-len(rest)+1], rest[1:], true
	}
	return nil, b, false
}

// cutString splits the first bencoded byte string from b.
func cutString(b []byte) (s, rest []byte, ok bool) {
	const lengthPrefixBytesMax = 8
	colon := bytes.IndexByte(b[:min(len(b), lengthPrefixBytesMax)], ':')
	if colon < 1 {
		return nil, b, false
	}
	n, err := strconv.ParseUint(string(b[:colon]), 10, 16)
	if err != nil || int(n) > len(b)-colon-1 {
		return nil, b, false
	}
	return b[colon+1 : colon+1+int(n)], b[colon+1+int(n):], true
}

func integer(b []byte) (int64, bool) {
	if len(b) < 3 || b[0] != 'i' {
		return 0, false
	}
	n, err := strconv.ParseInt(string(b[1:len(b)-1]), 10, 64)
	return n, err == nil
}

// forEachEntry calls f for every entry of the dictionary in b. It returns false unless b is exactly one dictionary.
func forEachEntry(b []byte, depth int, f func(key, value []byte)) bool {
	dict, rest, ok := cutValue(b, depth)
	if !ok || len(rest) != 0 || dict[0] != 'd' {
		return false
	}
	b = dict[1 : len(dict)-1]
	for len(b) > 0 {
		key, after, ok := cutString(b)
		if !ok {
			return false
		}
		value, after, ok := cutValue(after, depth+1)
		if !ok {
			return false
		}
		f(key, value)
		b = after
	}
	return true
}

// boundedString returns up to textMax bytes of a bencoded string, or nil if value is not a string.
func boundedString(value []byte) []byte {
	s, _, ok := cutString(value)
	if !ok {
		return nil
	}
	s, _ = wire.Keep(s, textMax)
	return s
}

// parse parses a datagram. It returns false if the datagram is malformed.
func (m *Message) parse(b []byte) bool {
	var arguments, answers, failure []byte
	ok := forEachEntry(b, 0, func(key, value []byte) {
		switch string(key) {
		case "t":
			m.Transaction = boundedString(value)
		case "y":
			if s := boundedString(value); len(s) == 1 {
				m.Type = s[0]
			}
		case "q":
			m.Request = boundedString(value)
		case "v":
			m.Client = boundedString(value)
		case "a":
			arguments = value
		case "r":
			answers = value
		case "e":
			failure = value
		}
	})
	if !ok || m.Transaction == nil {
		return false
	}
	switch m.Type {
	case 'q':
		return m.Request != nil && arguments != nil && forEachEntry(arguments, 1, m.parseField) &&
			len(m.NodeID) == idBytes
	case 'r':
		return answers != nil && forEachEntry(answers, 1, m.parseField) && len(m.NodeID) == idBytes
	case 'e':
		return m.parseError(failure)
	}
	return false
}

// parseField parses one entry of a query's arguments or of a response.
func (m *Message) parseField(key, value []byte) {
	switch string(key) {
	case "id":
		m.NodeID = boundedString(value)
	case "target":
		m.Target = boundedString(value)
	case "info_hash":
		m.InfoHash = boundedString(value)
	case "port":
		m.Port, m.HasPort = integer(value)
	case "nodes":
		m.parseNodes(value, nodeBytesIPv4)
	case "nodes6":
		m.parseNodes(value, nodeBytesIPv6)
	case "values":
		if len(value) < 2 || value[0] != 'l' {
			return
		}
		for rest := value[1 : len(value)-1]; len(rest) > 0 && len(m.Peers) < listMax; {
			item, after, ok := cutValue(rest, 2 /* depth */)
			if !ok {
				return
			}
			if s, _, ok := cutString(item); ok {
				if a, ok := endpoint(s); ok {
					m.Peers = append(m.Peers, a)
				}
			}
			rest = after
		}
	}
}

// parseNodes parses compact node information: identifier, address, port.
func (m *Message) parseNodes(value []byte, size int) {
	s, _, ok := cutString(value)
	for ok && len(s) >= size && len(m.Nodes) < listMax {
		if a, ok := endpoint(s[idBytes:size]); ok {
			m.Nodes = append(m.Nodes, a)
		}
		s = s[size:]
	}
}

// endpoint reads a compact address: 4 or 16 bytes and a port.
func endpoint(b []byte) (netip.AddrPort, bool) {
	if len(b) != 6 && len(b) != 18 {
		return netip.AddrPort{}, false
	}
	a, ok := netip.AddrFromSlice(b[:len(b)-2])
	return netip.AddrPortFrom(a, binary.BigEndian.Uint16(b[len(b)-2:])), ok
}

// parseError parses an error: a list of code and message.
func (m *Message) parseError(b []byte) bool {
	if len(b) < 2 || b[0] != 'l' {
		return false
	}
	code, rest, ok := cutValue(b[1:len(b)-1], 2 /* depth */)
	if !ok {
		return false
	}
	m.ErrorCode, ok = integer(code)
	if !ok {
		return false
	}
	m.Error = boundedString(rest)
	return m.Error != nil
}
