package searchrule

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// anyField is the field of a term that searches all fields.
const anyField = "*"

// splitSearch returns the terms that a valid search requires of an event, and the pipes that remain.
func splitSearch(expansion logsql.Expansion) (terms []*logsql.Node, pipes []logsql.ParsedPipe) {
	root := &logsql.Node{Kind: logsql.KindAnd, Parts: []*logsql.Node{simplify(expansion.Filter, anyField)}}
	for _, pipe := range expansion.Search.Pipes {
		if parsed := pipe.Describe(); parsed.Filter != nil && len(pipes) == 0 {
			root.Parts = append(root.Parts, simplify(parsed.Filter, "message"))
		} else {
			pipes = append(pipes, parsed)
		}
	}
	root = simplify(root, anyField)
	if root.Kind == logsql.KindAnd {
		return root.Parts, pipes
	}
	return []*logsql.Node{root}, pipes
}

// simplify returns a tree without the parts that do not change its result. In it, every term has a field.
func simplify(n *logsql.Node, defaultField string) *logsql.Node {
	if len(n.Parts) == 0 {
		term := *n
		if n.Kind != logsql.KindAll {
			term.Field = ruleField(cmp.Or(n.Field, defaultField))
		}
		return &term
	}
	var parts []*logsql.Node
	for i, part := range n.Parts {
		if part.Redundant || n.Kind == logsql.KindOr && i < len(n.Parts)-1 && neverMatches(part) {
			continue
		}
		part = simplify(part, defaultField)
		if part.Kind == n.Kind && n.Kind != logsql.KindNot {
			parts = append(parts, part.Parts...)
		} else {
			parts = append(parts, part)
		}
	}
	if len(parts) == 1 && n.Kind != logsql.KindNot {
		return parts[0]
	}
	return &logsql.Node{Kind: n.Kind, Parts: parts}
}

// ruleField returns the name by which rules know a column of the store.
func ruleField(column string) string {
	if column == "_msg" {
		return "message"
	}
	return column
}

// neverMatches reports whether a term cannot hold, because of the form in which its field is stored.
func neverMatches(term *logsql.Node) bool {
	valueType, isList := typeOf(term.Field)
	isNetwork := valueType == event.TypeIP && strings.Contains(term.Text(), "/")
	switch term.Kind {
	case logsql.KindPhrase, logsql.KindEqual:
		return isNetwork
	case logsql.KindEqualPrefix, "exact", "exact prefix":
		return isNetwork || (isList && term.Text() != "" && !strings.HasPrefix(term.Text(), "["))
	case logsql.KindIPv4Range, logsql.KindIPv6Range:
		return isList
	}
	return false
}

func readsField(n *logsql.Node, field string) bool {
	return n.Field == field || slices.ContainsFunc(n.Parts, func(part *logsql.Node) bool { return readsField(part, field) })
}

// typeOf returns the type of a field. A field outside the dictionary is taken for a text.
func typeOf(field string) (valueType event.Type, isList bool) {
	if name, known := event.Lookup(field); known {
		return name.Type()
	}
	return event.TypeText, false
}
