package http

import (
	"bytes"
	"net/netip"

	"fengsui/internal/strutil"
)

// splitURI splits a request target into its parts. Only an absolute URI or the target of CONNECT has an authority.
// query excludes the "?", and is nil if the target has none.
func splitURI(raw []byte, connect bool) (authority, path, query, fragment []byte) {
	rest := raw
	if connect {
		return raw, nil, nil, nil
	}
	if len(rest) > 0 && rest[0] != '/' {
		// Any text before a colon is the scheme, because servers that accept such a target treat the rest as the path.
		if i := bytes.IndexByte(rest, ':'); i >= 0 {
			rest = rest[i+1:]
			if len(rest) > 2 && rest[0] == '/' && rest[1] == '/' {
				rest = rest[2:]
				end := bytes.IndexAny(rest, "/?#\\")
				if end < 0 {
					end = len(rest)
				}
				authority = rest[:end]
				rest = rest[end:]
			}
		}
	}
	if i := bytes.IndexByte(rest, '#'); i >= 0 {
		rest, fragment = rest[:i], rest[i+1:]
	}
	if i := bytes.IndexByte(rest, '?'); i >= 0 {
		rest, query = rest[:i], rest[i+1:]
		if query == nil {
			query = []byte{}
		}
	}
	return authority, rest, query, fragment
}

// normalURI appends the normalised URI to dst. The path is decoded and cleaned, the query is percent-decoded, and the
// fragment is unchanged. anomaly is called with the name of each irregularity found.
func normalURI(dst, path, query, fragment []byte, anomaly func(string)) []byte {
	pathStart := len(dst)
	dst = decodePath(dst, path, anomaly)
	dst = dst[:pathStart+cleanPath(dst[pathStart:])]
	if query != nil {
		dst = append(dst, '?')
		dst = decodePercent(dst, query)
	}
	if len(fragment) > 0 {
		dst = append(dst, '#')
		dst = append(dst, fragment...)
	}
	return dst
}

// decodePath appends the path b to dst, percent-decoded once and with its separators normalised. It reports an anomaly
// if the path is encoded twice, as in %252e.
func decodePath(dst, b []byte, anomaly func(string)) []byte {
	pathStart := len(dst)
	put := func(c byte) {
		dst = append(dst, c)
	}
	doubleEncoded := false
	for i := 0; i < len(b); i++ {
		if b[i] != '%' {
			put(b[i])
			continue
		}
		if c, ok := hexByte(b, i+1); ok {
			put(c)
			i += 2
			if c == '%' {
				if _, again := hexByte(b, i+1); again {
					doubleEncoded = true
				}
			}
			continue
		}
		// IIS accepts %uXXXX, and maps the character to one byte (see foldPathChars)
		if i+5 < len(b) && (b[i+1] == 'u' || b[i+1] == 'U') {
			hi, ok1 := hexByte(b, i+2)
			lo, ok2 := hexByte(b, i+4)
			if ok1 && ok2 {
				c, _ := bestFit(rune(hi)<<8 | rune(lo))
				put(c)
				i += 5
				continue
			}
		}
		put('%')
	}
	if doubleEncoded {
		anomaly("double_encoded_uri")
	}
	return dst[:pathStart+foldPathChars(dst[pathStart:])]
}

// foldPathChars normalises the characters of a path in place, and returns the new length.
//
// Windows servers map many Unicode characters to a single byte that looks similar, such as the full-width '／' to '/'.
// This is called best-fit mapping, and foldPathChars does the same. It also turns backslashes into slashes, and
// collapses repeated slashes. Characters without a best-fit byte are unchanged, so that rules can match them.
func foldPathChars(b []byte) int {
	n := 0
	for i := 0; i < len(b); {
		r, size := decodeRuneLenient(b[i:])
		c, ok := bestFit(r)
		if !ok {
			n += copy(b[n:], b[i:i+size])
			i += size
			continue
		}
		i += size
		if c == '\\' {
			c = '/'
		}
		if c == '/' && n > 0 && b[n-1] == '/' {
			continue
		}
		b[n] = c
		n++
	}
	return n
}

// decodePercent appends b, percent-decoded once. Invalid escapes are kept.
func decodePercent(dst, b []byte) []byte {
	for i := 0; i < len(b); i++ {
		if b[i] == '%' {
			if c, ok := hexByte(b, i+1); ok {
				dst = append(dst, c)
				i += 2
				continue
			}
		}
		dst = append(dst, b[i])
	}
	return dst
}

// hexByte decodes the two hexadecimal digits at b[i:].
func hexByte(b []byte, i int) (byte, bool) {
	if i+1 >= len(b) {
		return 0, false
	}
	h, ok1 := strutil.HexDigit(b[i])
	l, ok2 := strutil.HexDigit(b[i+1])
	return h<<4 | l, ok1 && ok2
}

// cleanPath removes dot segments in place (RFC 3986 5.2.4) and returns the new length.
func cleanPath(b []byte) int {
	if bytes.IndexByte(b, '.') < 0 {
		return len(b)
	}
	out := b[:0]
	for i := 0; i < len(b); {
		rest := b[i:]
		switch {
		case len(out) == 0 && i == 0 && hasPrefix(rest, "../"):
			i += 3
		case len(out) == 0 && i == 0 && hasPrefix(rest, "./"):
			i += 2
		// Here and for "/../", the trailing slash stays unread, because it begins the next segment.
		case hasPrefix(rest, "/./"):
			i += 2
		case string(rest) == "/.":
			out = append(out, '/')
			i = len(b)
		// ".." removes the last segment of the output.
		case hasPrefix(rest, "/../"):
			out = out[:max(0, bytes.LastIndexByte(out, '/'))]
			i += 3
		case string(rest) == "/..":
			out = append(out[:max(0, bytes.LastIndexByte(out, '/'))], '/')
			i = len(b)
		default:
			// Copy an ordinary segment, up to the next slash.
			out = append(out, rest[0])
			i++
			for i < len(b) && b[i] != '/' {
				out = append(out, b[i])
				i++
			}
		}
	}
	return len(out)
}

func hasPrefix(b []byte, s string) bool { return len(b) >= len(s) && string(b[:len(s)]) == s }

// hostName returns the host of an authority or Host value, in lower case and without user, port and surrounding space.
// valid is false if the host name is invalid or the port is not a number. port is -1 if there is none.
func hostName(b []byte) (host []byte, port int, valid bool) {
	b = bytes.TrimSpace(b)
	if i := bytes.LastIndexByte(b, '@'); i >= 0 {
		b = b[i+1:]
	}
	port, valid = -1, true
	// The last colon begins the port, unless it is inside the brackets of an IPv6 address.
	if i := bytes.LastIndexByte(b, ':'); i >= 0 && bytes.IndexByte(b[i:], ']') < 0 {
		port, valid = parseUint16(b[i+1:])
		b = b[:i]
	}
	host = bytes.TrimRight(bytes.ToLower(b), ".")
	return host, port, valid && validHost(host)
}

// validHost reports whether b is a valid host name (RFC 1123 2.1) or an IPv6 address in brackets.
func validHost(b []byte) bool {
	if len(b) == 0 || len(b) > 255 {
		return false
	}
	if b[0] == '[' {
		if b[len(b)-1] != ']' {
			return false
		}
		_, err := netip.ParseAddr(string(b[1 : len(b)-1]))
		return err == nil
	}
	labelLen := 0
	for _, c := range b {
		switch {
		case c == '.':
			if labelLen == 0 {
				return false
			}
			labelLen = 0
			continue
		case c >= '0' && c <= '9', c|0x20 >= 'a' && c|0x20 <= 'z', c == '-', c == '_', c >= 0xa0:
			// Valid in a label: a digit, a letter in either case, a hyphen, an underscore, or a non-ASCII byte from
			// 0xa0 up.
		default:
			return false
		}
		labelLen++
		if labelLen > 63 {
			return false
		}
	}
	return true
}

// hasInvalidPort reports whether an authority names a port that is not between 1 and 65535. port is the value that
// hostName returned for the authority.
func hasInvalidPort(authority []byte, port int) bool {
	i := bytes.LastIndexByte(authority, ':')
	namesPort := i >= 0 && bytes.IndexByte(authority[i:], ']') < 0
	return namesPort && (port <= 0 || port > 65535)
}

// parseUint16 parses one to five decimal digits, and reports whether they form a number up to 65535. A larger number is
// still returned. For any other input, the number is -1.
func parseUint16(b []byte) (int, bool) {
	if len(b) == 0 || len(b) > 5 {
		return -1, false
	}
	n := 0
	for _, c := range b {
		if c < '0' || c > '9' {
			return -1, false
		}
		n = n*10 + int(c-'0')
	}
	return n, n <= 65535
}
