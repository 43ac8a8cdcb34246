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
	lex := lexer{b: sql}
	var tokens []token
	for {
		t := lex.next()
		if t.kind != end && (t.kind != punctuation || t.body[0] != ';') {
			if len(tokens) < tokensMax {
				tokens = append(tokens, t)
			}
			continue
		}
		if len(tokens) > 0 {
			list = append(list, shapeOf(tokens))
			tokens = tokens[:0]
		}
		if t.kind == end {
			return list
		}
	}
}

func shapeOf(tokens []token) Shape {
	s := Shape{Whole: len(tokens) < tokensMax}
	r := &reader{tokens: tokens, cteNames: map[string]bool{}}
	r.read(&s.Operation)
	if s.Operation == "COPY" && len(r.objects) == 0 { // COPY (SELECT …)
		r.at = 1
		r.read(new(string))
	}
	s.Objects = r.objects
	for i, t := range tokens {
		switch rest := tokens[i+1:]; t.upper {
		case "WHERE", "OR":
			s.Whole = isAlwaysTrue(rest)
		case "LIMIT", "TOP", "FETCH", "GROUP":
			s.Whole = false
		case "COUNT", "SUM", "MIN", "MAX", "AVG":
			s.Whole = s.Whole && (len(rest) == 0 || string(rest[0].body) != "(")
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
	return len(condition) == 1 && condition[0].upper == "TRUE" ||
		len(condition) == 3 && string(condition[1].body) == "=" && condition[0].kind == condition[2].kind &&
			bytes.Equal(condition[0].body, condition[2].body)
}
