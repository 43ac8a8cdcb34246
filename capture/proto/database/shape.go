package database

import (
	"bytes"
	"slices"
)

// Shape summarises what one statement does, judging by its keywords.
type Shape struct {
	Operation string
	Objects   []string
	Whole     bool // affects all rows: no condition, limit or aggregate narrows it
	Out       bool // exports rows in bulk: COPY TO, INTO OUTFILE
}

// Shapes returns the shape of every statement in sql, because injected statements follow the first one.
func Shapes(sql []byte) (list []Shape) {
	lex := lexer{text: sql}
	var tokens []token
	for {
		t := lex.next()
		endsStatement := t.kind == endOfInput || (t.kind == punctuation && t.body[0] == ';')
		if !endsStatement {
			if len(tokens) < tokensMax {
				tokens = append(tokens, t)
			}
			continue
		}
		if len(tokens) > 0 {
			list = append(list, shapeOf(tokens))
			tokens = tokens[:0]
		}
		if t.kind == endOfInput {
			return list
		}
	}
}

func shapeOf(tokens []token) Shape {
	s := Shape{Whole: len(tokens) < tokensMax} // a truncated statement may have a condition that was not seen
	r := &reader{tokens: tokens, cteNames: map[string]bool{}}
	r.read(&s.Operation)
	if s.Operation == "COPY" && len(r.objects) == 0 {
		// This is COPY (SELECT …). Read again from the second token to find the tables of the subquery.
		r.current = 1
		var subqueryOperation string
		r.read(&subqueryOperation)
	}
	s.Objects = r.objects
	for i, t := range tokens {
		switch rest := tokens[i+1:]; t.upper {
		case "WHERE", "OR":
			s.Whole = isAlwaysTrue(rest)
		case "LIMIT", "TOP", "FETCH", "GROUP":
			s.Whole = false
		case "COUNT", "SUM", "MIN", "MAX", "AVG":
			if isCall := len(rest) > 0 && string(rest[0].body) == "("; isCall {
				s.Whole = false
			}
		case "OUTFILE", "DUMPFILE":
			s.Out = true
		case "TO":
			s.Out = s.Out || s.Operation == "COPY"
		}
	}
	return s
}

// isAlwaysTrue reports whether a condition is a common way to write "all rows": TRUE or 1=1, followed by at most an
// ORDER BY.
func isAlwaysTrue(condition []token) bool {
	if i := slices.IndexFunc(condition, func(t token) bool { return t.upper == "ORDER" }); i >= 0 {
		condition = condition[:i]
	}
	switch len(condition) {
	case 1:
		return condition[0].upper == "TRUE"
	case 3:
		left, operator, right := &condition[0], &condition[1], &condition[2]
		return string(operator.body) == "=" && left.kind == right.kind && bytes.Equal(left.body, right.body)
	}
	return false
}
