package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"fengsui/internal/descriptors"
	"fengsui/node/infra/httpstop"
)

// socketPathMax is the size of sun_path on Linux, minus the terminating zero.
const socketPathMax = 107

// Config configures a Server.
type Config struct {
	Socket  string       // path of the unix socket; its directory must exist and be 0700
	Handler http.Handler // serves the API's routes; the function Handler builds it
	Logger  *slog.Logger // nil = discard
	Owner   int          // uid that may call besides root; the node's own
	// WithActor records the caller in a call's context, as the actor of everything done in it. It may be nil.
	WithActor func(ctx context.Context, uid int) context.Context
	// IOTimeout is how long a caller may take to send a request or to read each write; 0 = 30 s. It does not limit how
	// long a call may run.
	IOTimeout time.Duration
}

// Server serves the API on the local unix socket.
type Server struct {
	cfg       Config
	ln        net.Listener
	http      *http.Server
	stop      context.CancelCauseFunc // cancels running calls, such as those that follow a log
	callSlots chan struct{}

	closeOnce sync.Once
}

// Open listens on the socket. The caller holds the data directory's lock, so a socket file left by a crash is removed.
// Nothing is served before Run.
func Open(cfg Config) (*Server, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.IOTimeout == 0 {
		cfg.IOTimeout = ioTimeout
	}
	if len(cfg.Socket) > socketPathMax {
		return nil, Problemf(CodeBadRequest, "choose a shorter data directory",
			"the path of the API socket %s is %d bytes long, the system allows %d", cfg.Socket, len(cfg.Socket),
			socketPathMax)
	}
	if err := os.Remove(cfg.Socket); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("remove the old API socket: %w", err)
	}
	ln, err := net.Listen("unix", cfg.Socket)
	if err != nil {
		return nil, fmt.Errorf("listen on the API socket: %w", err)
	}
	if err := os.Chmod(cfg.Socket, 0o600); err != nil {
		return nil, errors.Join(fmt.Errorf("protect the API socket: %w", err), ln.Close())
	}
	base, stop := context.WithCancelCause(context.Background())
	s := &Server{cfg: cfg, ln: ln, stop: stop, callSlots: make(chan struct{}, callsMax)}
	s.http = &http.Server{
		Handler:           Localized(s.guard(cfg.Handler)),
		ReadHeaderTimeout: cfg.IOTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    headerBytesMax,
		BaseContext:       func(net.Listener) context.Context { return base },
		ConnContext:       withPeer,
		ErrorLog:          slog.NewLogLogger(cfg.Logger.Handler(), slog.LevelDebug),
	}
	httpstop.CloseUnusedConns(s.http)
	return s, nil
}

// Run serves until ctx ends, then refuses new calls, ends the running ones and returns nil.
func (s *Server) Run(ctx context.Context) error {
	served := make(chan error, 1)
	go func() { served <- s.http.Serve(descriptors.KeepAccepting(s.ln)) }() // waited for below
	select {
	case err := <-served:
		s.stop(http.ErrServerClosed)
		if errors.Is(err, http.ErrServerClosed) {
			return nil
		}
		return fmt.Errorf("serve the API: %w", err)
	case <-ctx.Done():
	}
	err := s.Close()
	if end := <-served; !errors.Is(end, http.ErrServerClosed) {
		err = errors.Join(err, end)
	}
	return err
}

// Close stops listening, cancels running calls and waits for them. Closing the listener removes the socket file. A
// second call returns nil.
func (s *Server) Close() error {
	var err error
	s.closeOnce.Do(func() {
		s.stop(http.ErrServerClosed)
		ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
		defer cancel()
		if e := s.http.Shutdown(ctx); e != nil {
			err = errors.Join(fmt.Errorf("end running API calls: %w", e), s.http.Close())
		}
		if e := s.ln.Close(); e != nil && !errors.Is(e, net.ErrClosed) {
			err = errors.Join(err, fmt.Errorf("close the API socket: %w", e))
		}
	})
	return err
}

type peerKey struct{}

// peer is the process at the other end of a connection, as reported by the kernel.
type peer struct {
	uid int
	err error
}

func withPeer(ctx context.Context, c net.Conn) context.Context {
	uid, err := peerUID(c)
	return context.WithValue(ctx, peerKey{}, peer{uid, err})
}

// timedBody is a request body that must arrive within the I/O timeout.
//
// http.Server.ReadTimeout cannot be used for this. Its deadline also applies to the background read with which the
// server detects a disconnect, so it would end every call that runs for longer than the timeout.
type timedBody struct {
	io.ReadCloser
	controller *http.ResponseController
}

func (s *Server) withReadTimeout(w http.ResponseWriter, body io.ReadCloser) io.ReadCloser {
	controller := http.NewResponseController(w)
	if body == http.NoBody {
		return body
	}
	// This fails only for a test's recorder, which has no connection to limit.
	_ = controller.SetReadDeadline(time.Now().Add(s.cfg.IOTimeout))
	return timedBody{body, controller}
}

// Read reads from the body, and clears the deadline when the body ends.
func (b timedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != nil {
		_ = b.controller.SetReadDeadline(time.Time{})
	}
	return n, err
}

// timedWriter limits how long a caller may take to read each write.
type timedWriter struct {
	http.ResponseWriter
	timeout time.Duration
}

// Write sets a new write deadline and writes p.
func (w timedWriter) Write(p []byte) (int, error) {
	// fails only for a test's recorder
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(w.timeout))
	return w.ResponseWriter.Write(p)
}

// Unwrap lets http.ResponseController reach the connection.
func (w timedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// guard admits only the owner and root, and limits concurrent calls and body sizes. It converts a handler's panic into
// an error response (a Problem).
func (s *Server) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who, ok := r.Context().Value(peerKey{}).(peer)
		isRootOrOwner := who.uid == 0 || who.uid == s.cfg.Owner
		if !ok || who.err != nil || !isRootOrOwner {
			s.cfg.Logger.Warn("refused a local API caller", "uid", who.uid, "error", who.err)
			Refuse(w, Problemf(CodeNotAllowed, "run the command as the user that runs the node, or as root",
				"the local API serves its owner only"))
			return
		}
		select {
		case s.callSlots <- struct{}{}:
			defer func() { <-s.callSlots }()
		default:
			Refuse(w, Problemf(CodeBusy, "try again in a moment", "more than %d calls at once", callsMax))
			return
		}
		w = timedWriter{w, s.cfg.IOTimeout}
		defer func() {
			if p := recover(); p != nil {
				s.cfg.Logger.Error("local API handler panicked", "route", r.Pattern, "panic", fmt.Sprint(p))
				Refuse(w, Problemf(CodeInternal, "this is a bug: please report it", "internal error in the node"))
			}
		}()
		r.Body = http.MaxBytesReader(w, s.withReadTimeout(w, r.Body), BodyLimit(r, BodyBytesMax))
		ctx := WithCaller(r.Context(), &Caller{UID: who.uid})
		if s.cfg.WithActor != nil {
			ctx = s.cfg.WithActor(ctx, who.uid)
		}
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}
