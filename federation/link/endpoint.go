package link

import (
	"context"
	"crypto/tls"
	"net"

	"github.com/quic-go/quic-go"
)

// The interfaces in this file stand for types of quic-go. Those contain many generic types, which the compiler would
// generate again in every package that can reach a Transport.

// carrierConn is a *quic.Conn.
type carrierConn interface {
	Context() context.Context
	HandshakeComplete() <-chan struct{}
	ConnectionState() quic.ConnectionState
	ConnectionStats() quic.ConnectionStats
	LocalAddr() net.Addr
	RemoteAddr() net.Addr
	AcceptStream(context.Context) (*quic.Stream, error)
	OpenStream() (*quic.Stream, error)
	OpenStreamSync(context.Context) (*quic.Stream, error)
	SendDatagram([]byte) error
	ReceiveDatagram(context.Context) ([]byte, error)
	CloseWithError(quic.ApplicationErrorCode, string) error
}

// carrierEndpoint dials and accepts QUIC connections on one socket.
type carrierEndpoint interface {
	Dial(context.Context, net.Addr, *tls.Config) (carrierConn, error)
	Listen(*tls.Config) (carrierListener, error)
	Close() error
}

// carrierListener returns connections before their QUIC handshake is complete.
type carrierListener interface {
	Accept(context.Context) (carrierConn, error)
	Close() error
}

// quicEndpoint implements carrierEndpoint.
type quicEndpoint struct {
	transport *quic.Transport
	config    *quic.Config
}

func (e quicEndpoint) Dial(ctx context.Context, addr net.Addr, tlsConfig *tls.Config) (carrierConn, error) {
	q, err := e.transport.Dial(ctx, addr, tlsConfig, e.config)
	if err != nil {
		return nil, err
	}
	return q, nil
}

func (e quicEndpoint) Listen(tlsConfig *tls.Config) (carrierListener, error) {
	l, err := e.transport.ListenEarly(tlsConfig, e.config)
	if err != nil {
		return nil, err
	}
	return quicListener{l}, nil
}

func (e quicEndpoint) Close() error { return e.transport.Close() }

// quicListener implements carrierListener.
type quicListener struct{ *quic.EarlyListener }

func (l quicListener) Accept(ctx context.Context) (carrierConn, error) {
	q, err := l.EarlyListener.Accept(ctx)
	if err != nil {
		return nil, err
	}
	return q, nil
}
