package logsql

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
)

// typedPrefix begins the comment in which an expanded query keeps the user's original input. It also prevents a second
// expansion.
const typedPrefix = "#typed: "

// Expansion is a user's query translated into plain LogsQL, which Parse understands in every release.
type Expansion struct {
	Text          string   // for Parse and ParseFilter; the original input if it needs no change or is invalid
	Normalized    string   // the input with ASCII punctuation, and without the Chinese names of fields
	UnknownFields []string // non-standard fields that the query names
	Fields        []string // all fields that the filters name, without wildcards and those that every record has
	// MayMatchWithoutFields is set if a result does not prove that a record has all of Fields, as with "or" and "not".
	MayMatchWithoutFields bool
	// NarrowNegations lists the negated Chinese words and networks. They are not widened (see Expand), so they exclude
	// whole words only.
	NarrowNegations []string
	Err             error // an *Error, whose column refers to the original input

	valid bool // the input is valid LogsQL as it was typed
}

// Expand rewrites a query so that it matches as users expect. It corrects punctuation and comparisons, and widens
// search terms: each gets alternatives that also find it inside longer text or in other spellings. The result matches
// at least the events that the original text does: every term stays as one alternative, and negated terms are not
// widened.
//
// The Chinese names of fields are replaced first, and the result counts as the user's input. Sites of earlier releases
// expand that input again for some searches, and do not know those names.
func Expand(text string) Expansion {
	if strings.HasPrefix(text, typedPrefix) {
		return Expansion{Text: text, Normalized: text}
	}
	labelFix := replaceLabels(text)
	x := expandInput(labelFix.out.String())
	var queryErr *Error
	if labelFix.out.String() != text && errors.As(x.Err, &queryErr) {
		// A query that is valid only with a sender's own field of that name, such as 时间:今天, keeps that meaning.
		if _, err := Parse(text, time.Now(), nil); err == nil {
			return expandInput(text)
		}
		x.Text = text
		offset := labelFix.sourceOffset(offsetOfColumn(labelFix.out.String(), queryErr.Column))
		x.Err = &Error{Column: column(text, offset), Reason: queryErr.Reason}
	}
	return x
}

// offsetOfColumn is the inverse of column.
func offsetOfColumn(s string, column int) int {
	for offset := range s {
		column--
		if column <= 0 {
			return offset
		}
	}
	return len(s)
}

// expandInput is Expand for a query without the Chinese names of fields.
func expandInput(text string) Expansion {
	x := Expansion{Text: text, Normalized: text}
	_, x.Err = Parse(text, time.Now(), nil)
	if len(text) > textMax {
		return x
	}
	validAsTyped := x.Err == nil
	punctuationFix := &rewriter{src: text}
	if !validAsTyped {
		punctuationFix = normalizePunctuation(text)
		x.Normalized = punctuationFix.out.String()
		x.Err = remainingError(x.Normalized, validAsTyped, punctuationFix)
	}
	if x.Err != nil {
		return x
	}
	// The corrected query is valid. Run the expander on it with widening turned on.
	const widen = true
	e := expand(x.Normalized, validAsTyped, widen)
	x.UnknownFields = e.unknownFields
	x.Fields = e.fields
	x.MayMatchWithoutFields = slices.ContainsFunc(e.tokens, func(t token) bool {
		return t.is("or", "not", "!", "-", "!=", "!~", "|", `""`, "''")
	})
	x.NarrowNegations = e.narrowNegations
	x.valid = validAsTyped
	if plain := e.out.String(); plain != text {
		x.Text = typedPrefix + strconv.Quote(text) + "\n" + plain
		if _, err := Parse(x.Text, time.Now(), nil); err != nil { // it has grown too long or too deep
			x.Text = text
			if !validAsTyped {
				x.Err = &Error{Column: 1, Reason: "too long or too deeply nested"}
			}
		}
	}
	return x
}

// remainingError returns the error that a query still has after its punctuation and comparisons are corrected. text is
// the output of punctuationFix, the rewriter that corrected the punctuation. The error's column is mapped back through
// both corrections to the original input.
func remainingError(text string, validAsTyped bool, punctuationFix *rewriter) error {
	const widen = false
	e := expand(text, validAsTyped, widen)
	plain := e.out.String()
	_, err := Parse(plain, time.Now(), nil)
	var queryErr *Error
	if !errors.As(err, &queryErr) {
		return err
	}
	inputOffset := punctuationFix.sourceOffset(e.sourceOffset(offsetOfColumn(plain, queryErr.Column)))
	return &Error{Column: column(punctuationFix.src, inputOffset), Reason: queryErr.Reason}
}

// OriginalInput returns the user's original input if text is the Text of an Expansion, and otherwise text itself.
func OriginalInput(text string) string {
	if rest, ok := strings.CutPrefix(text, typedPrefix); ok {
		line, _, _ := strings.Cut(rest, "\n")
		if typed, err := strconv.Unquote(line); err == nil {
			return typed
		}
	}
	return text
}

// expander rewrites the filters before the first "|" for Expand.
type expander struct {
	rewriter
	validSource     bool // the source is already valid LogsQL, so its meaning must be kept
	widen           bool // if false, only invalid syntax is corrected
	fields          []string
	unknownFields   []string
	narrowNegations []string

	ipv6Texts int // number of IPv6 networks so far that are also matched inside text

	// The remaining fields serve Indexed, which expands a query again so that the engine's bloom filters speed it up.
	useIndex       bool // put a bloom filter lookup (see bloomPrefilter) before each case-insensitive word
	addedPrefilter bool // at least one such lookup was added
	// mayMatchWordsField is set if a filter might accidentally match WordsField. That is the internal column of word
	// hashes which the bloom filter lookups use. A match can happen if the filter applies to several fields and is not
	// plain text.
	mayMatchWordsField bool
}

// expand runs an expander over src. valid means that src is already valid LogsQL. With widen, search terms also get the
// alternatives of widenedFilter; without it, only invalid syntax is corrected.
func expand(src string, valid, widen bool) *expander {
	e := &expander{rewriter: rewriter{src: src, tokens: tokenize(src)}, validSource: valid, widen: widen}
	e.expandFilters()
	return e
}

func (e *expander) expandFilters() {
	// Skip a leading options(…) clause, which holds no filters.
	if e.current().is("options") && e.peek(1).is("(") {
		e.pos++
		e.skipBrackets()
	}
	const anyField, negated = "", false
	e.expandTerms(anyField, negated, "|", ";")
	// Copy the rest of the source to the output.
	e.replace(len(e.src), len(e.src), "")
}

// expandTerms expands filters until it reaches one of stopTokens. field is the field that they apply to, or "" for any
// field.
func (e *expander) expandTerms(field string, negated bool, stopTokens ...string) {
	for e.pos < len(e.tokens) && !e.current().is(stopTokens...) {
		before := e.pos
		if !e.current().is("and", "or", ")") {
			e.expandTerm(field, negated)
		}
		if e.pos == before {
			e.pos++
		}
	}
}

// expandTerm consumes and expands one filter. field is the field that it applies to, or "" if no field name has been
// read yet. negated is true under an odd number of negations.
func (e *expander) expandTerm(field string, negated bool) {
	if e.depth >= depthMax { // too deeply nested: stop here, and let Parse report the error
		e.pos = len(e.tokens)
		return
	}
	e.depth++
	defer func() { e.depth-- }()
	switch first := e.current(); {
	case first.is("not", "!", "-"):
		e.pos++
		e.expandTerm(field, !negated)
	case first.is("{"): // a stream filter, which is left unchanged
		e.skipBrackets()
	case first.is("("):
		e.pos++
		e.expandTerms(field, negated, ")")
		e.pos++
	default:
		if consumed := e.expandIPv6(field, negated); consumed {
			return
		}
		if field == "" {
			if consumed := e.expandFieldFilter(negated); consumed {
				return
			}
		}
		e.expandValue(field, negated)
	}
}

// expandIPv6 rewrites an unquoted IPv6 address or network, which LogsQL would read as a field name or reject. It
// reports whether it found one.
func (e *expander) expandIPv6(field string, negated bool) bool {
	begin, start := e.pos, e.current().start
	text := e.readAddress()
	if !isIPv6(text) {
		e.pos = begin
		return false
	}
	filter := strconv.Quote(text)
	_, isNetwork := networkOf(text)
	// The address normally becomes a quoted phrase. But if the whole query is valid, the unquoted text already has a
	// meaning in LogsQL, which must be kept. A negated term is then left unchanged. After a field name, the text stays
	// unquoted. Elsewhere, both forms become alternatives, provided that the unquoted text is a valid filter by itself.
	_, err := Parse(text, time.Time{}, nil)
	validAlone := err == nil
	switch {
	case e.validSource && negated:
		e.recordNarrowNegation(text)
		return true
	case e.validSource && field != "":
		filter = text
	case e.validSource && validAlone:
		filter = text + " or " + filter
	}
	if e.widen || isNetwork {
		filter = joinOr(filter, e.widenedFilter(field, text, false /* prefix */))
	}
	e.replace(start, e.peek(-1).end, filter)
	return true
}

// readAddress consumes and returns a run of words and address punctuation without spaces between them.
func (e *expander) readAddress() string {
	begin := e.pos
	for ; e.pos < len(e.tokens); e.pos++ {
		t := e.current()
		afterSpace := e.pos > begin && t.spaceBefore
		inAddress := t.isWord() || t.is(":", ".", "/")
		if afterSpace || !inAddress {
			break
		}
	}
	if e.pos == begin {
		return ""
	}
	return e.src[e.tokens[begin].start:e.peek(-1).end]
}

// expandFieldFilter expands a filter that begins with a field name, and reports whether it found one.
func (e *expander) expandFieldFilter(negated bool) bool {
	begin := e.pos
	name := e.readCompound(true /* isFieldName */)
	if e.current().is("*") && (name == "" || !e.current().spaceBefore) {
		e.pos++
		name += "*"
	}
	operator := e.current()
	switch {
	case e.pos == begin: // there is no name
		return false
	case operator.is(":"):
		e.pos++
		e.recordField(name)
		e.mayMatchWordsField = e.mayMatchWordsField || strings.HasSuffix(name, "*")
		if name == "_time" {
			e.skipTimeRange()
		} else {
			// Column returns the name under which the field is stored.
			e.expandTerm(Column(name), negated)
		}
		return true
	case e.atComparison(name, begin, negated):
		e.expandComparison(name, e.tokens[begin].start)
		return true
	}
	e.pos = begin
	return false
}

// atComparison reports whether the current token is the operator of a comparison such as "name = value". The name has
// just been read, and nameIndex is the index of its first token.
func (e *expander) atComparison(name string, nameIndex int, negated bool) bool {
	operator := e.current()
	if !operator.is("=", "!=", ">", "<") || strings.HasSuffix(name, "*") {
		return false
	}
	if !e.validSource {
		// In an invalid query it is a comparison, unless the name is unknown and the operator is attached only to the
		// value, as in "word =value".
		attachedOnlyToValue := operator.spaceBefore && !e.peek(1).spaceBefore
		return !attachedOnlyToValue || isStandardField(name)
	}
	// In a valid query, it is a comparison only for a standard field that is not negated. In LogsQL, "not a = b"
	// negates a alone.
	followsNegation := nameIndex > 0 && e.tokens[nameIndex-1].is("not", "!", "-")
	return !negated && !followsNegation && isStandardField(name)
}

// expandComparison rewrites field=value, field!=value and field>value as LogsQL. start is the offset of the field name.
func (e *expander) expandComparison(name string, start int) {
	e.recordField(name)
	fieldAsTyped, operator := e.src[start:e.peek(-1).end], e.current().text
	e.pos++
	if e.current().is("=") && !e.current().spaceBefore {
		e.pos++
		if operator == ">" || operator == "<" {
			operator += "="
		}
	}
	begin := e.pos
	if e.current().isQuoted() {
		e.pos++
	} else {
		// An unquoted value runs up to the next space, bracket, separator or quote.
		for ; e.pos < len(e.tokens); e.pos++ {
			t := e.current()
			afterSpace := e.pos > begin && t.spaceBefore
			if afterSpace || t.is("(", ")", "|", ";") || t.isQuoted() {
				break
			}
		}
	}
	if e.pos == begin { // no value: Parse reports the error
		return
	}
	end := e.peek(-1).end
	text, quoted := e.src[e.tokens[begin].start:end], e.tokens[begin].isQuoted()
	if quoted {
		text = e.tokens[begin].value()
	}
	var filter string
	withoutStars := strings.Trim(text, "*")
	switch {
	// The cases are, in order: an ordering comparison, an exact value, any value (*), a substring (*x*) and a prefix
	// (x*).
	case operator != "=" && operator != "!=":
		filter = operator + e.src[e.tokens[begin].start:end]
	case quoted || !strings.HasSuffix(text, "*"):
		filter = joinOr("="+strconv.Quote(text), e.networkFilter(name, text, true /* wholeValue */))
	case withoutStars == "":
		filter = "*"
	case strings.HasPrefix(text, "*"):
		filter = "*" + strconv.Quote(withoutStars) + "*"
	default:
		filter = "=" + strconv.Quote(withoutStars) + "*"
	}
	filter = fieldAsTyped + ":" + filter
	if operator == "!=" {
		filter = "!(" + filter + ")"
	}
	if e.validSource { // "a = b" is valid LogsQL for the word a and the exact value b, so keep that meaning too
		e.mayMatchWordsField = true
		filter = joinOr(e.src[start:end], filter)
	}
	e.replace(start, end, filter)
}

// expandValue consumes the condition on a field, and widens it if it is a word, a phrase, a prefix or a network.
func (e *expander) expandValue(field string, negated bool) {
	// a filter function such as in(…); a space may precede the bracket
	if e.peek(1).is("(", "[") && e.current().is(filterFunctions()...) {
		e.mayMatchWordsField = e.mayMatchWordsField || field == ""
		e.pos++
		e.skipBrackets()
		return
	}
	begin, start := e.pos, e.current().start
	// Find the end of the condition by letting the embedded rewriter consume it. Then read the condition again from its
	// start.
	e.rewriteValue()
	end := e.pos
	e.pos = begin
	exact := e.current().is("=")
	if exact {
		e.pos++
	}
	text := e.readCompound(false /* isFieldName */)
	isPrefix := e.pos == end-1 && e.current().is("*")
	// The value is plain text if the word or phrase, with an optional trailing "*", is the whole condition.
	isPlainText := e.pos == end || isPrefix
	if field == "" {
		// A filter on all fields might match WordsField if it is blank or not plain text, unless it is a bare "*".
		isBlank := strings.TrimSpace(text) == ""
		isBareStar := end == begin+1 && e.tokens[begin].is("*")
		if (isBlank || !isPlainText) && !isBareStar {
			e.mayMatchWordsField = true
		}
	}
	e.pos = end
	if !isPlainText || text == "" || !e.widen {
		return
	}
	widened := e.widenedFilter(field, text, isPrefix)
	// An exact match (=) is widened only if it names a network or an address.
	if exact {
		widened = ""
		if !isPrefix {
			widened = e.networkFilter(field, text, true /* wholeValue */)
		}
	}
	if widened == "" { // the value has no alternatives
		return
	}
	if negated {
		e.recordNarrowNegation(text)
		return
	}
	if _, isNetwork := networkOf(text); e.useIndex && field == "" && !isNetwork {
		if prefilter := bloomPrefilter(text, isPrefix); prefilter != "" {
			widened = prefilter + " " + widened
			e.addedPrefilter = true
		}
	}
	endOffset := e.peek(-1).end
	e.replace(start, endOffset, joinOr(e.src[start:endOffset], widened))
}

// filterFunctions returns the names of the engine's filters that take arguments.
func filterFunctions() []string {
	return strings.Fields(`contains_all contains_any contains_common_case eq_field equals_common_case exact i in ipv4_range ipv6_range json_array_contains_any
		le_field len_range lt_field pattern_match pattern_match_full pattern_match_prefix pattern_match_suffix range re seq string_range value_type`)
}

// recordNarrowNegation records a negated Chinese word or network for Expansion.NarrowNegations. Negated terms are not
// widened, so they exclude fewer events than the user may expect.
func (e *expander) recordNarrowNegation(text string) {
	if _, isNetwork := networkOf(text); (isNetwork || hasHan(text)) && !slices.Contains(e.narrowNegations, text) {
		e.narrowNegations = append(e.narrowNegations, text)
	}
}

// recordField records name for Expansion.Fields, and for Expansion.UnknownFields if stored events may not have it.
func (e *expander) recordField(name string) {
	// Most logs have no message field, only their original line.
	mayBeAbsent := !isStandardField(name) || name == "message"
	isWildcard := strings.HasSuffix(name, "*")
	if !isWildcard && !slices.Contains(builtinFields, name) && !slices.Contains(e.fields, name) {
		e.fields = append(e.fields, name)
	}
	if mayBeAbsent && !isWildcard && !slices.Contains(e.unknownFields, name) {
		e.unknownFields = append(e.unknownFields, name)
	}
}

// isStandardField reports whether name is in the standard field list or is built into the engine.
func isStandardField(name string) bool {
	_, known := event.Lookup(name)
	return known || name == "event.severity" || slices.Contains(builtinFields, name)
}

// builtinFields are part of every record. The list is read-only.
var builtinFields = []string{"_time", "_msg", "_stream", "_stream_id", "event.id", "event.dataset", "event.sequence"}

func joinOr(filter, alternative string) string {
	if alternative == "" {
		return filter
	}
	return "(" + filter + " or " + alternative + ")"
}
