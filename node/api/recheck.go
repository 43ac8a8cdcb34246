package api

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/auth/user"
)

const (
	// recheckInterval is how often the rights of a long call are checked while it sends nothing.
	recheckInterval = time.Second
	// recheckBytes is the maximum number of bytes that a stream sends between checks.
	recheckBytes = 64 << 10
)

// recheckRights ends a call when its caller loses the session, or a right on which the call relies.
func (ro *Router) recheckRights(ctx huma.Context, next func(huma.Context)) {
	o := OperationOf(ctx)
	who := CallerOf(ctx.Context())
	// o.Need is the right that the route requires. Routes that need no right are not checked again, because some of
	// them end or renew the caller's own session.
	if o.Need == "" || !ro.canRecheck(who) {
		next(ctx)
		return
	}
	// This copy of the caller records every further right that the handler relies on, so that check covers those too.
	tracked := *who
	tracked.usedRights = &rightSet{}
	check := func() *Problem { return ro.currentRefusal(&tracked, o) }

	// If the request has a body, check once more before the handler runs, because the body may have taken many seconds
	// to arrive.
	r, w := humago.Unwrap(ctx)
	if r.ContentLength != 0 {
		if p := check(); p != nil {
			Refuse(w, p)
			return
		}
	}
	// A short call that changes something is not checked again. It was allowed when it began, and its caller must learn
	// the outcome.
	if r.Method != http.MethodGet && !o.ReadOnly && !o.LongRunning && respondsWithJSON(ctx.Operation()) {
		next(ctx)
		return
	}
	ServeWhileAllowed(huma.WithContext(ctx, WithCaller(ctx.Context(), &tracked)), check, next)
}

// canRecheck reports whether the caller has presented a credential that can be looked up again. The local operator has
// no such credential. Neither has a call that the node makes itself after a second person has approved it.
func (ro *Router) canRecheck(who *Caller) bool {
	if ro.Core.Users == nil || who == nil || who.Session == nil {
		return false
	}
	return who.Secret != "" || who.Certificate != nil
}

// currentRefusal looks the caller's session up again, and returns why a running call may not continue, or nil. It uses
// no cache, so a change that this node has applied always counts.
func (ro *Router) currentRefusal(who *Caller, o *Operation) *Problem {
	// The argument false keeps the lookup from counting as user activity, so an idle session still locks.
	session, err := who.SessionIn(ro.Core.Users, false)
	if err != nil {
		return (&Caller{Anonymous: true}).Refusal(o)
	}
	// Ignore the lock of an idle session. A locked console keeps its open streams, so that it still sounds alerts for
	// the staff on duty.
	session.Locked = false
	current := &Caller{Session: session}
	if p := current.Refusal(o); p != nil {
		return p
	}
	for _, right := range who.usedRights.list() {
		if p := current.Refusal(&Operation{Need: right}); p != nil {
			return p
		}
	}
	return nil
}

// rightSet collects the rights that a call has relied on besides that of its route. A nil set collects nothing.
type rightSet struct {
	mu     sync.Mutex
	rights []user.Right
}

func (s *rightSet) add(right user.Right) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.rights, right) {
		s.rights = append(s.rights, right)
	}
}

func (s *rightSet) list() []user.Right {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.rights)
}

// ServeWhileAllowed runs next, and calls check before anything is sent. Once check returns a problem, nothing more is
// sent and the call's context ends. The caller gets the problem as the answer or, if the answer has begun, in the
// trailer Fengsui-End.
func ServeWhileAllowed(ctx huma.Context, check func() *Problem, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	callCtx, cancel := context.WithCancel(ctx.Context())
	out := &checkedWriter{ResponseWriter: w, check: check, cancel: cancel}

	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	if OperationOf(ctx).LongRunning {
		watcher.Go(func() { out.checkPeriodically(callCtx) })
	}
	next(humago.NewContext(ctx.Operation(), r.WithContext(callCtx), out))
	out.finish()
}

// checkedWriter passes an answer on for as long as its caller is allowed to have it.
type checkedWriter struct {
	http.ResponseWriter
	check  func() *Problem
	cancel context.CancelFunc

	statusSent bool // the status has been sent
	// nextWritePrechecked lets the first Write of a response that is not a stream skip the check. The check before the
	// status covers that Write too, because a status of 200 without its body would look like an empty result.
	nextWritePrechecked bool

	mu      sync.Mutex
	refusal *Problem // final once it is set
}

// recheck returns why the call may not go on, or nil.
func (w *checkedWriter) recheck() *Problem {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.refusal == nil {
		w.refusal = w.check()
	}
	if w.refusal != nil {
		w.cancel()
	}
	return w.refusal
}

func (w *checkedWriter) checkPeriodically(ctx context.Context) {
	ticker := time.NewTicker(recheckInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			if w.recheck() != nil {
				return
			}
		}
	}
}

// isStream reports whether the response is a stream. Only streams declare the trailer that reports an early end.
func (w *checkedWriter) isStream() bool { return w.Header().Get("Trailer") == trailerEnd }

// WriteHeader implements http.ResponseWriter.
func (w *checkedWriter) WriteHeader(status int) {
	if w.statusSent || w.recheck() != nil {
		return
	}
	w.statusSent = true
	w.nextWritePrechecked = !w.isStream()
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *checkedWriter) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.nextWritePrechecked {
		w.nextWritePrechecked = false
		return w.ResponseWriter.Write(b)
	}
	written := 0
	for piece := range slices.Chunk(b, recheckBytes) {
		if p := w.recheck(); p != nil {
			return written, p
		}
		n, err := w.ResponseWriter.Write(piece)
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// FlushError implements flushing for http.ResponseController.
func (w *checkedWriter) FlushError() error {
	w.WriteHeader(http.StatusOK)
	if !w.statusSent {
		return w.recheck()
	}
	w.nextWritePrechecked = false
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (w *checkedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// finish tells the caller why the call was ended, if it was.
func (w *checkedWriter) finish() {
	w.mu.Lock()
	refusal := w.refusal
	w.mu.Unlock()
	switch {
	// The call was allowed to the end, so there is nothing to report.
	case refusal == nil:
	case !w.statusSent:
		// Nothing has been sent yet. Remove the headers of the intended response, and send the refusal instead.
		for _, name := range []string{"Content-Disposition", "Content-Length", "ETag", "Trailer", trailerEnd} {
			w.Header().Del(name)
		}
		Refuse(w.ResponseWriter, refusal)
	case w.isStream():
		w.Header().Set(trailerEnd, refusal.Message)
	default:
		// The prefix lets net/http send a trailer that was not declared in advance.
		w.Header().Set(http.TrailerPrefix+trailerEnd, refusal.Message)
	}
}
