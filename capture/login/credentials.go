package login

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"

	"fengsui/internal/strutil"
)

const (
	maxUserBytes   = 256
	maxHeaderBytes = 4096 // a longer header holds a Kerberos ticket, not a password
)

// FromNTLM extracts a login attempt from a security token, and leaves its Result empty. ok is false unless the token
// holds an NTLM authenticate message ([MS-NLMP] 2.2.1.3) that names a user.
func FromNTLM(token []byte) (attempt Attempt, ok bool) {
	const (
		userOffset, hostOffset, flagsOffset, fixedBytes = 36, 44, 60, 64
		flagUnicode, flagVersion                        = 1 << 0, 1 << 25
	)
	start := bytes.Index(token, []byte("NTLMSSP\x00\x03\x00\x00\x00"))
	if start < 0 || len(token)-start < fixedBytes {
		return attempt, false
	}
	message := token[start:]
	flags := binary.LittleEndian.Uint32(message[flagsOffset:])
	user := readNTLMField(message, userOffset)
	if flags&flagUnicode != 0 {
		attempt.User = []byte(strutil.DecodeUTF16LE(user))
	} else {
		attempt.User = bytes.Clone(user)
	}
	attempt.AutoRetry = IsDesktopClient(flags&flagVersion != 0, readNTLMField(message, hostOffset))
	return attempt, len(attempt.User) > 0
}

// IsDesktopClient reports whether an NTLM client is part of an operating system. Such clients send their version and
// their host name, and retry the same password many times. Libraries and tools mostly omit the version or the name.
func IsDesktopClient(hasVersion bool, host []byte) bool { return hasVersion && len(host) > 0 }

// readNTLMField returns the bytes to which a descriptor points, or nil if they lie outside the message. It returns at
// most maxUserBytes of them.
func readNTLMField(message []byte, descriptor int) []byte {
	size := uint64(binary.LittleEndian.Uint16(message[descriptor:]))
	offset := uint64(binary.LittleEndian.Uint32(message[descriptor+4:]))
	if offset+size > uint64(len(message)) {
		return nil
	}
	return message[offset : offset+min(size, maxUserBytes)]
}

// FromHeader extracts a login attempt from an Authorization header of HTTP or SIP, and leaves its Result empty. ok is
// false if the header tries no new password: it holds a token or a ticket, begins an NTLM exchange, or reuses a nonce.
func FromHeader(header []byte) (attempt Attempt, ok bool) {
	if len(header) == 0 || len(header) > maxHeaderBytes {
		return attempt, false
	}
	scheme, value, _ := bytes.Cut(header, []byte{' '})
	value = bytes.TrimSpace(value)
	switch string(bytes.ToLower(scheme)) {
	case "basic":
		user, _, hasColon := bytes.Cut(decodeBase64(value), []byte{':'})
		attempt.User = user[:min(len(user), maxUserBytes)]
		return attempt, hasColon && len(user) > 0
	case "digest":
		user := findParameter(value, "username")
		attempt.User = bytes.Clone(user[:min(len(user), maxUserBytes)])
		// Only the first use of a nonce counts as an attempt. The server may refuse a later use because the nonce has
		// expired, even if the password is right.
		count := findParameter(value, "nc")
		isFirstUse := count == nil || string(count) == "00000001"
		return attempt, len(user) > 0 && isFirstUse
	case "ntlm", "negotiate":
		return FromNTLM(decodeBase64(value))
	}
	return attempt, false
}

// IsStale reports whether a Digest challenge says that the password was right, and only the nonce too old.
func IsStale(challenge []byte) bool {
	_, parameters, _ := bytes.Cut(challenge, []byte{' '})
	return bytes.EqualFold(findParameter(parameters, "stale"), []byte("true"))
}

// decodeBase64 returns nil for invalid text.
func decodeBase64(text []byte) []byte {
	decoded, err := base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(text, "="))
	if err != nil {
		return nil
	}
	return decoded
}

// findParameter returns a value of a list such as `a="1", b=2`, without its quotes.
func findParameter(list []byte, name string) []byte {
	for item := range bytes.SplitSeq(list, []byte{','}) {
		key, value, _ := bytes.Cut(item, []byte{'='})
		if bytes.EqualFold(bytes.TrimSpace(key), []byte(name)) {
			return bytes.Trim(value, "\" \t")
		}
	}
	return nil
}
