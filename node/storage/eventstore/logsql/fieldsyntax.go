package logsql

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/event"
)

// fieldTranslation is a search in the field=value syntax that earlier releases read for alerts.
type fieldTranslation struct {
	text     string // "" if that syntax cannot express the search
	isExact  bool   // the search has nothing but comparisons that mean the same there
	hasWords bool
	failed   bool
}

func translateToFieldSyntax(s *Search) fieldTranslation {
	if len(s.Pipes) > 0 || s.options != "" || !s.Filter.hasTerm(isShortName) {
		return fieldTranslation{}
	}
	t := fieldTranslation{isExact: true}
	not := func(n *Node) string {
		// A sign excludes less of a word or a network than "not" does.
		if n.Operator == "!" && n.hasTerm(func(term *Node) bool { return term.Field == "" || strings.Contains(term.Text(), "/") }) {
			t.failed = true
		}
		return "not "
	}
	term := func(n *Node) string {
		alternatives := t.translateTerm(n)
		t.failed = t.failed || len(alternatives) == 0
		if len(alternatives) == 1 {
			return alternatives[0]
		}
		return "(" + strings.Join(alternatives, " or ") + ")"
	}
	t.text = notation{and: " ", or: " or ", not: not, term: term}.format(s.Filter)
	if t.failed || len(t.text) > maxFieldSyntaxBytes {
		return fieldTranslation{}
	}
	return t
}

// translateTerm returns the alternatives that make up a term, or nil if there are none.
func (t *fieldTranslation) translateTerm(n *Node) (alternatives []string) {
	if n.Kind == KindAll {
		return []string{"*"}
	}
	if n.Kind != kindComparison || !isShortName(n) || canonicalShortName(n.Field) == "time" {
		t.isExact = false
	}
	switch {
	case n.Kind == KindTime:
		return translatePeriod("time", n.source)
	case n.Field == "" && n.Kind == KindPhrase && isLoose(n):
		t.hasWords = true
		return translateWord(n.Text())
	}
	name := findShortName(n)
	isWholeValue := slices.Contains([]Kind{kindComparison, KindEqual, KindOrder, KindIn}, n.Kind) ||
		n.Kind == KindPhrase && shortNames[name].valueType != event.TypeText
	if name == "" || !isWholeValue {
		return nil
	}
	for _, value := range splitList(n) {
		translated := translateComparison(name, n.asComparison().Operator, value)
		if translated == nil {
			return nil
		}
		alternatives = append(alternatives, translated...)
	}
	return alternatives
}

// findShortName returns the short name for the field of a term, or "". Free texts have none, because they would be
// compared in any case.
func findShortName(n *Node) string {
	if isShortName(n) {
		return canonicalShortName(n.Field)
	}
	for name, meaning := range shortNames {
		isFreeText := meaning.valueType == event.TypeText && !slices.Contains([]string{"site", "proto"}, name)
		if slices.Equal(meaning.fields, []string{n.Field}) && !isFreeText {
			return name
		}
	}
	return ""
}

// translateWord looks for a word in all fields that have short names.
func translateWord(word string) []string {
	quoted := quoteLiterally(word)
	if addresses := translateComparison("ip", "=", word); addresses != nil {
		return append(addresses, "indicator="+quoted)
	}
	alternatives := []string{quoted}
	names := []string{"proto", "app_proto", "detector", "action", "id"}
	if _, err := strconv.ParseUint(word, 10, 64); err == nil {
		names = []string{"port", "sid", "flow_id"}
	}
	for _, name := range names {
		if !strings.Contains(word, "*") {
			alternatives = append(alternatives, name+"="+quoted)
		}
	}
	return alternatives
}

func translateComparison(name, operator, value string) (alternatives []string) {
	switch meaning := shortNames[name]; meaning.valueType {
	case event.TypeUint:
		value = foldWidth(value)
		if ends := numberRange.FindStringSubmatch(value); ends != nil && len(meaning.fields) == 1 && ends[1] != "0" {
			return []string{"(" + name + ">=" + ends[1] + " " + name + "<=" + ends[2] + ")"}
		}
		if _, err := strconv.ParseUint(value, 10, 64); err != nil {
			return nil
		}
	case event.TypeIP:
		network, err := uservalue.ParseNetwork(value)
		if err != nil || operator != "=" {
			return nil
		}
		for _, cidr := range network.CIDRs() {
			alternatives = append(alternatives, name+"="+cidr)
		}
		return alternatives
	case event.TypeTime:
		return translateTime(name, operator, value)
	default:
		if name == "class" && strings.EqualFold(value, "alarm") || hasHan(value) && findStoredValues(meaning.fields[0], value) != nil {
			return nil
		}
		if !plainValue.MatchString(strings.ReplaceAll(value, "*", "x")) || keywordName.MatchString(value) {
			value = quoteLiterally(value)
		}
	}
	return []string{name + operator + value}
}

// translateTime writes a time with its zone, because earlier releases would take that of their machine.
func translateTime(name, operator, value string) []string {
	instant, instantErr := formatInstant(value, time.Now())
	condition, err := formatTimeCondition(operator, value, time.Now())
	switch {
	case operator != "=" && instantErr == nil:
		return []string{name + operator + instant}
	case err == nil:
		return translatePeriod(name, condition)
	}
	return nil
}

// translatePeriod translates the condition of a time filter.
func translatePeriod(name, condition string) []string {
	q, err := Parse("_time:"+condition, time.Now(), nil)
	if err != nil || q.From == math.MinInt64 && q.To == math.MaxInt64 {
		return nil
	}
	format := func(nanoseconds int64) string { return time.Unix(0, nanoseconds).UTC().Format(time.RFC3339Nano) }
	return []string{"(" + name + ">=" + format(max(q.From, 0)) + " " + name + "<=" + format(q.To) + ")"}
}
