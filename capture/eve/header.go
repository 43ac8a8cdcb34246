package eve

import (
	"strconv"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// headerCacheSize is the number of slots in the cache of flow headers. It is a power of two.
const headerCacheSize = 1024

// flowHeader caches the JSON text of a flow's endpoints for each direction, and its Community ID.
type flowHeader struct {
	id         uint64
	clientPort uint16 // detects a flow whose direction was reversed after it began
	endpoints  [2][]byte
	community  []byte
}

// eveFlowID returns the flow_id of a flow. It is below 2^52, so that JSON readers that use floating point keep it
// exact.
func eveFlowID(f *flow.Flow) uint64 {
	// Hash the flow's start time and ID. The multipliers are those of SplitMix64.
	x := uint64(f.First.UnixNano()) ^ (f.ID << 40) ^ (f.ID * 0x9e3779b97f4a7c15)
	x ^= x >> 31
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 29
	const low52Bits = 1<<52 - 1
	return (x & low52Bits) | 1 // never zero
}

// cachedHeader returns the header of a flow, and rebuilds it if the cache slot holds another flow.
func (l *Logger) cachedHeader(f *flow.Flow) *flowHeader {
	h := &l.headers[f.ID%headerCacheSize]
	if h.id == f.ID && h.clientPort == f.Client.Port() && len(h.community) > 0 {
		return h
	}
	h.id = f.ID
	h.clientPort = f.Client.Port()
	hasPorts := f.Kind == packet.KindTCP || f.Kind == packet.KindUDP || f.Proto == packet.ProtoSCTP
	for dir := range h.endpoints {
		src, dst := f.Client, f.Server
		if flow.Direction(dir) == flow.ToClient {
			src, dst = dst, src
		}
		b := append(h.endpoints[dir][:0], `,"src_ip":"`...)
		b = appendAddr(b, src.Addr())
		b = append(b, '"')
		if hasPorts {
			b = appendUint(b, "src_port", uint64(src.Port()))
		}
		b = append(b, `,"dest_ip":"`...)
		b = appendAddr(b, dst.Addr())
		b = append(b, '"')
		if hasPorts {
			b = appendUint(b, "dest_port", uint64(dst.Port()))
		}
		h.endpoints[dir] = b
	}
	const communityIDSeed = 0
	h.community = f.AppendCommunityID(h.community[:0], communityIDSeed)
	return h
}

// beginRecord appends the common header of a record for a packet that belongs to a flow.
func (l *Logger) beginRecord(p *packet.Packet, f *flow.Flow, dir flow.Direction, eventType string) []byte {
	h := l.cachedHeader(f)
	b := append(l.buf, `{"timestamp":"`...)
	b = l.timestamps.append(b, p.Time)
	b = append(b, `","flow_id":`...)
	b = strconv.AppendUint(b, eveFlowID(f), 10)
	if l.cfg.Interface != "" {
		b = appendString(b, "in_iface", l.cfg.Interface)
	}
	if p.Number > 0 {
		b = appendUint(b, "pcap_cnt", p.Number)
	}
	b = append(b, `,"event_type":"`...)
	b = append(b, eventType...)
	b = append(b, '"')
	b = appendVLANs(b, f.VLAN[:min(f.VLANs, len(f.VLAN))]) // VLANs is the number of tags
	b = append(b, h.endpoints[dir]...)
	b = append(b, `,"proto":"`...)
	b = append(b, protoName(f.Proto)...)
	b = append(b, '"')
	if p.IsICMP() && !p.Pseudo {
		b = appendUint(b, "icmp_type", uint64(p.ICMP.Type))
		b = appendUint(b, "icmp_code", uint64(p.ICMP.Code))
	}
	b = append(b, `,"ip_v":`...)
	if f.Client.Addr().Is4() {
		b = append(b, '4')
	} else {
		b = append(b, '6')
	}
	b = append(b, `,"pkt_src":"`...)
	b = append(b, packetSource(p)...)
	b = append(b, `","community_id":"`...)
	b = append(b, h.community...)
	return append(b, '"')
}

func appendVLANs(b []byte, ids []uint16) []byte {
	if len(ids) == 0 {
		return b
	}
	b = append(b, `,"vlan":[`...)
	for i, id := range ids {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(b, uint64(id), 10)
	}
	return append(b, ']')
}

// packetSource returns Suricata's pkt_src value for a packet. A Pseudo packet is generated when a flow ends, and a
// Rebuilt one was reassembled from IP fragments.
func packetSource(p *packet.Packet) string {
	switch {
	case p.Pseudo:
		return "stream (flow timeout)"
	case p.Rebuilt:
		return "defrag"
	case p.Depth > 0:
		return "tunnel"
	}
	return "wire/pcap"
}

// protoName returns the EVE name of a transport protocol.
func protoName(p packet.Proto) string {
	switch p {
	case packet.ProtoTCP:
		return "TCP"
	case packet.ProtoUDP:
		return "UDP"
	case packet.ProtoICMP:
		return "ICMP"
	case packet.ProtoICMPv6:
		return "IPv6-ICMP"
	case packet.ProtoSCTP:
		return "SCTP"
	case packet.ProtoGRE:
		return "GRE"
	case packet.ProtoESP:
		return "ESP"
	case packet.ProtoAH:
		return "AH"
	case packet.ProtoIPIP:
		return "IP-ENCAP"
	case packet.ProtoIPv6:
		return "IPv6"
	}
	return protoNumbers[uint8(p)]
}

// protoNumbers names the other transport protocols by three-digit number, as in Suricata. Read-only.
var protoNumbers = numberNames()

func numberNames() (names [256]string) {
	for i := range names {
		s := strconv.Itoa(i)
		names[i] = "000"[:3-len(s)] + s
	}
	return names
}
