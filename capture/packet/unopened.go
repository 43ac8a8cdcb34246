package packet

import "encoding/binary"

// Unopened is the reason why traffic inside a packet could not be decoded. The zero value means that nothing was left
// out. Frames that are known to carry no IP, such as ARP, LLDP and STP, have no reason.
type Unopened uint8

// Reasons why traffic was not opened. New reasons are added at the end.
const (
	UnopenedNone          Unopened = iota
	UnopenedLinkType               // Packet.UnopenedType holds the link type
	UnopenedEtherType              // Packet.UnopenedType holds the EtherType
	UnopenedGRE                    // Packet.UnopenedType holds the GRE protocol
	UnopenedTunnel                 // a known tunnel whose payload is unknown or cut off
	UnopenedTooDeep                // more tunnels, tags or labels than the limits allow
	UnopenedCAPWAP                 // a CAPWAP data channel with DTLS
	UnopenedMACsec                 // encrypted MACsec
	UnopenedESP                    // encrypted ESP, also over UDP
	UnopenedPPP                    // encrypted or compressed PPP, as in PPTP
	UnopenedWiFiEncrypted          // protected 802.11 data
	UnopenedWiFiFraming            // 802.11 fragments, mesh frames, and aggregates after their first packet
)

// unopenedNames is indexed by Unopened. Read-only.
var unopenedNames = [...]string{
	UnopenedNone:          "none",
	UnopenedLinkType:      "unopened_link_type",
	UnopenedEtherType:     "unopened_ethertype",
	UnopenedGRE:           "unopened_gre",
	UnopenedTunnel:        "unopened_tunnel",
	UnopenedTooDeep:       "unopened_too_deep",
	UnopenedCAPWAP:        "unopened_capwap_dtls",
	UnopenedMACsec:        "unopened_macsec",
	UnopenedESP:           "unopened_esp",
	UnopenedPPP:           "unopened_ppp",
	UnopenedWiFiEncrypted: "unopened_wifi_encrypted",
	UnopenedWiFiFraming:   "unopened_wifi_framing",
}

// String returns the name under which the reason is counted, such as "unopened_esp".
func (u Unopened) String() string {
	if int(u) < len(unopenedNames) {
		return unopenedNames[u]
	}
	return "unknown"
}

// UnopenedReasons returns all reasons except UnopenedNone, in ascending order.
func UnopenedReasons() []Unopened {
	reasons := make([]Unopened, 0, len(unopenedNames)-1)
	for u := UnopenedLinkType; int(u) < len(unopenedNames); u++ {
		reasons = append(reasons, u)
	}
	return reasons
}

// markUnknownType records a reason together with the number that was not recognized.
func (p *Packet) markUnknownType(reason Unopened, number uint16) {
	p.Unopened = reason
	p.UnopenedType = number
}

// failUnopened marks the rest of the packet as unreadable because of the event e, and also records the reason. It is
// for a packet that may be well formed but cannot be decoded further.
func (p *Packet) failUnopened(e Event, reason Unopened) Event {
	p.Unopened = reason
	return p.fail(e)
}

// failLinkType ends the decoding of a frame whose link type is not supported, or whose content is not supported for
// that link type.
func (p *Packet) failLinkType(link LinkType) Event {
	p.markUnknownType(UnopenedLinkType, uint16(link))
	return p.fail(EventLinkUnsupported)
}

// markTooDeep records that a tunnel was not entered because of TunnelDepthMax.
func (p *Packet) markTooDeep() {
	p.Events.Add(EventTunnelTooDeep)
	p.Unopened = UnopenedTooDeep
}

// markUnknownEtherType records an EtherType that may hide IP traffic. Frames to group addresses are left out, because
// every vendor has its own protocols for discovery and loop detection.
func (p *Packet) markUnknownEtherType(t uint16) {
	isToGroup := p.DstMAC[0]&1 != 0
	switch {
	case t == EtherTypeMACsec:
		p.Unopened = UnopenedMACsec
	case !isToGroup && !carriesNoIP(t):
		p.markUnknownType(UnopenedEtherType, t)
	}
}

// carriesNoIP reports whether an EtherType or GRE protocol is known to hold no IP traffic.
func carriesNoIP(t uint16) bool {
	switch t {
	case EtherTypeARP, 0x8035, 0x2001, // ARP, RARP, NHRP
		0x88cc, 0x2000, 0x88d9, 0x893a, // discovery: LLDP, CDP, LLTD, IEEE 1905
		0x8808, 0x8809, 0x8902, 0x9000, 0x8899, // flow control, LACP, CFM, loop detection
		0x88e3, 0x88f5, 0x88f6, 0x22ea, 0x88fb, // MRP, MVRP, MMRP, SRP, PRP supervision
		0x888e, 0x88c7, 0x88b4, 0x890d, // authentication: EAPOL, pre-authentication, WAPI, 802.11 roaming
		0x88f7, 0x0842, 0x886d, 0x886f, // PTP, wake-on-LAN, heartbeats of adapter teams and of load balancing
		0x887b, 0x88e1, 0x8912, // power-line adapters
		0x8892, 0x88a4, 0x88ab, 0x88b8, 0x88b9, 0x88ba, // PROFINET, EtherCAT, POWERLINK, IEC 61850
		0x8906, 0x8914, 0x88a2, 0x8915, // storage: FCoE, FIP, AoE, RoCE
		0x6001, 0x6002, 0x6003, 0x6004, 0x8137, 0x809b, 0x80f3, // DEC, IPX, AppleTalk
		0x8870, 0xfefe: // LLC in jumbo frames, OSI
		return true
	}
	// Values up to the Ethernet MTU of 1500 are 802.3 lengths, as in STP, or GRE keepalives.
	return t <= mtu
}

// acceptInner reports whether inner, which was decoded from a tunnel in p, is a valid IP packet. If it is not, the
// caller discards inner, so the reason why inner could not be decoded is recorded in p.
func (p *Packet) acceptInner(inner *Packet) bool {
	switch {
	case inner.IPVersion != 0 && inner.Invalid == EventNone:
		return true
	case inner.Unopened != UnopenedNone:
		p.markUnknownType(inner.Unopened, inner.UnopenedType)
	case inner.EtherType == EtherTypeIPv4 || inner.EtherType == EtherTypeIPv6:
		p.Unopened = UnopenedTunnel
	}
	return false
}

// isESPOverUDP reports whether a datagram on the port of NAT traversal looks like ESP (RFC 3948). IKE begins with four
// zero bytes instead of a security parameter index, and a keepalive has one byte.
func (p *Packet) isESPOverUDP() bool {
	const (
		packetBytesMin = 32
		indexMin       = 256 // lower values are reserved
		firstUserPort  = 1024
	)
	// If the other port is a well-known one, a client of a service such as DNS may have chosen this port by chance.
	if min(p.SrcPort, p.DstPort) < firstUserPort {
		return false
	}
	b := p.Payload
	return len(b) >= packetBytesMin && len(b)%4 == 0 && binary.BigEndian.Uint32(b) >= indexMin
}
