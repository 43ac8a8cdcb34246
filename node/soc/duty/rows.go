package duty

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
)

// Fault is an error in a row of a roster table.
type Fault struct {
	Sheet string `json:"sheet,omitempty"`
	Row   int    `json:"row"`
	// Column is the heading of the column.
	Column string `json:"column,omitempty" doc:"its heading"`
	Value  string `json:"value,omitempty"`
	Text   string `json:"text"`
}

const faultsMax = 200

// entry is one cell of names in a duty roster: the persons who take a post (a role such as duty officer) during a shift
// on some days.
type entry struct {
	// location identifies the cell, for use in a fault.
	location Fault
	days     []time.Time // if nil, the entry repeats every week on the days in the field weekdays
	weekdays weekdays
	hours    shiftHours
	post     string
	persons  []string
}

// rowNamesColumn is a column of persons' names in the current row. field is the key of its cell in rowReader.cells.
type rowNamesColumn struct {
	personColumn
	field string
}

// rowReader turns the rows of a table into entries. It identifies each cell of a row by a key called its field. The
// field is a fixed name such as "date" or "shift" or, for a column of persons' names, the column's index.
type rowReader struct {
	people  personFinder
	columns map[string]personColumn // the columns that hold names, by normalized heading
	// skipped holds the rows that are not part of the table, such as titles, which may name the month.
	skipped []table.Skip

	entries   []entry
	faults    []Fault
	totalDays int // sum of the days of all entries, which the caller limits

	nonNameColumns map[string]bool   // columns of this sheet that hold no names, according to a second row of headings
	referenceDate  time.Time         // the last date read; a date without a year gets the year that is closest to it
	month          titleMonth        // the month named in this sheet's name or title
	sheet          string            // name of the sheet of the previous row
	previousCells  map[string]string // the cells of the previous row, by field
	cells          map[string]string // the cells of the current row, by field
	headings       map[string]string // the column headings, by field
	nameColumns    []rowNamesColumn  // the current row's columns of names
	row            table.Row
}

func (r *rowReader) addFault(fault Fault, err error) {
	fault.Text = err.Error()
	if len(r.faults) < faultsMax && !slices.Contains(r.faults, fault) {
		r.faults = append(r.faults, fault)
	}
}

// faultAt returns a Fault that locates a cell of the current row. An empty field stands for the whole row.
func (r *rowReader) faultAt(field string) Fault {
	return Fault{
		Sheet:  r.row.Sheet,
		Row:    r.row.Number,
		Column: r.headings[field],
		Value:  fmt.Sprintf("%.100s", r.cells[field]),
	}
}

// loadCells makes row the current row and reads its cells. A cell with 同上 ("same as above") repeats the cell above. So
// does an empty date, because a date is often written only once for all rows of a day.
func (r *rowReader) loadCells(row table.Row) {
	r.previousCells = r.cells
	if row.Sheet != r.sheet || r.row.Number == 0 {
		// This is the first row of a sheet.
		r.previousCells = nil
		r.nonNameColumns = nil
		r.month = monthOf(row.Sheet, r.skipped)
		r.referenceDate = r.month.referenceTime(r.referenceDate)
	}
	r.row = row
	r.sheet = row.Sheet
	r.cells = map[string]string{}
	r.headings = map[string]string{}
	r.nameColumns = r.nameColumns[:0]
	setCell := func(field, heading, cell string) {
		r.headings[field] = heading
		r.cells[field] = cell
		if usertext.FoldName(cell) == "同上" && r.previousCells[field] != "" {
			r.cells[field] = r.previousCells[field]
		}
	}
	for _, field := range []string{"date", "until", "weekday", "post", "shift", "hours", "start", "end"} {
		cell, _ := row.Cell(field)
		setCell(field, row.Heading(field), cell)
	}
	for i, heading := range row.Headings {
		if c, ok := r.columns[usertext.Heading(heading)]; ok {
			field, cell := fmt.Sprint(i), ""
			if i < len(row.Cells) {
				cell = row.Cells[i]
			}
			setCell(field, heading, cell)
			r.nameColumns = append(r.nameColumns, rowNamesColumn{c, field})
		}
	}
	// A column headed 时间 ("time") is read as hours, but holds dates just as often. If the table has no date column and
	// the cell looks like a date, use it as the date.
	if _, hasDateColumn := row.Cell("date"); !hasDateColumn {
		_, err := parseDays(r.cells["hours"], r.referenceDate)
		parsesAsDates := err == nil && r.cells["hours"] != ""
		hasDateWord := strings.ContainsAny(r.cells["hours"], "年月周星") // from the words for year, month and weekday
		if parsesAsDates || hasDateWord {
			r.cells["date"] = r.cells["hours"]
			r.cells["hours"] = ""
			r.headings["date"] = r.headings["hours"]
		}
	}
	// The table has a column of dates or weekdays, but this row names no day, so repeat the row above.
	namesNoDay := r.cells["date"] == "" && r.cells["weekday"] == "" && r.cells["until"] == ""
	hasDayColumn := r.headings["date"] != "" || r.headings["weekday"] != ""
	if namesNoDay && hasDayColumn {
		for _, field := range []string{"date", "weekday", "until"} {
			r.cells[field] = r.previousCells[field]
		}
	}
}

// readRow adds one entry for each column of names in the row, or records the row's faults.
func (r *rowReader) readRow(row table.Row) {
	r.loadCells(row)
	if row.Fault != "" {
		r.addFault(r.faultAt(""), errors.New(row.Fault))
		return
	}
	// Check whether this row is a second row of headings, such as 姓名 (name), 职务 (title) and 电话 (telephone) below a
	// post. Such a row gives no entries. It only determines which columns hold names.
	if slices.ContainsFunc(r.nameColumns, func(c rowNamesColumn) bool {
		return usertext.Heading(r.cells[c.field]) == nameHeading
	}) {
		r.nonNameColumns = map[string]bool{}
		for _, c := range r.nameColumns {
			secondHeading := usertext.Heading(r.cells[c.field])
			// A column holds no names if its second heading is something other than 姓名, empty, or a repetition of the
			// first.
			r.nonNameColumns[c.field] = secondHeading != nameHeading && secondHeading != "" &&
				secondHeading != usertext.Heading(r.headings[c.field])
		}
		// The next row must not repeat these headings as "same as above".
		r.cells = nil
		return
	}
	// rowEntry holds the days, hours and post that all of the row's entries start from.
	var rowEntry entry
	field, err := r.readDays(&rowEntry)
	if err == nil {
		field, err = r.readShift(&rowEntry)
	}
	if err != nil {
		r.addFault(r.faultAt(field), err)
		return
	}
	for _, c := range r.nameColumns {
		if r.nonNameColumns[c.field] {
			continue
		}
		e := rowEntry
		if err := r.readCell(&e, c); err != nil {
			r.addFault(e.location, err)
		} else {
			r.entries = append(r.entries, e)
			r.totalDays = r.totalDays + max(len(e.days), 1)
		}
	}
}

// readDays reads the days of a row. On error it also returns the field concerned.
func (r *rowReader) readDays(e *entry) (field string, err error) {
	dates := r.cells["date"]
	weekdayCell := r.cells["weekday"]
	e.weekdays = parseWeekdays(weekdayCell)
	if e.weekdays == 0 && weekdayCell != "" {
		// A spreadsheet may repeat the date in the weekday column, and format it as a weekday. That is accepted in a
		// row with a single date.
		d, err := document.ParseDate(weekdayCell, chinatime.Zone())
		singleDate := dates != "" && r.cells["until"] == "" && !strings.ContainsAny(normalizeRange(dates), "~、,")
		if err != nil || !singleDate {
			return "weekday", errors.New("write weekdays like 周一, 周一至周五 or 周六、周日")
		}
		e.weekdays = weekdayOf(d.In(chinatime.Zone()))
	}
	// The date column may hold weekdays instead of dates.
	if set := parseNamedWeekdays(dates); set != 0 && weekdayCell == "" {
		e.weekdays = set
		dates = ""
	}
	if dates == "" {
		return "", nil
	}
	// Complete the dates with the month from the sheet's title.
	dates, err = r.month.addMonth(dates)
	if err != nil {
		return "date", err
	}
	if until := r.cells["until"]; until != "" {
		dates += "~" + until
	}
	e.days, err = parseDays(dates, r.referenceDate)
	if err != nil || e.days == nil {
		return "date", cmp.Or(err, errors.New("it holds no date"))
	}
	first := e.days[0]
	r.referenceDate = e.days[len(e.days)-1]
	if e.weekdays != 0 {
		e.days = slices.DeleteFunc(e.days, func(d time.Time) bool { return !e.weekdays.has(d) })
		if len(e.days) == 0 {
			return "weekday", weekdayMismatch(first)
		}
	}
	return "", nil
}

// readShift reads the shift and the post of a row. Any of the five cells may hold a post, a shift's name or times, and
// the first value found for each wins. On error it also returns the field concerned.
func (r *rowReader) readShift(e *entry) (field string, err error) {
	e.hours = noHours
	for _, field := range []string{"post", "shift", "hours", "start", "end"} {
		post, rest := cutPost(r.cells[field])
		h, err := parseHours(rest)
		// Only the shift column may hold a name that is not one of the usual names of shifts.
		unusualName := h.name != "" && !shiftWord.MatchString(h.name)
		switch {
		case err != nil:
			return field, err
		case unusualName && field == "post":
			return field, errors.New("the posts are 带班领导 (leader), 值班员 (officer), 分析员 (analyst) and 备班 (backup)")
		case unusualName && field != "shift":
			return field, errors.New("write hours like 08:00-20:00")
		case field == "end":
			// parseHours returns a single time as the start, but in this column it is the end.
			h.start, h.end = noTime, h.start
		}
		e.post, e.hours = cmp.Or(e.post, post), e.hours.withDefaults(h)
	}
	return "", nil
}

// withDefaults fills the unstated values of h from other.
func (h shiftHours) withDefaults(other shiftHours) shiftHours {
	h.name = cmp.Or(h.name, other.name)
	if h.start == noTime {
		h.start = other.start
	}
	if h.end == noTime {
		h.end = other.end
	}
	return h
}

// readCell completes the entry of a row with one of its columns of names.
func (r *rowReader) readCell(e *entry, c rowNamesColumn) (err error) {
	e.location = r.faultAt(c.field)
	if c.hours != noHours {
		e.hours = c.hours
	}
	// The column's post overrides the row's, unless it is Officer: generic headings such as 姓名 (name) and 值班人员 (persons
	// on duty) map to Officer too, and take the row's post.
	if c.post != "" && c.post != Officer {
		e.post = c.post
	}
	e.post = cmp.Or(e.post, Officer)
	e.weekdays = cmp.Or(c.weekdays, e.weekdays)
	switch {
	// The column's heading may name dates, which replace the row's days, or weekdays, which filter them.
	case c.dates != "":
		e.days, err = parseDays(c.dates, time.Now())
	case c.weekdays != 0 && e.days != nil:
		e.days = slices.DeleteFunc(slices.Clone(e.days), func(d time.Time) bool { return !c.weekdays.has(d) })
		if len(e.days) == 0 {
			// None of the row's days is on this column's weekdays. days is now empty but not nil, so the entry applies
			// to no day.
			e.weekdays = 0
		}
	}
	if err != nil {
		return err
	}
	e.persons, err = r.people.find(r.cells[c.field])
	if err == nil && e.persons != nil && e.days == nil && e.weekdays == 0 {
		return errors.New("it has no date and no weekday")
	}
	return err
}
