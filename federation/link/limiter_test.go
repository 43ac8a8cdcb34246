package link

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func ip4(a, b, c, d int) netip.Addr {
	return netip.AddrFrom4([4]byte{byte(a), byte(b), byte(c), byte(d)})
}

// Whoever floods the door displaces itself: each case fills the places and tells who may still come in, and at whose
// cost.
func TestWhoGivesWay(t *testing.T) {
	flood := func(i int) netip.Addr { return ip4(198, 51, i/200, i%200) }
	for name, c := range map[string]struct {
		crowd func(i int) netip.Addr
		after time.Duration // that the crowd has had
		next  netip.Addr
		in    bool
		loses netip.Addr
	}{
		"another network, at once":       {flood, 0, ip4(203, 0, 113, 7), true, flood(0)},
		"the flood itself, at once":      {flood, 0, ip4(198, 51, 0, 250), false, netip.Addr{}},
		"the flood itself, after a time": {flood, time.Second, ip4(198, 51, 0, 250), true, flood(0)},
		"a neighbour of the flood":       {flood, 0, ip4(198, 52, 0, 1), true, flood(0)},
		"an honest node among few from everywhere": {
			func(i int) netip.Addr { return ip4(1+i, 1, 1, 1) }, 0, ip4(200, 1, 1, 1), false, netip.Addr{},
		},
		"the same, after a time": {
			func(i int) netip.Addr { return ip4(1+i, 1, 1, 1) }, time.Second, ip4(200, 1, 1, 1), true, ip4(1, 1, 1, 1),
		},
		"another family": {flood, 0, netip.MustParseAddr("2001:db8::1"), true, flood(0)},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newHandshakeLimiter()
				for i := range handshakesMax {
					if _, _, err := g.acquire(c.crowd(i)); err != nil {
						t.Fatalf("stranger %d: %v", i, err)
					}
					<-time.After(time.Microsecond)
				}
				<-time.After(c.after)
				_, gaveWay, err := g.acquire(c.next)
				if (err == nil) != c.in || gaveWay != c.in {
					t.Errorf("let in: %v, another gave way: %v", err, gaveWay)
				}
				if c.in && len(slotsFromIP(g.pools[0], c.loses)) != 0 {
					t.Errorf("%s did not give way", c.loses)
				}
				if n := g.pendingCount(); n != handshakesMax {
					t.Errorf("%d places are taken", n)
				}
			})
		})
	}
}

// Connections that QUIC does not let us end stay few, and are of no use against others.
func TestWhatCannotBeEndedIsBounded(t *testing.T) {
	g := newHandshakeLimiter()
	var all []*slot
	for i := range 4 * unauthenticatedMax {
		if s, _, err := g.acquire(ip4(198, 51, i/200%200, i%200)); err == nil {
			all = append(all, s)
		}
	}
	if g.total > unauthenticatedMax/4 {
		t.Errorf("%d connections of one network", g.total)
	}
	if _, _, err := g.acquire(ip4(203, 0, 113, 7)); err != nil {
		t.Errorf("another network: %v", err)
	}
	for _, s := range all {
		s.release()
		s.release()
	}
	if g.total != 1 || len(g.openByNetwork) != 1 || g.pendingCount() != 1 {
		t.Errorf("%d connections are counted after their end, %d wait", g.total, g.pendingCount())
	}
}

// Where a node came from lately there is a place, also after a restart.
func TestKnownAddressesOutliveTheProcess(t *testing.T) {
	path := filepath.Join(t.TempDir(), "known")
	before := newHandshakeLimiter()
	if err := before.known.load(path); err != nil {
		t.Fatal(err)
	}
	member := ip4(10, 0, 0, 1)
	before.known.add(member)
	if err := before.known.save(); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, append([]byte("nonsense\n"), b...), 0o600); err != nil {
		t.Fatal(err)
	}
	g := newHandshakeLimiter()
	if err := g.known.load(path); err == nil || !strings.Contains(err.Error(), "line 1") {
		t.Errorf("a damaged line: %v", err)
	}
	for i := range handshakesMax {
		if _, _, err := g.acquire(ip4(1+i, 1, 1, 1)); err != nil {
			t.Fatal(err)
		}
	}
	if _, gaveWay, err := g.acquire(member); err != nil || gaveWay {
		t.Errorf("a member's address after a restart: %v", err)
	}
	for i := range connectionsMax + 10 {
		g.known.add(ip4(10, 1, i>>8, i&255))
	}
	if n := len(g.known.lastSeen); n != connectionsMax {
		t.Errorf("%d addresses are remembered, want %d", n, connectionsMax)
	}
}

func FuzzKnown(f *testing.F) {
	f.Add([]byte("1700000000 10.0.0.1\n1700000000 2001:db8::1\n"))
	f.Add([]byte("1 1.2.3.4\nx\n\n9 "))
	f.Fuzz(func(t *testing.T, b []byte) {
		if lately, _ := readKnownAddrs(strings.NewReader(string(b))); len(lately) > connectionsMax {
			t.Errorf("%d addresses", len(lately))
		}
	})
}
