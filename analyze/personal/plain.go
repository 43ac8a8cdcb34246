package personal

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
	"golang.org/x/text/width"

	"fengsui/internal/charset"
)

// Plain converts a server's response into text in which Find can search for personal data. It decodes GB 18030 and
// UTF-16, and resolves JSON escapes and full-width digits. Markup is reduced to a line for each row or paragraph, with
// tabs between cells. It may return body itself.
func Plain(body []byte) []byte {
	body, _, _ = charset.Decode(body, "")
	if bytes.HasPrefix(bytes.TrimLeft(body, " \t\r\n\ufeff"), []byte("<")) {
		body = flatten(body)
	}
	return Normalize(body)
}

// Normalize resolves the JSON escapes and the full-width digits of a text in UTF-8. It may return body itself.
func Normalize(body []byte) []byte {
	// Convert full-width characters to ASCII, but only if the text has a full-width 1. That digit serves as a cheap
	// sign that numbers are written in full width.
	if bytes.Contains(body, []byte("１")) {
		body = width.Fold.Bytes(body)
	}
	return normalizeCheckX(unescape(body))
}

// normalizeCheckX repairs Chinese identity card numbers, which are 17 digits and a check character, if the check
// character X was typed as a similar symbol.
func normalizeCheckX(text []byte) []byte {
	const digitsBeforeX = 17
	for _, lookalike := range [][]byte{[]byte("×"), []byte("Ⅹ"), []byte("Ｘ")} {
		if !bytes.Contains(text, lookalike) {
			continue
		}
		out := make([]byte, 0, len(text))
		for part := range bytes.SplitAfterSeq(text, lookalike) {
			before, endsInLookalike := bytes.CutSuffix(part, lookalike)
			if endsInLookalike && countTrailingDigits(before) == digitsBeforeX {
				out = append(append(out, before...), 'X')
			} else {
				out = append(out, part...)
			}
		}
		text = out
	}
	return text
}

func countTrailingDigits(text []byte) int {
	return len(text) - len(bytes.TrimRight(text, "0123456789"))
}

// unescape resolves backslash escapes such as \n and \u4e2d, and leaves invalid ones unchanged.
func unescape(text []byte) []byte {
	var out []byte
	for {
		before, after, _ := bytes.Cut(text, []byte(`\`))
		// There is no further escape. out is still nil if the text had none at all.
		if len(after) == 0 {
			if out == nil {
				return text
			}
			return append(out, text...)
		}
		// Take as many bytes as the longest supported escape has. UnquoteChar decodes one escape, and returns the
		// remaining bytes as tail.
		escape := string(text[len(before):min(len(text), len(before)+len(`\u0000`))])
		r, _, tail, err := strconv.UnquoteChar(escape, '"')
		if err != nil || isDigit(after[0]) { // a backslash before a digit is literal, as in the path D:\13912345678
			r = '\\'
			tail = escape[1:]
		}
		out = utf8.AppendRune(append(out, before...), r)
		text = text[len(before)+len(escape)-len(tail):]
	}
}

// flatten converts markup to text. It keeps everything readable in the source, including comments, scripts and the
// values of inputs.
func flatten(markup []byte) []byte {
	out := make([]byte, 0, len(markup)/2)
	inCell := false
	// cells writes the tabs and newlines of the current table, and keeps its columns aligned when cells are merged.
	var cells table
	tokenizer := html.NewTokenizer(bytes.NewReader(markup))
	tokenizer.AllowCDATA(true)
	for token := tokenizer.Next(); token != html.ErrorToken; token = tokenizer.Next() {
		if token == html.TextToken || token == html.CommentToken {
			text := tokenizer.Text()
			if inCell {
				text = bytes.Join(bytes.Fields(text), []byte(" "))
			}
			out = append(out, text...)
			continue
		}
		name, hasAttr := tokenizer.TagName()
		opens := token != html.EndTagToken
		switch tag := atom.Lookup(name); tag {
		case atom.Span, atom.B, atom.I, atom.U, atom.Em, atom.Strong, atom.Font:
			// Inline tags add no separator, because word processors put them in the middle of numbers.
		case atom.Tr, atom.Table:
			out = cells.endRow(out)
			inCell = false
			if tag == atom.Table {
				cells = table{}
			}
		case atom.Td, atom.Th:
			if opens {
				out = cells.cell(out, tokenizer, hasAttr)
			}
			inCell = true
		default:
			// tag is 0 for an element that HTML does not define, which is taken for XML.
			isXML := tag == 0
			if inCell || isXML || tag == atom.A {
				out = append(out, ' ')
			} else {
				out = append(out, '\n')
			}
			if isXML && opens && !inCell { // keep an XML element's name, which labels its value
				out = append(out, '<')
				out = append(out, name...)
				out = append(out, '>')
			}
			// Keep all attributes of an XML element, and the name and value of an HTML input.
			for hasAttr && (isXML || tag == atom.Input) {
				var key, value []byte
				key, value, hasAttr = tokenizer.TagAttr()
				if isXML || string(key) == "name" || string(key) == "value" {
					out = append(out, key...)
					out = append(out, '=')
					out = append(out, value...)
					out = append(out, ' ')
				}
			}
		}
	}
	return out
}
