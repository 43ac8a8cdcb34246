package tls

import (
	"crypto/md5"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
)

// isGREASE reports whether v is one of the reserved values that clients insert (RFC 8701).
func isGREASE(v uint16) bool { return v&0x0f0f == 0x0a0a && v>>8 == v&0xff }

// appendDecimalList appends the values of list in decimal, separated by dashes. It leaves out GREASE values.
func appendDecimalList(dst []byte, list []uint16) []byte {
	first := true
	for _, v := range list {
		if isGREASE(v) {
			continue
		}
		if !first {
			dst = append(dst, '-')
		}
		first = false
		dst = strconv.AppendUint(dst, uint64(v), 10)
	}
	return dst
}

func md5Hex(b []byte) string {
	sum := md5.Sum(b)
	var text [2 * md5.Size]byte
	hex.Encode(text[:], sum[:])
	return string(text[:])
}

// fingerprint fills in JA3 and JA4. JA3 has five comma-separated fields: the version, ciphers, extensions, groups and
// point formats.
func (h *ClientHello) fingerprint() {
	b := make([]byte, 0, 512)
	b = strconv.AppendUint(b, uint64(h.LegacyVersion), 10)
	b = append(b, ',')
	b = appendDecimalList(b, h.Ciphers)
	b = append(b, ',')
	b = appendDecimalList(b, h.Extensions)
	b = append(b, ',')
	b = appendDecimalList(b, h.Groups)
	b = append(b, ',')
	for i, f := range h.PointFormats {
		if i > 0 {
			b = append(b, '-')
		}
		b = strconv.AppendUint(b, uint64(f), 10)
	}
	h.JA3, h.JA3Hash = string(b), md5Hex(b)
	h.JA4 = h.ja4(b[:0])
}

// fingerprint fills JA3S.
func (h *ServerHello) fingerprint() {
	b := make([]byte, 0, 64)
	b = strconv.AppendUint(b, uint64(h.LegacyVersion), 10)
	b = append(b, ',')
	b = strconv.AppendUint(b, uint64(h.Cipher), 10)
	b = append(b, ',')
	for i, e := range h.Extensions {
		if i > 0 {
			b = append(b, '-')
		}
		b = strconv.AppendUint(b, uint64(e), 10)
	}
	h.JA3S, h.JA3SHash = string(b), md5Hex(b)
}

// ja4 computes the fingerprint defined in https://github.com/FoxIO-LLC/ja4/blob/main/technical_details/JA4.md. b is an
// empty buffer to build it in.
//
// The fingerprint has three parts, separated by underscores. The first is a readable summary of the hello. The second
// is a hash of the sorted ciphers. The third is a hash of the sorted extensions and the signature algorithms.
func (h *ClientHello) ja4(b []byte) string {
	version := h.LegacyVersion
	if len(h.Versions) > 0 {
		version = slices.Max(h.Versions)
	}
	var lists [3][64]uint16 // stack space for the ciphers, extensions and signature algorithms of ordinary hellos
	var scratch [512]byte
	ciphers := appendNonGREASE(lists[0][:0], h.Ciphers)
	extensions := appendNonGREASE(lists[1][:0], h.Extensions)
	// The first letter is the transport: 'q' for QUIC, and by default 't' for TCP.
	if h.transport == 0 {
		h.transport = 't'
	}
	b = append(b, h.transport)
	b = append(b, ja4Version(version)...)
	// 'd' means that the client names a domain (SNI), and 'i' that it connects by IP address.
	if slices.Contains(extensions, extServerName) {
		b = append(b, 'd')
	} else {
		b = append(b, 'i')
	}
	b = appendTwoDigits(b, len(ciphers))
	b = appendTwoDigits(b, len(extensions))
	b = h.appendJA4ALPN(b)
	b = append(b, '_')
	slices.Sort(ciphers)
	b = appendShortHash(b, appendHexList(scratch[:0], ciphers))
	b = append(b, '_')
	// The hash leaves out the SNI and ALPN extensions, which the first part already covers.
	hashedExtensions := extensions[:0]
	for _, e := range extensions {
		if e != extServerName && e != extALPN {
			hashedExtensions = append(hashedExtensions, e)
		}
	}
	slices.Sort(hashedExtensions)
	text := appendHexList(scratch[:0], hashedExtensions)
	if sigAlgs := appendNonGREASE(lists[2][:0], h.SigAlgs); len(sigAlgs) > 0 && len(text) > 0 {
		text = append(text, '_')
		text = appendHexList(text, sigAlgs)
	}
	return string(appendShortHash(b, text))
}

func appendNonGREASE(out, list []uint16) []uint16 {
	for _, v := range list {
		if !isGREASE(v) {
			out = append(out, v)
		}
	}
	return out
}

// ja4Version returns the JA4 code of a version: "10" to "13" for TLS 1.0 to 1.3, "s2" and "s3" for SSL, and otherwise
// "00".
func ja4Version(v uint16) string {
	switch v {
	case 0x0304:
		return "13"
	case 0x0303:
		return "12"
	case 0x0302:
		return "11"
	case 0x0301:
		return "10"
	case 0x0300:
		return "s3"
	case 0x0002:
		return "s2"
	}
	return "00"
}

func appendTwoDigits(b []byte, n int) []byte {
	n = min(n, 99)
	return append(b, byte('0'+n/10), byte('0'+n%10))
}

// appendJA4ALPN appends the first and the last character of the first ALPN protocol name. If either is not an ASCII
// letter or digit, it appends the first and the last digit of the name in hexadecimal instead.
func (h *ClientHello) appendJA4ALPN(b []byte) []byte {
	if len(h.ALPN) == 0 || len(h.ALPN[0]) == 0 {
		return append(b, "00"...)
	}
	a := h.ALPN[0]
	first, last := a[0], a[len(a)-1]
	if !isAlnum(first) || !isAlnum(last) {
		const digits = "0123456789abcdef"
		first = digits[first>>4]
		last = digits[last&15]
	}
	return append(b, first, last)
}

func isAlnum(c byte) bool {
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

func appendHexList(b []byte, list []uint16) []byte {
	for i, v := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = hex.AppendEncode(b, []byte{byte(v >> 8), byte(v)})
	}
	return b
}

// appendShortHash appends the first 12 hexadecimal digits of the SHA-256 of text, or 12 zeros if text is empty.
func appendShortHash(dst, text []byte) []byte {
	if len(text) == 0 {
		return append(dst, "000000000000"...)
	}
	sum := sha256.Sum256(text)
	return hex.AppendEncode(dst, sum[:6])
}
