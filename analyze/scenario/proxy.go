package scenario

import (
	"hash/maphash"
	"net/netip"
	"sync/atomic"

	"fengsui/capture/event"
	"fengsui/capture/proto/http"
)

// maxProxyTunnels is the number of hash slots for open tunnels. On a collision, the later tunnel replaces the earlier.
const maxProxyTunnels = 1 << 14

// proxyDetails are the fields that describe the proxy instead of the server behind it. The list is read-only.
var proxyDetails = []event.Name{
	event.DestinationIP, event.DestinationPort, event.DestinationMAC, event.DestinationDomain,
	event.DestinationAsset, event.DestinationUnit, event.DestinationOwner, event.DestinationFirstSeen,
}

// proxyConnection identifies a connection from a client to a forward proxy. The flow ID tells apart connections that
// use the same port one after the other.
type proxyConnection struct {
	client, proxy netip.AddrPort
	flowID        uint64
}

// proxyTunnel is a connection on which a proxy has accepted a CONNECT request.
type proxyTunnel struct {
	proxyConnection
	target netip.AddrPort
}

// proxyTunnels lets beacon detection see the server behind a forward proxy. It covers only targets that are given by
// address, because a call to a name is recognised by that name wherever it is sent. It is safe for concurrent use.
type proxyTunnels struct {
	seed   maphash.Seed
	isUsed atomic.Bool // spares sites without a proxy the lookup for each event
	slots  [maxProxyTunnels]atomic.Pointer[proxyTunnel]
}

func newProxyTunnels() *proxyTunnels { return &proxyTunnels{seed: maphash.MakeSeed()} }

func (p *proxyTunnels) slot(connection proxyConnection) *atomic.Pointer[proxyTunnel] {
	return &p.slots[maphash.Comparable(p.seed, connection)%maxProxyTunnels]
}

// resolve reports whether an event describes traffic through a proxy. If so, direct is a copy of the event as it would
// be without the proxy, or nil if there would be no such event.
func (p *proxyTunnels) resolve(view *eventView) (direct *event.Event, isProxied bool) {
	target := view.proxyTarget()
	if !target.IsValid() {
		return p.resolveContent(view)
	}
	isAccepted := string(view.raw(event.HTTPRequestMethod)) == "CONNECT" && view.number(event.HTTPResponseStatusCode)/100 == 2
	// In traffic, the tunnel's content follows and has the sizes. A proxy's log has only this request.
	if isAccepted && view.Find(event.FlowID) != nil {
		connection := view.proxyConnection()
		p.slot(connection).Store(&proxyTunnel{connection, target})
		p.isUsed.Store(true)
		return nil, true
	}
	return redirect(view.Event, target), true
}

// resolveContent is resolve for the handshakes and requests inside a tunnel, and for the flow that ends it.
func (p *proxyTunnels) resolveContent(view *eventView) (direct *event.Event, isProxied bool) {
	if !p.isUsed.Load() {
		return nil, false
	}
	connection := view.proxyConnection()
	slot := p.slot(connection)
	tunnel := slot.Load()
	if tunnel == nil || tunnel.proxyConnection != connection {
		return nil, false
	}
	direct = redirect(view.Event, tunnel.target)
	if view.Find(event.SourcePackets) != nil {
		slot.CompareAndSwap(tunnel, nil)
	}
	// A flow keeps the protocol of its CONNECT request if no parser knows what followed.
	if view.isHTTPFlow() {
		direct.Remove(event.NetworkProtocol)
	}
	return direct, true
}

// redirect returns a copy of e with target as its destination.
func redirect(e *event.Event, target netip.AddrPort) *event.Event {
	direct := e.Clone()
	for _, name := range proxyDetails {
		direct.Remove(name)
	}
	direct.Addr(event.DestinationIP, target.Addr())
	direct.Uint(event.DestinationPort, uint64(target.Port()))
	return direct
}

// proxyTarget returns the address that an HTTP request asks a proxy to reach. The result is invalid for other events.
func (v *eventView) proxyTarget() netip.AddrPort {
	method := v.raw(event.HTTPRequestMethod)
	if method == nil {
		return netip.AddrPort{}
	}
	target, ok := http.ParseProxyTarget(method, v.raw(event.URLOriginal))
	if !ok || !target.Addr.IsValid() || target.Addr == v.address(event.DestinationIP) {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(target.Addr, target.Port)
}

func (v *eventView) proxyConnection() proxyConnection {
	return proxyConnection{
		client: v.endpoint(event.SourceIP, event.SourcePort),
		proxy:  v.endpoint(event.DestinationIP, event.DestinationPort),
		flowID: v.number(event.FlowID),
	}
}

// isHTTPFlow reports whether the event is the record of a whole connection that began with HTTP.
func (v *eventView) isHTTPFlow() bool {
	return v.Find(event.SourcePackets) != nil && string(v.raw(event.NetworkProtocol)) == "http"
}
