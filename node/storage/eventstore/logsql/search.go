package logsql

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"
)

// The stores that a search can cover. They decide what the short names of fields mean.
const (
	Alerts    = "alerts"
	Events    = "events"
	Logs      = "logs"
	AllStores = "all"
)

// StoreField names the store of a row in a search of [AllStores]. It is not stored.
const StoreField = "store"

// Search is a search as the user has written it.
type Search struct {
	Filter *Node
	Pipes  []Pipe
	// FilterText is the filter with ASCII punctuation, and without comments and the Chinese names of fields.
	FilterText string

	input   string
	options string // a leading options(…) clause with a space, or ""
}

// Read parses a search. It checks the grammar, and [ExpandFor] checks the values. The error is an *Error.
func Read(store, input string) (*Search, error) {
	if err := checkText(input, textMax); err != nil {
		return nil, err
	}
	labels := rewriteLabels(input, store, nil /* isOwnField */)
	punctuation := normalizePunctuation(labels.out.String())
	text := punctuation.out.String()
	p := newParser(text, tokenizeInput(text))
	p.input = input
	p.inputOffset = func(offset int) int { return labels.sourceOffset(punctuation.sourceOffset(offset)) }
	return p.parseSearch()
}

// readPlain parses the output of an expansion, which may come from another release.
func readPlain(text string) (*Search, error) {
	p := newParser(text, tokenize(text))
	p.isPlain = true
	return p.parseSearch()
}

// checkText refuses a text that is too long or not UTF-8.
func checkText(text string, maxBytes int) error {
	for offset := 0; offset < len(text); {
		r, size := utf8.DecodeRuneInString(text[offset:])
		if r == utf8.RuneError && size == 1 {
			return errorAt(text, offset, "not UTF-8")
		}
		if offset+size > maxBytes {
			return errorAt(text, offset, "longer than %d bytes", maxBytes)
		}
		offset += size
	}
	return nil
}

func errorAt(text string, offset int, format string, args ...any) error {
	for offset > 0 && offset < len(text) && !utf8.RuneStart(text[offset]) {
		offset--
	}
	return &Error{Column: column(text, offset), Reason: fmt.Sprintf(format, args...)}
}

// String returns the search as it was read, with all operators, brackets and time zones.
func (s *Search) String() string { return s.options + formatReading(s.Filter) + s.formatPipes() }

// Text returns FilterText with the pipes.
func (s *Search) Text() string { return s.FilterText + s.formatPipes() }

func (s *Search) formatPipes() string {
	var text strings.Builder
	for _, pipe := range s.Pipes {
		text.WriteString(" | " + pipe.Text)
	}
	return text.String()
}

// Narrow returns a search for the rows that both a filter and a further search match. The latter may have pipes.
func Narrow(store, filter, further string) (string, error) {
	first, err := Read(store, filter)
	if err != nil {
		return "", err
	}
	second, err := Read(store, further)
	if err != nil {
		return "", err
	}
	return "(" + first.FilterText + ") (" + second.FilterText + ")" + second.formatPipes(), nil
}

func isValid(query string) bool {
	_, err := Parse(query, time.Now(), nil)
	return err == nil
}
