package config

import (
	"fmt"
	"strings"

	"fengsui/internal/strutil"
)

// Problem is one thing wrong with a configuration.
type Problem struct {
	File   string // file name as given, or "environment", "flags"
	Line   int    // from 1; 0 when the problem has no place in a file
	Column int    // from 1, in characters
	// key path such as capture.sources[0].speed, or the variable or flag; "" when the text is not YAML at all
	Key  string
	Text string // description of the problem
	Hint string // how to fix it; "" if Text already says so
}

// String renders the problem in one line: file:line:column: key: text; hint.
func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d:%d", p.Line, p.Column)
	}
	if p.Key != "" {
		b.WriteString(": " + p.Key)
	}
	b.WriteString(": " + p.Text)
	if p.Hint != "" {
		b.WriteString("; " + p.Hint)
	}
	return b.String()
}

// Problems is the error Load returns: everything that is wrong, in the order of the file, then the environment, then
// flags.
type Problems []Problem

// Error renders one problem a line.
func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.String()
	}
	return strings.Join(lines, "\n")
}

// Nearest returns the candidate most similar to name, or "" if none is close enough for name to be a typo of it.
func Nearest(name string, candidates []string) string {
	best, bestDistance := "", 1+len(name)/3
	for _, c := range candidates {
		if d := strutil.EditDistance(name, c); d <= bestDistance && (best == "" || d < bestDistance) {
			best, bestDistance = c, d
		}
	}
	return best
}
