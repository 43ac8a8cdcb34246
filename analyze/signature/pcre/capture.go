package pcre

import "sync"

// Capture is an expression compiled to extract the text of one group.
type Capture struct {
	code        *code
	anchored    bool
	scratchPool sync.Pool // holds *Scratch (working memory for a search), because callers do not pass their own
}

// CompileCapture compiles an expression to extract the text of its first group.
func CompileCapture(pattern string, opt Options) (*Capture, error) {
	return CompileGroup(pattern, opt, 1)
}

// GroupNames returns the names of an expression's capture groups, in order. An unnamed group has the name "".
func GroupNames(pattern string, opt Options) ([]string, error) {
	p := &parser{text: pattern, opt: opt, groupIndexByName: map[string]int{}}
	if _, err := p.alternation(); err != nil {
		return nil, err
	}
	list := make([]string, p.captureCount)
	for name, index := range p.groupIndexByName {
		list[index-1] = name
	}
	return list, nil
}

// CompileGroup compiles an expression to extract the text of the given group. Groups are numbered from 1.
func CompileGroup(pattern string, opt Options, group int) (*Capture, error) {
	root, err := parsePattern(pattern, opt)
	if err != nil {
		return nil, err
	}
	c, err := compile(root, group)
	if err != nil {
		return nil, err
	}
	return &Capture{code: c, anchored: opt.Anchored}, nil
}

// First returns the text of the first group, or the whole match if the expression has no group.
func (c *Capture) First(subject []byte) ([]byte, bool) {
	text, _, ok := c.find(subject, 0)
	return text, ok
}

// Group returns the group's text in the first match at or after start. ok is false if there is no match, or if the
// group took no part in it.
func (c *Capture) Group(subject []byte, start int) (text []byte, ok bool) {
	text, ok, _ = c.find(subject, start)
	return text, ok
}

// find returns the group's text in the first match from start on. If the group took no part in the match, grouped is
// false and text is the whole match.
func (c *Capture) find(subject []byte, start int) (text []byte, grouped, ok bool) {
	s, _ := c.scratchPool.Get().(*Scratch)
	if s == nil {
		s = new(Scratch)
	}
	defer c.scratchPool.Put(s)
	s.Reset(len(subject))
	start, end, ok := s.search.find(c.code, subject, start, c.anchored)
	if !ok {
		return nil, false, false
	}
	// The search has stored the group's positions in consecutive registers. The end is noPos if it did not match.
	group := s.search.registers[c.code.captureRegister:]
	if from, to := group[groupBegin], group[groupEnd]; to != noPos {
		return subject[from:to], true, true
	}
	return subject[start:end], false, true
}
