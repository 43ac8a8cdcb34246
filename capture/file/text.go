package file

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// identifyDocument identifies documents that begin with a readable signature but need not be text.
//
// As elsewhere in this file, w is a window on b: it reads integers and strings at byte offsets, and bytes beyond the
// end read as zero.
func identifyDocument(b []byte) (Type, bool) {
	w := window(b)
	// The PDF signature may follow other data, within the first KiB. The version comes directly after it.
	const pdfSignature, searchBytes, maxVersionBytes = "%PDF-", 1024, 4
	i := bytes.Index(b[:min(len(b), searchBytes)], []byte(pdfSignature))
	if i >= 0 && i+len(pdfSignature) < searchBytes {
		v := b[i+len(pdfSignature):]
		isVersionByte := func(c byte) bool { return (c >= '0' && c <= '9') || c == '.' }
		end := 0
		for end < min(len(v), maxVersionBytes) && isVersionByte(v[end]) {
			end++
		}
		return Type{"application/pdf", "PDF document, version " + string(v[:end])}, true
	}
	switch {
	case hasPrefix(b, "{\\rtf"):
		s := "Rich Text Format data"
		if w.u8(5) >= '0' && w.u8(5) <= '9' {
			s += fmt.Sprintf(", version %c", w.u8(5))
		}
		switch {
		case w.hasAt(6, "\\ansi"):
			s += ", ANSI"
		case w.hasAt(6, "\\mac"):
			s += ", Apple Macintosh"
		}
		return Type{"text/rtf", s}, true
	case hasPrefix(b, "{\\rt"): // Word still opens this shortened signature
		return Type{"text/rtf", "Rich Text Format data, unknown version"}, true
	}
	return Type{}, false
}

// identifyPcap identifies packet captures.
func identifyPcap(b []byte) (Type, bool) {
	w := window(b)
	const mime = "application/vnd.tcpdump.pcap"
	// The pcap header has the version at offsets 4 and 6, the capture length at 16, and the link type at 20.
	describe := func(resolution, order string, u16 func(int) int, u32 func(int) uint32) (Type, bool) {
		return Type{
			mime,
			fmt.Sprintf("pcap capture file, %s ts (%s) - version %d.%d (link type %d, capture length %d)", resolution,
				order, u16(4), u16(6), u32(20), u32(16)),
		}, true
	}
	switch w.be32(0) {
	case 0xa1b2c3d4:
		return describe("microsecond", "big-endian", w.be16, w.be32)
	case 0xd4c3b2a1:
		return describe("microsecond", "little-endian", w.le16, w.le32)
	case 0xa1b23c4d:
		return describe("nanosecond", "big-endian", w.be16, w.be32)
	case 0x4d3cb2a1:
		return describe("nanosecond", "little-endian", w.le16, w.le32)
	// This is the type of the first pcapng block. The byte-order magic follows at offset 8.
	case 0x0a0d0d0a:
		if w.le32(8) == 0x1a2b3c4d || w.be32(8) == 0x1a2b3c4d {
			return Type{"application/octet-stream", "pcapng capture file"}, true
		}
	}
	return Type{}, false
}

// identifyKeys identifies certificates and keys in PEM and DER, and OpenPGP data.
func identifyKeys(b []byte) (Type, bool) {
	if hasPrefix(b, "-----BEGIN ") {
		end := bytes.Index(b[:min(len(b), 80)], []byte("-----\n"))
		if end < 0 {
			end = bytes.Index(b[:min(len(b), 80)], []byte("-----\r"))
		}
		const labelStart = len("-----BEGIN ")
		if end > labelStart {
			switch label := string(b[labelStart:end]); label {
			case "CERTIFICATE":
				return Type{"text/plain", "PEM certificate"}, true
			case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST":
				return Type{"text/plain", "PEM certificate request"}, true
			case "RSA PRIVATE KEY":
				return Type{"text/plain", "PEM RSA private key"}, true
			case "EC PRIVATE KEY":
				return Type{"text/plain", "PEM EC private key"}, true
			case "DSA PRIVATE KEY":
				return Type{"text/plain", "PEM DSA private key"}, true
			case "PRIVATE KEY", "ENCRYPTED PRIVATE KEY":
				return Type{"text/plain", "PEM private key"}, true
			case "OPENSSH PRIVATE KEY":
				return Type{"text/plain", "OpenSSH private key"}, true
			case "PUBLIC KEY":
				return Type{"text/plain", "PEM public key"}, true
			case "PGP MESSAGE":
				return Type{"text/PGP", "PGP message"}, true
			case "PGP SIGNATURE":
				return Type{"application/pgp-signature", "PGP signature"}, true
			case "PGP PUBLIC KEY BLOCK":
				return Type{"application/pgp-keys", "PGP public key block"}, true
			case "PGP PRIVATE KEY BLOCK":
				return Type{"application/pgp-keys", "PGP private key block"}, true
			}
		}
	}
	// In DER, the bytes 0x30 0x82 begin a sequence with a two-byte length. A certificate is a sequence of a sequence
	// that begins with [0] version. PKCS#7, PKCS#12 and RSA keys have their own identifying first fields.
	w := window(b)
	if w.be16(0) == 0x3082 && len(b) > 32 {
		switch {
		case w.be16(4) == 0x3082 && w.hasAt(8, "\xa0\x03\x02\x01"):
			return Type{"application/pkix-cert", fmt.Sprintf("Certificate, Version=%d", w.u8(12)+1)}, true
		case w.hasAt(4, "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02"):
			return Type{"application/pkcs7-mime", "DER Encoded PKCS#7 Signed Data"}, true
		case w.hasAt(4, "\x02\x01\x03\x30"):
			return Type{"application/x-pkcs12", "DER Encoded PKCS#12"}, true
		case w.hasAt(4, "\x02\x01\x00\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01"):
			return Type{"application/octet-stream", "DER Encoded Key Pair, RSA"}, true
		}
	}
	return Type{}, false
}

// identifyText distinguishes text from binary data, and identifies its encoding and, if possible, its language.
func identifyText(b []byte) (Type, bool) {
	encoding, text, ok := encodingOf(b)
	if !ok {
		return Type{}, false
	}
	head := text[:min(len(text), 8192)]
	language := detectLanguage(head)
	lineDescription := describeLines(text)
	switch {
	// No language was recognized.
	case language.Description == "":
		return Type{"text/plain", encoding + lineDescription}, true
	case language.omitEncoding:
		return Type{language.MIME, language.Description}, true
	case language.executable:
		return Type{language.MIME, language.Description + ", " + encoding + " executable" + lineDescription}, true
	}
	return Type{language.MIME, language.Description + ", " + encoding + lineDescription}, true
}

// encodingOf returns the name of the character set, and the text to examine. The text has no byte order mark (BOM), and
// UTF-16 is narrowed to single bytes. ok is false if b is not text.
func encodingOf(b []byte) (name string, text []byte, ok bool) {
	switch {
	case hasPrefix(b, "\xef\xbb\xbf"):
		if isText(b[3:]) {
			return "Unicode text, UTF-8 (with BOM) text", b[3:], true
		}
		return "", nil, false
	case hasPrefix(b, "\xff\xfe"):
		return "Unicode text, UTF-16, little-endian text", narrowUTF16(b[2:], 0), true
	case hasPrefix(b, "\xfe\xff"):
		return "Unicode text, UTF-16, big-endian text", narrowUTF16(b[2:], 1), true
	}
	if !isText(b) {
		return "", nil, false
	}
	hasNonASCII := false
	for _, c := range b {
		if c >= 0x80 {
			hasNonASCII = true
			break
		}
	}
	switch {
	case !hasNonASCII:
		return "ASCII text", b, true
	case utf8.Valid(trimPartialRune(b)):
		return "Unicode text, UTF-8 text", b, true
	}
	for _, c := range b {
		// ISO 8859 has no printable characters in this range.
		if c >= 0x80 && c < 0xa0 {
			return "Non-ISO extended-ASCII text", b, true
		}
	}
	return "ISO-8859 text", b, true
}

// trimPartialRune removes an incomplete UTF-8 sequence from the end of b.
func trimPartialRune(b []byte) []byte {
	for i := 1; i <= 3 && i <= len(b); i++ {
		c := b[len(b)-i]
		if c >= 0xc0 { // the first byte of a multibyte sequence
			if !utf8.FullRune(b[len(b)-i:]) {
				return b[:len(b)-i]
			}
			break
		}
		if c < 0x80 {
			break
		}
	}
	return b
}

// isText reports whether b contains only bytes that occur in text.
func isText(b []byte) bool {
	for _, c := range b {
		// The only control characters allowed are BEL to CR, and ESC.
		const escape, del = 0x1b, 0x7f
		if c == del {
			return false
		}
		if c < ' ' {
			allowed := (c >= '\a' && c <= '\r') || c == escape
			if allowed {
				continue
			}
			return false
		}
	}
	return true
}

// narrowUTF16 converts up to 8192 UTF-16 code units to one byte each, with 0x80 for any unit above 0xff. low is the
// position of the low byte in a unit: 0 for little-endian, 1 for big-endian.
func narrowUTF16(b []byte, low int) []byte {
	out := make([]byte, 0, min(len(b)/2, 8192))
	for i := 0; i+1 < len(b) && len(out) < 8192; i += 2 {
		c := b[i+low]
		if b[i+1-low] != 0 {
			c = 0x80
		}
		out = append(out, c)
	}
	return out
}

// describeLines describes line lengths and ends as file(1) does.
func describeLines(b []byte) string {
	longest := 0
	crlf := 0
	lf := 0
	cr := 0
	for rest := b; len(rest) > 0; {
		i := bytes.IndexByte(rest, '\n')
		line := rest
		if i >= 0 {
			line = rest[:i]
			rest = rest[i+1:]
			if len(line) > 0 && line[len(line)-1] == '\r' {
				crlf++
				line = line[:len(line)-1]
			} else {
				lf++
			}
		} else {
			rest = nil
		}
		cr += bytes.Count(line, []byte{'\r'})
		longest = max(longest, len(line))
	}
	s := ""
	if longest >= 300 {
		s = fmt.Sprintf(", with very long lines (%d)", longest)
	}
	switch {
	case crlf == 0 && lf == 0 && cr == 0:
		s += ", with no line terminators"
	case crlf > 0 && lf == 0 && cr == 0:
		s += ", with CRLF line terminators"
	case crlf == 0 && lf == 0:
		s += ", with CR line terminators"
	case crlf > 0 && lf > 0:
		s += ", with CRLF, LF line terminators"
	}
	return s
}
