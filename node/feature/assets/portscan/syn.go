package portscan

import (
	"net"

	"github.com/gopacket/gopacket"
	"github.com/gopacket/gopacket/layers"
)

// synProbe describes the SYN segments of one scan.
type synProbe struct {
	from, to net.IP
	srcPort  uint16
	sequence uint32
}

// build returns the segment for a port.
func (s synProbe) build(port uint16) ([]byte, error) {
	segment := layers.TCP{
		SrcPort: layers.TCPPort(s.srcPort),
		DstPort: layers.TCPPort(port),
		Seq:     s.sequence,
		SYN:     true,
		Window:  64240,
		Options: []layers.TCPOption{{OptionType: layers.TCPOptionKindMSS, OptionData: []byte{0x05, 0xb4}}}, // 1460 bytes
	}
	var network gopacket.NetworkLayer = &layers.IPv6{SrcIP: s.from, DstIP: s.to}
	if s.to.To4() != nil {
		network = &layers.IPv4{SrcIP: s.from, DstIP: s.to}
	}
	if err := segment.SetNetworkLayerForChecksum(network); err != nil {
		return nil, err
	}
	buffer := gopacket.NewSerializeBuffer()
	err := segment.SerializeTo(buffer, gopacket.SerializeOptions{FixLengths: true, ComputeChecksums: true})
	return buffer.Bytes(), err
}

// readReply returns the port that a segment comes from. ok is false unless the segment acknowledges one of the probes.
func (s synProbe) readReply(segment []byte) (port uint16, isOpen, ok bool) {
	// A reply counts even if its options are malformed, so the packet's error layer is ignored.
	reply, isTCP := gopacket.NewPacket(segment, layers.LayerTypeTCP, gopacket.NoCopy).TransportLayer().(*layers.TCP)
	if !isTCP {
		return 0, false, false
	}
	isToProbe := uint16(reply.DstPort) == s.srcPort
	acknowledgesProbe := reply.ACK && reply.Ack == s.sequence+1
	return uint16(reply.SrcPort), reply.SYN, isToProbe && acknowledgesProbe
}
