package logsql

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/event"
)

// depthMax bounds brackets within brackets.
const depthMax = 100

// rewriter walks over the filters of a query the way the engine's parser does, and writes them anew. What it does not understand it copies: the
// parser will complain about it.
type rewriter struct {
	src              string
	tok              []token
	pos              int
	out              strings.Builder
	copied           int    // of src
	edits            []edit // where out and src part
	depth            int
	requiredID       string // event.id asked for outside of brackets and negations
	hasTopLevelOr    bool   // "or" stands outside of brackets
	splitTimes       bool   // times that every match must have are taken out …
	timeFilters      string // … and stand here
	timed            bool   // a time is asked for
	selective        bool   // something besides time and "*" is asked for
	sealed           Sealed // nil: the store has everything in clear
	fieldName        string // of the field that is asked for now, "" any
	names            []string
	matchesSubstring bool // a part of a value is asked for, or its order
	anywhere         bool // a filter names no field
	syntaxErr        *Error
}

// edit is a place of the source, and how many bytes longer the result is from there on.
type edit struct{ source, shift int }

// rewrite returns a query as the engine wants it.
func rewrite(src string, split bool, sealed Sealed) *rewriter {
	w := &rewriter{src: src, tok: tokenize(src), splitTimes: split, sealed: sealed}
	if w.current().is("options") && w.peek(1).is("(") {
		w.pos++
		w.skipBrackets()
	}
	for w.pos < len(w.tok) && !w.current().is("|", ";") {
		before := w.pos
		operator := w.atOperator()
		w.hasTopLevelOr = w.hasTopLevelOr || operator && w.current().is("or")
		if !operator && !w.current().is(")") {
			w.rewriteFilter(false)
		}
		if w.pos == before {
			w.pos++
		}
	}
	w.replace(len(src), len(src), "")
	return w
}

func (r *rewriter) peek(n int) token {
	if r.pos+n < len(r.tok) {
		return r.tok[r.pos+n]
	}
	return token{start: len(r.src), end: len(r.src), spaceBefore: true}
}

func (r *rewriter) current() token { return r.peek(0) }

// atOperator reports whether the next token joins two filters. "and" and "or" can also begin a name, as in or.code:5.
func (r *rewriter) atOperator() bool {
	if !r.current().is("and", "or") {
		return false
	}
	after := r.peek(1)
	beginsName := after.is(":") || !after.spaceBefore && after.is("+", "-", "/", ".", "$")
	expectsFilter := r.pos == 0 || r.peek(-1).is("(", "and", "or")
	return !beginsName || !expectsFilter
}

// replace writes the source up to start, then text in the place of what stands up to end.
func (r *rewriter) replace(start, end int, text string) {
	r.out.WriteString(r.src[r.copied:start])
	r.out.WriteString(text)
	r.copied = end
	r.edits = append(r.edits, edit{end, r.out.Len() - end})
}

// sourceOffset tells which place of the source a place of the result comes from.
func (r *rewriter) sourceOffset(at int) int {
	shift := 0
	for _, e := range r.edits {
		if at < e.source+e.shift {
			break
		}
		shift = e.shift
	}
	return max(0, min(at-shift, len(r.src)))
}

// skipBrackets passes over brackets and all they hold.
func (r *rewriter) skipBrackets() {
	open := 0
	for ; r.pos < len(r.tok); r.pos++ {
		if r.current().is("(", "[", "{") {
			open++
		} else if r.current().is(")", "]", "}") {
			if open--; open <= 0 {
				r.pos++
				return
			}
		}
	}
}

// rewriteFilter passes over one filter; named tells that its field stands before it.
func (r *rewriter) rewriteFilter(named bool) {
	if r.depth++; r.depth > depthMax {
		r.syntaxErr = &Error{Column: column(r.src, r.current().start), Reason: fmt.Sprintf("brackets within more than %d brackets", depthMax)}
		r.pos = len(r.tok)
		return
	}
	defer func() { r.depth-- }()
	first := r.current()
	switch {
	case first.is("not", "!", "-"):
		r.pos++
		r.rewriteFilter(named)
	case first.is("{"):
		r.skipBrackets()
		r.selective = true
	case first.is("("):
		r.pos++
		for r.pos < len(r.tok) && !r.current().is(")") {
			before := r.pos
			if !r.atOperator() {
				r.rewriteFilter(named)
			}
			if r.pos == before {
				r.pos++
			}
		}
		r.pos++
	case named && (r.fieldName != "" || !r.atFieldName()): // after an empty name, the engine accepts another
		r.rewriteValue()
	default:
		r.rewriteFieldOrWord(first)
	}
}

// atFieldName reports whether a name and a colon come next.
func (r *rewriter) atFieldName() bool {
	start := r.pos
	r.readCompound(true)
	found := r.pos > start && r.current().is(":")
	r.pos = start
	return found
}

// rewriteFieldOrWord is a filter without a field so far: it names one, or is a lone word.
func (r *rewriter) rewriteFieldOrWord(first token) {
	name := r.pos
	text := r.readCompound(true)
	star := r.current().is("*") && (text == "" || !r.current().spaceBefore)
	if star {
		r.pos++
	}
	if r.current().is(":") && r.pos > name {
		r.pos++
		if star {
			text += "*"
		}
		r.rewriteField(text, first.start)
		return
	}
	r.pos = name
	if star && text == "" && (r.peek(1).spaceBefore || r.peek(1).is(")", "|", ";", "")) { // everything
		r.pos++
		return
	}
	r.selective, r.anywhere = true, true
	r.replace(first.start, first.start, "*:")
	r.rewriteValue()
}

// readCompound passes over a word with what is glued to it, and returns it without quotes.
func (r *rewriter) readCompound(name bool) string {
	if r.current().isQuoted() {
		r.pos++
		return r.peek(-1).value()
	}
	begin := r.pos
	for r.pos < len(r.tok) && (r.pos == begin || !r.current().spaceBefore) && (r.current().isWord() || r.current().is("+", "-", "/", ".", "$") || !name && r.current().is(":")) {
		r.pos++
	}
	if r.pos == begin {
		return ""
	}
	return r.src[r.tok[begin].start:r.tok[r.pos-1].end]
}

// rewriteValue passes over what is asked of a field.
func (r *rewriter) rewriteValue() {
	start, operator := r.current().start, ""
	switch t := r.current(); {
	case t.is("(", "{"):
		r.rewriteFilter(true)
		return
	case t.is("[", "*"):
		if t.is("[") {
			r.skipBrackets()
			return
		}
		r.pos++
		if r.current().spaceBefore || r.current().is(")", "|", ";", "") {
			return
		}
		operator = "*"
	case t.is(">", "<", "=", "~", "!=", "!~", "=~"):
		operator = t.text
		r.pos++
		if r.current().is("=") {
			operator += "="
			r.pos++
		}
	}
	before := r.pos
	text := r.readCompound(false)
	if r.pos == before {
		return
	}
	switch {
	case r.current().is("(", "[") && !r.current().spaceBefore && r.peek(-1).isWord(): // a function
		if r.peek(-1).is("in", "contains_any") {
			r.rewriteValueList()
			return
		}
		r.matchesSubstring = true
		r.skipBrackets()
	case r.current().is("*") && !r.current().spaceBefore:
		r.matchesSubstring = true
		r.pos++
	case operator == "" || operator == "=" || operator == "!=":
		r.addEncryptedAlternatives(start, operator, text)
	default:
		r.matchesSubstring = true
	}
}

// rewriteField is a filter on a named field: names of ours become the engine's. start is where the name begins.
func (r *rewriter) rewriteField(name string, start int) {
	outer := r.fieldName
	r.fieldName, r.names = name, append(r.names, name)
	defer func() { r.fieldName = outer }()
	value := r.current()
	if name != "_time" {
		r.selective = r.selective || !value.is("*")
	}
	known, _ := event.Lookup(name)
	_, isList := known.Type()
	switch {
	case name == "_time":
		r.timed = true
		if r.skipTimeRange(); r.splitTimes && r.depth == 1 {
			end := r.peek(-1).end
			r.timeFilters += " " + r.src[start:end]
			r.replace(start, end, "*")
		}
	case name == "message":
		r.replace(start, value.start, "_msg:")
		r.rewriteFilter(true)
	case name == "event.id":
		r.rewriteEventID(start)
	case name == "event.severity":
		r.rewriteSeverity()
	case isList && value.is("=", "in"):
		r.rewriteListFilter()
	default:
		r.rewriteFilter(true)
	}
}

// skipTimeRange passes over a range of time, whose brackets need not match.
func (r *rewriter) skipTimeRange() {
	sealed, parts := r.sealed, r.matchesSubstring
	r.sealed = nil
	defer func() { r.sealed, r.matchesSubstring = sealed, parts }()
	if r.current().is("[", "(") {
		for r.pos < len(r.tok) && !r.current().is("]", ")") {
			r.pos++
		}
		r.pos++
	} else {
		r.rewriteValue()
	}
	if r.current().is("offset") {
		r.pos++
		r.readCompound(false)
	}
}

// rewriteEventID asks for one event by what people see of it: an alert's id is a column, that of others is their node and number.
func (r *rewriter) rewriteEventID(start int) {
	begin := r.pos
	if r.current().is("=") {
		r.pos++
	}
	text := r.readCompound(false)
	cut := strings.LastIndexByte(text, '/')
	n, err := strconv.ParseUint(text[cut+1:], 10, 64)
	if cut < 1 || err != nil {
		if r.depth == 1 && begin > 0 {
			r.requiredID = text
		}
		r.pos = begin
		r.rewriteFilter(true)
		return
	}
	r.replace(start, r.peek(-1).end, fmt.Sprintf("(%s:=%q event.sequence:=%d)", event.Node, text[:cut], n))
}

// requiredEventID is the event.id every match must have: one is asked for, and nothing else would do.
func (r *rewriter) requiredEventID() string {
	if r.hasTopLevelOr {
		return ""
	}
	return r.requiredID
}

// grades are the severities by what people call them.
func parseSeverity(word string) (event.Severity, bool) {
	for i, names := range [...][3]string{{"低危", "low"}, {"中危", "medium"}, {"高危", "high"}, {"危急", "critical"}} {
		if strings.EqualFold(word, names[0]) || strings.EqualFold(word, names[1]) {
			return event.Severity(i + 1), true
		}
	}
	return 0, false
}

// rewriteSeverity passes over a filter and puts numbers in the place of grades.
func (r *rewriter) rewriteSeverity() {
	begin := r.pos
	r.rewriteFilter(true)
	for _, t := range r.tok[begin:min(r.pos, len(r.tok))] {
		if g, ok := parseSeverity(t.value()); ok {
			r.replace(t.start, t.end, strconv.Itoa(int(g)))
		}
	}
}

// rewriteListFilter asks for an item, where the engine has the whole list as one text.
func (r *rewriter) rewriteListFilter() {
	operator := r.current()
	r.pos++
	if operator.is("in") {
		r.replace(operator.start, operator.end, "json_array_contains_any")
		r.rewriteValueList()
		return
	}
	text := r.readCompound(false)
	if r.current().is("*") && !r.current().spaceBefore || text == "" { // begins with: the engine's own meaning stays
		r.matchesSubstring = true
		r.pos++
		return
	}
	r.replace(operator.start, r.peek(-1).end, "json_array_contains_any("+strconv.Quote(text)+r.encryptedListItems(text)+")")
}
