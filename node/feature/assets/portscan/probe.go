package portscan

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/analyze/asset"
)

const (
	probeTimeout       = 2 * time.Second
	maxConcurrentConns = 4 // connections to one machine
)

// Prober sends probes.
type Prober struct {
	// Pace returns when the next probe may go to an address. Its error ends the visit.
	Pace func(context.Context, netip.Addr) error
	// Connect uses ordinary connections though raw sockets could be had.
	Connect bool
}

// Target is what to ask of one address.
type Target struct {
	Addr  netip.Addr
	Ports []uint16
	Known []uint16 // were open before: a lost packet must not close them
	Brief bool     // give up when neither the echo request nor the most usual ports are answered
}

// portStates says of the ports that have answered whether they are open.
type portStates map[uint16]bool

// Probe returns what stands at an address. The sighting has neither its time nor its list of ports yet.
func (p *Prober) Probe(ctx context.Context, v Target) (asset.Sighting, error) {
	s := asset.Sighting{Addr: v.Addr, Source: asset.Scan, Silent: true}
	alive, err := p.ping(ctx, v.Addr)
	if err != nil {
		return s, err
	}
	if v.Brief && !alive {
		if got, err := p.scanPorts(ctx, v.Addr, likeliestPorts(v.Ports)); err != nil || len(got) == 0 {
			return s, err
		}
	}
	got, err := p.scanPorts(ctx, v.Addr, v.Ports)
	if err != nil {
		return s, err
	}
	unconfirmed := slices.DeleteFunc(got.unanswered(v.Known), func(port uint16) bool { return !slices.Contains(v.Ports, port) })
	more, err := p.connectScan(ctx, v.Addr, unconfirmed)
	if err != nil {
		return s, err
	}
	maps.Copy(got, more)
	s.Silent = !alive && len(got) == 0
	for _, port := range slices.Sorted(maps.Keys(got)) {
		if !got[port] || len(s.Services) == asset.ServicesMax {
			continue
		}
		g, err := p.grabBanner(ctx, netip.AddrPortFrom(v.Addr, port))
		if err != nil {
			return s, err
		}
		g.service.Port, g.service.Transport = port, "tcp"
		s.Services, s.OS, s.Names = append(s.Services, g.service), cmp.Or(s.OS, g.system), append(s.Names, g.names...)
	}
	return s, ctx.Err()
}

func (s portStates) unanswered(ports []uint16) []uint16 {
	return slices.DeleteFunc(slices.Clone(ports), func(port uint16) bool { _, has := s[port]; return has })
}

// likeliestPorts chooses the few ports by which a machine is looked for.
func likeliestPorts(ports []uint16) []uint16 {
	usual := []uint16{22, 80, 443, 445, 3389, 8080}
	few := min(len(ports), len(usual))
	ranked := slices.Clone(ports)
	slices.SortStableFunc(ranked, func(a, b uint16) int { return slices.Index(usual, b) - slices.Index(usual, a) })
	return ranked[:few]
}

func (p *Prober) scanPorts(ctx context.Context, to netip.Addr, ports []uint16) (portStates, error) {
	conn := p.openRawSocket(to, syscall.IPPROTO_TCP)
	if conn == nil {
		return p.connectScan(ctx, to, ports)
	}
	return p.synScan(ctx, conn, to, ports)
}

func (p *Prober) connectScan(ctx context.Context, to netip.Addr, ports []uint16) (portStates, error) {
	var mu sync.Mutex
	got := portStates{}
	all, running := errgroup.WithContext(ctx)
	all.SetLimit(maxConcurrentConns)
	for _, port := range ports {
		if running.Err() != nil {
			break
		}
		all.Go(func() error {
			conn, refused, err := p.dial(running, netip.AddrPortFrom(to, port))
			if conn != nil {
				_ = conn.Close() // nothing was written
			}
			if conn != nil || refused {
				mu.Lock()
				defer mu.Unlock()
				got[port] = !refused
			}
			return err
		})
	}
	return got, cmp.Or(all.Wait(), ctx.Err())
}

// dial returns no connection where none is to be had. Its error is trouble at this end, which must not be taken for a closed port.
func (p *Prober) dial(ctx context.Context, to netip.AddrPort) (conn net.Conn, refused bool, err error) {
	if err := p.Pace(ctx, to.Addr()); err != nil {
		return nil, false, err
	}
	conn, err = (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", to.String())
	refused = errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET)
	if refused || os.IsTimeout(err) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH) || errors.Is(err, syscall.EACCES) {
		err = ctx.Err()
	}
	return conn, refused, err
}
