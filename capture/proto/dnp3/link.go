package dnp3

import (
	"encoding/binary"
)

// Link layer (IEEE 1815 clause 9).
const (
	linkHeaderBytes = 10  // start, length, control, addresses, checksum
	linkFixed       = 5   // bytes of control and addresses, which the length field includes
	linkBlock       = 16  // bytes between checksums
	userMax         = 250 // bytes of user data in one frame
	firstStartByte  = 0x05
	start1          = 0x64 // the second start byte
	fromMaster      = 0x80 // DIR bit of the control octet
)

// checksum is the CRC of the link layer: polynomial 0x3d65, reflected, inverted.
func checksum(b []byte) uint16 {
	var crc uint16
	for _, c := range b {
		crc ^= uint16(c)
		for range 8 {
			low := crc & 1
			crc >>= 1
			if low != 0 {
				crc ^= 0xa6bc
			}
		}
	}
	return ^crc
}

// frameSize returns the size of the frame at the start of b, including checksums. It returns 0 if more bytes are
// needed, and -1 if b does not start a frame.
func frameSize(b []byte) int {
	// Check as much of the two start bytes and the length as has arrived.
	switch {
	case len(b) > 0 && b[0] != firstStartByte,
		len(b) > 1 && b[1] != start1,
		len(b) > 2 && b[2] < linkFixed:
		return -1
	}
	if len(b) < linkHeaderBytes {
		return 0
	}
	userBytes := int(b[2]) - linkFixed
	blocks := (userBytes + linkBlock - 1) / linkBlock // each is followed by a two-byte checksum
	return linkHeaderBytes + userBytes + 2*blocks
}

// hasValidHeaderCRC reports whether the checksum of a frame's header is correct.
func hasValidHeaderCRC(b []byte) bool {
	return len(b) >= linkHeaderBytes &&
		checksum(b[:linkHeaderBytes-2]) == binary.LittleEndian.Uint16(b[linkHeaderBytes-2:])
}

// appendUserData appends the user data of a complete frame to dst, without its checksums. valid is false if any
// checksum is wrong.
func appendUserData(frame, dst []byte) (data []byte, valid bool) {
	valid = hasValidHeaderCRC(frame)
	for b := frame[linkHeaderBytes:]; len(b) > 2; {
		n := min(linkBlock, len(b)-2)
		valid = valid && checksum(b[:n]) == binary.LittleEndian.Uint16(b[n:])
		dst = append(dst, b[:n]...)
		b = b[n+2:]
	}
	return dst, valid
}
