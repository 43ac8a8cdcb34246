// Package tabletest generates files for the tests of importers. It writes sample data in the many forms in which office
// software saves it. A seed selects the variations, so that a test is repeatable.
package tabletest

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/analyze/document/table"
)

// Options control the variations that are safe only for some tables. The other variations never change a table's
// meaning, and are always eligible.
type Options struct {
	// Fields lists the table's fields. A heading that is a field's Name may be replaced by its Chinese name (ZH), and
	// the reverse.
	Fields []table.Field
	Folded []int // columns that may get full-width or invisible characters
	Dates  []int // columns of dates like 2026-01-05, which may be written in other ways
	NoXLSX bool
}

type writer struct {
	*rand.Rand
	variations []string
}

// newWriter returns a writer whose choices depend only on seed. The generator's second seed is an arbitrary constant.
func newWriter(seed uint64) *writer {
	return &writer{Rand: rand.New(rand.NewPCG(seed, 25))} //nolint:gosec // a test must repeat
}

// chance reports whether to apply a variation, which it selects with probability 1/n. The description of a selected
// variation is added to w.variations.
func (w *writer) chance(n int, description string) bool {
	if w.IntN(n) != 0 {
		return false
	}
	w.variations = append(w.variations, description)
	return true
}

func (w *writer) description() string { return strings.Join(w.variations, ", ") }

// Text returns a text with a varied encoding, line ends or last line, and a description of the variations.
func Text(seed uint64, text string) (file []byte, description string) {
	w := newWriter(seed)
	file = w.encode(text)
	return file, w.description()
}

func (w *writer) encode(text string) []byte {
	if w.chance(4, "no last line end") {
		text = strings.TrimSuffix(text, "\n")
	} else if w.chance(4, "blank last lines") {
		text += "\n\n"
	}
	if w.chance(2, "CRLF") {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	} else if w.chance(4, "CR") {
		text = strings.ReplaceAll(text, "\n", "\r")
	}
	// In the descriptions, "a mark" is a byte order mark.
	charset := unicode.UTF8
	switch {
	case w.chance(4, "UTF-8 with a mark"):
		charset = unicode.UTF8BOM
	case w.chance(3, "GB 18030"):
		charset = simplifiedchinese.GB18030
	case w.chance(4, "UTF-16"):
		charset = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case w.chance(6, "UTF-16 big-endian"):
		charset = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	case w.chance(8, "UTF-16 without a mark"):
		charset = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	}
	return must(charset.NewEncoder().Bytes([]byte(text)))
}

// Table encodes rows, the first of which holds the headings, as CSV or XLSX with random variations, and describes the
// variations.
func Table(seed uint64, rows [][]string, o Options) (file []byte, description string) {
	w := newWriter(seed)
	rows = slices.Clone(rows)
	for i := range rows {
		rows[i] = slices.Clone(rows[i])
	}
	w.respell(rows, o)
	if w.chance(4, "running numbers") {
		for i := range rows {
			rows[i] = slices.Insert(rows[i], 0, strconv.Itoa(i))
		}
		// The heading means "serial number".
		rows[0][0] = "序号"
	}
	if !o.NoXLSX && w.chance(3, "XLSX") {
		file = w.workbook(rows)
	} else {
		file = w.encode(w.csv(w.addExtraRows(rows)))
	}
	return file, w.description()
}

// respell rewrites headings and cells in place, in ways that keep their meaning.
func (w *writer) respell(rows [][]string, o Options) {
	translate := len(o.Fields) > 0 && w.chance(3, "other language")
	addHeadingSuffix := w.chance(4, "marked headings")
	for i, heading := range rows[0] {
		for _, f := range o.Fields {
			if translate && heading == f.Name && f.ZH != "" {
				rows[0][i] = f.ZH
			} else if translate && heading == f.ZH {
				rows[0][i] = f.Name
			}
		}
		if addHeadingSuffix {
			// Append a "required" marker or a space, as forms often do.
			rows[0][i] += []string{"*", "（必填）", " ", "\u3000"}[w.IntN(4)]
		}
	}
	fullWidthCells := len(o.Folded) > 0 && w.chance(4, "full-width")
	invisibleMarks := len(o.Folded) > 0 && w.chance(4, "invisible marks")
	otherDateFormats := len(o.Dates) > 0 && w.chance(2, "other dates")
	padded := w.chance(4, "padded cells")
	for _, row := range rows[1:] {
		for i, cell := range row {
			day, err := time.Parse(time.DateOnly, cell)
			if err == nil && otherDateFormats && slices.Contains(o.Dates, i) {
				cell = day.Format([]string{
					"2006/1/2", "2006.1.2", "2006年1月2日", "20060102", "2006-1-2", "2-Jan-06",
				}[w.IntN(6)])
			}
			if fullWidthCells && slices.Contains(o.Folded, i) {
				cell = strings.Map(fullWidth, cell)
			}
			if invisibleMarks && cell != "" && slices.Contains(o.Folded, i) {
				cell = "\u202d" + cell + "\u200b\u00a0"
			}
			row[i] = cell
			if padded {
				row[i] = " " + cell + " "
			}
		}
	}
}

func fullWidth(r rune) rune {
	if r > ' ' && r <= '~' {
		return r + '！' - '!'
	}
	return r
}

// addExtraRows adds titles, repeated headings, blank rows and notes around and between the rows.
func (w *writer) addExtraRows(rows [][]string) [][]string {
	rows = slices.Clone(rows)
	if len(rows) > 2 && w.chance(5, "headings repeated") {
		rows = slices.Insert(rows, 2, rows[0])
	} else if w.chance(5, "a blank row") {
		rows = slices.Insert(rows, 1+w.IntN(len(rows)), nil)
	}
	// The Chinese texts here are the typical title, date and footnotes of an official form.
	if w.chance(3, "titles") {
		rows = slices.Insert(rows, 0, []string{"附件2"}, []string{"2026年度情况登记表"}, nil, []string{"填报日期：2026年1月5日"})
	}
	if w.chance(4, "notes below") {
		rows = append(rows, nil, []string{"注：1.请如实填写。"}, []string{"2.盖章后报送。"}, []string{"填表人：王五"})
	}
	return rows
}

func (w *writer) csv(rows [][]string) string {
	separator := ","
	if w.chance(4, "tabs") {
		separator = "\t"
	} else if w.chance(4, "semicolons") {
		separator = ";"
	}
	quoteAll := w.chance(4, "all quoted")
	width := 0
	if w.chance(2, "rows of one width") {
		widest := slices.MaxFunc(rows, func(a, b []string) int { return len(a) - len(b) })
		width = len(widest) + w.IntN(2) // sometimes with an empty last column
	}
	var b strings.Builder
	for _, row := range rows {
		cells := make([]string, max(len(row), width))
		for i, cell := range row {
			cells[i] = cell
			if quoteAll || strings.ContainsAny(cell, separator+"\"\n") {
				cells[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			}
		}
		b.WriteString(strings.Join(cells, separator) + "\n")
	}
	return b.String()
}

var plainNumber = regexp.MustCompile(`^[1-9]\d{0,10}$`)

func (w *writer) workbook(rows [][]string) []byte {
	f := excelize.NewFile()
	rowsBySheet := [][][]string{rows}
	if len(rows) > 2 && w.chance(3, "two sheets") {
		rowsBySheet = [][][]string{rows[:2], slices.Concat(rows[:1], rows[2:])}
	}
	merge := w.chance(2, "merged cells")
	typedCells := w.chance(2, "numbers and dates")
	const builtInDateFormat = 14
	dateStyle := must(f.NewStyle(&excelize.Style{NumFmt: builtInDateFormat}))
	for n, sheetRows := range rowsBySheet {
		sheet := "Sheet" + strconv.Itoa(n+1)
		must(f.NewSheet(sheet))
		sheetRows = w.addExtraRows(sheetRows)
		for i, row := range sheetRows {
			for j, cell := range row {
				name := must(excelize.CoordinatesToCellName(j+1, i+1))
				var value any = cell
				if day, err := time.Parse(time.DateOnly, cell); typedCells && err == nil {
					// 25569 is Excel's day number for 1970-01-01.
					value = int(day.Unix()/86400) + 25569
					check(f.SetCellStyle(sheet, name, name, dateStyle))
				} else if typedCells && plainNumber.MatchString(cell) {
					value = must(strconv.Atoi(cell))
				}
				check(f.SetCellValue(sheet, name, value))
			}
		}
		// Merge a non-empty cell with an equal one above it, unless the two rows are identical. Rows are taken in
		// pairs, so that merged ranges never overlap. Cell coordinates count from 1, so the pair is rows i and i+1 of
		// the sheet.
		for i := 1; merge && i < len(sheetRows); i += 2 {
			for j, cell := range sheetRows[i] {
				if strings.TrimSpace(cell) != "" && j < len(sheetRows[i-1]) && sheetRows[i-1][j] == cell &&
					!slices.Equal(sheetRows[i], sheetRows[i-1]) {
					check(f.MergeCell(sheet, must(excelize.CoordinatesToCellName(j+1, i)),
						must(excelize.CoordinatesToCellName(j+1, i+1))))
				}
			}
		}
	}
	if w.chance(3, "an empty sheet") {
		must(f.NewSheet("空表"))
	}
	return must(f.WriteToBuffer()).Bytes()
}

// Sheet is one sheet of a workbook that a test writes.
type Sheet struct {
	Name   string
	Rows   [][]any  // an excelize value each: text, a number, a time
	Merged []string // ranges like "B2:B3"
	Hidden bool
}

// Workbook writes sheets as XLSX.
func Workbook(sheets ...Sheet) []byte {
	f := excelize.NewFile()
	check(f.SetSheetName("Sheet1", sheets[0].Name))
	for _, s := range sheets {
		must(f.NewSheet(s.Name))
		for i, row := range s.Rows {
			check(f.SetSheetRow(s.Name, "A"+strconv.Itoa(i+1), &row))
		}
		for _, cells := range s.Merged {
			from, to, _ := strings.Cut(cells, ":")
			check(f.MergeCell(s.Name, from, to))
		}
		if s.Hidden {
			check(f.SetSheetVisible(s.Name, false))
		}
	}
	return must(f.WriteToBuffer()).Bytes()
}

func check(err error) {
	if err != nil {
		panic("tabletest: " + err.Error())
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
