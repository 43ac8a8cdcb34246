package webattack

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/webattack/syntax"
	"fengsui/capture/event"
)

// EventChecker gives scenarios the detector's judgement of the request in an event, whether that comes from packets or
// from a log. It belongs to one goroutine.
type EventChecker struct{ scanner *scanner }

// NewEventChecker returns a checker that knows every class of attack, even those whose alerts are switched off.
func NewEventChecker() *EventChecker {
	return &EventChecker{scanner: newScanner(&Detector{enabled: syntax.All})}
}

// HasExploit reports whether the URL of the request certainly holds an attack that the server answers itself. That
// leaves out scripts, which attack a browser, lookups, which work whatever the answer is, and plain requests for files
// such as /.git/config.
func (c *EventChecker) HasExploit(e *event.Event) bool {
	// Nearly every request is checked here after the detector has scanned it, so ordinary ones must cost little.
	path, query, hasQuery := strings.Cut(findURL(e), "?")
	if !hasQuery {
		query = stringField(e, event.URLQuery)
	}
	if hasOnlyWords(path, '/') && hasOnlyWords(query, '&') {
		return false
	}
	c.scanner.begin()
	c.scanner.scanEventURL(e)
	return slices.ContainsFunc(c.scanner.endEvent(), func(f finding) bool { return f.isAnsweredExploit() })
}

func (f *finding) isAnsweredExploit() bool {
	asksForFileByName := f.Class == syntax.Traversal && f.part == partPath && !strings.Contains(f.excerpt, "..")
	return !f.Doubtful && !asksForFileByName && f.Class != syntax.XSS && f.Class != syntax.JNDI
}

// hasOnlyWords reports whether a part of a URL consists of names, numbers and escaped Chinese between separators.
func hasOnlyWords(text string, separator byte) bool {
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case isASCIILetter(c), '0' <= c && c <= '9', c == separator, c == '=', c == '-', c == '_':
		case c == '.' && !strings.HasPrefix(text[i+1:], "."):
		case c == '%':
			// Overlong and full-width forms of ASCII begin with these bytes.
			b := parseHex(text, i+1, 2)
			if b < utf8.RuneSelf || b == 0xc0 || b == 0xc1 || b == 0xe0 || b == 0xef {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// HasLookup reports whether the request holds a JNDI lookup. One that is quoted in a sentence counts too, because a
// vulnerable server resolves it all the same.
func (c *EventChecker) HasLookup(e *event.Event) bool {
	c.scanner.begin()
	c.scanner.scanEventURL(e)
	c.scanner.scanEventHeadersAndBody(e)
	return slices.ContainsFunc(c.scanner.endEvent(), func(f finding) bool { return f.Class == syntax.JNDI })
}
