package forward

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"
)

// SyslogTransport returns a Transport that sends over TCP, or over TLS if tlsConfig is not nil. Each message is
// prefixed with its length (RFC 6587, RFC 5425).
//
// Syslog has no acknowledgements, so data in the kernel's buffer may be lost when a connection breaks. The messages of
// the last Send are therefore sent again after reconnecting.
func SyslogTransport(address string, tlsConfig *tls.Config) Transport {
	return &syslog{address: address, tls: tlsConfig}
}

type syslog struct {
	address string
	tls     *tls.Config
	conn    net.Conn
	buf     []byte
	last    []byte // the previous Send's data, which may be lost if the connection turns out to be broken
}

// Send implements Transport. It returns the undelivered messages, which on any error are all of them.
func (s *syslog) Send(ctx context.Context, messages [][]byte) ([][]byte, error) {
	s.buf = s.buf[:0]
	for _, m := range messages {
		s.buf = append(strconv.AppendInt(s.buf, int64(len(m)), 10), ' ')
		s.buf = append(s.buf, m...)
	}
	if s.conn != nil && isClosedByPeer(s.conn) {
		s.Close()
	}
	if s.conn == nil {
		if err := s.dial(ctx); err != nil {
			return messages, fmt.Errorf("connect to %s: %w", s.address, err)
		}
		if err := s.write(ctx, s.last); err != nil {
			return messages, err
		}
	}
	if err := s.write(ctx, s.buf); err != nil {
		return messages, err
	}
	s.last, s.buf = s.buf, s.last
	return nil, nil
}

func (s *syslog) dial(ctx context.Context) (err error) {
	if s.tls == nil {
		s.conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", s.address)
		return err
	}
	c, err := (&tls.Dialer{Config: s.tls}).DialContext(ctx, "tcp", s.address)
	if err == nil {
		s.conn = c
	}
	return err
}

func (s *syslog) write(ctx context.Context, b []byte) error {
	deadline, _ := ctx.Deadline()
	err := s.conn.SetWriteDeadline(deadline)
	if err == nil {
		_, err = s.conn.Write(b)
	}
	if err != nil {
		s.Close()
		return fmt.Errorf("write to %s: %w", s.address, err)
	}
	return nil
}

// isClosedByPeer reports whether the receiver has closed the connection. A syslog receiver never writes, so a read
// either times out or reports the closure.
func isClosedByPeer(c net.Conn) bool {
	var b [1]byte
	if c.SetReadDeadline(time.Now().Add(time.Millisecond)) != nil {
		return true
	}
	_, err := c.Read(b[:])
	return err != nil && !errors.Is(err, os.ErrDeadlineExceeded)
}

// Close implements Transport.
func (s *syslog) Close() {
	if s.conn != nil {
		_ = s.conn.Close() // the last data is sent again after reconnecting
		s.conn = nil
	}
}
