package packet

import (
	"net/netip"
	"strconv"
	"time"
)

// Direction distinguishes the two sides of a flow. ToServer is the direction of packets from the side that opened the
// flow.
type Direction uint8

// Directions.
const (
	ToServer Direction = 0
	ToClient Direction = 1
)

// Other returns the opposite direction.
func (d Direction) Other() Direction { return d ^ 1 }

// String returns "to_server" or "to_client", as in the rule language.
func (d Direction) String() string {
	if d == ToServer {
		return "to_server"
	}
	return "to_client"
}

// LinkType is the outermost layer of a frame, numbered as the DLT/LINKTYPE registry does
// (https://www.tcpdump.org/linktypes.html).
type LinkType uint16

// Link types that are decoded.
const (
	LinkNull     LinkType = 0 // BSD loopback, family in host order
	LinkEthernet LinkType = 1
	LinkPPP      LinkType = 9   // PPP, RFC 1661, with or without HDLC framing
	LinkRawAlt   LinkType = 12  // DLT_RAW of most systems
	LinkRawBSD   LinkType = 14  // DLT_RAW of OpenBSD
	LinkPPPHDLC  LinkType = 50  // PPP in HDLC-like framing, RFC 1662
	LinkRaw      LinkType = 101 // IPv4 or IPv6 by version nibble
	LinkCHDLC    LinkType = 104 // Cisco HDLC
	LinkLoop     LinkType = 108 // OpenBSD loopback, family in network order
	LinkSLL      LinkType = 113 // Linux cooked v1
	LinkIPv4     LinkType = 228
	LinkIPv6     LinkType = 229
	LinkSLL2     LinkType = 276 // Linux cooked v2

	LinkFDDI               LinkType = 10
	LinkPPPoE              LinkType = 51  // begins with the PPPoE header
	LinkWiFi               LinkType = 105 // IEEE 802.11
	LinkFrameRelay         LinkType = 107
	LinkEnc                LinkType = 109 // decrypted IPsec traffic on BSD
	LinkPFLog              LinkType = 117 // log of the BSD packet filter
	LinkPrism              LinkType = 119 // IEEE 802.11 after a Prism header
	LinkRadiotap           LinkType = 127 // IEEE 802.11 after a radiotap header
	LinkAVS                LinkType = 163 // IEEE 802.11 after an AVS header
	LinkPPPD               LinkType = 166 // PPP as Linux's pppd records it
	LinkPPI                LinkType = 192 // Per-Packet Information, then another link type
	LinkPPPWithDirection   LinkType = 204
	LinkCHDLCWithDirection LinkType = 205
	LinkNFLOG              LinkType = 239 // log of Linux's netfilter
	LinkExportedPDU        LinkType = 252 // exported by Wireshark
	LinkPKTAP              LinkType = 258 // packet tap of macOS, then another link type
)

// Proto is an IP protocol number.
type Proto uint8

// IP protocols that the decoder recognizes.
const (
	ProtoICMP    Proto = 1
	ProtoIPIP    Proto = 4
	ProtoTCP     Proto = 6
	ProtoUDP     Proto = 17
	ProtoIPv6    Proto = 41
	ProtoGRE     Proto = 47
	ProtoESP     Proto = 50
	ProtoAH      Proto = 51
	ProtoICMPv6  Proto = 58
	ProtoEtherIP Proto = 97
	ProtoSCTP    Proto = 132
)

// TCP flags, with their bit values in the header.
const (
	FIN uint8 = 1 << iota
	SYN
	RST
	PSH
	ACK
	URG
	ECE
	CWR
)

// Kind identifies the transport header that was decoded.
type Kind uint8

// Kinds of packets.
const (
	KindNone Kind = iota // no IP (ARP, …), or IP that could not be decoded
	KindIP               // IP with a transport that is not decoded further, or a later fragment
	KindTCP
	KindUDP
	KindICMP // ICMP for IPv4
	KindICMPv6
)

// TCPHeader is the decoded TCP header.
type TCPHeader struct {
	Seq, Ack uint32
	Flags    uint8
	Window   uint16
	Urgent   uint16
	Options  TCPOptions
}

// TCPOptions are the options that matter to stream tracking and to rules.
type TCPOptions struct {
	MSS           uint16
	WScale        uint8
	HasMSS        bool
	HasWScale     bool
	SACKPermitted bool
	HasTimestamp  bool
	TSVal, TSEcr  uint32
	Signed        bool   // MD5 signature (RFC 2385)
	FastOpen      bool   // option 34 was present
	FastOpenData  []byte // its cookie
}

// ICMPHeader is the decoded ICMP header, both versions.
type ICMPHeader struct {
	Type, Code uint8
	HasID      bool // ID and Seq are present (echo, timestamp, information, address mask)
	ID, Seq    uint16
	Rest       uint32 // the four bytes after the checksum: MTU, gateway, pointer
}

// Packet is one decoded packet. Decode fills it, and its single owner reuses it for each packet. It refers to the bytes
// of the frame, so its contents are valid only as long as the frame is.
type Packet struct {
	Time    time.Time
	Number  uint64 // position in its source, from 1; 0 for a pseudo packet
	Link    LinkType
	Data    []byte // the whole frame as captured
	OrigLen int    // its length on the wire
	LinkLen int    // bytes before the IP header

	SrcMAC, DstMAC [6]byte
	HasMAC         bool
	EtherType      uint16    // of the network layer, after VLAN tags
	VLAN           [3]uint16 // VLAN identifiers, outermost first
	VLANs          int       // how many of them are set

	IPVersion uint8 // 4, 6; 0 when there is no IP layer
	Src, Dst  netip.Addr
	Proto     Proto  // transport protocol, after IPv6 extension headers
	TTL       uint8  // TTL or hop limit
	TOS       uint8  // TOS or traffic class
	IPID      uint32 // IPv4 identification, or that of the IPv6 fragment header
	FlowLabel uint32 // IPv6
	DontFrag  bool   // IPv4 DF
	Reserved  bool   // IPv4 reserved bit
	MoreFrags bool
	FragOff   uint16 // fragment offset in bytes
	Fragment  bool   // this packet is a fragment (MoreFrags or FragOff > 0)
	Rebuilt   bool   // reassembled from fragments
	Sound     bool   // the capture source reports that the transport checksum is valid
	IPHeader  []byte // with options (IPv4); fixed header only (IPv6)
	IPOptions []byte // IPv4 options
	IPOpts    uint16 // IPv4 options seen, a set of IPOpt* bits
	Dubious   bool   // hosts drop the packet because of its IP header; see DroppedByHosts
	IPPayload []byte // the bytes after the IP headers, limited to the length in the header
	ExtHdrs   uint16 // IPv6 extension headers seen, a set of Ext* bits

	Kind             Kind
	SrcPort, DstPort uint16
	TCP              TCPHeader
	ICMP             ICMPHeader
	Transport        []byte // transport header with options
	Payload          []byte // application bytes

	// Pseudo marks a synthetic packet that the pipeline creates at the end of a flow, so that the remaining data is
	// inspected. It has addresses, ports and direction, but no Data, Payload or TCP flags.
	Pseudo bool

	// Carrier marks a packet whose payload is another packet, which is inspected separately.
	Carrier bool

	Invalid          Event  // the event that stopped decoding, EventNone for a readable packet
	Depth            uint8  // number of enclosing tunnels
	shims            uint8  // number of intermediate link headers, such as VN-Tag or MACsec
	zeroLengthOffset uint16 // 1 + the offset of an IP header whose length field is 0; 0 if there is none
	useFrameLen      bool   // take the IP length from the frame if the header says 0 (segmentation offload)
	VNI              uint32 // network identifier of the VXLAN or GENEVE tunnel this packet was inside
	// Events holds the malformations and anomalies seen while decoding.
	Events EventSet

	// InStream is set if the payload was added to the TCP stream, where pattern matching also sees it.
	InStream bool
	// TunnelFragment is set by DecodeInner if the payload is part of a frame that a tunnel has split. See
	// [Defragmenter.AddTunnelFragment].
	TunnelFragment bool
	// Unopened is the reason why traffic inside the packet was not decoded. Decode and DecodeInner both set it.
	Unopened Unopened
	// UnopenedType is the link type, EtherType or GRE protocol that was not recognized, if Unopened names one of these.
	UnopenedType uint16
	// StreamEvents is the set of stream.Event bits that TCP tracking raised for this packet.
	StreamEvents [2]uint64

	csum checksums // state of the checksum checks
}

// DroppedByHosts reports whether hosts drop the packet because of its IP header: a bad checksum, malformed options, a
// source route, or misplaced extension headers. Such a packet reaches the tap, but not its destination.
func (p *Packet) DroppedByHosts() bool { return p.Dubious || p.IPChecksum() == ChecksumBad }

// IsICMP reports whether p is an ICMP packet of either version.
func (p *Packet) IsICMP() bool { return p.Kind == KindICMP || p.Kind == KindICMPv6 }

// ProtoName returns the name that alerts give the transport protocol.
func (p *Packet) ProtoName() string {
	switch p.Proto {
	case ProtoTCP:
		return "TCP"
	case ProtoUDP:
		return "UDP"
	case ProtoICMP:
		return "ICMP"
	case ProtoICMPv6:
		return "IPv6-ICMP"
	case ProtoSCTP:
		return "SCTP"
	case ProtoGRE:
		return "GRE"
	}
	if p.IPVersion == 0 {
		return ""
	}
	return strconv.Itoa(int(p.Proto))
}
