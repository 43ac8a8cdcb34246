package notice

import (
	"context"
	"slices"
	"strings"

	"fengsui/analyze/document/content"
)

// Rendering is a document as a person sees it once its changes are accepted.
type Rendering struct {
	// Text has each row of a table on a line, with tabs between its cells.
	Text string
	// Withheld has the values that are left out of Text, because they are struck, hidden or unclear.
	Withheld []Candidate
}

// renderer writes the lines of a document.
type renderer struct {
	text     strings.Builder
	lines    int
	withheld []Candidate
	isListed map[string]bool
}

// Render returns the text of a document whose pages have been laid out.
func Render(document content.Document) Rendering {
	r := &renderer{isListed: map[string]bool{}}
	var table *content.Table
	for blocks := document.Blocks; len(blocks) > 0; blocks = blocks[1:] {
		block := blocks[0]
		// The blank line keeps the last cell of a table apart from what follows, such as the number of a footnote.
		if block.Table != table && table != nil {
			r.addLine("")
		}
		if block.Table != table && block.Table != nil {
			r.beginTable(block.Table)
		}
		table = block.Table
		switch {
		case table == nil && block.Heading > 0 && block.Text.Has(content.Visible):
			r.addLine(strings.Repeat("#", min(block.Heading, 6)) + " " + strings.TrimSpace(r.renderText(block.Text, "\n")))
		case table == nil:
			r.addLine(r.renderText(block.Text, "\n"))
		case table.IsHidden:
			for _, cell := range block.Cells {
				r.withhold(cell.Text.Join(content.Visible, content.Struck, content.Hidden), Hidden)
			}
		case len(blocks) > 1 && blocks[1].Table == table && isGroupHeading(block.Cells, blocks[1].Cells):
			blocks = blocks[1:]
			r.addRow(joinHeadings(block.Cells, blocks[0].Cells))
		default:
			r.addRow(block.Cells)
		}
	}
	return Rendering{Text: r.text.String(), Withheld: r.withheld}
}

// Read is like [ReadContext]. It also lists the withheld values, unless the text shows them elsewhere.
func (r Rendering) Read(ctx context.Context, options Options) (Reading, error) {
	reading, err := ReadContext(ctx, r.Text, options)
	if err != nil {
		return reading, err
	}
	isShown := map[string]bool{}
	for _, c := range reading.Candidates {
		isShown[c.Value] = true
	}
	for _, c := range r.Withheld {
		if !isShown[c.Value] {
			reading.Candidates = append(reading.Candidates, c)
		}
	}
	if len(r.Withheld) > 0 {
		slices.SortStableFunc(reading.Candidates, func(a, b Candidate) int { return a.Line - b.Line })
	}
	return reading, nil
}

func (r *renderer) addLine(line string) {
	r.text.WriteString(line + "\n")
	r.lines += 1 + strings.Count(line, "\n")
}

// beginTable writes the name of a sheet, if that says whose values it holds.
func (r *renderer) beginTable(table *content.Table) {
	if table.IsSheet && !table.IsHidden && readWording(table.Name).last != noRole {
		r.addLine("# " + table.Name)
	}
}

func (r *renderer) addRow(cells []content.Cell) {
	if len(cells) == 0 {
		return
	}
	// A cell as wide as its table holds a title or prose.
	if cells[0].Joined+1 >= len(cells) && !hasWrap(cells[0].Text) {
		r.addLine(strings.TrimSpace(r.renderText(cells[0].Text, "\n")))
		return
	}
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = strings.TrimSpace(strings.ReplaceAll(r.renderText(cell.Text, " "), "\t", " "))
	}
	row := strings.Join(texts, "\t")
	// Tabs before a single cell would be taken for indentation.
	if texts[0] == "" && strings.TrimSpace(row) != "" && !strings.Contains(strings.TrimSpace(row), "\t") {
		row = "-" + row
	}
	r.addLine(row)
}

func hasWrap(text content.Text) bool {
	return slices.ContainsFunc(text, func(run content.Run) bool { return run.State == content.Wrap })
}

// isGroupHeading reports whether a row heads groups of the columns that the next row names, as 受害单位 does 名称 and IP.
func isGroupHeading(upper, lower []content.Cell) bool {
	const maxHeadingBytes = 48
	filled, hasGroup := 0, false
	for i, cell := range upper {
		if cell.Text.Has(content.Visible) {
			filled++
			hasGroup = hasGroup || cell.Joined > 0 && i+1 < len(lower) && lower[i+1].Text.Has(content.Visible)
		}
	}
	return hasGroup && filled > 1 && !slices.ContainsFunc(slices.Concat(upper, lower), func(cell content.Cell) bool {
		text := cell.Text.Join(content.Visible, content.Doubtful, content.Struck)
		return len(text) > maxHeadingBytes || HasValue(text)
	})
}

func joinHeadings(upper, lower []content.Cell) []content.Cell {
	joined := slices.Clone(lower)
	for i, cell := range upper {
		for column := i; column <= i+cell.Joined && column < len(lower); column++ {
			if !lower[column].IsCopy {
				joined[column].Text = slices.Concat(cell.Text, joined[column].Text)
			}
		}
	}
	return joined
}

// renderText returns what a person reads. A cell gets one line, and so has " " as its line break.
func (r *renderer) renderText(text content.Text, lineBreak string) string {
	var shown strings.Builder
	for i := 0; i < len(text); i++ {
		switch run := text[i]; run.State {
		case content.Visible, content.Doubtful:
			shown.WriteString(run.Text)
		case content.Wrap:
			shown.WriteString(wrapMark)
		case content.Raised:
			shown.WriteString(" ")
		case content.Struck, content.Hidden:
			for ; i+2 < len(text) && text[i+1].State == content.Wrap && text[i+2].State == run.State; i += 2 {
				run.Text += text[i+2].Text
			}
			// A struck digit is a correction within a value, but a whole value leaves a gap.
			if r.withhold(run.Text, map[content.State]Reason{content.Struck: Struck, content.Hidden: Hidden}[run.State]) {
				shown.WriteString(" ")
			}
		case content.Deleted, content.Markup:
		}
	}
	line := shown.String()
	if lineBreak != "\n" {
		line = r.joinCellLines(line)
	}
	switch {
	case !text.Has(content.Doubtful):
		return line
	case lineBreak == "\n":
		// The mark keeps the part of a value at the end of the line from being joined to the next line.
		return r.cutValues(line) + "…"
	}
	return r.cutValues(line)
}

// findWrittenValues returns a text in its normal form, with the values in that.
func findWrittenValues(text string) (string, []value) {
	text = restoreSigns(normalizeLine(markDefanged(strings.ToValidUTF8(text, " "))))
	return text, findValues(text)
}

// withhold lists the values of a text, and reports whether it has any.
func (r *renderer) withhold(text string, reason Reason) bool {
	const sideBytes = 150
	text, values := findWrittenValues(text)
	for _, v := range values {
		if v.fault == "" && !r.isListed[v.Value] {
			r.isListed[v.Value] = true
			sentence := keepTail(text[:v.start], sideBytes) + keepHead(text[v.start:], 2*sideBytes)
			r.withheld = append(r.withheld, Candidate{Kind: v.Kind, Value: v.Value, Sentence: sentence, Line: r.lines + 1, Reason: reason})
		}
	}
	return len(values) > 0
}

// cutValues withholds the values of a text as unclear, and returns the rest of it.
func (r *renderer) cutValues(text string) string {
	r.withhold(text, Unclear)
	text, values := findWrittenValues(text)
	var rest strings.Builder
	copied := 0
	for _, v := range values {
		rest.WriteString(text[copied:max(copied, v.start)] + "…")
		copied = v.end
	}
	return rest.String() + text[copied:]
}
