package rule

import (
	"slices"
	"strings"
)

// Pattern is text with wildcards, stored as the pieces between its "*". A single piece means that there is no "*".
// AnyOne in a piece is a "?".
type Pattern []string

// AnyOne is the wildcard for any single character. This byte never occurs in UTF-8.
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

// collapseStars merges consecutive "*" into one.
func (p Pattern) collapseStars() Pattern {
	if len(p) < 3 {
		return p
	}
	inner := slices.DeleteFunc(slices.Clone(p[1:len(p)-1]), func(s string) bool { return s == "" })
	return append(append(Pattern{p[0]}, inner...), p[len(p)-1])
}

// Plain returns the pattern's text, or false if it has wildcards.
func (p Pattern) Plain() (string, bool) {
	if len(p) != 1 || strings.IndexByte(p[0], AnyOne) >= 0 {
		return "", false
	}
	return p[0], true
}

// withStars adds "*" before the pattern, after it, or both.
func (p Pattern) withStars(before, after bool) Pattern {
	if before {
		p = append(Pattern{""}, p...)
	}
	if after {
		p = append(slices.Clone(p), "")
	}
	return p.collapseStars()
}

// String formats the pattern in Sigma syntax.
func (p Pattern) String() string {
	all := make([]string, len(p))
	escape := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, string([]byte{AnyOne}), "?")
	for i, piece := range p {
		all[i] = escape.Replace(piece)
	}
	return strings.Join(all, "*")
}
