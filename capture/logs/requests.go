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

// ErrStopping refuses a request because the input is stopping. None of the request's logs were stored.
var ErrStopping = errors.New("the input is stopping: send the request again")

// Requests lets an HTTP input stop without duplicating logs. If a connection were closed while its logs were being
// stored, the sender would get no response and would send the same logs again. Requests therefore tracks the requests
// that are being stored, and Stop waits for them. The zero value is ready to use.
type Requests struct {
	mu       sync.Mutex
	stopping bool
	storing  sync.WaitGroup
}

// Store calls store, and makes Stop wait until it returns. Once Stop has been called, Store returns ErrStopping
// instead.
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
	_ = shutdown(0) // only closes the port; active requests are awaited below
	r.storing.Wait()
	if shutdown(shutdownGracePeriod) != nil { // the requests that are still open have stored nothing
		_ = server.Close()
	}
}
