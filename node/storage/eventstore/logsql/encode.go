package logsql

import (
	"strconv"
	"strings"
)

// typedPrefix begins an expanded search. It is a comment that holds the user's input, and that prevents a second
// expansion.
const typedPrefix = "#typed: "

// Release 0.7.0 sends the user's input after these prefixes, too.
const (
	searchPrefix  = "#search: " // in place of typedPrefix
	carrierPrefix = "sid<0 "    // in a search that is not expanded; the rest of it is ignored
)

func isExpanded(text string) bool {
	return strings.HasPrefix(text, typedPrefix) || strings.HasPrefix(text, searchPrefix)
}

func formatHeader(s *Search) string {
	// Third-party platforms get the input, and do not know the Chinese names of fields.
	return typedPrefix + strconv.Quote(ReplaceLabels(s.input)) + "\n"
}

// OriginalInput returns the user's input if text is expanded or encoded, and otherwise text itself.
func OriginalInput(text string) string {
	for _, prefix := range []string{typedPrefix, searchPrefix, carrierPrefix} {
		rest, ok := strings.CutPrefix(text, prefix)
		if !ok {
			continue
		}
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil || prefix == carrierPrefix && !strings.HasPrefix(rest[len(quoted):], " or ") {
			break
		}
		if input, err := strconv.Unquote(quoted); err == nil {
			return input
		}
	}
	return text
}

// Encoded is a search in the form in which it is sent to all sites and nodes.
type Encoded struct {
	Text    string
	Reading string // see [Search.String]
}

// Encode checks a search, and returns a form of at most maxBytes. That is its expansion, if it fits. Otherwise each site
// expands the search itself. The error is an *Error.
func Encode(store, input string, maxBytes int) (Encoded, error) {
	if err := checkText(input, maxBytes); err != nil {
		return Encoded{}, err
	}
	x := ExpandFor(store, input)
	if x.Err != nil || x.Search == nil {
		return Encoded{Text: AlignTimeBuckets(x.Text)}, x.Err
	}
	// The Chinese names of fields may be shorter than the fields' own.
	asTyped := x.Search.formatWithTypedFilter()
	for _, text := range []string{AlignTimeBuckets(x.Text), AlignTimeBuckets(x.Search.Text()), asTyped} {
		if len(text) <= maxBytes {
			return Encoded{Text: text, Reading: x.Search.String()}, nil
		}
	}
	excess := len(asTyped) - maxBytes // the pipes have grown
	return Encoded{}, errorAt(input, max(0, len(input)-excess), tooManyTermsText)
}

// formatWithTypedFilter returns the filter as it was typed, and the pipes as they are sent.
func (s *Search) formatWithTypedFilter() string {
	if len(s.Pipes) == 0 {
		return s.input
	}
	return s.input[:s.Pipes[0].start] + strings.TrimPrefix(AlignTimeBuckets(s.formatPipes()), " | ")
}
