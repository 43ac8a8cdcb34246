package normalize

import (
	"bytes"
	"regexp"
	"regexp/syntax"
)

// regexStep is a parsing step that matches a regular expression. It reads the text of one slot (a named part of the log
// line), and stores each named group in the slot of that name.
//
// It is meant for formats that the simpler pattern step cannot express. It is about a hundred times slower than a
// pattern and allocates, so it runs only if the text contains the expression's longest required literal.
type regexStep struct {
	sourceSlot      int
	requiredLiteral string
	re              *regexp.Regexp
	slots           []int // slot for each capture group; 0 if the group is not stored
}

// compileRegex compiles the step's YAML options. "from" names the source slot, and "find" is the expression.
func (c *compiler) compileRegex(n yamlNode) step {
	x := &regexStep{sourceSlot: slotMessage}
	c.dispatchMembers(n, map[string]func(yamlNode){
		"from": func(node yamlNode) { x.sourceSlot = c.slot(node, c.text(node)) },
		"find": func(node yamlNode) {
			source := c.text(node)
			find, err := regexp.Compile(source)
			if err != nil {
				c.fail(node.errorf("%w", err))
				return
			}
			x.re = find
			if tree, err := syntax.Parse(source, syntax.Perl); err == nil {
				x.requiredLiteral = longestRequiredLiteral(tree.Simplify())
			}
			for _, name := range find.SubexpNames() {
				slot := 0
				if name != "" {
					slot = c.slot(node, name)
				}
				x.slots = append(x.slots, slot)
			}
		},
	})
	if x.re == nil {
		c.fail(n.errorf("a regex reader needs find"))
	}
	return x
}

// longestRequiredLiteral returns the longest literal that every match of r must contain.
func longestRequiredLiteral(r *syntax.Regexp) string {
	switch r.Op {
	case syntax.OpLiteral:
		if r.Flags&syntax.FoldCase == 0 {
			return string(r.Rune)
		}
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		best := ""
		for _, s := range r.Sub {
			if t := longestRequiredLiteral(s); len(t) > len(best) {
				best = t
			}
		}
		return best
	}
	return ""
}

func (s *regexStep) source() int { return s.sourceSlot }

// run matches the text in input, which is a byte range of the line, and reports whether the expression was found.
func (s *regexStep) run(ps *parseState, input span) bool {
	text := ps.text(input)
	if s.requiredLiteral != "" && !bytes.Contains(text, unsafeBytes(s.requiredLiteral)) {
		return false
	}
	bounds := s.re.FindSubmatchIndex(text)
	if bounds == nil {
		return false
	}
	for i, slot := range s.slots {
		if slot > 0 && bounds[2*i] >= 0 {
			ps.setSlot(slot, span{input.from + int32(bounds[2*i]), input.from + int32(bounds[2*i+1])})
		}
	}
	return true
}
