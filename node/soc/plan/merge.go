package plan

import (
	"slices"
)

// spread writes out rules that share what stands beside their rows: each row becomes a rule of its own.
func spread(n *node) []*node {
	var all []*node
	for _, rule := range n.items() {
		rows := rule.get("rows")
		if rows == nil {
			all = append(all, rule)
			continue
		}
		for _, row := range rows.items() {
			whole := &node{file: row.file, line: row.line, column: row.column, isMap: true, keys: slices.Clone(row.keys)}
			for _, m := range rule.keys {
				if m.key.text != "rows" && row.get(m.key.text) == nil {
					whole.keys = append(whole.keys, m)
				}
			}
			all = append(all, whole)
		}
	}
	return all
}

// without leaves out the rules with some ids.
func without(n *node, ids []string) *node {
	if !n.isList || len(ids) == 0 {
		return n
	}
	kept := *n
	kept.list = slices.DeleteFunc(spread(n), func(rule *node) bool {
		id := rule.get("id")
		return id != nil && slices.Contains(ids, id.text)
	})
	return &kept
}

// join puts a plan's own words and rules over those it took. A rule with the same id takes the place of the other; a new one stands before them, since
// of several that fit the first one counts. Answers to a question are not added up: a plan that asks it anew says all of them.
func join(above, own *node, chapter string) *node {
	both := *own
	switch {
	case above.isMap && own.isMap:
		both.keys = nil
		for _, m := range above.keys {
			if o := own.get(m.key.text); o != nil && chapter == "notify" && m.key.text != "rules" { // else channels and posts could only be added
				m.value = o
			} else if o != nil {
				m.value = join(m.value, o, chapter)
			}
			both.keys = append(both.keys, m)
		}
		for _, m := range own.keys {
			if above.get(m.key.text) == nil {
				both.keys = append(both.keys, m)
			}
		}
	case above.isList && own.isList && chapter != "facts":
		mine := spread(own)
		kept := slices.DeleteFunc(spread(above), func(rule *node) bool {
			id := rule.get("id")
			return id != nil && slices.ContainsFunc(mine, func(o *node) bool { i := o.get("id"); return i != nil && i.text == id.text })
		})
		both.list = slices.Concat(mine, kept)
		if chapter == "flow" { // there the last one counts
			both.list = slices.Concat(kept, mine)
		}
	}
	return &both
}
