package rule

import (
	"strings"
)

// modifierGroup is a bit set that classifies modifiers by which others they can be combined with.
type modifierGroup uint16

const (
	groupAll modifierGroup = 1 << iota
	groupNeq
	groupCased
	groupSubstring // contains, startswith, endswith
	groupRegex
	groupRegexFlag // i, m, s: the flags of the re modifier
	groupNetwork
	groupExists
	groupOrdering
	groupTimePart
	groupFieldRef // fieldref
	groupWindash
	groupEncode
	groupExpand
)

// modifierGroups maps each modifier of the Sigma specification to its group.
var modifierGroups = map[string]modifierGroup{
	"all": groupAll, "neq": groupNeq, "cased": groupCased,
	"contains": groupSubstring, "startswith": groupSubstring, "endswith": groupSubstring,
	"re": groupRegex, "i": groupRegexFlag, "m": groupRegexFlag,
	"s": groupRegexFlag, "cidr": groupNetwork, "exists": groupExists,
	"lt": groupOrdering, "lte": groupOrdering, "gt": groupOrdering, "gte": groupOrdering,
	"minute": groupTimePart, "hour": groupTimePart, "day": groupTimePart,
	"week": groupTimePart, "month": groupTimePart, "year": groupTimePart,
	"fieldref": groupFieldRef, "windash": groupWindash, "base64": groupEncode, "base64offset": groupEncode,
	"wide": groupEncode, "utf16": groupEncode, "utf16le": groupEncode, "utf16be": groupEncode, "expand": groupExpand,
}

// groupCompatibility has an entry for each group that changes the kind of comparison. If a key has a modifier of the
// group in the field "one", its remaining modifiers must belong to that group or to the groups in the field "others".
var groupCompatibility = []struct{ one, others modifierGroup }{
	{groupRegex, groupRegexFlag | groupAll | groupNeq | groupCased | groupSubstring | groupExpand},
	{groupRegexFlag, groupRegex | groupRegexFlag | groupAll | groupNeq | groupCased | groupSubstring | groupExpand},
	{groupNetwork, groupAll | groupNeq | groupExpand},
	{groupExists, groupNeq},
	{groupFieldRef, groupAll | groupNeq | groupCased | groupSubstring | groupOrdering},
	{groupTimePart, groupAll | groupNeq | groupOrdering},
	{groupOrdering, groupAll | groupNeq | groupFieldRef | groupTimePart},
}

var orders = map[string]Order{"lt": Less, "lte": LessEqual, "gt": Greater, "gte": GreaterEqual}

var timeParts = map[string]Part{"minute": Minute, "hour": Hour, "day": Day, "week": Week, "month": Month, "year": Year}

// modifiers holds the field and the modifiers of one key.
type modifiers struct {
	field         string
	groups        modifierGroup
	before, after bool // extra text is allowed before or after the value
	flags         string
	order         Order
	part          Part
	encode        []string // in the order written
}

// parseKey parses and validates a key of the form "Field|modifier|modifier". at is the YAML node at which errors are
// reported.
func parseKey(at *node, key string) (*modifiers, error) {
	words := strings.Split(key, "|")
	m := &modifiers{field: words[0]}
	for i, word := range words[1:] {
		g, ok := modifierGroups[word]
		switch {
		case !ok:
			return nil, at.errorf("modifier %q is not known", word)
		// Only substring, flag and encoding modifiers may occur more than once in a key.
		case m.groups&g != 0 && g&(groupSubstring|groupRegexFlag|groupEncode) == 0:
			return nil, at.errorf("%q cannot follow %q", word, words[i])
		}
		m.groups |= g
		m.add(word, g)
	}
	for _, compatible := range groupCompatibility {
		if m.groups&compatible.one == 0 {
			continue
		}
		for _, word := range words[1:] {
			if g := modifierGroups[word]; g != compatible.one && g&compatible.others == 0 {
				return nil, at.errorf("modifiers %s cannot be combined", strings.Join(words[1:], ", "))
			}
		}
	}
	if m.groups&groupRegexFlag != 0 && m.groups&groupRegex == 0 {
		return nil, at.errorf("the modifiers i, m and s belong to re")
	}
	if m.field == "" && m.groups&(groupNetwork|groupExists|groupOrdering|groupTimePart|groupFieldRef) != 0 {
		return nil, at.errorf("modifiers %s need a field", strings.Join(words[1:], ", "))
	}
	return m, nil
}

func (m *modifiers) add(word string, g modifierGroup) {
	switch g {
	case groupSubstring:
		m.before = m.before || word != "startswith"
		m.after = m.after || word != "endswith"
	case groupRegexFlag:
		m.flags += word
	case groupOrdering:
		m.order = orders[word]
	case groupTimePart:
		m.part = timeParts[word]
	case groupEncode:
		m.encode = append(m.encode, word)
	}
}
