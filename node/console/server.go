package console

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"fengsui/gmcrypto/tlcp"
	"fengsui/internal/descriptors"
	"fengsui/node/auth/user"
	"fengsui/node/infra/httpstop"
)

// Server limits. A call is an HTTP request, and the limits on connections and calls count those that are in progress at
// once. A platform is a third-party system that calls the API with a token.
const (
	headerBytesMax              = 64 << 10 // a search of 16 KiB fits, however it is escaped
	bodyBytesMax                = 48 << 20 // a rule set of 32 MiB as base64 fits
	ioTimeout                   = 30 * time.Second
	idleTimeout                 = 2 * time.Minute
	shutdownTimeout             = 3 * time.Second
	connsMax                    = 4096
	connsPerAddressMax          = 256 // enough for an office behind NAT, but not for a flood
	callsMax                    = 1024
	callsPerAccountMax          = 128 // including the account's long-lived streaming calls
	anonymousCallsMax           = 1024
	anonymousCallsPerAddressMax = 32

	callsPerPlatformMax = 16
	rateDefault         = 500
)

// Config configures a Server.
type Config struct {
	Listen  string                         // TCP address
	Clients []netip.Prefix                 // allowed client networks; empty = all
	TLS     *tls.Config                    // nil: plain HTTP, on loopback only
	TLCP    func() (*tlcp.Identity, error) // the node's identity for TLCP clients, on the same port; nil: TLS only

	SkipClientCertificates bool                // do not request certificates from TLCP clients
	ClientAuthorities      []*tlcp.Certificate // CAs named in the certificate request

	// Rate limits the calls per second of each account, and the new connections per second of each address.
	// Unauthenticated clients may make a tenth as many calls. 0 means rateDefault.
	Rate  int
	API   http.Handler
	Users *user.Service
	// PlatformForToken returns the third-party platform that has secret as its token, or "" if there is none. It may be
	// nil.
	PlatformForToken func(secret string) string
	// WithActor returns a context that attributes a call's actions to the session's user.
	WithActor func(ctx context.Context, s *user.Session) context.Context
	Console   fs.FS // the pages; nil: serve only the API
	Logger    *slog.Logger
}

// Server serves the console's pages and the API.
type Server struct {
	cfg     Config
	ln      net.Listener
	http    *http.Server
	baseCtx context.Context
	stop    context.CancelCauseFunc

	// connections limits TCP connections. authenticated and anonymous limit calls. They are separate, so that
	// unauthenticated clients cannot use up the slots of logged-in users.
	connections, authenticated, anonymous *limiter
	platforms                             *limiter // limits the calls of third-party platforms, also separately
	refusals                              refusalCounter
}

// Open binds the listen address. Nothing is served before Run.
func Open(cfg Config) (*Server, error) {
	ln, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("listen for the console: %w; change console.listen or free the port", err)
	}
	if a, ok := ln.Addr().(*net.TCPAddr); cfg.TLS == nil && (!ok || !a.IP.IsLoopback()) {
		return nil, errors.Join(fmt.Errorf("the console would be served without TLS on %s: only loopback may be",
			ln.Addr()), ln.Close())
	}
	if cfg.TLS != nil {
		cfg.TLS = cfg.TLS.Clone()
		cfg.TLS.MinVersion = tls.VersionTLS13
		cfg.TLS.NextProtos = []string{"h2", "http/1.1"}
	}
	rate := cmp.Or(cfg.Rate, rateDefault)
	s := &Server{
		cfg:           cfg,
		ln:            ln,
		refusals:      refusalCounter{log: cfg.Logger, counts: map[string]uint64{}, logged: map[string]time.Time{}},
		connections:   newLimiter(rate, connsPerAddressMax, connsMax),
		authenticated: newLimiter(rate, callsPerAccountMax, callsMax),
		anonymous:     newLimiter(rate/10, anonymousCallsPerAddressMax, anonymousCallsMax),
		// There is no total limit, because a site has few platforms.
		platforms: newLimiter(rate, callsPerPlatformMax, math.MaxInt),
	}
	s.baseCtx, s.stop = context.WithCancelCause(context.Background())
	s.http = &http.Server{
		Handler: s.handler(), ReadHeaderTimeout: ioTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: headerBytesMax,
		BaseContext: func(net.Listener) context.Context { return s.baseCtx },
		ConnContext: withCertificate,
		ErrorLog:    slog.NewLogLogger(cfg.Logger.Handler(), slog.LevelDebug),
	}
	httpstop.CloseUnusedConns(s.http)
	return s, nil
}

// Addr returns the bound address.
func (s *Server) Addr() net.Addr { return s.ln.Addr() }

// URL returns the console's address for a browser on this machine.
func (s *Server) URL() string {
	scheme := "https"
	if s.cfg.TLS == nil {
		scheme = "http"
	}
	a, _ := netip.ParseAddrPort(s.ln.Addr().String())
	if a.Addr().IsUnspecified() {
		return fmt.Sprintf("%s://localhost:%d", scheme, a.Port())
	}
	return scheme + "://" + a.String()
}

// Run serves until ctx ends, and then gives running calls up to shutdownTimeout to finish.
func (s *Server) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	ln := &listener{Listener: descriptors.Limit(s.ln, descriptors.Console), server: s, ready: make(chan net.Conn)}
	served := make(chan error, 1)
	wg.Go(func() { ln.run(s.baseCtx) })
	wg.Go(func() { served <- s.http.Serve(ln) })
	select {
	case err := <-served:
		return errors.Join(fmt.Errorf("serve the console: %w", err), s.Close())
	case <-ctx.Done():
	}
	err := s.Close()
	if end := <-served; !errors.Is(end, http.ErrServerClosed) && !errors.Is(end, net.ErrClosed) {
		err = errors.Join(err, end)
	}
	return err
}

// Close shuts down the listener and all connections. A second call returns nil.
func (s *Server) Close() error {
	s.stop(http.ErrServerClosed)
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = s.http.Close()
	}
	if e := s.ln.Close(); e != nil && !errors.Is(e, net.ErrClosed) {
		err = errors.Join(err, e)
	}
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
