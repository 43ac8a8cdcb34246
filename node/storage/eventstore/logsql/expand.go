package logsql

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
)

// typedMark begins the comment in which an expanded query keeps what was typed. It also prevents a second expansion.
const typedMark = "#typed: "

// Expansion is a query as people type it, written in the plain LogsQL that Parse and every release understand.
type Expansion struct {
	Text    string   // for Parse and ParseFilter; what was typed, if that needs no change or has a mistake
	Signs   string   // what was typed, with ASCII signs for full-width ones
	Unknown []string // fields it names that are not standard
	Narrow  []string // Chinese words and networks after a negation, which exclude whole words only
	Err     error    // an *Error, with its column in what was typed

	valid bool // what was typed is LogsQL as it stands
}

// Expand makes a query find what people expect. It finds at least what Parse makes of the same text: every term stays as one alternative, and negated
// terms are not widened.
func Expand(text string) Expansion {
	x := Expansion{Text: text, Signs: text}
	if strings.HasPrefix(text, typedMark) {
		return x
	}
	_, x.Err = Parse(text, time.Now(), nil)
	if len(text) > textMax {
		return x
	}
	valid, signs := x.Err == nil, &rewriter{src: text}
	if !valid {
		signs = asciiSigns(text)
		x.Signs = signs.out.String()
		x.Err = mistake(x.Signs, valid, signs)
	}
	if x.Err != nil {
		return x
	}
	e := expand(x.Signs, valid, true)
	x.Unknown, x.Narrow, x.valid = e.unknown, e.narrow, valid
	if plain := e.out.String(); plain != text {
		x.Text = typedMark + strconv.Quote(text) + "\n" + plain
		if _, err := Parse(x.Text, time.Now(), nil); err != nil { // it has grown too long or too deep
			x.Text = text
			if !valid {
				x.Err = &Error{1, "too long or too deeply nested"}
			}
		}
	}
	return x
}

// mistake returns what is still wrong with a query when its signs and comparisons are put right.
func mistake(text string, valid bool, signs *rewriter) error {
	e := expand(text, valid, false)
	plain := e.out.String()
	_, err := Parse(plain, time.Now(), nil)
	var wrong *Error
	if !errors.As(err, &wrong) {
		return err
	}
	runes := []rune(plain)
	at := len(string(runes[:min(wrong.Column-1, len(runes))]))
	return &Error{column(signs.src, signs.origin(e.origin(at))), wrong.Reason}
}

// Typed returns what was typed for the Text of an Expansion, and any other query as it is.
func Typed(text string) string {
	if rest, ok := strings.CutPrefix(text, typedMark); ok {
		line, _, _ := strings.Cut(rest, "\n")
		if typed, err := strconv.Unquote(line); err == nil {
			return typed
		}
	}
	return text
}

// expander walks over the filters before the first "|".
type expander struct {
	rewriter
	valid   bool // the source is LogsQL as it stands, so its meaning must be kept
	widen   bool // false: only put right what is not LogsQL
	unknown []string
	narrow  []string

	ipv6Texts int // IPv6 networks so far that apply to text

	index    bool // put candidates before each word that is searched in any case
	indexed  bool // that was done at least once
	anyValue bool // a filter on several fields is more than a text, so it might match WordsField
}

func expand(src string, valid, widen bool) *expander {
	e := &expander{rewriter: rewriter{src: src, tok: tokens(src)}, valid: valid, widen: widen}
	e.filters()
	return e
}

func (e *expander) filters() {
	if e.next().is("options") && e.look(1).is("(") {
		e.at++
		e.balanced()
	}
	e.terms("", false, "|", ";")
	e.replace(len(e.src), len(e.src), "")
}

// terms passes over filters up to one of the signs. name is their field, "" any.
func (e *expander) terms(name string, negated bool, until ...string) {
	for e.at < len(e.tok) && !e.next().is(until...) {
		before := e.at
		if !e.next().is("and", "or", ")") {
			e.term(name, negated)
		}
		if e.at == before {
			e.at++
		}
	}
}

func (e *expander) term(name string, negated bool) {
	if e.depth >= depthMax { // Parse refuses it
		e.at = len(e.tok)
		return
	}
	e.depth++
	defer func() { e.depth-- }()
	switch first := e.next(); {
	case first.is("not", "!", "-"):
		e.at++
		e.term(name, !negated)
	case first.is("{"):
		e.balanced()
	case first.is("("):
		e.at++
		e.terms(name, negated, ")")
		e.at++
	case e.address(name, negated):
	case name != "" || !e.named(negated):
		e.word(name, negated)
	}
}

// address takes an IPv6 address or network without quotes, in which LogsQL sees a field name or a mistake.
func (e *expander) address(name string, negated bool) bool {
	begin, start := e.at, e.next().start
	text := e.run()
	if !isIPv6(text) {
		e.at = begin
		return false
	}
	own := strconv.Quote(text)
	_, network := networkOf(text)
	switch _, err := Parse(text, time.Time{}, nil); {
	case e.valid && negated:
		e.noteNarrow(text)
		return true
	case e.valid && name != "":
		own = text
	case e.valid && err == nil:
		own = text + " or " + own
	}
	if e.widen || network {
		own = either(own, e.wider(name, text, false))
	}
	e.replace(start, e.look(-1).end, own)
	return true
}

// run passes over words and the signs of addresses that touch each other.
func (e *expander) run() string {
	begin := e.at
	for e.at < len(e.tok) && (e.at == begin || !e.next().space) && (e.next().word() || e.next().is(":", ".", "/")) {
		e.at++
	}
	if e.at == begin {
		return ""
	}
	return e.src[e.tok[begin].start:e.look(-1).end]
}

// named takes a filter that begins with a field, and reports whether there is one.
func (e *expander) named(negated bool) bool {
	begin := e.at
	name := e.compound(true)
	if e.next().is("*") && (name == "" || !e.next().space) {
		e.at++
		name += "*"
	}
	sign := e.next()
	switch {
	case e.at == begin:
	case sign.is(":"):
		e.at++
		e.noteField(name)
		e.anyValue = e.anyValue || strings.HasSuffix(name, "*")
		if name == "_time" {
			e.time()
		} else {
			e.term(Column(name), negated)
		}
		return true
	case !sign.is("=", "!=", ">", "<") || strings.HasSuffix(name, "*"):
	case !e.valid && (!sign.space || e.look(1).space || standard(name)),
		e.valid && !negated && standard(name) && (begin == 0 || !e.tok[begin-1].is("not", "!", "-")): // in LogsQL, "not a = b" negates a alone
		e.comparison(name, e.tok[begin].start)
		return true
	}
	e.at = begin
	return false
}

// comparison writes field=value, field!=value and field>value as LogsQL. start is where the field begins.
func (e *expander) comparison(name string, start int) {
	e.noteField(name)
	field, sign := e.src[start:e.look(-1).end], e.next().text
	if e.at++; e.next().is("=") && !e.next().space {
		if e.at++; sign == ">" || sign == "<" {
			sign += "="
		}
	}
	begin := e.at
	if e.next().quoted() {
		e.at++
	} else {
		for e.at < len(e.tok) && (e.at == begin || !e.next().space) && !e.next().is("(", ")", "|", ";") && !e.next().quoted() {
			e.at++
		}
	}
	if e.at == begin { // no value: Parse says so
		return
	}
	end := e.look(-1).end
	text, quoted := e.src[e.tok[begin].start:end], e.tok[begin].quoted()
	if quoted {
		text = e.tok[begin].value()
	}
	var filter string
	inner := strings.Trim(text, "*")
	switch {
	case sign != "=" && sign != "!=":
		filter = sign + e.src[e.tok[begin].start:end]
	case quoted || !strings.HasSuffix(text, "*"):
		filter = either("="+strconv.Quote(text), e.inNetwork(name, text, true))
	case inner == "":
		filter = "*"
	case strings.HasPrefix(text, "*"):
		filter = "*" + strconv.Quote(inner) + "*"
	default:
		filter = "=" + strconv.Quote(inner) + "*"
	}
	if filter = field + ":" + filter; sign == "!=" {
		filter = "!(" + filter + ")"
	}
	if e.valid { // "a = b" also is the word a and the value b
		e.anyValue = true
		filter = either(e.src[start:end], filter)
	}
	e.replace(start, end, filter)
}

// word passes over what is asked of a field, and widens it if it is a word, a phrase, a prefix or a network.
func (e *expander) word(name string, negated bool) {
	if e.look(1).is("(", "[") && e.next().is(functions()...) { // also with a space between them
		e.anyValue = e.anyValue || name == ""
		e.at++
		e.balanced()
		return
	}
	begin, start := e.at, e.next().start
	e.value()
	end := e.at
	e.at = begin
	exact := e.next().is("=")
	if exact {
		e.at++
	}
	text := e.compound(false)
	prefix := e.at == end-1 && e.next().is("*")
	whole := e.at == end || prefix
	e.anyValue = e.anyValue || name == "" && (!whole || strings.TrimSpace(text) == "") && (end != begin+1 || !e.tok[begin].is("*"))
	if e.at = end; !whole || text == "" || !e.widen {
		return
	}
	more := e.wider(name, text, prefix)
	if exact {
		if more = ""; !prefix {
			more = e.inNetwork(name, text, true)
		}
	}
	switch {
	case more == "":
	case negated:
		e.noteNarrow(text)
	default:
		if _, network := networkOf(text); e.index && name == "" && !network {
			if first := candidates(text, prefix); first != "" {
				more, e.indexed = first+" "+more, true
			}
		}
		e.replace(start, e.look(-1).end, either(e.src[start:e.look(-1).end], more))
	}
}

// functions are the engine's filters that take arguments.
func functions() []string {
	return strings.Fields(`contains_all contains_any contains_common_case eq_field equals_common_case exact i in ipv4_range ipv6_range json_array_contains_any
		le_field len_range lt_field pattern_match pattern_match_full pattern_match_prefix pattern_match_suffix range re seq string_range value_type`)
}

func (e *expander) noteNarrow(text string) {
	if _, network := networkOf(text); (network || hasHan(text)) && !slices.Contains(e.narrow, text) {
		e.narrow = append(e.narrow, text)
	}
}

func (e *expander) noteField(name string) {
	// Most logs have no message, only their line.
	if (!standard(name) || name == "message") && !strings.HasSuffix(name, "*") && !slices.Contains(e.unknown, name) {
		e.unknown = append(e.unknown, name)
	}
}

// standard reports whether a field is one of the field list or of the engine.
func standard(name string) bool {
	_, known := event.Lookup(name)
	return known || slices.Contains([]string{"_time", "_msg", "_stream", "_stream_id", "event.id", "event.dataset", "event.sequence", "event.severity"}, name)
}

func either(own, more string) string {
	if more == "" {
		return own
	}
	return "(" + own + " or " + more + ")"
}
