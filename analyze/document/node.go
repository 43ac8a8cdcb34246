package document

import (
	"encoding/json"
	"strings"
	"time"
)

type shape uint8

const (
	shapeText shape = iota
	shapeNumber
	shapeBool
	shapeNull
	shapeObject // also an element of XML and a row of CSV
	shapeList
	shapeAttribute
)

// Node is a value with what is below it. A nil Node is empty.
//
// Methods take paths: names joined by "/", alternatives by "|". "*" is any name and "." the node itself. A list stands for its members, so that
// one value and a list of values are read alike. Attributes of XML are children like any other.
type Node struct {
	Name     string
	text     string
	children []*Node
	shape    shape
	read     bool
	row      int32 // of a table; then Name is its sheet
}

// All finds the nodes at a path.
func (n *Node) All(paths string) []*Node {
	if n == nil || paths == "" {
		return nil
	}
	var found []*Node
	for path := range strings.SplitSeq(paths, "|") {
		found = n.find(path, found)
	}
	return found
}

func (n *Node) find(path string, found []*Node) []*Node {
	switch {
	case n.shape == shapeNull:
	case n.shape == shapeList:
		for _, c := range n.children {
			found = c.find(path, found)
		}
	case path == "" || path == ".":
		found = append(found, n)
	default:
		name, rest, _ := strings.Cut(path, "/")
		for _, c := range n.children {
			if name == "*" || sameName(c.Name, name) {
				found = c.find(rest, found)
			}
		}
	}
	return found
}

// First is the first node at a path, or nil.
func (n *Node) First(paths string) *Node {
	if all := n.All(paths); len(all) > 0 {
		return all[0]
	}
	return nil
}

// Has tells whether the node, or a member if it is a list, has a child of one of these names, be it empty.
func (n *Node) Has(names string) bool {
	for _, member := range n.All(".") {
		for _, c := range member.children {
			if Named(c.Name, names) {
				return true
			}
		}
	}
	return false
}

// Children are the nodes right below, with lists as they are.
func (n *Node) Children() []*Node { return n.children }

// Peek is the first text at a path. It does not count as read.
func (n *Node) Peek(paths string) string {
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			return text
		}
	}
	return ""
}

// Take gives the first value at a path that parse understands. That one counts as read, and so do those that say the same.
func Take[T comparable](n *Node, paths string, parse func(string) (T, bool)) (value T, found bool) {
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			if v, ok := parse(text); ok && (!found || v == value) {
				value, found, c.read = v, true, true
			}
		}
	}
	return value, found
}

// Text takes the first text at a path.
func (n *Node) Text(paths string) string {
	text, _ := Take(n, paths, func(s string) (string, bool) { return s, true })
	return text
}

// Texts takes every text at a path.
func (n *Node) Texts(paths string) []string {
	var texts []string
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			texts, c.read = append(texts, text), true
		}
	}
	return texts
}

// Bool takes a yes or a no.
func (n *Node) Bool(paths string) bool {
	yes, _ := Take(n, paths, func(s string) (bool, bool) { return Named(s, "true|yes|1"), Named(s, "true|yes|1|false|no|0") })
	return yes
}

// Time takes a time; it is zero where there is none.
func (n *Node) Time(paths string) time.Time {
	t, _ := Take(n, paths, ParseTime)
	return t
}

// Prose takes all text at and below a path, a line for each piece. Attributes below it are not text.
func (n *Node) Prose(paths string) string {
	var lines []string
	for _, top := range n.All(paths) {
		top.walk(func(c *Node) {
			if text := strings.TrimSpace(c.text); text != "" && (c == top || c.shape != shapeAttribute) {
				lines, c.read = append(lines, text), true
			}
		})
	}
	return strings.Join(lines, "\n")
}

// Skip counts all at and below a path as read: for what only frames the content, or is reported as a whole.
func (n *Node) Skip(paths string) {
	for _, top := range n.All(paths) {
		top.walk(func(c *Node) { c.read = true })
	}
}

func (n *Node) walk(visit func(*Node)) {
	visit(n)
	for _, c := range n.children {
		c.walk(visit)
	}
}

// Value takes the node whole, in the types of encoding/json with json.Number. Of a name that stands twice the first is taken.
func (n *Node) Value() any {
	n.read = true
	switch n.shape {
	case shapeNull:
		return nil
	case shapeNumber:
		return json.Number(n.text)
	case shapeBool:
		return n.text == "true"
	case shapeList:
		list := make([]any, len(n.children))
		for i, c := range n.children {
			list[i] = c.Value()
		}
		return list
	case shapeObject:
		object := make(map[string]any, len(n.children))
		for _, c := range n.children {
			if _, twice := object[c.Name]; !twice {
				object[c.Name] = c.Value()
			}
		}
		return object
	default:
		return n.text
	}
}

// Named tells whether name is one of names, which are joined by "|".
func Named(name, names string) bool {
	for other := range strings.SplitSeq(names, "|") {
		if sameName(name, other) {
			return true
		}
	}
	return false
}

func sameName(a, b string) bool {
	for {
		var x, y byte
		x, a = nextLetter(a)
		y, b = nextLetter(b)
		if x != y || x == 0 {
			return x == y
		}
	}
}

// nextLetter gives the next byte that counts in a name, in lower case; 0 at the end.
func nextLetter(s string) (letter byte, rest string) {
	for i := range len(s) {
		switch c := s[i]; {
		case c >= 'A' && c <= 'Z':
			return c | 0x20, s[i+1:]
		case c >= 'a' && c <= 'z', c >= '0' && c <= '9', c >= 0x80:
			return c, s[i+1:]
		}
	}
	return 0, ""
}
