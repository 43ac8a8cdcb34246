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
		return line.MatchPrefix(b, "EHLO ", "HELO ", "LHLO ", "MAIL FROM:")
	}
	onSMTPPort := p.Port(25) || p.Port(587)
	m := line.MatchPrefix(b, "220 ", "220-")
	// A server may also begin by refusing the connection.
	if m == proto.No && onSMTPPort {
		m = line.MatchPrefix(b, "554 ", "554-", "421 ", "421-")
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
