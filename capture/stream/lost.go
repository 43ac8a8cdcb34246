package stream

import "fengsui/capture/packet"

// hopsMax is more routers than lie on any path: a sender beyond it began with a TTL of its own.
const hopsMax = 40

// isLikelyDropped tells whether a packet of x has probably not reached y, or been dropped there: a decoy for whoever looks on. Its bytes are kept for the case that
// no others come; nothing else about it counts.
func (s *Session) isLikelyDropped(x, y *side, p *packet.Packet) bool {
	if x.ttl == 0 {
		x.alwaysLooksLost = p.Lost() // as where a sending host leaves checksums to its hardware
	}
	if !x.alwaysLooksLost && p.Lost() || p.TCP.Options.Signed && !s.signed {
		return true
	}
	if p.TTL >= x.ttl {
		x.ttl = p.TTL
		return false
	}
	return p.TTL <= y.hops() || packet.Dies(p.TTL, x.ttl)
}

// hops is how many routers lie between the tap and the side, as far as its packets tell: hosts begin with 64, 128 or 255.
func (s *side) hops() uint8 {
	for _, begin := range [...]uint8{64, 128, 255} {
		if s.ttl > begin {
			continue
		}
		if n := begin - s.ttl; s.ttl > 0 && n <= hopsMax {
			return n
		}
		break
	}
	return 0
}
