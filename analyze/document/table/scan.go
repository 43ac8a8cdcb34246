package table

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/internal/text"
)

// titlesMax is how many rows may stand above the headings.
const titlesMax = 100

// record is a row of the file, whatever it holds.
type record struct {
	number    int
	cells     []string
	fault     string
	comment   bool
	aboveRows bool // a comment that rows follow, so it may have their headings
	unended   bool // it is the last, and has no line end
}

func (r record) filled() (n int) {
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
}

// Source is a file that is decoded or unpacked, and not yet read as a table.
type Source struct {
	encoding string
	text     []byte
	sheets   []sheet // not nil for a workbook; none is empty
}

// IsWorkbook reports that a file looks like XLSX.
func IsWorkbook(data []byte) bool {
	return bytes.HasPrefix(data, []byte("PK\x03\x04")) && (bytes.Contains(data, []byte("xl/workbook.xml")) || bytes.Contains(data, []byte(`xl\workbook.xml`)))
}

// Open decodes a text, or unpacks a workbook of about rowsMax rows at most.
func Open(data []byte, rowsMax int) (*Source, error) {
	if IsWorkbook(data) {
		sheets, err := readWorkbook(data, rowsMax)
		return &Source{sheets: sheets}, err
	}
	decoded, encoding, err := text.Decode(data)
	return OpenText(decoded, encoding), err
}

// OpenText takes a text that is UTF-8 with LF already. encoding is what the Summary says of it.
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

// Scanner says how Scan finds the headings.
type Scanner struct {
	Options // RowsMax 0 is no limit

	// IsHeader, if set, is for the output of programs: the first row that it accepts has the headings, which may stand in a comment, and other lines that begin
	// with # are comments. Headings are renamed by Mapping, and Fields only describe them. If nil, the headings are the row that names most Fields.
	IsHeader func(headings []string) bool
}

// start is where the rows of a sheet begin.
type start struct {
	score    int
	titles   []record
	headings []string
	last     int // the number of the last row of headings
	next     func() (record, bool)
	csv      *csvReader
}

type scan struct {
	Scanner
	words   *vocabulary
	summary Summary
	row     func(Row) error
}

// Scan hands over the rows of every sheet, and keeps none.
func (s *Source) Scan(o Scanner, row func(Row) error) (Summary, error) {
	words, err := newVocabulary(o.Options)
	if err != nil {
		return Summary{}, err
	}
	c := &scan{Scanner: o, words: words, row: row}
	c.summary = Summary{Format: "csv", Encoding: s.encoding, Fields: append([]Field{}, o.Fields...), Columns: []Column{}}
	if s.sheets == nil {
		err = c.text(string(s.text))
	} else {
		c.summary.Format = "xlsx"
		err = c.workbook(s.sheets)
	}
	if err == nil {
		err = c.checkMapping()
	}
	return c.summary, err
}

func (c *scan) text(all string) error {
	var best start
	for _, separator := range separators {
		in := &csvReader{rest: all, separator: separator, comments: c.IsHeader != nil}
		found := c.findHeadings(in.next)
		if in.err != nil {
			return in.err
		}
		if found.csv = in; found.score > best.score || found.score == best.score && found.outranks(best) {
			best = found
		}
	}
	if best.score == 0 {
		return c.noHeader(best)
	}
	in := &csvReader{rest: all, separator: best.csv.separator, comments: best.csv.comments} // again, because the width of a row tells stray quotes
	for range best.last {
		in.next()
	}
	in.width, best.next, best.csv = len(best.headings), in.next, in
	if err := c.body("", best); err != nil {
		return err
	}
	return in.err
}

// outranks chooses between separators whose headings name as many fields: the one that finds them first, or else makes more columns of them.
func (s start) outranks(other start) bool {
	if s.score > 0 && len(s.titles) != len(other.titles) {
		return len(s.titles) < len(other.titles)
	}
	return len(s.headings) > len(other.headings)
}

func (c *scan) workbook(sheets []sheet) error {
	starts, best := make([]start, len(sheets)), start{}
	for i, sh := range sheets {
		if !sh.hidden {
			if starts[i] = c.findHeadings(over(sh.records, nil)); starts[i].score > best.score || best.headings == nil {
				best = starts[i]
			}
		}
	}
	if best.score == 0 {
		return c.noHeader(best)
	}
	for i, sh := range sheets {
		switch name := sh.name; {
		case sh.hidden:
			c.summary.skip(name, record{}, SkipHidden)
		case starts[i].score == 0 || !c.alike(starts[i], best):
			c.summary.skip(name, record{cells: sh.records[0].cells}, SkipSheet)
		default:
			if len(sheets) == 1 {
				name = ""
			}
			if err := c.body(name, starts[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// alike tells a sheet of the same table from one of instructions or of choices for a drop-down list, which names a field or two as well.
func (c *scan) alike(s, best start) bool {
	if c.IsHeader != nil {
		return true
	}
	has, _ := c.words.places(s.headings) // ties are refused when the rows are read
	wanted, _ := c.words.places(best.headings)
	required := 0
	for _, f := range c.Fields {
		if _, ok := wanted[f.Name]; ok && f.Required {
			if _, ok := has[f.Name]; !ok {
				return false
			}
			required++
		}
	}
	return required > 1 || 2*s.score >= best.score
}

// over gives records, and then those of next if there is one.
func over(records []record, next func() (record, bool)) func() (record, bool) {
	return func() (r record, ok bool) {
		if len(records) > 0 {
			r, records = records[0], records[1:]
			return r, true
		}
		if next == nil {
			return r, false
		}
		return next()
	}
}

// findHeadings reads as far as it must. With a score of 0 the headings are only those of the widest row.
func (c *scan) findHeadings(next func() (record, bool)) start {
	var head []record
	var best start
	at, widest := 0, 0
	for len(head) <= titlesMax {
		r, ok := next()
		if !ok {
			break
		}
		if r.filled() == 0 {
			continue
		}
		head = append(head, r)
		score, headings, rows := c.rate(head)
		if score > best.score {
			best, at = start{score: score, titles: head[:len(head)-rows], headings: headings, last: r.number}, len(head)
		} else if best.score == 0 && r.filled() > widest && !r.comment {
			best.headings, widest = r.cells, r.filled()
		}
		// A row that is mostly headings and has data below it ends the search: a later, wider one begins a second table.
		if best.score > 0 && (c.IsHeader != nil || len(head) > at && score == 0 && 2*best.score > (record{cells: best.headings}).filled() && best.score > 2) {
			break
		}
	}
	best.next = over(head[at:], next)
	return best
}

// rate scores the last record as headings, alone or together with the one before, and says how many rows they take.
func (c *scan) rate(head []record) (score int, headings []string, rows int) {
	r := head[len(head)-1]
	if c.IsHeader != nil {
		alone := len(r.cells) == 1 && (r.comment || strings.ContainsAny(r.cells[0], ",;\t|，"))
		if r.fault != "" || alone || r.comment && !r.aboveRows || !c.IsHeader(c.rename(r.cells)) {
			return 0, nil, 0
		}
		return 1, r.cells, 1
	}
	if score = c.words.score(r.cells); score == 0 || len(head) == 1 {
		return score, r.cells, 1
	}
	if upper := head[len(head)-2]; upper.number == r.number-1 && upper.filled() > 1 && 2*score >= r.filled() {
		joined := c.words.join(upper.cells, r.cells)
		if both := c.words.score(joined); both > score && c.words.score(upper.cells) > 0 {
			return both, joined, 2
		}
	}
	return score, r.cells, 1
}

// rename returns headings as IsHeader and the rows show them. A column that is left out keeps no heading.
func (c *scan) rename(headings []string) []string {
	renamed := make([]string, len(headings))
	for i, heading := range headings {
		renamed[i] = heading
		if len(heading) > headingBytesMax {
			continue
		}
		renamed[i] = text.Label(heading)
		if field, ok := c.words.mapped[text.Heading(heading)]; ok && c.IsHeader != nil {
			renamed[i] = cmp.Or(field, LeftOut)
		}
	}
	return renamed
}

// LeftOut is the heading that IsHeader and the rows show for a column which the Mapping leaves out.
const LeftOut = "(left out)"

func (c *scan) noHeader(guess start) error {
	if guess.headings == nil {
		return fmt.Errorf("%w: the file is empty", ErrNoHeader)
	}
	if strings.HasPrefix(guess.headings[0], "<") {
		return fmt.Errorf("%w: this is HTML or XML, as some systems export under the name .xls; open it in a spreadsheet and save it as XLSX", ErrNoHeader)
	}
	var found, wanted []string
	for _, heading := range guess.headings {
		if heading != "" && c.summary.column(short(heading), "") >= 0 && len(found) < 8 {
			found = append(found, fmt.Sprintf("%.30q", heading))
		}
	}
	for _, f := range c.Fields[:min(len(c.Fields), 4)] {
		wanted = append(wanted, strings.TrimSpace(f.ZH+" "+f.Name))
	}
	return fmt.Errorf("%w: the file has %s, and none is like %s; begin with the template, or name the columns with --column HEADING=FIELD",
		ErrNoHeader, strings.Join(found, ", "), strings.Join(wanted, ", "))
}

// checkMapping refuses a mapping of a column that the file does not have: it is a typing error.
func (c *scan) checkMapping() error {
	var errs []error
	for heading := range c.Mapping {
		key := text.Heading(heading)
		if !slices.ContainsFunc(c.summary.Columns, func(o Column) bool { return text.Heading(o.Heading) == key }) {
			errs = append(errs, fmt.Errorf("the mapping names the column %.60q, which the file does not have", heading))
		}
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}
