package table

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
)

// maxTitleRows is the maximum number of title rows, the rows above the headings.
const maxTitleRows = 100

// record is a raw row of the file, of any kind.
type record struct {
	number       int
	cells        []string
	parseError   string
	comment      bool
	precedesRows bool // the row is a comment that is followed by data rows, so it may hold their headings
	unterminated bool // the last row, without a line end

	hiddenColumns []int
	struck        []string // the texts that were left out of its cells
}

func (r record) nonEmptyCells() (n int) {
	for _, cell := range r.cells {
		if cell != "" {
			n++
		}
	}
	return n
}

type sheet struct {
	name    string
	hidden  bool
	records []record // none is blank
	// notes are the paragraphs around the table of a document, and struck has the texts that are struck through.
	notes, struck []record
}

// Source is a file that has been decoded or unpacked, but not yet read as a table.
type Source struct {
	encoding string
	text     []byte
	sheets   []sheet // not nil for a workbook or a document
}

// Open decodes a text file, or reads the tables of a document. It rejects a workbook that has more than about rowsMax rows.
func Open(data []byte, rowsMax int) (*Source, error) {
	if IsDocument(data) {
		sheets, err := readSheets(data, rowsMax)
		return &Source{sheets: sheets}, err
	}
	decoded, encoding, err := usertext.Decode(data)
	return OpenText(decoded, encoding), err
}

// OpenText wraps a text that is already UTF-8 with LF. encoding is the original encoding, which the Summary reports.
func OpenText(decoded []byte, encoding string) *Source {
	return &Source{encoding: encoding, text: decoded}
}

// Text returns the text, or the visible sheets of a workbook as CSV. It is for lists that have no headings.
func (s *Source) Text() []byte {
	if s.sheets == nil {
		return s.text
	}
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	for _, sh := range s.sheets {
		for _, r := range sh.records {
			if !sh.hidden {
				_ = w.Write(r.cells) // a buffer does not fail
			}
		}
	}
	w.Flush()
	return b.Bytes()
}

// Scanner configures how Scan finds the headings. In its Options, Fields are the columns that the importer knows, and
// Mapping is the user's assignment of the file's headings to those fields.
type Scanner struct {
	Options // a RowsMax of 0 means no limit

	// IsHeader selects how the headings are found. If it is nil, the headings are the row that names the largest number
	// of Fields.
	//
	// It is set for tables that a program exported. The headings are then the first row that IsHeader accepts, even if
	// that row is a comment. Other lines that begin with # are comments. In this mode, Mapping renames the headings,
	// and Fields are used only to describe the columns.
	IsHeader func(headings []string) bool
}

// sheetStart describes the headings of a sheet and where its rows begin. score is the number of known fields that the
// headings name (1 if IsHeader accepted them), and 0 if none were found. titles are the rows above the headings, and
// next yields the rows below.
type sheetStart struct {
	score          int
	titles         []record
	headings       []string
	lastHeadingRow int // the number of the last row of headings
	next           func() (record, bool)
	csv            *csvReader
}

// scanState is the state of one call to Source.Scan. vocab recognizes the headings that name known fields.
type scanState struct {
	Scanner
	vocab   *vocabulary
	summary Summary
	onRow   func(Row) error
}

// Scan calls row for each row of every sheet, and retains none.
func (s *Source) Scan(scanner Scanner, row func(Row) error) (Summary, error) {
	vocab, err := newVocabulary(scanner.Options)
	if err != nil {
		return Summary{}, err
	}
	sc := &scanState{Scanner: scanner, vocab: vocab, onRow: row}
	sc.summary = Summary{
		Format:   "csv",
		Encoding: s.encoding,
		Fields:   append([]Field{}, scanner.Fields...),
		Columns:  []Column{},
	}
	if s.sheets == nil {
		err = sc.readCSV(string(s.text))
	} else {
		sc.summary.Format = "xlsx"
		err = sc.readSheets(s.sheets)
	}
	if err == nil {
		err = sc.checkMapping()
	}
	return sc.summary, err
}

// readCSV tries every separator, and reads the text with the one that gives the best headings.
func (sc *scanState) readCSV(content string) error {
	var best sheetStart
	for _, separator := range separators {
		in := &csvReader{rest: content, separator: separator, allowComments: sc.IsHeader != nil}
		found := sc.findHeadings(in.next)
		if in.err != nil {
			return in.err
		}
		found.csv = in
		winsTie := found.score == best.score && found.outranks(best)
		if found.score > best.score || winsTie {
			best = found
		}
	}
	if best.score == 0 {
		return sc.noHeaderError(best)
	}
	// Read the file again with the chosen separator, because the row width, now known, helps to detect stray quotes.
	in := &csvReader{rest: content, separator: best.csv.separator, allowComments: best.csv.allowComments}
	// Skip the title rows and the headings.
	for range best.lastHeadingRow {
		in.next()
	}
	in.columnCount = len(best.headings)
	best.next = in.next
	best.csv = in
	if err := sc.readBody("", best); err != nil {
		return err
	}
	return in.err
}

// outranks breaks a tie between separators whose headings name equally many fields. It prefers the one that finds the
// headings earlier, and then the one with more columns.
func (s sheetStart) outranks(other sheetStart) bool {
	if s.score > 0 && len(s.titles) != len(other.titles) {
		return len(s.titles) < len(other.titles)
	}
	return len(s.headings) > len(other.headings)
}

// readSheets finds the visible sheet with the best headings, and reads all sheets that belong to the same table. It
// lists the other sheets in the summary as skipped.
func (sc *scanState) readSheets(sheets []sheet) error {
	starts := make([]sheetStart, len(sheets))
	best := sheetStart{}
	for i, sh := range sheets {
		if !sh.hidden {
			starts[i] = sc.findHeadings(replayRecords(sh.records, nil))
			// Even a sheet with a score of 0 is kept at first, so that noHeaderError has headings to quote.
			if starts[i].score > best.score || best.headings == nil {
				best = starts[i]
			}
		}
	}
	if best.score == 0 {
		return sc.noHeaderError(best)
	}
	for i, sh := range sheets {
		switch name := sh.name; {
		case sh.hidden:
			sc.recordSkip(name, record{}, SkipHidden)
		case starts[i].score == 0 || !sc.isSameTable(starts[i], best):
			sc.recordSkip(name, record{cells: slices.Concat(sh.records, sh.struck)[0].cells}, SkipSheet)
		default:
			// Rows are labelled with their sheet's name only if the workbook has several sheets.
			if len(sheets) == 1 {
				name = ""
			}
			for _, note := range sh.notes {
				sc.recordSkip(name, record{cells: note.cells}, SkipFooter)
			}
			for _, struck := range sh.struck {
				sc.recordSkip(name, struck, SkipStruck)
			}
			if err := sc.readBody(name, starts[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// isSameTable reports whether a sheet belongs to the same table as best. A sheet of instructions or of drop-down
// choices does not, though it may also name a field or two.
func (sc *scanState) isSameTable(s, best sheetStart) bool {
	if sc.IsHeader != nil {
		return true
	}
	// An error about ambiguous columns is reported later, when the rows are read.
	sheetColumns, _ := sc.vocab.assignColumns(s.headings)
	bestColumns, _ := sc.vocab.assignColumns(best.headings)
	required := 0
	for _, f := range sc.Fields {
		if _, ok := bestColumns[f.Name]; ok && f.Required {
			if _, ok := sheetColumns[f.Name]; !ok {
				return false
			}
			required++
		}
	}
	// At this point the sheet has every required column that best has. That is enough if there are at least two such
	// columns. Otherwise the sheet must name at least half as many fields as best.
	return required > 1 || 2*s.score >= best.score
}

// replayRecords returns an iterator that yields records, and then those of next if it is not nil.
func replayRecords(records []record, next func() (record, bool)) func() (record, bool) {
	return func() (r record, ok bool) {
		if len(records) > 0 {
			r = records[0]
			records = records[1:]
			return r, true
		}
		if next == nil {
			return r, false
		}
		return next()
	}
}

// findHeadings finds the row that scores best as headings, and reads only as far as needed. If the score is 0, the
// headings are merely the cells of the widest row.
func (sc *scanState) findHeadings(next func() (record, bool)) sheetStart {
	var leadingRows []record
	var best sheetStart
	// bodyStart is the index in leadingRows of the first row below the best headings. widest is the largest number of
	// non-empty cells in a row so far.
	bodyStart, widest := 0, 0
	for len(leadingRows) <= maxTitleRows {
		r, ok := next()
		if !ok {
			break
		}
		if r.nonEmptyCells() == 0 {
			continue
		}
		leadingRows = append(leadingRows, r)
		score, headings, headingRows := sc.scoreHeadings(leadingRows)
		if score > best.score {
			best = sheetStart{
				score:          score,
				titles:         leadingRows[:len(leadingRows)-headingRows],
				headings:       headings,
				lastHeadingRow: r.number,
			}
			bodyStart = len(leadingRows)
		} else if best.score == 0 && r.nonEmptyCells() > widest && !r.comment {
			best.headings = r.cells
			widest = r.nonEmptyCells()
		}
		// Decide whether to stop searching. With IsHeader, the search ends at the first row that it accepts. Without
		// IsHeader, the search ends at a data row, provided that the best row so far names more than two fields and
		// that most of its cells name fields. Searching on could find the wider headings of a second table.
		if sc.IsHeader != nil && best.score > 0 {
			break
		}
		isDataRow := len(leadingRows) > bodyStart && score == 0
		// 2*score > cells means that more than half of the cells name fields.
		if isDataRow && best.score > 2 && 2*best.score > (record{cells: best.headings}).nonEmptyCells() {
			break
		}
	}
	best.next = replayRecords(leadingRows[bodyStart:], next)
	return best
}

// scoreHeadings scores the last record as headings, alone or joined with the one before, and returns how many rows the
// headings span.
func (sc *scanState) scoreHeadings(leadingRows []record) (score int, headings []string, rows int) {
	r := leadingRows[len(leadingRows)-1]
	if sc.IsHeader != nil {
		// A single cell is not a heading row if it is a comment, or if it contains a separator and so was split with
		// the wrong one.
		singleCell := len(r.cells) == 1 && (r.comment || strings.ContainsAny(r.cells[0], ",;\t|，"))
		ordinaryComment := r.comment && !r.precedesRows
		if r.parseError != "" || singleCell || ordinaryComment || !sc.IsHeader(sc.rename(r.cells)) {
			return 0, nil, 0
		}
		return 1, r.cells, 1
	}
	score = sc.vocab.score(r.cells)
	if score == 0 || len(leadingRows) == 1 {
		return score, r.cells, 1
	}
	// Try two rows of headings if the row directly above has several cells, and at least half of this row's cells name
	// fields.
	upper := leadingRows[len(leadingRows)-2]
	isDirectlyAbove := upper.number == r.number-1
	if isDirectlyAbove && upper.nonEmptyCells() > 1 && 2*score >= r.nonEmptyCells() {
		joined := sc.vocab.mergeRows(upper.cells, r.cells)
		if both := sc.vocab.score(joined); both > score && sc.vocab.score(upper.cells) > 0 {
			return both, joined, 2
		}
	}
	return score, r.cells, 1
}

// rename returns the headings in the form in which they are passed to IsHeader and with each row. It removes markers
// for required or optional columns. If IsHeader is set, it also applies the Mapping, and a column that the Mapping
// leaves out gets the heading LeftOut. A heading longer than headingBytesMax stays unchanged.
func (sc *scanState) rename(headings []string) []string {
	renamed := make([]string, len(headings))
	for i, heading := range headings {
		renamed[i] = heading
		if len(heading) > headingBytesMax {
			continue
		}
		// Label removes the markers. Heading also lowers the case and removes separators, to give a key for comparison.
		renamed[i] = usertext.Label(heading)
		if field, ok := sc.vocab.userMapping[usertext.Heading(heading)]; ok && sc.IsHeader != nil {
			renamed[i] = cmp.Or(field, LeftOut)
		}
	}
	return renamed
}

// LeftOut replaces the heading of a column that the Mapping leaves out.
const LeftOut = "(left out)"

// noHeaderError explains that no headings were recognized. guess holds the row that is most likely to be the headings.
func (sc *scanState) noHeaderError(guess sheetStart) error {
	if guess.headings == nil {
		return fmt.Errorf("%w: the file is empty", ErrNoHeader)
	}
	if strings.HasPrefix(guess.headings[0], "<") {
		return fmt.Errorf("%w: this is HTML or XML without a table", ErrNoHeader)
	}
	// The Summary lists the columns so that the user can map them. The error quotes only the first few.
	const maxQuotedHeadings, maxQuotedFields = 8, 4
	var found, wanted []string
	for _, heading := range guess.headings {
		if heading == "" {
			continue
		}
		column := sc.addColumn(truncateCell(heading), "")
		// addColumn returns -1 if the Summary's list of columns is full.
		if column >= 0 && len(found) < maxQuotedHeadings {
			found = append(found, fmt.Sprintf("%.30q", heading))
		}
	}
	for _, f := range sc.Fields[:min(len(sc.Fields), maxQuotedFields)] {
		wanted = append(wanted, strings.TrimSpace(f.ZH+" "+f.Name)) // ZH is the field's usual Chinese heading
	}
	return fmt.Errorf("%w: the file has %s, and none is like %s; begin with the template, or name the columns with --column HEADING=FIELD",
		ErrNoHeader, strings.Join(found, ", "), strings.Join(wanted, ", "))
}

// checkMapping rejects a mapping for a column that the file does not have, because that is a typo.
func (sc *scanState) checkMapping() error {
	var errs []error
	for heading := range sc.Mapping {
		key := usertext.Heading(heading)
		if !slices.ContainsFunc(sc.summary.Columns, func(column Column) bool {
			return usertext.Heading(column.Heading) == key
		}) {
			errs = append(errs, fmt.Errorf("the mapping names the column %.60q, which the file does not have", heading))
		}
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}
