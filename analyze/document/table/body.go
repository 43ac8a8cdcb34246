package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

var (
	// footer matches the start of a row below the data, in Chinese or English: a total, "blank below", a note, or a
	// signature line such as "prepared by".
	footer = lazyregexp.New(`(?i)^(?:(?:合计|总计|小计|共计|总数|(?:grand ?|sub)?total)(?:$|[: ]*\d|:)|共 ?\d+ ?[条个项台人]|以下空白|\(以下空白\)|` +
		`(?:注|备注|说明|注意|注意事项|(?:填表|填报|填写|制表|审核|审批|导出|统计)(?:说明|人|日期|时间|单位)?|单位负责人|负责人|联系人|notes?)(?:\([^)]*\))? ?:)`)
	// numberedNote matches the start of a numbered item, such as "1." or "(2)".
	numberedNote = lazyregexp.New(`^\(?\d{1,2}[.、)] ?\D`)
	// runningNumber matches the heading of a column of row numbers.
	runningNumber = lazyregexp.New(`(?i)^(?:序号|序|行号|no|#|index)$`)
)

// layout is a row of headings and the column mapping derived from it.
type layout struct {
	// raw holds the headings as written, with the column's letter in place of an empty heading. renamed holds them
	// after the caller's column mapping is applied.
	raw, renamed []string
	headingKeys  map[string]bool // normalized headings, to recognize a repeated heading row
	fieldColumns map[string]int
	// ambiguityErr is set if two columns match the same field. It is returned at the first data row.
	ambiguityErr   error
	fields         []string // the field that each column holds, or ""
	summaryColumns []int    // each column's index in Summary.Columns, or -1
	sawShortRow    bool     // an earlier row had fewer cells than headings
	dataRows       int
}

func (sc *scanState) newLayout(headings []string) *layout {
	named := slices.Clone(headings)
	for i, heading := range named {
		named[i] = cmp.Or(heading, "("+strutil.ColumnName(i)+")")
	}
	l := &layout{
		raw:            named,
		renamed:        sc.rename(named),
		headingKeys:    map[string]bool{},
		fields:         make([]string, len(named)),
		summaryColumns: make([]int, len(named)),
	}
	l.fieldColumns, l.ambiguityErr = sc.vocab.assignColumns(named)
	// A caller that sets IsHeader recognizes the heading row itself and chooses its own columns. Two columns that match
	// the same field are then no error.
	if sc.IsHeader != nil {
		l.ambiguityErr = nil
	}
	for field, column := range l.fieldColumns {
		l.fields[column] = field
	}
	for i, heading := range headings {
		l.summaryColumns[i] = -1
		if heading != "" {
			l.headingKeys[usertext.Heading(heading)] = true
			l.summaryColumns[i] = sc.addColumn(truncateCell(heading), l.fields[i])
		}
	}
	return l
}

// readBody reads the rows below a sheet's headings.
func (sc *scanState) readBody(sheet string, s sheetStart) error {
	for _, title := range s.titles {
		if !title.comment {
			sc.recordSkip(sheet, title, SkipTitle)
		}
	}
	l := sc.newLayout(s.headings)
	afterFooter := false
	for r, ok := s.next(); ok; r, ok = s.next() {
		firstFilled := slices.IndexFunc(r.cells, isNonEmpty)
		switch {
		case firstFilled < 0, r.comment:
			// Skip empty rows and comments.
		case sc.isHeadingRow(l, r, firstFilled):
			sc.recordSkip(sheet, r, SkipHeading)
			l = sc.newLayout(r.cells)
			if s.csv != nil {
				s.csv.columnCount = len(r.cells)
			}
		case firstFilled == 0 && l.hasOnlyRunningNumber(r):
			// Skip this row. It is a pre-numbered row of a form that was never filled in.
		case isFooter(r, firstFilled, afterFooter):
			afterFooter = true
			sc.recordSkip(sheet, r, SkipFooter)
		default:
			if err := sc.addRow(sheet, l, r, s.csv != nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// isHeadingRow reports whether r holds the headings of a further page, report or table: most of its cells are known or
// previously seen headings.
func (sc *scanState) isHeadingRow(l *layout, r record, firstFilled int) bool {
	filled, headingCells := r.nonEmptyCells(), 0
	// A heading row needs two filled cells, or one if the table has only one heading.
	if filled < min(2, len(l.headingKeys)) {
		return false
	}
	for i, cell := range r.cells[firstFilled:] {
		if cell == "" || len(cell) > headingBytesMax {
			continue
		}
		key := usertext.Heading(cell)
		isHeading := l.headingKeys[key]
		if !isHeading && sc.IsHeader == nil {
			// known maps the normalized names and aliases of the importer's fields to those fields.
			isHeading = sc.vocab.known[key].field != ""
		}
		if isHeading {
			headingCells++
		} else if i >= 2 && headingCells == 0 { // no heading in the first three cells, as in most data rows
			return false
		}
	}
	return 2*headingCells > filled
}

// isFooter reports whether r is a total, a note or a signature line. firstFilled is the index of its first non-empty
// cell. After such a row (afterFooter), a single numbered cell also counts, because it continues the note.
func isFooter(r record, firstFilled int, afterFooter bool) bool {
	cell := r.cells[firstFilled]
	// Fast path: an ASCII footer begins with "grand total", "subtotal", "total", "note" or a parenthesis.
	if cell[0] < 0x80 && !afterFooter && !strings.ContainsAny(cell[:1], "gGsStTnN(") {
		return false
	}
	// Fold converts full-width characters to ASCII, and FoldName removes the spaces that pad Chinese characters.
	cell = usertext.FoldName(usertext.Fold(truncateCell(cell)))
	if footer.MatchString(cell) {
		return true
	}
	return afterFooter && r.nonEmptyCells() == 1 && numberedNote.MatchString(cell)
}

// addRow passes a data row to the caller, and records example values for the summary. If the row's cells may be
// misread, it gives the reason in the row's Fault.
func (sc *scanState) addRow(sheet string, l *layout, r record, isCSV bool) error {
	if l.ambiguityErr != nil {
		return l.ambiguityErr
	}
	sc.summary.Rows++
	if sc.RowsMax > 0 && sc.summary.Rows > sc.RowsMax {
		return tooManyRows(sc.RowsMax)
	}
	row := Row{
		Sheet:        sheet,
		Number:       r.number,
		Fault:        r.parseError,
		Headings:     l.renamed,
		Cells:        r.cells,
		fieldColumns: l.fieldColumns,

		hiddenColumns: r.hiddenColumns,
	}
	for i, cell := range r.cells {
		switch {
		case cell == "":
			// An empty cell is neither an example nor a fault.
		case i >= len(l.raw) && isCSV:
			row.Fault = cmp.Or(row.Fault, fmt.Sprintf(
				"it has more cells than the %d headings: a cell with a separator in it needs quotes", len(l.raw)))
		case i >= len(l.raw):
			sc.addExample(sc.addColumn("("+strutil.ColumnName(i)+")", ""), cell)
		default:
			// A column without a heading enters the summary only when it first has a value.
			if l.summaryColumns[i] < 0 {
				l.summaryColumns[i] = sc.addColumn(truncateCell(l.raw[i]), l.fields[i])
			}
			sc.addExample(l.summaryColumns[i], cell)
			// A spreadsheet error value spoils the row only in a column that the caller reads.
			if IsErrorValue(cell) && sc.callerReadsColumn(l, i) {
				row.Fault = cmp.Or(row.Fault, errorFault(l.raw[i], cell))
			}
		}
	}
	isShort := isCSV && len(r.cells) < len(l.raw)
	// A short last row without a line end was probably cut off, provided that all earlier rows were complete.
	if isShort && r.unterminated && !l.sawShortRow && l.dataRows > 0 {
		row.Fault = cmp.Or(row.Fault, "the file ends in the middle of this row")
	}
	l.sawShortRow = l.sawShortRow || isShort
	l.dataRows = l.dataRows + 1
	return sc.onRow(row)
}

// hasOnlyRunningNumber reports whether r, whose first cell is not empty, holds nothing but a number under a heading
// such as "No".
func (l *layout) hasOnlyRunningNumber(r record) bool {
	if r.nonEmptyCells() != 1 || len(l.raw) <= 1 {
		return false
	}
	isNumber := strings.Trim(r.cells[0], "0123456789") == ""
	return isNumber && runningNumber.MatchString(usertext.Heading(l.raw[0]))
}

func tooManyRows(limit int) error {
	return fmt.Errorf("%w: it has more than %d rows; split it", ErrTooLarge, limit)
}

// callerReadsColumn reports whether the caller uses a column. Every caller uses the columns that map to a field. A
// caller that sets IsHeader also uses all other columns, except those that its column mapping excludes, which are
// renamed to LeftOut.
func (sc *scanState) callerReadsColumn(l *layout, column int) bool {
	if l.fields[column] != "" {
		return true
	}
	return sc.IsHeader != nil && l.renamed[column] != LeftOut
}

func errorFault(heading, value string) string {
	if value == content.NotCalculated {
		return fmt.Sprintf(
			"column %.60q has a formula that was never calculated: open the file in a spreadsheet and save it", heading)
	}
	return fmt.Sprintf("column %.60q has the spreadsheet's error value %s", heading, value)
}

func (sc *scanState) addExample(column int, cell string) {
	if column < 0 {
		return
	}
	if col := &sc.summary.Columns[column]; len(col.Examples) < examplesMax {
		col.Examples = append(col.Examples, truncateCell(cell))
	}
}
