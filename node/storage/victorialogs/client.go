package victorialogs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/node/infra/clockguard"
	"fengsui/node/infra/redact"
	"fengsui/node/storage/victorialogs/cluster"
)

// Errors that callers may check for.
var (
	ErrDown = errors.New("the event store does not answer")
	ErrFull = errors.New("the event store no longer accepts writes: its disk, or its quota, is full")
)

// QueryError is the error for a query that the engine rejected. Text is the engine's message.
type QueryError struct{ Text string }

// Error returns the engine's message.
func (e *QueryError) Error() string { return e.Text }

// maxResponseBytes limits the size of a response that is not streamed.
const maxResponseBytes = 64 << 20

// client sends requests to the engine (the VictoriaLogs process or cluster) that stores one class of events, such as
// alerts, logs or traffic.
type client struct {
	url            string
	class          classConfig
	node           string
	account        uint32  // tenant in a cluster
	remote         *remote // nil unless the cluster is at Config.URL
	proc           *process
	clock          *clockguard.Guard // nil for a cluster at a URL, which drops rows by its own clock
	http           *http.Client
	encoders       sync.Pool       // reuses *rowEncoder values
	streams        *streamAssigner // spreads rows over the engine's log streams, so that each has few field names
	refusedInserts atomic.Uint64
}

// newClient returns a client for one class. embedded is the embedded engine, which is dialled through its Unix socket.
// It is nil for a cluster at baseURL.
func newClient(
	baseURL, node string,
	account uint32,
	class classConfig,
	embedded *process,
	newEncryptor func() ValueEncryptor,
) *client {
	c := &client{
		url:     strings.TrimSuffix(baseURL, "/"),
		class:   class,
		node:    node,
		account: account,
		proc:    embedded,
		streams: newStreamAssigner(),
	}
	if embedded != nil {
		c.clock = embedded.cfg.Clock
	}
	c.encoders.New = func() any {
		r := &rowEncoder{node: node, accountID: account, streams: c.streams}
		if newEncryptor != nil {
			r.encryptor = newEncryptor()
		}
		return r
	}
	transport := &http.Transport{
		MaxIdleConnsPerHost: 16,
		IdleConnTimeout:     30 * time.Second,
		DisableCompression:  true,
		WriteBufferSize:     writeBufferBytes,
	}
	if embedded != nil {
		var dial net.Dialer
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return dial.DialContext(ctx, "unix", embedded.address())
		}
	}
	c.http = &http.Client{Transport: transport}
	return c
}

// writeBufferBytes is the size of the buffer of each connection to the engine.
const writeBufferBytes = 256 << 10

type mayLagKey struct{}

// AllowLag returns a context for the searches of background jobs. While events arrive fast, these may miss the rows of
// the last five seconds instead of the last second. The engine then need not write short blocks and merge them again.
func AllowLag(ctx context.Context) context.Context { return context.WithValue(ctx, mayLagKey{}, true) }

// call makes one POST request, and the caller closes the response body. If body is nil, form is sent as the body;
// otherwise form goes into the URL.
func (c *client) call(ctx context.Context, path string, form url.Values, body []byte) (io.ReadCloser, error) {
	if c.remote != nil {
		return c.callRemote(ctx, path, form, body)
	}
	return c.send(ctx, path, form, body, 0 /* project */)
}

func (c *client) send(ctx context.Context, path string, form url.Values, body []byte, project uint32) (io.ReadCloser, error) {
	// Generation 0 means that the embedded engine is not running.
	if c.proc != nil && c.proc.generation() == 0 {
		return nil, fmt.Errorf("%s: %w", c.class.name, ErrDown)
	}
	contentType := "application/octet-stream"
	if body == nil {
		contentType = "application/x-www-form-urlencoded"
		body = []byte(form.Encode())
	} else {
		path += "?" + form.Encode()
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url+path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("ask the event store: %w", err)
	}
	r.Header.Set("Content-Type", contentType)
	if c.proc != nil && ctx.Value(mayLagKey{}) != nil {
		r.Header.Set(cluster.MayLagHeader, "1")
	}
	// With a known length, package http copies the body through its buffer. As one chunk, it is written directly.
	if c.proc != nil && len(body) > writeBufferBytes {
		r.ContentLength = -1
	}
	// A query names its tenant in a header. An insert does not, because each encoded row contains the tenant.
	if c.account != 0 && path[:len("/select")] == "/select" {
		r.Header.Set("AccountID", strconv.FormatUint(uint64(c.account), 10))
		r.Header.Set("ProjectID", strconv.FormatUint(uint64(project), 10))
	}
	resp, err := c.http.Do(r)
	if err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		return nil, fmt.Errorf("%s: %w (%w)", c.class.name, ErrDown, redact.Error(err, redact.ListURLSecrets(c.url)...))
	}
	if resp.StatusCode/100 == 2 {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	rawBody, _ := io.ReadAll(io.LimitReader(resp.Body, 4096))
	errorBody := redact.Values(string(rawBody), redact.ListURLSecrets(c.url)...)
	if resp.StatusCode == http.StatusTooManyRequests {
		return nil, fmt.Errorf("%s: %w", c.class.name, ErrFull)
	}
	// A wrong password is no fault of the events, so they wait and are not dropped.
	isLoginRefused := resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden
	if resp.StatusCode >= http.StatusInternalServerError || isLoginRefused {
		return nil, fmt.Errorf("%s: %w (status %d: %s)", c.class.name, ErrDown, resp.StatusCode, errorBody)
	}
	text := strings.TrimSpace(errorBody)
	// If the engine's message introduces the cause with "err: ", report only the cause.
	if _, reason, found := strings.Cut(text, "err: "); found {
		text = reason
	}
	return nil, &QueryError{text}
}

// callAndDiscard is like call, but discards the response.
func (c *client) callAndDiscard(ctx context.Context, path string, form url.Values, body []byte) error {
	respBody, err := c.call(ctx, path, form, body)
	if err != nil {
		return err
	}
	_, _ = io.Copy(io.Discard, io.LimitReader(respBody, maxResponseBytes)) // so that the connection can be reused
	return respBody.Close()
}

// Flush makes all inserted rows visible to queries. Without Flush, that takes a second.
func (s *Store) Flush(ctx context.Context, class event.Class) error {
	c := s.clients[class]
	err := c.callAndDiscard(ctx, "/internal/force_flush", nil, nil)
	if err != nil && c.remote != nil { // a proxy passes on only the public routes
		err = c.remote.awaitVisible(ctx)
	}
	if err != nil {
		return fmt.Errorf("make the store's newest rows visible: %w", err)
	}
	return nil
}

// Has returns the sequence numbers of this node's events that are stored in a class, from first to last inclusive and
// in ascending order. After the engine has died, the journal (the node's buffer of events on disk) uses the result to
// find the events to resend.
func (s *Store) Has(ctx context.Context, class event.Class, first, last uint64) ([]uint64, error) {
	cl := s.clients[class]
	if cl.remote != nil {
		if err := cl.remote.awaitRecovery(ctx); err != nil {
			return nil, err
		}
	}
	if err := s.Flush(ctx, class); err != nil {
		return nil, err
	}
	q := Query{
		Query: fmt.Sprintf("{%s=%q} %s:range[%d,%d] | fields %s | sort by (%s)", event.Node, cl.node, columnSequence,
			first, last, columnSequence, columnSequence),
	}
	var stored []uint64
	err := s.Query(ctx, class, q, func(r Row) error {
		n, err := strconv.ParseUint(r.Get(columnSequence), 10, 64)
		if err != nil {
			return fmt.Errorf("read a sequence number from the store: %w", err)
		}
		stored = append(stored, n)
		return nil
	})
	return stored, cl.remote.noteOutcome(err)
}
