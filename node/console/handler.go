package console

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"fengsui/gmcrypto/tlcp"
	"fengsui/node/api"
)

// contentSecurityPolicy allows a page to load only its own resources: no external or inline scripts or styles, no
// framing, and no requests to other origins.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; font-src 'self'; connect-src 'self'; " +
	"manifest-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// backgroundCallHeader marks a page's background calls, which do not reset the session's idle timeout.
const backgroundCallHeader = "Fengsui-Quiet"

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle(api.Prefix+"/", s.apiMiddleware(s.cfg.API))
	mux.Handle(api.RouteTAXII, s.apiMiddleware(s.cfg.API))
	if s.cfg.Console != nil {
		mux.Handle("/", newPages(s.cfg.Console))
	}
	origins := http.NewCrossOriginProtection()
	origins.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.refusals.record("origin", "from", r.RemoteAddr)
		api.Problemf(api.CodeNotAllowed, "", "a page of another origin may not make this call").ServeHTTP(w, r)
	}))
	return api.Localized(s.withSecurityHeaders(withDeadlines(origins.Handler(mux))))
}

func (s *Server) withSecurityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", contentSecurityPolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Permissions-Policy", "camera=(), microphone=(), geolocation=()")
		if s.cfg.TLS != nil {
			h.Set("Strict-Transport-Security", "max-age=31536000; includeSubDomains")
		}
		next.ServeHTTP(w, r)
	})
}

// apiMiddleware identifies and rate-limits the caller before passing a request to the API. It also bounds the body,
// recovers from panics and counts refusals.
func (s *Server) apiMiddleware(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		caller := s.identifyCaller(r)
		// Choose the rate limiter, and the key by which it identifies the client. A logged-in user is identified by
		// account. A third-party platform, which is an external system with an API token, is identified by its code.
		// Any other caller is identified by its address.
		limiter, client := s.anonymous, clientKey(caller.From)
		if caller.Session != nil {
			limiter, client = s.authenticated, fmt.Sprint("account ", caller.Session.Account.Number)
		} else if s.cfg.PlatformForToken != nil {
			if code := s.cfg.PlatformForToken(caller.Secret); code != "" {
				limiter = s.platforms
				client = "platform " + code
			}
		}
		release, ok := limiter.acquire(client, time.Now())
		if !ok {
			s.refusals.record("rate", "client", client, "from", caller.From)
			w.Header().Set("Retry-After", "1")
			api.Problemf(api.CodeBusy,
				"try again in a moment", "too many calls from one client").ServeHTTP(w, r)
			return
		}
		defer release()
		defer func() {
			if p := recover(); p != nil {
				s.cfg.Logger.Error("an API call panicked", "route", r.Pattern, "panic", fmt.Sprint(p),
					"stack", string(debug.Stack()))
				api.Problemf(api.CodeInternal, "this is a bug: please report it",
					"internal error in the node").ServeHTTP(w, r)
			}
		}()
		ctx := api.WithCaller(r.Context(), caller)
		if caller.Session != nil && s.cfg.WithActor != nil {
			ctx = s.cfg.WithActor(ctx, caller.Session)
		}
		r = r.WithContext(ctx)
		r.Body = http.MaxBytesReader(w, r.Body, api.BodyLimit(r, bodyBytesMax))
		recorder := &statusRecorder{ResponseWriter: w}
		next.ServeHTTP(recorder, r)
		if reason := refusalReasons[recorder.status]; reason != "" {
			s.refusals.record(reason, "client", client, "from", caller.From, "route", r.Pattern)
		}
	})
}

// refusalReasons maps the API's error statuses that may indicate an attack to the reason under which they are counted.
var refusalReasons = map[int]string{
	http.StatusForbidden:             "right",
	http.StatusBadRequest:            "input",
	http.StatusUnprocessableEntity:   "input",
	http.StatusRequestEntityTooLarge: "input",
}

// statusRecorder records the status code of a response.
type statusRecorder struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (r *statusRecorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (r *statusRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// identifyCaller finds the caller's session from a bearer token, a Basic password or a cookie. Without a valid session,
// the caller is anonymous.
func (s *Server) identifyCaller(r *http.Request) *api.Caller {
	caller := &api.Caller{From: addrOf(r.RemoteAddr), Anonymous: true}
	caller.Certificate, _ = r.Context().Value(certificateKey{}).(*tlcp.Certificate)
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		caller.Secret = token
	} else if _, token, ok := r.BasicAuth(); ok && strings.HasPrefix(r.URL.Path, api.RouteTAXII) {
		// many TAXII clients support only Basic authentication
		caller.Secret = token
	} else if c, err := r.Cookie(api.Cookie); err == nil {
		caller.Secret = c.Value
	}
	// Background calls and event streams are not user activity, so they do not reset the session's idle timeout.
	keepAlive := r.Header.Get(backgroundCallHeader) == "" && r.Header.Get("Accept") != "text/event-stream"
	session, err := caller.SessionIn(s.cfg.Users, keepAlive)
	if err != nil {
		return caller
	}
	caller.Session = session
	caller.Anonymous = false
	return caller
}

// withDeadlines bounds how long a client may take to send a body, even one that the handler does not read, and to
// receive each part of the response.
func withDeadlines(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 {
			// the API clears the deadline once it has read the body
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(ioTimeout))
		}
		next.ServeHTTP(deadlineWriter{w}, r)
		if api.EndedEarly(w) && r.Header.Get("Sec-Fetch-Mode") != "" {
			// The response is incomplete, and Sec-Fetch-Mode shows that the client is a browser. A browser page cannot
			// read the HTTP trailer that reports an incomplete response. Make the download fail, or a partial file
			// would look complete.
			_ = deadlineWriter{w}.FlushError() // without any response the browser would retry
			// A deadline in the past aborts the response.
			deadlineWriter{w}.setDeadline(time.Unix(1, 0))
			return
		}
		deadlineWriter{w}.setDeadline(time.Now().Add(ioTimeout)) // for data that is still buffered
	})
}

// deadlineWriter sets a deadline for each write and flush. It clears the deadline in between, because HTTP/2 would
// otherwise end an idle stream.
type deadlineWriter struct{ http.ResponseWriter }

func (w deadlineWriter) setDeadline(t time.Time) {
	// on a closed connection the write fails as well
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(t)
}

// Write implements http.ResponseWriter.
func (w deadlineWriter) Write(b []byte) (int, error) {
	w.setDeadline(time.Now().Add(ioTimeout))
	defer w.setDeadline(time.Time{})
	return w.ResponseWriter.Write(b)
}

// FlushError implements flushing for http.ResponseController.
func (w deadlineWriter) FlushError() error {
	w.setDeadline(time.Now().Add(ioTimeout))
	defer w.setDeadline(time.Time{})
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (w deadlineWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
