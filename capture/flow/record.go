package flow

import (
	"crypto/sha1" //nolint:gosec // Community ID v1 is defined over SHA-1; nothing is secured by it
	"encoding/base64"
	"net/netip"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/packet"
)

// TransportName returns the name of an IP protocol for the field network.transport of the Elastic Common Schema. For a
// protocol without a name, it returns the number.
func TransportName(p packet.Proto) string {
	switch p {
	case packet.ProtoTCP:
		return "tcp"
	case packet.ProtoUDP:
		return "udp"
	case packet.ProtoICMP:
		return "icmp"
	case packet.ProtoICMPv6:
		return "ipv6-icmp"
	case packet.ProtoSCTP:
		return "sctp"
	case packet.ProtoGRE:
		return "gre"
	case packet.ProtoESP:
		return "esp"
	case packet.ProtoAH:
		return "ah"
	case packet.ProtoIPIP:
		return "ipip"
	case packet.ProtoIPv6:
		return "ipv6"
	}
	return strconv.Itoa(int(p))
}

// Header fills e with the fields common to all events of a flow, such as addresses, transport and flow ID.
func (f *Flow) Header(e *event.Event) {
	e.Addr(event.SourceIP, f.Client.Addr())
	e.Addr(event.DestinationIP, f.Server.Addr())
	if f.Kind == packet.KindTCP || f.Kind == packet.KindUDP || f.Proto == packet.ProtoSCTP {
		e.Uint(event.SourcePort, uint64(f.Client.Port()))
		e.Uint(event.DestinationPort, uint64(f.Server.Port()))
	}
	e.Str(event.NetworkTransport, TransportName(f.Proto))
	if f.App.Known() {
		e.Str(event.NetworkProtocol, f.App.String())
	}
	e.Uint(event.FlowID, f.ID)
	if f.VNI > 0 {
		e.Uint(event.NetworkVNI, uint64(f.VNI))
	}
	if f.VLANs > 0 {
		e.Uint(event.NetworkVLANID, uint64(f.VLAN[0]))
	}
	if f.VLANs > 1 {
		e.Uint(event.NetworkInnerVLANID, uint64(f.VLAN[1]))
	}
}

// Record fills e, which must already be Reset, with the finished flow. Derived fields (totals, the end time) are
// omitted, because every column takes space in the store for years.
func (f *Flow) Record(e *event.Event) {
	f.Header(e)
	if f.clientMAC != [6]byte{} {
		e.MAC(event.SourceMAC, f.clientMAC[:])
	}
	// 0 is the specification's default seed.
	e.Str(event.NetworkCommunityID, f.CommunityID(0))
	c := &f.Count[ToServer]
	s := &f.Count[ToClient]
	e.Uint(event.SourceBytes, c.Bytes)
	e.Uint(event.SourcePackets, c.Packets)
	e.Uint(event.DestinationBytes, s.Bytes)
	e.Uint(event.DestinationPackets, s.Packets)
	e.At(event.EventStart, f.First)
	e.Int(event.EventDuration, int64(f.Duration()))
	e.Str(event.FlowState, f.State.String())
	e.Str(event.FlowEndReason, f.End.String())
	if f.Kind == packet.KindICMP || f.Kind == packet.KindICMPv6 {
		e.Uint(event.ICMPType, uint64(f.ICMPType))
		e.Uint(event.ICMPCode, uint64(f.ICMPCode))
	}
	// ICMP errors count as the server's packets, so the counts alone would show an answer.
	if f.Kind == packet.KindUDP && s.Packets > 0 && f.hasOwnPacket[ToServer] && !f.hasOwnPacket[ToClient] {
		e.Strs(event.Tags, []string{"unreachable"})
	}
	if f.Kind != packet.KindTCP {
		return
	}
	e.Str(event.FlowTCPFlagsClient, flagNames(f.TCPFlags[0]))
	e.Str(event.FlowTCPFlagsServer, flagNames(f.TCPFlags[1]))
	if f.TCP != nil {
		e.Str(event.FlowTCPState, f.TCP.State.String())
		if n := f.TCP.GapBytes(ToServer) + f.TCP.GapBytes(ToClient); n > 0 {
			e.Uint(event.FlowGapBytes, n)
		}
		if f.TCP.Midstream {
			e.Bool(event.FlowMidstream, true)
		}
	}
}

// flagNames writes TCP flags as letters, in header order from CWR to FIN.
func flagNames(flags uint8) string {
	const letters = "CEUAPRSF"
	var b [8]byte
	n := 0
	for i := range letters {
		if flags&(0x80>>i) != 0 {
			b[n] = letters[i]
			n++
		}
	}
	return string(b[:n])
}

// CommunityID returns the flow's Community ID, version 1 (https://github.com/corelight/community-id-spec).
func (f *Flow) CommunityID(seed uint16) string {
	var b [communityIDLen]byte
	return string(f.AppendCommunityID(b[:0], seed))
}

// communityIDLen is the length of a Community ID: "1:" and 20 bytes in base64.
const communityIDLen = 2 + 28

// AppendCommunityID appends the flow's Community ID to b.
func (f *Flow) AppendCommunityID(b []byte, seed uint16) []byte {
	src, dst := f.Client, f.Server
	sport := src.Port()
	dport := dst.Port()
	hasPorts := true
	oneWay := false
	switch f.Kind {
	case packet.KindTCP, packet.KindUDP:
	case packet.KindICMP, packet.KindICMPv6:
		// For ICMP, the specification uses the message type and its counterpart, such as echo request and echo reply,
		// as the ports. A type without a counterpart uses its code as the destination port, and its endpoints are never
		// swapped.
		p := packet.Packet{Kind: f.Kind, ICMP: packet.ICMPHeader{Type: f.ICMPType, Code: f.ICMPCode}}
		other, paired := icmpCounterpart(&p)
		sport = uint16(f.ICMPType)
		dport = uint16(other)
		if !paired {
			dport = uint16(f.ICMPCode)
			oneWay = true
		}
	default:
		hasPorts = f.Proto == packet.ProtoSCTP
	}
	// The smaller endpoint comes first, so that both directions have the same ID.
	dstIsSmaller := dst.Addr().Less(src.Addr()) || (dst.Addr() == src.Addr() && dport < sport)
	if !oneWay && dstIsSmaller {
		src, dst, sport, dport = dst, src, dport, sport
	}
	var storage [40]byte
	buf := append(storage[:0], byte(seed>>8), byte(seed))
	buf = appendAddr(buf, src.Addr())
	buf = appendAddr(buf, dst.Addr())
	buf = append(buf, byte(f.Proto), 0)
	if hasPorts {
		buf = append(buf, byte(sport>>8), byte(sport), byte(dport>>8), byte(dport))
	}
	sum := sha1.Sum(buf)
	return base64.StdEncoding.AppendEncode(append(b, '1', ':'), sum[:])
}

func appendAddr(b []byte, a netip.Addr) []byte {
	if a.Is4() {
		v := a.As4()
		return append(b, v[:]...)
	}
	v := a.As16()
	return append(b, v[:]...)
}
