package rule

import "strings"

// Locate returns the position and the length of the longest part of a field's value that a condition asks for. Both are
// 0 if there is none.
func (expr *Expr) Locate(field, value string) (start, length int) {
	switch {
	case expr == nil, expr.Op == Not:
	case expr.Op != Is:
		for _, part := range expr.Of {
			if partStart, partLength := part.Locate(field, value); partLength > length {
				start, length = partStart, partLength
			}
		}
	case expr.Test.Field != field:
	case expr.Test.Kind == Regex && expr.Test.Regex.goRegexp != nil:
		if span := expr.Test.Regex.goRegexp.compile().FindStringIndex(value); span != nil {
			return span[0], span[1] - span[0]
		}
	case expr.Test.Kind == Like:
		for _, piece := range expr.Test.Pattern {
			if i := strings.Index(value, piece); i >= 0 && len(piece) > length {
				start, length = i, len(piece)
			}
		}
	}
	return start, length
}
