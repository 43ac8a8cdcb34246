package line

import (
	"bytes"

	"fengsui/capture/proto"
)

// Line is one line.
type Line struct {
	Text []byte // without the line ending; aliases the input
	End  int    // length of the line ending: 1 for LF, 2 for CRLF, 0 if truncated
	Cut  bool   // the line is longer than the limit; Text is its beginning
	Rest bool   // these bytes are the remainder of a truncated line; Text is empty
}

// Cutter splits one direction of a stream into lines.
type Cutter struct {
	// scanned is the number of unconsumed bytes that are known to hold no line ending.
	scanned  int
	skipping bool
}

// Next returns the first line of b and the number of bytes that it consumed. b must begin with the bytes that earlier
// calls did not consume. n is zero if b holds no complete line and does not exceed limit bytes.
func (c *Cutter) Next(b []byte, limit int) (l Line, n int) {
	from := min(c.scanned, len(b))
	i := bytes.IndexByte(b[from:], '\n')
	if i >= 0 {
		i += from
	}
	if c.skipping {
		c.scanned = 0
		if i < 0 {
			return Line{Rest: true}, len(b)
		}
		c.skipping = false
		return Line{Rest: true}, i + 1
	}
	switch {
	case i < 0 && len(b) <= limit:
		c.scanned = len(b)
		return Line{}, 0
	case i < 0 || i > limit:
		c.scanned = 0
		c.skipping = true
		return Line{Text: b[:limit], Cut: true}, limit
	}
	c.scanned = 0
	l = Line{Text: b[:i], End: 1}
	if i > 0 && b[i-1] == '\r' {
		l.Text = b[:i-1]
		l.End = 2
	}
	return l, i + 1
}

// Reset clears the scan state. Call it when bytes are missing, or were consumed other than by Next.
func (c *Cutter) Reset() { *c = Cutter{} }

// Lose makes Next skip the bytes up to the next line ending, because the start of that line is missing.
func (c *Cutter) Lose() {
	c.scanned = 0
	c.skipping = true
}

// Fold returns a copy of b with ASCII letters in upper case, for comparing commands. It returns nil if b is longer than
// max bytes.
func Fold(b []byte, max int) []byte {
	if len(b) > max {
		return nil
	}
	out := make([]byte, len(b))
	for i, c := range b {
		if c >= 'a' && c <= 'z' {
			c -= 'a' - 'A'
		}
		out[i] = c
	}
	return out
}

// Word splits the first word from a line, at the first space or tab. rest begins after the white space.
func Word(b []byte) (word, rest []byte) {
	for i, c := range b {
		if c == ' ' || c == '\t' {
			return b[:i], bytes.TrimLeft(b[i:], " \t")
		}
	}
	return b, nil
}

// HasFold reports whether b begins with the upper-case ASCII word, ignoring case.
func HasFold(b []byte, word string) bool {
	return len(b) >= len(word) && bytes.EqualFold(b[:len(word)], []byte(word))
}

// Clip returns a copy of at most max bytes of b, and whether it was truncated.
func Clip(b []byte, max int) (clipped []byte, cut bool) {
	if len(b) > max {
		b = b[:max]
		cut = true
	}
	return append([]byte(nil), b...), cut
}

// Pending reports whether the remainder of a truncated line is still to be skipped.
func (c *Cutter) Pending() bool { return c.skipping }

// MatchPrefix returns Yes if b begins with one of the words, ignoring case, and Maybe if b is a prefix of one.
func MatchPrefix(b []byte, words ...string) proto.Match {
	best := proto.No
	for _, w := range words {
		n := min(len(b), len(w))
		if !HasFold(b[:n], w[:n]) {
			continue
		}
		if n == len(w) {
			return proto.Yes
		}
		best = proto.Maybe
	}
	return best
}
