package spread

import (
	"encoding/binary"
	"math/bits"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// hashAddressPair returns a direction-independent hash of the two addresses of a packet's flow. ok is false for non-IP
// packets.
func hashAddressPair(p *packet.Packet) (h uint16, ok bool) {
	if p.IPVersion == 0 || !p.Src.IsValid() || !p.Dst.IsValid() {
		return 0, false
	}
	a, b := p.Src.As16(), p.Dst.As16()
	// An ICMP error belongs to the flow of the packet that it quotes, so use that packet's addresses.
	if x, y, quoted := flow.Quoted(p); quoted {
		a = x.As16()
		b = y.As16()
	}
	// The sum is the same in both directions. Fibonacci hashing reduces it to 16 bits.
	return uint16((mix(a) + mix(b)) * 0x9E3779B97F4A7C15 >> 48), true
}

// mix hashes an address. It XORs each half with a constant, multiplies the halves, and folds the 128-bit product.
func mix(a [16]byte) uint64 {
	hi, lo := bits.Mul64(binary.BigEndian.Uint64(a[:8])^0x2d358dccaa6c78a5,
		binary.BigEndian.Uint64(a[8:])^0x8bb84b93962eacc9)
	return hi ^ lo
}
