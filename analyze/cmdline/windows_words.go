package cmdline

import (
	"strings"

	"fengsui/analyze/program"
)

// quoting is a set of rules by which a Windows program splits its command line.
type quoting uint8

const (
	// systemQuoting is that of CommandLineToArgvW. Two quotes in a quoted text give one, and end the quoted text.
	systemQuoting quoting = iota
	// modernQuoting is that of .NET and of C since 2008, where the quoted text goes on after two quotes.
	modernQuoting
	// plainQuoting is that of cmd and of a few other programs, which know no escape for a quote.
	plainQuoting
)

var plainQuotingPrograms = newSet("cmd xcopy rundll32 msiexec wscript cscript mshta explorer wmic find")

// split splits a command line, without the program's name. isOpen reports whether the line ends inside quotes.
func (q quoting) split(line string) (words []word, isOpen bool) {
	const usualWords = 16
	words = make([]word, 0, min(strings.Count(line, " ")+1, usualWords))
	for {
		rest := trimLeadingSpace(line)
		if rest == "" {
			return words, isOpen
		}
		var w word
		w, isOpen = q.readWord(rest)
		w.startsLine = strings.ContainsAny(line[:len(line)-len(rest)], "\r\n")
		words = append(words, w)
		line = rest[len(w.raw):]
	}
}

func (q quoting) readWord(line string) (w word, inQuotes bool) {
	end := 0
	for end < len(line) && line[end] > ' ' && line[end] != '"' {
		end++
	}
	if byteAt(line, end) != '"' {
		return word{text: line[:end], raw: line[:end]}, false
	}
	var text []byte
	backslashes := 0
	for end = 0; end < len(line) && (inQuotes || line[end] > ' '); end++ {
		c := line[end]
		if c == '"' {
			// Before a quote, two backslashes give one, and a last odd one escapes the quote.
			text = text[:len(text)-(backslashes+1)/2]
		}
		switch {
		case c != '"' || backslashes%2 == 1:
			text = append(text, c)
		case inQuotes && byteAt(line, end+1) == '"' && q != plainQuoting:
			text = append(text, c)
			end++
			inQuotes = q == modernQuoting
		default:
			inQuotes = !inQuotes
		}
		backslashes++
		if c != '\\' || q == plainQuoting {
			backslashes = 0
		}
	}
	return word{text: string(text), raw: line[:end]}, inQuotes
}

// splitWindowsArguments splits the arguments of a program as that program does.
func splitWindowsArguments(name, line string) []word {
	if name != "cmd" && !strings.Contains(line, `"`) {
		line = replaceCurlyQuotes(line) // it was pasted from a document
	}
	// wmic knows the escape only in the command line that it is given to run.
	isPlain := cmdBuiltins[name] || plainQuotingPrograms[name] && (name != "wmic" || strings.Count(line, `\"`) < 2)
	if !isPlain {
		// An open quote shows that the author has meant other rules, as in "C:\dir\". The attempt counts.
		for _, q := range []quoting{systemQuoting, modernQuoting} {
			if words, isOpen := q.split(line); !isOpen && !hasUnpairedQuote(words, line) {
				return words
			}
		}
	}
	words, isOpen := plainQuoting.split(line)
	if !isPlain && (isOpen || strings.Contains(line, ` \"`)) {
		words, _ = systemQuoting.split(line)
	}
	return words
}

// hasUnpairedQuote reports whether the doubled quotes of a line have left a word with an odd number of quotes.
func hasUnpairedQuote(words []word, line string) bool {
	if !strings.Contains(line, `""`) || strings.Contains(line, `\"`) {
		return false
	}
	for _, w := range words {
		if strings.Count(w.text, `"`)%2 == 1 {
			return true
		}
	}
	return false
}

// splitWindowsLine splits a command line into the program and its arguments.
func splitWindowsLine(line string) []word {
	line = trimLeadingSpace(line)
	if line == "" {
		return nil
	}
	// schtasks takes single quotes for double ones.
	if line[0] == '\'' && startsWindowsPath(line[1:]) {
		line = strings.Replace(line, "'", `"`, 2)
	}
	first, _ := plainQuoting.readWord(line)
	// cmd needs no space after its own name and its built-in commands, as in "cmd/c" and "echo.text".
	if name, _, ok := strings.Cut(first.raw, "/"); ok && (isCmd(name) || cmdBuiltins[strings.ToLower(name)]) {
		first = newWindowsWord(name)
	}
	rest := line[len(first.raw):]
	if name := leadingWord(line); strings.EqualFold(name, "echo") && isOneOf(byteAt(line, len(name)), ".:(,;") {
		first = newWindowsWord(name)
		rest = line[len(name)+1:]
	}
	return append([]word{first}, splitWindowsArguments(program.Name(first.text), rest)...)
}

func newWindowsWord(raw string) word { return word{text: strings.ReplaceAll(raw, `"`, ""), raw: raw} }
