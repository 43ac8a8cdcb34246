package normalize

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/yamltext"
)

// yamlNode is a YAML node with the name of its file, for error messages.
type yamlNode struct {
	ast.Node
	file string
}

// yamlMember is a key and value of a YAML mapping.
type yamlMember struct {
	key     string
	keyNode yamlNode // for the position in error messages
	value   yamlNode
}

// parse parses a file in which each YAML document is one pack, which defines how log lines become events.
func parse(file string, text []byte) ([]yamlNode, error) {
	f, err := yamltext.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", file, err)
	}
	var list []yamlNode
	for _, d := range f.Docs {
		if d.Body != nil {
			list = append(list, yamlNode{d.Body, file})
		}
	}
	if list == nil {
		return nil, fmt.Errorf("%s: there is no pack in it", file)
	}
	return list, nil
}

// errorf returns an error prefixed with the node's file, line and column.
func (n yamlNode) errorf(format string, args ...any) error {
	at := n.GetToken().Position
	return fmt.Errorf("%s:%d:%d: %w", n.file, at.Line, at.Column, fmt.Errorf(format, args...))
}

func (n yamlNode) isMapping() bool {
	switch n.Node.(type) {
	case *ast.MappingNode, *ast.MappingValueNode:
		return true
	}
	return false
}

// members returns the pairs of a mapping in their order.
func (n yamlNode) members() ([]yamlMember, error) {
	var values []*ast.MappingValueNode
	switch m := n.Node.(type) {
	case *ast.MappingNode:
		values = m.Values
	case *ast.MappingValueNode:
		values = []*ast.MappingValueNode{m}
	case *ast.NullNode:
		return nil, nil
	default:
		return nil, n.errorf("expected a mapping, found %s", strings.ToLower(n.Type().String()))
	}
	list := make([]yamlMember, 0, len(values))
	for _, v := range values {
		list = append(list, yamlMember{v.Key.GetToken().Value, yamlNode{v.Key, n.file}, yamlNode{v.Value, n.file}})
	}
	return list, nil
}

// items returns the values of a list; a single value is a list of one.
func (n yamlNode) items() []yamlNode {
	switch s := n.Node.(type) {
	case *ast.SequenceNode:
		list := make([]yamlNode, 0, len(s.Values))
		for _, v := range s.Values {
			list = append(list, yamlNode{v, n.file})
		}
		return list
	case *ast.NullNode:
		return nil
	}
	return []yamlNode{n}
}

// text returns a scalar as it was written.
func (n yamlNode) text() (string, error) {
	switch s := n.Node.(type) {
	case *ast.StringNode:
		return s.Value, nil
	case *ast.LiteralNode:
		return s.Value.Value, nil
	case *ast.NullNode:
		return "", nil
	case *ast.MappingNode, *ast.MappingValueNode, *ast.SequenceNode:
		return "", n.errorf("expected a text, found %s", strings.ToLower(n.Type().String()))
	}
	return n.GetToken().Value, nil
}

// isText reports whether the node is a scalar equal to text.
func (n yamlNode) isText(text string) bool {
	s, err := n.text()
	return err == nil && s == text
}

// texts returns a list of scalars.
func (n yamlNode) texts() ([]string, error) {
	var list []string
	var errs []error
	for _, i := range n.items() {
		s, err := i.text()
		list = append(list, s)
		errs = append(errs, err)
	}
	return list, errors.Join(errs...)
}
