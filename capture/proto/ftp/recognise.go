package ftp

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

const greetingBytesMax = 512

// Recognise is the proto.Recogniser of control connections. It accepts a greeting that names the protocol or comes from
// its port, or a first command that no other protocol has. USER and PASS also begin POP3 and IRC sessions, so USER must
// have exactly one argument, and PASS counts only on the FTP port.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Dir == flow.ToClient {
		m := line.MatchPrefix(b, "220 ", "220-")
		if m != proto.Yes {
			return m
		}
		first, complete := firstLine(b)
		switch {
		case bytes.Contains(bytes.ToLower(first), []byte("ftp")), p.Port(21):
			return proto.Yes
		case !complete:
			return proto.Maybe
		}
		return proto.No
	}
	// These are the ports of POP3 and IMAP. Port 6667, below, is that of IRC.
	if p.Port(110) || p.Port(143) {
		return proto.No
	}
	if m := line.MatchPrefix(b, "AUTH TLS", "AUTH SSL", "EPSV", "EPRT |", "PASV\r\n"); m == proto.Yes {
		return m
	}
	if p.Port(21) {
		if m := line.MatchPrefix(b, "USER ", "PASS ", "PORT ", "AUTH ", "EPRT ", "EPSV", "PASV", "FEAT", "SYST", "OPTS ",
			"QUIT", "HELP", "HOST "); m != proto.No {
			return m
		}
		return proto.No
	}
	m := line.MatchPrefix(b, "USER ", "EPRT |", "AUTH TLS", "AUTH SSL", "PASV\r\n")
	if m != proto.Yes {
		return m
	}
	first, whole := firstLine(b)
	if !whole {
		return proto.Maybe
	}
	_, arg := line.Word(bytes.TrimRight(first, "\r"))
	if len(arg) == 0 || bytes.ContainsAny(arg, " \t:") || p.Port(6667) {
		return proto.No
	}
	return proto.Yes
}

// firstLine returns the first line of b. complete is true if the line has ended or has reached greetingBytesMax.
func firstLine(b []byte) (first []byte, complete bool) {
	first, _, complete = bytes.Cut(b[:min(len(b), greetingBytesMax)], []byte{'\n'})
	return first, complete || len(b) >= greetingBytesMax
}
