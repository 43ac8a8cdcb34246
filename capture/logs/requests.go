package logs

import (
	"context"
	"errors"
	"sync"
	"time"
)

// shutdownGracePeriod is how long a stopping server waits for responses to be written, and for request bodies that it
// will reject.
const shutdownGracePeriod = 2 * time.Second

// ErrStopping refuses a request of which nothing was stored.
var ErrStopping = errors.New("the input is stopping: send the request again")

// Requests lets an HTTP input stop without duplicating logs: a request that is cut off while it is being stored would
// be sent again. The zero value is ready to use.
type Requests struct {
	mu       sync.Mutex
	stopping bool
	storing  sync.WaitGroup
}

// Store calls store, or returns ErrStopping.
func (r *Requests) Store(store func() error) error {
	r.mu.Lock()
	if r.stopping {
		r.mu.Unlock()
		return ErrStopping
	}
	r.storing.Add(1)
	r.mu.Unlock()
	defer r.storing.Done()
	return store()
}

// HTTPServer is the subset of http.Server that Stop uses.
type HTTPServer interface {
	Shutdown(ctx context.Context) error
	Close() error
}

// Stop closes the server's port at once, and its connections after the requests that are being stored have been
// answered.
func (r *Requests) Stop(ctx context.Context, server HTTPServer) {
	r.mu.Lock()
	r.stopping = true
	r.mu.Unlock()
	shutdown := func(wait time.Duration) error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), wait)
		defer cancel()
		return server.Shutdown(ctx)
	}
	_ = shutdown(0) // active requests are awaited below
	r.storing.Wait()
	if shutdown(shutdownGracePeriod) != nil { // nothing of the remaining requests has been stored
		_ = server.Close()
	}
}
