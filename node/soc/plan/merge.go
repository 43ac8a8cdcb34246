package plan

import (
	"slices"
)

// expandRows writes out rules that share what stands beside their rows: each row becomes a rule of its own.
func expandRows(n *node) []*node {
	var all []*node
	for _, rule := range n.items() {
		rows := rule.get("rows")
		if rows == nil {
			all = append(all, rule)
			continue
		}
		for _, row := range rows.items() {
			expanded := &node{file: row.file, line: row.line, column: row.column, isMap: true, keys: slices.Clone(row.keys)}
			for _, m := range rule.keys {
				if m.key.text != "rows" && row.get(m.key.text) == nil {
					expanded.keys = append(expanded.keys, m)
				}
			}
			all = append(all, expanded)
		}
	}
	return all
}

// withoutRules leaves out the rules with some ids.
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

// mergeNodes puts a plan's own words and rules over those it took. A rule with the same id takes the place of the other; a new one stands before them, since
// of several that fit the first one counts. Answers to a question are not added up: a plan that asks it anew says all of them.
func mergeNodes(base, own *node, chapter string) *node {
	merged := *own
	switch {
	case base.isMap && own.isMap:
		merged.keys = nil
		for _, m := range base.keys {
			if o := own.get(m.key.text); o != nil && chapter == "notify" && m.key.text != "rules" { // else channels and posts could only be added
				m.value = o
			} else if o != nil {
				m.value = mergeNodes(m.value, o, chapter)
			}
			merged.keys = append(merged.keys, m)
		}
		for _, m := range own.keys {
			if base.get(m.key.text) == nil {
				merged.keys = append(merged.keys, m)
			}
		}
	case base.isList && own.isList && chapter != "facts":
		mine := expandRows(own)
		remaining := slices.DeleteFunc(expandRows(base), func(rule *node) bool {
			id := rule.get("id")
			return id != nil && slices.ContainsFunc(mine, func(o *node) bool { i := o.get("id"); return i != nil && i.text == id.text })
		})
		merged.list = slices.Concat(mine, remaining)
		if chapter == "flow" { // there the last one counts
			merged.list = slices.Concat(remaining, mine)
		}
	}
	return &merged
}
