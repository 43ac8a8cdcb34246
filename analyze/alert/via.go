package alert

import "net/netip"

// Via describes the relays in an alert's traffic, such as proxies, load balancers and DNS forwarders. The site that
// raises the alert derives [LabelRelay] and the related metadata labels from it. Via is kept outside Alert.Metadata,
// because rules and log senders can write there and could forge it.
type Via struct {
	// Relay is set if the alert's client end was a relay that the site has declared, and the alert has been given the
	// real client's address instead. It holds the relay's address.
	Relay netip.Addr
	// ForwardedFor lists the addresses for which the client end claims to act, as in X-Forwarded-For, with the nearest
	// hop last. It is emptied when Relay is set.
	ForwardedFor []netip.Addr
	// ServerIsProxy is set if the server end is a forward proxy that only passes the request on.
	ServerIsProxy bool
}
