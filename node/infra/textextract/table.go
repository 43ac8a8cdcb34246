package textextract

import (
	"bytes"
	"context"
	"regexp"
	"strings"

	"fengsui/analyze/personal"
)

// wrapLinesMax is over how many lines of a cell a number may wrap.
const wrapLinesMax = 5

// cellText puts a cell on one line. A number that a line break has cut is joined; two numbers stay apart.
func cellText(text string) string {
	if !strings.ContainsAny(text, " \t\r\n\v") {
		return text
	}
	words := strings.Fields(text)
	var out strings.Builder
	for i := 0; i < len(words); i++ {
		if out.Len() > 0 && isASCII(words[i][0]) && isASCII(words[i-1][len(words[i-1])-1]) || i > 0 && len(words) > 2*wrapLinesMax {
			out.WriteByte(' ') // Chinese wraps without one, as in the heading 身份/证号
		}
		out.WriteString(words[i])
		last := i // of the longest number that begins here
		for n, number := 1, trailingDigits(words[i]); number != "" && n < wrapLinesMax && i+n < len(words); n++ {
			more := leadingDigits(words[i+n])
			if number += more; more != "" && isPersonalNumber(number) {
				last = i + n
			}
			if more != words[i+n] {
				break
			}
		}
		out.WriteString(strings.Join(words[i+1:last+1], ""))
		i = last
	}
	return out.String()
}

func isASCII(c byte) bool { return c < 0x80 }

func trailingDigits(s string) string { return s[len(strings.TrimRight(s, "0123456789")):] }

// leadingDigits includes the X of an identity card, which a disability card continues.
func leadingDigits(s string) string {
	n := len(s) - len(strings.TrimLeft(s, "0123456789"))
	if n < len(s) && s[n]|0x20 == 'x' {
		n = len(s) - len(strings.TrimLeft(s[n+1:], "0123456789"))
	}
	return s[:n]
}

// isPersonalNumber includes the forms that count only under their heading, such as old identity cards: whether they count is decided once they are whole.
func isPersonalNumber(digits string) bool {
	kind, _ := personal.Form(digits)
	return kind != ""
}

var brokenCell = regexp.MustCompile(`(?m)(?:^|\t) *\d{4,17}(?: +[\dXx]{1,14}){1,4} *`)

// joinInCells does what cellText does for the tables of flattened HTML.
func joinInCells(text []byte) []byte {
	if bytes.IndexByte(text, '\t') < 0 {
		return text
	}
	return brokenCell.ReplaceAllFunc(text, func(cell []byte) []byte {
		if joined := bytes.ReplaceAll(cell, []byte(" "), nil); isPersonalNumber(string(joined)) {
			return joined
		}
		return cell
	})
}

// textBuilder collects the text of a word processor: paragraphs, and tables whose cells hold paragraphs.
type textBuilder struct {
	done, open strings.Builder
}

func (b *textBuilder) add(text string) { b.open.WriteString(text) }

func (b *textBuilder) endParagraph(inCell bool) {
	if b.open.WriteByte('\n'); !inCell {
		b.done.WriteString(b.open.String())
		b.open.Reset()
	}
}

func (b *textBuilder) endCell() {
	b.done.WriteString(cellText(b.open.String()) + "\t")
	b.open.Reset()
}

func (b *textBuilder) endRow() { b.endParagraph(false) }

func (b *textBuilder) String() string { return b.done.String() + b.open.String() + "\n" }

// sheetWriter writes the rows of a spreadsheet.
type sheetWriter struct {
	*extraction
	width int // a row stands under its heading only if it has as many cells
}

func (s *sheetWriter) writeRow(ctx context.Context, cells []string) error {
	s.width = max(s.width, len(cells))
	var row strings.Builder
	for i, cell := range cells {
		if err := s.charge(ctx, len(cell)); err != nil { // one shared text may stand in every cell
			return err
		}
		if i > 0 {
			row.WriteByte('\t')
		}
		row.WriteString(cellText(cell))
	}
	if err := s.charge(ctx, s.width); err != nil {
		return err
	}
	return s.write(row.String() + strings.Repeat("\t", s.width-len(cells)) + "\n")
}
