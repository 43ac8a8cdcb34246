package http

import (
	"bytes"
	"unicode/utf8"
)

const (
	minOpaqueBytes    = 24
	opaqueSampleBytes = 128
)

// opaqueParts names the parts of a request that carry data without any readable structure.
func opaqueParts(cookie, body []byte) []string {
	hasCookie := isOpaqueCookie(cookie)
	hasBody := isMixedBase64(body) || isRandomBytes(body)
	switch {
	case hasCookie && hasBody:
		return []string{"cookie", "body"}
	case hasCookie:
		return []string{"cookie"}
	case hasBody:
		return []string{"body"}
	}
	return nil
}

// isOpaqueCookie reports whether a Cookie header is one Base64 value, with or without a name.
func isOpaqueCookie(header []byte) bool {
	if bytes.IndexByte(header, ';') >= 0 {
		return false
	}
	_, value, _ := bytes.Cut(header, []byte{'='})
	return isMixedBase64(header) || isMixedBase64(value)
}

// isMixedBase64 reports whether the start of data looks like Base64. It requires both upper- and lower-case letters,
// to exclude the session IDs of the usual web frameworks, which use only one case.
func isMixedBase64(data []byte) bool {
	sample := bytes.TrimRight(data[:min(len(data), opaqueSampleBytes)], "=")
	if len(sample) < minOpaqueBytes {
		return false
	}
	var hasUpper, hasLower bool
	for _, c := range sample {
		switch {
		case 'A' <= c && c <= 'Z':
			hasUpper = true
		case 'a' <= c && c <= 'z':
			hasLower = true
		case '0' <= c && c <= '9', c == '+', c == '/', c == '-', c == '_':
		default:
			return false
		}
	}
	return hasUpper && hasLower
}

// isRandomBytes reports whether the start of data looks like ciphertext: at least two thirds of its bytes are distinct,
// at least a quarter have the high bit set, and it is neither gzip nor valid UTF-8.
func isRandomBytes(data []byte) bool {
	sample := data[:min(len(data), opaqueSampleBytes)]
	if len(sample) < minOpaqueBytes || bytes.HasPrefix(sample, []byte("\x1f\x8b")) { // gzip
		return false
	}
	var seen [256]bool
	distinct, high := 0, 0
	for _, c := range sample {
		if !seen[c] {
			seen[c] = true
			distinct++
		}
		high += int(c >> 7)
	}
	return distinct*3 >= len(sample)*2 && high*4 >= len(sample) && !utf8.Valid(sample)
}
