package uplink

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// ErrOffline means that no connection to the parent was available before the caller's context ended.
var ErrOffline = errors.New("no connection to the parent site")

// Parent identifies the parent site and its addresses. Only node certificates of that site are accepted at those
// addresses.
type Parent struct {
	Site  identity.Site
	Addrs []string // host:port of any of its nodes, in order of preference
}

// Config configures an Uplink.
type Config struct {
	Transport *link.Transport
	// Parent is polled, and its result may change (a new parent, or new addresses from a heartbeat). A result without
	// addresses means that there is currently no parent. It must not block.
	Parent func() Parent
	Logger *slog.Logger
}

// Status describes the uplink for operators.
type Status struct {
	Connected bool
	Addr      string        // of the parent's node while connected
	Site      identity.Site // the parent
	Node      string        // the parent's node while connected
	Since     time.Time     // when Connected last changed
	Err       error         // why the last attempt failed, nil while connected

	Connects     uint64 // connections made since New
	FailedRounds uint64 // dial rounds (attempts at all addresses) in which none answered
}

// Uplink maintains the connection to the parent site.
type Uplink struct {
	cfg Config

	mu         sync.Mutex
	state      Status
	conn       *link.Connection // nil while not connected
	target     link.Target      // of conn
	failedAddr string           // the address that just failed; tried last in the next round
	changed    chan struct{}
	badConns   chan *link.Connection // connections that callers have reported as unusable
}

// New returns an Uplink. It does not connect until Run is called.
func New(cfg Config) (*Uplink, error) {
	if cfg.Transport == nil || cfg.Parent == nil || cfg.Logger == nil {
		return nil, errors.New("uplink config: transport, parent and logger are mandatory")
	}
	return &Uplink{
		cfg: cfg, state: Status{Since: time.Now()},
		changed: make(chan struct{}), badConns: make(chan *link.Connection, 1),
	}, nil
}

// Run keeps the uplink connected until ctx ends, and then returns nil. Closing the connection is left to the transport.
func (u *Uplink) Run(ctx context.Context) error {
	defer u.setDisconnected(nil)
	retry := task.Backoff{First: pauseMin, Max: pauseMax, Jitter: true}
	var prev *link.Connection
	for ctx.Err() == nil {
		parent := u.cfg.Parent()
		if len(parent.Addrs) == 0 {
			u.setDisconnected(nil)
			if !task.Tick(ctx, pollInterval) {
				return nil
			}
			continue
		}
		// A dial that needs longer than a round goes on, and the next round joins it.
		roundCtx, cancel := context.WithTimeout(ctx, roundTimeoutFor(parent))
		conn, target, err := u.dialRound(roundCtx, parent)
		cancel()
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			u.setDisconnected(err)
			if !retry.Wait(ctx) {
				return nil
			}
			continue
		}
		u.setConnected(conn, target)
		releaseRedundant(prev, conn)
		prev = conn
		connectedAt := time.Now()
		u.monitor(ctx, conn, target)
		u.setDisconnected(conn.Err())
		retry.Reset()
		if time.Since(connectedAt) < pauseMin {
			// Pause, to avoid a tight loop against a parent that accepts and immediately disconnects.
			if !retry.Wait(ctx) {
				return nil
			}
			retry.Reset() // this pause does not count as a failed round
		}
	}
	return nil
}

// Call opens one stream to any node of a site, independently of the uplink. The site need not be the parent; the type
// Parent only supplies its code and addresses.
func Call(ctx context.Context, t *link.Transport, site Parent, k link.Kind) (*link.Stream, error) {
	if len(site.Addrs) == 0 {
		return nil, fmt.Errorf("no address of %s is known", site.Site)
	}
	// Use a temporary Uplink only to find a node that answers.
	dialer := &Uplink{cfg: Config{Transport: t}}
	_, target, err := dialer.dialRound(ctx, site)
	if err != nil {
		return nil, err
	}
	return t.OpenStream(ctx, target, k)
}

// Leave releases the current connection, which closes when its last stream ends. It is used when the uplink moves to
// another site.
func (u *Uplink) Leave() {
	u.mu.Lock()
	conn := u.conn
	u.mu.Unlock()
	if conn != nil {
		conn.Release()
	}
}

// releaseRedundant gives up a connection that current has made redundant. It does nothing if both lead to the same
// node, because package link then keeps only one. If the redundant connection has gone silent, its streams are aborted,
// so that their owners can retry. Otherwise they run to completion.
func releaseRedundant(redundant, current *link.Connection) {
	if redundant == nil {
		return
	}
	sameNode := redundant.Peer().Site == current.Peer().Site && redundant.Peer().Node == current.Peer().Node
	if sameNode {
		return
	}
	if redundant.Usable() {
		redundant.Release()
	} else {
		redundant.Close()
	}
}

// dialOrder returns the addresses of a round in order of preference, with the one that just failed last.
func (u *Uplink) dialOrder(p Parent) []string {
	addrs := slices.Clone(p.Addrs[:min(len(p.Addrs), addrsMax)])
	u.mu.Lock()
	failedAddr := u.failedAddr
	u.mu.Unlock()
	if i := slices.Index(addrs, failedAddr); i >= 0 {
		addrs = append(slices.Delete(addrs, i, i+1), failedAddr)
	}
	return addrs
}

func roundTimeoutFor(p Parent) time.Duration {
	return time.Duration(min(len(p.Addrs), addrsMax)-1)*dialStagger + roundTimeout
}

type dialResult struct {
	addr string
	conn *link.Connection
	err  error
}

// dialRound dials all addresses with staggered starts, and returns the first connection that is established. It waits
// for its goroutines, and releases connections that are established later.
func (u *Uplink) dialRound(ctx context.Context, p Parent) (*link.Connection, link.Target, error) {
	addrs := u.dialOrder(p)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan dialResult, len(addrs))
	var dials sync.WaitGroup
	var winner *link.Connection
	defer func() {
		cancel()
		dials.Wait()
		// Give up the connections that were established after the winner.
		for range len(results) {
			if r := <-results; r.conn != nil && winner != nil {
				releaseRedundant(r.conn, winner)
			}
		}
	}()
	next, running := 0, 0
	launch := func() {
		addr := addrs[next]
		next++
		running++
		dials.Go(func() {
			conn, err := u.cfg.Transport.Connect(ctx, link.Target{Addr: addr, Site: p.Site})
			results <- dialResult{addr: addr, conn: conn, err: err}
		})
	}
	launch()
	tick := time.NewTicker(dialStagger)
	defer tick.Stop()
	var errs []error
	for running > 0 {
		select {
		case <-tick.C:
			if next < len(addrs) {
				launch()
			}
		case r := <-results:
			running--
			if r.err == nil {
				winner = r.conn
				return r.conn, link.Target{Addr: r.addr, Site: p.Site, Node: r.conn.Peer().Node}, nil
			}
			errs = append(errs, r.err)
			if next < len(addrs) && ctx.Err() == nil {
				launch() // no need to wait for the tick
				tick.Reset(dialStagger)
			}
		}
	}
	return nil, link.Target{}, errors.Join(errs...)
}

// soleAddressGracePeriod is the extra time to wait for a silent parent that has no other node. If the parent is merely
// overloaded, new handshakes from all its children would keep it overloaded.
const soleAddressGracePeriod = 2 * time.Second

// monitor blocks until the connection is no longer usable: it has ended, gone silent or been reported as bad, or the
// parent has changed.
func (u *Uplink) monitor(ctx context.Context, conn *link.Connection, target link.Target) {
	timer := time.NewTimer(task.UntilTick(pollInterval))
	defer timer.Stop()
	lastUsable, lastParentCheck := time.Now(), time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-conn.Done():
			return
		case bad := <-u.badConns:
			if bad == conn {
				u.mu.Lock()
				u.failedAddr = target.Addr
				u.mu.Unlock()
				return
			}
		case <-timer.C:
			timer.Reset(task.UntilTick(pollInterval))
			isUsable := conn.Usable()
			if isUsable {
				lastUsable = time.Now()
			}
			if isUsable && time.Since(lastParentCheck) < parentCheckInterval {
				continue
			}
			lastParentCheck = time.Now()
			p := u.cfg.Parent()
			if !isUsable && (len(p.Addrs) > 1 || time.Since(lastUsable) >= soleAddressGracePeriod) {
				// Leave an unusable connection at once if there is another address to try, and otherwise after the
				// grace period.
				u.mu.Lock()
				u.failedAddr = target.Addr
				u.mu.Unlock()
				return
			}
			if p.Site != target.Site || !slices.Contains(p.Addrs, target.Addr) {
				return
			}
		}
	}
}

// setConnected publishes a new connection.
func (u *Uplink) setConnected(conn *link.Connection, target link.Target) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.conn = conn
	u.target = target
	u.failedAddr = ""
	u.state = Status{
		Connected: true, Addr: target.Addr, Site: target.Site, Node: target.Node, Since: time.Now(),
		Connects: u.state.Connects + 1, FailedRounds: u.state.FailedRounds,
	}
	u.notifyWatchersLocked()
	u.cfg.Logger.Info("uplink up", "site", target.Site, "node", target.Node, "addr", target.Addr)
}

// setDisconnected publishes that there is no connection. err is the reason why the connection ended or the last dial
// round failed. It is nil if there was no failure.
func (u *Uplink) setDisconnected(err error) {
	site := u.cfg.Parent().Site
	u.mu.Lock()
	defer u.mu.Unlock()
	wasConnected := u.state.Connected
	if err != nil && !wasConnected {
		u.state.FailedRounds++
	}
	u.conn = nil
	u.state.Err = err
	u.state.Site = site
	if !wasConnected {
		return
	}
	u.state.Connected = false
	u.state.Addr = ""
	u.state.Node = ""
	u.state.Since = time.Now()
	u.notifyWatchersLocked()
	u.cfg.Logger.Warn("uplink down", "site", u.state.Site, "err", err)
}

func (u *Uplink) notifyWatchersLocked() {
	close(u.changed)
	u.changed = make(chan struct{})
}

// State returns whether the uplink is connected, to which address, and when that last changed.
func (u *Uplink) State() (connected bool, addr string, since time.Time) {
	s := u.Status()
	return s.Connected, s.Addr, s.Since
}

// Status returns the full state of the uplink.
func (u *Uplink) Status() Status {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.state
}

// Watch returns a channel that is closed when Connected or the connected node changes. Call it before State, so that no
// change is missed.
func (u *Uplink) Watch() <-chan struct{} {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.changed
}

// Open opens a stream of kind k to the connected parent node. It waits for a connection until ctx ends, and then
// returns ErrOffline. If opening fails, the uplink moves to another node and Open retries there.
func (u *Uplink) Open(ctx context.Context, k link.Kind) (*link.Stream, error) {
	for {
		u.mu.Lock()
		conn := u.conn
		target := u.target
		changed := u.changed
		lastErr := u.state.Err
		u.mu.Unlock()
		if conn != nil {
			s, err := u.cfg.Transport.OpenStream(ctx, target, k)
			if err == nil {
				return s, nil
			}
			if ctx.Err() == nil {
				u.requestReconnect(conn)
			}
			lastErr = err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, fmt.Errorf("open %v stream: %w: %w", k, ErrOffline, errors.Join(context.Cause(ctx), lastErr))
		}
	}
}

// Avoid reports to the uplink that the node at the other end of s is not serving (it hangs, or has lost its quorum).
// The uplink moves to another node, if there is one. Open streams are not affected.
func (u *Uplink) Avoid(s *link.Stream) {
	u.mu.Lock()
	conn, target := u.conn, u.target
	u.mu.Unlock()
	if conn != nil && s != nil && s.Peer().Node == target.Node && s.Peer().Site == target.Site {
		u.requestReconnect(conn)
	}
}

func (u *Uplink) requestReconnect(conn *link.Connection) {
	select {
	case u.badConns <- conn:
	default: // a report is already pending
	}
}
