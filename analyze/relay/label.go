package relay

import (
	"net/netip"

	"fengsui/analyze/alert"
)

const dnsPort, smtpPort = 53, 25

// Label writes an alert's relay labels into metadata, and removes any that a rule or a log sender has put there. t
// holds the addresses that the site has declared as relays (such as proxies and load balancers), scanners or jump
// hosts. attacker and victim each name an end of the alert, its source or its destination. isInside reports whether an
// address is the site's own.
func (t *Table) Label(
	metadata map[string][]string, a *alert.Alert, attacker, victim alert.Side, isInside func(netip.Addr) bool,
) {
	delete(metadata, alert.LabelRelay)
	delete(metadata, alert.LabelForwardedFor)
	delete(metadata, alert.LabelBehindRelay)
	delete(metadata, alert.LabelSourcePurpose)
	// Via.Relay is set if the client end was a declared relay, and has been replaced with the real client's address.
	if a.Via.Relay.IsValid() {
		metadata[alert.LabelRelay] = []string{a.Via.Relay.String()}
	}
	// The client end may claim to forward for other addresses, as in X-Forwarded-For. Record the nearest of these hops.
	// The claim is not verified.
	if claimed, _ := popHop(a.Via.ForwardedFor); claimed.IsValid() {
		metadata[alert.LabelForwardedFor] = []string{claimed.String()}
	}
	if kind := t.KindOf(a.End(attacker).Addr()); kind == Scanner || kind == JumpHost {
		metadata[alert.LabelSourcePurpose] = []string{string(kind)}
	}
	// LabelBehindRelay names the end whose address is only a relay's, so that the real host is unknown.
	client := clientSide(a)
	server := client.Other()
	switch {
	case t.hidesClient(a, isInside):
		metadata[alert.LabelBehindRelay] = []string{client.String()}
	case (server == attacker || server == victim) && t.hidesServer(a):
		metadata[alert.LabelBehindRelay] = []string{server.String()}
	}
}

// hidesClient reports whether the client end of an alert is a relay that acts for another host. A relay is also a
// machine that can be compromised, so traffic of a kind that it does not relay is attributed to the relay itself.
func (t *Table) hidesClient(a *alert.Alert, isInside func(netip.Addr) bool) bool {
	client := a.End(clientSide(a))
	server := a.End(clientSide(a).Other())
	// An alert with no server and no log line (Events), such as one from the host's agent, is about the host itself.
	if !server.IsValid() && len(a.Events) == 0 {
		return false
	}
	switch t.KindOf(client.Addr()) {
	case Proxy, CDN, NAT:
		return true
	case LoadBalancer:
		return !server.IsValid() || isInside(server.Addr().Unmap())
	case DNSForwarder:
		return a.AppProto == "dns" || server.Port() == dnsPort
	case MailGateway:
		return a.AppProto == "smtp" || server.Port() == smtpPort
	}
	return false
}

// hidesServer reports whether the server end of an alert is a relay that passes the traffic on to another host.
func (t *Table) hidesServer(a *alert.Alert) bool {
	server := a.End(clientSide(a).Other())
	if server.Port() == 0 {
		return false
	}
	switch t.KindOf(server.Addr()) {
	case LoadBalancer, CDN, NAT:
		return true
	case Proxy:
		return a.Via.ServerIsProxy
	case MailGateway:
		return a.AppProto == "smtp" || server.Port() == smtpPort
	}
	return false
}
