package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// NodesHeader is the HTTP header that lists the storage nodes for a search. It is read by the merging engine, the local
// VictoriaLogs process that queries the storage nodes and combines their results. The entries are comma-separated, in
// the form HOST:PORT/CLASS=SESSION. CLASS is events, logs or alerts, and SESSION is a session token.
const NodesHeader = "Storage-Nodes"

// MayLagHeader marks a search that need not see the rows that a busy embedded engine still buffers.
const MayLagHeader = "May-Lag"

// maxStatusBytes bounds a storage node's encoded Status, which may name every node that sends events to it.
const maxStatusBytes = 1 << 20

var errNoNode = errors.New("no storage node is up")

// statusError is an HTTP response other than 2xx.
type statusError struct {
	code int
	text string
}

func (e *statusError) Error() string { return e.text }

func hasStatus(err error, code int) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.code == code
}

func isRejected(err error) bool { return hasStatus(err, http.StatusBadRequest) }

// request sends a request to one storage node. A session is that node's address and the token for it. body, if not nil,
// holds zstd-compressed rows.
func (p *Pool) request(ctx context.Context, to session, path string, body []byte) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+to.address+"/"+p.cfg.Class+path,
		bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+to.token)
	if body != nil {
		r.Header.Set("Content-Encoding", "zstd")
	}
	response, err := p.http.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 == 2 {
		return response.Body, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4096)) // the status code is enough if the read fails
	return nil, &statusError{code: response.StatusCode, text: strings.TrimSpace(string(text))}
}

// call is like request, but discards the response body.
func (p *Pool) call(ctx context.Context, to session, path string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, insertTimeout)
	defer cancel()
	response, err := p.request(ctx, to, path, body)
	if err != nil {
		return err
	}
	return response.Close()
}

func (p *Pool) insertAt(ctx context.Context, to session, body []byte) error {
	return p.call(ctx, to, pathInsert+"?version="+p.cfg.Version, body)
}

// senderParams returns the query parameters that this node sends with each status request.
//
// A site keeps one or two full copies of its events, each in its own Pool. "lacking" has a bit for each copy that may
// lack events from this node. The storage nodes relay it to the site's other nodes, which search the same copies and so
// must know of the gap. "time" is this node's time, and is sent only if its clock is trusted.
func (p *Pool) senderParams() url.Values {
	query := url.Values{"lacking": {strconv.Itoa(int(p.lackingMask()))}}
	if p.cfg.Clock != nil && p.cfg.Clock.Trusted() {
		query.Set("time", strconv.FormatInt(time.Now().Unix(), 10))
	}
	return query
}

func (p *Pool) fetchStatus(ctx context.Context, to session, path string) (status Status, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	response, err := p.request(ctx, to, path, nil)
	if err != nil {
		return status, err
	}
	defer response.Close()
	text, err := io.ReadAll(io.LimitReader(response, maxStatusBytes))
	if err == nil {
		err = json.Unmarshal(text, &status)
	}
	return status, err
}

// RoundTrip implements http.RoundTripper. It accepts the same requests as a single VictoriaLogs engine, and spreads
// them over the storage nodes. It first waits until the storage nodes have been checked once.
func (p *Pool) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close(), await(r.Context(), p.firstCheckDone)); err != nil {
		return nil, err
	}
	switch r.URL.Path {
	case pathInsert:
		err = p.insert(r.Context(), p.encoder.EncodeAll(body, nil))
	case pathFlush:
		err = p.flush(r.Context())
	default:
		return p.search(r, body)
	}
	response := &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: r}
	// Invalid rows and full disks are reported with an HTTP status, as a single engine reports them.
	e, isStatus := errors.AsType[*statusError](err)
	if isStatus && (e.code == http.StatusBadRequest || e.code == http.StatusTooManyRequests) {
		response.StatusCode, response.Body = e.code, io.NopCloser(strings.NewReader(e.text))
	} else if err != nil {
		return nil, err
	}
	return response, nil
}

// pickLocked chooses the storage node for a batch, so that each gets bytes in proportion to its free disk. It returns
// the pool's member with the lowest load, which is the number of bytes sent to that node divided by its free bytes.
func (p *Pool) pickLocked() (best *member) {
	for _, m := range p.members {
		// A storage node has a session token only while it is up.
		if m.token == "" || m.status.Full {
			continue
		}
		if best == nil || m.load < best.load {
			best = m
		}
	}
	return best
}

// assign chooses the storage node for a batch of this size, and adds the batch to its load. It returns nil if no
// storage node accepts events.
func (p *Pool) assign(ctx context.Context, size int) (*member, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	// Events that replace lost ones go to the storage node that lost them. The caller marks such an insert with a
	// context from [Refilling].
	if ctx.Value(refillKey{}) != nil {
		if target, err := p.pickForRefillLocked(); target != nil || err != nil {
			return target, err
		}
	}
	to := p.pickLocked()
	if to != nil {
		to.load += float64(size) / float64(max(to.status.Free, 1))
	}
	return to, nil
}

// insert stores a batch. For each storage node, this node keeps an outbox: a local directory from which batches are
// resent if necessary. insert returns nil once the batch is in an outbox. After an error, the batch is in no outbox.
func (p *Pool) insert(ctx context.Context, body []byte) error {
	for ctx.Err() == nil {
		target, err := p.assign(ctx, len(body))
		if err != nil {
			return err
		}
		if target == nil {
			// No storage node accepts events. If any is up, the reason is that their disks are full, which the engine's
			// protocol reports as status 429.
			if up, _ := p.sessions(); len(up) > 0 {
				return &statusError{code: http.StatusTooManyRequests}
			}
			return errNoNode
		}
		if done, err := p.insertInto(ctx, target, body); done {
			return err
		}
	}
	return context.Cause(ctx)
}

// insertInto sends a batch to one storage node. done is false if another storage node may be tried.
func (p *Pool) insertInto(ctx context.Context, m *member, body []byte) (done bool, err error) {
	m.writeMu.Lock()
	defer m.writeMu.Unlock()
	nodeOutbox, to := p.outboxAndSession(m)
	if to.token == "" {
		return false, nil
	}
	if err := p.noteOutboxError(nodeOutbox.add(body)); err != nil {
		return true, err
	}
	err = p.insertAt(ctx, to, body)
	full := hasStatus(err, http.StatusTooManyRequests)
	// A batch that was clearly refused, because the disk is full or the rows are invalid, is taken out of the outbox
	// again. After any other error, or if it cannot be taken out, the batch stays in the outbox and is resent later.
	if err != nil {
		staysInOutbox := true
		if full || isRejected(err) {
			undoErr := nodeOutbox.undo(body)
			staysInOutbox = undoErr != nil
		}
		if staysInOutbox {
			p.markDown(m, err)
			return true, nil // this storage node may have the batch, so it must not go to another
		}
	}
	// The batch was either accepted or taken out again, so the storage node has acknowledged all batches in the outbox.
	nodeOutbox.markAcked()
	if full {
		p.mu.Lock()
		m.status.Full = true
		p.mu.Unlock()
	}
	return !full, err
}

// sessions returns the storage nodes that can be searched. gap explains why their results would be incomplete, or is
// nil.
func (p *Pool) sessions() (up []session, gap error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var down []string
	for _, m := range p.members {
		if m.token == "" {
			down = append(down, m.address)
		} else {
			up = append(up, session{address: m.address, token: m.token})
		}
	}
	switch {
	case len(up) == 0:
		gap = errNoNode
	case len(down) > 0:
		gap = fmt.Errorf("%d of %d storage nodes are down and were not searched: %s", len(down), len(p.members),
			strings.Join(down, ", "))
	// Orphans are the outboxes of storage nodes that were removed from the list. Their batches have yet to be moved
	// to a storage node that is up.
	case len(p.orphans) > 0:
		gap = errors.New("the last events of a removed storage node are not stored again yet")
	}
	return up, gap
}

// flush makes the accepted rows of every storage node searchable. It fails at once if a search would be incomplete.
func (p *Pool) flush(ctx context.Context) error {
	up, gap := p.sessions()
	if gap != nil {
		return gap
	}
	for _, to := range up {
		if err := p.call(ctx, to, pathFlush, nil); err != nil {
			return err
		}
	}
	return nil
}

// gapKey is the context key set by AllowPartial. Its value is an *atomic.Value that receives the reason why a result is
// incomplete.
type gapKey struct{}

// AllowPartial returns a context whose searches skip the storage nodes that are down. After a search, the returned
// function describes the missing data, or returns "" if the result was complete.
func AllowPartial(ctx context.Context) (context.Context, func() string) {
	gap := &atomic.Value{}
	gap.Store("")
	return context.WithValue(ctx, gapKey{}, gap), func() string { return gap.Load().(string) }
}

// search queries the storage nodes that are up, through the merging engine. It fails if any queried node fails. It also
// fails if a storage node is down, unless the context comes from AllowPartial.
func (p *Pool) search(r *http.Request, body []byte) (*http.Response, error) {
	ctx := r.Context()
	reportedGap, partialAllowed := ctx.Value(gapKey{}).(*atomic.Value)
	// A failed search is retried once, after a check of the storage nodes.
	const maxAttempts = 2
	for attempt := 1; ; attempt++ {
		up, gap := p.sessions()
		gapForbidden := gap != nil && !partialAllowed
		if len(up) == 0 || gapForbidden {
			return nil, gap
		}
		if gap != nil {
			reportedGap.Store(gap.Error())
		}
		list := make([]string, len(up))
		for i, s := range up {
			list[i] = s.address + "/" + p.cfg.Class + "=" + s.token
		}
		request := r.Clone(ctx)
		request.Body = io.NopCloser(bytes.NewReader(body))
		request.Header.Set(NodesHeader, strings.Join(list, ","))
		response, err := p.cfg.Merger.RoundTrip(request)
		failed := err != nil || response.StatusCode >= http.StatusInternalServerError
		if !failed || attempt == maxAttempts {
			return response, err
		}
		if err == nil {
			_ = response.Body.Close() // nothing was written, so the error does not matter
		}
		if err := p.Check(ctx); err != nil { // a storage node may have failed since the last check
			return nil, err
		}
	}
}
