package flow_test

import (
	"net/netip"
	"testing"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/internal/testenv"
)

// TestFloodDisplacesItself: ten thousand flows a second of one packet leave the conversations alone.
func TestFloodDisplacesItself(t *testing.T) {
	testenv.Slow(t)
	tab, list := newTable(flow.Config{FlowsMax: 1000})
	at := packettest.Start()
	port := func(a netip.AddrPort, n int) netip.AddrPort { return netip.AddrPortFrom(a.Addr(), uint16(n)) }
	for i := range 100 { // conversations, silent from now on
		tab.Packet(decode(t, at, udp(port(a4, 1000+i), b4)))
		tab.Packet(decode(t, at, udp(b4, port(a4, 1000+i))))
	}
	for i := range 50_000 {
		at = at.Add(100 * time.Microsecond)
		tab.Packet(decode(t, at, udp(port(a4, 2000+i), port(b4, 9))))
	}
	for _, f := range *list {
		if f.SeenBoth() {
			t.Fatalf("the conversation from port %d gave way to single packets", f.Client.Port())
		}
	}
	if s := tab.Stats(); s.Peak != 1000 || s.Evicted == 0 {
		t.Errorf("%+v", s)
	}
	tab.Limit(500)
	for i := range 1000 {
		tab.Packet(decode(t, at, udp(port(a4, 2000+i), port(b4, 10))))
	}
	if s := tab.Stats(); s.Now > 500 {
		t.Errorf("%d flows after the limit was lowered to 500", s.Now)
	}
}
