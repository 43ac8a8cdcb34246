package application

import (
	"bytes"
	"encoding/binary"

	"fengsui/capture/flow"
)

// The functions of this file have the type of format.match. All numbers are big-endian.

func readUint16(data []byte) int   { return int(binary.BigEndian.Uint16(data)) }
func readUint32(data []byte) int64 { return int64(binary.BigEndian.Uint32(data)) }

// matchMMTLS recognises WeChat's variant of TLS. A record has a type, the version 0xf103 or 0xf104, and a length.
func matchMMTLS(data []byte, dir flow.Direction) (uint32, bool) {
	const header, helloHeader = 5, 5
	const alert, handshake, earlyHandshake = 0x15, 0x16, 0x19
	isRecord := func(data []byte) bool {
		return len(data) > header && data[0] >= alert && data[0] <= earlyHandshake && data[1] == 0xf1 &&
			(data[2] == 3 || data[2] == 4)
	}
	if !isRecord(data) || data[0] != handshake && data[0] != earlyHandshake || len(data) < header+helloHeader {
		return 0, false
	}
	// A hello repeats its length, and has the type 1 from the client or 2 from the server.
	helloType := byte(1)
	if dir == flow.ToClient {
		helloType = 2
	}
	if readUint32(data[header:]) == int64(readUint16(data[3:])-4) && data[header+4] == helloType {
		return 0, true
	}
	// Other content is accepted if whole records fill the data.
	for isRecord(data) && header+readUint16(data[3:]) <= len(data) {
		data = data[header+readUint16(data[3:]):]
	}
	return 0, len(data) == 0
}

// matchMars recognises WeChat's long link without mmtls. The header holds the whole length, its own length, the
// version, a command and a sequence number.
func matchMars(data []byte, _ flow.Direction) (uint32, bool) {
	const header = 16
	if len(data) < header || readUint32(data) != int64(len(data)) || string(data[4:8]) != "\x00\x10\x00\x01" {
		return 0, false
	}
	return binary.BigEndian.Uint32(data[12:]), true
}

// matchOICQ recognises QQ for PCs. Between the bytes 2 and 3 stand a version, a command, a sequence number and data.
func matchOICQ(data []byte, _ flow.Direction) (uint32, bool) {
	const minSize = 12
	if len(data) < minSize || data[0] != 2 || data[len(data)-1] != 3 {
		return 0, false
	}
	return binary.BigEndian.Uint32(data[3:]), true
}

func matchOICQOverTCP(data []byte, dir flow.Direction) (uint32, bool) {
	if len(data) < 2 || readUint16(data) != len(data) {
		return 0, false
	}
	return matchOICQ(data[2:], dir)
}

// matchSSO recognises QQ for phones and QQ NT. A message has a length, a type, the kind of encryption, from the client
// a ticket or a sequence number, a zero, and the account's number as text. Each length counts its own four bytes.
func matchSSO(data []byte, dir flow.Direction) (uint32, bool) {
	const header, maxSize, maxDigits = 9, 1 << 20, 20
	const login, simple, loginNT, simpleNT, ping = 0x0a, 0x0b, 0x0c, 0x0d, 0x01335239
	if len(data) < header+5 || readUint32(data) < header+5 || readUint32(data) > maxSize {
		return 0, false
	}
	messageType, rest := readUint32(data[4:]), data[header:]
	switch {
	case messageType == ping:
		return 0, readUint32(data) <= int64(len(data)) && bytes.Contains(data[:readUint32(data)], []byte("MSF"))
	case messageType < login || messageType > simpleNT || data[8] > 2:
		return 0, false
	case dir == flow.ToClient:
	case messageType == simple || messageType == simpleNT:
		rest = rest[4:]
	case messageType == login || messageType == loginNT:
		rest = rest[min(readUint32(rest), int64(len(rest))):]
	}
	if len(rest) < 5 || rest[0] != 0 {
		return 0, false
	}
	digits, account := readUint32(rest[1:])-4, rest[5:]
	if digits < 0 || digits > maxDigits || digits > int64(len(account)) {
		return 0, false
	}
	return 0, len(bytes.TrimLeft(account[:digits], "0123456789")) == 0
}

// matchHighway recognises QQ's channel for pictures and files: the lengths of a head and a body, and both, in brackets.
func matchHighway(data []byte, _ flow.Direction) (uint32, bool) {
	const framing = 10
	if len(data) <= framing || data[0] != '(' || data[len(data)-1] != ')' {
		return 0, false
	}
	return 0, framing+readUint32(data[1:])+readUint32(data[5:]) == int64(len(data))
}

// matchMiPush recognises Xiaomi's push service: a magic number, a version, a length, data and a checksum.
func matchMiPush(data []byte, _ flow.Direction) (uint32, bool) {
	const framing = 12
	if len(data) < framing || string(data[:4]) != "\xc2\xfe\x00\x05" {
		return 0, false
	}
	return 0, framing+readUint32(data[4:]) == int64(len(data))
}

// matchMQTT recognises CONNECT from the client, and CONNACK from the server.
func matchMQTT(data []byte, dir flow.Direction) (uint32, bool) {
	const connect, connack = 0x10, 0x20
	if len(data) < 4 || data[0] != connect && data[0] != connack {
		return 0, false
	}
	size, sizeBytes := binary.Uvarint(data[1:])
	if sizeBytes <= 0 || size < 2 || size > uint64(len(data[1+sizeBytes:])) {
		return 0, false
	}
	body := data[1+sizeBytes:]
	if dir == flow.ToClient {
		return 0, data[0] == connack && body[0] <= 1
	}
	hasName := bytes.HasPrefix(body, []byte("\x00\x04MQTT")) || bytes.HasPrefix(body, []byte("\x00\x06MQIsdp"))
	return 0, data[0] == connect && hasName
}

// matchPPPP recognises the peer-to-peer protocol of many cameras (CS2 Network, iLnkP2P): 0xf1, a type and a length.
func matchPPPP(data []byte, _ flow.Direction) (uint32, bool) {
	const header = 4
	return 0, len(data) >= header && data[0] == 0xf1 && header+readUint16(data[2:]) == len(data)
}

// matchSTUN recognises a request or response of STUN and TURN (RFC 8489), also without the cookie (RFC 3489).
func matchSTUN(data []byte, dir flow.Direction) (uint32, bool) {
	const header, attributeHeader, responseBit = 20, 4, 1
	if len(data) < header || data[0] > responseBit || header+readUint16(data[2:]) != len(data) {
		return 0, false
	}
	if isResponse := data[0] == responseBit; isResponse != (dir == flow.ToClient) {
		return 0, false
	}
	end := header
	for end+attributeHeader <= len(data) {
		end += attributeHeader + (readUint16(data[end+2:])+3)&^3
	}
	return binary.BigEndian.Uint32(data[header-4:]), end == len(data)
}
