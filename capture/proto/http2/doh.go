package http2

import (
	"bytes"
	"encoding/base64"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dns"
)

// dohMessage is a DNS message carried by one side of a stream (RFC 8484).
type dohMessage struct {
	b         []byte
	discarded bool // too long for a DNS message, or already finished
}

const dnsBytesMax = 65535

// newDoHMessage returns a dohMessage if a side carries DNS, according to its content type or the query of its target.
// Otherwise it returns nil.
func newDoHMessage(t *Transaction, dir flow.Direction) *dohMessage {
	if dir == flow.ToServer && string(t.Request.Method) == "GET" {
		_, query, _ := bytes.Cut(t.Request.RawURI, []byte{'?'})
		for len(query) > 0 {
			var item []byte
			item, query, _ = bytes.Cut(query, []byte{'&'})
			value, ok := bytes.CutPrefix(item, []byte("dns="))
			if !ok || len(value) > dnsBytesMax {
				continue
			}
			value = bytes.TrimRight(value, "=")
			b := make([]byte, base64.RawURLEncoding.DecodedLen(len(value)))
			// A DNS message is longer than its 12-byte header.
			if n, err := base64.RawURLEncoding.Decode(b, value); err == nil && n > 12 {
				return &dohMessage{b: b[:n]}
			}
		}
	}
	kind, _, _ := bytes.Cut(t.Side(dir).Get("content-type"), []byte{';'})
	if string(bytes.ToLower(bytes.TrimSpace(kind))) == "application/dns-message" {
		return &dohMessage{}
	}
	return nil
}

// write adds to the message; false means that it has become too long.
func (m *dohMessage) write(b []byte) bool {
	if len(m.b)+len(b) > dnsBytesMax {
		m.discarded = true
		return false
	}
	m.b = append(m.b, b...)
	return true
}

// finish parses the collected bytes and returns a new DNS transaction for them, or nil if they are no valid message.
func (m *dohMessage) finish(c *proto.Context, dir flow.Direction) *dns.Transaction {
	if m.discarded || len(m.b) == 0 {
		return nil
	}
	c.Flow.App = flow.AppDoH2 // lets rules distinguish DoH connections
	t := dns.Carried(c, dir, m.b)
	m.b = nil
	m.discarded = true
	return t
}

var _ proto.FileCarrier = (*Transaction)(nil)
