package privacy

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"io"
	"slices"
	"unicode/utf16"
	"unicode/utf8"
)

// encodedScript is the kind of a match that is a text in Base64, which may hold values of any kind.
const encodedScript = numKinds

// script is a text that was found in Base64.
type script struct {
	from, to    int // its place in closeReading.scriptText
	isUTF16     bool
	compression compression
	hasSecret   bool
}

type compression uint8

const (
	uncompressed compression = iota
	gzipped
	deflated
)

const (
	gzipInBase64 = "H4sI"
	// maxInflatedBytes limits a compressed script. A longer one is hidden.
	maxInflatedBytes = 256 << 10
	// inflateWork is the work that an attempt to decompress counts as.
	inflateWork = 32 << 10
)

// base64Values holds the value of each character of Base64, in its standard form and in that for URLs. It is read-only.
var base64Values = func() (values [256]byte) {
	for i, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/" {
		values[c] = byte(i)
	}
	values['-'], values['_'] = values['+'], values['/']
	return values
}()

// appendFromBase64 decodes a run, which a log may have cut anywhere.
func appendFromBase64(dst, run []byte) []byte {
	var buffer, bits uint
	for _, c := range run {
		buffer = buffer<<6 | uint(base64Values[c])
		bits += 6
		if bits >= 8 {
			bits -= 8
			dst = append(dst, byte(buffer>>bits))
		}
	}
	return dst
}

func isTextByte(c byte) bool { return c >= ' ' && c <= '~' || c == 0 || isOneOf(c, "\t\r\n") }

// findBase64Start returns the offset at which a text in Base64 may begin in a run, which may be a path, or -1.
func findBase64Start(run []byte) int {
	// A script may begin with a comment in Chinese, or be compressed. Few other runs are this long without a break.
	const minOpaqueBytes = 44
	for start := 0; len(run)-start >= minRunBytes; {
		var buffer [minRunBytes]byte
		head := appendFromBase64(buffer[:0], run[start:start+minRunBytes])
		if skipWhile(head, 0, isTextByte) == len(head) || hasPrefix(run[start:], gzipInBase64) {
			return start
		}
		slash := bytes.IndexByte(run[start:], '/')
		if slash < 0 {
			break
		}
		start += slash + 1
	}
	if len(run) < minOpaqueBytes || run[0] == '/' || skipWhile(run, 0, isHexDigit) == len(run) {
		return -1
	}
	return 0
}

// readScript adds the run text[from:to] as a match if it is a text in Base64.
func (f *finder) readScript(text []byte, from, to int) {
	buffer := &f.layer.revealed[0].text
	*buffer = appendFromBase64((*buffer)[:0], text[from:to])
	data, reading := *buffer, f.reading
	s := script{from: len(reading.scriptText), compression: guessCompression(text, from, data)}
	if s.compression != uncompressed {
		reading.work -= inflateWork
		if reading.work >= 0 {
			data = inflate(data, s.compression)
		}
		if reading.work < 0 || len(data) > maxInflatedBytes {
			f.addSecret(text, from, to)
			return
		}
	}
	s.isUTF16 = isUTF16(data)
	switch {
	case s.isUTF16:
		reading.scriptText = appendFromUTF16(reading.scriptText, data)
	case isMostlyText(data):
		reading.scriptText = append(reading.scriptText, data...)
	default:
		return
	}
	s.to = len(reading.scriptText)
	index := reading.findScript(s)
	if index >= 0 {
		reading.scriptText = reading.scriptText[:s.from]
	} else {
		matches, ok := f.readInner(reading.scriptText[s.from:s.to], false /* isRevealed */)
		if !ok {
			f.addSecret(text, from, to)
			return
		}
		s.hasSecret = slices.ContainsFunc(matches, f.isSecret)
		index = len(reading.scripts)
		reading.scripts = append(reading.scripts, s)
	}
	end := skipWhile(text[:min(len(text), to+2)], to, func(c byte) bool { return c == '=' })
	f.matches = append(f.matches, match{kind: encodedScript, from: from, to: end, script: index})
}

// findScript returns the index of a recent script that equals s, or -1. A script in a quoted string is met twice.
func (r *closeReading) findScript(s script) int {
	const maxCompared = 8
	for i := len(r.scripts) - 1; i >= max(0, len(r.scripts)-maxCompared); i-- {
		other := r.scripts[i]
		if other.isUTF16 == s.isUTF16 && other.compression == s.compression &&
			bytes.Equal(r.textOf(other), r.textOf(s)) {
			return i
		}
	}
	return -1
}

func (r *closeReading) textOf(s script) []byte { return r.scriptText[s.from:s.to] }

// guessCompression says how the data of the run at text[from] is compressed. Deflate has no header, so only the
// argument of PowerShell's FromBase64String is taken for it.
func guessCompression(text []byte, from int, data []byte) compression {
	switch {
	case hasPrefix(text[from:], gzipInBase64):
		return gzipped
	case !isUTF16(data) && !isMostlyText(data) &&
		containsAnyFold(text[max(0, from-maxPaddingBytes):from], "base64string"):
		return deflated
	}
	return uncompressed
}

// inflate returns as much as can be read of compressed data, up to one byte more than maxInflatedBytes.
func inflate(data []byte, method compression) []byte {
	var reader io.Reader = bytes.NewReader(data)
	var err error
	if method == gzipped {
		reader, err = gzip.NewReader(reader)
	} else {
		reader = flate.NewReader(reader)
	}
	if err != nil {
		return nil
	}
	inflated, _ := io.ReadAll(io.LimitReader(reader, maxInflatedBytes+1)) // a cut stream yields its beginning
	return inflated
}

// isUTF16 reports whether a quarter or more of data is ASCII in little-endian UTF-16.
func isUTF16(data []byte) bool {
	ascii := 0
	for i := 0; i+1 < len(data); i += 2 {
		if data[i] != 0 && data[i] < utf8.RuneSelf && data[i+1] == 0 {
			ascii++
		}
	}
	return ascii > 0 && ascii*4 >= len(data)/2
}

// isMostlyText reports whether data has as few control characters as text has, in UTF-8 or in GBK.
func isMostlyText(data []byte) bool {
	controls := 0
	for _, c := range data {
		if c < ' ' && !isOneOf(c, "\t\r\n") {
			controls++
		}
	}
	return len(data) > 0 && controls*50 <= len(data)
}

func appendFromUTF16(dst, data []byte) []byte {
	for ; len(data) >= 2; data = data[2:] {
		r := rune(binary.LittleEndian.Uint16(data))
		if utf16.IsSurrogate(r) && len(data) >= 4 {
			if pair := utf16.DecodeRune(r, rune(binary.LittleEndian.Uint16(data[2:]))); pair != utf8.RuneError {
				r, data = pair, data[2:]
			}
		}
		dst = utf8.AppendRune(dst, r)
	}
	return dst
}

// encode writes a text in the way in which s was written.
func (s script) encode(text []byte) []byte {
	if s.isUTF16 {
		units := utf16.Encode(bytes.Runes(text))
		text = nil
		for _, unit := range units {
			text = binary.LittleEndian.AppendUint16(text, unit)
		}
	}
	if s.compression != uncompressed {
		// None of these calls can fail: the level is valid, and the data goes to memory.
		var compressed bytes.Buffer
		var writer io.WriteCloser = gzip.NewWriter(&compressed)
		if s.compression == deflated {
			writer, _ = flate.NewWriter(&compressed, flate.DefaultCompression)
		}
		_, _ = writer.Write(text)
		_ = writer.Close()
		text = compressed.Bytes()
	}
	return base64.StdEncoding.AppendEncode(nil, text)
}

// coverScript adds a span for a text in Base64 that holds sensitive values. The text is masked and encoded again, so
// that the rest of it can still be decoded. The store, which must restore the original, encrypts it as a whole.
func (m *Masker) coverScript(found match) {
	s := m.finder.reading.scripts[found.script]
	i, _ := slices.BinarySearchFunc(m.spans, found.to, func(other span, end int) int { return other.to - end })
	if i < len(m.spans) && m.spans[i].from <= found.from {
		return
	}
	if m.transforms.imitationTransform != nil || m.level == maxLayers {
		if s.hasSecret && m.transforms.kinds[Credential] != nil {
			m.coverSecret(found.from, found.to)
		}
		return
	}
	if m.inner == nil {
		m.inner = &Masker{level: m.level + 1}
	}
	inner := m.inner
	inner.transforms = m.transforms
	inner.finder.readsWrittenForms = m.finder.readsWrittenForms
	inner.knownBytes, inner.known, inner.overflowTransform = m.knownBytes, m.known, m.overflowTransform
	inner.copies.values = m.copies.values
	decoded := m.finder.reading.textOf(s)
	masked := inner.Text(nil, 0, decoded)
	if bytes.Equal(masked, decoded) {
		return
	}
	m.coverSpan(span{from: found.from, to: found.to, replacement: s.encode(masked)})
}
