package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Change is a difference between two emergency plans at one path. Old is empty for an added value, and New is empty for
// a removed one.
type Change struct {
	Where    string `json:"where"` // such as clocks/report.first/within
	Old, New string
}

func (c Change) String() string {
	switch {
	case c.Old == "":
		return "+ " + c.Where + ": " + c.New
	case c.New == "":
		return "- " + c.Where + ": " + c.Old
	}
	return "~ " + c.Where + ": " + c.Old + " → " + c.New
}

// Diff returns the differences between two plans, regardless of formatting. Rules are matched by their ids.
func Diff(old, changed *Plan) []Change {
	oldLeaves := old.flattened()
	newLeaves := changed.flattened()
	oldValues := oldLeaves.values()
	newValues := newLeaves.values()
	var changes []Change
	for _, leaf := range oldLeaves {
		if newValue := newValues[leaf.path]; newValue != leaf.value {
			changes = append(changes, Change{Where: leaf.path, Old: leaf.value, New: newValue})
		}
	}
	for _, leaf := range newLeaves {
		if oldValues[leaf.path] == "" {
			changes = append(changes, Change{Where: leaf.path, New: leaf.value})
		}
	}
	return changes
}

type pathValue struct{ path, value string }

type pathValues []pathValue

// values returns the values by path. If a path occurs twice, its first value wins.
func (v pathValues) values() map[string]string {
	byPath := make(map[string]string, len(v))
	for _, leaf := range slices.Backward(v) {
		byPath[leaf.path] = leaf.value
	}
	return byPath
}

// flattened returns the plan as pairs of path and value. It leaves out the keys take, drop and based_on, which only say
// how the plan inherits from its base plan.
func (p *Plan) flattened() pathValues {
	var all pathValues
	for _, member := range p.root.members {
		if !slices.Contains([]string{"take", "drop", "based_on"}, member.key.text) {
			all = flatten(all, stripEnglishName(member.key.text), member.value)
		}
	}
	return all
}

// stripEnglishName removes the English name from a term of the form "Chinese | English", so that the term compares
// equal with and without it.
func stripEnglishName(text string) string {
	zh, _, _ := strings.Cut(text, " | ")
	return strings.TrimSpace(zh)
}

// flatten appends the leaves of the YAML node n to all. path is the path of n. A list of scalars is one leaf.
//
// A list of maps holds rules. Each rule is named in the path by its id, or else by its position. A rule with a "rows"
// key counts as one rule for each row (see expandRows).
func flatten(all pathValues, path string, n *node) pathValues {
	switch {
	case n.isMap:
		for _, member := range n.members {
			if member.key.text != "id" {
				all = flatten(all, path+"/"+stripEnglishName(member.key.text), member.value)
			}
		}
	case n.isList && slices.ContainsFunc(n.list, func(n *node) bool { return n.isMap }):
		for i, rule := range expandRows(n) {
			name := strconv.Itoa(i + 1)
			if id := rule.get("id"); id != nil {
				name = id.text
			}
			all = flatten(all, path+"/"+name, rule)
		}
	default:
		var values []string
		for _, i := range n.items() {
			values = append(values, stripEnglishName(i.text))
		}
		if len(values) > 0 {
			all = append(all, pathValue{path, strings.Join(values, ", ")})
		}
	}
	return all
}

// omitsDataKindCondition reports whether the value at path is missing from ownValues, and may be missing although the
// parent site's plan lists its chapter under "fixed", which otherwise forbids changes.
//
// A level table assigns an incident its severity level. Each of its rows lists the conditions for one level under "if".
// A row may omit the condition on the kind of data (受害数据) if it keeps the condition on the threat (数据威胁). Such a row is
// stricter, because it reaches its level sooner. Earlier versions of the default plan, and the copies that sites made
// of them, have such rows.
func omitsDataKindCondition(ownValues map[string]string, path string) bool {
	row, condition, _ := strings.Cut(path, "/if/")
	return strings.HasPrefix(row, "levels/tables/") && condition == "受害数据" && ownValues[path] == "" &&
		ownValues[row+"/if/数据威胁"] != ""
}

// CheckAgainst validates p against the parent site's plan. The chapters (sections of the plan) that the parent lists
// under "fixed" must be equal. The deadlines that the parent lists under "tighten" must be present and must not be
// longer.
func (p *Plan) CheckAgainst(parent *Plan) error {
	var problems Problems
	ownValues := p.flattened().values()
	parentLeaves := parent.flattened()
	parentValues := parentLeaves.values()
	for _, chapter := range parent.fixed {
		path := strings.ReplaceAll(chapter, ".", "/")
		for _, leaf := range parentLeaves {
			inChapter := leaf.path == path || strings.HasPrefix(leaf.path, path+"/")
			differs := ownValues[leaf.path] != leaf.value
			isExempt := omitsDataKindCondition(ownValues, leaf.path) || omitsNationalRow(ownValues, parentValues, leaf.path)
			if inChapter && differs && !isExempt {
				// The value may be absent from p, so report the problem at the position of the plan's id.
				problems = append(problems, p.root.get("id").problem("%s is fixed by %s: it must be %q, not %q",
					leaf.path, parent.ID, leaf.value, ownValues[leaf.path]))
			}
		}
	}
	for _, parentClock := range parent.Clocks {
		// A Clock is a deadline rule. An entry of tighten is either the ID of a clock or a prefix of IDs: "report" also
		// covers "report.first".
		mayOnlyBeShortened := slices.ContainsFunc(parent.tighten, func(prefix string) bool {
			return parentClock.ID == prefix || strings.HasPrefix(parentClock.ID, prefix+".")
		})
		if !mayOnlyBeShortened {
			continue
		}
		i := slices.IndexFunc(p.Clocks, func(c Clock) bool { return c.ID == parentClock.ID })
		switch {
		case i < 0:
			problems = append(problems, p.root.get("id").problem(
				"the clock %s of %s is missing; its time may be shorter, but it must be there", parentClock.ID,
				parent.ID))
		case p.Clocks[i].Within.longerThan(parentClock.Within):
			problems = append(problems,
				p.Clocks[i].at.problem("%s allows %s; %s allows only %s", parentClock.ID, p.Clocks[i].Within, parent.ID,
					parentClock.Within))
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return fmt.Errorf("the plan does not comply with the parent plan: %w", sortProblems(problems))
}
