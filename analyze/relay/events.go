package relay

import (
	"cmp"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/capture/proto/http"
)

// sourceDetails are the fields that describe the host at source.ip. The list is read-only.
var sourceDetails = []event.Name{
	event.SourceMAC, event.SourceDomain, event.SourceASOrganizationName,
	event.SourceGeoCountryName, event.SourceGeoRegionName, event.SourceGeoCityName,
	event.SourceAsset, event.SourceUnit, event.SourceOwner, event.SourceFirstSeen,
}

// Rewriter attributes events, and the alerts that they raise, to the clients behind relays. A relay is a proxy, load
// balancer, DNS forwarder or similar host that acts for other hosts. Table lists those that the site has declared.
type Rewriter struct {
	Table *Table
	// Enrich adds the location and the asset of an event's addresses. It may be nil.
	Enrich func(*event.Event)

	relay netip.Addr // the address that Rewrite has replaced in the current event, if any
}

// Rewrite returns e itself, unless its source is a declared relay that names its client. It then returns a copy that
// has the client in source.ip and the relay in source.nat.ip.
func (r *Rewriter) Rewrite(e *event.Event) *event.Event {
	r.relay = netip.Addr{}
	if r.Table.IsEmpty() {
		return e
	}
	peer := e.FindAddress(event.SourceIP)
	if !r.Table.KindOf(peer).IsRelay() {
		return e
	}
	client := r.Table.findClient(peer, forwardedIn(e), requestIn(e), e.When())
	if client == peer {
		return e
	}
	r.relay = peer
	rewritten := e.Clone()
	for _, name := range sourceDetails {
		rewritten.Remove(name)
	}
	rewritten.Remove(event.SourceIP)
	rewritten.Addr(event.SourceIP, client)
	rewritten.Remove(event.SourceNATIP)
	rewritten.Addr(event.SourceNATIP, peer)
	if r.Enrich != nil {
		r.Enrich(rewritten)
	}
	return rewritten
}

// Describe fills in a.Via, the relay information of an alert that e has raised. e is the result of the latest call of
// Rewrite.
func (r *Rewriter) Describe(a *alert.Alert, e *event.Event) {
	source := e.FindAddress(event.SourceIP)
	if !source.IsValid() || a.Src.Addr().Unmap() != source {
		return // the alert is not about this event's client
	}
	a.Via = alert.Via{Relay: r.relay}
	// If the source was not replaced, record the addresses for which it claims to act.
	if !r.relay.IsValid() {
		a.Via.ForwardedFor = forwardedIn(e)
	}
	// The server is a forward proxy if the request's target is evidently another host (IsBeyond).
	if target, ok := proxyTargetIn(e); ok && a.Dst.IsValid() {
		a.Via.ServerIsProxy = target.IsBeyond(a.Dst)
	}
	// Table.Label, which later labels the alert, must distinguish a forwarder's DNS queries from its other traffic. A
	// name server's log has no port to show that, so set the protocol.
	if r.Table.KindOf(source) == DNSForwarder && e.Find(event.DNSQuestionName) != nil {
		a.AppProto = cmp.Or(a.AppProto, "dns")
	}
}

func numberIn(e *event.Event, name event.Name) uint64 {
	if f := e.Find(name); f != nil && f.Type() != event.TypeText {
		return f.Number()
	}
	return 0
}

// forwardedIn returns the last maxHops of an event's forwarded addresses, as in X-Forwarded-For. The hop nearest to the
// server comes last.
func forwardedIn(e *event.Event) (hops []netip.Addr) {
	fields := e.Fields()
	for i := len(fields) - 1; i >= 0 && len(hops) < maxHops; i-- {
		if fields[i].Name() == event.NetworkForwardedIP {
			hops = append(hops, e.Address(&fields[i]))
		}
	}
	slices.Reverse(hops)
	return hops
}

// requestIn returns the name that the event's client asked for: that of a DNS query, a URL or a TLS handshake, or else
// the destination address.
func requestIn(e *event.Event) Request {
	for _, field := range []event.Name{event.DNSQuestionName, event.URLDomain, event.TLSClientServerName} {
		if name := e.FindRaw(field); len(name) > 0 {
			return Request{Name: name, IsDNS: field == event.DNSQuestionName}
		}
	}
	return Request{Name: e.FindAddress(event.DestinationIP).AppendTo(nil)}
}

func proxyTargetIn(e *event.Event) (http.ProxyTarget, bool) {
	return http.ParseProxyTarget(e.FindRaw(event.HTTPRequestMethod), e.FindRaw(event.URLOriginal))
}
