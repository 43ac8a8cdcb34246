package rule

import "strings"

// detection parses the detection section of a Sigma rule: named tests on an event's fields (selections), and the
// condition that combines them. The condition may also be a list of conditions, any of which must hold. The Correlation
// is nil unless the condition ends in an aggregation, such as "| count() > 5".
func (r *reader) detection(d *node) (*Expr, *Correlation, error) {
	if d.kind != kindMap {
		return nil, nil, d.errorf("detection has members: selections and a condition")
	}
	c := conditionParser{selections: map[string]*Expr{}}
	for _, e := range d.keys {
		if e.key == "condition" || e.key == "timeframe" {
			continue
		}
		x, err := r.selection(e.value)
		if err != nil {
			return nil, nil, err
		}
		c.names = append(c.names, e.key)
		c.selections[e.key] = x
	}
	n := d.get("condition")
	if n == nil {
		return nil, nil, d.errorf("there is no condition")
	}
	conditions := []*node{n}
	if n.kind == kindList {
		conditions = n.list
	}
	var all []*Expr
	var correlation *Correlation
	for _, condition := range conditions {
		if condition.kind == kindList || condition.kind == kindMap || condition.text == "" {
			return nil, nil, condition.errorf("a condition is text")
		}
		x, aggregation, err := c.parse(condition, d.get("timeframe"))
		if err != nil {
			return nil, nil, err
		}
		if aggregation != nil && len(conditions) > 1 {
			return nil, nil, condition.errorf("a condition that counts must stand alone")
		}
		all = append(all, x)
		correlation = aggregation
	}
	if len(all) == 0 {
		return nil, nil, n.errorf("there is no condition")
	}
	return join(Or, all), correlation, nil
}

// selection parses one search identifier: a map (all entries must match), a list of maps or keywords (any must match),
// or a single keyword.
func (r *reader) selection(n *node) (*Expr, error) {
	switch n.kind {
	case kindMap:
		return r.fields(n)
	case kindList:
		var all []*Expr
		for _, item := range n.list {
			x, err := r.selection(item)
			if item.kind == kindList {
				err = item.errorf("a list within a list has no meaning")
			}
			if err != nil {
				return nil, err
			}
			all = append(all, x)
		}
		if len(all) == 0 {
			return nil, n.errorf("the list is empty")
		}
		return join(Or, all), nil
	}
	// A single value is a keyword, so it has no field and no modifiers.
	alternatives, err := r.value(&modifiers{}, n)
	if err != nil {
		return nil, err
	}
	return join(Or, alternatives), nil
}

func (r *reader) fields(n *node) (*Expr, error) {
	var all []*Expr
	for _, e := range n.keys {
		m, err := parseKey(e.at, e.key)
		if err != nil {
			return nil, err
		}
		x, err := r.values(m, e.value)
		if err != nil {
			return nil, err
		}
		all = append(all, x)
	}
	if len(all) == 0 {
		return nil, n.errorf("the selection is empty")
	}
	return join(And, all), nil
}

// values reads the value or values under one key. m holds the key's field and modifiers, and m.groups has a bit for
// each kind of modifier on the key.
func (r *reader) values(m *modifiers, n *node) (*Expr, error) {
	list := []*node{n}
	if n.kind == kindList {
		list = n.list
	}
	if len(list) == 0 {
		return nil, n.errorf("%s has no values", m.fieldLabel())
	}
	var all []*Expr
	for _, item := range list {
		alternatives, err := r.value(m, item)
		if err != nil {
			return nil, err
		}
		if m.groups&groupAll != 0 {
			// With the "all" modifier every value must match. A value may yield several comparisons, of which one is
			// enough.
			alternatives = []*Expr{join(Or, alternatives)}
		}
		all = append(all, alternatives...)
	}
	op := Or
	if m.groups&groupAll != 0 {
		op = And
	}
	x := join(op, all)
	// The "neq" modifier negates the whole test.
	if m.groups&groupNeq != 0 {
		x = not(x)
	}
	return x, nil
}

// matchesSelectionName reports whether a name matches a pattern with "*" wildcards. A name that begins with "_" matches
// only patterns that also do.
func matchesSelectionName(pattern, name string) bool {
	if strings.HasPrefix(name, "_") && !strings.HasPrefix(pattern, "_") {
		return false
	}
	pieces := strings.Split(pattern, "*")
	if len(pieces) == 1 {
		return pattern == name
	}
	rest, ok := strings.CutPrefix(name, pieces[0])
	if !ok {
		return false
	}
	last := len(pieces) - 1
	for _, p := range pieces[1:last] {
		_, after, found := strings.Cut(rest, p)
		if !found {
			return false
		}
		rest = after
	}
	return strings.HasSuffix(rest, pieces[last])
}
