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
	src       string
	tok       []token
	at        int
	out       strings.Builder
	copied    int    // of src
	edits     []edit // where out and src part
	depth     int
	only      string // event.id asked for outside of brackets and negations
	either    bool   // "or" stands outside of brackets
	split     bool   // times that every match must have are taken out …
	times     string // … and stand here
	timed     bool   // a time is asked for
	selective bool   // something besides time and "*" is asked for
	sealed    Sealed // nil: the store has everything in clear
	name      string // of the field that is asked for now, "" any
	names     []string
	parts     bool // a part of a value is asked for, or its order
	anywhere  bool // a filter names no field
	bad       *Error
}

// edit is a place of the source, and how many bytes longer the result is from there on.
type edit struct{ source, shift int }

// rewrite returns a query as the engine wants it.
func rewrite(src string, split bool, sealed Sealed) *rewriter {
	w := &rewriter{src: src, tok: tokens(src), split: split, sealed: sealed}
	if w.next().is("options") && w.look(1).is("(") {
		w.at++
		w.balanced()
	}
	for w.at < len(w.tok) && !w.next().is("|", ";") {
		before := w.at
		operator := w.atOperator()
		w.either = w.either || operator && w.next().is("or")
		if !operator && !w.next().is(")") {
			w.filter(false)
		}
		if w.at == before {
			w.at++
		}
	}
	w.replace(len(src), len(src), "")
	return w
}

func (w *rewriter) look(n int) token {
	if w.at+n < len(w.tok) {
		return w.tok[w.at+n]
	}
	return token{start: len(w.src), end: len(w.src), space: true}
}

func (w *rewriter) next() token { return w.look(0) }

// atOperator reports whether the next token joins two filters. "and" and "or" can also begin a name, as in or.code:5.
func (w *rewriter) atOperator() bool {
	if !w.next().is("and", "or") {
		return false
	}
	after := w.look(1)
	beginsName := after.is(":") || !after.space && after.is("+", "-", "/", ".", "$")
	expectsFilter := w.at == 0 || w.look(-1).is("(", "and", "or")
	return !beginsName || !expectsFilter
}

// replace writes the source up to start, then text in the place of what stands up to end.
func (w *rewriter) replace(start, end int, text string) {
	w.out.WriteString(w.src[w.copied:start])
	w.out.WriteString(text)
	w.copied = end
	w.edits = append(w.edits, edit{end, w.out.Len() - end})
}

// origin tells which place of the source a place of the result comes from.
func (w *rewriter) origin(at int) int {
	shift := 0
	for _, e := range w.edits {
		if at < e.source+e.shift {
			break
		}
		shift = e.shift
	}
	return max(0, min(at-shift, len(w.src)))
}

// balanced passes over brackets and all they hold.
func (w *rewriter) balanced() {
	open := 0
	for ; w.at < len(w.tok); w.at++ {
		if w.next().is("(", "[", "{") {
			open++
		} else if w.next().is(")", "]", "}") {
			if open--; open <= 0 {
				w.at++
				return
			}
		}
	}
}

// filter passes over one filter; named tells that its field stands before it.
func (w *rewriter) filter(named bool) {
	if w.depth++; w.depth > depthMax {
		w.bad = &Error{Column: column(w.src, w.next().start), Reason: fmt.Sprintf("brackets within more than %d brackets", depthMax)}
		w.at = len(w.tok)
		return
	}
	defer func() { w.depth-- }()
	first := w.next()
	switch {
	case first.is("not", "!", "-"):
		w.at++
		w.filter(named)
	case first.is("{"):
		w.balanced()
		w.selective = true
	case first.is("("):
		w.at++
		for w.at < len(w.tok) && !w.next().is(")") {
			before := w.at
			if !w.atOperator() {
				w.filter(named)
			}
			if w.at == before {
				w.at++
			}
		}
		w.at++
	case named && (w.name != "" || !w.atFieldName()): // after an empty name, the engine accepts another
		w.value()
	default:
		w.unnamed(first)
	}
}

// atFieldName reports whether a name and a colon come next.
func (w *rewriter) atFieldName() bool {
	start := w.at
	w.compound(true)
	found := w.at > start && w.next().is(":")
	w.at = start
	return found
}

// unnamed is a filter without a field so far: it names one, or is a lone word.
func (w *rewriter) unnamed(first token) {
	name := w.at
	text := w.compound(true)
	star := w.next().is("*") && (text == "" || !w.next().space)
	if star {
		w.at++
	}
	if w.next().is(":") && w.at > name {
		w.at++
		if star {
			text += "*"
		}
		w.field(text, first.start)
		return
	}
	w.at = name
	if star && text == "" && (w.look(1).space || w.look(1).is(")", "|", ";", "")) { // everything
		w.at++
		return
	}
	w.selective, w.anywhere = true, true
	w.replace(first.start, first.start, "*:")
	w.value()
}

// compound passes over a word with what is glued to it, and returns it without quotes.
func (w *rewriter) compound(name bool) string {
	if w.next().quoted() {
		w.at++
		return w.look(-1).value()
	}
	begin := w.at
	for w.at < len(w.tok) && (w.at == begin || !w.next().space) && (w.next().word() || w.next().is("+", "-", "/", ".", "$") || !name && w.next().is(":")) {
		w.at++
	}
	if w.at == begin {
		return ""
	}
	return w.src[w.tok[begin].start:w.tok[w.at-1].end]
}

// value passes over what is asked of a field.
func (w *rewriter) value() {
	start, operator := w.next().start, ""
	switch t := w.next(); {
	case t.is("(", "{"):
		w.filter(true)
		return
	case t.is("[", "*"):
		if t.is("[") {
			w.balanced()
			return
		}
		w.at++
		if w.next().space || w.next().is(")", "|", ";", "") {
			return
		}
		operator = "*"
	case t.is(">", "<", "=", "~", "!=", "!~", "=~"):
		operator = t.text
		w.at++
		if w.next().is("=") {
			operator += "="
			w.at++
		}
	}
	before := w.at
	text := w.compound(false)
	if w.at == before {
		return
	}
	switch {
	case w.next().is("(", "[") && !w.next().space && w.look(-1).word(): // a function
		if w.look(-1).is("in", "contains_any") {
			w.members()
			return
		}
		w.parts = true
		w.balanced()
	case w.next().is("*") && !w.next().space:
		w.parts = true
		w.at++
	case operator == "" || operator == "=" || operator == "!=":
		w.alike(start, operator, text)
	default:
		w.parts = true
	}
}

// field is a filter on a named field: names of ours become the engine's. start is where the name begins.
func (w *rewriter) field(name string, start int) {
	outer := w.name
	w.name, w.names = name, append(w.names, name)
	defer func() { w.name = outer }()
	value := w.next()
	if name != "_time" {
		w.selective = w.selective || !value.is("*")
	}
	known, _ := event.Lookup(name)
	_, many := known.Type()
	switch {
	case name == "_time":
		w.timed = true
		if w.time(); w.split && w.depth == 1 {
			end := w.look(-1).end
			w.times += " " + w.src[start:end]
			w.replace(start, end, "*")
		}
	case name == "message":
		w.replace(start, value.start, "_msg:")
		w.filter(true)
	case name == "event.id":
		w.event(start)
	case name == "event.severity":
		w.severity()
	case many && value.is("=", "in"):
		w.list()
	default:
		w.filter(true)
	}
}

// time passes over a range of time, whose brackets need not match.
func (w *rewriter) time() {
	sealed, parts := w.sealed, w.parts
	w.sealed = nil
	defer func() { w.sealed, w.parts = sealed, parts }()
	if w.next().is("[", "(") {
		for w.at < len(w.tok) && !w.next().is("]", ")") {
			w.at++
		}
		w.at++
	} else {
		w.value()
	}
	if w.next().is("offset") {
		w.at++
		w.compound(false)
	}
}

// event asks for one event by what people see of it: an alert's id is a column, that of others is their node and number.
func (w *rewriter) event(start int) {
	begin := w.at
	if w.next().is("=") {
		w.at++
	}
	text := w.compound(false)
	cut := strings.LastIndexByte(text, '/')
	n, err := strconv.ParseUint(text[cut+1:], 10, 64)
	if cut < 1 || err != nil {
		if w.depth == 1 && begin > 0 {
			w.only = text
		}
		w.at = begin
		w.filter(true)
		return
	}
	w.replace(start, w.look(-1).end, fmt.Sprintf("(%s:=%q event.sequence:=%d)", event.Node, text[:cut], n))
}

// id is the event.id every match must have: one is asked for, and nothing else would do.
func (w *rewriter) id() string {
	if w.either {
		return ""
	}
	return w.only
}

// grades are the severities by what people call them.
func grade(word string) (event.Severity, bool) {
	for i, names := range [...][3]string{{"低危", "low"}, {"中危", "medium"}, {"高危", "high"}, {"危急", "critical"}} {
		if strings.EqualFold(word, names[0]) || strings.EqualFold(word, names[1]) {
			return event.Severity(i + 1), true
		}
	}
	return 0, false
}

// severity passes over a filter and puts numbers in the place of grades.
func (w *rewriter) severity() {
	begin := w.at
	w.filter(true)
	for _, t := range w.tok[begin:min(w.at, len(w.tok))] {
		if g, ok := grade(t.value()); ok {
			w.replace(t.start, t.end, strconv.Itoa(int(g)))
		}
	}
}

// list asks for an item, where the engine has the whole list as one text.
func (w *rewriter) list() {
	operator := w.next()
	w.at++
	if operator.is("in") {
		w.replace(operator.start, operator.end, "json_array_contains_any")
		w.members()
		return
	}
	text := w.compound(false)
	if w.next().is("*") && !w.next().space || text == "" { // begins with: the engine's own meaning stays
		w.parts = true
		w.at++
		return
	}
	w.replace(operator.start, w.look(-1).end, "json_array_contains_any("+strconv.Quote(text)+w.further(text)+")")
}
