package portscan

import (
	"encoding/binary"
	"net"
	"slices"
	"syscall"
)

const (
	tcpHeaderBytes = 20
	flagSYN        = 0x02
	flagACK        = 0x10
)

// synProbe describes the SYN segments of one scan. They are built by hand, because gopacket's layers would give every
// process 5 MB of tables, which each garbage collection scans.
type synProbe struct {
	from, to net.IP
	srcPort  uint16
	sequence uint32
}

// build returns the segment for a port.
func (s synProbe) build(port uint16) []byte {
	const window = 64240
	maxSegmentSizeOption := []byte{2, 4, 0x05, 0xb4} // 1460 bytes
	segment := append(make([]byte, tcpHeaderBytes), maxSegmentSizeOption...)
	binary.BigEndian.PutUint16(segment[0:], s.srcPort)
	binary.BigEndian.PutUint16(segment[2:], port)
	binary.BigEndian.PutUint32(segment[4:], s.sequence)
	segment[12] = byte(len(segment)/4) << 4
	segment[13] = flagSYN
	binary.BigEndian.PutUint16(segment[14:], window)
	binary.BigEndian.PutUint16(segment[16:], s.computeChecksum(segment))
	return segment
}

// computeChecksum follows RFC 9293, section 3.1. The pseudo-headers of IPv4 and IPv6 differ only in order and in zeros,
// which do not change the sum.
func (s synProbe) computeChecksum(segment []byte) uint16 {
	sum := uint32(syscall.IPPROTO_TCP + len(segment))
	for word := range slices.Chunk(slices.Concat(shortestForm(s.from), shortestForm(s.to), segment), 2) {
		sum += uint32(binary.BigEndian.Uint16(word))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}

func shortestForm(ip net.IP) []byte {
	if short := ip.To4(); short != nil {
		return short
	}
	return ip
}

// readReply returns the port that a segment comes from. ok is false unless the segment acknowledges one of the probes.
func (s synProbe) readReply(segment []byte) (port uint16, isOpen, ok bool) {
	if len(segment) < tcpHeaderBytes {
		return 0, false, false
	}
	flags := segment[13]
	isToProbe := binary.BigEndian.Uint16(segment[2:]) == s.srcPort
	acknowledgesProbe := flags&flagACK != 0 && binary.BigEndian.Uint32(segment[8:]) == s.sequence+1
	return binary.BigEndian.Uint16(segment), flags&flagSYN != 0, isToProbe && acknowledgesProbe
}
