package transcript

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/internal/lazyregexp"
)

// displayBudget is the number of bytes of captured content that a transcript may still show.
type displayBudget int

// charset is a character set. A nil encoding means UTF-8.
type charset struct {
	name     string
	encoding encoding.Encoding
}

func gb18030() charset { return charset{"gb18030", simplifiedchinese.GB18030} }

// charsetDeclaration finds the character set in a Content-Type, an HTML meta element or an XML declaration.
var charsetDeclaration = lazyregexp.New(`(?i)(?:charset|<\?xml[^>]*encoding)\s*=\s*["']?([\w.:-]+)`)

// declaredCharsets lists the character sets that a body declares, in a browser's order of precedence.
func declaredCharsets(data []byte, contentType string) (list []charset) {
	var names []string
	for bom, name := range map[string]string{"\xef\xbb\xbf": "utf-8", "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be"} {
		if bytes.HasPrefix(data, []byte(bom)) {
			names = append(names, name)
		}
	}
	for _, text := range [...][]byte{[]byte(contentType), data[:min(len(data), 1024)]} {
		if m := charsetDeclaration.FindSubmatch(text); m != nil {
			names = append(names, string(m[1]))
		}
	}
	for _, name := range names {
		e, err := htmlindex.Get(name)
		if err != nil {
			continue
		}
		name, _ = htmlindex.Name(e)
		switch {
		case name == "utf-8":
			list = append(list, charset{name: name})
		// GB 18030 is a superset of GBK.
		case name == "gbk":
			list = append(list, charset{name, simplifiedchinese.GB18030})
		case strings.HasPrefix(name, "utf-16") && !isUTF16(data, charset{name, e}), name == "replacement":
			// Ignore a declaration of UTF-16 if the data is not UTF-16. Also ignore the encoding "replacement", which
			// decodes everything as U+FFFD. Either would hide ASCII text from the reader.
		case name == "windows-1252" && (utf8.Valid(data) || looksLikeGB2312(data)):
			// Ignore this declaration if the data looks like UTF-8 or Chinese. htmlindex maps ISO-8859-1 to
			// windows-1252, and servers declare ISO-8859-1 by default, regardless of the content.
		default:
			list = append(list, charset{name, e})
		}
	}
	return list
}

// isUTF16 reports whether data really is text in c, a UTF-16 character set. A declaration is not enough, because almost
// any bytes decode as UTF-16, and Telnet traffic begins like a byte order mark. The data must also decode without
// errors or control characters, and contain a zero byte.
func isUTF16(data []byte, c charset) bool {
	invalid, controls := c.countNonText(data)
	return invalid+controls == 0 && bytes.Contains(data, []byte{0})
}

// looksLikeGB2312 reports whether all non-ASCII bytes form pairs as in GB 2312, which accented Latin letters rarely do.
func looksLikeGB2312(data []byte) bool {
	for i := 0; i < len(data); i++ {
		if data[i] >= 0x80 {
			const minByte = 0xa1 // for both bytes of a pair
			invalidSecond := i+1 < len(data) && data[i+1] < minByte
			if data[i] < minByte || invalidSecond {
				return false
			}
			i++
		}
	}
	return true
}

// countNonText counts the invalid sequences and the control characters in data.
func (c charset) countNonText(data []byte) (invalid, controls int) {
	if c.encoding != nil {
		data, _ = c.encoding.NewDecoder().Bytes(data) // these decoders substitute U+FFFD instead of failing
		// A last character that was cut off does not count as invalid.
		data = bytes.TrimSuffix(data, []byte("\ufffd"))
		invalid = bytes.Count(data, []byte("\ufffd"))
	}
	for len(data) > 0 && utf8.FullRune(data) { // the last character may be cut off
		r, n := utf8.DecodeRune(data)
		data = data[n:]
		switch {
		case r == utf8.RuneError && n == 1:
			invalid++
		case r < ' ' && r != '\t' && r != '\n' && r != '\r' && r != 0x1b: // ESC is common in terminal output
			controls++
		}
	}
	return invalid, controls
}

// detectCharset chooses the character set that fits data best, preferring the declared one, then UTF-8, then GB 18030.
// It also reports whether data is text.
func detectCharset(data []byte, contentType string) (best charset, isText bool) {
	fewestInvalid, controls := 0, 0
	for i, c := range append(declaredCharsets(data, contentType), charset{name: "utf-8"}, gb18030()) {
		invalid, controlCount := c.countNonText(data)
		if c.name == "gb18030" && invalid > 0 { // penalize it, because almost any two bytes are valid GB 18030
			invalid *= 4
		}
		if i == 0 || invalid < fewestInvalid {
			best = c
			fewestInvalid = invalid
			controls = controlCount
		}
		if fewestInvalid == 0 {
			break
		}
	}
	// Text may have one stray byte in twenty, such as an exploit's null byte or an old page's bad character.
	return best, (fewestInvalid+controls)*20 <= len(data)
}

// spans decodes data, and splits the text into spans that are inside or outside a match. Each mark is the half-open
// byte range of one match, such as the bytes that a rule matched. A mark that splits a character is extended to include
// the whole character.
func (c charset) spans(data []byte, marks [][2]int) []Span {
	var decoder *encoding.Decoder
	if c.encoding != nil {
		decoder = c.encoding.NewDecoder()
	}
	decodedTo := 0
	return splitSpans(len(data), marks, func(to int, isMatch bool) string {
		var text []byte
		// Decode the bytes up to the offset to. The decoder stops before an incomplete character, so it may fall short
		// of that offset.
		//
		// Text outside a match gets only one pass, and leaves such a character to the next span. For a match, the loop
		// adds one byte at a time until its last character is complete.
		for end := to; decodedTo < to && end <= len(data); end++ {
			consumed := 0
			if decoder != nil {
				// One input byte decodes to at most three bytes of UTF-8.
				out := make([]byte, 3*(end-decodedTo)+8)
				var written int
				// The only possible error is an incomplete character.
				written, consumed, _ = decoder.Transform(out, data[decodedTo:end], end == len(data))
				text = append(text, out[:written]...)
			} else {
				text, consumed = appendUTF8(text, data[decodedTo:end], end == len(data))
			}
			decodedTo += consumed
			if !isMatch {
				break
			}
		}
		return string(text)
	})
}

// appendUTF8 appends data to text, with invalid bytes written as \xNN, and also returns the number of bytes read.
// Unless atEOF is set, it stops before an incomplete character.
func appendUTF8(text, data []byte, atEOF bool) (_ []byte, read int) {
	for read < len(data) && (atEOF || utf8.FullRune(data[read:])) {
		r, n := utf8.DecodeRune(data[read:])
		if r == utf8.RuneError && n == 1 {
			text = fmt.Appendf(text, `\x%02x`, data[read])
		} else {
			text = append(text, data[read:read+n]...)
		}
		read += n
	}
	return text, read
}

// splitSpans splits size bytes into spans at the sorted marks. Empty spans are dropped, and adjacent spans of the same
// sort are merged. textUpTo supplies the text: each call returns the text from where its previous call ended up to the
// offset to.
func splitSpans(size int, marks [][2]int, textUpTo func(to int, match bool) string) []Span {
	spans, at := []Span{}, 0
	add := func(to int, match bool) {
		to = min(to, size)
		if to <= at {
			return
		}
		at = to
		text := textUpTo(to, match)
		n := len(spans)
		switch {
		case text == "":
		case n > 0 && spans[n-1].Match == match:
			spans[n-1].Text += text
		default:
			spans = append(spans, Span{Text: text, Match: match})
		}
	}
	for _, m := range marks {
		add(m[0], false) // the text before the match
		add(m[1], true)  // the match
	}
	add(size, false)
	return spans
}

// decodeText converts a short value to text.
func decodeText(data []byte) string {
	c, _ := detectCharset(data, "")
	var text strings.Builder
	for _, s := range c.spans(data, nil) {
		text.WriteString(s.Text)
	}
	return text.String()
}

// excerpt returns the part of a field to show, its offset in the field, and the marks relative to that part. A field is
// a run of bytes that is shown as a unit, such as a body.
//
// The excerpt starts at the beginning of the field, unless that would cut off the first mark. Its size is bounded by
// limit and by the remaining budget, but that bound is never below shownMin. The size is deducted from the budget.
func (f *field) excerpt(limit int, remaining *displayBudget) (data []byte, offset int, marks [][2]int) {
	limit = max(min(limit, int(*remaining)), shownMin)
	slices.SortFunc(f.marks, func(a, b [2]int) int { return a[0] - b[0] })
	if len(f.marks) > 0 && f.marks[0][1] > limit {
		// Start a quarter of the excerpt's length before the mark, rounded down to a multiple of 16 bytes.
		offset = max(f.marks[0][0]-limit/4, 0) &^ 15
	}
	data = f.data[offset:min(offset+limit, len(f.data))]
	for _, m := range f.marks {
		marks = append(marks, [2]int{m[0] - offset, m[1] - offset})
	}
	*remaining -= displayBudget(len(data))
	return data, offset, marks
}

// renderText renders a field as text, even if it is binary.
func (f *field) renderText(remaining *displayBudget) Content {
	c, _ := detectCharset(f.data, "")
	return f.decodeAs(c, remaining)
}

func (f *field) decodeAs(c charset, remaining *displayBudget) Content {
	data, offset, marks := f.excerpt(textMax, remaining)
	out := Content{Spans: c.spans(data, marks), Bytes: int64(len(f.data)), Offset: offset, Shown: len(data)}
	// The character set is not named for empty text or plain ASCII.
	if len(out.Spans) > 0 &&
		(c.encoding != nil || slices.ContainsFunc(data, func(b byte) bool { return b >= utf8.RuneSelf })) {
		out.Charset = c.name
	}
	return out
}

// render renders a field as text, or as hex if it is binary.
func (f *field) render(contentType string, remaining *displayBudget) Content {
	if c, isText := detectCharset(f.data, contentType); isText {
		return f.decodeAs(c, remaining)
	}
	data, offset, marks := f.excerpt(binaryMax, remaining)
	*remaining -= displayBudget(3 * len(data)) // a hex dump takes four characters per byte; excerpt has charged one
	at := 0
	spans := splitSpans(len(data), marks, func(to int, _ bool) string {
		from := at
		at = to
		return hex.EncodeToString(data[from:to])
	})
	return Content{Spans: spans, Hex: true, Bytes: int64(len(f.data)), Offset: offset, Shown: len(data)}
}
