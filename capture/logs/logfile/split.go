package logfile

import (
	"bytes"
	"cmp"
	"regexp"
	"unicode/utf8"

	"fengsui/capture/logs"
	"fengsui/internal/lazyregexp"
)

// Splitter splits the bytes of a file into records. It counts the file's raw bytes, whatever the encoding, so reading
// can resume after any record.
type Splitter struct {
	// Form describes the file's character encoding and line ends, and whether the file holds XML events.
	Form Form
	// First matches the first line of a multi-line record. If it is nil, each line is a record, except for the
	// continued lines of PostgreSQL, MySQL and Java.
	First *regexp.Regexp
	// Quiet is set when the writer has paused. A multi-line record is then complete without the first line of the next
	// record.
	Quiet bool
	// Max is the length at which records are truncated; 0 means logs.FrameMax.
	Max int
	// Skip is set while the rest of a truncated record is being dropped. It is part of the read position.
	Skip bool

	// expectsMore is set if more data can be had at once, so that it is worth waiting to see if a line is continued.
	expectsMore           bool
	decodeBuf, oneLineBuf []byte
}

const (
	utf8BOM       = "\xef\xbb\xbf"
	eventEnd      = "</Event>"
	maxWrapperLen = 1024
)

// Split returns the number of bytes of data that it consumed, the record in them, if any, and whether the record was
// truncated. The record is valid until the next call. If n is 0, Split needs more data. atEOF is true if no more data
// will follow.
func (s *Splitter) Split(data []byte, atEOF bool) (n int, record []byte, cut bool) {
	unitSize := s.Form.unitSize()
	// unitSize is the size of a code unit: two bytes in UTF-16, and otherwise one. Drop a partial unit at the end of
	// the file.
	if len(data) < unitSize && atEOF {
		return len(data), nil, false
	}
	// Leave an incomplete code unit for the next call.
	data = data[:len(data)/unitSize*unitSize]
	if len(data) == 0 {
		return 0, nil, false
	}
	if s.Skip {
		return s.skipRest(data, atEOF), nil, false
	}
	// Separators and XML wrappers before a record are consumed on their own, without a record.
	n = s.separatorLen(data)
	if n > 0 {
		return n, nil, false
	}
	maxLen := cmp.Or(s.Max, logs.FrameMax)
	var complete, isEvent bool
	if s.Form.xml {
		n = s.wrapperLen(data)
		if n > 0 {
			return n, nil, false
		}
		isEvent = s.startsWithTag(data, "<Event")
	}
	if isEvent {
		n, complete = s.elementEnd(data)
	} else {
		n, complete = s.lineEnd(data)
		switch {
		case !complete || s.Form.xml:
		case s.First != nil:
			n, complete = s.multilineEnd(data, n, maxLen*unitSize, atEOF)
		case !s.Form.isUTF16:
			n, complete = s.continuedEnd(data, n, maxLen, atEOF)
		}
	}
	complete = complete || atEOF
	// Wait for more data, unless the unfinished record is already too long. In that case it is returned truncated, and
	// Skip drops the rest.
	if !complete && n <= (maxLen+len(eventEnd))*unitSize {
		return 0, nil, false
	}
	record = data[:n]
	if s.Form.isUTF16 || isEvent {
		s.decodeBuf = s.Form.decode(s.decodeBuf[:0], record)
		record = s.decodeBuf
	}
	if isEvent {
		s.oneLineBuf = appendAsOneLine(s.oneLineBuf[:0], record)
		record = s.oneLineBuf
	}
	s.Skip = !complete
	if s.Skip && isEvent {
		n -= len(eventEnd) * unitSize // leave these bytes for skipRest: the end tag may begin in them
	}
	record, cut = truncateRecord(bytes.TrimRight(record, "\r\n\x00"), maxLen)
	return n, record, cut || s.Skip
}

// truncateRecord cuts record to at most maxLen bytes without splitting a UTF-8 character, and reports whether it was
// cut.
func truncateRecord(record []byte, maxLen int) ([]byte, bool) {
	if len(record) <= maxLen {
		return record, false
	}
	// Look for a character boundary in the last few bytes. If the record is not valid UTF-8, cut it at maxLen.
	for n := maxLen; n > max(0, maxLen-utf8.UTFMax); n-- {
		if utf8.RuneStart(record[n]) && utf8.Valid(record[:n]) {
			return record[:n], true
		}
	}
	return record[:maxLen], true
}

// separatorLen returns the length of the record separators at the start of data.
func (s *Splitter) separatorLen(data []byte) (n int) {
	if !s.Form.isUTF16 && bytes.HasPrefix(data, []byte(utf8BOM)) {
		return len(utf8BOM)
	}
	for ; n < len(data); n += s.Form.unitSize() {
		c := s.Form.codeUnitAt(data, n)
		const byteOrderMark = 0xfeff
		isSeparator := c == 0 || c == '\n' || c == '\r' || c == byteOrderMark
		isXMLIndent := s.Form.xml && (c == ' ' || c == '\t')
		if !isSeparator && !isXMLIndent {
			break
		}
	}
	return n
}

// lineEnd returns the length of the first line including its terminator, and whether the line is terminated. A line
// ends at a line feed or a NUL and, if Form.bareCR is set, at a carriage return that no line feed follows.
func (s *Splitter) lineEnd(data []byte) (int, bool) {
	f := s.Form
	if !f.isUTF16 && !f.bareCR {
		n, terminated := len(data), false
		if lf := bytes.IndexByte(data, '\n'); lf >= 0 {
			n, terminated = lf+1, true
		}
		if nul := bytes.IndexByte(data[:n], 0); nul >= 0 {
			return nul + 1, true
		}
		return n, terminated
	}
	unitSize := f.unitSize()
	for i := 0; i < len(data); i += unitSize {
		c, next := f.codeUnitAt(data, i), i+unitSize
		if c == '\n' || c == 0 {
			return next, true
		}
		if c == '\r' && f.bareCR && (next == len(data) || f.codeUnitAt(data, next) != '\n') {
			return next, true
		}
	}
	return len(data), false
}

// multilineEnd returns the length of the multi-line record whose first line has n bytes, and whether the record is
// complete. maxRawLen is the maximum length of a record in bytes of the file, before decoding.
func (s *Splitter) multilineEnd(data []byte, n, maxRawLen int, atEOF bool) (int, bool) {
	for n < len(data) {
		// The record ends when it has become too long, or at a NUL.
		if n > maxRawLen || s.Form.codeUnitAt(data, n) == 0 {
			return n, true
		}
		nextLineLen, complete := s.lineEnd(data[n:])
		if !complete && !atEOF {
			// The next line is unfinished, so it may still belong to this record. Wait for it, unless the writer has
			// paused or the line is already too long.
			return n, s.Quiet || nextLineLen > maxRawLen
		}
		s.decodeBuf = s.Form.decode(s.decodeBuf[:0], data[n:n+nextLineLen])
		if s.First.Match(s.decodeBuf) {
			return n, true
		}
		n += nextLineLen
	}
	return n, s.Quiet || n > maxRawLen
}

// skipRest returns the number of bytes to drop from the rest of a truncated record. It clears Skip when it reaches the
// record's end.
func (s *Splitter) skipRest(data []byte, atEOF bool) int {
	if !s.Form.xml {
		n, complete := s.lineEnd(data)
		s.Skip = !complete
		return n
	}
	if at := s.index(data, eventEnd); at >= 0 {
		s.Skip = false
		return at + len(eventEnd)*s.Form.unitSize()
	}
	if atEOF {
		return len(data)
	}
	// Keep the last bytes, because they may be the beginning of the end tag.
	return max(0, len(data)-len(eventEnd)*s.Form.unitSize())
}

// hasPrefix reports whether data begins with the ASCII string text, in the file's encoding.
func (s *Splitter) hasPrefix(data []byte, text string) bool {
	unitSize := s.Form.unitSize()
	for i := range len(text) {
		if (i+1)*unitSize > len(data) || s.Form.codeUnitAt(data, i*unitSize) != rune(text[i]) {
			return false
		}
	}
	return true
}

// index is like bytes.Index for an ASCII string in the file's encoding.
func (s *Splitter) index(data []byte, text string) int {
	if !s.Form.isUTF16 {
		return bytes.Index(data, []byte(text))
	}
	for i := 0; i < len(data); i += 2 {
		if s.hasPrefix(data[i:], text) {
			return i
		}
	}
	return -1
}

// startsWithTag reports whether data begins with the given tag, and not with a tag that has a longer name.
func (s *Splitter) startsWithTag(data []byte, tag string) bool {
	at := len(tag) * s.Form.unitSize()
	if at >= len(data) || !s.hasPrefix(data, tag) {
		return false
	}
	c := s.Form.codeUnitAt(data, at)
	return c <= ' ' || c == '>'
}

var rootTag = lazyregexp.New(`^<(?:\?xml[^>]*|/?Events\b[^>]*|/?\w+)>$`)

// wrapperLen returns the length of the wrapper at the start of data, or 0 if there is none. A wrapper is markup around
// the events: an XML declaration, a comment, or a start or end tag of the root element. Any plain tag name is accepted
// for the root, because the Windows tool wevtutil lets the user choose it.
func (s *Splitter) wrapperLen(data []byte) int {
	unitSize := s.Form.unitSize()
	if !s.hasPrefix(data, "<") || s.startsWithTag(data, "<Event") {
		return 0
	}
	data = data[:min(len(data), maxWrapperLen*unitSize)]
	if s.hasPrefix(data, "<!--") {
		if at := s.index(data, "-->"); at >= 0 {
			return at + len("-->")*unitSize
		}
		return 0
	}
	at := s.index(data, ">")
	if at < 0 || !rootTag.Match(s.Form.decode(nil, data[:at+unitSize])) {
		return 0
	}
	return at + unitSize
}

// elementEnd returns the length of the Event element at the start of data, and whether it is complete. An event without
// an end tag ends where the next one begins, which is recognised by "<Event xmlns".
func (s *Splitter) elementEnd(data []byte) (int, bool) {
	unitSize := s.Form.unitSize()
	for at := unitSize; ; at += unitSize {
		next := s.index(data[at:], "<")
		if next < 0 {
			return len(data), false
		}
		at += next
		switch {
		case s.hasPrefix(data[at:], eventEnd):
			return at + len(eventEnd)*unitSize, true
		case s.startsWithTag(data[at:], "<Event") && s.hasPrefix(data[at+len("<Event ")*unitSize:], "xmlns"):
			return at, true
		}
	}
}

// appendAsOneLine appends XML text to dst as a single line. It drops NUL bytes and the indentation between tags. A line
// end becomes a space inside a tag, and a character reference elsewhere.
func appendAsOneLine(dst, text []byte) []byte {
	inTag := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == 0:
			// Drop the byte.
		case c == '>':
			dst = append(dst, c)
			inTag = false
			rest := bytes.TrimLeft(text[i+1:], " \t\r\n")
			// White space that contains a line end and leads up to the next tag is indentation.
			gap := text[i+1 : len(text)-len(rest)]
			beforeTag := len(rest) > 0 && rest[0] == '<'
			if beforeTag && bytes.ContainsAny(gap, "\r\n") {
				i += len(gap)
			}
		case c != '\r' && c != '\n':
			dst = append(dst, c)
			inTag = inTag || c == '<'
		case inTag:
			dst = append(dst, ' ')
		case c == '\r':
			dst = append(dst, "&#13;"...)
		default:
			dst = append(dst, "&#10;"...)
		}
	}
	return dst
}
