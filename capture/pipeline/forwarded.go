package pipeline

import (
	"net/netip"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proxyproto"
)

// consumeProxyHeader removes a PROXY protocol header from the client's first bytes b, so that the protocol after it is
// recognised and parsed. It reports whether there was one.
func (pi *Pipeline) consumeProxyHeader(f *flow.Flow, b []byte) bool {
	client, size := proxyproto.ParseHeader(b)
	if size == 0 {
		return false
	}
	f.ForwardedFor = client
	pi.streams.Consume(f.TCP, flow.ToServer, size)
	return true
}

// AppendForwardedFor appends the addresses on whose behalf a flow's client claims to act, with the nearest hop last.
// The addresses in the headers of tx, such as X-Forwarded-For, come first, and the one in the flow's PROXY protocol
// header follows. tx may be nil.
func AppendForwardedFor(dst []netip.Addr, f *flow.Flow, tx proto.Transaction) []netip.Addr {
	if request, ok := tx.(forwardable); ok {
		dst = request.AppendForwardedFor(dst)
	}
	if f.ForwardedFor.IsValid() {
		dst = append(dst, f.ForwardedFor)
	}
	return dst
}

// forwardable is a transaction whose headers can name the client of a relay.
type forwardable interface {
	AppendForwardedFor(dst []netip.Addr) []netip.Addr
}

// addForwardedFor adds the claimed addresses to the event that is being built. tx is nil for the event of a flow.
func (pi *Pipeline) addForwardedFor(f *flow.Flow, tx proto.Transaction) {
	pi.forwardedFor = AppendForwardedFor(pi.forwardedFor[:0], f, tx)
	pi.ev.Addrs(event.NetworkForwardedIP, pi.forwardedFor)
}
