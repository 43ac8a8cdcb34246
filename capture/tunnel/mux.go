package tunnel

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

const (
	yamuxHeader = 12
	smuxHeader  = 8

	tlsHeader           = 5
	tlsChangeCipherSpec = 20
	tlsHandshake        = 22
	tlsApplicationData  = 23
	tls13Overhead       = 17 // the content type and the authentication tag
	tlsFinishedSize     = 16
	// maxMuxRecords is how many encrypted records may pass before a multiplexer has opened its first stream.
	maxMuxRecords = 48
)

// muxState recognises the stream multiplexers yamux and smux, on which most reverse proxies are built.
type muxState struct {
	stream      uint16 // the stream that has just been opened
	opener      flow.Direction
	isYamux     bool
	isConfirmed bool

	tls12Overhead uint8    // bytes that encryption adds to a record; 0 for TLS 1.3
	isEncrypting  [2]bool  // by direction: ChangeCipherSpec has been seen
	records       uint8    // number of encrypted records examined
	headers       [2]uint8 // consecutive records that have the size of a yamux header
	hasStream     [2]bool  // by direction: the record sizes have shown the start of a yamux stream
}

// addPlain reads the start of an unencrypted payload. It returns the multiplexer's name once a stream has been opened
// and then accepted (yamux) or used (smux).
func (m *muxState) addPlain(dir flow.Direction, data []byte) string {
	if m.isConfirmed || len(data) < smuxHeader {
		return ""
	}
	// yamux opens a stream with a window update that has the SYN flag. The peer accepts it with one that has ACK.
	const flagSYN, flagACK = 1, 2
	if stream := parseYamuxWindowUpdate(data, flagSYN); stream != 0 {
		m.stream, m.opener, m.isYamux = stream, dir, true
		return ""
	}
	if m.isYamux {
		if dir != m.opener && parseYamuxWindowUpdate(data, flagACK) == m.stream {
			m.isConfirmed = true
			return "yamux"
		}
		return ""
	}
	// smux opens a stream with an empty frame, and sends data in push frames. data[2:] begins with a frame's length.
	const open, push = 0, 2
	if stream := parseSmuxFrame(data, open); stream != 0 && binary.LittleEndian.Uint16(data[2:]) == 0 {
		m.stream, m.opener = stream, dir
		data = data[smuxHeader:]
		if len(data) == 0 {
			return ""
		}
	}
	// The opening frame is mostly zeros, which proves little unless the very next frame fits it exactly.
	stream := m.stream
	m.stream = 0
	if stream != 0 && parseSmuxFrame(data, push) == stream && int(binary.LittleEndian.Uint16(data[2:])) == len(data)-smuxHeader {
		m.isConfirmed = true
		return "smux"
	}
	return ""
}

// parseYamuxWindowUpdate returns the stream ID of a window update with the given flags, or 0. The big-endian header has
// the version 0, the type (1 for a window update), 2 bytes of flags, a 4-byte stream ID and a 4-byte window increment.
// Only IDs that fit in 16 bits are accepted.
func parseYamuxWindowUpdate(data []byte, flags byte) uint16 {
	if len(data) < yamuxHeader || !hasPrefix(data, "\x00\x01\x00") || data[3] != flags || data[4]|data[5] != 0 {
		return 0
	}
	// The update raises the window from 256 KiB to the configured size, so it is a whole number of KiB.
	if binary.BigEndian.Uint32(data[8:])%1024 != 0 {
		return 0
	}
	return binary.BigEndian.Uint16(data[6:])
}

// parseSmuxFrame returns the stream ID of a frame with the given command, or 0. The little-endian header has the
// version (1 or 2), the command, a 2-byte length and a 4-byte stream ID. Only IDs that fit in 16 bits are accepted.
func parseSmuxFrame(data []byte, command byte) uint16 {
	if len(data) < smuxHeader || data[0] != 1 && data[0] != 2 || data[1] != command || data[6]|data[7] != 0 {
		return 0
	}
	return binary.LittleEndian.Uint16(data[4:])
}

// addHandshakeRecord learns how many bytes the cipher adds to a record. Before TLS 1.3, the encrypted Finished message
// shows that number, because its plaintext has a fixed size. A number above maxOverhead is implausible and is ignored.
func (m *muxState) addHandshakeRecord(dir flow.Direction, recordType byte, size int) {
	switch recordType {
	case tlsChangeCipherSpec:
		m.isEncrypting[dir] = true
	case tlsHandshake:
		if overhead := size - tlsFinishedSize; m.isEncrypting[dir] && overhead > 0 && overhead <= maxOverhead {
			m.tls12Overhead = uint8(overhead)
		}
	}
}

// recordOverhead returns how many bytes encryption adds to the content of a record.
func (m *muxState) recordOverhead() int {
	if m.tls12Overhead != 0 {
		return int(m.tls12Overhead)
	}
	return tls13Overhead
}

// addRecord takes the size of a TLS record's content, and reports whether the sizes so far show yamux. yamux writes
// every header separately, so each side begins a stream with two records of 12 bytes, followed by one with data.
func (m *muxState) addRecord(dir flow.Direction, size int) bool {
	m.records++
	if size == yamuxHeader {
		m.headers[dir]++
		return false
	}
	if m.headers[dir] >= 2 {
		m.hasStream[dir] = true
	}
	m.headers[dir] = 0
	return m.hasStream[flow.ToServer] && m.hasStream[flow.ToClient]
}

// The little-endian header of a KCP segment has the command at offset 4, the sequence number at 12, and the 4-byte
// length of the data at 20. The commands range from kcpPush, which carries data, to kcpLastType.
const (
	// maxKCPProbes is how many datagrams of each direction are tried as KCP.
	maxKCPProbes = 2
	kcpHeader    = 24
	fecHeader    = 8  // of forward error correction
	cipherHeader = 20 // a nonce and a checksum, which kcp-go sends even with the cipher "none"
	kcpPush      = 81
	kcpLastType  = 84
)

// observeKCP examines the data in a datagram of KCP, the reliable transport that many tunnels offer over UDP.
func (o *Observer) observeKCP(s *State, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	rest := findKCP(p.Payload)
	if rest == nil && len(p.Payload) > cipherHeader {
		rest = findKCP(p.Payload[cipherHeader:])
	}
	if rest == nil {
		return
	}
	s.isKCP = true
	for len(rest) > 0 {
		end := kcpHeader + int(binary.LittleEndian.Uint16(rest[20:]))
		number := binary.LittleEndian.Uint32(rest[12:])
		// s.position is the next expected sequence number, so retransmitted segments are skipped.
		if rest[4] == kcpPush && end > kcpHeader && number >= s.position[dir] {
			// If the first data seen is the client's segment 0, it is certain which side opened the flow. s.packets
			// counts the earlier packets with data.
			s.knowsRoles = s.knowsRoles || s.packets == 0 && number == 0 && dir == flow.ToServer
			s.position[dir] = number + 1
			// The last argument is the number of new bytes in the flow, here the length of the segment's data.
			o.observeData(s, p, f, dir, rest[kcpHeader:end], binary.LittleEndian.Uint32(rest[20:]))
		}
		rest = rest[end:]
	}
}

// findKCP returns the KCP segments that fill data, or nil.
func findKCP(data []byte) []byte {
	// With forward error correction, a datagram of data begins with another header: a 4-byte sequence number, the
	// 2-byte type 0xf1, and a 2-byte size that counts itself and the rest of the datagram.
	if len(data) > fecHeader && hasPrefix(data[4:], "\xf1\x00") && int(binary.LittleEndian.Uint16(data[6:])) == len(data)-6 {
		data = data[fecHeader:]
	}
	if !isKCP(data) {
		return nil
	}
	return data
}

// isKCP reports whether data consists of whole KCP segments. The length of each must fit in 16 bits, so bytes 22 and 23
// of its header must be zero.
func isKCP(data []byte) bool {
	for len(data) >= kcpHeader && data[4] >= kcpPush && data[4] <= kcpLastType && data[22]|data[23] == 0 {
		end := kcpHeader + int(binary.LittleEndian.Uint16(data[20:]))
		if end >= len(data) {
			return end == len(data)
		}
		data = data[end:]
	}
	return false
}
