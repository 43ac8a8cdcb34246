package channel

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// A record has this layout (offset, size, content):
//
//	0  1  kind: 1 data, 2 end of stream
//	1  3  length of the rest, big endian
//	4  …  SM4-GCM ciphertext and 16-byte tag; the four bytes above are its
//	      additional data, the nonce is IV xor record counter
const (
	recordHeaderSize = 4
	recordOverhead   = recordHeaderSize + tagSize

	kindData = 1
	kindEnd  = 2

	// RecordBytes is how much plaintext Write puts into one record.
	RecordBytes = 32 << 10
	// RecordBytesMax is how much plaintext a received record may have.
	RecordBytesMax = 64 << 10

	// closeTimeMax is how long Close tries to send the end of the stream.
	closeTimeMax = time.Second
	// emptyReadsMax limits consecutive reads of the underlying connection that return neither data nor an error.
	emptyReadsMax = 100
)

// errEnd signals the peer's authenticated end-of-stream record, as opposed to an unauthenticated io.EOF from the
// underlying connection.
var errEnd = errors.New("end of stream")

// Conn is one stream of a session. It is a net.Conn whose data and end of stream are encrypted and authenticated. Reads
// and writes may run concurrently.
//
// A Read that times out may be retried; every other read error is permanent. Any write error is permanent, because part
// of a record may have been sent.
type Conn struct {
	c       net.Conn
	buffers *bufferPool
	closed  atomic.Bool

	rmu       sync.Mutex // guards the reading half
	in        cipherState
	header    [recordHeaderSize]byte
	bytesRead int     // of the current record, including its header
	body      *buffer // body of the record being read, or rest of the one being delivered
	plain     []byte  // undelivered plaintext; a slice of body
	rerr      error

	wmu     sync.Mutex // guards the writing half
	out     cipherState
	endSent bool
	werr    error
}

func newConn(c net.Conn, buffers *bufferPool, in, out [32]byte) *Conn {
	return &Conn{c: c, buffers: buffers, in: newCipherState(in), out: newCipherState(out)}
}

func newFailedConn(c net.Conn, err error) *Conn {
	return &Conn{c: c, rerr: err, werr: err}
}

// Read reads decrypted bytes. It returns io.EOF only after the peer's authenticated end of stream, ErrTruncated if the
// underlying connection ends before that, and ErrRecord for a forged record.
func (c *Conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	c.rmu.Lock()
	defer c.rmu.Unlock()
	for len(c.plain) == 0 {
		if c.rerr != nil {
			return 0, c.rerr
		}
		n, err := c.readRecord(p)
		if err != nil {
			return 0, c.handleReadError(err)
		}
		if n > 0 {
			return n, nil
		}
	}
	n := copy(p, c.plain)
	c.plain = c.plain[n:]
	if len(c.plain) == 0 {
		c.releaseBuffer()
	}
	return n, nil
}

// readRecord reads the next record, resuming where a deadline interrupted it. If the whole plaintext fits in p, it
// decrypts into p and returns the length. Otherwise it decrypts into c.plain and returns 0.
func (c *Conn) readRecord(p []byte) (int, error) {
	if err := c.fill(c.header[:], 0); err != nil {
		return 0, err
	}
	kind := c.header[0]
	size := int(binary.BigEndian.Uint32(c.header[:]) & 0xffffff)
	switch {
	// These two cases are the valid records: data with some content, and an empty end of stream.
	case kind == kindData && size > tagSize && size <= RecordBytesMax+tagSize:
	case kind == kindEnd && size == tagSize:
	default:
		return 0, fmt.Errorf("%w: kind %d with %d bytes", ErrRecord, kind, size)
	}
	if c.body == nil {
		c.body = c.buffers.get(size)
	}
	sealed := c.body.b[:size]
	if err := c.fill(sealed, recordHeaderSize); err != nil {
		return 0, err
	}
	direct := len(p) >= size-tagSize
	dst := sealed[:0]
	if direct {
		dst = p[:0]
	}
	plain, err := c.in.aead.Open(dst, c.in.currentNonce(), sealed, c.header[:])
	if err != nil {
		return 0, ErrRecord
	}
	c.in.advance(len(plain)) // counts the record and its bytes, and changes the key when a limit is reached
	c.bytesRead = 0
	if kind == kindEnd {
		return 0, errEnd
	}
	if direct {
		c.releaseBuffer()
		return len(plain), nil
	}
	c.plain = plain
	return 0, nil
}

// fill reads into b until it is full; offset is where b begins in the record.
func (c *Conn) fill(b []byte, offset int) error {
	empty := 0
	for c.bytesRead < offset+len(b) {
		n, err := c.c.Read(b[c.bytesRead-offset:])
		c.bytesRead += n
		switch {
		case n > 0:
			empty = 0
		case err != nil:
			return err
		default:
			empty++
			if empty == emptyReadsMax {
				return io.ErrNoProgress
			}
		}
	}
	return nil
}

// handleReadError maps err to the error that Read returns, and makes it permanent unless it is a timeout.
func (c *Conn) handleReadError(err error) error {
	var timeout net.Error
	switch {
	case c.closed.Load():
		err = net.ErrClosed
	case errors.Is(err, errEnd):
		err = io.EOF
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		err = ErrTruncated
	case errors.As(err, &timeout) && timeout.Timeout():
		return err
	}
	c.rerr = err
	c.releaseBuffer()
	c.in.wipe()
	return err
}

// releaseBuffer returns the read buffer to the pool, so that an idle stream holds none.
func (c *Conn) releaseBuffer() {
	c.plain = nil
	if c.body != nil {
		c.buffers.put(c.body)
		c.body = nil
	}
}

// Write sends p in records of up to RecordBytes. It returns the number of bytes sent in complete records.
func (c *Conn) Write(p []byte) (int, error) {
	c.wmu.Lock()
	defer c.wmu.Unlock()
	written := 0
	for len(p) > 0 {
		n := min(len(p), RecordBytes)
		if err := c.writeRecord(kindData, p[:n]); err != nil {
			return written, err
		}
		written += n
		p = p[n:]
	}
	return written, c.werr
}

// writeRecord is called with wmu held.
func (c *Conn) writeRecord(kind byte, p []byte) error {
	switch {
	case c.werr != nil:
		return c.werr
	case c.endSent:
		return ErrWriteClosed
	}
	size := recordOverhead + len(p)
	buf := c.buffers.get(size)
	defer c.buffers.put(buf)
	binary.BigEndian.PutUint32(buf.b, uint32(len(p)+tagSize))
	buf.b[0] = kind
	header := buf.b[:recordHeaderSize]
	c.out.aead.Seal(buf.b[recordHeaderSize:recordHeaderSize], c.out.currentNonce(), p, header)
	c.out.advance(len(p))
	n, err := c.c.Write(buf.b[:size])
	if err == nil && n < size {
		err = io.ErrShortWrite
	}
	if err != nil {
		if c.closed.Load() {
			err = net.ErrClosed
		}
		c.werr = err
		c.out.wipe()
	}
	return err
}

// CloseWrite sends the authenticated end of stream, and half-closes the underlying connection if it supports that. The
// peer then reads io.EOF. The Conn remains readable.
func (c *Conn) CloseWrite() error {
	c.wmu.Lock()
	defer c.wmu.Unlock()
	if c.endSent && c.werr == nil {
		return nil
	}
	if err := c.writeRecord(kindEnd, nil); err != nil {
		return err
	}
	c.endSent = true
	if half, ok := c.c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// Close sends the authenticated end of stream and closes the underlying connection. If a Write is in progress, the end
// is not sent and the peer sees a truncated stream. Close is idempotent.
func (c *Conn) Close() error {
	if c.closed.Swap(true) {
		return nil
	}
	if c.wmu.TryLock() {
		if c.werr == nil && !c.endSent {
			_ = c.c.SetWriteDeadline(time.Now().Add(closeTimeMax))
			_ = c.writeRecord(kindEnd, nil) // on failure, the peer correctly sees a truncated stream
			c.endSent = true
		}
		c.out.wipe()
		c.wmu.Unlock()
	}
	err := c.c.Close()
	// If a Read is in progress, it holds rmu. It then fails on the closed connection, and handleReadError cleans up
	// instead.
	if c.rmu.TryLock() {
		c.rerr = net.ErrClosed
		c.releaseBuffer()
		c.in.wipe()
		c.rmu.Unlock()
	}
	return err
}

// LocalAddr returns the local address of the underlying connection.
func (c *Conn) LocalAddr() net.Addr { return c.c.LocalAddr() }

// RemoteAddr returns the remote address of the underlying connection.
func (c *Conn) RemoteAddr() net.Addr { return c.c.RemoteAddr() }

// SetDeadline sets the deadlines of the underlying connection.
func (c *Conn) SetDeadline(t time.Time) error { return c.c.SetDeadline(t) }

// SetReadDeadline sets the read deadline of the underlying connection.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.c.SetReadDeadline(t) }

// SetWriteDeadline sets the write deadline of the underlying connection. After a write times out, all later writes
// fail.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.c.SetWriteDeadline(t) }
