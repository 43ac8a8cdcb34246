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
	maxConcurrentConns = 4 // per machine
)

// Prober sends probes.
type Prober struct {
	// Pace blocks until the next probe may be sent to an address. An error aborts the scan of that address.
	Pace func(context.Context, netip.Addr) error
	// Connect forces ordinary connections even if raw sockets are available.
	Connect bool
}

// Target describes the scan of one address.
type Target struct {
	Addr      netip.Addr
	Ports     []uint16
	KnownOpen []uint16 // ports that were open before; retried, so that a lost packet does not mark them closed
	Brief     bool     // give up early if neither a ping nor the most common ports get an answer
}

// portStates maps each port that has answered to whether it is open.
type portStates map[uint16]bool

// Probe scans one address and returns the observations as a sighting. The sighting is Silent if nothing answered. The
// caller must still set its time and its list of probed ports.
func (p *Prober) Probe(ctx context.Context, target Target) (asset.Sighting, error) {
	s := asset.Sighting{Addr: target.Addr, Source: asset.Scan, Silent: true}
	alive, err := p.ping(ctx, target.Addr)
	if err != nil {
		return s, err
	}
	if target.Brief && !alive {
		if states, err := p.scanPorts(ctx, target.Addr, likeliestPorts(target.Ports)); err != nil || len(states) == 0 {
			return s, err
		}
	}
	isOpen, err := p.scanPorts(ctx, target.Addr, target.Ports)
	if err != nil {
		return s, err
	}
	// Scanned ports that were open before and gave no answer are tried again with ordinary connections.
	notScanned := func(port uint16) bool { return !slices.Contains(target.Ports, port) }
	unconfirmed := slices.DeleteFunc(isOpen.unanswered(target.KnownOpen), notScanned)
	retried, err := p.connectScan(ctx, target.Addr, unconfirmed)
	if err != nil {
		return s, err
	}
	maps.Copy(isOpen, retried)
	s.Silent = !alive && len(isOpen) == 0
	for _, port := range slices.Sorted(maps.Keys(isOpen)) {
		if !isOpen[port] || len(s.Services) == asset.ServicesMax {
			continue
		}
		result, err := p.grabBanner(ctx, netip.AddrPortFrom(target.Addr, port))
		if err != nil {
			return s, err
		}
		result.service.Port = port
		result.service.Transport = "tcp"
		s.Services = append(s.Services, result.service)
		s.OS = cmp.Or(s.OS, result.osName)
		s.Names = append(s.Names, result.names...)
	}
	return s, ctx.Err()
}

// unanswered returns those of ports that have no entry in s.
func (s portStates) unanswered(ports []uint16) []uint16 {
	return slices.DeleteFunc(slices.Clone(ports), func(port uint16) bool { _, has := s[port]; return has })
}

// likeliestPorts returns the few ports that are used to test whether a machine is up.
func likeliestPorts(ports []uint16) []uint16 {
	usual := []uint16{22, 80, 443, 445, 3389, 8080}
	count := min(len(ports), len(usual))
	ranked := slices.Clone(ports)
	// Sort by descending index in usual. The usual ports come first, because all others have the index -1.
	slices.SortStableFunc(ranked, func(a, b uint16) int { return slices.Index(usual, b) - slices.Index(usual, a) })
	return ranked[:count]
}

// scanPorts runs a SYN scan if a raw socket is available, and otherwise uses ordinary connections.
func (p *Prober) scanPorts(ctx context.Context, to netip.Addr, ports []uint16) (portStates, error) {
	conn := p.openRawSocket(to, syscall.IPPROTO_TCP)
	if conn == nil {
		return p.connectScan(ctx, to, ports)
	}
	return p.synScan(ctx, conn, to, ports)
}

func (p *Prober) connectScan(ctx context.Context, to netip.Addr, ports []uint16) (portStates, error) {
	var mu sync.Mutex
	states := portStates{}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(maxConcurrentConns)
	for _, port := range ports {
		if groupCtx.Err() != nil {
			break
		}
		group.Go(func() error {
			conn, refused, err := p.dial(groupCtx, netip.AddrPortFrom(to, port))
			if conn != nil {
				_ = conn.Close() // nothing was written, so the error does not matter
			}
			if conn != nil || refused {
				mu.Lock()
				defer mu.Unlock()
				states[port] = !refused
			}
			return err
		})
	}
	return states, cmp.Or(group.Wait(), ctx.Err())
}

// dial returns a nil connection and a nil error if the port is closed or unreachable. An error means a local failure,
// which must not be mistaken for a closed port.
func (p *Prober) dial(ctx context.Context, to netip.AddrPort) (conn net.Conn, refused bool, err error) {
	if err := p.Pace(ctx, to.Addr()); err != nil {
		return nil, false, err
	}
	conn, err = (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", to.String())
	refused = errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET)
	unreachable := os.IsTimeout(err) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH) ||
		errors.Is(err, syscall.EACCES)
	if refused || unreachable {
		// This is a result of the scan, so there is no error unless ctx has ended.
		err = ctx.Err()
	}
	return conn, refused, err
}
