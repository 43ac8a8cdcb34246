package logsql

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// indexedWordsMax is how many words of a phrase are looked up.
const indexedWordsMax = 4

// Indexed returns a query for the engine that finds the same as Parse makes of the Text of an Expansion, but skips the rows that the bloom filters rule
// out. It needs WordsField visible, so there is none for a query that could read that field or match it.
func Indexed(text string, now time.Time, sealed Sealed) (query string, ok bool) {
	typed := Typed(text)
	x := Expand(typed)
	if typed == text || x.Text != text { // nothing was widened, or another release did it differently
		return "", false
	}
	e := &expander{rewriter: rewriter{src: x.Signs, tok: tokenize(x.Signs)}, valid: x.valid, widen: true, index: true}
	e.expandFilters()
	if !e.indexed || e.anyValue || slices.ContainsFunc(e.tok, mayAccessWordsField) || !hasOnlyPlainPipes(e.tok) {
		return "", false
	}
	plain := e.out.String()
	at := len(plain) - len(x.Signs) + e.current().start // where the filters end
	q, err := Parse(plain[:at]+"\n| delete "+WordsField+" "+plain[at:], now, sealed)
	if err != nil { // it has grown too long or too deep
		return "", false
	}
	return q.Text, true
}

func mayAccessWordsField(t token) bool {
	return t.is("options") || strings.Contains(t.value(), "_stream") || hasHashLetter(t.value())
}

// hasOnlyPlainPipes reports that every pipe works on nothing but the rows that it is given: subqueries and some pipes read the store themselves.
func hasOnlyPlainPipes(list []token) bool {
	open := 0
	for i, t := range list {
		switch {
		case t.is("(", "["):
			open++
		case t.is(")", "]"):
			open--
		case t.is("join", "union"):
			return false
		case t.is("|"):
			if open != 0 || i+1 == len(list) || !list[i+1].is("stats", "count", "sort", "top", "uniq", "fields", "keep", "delete", "rename", "limit", "head",
				"first", "last", "filter", "math", "extract", "format") {
				return false
			}
		}
	}
	return true
}

// candidates returns a filter that the bloom filters answer and that passes every row in which wider finds the text; "" if the text has no whole Latin word.
func candidates(text string, prefix bool) string {
	if strings.ContainsAny(text, kelvin+longS) {
		return ""
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf || !isWordRune(r) })
	if len(words) > 0 && hasHan(text) && isASCIIWordByte(text[0]) { // it may be the end of a longer word
		words = words[1:]
	}
	if len(words) > 0 && (prefix || hasHan(text)) && isASCIIWordByte(text[len(text)-1]) {
		words = words[:len(words)-1]
	}
	var all []string
	for _, word := range words {
		if lower, upper := strings.ToLower(word), strings.ToUpper(word); lower != upper && len(all) < indexedWordsMax {
			all = append(all, fmt.Sprintf(`(%s:"%s" or contains_any(%q,%q,%q))`, WordsField, appendHash(nil, wordHash([]byte(word))), lower, upper, upper[:1]+lower[1:]))
		}
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf(`(!%s:len_range(%d,%[2]d) or %s:"%s" or %s)`, PartField, PartBytes, WordsField, scanMarker, strings.Join(all, " "))
}
