package packet

import (
	"encoding/binary"
	"math/bits"
)

// Checksum is the result of a verification.
type Checksum uint8

// Results of a verification.
const (
	ChecksumAbsent Checksum = iota // no applicable checksum (zero in UDP over IPv4, an IPv6 header, a fragment)
	ChecksumGood
	ChecksumBad
)

type checksums struct {
	ip, transport         Checksum
	ipDone, transportDone bool
}

// IPChecksum verifies the IPv4 header checksum and caches the result.
func (p *Packet) IPChecksum() Checksum {
	if !p.csum.ipDone {
		p.csum.ipDone = true
		if p.IPVersion == 4 {
			p.csum.ip = checksumResult(fold(sum(0, p.IPHeader)) == 0xffff)
		}
	}
	return p.csum.ip
}

// TransportChecksum verifies the TCP, UDP, ICMP or ICMPv6 checksum and caches the result.
func (p *Packet) TransportChecksum() Checksum {
	if !p.csum.transportDone {
		p.csum.transportDone = true
		p.csum.transport = p.verifyTransport()
	}
	return p.csum.transport
}

func (p *Packet) verifyTransport() Checksum {
	b := p.IPPayload
	// Sound means that the capture source has already verified the checksum. The kinds from KindTCP on are TCP, UDP,
	// ICMP and ICMPv6.
	if p.Sound && p.Kind >= KindTCP {
		return ChecksumGood
	}
	switch p.Kind {
	case KindUDP:
		// A checksum field of zero means that the sender computed no checksum.
		if b[6] == 0 && b[7] == 0 {
			if p.IPVersion == 4 {
				return ChecksumAbsent
			}
			return ChecksumBad // mandatory over IPv6 (RFC 8200 8.1)
		}
		b = b[:udpHeaderBytes+len(p.Payload)]
	// These kinds need no preparation. They are verified after the switch, together with the pseudo header.
	case KindTCP, KindICMPv6:
	case KindICMP:
		return checksumResult(fold(sum(0, b)) == 0xffff)
	default:
		return ChecksumAbsent
	}
	return checksumResult(fold(sum(p.pseudoHeader(len(b)), b)) == 0xffff)
}

// pseudoHeader returns the sum of the pseudo header for n bytes of transport header and payload. It covers that length,
// the protocol, and the source and destination addresses in the IP header.
func (p *Packet) pseudoHeader(n int) uint64 {
	acc := toSumOrder(uint16(n)) + toSumOrder(uint16(p.Proto))
	if p.IPVersion == 4 {
		return sum(acc, p.IPHeader[12:20])
	}
	return sum(acc, p.IPHeader[8:40])
}

func checksumResult(good bool) Checksum {
	if good {
		return ChecksumGood
	}
	return ChecksumBad
}

// sum adds b to a ones' complement accumulator (RFC 1071). The sum does not depend on byte order, so it is computed in
// little-endian order, eight bytes at a time, and fold swaps the result. acc must therefore come from toSumOrder or
// sum.
func sum(acc uint64, b []byte) uint64 {
	var carry uint64
	for len(b) >= 64 {
		c := b[:64:64]
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[0:8]), 0)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[8:16]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[16:24]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[24:32]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[32:40]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[40:48]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[48:56]), carry)
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(c[56:64]), carry)
		acc += carry
		b = b[64:]
	}
	for len(b) >= 8 {
		acc, carry = bits.Add64(acc, binary.LittleEndian.Uint64(b), 0)
		acc += carry
		b = b[8:]
	}
	// An IP header of 20 bytes ends here.
	if len(b) >= 4 {
		acc, carry = bits.Add64(acc, uint64(binary.LittleEndian.Uint32(b)), 0)
		acc += carry
		b = b[4:]
	}
	var tail uint64
	for i, c := range b {
		tail |= uint64(c) << (8 * i)
	}
	acc, carry = bits.Add64(acc, tail, 0)
	return acc + carry
}

// toSumOrder converts a number from network byte order to the order that sum uses.
func toSumOrder(v uint16) uint64 { return uint64(bits.ReverseBytes16(v)) }

// fold returns the sixteen-bit sum in network order. The result is 0xffff if the summed bytes include a correct
// checksum.
func fold(acc uint64) uint16 {
	acc = acc>>32 + acc&0xffffffff
	acc = acc>>32 + acc&0xffffffff
	acc = acc>>16 + acc&0xffff
	acc = acc>>16 + acc&0xffff
	return bits.ReverseBytes16(uint16(acc))
}
