//go:build !linux

package logs

import "syscall"

// shared is the socket hook that sets SO_REUSEPORT on Linux. Here it does nothing, because only Linux spreads senders
// fairly over the sockets of a shared port. Opening a second socket therefore fails, because the port is in use.
func shared(_, _ string, _ syscall.RawConn) error { return nil }

// dropped always returns false. On Linux, it reads the kernel's count of dropped datagrams from control messages.
func dropped([]byte) (uint32, bool) { return 0, false }
