package i18n

import (
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

const maxSplitPoints = 8 // per message

// translate translates a message into Chinese, together with the messages that it wraps or is joined to. It looks for
// an exact catalogue entry first, and then for a template, which is an entry with format verbs. depth is the recursion
// depth.
func (in *index) translate(text string, depth int) string {
	if translated, ok := in.exact[key{id: text}]; ok {
		return translated
	}
	if depth > depthMax || len(text) > messageBytesMax {
		return text
	}
	// Ordinary messages have the empty context; see phrase for the others.
	t, params := in.match("", text)
	// errors.Join separates messages with newlines, so translate line by line, unless the matching template has a
	// newline itself.
	if strings.Contains(text, "\n") && (t == nil || !strings.Contains(t.id, "\n")) {
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = in.translate(line, depth+1)
		}
		if joined := strings.Join(lines, "\n"); joined != text {
			return joined
		}
	}
	if at, ok := in.findSplit(text, t, params); ok {
		if translated := in.translateJoined(text, at, depth+1); translated != text {
			return translated
		}
	}
	if t == nil {
		return text
	}
	// fill passes each parameter of a %v or %w to the callback, with the verb's letter. It may be a message itself.
	return t.fill(params, func(_ byte, param string) string { return in.translate(param, depth+1) })
}

// findSplit returns the offset at which text splits into two messages. wholeTemplate is the template that matches the
// whole text, or nil, and params are its parameters.
func (in *index) findSplit(text string, wholeTemplate *template, params []string) (at int, ok bool) {
	points := splitPoints(text)
	// A template that begins with a parameter can match several joined messages, because that parameter absorbs the
	// earlier ones. spansMessages detects this. Any other match is normally right, and the text is not split.
	if wholeTemplate != nil && !wholeTemplate.spansMessages(params) {
		// The exception is a list of similar messages joined by semicolons, where a parameter may have absorbed the
		// next message. In that case, the part before the semicolon matches the same template.
		for _, at := range points {
			if text[at] == ';' && !in.isInsideNestedMessage(params, text[at:]) {
				if first, _ := in.match("", text[:at]); first == wholeTemplate {
					return at, true
				}
			}
		}
		return 0, false
	}
	// Split after the longest known message, because it may have colons of its own. If there is none, split at the
	// first point.
	for _, at := range slices.Backward(points) {
		_, exact := in.exact[key{id: text[:at]}]
		first, firstParams := in.match("", text[:at])
		matchesOneMessage := first != nil && !first.spansMessages(firstParams)
		if exact || matchesOneMessage {
			return at, true
		}
	}
	if len(points) == 0 {
		return 0, false
	}
	return points[0], true
}

// isInsideNestedMessage reports whether a semicolon belongs to a nested message, so that the text must not be split
// there. tail is the text from that semicolon on. The result is true if the semicolon lies in the last of params, that
// parameter is itself a known message, and the semicolon is part of that message's fixed text.
func (in *index) isInsideNestedMessage(params []string, tail string) bool {
	last := params[len(params)-1]
	if !strings.HasSuffix(last, tail) {
		return false
	}
	if _, ok := in.exact[key{id: last}]; ok {
		return true
	}
	t, inner := in.match("", last)
	return t != nil && !slices.ContainsFunc(inner, func(param string) bool { return strings.Contains(param, ";") })
}

// translateJoined translates the two messages on either side of the split point at. It returns text if neither has a
// translation.
func (in *index) translateJoined(text string, at, depth int) string {
	head := text[:at]
	tail := text[at+2:] // each of the separators ": ", "; " and " (" has two bytes
	separator := "；"
	end := ""
	switch text[at] {
	case ':':
		separator = "："
	// The split is at " (", so drop the closing bracket from the tail.
	case ' ':
		tail = tail[:len(tail)-1]
		separator = "（"
		end = "）"
	}
	translatedHead := head
	translatedTail := in.translate(tail, depth)
	// A single word before a colon is left untranslated, because it names a file, a key or a user. The exception is
	// "invalid", which is a message of its own.
	headIsName := separator == "：" && !strings.Contains(head, " ") && head != "invalid"
	if !headIsName {
		translatedHead = in.translate(head, depth)
	}
	if translatedHead == head && translatedTail == tail {
		return text
	}
	return translatedHead + separator + translatedTail + end
}

// splitPoints returns the offsets at which messages may have been joined: at ": " and "; ", and before a final part in
// brackets. It ignores separators inside quotes and brackets.
func splitPoints(text string) (at []int) {
	quoted := false
	bracketDepth := 0
	openedAt := 0
	for i := 0; i < len(text) && len(at) < maxSplitPoints; i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case quoted: // ignore everything inside quotes
		case c == '(':
			bracketDepth++
			if bracketDepth == 1 {
				openedAt = i
			}
		case c == ')' && bracketDepth > 0:
			bracketDepth--
			closesFinalPart := bracketDepth == 0 && i == len(text)-1
			if closesFinalPart && openedAt > 1 && text[openedAt-1] == ' ' {
				at = append(at, openedAt-1)
			}
		case bracketDepth == 0 && (c == ':' || c == ';') && strings.HasPrefix(text[i+1:], " "):
			at = append(at, i)
		}
	}
	return at
}

var listSeparator = lazyregexp.New(`, | and `)

// phrase translates text with the entries of one context, which is a named group of catalogue entries (msgctxt in
// gettext). In those entries, %v is a phrase of the same context or a list of such phrases, and %w is a message.
func (in *index) phrase(context, text string, depth int) string {
	if translated, ok := in.exact[key{context, text}]; ok {
		return translated
	}
	t, params := in.match(context, text)
	if t == nil || depth > depthMax {
		return text
	}
	return t.fill(params, func(letter byte, param string) string {
		if letter == 'w' {
			return in.translate(param, depth+1)
		}
		if whole := in.phrase(context, param, depth+1); whole != param {
			return whole
		}
		// The parameter is not a known phrase, so try it as a list of phrases.
		items := listSeparator.Split(param, -1)
		known := false
		for i, item := range items {
			if len(items) > 1 {
				items[i] = in.phrase(context, item, depth+1)
				known = known || items[i] != item
			}
		}
		if !known { // not a list, but a text with commas
			return param
		}
		return strings.Join(items, "、")
	})
}
