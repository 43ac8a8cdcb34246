package cluster

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"fengsui/federation/task"
)

const (
	// silenceLimit is how long a storage node may take to return its status before searches prefer the other copy
	// (replica) of the event store. Each copy is stored by one Pool of storage nodes.
	//
	// A machine without power does not refuse connections, so the status check detects its failure only after
	// checkTimeout. A search could time out before then, which is why this limit is shorter.
	silenceLimit        = time.Second
	silencePollInterval = 100 * time.Millisecond
)

var errSilent = errors.New("the storage nodes did not answer")

// setStatusRequestedAt records when the pending status request to a storage node was sent. The zero time means that
// none is pending.
func (p *Pool) setStatusRequestedAt(m *member, at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	m.statusRequestedAt = at
}

// isSilent reports whether a storage node of the pool is down, or late with its status.
func (p *Pool) isSilent() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		isDown := m.token == "" // a storage node has a session token only while it is up
		isLate := !m.statusRequestedAt.IsZero() && time.Since(m.statusRequestedAt) > silenceLimit
		if isDown || isLate {
			return true
		}
	}
	return false
}

// shouldFailOver reports whether the first copy is silent, while the second copy responds and is not known to lack
// events.
func (c *Copies) shouldFailOver() bool {
	return c.pools[0].isSilent() && !c.pools[1].isSilent() && c.gapReason(1) == nil
}

// sendToCopy sends a request to one copy. For the first of two copies, it stops waiting when that copy becomes
// unresponsive.
func (c *Copies) sendToCopy(ctx context.Context, copyIndex int, r *http.Request, body []byte) (*http.Response, error) {
	pool := c.pools[copyIndex]
	if copyIndex == len(c.pools)-1 {
		return pool.RoundTrip(withBody(ctx, r, body))
	}
	if c.shouldFailOver() {
		return nil, errSilent
	}
	// While the request runs, a watcher cancels it as soon as the second copy should take over.
	ctx, abandon := context.WithCancelCause(ctx)
	waiting, stopWaiting := context.WithCancel(ctx)
	watcher := task.Group{Stop: stopWaiting}
	watcher.Go(func() {
		for task.Sleep(waiting, silencePollInterval) {
			if c.shouldFailOver() {
				abandon(errSilent)
			}
		}
	})
	answer, err := pool.RoundTrip(withBody(ctx, r, body))
	stopWaiting()
	watcher.Wait()
	// The request was cancelled just as its response arrived, so the body can no longer be read.
	if err == nil && ctx.Err() != nil {
		err = errors.Join(context.Cause(ctx), answer.Body.Close())
	}
	if err != nil {
		abandon(err)
		return nil, err
	}
	answer.Body = cancelOnClose{ReadCloser: answer.Body, cancel: abandon}
	return answer, nil
}

// cancelOnClose keeps the context of a request alive until its answer has been read.
type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Close implements io.Closer.
func (c cancelOnClose) Close() error {
	defer c.cancel(nil)
	return c.ReadCloser.Close()
}
