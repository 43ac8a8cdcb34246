package normalize

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf8"
)

// cefStep parses CEF or LEEF: a header of values separated by "|", followed by key=value pairs. Both parts use
// backslash escapes.
//
// The values are stored in slots, which are named pieces of the line. A mapping pack, the YAML description of one log
// format, later turns slots into event fields. keys maps the key of a pair to its slot. passthrough also keeps every
// pair as an event field of its own, under the prefix "cef" or "leef".
type cefStep struct {
	leef        bool
	header      []int // slots of the header values after the format version
	keys        *keyIndex
	passthrough passthroughRule
}

func (c *compiler) compileCEF(n yamlNode, format string) step {
	s := &cefStep{leef: format == "leef", keys: c.keys, passthrough: passthroughRule{fieldPrefix: format}}
	// This step has no options, so any key in its YAML mapping is reported as an error.
	c.dispatchMembers(n, nil)
	names := []string{"vendor", "product", "version", "id", "name", "level"}
	if s.leef {
		names = names[:4] // LEEF has no name and level
	}
	for _, name := range names {
		s.header = append(s.header, c.slot(n, name))
	}
	return s
}

func (s *cefStep) source() int { return slotMessage }

// run parses the given span of the line. It reports whether the span has a complete header.
func (s *cefStep) run(ps *parseState, input span) bool {
	text := ps.text(input)
	at := bytes.IndexByte(text, '|') + 1
	if at == 0 {
		return false
	}
	// The first header value is the format version, such as "LEEF:2.0".
	isVersion2 := bytes.IndexByte(text[:at], '2') >= 0
	for _, slot := range s.header {
		if at > len(text) {
			return false
		}
		end := at
		for end < len(text) && text[end] != '|' {
			if text[end] == '\\' && end+1 < len(text) {
				end++
			}
			end++
		}
		ps.setSlot(slot, ps.unescapeCEF(span{input.from + int32(at), input.from + int32(end)}, `\|=`, nil))
		at = end + 1
	}
	if at >= len(text) {
		return true
	}
	// escapes lists the characters that may follow a backslash in a value. Only CEF has \n and \r.
	delim, escapes := []byte(" "), `\|=nr`
	if s.leef {
		var size int
		delim, size = leefDelimiter(ps, text[at:], isVersion2)
		at += size
		escapes = `\|=`
	}
	s.parsePairs(ps, span{input.from + int32(at), input.to}, delim, escapes)
	return true
}

// leefDelimiter returns the delimiter between the pairs of a LEEF message. In LEEF 2.0, a field before the pairs may
// declare it, and size is the length of that field.
//
// If no delimiter is declared, leefDelimiter looks for a tab, or for one of the substitutes that senders and relays use
// for a tab. The last resort is a space.
func leefDelimiter(ps *parseState, text []byte, isVersion2 bool) (delim []byte, size int) {
	if isVersion2 {
		// The declared delimiter is "|" itself, with or without a backslash before it.
		if bytes.HasPrefix(text, []byte("||")) || bytes.HasPrefix(text, []byte(`\||`)) {
			return unsafeBytes("|"), bytes.Index(text, []byte("||")) + 2
		}
		// The delimiter field is optional, and "0x0000|" is its longest form. Text that contains "=" is already a pair.
		end := bytes.IndexByte(text[:min(len(text), len("0x0000|"))], '|')
		field := text[:max(end, 0)]
		if end >= 0 && bytes.IndexByte(field, '=') < 0 {
			size = end + 1
		}
		// The field holds either one character, or its code in the form x5E, 0x5E or \x5E.
		digits := bytes.TrimPrefix(bytes.TrimPrefix(field, []byte("0")), []byte(`\`))
		if utf8.RuneCount(field) == 1 {
			delim = field
		} else if len(digits) > 1 && digits[0]|0x20 == 'x' {
			if r, err := strconv.ParseUint(unsafeString(digits[1:]), 16, 16); err == nil {
				start := len(ps.scratch)
				ps.scratch = utf8.AppendRune(ps.scratch, rune(r))
				delim = ps.scratch[start:]
			}
		}
		// A declared tab counts only if the text really contains one.
		if len(delim) > 0 && (delim[0] != '\t' || bytes.IndexByte(text[size:], '\t') >= 0) {
			return delim, size
		}
	}
	for _, candidate := range [...]string{"\t", "#011", "^", "|", "¦", `\t`} {
		i := bytes.Index(text[size:], unsafeBytes(candidate))
		if i < 0 {
			continue
		}
		// A substitute counts only if a key follows it.
		if candidate == "\t" || keyLength(text[size+i+len(candidate):]) > 0 {
			return unsafeBytes(candidate), size
		}
	}
	return unsafeBytes(" "), size
}

// keyLength returns the length of the key at the start of text, or 0 if no "=" follows it.
func keyLength(text []byte) int {
	for i, c := range text[:min(len(text), keyMax)] {
		if c == '=' {
			return i
		}
		if !isWordByte(c) && c < utf8.RuneSelf && c != '[' && c != ']' {
			break
		}
	}
	return 0
}

// parsePairs parses the key=value pairs. A value ends at an unescaped delimiter that is followed by a key.
func (s *cefStep) parsePairs(ps *parseState, input span, delim []byte, escapes string) {
	text := ps.text(input)
	var key []byte
	valueStart := 0
	// storePair stores the current pair, whose value ends at the index end. Before the first key it does nothing.
	storePair := func(end int) {
		if key == nil {
			return
		}
		valueEnd := valueStart + len(bytes.TrimRight(text[valueStart:end], " \t"))
		v := ps.unescapeCEF(span{input.from + int32(valueStart), input.from + int32(valueEnd)}, escapes, delim)
		// A key may fill a slot that the pack defines, but not a built-in one.
		if slot := s.keys.get(key); slot >= firstPackSlot {
			ps.setSlot(slot, v)
		}
		ps.addExtra(&s.passthrough, key, v)
	}
	// Look for a key at the start of the text and after each delimiter. keyStart is the index at which that key would
	// begin. A key ends the previous value.
	for i := 0; i < len(text); {
		atStart := i == 0
		keyStart := i
		switch {
		case bytes.HasPrefix(text[i:], delim):
			keyStart += len(delim)
		// In CEF, a tab also separates pairs.
		case text[i] == '\t' && !s.leef:
			keyStart++
		// Skip an escaped character, which may be the delimiter. White space cannot be escaped.
		case text[i] == '\\' && delim[0] != ' ' && delim[0] != '\t':
			i += 2
			continue
		case !atStart:
			// This is an ordinary byte of a value, so no key begins here.
			i++
			continue
		}
		spaceAfterDelimiter := keyStart < len(text) && text[keyStart] == ' ' && delim[0] != ' '
		if s.leef && spaceAfterDelimiter {
			keyStart++
		}
		keyLen := keyLength(text[keyStart:])
		isKey := keyLen > 0 && (delim[0] == ' ' || !bytes.Contains(text[keyStart:keyStart+keyLen], delim))
		if !isKey {
			i++
			continue
		}
		storePair(i)
		key = text[keyStart : keyStart+keyLen]
		valueStart = keyStart + keyLen + 1
		i = valueStart
	}
	// The last value extends to the end of the text, excluding a trailing delimiter.
	endOfPairs := len(bytes.TrimSuffix(text, delim))
	storePair(max(valueStart, endOfPairs))
}

// unescapeCEF removes the backslash escapes from the span s. escapes lists the characters that may be escaped, besides
// the delimiter.
//
// Some senders do not escape backslashes, as in C:\temp\new. A backslash before a character that may not be escaped
// reveals such a sender. In that case, only the backslashes before "=", "|" and the delimiter are removed.
func (ps *parseState) unescapeCEF(s span, escapes string, delimiter []byte) span {
	text := ps.text(s)
	if bytes.IndexByte(text, '\\') < 0 {
		return s
	}
	isEscapable := func(i int) bool {
		if i >= len(text) {
			return false
		}
		if strings.IndexByte(escapes, text[i]) >= 0 {
			return true
		}
		return len(delimiter) > 0 && delimiter[0] != ' ' && text[i] == delimiter[0]
	}
	for i := 0; i < len(text); i++ {
		if text[i] == '\\' {
			i++
			if !isEscapable(i) {
				escapes = "=|"
				// A doubled backslash shows that the sender does escape backslashes, and merely escapes other
				// characters needlessly. The first byte is left out, because a network path such as \\server begins
				// with two backslashes even when it is not escaped.
				if bytes.Contains(text[1:], []byte(`\\`)) {
					escapes = `=|\`
				}
				break
			}
		}
	}
	start := len(ps.scratch)
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '\\' && isEscapable(i+1) {
			i++
			c = text[i]
			switch c {
			case 'n':
				c = '\n'
			case 'r':
				c = '\r'
			}
		}
		ps.scratch = append(ps.scratch, c)
	}
	return ps.scratchSpan(start)
}
