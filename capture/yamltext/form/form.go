package form

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"fengsui/capture/yamltext"
)

const textMax = 256

// Node is a node of the YAML syntax tree.
type Node = ast.Node

// Reader reads one document. It keeps only the first error, so a caller can read on and check Err at the end. ListMax
// is the maximum number of items in a list, and of keys in a mapping read by Pairs.
type Reader struct {
	ListMax int
	Err     *yamltext.Error // the first error
}

// Need records an error at the given node unless ok is true, and returns ok.
func (r *Reader) Need(ok bool, at ast.Node, format string, args ...any) bool {
	if !ok && r.Err == nil {
		r.Err = &yamltext.Error{Line: 1, Column: 1, Reason: fmt.Sprintf(format, args...)}
		if t := at.GetToken(); t != nil && t.Position != nil {
			r.Err.Line = t.Position.Line
			r.Err.Column = t.Position.Column
		}
	}
	return ok
}

// Keys maps each allowed key of a mapping to the function that reads its value.
type Keys map[string]func(ast.Node)

// Members reads a mapping, and passes the value of each key to that key's function in known. It records an error for a
// key that is unknown or repeated, and for a required key that is missing.
func (r *Reader) Members(from ast.Node, known Keys, required ...string) {
	m, ok := from.(ast.MapNode)
	// The error message below names the required keys. If none is required, let it name all known keys.
	if !ok && len(required) == 0 {
		required = slices.Sorted(maps.Keys(known))
	}
	if !r.Need(ok, from, "a map with %s is wanted", strings.Join(required, ", ")) {
		return
	}
	seen := map[string]bool{}
	for member := m.MapRange(); member.Next(); {
		key := r.Text(member.Key())
		if read := known[key]; read == nil {
			r.Need(false, member.Key(), "%q is not known here: write %s", key,
				strings.Join(slices.Sorted(maps.Keys(known)), ", "))
		} else if r.Need(!seen[key], member.Key(), "%q is there twice", key) {
			seen[key] = true
			read(member.Value())
		}
	}
	for _, key := range required {
		r.Need(seen[key], from, "%s is missing", key)
	}
}

// List reads a list, and converts each item with read. A single value counts as a list of one item.
func List[T any](r *Reader, n ast.Node, read func(ast.Node) T) (list []T) {
	items, ok := n.(*ast.SequenceNode)
	if !ok {
		return []T{read(n)}
	}
	if r.Need(len(items.Values) > 0 && len(items.Values) <= r.ListMax, n, "a list has 1 to %d items", r.ListMax) {
		for _, item := range items.Values {
			list = append(list, read(item))
		}
	}
	return list
}

// OneOf reads a value that must be one of the given words.
func OneOf[T ~string](r *Reader, n ast.Node, words ...T) T {
	word := T(r.Text(n))
	r.Need(slices.Contains(words, word), n, "%q is none of %v", word, words)
	return word
}

// Text reads a plain value.
func (r *Reader) Text(n ast.Node) (text string) {
	switch v := n.(type) {
	case *ast.LiteralNode:
		text = strings.TrimSpace(v.Value.Value)
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode:
		text = n.GetToken().Value
	}
	r.Need(text != "" && len(text) <= textMax, n, "a value of 1 to %d bytes is wanted", textMax)
	return text
}

// Number reads a whole number.
func (r *Reader) Number(n ast.Node, minValue, maxValue int) int {
	v, err := strconv.Atoi(strings.ReplaceAll(r.Text(n), "_", ""))
	r.Need(err == nil && v >= minValue && v <= maxValue, n, "a whole number from %d to %d is wanted", minValue,
		maxValue)
	return v
}

// Pairs reads a mapping with arbitrary keys.
func (r *Reader) Pairs(from ast.Node, read func(key string, value ast.Node)) {
	count := 0
	if m, ok := from.(ast.MapNode); ok {
		for member := m.MapRange(); member.Next() && count <= r.ListMax; count++ {
			read(r.Text(member.Key()), member.Value())
		}
	}
	r.Need(count > 0 && count <= r.ListMax, from, "a map of 1 to %d names is wanted", r.ListMax)
}

// Bool reads true or false.
func (r *Reader) Bool(n ast.Node) bool { return OneOf(r, n, "true", "false") == "true" }
