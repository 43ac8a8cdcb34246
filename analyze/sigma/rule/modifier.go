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
	groupFlag // i, m, s of re
	groupNetwork
	groupExists
	groupOrder
	groupTimePart
	groupFieldRef // fieldref
	groupDash
	groupEncode
	groupExpand
)

// modifierGroups maps each modifier of the specification to its group.
var modifierGroups = map[string]modifierGroup{
	"all": groupAll, "neq": groupNeq, "cased": groupCased,
	"contains": groupSubstring, "startswith": groupSubstring, "endswith": groupSubstring,
	"re": groupRegex, "i": groupFlag, "m": groupFlag, "s": groupFlag, "cidr": groupNetwork, "exists": groupExists,
	"lt": groupOrder, "lte": groupOrder, "gt": groupOrder, "gte": groupOrder,
	"minute": groupTimePart, "hour": groupTimePart, "day": groupTimePart,
	"week": groupTimePart, "month": groupTimePart, "year": groupTimePart,
	"fieldref": groupFieldRef, "windash": groupDash, "base64": groupEncode, "base64offset": groupEncode,
	"wide": groupEncode, "utf16": groupEncode, "utf16le": groupEncode, "utf16be": groupEncode, "expand": groupExpand,
}

// compatibleGroups lists, for each group that changes the kind of comparison, the groups that it can be combined with.
var compatibleGroups = []struct{ one, others modifierGroup }{
	{groupRegex, groupFlag | groupAll | groupNeq | groupCased | groupSubstring | groupExpand},
	{groupFlag, groupRegex | groupFlag | groupAll | groupNeq | groupCased | groupSubstring | groupExpand},
	{groupNetwork, groupAll | groupNeq | groupExpand},
	{groupExists, groupNeq},
	{groupFieldRef, groupAll | groupNeq | groupCased | groupSubstring | groupOrder},
	{groupTimePart, groupAll | groupNeq | groupOrder},
	{groupOrder, groupAll | groupNeq | groupFieldRef | groupTimePart},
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

// parseKey splits "Field|modifier|modifier".
func parseKey(at *node, key string) (*modifiers, error) {
	words := strings.Split(key, "|")
	m := &modifiers{field: words[0]}
	for i, word := range words[1:] {
		g, ok := modifierGroups[word]
		switch {
		case !ok:
			return nil, at.errorf("modifier %q is not known", word)
		// Only substring, flag and encoding modifiers may occur more than once in a key.
		case m.groups&g != 0 && g&(groupSubstring|groupFlag|groupEncode) == 0:
			return nil, at.errorf("%q cannot follow %q", word, words[i])
		}
		m.groups |= g
		m.add(word, g)
	}
	for _, b := range compatibleGroups {
		if m.groups&b.one == 0 {
			continue
		}
		for _, word := range words[1:] {
			if g := modifierGroups[word]; g != b.one && g&b.others == 0 {
				return nil, at.errorf("modifiers %s cannot be combined", strings.Join(words[1:], ", "))
			}
		}
	}
	if m.groups&groupFlag != 0 && m.groups&groupRegex == 0 {
		return nil, at.errorf("the modifiers i, m and s belong to re")
	}
	if m.field == "" && m.groups&(groupNetwork|groupExists|groupOrder|groupTimePart|groupFieldRef) != 0 {
		return nil, at.errorf("modifiers %s need a field", strings.Join(words[1:], ", "))
	}
	return m, nil
}

func (m *modifiers) add(word string, g modifierGroup) {
	switch g {
	case groupSubstring:
		m.before = m.before || word != "startswith"
		m.after = m.after || word != "endswith"
	case groupFlag:
		m.flags += word
	case groupOrder:
		m.order = orders[word]
	case groupTimePart:
		m.part = timeParts[word]
	case groupEncode:
		m.encode = append(m.encode, word)
	}
}
