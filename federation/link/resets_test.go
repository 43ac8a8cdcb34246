package link_test

import (
	"bytes"
	"crypto/rand"
	"net"

	"github.com/quic-go/quic-go"
)

// withoutResets drops stateless resets. On loopback a closed connection is forgotten after a few milliseconds, and the
// reset that answers a late packet can overtake the close, whose code the tests check. A reset is a short-header packet
// that has none of markedIDs.
type withoutResets struct{ socket }

// socket hides the methods by which QUIC would read past ReadFrom.
type socket interface {
	net.PacketConn
	SetReadBuffer(int) error
	SetWriteBuffer(int) error
}

func (w withoutResets) ReadFrom(p []byte) (int, net.Addr, error) {
	for {
		n, from, err := w.socket.ReadFrom(p)
		if err != nil || n == 0 || p[0]&0x80 != 0 || bytes.HasPrefix(p[1:n], []byte(idMark)) {
			return n, from, err
		}
	}
}

const idMark = "test"

type markedIDs struct{}

func (markedIDs) ConnectionIDLen() int { return 2 * len(idMark) }

func (markedIDs) GenerateConnectionID() (quic.ConnectionID, error) {
	id := []byte(idMark + idMark)
	_, err := rand.Read(id[len(idMark):])
	return quic.ConnectionIDFromBytes(id), err
}
