package logread

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/transform"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// charset holds the state for converting lines to UTF-8. The conversion is reversible. The original bytes can be
// recovered from the text and the event field log.charset, or else from the field fengsui.raw, which holds them in
// base64.
type charset struct {
	decoded, reencoded []byte
	converted          bool // the current line has been converted, here or by the agent that sent it
}

// rawChunkBytes is the most bytes whose base64 form fits in one field value without truncation.
const rawChunkBytes = event.TextMax / 4 * 3

// asciiPrefixLen returns how many bytes at the beginning of b are ASCII.
func asciiPrefixLen(b []byte) int {
	// Test 16 bytes at a time. A byte is ASCII if its high bit is clear.
	const highBits = 0x8080808080808080
	n := 0
	for ; len(b) >= 16 && (binary.LittleEndian.Uint64(b)|binary.LittleEndian.Uint64(b[8:]))&highBits == 0; b = b[16:] {
		n += 16
	}
	for _, c := range b {
		if c >= utf8.RuneSelf {
			break
		}
		n++
	}
	return n
}

// decode returns a line as UTF-8. It also adds the fields that are needed to recover the original bytes to r.envelope,
// which is the metadata that accompanies the line.
func (r *Reader) decode(raw []byte) []byte {
	asciiLen := asciiPrefixLen(raw)
	if asciiLen == len(raw) {
		return raw
	}
	raw, hasBOM := bytes.CutPrefix(raw, []byte("\ufeff"))
	if r.converted {
		return raw
	}
	validUTF8 := utf8.Valid(raw[asciiLen:])
	encodingName := r.sender.Encoding
	switch {
	case hasBOM && validUTF8:
		return raw
	case encodingName == "" || encodingName == logs.UTF16:
		// No encoding is configured, or it is UTF-16. The file reader has already converted UTF-16 files, so this line
		// is either UTF-8 by now or comes from a file in another encoding. Guess in both cases.
		encodingName = r.guessEncoding(raw, asciiLen, validUTF8)
	case validUTF8 && (encodingName == logs.Latin1 || classifyUTF8(raw, asciiLen) == hasWideCharacters):
		// The line is valid UTF-8 despite the configured encoding, so a log shipper has already converted it. For the
		// Chinese encodings, that is assumed only if the line has characters of three or more bytes (wide).
		return raw
	}
	if encodingName != logs.UTF8 && r.transcode(raw, encodingName) {
		r.converted = true
		r.envelope.Str(event.LogCharset, encodingName)
		// The text will be truncated, so the original could not be recovered from it.
		if len(r.decoded) > event.TextMax {
			storeRaw(raw, &r.envelope)
		}
		// Remember that this stream sends GBK, which decides its later ambiguous lines.
		if !validUTF8 && encodingName == logs.GB18030 {
			r.memory.setGBK(r.stream(), true)
		}
		return r.decoded
	}
	if validUTF8 {
		return raw
	}
	return r.escape(raw)
}

// guessEncoding returns the encoding to try. asciiLen is the offset of the first non-ASCII byte.
func (r *Reader) guessEncoding(raw []byte, asciiLen int, validUTF8 bool) string {
	if !validUTF8 {
		if isTruncatedUTF8(raw[asciiLen:]) {
			return logs.UTF8
		}
		return logs.GB18030
	}
	anyGBK := r.memory.anyGBK.Load()
	// The line is valid UTF-8, but GBK text can be valid UTF-8 by chance. classifyUTF8 rates how plausible the line is
	// as UTF-8. The highest rating, hasWideCharacters, means that it has characters of three or more bytes.
	//
	// An ambiguous line gets the encoding of the earlier lines of its stream (the same sender or file). anyGBK avoids
	// that lookup while no stream has sent GBK.
	switch classifyUTF8(raw, asciiLen) {
	case unlikely:
		return logs.GB18030
	case ambiguous:
		if anyGBK && r.memory.isGBK(r.stream()) {
			return logs.GB18030
		}
	case likely, hasWideCharacters:
		if anyGBK {
			r.memory.setGBK(r.stream(), false)
		}
	}
	return logs.UTF8
}

// isTruncatedUTF8 reports whether b is Chinese UTF-8 text whose last character was cut off, as happens with senders
// that limit the line length. Half of such lines are also valid GBK.
func isTruncatedUTF8(b []byte) bool {
	for n := 1; n < utf8.UTFMax && n < len(b); n++ {
		before, lastBytes := b[:len(b)-n], b[len(b)-n:]
		if !utf8.FullRune(lastBytes) && utf8.Valid(before) {
			last, _ := utf8.DecodeLastRune(before)
			// Require at least four continuation bytes, as in two Chinese characters. The last whole character must
			// also be plausible in Chinese text: ASCII, or from U+2000 up, where punctuation and the CJK characters
			// are.
			return len(before)-utf8.RuneCount(before) >= 4 && (last < utf8.RuneSelf || last >= 0x2000)
		}
	}
	return false
}

// undoAgentDecoding returns the original bytes of a line that an agent has converted to UTF-8, so that they can be
// decoded again. It does so only if the input is configured with a different encoding than the agent guessed. Otherwise
// it returns text unchanged.
func (r *Reader) undoAgentDecoding(text []byte) []byte {
	guessed := r.envelope.Text(event.LogCharset)
	encodedRaw := r.envelope.Text(event.Raw)
	r.converted = guessed != "" || encodedRaw != ""
	if !r.converted || r.sender.Encoding == "" || r.sender.Encoding == guessed {
		return text
	}
	var raw []byte
	var err error
	if encodedRaw != "" {
		// The chunks that storeRaw wrote are joined by commas.
		raw, err = base64.StdEncoding.DecodeString(strings.ReplaceAll(encodedRaw, ",", ""))
	} else {
		// GB18030 is the only encoding from which a line is converted on a guess; see guessEncoding.
		raw, err = simplifiedchinese.GB18030.NewEncoder().Bytes(text)
	}
	if err != nil {
		return text
	}
	r.envelope.Remove(event.LogCharset)
	r.envelope.Remove(event.Raw)
	r.converted = false
	return raw
}

// escape returns raw with each invalid byte written in the form \xff.
func (r *Reader) escape(raw []byte) []byte {
	const hex = "0123456789abcdef"
	storeRaw(raw, &r.envelope)
	r.decoded = r.decoded[:0]
	r.converted = true
	for len(raw) > 0 {
		c, n := utf8.DecodeRune(raw)
		if c == utf8.RuneError && n == 1 {
			r.decoded = append(r.decoded, '\\', 'x', hex[raw[0]>>4], hex[raw[0]&15])
		} else {
			r.decoded = append(r.decoded, raw[:n]...)
		}
		raw = raw[n:]
	}
	return r.decoded
}

// storeRaw adds the original bytes to e, in base64.
func storeRaw(raw []byte, e *event.Event) {
	var parts []string
	for len(raw) > 0 {
		n := min(len(raw), rawChunkBytes)
		parts = append(parts, base64.StdEncoding.EncodeToString(raw[:n]))
		raw = raw[n:]
	}
	e.Strs(event.Raw, parts)
}

// transcode decodes raw and reports whether the text encodes back to the same bytes.
func (c *charset) transcode(raw []byte, encodingName string) bool {
	var codec encoding.Encoding
	switch encodingName {
	case logs.Big5:
		codec = traditionalchinese.Big5
	case logs.Latin1:
		codec = charmap.ISO8859_1
	default:
		codec = simplifiedchinese.GB18030
	}
	var ok bool
	c.decoded, ok = transformBytes(c.decoded, raw, codec.NewDecoder())
	if !ok || bytes.ContainsRune(c.decoded, utf8.RuneError) {
		return false
	}
	c.reencoded, ok = transformBytes(c.reencoded, c.decoded, codec.NewEncoder())
	return ok && bytes.Equal(c.reencoded, raw)
}

// transformBytes transforms src into dst, reallocating dst if it is too small.
func transformBytes(dst, src []byte, t transform.Transformer) ([]byte, bool) {
	if need := 4*len(src) + 16; cap(dst) < need { // an upper bound: one source byte yields at most four bytes
		dst = make([]byte, need)
	}
	n, _, err := t.Transform(dst[:cap(dst)], src, true)
	return dst[:n], err == nil
}
