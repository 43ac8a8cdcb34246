package logsql

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	_ "fengsui/node/storage/eventstore/logsql/quietinit" // or logstorage's imports print in every command
)

// textMax is the longest query.
const textMax = 64 << 10

// Error is a mistake in a query.
type Error struct {
	Column int // in characters, from 1
	Reason string
}

// Error says where and what.
func (e *Error) Error() string { return fmt.Sprintf("query, column %d: %s", e.Column, e.Reason) }

func column(s string, at int) int { return utf8.RuneCountInString(s[:at]) + 1 }

// Query is a query the engine will accept.
type Query struct {
	Text      string // as the engine wants it
	Piped     bool   // something is computed from the rows
	Selective bool   // it asks for something besides a time
	From, To  int64  // the time it asks for, ns; the least and the greatest number where it does not say

	Names    []string // fields it asks for by name, before the first "|"; "x*" are all that begin so
	Anywhere bool     // it may look into other fields than these: by a lone word, a query within, or a comparison of fields
	Parts    bool     // it asks for parts of values, or for their order: in a sealed one nothing is found so
}

// Parse checks a query. Relative times count from now; sealed is nil where the store has everything in clear. The error is an *Error.
func Parse(text string, now time.Time, sealed Sealed) (*Query, error) {
	w, err := prepare(text, sealed)
	if err != nil {
		return nil, err
	}
	q := &Query{Text: addChinaZone(w.out.String()), Piped: w.current().is("|"), Selective: w.selective, Names: w.names, Parts: w.matchesSubstring}
	q.Anywhere = w.anywhere || slices.ContainsFunc(w.tok, func(t token) bool { return t.is("|", "options", "eq_field", "le_field", "lt_field") })
	parsed, err := logstorage.ParseQueryAtTimestamp(q.Text, now.UnixNano())
	if err != nil {
		return nil, w.locateError(q.Text, err)
	}
	if err := checkTimeRanges(w.src, now); err != nil {
		return nil, err
	}
	q.From, q.To = parsed.GetFilterTimeRange()
	return q, nil
}

// prepare rewrites a query; an empty one asks for everything.
func prepare(text string, sealed Sealed) (*rewriter, error) {
	switch {
	case len(text) > textMax:
		return nil, &Error{1, fmt.Sprintf("longer than %d bytes", textMax)}
	case !utf8.ValidString(text):
		return nil, &Error{1, "not UTF-8"}
	case strings.TrimSpace(text) == "":
		text = "*"
	}
	w := rewrite(text, false, sealed)
	if w.syntaxErr != nil {
		return nil, w.syntaxErr
	}
	return w, nil
}

// locateError finds where the engine's parser stopped: it quotes what it had read, at most 50 bytes of it.
func (r *rewriter) locateError(text string, err error) error {
	if text != r.src { // the message must not quote signs that the rewriting added
		if _, srcErr := logstorage.ParseQuery(r.src); srcErr != nil {
			return (&rewriter{src: r.src}).locateError(r.src, srcErr)
		}
	}
	reason := err.Error()
	message, rest, found := strings.Cut(reason, "; context: [")
	read := strings.TrimSuffix(rest, "]")
	if i := strings.LastIndex(reason, "context: ["); found && i >= 0 {
		read = reason[i+len("context: ["):]
		if tail := strings.Index(read, "]; tail: ["); tail >= 0 {
			read = read[:tail]
		}
		read = strings.TrimSuffix(read, "]")
	}
	at := len(read)
	if i := strings.Index(text, read); i > 0 {
		at += i
	}
	for _, t := range tokenize(text) { // what it stumbled over is the last token it had read
		if t.end >= at {
			at = t.start
			break
		}
	}
	if before, _, long := strings.Cut(message, "; see https://"); long {
		message = before
	}
	return &Error{column(r.src, r.sourceOffset(min(at, len(text)))), message}
}

// Filter judges events in memory.
type Filter struct {
	source string
	filter *logstorage.Filter
	time   *logstorage.Filter // what is asked of the time alone; nil when it is part of filter, or nothing
	timed  bool               // filter asks for a time among other things
	id     string
}

// errPiped is what a filter may not have.
var errPiped = errors.New("a filter is wanted here, without \"|\"")

// ParseFilter reads a filter. Relative times count from now. The error is an *Error.
func ParseFilter(text string, now time.Time) (*Filter, error) {
	w, err := prepare(text, nil)
	if err != nil {
		return nil, err
	}
	if pipe := w.current(); pipe.is("|") {
		return nil, &Error{column(w.src, pipe.start), errPiped.Error()}
	}
	f, err := logstorage.ParseFilterAtTimestamp(addChinaZone(w.out.String()), now.UnixNano())
	if err != nil {
		return nil, w.locateError(w.out.String(), err)
	}
	if err := checkTimeRanges(w.src, now); err != nil {
		return nil, err
	}
	out := &Filter{source: text, filter: f, timed: w.timed, id: w.requiredEventID()}
	if split := rewrite(w.src, true, nil); !w.hasTopLevelOr && split.timeFilters != "" {
		// The engine finds no words in a time, which is no column there. In memory it is, so it is judged apart.
		if out.filter, err = logstorage.ParseFilterAtTimestamp(addChinaZone(split.out.String()), now.UnixNano()); err == nil {
			out.time, err = logstorage.ParseFilterAtTimestamp(addChinaZone(split.timeFilters), now.UnixNano())
		}
	}
	return out, err
}

// String returns the filter as it was written.
func (f *Filter) String() string { return f.source }

// All says whether everything is chosen.
func (f *Filter) All() bool { return f.time == nil && f.filter.String() == "*" }

// ID returns the event.id that every match must have, "" when there is none: a reader can then pass over what cannot hold it.
func (f *Filter) ID() string { return f.id }

// Match says whether the row is chosen.
func (f *Filter) Match(r *Row) bool {
	if f.time == nil && f.timed {
		return f.filter.MatchRow(r.fields)
	}
	return f.filter.MatchRow(r.fields[1:]) && (f.time == nil || f.time.MatchRow(r.fields[:1]))
}
