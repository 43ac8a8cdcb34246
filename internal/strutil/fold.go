package strutil

// Lower returns an ASCII letter in lower case, and any other byte unchanged.
func Lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c | 0x20
	}
	return c
}

// AppendLower appends s with its ASCII letters in lower case. Unlike bytes.ToLower, it keeps every offset.
func AppendLower[T Text](dst []byte, s T) []byte {
	for i := range len(s) {
		dst = append(dst, Lower(s[i]))
	}
	return dst
}

// EqualFold reports whether a equals b, ignoring the case of ASCII letters only, as protocols do.
func EqualFold[A, B Text](a A, b B) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range len(a) {
		if a[i] != b[i] && Lower(a[i]) != Lower(b[i]) {
			return false
		}
	}
	return true
}

// HasPrefixFold reports whether s begins with prefix, ignoring the case of ASCII letters.
func HasPrefixFold[T Text](s T, prefix string) bool {
	return len(s) >= len(prefix) && EqualFold(s[:len(prefix)], prefix)
}

// HasSuffixFold reports whether s ends with suffix, ignoring the case of ASCII letters.
func HasSuffixFold[T Text](s T, suffix string) bool {
	return len(s) >= len(suffix) && EqualFold(s[len(s)-len(suffix):], suffix)
}

// IndexFold returns the offset of part in s, ignoring the case of ASCII letters, or -1.
func IndexFold[T Text](s T, part string) int {
	for i := 0; i+len(part) <= len(s); i++ {
		if EqualFold(s[i:i+len(part)], part) {
			return i
		}
	}
	return -1
}
