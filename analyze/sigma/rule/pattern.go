package rule

import (
	"slices"
	"strings"
)

// Pattern is text with wildcards: the pieces between its "*". One piece is text without any. AnyOne in a piece is a "?".
type Pattern []string

// AnyOne stands for any one character. No UTF-8 text has this byte.
const AnyOne = '\xf8'

// parsePattern reads wildcards and escapes.
func parsePattern(text string) Pattern {
	var all Pattern
	var piece strings.Builder
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && i+1 < len(text) && strings.IndexByte(`\*?`, text[i+1]) >= 0:
			i++
			piece.WriteByte(text[i])
		case c == '*':
			all = append(all, piece.String())
			piece.Reset()
		case c == '?':
			piece.WriteByte(AnyOne)
		default:
			piece.WriteByte(c)
		}
	}
	return append(all, piece.String()).collapseStars()
}

// collapseStars makes one "*" of several.
func (p Pattern) collapseStars() Pattern {
	if len(p) < 3 {
		return p
	}
	inner := slices.DeleteFunc(slices.Clone(p[1:len(p)-1]), func(s string) bool { return s == "" })
	return append(append(Pattern{p[0]}, inner...), p[len(p)-1])
}

// Plain returns text without wildcards.
func (p Pattern) Plain() (string, bool) {
	if len(p) != 1 || strings.IndexByte(p[0], AnyOne) >= 0 {
		return "", false
	}
	return p[0], true
}

// withStars puts "*" before, after, or on both sides.
func (p Pattern) withStars(before, after bool) Pattern {
	if before {
		p = append(Pattern{""}, p...)
	}
	if after {
		p = append(slices.Clone(p), "")
	}
	return p.collapseStars()
}

// String writes the pattern as a rule would.
func (p Pattern) String() string {
	all := make([]string, len(p))
	escape := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, string([]byte{AnyOne}), "?")
	for i, piece := range p {
		all[i] = escape.Replace(piece)
	}
	return strings.Join(all, "*")
}
