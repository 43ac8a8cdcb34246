package dhcp

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/prototest"
)

func option6(code uint16, data string) string {
	header := binary.BigEndian.AppendUint16(nil, code)
	return string(binary.BigEndian.AppendUint16(header, uint16(len(data)))) + data
}

// message6 returns a message of a client called pc1.corp about the address fd00::9.
func message6(messageType, lifetime string) string {
	address := string(netip.MustParseAddr("fd00::9").AsSlice()) + lifetime + lifetime
	return messageType + "\x00\x00\x07" + option6(optClientID6, "\x00\x03\x00\x01\x02\x00\x00\x00\x00\x01") +
		option6(optAddresses6, strings.Repeat("\x00", addressesHeaderBytes)+option6(optAddress6, address)) +
		option6(optClientFQDN6, "\x00\x03pc1\x04corp\x00")
}

func relayed(inner string) string {
	return "\x0d\x00" + strings.Repeat("\x01", 32) + option6(optRelayMessage6, inner)
}

func TestNamesAndLeasesOfBothVersions(t *testing.T) {
	const hour, never = "\x00\x00\x0e\x10", "\x00\x00\x00\x00"
	for _, c := range []struct{ name, message, want, unwanted string }{
		{"option 81 as text", string(message("\x51\x06\x00\x00\x00pc1\xff")), `hostname":"pc1"`, "domain"},
		{"option 81 in labels", string(message("\x51\x0d\x05\x00\x00\x03pc1\x04corp\x00\xff")), `hostname":"pc1.corp"`, "domain"},
		{"option 81 cut off", string(message("\x51\x06\x05\x00\x00\x09pc\xff")), "client_mac", "hostname"},
		{"option 12 first", string(message("\x0c\x01a\x51\x04\x00\x00\x00b\xff")), `hostname":"a"`, `"b"`},
		{"request", message6("\x03", hour), `hostname":"pc1.corp"`, "assigned_ip"},
		{"reply", message6("\x07", hour), `assigned_ip":"fd00::9"`, "relay_ip"},
		{"relayed reply", relayed(message6("\x07", hour)), `client_id":"00030001020000000001"`, "requested_ip"},
		{"withdrawn address", message6("\x07", never), `dhcp_type":"reply"`, "assigned_ip"},
	} {
		d := prototest.New(New(true))
		d.Feed(flow.ToClient, []byte(c.message))
		if got := d.JSON(); !strings.Contains(got, c.want) || strings.Contains(got, c.unwanted) {
			t.Errorf("%s: got %s, want %s and no %s", c.name, got, c.want, c.unwanted)
		}
	}
}

func TestVersion6IsRecognisedOnlyOnItsPort(t *testing.T) {
	solicit := []byte(message6("\x01", "\x00\x00\x00\x01"))
	for _, c := range []struct {
		port uint16
		data []byte
		want proto.Match
	}{{serverPort6, solicit, proto.Yes}, {5470, solicit, proto.No}, {serverPort6, solicit[:len(solicit)-1], proto.No}} {
		if got := Recognise(&proto.Probe{Datagram: true, ServerPort: c.port, Data: c.data}); got != c.want {
			t.Errorf("%d bytes to port %d: got %v, want %v", len(c.data), c.port, got, c.want)
		}
	}
}

func FuzzVersion6(f *testing.F) {
	whole := relayed(message6("\x07", "\x00\x00\x00\x01"))
	for end := range len(whole) + 1 {
		f.Add([]byte(whole[:end]))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var parsed transaction6
		if parsed.parse(b) && (len(parsed.name) > maxNameBytes6 || messageTypes6[parsed.messageType] == "") {
			t.Errorf("got the type %d and a name of %d bytes, want a known type and a short name", parsed.messageType, len(parsed.name))
		}
	})
}
