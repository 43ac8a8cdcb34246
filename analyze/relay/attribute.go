package relay

import (
	"cmp"
	"net/netip"
	"time"

	"fengsui/analyze/alert"
)

// maxHops limits the relays that are followed towards a client.
const maxHops = 16

// Request is the name that the client end of an alert's or event's connection has asked for.
type Request struct {
	Name  []byte // the name in a DNS query, or else the server's name or address
	IsDNS bool
	URI   []byte // of an HTTP request
}

// isRepeatedBy reports whether a relay of the given kind makes such a request on behalf of a client that has just asked
// it for the same name. If so, the client can be found among the recent requests to that relay.
func (r Request) isRepeatedBy(kind Kind) bool {
	return kind == Proxy || (kind == DNSForwarder && r.IsDNS)
}

// clientSide returns the end that opened an alert's connection. The default is the alert's source.
func clientSide(a *alert.Alert) alert.Side { return cmp.Or(a.Client, alert.SideSource) }

// Attribute replaces a declared relay at the client end of an alert with the relay's client, if that is known. A
// declared relay is a proxy, load balancer or similar host that the site has listed as trusted to identify its clients.
// The port stays the relay's, so that the connection can still be found.
//
// It reports whether a second attempt may succeed, because another packet worker may not have read the client's request
// yet.
func (t *Table) Attribute(a *alert.Alert, request Request) (retry bool) {
	end := &a.Src
	if clientSide(a) == alert.SideDestination {
		end = &a.Dst
	}
	peer := end.Addr().Unmap()
	client := t.findClient(peer, a.Via.ForwardedFor, request, a.Time)
	if client == peer {
		return request.isRepeatedBy(t.KindOf(peer))
	}
	*end = netip.AddrPortFrom(client, end.Port())
	a.Via.Relay = peer
	a.Via.ForwardedFor = nil
	return false
}

// findClient follows declared relays from peer towards the client, and returns the last address that one of them
// names. That is peer itself if it is not a relay, or does not name its client. forwardedFor lists the addresses from
// headers such as X-Forwarded-For, with the nearest hop last.
func (t *Table) findClient(peer netip.Addr, forwardedFor []netip.Addr, request Request, at time.Time) netip.Addr {
	declared := t.load()
	client := peer
	for range maxHops {
		// A relay is declared by its network. kind is empty if client is in no such network.
		network, kind := declared.find(client)
		var next netip.Addr
		// Prefer a recently observed request to the relay over headers, which a client can forge in a proxy's tunnel.
		if request.isRepeatedBy(kind) {
			next = t.recent.findClient(network, request.Name, at)
		}
		if !next.IsValid() && kind.writesHeaders() {
			next, forwardedFor = popHop(forwardedFor)
		}
		if !next.IsValid() {
			break
		}
		client = next
	}
	return client
}

// popHop returns the nearest hop that can be a host, and the hops before it. It skips loopback addresses, which are
// steps within a relay.
func popHop(hops []netip.Addr) (nearest netip.Addr, rest []netip.Addr) {
	for i := len(hops) - 1; i >= 0; i-- {
		hop := hops[i].Unmap()
		if hop.IsGlobalUnicast() {
			return hop, hops[:i]
		}
		if !hop.IsLoopback() {
			break
		}
	}
	return netip.Addr{}, nil
}
