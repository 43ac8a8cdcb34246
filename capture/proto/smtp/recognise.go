package smtp

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

const greetingBytesMax = 512

// Recognise is the proto.Recogniser of SMTP. It matches the client's first command, or a server greeting that names the
// protocol or comes from an SMTP port.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	if p.Dir == flow.ToServer {
		return matchPrefix(b, "EHLO ", "HELO ", "LHLO ", "MAIL FROM:")
	}
	onSMTPPort := p.Port(25) || p.Port(587)
	m := matchPrefix(b, "220 ", "220-")
	// A server may also begin by refusing the connection.
	if m == proto.No && onSMTPPort {
		m = matchPrefix(b, "554 ", "554-", "421 ", "421-")
	}
	if m != proto.Yes {
		return m
	}
	first, _, complete := bytes.Cut(b[:min(len(b), greetingBytesMax)], []byte{'\n'})
	switch {
	case bytes.Contains(bytes.ToLower(first), []byte("smtp")), onSMTPPort:
		return proto.Yes
	case !complete && len(b) < greetingBytesMax:
		return proto.Maybe
	}
	return proto.No
}

// matchPrefix checks whether b begins with one of the words, ignoring case. It returns Maybe if b is too short to
// decide.
func matchPrefix(b []byte, words ...string) proto.Match {
	best := proto.No
	for _, w := range words {
		n := min(len(b), len(w))
		if !line.HasFold(b[:n], w[:n]) {
			continue
		}
		if n == len(w) {
			return proto.Yes
		}
		best = proto.Maybe
	}
	return best
}
