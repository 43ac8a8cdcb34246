package rule

import (
	"strings"
)

// modifierGroup is a bit set that classifies modifiers by which others they can be combined with.
type modifierGroup uint16

const (
	gAll modifierGroup = 1 << iota
	gNeq
	gCased
	gSubstring // contains, startswith, endswith
	gRegex
	gFlag // i, m, s of re
	gNetwork
	gExists
	gOrder
	gTimePart
	gFieldRef // fieldref
	gDash
	gEncode
	gExpand
)

// modifierGroups maps each modifier of the specification to its group.
var modifierGroups = map[string]modifierGroup{
	"all": gAll, "neq": gNeq, "cased": gCased, "contains": gSubstring, "startswith": gSubstring, "endswith": gSubstring,
	"re": gRegex, "i": gFlag, "m": gFlag, "s": gFlag, "cidr": gNetwork, "exists": gExists,
	"lt": gOrder, "lte": gOrder, "gt": gOrder, "gte": gOrder,
	"minute": gTimePart, "hour": gTimePart, "day": gTimePart, "week": gTimePart, "month": gTimePart, "year": gTimePart,
	"fieldref": gFieldRef, "windash": gDash, "base64": gEncode, "base64offset": gEncode,
	"wide": gEncode, "utf16": gEncode, "utf16le": gEncode, "utf16be": gEncode, "expand": gExpand,
}

// compatibleGroups lists, for each group that changes the kind of comparison, the groups that it can be combined with.
var compatibleGroups = []struct{ one, others modifierGroup }{
	{gRegex, gFlag | gAll | gNeq | gCased | gSubstring | gExpand},
	{gFlag, gRegex | gFlag | gAll | gNeq | gCased | gSubstring | gExpand},
	{gNetwork, gAll | gNeq | gExpand},
	{gExists, gNeq},
	{gFieldRef, gAll | gNeq | gCased | gSubstring | gOrder},
	{gTimePart, gAll | gNeq | gOrder},
	{gOrder, gAll | gNeq | gFieldRef | gTimePart},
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
		case m.groups&g != 0 && g&(gSubstring|gFlag|gEncode) == 0:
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
	if m.groups&gFlag != 0 && m.groups&gRegex == 0 {
		return nil, at.errorf("the modifiers i, m and s belong to re")
	}
	if m.field == "" && m.groups&(gNetwork|gExists|gOrder|gTimePart|gFieldRef) != 0 {
		return nil, at.errorf("modifiers %s need a field", strings.Join(words[1:], ", "))
	}
	return m, nil
}

func (m *modifiers) add(word string, g modifierGroup) {
	switch g {
	case gSubstring:
		m.before = m.before || word != "startswith"
		m.after = m.after || word != "endswith"
	case gFlag:
		m.flags += word
	case gOrder:
		m.order = orders[word]
	case gTimePart:
		m.part = timeParts[word]
	case gEncode:
		m.encode = append(m.encode, word)
	}
}
