package yamltext

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// Limits on one text. The YAML library stores the full path with every value, and copies a mapping once for each of its
// keys. Deep nesting, long keys and wide mappings would therefore have quadratic cost.
const (
	tokenStartsMax = 1 << 18 // characters that may begin a token
	depthMax       = 64
	pathBytesMax   = 512  // total length of the keys that lead to a value
	keysMax        = 4096 // keys in one mapping that is written without braces
)

// Error says where a text was refused, and why.
type Error struct {
	Line, Column int
	Reason       string
}

func (e *Error) Error() string { return fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Reason) }

func errorAt(t *token.Token, format string, args ...any) *Error {
	e := &Error{Line: 1, Column: 1, Reason: fmt.Sprintf(format, args...)}
	if t != nil && t.Position != nil {
		e.Line = t.Position.Line
		e.Column = t.Position.Column
	}
	return e
}

// Parse returns the syntax tree of a text, without its comments.
func Parse(text []byte, options ...parser.Option) (*ast.File, *Error) {
	if countTokenStarts(text) > tokenStartsMax {
		return nil, errorAt(nil, "too much YAML: more than %d lines and punctuation marks; split the file",
			tokenStartsMax)
	}
	tokens := lexer.Tokenize(string(text))
	if limitErr := checkLimits(tokens); limitErr != nil {
		return nil, limitErr
	}
	file, err := parser.Parse(tokens, 0, options...)
	if known, ok := errors.AsType[yaml.Error](err); ok {
		return nil, errorAt(known.GetToken(), "%s", known.GetMessage())
	}
	if err != nil {
		return nil, errorAt(nil, "%v", err)
	}
	return file, nil
}

func countTokenStarts(text []byte) (n int) {
	for _, c := range text {
		if strings.IndexByte("[]{},:-?!&*'\"\r\n", c) >= 0 {
			n++
		}
	}
	return n
}

// level is a list or mapping that has begun and not yet ended. Each key or dash opens a new level, which replaces the
// level of its previous sibling.
//
// indent is twice the column, plus one for a list. A list may be in the same column as its parent key, and the extra
// one makes it count as nested in that key. pathBytes is the total length of the keys that lead to the level. keys
// counts the keys of its mapping so far.
type level struct {
	isBracketed bool
	indent      int
	pathBytes   int
	keys        int
}

// checkLimits follows the nesting of tokens and enforces the limits. It leaves syntax checking to the parser.
func checkLimits(tokens token.Tokens) *Error {
	tokens = slices.DeleteFunc(slices.Clone(tokens), func(t *token.Token) bool { return t.Type == token.CommentType })
	stack := []level{{}} // a stack of the open levels, with the document at the bottom
	brackets := 0        // the number of open levels that began with [ or {
	for i, t := range tokens {
		opened := level{} // the level that this token opens
		start := i        // the index of its first token
		// A token that opens a level is described in opened, and is checked after the switch. Every other token ends
		// with continue.
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			opened.isBracketed = true
			brackets++
		case token.SequenceEntryType:
			opened.indent = 2*t.Position.Column + 1
		case token.MappingKeyType:
			// An explicit key follows its "?".
			key := tokens[min(i+1, len(tokens)-1)]
			opened = level{indent: 2 * t.Position.Column, pathBytes: len(key.Value), keys: 1}
		case token.MappingValueType:
			// The token is the colon after a key. The level is indented as far as the start of that key.
			start = keyStart(tokens, i)
			key := tokens[max(i-1, 0)]
			opened = level{indent: 2 * tokens[start].Position.Column, pathBytes: len(key.Value), keys: 1}
		case token.CollectEntryType, token.SequenceEndType, token.MappingEndType:
			// A comma or a closing bracket ends all levels inside the innermost bracket.
			for brackets > 0 && !stack[len(stack)-1].isBracketed {
				stack = stack[:len(stack)-1]
			}
			if brackets > 0 && t.Type != token.CollectEntryType {
				stack = stack[:len(stack)-1]
				brackets--
			}
			continue
		case token.DocumentHeaderType, token.DocumentEndType:
			stack = stack[:1]
			brackets = 0
			continue
		default:
			continue
		}
		// Close the levels that are indented at least as far as the new one. A level with the same indent is the
		// previous sibling, and the new level continues its count of keys. Inside brackets, indentation means nothing.
		for brackets == 0 && len(stack) > 1 && stack[len(stack)-1].indent >= opened.indent {
			if lacksValue(tokens[:start], opened) {
				return errorAt(tokens[start-1], "a dash, tag or anchor has no value")
			}
			if innermost := stack[len(stack)-1]; innermost.indent == opened.indent {
				opened.keys += innermost.keys
			}
			stack = stack[:len(stack)-1]
		}
		opened.pathBytes += stack[len(stack)-1].pathBytes
		switch {
		case len(stack) > depthMax:
			return errorAt(t, "lists and mappings are nested deeper than %d", depthMax)
		case opened.pathBytes > pathBytesMax:
			return errorAt(tokens[start], "the keys that lead here are longer than %d bytes together", pathBytesMax)
		case opened.keys > keysMax:
			return errorAt(tokens[start], "a mapping has more than %d keys; split it, or write it in braces", keysMax)
		}
		stack = append(stack, opened)
	}
	return nil
}

// keyStart returns the index of the first token of the key before a colon, including the key's tag and anchor. It goes
// back within the key's line until it meets a dash, a bracket or other structural punctuation. The library also accepts
// a key on an earlier line than its colon.
func keyStart(tokens token.Tokens, colon int) int {
	i := colon
	for i > 0 && tokens[i-1].Position.Line == tokens[colon-1].Position.Line &&
		tokens[i-1].Indicator != token.BlockStructureIndicator &&
		tokens[i-1].Indicator != token.FlowCollectionIndicator {
		i--
	}
	return i
}

// lacksValue reports whether tokens end with a dash, tag or anchor that has no value. The level opened follows those
// tokens, and is not indented below them. The library would still take it as the missing value. After a dash, that
// happens only if opened is a key in the dash's own column.
func lacksValue(tokens token.Tokens, opened level) bool {
	n := len(tokens)
	if n > 0 && tokens[n-1].Type == token.SequenceEntryType {
		return opened.indent == 2*tokens[n-1].Position.Column
	}
	endsInTag := n > 0 && tokens[n-1].Type == token.TagType
	endsInAnchor := n > 1 && tokens[n-2].Type == token.AnchorType // the anchor's name is a token of its own
	return endsInTag || endsInAnchor
}
