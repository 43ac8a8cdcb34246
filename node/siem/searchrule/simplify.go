package searchrule

import (
	"regexp"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// simplify removes the filters that do not change a search's result. The expansion of one word has up to ten of them.
func simplify(f *filter) *filter {
	if f.op == opLeaf {
		return f
	}
	var parts []*filter
	for _, part := range f.parts {
		part = simplify(part)
		if part.op == f.op && f.op != opNot {
			parts = append(parts, part.parts...)
		} else {
			parts = append(parts, part)
		}
	}
	if f.op == opNot {
		return &filter{op: opNot, parts: parts}
	}
	// The expansion always puts a redundant filter before the one that makes it so.
	var kept []*filter
	for i, part := range parts {
		isLast := i == len(parts)-1
		switch {
		case isLast:
		case f.op == opAnd && isPrefilterOf(part, parts[i+1]):
			continue
		case f.op == opOr && (neverMatches(part) || isCoveredBy(part, parts[i+1])):
			continue
		}
		kept = append(kept, part)
	}
	return joinFilters(f.op, kept)
}

// wordPattern matches the regular expressions that the expansion writes for a word. Its groups hold the quoted word,
// the first if case is ignored and otherwise the second.
var wordPattern = func() *lazyregexp.Regexp {
	const quotedText = `((?:[^\\.+*?()|\[\]{}^$]|\\[\\.+*?()|\[\]{}^$])+)`
	return lazyregexp.New(`^(?:\\b)?(?:\(\?i:` + quotedText + `\)|` + quotedText + `)(?:\(\?:\\W\|\$\))?$`)
}()

var escapedCharacter = lazyregexp.New(`\\(.)`)

// wordOf returns the word for which the expansion has written the filter f, or "" if f is another filter.
func wordOf(f *filter) (word string, ignoresCase bool) {
	groups := wordPattern.FindStringSubmatch(f.text())
	if f.kind != kindRegexp || groups == nil {
		return "", false
	}
	return escapedCharacter.ReplaceAllString(groups[1]+groups[2], "$1"), groups[1] != ""
}

// isPrefilterOf reports whether f only searches for a piece of the word that next requires, in all its spellings.
func isPrefilterOf(f, next *filter) bool {
	word, ignoresCase := wordOf(next)
	alternatives := []*filter{f}
	if f.op == opOr {
		alternatives = f.parts
	}
	var pieces []string
	for _, alternative := range alternatives {
		if word == "" || alternative.kind != kindSubstring || alternative.field != next.field {
			return false
		}
		pieces = append(pieces, alternative.text())
	}
	if !ignoresCase {
		return strings.Contains(word, pieces[0])
	}
	if !strings.Contains(strings.ToLower(word), strings.ToLower(pieces[0])) {
		return false
	}
	spellings := []string{""}
	for _, r := range pieces[0] {
		var longer []string
		for _, start := range spellings {
			longer = append(longer, start+strings.ToLower(string(r)), start+strings.ToUpper(string(r)))
		}
		spellings = slices.Compact(longer)
		if len(spellings) > len(pieces) {
			return false
		}
	}
	return !slices.ContainsFunc(spellings, func(spelling string) bool { return !slices.Contains(pieces, spelling) })
}

// isCoveredBy reports whether next matches whatever f matches.
func isCoveredBy(f, next *filter) bool {
	switch f.kind {
	case kindPhrase, kindPrefix:
		if next.field != f.field || f.text() == "" {
			return false
		}
		if next.kind == kindSubstring {
			return next.text() == f.text()
		}
		word, _ := wordOf(next)
		if word != f.text() {
			return false
		}
		// The pattern must not ask for a boundary that the word lacks.
		sample := " " + word + " "
		if f.kind == kindPrefix {
			sample = " " + word + "x"
		}
		return matchesAll(next.text(), word, sample)
	case "ipv4_range", "ipv6_range":
		// A network in any field is followed by a prefilter and a pattern for its addresses inside text.
		if f.field != anyField || next.op != opAnd {
			return false
		}
		pattern := next.parts[len(next.parts)-1]
		isAddressPattern := pattern.kind == kindRegexp && strings.HasPrefix(pattern.text(), `(?:^|[^\w`)
		first, last := rangeEnds(f)
		return isAddressPattern && pattern.field == anyField && matchesAll(pattern.text(), first, last)
	}
	return false
}

func matchesAll(pattern string, texts ...string) bool {
	re, err := regexp.Compile(pattern)
	return err == nil && !slices.ContainsFunc(texts, func(text string) bool { return !re.MatchString(text) })
}

// rangeEnds returns the two ends of a range without their brackets.
func rangeEnds(f *filter) (first, last string) {
	return f.args[0][1:], f.args[1][:len(f.args[1])-1]
}

// neverMatches reports whether a filter cannot hold, because of the form in which its field is stored.
func neverMatches(f *filter) bool {
	valueType, isList := typeOf(f.field)
	switch f.kind {
	case kindPhrase:
		return valueType == event.TypeIP && strings.Contains(f.text(), "/")
	case kindExact, kindExactPrefix:
		isNetwork := valueType == event.TypeIP && strings.Contains(f.text(), "/")
		return isNetwork || (isList && f.text() != "" && !strings.HasPrefix(f.text(), "["))
	case "ipv4_range", "ipv6_range":
		return isList
	}
	return false
}

// typeOf returns the type of a field. A field outside the dictionary is taken for a text.
func typeOf(field string) (valueType event.Type, isList bool) {
	if name, known := event.Lookup(field); known {
		return name.Type()
	}
	return event.TypeText, false
}
