package plan

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Answer validates a value that a user has entered for an incident, and returns its stored form, which is the English
// word. key is "class", "code", "level", "colour" or the name of a fact, an input from which the emergency plan grades
// an incident. For any other key, the value is returned unchanged.
//
// A value that the plan does not list causes an error that names the valid values. If such a value were accepted, it
// would match no row of the plan's decision tables, and the incident would be graded too low.
func (p *Plan) Answer(key, value string) (string, error) {
	// known lists the valid values. A Word is a pair of names: Chinese (ZH) and English (EN). Either is accepted.
	var known []Word
	switch f, isFact := p.Fact(key); {
	case isFact && f.Kind == FactNumber:
		if n, err := strconv.Atoi(value); err != nil || n < 0 {
			return "", fmt.Errorf("%s takes a whole number, not %.60q", key, value)
		}
		return value, nil
	case isFact && f.Kind == FactBool:
		known = []Word{{"是", "true"}, {"否", "false"}}
	case isFact:
		known = f.Values
	case key == "class":
		for _, c := range p.Classes {
			known = append(known, c.Word)
		}
	case key == "code": // the letter code of an incident class
		for _, c := range p.Classes {
			if code := (Word{c.Code, c.Code}); !slices.Contains(known, code) {
				known = append(known, code)
			}
		}
	case key == "level": // a severity level, which is stored as its key, a Roman numeral
		if l, ok := p.Level(value); ok {
			return p.LevelKey(l), nil
		}
		for _, n := range p.Levels.Names {
			known = append(known, Word{n.ZH, n.Key})
		}
	case key == "colour": // the colour of an early warning
		for _, c := range p.Warning.Colours {
			known = append(known, c.Word)
		}
	default:
		return value, nil
	}
	if i := slices.IndexFunc(known, func(w Word) bool { return w.ZH == value || w.EN == value }); i >= 0 {
		return known[i].EN, nil
	}
	return "", fmt.Errorf("%.60q is not a value of %.60s in the plan; it has: %s", value, key, formatWordList(known))
}

// maxListedWords limits the values that an error message lists, because a plan may have as many as 77 incident classes.
const maxListedWords = 16

func formatWordList(words []Word) string {
	var names []string
	for _, w := range words[:min(len(words), maxListedWords)] {
		if w.ZH != w.EN {
			w.ZH += " (" + w.EN + ")"
		}
		names = append(names, w.ZH)
	}
	if len(words) > maxListedWords {
		names = append(names, "…")
	}
	return strings.Join(names, ", ")
}

// Answers applies Answer to every value of given, and converts the keys to their stored English names too. Empty values
// are left out.
func (p *Plan) Answers(given map[string]string) (map[string]string, error) {
	out := make(map[string]string, len(given))
	for _, key := range slices.Sorted(maps.Keys(given)) {
		if given[key] == "" {
			continue
		}
		value, err := p.Answer(key, given[key])
		if err != nil {
			return nil, err
		}
		out[p.StoredName(namespaceFact, key)] = value
	}
	return out, nil
}
