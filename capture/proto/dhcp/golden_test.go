package dhcp_test

import (
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/proto/replay"
)

// The capture has 61 messages of DHCP and 28 of DHCPv6; the reference engine logs the 13 acknowledgements among
// them.
func TestCapture(t *testing.T) {
	list := replay.Golden(t, replay.Shared+"pcaps/malcolm-proto-DHCP.pcap", "dhcp", "malcolm.golden")
	if len(list) != 89 {
		t.Errorf("%d messages", len(list))
	}
	if n := replay.Count(list, event.DHCPDHCPType, "ack"); n != 13 {
		t.Errorf("%d acknowledgements", n)
	}
}
