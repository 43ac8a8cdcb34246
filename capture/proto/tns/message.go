package tns

import (
	"bytes"
	"encoding/binary"
	"strconv"
	"strings"

	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// Packet types.
const (
	typeConnect       = 1
	typeAccept        = 2
	typeRefuse        = 4
	typeRedirect      = 5
	typeData          = 6
	typeAbort         = 9
	typeResend        = 11
	typeMarker        = 12
	highestPacketType = 19
)

const (
	headerBytes                  = 8
	maxPacketBytes               = 64 << 10
	firstVersionWith32BitLengths = 315 // protocol version from which packet lengths have four bytes
	maxTextBytes                 = 512
	connectFixedBytes            = 26 // bytes that follow the header in the fixed part of a connect packet

	// minConnectBytes is the shortest connect packet that can be parsed. It includes the descriptor's length and
	// offset. The last 6 bytes of the fixed part follow those fields, and are not read.
	minConnectBytes = headerBytes + connectFixedBytes - 6
)

// Message types and function codes of TTC (Two-Task Common), the protocol that Oracle carries in TNS data packets.
const (
	ttcCall      = 0x03
	ttcPiggyback = 0x11
	callExecute  = 0x5e
	callFetch    = 0x05
	callLogoff   = 0x09
	callCommit   = 0x0e
	callRollback = 0x0f
	callAuth     = 0x73 // the second call of a login, which carries the password
	callSession  = 0x76 // the first call of a login
)

// verbs are the prefixes by which SQL statements are recognised. It is read-only.
var verbs = []string{
	"SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "BEGIN", "DECLARE", "ALTER",
	"CREATE", "DROP", "TRUNCATE", "GRANT", "REVOKE", "WITH", "CALL", "COMMIT",
	"ROLLBACK", "LOCK", "EXPLAIN", "AUDIT", "COMMENT", "RENAME", "PURGE", "FLASHBACK", "SET ", "/*", "--", "(SELECT",
}

// descriptorValue returns the value of (NAME=value) in a connect descriptor, the parenthesized text in which a client
// names the service that it wants. It ignores case, and truncates the value to maxTextBytes. It returns "" if the name
// is absent. If the value is itself in parentheses, the result is "" too.
func descriptorValue(descriptor, name string) string {
	at := strutil.IndexFold(descriptor, "("+name+"=")
	if at < 0 {
		return ""
	}
	rest := descriptor[at+len(name)+2:]
	end := strings.IndexAny(rest, "()")
	if end < 0 {
		end = len(rest)
	}
	return rest[:min(end, maxTextBytes)]
}

// formatVersion converts a VSNNUM, Oracle's packed version number, to a dotted release number.
func formatVersion(number string) string {
	n, err := strconv.ParseUint(number, 10, 32)
	if err != nil {
		return ""
	}
	part := func(shift, mask uint64) string { return strconv.FormatUint(n>>shift&mask, 10) }
	return strings.Join([]string{part(24, 0xff), part(20, 0xf), part(12, 0xff), part(8, 0xf), part(0, 0xff)}, ".")
}

// isPrintable reports whether a byte may occur in SQL text.
func isPrintable(c byte) bool { return (c >= ' ' && c != 0x7f) || c == '\n' || c == '\r' || c == '\t' }

// findStatement finds SQL text in a client's call: a verb preceded by the length of the string, or of its first chunk.
func findStatement(b []byte) []byte {
	for at := 1; at < len(b); at++ {
		// Skip bytes with which no entry of verbs can begin.
		lower := b[at] | 0x20
		mayStartKeyword := lower >= 'a' && lower <= 'w' // ALTER to WITH
		if !mayStartKeyword && b[at] != '/' && b[at] != '-' && b[at] != '(' {
			continue
		}
		if !startsWithVerb(b[at:]) {
			continue
		}
		// The byte before the verb is a length. If 0xfe precedes that byte, the string is sent in chunks and the length
		// is that of the first chunk.
		const minStatementBytes, maxUnchunkedBytes = 4, 252
		if at >= 2 && b[at-2] == 0xfe && int(b[at-1]) >= minStatementBytes {
			if text := joinChunks(b[at-1:]); text != nil {
				return text
			}
		}
		n := int(b[at-1])
		if n < minStatementBytes || n > maxUnchunkedBytes {
			continue
		}
		if at+n > len(b) {
			n = len(b) - at
		}
		text := b[at : at+n]
		if allPrintable(text) {
			return text
		}
	}
	return nil
}

func allPrintable(text []byte) bool {
	for _, c := range text {
		if !isPrintable(c) {
			return false
		}
	}
	return true
}

func startsWithVerb(b []byte) bool {
	for _, v := range verbs {
		if len(b) >= len(v) && bytes.EqualFold(b[:len(v)], []byte(v)) {
			last := v[len(v)-1]
			// A verb that ends in a letter must not be just the beginning of a longer word.
			endsInLetter := last >= 'A' && last <= 'Z'
			if !endsInLetter || len(b) == len(v) || !isIdentifierByte(b[len(v)]) {
				return true
			}
		}
	}
	return false
}

func isIdentifierByte(c byte) bool {
	lower := c | 0x20
	return (lower >= 'a' && lower <= 'z') || (c >= '0' && c <= '9') || c == '_'
}

// attributeLengthLimit helps to recognize the four-byte length field of an attribute. Four bytes are taken to be such a
// field only if their value is below this limit.
const attributeLengthLimit = 1 << 12

// joinChunks joins a string that was sent as length-prefixed chunks, up to a zero length or the end of b.
func joinChunks(b []byte) []byte {
	var out []byte
	for len(b) > 0 && b[0] != 0 {
		n := min(int(b[0]), len(b)-1)
		if !allPrintable(b[1 : 1+n]) {
			return nil
		}
		out = append(out, b[1:1+n]...)
		b = b[1+n:]
	}
	return out
}

// authAttribute returns the value of an AUTH_ attribute, or "". The attribute's name is followed by two length fields,
// and then by the value.
//
// The first length field has either four bytes or the compact form, which is a 1 and one byte. A four-byte field may
// give the size that the value would have in the widest character encoding. The second field is one byte, and always
// gives the actual length.
func authAttribute(b []byte, name string) string {
	at := bytes.Index(b, []byte(name))
	if at < 0 {
		return ""
	}
	rest := b[at+len(name):]
	n := 0
	switch {
	// The first length field has four bytes, and the one-byte length in rest[4] is not zero. A leading 1 is left to the
	// next case, because it marks the compact form.
	case len(rest) > 5 && binary.LittleEndian.Uint32(rest) < attributeLengthLimit && rest[4] > 0 && rest[0] != 1:
		n = int(rest[4])
		rest = rest[5:]
	// The first length field is in compact form (a 1 and one byte), and the one-byte length in rest[2] repeats it.
	case len(rest) > 3 && rest[0] == 1 && rest[1] == rest[2]:
		n = int(rest[2])
		rest = rest[3:]
	default:
		return ""
	}
	if n > len(rest) || !allPrintable(rest[:n]) {
		return ""
	}
	return string(rest[:n])
}

// loginUser finds the user's name before the first AUTH_ attribute. It steps back over the attribute's length fields,
// and then searches backwards for a length byte that matches the printable text after it.
func loginUser(b []byte) string {
	at := bytes.Index(b, []byte("AUTH_"))
	// Before "AUTH_" there must be room for five bytes of length fields, and for one byte of the user's name.
	if at < 6 {
		return ""
	}
	n := int(b[at-1]) // length of the attribute's name
	var end int       // index after the last byte of the user's name
	switch {
	case b[at-3] == 1 && int(b[at-2]) == n:
		// The length is repeated in compact form: a 1 and one byte.
		end = at - 3
	case binary.LittleEndian.Uint32(b[at-5:]) < attributeLengthLimit:
		// The length is repeated in four bytes, counted in characters or in bytes of the widest encoding.
		end = at - 5
	default:
		return ""
	}
	const maxUserBytes = 128
	for nameLen := 1; nameLen <= maxUserBytes && end-nameLen-1 >= 0; nameLen++ {
		if c := b[end-nameLen]; !isPrintable(c) {
			break
		}
		if int(b[end-nameLen-1]) == nameLen {
			return string(b[end-nameLen : end])
		}
	}
	return ""
}

// oraError returns the code and text of the first ORA- error message in b.
func oraError(b []byte) (code string, text []byte) {
	const prefixBytes, codeBytes = len("ORA-"), len("ORA-00000")
	at := 0
	for {
		n := bytes.Index(b[at:], []byte("ORA-"))
		if n < 0 || len(b) < at+n+codeBytes {
			return "", nil
		}
		at += n
		digits := true
		for _, c := range b[at+prefixBytes : at+codeBytes] {
			digits = digits && c >= '0' && c <= '9'
		}
		if !digits {
			at += prefixBytes
			continue
		}
		end := at
		for end < len(b) && isPrintable(b[end]) && b[end] != '\n' && end-at < maxTextBytes {
			end++
		}
		return string(b[at : at+codeBytes]), b[at:end]
	}
}

// connectData returns the connect descriptor and protocol version of a connect packet. The descriptor is "" if it
// follows in a separate data packet. ok is false if the packet is malformed.
func connectData(b []byte) (descriptor string, version uint16, ok bool) {
	if len(b) < minConnectBytes {
		return "", 0, false
	}
	r := wire.NewReader(b[headerBytes:])
	version = r.BE16()
	// Skip the connection options. The descriptor's length and offset follow them.
	r.Skip(14)
	n, offset := int(r.BE16()), int(r.BE16())
	// The descriptor is not in this packet. That is valid if it is empty, or if it starts beyond the packet's end.
	if r.Short() || offset > len(b) {
		isEmpty, followsLater := n == 0, offset >= len(b)
		return "", version, isEmpty || followsLater
	}
	return string(b[offset:min(len(b), offset+n)]), version, true
}
