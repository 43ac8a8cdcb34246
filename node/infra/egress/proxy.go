package egress

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/net/idna"

	"fengsui/internal/lazyregexp"
)

const (
	lookupTimeout = 3 * time.Second
	lookupPause   = time.Minute // after a lookup that timed out
)

// numericHost matches hosts that some proxies parse as an IPv4 address but netip does not, such as 2130706433, 0x7f.1
// and 127.1.
var numericHost = lazyregexp.New(`(^|\.)(\d+|0x[0-9a-f]*)$`)

// metadataHosts are names that a proxy in a cloud can resolve although the node cannot.
var metadataHosts = map[string]bool{"metadata.google.internal": true, "metadata.tencentyun.com": true}

// proxyGuard checks the target of each proxied request, because the dialer sees only the proxy.
type proxyGuard struct {
	guard  Guard                                 // refuses the addresses that must not be connected to
	choose func(*http.Request) (*url.URL, error) // selects the proxy, like http.Transport.Proxy
	slow   atomic.Pointer[slowHost]
}

// slowHost is a negative cache entry for a name whose lookup timed out. It saves each request the wait for a resolver
// that does not answer for external names.
type slowHost struct {
	name  string
	until time.Time
}

func (p *proxyGuard) proxy(r *http.Request) (*url.URL, error) {
	proxy, err := p.choose(r)
	if err != nil || proxy == nil {
		return nil, err
	}
	if err := p.check(r.Context(), r.URL.Hostname()); err != nil {
		return nil, err
	}
	return proxy, nil
}

func (p *proxyGuard) check(ctx context.Context, host string) error {
	if ascii, err := idna.Lookup.ToASCII(host); err == nil { // as net/http sends it
		host = ascii
	}
	host = strings.ToLower(strings.TrimRight(host, "."))
	if a, err := netip.ParseAddr(host); err == nil {
		return p.guard.Check(a)
	}
	switch {
	case host == "" || numericHost.MatchString(host):
		return fmt.Errorf("%w: %.80q is neither a name nor an address in its usual form", ErrRefused, host)
	case metadataHosts[host]:
		return fmt.Errorf("%w: %s is a cloud's metadata service", ErrRefused, host)
	case host == "localhost" || strings.HasSuffix(host, ".localhost"):
		return p.guard.Check(netip.IPv6Loopback())
	}
	for _, a := range p.lookup(ctx, host) { // the proxy may choose any of them
		if err := p.guard.Check(a); err != nil {
			return err
		}
	}
	return nil
}

// lookup returns the addresses of host. A name that does not resolve is not an error, because in many closed networks
// only the proxy resolves external names.
func (p *proxyGuard) lookup(ctx context.Context, host string) []netip.Addr {
	if s := p.slow.Load(); s != nil && s.name == host && time.Now().Before(s.until) {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	resolver := hooksOf(ctx).Resolver // set only by tests
	if resolver == nil {
		resolver = net.DefaultResolver
	}
	found, err := resolver.LookupNetIP(limited, "ip", host)
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok && dnsErr.IsTimeout && ctx.Err() == nil {
		p.slow.Store(&slowHost{host, time.Now().Add(lookupPause)})
	}
	return found
}
