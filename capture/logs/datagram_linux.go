package logs

import (
	"encoding/binary"
	"syscall"

	"golang.org/x/sys/unix"
)

// shared sets SO_REUSEPORT, so that several sockets can share a port and the kernel assigns each sender to one of them.
// It also enables the kernel's drop counter.
func shared(_, _ string, raw syscall.RawConn) error {
	var sockErr error
	err := raw.Control(func(fd uintptr) {
		sockErr = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)
		if sockErr == nil {
			sockErr = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RXQ_OVFL, 1)
		}
	})
	if err != nil {
		return err
	}
	return sockErr
}

// dropped reads from a datagram's control messages how many datagrams the kernel has dropped since the socket was
// opened. It returns false if oob has no such count.
func dropped(oob []byte) (uint32, bool) {
	messages, err := unix.ParseSocketControlMessage(oob)
	if err != nil {
		return 0, false
	}
	for _, m := range messages {
		if m.Header.Level == unix.SOL_SOCKET && m.Header.Type == unix.SO_RXQ_OVFL && len(m.Data) >= 4 {
			return binary.NativeEndian.Uint32(m.Data), true
		}
	}
	return 0, false
}
