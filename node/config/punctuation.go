package config

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// fullWidthMarks are the characters that a Chinese input method or a word processor substitutes for YAML's punctuation.
const fullWidthMarks = "：，；“”‘’【】［］｛｝－＃\u3000\u00a0"

// fullWidthSyntax matches such a character where only YAML syntax is valid: in the indentation, as a dash, or after a
// key.
var fullWidthSyntax = lazyregexp.New(`^[ -]*(?:([\x{3000}\x{a0}－＃])|[\w.]+ *(：)|[\w.]+:([\x{3000}\x{a0}]))`)

// WidePunctuation reports the first full-width character in a position where YAML needs its ASCII form. It returns nil
// if there is none.
func WidePunctuation(text []byte) *Problem {
	lineNumber := 0
	for line := range bytes.Lines(text) {
		lineNumber++
		if m := fullWidthSyntax.FindSubmatchIndex(line); m != nil {
			// Exactly one of the three groups matched; the others start at -1.
			at := max(m[2], m[4], m[6])
			return &Problem{Line: lineNumber, Column: 1 + utf8.RuneCount(line[:at]), Text: fullWidthMessage(line[at:])}
		}
	}
	return nil
}

func fullWidthMessage(from []byte) string {
	mark, _ := utf8.DecodeRune(from)
	if mark == '\u3000' || mark == '\u00a0' {
		return fmt.Sprintf("this line has a full-width or no-break space (%U): type an ordinary space", mark)
	}
	// usertext.Fold converts full-width forms to ASCII. The replacer covers the remaining marks.
	quotesAndBrackets := strings.NewReplacer("“", `"`, "”", `"`, "‘", "'", "’", "'", "【", "[", "】", "]")
	ascii := quotesAndBrackets.Replace(usertext.Fold(string(mark)))
	return fmt.Sprintf("this line has the full-width %c: type %s instead", mark, ascii)
}

// addEncodingHints points out a wrong encoding or full-width punctuation as the cause of problems. The parser often
// fails several lines away from that cause.
func addEncodingHints(name string, text []byte, problems []Problem) []Problem {
	if len(problems) == 0 {
		return nil
	}
	if _, _, err := usertext.Decode(text); err != nil {
		return slices.Insert(problems, 0, Problem{File: name, Text: err.Error()})
	}
	lines := bytes.Split(text, []byte("\n"))
	// Add a hint to each problem whose line has a full-width character. The first misplaced one becomes a problem of
	// its own, unless such a hint covers its line.
	unreported := WidePunctuation(text)
	for i, p := range problems {
		if p.Line < 1 || p.Line > len(lines) {
			continue
		}
		line, _, _ := bytes.Cut(lines[p.Line-1], []byte(" #"))
		if at := bytes.IndexAny(line, fullWidthMarks); at >= 0 {
			problems[i].Hint = strings.TrimSuffix(fullWidthMessage(line[at:])+"; "+p.Hint, "; ")
			if unreported != nil && unreported.Line == p.Line {
				unreported = nil
			}
		}
	}
	if unreported == nil {
		return problems
	}
	unreported.File = name
	return slices.Insert(problems, 0, *unreported)
}
