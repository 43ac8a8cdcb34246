package plan

import (
	"slices"
)

// expandRows returns the rules in n. A rule with a "rows" key expands to one rule for each row, which inherits the
// rule's other keys.
func expandRows(n *node) []*node {
	var all []*node
	for _, rule := range n.items() {
		rows := rule.get("rows")
		if rows == nil {
			all = append(all, rule)
			continue
		}
		for _, row := range rows.items() {
			expanded := &node{
				file:    row.file,
				line:    row.line,
				column:  row.column,
				isMap:   true,
				members: slices.Clone(row.members),
			}
			for _, m := range rule.members {
				if m.key.text != "rows" && row.get(m.key.text) == nil {
					expanded.members = append(expanded.members, m)
				}
			}
			all = append(all, expanded)
		}
	}
	return all
}

// withoutRules returns n without the rules that have one of the ids.
func withoutRules(n *node, ids []string) *node {
	if !n.isList || len(ids) == 0 {
		return n
	}
	remaining := *n
	remaining.list = slices.DeleteFunc(expandRows(n), func(rule *node) bool {
		id := rule.get("id")
		return id != nil && slices.Contains(ids, id.text)
	})
	return &remaining
}

// mergeNodes overlays the YAML node own, from an emergency plan, on the node base, which the plan inherits. section is
// the plan's top-level key under which both nodes lie.
//
// Maps are merged key by key. In a list of rules, an own rule replaces the inherited rule with the same id. The own
// rules come first, since the first match wins. Lists in the section "facts" (the inputs that the plan asks for) are
// not merged: a plan that redefines a fact lists all of its values.
func mergeNodes(base, own *node, section string) *node {
	merged := *own
	switch {
	case base.isMap && own.isMap:
		merged.members = nil
		for _, m := range base.members {
			// In the section "notify", every setting except the rules replaces the inherited one. If the settings were
			// merged, a plan could add notification channels and duty posts, but never remove any.
			if o := own.get(m.key.text); o != nil && section == "notify" && m.key.text != "rules" {
				m.value = o
			} else if o != nil {
				m.value = mergeNodes(m.value, o, section)
			}
			merged.members = append(merged.members, m)
		}
		for _, m := range own.members {
			if base.get(m.key.text) == nil {
				merged.members = append(merged.members, m)
			}
		}
	case base.isList && own.isList && section != "facts":
		ownRules := expandRows(own)
		inheritedRules := slices.DeleteFunc(expandRows(base), func(rule *node) bool {
			id := rule.get("id")
			hasSameID := func(ownRule *node) bool {
				ownID := ownRule.get("id")
				return ownID != nil && ownID.text == id.text
			}
			return id != nil && slices.ContainsFunc(ownRules, hasSameID)
		})
		merged.list = slices.Concat(ownRules, inheritedRules)
		// The section "flow" derives the state of a case from its events. There the last match wins, so the own rules
		// go last.
		if section == "flow" {
			merged.list = slices.Concat(inheritedRules, ownRules)
		}
	}
	return &merged
}
