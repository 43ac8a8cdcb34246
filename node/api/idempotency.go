package api

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/gmcrypto"
	"fengsui/node/storage/idempotency"
)

const (
	HeaderIdempotencyKey = "Idempotency-Key"
	headerReplayed       = "Idempotent-Replayed"
)

// idempotent is middleware that makes a write safe to repeat. A request that repeats an Idempotency-Key gets the first
// request's response, and has no second effect.
//
// The response is kept only in this node's memory, because it may contain a secret. If the response is lost, the ledger
// (the site's replicated state store) still records that the write was done; see node/storage/idempotency.
func (ro *Router) idempotent(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	key := r.Header.Get(HeaderIdempotencyKey)
	switch {
	case !acceptsIdempotencyKey(ctx.Operation()):
		next(ctx)
		return
	case key == "": // the node may retry internally after a leader change, so generate a key
		next(huma.WithContext(ctx, idempotency.WithRequestKey(ctx.Context(), rand.Text())))
		return
	case len(key) > idempotencyKeyBytesMax:
		Refuse(w,
			Problemf(CodeBadRequest, "use a UUID", "an %s has at most %d bytes", HeaderIdempotencyKey,
				idempotencyKeyBytesMax))
		return
	}
	// Scope the key to the session, so that one caller cannot obtain another's response.
	if session := CallerOf(ctx.Context()).Session; session != nil {
		key = session.ID + " " + key
	}
	typed := typedRequestOf(ctx)
	requestHash := gmcrypto.SM3(fmt.Appendln(nil, r.Method, typed.target), typed.body)
	a, first := ro.idempotencyCache.begin(key, requestHash, time.Now())
	switch {
	case first:
		ro.runAttempt(a, ctx, next)
	case a.requestHash != requestHash:
		Refuse(w, Problemf(CodeKeyReused, "generate a new key for each request",
			"this %s was already used for another request", HeaderIdempotencyKey))
		return
	default:
		// This is a repeat of a known request, so it gets the response of the first attempt.
		w.Header().Set(headerReplayed, "true")
	}
	select {
	case <-a.done:
		a.response.sendTo(w)
	case <-ctx.Context().Done():
		Refuse(w, ro.Problem(ctx.Context(), ctx.Operation().OperationID, ctx.Context().Err()))
	}
}

// acceptsIdempotencyKey reports whether an operation accepts a key. It must be a write by an authenticated caller, with
// a buffered request body and a JSON response. Operations for third-party platforms (Platform) are excluded, because
// their calls can be repeated without a key.
func acceptsIdempotencyKey(o *huma.Operation) bool {
	op, _ := o.Metadata[MetaOperation].(*Operation)
	return o.Method != http.MethodGet && op != nil && !op.Public && !op.ReadOnly && !op.StreamsBody &&
		!op.Platform &&
		respondsWithJSON(o)
}

// runAttempt performs a write. It continues if the caller disconnects, so that the response is ready when the caller
// retries.
func (ro *Router) runAttempt(a *attempt, ctx huma.Context, next func(huma.Context)) {
	response := newRecording()
	// Start with an internal error, which remains the response if the handler panics.
	Refuse(response, Problemf(CodeInternal, "this is a bug: please report it", "internal error in the node"))
	defer func() { ro.idempotencyCache.end(a, response) }()

	detached, cancel := context.WithCancel(context.WithoutCancel(ctx.Context()))
	defer cancel()
	// The write is detached from the request's context, and is cancelled in only two cases. A long-running call ends
	// when its caller disconnects, and every call ends when the server shuts down.
	stop := context.AfterFunc(ctx.Context(), func() {
		if OperationOf(ctx).LongRunning || errors.Is(context.Cause(ctx.Context()), http.ErrServerClosed) {
			cancel()
		}
	})
	defer stop()
	// The ledger identifies the write by the key together with the request's hash.
	response = recordResponse(idempotency.WithRequestKey(detached, a.key+string(a.requestHash[:])), ctx, next)
}

// attemptCache holds the writes of the last few minutes, by idempotency key.
type attemptCache struct {
	mu            sync.Mutex
	byKey         map[string]*attempt
	completed     []*attempt // finished attempts whose response is retained, oldest first
	retainedBytes int
}

// attempt is one execution of a write. Repeats of the request wait for it and receive its response.
type attempt struct {
	key         string
	requestHash [32]byte
	began       time.Time
	done        chan struct{}
	response    *recording // set when done is closed
}

// size returns the approximate memory use of a finished attempt, in bytes. It allows 1 KiB for everything but the
// response body.
func (a *attempt) size() int { return a.response.Cap() + 1<<10 }

// begin returns the attempt for a key. first is true if the attempt is new, in which case the caller must run it. begin
// first evicts the responses that are too old or exceed the memory limit.
func (at *attemptCache) begin(key string, requestHash [32]byte, now time.Time) (a *attempt, first bool) {
	at.mu.Lock()
	defer at.mu.Unlock()
	// Evict from the oldest attempt onward, for as long as the cache is over its memory limit or the attempt is older
	// than cachedResponseTTL.
	evicted := 0
	for ; evicted < len(at.completed); evicted++ {
		overLimit := at.retainedBytes > cachedResponseBytesMax
		expired := now.Sub(at.completed[evicted].began) > cachedResponseTTL
		if !overLimit && !expired {
			break
		}
		at.retainedBytes -= at.completed[evicted].size()
		delete(at.byKey, at.completed[evicted].key)
	}
	at.completed = slices.Delete(at.completed, 0, evicted)
	if a := at.byKey[key]; a != nil {
		return a, false
	}
	a = &attempt{key: key, requestHash: requestHash, began: now, done: make(chan struct{})}
	at.byKey[key] = a
	return a, true
}

// end stores an attempt's response. After a temporary failure (5xx or 429) the key is forgotten, so that a retry runs
// again.
func (at *attemptCache) end(a *attempt, response *recording) {
	at.mu.Lock()
	defer at.mu.Unlock()
	a.response = response
	close(a.done)
	if response.status >= http.StatusInternalServerError || response.status == http.StatusTooManyRequests {
		delete(at.byKey, a.key)
		return
	}
	// Retain the response, and count it toward the memory limit.
	at.completed = append(at.completed, a)
	at.retainedBytes += a.size()
}

// recording is a buffered response that has not been sent.
type recording struct {
	bytes.Buffer
	header http.Header
	status int
}

func newRecording() *recording { return &recording{header: http.Header{}, status: http.StatusOK} }

// recordResponse runs the rest of the handler chain under ctx and returns the buffered response.
func recordResponse(ctx context.Context, call huma.Context, next func(huma.Context)) *recording {
	r, _ := humago.Unwrap(call)
	response := newRecording()
	next(humago.NewContext(call.Operation(), r.WithContext(ctx), response))
	return response
}

// Header implements http.ResponseWriter.
func (r *recording) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *recording) WriteHeader(status int) { r.status = status }

func (r *recording) sendTo(w http.ResponseWriter) {
	maps.Copy(w.Header(), r.header.Clone())
	w.WriteHeader(r.status)
	_, _ = w.Write(r.Bytes()) // fails only if the caller has disconnected
}

// describeHeaders adds the headers of the idempotent and etag middleware to an operation in the OpenAPI document.
func describeHeaders(o *huma.Operation) {
	header := func(name, text string) {
		o.Parameters = append(o.Parameters, &huma.Param{
			Name:        name,
			In:          "header",
			Description: text,
			Schema:      &huma.Schema{Type: huma.TypeString},
		})
	}
	switch {
	case acceptsIdempotencyKey(o):
		header(HeaderIdempotencyKey,
			"random, and the same when the request is sent again: it then has no second effect")
	case o.Method == http.MethodGet && respondsWithJSON(o):
		header("If-None-Match", "the ETag of an earlier answer")
		o.Responses["304"] = &huma.Response{Description: "The answer is still the one with that ETag"}
	}
}
