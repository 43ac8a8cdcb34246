package number

import (
	"fmt"
	"strconv"
	"strings"
)

// selector decides how the values of a list are combined into one result. The default, anyOf, needs any one value to
// match.
type selector uint8

const (
	anyOf           selector = iota
	allOf                    // all match, and there is at least one
	allOrAbsent              // all match, or there are none
	anyOrAbsent              // any matches, or there are none
	matchCount               // the number of matching values meets Multi.count
	atIndex                  // the value at Multi.index matches
	atIndexOrAbsent          // the value at Multi.index matches, or the index is out of range
	totalCount               // the number of values meets Multi.count
)

// Multi is a condition on a list of numbers.
type Multi struct {
	value    Condition
	selector selector
	count    Condition // for matchCount and totalCount
	index    int       // for atIndex and atIndexOrAbsent; a negative index counts from the end

	hasRange           bool // only the values in [rangeFrom, rangeTo) are used; negative bounds count from the end
	rangeFrom, rangeTo int
}

// ParseMulti parses a condition on a list of numbers. The text has one of three forms. The usual form is
// value[,selector[,from:to]], where the selector is a word such as "all", or an index. The second form is "count"
// followed by a condition on the length of the list. The third is a list of the bit names in bitNames, which may be
// nil.
//
// limit is the largest valid value. names maps the names that may stand for values to their numbers.
func ParseMulti(text string, limit uint64, names, bitNames map[string]uint64) (m Multi, err error) {
	text = strings.TrimSpace(text)
	if len(bitNames) > 0 {
		if c, ok := ParseBits(text, bitNames); ok {
			return Multi{value: c}, nil
		}
	}
	if rest, ok := strings.CutPrefix(text, "count"); ok {
		m.selector = totalCount
		m.count, err = Parse(rest, 1<<32-1)
		return m, err
	}
	parts := strings.Split(text, ",")
	if len(parts) > 3 {
		return m, fmt.Errorf("%q is more than a value, an index and a range", text)
	}
	m.value, err = ParseNamed(parts[0], limit, names)
	if err != nil {
		return m, err
	}
	if len(parts) > 1 {
		if err = m.parseSelector(strings.TrimSpace(parts[1])); err != nil {
			return m, err
		}
	}
	if len(parts) > 2 {
		err = m.parseRange(strings.TrimSpace(parts[2]))
	}
	return m, err
}

func (m *Multi) parseSelector(word string) (err error) {
	switch word {
	case "any":
		return nil
	case "all", "all1":
		m.selector = allOf
		return nil
	case "all_or_absent":
		m.selector = allOrAbsent
		return nil
	case "or_absent":
		m.selector = anyOrAbsent
		return nil
	}
	// "nb" introduces a condition on the number of matching values, as in "nb>2".
	if rest, ok := strings.CutPrefix(word, "nb"); ok {
		m.selector = matchCount
		m.count, err = Parse(rest, 1<<32-1)
		return err
	}
	m.selector = atIndex
	for _, prefix := range []string{"oob_or ", "or_out_of_bounds "} {
		if rest, ok := strings.CutPrefix(word, prefix); ok {
			m.selector = atIndexOrAbsent
			word = strings.TrimSpace(rest)
		}
	}
	m.index, err = strconv.Atoi(word)
	if err != nil {
		return fmt.Errorf("index %q is not any, all, all_or_absent, or_absent, nb with a condition, or a place", word)
	}
	return nil
}

func (m *Multi) parseRange(text string) (err error) {
	from, to, ok := strings.Cut(text, ":")
	if ok {
		m.rangeFrom, err = strconv.Atoi(from)
	}
	if ok && err == nil {
		m.rangeTo, err = strconv.Atoi(to)
	}
	if !ok || err != nil {
		return fmt.Errorf("range %q is not from:to", text)
	}
	m.hasRange = true
	return nil
}

// NeedsAllValues reports whether the condition can only be evaluated when all values are known.
func (m *Multi) NeedsAllValues() bool { return m.selector != anyOf || m.hasRange }

// Value returns the condition on each value. If NeedsAllValues is false, the list matches as soon as one value meets
// it.
func (m *Multi) Value() Condition { return m.value }

// MatchesEmpty reports whether the condition may hold for an empty list.
func (m *Multi) MatchesEmpty() bool {
	switch m.selector {
	case allOrAbsent, anyOrAbsent, atIndexOrAbsent:
		return true
	case matchCount, atIndex, totalCount:
		// An empty list has a count of 0. atIndex leaves count as the zero Condition, which means "equal to 0", so the
		// result is always true for it. That errs on the safe side: Match itself fails for atIndex on an empty list.
		return m.count.Match(0)
	}
	return false
}

// valuesMax is the maximum number of values that Match reads from a list. Further values are ignored.
const valuesMax = 1 << 16

// Match reports whether a list meets the condition. It reads the list by calling get with 0, 1, … until get returns
// false.
func (m *Multi) Match(get func(i int) (uint64, bool)) bool {
	if !m.NeedsAllValues() {
		for i := range valuesMax {
			n, ok := get(i)
			if !ok {
				return false
			}
			if m.value.Match(n) {
				return true
			}
		}
		return false
	}
	total := 0
	for total < valuesMax {
		if _, ok := get(total); !ok {
			break
		}
		total++
	}
	from, to := m.bounds(total)
	return m.matchRange(get, from, to)
}

// bounds returns the indexes [from, to) to evaluate in a list of total values. The result is empty if the condition's
// range does not fit the list.
func (m *Multi) bounds(total int) (from, to int) {
	if !m.hasRange {
		return 0, total
	}
	from = m.rangeFrom
	to = m.rangeTo
	if from < 0 {
		from += total
	}
	if to < 0 {
		to += total
	}
	if from < 0 || from > total || to < from || to > total {
		return 0, 0
	}
	return from, to
}

func (m *Multi) matchRange(get func(i int) (uint64, bool), from, to int) bool {
	switch m.selector {
	case totalCount:
		return m.count.Match(uint64(to - from))
	case atIndex, atIndexOrAbsent:
		at := from + m.index
		if m.index < 0 {
			at = to + m.index
		}
		if at < from || at >= to {
			return m.selector == atIndexOrAbsent
		}
		n, _ := get(at)
		return m.value.Match(n)
	}
	matched := 0
	for i := from; i < to; i++ {
		if n, ok := get(i); ok && m.value.Match(n) {
			matched++
		}
	}
	switch m.selector {
	case allOf:
		return to > from && matched == to-from
	case allOrAbsent:
		return matched == to-from
	case anyOrAbsent:
		return matched > 0 || to == from
	case matchCount:
		return m.count.Match(uint64(matched))
	}
	return matched > 0
}
