package stream

import "fengsui/capture/packet"

// hopsMax exceeds the number of routers on any path. A larger hop count means that the sender uses a non-standard
// initial TTL.
const hopsMax = 40

// isLikelyDropped reports whether a packet from sender has probably not reached receiver, or was dropped there. An
// insertion attack uses such packets to show a monitor data that the receiver never sees. The caller keeps such a
// packet's payload in case no other copy arrives, and ignores everything else in it.
func (s *Session) isLikelyDropped(sender, receiver *side, p *packet.Packet) bool {
	// sender.ttl is the highest TTL seen from the sender, so 0 means that this is its first packet. DroppedByHosts
	// reports whether the IP header has a fault, such as a bad checksum. If even the first packet has one, that sign is
	// ignored for this sender.
	if sender.ttl == 0 {
		sender.ignoreBadIPHeaders = p.DroppedByHosts() // for example, when the sending host offloads checksums
	}
	if !sender.ignoreBadIPHeaders && p.DroppedByHosts() {
		return true
	}
	// Hosts drop a segment with a TCP signature option if the session's SYN had none.
	if p.TCP.Options.Signed && !s.signed {
		return true
	}
	if p.TTL >= sender.ttl {
		sender.ttl = p.TTL
		return false
	}
	// The TTL is lower than the sender's usual one, and may run out before the receiver.
	return p.TTL <= receiver.hops() || packet.ExpiresInTransit(p.TTL, sender.ttl)
}

// hops estimates, from the side's TTL, the number of routers between that side and the capture point. Hosts start with
// a TTL of 64, 128 or 255. It returns 0 if there is no plausible estimate.
func (s *side) hops() uint8 {
	for _, initialTTL := range [...]uint8{64, 128, 255} {
		if s.ttl > initialTTL {
			continue
		}
		if n := initialTTL - s.ttl; s.ttl > 0 && n <= hopsMax {
			return n
		}
		break
	}
	return 0
}
