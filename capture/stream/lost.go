package stream

import "fengsui/capture/packet"

// hopsMax exceeds the number of routers on any path. A larger hop count means that the sender uses a non-standard
// initial TTL.
const hopsMax = 40

// isLikelyDropped reports whether a packet from sender has probably not reached receiver, or was dropped there, as in
// an insertion attack on a monitor. Its bytes are kept in case no other copy arrives; everything else in it is ignored.
func (s *Session) isLikelyDropped(sender, receiver *side, p *packet.Packet) bool {
	// This is the sender's first packet.
	if sender.ttl == 0 {
		sender.alwaysLooksLost = p.DroppedByHosts() // for example, when the sending host offloads checksums
	}
	if !sender.alwaysLooksLost && p.DroppedByHosts() {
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

// hops estimates the number of routers between the tap and the side from its TTL. Hosts start with 64, 128 or 255.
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
