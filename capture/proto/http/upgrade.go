package http

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// Switched is the Context.NextData for the protocol that a connection switches to. It holds the transaction that caused
// the switch.
type Switched struct{ Tx *Transaction }

// GoesOn reports whether b, sent by a client after a protocol switch, begins another HTTP/1 request.
func GoesOn(b []byte) bool { return requestLike(b) == proto.Yes }

// requestsSwitch reports whether the client may send another protocol after this request.
func (t *Transaction) requestsSwitch() bool {
	r := &t.Request
	return string(r.Method) == "CONNECT" || upgradeProtocol(&r.Message) != flow.AppUnknown
}

// upgradeProtocol returns the first known protocol in the Upgrade field (RFC 9110 7.8).
func upgradeProtocol(m *Message) flow.App {
	for v := m.Get("upgrade"); len(v) > 0; {
		var word []byte
		word, v, _ = bytes.Cut(v, []byte{','})
		word = bytes.TrimSpace(word)
		switch {
		case strutil.EqualFold(word, "websocket"):
			return flow.AppWebSocket
		case strutil.EqualFold(word, "h2c"):
			return flow.AppHTTP2
		}
	}
	return flow.AppUnknown
}

// setNextProtocol tells the pipeline which protocol follows a 101 response. After CONNECT and unknown upgrades, the
// protocol is detected again.
func (t *Transaction) setNextProtocol(c *proto.Context) {
	if t.Response.Status != 101 {
		return
	}
	app := upgradeProtocol(&t.Response.Message)
	if app == flow.AppUnknown {
		app = upgradeProtocol(&t.Request.Message)
	}
	if app != flow.AppUnknown {
		c.Next = app
		c.NextData = Switched{t}
	}
}
