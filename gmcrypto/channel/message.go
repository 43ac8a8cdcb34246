package channel

import (
	"encoding/binary"
	"fmt"
	"io"

	"fengsui/gmcrypto/identity"
)

// Every message is a frame:
//
//	0  4  magic "FSCH"
//	4  1  protocol version, 1
//	5  1  type
//	6  2  length of the body, big endian
//	8  …  body
const (
	frameMagic      = "FSCH"
	protocolVersion = 1
	frameHeaderSize = 8

	typeHello   = 1   // client to server
	typeReply   = 2   // server to client
	typeConfirm = 3   // client to server
	typeRefusal = 255 // either way, instead of the next message
)

const (
	// suiteSM is the only suite: SM2 key exchange, SM3, SM4-GCM. The names RA, RB, SA and SB below are those of the SM2
	// key exchange, in which A is the client and B is the server.
	suiteSM = 1

	pointSize   = 64 // x || y, without the 0x04 in front
	confirmSize = 32
	suiteSize   = 4 // suite(2) || reserved(2), zero

	// bodyBytesMax limits the body of a hello or reply, which is read before the peer is authenticated. It is ample: a
	// chain of eight ordinary certificates takes less than 6 KiB.
	bodyBytesMax = 24 << 10
)

// hello is message 1, client to server; the body is
//
//	0   2   suite, 1
//	2   2   reserved, zero
//	4   64  RA, the client's ephemeral point
//	68  …   certificate chain
type hello []byte

func newHello(point []byte, chain []*identity.Certificate) (hello, error) {
	m := newFrame(typeHello)
	m = binary.BigEndian.AppendUint16(m, suiteSM)
	m = binary.BigEndian.AppendUint16(m, 0)
	m = append(m, point...)
	m, err := appendChain(m, chain)
	if err != nil {
		return nil, err
	}
	return hello(m), setLength(m)
}

func (h hello) body() []byte     { return h[frameHeaderSize:] }
func (h hello) point() []byte    { return h.body()[suiteSize : suiteSize+pointSize] }
func (h hello) chain() []byte    { return h.body()[suiteSize+pointSize:] }
func (h hello) suite() uint16    { return binary.BigEndian.Uint16(h.body()) }
func (h hello) reserved() uint16 { return binary.BigEndian.Uint16(h.body()[2:]) }

// check validates the format of a received hello. If it succeeds, the accessors are safe to call.
func (h hello) check() error {
	if len(h.body()) < suiteSize+pointSize {
		return fmt.Errorf("%w: hello has %d bytes", ErrMalformed, len(h.body()))
	}
	if h.suite() != suiteSM {
		return fmt.Errorf("%w: suite %d, want %d", ErrVersion, h.suite(), suiteSM)
	}
	if h.reserved() != 0 {
		return fmt.Errorf("%w: reserved field is %d", ErrMalformed, h.reserved())
	}
	return nil
}

// reply is message 2, server to client; the body is
//
//	0    64  RB, the server's ephemeral point
//	64   …   certificate chain
//	end  32  SB, the server's key confirmation, over all preceding bytes
type reply []byte

// newReply builds a reply with SB zeroed. The caller fills in SB through reply.confirm.
func newReply(point []byte, chain []*identity.Certificate) (reply, error) {
	m := newFrame(typeReply)
	m = append(m, point...)
	m, err := appendChain(m, chain)
	if err != nil {
		return nil, err
	}
	m = append(m, make([]byte, confirmSize)...)
	return reply(m), setLength(m)
}

func (r reply) body() []byte           { return r[frameHeaderSize:] }
func (r reply) point() []byte          { return r.body()[:pointSize] }
func (r reply) chain() []byte          { return r[frameHeaderSize+pointSize : len(r)-confirmSize] }
func (r reply) confirmedBytes() []byte { return r[:len(r)-confirmSize] }
func (r reply) confirm() []byte        { return r[len(r)-confirmSize:] }

func (r reply) check() error {
	if len(r.body()) < pointSize+confirmSize {
		return fmt.Errorf("%w: reply has %d bytes", ErrMalformed, len(r.body()))
	}
	return nil
}

// confirm is message 3, client to server. Its body is SA, the client's key confirmation of 32 bytes.
type confirm []byte

func newConfirm(sa []byte) confirm {
	m := append(newFrame(typeConfirm), sa...)
	// Byte 7 is the low byte of the body length.
	m[7] = confirmSize
	return m
}

func (c confirm) value() []byte { return c[frameHeaderSize:] }

// newRefusal builds the message that is sent instead of the next one to end the handshake. Its body is one byte, a
// Hint, which gives the reason.
func newRefusal(h Hint) []byte {
	m := append(newFrame(typeRefusal), byte(h))
	m[7] = 1 // the low byte of the body length
	return m
}

// newFrame returns a frame header whose body length is still zero. The caller appends the body and sets the length.
func newFrame(kind byte) []byte {
	m := make([]byte, 0, 2048)
	m = append(m, frameMagic...)
	return append(m, protocolVersion, kind, 0, 0)
}

func setLength(m []byte) error {
	n := len(m) - frameHeaderSize
	if n > bodyBytesMax {
		return fmt.Errorf("%w: our certificates make a message of %d bytes, at most %d", ErrConfig, n, bodyBytesMax)
	}
	binary.BigEndian.PutUint16(m[6:], uint16(n))
	return nil
}

// appendChain appends the number of certificates in one byte. Each certificate follows as a two-byte length and its DER
// encoding.
func appendChain(m []byte, chain []*identity.Certificate) ([]byte, error) {
	if len(chain) == 0 || len(chain) > identity.ChainMax {
		return nil, fmt.Errorf("%w: our chain has %d certificates, want 1 to %d", ErrConfig, len(chain),
			identity.ChainMax)
	}
	m = append(m, byte(len(chain)))
	for _, c := range chain {
		der := c.Raw()
		m = binary.BigEndian.AppendUint16(m, uint16(len(der)))
		m = append(m, der...)
	}
	return m, nil
}

// parseChain parses the output of appendChain. It rejects trailing bytes.
func parseChain(b []byte) ([]*identity.Certificate, error) {
	if len(b) == 0 {
		return nil, fmt.Errorf("%w: no certificates", ErrMalformed)
	}
	count, b := int(b[0]), b[1:]
	if count == 0 || count > identity.ChainMax {
		return nil, fmt.Errorf("%w: %d certificates, want 1 to %d", ErrMalformed, count, identity.ChainMax)
	}
	chain := make([]*identity.Certificate, 0, count)
	for i := range count {
		if len(b) < 2 {
			return nil, fmt.Errorf("%w: certificate %d of %d is cut off", ErrMalformed, i+1, count)
		}
		n := int(binary.BigEndian.Uint16(b))
		b = b[2:]
		if n > len(b) {
			return nil, fmt.Errorf("%w: certificate %d of %d is cut off", ErrMalformed, i+1, count)
		}
		c, err := identity.ParseDER(b[:n])
		if err != nil {
			return nil, fmt.Errorf("%w: certificate %d of %d: %w", ErrMalformed, i+1, count, err)
		}
		chain = append(chain, c)
		b = b[n:]
	}
	if len(b) > 0 {
		return nil, fmt.Errorf("%w: %d bytes after the certificates", ErrMalformed, len(b))
	}
	return chain, nil
}

// readMessage reads exactly one frame of the wanted type. It checks the length before allocating.
func readMessage(r io.Reader, want byte) ([]byte, error) {
	var header [frameHeaderSize]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return nil, err
	}
	if string(header[:4]) != frameMagic {
		return nil, fmt.Errorf("%w: it does not begin with %s", ErrMalformed, frameMagic)
	}
	kind := header[5]
	n := int(binary.BigEndian.Uint16(header[6:]))
	if header[4] != protocolVersion {
		// The header layout is the same in every version. Draining the body lets the peer finish its write and read the
		// refusal.
		_, _ = io.CopyN(io.Discard, r, int64(min(n, bodyBytesMax)))
		return nil, fmt.Errorf("%w: %d, want %d", ErrVersion, header[4], protocolVersion)
	}
	minBodyBytes, maxBodyBytes := 0, 0
	switch {
	case kind == typeRefusal:
		minBodyBytes, maxBodyBytes = 1, 1
	case kind != want:
		return nil, fmt.Errorf("%w: type %d, want %d", ErrMalformed, kind, want)
	case kind == typeConfirm:
		minBodyBytes, maxBodyBytes = confirmSize, confirmSize
	default:
		maxBodyBytes = bodyBytesMax
	}
	if n < minBodyBytes || n > maxBodyBytes {
		return nil, fmt.Errorf("%w: type %d with %d bytes, want %d to %d", ErrMalformed, kind, n, minBodyBytes,
			maxBodyBytes)
	}
	m := make([]byte, frameHeaderSize+n)
	copy(m, header[:])
	if _, err := io.ReadFull(r, m[frameHeaderSize:]); err != nil {
		return nil, err
	}
	if kind == typeRefusal {
		return nil, &RefusedError{Hint: Hint(m[frameHeaderSize])}
	}
	return m, nil
}
