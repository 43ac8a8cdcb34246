package pdf

import (
	"bytes"
	"encoding/hex"
	"iter"
	"strconv"
	"strings"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"

	"fengsui/internal/lazyregexp"
)

// operand is a number, a name or a string in a stream of operators. The brackets of arrays are kept as names.
type operand struct {
	number   float64
	text     string
	isString bool
}

const (
	whiteSpace = " \t\r\n\f\x00"
	delimiters = whiteSpace + "()<>[]{}/%"
)

var inlinePictureEnd = lazyregexp.New(`\sEI(?:\s|$)`)

// scanOperators yields each operator of a page or of a character map with its operands, which are valid until the next.
func scanOperators(data []byte) iter.Seq2[string, []operand] {
	return func(yield func(string, []operand) bool) {
		var operands []operand
		for data = bytes.TrimLeft(data, whiteSpace); len(data) > 0; data = bytes.TrimLeft(data, whiteSpace) {
			token := data[:measureToken(data)]
			data = data[len(token):]
			switch first := token[0]; {
			case first == '%':
			case first == '(', first == '<' && string(token) != "<<":
				operands = append(operands, operand{text: decodeString(token), isString: true})
			case strings.IndexByte(delimiters, first) >= 0:
				name, _ := types.DecodeName(strings.TrimPrefix(string(token), "/")) // A bad name finds nothing.
				operands = append(operands, operand{text: name})
			case strings.IndexByte("0123456789+-.", first) >= 0:
				number, _ := strconv.ParseFloat(string(token), 64) // Viewers read a bad number as 0.
				operands = append(operands, operand{number: number})
			default:
				if !yield(string(token), operands) {
					return
				}
				operands = operands[:0]
				if string(token) == "ID" {
					end := append(inlinePictureEnd.FindIndex(data), len(data))
					data = data[end[0]:]
				}
			}
		}
	}
}

func measureToken(data []byte) int {
	findEnd := func(signs string, extra int) int {
		if i := bytes.IndexAny(data[1:], signs); i >= 0 {
			return 1 + i + extra
		}
		return len(data)
	}
	switch {
	case bytes.HasPrefix(data, []byte("<<")):
		return 2
	case data[0] == '<':
		return findEnd(">", 1)
	case data[0] == '%':
		return findEnd("\r\n", 0)
	case data[0] == '(':
		depth := 0
		for i := 0; i < len(data); i++ {
			switch data[i] {
			case '\\':
				i++
			case '(':
				depth++
			case ')':
				depth--
			}
			if depth == 0 {
				return i + 1
			}
		}
		return len(data)
	case strings.IndexByte(")>[]{}", data[0]) >= 0:
		return 1
	}
	return findEnd(delimiters, 0)
}

// decodeString returns as much of a damaged string as it can.
func decodeString(token []byte) string {
	inner := token[1:max(1, len(token)-1)]
	if token[0] == '<' {
		// A missing last digit is 0.
		text, _ := hex.AppendDecode(nil, append(bytes.Join(bytes.Fields(inner), nil), '0'))
		return string(text)
	}
	text, err := types.Unescape(string(inner))
	if err != nil {
		return string(inner)
	}
	return string(text)
}
