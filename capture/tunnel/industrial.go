package tunnel

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"
)

// industrialFraming describes the frames of a protocol of industrial control.
type industrialFraming struct {
	name string
	// prefixes lists the bytes with which a frame may begin. It is nil if any bytes may.
	prefixes    []string
	headerBytes int
	// frameSize returns the size that a header of headerBytes announces, or 0 if it is invalid.
	frameSize func(header []byte) int
}

func readBig16(b []byte) int    { return int(binary.BigEndian.Uint16(b)) }
func readLittle16(b []byte) int { return int(binary.LittleEndian.Uint16(b)) }

// readLittle24 reads a length of four bytes, of which no real frame needs the last.
func readLittle24(b []byte) int { return readLittle16(b) | int(b[2])<<16 }

func sizeIf(isValid bool, size int) int {
	if isValid {
		return size
	}
	return 0
}

// industrialFramings is read-only. It has at most 16 entries, because industrialState has a bit for each.
var industrialFramings = [...]industrialFraming{
	{"iec104", []string{"\x68"}, 6, func(h []byte) int { return 2 + int(h[1]) }},
	// S7, MMS (IEC 61850) and ICCP share this framing of RFC 1006.
	{"cotp", []string{"\x03\x00"}, 7, func(h []byte) int { return sizeIf(h[4] == 2 && h[5] == 0xf0, readBig16(h[2:])) }},
	{"opcua", []string{"MSG", "OPN", "CLO", "HEL", "ACK", "ERR"}, 8, func(h []byte) int { return sizeIf(h[7] == 0, readLittle24(h[4:])) }},
	{"dnp3", []string{"\x05\x64"}, 10, func(h []byte) int {
		data := int(h[2]) - 5
		return 10 + data + (data+15)/16*2 // each block of 16 bytes has a checksum
	}},
	{"enip", []string{"\x6f\x00", "\x70\x00", "\x65\x00"}, 24, func(h []byte) int { return 24 + readLittle16(h[2:]) }},
	{"ads", []string{"\x00\x00"}, 38, func(h []byte) int {
		return sizeIf(readLittle24(h[2:]) == 32+readLittle24(h[26:]), 6+readLittle24(h[2:]))
	}},
	{"fins", []string{"FINS\x00\x00"}, 16, func(h []byte) int { return 8 + readBig16(h[6:]) }},
	{"melsec", []string{"\x50\x00", "\xd0\x00"}, 11, func(h []byte) int { return 9 + readLittle16(h[7:]) }},
	{"c37.118", []string{"\xaa"}, 14, func(h []byte) int { return sizeIf(h[1]&0x8c == 0, readBig16(h[2:])) }},
	{"hart-ip", []string{"\x01", "\x02"}, 8, func(h []byte) int { return sizeIf(h[1] <= 3 && h[2] <= 5, readBig16(h[6:])) }},
	{"dlms", []string{"\x00\x01\x00"}, 8, func(h []byte) int { return 8 + readBig16(h[6:]) }},
	{"codesys", []string{"\x00\x01\x17\xe8"}, 8, func(h []byte) int { return readLittle24(h[4:]) }},
	{"hsms", []string{"\x00\x00"}, 14, func(h []byte) int { return sizeIf(h[8] == 0 && h[9] <= 9, 4+readBig16(h[2:])) }},
	{"modbus", nil, 8, func(h []byte) int { return sizeIf(readBig16(h[2:]) == 0 && h[4] < 4, 6+readBig16(h[4:])) }},
}

// fits reports whether a segment consists of frames. Only a large segment may end within one.
func (f *industrialFraming) fits(data []byte) bool {
	const minFullSegment = 500
	mayContinue := len(data) >= minFullSegment
	for len(data) >= f.headerBytes {
		hasPrefix := slices.ContainsFunc(f.prefixes, func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) })
		size := f.frameSize(data)
		if f.prefixes != nil && !hasPrefix || size < f.headerBytes {
			return false
		}
		if size > len(data) {
			return mayContinue
		}
		data = data[size:]
	}
	return len(data) == 0 || mayContinue
}

// industrialState has a bit for each of industrialFramings that some request or answer of a flow did not fit. A
// station that dials its control centre is polled by it, and so looks driven.
type industrialState uint16

// add takes the first segment of a request or an answer.
func (s *industrialState) add(data []byte) {
	for i := range industrialFramings {
		if *s&(1<<i) == 0 && !industrialFramings[i].fits(data) {
			*s |= 1 << i
		}
	}
}

// protocol returns the protocol that all segments have fitted, or "". The zero state has seen none.
func (s *industrialState) protocol() string {
	first := bits.TrailingZeros16(^uint16(*s))
	if *s == 0 || first >= len(industrialFramings) {
		return ""
	}
	return industrialFramings[first].name
}
