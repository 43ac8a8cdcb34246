package relay

import (
	"bytes"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dns"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/http2"
	"fengsui/capture/proto/tls"
)

// ObservePacket remembers a request to a forward proxy that an operator has declared, so that the proxy's own request
// for the same host can be attributed to the client. It reads the packet, because the pipeline delivers the parsed
// request only after the proxy has acted on it.
func (t *Table) ObservePacket(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	declared := t.load()
	if declared == nil || !declared.hasProxy || f == nil || dir != flow.ToServer || len(p.Payload) == 0 {
		return
	}
	mayBeHTTP := f.App == flow.AppHTTP || f.App == flow.AppUnknown
	// Tunnelled means that the server has accepted a CONNECT, and relays the rest of the flow.
	if f.TCP == nil || !mayBeHTTP || f.Tunnelled || !f.Established() {
		return
	}
	// Relays are declared by address prefix. network is the declared prefix that contains the server.
	network, kind := declared.find(f.Server.Addr())
	// GoesOn reports whether the payload begins an HTTP/1 request.
	if kind != Proxy || !http.GoesOn(p.Payload) {
		return
	}
	method, rest, _ := bytes.Cut(p.Payload, []byte{' '})
	uri, _, _ := bytes.Cut(rest, []byte{' '})
	if target, ok := http.ParseProxyTarget(method, uri); ok {
		t.recent.addRequest(network, target.Host, f.Client.Addr().Unmap(), p.Time)
	}
}

// ObserveTransaction remembers a query to a declared DNS forwarder.
func (t *Table) ObserveTransaction(p *packet.Packet, f *flow.Flow, tx proto.Transaction) {
	declared := t.load()
	if declared == nil || !declared.hasDNSForwarder {
		return
	}
	query, ok := tx.(*dns.Transaction)
	if !ok || query.Response || len(query.Questions) == 0 {
		return
	}
	if network, kind := declared.find(f.Server.Addr()); kind == DNSForwarder {
		t.recent.addRequest(network, query.Questions[0].Name, f.Client.Addr().Unmap(), p.Time)
	}
}

// ViaOf returns the signs of relays, such as X-Forwarded-For addresses, in a flow and one of its transactions. tx may
// be nil. A detector that delays its alerts calls ViaOf while the transaction still exists.
func ViaOf(f *flow.Flow, tx proto.Transaction) alert.Via {
	exchange, isHTTP := tx.(*http.Transaction)
	return alert.Via{
		ForwardedFor:  pipeline.AppendForwardedFor(nil, f, tx),
		ServerIsProxy: f.Tunnelled || (isHTTP && isProxyRequest(&exchange.Request, f.Server)),
	}
}

// isProxyRequest reports whether a request asks its server to pass it on.
func isProxyRequest(request *http.Request, server netip.AddrPort) bool {
	target, ok := http.ParseProxyTarget(request.Method, request.RawURI)
	if !ok {
		return false
	}
	// IsBeyond reports whether the target is evidently not the server. It is false for a host name with the server's
	// own port, which may be the server's own name. That is unlikely if the server's address is private.
	namesOtherHost := !target.Addr.IsValid() && server.Addr().IsPrivate()
	return string(request.Method) == "CONNECT" || target.IsBeyond(server) || namesOtherHost
}

// Describe fills in a.Via from the alert's flow f, unless the detector has done so. It returns the name that the flow's
// client has asked for, or else the server's address. p is the packet under inspection, and may be nil.
func Describe(a *alert.Alert, p *packet.Packet, f *flow.Flow) Request {
	tx := findTransaction(a, p, f)
	if len(a.Via.ForwardedFor) == 0 && !a.Via.ServerIsProxy {
		a.Via = ViaOf(f, tx)
	}
	name, isDNS := requestedName(tx)
	if len(name) == 0 {
		return Request{Name: f.Server.Addr().Unmap().AppendTo(nil)}
	}
	return Request{Name: bytes.Clone(name), IsDNS: isDNS, URI: bytes.Clone(requestedURI(tx))}
}

func requestedURI(tx proto.Transaction) []byte {
	switch tx := tx.(type) {
	case *http.Transaction:
		return tx.Request.URI
	case *http2.Transaction:
		return tx.Request.URI
	}
	return nil
}

// FindRawTarget returns the undecoded target of the HTTP request that an alert names, or "" if it names none.
func FindRawTarget(a *alert.Alert, f *flow.Flow) string {
	if !a.HasTx {
		return ""
	}
	switch tx := findTransaction(a, nil, f).(type) {
	case *http.Transaction:
		return string(tx.Request.RawURI)
	case *http2.Transaction:
		return string(tx.Request.RawURI)
	}
	return ""
}

// findTransaction returns the transaction that an alert belongs to, or nil if that is uncertain.
func findTransaction(a *alert.Alert, p *packet.Packet, f *flow.Flow) proto.Transaction {
	live := pipeline.Transactions(f)
	if a.HasTx {
		i := slices.IndexFunc(live, func(tx proto.Transaction) bool { return tx.Base().TxID == a.TxID })
		if i < 0 {
			return nil
		}
		return live[i]
	}
	// The rule has matched raw bytes. A relay sends the requests of many clients over one connection, so the match must
	// not be in a request that has yet to be parsed, and the open requests must be for the same client.
	startsRequest := p != nil && f.App == flow.AppHTTP && http.GoesOn(p.Payload)
	if len(live) == 0 || startsRequest {
		return nil
	}
	newest := live[len(live)-1]
	hops := pipeline.AppendForwardedFor(nil, f, newest)
	for _, tx := range live[:len(live)-1] {
		if !slices.Equal(hops, pipeline.AppendForwardedFor(nil, f, tx)) {
			return nil
		}
	}
	return newest
}

func requestedName(tx proto.Transaction) (name []byte, isDNS bool) {
	switch tx := tx.(type) {
	case *dns.Transaction:
		if len(tx.Questions) > 0 {
			return tx.Questions[0].Name, true
		}
	case *http.Transaction:
		return tx.Request.Host, false
	case *http2.Transaction:
		return tx.Request.Host, false
	case *tls.Transaction:
		return tx.Client.SNI, false
	}
	return nil, false
}
