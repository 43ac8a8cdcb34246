package enforce

import (
	"net"
	"net/netip"
	"testing"
	"time"
)

func TestIsolationLeavesTheSiteAndEndsByItself(t *testing.T) {
	r := newRig(t)
	here, here6, self := r.socket(r.router, "10.9.0.1:0"), r.socket(r.router, "[fd09::1]:0"),
		r.socket(r.router, "10.9.0.1:0")
	node, beside := r.socket(r.left, "10.9.0.2:7400"), r.socket(r.left, "10.9.0.2:22")
	neighbour, six, admin := r.socket(r.left, "10.9.0.3:7400"), r.socket(r.left, "[fd09::2]:0"),
		r.socket(r.right, "10.10.0.2:0")
	speaks := func(a, b *net.UDPConn, want bool) {
		t.Helper()
		for _, way := range [][2]*net.UDPConn{{a, b}, {b, a}} {
			got := r.passes(way[0], way[1])
			for tries := 0; want && !got && tries < 100; tries++ { // the machine may be busy
				got = r.passes(way[0], way[1])
			}
			if got != want {
				t.Fatalf("%s to %s: passes %v", way[0].LocalAddr(), way[1].LocalAddr(), got)
			}
		}
	}
	var host Isolator
	nodes := []netip.AddrPort{netip.MustParseAddrPort("10.9.0.2:7400")}
	if r.must(host.Isolate(nodes, prefixes(t, "10.10.0.0/23"), time.Hour)); !host.Isolated() {
		t.Fatal("the kernel does not say that it isolates")
	}
	speaks(here, beside, false)
	speaks(here, neighbour, false)
	speaks(here6, six, false)
	speaks(neighbour, admin, false)
	speaks(here, node, true)
	speaks(here, admin, true)
	speaks(here, self, true)
	r.must(host.Release())
	r.must(host.Release())
	speaks(here, beside, true)

	r.must(host.Isolate(nodes, nil, time.Hour))
	r.must(host.Isolate(nodes, nil, 50*time.Millisecond))
	if speaks(here, neighbour, true); host.Isolated() {
		t.Error("the kernel still says that it isolates")
	}
}
