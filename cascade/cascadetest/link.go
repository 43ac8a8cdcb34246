package cascadetest

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// ErrCut is returned by Open while the link is cut.
var ErrCut = errors.New("link is cut")

// Serve serves one stream at the parent's side.
type Serve func(ctx context.Context, conn net.Conn) error

// Link simulates the connection from a child to its parent. Streams are net.Pipe pairs, or loopback TCP pairs if TCP is
// set. Every stream is served by the function passed to NewLink.
type Link struct {
	TCP bool

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu           sync.Mutex
	serve        Serve
	cut          bool
	frozen       bool
	conns        map[net.Conn]bool
	opened       int
	serveResults []error
	// upLimit and downLimit are the bytes that a new stream may carry to the parent and to the child, respectively. A
	// negative value means no limit.
	upLimit   int64
	downLimit int64
	bytesUp   atomic.Int64
	bytesDown atomic.Int64
}

// NewLink returns a link whose streams are handled by serve.
func NewLink(serve Serve) *Link {
	ctx, cancel := context.WithCancel(context.Background())
	return &Link{ctx: ctx, cancel: cancel, serve: serve, conns: map[net.Conn]bool{}, upLimit: -1, downLimit: -1}
}

// Open opens a stream to the parent and returns the child's end. It stands in for uplink.Uplink.Open.
func (l *Link) Open(ctx context.Context) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut || l.ctx.Err() != nil {
		return nil, ErrCut
	}
	child, parent, err := l.connPair()
	if err != nil {
		return nil, err
	}
	l.opened++
	l.conns[child] = true
	l.conns[parent] = true
	bounded := &boundedConn{Conn: child, link: l}
	bounded.upRemaining.Store(l.upLimit)
	bounded.downRemaining.Store(l.downLimit)
	if l.frozen {
		return bounded, nil // the other end is never read
	}
	serve := l.serve
	l.wg.Go(func() {
		err := serve(l.ctx, parent)
		_ = parent.Close()
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.conns, parent)
		l.serveResults = append(l.serveResults, err)
	})
	return bounded, nil
}

func (l *Link) connPair() (net.Conn, net.Conn, error) {
	if !l.TCP {
		a, b := net.Pipe()
		return a, b, nil
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = ln.Close() }()
	a, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		return nil, nil, err
	}
	b, err := ln.Accept()
	return a, b, err
}

// Cut breaks every stream and refuses new ones until [Link.Mend] restores the link.
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = true
	for c := range l.conns {
		_ = c.Close()
	}
	clear(l.conns)
}

// Mend restores the link after Cut, so that streams can be opened again.
func (l *Link) Mend() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut = false
}

// Drop breaks every stream; new ones may be opened at once.
func (l *Link) Drop() {
	l.Cut()
	l.Mend()
}

// Freeze sets whether new streams hang: they can be opened, but their other end is never read or closed.
func (l *Link) Freeze(frozen bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.frozen = frozen
}

// SetServe replaces the handler of new streams, which simulates another node of the parent site.
func (l *Link) SetServe(serve Serve) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.serve = serve
}

// LimitBytes makes each subsequently opened stream break after it has carried the given number of bytes up or down. A
// negative number means no limit.
func (l *Link) LimitBytes(up, down int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.upLimit = up
	l.downLimit = down
}

// Carried returns the number of bytes sent up and down so far.
func (l *Link) Carried() (up, down int64) { return l.bytesUp.Load(), l.bytesDown.Load() }

// Opened returns the number of streams opened so far.
func (l *Link) Opened() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.opened
}

// Served returns the results of all completed calls of the serving function.
func (l *Link) Served() []error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]error(nil), l.serveResults...)
}

// Close ends all streams and waits for their handlers to return.
func (l *Link) Close() {
	l.cancel()
	l.Cut()
	l.wg.Wait()
}

// boundedConn is the child's end of a stream. It counts bytes, and breaks at the limits set by LimitBytes.
type boundedConn struct {
	net.Conn
	link                       *Link
	upRemaining, downRemaining atomic.Int64
}

// consumeBudget subtracts up to n bytes from left, which is negative if there is no limit. It returns the number of
// bytes that may pass, and whether all n may pass.
func consumeBudget(left *atomic.Int64, n int) (int, bool) {
	for {
		have := left.Load()
		if have < 0 {
			return n, true
		}
		if have == 0 {
			return 0, false
		}
		pass := min(int64(n), have)
		if left.CompareAndSwap(have, have-pass) {
			return int(pass), pass == int64(n)
		}
	}
}

// Write implements net.Conn.
func (c *boundedConn) Write(p []byte) (int, error) {
	n, complete := consumeBudget(&c.upRemaining, len(p))
	w, err := c.Conn.Write(p[:n])
	c.link.bytesUp.Add(int64(w))
	if err == nil && !complete {
		_ = c.Close()
		err = io.ErrClosedPipe
	}
	return w, err
}

// Read implements net.Conn.
func (c *boundedConn) Read(p []byte) (int, error) {
	n, complete := consumeBudget(&c.downRemaining, len(p))
	if n == 0 && !complete {
		_ = c.Close()
		return 0, io.ErrUnexpectedEOF
	}
	r, err := c.Conn.Read(p[:n])
	// After a short read, give the unused bytes back to the budget, if there is a limit.
	if unused := n - r; unused > 0 && c.downRemaining.Load() >= 0 {
		c.downRemaining.Add(int64(unused))
	}
	c.link.bytesDown.Add(int64(r))
	return r, err
}

// Close implements net.Conn.
func (c *boundedConn) Close() error {
	c.link.mu.Lock()
	delete(c.link.conns, c.Conn)
	c.link.mu.Unlock()
	return c.Conn.Close()
}
