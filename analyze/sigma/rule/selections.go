package rule

import "github.com/goccy/go-yaml/ast"

// Selections parses Sigma selections that are embedded in another kind of YAML file. Use a separate Selections for each
// file, because it remembers the YAML anchors that it has seen.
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
	// Convert the YAML syntax tree, starting at nesting depth 0.
	n, err := s.tree.node(from, 0)
	if err != nil {
		return nil, err
	}
	if n.get("condition") == nil {
		return s.reader.selection(n)
	}
	expr, correlation, err := s.reader.detection(n)
	// A condition that counts events over a time window yields a correlation. Only a full rule can have one.
	if correlation != nil {
		return nil, n.errorf("a condition cannot count here")
	}
	return expr, err
}
