package cmdline

import (
	"slices"
	"strconv"
	"strings"
)

var controlByEscape = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', '\\': '\\', '\'': '\'', '"': '"'}

// decodeEscapes resolves the escapes of $'…', printf and "echo -e".
func decodeEscapes(text string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, `\`)
		if !found {
			return removeLoadedMarks(joinRest(&out, text))
		}
		out.WriteString(before)
		decoded, length := decodeEscape(after)
		out.WriteString(decoded)
		text = after[length:]
	}
}

// decodeEscape returns the value and the length of the escape that follows a backslash.
func decodeEscape(text string) (value string, length int) {
	first := byteAt(text, 0)
	if control, ok := controlByEscape[first]; ok {
		return string(rune(control)), 1
	}
	start, end, base := 0, len("377"), 8
	switch {
	case first == 'x':
		start, end, base = 1, len("xff"), 16
	case first == 'u':
		start, end, base = 1, len("uffff"), 16
	case strings.HasPrefix(text, "01") && byteAt(text, 2) > '3', strings.HasPrefix(text, "00"): // echo puts a zero first
		end++
	}
	for end = min(end, len(text)); end > start; end-- {
		code, err := strconv.ParseUint(text[start:end], base, 16)
		switch {
		case err != nil:
		case first == 'u':
			return string(rune(code)), end
		default:
			return string([]byte{byte(code)}), end
		}
	}
	return `\`, 0
}

// printedText returns the text that a printer or a cmdlet that writes files puts out.
func (c *command) printedText(name string) string {
	arguments := c.words[1:]
	switch {
	case c.syntax == cmdSyntax:
		return removeOuterQuotes(joinRaw(arguments))
	case name == "out-file":
		return BindParameters(textsOf(arguments), "path", "inputobject")[1]
	case fileWriters[name]:
		// The value may be a list of lines.
		file := BindParameters(textsOf(arguments), "path")[0]
		return strings.Join(slices.DeleteFunc(textsOf(arguments), func(text string) bool { return text == file || byteAt(text, 0) == '-' }), "\n")
	}
	arguments = withoutLeadingOptions(arguments)
	switch {
	case c.syntax == powerShellSyntax:
		return joinTexts(arguments)
	case name == "printf" && len(arguments) > 0:
		return applyPrintf(decodeEscapes(arguments[0].text), textsOf(arguments[1:]))
	case len(arguments) < len(c.words)-1 && strings.Contains(c.words[1].text, "e"):
		return decodeEscapes(joinTexts(arguments))
	}
	// The echo of dash resolves escapes without being asked to.
	return lineBreakEscapes.Replace(joinTexts(arguments))
}

var lineBreakEscapes = strings.NewReplacer(`\\`, `\\`, `\n`, "\n")

// applyPrintf fills a format with values. Like printf, it repeats the format until all values are used.
func applyPrintf(format string, values []string) string {
	var out strings.Builder
	for {
		count := len(values)
		for i := 0; i < len(format); i++ {
			verb := byteAt(format, i+1)
			if format[i] != '%' || !isOneOf(verb, "sbdq%") {
				out.WriteByte(format[i])
				continue
			}
			i++
			switch {
			case verb == '%':
				out.WriteByte(verb)
			case len(values) == 0:
			case verb == 'b':
				out.WriteString(decodeEscapes(values[0]))
				values = values[1:]
			default:
				out.WriteString(values[0])
				values = values[1:]
			}
		}
		if len(values) == 0 || len(values) == count || out.Len() > MaxBytes {
			return out.String() + strings.Join(values, " ")
		}
	}
}
