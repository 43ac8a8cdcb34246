package transcript

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/gopacket/gopacket"
	"github.com/gopacket/gopacket/layers"
)

// protocolNames lists the protocols that are decoded. Any other is shown as data.
var protocolNames = map[gopacket.LayerType]string{
	layers.LayerTypeEthernet:        "Ethernet",
	layers.LayerTypeDot1Q:           "VLAN",
	layers.LayerTypeLLC:             "LLC",
	layers.LayerTypeSNAP:            "SNAP",
	layers.LayerTypeLoopback:        "Loopback",
	layers.LayerTypeLinuxSLL:        "Linux SLL",
	layers.LayerTypeLinuxSLL2:       "Linux SLL2",
	layers.LayerTypeARP:             "ARP",
	layers.LayerTypePPPoE:           "PPPoE",
	layers.LayerTypePPP:             "PPP",
	layers.LayerTypeMPLS:            "MPLS",
	layers.LayerTypeGRE:             "GRE",
	layers.LayerTypeERSPANII:        "ERSPAN",
	layers.LayerTypeVXLAN:           "VXLAN",
	layers.LayerTypeGeneve:          "Geneve",
	layers.LayerTypeGTPv1U:          "GTP-U",
	layers.LayerTypeIPv4:            "IPv4",
	layers.LayerTypeIPv6:            "IPv6",
	layers.LayerTypeIPv6HopByHop:    "IPv6 Hop-by-Hop",
	layers.LayerTypeIPv6Routing:     "IPv6 Routing",
	layers.LayerTypeIPv6Fragment:    "IPv6 Fragment",
	layers.LayerTypeIPv6Destination: "IPv6 Destination",
	layers.LayerTypeIPSecAH:         "AH",
	layers.LayerTypeIPSecESP:        "ESP",
	layers.LayerTypeICMPv4:          "ICMP",
	layers.LayerTypeICMPv6:          "ICMPv6",
	layers.LayerTypeICMPv6Echo:      "ICMPv6 Echo",
	layers.LayerTypeTCP:             "TCP",
	layers.LayerTypeUDP:             "UDP",
	layers.LayerTypeSCTP:            "SCTP",
	layers.LayerTypeDNS:             "DNS",
	layers.LayerTypeDHCPv4:          "DHCP",
	layers.LayerTypeNTP:             "NTP",
}

// listFields returns the fields of a header that lie within its first captured bytes.
func listFields(header gopacket.Layer, captured int) []HeaderValue {
	l := fieldList{captured: captured}
	l.addLinkFields(header)
	l.addTunnelFields(header)
	l.addNetworkFields(header)
	l.addTransportFields(header)
	l.addApplicationFields(header)
	return l.fields
}

type fieldList struct {
	fields   []HeaderValue
	captured int
}

func (l *fieldList) add(name string, value any) {
	if text := formatValue(value); text != "" {
		l.fields = append(l.fields, HeaderValue{Name: name, Value: text})
	}
}

// addIfCaptured adds a field that ends at the given offset of its header.
func (l *fieldList) addIfCaptured(end int, name string, value any) {
	if end <= l.captured {
		l.add(name, value)
	}
}

func (l *fieldList) addLinkFields(header gopacket.Layer) {
	switch h := header.(type) {
	case *layers.Ethernet:
		l.addIfCaptured(6, "destination", h.DstMAC)
		l.addIfCaptured(12, "source", h.SrcMAC)
		l.addIfCaptured(14, "next_protocol", formatEtherType(h.EthernetType))
	case *layers.Dot1Q:
		l.add("vlan", h.VLANIdentifier)
		l.add("priority", h.Priority)
		l.add("next_protocol", formatEtherType(h.Type))
	case *layers.LLC:
		l.add("destination", h.DSAP)
		l.add("source", h.SSAP)
	case *layers.SNAP:
		l.add("next_protocol", formatEtherType(h.Type))
	case *layers.Loopback:
		l.add("next_protocol", formatCode(h.Family))
	case *layers.LinuxSLL:
		l.add("type", formatCode(h.PacketType))
		l.add("source", h.Addr)
		l.add("next_protocol", formatEtherType(h.EthernetType))
	case *layers.LinuxSLL2:
		l.add("type", formatCode(h.PacketType))
		l.add("source", h.Addr)
		l.add("next_protocol", formatEtherType(h.ProtocolType))
	case *layers.ARP:
		l.add("operation", h.Operation)
		l.add("source_mac", net.HardwareAddr(h.SourceHwAddress))
		l.add("source", net.IP(h.SourceProtAddress))
		l.add("destination_mac", net.HardwareAddr(h.DstHwAddress))
		l.add("destination", net.IP(h.DstProtAddress))
	}
}

func (l *fieldList) addTunnelFields(header gopacket.Layer) {
	switch h := header.(type) {
	case *layers.PPPoE:
		l.add("code", uint8(h.Code))
		l.add("session", h.SessionId)
		l.add("length", h.Length)
	case *layers.PPP:
		l.add("next_protocol", formatCode(h.PPPType))
	case *layers.MPLS:
		l.add("label", h.Label)
		l.add("traffic_class", h.TrafficClass)
		l.add("ttl", h.TTL)
	case *layers.GRE:
		l.add("version", h.Version)
		l.add("next_protocol", formatEtherType(h.Protocol))
		if h.KeyPresent {
			l.add("tunnel", h.Key)
		}
		if h.SeqPresent {
			l.add("sequence", h.Seq)
		}
	case *layers.ERSPANII:
		l.add("session", h.SessionID)
		l.add("vlan", h.VLANIdentifier)
	case *layers.VXLAN:
		l.add("tunnel", h.VNI)
	case *layers.Geneve:
		l.add("tunnel", h.VNI)
		l.add("next_protocol", formatEtherType(h.Protocol))
	case *layers.GTPv1U:
		l.add("type", h.MessageType)
		l.add("tunnel", h.TEID)
	case *layers.IPSecAH:
		l.add("spi", h.SPI)
		l.add("sequence", h.Seq)
		l.add("next_protocol", formatCode(h.NextHeader))
	case *layers.IPSecESP:
		l.add("spi", h.SPI)
		l.add("sequence", h.Seq)
	}
}

func (l *fieldList) addNetworkFields(header gopacket.Layer) {
	switch h := header.(type) {
	case *layers.IPv4:
		l.addIfCaptured(16, "source", h.SrcIP)
		l.addIfCaptured(20, "destination", h.DstIP)
		l.addIfCaptured(1, "version", h.Version)
		l.addIfCaptured(1, "header_length", 4*h.IHL)
		l.addIfCaptured(2, "traffic_class", h.TOS)
		l.addIfCaptured(4, "length", h.Length)
		l.addIfCaptured(6, "id", formatHex(h.Id))
		l.addIfCaptured(7, "flags", h.Flags)
		l.addIfCaptured(8, "fragment_offset", 8*h.FragOffset)
		l.addIfCaptured(9, "ttl", h.TTL)
		l.addIfCaptured(10, "next_protocol", formatCode(h.Protocol))
		l.addIfCaptured(12, "checksum", formatHex(h.Checksum))
		l.add("options", fmt.Sprintf("%x", h.Contents[fixedHeaderBytes:]))
	case *layers.IPv6:
		l.addIfCaptured(24, "source", h.SrcIP)
		l.addIfCaptured(40, "destination", h.DstIP)
		l.addIfCaptured(1, "version", h.Version)
		l.addIfCaptured(2, "traffic_class", h.TrafficClass)
		l.addIfCaptured(4, "flow_label", h.FlowLabel)
		l.addIfCaptured(6, "payload_length", h.Length)
		l.addIfCaptured(7, "next_protocol", formatCode(h.NextHeader))
		l.addIfCaptured(8, "hop_limit", h.HopLimit)
	case *layers.IPv6HopByHop:
		l.add("next_protocol", formatCode(h.NextHeader))
		l.add("header_length", h.ActualLength)
	case *layers.IPv6Destination:
		l.add("next_protocol", formatCode(h.NextHeader))
		l.add("header_length", h.ActualLength)
	case *layers.IPv6Routing:
		l.add("next_protocol", formatCode(h.NextHeader))
		l.add("type", h.RoutingType)
		l.add("segments_left", h.SegmentsLeft)
	case *layers.IPv6Fragment:
		l.add("next_protocol", formatCode(h.NextHeader))
		l.add("id", h.Identification)
		l.add("fragment_offset", 8*h.FragmentOffset)
		l.add("flags", formatFlags("MF", h.MoreFragments))
	}
}

func (l *fieldList) addTransportFields(header gopacket.Layer) {
	switch h := header.(type) {
	case *layers.TCP:
		l.addIfCaptured(2, "source_port", uint16(h.SrcPort))
		l.addIfCaptured(4, "destination_port", uint16(h.DstPort))
		l.addIfCaptured(8, "sequence", h.Seq)
		l.addIfCaptured(12, "acknowledgment", h.Ack)
		l.addIfCaptured(13, "header_length", 4*h.DataOffset)
		l.addIfCaptured(14, "flags", formatFlags("FIN SYN RST PSH ACK URG ECE CWR NS",
			h.FIN, h.SYN, h.RST, h.PSH, h.ACK, h.URG, h.ECE, h.CWR, h.NS))
		l.addIfCaptured(16, "window", h.Window)
		l.addIfCaptured(18, "checksum", formatHex(h.Checksum))
		l.addIfCaptured(20, "urgent_pointer", h.Urgent)
		l.addIfCaptured(4*int(h.DataOffset), "options", formatTCPOptions(h.Options))
	case *layers.UDP:
		l.addIfCaptured(2, "source_port", uint16(h.SrcPort))
		l.addIfCaptured(4, "destination_port", uint16(h.DstPort))
		l.addIfCaptured(6, "length", h.Length)
		l.addIfCaptured(8, "checksum", formatHex(h.Checksum))
	case *layers.SCTP:
		l.add("source_port", uint16(h.SrcPort))
		l.add("destination_port", uint16(h.DstPort))
		l.add("verification_tag", h.VerificationTag)
	case *layers.ICMPv4:
		l.addIfCaptured(1, "type", h.TypeCode.Type())
		l.addIfCaptured(2, "code", h.TypeCode.Code())
		l.addIfCaptured(2, "meaning", h.TypeCode)
		l.addIfCaptured(4, "checksum", formatHex(h.Checksum))
		if kind := h.TypeCode.Type(); kind == layers.ICMPv4TypeEchoRequest || kind == layers.ICMPv4TypeEchoReply {
			l.addIfCaptured(6, "id", formatHex(h.Id))
			l.addIfCaptured(8, "sequence", h.Seq)
		}
	case *layers.ICMPv6:
		l.add("type", h.TypeCode.Type())
		l.add("code", h.TypeCode.Code())
		l.add("meaning", h.TypeCode)
		l.add("checksum", formatHex(h.Checksum))
	case *layers.ICMPv6Echo:
		l.add("id", formatHex(h.Identifier))
		l.add("sequence", h.SeqNumber)
	}
}

func (l *fieldList) addApplicationFields(header gopacket.Layer) {
	switch h := header.(type) {
	case *layers.DNS:
		l.addDNSFields(h)
	case *layers.DHCPv4:
		l.add("operation", formatCode(h.Operation))
		l.add("id", h.Xid)
		l.add("client_mac", h.ClientHWAddr)
		l.add("assigned_address", h.YourClientIP)
	case *layers.NTP:
		l.add("version", h.Version)
		l.add("mode", h.Mode)
		l.add("stratum", h.Stratum)
	}
}

func (l *fieldList) addDNSFields(h *layers.DNS) {
	const headerBytes = 12
	if l.captured < headerBytes {
		return
	}
	l.add("id", formatHex(h.ID))
	l.add("operation", formatCode(h.OpCode))
	l.add("flags", formatFlags("QR AA TC RD RA", h.QR, h.AA, h.TC, h.RD, h.RA))
	if h.QR {
		l.add("response_code", formatCode(h.ResponseCode))
	}
	for _, question := range h.Questions[:min(len(h.Questions), dnsRecordsMax)] {
		l.add("question", fmt.Sprintf("%s %s", question.Name, formatCode(question.Type)))
	}
	l.addOmittedCount(len(h.Questions))
	l.addDNSRecords("answer", h.Answers)
	l.addDNSRecords("authority", h.Authorities)
	l.addDNSRecords("additional", h.Additionals)
}

func (l *fieldList) addDNSRecords(section string, records []layers.DNSResourceRecord) {
	for i := range min(len(records), dnsRecordsMax) {
		record := &records[i]
		l.add(section, fmt.Sprintf("%s %s %s", record.Name, formatCode(record.Type), formatDNSData(record)))
	}
	l.addOmittedCount(len(records))
}

func (l *fieldList) addOmittedCount(records int) {
	if records > dnsRecordsMax {
		l.add("omitted_records", records-dnsRecordsMax)
	}
}

func formatDNSData(record *layers.DNSResourceRecord) string {
	switch record.Type {
	case layers.DNSTypeA, layers.DNSTypeAAAA:
		return record.IP.String()
	case layers.DNSTypeNS:
		return string(record.NS)
	case layers.DNSTypeCNAME:
		return string(record.CNAME)
	case layers.DNSTypePTR:
		return string(record.PTR)
	case layers.DNSTypeMX:
		return fmt.Sprintf("%d %s", record.MX.Preference, record.MX.Name)
	case layers.DNSTypeSRV:
		return fmt.Sprintf("%s:%d", record.SRV.Name, record.SRV.Port)
	case layers.DNSTypeSOA:
		return fmt.Sprintf("%s %s %d", record.SOA.MName, record.SOA.RName, record.SOA.Serial)
	case layers.DNSTypeTXT:
		return fmt.Sprintf("%q", record.TXTs)
	default:
		return fmt.Sprintf("%x", record.Data)
	}
}

func formatTCPOptions(options []layers.TCPOption) string {
	texts := make([]string, len(options))
	for i, option := range options {
		// gopacket writes "TCPOption(MSS:1460 0x05b4)".
		texts[i] = strings.TrimRight(strings.TrimPrefix(fmt.Sprint(option), "TCPOption("), ":)")
	}
	return strings.Join(texts, ", ")
}

// formatFlags returns those of the space-separated names whose flag is set.
func formatFlags(names string, flags ...bool) string {
	var set []string
	for i, name := range strings.Fields(names) {
		if flags[i] {
			set = append(set, name)
		}
	}
	return strings.Join(set, " ")
}

func formatHex(value uint16) string { return fmt.Sprintf("0x%04x", value) }

func formatCode(code fmt.Stringer) string { return fmt.Sprintf("%s (%d)", code, code) }

func formatEtherType(code layers.EthernetType) string {
	return fmt.Sprintf("%s (%s)", code, formatHex(uint16(code)))
}

// formatValue returns a value as one line of printable text, of limited length.
func formatValue(value any) string {
	text := fmt.Sprint(value)
	if len(text) > valueBytesMax {
		text = text[:valueBytesMax] + "…"
	}
	return EscapeLine(text)
}

// EscapeLine replaces invalid bytes, line breaks and other unprintable characters with escape sequences.
func EscapeLine(text string) string {
	valid, _ := appendUTF8(nil, []byte(text), true /* atEOF */)
	var escaped strings.Builder
	for _, r := range string(valid) {
		if strconv.IsGraphic(r) {
			escaped.WriteRune(r)
		} else {
			escaped.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return escaped.String()
}
