package printdoc

import (
	"strings"
	"unicode"

	"fengsui/node/infra/printdoc/font"
)

// faceOf returns the embedded font face that has a glyph for r, or nil if the viewer's own fonts must supply it. If hei
// is true, it prefers Hei, the Chinese sans-serif face for headings. Otherwise it uses Song, the serif face for body
// text.
func faceOf(r rune, hei bool) *font.Face {
	if hei && font.Hei().Has(r) {
		return font.Hei()
	}
	if font.Song().Has(r) {
		return font.Song()
	}
	return nil
}

// advance returns the width of a character, in ems.
func advance(r rune, hei bool) float64 {
	if f := faceOf(r, hei); f != nil {
		return f.Advance(r)
	}
	return 1
}

func widthInEms(text string) float64 { return style{size: 1}.width(text) }

func (s style) width(text string) (sum float64) {
	for _, r := range text {
		sum += advance(r, s.hei)
	}
	return sum * s.size
}

// wrap breaks text into lines of the given width. A word that is longer than a line is split.
func (s style) wrap(text string, width float64) (lines []string) {
	for part := range strings.SplitSeq(text, "\n") {
		rest := []rune(part)
		available := width - s.indent
		for ; len(rest) > 0; available = width {
			n := s.charsOnLine(rest, available)
			lines = append(lines, strings.TrimSpace(string(rest[:n])))
			rest = rest[n:]
		}
	}
	return lines
}

// charsOnLine returns how many characters, at least one, go on the next line.
func (s style) charsOnLine(text []rune, available float64) int {
	used, lastBreak := 0.0, 0
	for i, r := range text {
		if i > 0 && canBreakBetween(text[i-1], r) {
			lastBreak = i
		}
		used += advance(r, s.hei)
		if used*s.size > available && r != ' ' {
			if lastBreak > 0 {
				return lastBreak
			}
			return max(i, 1)
		}
	}
	return len(text)
}

// canBreakBetween reports whether a line may break between two characters (GB/T 15834-2011 §5.1).
func canBreakBetween(before, after rune) bool {
	// Closing punctuation must not start a line, and opening punctuation must not end one.
	if strings.ContainsRune(" ，。、；：？！）》〉】〕」』”’…%,.;:?!)]", after) || strings.ContainsRune("（《〈【〔「『“‘([", before) {
		return false
	}
	return before == ' ' || before == '-' || before > unicode.MaxLatin1 || after > unicode.MaxLatin1
}
