package logsql

import (
	"fmt"
	"strconv"
)

const warningsMax = 5 // of each kind

// Warning explains why a query may not return the intended results.
type Warning struct {
	Code       string // unknown_field or narrow_negation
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
