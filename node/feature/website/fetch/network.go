package fetch

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/node/infra/egress"
)

// ErrNotPublic is returned when the address guard refuses a connection.
var ErrNotPublic = errors.New("the address is not public")

// Network holds a node's network settings for reaching websites.
type Network struct {
	Resolver   string                // address and port; "": the system resolver
	IsInternal func(netip.Addr) bool // identifies internal addresses outside the private ranges; may be nil
	Loopback   bool                  // allow websites on this machine
	Roots      *x509.CertPool        // nil: the system roots
	Timeout    time.Duration         // of one request with its redirects; 0: 20 seconds
}

// Resolve queries a resolver for the addresses of a name, and returns IPv4 addresses first. An empty resolver means the
// node's own.
func (n *Network) Resolve(ctx context.Context, resolver, name string) ([]netip.Addr, error) {
	if a, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{a.Unmap()}, nil
	}
	if resolver == "" {
		resolver = n.Resolver
	} else if at, err := ResolverAddress(resolver); err != nil || !n.allowsResolverPort(at.Port()) {
		return nil, fmt.Errorf("%s is not the address of a resolver on port %d", resolver, portDNS)
	}
	r := &net.Resolver{PreferGo: true}
	if at, err := ResolverAddress(resolver); err == nil {
		name = strings.TrimSuffix(name, ".") + "." // the final dot keeps the system's search domains from being tried
		r.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, at.String())
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 6*time.Second)
	defer cancel()
	found, err := r.LookupNetIP(ctx, "ip", name)
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok {
		// the original error names the system resolver, even if another was queried
		return nil, &net.DNSError{Name: name, Err: dnsErr.Err, IsTimeout: dnsErr.IsTimeout}
	}
	for i := range found {
		found[i] = found[i].Unmap()
	}
	slices.SortFunc(found, netip.Addr.Compare)
	const addressesMax = 16
	return found[:min(len(found), addressesMax)], err
}

const portDNS = 53

// allowsResolverPort reports whether a resolver that a user has entered may use the port. Ports other than that of DNS
// are allowed only if Loopback is set.
func (n *Network) allowsResolverPort(port uint16) bool { return port == portDNS || n.Loopback }

// ResolverAddress parses an address with or without a port.
func ResolverAddress(s string) (netip.AddrPort, error) {
	if a, err := netip.ParseAddr(s); err == nil {
		return netip.AddrPortFrom(a, portDNS), nil
	}
	return netip.ParseAddrPort(s)
}

// checkAddress is the address guard. isMonitoredWebsite means that the target is the monitored website's host and port.
// inside means that the website is registered as being in an internal network.
func (n *Network) checkAddress(a netip.Addr, isMonitoredWebsite, inside bool) error {
	a = a.Unmap().WithZone("")
	switch class := egress.Classify(a); {
	case class == egress.Machine:
		if !isMonitoredWebsite || !n.Loopback {
			return fmt.Errorf("%w: %s is the node's own machine (see websites.loopback)", ErrNotPublic, a)
		}
	case class != egress.Public && class != egress.Private:
		return fmt.Errorf("%w: %s", ErrNotPublic, a)
	default:
		internalAddress := class == egress.Private || (n.IsInternal != nil && n.IsInternal(a))
		internalAllowed := isMonitoredWebsite && inside
		if internalAddress && !internalAllowed {
			return fmt.Errorf("%w: %s is allowed only for a website that is registered as internal", ErrNotPublic, a)
		}
	}
	return nil
}
