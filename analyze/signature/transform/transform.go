// Package transform implements Suricata's transforms, such as dotprefix, strip_whitespace and to_md5. A transform
// changes a buffer before a rule's content is matched against it.
//
// A Func appends the transformed bytes to dst and returns it; it never writes to its input. Funcs are pure and safe for
// concurrent use.
package transform

import (
	"bytes"
	"crypto/md5"  //nolint:gosec // rules compare published MD5 and SHA-1 values; nothing is protected by them
	"crypto/sha1" //nolint:gosec // as above
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/pcre"
	"fengsui/internal/strutil"
)

// Func appends the transformed bytes of in to dst, and returns the extended slice.
type Func func(dst, in []byte) []byte

// withoutArgument holds the transforms that take no argument. It is read-only.
var withoutArgument = map[string]Func{
	"dotprefix":            dotPrefix,
	"strip_whitespace":     stripWhitespace,
	"compress_whitespace":  compressWhitespace,
	"to_lowercase":         strutil.AppendLower[[]byte],
	"to_uppercase":         toUpper,
	"to_md5":               func(dst, in []byte) []byte { h := md5.Sum(in); return append(dst, h[:]...) },  //nolint:gosec // see import
	"to_sha1":              func(dst, in []byte) []byte { h := sha1.Sum(in); return append(dst, h[:]...) }, //nolint:gosec // see import
	"to_sha256":            func(dst, in []byte) []byte { h := sha256.Sum256(in); return append(dst, h[:]...) },
	"url_decode":           urlDecode,
	"header_lowercase":     headerLower,
	"strip_pseudo_headers": stripPseudoHeaders,
	"domain":               domain,
	"tld":                  tld,
}

// withArgument lists the transforms that take an argument. It is read-only.
var withArgument = []string{"from_base64", "gunzip", "pcrexform", "xor", "zlib_deflate"}

// Known reports whether name is a transform.
func Known(name string) bool {
	return slices.Contains(withArgument, name) || withoutArgument[name] != nil
}

// Names lists the transforms.
func Names() []string {
	names := slices.Clone(withArgument)
	for name := range withoutArgument {
		names = append(names, name)
	}
	return names
}

// Parse returns the transform with the given name, configured by argument.
func Parse(name, argument string, hasArgument bool) (Func, error) {
	switch name {
	case "xor":
		return parseXor(argument)
	case "pcrexform":
		return parsePcre(argument)
	case "from_base64":
		return parseBase64(argument)
	case "gunzip":
		return parseInflate(argument, openGzip)
	case "zlib_deflate":
		return parseInflate(argument, openZlib)
	}
	f := withoutArgument[name]
	if f == nil {
		return nil, fmt.Errorf("%q is not a transform", name)
	}
	if hasArgument {
		return nil, fmt.Errorf("%s takes no argument", name)
	}
	return f, nil
}

func dotPrefix(dst, in []byte) []byte {
	if len(in) == 0 {
		return dst
	}
	return append(append(dst, '.'), in...)
}

func isSpace(c byte) bool { return c == ' ' || c >= '\t' && c <= '\r' }

func stripWhitespace(dst, in []byte) []byte {
	for _, c := range in {
		if !isSpace(c) {
			dst = append(dst, c)
		}
	}
	return dst
}

func compressWhitespace(dst, in []byte) []byte {
	for i, c := range in {
		if !isSpace(c) || i == 0 || !isSpace(in[i-1]) {
			dst = append(dst, c)
		}
	}
	return dst
}

func toUpper(dst, in []byte) []byte {
	for _, c := range in {
		if c >= 'a' && c <= 'z' {
			c &^= 0x20
		}
		dst = append(dst, c)
	}
	return dst
}

func urlDecode(dst, in []byte) []byte {
	for i := 0; i < len(in); i++ {
		c := in[i]
		if c == '+' {
			c = ' '
		} else if c == '%' && i+2 < len(in) {
			high, ok1 := strutil.HexDigit(in[i+1])
			low, ok2 := strutil.HexDigit(in[i+2])
			if ok1 && ok2 {
				c = high<<4 | low
				i += 2
			}
		}
		dst = append(dst, c)
	}
	return dst
}

// headerLower puts the names of a header block in lower case and leaves the values.
func headerLower(dst, in []byte) []byte {
	inName := true
	for _, c := range in {
		switch {
		case c == ':':
			inName = false
		case c == '\n':
			inName = true
		case inName && c >= 'A' && c <= 'Z':
			c |= 0x20
		}
		dst = append(dst, c)
	}
	return dst
}

// stripPseudoHeaders removes the lines of HTTP/2 pseudo headers (those that begin with a colon).
func stripPseudoHeaders(dst, in []byte) []byte {
	for len(in) > 0 {
		line := in
		if end := bytes.IndexByte(in, '\n'); end >= 0 {
			line = in[:end+1]
		}
		in = in[len(line):]
		if line[0] != ':' {
			dst = append(dst, line...)
		}
	}
	return dst
}

func parseXor(argument string) (Func, error) {
	argument = strings.Trim(argument, `"`)
	argument = strings.TrimSpace(argument)
	if argument == "" || len(argument)%2 != 0 || len(argument) > 510 {
		return nil, fmt.Errorf("xor key %q is not 1 to 255 bytes in hexadecimal", argument)
	}
	key := make([]byte, len(argument)/2)
	for i := range key {
		high, ok1 := strutil.HexDigit(argument[2*i])
		low, ok2 := strutil.HexDigit(argument[2*i+1])
		if !ok1 || !ok2 {
			return nil, fmt.Errorf("xor key %q is not hexadecimal", argument)
		}
		key[i] = high<<4 | low
	}
	return func(dst, in []byte) []byte {
		for i, c := range in {
			dst = append(dst, c^key[i%len(key)])
		}
		return dst
	}, nil
}

// parsePcre returns a transform that outputs the first capture group of an expression, or the whole match if it has no
// group.
func parsePcre(argument string) (Func, error) {
	argument = strings.TrimSpace(argument)
	if len(argument) >= 2 && argument[0] == '"' && argument[len(argument)-1] == '"' {
		argument = argument[1 : len(argument)-1]
	}
	expr, err := pcre.CompileCapture(argument, pcre.Options{})
	if err != nil {
		return nil, err
	}
	return func(dst, in []byte) []byte {
		if out, ok := expr.First(in); ok {
			return append(dst, out...)
		}
		// No match leaves the buffer as it is.
		return append(dst, in...)
	}, nil
}

func parseBase64(argument string) (Func, error) {
	bytesMax := 0
	offset := 0
	mode := inspect.Base64RFC4648
	for _, part := range strings.Split(argument, ",") {
		fields := strings.Fields(part)
		if len(fields) == 0 {
			continue
		}
		if len(fields) != 2 {
			return nil, fmt.Errorf("%q: want bytes N, offset N or mode NAME", strings.TrimSpace(part))
		}
		switch fields[0] {
		case "bytes", "offset":
			var n int
			if _, err := fmt.Sscanf(fields[1], "%d", &n); err != nil || n < 0 || n > 65535 {
				return nil, fmt.Errorf("%q is not a number up to 65535", fields[1])
			}
			if fields[0] == "bytes" {
				bytesMax = n
			} else {
				offset = n
			}
		case "mode":
			switch fields[1] {
			case "rfc4648":
				mode = inspect.Base64RFC4648
			case "rfc2045":
				mode = inspect.Base64RFC2045
			case "strict":
				mode = inspect.Base64Strict
			default:
				return nil, fmt.Errorf("mode %q is not known", fields[1])
			}
		default:
			return nil, fmt.Errorf("%q is not known", fields[0])
		}
	}
	return func(dst, in []byte) []byte {
		start := len(dst)
		// A bytesMax of 0 selects everything after offset. With any other value, at least one byte of input must follow
		// the selected range; otherwise nothing is decoded.
		if offset < len(in) && bytesMax < len(in)-offset {
			data := in[offset:]
			if bytesMax > 0 {
				data = data[:bytesMax]
			}
			data = decodableBase64Prefix(data, mode)
			if len(data) > 0 {
				dst = inspect.AppendBase64(dst, data, mode)
			}
		}
		if len(dst) == start { // input that does not decode, or is too short for the requested range, is left unchanged
			return append(dst, in...)
		}
		return dst
	}, nil
}

// decodableBase64Prefix returns the prefix of data that can be decoded. In RFC 2045 mode, characters outside the
// alphabet are skipped, and the prefix ends after the last complete group of four. In RFC 4648 mode, the prefix ends at
// the first character outside the alphabet. Except in RFC 2045 mode, the result is nil if the last group has only one
// character, which cannot encode a byte.
func decodableBase64Prefix(data []byte, mode inspect.Base64Mode) []byte {
	// charCount counts the Base64 characters, and groupsEnd is the index after the last complete group of four.
	charCount, groupsEnd := 0, 0
scan:
	for i, c := range data {
		switch {
		case c >= 'A' && c <= 'Z', c >= 'a' && c <= 'z', c >= '0' && c <= '9', c == '+', c == '/',
			c == '=' && charCount > 0:
			charCount++
			if charCount%4 == 0 {
				groupsEnd = i + 1
			}
		// The decodable prefix ends before this character. An '=' gets here only if it precedes all Base64 characters.
		case mode == inspect.Base64RFC4648 || c == '=':
			data = data[:i]
			break scan
		}
	}
	if mode == inspect.Base64RFC2045 {
		return data[:min(groupsEnd, len(data))]
	}
	if charCount%4 == 1 {
		return nil
	}
	return data
}
