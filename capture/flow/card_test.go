package flow_test

import (
	"net/netip"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
)

func TestOnlyAnUnroutedIPv6FlowNamesItsCard(t *testing.T) {
	const hopLimitAt = 14 + 7
	client, server := netip.MustParseAddrPort("[fd00::1]:5000"), netip.MustParseAddrPort("[2001:db8::1]:53")
	for hopLimit, want := range map[byte]bool{64: true, 128: true, 63: false, 127: false} {
		frame := packettest.Ethernet(0x86dd, packettest.IP6(client.Addr(), server.Addr(), 17, packettest.UDP(client, server, nil)))
		frame[hopLimitAt] = hopLimit
		table, _ := newTable(flow.Config{})
		f, _, _ := table.Packet(decode(t, packettest.Start(), frame))
		var e event.Event
		e.Reset(event.KindFlow, packettest.Start())
		f.Record(&e)
		if got := e.Text(event.SourceMAC); (got != "") != want {
			t.Errorf("hop limit %d: got the card %q, want one: %t", hopLimit, got, want)
		}
	}
}
