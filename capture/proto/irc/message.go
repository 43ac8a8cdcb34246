package irc

import (
	"bytes"
	"net/netip"
	"slices"
	"strconv"

	"fengsui/capture/proto/line"
)

const (
	lineBytesMax = 8 << 10
	paramsMax    = 15
	nameBytesMax = 256
	commandMax   = 32
)

// DCC is an offer of a direct connection.
type DCC struct {
	Kind string // SEND, CHAT, …
	File []byte
	Addr netip.AddrPort
	Size uint64
}

// Message is one parsed IRC line.
type Message struct {
	Line    []byte // as sent, without line end
	Prefix  []byte // the sender, without the colon
	Command string // in upper case, or three digits
	Params  [][]byte
}

// parse parses a line and reports whether it is a valid message.
func (m *Message) parse(b []byte) bool {
	m.Line, _ = line.Clip(b, lineBytesMax)
	b = bytes.TrimLeft(m.Line, " ")
	if len(b) > 0 && b[0] == '@' { // skip the IRCv3 message tags
		_, b = line.Word(b)
	}
	if len(b) > 0 && b[0] == ':' {
		m.Prefix, b = line.Word(b[1:])
	}
	word, b := line.Word(b)
	// Fold converts to upper case. It returns nil for a word that is longer than its second argument.
	m.Command = string(line.Fold(word, commandMax))
	for _, c := range []byte(m.Command) {
		if (c < 'A' || c > 'Z') && (c < '0' || c > '9') {
			return false
		}
	}
	for len(b) > 0 {
		// The last parameter takes the rest of the line, including spaces. It begins with a colon, or is the last one
		// that paramsMax allows.
		if b[0] == ':' || len(m.Params) == paramsMax-1 {
			m.Params = append(m.Params, bytes.TrimPrefix(b, []byte{':'}))
			break
		}
		var p []byte
		p, b = line.Word(b)
		m.Params = append(m.Params, p)
	}
	return m.Command != ""
}

// Param returns parameter i, nil when there is none.
func (m *Message) Param(i int) []byte {
	if i < len(m.Params) {
		return m.Params[i]
	}
	return nil
}

// Nick returns the nickname of the sender of a server's message.
func (m *Message) Nick() []byte {
	nick, _, _ := bytes.Cut(m.Prefix, []byte{'!'})
	return nick
}

// Channel returns the channel that a message refers to, or nil.
func (m *Message) Channel() []byte {
	// A channel's name begins with one of these characters. "+" counts only in JOIN.
	prefixes := []byte{'#', '&', '!', '+'}
	if m.Command != "JOIN" {
		prefixes = prefixes[:len(prefixes)-1]
	}
	for _, p := range m.Params {
		if len(p) > 1 && slices.Contains(prefixes, p[0]) {
			p, _, _ = bytes.Cut(p, []byte{','})
			return p[:min(len(p), nameBytesMax)]
		}
		if m.Command == "PRIVMSG" || m.Command == "NOTICE" {
			return nil // the second parameter is the message text, which may also begin with "#"
		}
	}
	return nil
}

// ctcp returns the CTCP request in a PRIVMSG or NOTICE, or nil. Such a request is enclosed in 0x01 bytes.
func (m *Message) ctcp() []byte {
	if m.Command != "PRIVMSG" && m.Command != "NOTICE" {
		return nil
	}
	text := m.Param(1)
	if len(text) < 2 || text[0] != 1 {
		return nil
	}
	return bytes.TrimSuffix(text[1:], []byte{1})
}

// parseDCC parses "DCC SEND name address port size". It returns nil if the message is not a DCC offer.
func (m *Message) parseDCC() *DCC {
	word, rest := line.Word(m.ctcp())
	// The numbers 8 and 16 are the maximum lengths of the two words.
	if string(line.Fold(word, 8)) != "DCC" {
		return nil
	}
	kind, rest := line.Word(rest)
	d := &DCC{Kind: string(line.Fold(kind, 16))}
	if len(rest) > 0 && rest[0] == '"' {
		if name, after, ok := bytes.Cut(rest[1:], []byte{'"'}); ok {
			d.File = name
			rest = bytes.TrimLeft(after, " ")
		}
	}
	if d.File == nil {
		d.File, rest = line.Word(rest)
	}
	addr, rest := line.Word(rest)
	port, rest := line.Word(rest)
	size, _ := line.Word(rest)
	d.Size, _ = strconv.ParseUint(string(size), 10, 64)
	n, err := strconv.ParseUint(string(port), 10, 16)
	if err != nil {
		return d
	}
	// An IPv4 address is normally written as one decimal number. Otherwise the address is parsed as text of up to 64
	// bytes.
	if v, err := strconv.ParseUint(string(addr), 10, 32); err == nil {
		d.Addr = netip.AddrPortFrom(netip.AddrFrom4([4]byte{byte(v >> 24), byte(v >> 16), byte(v >> 8), byte(v)}),
			uint16(n))
	} else if a, err := netip.ParseAddr(string(addr[:min(len(addr), 64)])); err == nil {
		d.Addr = netip.AddrPortFrom(a, uint16(n))
	}
	return d
}

// secretParams reports whether the message has parameters that may hold a password, and returns the index at which they
// start.
func (m *Message) secretParams() (from int, ok bool) {
	switch m.Command {
	case "PASS", "AUTHENTICATE":
		return 0, true
	case "OPER":
		return 1, true
	case "NICKSERV", "NS", "IDENTIFY":
		return 0, true
	case "PRIVMSG":
		target, _, _ := bytes.Cut(m.Param(0), []byte{'@'})
		switch string(line.Fold(target, commandMax)) {
		// These are the authentication services of IRC networks, so the message text may hold a password.
		case "NICKSERV", "CHANSERV", "AUTHSERV", "Q", "X":
			return 1, true
		}
	}
	return 0, false
}
