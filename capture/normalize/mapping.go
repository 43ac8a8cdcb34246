package normalize

import (
	"strings"
	"time"

	"fengsui/capture/event"
)

// fieldMapping writes one target, from a constant or from the first of its slots that has a usable value. A mapping
// pack describes one log format. Its parsing steps fill slots, which are named pieces of the log line. A target is the
// key of a mapping in the pack. It names either a field of the event or a special destination, such as the event's
// time.
//
// A slot's text first passes through the transforms. It is then looked up in table if there is one, and otherwise
// converted to the type that kind names.
type fieldMapping struct {
	// targetIndex is the target's number within the pack, and its bit in parseState.written.
	targetIndex int
	destination destination
	name        event.Name
	customName  string // set if the field is not in the event dictionary
	constant    []string

	slots             []int
	joined            bool // join all slots with spaces
	transforms        []transform
	kind              valueKind
	isList            bool
	table             *table
	timeLayout        string
	durationUnitNanos float64
}

// destination is the part of the event that a mapping writes: an ordinary field, or the event's time, severity, dataset
// or class. toDrop writes nothing, and discards the line instead.
type destination uint8

const (
	toField destination = iota
	toTime
	toSeverity
	toDataset
	toClass
	toDrop
)

// destinations are the mapping targets that are not ordinary fields. Read-only.
var destinations = map[string]destination{
	"@timestamp": toTime, "severity": toSeverity, "event.dataset": toDataset, "route": toClass, "drop": toDrop,
}

// targetsMax is the maximum number of distinct fields that a pack writes.
const targetsMax = 256

// tablesByTarget names the default lookup table for each field with enumerated values. Read-only.
var tablesByTarget = map[string]string{
	"severity": "risk", "event.type": "verdict", "event.outcome": "outcome", "network.transport": "transport",
}

// compileMappings compiles a YAML map from targets to sources. A target with a list of sources gets one mapping for
// each. They are tried in order, and the first that writes a value wins.
func (c *compiler) compileMappings(n yamlNode) []fieldMapping {
	members, err := n.members()
	c.fail(err)
	var list []fieldMapping
	for _, m := range members {
		for _, v := range m.value.items() {
			if mapping, ok := c.compileMapping(m, v); ok {
				list = append(list, mapping)
			}
		}
	}
	return list
}

// compileMapping compiles one source of a target. The source is either "=constant", or slot names followed by
// modifiers. "a|b" takes the first usable slot, and "a+b" joins the slots.
func (c *compiler) compileMapping(m yamlMember, node yamlNode) (fieldMapping, bool) {
	mapping := fieldMapping{targetIndex: c.target(m.keyNode, m.key), destination: destinations[m.key]}
	typ := event.TypeText
	if mapping.destination == toField {
		var ok bool
		mapping.name, ok = event.Lookup(m.key)
		if ok {
			typ, mapping.isList = mapping.name.Type()
		} else if !strings.Contains(m.key, ".") {
			c.fail(m.keyNode.errorf("%q is no field: docs/fields.md has the names, and others need a dot", m.key))
		} else {
			mapping.customName = m.key
		}
	}
	mapping.kind = defaultKind(m.key, typ)
	text := c.text(node)
	if constant, ok := strings.CutPrefix(text, "="); ok {
		mapping.constant = []string{constant}
		if mapping.isList {
			mapping.constant = strings.Split(constant, ",")
		}
		return mapping, c.checkConstant(&mapping, node)
	}
	words := strings.Fields(text)
	if len(words) == 0 {
		c.fail(node.errorf("%s: expected a slot or =text", m.key))
		return mapping, false
	}
	separator := "|"
	if strings.Contains(words[0], "+") {
		separator = "+"
		mapping.joined = true
	}
	for name := range strings.SplitSeq(words[0], separator) {
		mapping.slots = append(mapping.slots, c.slot(node, name))
	}
	hasType := c.compileModifiers(&mapping, node, m.key, words[1:])
	// Without a type or a table of its own, a field with enumerated values uses its default table.
	if !hasType && mapping.table == nil && tablesByTarget[m.key] != "" {
		name := tablesByTarget[m.key]
		mapping.table = c.tables[name]
	}
	return mapping, true
}

// compileModifiers compiles the transforms, type and table that follow the slot names. It reports whether a type was
// given.
func (c *compiler) compileModifiers(
	mapping *fieldMapping, node yamlNode, target string, words []string,
) (hasType bool) {
	for i, word := range words {
		// An older pack may define a table named "username", which takes precedence over the transform.
		shadowedByTable := word == "username" && c.tables[word] != nil
		if t, ok := transforms[word]; ok && !shadowedByTable {
			mapping.transforms = append(mapping.transforms, t)
			continue
		}
		if k, ok := valueKinds[word]; ok {
			mapping.kind = k
			hasType = true
			rest := strings.Join(words[i+1:], " ")
			switch {
			// The remaining words are the type's argument: a time layout, or the unit of a duration.
			case k == asTime || k == asUTC:
				mapping.timeLayout = rest
				return hasType
			case k == asDuration:
				unit, err := time.ParseDuration("1" + rest)
				if err != nil {
					c.fail(node.errorf("%s: a duration needs the unit of its numbers: ns, us, ms, s, m, h", target))
				}
				mapping.durationUnitNanos = float64(unit)
				return hasType
			}
			continue
		}
		// Any other word names a lookup table, either directly or as "table NAME". It ends the modifiers.
		name := word
		if word == "table" {
			if i+1 == len(words) {
				c.fail(node.errorf("%s: which table?", target))
				return hasType
			}
			name = words[i+1]
		}
		mapping.table = c.tables[name]
		if mapping.table == nil {
			c.fail(node.errorf("%s: %q is neither a type nor a table of this pack", target, name))
		} else if mapping.destination == toSeverity {
			// Every entry must name a severity. texts[0] is not an entry: it stands for "no match".
			for _, severityName := range mapping.table.texts[1:] {
				if _, ok := severityByName[severityName]; !ok {
					c.fail(node.errorf("table %s: %q is none of none, 低危, 中危, 高危, 危急", name, severityName))
				}
			}
		}
		return hasType
	}
	return hasType
}

// checkConstant reports whether a mapping's constant is valid for its destination, and records an error if it is not.
// The event's time cannot be a constant.
func (c *compiler) checkConstant(mapping *fieldMapping, node yamlNode) bool {
	text := mapping.constant[0]
	ok := true
	switch mapping.destination {
	case toSeverity:
		_, ok = severityByName[text]
	case toClass:
		_, ok = classes[text]
	case toTime:
		ok = false
	}
	if !ok {
		c.fail(node.errorf("%q cannot stand here", "="+text))
	}
	return ok
}

// severityByName maps the severity names used in packs to severities. Read-only.
var severityByName = map[string]event.Severity{
	"none": event.SeverityNone,
	"低危":   event.SeverityLow,
	"中危":   event.SeverityMedium,
	"高危":   event.SeverityHigh,
	"危急":   event.SeverityCritical,
}

// classes are the valid values of the target "route". Read-only.
var classes = map[string]event.Class{"traffic": event.ClassTraffic, "log": event.ClassLog, "alert": event.ClassAlert}

// run writes the target, unless an earlier mapping has already written it for this line.
func (m *fieldMapping) run(ps *parseState) {
	bit := uint64(1) << (m.targetIndex % 64)
	if ps.written[m.targetIndex/64]&bit != 0 {
		return
	}
	if m.write(ps) {
		ps.written[m.targetIndex/64] |= bit
	}
}

func (m *fieldMapping) write(ps *parseState) bool {
	if m.constant != nil {
		return m.writeConstant(ps)
	}
	// Join the slots' texts in the scratch buffer, and write the result as one value.
	if m.joined {
		start := len(ps.scratch)
		for _, s := range m.slots {
			if len(ps.scratch) > start {
				ps.scratch = append(ps.scratch, ' ')
			}
			ps.scratch = append(ps.scratch, trim(ps.text(ps.slots[s]))...)
		}
		ok := m.writeValue(ps, ps.scratch[start:])
		for _, s := range m.slots {
			ps.markConsumed(s, ok)
		}
		return ok
	}
	for _, s := range m.slots {
		if v := ps.slots[s]; !v.empty() && m.writeValue(ps, trim(ps.text(v))) {
			// The field holds the slot's text verbatim only if no table or transform has replaced it.
			ps.markConsumed(s, m.table == nil && !ps.transformed)
			return true
		}
	}
	return false
}

// markConsumed records that a field holds the text of slot. It does nothing unless verbatim is true.
//
// Parsed key-value pairs that no mapping uses are kept in the event under their own names. Marking a slot as consumed
// prevents its text from being stored a second time in that way.
func (ps *parseState) markConsumed(slot int, verbatim bool) {
	if verbatim {
		ps.consumed[slot/64] |= 1 << (slot % 64)
	}
}

func (m *fieldMapping) writeConstant(ps *parseState) bool {
	text := m.constant[0]
	switch m.destination {
	case toSeverity:
		ps.event.Severity = severityByName[text]
	case toDataset:
		ps.event.Kind = text
	case toClass:
		ps.event.Class = classes[text]
	case toDrop:
		ps.outcome = Dropped
	default:
		name := m.fieldName(ps)
		if m.isList {
			ps.event.Strs(name, m.constant)
		} else {
			ps.event.Str(name, text)
		}
	}
	return true
}

func (m *fieldMapping) fieldName(ps *parseState) event.Name {
	if m.customName != "" {
		return ps.event.Name(m.customName)
	}
	return m.name
}

// writeValue transforms and writes the value of a slot, and reports whether it was usable.
func (m *fieldMapping) writeValue(ps *parseState, v []byte) bool {
	if len(v) == 0 {
		return false
	}
	ps.transformed = false
	for _, t := range m.transforms {
		// A transform has changed the value if its result begins at another address.
		firstByte := &v[0]
		v = t(ps, v)
		if len(v) == 0 {
			return false
		}
		ps.transformed = ps.transformed || firstByte != &v[0]
	}
	if m.table != nil {
		text, ok := m.table.lookup(v)
		if !ok {
			return false
		}
		// A placeholder such as "-" means that the log has no value. It counts only if it is an exact key of the table.
		// exact.get returns 0 for any other key.
		if isPlaceholder(v) && m.table.matcher.exact.get(v) == 0 {
			return false
		}
		return m.writeTableResult(ps, text)
	}
	if isPlaceholder(v) {
		return false
	}
	switch m.destination {
	case toTime:
		at, zoned, ok := m.parseTime(ps, v)
		if ok {
			ps.setTime(at, zoned)
		}
		return ok
	case toDataset:
		// The dataset is never taken directly from the text of a line.
		return false
	}
	return m.writeTyped(ps, m.fieldName(ps), v)
}

// writeTableResult writes the result of a table lookup.
func (m *fieldMapping) writeTableResult(ps *parseState, text string) bool {
	switch m.destination {
	case toSeverity:
		ps.event.Severity = severityByName[text]
	case toClass:
		ps.event.Class = classes[text]
	case toDrop:
		ps.outcome = Dropped
	default:
		if text == "" {
			return false
		}
		if m.isList {
			one := [1]string{text}
			ps.event.Strs(m.fieldName(ps), one[:])
		} else {
			ps.event.Str(m.fieldName(ps), text)
		}
	}
	return true
}
