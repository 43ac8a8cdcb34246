package logsql

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
)

const warningsMax = 5 // of each kind

// Warning explains why a query may not return the intended results.
type Warning struct {
	Code       string // unknown_field, read_as_text, other_field or other_spelling
	Term       string
	Suggestion string // a suggested replacement for Term
	Text       string
}

// HasField returns a filter that matches the records that have the named field.
func HasField(name string) string { return "!" + strconv.Quote(name) + `:""` }

// Warnings lists the unknown fields of a query.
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
	return list
}

// ListDoubts returns the terms that may have been meant otherwise, for a search that has found nothing.
func (s *Search) ListDoubts(store string) (list []Warning) {
	list = listJoinedValues(s.Filter)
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
		if state := triageState.FindStringSubmatch(text); state != nil && store != Events && store != Logs {
			list = append(list, Warning{Code: "other_field", Term: text, Text: fmt.Sprintf(triageStateText, state[1])})
			continue
		}
		if isFuzzyTerm(term) {
			list = append(list, newFuzzyWarning(term.Field))
			continue
		}
		if suggestion := guessWildcards(term); suggestion != "" {
			list = append(list, newTextWarning(text, suggestion))
			continue
		}
		if i == 0 && len(terms) > 1 && strings.HasPrefix(strings.ToLower(s.FilterText), "search ") {
			list = append(list, newTextWarning(text, s.FilterText[len("search "):]))
		}
		hasSpelledConditions := i+1 < len(terms) && terms[i+1].start <= term.start
		if term.Field != "" || term.Kind != KindPhrase || hasSpelledConditions || !strings.HasPrefix(s.input[term.start:], text) {
			continue
		}
		if suggestion := guessSyntax(text); suggestion != text {
			list = append(list, newTextWarning(text, correctFieldName(suggestion)))
		}
	}
	return list[:min(len(list), warningsMax)]
}

var triageState = lazyregexp.New(`^(?:状态[:：])?(待处置|处理中|已转交|误报|已办结)$`)

const triageStateText = "%q is a state of triage, which is not stored with alerts: filter the list of alerts by it, or use triage list"

// listJoinedValues returns a warning for each field:(a b), which Lucene reads as a list of alternatives.
func listJoinedValues(n *Node) (list []Warning) {
	for _, part := range n.Parts {
		list = append(list, listJoinedValues(part)...)
	}
	if n.Kind != KindAnd {
		return list
	}
	for _, part := range n.Parts {
		if part.Kind != KindPhrase || part.Field == "" || part.start != n.Parts[0].start {
			return list
		}
	}
	suggestion := formatReading(join(KindOr, n.Parts...))
	text := fmt.Sprintf("values in brackets must all match; did you mean %s?", suggestion)
	return append(list, Warning{Code: "other_spelling", Term: n.Parts[0].Field, Suggestion: suggestion, Text: text})
}

// ListLiteralStars returns the terms whose quoted stars were searched as text. It is for a search that has a result, which
// a negation, an alternative or statistics give without such a term. isFound reports whether the result has a text.
func (s *Search) ListLiteralStars(isFound func(text string) bool) (list []Warning) {
	for term := range s.Filter.Terms() {
		if hasLiteralStars(term) && !isFound(term.Text()) {
			list = append(list, newTextWarning(term.Text(), guessWildcards(term)))
		}
	}
	return list[:min(len(list), warningsMax)]
}

func newTextWarning(text, suggestion string) Warning {
	return Warning{
		Code: "read_as_text", Term: text, Suggestion: suggestion,
		Text: fmt.Sprintf("%q was searched as plain text; did you mean %s?", text, suggestion),
	}
}

// correctFieldName returns "name:value" with the nearest field in place of a name that is none.
func correctFieldName(term string) string {
	name, value, hasName := strings.Cut(term, ":")
	if _, isLabel := FieldOfLabel(name); !hasName || isLabel || isKnownName(name) {
		return term
	}
	return cmp.Or(NearestField(name), name) + ":" + value
}

// Loosen returns a warning that suggests a looser spelling of a search that has found nothing. The caller shows it if
// the suggestion finds something. ok is false if there is none.
func (s *Search) Loosen() (_ Warning, ok bool) {
	looser := map[*Node]string{}
	var visit func(n *Node)
	visit = func(n *Node) {
		if len(n.Parts) == 0 {
			if text := loosenTerm(n); text != "" {
				looser[n] = text
			}
		}
		// A looser exclusion finds less.
		if n.Kind != KindNot {
			for _, part := range n.Parts {
				visit(part)
			}
		}
	}
	visit(s.Filter)
	if len(looser) == 0 || len(s.Pipes) > 0 {
		return Warning{}, false
	}
	suggestion := s.options + formatReadingWith(s.Filter, looser)
	return Warning{
		Code: "other_spelling", Term: s.FilterText, Suggestion: suggestion,
		Text: fmt.Sprintf("nothing matches as written, but something does in this spelling: %s", suggestion),
	}, true
}

// loosenTerm returns a term that ignores case and the ends of words, or that names the field which shows a word. It
// returns "" if there is none. The exact filters := and in() are meant as they are.
func loosenTerm(n *Node) string {
	text := n.Text()
	isEquality := n.Kind == kindComparison && n.Operator == "="
	isText := slices.Contains([]Kind{KindPhrase, KindPrefix, KindSubstring}, n.Kind)
	if !isEquality && !isText || strings.Trim(text, "*") == "" {
		return ""
	}
	if n.Field == "" {
		return loosenWord(n)
	}
	field, isShort := fieldOfShortName(n.Field)
	if !isShort {
		field = n.Field
	}
	switch {
	case field == "log.syslog.appname": // its heading is plain 程序
		return "(" + formatReading(n) + " OR " + formatReading(n.withField("process.executable")) + ")"
	case isShortName(n), isAlertLabel(n), isBroadLabel(n), !holdsText(field):
		return ""
	case holdsNames(field) && !isEquality, field == StoreField, !strings.ContainsFunc(text, hasCase):
		return ""
	case isEquality && hasWildcards(n):
		return newTerm(KindRegexp, field, "(?i)^"+translateStars(text)+"$").String()
	}
	if strings.Count(text, "/") == 2 && len(text) > 2 && text[0] == '/' && text[len(text)-1] == '/' {
		return newTerm(KindRegexp, field, "(?i)"+text[1:len(text)-1]).String()
	}
	return formatField(n) + "~" + strconv.Quote(text)
}

// loosenWord returns a word together with the fields that pages show as that word, or "" if there are none.
func loosenWord(n *Node) string {
	if !hasHan(n.Text()) {
		return ""
	}
	alternatives := []string{formatReading(n)}
	for _, field := range slices.Sorted(maps.Keys(valuesByWord())) {
		values := valuesByWord()[field][labelKey(n.Text())]
		if len(values) > 0 && field != StoreField {
			alternatives = append(alternatives, newTerm(KindIn, field, values...).String())
		}
	}
	if len(alternatives) == 1 {
		return ""
	}
	return "(" + strings.Join(alternatives, " OR ") + ")"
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
