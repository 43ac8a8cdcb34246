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

// textMax is the maximum length of a search before its expansion, in bytes.
const textMax = 64 << 10

// maxPlainBytes limits a query in plain LogsQL. A short term may expand to dozens of times its length.
const maxPlainBytes = 768 << 10

// Error describes an invalid query.
type Error struct {
	Column int // in characters, from 1
	Reason string
}

// Error returns the column and the reason.
func (e *Error) Error() string { return fmt.Sprintf("query, column %d: %s", e.Column, e.Reason) }

// column converts a byte offset in s to a column, counted in characters from 1.
func column(s string, offset int) int { return utf8.RuneCountInString(s[:offset]) + 1 }

// Query is a validated LogsQL query, rewritten for the storage engine (VictoriaLogs).
type Query struct {
	Text      string // the text to send to the engine
	Piped     bool   // it has pipes, which compute something from the rows
	Selective bool   // it filters on something other than time
	From, To  int64  // its time range in ns; the minimum and maximum int64 where it is unbounded

	FieldNames       []string // fields that it names before the first "|"; "x*" means all with that prefix
	ReadsOtherFields bool     // it may read other fields too, through a bare word, a subquery or a comparison of fields
	MatchesSubstring bool     // it matches substrings or compares order, which cannot work on encrypted values
}

// Parse validates a query and rewrites it for the engine. Relative times count from now. encryptedTerms maps search
// terms to their encrypted forms, and is nil if the store encrypts no values. The error is an *Error.
func Parse(text string, now time.Time, encryptedTerms Sealed) (*Query, error) {
	rw, err := prepare(text, encryptedTerms)
	if err != nil {
		return nil, err
	}
	// The rewriter has stopped after the filter, so its current token is the first pipe, if there is one. addChinaZone
	// gives times without a zone the offset UTC+8.
	q := &Query{
		Text:             addChinaZone(rw.out.String()),
		Piped:            rw.current().is("|"),
		Selective:        rw.selective,
		FieldNames:       rw.fieldNames,
		MatchesSubstring: rw.matchesSubstring,
	}
	// FieldNames covers only the fields that the filter names directly. A bare word is a search term without a field
	// name. Pipes ("|") and a leading options(...) can refer to further fields, and the *_field filters compare a field
	// with a second one.
	q.ReadsOtherFields = rw.hasBareWord ||
		slices.ContainsFunc(rw.tokens, func(t token) bool {
			return t.is("|", "options", "eq_field", "le_field", "lt_field")
		})
	checked := omitRegexps(q.Text)
	parsed, err := logstorage.ParseQueryAtTimestamp(checked, now.UnixNano())
	if err != nil && checked != q.Text { // the error must quote the real text
		parsed, err = logstorage.ParseQueryAtTimestamp(q.Text, now.UnixNano())
	}
	if err != nil {
		return nil, rw.locateError(q.Text, err)
	}
	if err := checkTimeRanges(rw.src, now); err != nil {
		return nil, err
	}
	q.From, q.To = parsed.GetFilterTimeRange()
	return q, nil
}

// prepare rewrites a query. An empty query matches everything.
func prepare(text string, encryptedTerms Sealed) (*rewriter, error) {
	switch {
	case len(text) > maxPlainBytes:
		return nil, &Error{Column: 1, Reason: fmt.Sprintf("longer than %d bytes", maxPlainBytes)}
	case !utf8.ValidString(text):
		return nil, &Error{Column: 1, Reason: "not UTF-8"}
	case strings.TrimSpace(text) == "":
		text = "*"
	}
	rw := rewrite(text, encryptedTerms)
	if rw.syntaxErr != nil {
		return nil, rw.syntaxErr
	}
	if err := checkRegexpCost(text, rw.tokens); err != nil {
		return nil, err
	}
	return rw, nil
}

// locateError converts an error of the engine's parser into an *Error with a column. It finds the column from the
// parser's message, which quotes up to 50 bytes of the text read last.
func (r *rewriter) locateError(text string, err error) error {
	// The query was rewritten. Report the error of the original query if it has one too, so that the message does not
	// quote text that the rewriting added.
	if text != r.src {
		if _, srcErr := logstorage.ParseQuery(r.src); srcErr != nil {
			return (&rewriter{cursor: cursor{src: r.src}}).locateError(r.src, srcErr)
		}
	}
	// The message ends in "; context: [TEXT]", which may be followed by "; tail: [...]". If it has several contexts,
	// the last one is used.
	reason := err.Error()
	message, rest, found := strings.Cut(reason, "; context: [")
	lastRead := strings.TrimSuffix(rest, "]")
	// Take lastRead from the last context instead of the first, and cut off the tail.
	if i := strings.LastIndex(reason, "context: ["); found && i >= 0 {
		lastRead = reason[i+len("context: ["):]
		if tail := strings.Index(lastRead, "]; tail: ["); tail >= 0 {
			lastRead = lastRead[:tail]
		}
		lastRead = strings.TrimSuffix(lastRead, "]")
	}
	// The parser stopped at the end of lastRead. Find the offset of that point in text.
	stopOffset := len(lastRead)
	if i := strings.Index(text, lastRead); i > 0 {
		stopOffset += i
	}
	for _, t := range tokenize(text) { // the offending token is the last one that the parser read
		if t.end >= stopOffset {
			stopOffset = t.start
			break
		}
	}
	if before, _, hasLink := strings.Cut(message, "; see https://"); hasLink {
		message = before
	}
	sourceOffset := r.sourceOffset(min(stopOffset, len(text)))
	return &Error{Column: column(r.src, sourceOffset), Reason: message}
}

// Filter evaluates a query against events in memory.
type Filter struct {
	source string
	filter rowMatcher
	match  func(*Row) bool
	id     string
}

// rowMatcher is a *logstorage.Filter. As an interface, it spares every importer the compilation of the generic types in
// the storage engine.
type rowMatcher interface {
	MatchRow(row []logstorage.Field) bool
	String() string
}

// errPiped reports a pipe in a filter, where none is allowed.
var errPiped = errors.New("a filter is wanted here, without \"|\"")

// ParseFilter parses a query without pipes. Relative times count from now. The error is an *Error.
func ParseFilter(text string, now time.Time) (*Filter, error) {
	filter, rw, err := compileText(text, now)
	if err != nil {
		return nil, err
	}
	f := &Filter{source: text, filter: filter, id: rw.requiredEventID()}
	f.match = func(r *Row) bool { return filter.MatchRow(r.fields[1:]) } // the first field is _time
	if !rw.hasTimeFilter && !slices.ContainsFunc(rw.fieldNames, isLedgerField) {
		return f, nil
	}
	s, err := readPlain(text)
	if err != nil {
		return nil, err
	}
	f.match, err = compileTree(s.Filter, now)
	return f, err
}

// compileText returns the engine's filter for a query without pipes, and the rewriter that has prepared it.
func compileText(text string, now time.Time) (rowMatcher, *rewriter, error) {
	rw, err := prepare(text, nil)
	if err != nil {
		return nil, nil, err
	}
	if pipe := rw.current(); pipe.is("|") {
		return nil, nil, &Error{Column: column(rw.src, pipe.start), Reason: errPiped.Error()}
	}
	filter, err := logstorage.ParseFilterAtTimestamp(addChinaZone(rw.out.String()), now.UnixNano())
	if err != nil {
		return nil, nil, rw.locateError(rw.out.String(), err)
	}
	return filter, rw, checkTimeRanges(rw.src, now)
}

// Compile returns the filter of a search without pipes. Relative times count from now. The error is an *Error.
func (e Expansion) Compile(now time.Time) (*Filter, error) {
	if e.Err != nil {
		return nil, e.Err
	}
	if e.Search != nil && len(e.Search.Pipes) > 0 {
		return nil, errorAt(e.Search.input, e.Search.Pipes[0].start, "%v", errPiped)
	}
	return ParseFilter(e.Text, now)
}

// ParseDuration returns the nanoseconds of a duration as the engine reads it, such as 1h30m or 2d.
func ParseDuration(text string) (nanoseconds int64, ok bool) {
	return logstorage.TryParseDuration(text)
}

// String returns the filter as it was written.
func (f *Filter) String() string { return f.source }

// MatchesAll reports whether the filter matches every event.
func (f *Filter) MatchesAll() bool { return f.filter.String() == "*" }

// ID returns the event.id that every match must have, or "" if the filter requires no particular ID. Readers use it to
// skip data that cannot contain that event.
func (f *Filter) ID() string { return f.id }

// Match reports whether the row matches the filter.
func (f *Filter) Match(r *Row) bool { return f.match(r) }
