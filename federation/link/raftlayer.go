package link

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"fengsui/gmcrypto/identity"
)

// RaftLayer implements raft.StreamLayer with streams of KindRaft between the nodes of this node's site. Incoming
// streams are authorized by Config.Admit. Dial checks that the peer has the requested identity.
type RaftLayer struct {
	// CheckNode, if set before the first Dial, returns an error for a node to which nothing may be sent.
	CheckNode func(node string) error

	t       *Transport
	site    identity.Site
	streams chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

var _ raft.StreamLayer = (*RaftLayer)(nil)

// RaftLayer registers KindRaft and returns its layer. A Raft server address has the form name@host:port, and the peer
// at that address must be the named node of this site. Closing the layer unregisters the kind, so that a new layer can
// be created.
func (t *Transport) RaftLayer() *RaftLayer {
	l := &RaftLayer{t: t, site: t.site(), streams: make(chan net.Conn), closed: make(chan struct{})}
	t.Handle(KindRaft, handOverTo(l.streams, l.closed))
	return l
}

// site returns this node's site, according to its certificate.
func (t *Transport) site() identity.Site {
	if chain := t.cfg.Chain(); len(chain) > 0 {
		return chain[0].Site()
	}
	return ""
}

// handOverTo returns a handler that sends each stream to a channel, and keeps it open until its receiver closes it.
func handOverTo(streams chan<- net.Conn, closed <-chan struct{}) func(context.Context, *Stream) {
	return func(ctx context.Context, s *Stream) {
		select {
		case streams <- s:
		case <-ctx.Done():
			return
		case <-closed:
			return
		}
		select {
		case <-s.Done():
		case <-ctx.Done():
		}
	}
}

// Accept waits for the next stream of a peer.
func (l *RaftLayer) Accept() (net.Conn, error) {
	select {
	case s := <-l.streams:
		return s, nil
	case <-l.closed:
		return nil, closedListenerError("raft layer")
	case <-l.t.ctx.Done():
		return nil, closedListenerError("raft layer")
	}
}

// Dial opens a stream to the node at a Raft server address; without a timeout it waits as long as a handshake may take.
func (l *RaftLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	node, addr, named := strings.Cut(string(address), "@")
	if !named || node == "" || addr == "" {
		return nil, fmt.Errorf("raft server %q: want name@host:port", address)
	}
	if err := l.checkNode(node); err != nil {
		return nil, err
	}
	target := Target{Addr: addr, Site: l.site, Node: node}
	if timeout <= 0 {
		timeout = authTimeout
	}
	ctx, cancel := context.WithTimeout(l.t.ctx, timeout)
	defer cancel()
	s, err := l.t.OpenStream(ctx, target, KindRaft)
	if err != nil {
		return nil, err // avoids a non-nil net.Conn that holds a nil *Stream
	}
	return raftStream{Stream: s, layer: l, node: node}, nil
}

func (l *RaftLayer) checkNode(node string) error {
	if l.CheckNode == nil {
		return nil
	}
	return l.CheckNode(node)
}

// raftStream checks its node again at each write, because Raft keeps its streams open.
type raftStream struct {
	*Stream
	layer *RaftLayer
	node  string
}

func (s raftStream) Write(b []byte) (int, error) {
	if err := s.layer.checkNode(s.node); err != nil {
		return 0, err
	}
	return s.Stream.Write(b)
}

// Close makes Accept return an error that unwraps to net.ErrClosed. Streams that Raft already has stay open.
func (l *RaftLayer) Close() error {
	l.once.Do(func() {
		close(l.closed)
		l.t.Handle(KindRaft, nil)
	})
	return nil
}

// Addr is the address peers reach this node at.
func (l *RaftLayer) Addr() net.Addr { return textAddr(l.t.advertise) }

// textAddr is an address of the form host:port. Its network is UDP, because the streams run over QUIC.
type textAddr string

func (textAddr) Network() string  { return "udp" }
func (a textAddr) String() string { return string(a) }
