package cmdline

import (
	"iter"
	"strings"

	"fengsui/internal/strutil"
)

// maxArguments limits the arguments that are read for one call.
const maxArguments = 32

// Calls yields the arguments of each call of the named program or cmdlet. name must be in lower case. A call may appear
// anywhere in the command, even inside a quoted argument of another call.
func (c Command) Calls(name string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		// Quoted is the command in lower case, with the quotes and line breaks that delimit arguments and statements.
		text := c.Quoted
		for at := 0; ; {
			offset := strings.Index(text[at:], name)
			if offset < 0 {
				return
			}
			previous := byteAt(text, at+offset-1)
			at += offset + len(name)
			rest := strings.TrimPrefix(text[at:], ".exe")
			if isQuote(byteAt(rest, 0)) {
				rest = rest[1:]
			}
			rest = strings.TrimPrefix(rest, ")") // as in &('name')
			// The name must be a whole word, and be followed by the space that precedes its arguments.
			if isAlphanumeric(previous) || isOneOf(previous, "-_$") || !isOneOf(byteAt(rest, 0), " \t") {
				continue
			}
			if !yield(splitArguments(rest)) {
				return
			}
		}
	}
}

// splitArguments splits text into arguments without their quotes, up to the end of the statement.
func splitArguments(text string) []string {
	var arguments []string
	for len(arguments) < maxArguments {
		text = strings.TrimLeft(text, " \t")
		argument, rest := cutArgument(text)
		if len(rest) == len(text) {
			break
		}
		arguments = append(arguments, argument)
		text = rest
	}
	return arguments
}

// cutArgument returns the argument at the start of text, and the text after it.
func cutArgument(text string) (argument, rest string) {
	var out strings.Builder
	depth := 0 // of brackets, which may be part of an argument, as in a GUID
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case isQuote(c):
			// A quote without a partner closes a string that began before the call.
			quoted, _, ok := strings.Cut(text[i+1:], text[i:i+1])
			if !ok {
				return out.String(), text[i:]
			}
			out.WriteString(quoted)
			i += len(quoted) + 1
			continue
		case c <= ' ', isOneOf(c, ";|&"), depth == 0 && isOneOf(c, ")}"):
			return out.String(), text[i:]
		case isOneOf(c, "({"):
			depth++
		case isOneOf(c, ")}"):
			depth--
		}
		out.WriteByte(c)
	}
	return out.String(), ""
}

// CutProgram splits a process's command line into the program, as it is written there, and its arguments. fileName is
// the name of the program's file in lower case, or "" if it is unknown.
func CutProgram(line, fileName string) (program, arguments string) {
	line = strings.TrimSpace(line)
	// The parent process may omit the program from the command line, which then begins with an option.
	if isOneOf(byteAt(line, 0), "-/") {
		return "", line
	}
	end, inQuotes := 0, false
	for ; end < len(line) && (inQuotes || line[end] > ' '); end++ {
		c := line[end]
		if c == '"' {
			inQuotes = !inQuotes
		}
		// No space is needed in "cmd/c" and "cmd,/c".
		if !inQuotes && isOneOf(c, "/,;") && isCmd(line[:min(end, maxPathBytes)]) {
			break
		}
	}
	// Windows also accepts an unquoted path with spaces. If the first word has a drive letter but no extension, it may
	// be only the start of such a path, so extend it to the end of fileName.
	if byteAt(line, 1) == ':' && fileName != "" && !strings.Contains(line[:end], ".") {
		for i := end; i < min(len(line), maxPathBytes) && !isOneOf(line[i], `"/:`); i++ {
			if line[i] == '\\' && strutil.HasPrefixFold(line[i+1:], fileName) {
				end = i + 1 + len(fileName)
				break
			}
		}
	}
	return strings.ReplaceAll(line[:end], `"`, ""), line[end:]
}

// maxPathBytes is MAX_PATH of Windows.
const maxPathBytes = 260
