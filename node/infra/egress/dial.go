package egress

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"time"
)

// Dialer connects to the addresses that its guard allows.
type Dialer struct {
	Guard   Guard
	Timeout time.Duration // 0: only the context limits the time
}

// DialContext resolves the name, and checks each address with the guard before a packet is sent to it.
func (d Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	hooks := hooksOf(ctx)
	dialer := net.Dialer{
		Timeout:  d.Timeout,
		Resolver: hooks.Resolver,
		Control: func(_, address string, _ syscall.RawConn) error {
			if strings.LastIndexByte(address, ':') == 0 { // an empty host means the unspecified address
				address = "0.0.0.0" + address
			}
			to, err := netip.ParseAddrPort(address)
			if err != nil {
				return err
			}
			if err := d.Guard.Check(to.Addr()); err != nil || hooks.Connect == nil {
				return err
			}
			return hooks.Connect(to)
		},
	}
	return dialer.DialContext(ctx, network, address)
}

// Hooks let a test replace DNS and block connections. They cannot allow an address that a guard refuses.
type Hooks struct {
	Resolver *net.Resolver              // nil: the system resolver
	Connect  func(netip.AddrPort) error // called after the guard; an error stops the connection before its first packet
}

type hooksKey struct{}

// WithHooks returns a context whose dials and requests use the hooks.
func WithHooks(ctx context.Context, h Hooks) context.Context {
	return context.WithValue(ctx, hooksKey{}, h)
}

func hooksOf(ctx context.Context) Hooks {
	h, _ := ctx.Value(hooksKey{}).(Hooks)
	return h
}
