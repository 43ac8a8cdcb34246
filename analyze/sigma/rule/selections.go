package rule

import "github.com/goccy/go-yaml/ast"

// Selections parses Sigma selections that are embedded in another kind of YAML file. Use one for each file, because it
// remembers the anchors that it has seen.
type Selections struct {
	reader reader
	tree   tree
}

// NewSelections returns a parser for one file.
func NewSelections(options Options) *Selections {
	return &Selections{reader{options}, tree{anchors: map[string]ast.Node{}, nodesLeft: nodesMax}}
}

// Read parses one selection, or named selections with their condition. Errors are of type *Error.
func (s *Selections) Read(from ast.Node) (*Expr, error) {
	n, err := s.tree.node(from, 0)
	if err != nil {
		return nil, err
	}
	if n.get("condition") == nil {
		return s.reader.selection(n)
	}
	expr, correlation, err := s.reader.detection(n)
	if correlation != nil {
		return nil, n.errorf("a condition cannot count here")
	}
	return expr, err
}
