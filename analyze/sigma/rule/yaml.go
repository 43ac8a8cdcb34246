package rule

import (
	"fmt"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/yamltext"
)

// Limits of one file.
const (
	fileMax  = 1 << 20 // bytes
	depthMax = 32      // nesting depth
	nodesMax = 1 << 17 // after anchors have been followed
)

// Error gives the position and the reason for which a rule was rejected.
type Error struct {
	File         string
	Line, Column int
	Reason       string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.Reason)
}

// kind is the type of a YAML node.
type kind uint8

const (
	kindNull kind = iota
	kindText
	kindNumber
	kindBool
	kindList
	kindMap
)

// node is a YAML value with its position.
type node struct {
	kind         kind
	line, column int
	text         string // of a scalar, as written
	decimal      string // the decimal form of a number that is written differently, such as 0x10
	list         []*node
	keys         []entry
}

// entry is a member of a map, in the order of the file.
type entry struct {
	key   string
	at    *node // the key's position
	value *node
}

func (n *node) get(key string) *node {
	if n != nil {
		for _, e := range n.keys {
			if e.key == key {
				return e.value
			}
		}
	}
	return nil
}

func (n *node) errorf(format string, args ...any) error {
	return &Error{Line: n.line, Column: n.column, Reason: fmt.Sprintf(format, args...)}
}

// tree converts the YAML library's syntax tree to nodes.
type tree struct {
	anchors   map[string]ast.Node
	nodesLeft int
}

// parseDocuments parses the documents of a YAML text.
func parseDocuments(text []byte) ([]*node, error) {
	if len(text) > fileMax {
		return nil, &Error{
			Line:   1,
			Column: 1,
			Reason: fmt.Sprintf("the file has %d bytes; %d are allowed", len(text), fileMax),
		}
	}
	if !utf8.Valid(text) {
		return nil, &Error{Line: 1, Column: 1, Reason: "the file is not UTF-8"}
	}
	file, parseErr := yamltext.Parse(text)
	if parseErr != nil {
		return nil, &Error{Line: parseErr.Line, Column: parseErr.Column, Reason: parseErr.Reason}
	}
	t := tree{anchors: map[string]ast.Node{}, nodesLeft: nodesMax}
	var all []*node
	for _, doc := range file.Docs {
		if doc.Body == nil {
			continue
		}
		n, err := t.node(doc.Body, 0)
		if err != nil {
			return nil, err
		}
		if n.kind != kindNull {
			all = append(all, n)
		}
	}
	return all, nil
}

func (t *tree) node(from ast.Node, depth int) (*node, error) {
	n := &node{line: 1, column: 1}
	if token := from.GetToken(); token != nil && token.Position != nil {
		n.line = token.Position.Line
		n.column = token.Position.Column
	}
	t.nodesLeft--
	if t.nodesLeft < 0 || depth > depthMax {
		return nil, n.errorf("too much YAML: %d levels and %d values are allowed", depthMax, nodesMax)
	}
	switch v := from.(type) {
	case *ast.MappingNode:
		return n, t.members(n, v.Values, depth)
	case *ast.MappingValueNode:
		return n, t.members(n, []*ast.MappingValueNode{v}, depth)
	case *ast.SequenceNode:
		n.kind = kindList
		for _, item := range v.Values {
			sub, err := t.node(item, depth+1)
			if err != nil {
				return nil, err
			}
			n.list = append(n.list, sub)
		}
	case *ast.AnchorNode:
		t.anchors[v.Name.String()] = v.Value
		return t.node(v.Value, depth)
	case *ast.AliasNode:
		to := t.anchors[v.Value.String()]
		if to == nil {
			return nil, n.errorf("there is no anchor &%s above", v.Value)
		}
		return t.node(to, depth+1)
	case *ast.TagNode:
		sub, err := t.node(v.Value, depth+1)
		if err == nil && v.Start.Value == "!!str" {
			sub.kind = kindText
			sub.decimal = ""
		}
		return sub, err
	default:
		return n, n.scalar(from)
	}
	return n, nil
}

func (t *tree) members(n *node, values []*ast.MappingValueNode, depth int) error {
	n.kind = kindMap
	for _, m := range values {
		key, err := t.node(m.Key, depth+1)
		if err != nil {
			return err
		}
		if key.kind == kindList || key.kind == kindMap {
			return key.errorf("a key is text")
		}
		if n.get(key.text) != nil {
			return key.errorf("%q is there twice", key.text)
		}
		value, err := t.node(m.Value, depth+1)
		if err != nil {
			return err
		}
		// an omitted value has no position, so use the key's
		if value.kind == kindNull && value.line == 1 && value.column == 1 {
			value.line = key.line
			value.column = key.column
		}
		n.keys = append(n.keys, entry{key.text, key, value})
	}
	return nil
}

func (n *node) scalar(from ast.Node) error {
	written := from.GetToken().Value
	switch v := from.(type) {
	case *ast.NullNode:
	case *ast.StringNode:
		n.kind = kindText
		n.text = v.Value
	case *ast.LiteralNode:
		n.kind = kindText
		n.text = v.Value.Value
	case *ast.BoolNode:
		n.kind, n.text = kindBool, fmt.Sprint(v.Value)
	case *ast.IntegerNode:
		n.kind = kindNumber
		n.text = written
		if digits := fmt.Sprint(v.Value); digits != written {
			n.decimal = digits
		}
	case *ast.FloatNode:
		n.kind = kindNumber
		n.text = written
		if digits := fmt.Sprint(v.Value); digits != written {
			n.decimal = digits
		}
	case *ast.InfinityNode, *ast.NanNode:
		n.kind = kindText
		n.text = written
	case *ast.MergeKeyNode:
		return n.errorf("merge keys (<<) are not of Sigma: write the values out")
	default:
		return n.errorf("%s has no meaning here", from.Type())
	}
	return nil
}
