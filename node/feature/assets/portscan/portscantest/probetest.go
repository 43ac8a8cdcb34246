// Package portscantest provides loopback servers for tests to scan.
package portscantest

import (
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"testing"
)

// Network returns a random block of eight loopback addresses that no other test is likely to use.
func Network() netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{
		127, byte(100 + rand.N(100)), byte(rand.N(256)), byte(8 * rand.N(32)),
	}), 29)
}

// Greet sends greeting to every client that connects, until stop is called or the test ends.
func Greet(t testing.TB, at netip.Addr, port uint16, greeting string) (stop func()) {
	t.Helper()
	l, err := net.Listen("tcp", netip.AddrPortFrom(at, port).String())
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _ = io.WriteString(conn, greeting) // the scanner may have disconnected already
			_ = conn.Close()
		}
	})
	stop = func() {
		_ = l.Close()
		serving.Wait()
	}
	t.Cleanup(stop)
	return stop
}
