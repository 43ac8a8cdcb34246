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
	HeaderKey      = "Idempotency-Key"
	headerReplayed = "Idempotent-Replayed"
)

// idempotent lets a write that is sent again under its Idempotency-Key have the first answer and no second effect. The answer is kept in this node's
// memory, since it may hold a secret; where that is gone, the ledger still knows that the write was done (node/storage/idempotency).
func (ro *Router) idempotent(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	key := r.Header.Get(HeaderKey)
	switch {
	case !acceptsIdempotencyKey(ctx.Operation()):
		next(ctx)
		return
	case key == "": // nobody will ask again, but the leader may change under this call too
		next(huma.WithContext(ctx, idempotency.Call(ctx.Context(), rand.Text())))
		return
	case len(key) > keyBytesMax:
		Refuse(w, Problemf(CodeBadRequest, "take a UUID", "an %s has at most %d bytes", HeaderKey, keyBytesMax))
		return
	}
	if session := CallerOf(ctx.Context()).Session; session != nil {
		key = session.ID + " " + key
	}
	body, _ := r.Body.(bufferedBody)
	request := gmcrypto.SM3(fmt.Appendln(nil, r.Method, r.URL.RequestURI()), body.content)
	a, first := ro.attempts.begin(key, request, time.Now())
	switch {
	case first:
		ro.runAttempt(a, ctx, next)
	case a.requestHash != request:
		Refuse(w, Problemf(CodeKeyReused, "draw a new key for each request", "this %s came with another request before", HeaderKey))
		return
	default:
		w.Header().Set(headerReplayed, "true")
	}
	select {
	case <-a.done:
		a.response.sendTo(w)
	case <-ctx.Context().Done():
		Refuse(w, ro.Problem(ctx.Context(), ctx.Operation().OperationID, ctx.Context().Err()))
	}
}

// acceptsIdempotencyKey tells whether a call takes a key: one that changes something, for somebody who is known. Those of platforms may be repeated as they are.
func acceptsIdempotencyKey(o *huma.Operation) bool {
	ours, _ := o.Metadata[MetaOperation].(*Operation)
	return o.Method != http.MethodGet && ours != nil && !ours.Open && !ours.Reads && !ours.Streams && !ours.Platform && respondsWithJSON(o)
}

// runAttempt carries a write out. That goes on when the caller's line breaks, so that the answer is there when the caller is back.
func (ro *Router) runAttempt(a *attempt, ctx huma.Context, next func(huma.Context)) {
	response := newRecording()
	Refuse(response, Problemf(CodeInternal, "this is a bug: please report it", "the call broke inside the node")) // stands if it panics
	defer func() { ro.attempts.end(a, response) }()

	detached, cancel := context.WithCancel(context.WithoutCancel(ctx.Context()))
	defer cancel()
	stop := context.AfterFunc(ctx.Context(), func() {
		if OperationOf(ctx).Waits || errors.Is(context.Cause(ctx.Context()), http.ErrServerClosed) {
			cancel()
		}
	})
	defer stop()
	response = record(idempotency.Call(detached, a.key+string(a.requestHash[:])), ctx, next)
}

// attempts are the writes of the last minutes, by key.
type attempts struct {
	mu        sync.Mutex
	byKey     map[string]*attempt
	completed []*attempt // those that have ended well, the oldest first
	bytes     int
}

type attempt struct {
	key         string
	requestHash [32]byte
	began       time.Time
	done        chan struct{}
	response    *recording // once done is closed
}

// size is about what an attempt that has ended takes in memory.
func (a *attempt) size() int { return a.response.Cap() + 1<<10 }

// begin returns the attempt under a key, and whether it is the caller's to make.
func (at *attempts) begin(key string, request [32]byte, now time.Time) (a *attempt, first bool) {
	at.mu.Lock()
	defer at.mu.Unlock()
	old := 0
	for ; old < len(at.completed) && (at.bytes > cachedResponseBytesMax || now.Sub(at.completed[old].began) > cachedResponseTTL); old++ {
		at.bytes -= at.completed[old].size()
		delete(at.byKey, at.completed[old].key)
	}
	at.completed = slices.Delete(at.completed, 0, old)
	if a := at.byKey[key]; a != nil {
		return a, false
	}
	a = &attempt{key: key, requestHash: request, began: now, done: make(chan struct{})}
	at.byKey[key] = a
	return a, true
}

// end keeps an answer, unless it says "not now": then the next attempt is a new one.
func (at *attempts) end(a *attempt, answer *recording) {
	at.mu.Lock()
	defer at.mu.Unlock()
	a.response = answer
	close(a.done)
	if answer.status >= http.StatusInternalServerError || answer.status == http.StatusTooManyRequests {
		delete(at.byKey, a.key)
		return
	}
	at.completed, at.bytes = append(at.completed, a), at.bytes+a.size()
}

// recording is an answer that has not been sent.
type recording struct {
	bytes.Buffer
	header http.Header
	status int
}

func newRecording() *recording { return &recording{header: http.Header{}, status: http.StatusOK} }

// record runs the rest of a call under ctx.
func record(ctx context.Context, call huma.Context, next func(huma.Context)) *recording {
	r, _ := humago.Unwrap(call)
	a := newRecording()
	next(humago.NewContext(call.Operation(), r.WithContext(ctx), a))
	return a
}

// Header implements http.ResponseWriter.
func (r *recording) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *recording) WriteHeader(status int) { r.status = status }

func (r *recording) sendTo(w http.ResponseWriter) {
	maps.Copy(w.Header(), r.header.Clone())
	w.WriteHeader(r.status)
	_, _ = w.Write(r.Bytes()) // the caller has gone: nobody to tell
}

// describeHeaders writes into the document what idempotent and tagged do for a call.
func describeHeaders(o *huma.Operation) {
	header := func(name, text string) {
		o.Parameters = append(o.Parameters, &huma.Param{Name: name, In: "header", Description: text, Schema: &huma.Schema{Type: huma.TypeString}})
	}
	switch {
	case acceptsIdempotencyKey(o):
		header(HeaderKey, "random, and the same when the request is sent again: it then has no second effect")
	case o.Method == http.MethodGet && respondsWithJSON(o):
		header("If-None-Match", "the ETag of an earlier answer")
		o.Responses["304"] = &huma.Response{Description: "The answer is still the one with that ETag"}
	}
}
