package emulator

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/asn1"
	"encoding/binary"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"fengsui/internal/strutil"
)

// Constants from [MS-SMB2] and [MS-NLMP].
const (
	smbHeaderBytes = 64

	smbNegotiate, smbSessionSetup, smbTreeConnect = 0, 1, 3

	statusMoreProcessingRequired, statusDenied, statusLogonFailure = 0xc0000016, 0xc0000022, 0xc000006d

	smbErrorBody  = "\x09\x00\x00\x00\x00\x00\x00\x00\x00"
	ntlmSignature = "NTLMSSP\x00"

	oidSPNEGO = "\x06\x06\x2b\x06\x01\x05\x05\x02"
	oidNTLM   = "\x06\x0a\x2b\x06\x01\x04\x01\x82\x37\x02\x02\x0a"
)

var le = binary.LittleEndian

// serveSMB emulates an SMB 2.0.2 server that accepts every login as a guest and denies every share. By then it has
// recorded the account, the machine and the requested share.
func serveSMB(s *session) {
	// Each message is preceded by its length, in four bytes.
	for lengthPrefix := s.readN(4); lengthPrefix != nil; lengthPrefix = s.readN(4) {
		request := s.readN(int(binary.BigEndian.Uint32(lengthPrefix)))
		// An SMB1 message begins with "\xffSMB", and an SMB2 message with "\xfeSMB".
		if bytes.HasPrefix(request, []byte("\xffSMB")) {
			if !bytes.Contains(request, []byte("SMB 2.")) {
				s.record(Connect, "negotiate SMB1 alone", "closed")
				return
			}
			// The client offers SMB2 in an SMB1 request, and expects an SMB2 NEGOTIATE response. Substitute an SMB2
			// header whose size field is 0x40 and whose other fields are zero, which makes it a NEGOTIATE request with
			// message ID 0.
			request = append([]byte("\xfeSMB\x40"), make([]byte, smbHeaderBytes-5)...)
		}
		if len(request) < smbHeaderBytes || !bytes.HasPrefix(request, []byte("\xfeSMB")) {
			return
		}
		status, body := s.smbResponse(request)
		// Reuse the request's header for the response. It has the status at offset 8 and the command at offset 12.
		header := request[:smbHeaderBytes]
		le.PutUint32(header[8:], status)
		le.PutUint16(header[14:], 1) // grant one credit
		le.PutUint64(header[16:], 1) // flags: response; no further command in the chain
		// Clear the session ID and the signature.
		clear(header[40:])
		if le.Uint16(header[12:]) != smbNegotiate {
			le.PutUint64(header[40:], 0x4000000005) // an arbitrary session ID
		}
		s.respond(slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(smbHeaderBytes+len(body))), header, body))
	}
}

// smbResponse returns the status and the body of the response to one request. Status 0 means success. Every command
// other than NEGOTIATE and SESSION_SETUP is denied.
func (s *session) smbResponse(request []byte) (status uint32, body []byte) {
	switch le.Uint16(request[12:]) {
	case smbNegotiate:
		s.record(Connect, "negotiate SMB2", "2.0.2")
		const (
			structureSize = 65
			maySign       = 1 // security mode: signing is enabled
			dialect       = 0x0202
			since1601     = 11644473600 // seconds from 1601 to the Unix epoch
		)
		fileTime := (time.Now().Unix() + since1601) * 1e7 // in units of 100 ns
		guid := sha256.Sum256([]byte(s.Host))
		// The SPNEGO token (RFC 4178) offers NTLM as the only mechanism. In the DER tags here and below, 0x60 is the
		// GSS-API wrapper, 0x30 a sequence, 0x04 an octet string, 0x0a an enumeration, and 0xa0+n the field or choice
		// number n.
		offer := der(0x60, []byte(oidSPNEGO), der(0xa0, der(0x30, der(0xa0, der(0x30, []byte(oidNTLM))))))
		// The fields are those of the NEGOTIATE response in [MS-SMB2] 2.2.4.
		return 0, pack(
			[]uint16{structureSize, maySign, dialect, 0},
			guid[:16],
			[]uint32{0, messageBytesMax, messageBytesMax, messageBytesMax}, // capabilities and size limits
			[]int64{fileTime, 0}, // system time and start time
			[]uint16{2 * smbHeaderBytes, uint16(len(offer)), 0, 0}, // offset and length of the token
			offer,
		)
	case smbSessionSetup:
		return s.smbLogin(request)
	case smbTreeConnect:
		// The share's path follows the request's fixed part of 8 bytes.
		s.record(Command, "open "+strutil.DecodeUTF16LE(request[min(smbHeaderBytes+8, len(request)):]), "denied")
	}
	return statusDenied, []byte(smbErrorBody)
}

// smbLogin answers a SESSION_SETUP request. It responds to the first NTLM message with a challenge, and accepts the
// AUTHENTICATE message (type 3) as a guest login.
func (s *session) smbLogin(request []byte) (status uint32, body []byte) {
	const (
		unwrappedOffset = smbHeaderBytes + 24 // offset of an NTLM message that is not wrapped in SPNEGO
		flagIsGuest     = 1                   // SMB2_SESSION_FLAG_IS_GUEST
		accepted        = 0                   // SPNEGO state accept-completed
		incomplete      = 1                   // SPNEGO state accept-incomplete
	)
	ntlmOffset := bytes.Index(request, []byte(ntlmSignature))
	if ntlmOffset < 0 {
		s.record(Login, "Kerberos or another mechanism", "denied")
		return statusLogonFailure, []byte(smbErrorBody)
	}
	var flags uint16
	var token, spnegoFields []byte
	// An AUTHENTICATE message has the domain, user and workstation at offsets 28, 36 and 44. Record those. The password
	// hashes are not recorded, because they could be cracked.
	if message := request[ntlmOffset:]; bytes.HasPrefix(message, []byte(ntlmSignature+"\x03")) {
		s.record(Login, ntlmField(message, 28)+`\`+ntlmField(message, 36)+" at "+ntlmField(message, 44), "guest")
		flags = flagIsGuest
		spnegoFields = der(0xa0, der(0x0a, []byte{accepted}))
	} else {
		status = statusMoreProcessingRequired
		token = ntlmChallenge(s.Host)
		// The fields of the SPNEGO response are the state, the chosen mechanism and the NTLM challenge.
		spnegoFields = slices.Concat(der(0xa0, der(0x0a, []byte{incomplete})), der(0xa1, []byte(oidNTLM)),
			der(0xa2, der(0x04, token)))
	}
	// If the client wrapped its NTLM message in SPNEGO, wrap the response too.
	if ntlmOffset != unwrappedOffset {
		token = der(0xa1, der(0x30, spnegoFields))
	}
	// The response holds its structure size, the session flags, and the offset and length of the token.
	return status, pack([]uint16{9, flags, smbHeaderBytes + 8, uint16(len(token))}, token)
}

// ntlmChallenge returns an NTLM CHALLENGE_MESSAGE ([MS-NLMP] 2.2.1.2). It uses host as the server's computer name and
// as its domain name.
func ntlmChallenge(host string) []byte {
	const (
		challengeType  = 2
		payloadOffset  = 56 // bytes before the payload
		negotiateFlags = 0xe28a8215
		windows2008R2  = "\x06\x01\xb1\x1d\x00\x00\x00\x0f"
	)
	name := pack(utf16.Encode([]rune(strings.ToUpper(host))))
	length := uint16(len(name))
	var targetInfo []byte
	// the IDs of the NetBIOS domain, NetBIOS computer, DNS domain and DNS computer names
	for _, kind := range []uint16{2, 1, 4, 3} {
		targetInfo = pack(targetInfo, kind, length, name)
	}
	targetInfo = pack(targetInfo, uint32(0)) // end of the list
	return pack(
		[]byte(ntlmSignature), uint32(challengeType),
		length, length, uint32(payloadOffset), // length, capacity and offset of name
		uint32(negotiateFlags),
		[]byte(rand.Text()[:8]), uint64(0), // server challenge, reserved
		// length, capacity and offset of targetInfo
		uint16(len(targetInfo)), uint16(len(targetInfo)), uint32(payloadOffset+length),
		[]byte(windows2008R2), name, targetInfo,
	)
}

// ntlmField returns the string whose descriptor is at position at of the message. A descriptor holds a 2-byte length, a
// 2-byte capacity and a 4-byte offset.
func ntlmField(message []byte, at int) string {
	if len(message) < at+8 {
		return ""
	}
	text := message[min(le.Uint32(message[at+4:]), uint32(len(message))):]
	return strutil.DecodeUTF16LE(text[:min(int(le.Uint16(message[at:])), len(text))])
}

// pack concatenates the little-endian encodings of fields.
func pack(fields ...any) (b []byte) {
	for _, field := range fields {
		b, _ = binary.Append(b, le, field) // all have a fixed size
	}
	return b
}

// der returns a DER element with the given tag and content.
func der(tag byte, content ...[]byte) []byte {
	b, _ := asn1.Marshal(slices.Concat(content...)) // marshalling a byte slice cannot fail
	b[0] = tag
	return b
}
