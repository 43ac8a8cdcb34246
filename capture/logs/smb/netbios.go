package smb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"
)

// These constants describe the packets of the NetBIOS session service. Each packet begins with its type and a
// three-byte length.
const (
	typeRequest   = 0x81
	typePositive  = 0x82
	typeNegative  = 0x83
	typeKeepAlive = 0x85

	nameBytes     = 15
	suffixServer  = 0x20
	suffixMachine = 0x00
)

// checkName validates a configured NetBIOS name. It returns a description of the problem, or "" if the name is valid.
func checkName(s string) string {
	if s == "" || len(s) > nameBytes || strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "is no NetBIOS name; write at most 15 ASCII characters, or *SMBSERVER"
	}
	return ""
}

// appendName appends an encoded NetBIOS name: a length byte, the encoded bytes and a terminating zero. The name is
// padded with spaces to nameBytes and followed by suffix, which gives the kind of service. Each nibble is then written
// as a letter counted from A.
func appendName(b []byte, name string, suffix byte) []byte {
	b = append(b, 2*(nameBytes+1))
	for _, c := range append(fmt.Appendf(nil, "%-*s", nameBytes, strings.ToUpper(name)), suffix) {
		b = append(b, 'A'+c>>4, 'A'+c&15)
	}
	return append(b, 0)
}

// openSession requests a session with the named server. Afterwards the packets are those of SMB over TCP, plus
// keep-alives.
func openSession(conn io.ReadWriter, name string) error {
	names := appendName(appendName(nil, name, suffixServer), "FENGSUI", suffixMachine)
	if _, err := conn.Write(append([]byte{typeRequest, 0, 0, byte(len(names))}, names...)); err != nil {
		return err
	}
	head, err := readHeader(conn)
	switch {
	case err != nil:
		return err
	case head == [4]byte{typePositive}:
		return nil
	case head[0] == typeNegative:
		return fmt.Errorf("it refuses a session for the name %s: `nmblookup -A` lists its names", name)
	}
	return errors.New("it is not a NetBIOS session service: remove netbios_name, or use port 139")
}

// readHeader returns the header of the next packet that is not a keep-alive.
func readHeader(r io.Reader) (head [4]byte, err error) {
	for {
		if _, err = io.ReadFull(r, head[:]); err != nil || head != [4]byte{typeKeepAlive} {
			return head, err
		}
	}
}

// transport drops keep-alives, which the SMB library treats as an error, and times out if the server does not answer.
type transport struct {
	net.Conn
	header    []byte // unread bytes of the current packet's header
	remaining int    // unread bytes of the current packet's payload
	timeout   time.Duration
}

// Read implements net.Conn.
func (t *transport) Read(p []byte) (n int, err error) {
	if len(t.header) == 0 && t.remaining == 0 {
		head, err := readHeader(t.Conn)
		if err != nil {
			return 0, err
		}
		const lengthMask = 1<<24 - 1 // the three bytes after the type
		t.header = head[:]
		t.remaining = int(binary.BigEndian.Uint32(head[:]) & lengthMask)
	}
	if len(t.header) > 0 {
		n = copy(p, t.header)
		t.header = t.header[n:]
		return n, nil
	}
	n, err = t.Conn.Read(p[:min(len(p), t.remaining)])
	t.remaining -= n
	return n, err
}

// Write implements net.Conn.
func (t *transport) Write(p []byte) (int, error) {
	_ = t.SetDeadline(time.Now().Add(t.timeout))
	return t.Conn.Write(p)
}
