// Package cmdline parses the command lines and scripts of cmd, PowerShell and POSIX shells, so that a rule sees what is
// run, in one spelling.
//
// The result is a [Script]. It has the calls of programs, and the text without disguises. Comments, printed text and
// search patterns are only mentions, and are left out. Code in a function, or in a branch that may not be taken, is marked
// as loaded.
//
// Nothing is run: only literals, and variables with a known value, are evaluated. The result is for matching and is not
// a valid command. Work and output are bounded for every input. All functions are safe for concurrent use.
package cmdline

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

const (
	// MaxBytes limits the text that is read, and the text that is returned.
	MaxBytes = 64<<10 - 1
	// maxLayers limits how many encodings inside each other are decoded.
	maxLayers = 4
	// maxProducedBytes limits all text that expanding, evaluating and decoding may produce for one command.
	maxProducedBytes = 1 << 20
)

// Disguises is a set of ways in which a command was disguised.
type Disguises uint16

// The disguises.
const (
	Caret         Disguises = 1 << iota // who^ami
	Backtick                            // i`ex
	Quotes                              // who""ami
	Concatenation                       // 'who'+'ami'
	Format                              // '{1}{0}' -f 'ami','who'
	CharCodes                           // [char]119
	Variables                           // %comspec:~-7,3%
	Encoded                             // powershell -enc …
	Base64                              // FromBase64String('…')
	Renamed                             // the program's file name differs from its original one
)

var disguiseNames = []string{
	"caret", "backtick", "quotes", "concatenation", "format", "char_codes", "variables", "encoded", "base64", "renamed",
}

// Names returns the names by which rules know the disguises.
func (d Disguises) Names() []string {
	var names []string
	for bit, name := range disguiseNames {
		if d&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Command is a Windows command line or script with its disguises undone. Any payloads that were encoded in it, such as
// Base64 text, are decoded and appended to both Text and Quoted.
type Command struct {
	// Text is in lower case, has one space between words, and has no quotes and no suffix ".exe".
	Text string
	// Quoted is in lower case, and still has the quotes and line breaks that delimit arguments and statements.
	Quoted    string
	Disguises Disguises
}

// Normalize undoes the disguises of cmd and PowerShell in text, without parsing it. Mentions stay in the result.
func Normalize(text string) Command {
	n := normalizer{budget: maxProducedBytes}
	quoted := truncate(strings.ToLower(n.revealLayer(text, 1)))
	return Command{Text: flattenWords(quoted), Quoted: quoted, Disguises: n.found}
}

var shellReplacer = strings.NewReplacer(`"`, "", "'", "", `\`, "", "${IFS}", " ", "$IFS", " ")

// NormalizeUnix removes the quotes and backslashes of a Unix command line, and leaves one space between words.
func NormalizeUnix(text string) string {
	return strings.Join(strings.Fields(shellReplacer.Replace(truncate(text))), " ")
}

// normalizer holds the state of one call of Normalize.
type normalizer struct {
	found  Disguises
	budget int // bytes that may still be produced
}

// spend takes size bytes from the budget, and reports whether a text of that size may be produced.
func (n *normalizer) spend(size int) bool {
	if size > min(n.budget, MaxBytes) {
		return false
	}
	n.budget -= size
	return true
}

// charge is like spend for a text that has been produced already. If it does not fit, the budget is used up, so that
// such work is not repeated.
func (n *normalizer) charge(size int) bool {
	fits := n.spend(size)
	if !fits {
		n.budget = 0
	}
	return fits
}

// revealLayer undoes the disguises of text, and appends the texts that are encoded in it. layer is the depth of
// nesting, counted from 1. The case of letters is kept, because decoding Base64 depends on it.
func (n *normalizer) revealLayer(text string, layer int) string {
	text = replaceTypography(truncate(text))
	text = n.removeEscapes(text)
	text = n.expandVariables(text)
	text = replaceSeparators(text) // cmd reads some commas and semicolons as spaces
	text = n.evaluateLiterals(text)
	if layer == maxLayers {
		return text
	}
	parts := []string{text}
	for _, payload := range n.decodePayloads(text) {
		parts = append(parts, n.revealLayer(payload, layer+1))
	}
	return strings.Join(parts, "\n")
}

func truncate(text string) string { return strutil.Truncate(text, MaxBytes) }

// replaceTypography replaces the dashes, quotes and spaces of Unicode, which PowerShell accepts, by those of ASCII.
func replaceTypography(text string) string { return replaceCurlyQuotes(replaceOtherTypography(text)) }

var curlyQuotes = strings.NewReplacer("“", `"`, "”", `"`, "„", `"`)

func replaceCurlyQuotes(text string) string {
	if strutil.IsASCII(text) {
		return text
	}
	return curlyQuotes.Replace(text)
}

// replaceOtherTypography leaves the double quotes, which neither cmd nor Windows takes for quotes.
func replaceOtherTypography(text string) string {
	if strutil.IsASCII(text) {
		return text
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r < utf8.RuneSelf:
			return r
		case r >= '‐' && r <= '―', r == '−':
			return '-'
		case r >= '‘' && r <= '‛':
			return '\''
		case unicode.IsSpace(r):
			return ' '
		case unicode.Is(unicode.Cf, r): // invisible
			return -1
		}
		return r
	}, text)
}

// flattenWords removes quotes and the suffix ".exe" from lower-case text, and leaves one space between words.
func flattenWords(text string) string {
	out := make([]byte, 0, len(text))
	for i := range len(text) {
		switch c := text[i]; {
		case isQuote(c):
		case c > ' ':
			out = append(out, c)
		case len(out) > 0 && out[len(out)-1] != ' ':
			out = append(out, ' ')
		}
	}
	return removeExeSuffixes(strings.TrimSuffix(string(out), " "))
}

func removeExeSuffixes(text string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, ".exe")
		if !found {
			return joinRest(&out, text)
		}
		out.WriteString(before)
		// Keep ".exe" if the name continues, as in ".execute" and "app.exe.config", or if no name precedes it.
		continues := isAlphanumeric(byteAt(strings.TrimPrefix(after, "."), 0))
		if continues || byteAt(before, len(before)-1) <= ' ' {
			out.WriteString(".exe")
		}
		text = after
	}
}

// joinRest returns the text in out followed by rest. It does not copy rest if out is empty.
func joinRest(out *strings.Builder, rest string) string {
	if out.Len() == 0 {
		return rest
	}
	out.WriteString(rest)
	return out.String()
}

// byteAt returns text[i], or 0 if i is out of range.
func byteAt(text string, i int) byte {
	if i < 0 || i >= len(text) {
		return 0
	}
	return text[i]
}

func isQuote(c byte) bool             { return c == '"' || c == '\'' }
func isLetter(c byte) bool            { return (c|0x20)-'a' < 26 }
func isAlphanumeric(c byte) bool      { return isLetter(c) || c-'0' < 10 }
func isOneOf(c byte, set string) bool { return strings.IndexByte(set, c) >= 0 }

// leadingWord returns the letters, digits and underscores with which text begins.
func leadingWord(text string) string {
	end := 0
	for end < len(text) && (isAlphanumeric(text[end]) || text[end] == '_') {
		end++
	}
	return text[:end]
}
