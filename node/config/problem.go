package config

import (
	"fmt"
	"strings"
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
		if d := editDistance(name, c); d <= bestDistance && (best == "" || d < bestDistance) {
			best, bestDistance = c, d
		}
	}
	return best
}

// editDistance counts the insertions, deletions, substitutions and adjacent transpositions between two names. Long
// names are truncated, because they are not typos.
func editDistance(a, b string) int {
	const longest = 64
	a = a[:min(len(a), longest)]
	b = b[:min(len(b), longest)]
	prevPrev := make([]int, len(b)+1)
	prev := make([]int, len(b)+1)
	row := make([]int, len(b)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			row[j] = min(prev[j]+1, row[j-1]+1, prev[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], prevPrev[j-2]+1)
			}
		}
		prevPrev, prev, row = prev, row, prevPrev
	}
	return prev[len(b)]
}
