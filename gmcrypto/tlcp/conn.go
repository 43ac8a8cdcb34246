package tlcp

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"time"
)

type recordType uint8

const (
	recordChangeCipherSpec recordType = 20
	recordAlert            recordType = 21
	recordHandshake        recordType = 22
	recordData             recordType = 23
)

const (
	version           = 0x0101
	headerSize        = 5
	plainMax          = 1 << 14
	bodyMax           = plainMax + 2048
	maxIgnoredRecords = 16 // warnings and empty records in a row
	alertTimeout      = time.Second
)

// PrefixSize is how many bytes Begins looks at.
const PrefixSize = 3

// Begins reports whether a client's first bytes start a TLCP handshake, so that one port can serve both TLCP and TLS.
func Begins(prefix [PrefixSize]byte) bool {
	return recordType(prefix[0]) == recordHandshake && binary.BigEndian.Uint16(prefix[1:]) == version
}

func appendHeader(dst []byte, kind recordType, length int) []byte {
	return append(dst, byte(kind), version>>8, version&0xff, byte(length>>8), byte(length))
}

// halfConn is the state of one direction of a connection.
type halfConn struct {
	sync.Mutex
	protection protection
	seq        uint64
	pending    []byte // in: unread content; out: unsent records
	err        error  // sticky: once set, all further I/O fails
}

func (c *halfConn) setProtection(p protection) {
	c.protection = p
	c.seq = 0
}

// Conn is a connection that has completed its handshake. A read that timed out may be retried; a write may not.
type Conn struct {
	transport
	reader  *bufio.Reader
	in, out halfConn
	suite   Suite
	peer    *Certificate
}

// transport is an unexported alias, so that Conn can embed a net.Conn for its addresses and deadlines without exposing
// unencrypted writes.
type transport = net.Conn

func newConn(raw net.Conn) *Conn {
	c := &Conn{transport: raw, reader: bufio.NewReaderSize(raw, headerSize+bodyMax)}
	c.in.setProtection(unprotected{})
	c.out.setProtection(unprotected{})
	return c
}

// Suite returns the negotiated cipher suite.
func (c *Conn) Suite() Suite { return c.suite }

// Peer returns the peer's signing certificate, or nil for a client that presented none.
func (c *Conn) Peer() *Certificate { return c.peer }

// Read implements net.Conn. It returns io.EOF only after the peer's close_notify; a broken connection yields
// io.ErrUnexpectedEOF.
func (c *Conn) Read(p []byte) (int, error) {
	c.in.Lock()
	defer c.in.Unlock()
	if len(c.in.pending) == 0 && len(p) > 0 && c.in.err == nil {
		content, err := c.expectRecord(recordData)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return 0, err
		}
		c.in.pending = content
		c.in.err = err
		c.sendFatalAlert(err)
	}
	n := copy(p, c.in.pending)
	c.in.pending = c.in.pending[n:]
	return n, c.in.err
}

// expectRecord returns the content of the next non-empty record, which must be of type want. The result is valid until
// the next call.
func (c *Conn) expectRecord(want recordType) ([]byte, error) {
	for range maxIgnoredRecords {
		kind, content, err := c.readRecord()
		switch {
		case errors.Is(err, io.EOF):
			return nil, io.ErrUnexpectedEOF
		case err != nil:
			return nil, err
		case kind == recordAlert:
			if err := readAlert(content); err != nil {
				return nil, err
			}
		case kind != want:
			return nil, failf(alertUnexpectedMessage, "a record of type %d where %d is due", kind, want)
		case len(content) > 0:
			return content, nil
		}
	}
	return nil, failf(alertUnexpectedMessage, "%d records in a row that say nothing", maxIgnoredRecords)
}

// readAlert returns nil for a mere warning.
func readAlert(content []byte) error {
	switch {
	case len(content) != 2:
		return malformed("alert")
	case alert(content[1]) == alertCloseNotify:
		return io.EOF
	case content[0] == levelWarning:
		return nil
	}
	return alert(content[1])
}

// readRecord consumes a record only once it is complete, so that a timeout in the middle of a record loses no data.
func (c *Conn) readRecord() (recordType, []byte, error) {
	header, err := c.reader.Peek(headerSize)
	if err != nil {
		return 0, nil, err
	}
	kind := recordType(header[0])
	length := int(binary.BigEndian.Uint16(header[3:]))
	if v := binary.BigEndian.Uint16(header[1:]); v != version {
		return 0, nil, failf(alertProtocolVersion, "a record of version %#04x: the other end speaks something else", v)
	}
	if length > bodyMax {
		return 0, nil, failf(alertRecordOverflow, "a record of %d bytes", length)
	}
	record, err := c.reader.Peek(headerSize + length)
	if err != nil {
		return 0, nil, err
	}
	_, _ = c.reader.Discard(len(record)) // cannot fail: the bytes are buffered
	content, ok := c.in.protection.open(c.in.seq, kind, record[headerSize:])
	c.in.seq++
	switch {
	case !ok:
		return 0, nil, failf(alertBadRecordMAC, "a record was changed on its way")
	case len(content) > plainMax:
		return 0, nil, failf(alertRecordOverflow, "a record with %d bytes of content", len(content))
	}
	return kind, content, nil
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (n int, err error) {
	c.out.Lock()
	defer c.out.Unlock()
	for piece := range slices.Chunk(p, plainMax) {
		c.queue(recordData, piece)
		if err := c.flush(); err != nil {
			return n, err
		}
		n += len(piece)
	}
	return n, nil
}

// queue encrypts content into records for the next flush. Each header's length is filled in after the body is sealed.
func (c *Conn) queue(kind recordType, content []byte) {
	for piece := range slices.Chunk(content, plainMax) {
		bodyStart := len(c.out.pending) + headerSize
		c.out.pending = c.out.protection.seal(appendHeader(c.out.pending, kind, 0), c.out.seq, kind, piece)
		binary.BigEndian.PutUint16(c.out.pending[bodyStart-2:], uint16(len(c.out.pending)-bodyStart))
		c.out.seq++
	}
}

func (c *Conn) flush() error {
	if c.out.err == nil {
		_, c.out.err = c.transport.Write(c.out.pending)
	}
	c.out.pending = c.out.pending[:0]
	return c.out.err
}

// sendFatalAlert sends the alert and closes the connection if err is an *alertError. Otherwise it does nothing.
func (c *Conn) sendFatalAlert(err error) {
	if f, ok := errors.AsType[*alertError](err); ok {
		_ = c.closeWithAlert(levelFatal, f.alert) // err is the more useful error
	}
}

// Close implements net.Conn.
func (c *Conn) Close() error { return c.closeWithAlert(levelWarning, alertCloseNotify) }

// closeWithAlert sends a final alert and closes the connection. It does not wait for a blocked write, because closing
// is the way to interrupt that write.
func (c *Conn) closeWithAlert(level byte, a alert) error {
	if c.out.TryLock() {
		_ = c.SetWriteDeadline(time.Now().Add(alertTimeout)) // best effort: the peer may be gone
		c.queue(recordAlert, []byte{level, byte(a)})
		_ = c.flush()
		c.out.err = net.ErrClosed
		c.out.Unlock()
	}
	return c.transport.Close()
}
