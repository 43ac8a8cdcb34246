package dhcp

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// The layout of DHCPv6 (RFC 8415).
const (
	clientPort6       = 546
	serverPort6       = 547
	headerBytes6      = 4
	relayHeaderBytes6 = 34
	relayLinkAt6      = 2
	maxRelays6        = 8
	maxClientIDBytes6 = 130
	maxNameBytes6     = 256

	typeAdvertise6    = 2
	typeReply6        = 7
	typeReconfigure6  = 10
	typeRelayForward6 = 12
	typeRelayReply6   = 13

	optClientID6         = 1
	optAddresses6        = 3 // IA_NA
	optAddress6          = 5
	optRelayMessage6     = 9
	optClientFQDN6       = 39 // RFC 4704
	addressesHeaderBytes = 12
	addressOptionBytes   = 24
)

// messageTypes6 is indexed by the type of a message between a client and a server. It is read-only.
var messageTypes6 = [...]string{
	"", "solicit", "advertise", "request", "confirm", "renew", "rebind", "reply", "release", "decline", "reconfigure",
	"information_request",
}

// transaction6 is one message of DHCPv6.
type transaction6 struct {
	proto.State
	messageType    uint8
	id             uint32
	clientID, name string
	address        netip.Addr
	lifetime       uint32
	relayLink      netip.Addr // the relay's address on the client's link
}

// Protocol implements proto.Transaction.
func (t *transaction6) Protocol() string { return "dhcp" }

// Progress implements proto.Transaction.
func (t *transaction6) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *transaction6) Complete(flow.Direction) bool { return true }

func parseMessage6(c *proto.Context, dir flow.Direction, b []byte) {
	t := &transaction6{}
	t.SetOneSide(dir)
	if !t.parse(b) {
		c.Malformed++
		return
	}
	c.Begin(t)
	t.Touch(dir)
}

// readOptions6 returns the first option of each code that is used here. It fails unless the options fill b exactly.
func readOptions6(b []byte) (options [optClientFQDN6 + 1][]byte, ok bool) {
	const headerBytes = 4
	for len(b) >= headerBytes {
		code := int(binary.BigEndian.Uint16(b))
		end := headerBytes + int(binary.BigEndian.Uint16(b[2:]))
		if end > len(b) {
			return options, false
		}
		if code < len(options) && options[code] == nil {
			options[code] = b[headerBytes:end]
		}
		b = b[end:]
	}
	return options, len(b) == 0
}

// parse reports whether b is a sound message.
func (t *transaction6) parse(b []byte) bool {
	for range maxRelays6 {
		if len(b) < relayHeaderBytes6 || b[0] != typeRelayForward6 && b[0] != typeRelayReply6 {
			break
		}
		options, ok := readOptions6(b[relayHeaderBytes6:])
		if !ok {
			return false
		}
		t.relayLink = netip.AddrFrom16([16]byte(b[relayLinkAt6:]))
		b = options[optRelayMessage6]
	}
	if len(b) <= headerBytes6 || b[0] == 0 || int(b[0]) >= len(messageTypes6) {
		return false
	}
	options, ok := readOptions6(b[headerBytes6:])
	if !ok || len(options[optClientID6]) > maxClientIDBytes6 {
		return false
	}
	t.messageType = b[0]
	t.id = binary.BigEndian.Uint32(b) & 0xffffff
	t.clientID = hex.EncodeToString(options[optClientID6])
	if fqdn := options[optClientFQDN6]; len(fqdn) > 1 && len(fqdn) <= maxNameBytes6 {
		t.name = string(joinLabels(fqdn[1:])) // after the flags
	}
	if addresses := options[optAddresses6]; len(addresses) > addressesHeaderBytes {
		inner, _ := readOptions6(addresses[addressesHeaderBytes:]) // the options before a fault still count
		if option := inner[optAddress6]; len(option) >= addressOptionBytes {
			t.address = netip.AddrFrom16([16]byte(option))
			t.lifetime = binary.BigEndian.Uint32(option[addressOptionBytes-4:])
		}
	}
	return true
}

// Event implements proto.Transaction.
func (t *transaction6) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if t.messageType == typeAdvertise6 || t.messageType == typeReply6 || t.messageType == typeReconfigure6 {
		e.Str(event.DHCPType, "reply")
		if t.lifetime > 0 { // a server takes an address back with a lifetime of zero
			e.Addr(event.DHCPAssignedIP, t.address)
			e.Uint(event.DHCPLeaseTime, uint64(t.lifetime))
		}
	} else {
		e.Str(event.DHCPType, "request")
		e.Addr(event.DHCPRequestedIP, t.address)
	}
	e.Uint(event.DHCPID, uint64(t.id))
	e.Addr(event.DHCPRelayIP, t.relayLink)
	e.Str(event.DHCPDHCPType, messageTypes6[t.messageType])
	e.Str(event.DHCPHostname, t.name)
	e.Str(event.DHCPClientID, t.clientID)
}
