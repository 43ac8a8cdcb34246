//go:build !linux

package logs

import "syscall"

// shared does nothing, because only Linux balances a shared port fairly. Opening a second socket fails with the port in
// use.
func shared(_, _ string, _ syscall.RawConn) error { return nil }

func dropped([]byte) (uint32, bool) { return 0, false }
