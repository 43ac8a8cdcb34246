package logsql

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const warningsMax = 5 // of each kind

// Warning explains why a query may not return the intended results.
type Warning struct {
	Code       string // unknown_field, narrow_negation, read_as_text or other_field
	Term       string
	Suggestion string // a suggested replacement for Term
	Text       string
}

// HasField returns a filter that matches the records that have the named field.
func HasField(name string) string { return "!" + strconv.Quote(name) + `:""` }

// Warnings lists the unknown fields and narrow negations of a query. A Chinese word in a query is normally widened to a
// substring match, and a network to an address range. A narrow negation is such a term that is negated. It is not
// widened, so it excludes only the exact word.
//
// lacks reports whether no stored record has a field. It is nil if the query is for future records; the fields are then
// compared with the standard fields.
func (e Expansion) Warnings(lacks func(name string) bool) []Warning {
	var list []Warning
	for _, name := range e.UnknownFields[:min(len(e.UnknownFields), warningsMax)] {
		w := Warning{Code: "unknown_field", Term: name, Text: fmt.Sprintf("no stored record has the field %q", name)}
		if lacks == nil && isStandardField(name) {
			continue
		} else if lacks == nil {
			w.Text = fmt.Sprintf("%q is not a standard field", name)
		} else if !lacks(name) {
			continue
		}
		w.Suggestion = NearestField(name)
		if w.Suggestion != "" {
			w.Text += "; did you mean " + w.Suggestion + "?"
		}
		list = append(list, w)
	}
	for _, term := range e.NarrowNegations[:min(len(e.NarrowNegations), warningsMax)] {
		widened := newTerm(KindSubstring, "", term).String()
		if p, ok := networkOf(term); ok && p.Addr().Is4() {
			widened = "ipv4_range(" + strconv.Quote(term) + ")"
		} else if ok {
			widened = "ipv6_range(" + strconv.Quote(term) + ")"
		}
		text := fmt.Sprintf("negated, %q excludes only that whole word; to exclude every match, write %s in its place",
			term, widened)
		list = append(list, Warning{Code: "narrow_negation", Term: term, Suggestion: widened, Text: text})
	}
	return list
}

// ListDoubts returns the terms that may have been meant otherwise, for a search that has found nothing.
func (s *Search) ListDoubts(store string) (list []Warning) {
	terms := slices.Collect(s.Filter.Terms())
	for i, term := range terms {
		text := term.Text()
		field, _ := fieldOfShortName(term.Field)
		isAlertMessage := (field == "message" || term.Field == "message") && store != Events && store != Logs
		if isAlertMessage && hasHan(text) {
			suggestion := "告警名称:" + quoteUnlessPlain(text)
			list = append(list, Warning{
				Code: "other_field", Term: term.Field, Suggestion: suggestion,
				Text: fmt.Sprintf("the Chinese title of an alert is usually not in %q; did you mean %s?", term.Field, suggestion),
			})
		}
		hasSpelledConditions := i+1 < len(terms) && terms[i+1].start <= term.start
		if term.Field != "" || term.Kind != KindPhrase || hasSpelledConditions || !strings.HasPrefix(s.input[term.start:], text) {
			continue
		}
		if suggestion := guessSyntax(text); suggestion != text {
			list = append(list, Warning{
				Code: "read_as_text", Term: text, Suggestion: suggestion,
				Text: fmt.Sprintf("%q was searched as plain text; did you mean %s?", text, suggestion),
			})
		}
	}
	return list[:min(len(list), warningsMax)]
}

// guessSyntax returns an unquoted word with operators in place of the words and signs that may be meant as such.
func guessSyntax(word string) string {
	switch strings.ToLower(word) {
	case "like", "contains":
		return "~"
	case "between":
		return "=1-9"
	case "和":
		return "and"
	}
	return strings.TrimSpace(strings.NewReplacer(
		"或者", " or ", "或", " or ", "、", " or ", "，", " or ", "并且", " and ", "且", " and ", "；", " and ", "：", ":",
		"不包含", "!~", "包含", "~", "不等于", "!=", "等于", "=", "大于", ">", "小于", "<",
	).Replace(word))
}
