package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/yamltext"
)

// Limits of one document.
const (
	maxFileSize = 4 << 20 // bytes
	maxDepth    = 24      // levels of YAML nesting
	maxNodes    = 1 << 17
)

// Problem is an error in a plan, with its position. A plan is an emergency plan: a YAML document that defines incident
// levels, reporting deadlines and approvals.
type Problem struct {
	File         string
	Line, Column int
	What         string
}

func (p Problem) String() string {
	return fmt.Sprintf("%s:%d:%d: %s", p.File, p.Line, p.Column, p.What)
}

// Problems lists all errors in a plan, in the order of its text.
type Problems []Problem

func (p Problems) Error() string {
	lines := make([]string, len(p))
	for i := range p {
		lines[i] = p[i].String()
	}
	return strings.Join(lines, "\n")
}

// node is a YAML value with its position.
type node struct {
	file         string
	line, column int
	text         string // of a scalar
	isScalar     bool
	list         []*node
	isList       bool
	members      []member
	isMap        bool
}

// member is a key and value of a map. Members keep the order of the text.
type member struct {
	key   *node
	value *node
}

func (n *node) get(key string) *node {
	if n != nil {
		for _, m := range n.members {
			if m.key.text == key {
				return m.value
			}
		}
	}
	return nil
}

// items returns the elements of a list. A single value counts as a list of one, and a missing or empty value as an
// empty list.
func (n *node) items() []*node {
	switch {
	case n == nil || n.isScalar && n.text == "":
		return nil
	case n.isList:
		return n.list
	}
	return []*node{n}
}

func (n *node) problem(format string, args ...any) Problem {
	return Problem{n.file, n.line, n.column, fmt.Sprintf(format, args...)}
}

// builder turns go-yaml's syntax tree into nodes.
type builder struct {
	file      string
	nodesLeft int
}

// parse reads one YAML document.
func parse(file string, text []byte) (*node, error) {
	errorAt := func(line, column int, format string, args ...any) error {
		return Problems{{file, line, column, fmt.Sprintf(format, args...)}}
	}
	if len(text) > maxFileSize {
		return nil, errorAt(1, 1, "the file has %d bytes; a plan may have %d", len(text), maxFileSize)
	}
	if !utf8.Valid(text) {
		return nil, errorAt(1, 1, "the file is not UTF-8; save it as UTF-8 and try again")
	}
	f, syntaxErr := yamltext.Parse(text)
	if syntaxErr != nil {
		return nil, errorAt(syntaxErr.Line, syntaxErr.Column, "%s", syntaxErr.Reason)
	}
	docs := slices.DeleteFunc(f.Docs, func(d *ast.DocumentNode) bool { return d.Body == nil })
	if len(docs) != 1 {
		return nil, errorAt(1, 1, "there are %d documents in the file; a plan is one", len(docs))
	}
	b := builder{file: file, nodesLeft: maxNodes}
	n, err := b.node(docs[0].Body, 0)
	if err == nil && !n.isMap {
		err = errorAt(n.line, n.column, "a plan is chapters with their names: id, plan, roles, …")
	}
	return n, err
}

// node converts a syntax node and its children. It accepts only maps, lists and scalars, so anchors and tags are
// errors.
func (b *builder) node(from ast.Node, depth int) (*node, error) {
	n := &node{file: b.file, line: 1, column: 1}
	if t := from.GetToken(); t != nil && t.Position != nil {
		n.line = t.Position.Line
		n.column = t.Position.Column
	}
	b.nodesLeft--
	if b.nodesLeft < 0 || depth > maxDepth {
		return nil, Problems{n.problem("too much YAML: %d levels and %d values are allowed", maxDepth, maxNodes)}
	}
	switch v := from.(type) {
	case *ast.MappingNode:
		return n, b.addMembers(n, v.Values, depth)
	case *ast.MappingValueNode:
		return n, b.addMembers(n, []*ast.MappingValueNode{v}, depth)
	case *ast.SequenceNode:
		n.isList = true
		for _, item := range v.Values {
			sub, err := b.node(item, depth+1)
			if err != nil {
				return nil, err
			}
			n.list = append(n.list, sub)
		}
	case *ast.NullNode:
		n.isScalar = true
	case *ast.StringNode:
		n.isScalar = true
		n.text = v.Value
	case *ast.LiteralNode:
		n.isScalar = true
		n.text = v.Value.Value
	case *ast.BoolNode, *ast.IntegerNode, *ast.FloatNode:
		n.isScalar, n.text = true, from.GetToken().Value
	default:
		return nil, Problems{
			n.problem("%s has no meaning in a plan: write the value out", strings.ToLower(from.Type().String())),
		}
	}
	return n, nil
}

func (b *builder) addMembers(n *node, values []*ast.MappingValueNode, depth int) error {
	n.isMap = true
	for _, m := range values {
		key, err := b.node(m.Key, depth+1)
		if err != nil {
			return err
		}
		if !key.isScalar {
			return Problems{key.problem("a key is a word")}
		}
		if n.get(key.text) != nil {
			return Problems{key.problem("%q stands here twice", key.text)}
		}
		value, err := b.node(m.Value, depth+1)
		if err != nil {
			return err
		}
		if value.isScalar && value.text == "" { // an empty value has no position of its own
			value.line = key.line
			value.column = key.column
		}
		n.members = append(n.members, member{key, value})
	}
	return nil
}

// sortProblems sorts problems by position and removes duplicates.
func sortProblems(all Problems) Problems {
	slices.SortStableFunc(all, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return slices.Compact(all)
}
