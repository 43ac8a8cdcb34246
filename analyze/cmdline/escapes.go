package cmdline

import "strings"

// removeEscapes removes the escape characters of cmd (^) and PowerShell (`), and replaces escaped quotes (\") with
// single quotes. A caret, backtick or quote inside a word has no legitimate use, so it is recorded in n.found as
// obfuscation. The quotes themselves are removed in a later step.
func (n *normalizer) removeEscapes(text string) string {
	if !strings.ContainsAny(text, "^`\"'") {
		return text
	}
	out := make([]byte, 0, len(text))
	inEscapedQuotes := false
	for i := 0; i < len(text); i++ {
		c := text[i]
		previous, next := byteAt(text, i-1), byteAt(text, i+1)
		switch {
		case c == '^':
			if isLetter(previous) && isLetter(byteAt(strings.TrimLeft(text[i:], "^"), 0)) {
				n.found |= Caret
			}
		case c == '`':
			// PowerShell writes a line break as `n, a tab as `t, and so on.
			if isLetter(previous) && isLetter(next) && !isOneOf(next, "abfnrtv") {
				n.found |= Backtick
			}
			i += lineBreakLength(text[i+1:]) // the statement continues on the next line
		// The last backslash of "C:\dir\" belongs to the path. An opening \" therefore counts as an escaped quote only
		// after a delimiter.
		case c == '\\' && next == '"' && (inEscapedQuotes || isOneOf(previous, ` "'(=+,`)):
			inEscapedQuotes = !inEscapedQuotes
			out = append(out, '\'') // a single quote stays distinct from the enclosing double quotes
			i++
		default:
			if isQuote(c) && isQuoteInsideWord(text, i) {
				n.found |= Quotes
			}
			out = append(out, c)
		}
	}
	return string(out)
}

// removeIdleCarets removes the carets that change nothing for cmd, so that the words between them can be recognized.
func removeIdleCarets(text string) string {
	var out strings.Builder
	for {
		start := strings.IndexByte(text, '^')
		if start < 0 {
			return joinRest(&out, text)
		}
		rest := strings.TrimLeft(text[start:], "^")
		if isOneOf(byteAt(rest, 0), "&|<>()\"\r\n") {
			start = len(text) - len(rest)
		}
		out.WriteString(text[:start])
		text = rest
	}
}

// removeEscapeCharacters removes the escapes that parsing has left, which are meant for a later reader of the text.
func removeEscapeCharacters(text string) string {
	if !strings.ContainsAny(text, "^`") && !strings.Contains(text, `\"`) {
		return text
	}
	return new(normalizer).removeEscapes(text)
}

func lineBreakLength(text string) int {
	switch {
	case strings.HasPrefix(text, "\r\n"):
		return 2
	case strings.HasPrefix(text, "\n"):
		return 1
	}
	return 0
}

// isQuoteInsideWord reports whether the quote at i splits a word. The apostrophe of "don't" does not, nor does the
// quote in -p"secret".
func isQuoteInsideWord(text string, i int) bool {
	if !isLetter(byteAt(text, i-1)) {
		return false
	}
	quote, rest := text[i], text[i+1:]
	// A double quote splits a word if two letters precede it and one follows, as in who"ami.
	if quote == '"' && isLetter(byteAt(text, i-2)) && isLetter(byteAt(rest, 0)) {
		return true
	}
	// Otherwise the closing quote must be inside the word too, as in w'ho'ami.
	end := len(leadingWord(rest))
	return byteAt(rest, end) == quote && isLetter(byteAt(rest, end+1))
}

// replaceSeparators replaces the commas and semicolons that cmd reads as spaces. Those that may belong to an argument,
// as in "rundll32 a.dll,Start", stay. A text whose first word is not cmd is returned unchanged.
func replaceSeparators(text string) string {
	const separators = ",; \t"
	const maxLeadingWords = 8 // with their gaps; a later switch is another program's
	if !strings.ContainsAny(text, ",;") {
		return text
	}
	rest := strings.TrimLeft(text, separators)
	var words []string
	for rest != "" {
		end := strings.IndexAny(rest, separators)
		if end < 0 {
			end = len(rest)
		}
		word := rest[:end]
		if len(words) == 0 && !isCmd(word) {
			return text
		}
		next := strings.TrimLeft(rest[end:], separators)
		gap := rest[end : len(rest)-len(next)]
		isSwitch := len(word) == 2 && word[0] == '/'
		// The gap is not part of an argument if it follows cmd or a switch, or has several commas or semicolons.
		if len(words) == 0 || isSwitch && len(words) < maxLeadingWords || strings.Count(gap, ",")+strings.Count(gap, ";") > 1 {
			gap = " "
		}
		words = append(words, word, gap)
		rest = next
	}
	if len(words) == 0 {
		return text
	}
	return strings.Join(words, "")
}

func isCmd(word string) bool {
	name := strings.Trim(word[strings.LastIndexByte(word, '\\')+1:], `"`)
	return strings.EqualFold(name, "cmd") || strings.EqualFold(name, "cmd.exe")
}
