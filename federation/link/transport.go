package link

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Transport is a node's endpoint for all its links, the authenticated QUIC connections to other nodes.
type Transport struct {
	cfg             Config
	log             *slog.Logger
	advertise       string
	selfFingerprint gmcrypto.Fingerprint
	instance        [instanceBytes]byte // random ID, by which peers recognize that this node has restarted

	socket     net.PacketConn // closed by Close, unless it is cfg.PacketConn
	pauses     *pauseDetector // nil if the socket is cfg.PacketConn
	quic       carrierEndpoint
	tcp        *tcpCarrier // nil if the transport uses UDP only
	serverTLS  *tls.Config
	clientTLS  *tls.Config
	limiter    *handshakeLimiter
	registry   registry
	stats      stats
	dialSerial atomic.Uint64                      // counter that numbers the connections this node dials
	revokedBy  atomic.Pointer[Revocation]         // set while a peer refuses to admit this node
	renewals   atomic.Uint64                      // counts changes of this node's identity; see Renewed
	screen     atomic.Pointer[func(Process) bool] // see Screen

	// ctx is cancelled by Close. All goroutines of the transport derive their context from it.
	ctx    context.Context
	cancel context.CancelCauseFunc
	wg     sync.WaitGroup // connections, handlers, dials

	mu        sync.Mutex
	handlers  map[Kind]handler
	datagrams map[Kind]datagramHandler
	closed    bool

	running atomic.Bool

	closeOnce sync.Once
	closeErr  error
}

type (
	handler         func(context.Context, *Stream)
	datagramHandler func(peer identity.Peer, from string, p []byte)
)

// Open binds the socket. Nothing is accepted before Run; dialling works at once. The caller closes the transport.
func Open(cfg Config) (*Transport, error) {
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("link config: %w", err)
	}
	t := &Transport{
		cfg:             cfg,
		log:             cfg.Logger,
		selfFingerprint: cfg.Key.Public().Fingerprint(),
		socket:          cfg.PacketConn,
		limiter:         newHandshakeLimiter(),
		handlers:        make(map[Kind]handler),
		datagrams:       make(map[Kind]datagramHandler),
	}
	if _, err := rand.Read(t.instance[:]); err != nil {
		return nil, fmt.Errorf("link instance: %w", err)
	}
	// Known addresses are those from which nodes connected recently. They have their own handshake slots, so that a
	// flood of unauthenticated clients cannot lock those nodes out.
	if err := t.limiter.known.load(cfg.KnownFile); err != nil {
		t.log.Warn("known addresses not loaded: unauthenticated connections may delay members", "err", err)
	}
	var err error
	t.serverTLS, t.clientTLS, err = carrierTLS()
	if err != nil {
		return nil, fmt.Errorf("link: %w", err)
	}
	// QUIC's keys for stateless resets and for address validation tokens are derived from the node's key, so they stay
	// the same after a restart.
	resetSecret, err := deriveKey(cfg.Key, resetKeyLabel)
	if err != nil {
		return nil, fmt.Errorf("link: %w", err)
	}
	tokenSecret, err := deriveKey(cfg.Key, tokenKeyLabel)
	if err != nil {
		return nil, fmt.Errorf("link: %w", err)
	}
	if t.socket == nil {
		addr, err := net.ResolveUDPAddr("udp", cfg.Listen)
		if err != nil {
			return nil, fmt.Errorf("link listen address %q: %w", cfg.Listen, err)
		}
		conn, err := net.ListenUDP("udp", addr)
		if err != nil {
			return nil, fmt.Errorf("link bind %s (is another node using the port?): %w", cfg.Listen, err)
		}
		t.pauses = newPauseDetector()
		t.socket = newUDPSocket(conn, t.pauses)
	}
	t.advertise = cfg.Advertise
	if t.advertise == "" {
		t.advertise = t.socket.LocalAddr().String()
	}
	resetKey := quic.StatelessResetKey(resetSecret)
	tokenKey := quic.TokenGeneratorKey(tokenSecret)
	endpoint := &quic.Transport{
		Conn:                t.socket,
		StatelessResetKey:   &resetKey,
		TokenGeneratorKey:   &tokenKey,
		ConnectionIDLength:  8,
		VerifySourceAddress: t.verifySourceAddress,
		ConnContext:         t.connContext,
	}
	t.quic = quicEndpoint{endpoint, t.shortenTimeoutUnderLoad(carrierConfig())}
	t.registry.init(t.selfFingerprint)
	t.ctx, t.cancel = context.WithCancelCause(context.Background())
	if t.pauses != nil {
		t.wg.Go(func() { t.pauses.run(t.ctx) })
	}
	t.openTCP()
	return t, nil
}

// Handle registers the handler for streams of kind k that Config.Admit allows. h owns the stream until it returns, and
// its context ends with the connection. A nil h removes the registration. Registering a kind twice is a programming
// error and panics. So does registering KindLink, which is reserved for the link's own control stream.
func (t *Transport) Handle(k Kind, h func(ctx context.Context, s *Stream)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if h == nil {
		delete(t.handlers, k)
		return
	}
	if _, dup := t.handlers[k]; dup || k == KindLink {
		panic(fmt.Sprintf("link: stream kind %v registered twice or reserved", k))
	}
	t.handlers[k] = h
}

// HandleDatagram is like Handle, for datagrams of kind k. h runs on the receive loop of the peer's connection, and must
// not block or retain p. from is the peer's advertised address if the peer belongs to this node's site, and otherwise
// the source address of its packets.
func (t *Transport) HandleDatagram(k Kind, h func(peer identity.Peer, from string, p []byte)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if h == nil {
		delete(t.datagrams, k)
		return
	}
	if _, dup := t.datagrams[k]; dup || k == KindLink {
		panic(fmt.Sprintf("link: datagram kind %v registered twice or reserved", k))
	}
	t.datagrams[k] = h
}

func (t *Transport) handlerOf(k Kind) (handler, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, ok := t.handlers[k]
	return h, ok
}

func (t *Transport) datagramHandlerOf(k Kind) (datagramHandler, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, ok := t.datagrams[k]
	return h, ok
}

// Addr is the bound UDP address.
func (t *Transport) Addr() net.Addr { return t.socket.LocalAddr() }

// Advertise returns the address at which other nodes should reach this one.
func (t *Transport) Advertise() string { return t.advertise }

// Run accepts connections and monitors the established ones. It returns nil when ctx ends or the transport is closed,
// and an error if the socket fails. Established connections stay open until Close.
func (t *Transport) Run(ctx context.Context) error {
	if t.ctx.Err() != nil {
		return nil
	}
	if !t.running.CompareAndSwap(false, true) {
		return errors.New("link: already running")
	}
	defer t.running.Store(false)

	listeners, err := t.listenQUIC()
	if err != nil {
		if t.ctx.Err() != nil {
			return nil
		}
		return fmt.Errorf("link listen: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(t.ctx, cancel)
	defer stop()
	defer cancel()
	errs := make([]error, len(listeners))
	var loops sync.WaitGroup
	loops.Go(func() { t.monitor(ctx) })
	loops.Go(func() { t.saveKnownAddrs(ctx) })
	for i, listener := range listeners {
		loops.Go(func() {
			defer cancel()
			errs[i] = errors.Join(t.acceptConnections(ctx, listener), listener.Close())
		})
	}
	loops.Wait()
	return errors.Join(errors.Join(errs...), t.limiter.known.save())
}

// listenQUIC starts a QUIC listener for each carrier.
func (t *Transport) listenQUIC() ([]carrierListener, error) {
	udp, err := t.quic.Listen(t.serverTLS)
	if err != nil {
		return nil, err
	}
	if t.tcp == nil {
		return []carrierListener{udp}, nil
	}
	tcp, err := t.tcp.quic.Listen(t.serverTLS)
	if err != nil {
		return nil, errors.Join(err, udp.Close())
	}
	return []carrierListener{udp, tcp}, nil
}

// acceptConnections starts a goroutine for each incoming connection. Accept returns a connection once the first message
// of its QUIC handshake is complete, which is also the earliest time at which it can be closed. t.limiter bounds the
// number of unauthenticated connections.
func (t *Transport) acceptConnections(ctx context.Context, l carrierListener) error {
	for {
		q, err := l.Accept(ctx)
		if ctx.Err() != nil || t.ctx.Err() != nil {
			if q != nil {
				_ = q.CloseWithError(codeShutdown, "")
			}
			return nil
		}
		if err != nil {
			return fmt.Errorf("link accept: %w", err)
		}
		if u, ok := q.RemoteAddr().(*tunnel); ok {
			u.quicConn.Store(&q)
		}
		if !t.start(func() { t.serveIncoming(q) }) {
			_ = q.CloseWithError(codeShutdown, "")
		}
	}
}

// isMonitoring reports whether Run's monitor loop is tracking the liveness of connections.
func (t *Transport) isMonitoring() bool { return t.running.Load() }

// sameSite reports whether a peer is a node of this node's own site.
func (t *Transport) sameSite(p identity.Peer) bool {
	// chain is this node's own certificate chain, leaf first.
	chain := t.cfg.Chain()
	return p.Role == identity.RoleNode && len(chain) > 0 && chain[0].Role() == identity.RoleNode &&
		chain[0].Site() == p.Site
}

// start runs f in a goroutine that Close waits for. If the transport is closed, it returns false without running f.
func (t *Transport) start(f func()) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return false
	}
	t.wg.Go(f)
	return true
}

// monitor checks the established connections four times a second, and closes expired ones. It pings a silent
// connection, with enough padding that a restarted peer answers with a QUIC stateless reset. Once a minute it calls
// readmit, which checks that each peer is still trusted, and saves the known addresses (see Open).
func (t *Transport) monitor(ctx context.Context) {
	lastTick, lastVerified := time.Now(), time.Now()
	for task.Tick(ctx, monitorInterval) {
		now := time.Now()
		// If this process was paused or starved of CPU, silence says nothing about the peers.
		paused := now.Sub(lastTick) > 4*monitorInterval
		lastTick = now
		conns, _ := t.registry.snapshot()
		for _, c := range conns {
			c.checkLiveness(now, paused)
			c.closeIfExpired(now)
		}
		if now.Sub(lastVerified) >= reverifyPeriod {
			lastVerified = now
			t.readmit(conns)
			_ = t.reconcileTCPListener() // TCPStatus shows the error
		}
	}
}

// Close closes all connections, notifies the peers, closes the socket, and waits for all goroutines of the transport,
// including handlers. Undelivered stream data is lost, so a caller that needs delivery must wait for a reply first. A
// second Close returns the result of the first.
func (t *Transport) Close() error {
	t.closeOnce.Do(func() {
		t.mu.Lock()
		t.closed = true
		t.mu.Unlock()
		t.cancel(net.ErrClosed)
		conns, _ := t.registry.snapshot()
		for _, c := range conns {
			c.close(codeShutdown)
		}
		_ = t.reconcileTCPListener() // closes the port, which cannot fail
		t.wg.Wait()
		if err := t.quic.Close(); err != nil {
			t.closeErr = fmt.Errorf("link close: %w", err)
		}
		if t.tcp != nil {
			t.closeErr = errors.Join(t.closeErr, t.tcp.close())
		}
		if t.cfg.PacketConn == nil {
			if err := t.socket.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
				t.closeErr = errors.Join(t.closeErr, fmt.Errorf("link close socket: %w", err))
			}
		}
	})
	return t.closeErr
}
