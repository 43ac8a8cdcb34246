package document

import (
	"encoding/json"
	"strings"
	"time"
)

// shape is the type of a node's value.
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

// Node is a value in a parsed document, with its children. A nil Node is empty.
//
// Methods take paths: names joined by "/", with alternatives joined by "|". "*" matches any name and "." the node
// itself. Lists are flattened, so a single value and a list of values are read in the same way. XML attributes are
// ordinary children.
//
// Most methods mark the values that they return as read. Values that are never read are reported as lost, so that an
// importer cannot drop a field unnoticed.
type Node struct {
	Name     string
	text     string
	children []*Node
	shape    shape
	// read is set once a method has consumed the value.
	read bool
	row  int32 // row number in a table; Name is then the sheet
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
	// A null matches no path.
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

// First returns the first node at a path, or nil.
func (n *Node) First(paths string) *Node {
	if all := n.All(paths); len(all) > 0 {
		return all[0]
	}
	return nil
}

// Has reports whether the node, or a member if it is a list, has a child with one of these names, even an empty one.
func (n *Node) Has(names string) bool {
	for _, member := range n.All(".") {
		for _, c := range member.children {
			if NameMatches(c.Name, names) {
				return true
			}
		}
	}
	return false
}

// Children returns the direct children, without flattening lists.
func (n *Node) Children() []*Node { return n.children }

// Peek returns the first text at a path without marking it as read.
func (n *Node) Peek(paths string) string {
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			return text
		}
	}
	return ""
}

// Take returns the first value at a path that parse accepts. It marks that value, and any equal ones, as read.
func Take[T comparable](n *Node, paths string, parse func(string) (T, bool)) (value T, found bool) {
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			if v, ok := parse(text); ok && (!found || v == value) {
				value = v
				found = true
				c.read = true
			}
		}
	}
	return value, found
}

// Text returns the first text at a path and marks it as read.
func (n *Node) Text(paths string) string {
	text, _ := Take(n, paths, func(s string) (string, bool) { return s, true })
	return text
}

// Texts returns every text at a path and marks them as read.
func (n *Node) Texts(paths string) []string {
	var texts []string
	for _, c := range n.All(paths) {
		if text := strings.TrimSpace(c.text); text != "" {
			texts = append(texts, text)
			c.read = true
		}
	}
	return texts
}

// Bool reads a boolean: true, yes or 1, or false, no or 0.
func (n *Node) Bool(paths string) bool {
	yes, _ := Take(n, paths, func(s string) (bool, bool) {
		isTrue := NameMatches(s, "true|yes|1")
		isBoolean := NameMatches(s, "true|yes|1|false|no|0")
		return isTrue, isBoolean
	})
	return yes
}

// Time reads a time. It returns the zero time if there is none.
func (n *Node) Time(paths string) time.Time {
	t, _ := Take(n, paths, ParseTime)
	return t
}

// Prose reads all text at and below a path, one piece per line. It skips attributes below the path.
func (n *Node) Prose(paths string) string {
	var lines []string
	for _, top := range n.All(paths) {
		top.walk(func(node *Node) {
			if text := strings.TrimSpace(node.text); text != "" && (node == top || node.shape != shapeAttribute) {
				lines = append(lines, text)
				node.read = true
			}
		})
	}
	return strings.Join(lines, "\n")
}

// Skip marks everything at and below a path as read, so that it is not reported as lost. It is for fields that only
// give structure, and for parts whose loss the caller reports as a whole.
func (n *Node) Skip(paths string) {
	for _, top := range n.All(paths) {
		top.walk(func(node *Node) { node.read = true })
	}
}

func (n *Node) walk(visit func(*Node)) {
	visit(n)
	for _, c := range n.children {
		c.walk(visit)
	}
}

// Value reads the whole node as the types of encoding/json, with json.Number for numbers. If a name occurs twice, the
// first is used.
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
			if _, duplicate := object[c.Name]; !duplicate {
				object[c.Name] = c.Value()
			}
		}
		return object
	default:
		return n.text
	}
}

// NameMatches reports whether name is one of names, which are joined by "|". It ignores ASCII case and punctuation.
func NameMatches(name, names string) bool {
	for other := range strings.SplitSeq(names, "|") {
		if sameName(name, other) {
			return true
		}
	}
	return false
}

// sameName reports whether two names are equal, ignoring ASCII case, spaces and punctuation.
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

// nextLetter returns the next byte that is significant in a name, in lower case, or 0 at the end.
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
