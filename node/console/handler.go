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

// policy lets a page run only what it came with: no script or style from elsewhere or inline, no frame around it, no request to outside.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; font-src 'self'; connect-src 'self'; " +
	"manifest-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// quietHeader marks calls that a page makes by itself: they do not keep a session awake.
const quietHeader = "Fengsui-Quiet"

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle(api.Prefix+"/", s.calls(s.cfg.API))
	mux.Handle(api.RouteTAXII, s.calls(s.cfg.API))
	if s.cfg.Console != nil {
		mux.Handle("/", newPages(s.cfg.Console))
	}
	origins := http.NewCrossOriginProtection()
	origins.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.refusals.note("origin", "from", r.RemoteAddr)
		api.Problemf(api.CodeNotAllowed, "", "a page of another origin may not make this call").ServeHTTP(w, r)
	}))
	return api.Localized(s.headers(patient(origins.Handler(mux))))
}

func (s *Server) headers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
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

// calls finds out who makes a call before the API looks at it.
func (s *Server) calls(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		who := s.caller(r)
		limits, client := s.strangers, source(who.From)
		if who.Session != nil {
			limits, client = s.known, fmt.Sprint("account ", who.Session.Account.Number)
		} else if s.cfg.Platform != nil {
			if code := s.cfg.Platform(who.Secret); code != "" {
				limits, client = s.platforms, "platform "+code
			}
		}
		leave, ok := limits.enter(client, time.Now())
		if !ok {
			s.refusals.note("rate", "client", client, "from", who.From)
			w.Header().Set("Retry-After", "1")
			api.Problemf(api.CodeBusy, "try again in a moment", "more calls than the node takes from one client").ServeHTTP(w, r)
			return
		}
		defer leave()
		defer func() {
			if p := recover(); p != nil {
				s.cfg.Logger.Error("an API call panicked", "route", r.Pattern, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
				api.Problemf(api.CodeInternal, "this is a bug: please report it", "the call broke inside the node").ServeHTTP(w, r)
			}
		}()
		ctx := api.WithCaller(r.Context(), who)
		if who.Session != nil && s.cfg.Acting != nil {
			ctx = s.cfg.Acting(ctx, who.Session)
		}
		r = r.WithContext(ctx)
		r.Body = http.MaxBytesReader(w, r.Body, api.BodyLimit(r, bodyBytesMax))
		answer := &observed{ResponseWriter: w}
		next.ServeHTTP(answer, r)
		if reason := reasons[answer.status]; reason != "" {
			s.refusals.note(reason, "client", client, "from", who.From, "route", r.Pattern)
		}
	})
}

// reasons names the API's refusals that somebody who watches for attacks wants counted.
var reasons = map[int]string{
	http.StatusForbidden: "right", http.StatusBadRequest: "input", http.StatusUnprocessableEntity: "input", http.StatusRequestEntityTooLarge: "input",
}

// observed notes the status of an answer.
type observed struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (w *observed) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *observed) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (s *Server) caller(r *http.Request) *api.Caller {
	who := &api.Caller{From: addrOf(r.RemoteAddr), Anonymous: true}
	who.Certificate, _ = r.Context().Value(certificateKey{}).(*tlcp.Certificate)
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		who.Secret = token
	} else if _, token, ok := r.BasicAuth(); ok && strings.HasPrefix(r.URL.Path, api.RouteTAXII) { // all that many of its clients can do
		who.Secret = token
	} else if c, err := r.Cookie(api.Cookie); err == nil {
		who.Secret = c.Value
	}
	awake := r.Header.Get(quietHeader) == "" && r.Header.Get("Accept") != "text/event-stream"
	session, err := who.SessionIn(s.cfg.People, awake)
	if err != nil {
		return who
	}
	who.Session, who.Anonymous = session, false
	return who
}

// patient bounds how long a client may take to send a body, even one that nobody wants, and to take each piece of the answer.
func patient(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 {
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(sendTimeout)) // the API lifts it when it has the body
		}
		next.ServeHTTP(slowly{w}, r)
		if api.EndedEarly(w) && r.Header.Get("Sec-Fetch-Mode") != "" {
			// A page cannot read the trailer that says so: its download has to fail, or half a file would pass for the whole.
			_ = slowly{w}.FlushError() // without any answer it would ask again
			slowly{w}.until(time.Unix(1, 0))
			return
		}
		slowly{w}.until(time.Now().Add(sendTimeout)) // for what is still in the buffer
	})
}

// slowly gives a browser some time for each thing that it is sent, and no more. Between them there is no deadline: HTTP/2 would end a quiet stream at it.
type slowly struct{ http.ResponseWriter }

func (w slowly) until(t time.Time) {
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(t) // on a closed connection the write fails as well
}

// Write implements http.ResponseWriter.
func (w slowly) Write(b []byte) (int, error) {
	w.until(time.Now().Add(sendTimeout))
	defer w.until(time.Time{})
	return w.ResponseWriter.Write(b)
}

// FlushError is what http.ResponseController flushes with.
func (w slowly) FlushError() error {
	w.until(time.Now().Add(sendTimeout))
	defer w.until(time.Time{})
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (w slowly) Unwrap() http.ResponseWriter { return w.ResponseWriter }
