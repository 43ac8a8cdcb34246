// Package calendarfile converts holiday calendars saved by spreadsheets into the lines that plan.ReadCalendar parses.
//
// Concurrency: there is no shared state.
package calendarfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/policy/listfile"
	"fengsui/node/soc/plan"
)

// maxRows limits both rows and days. It is enough for every day of 50 years.
const maxRows = 20_000

const (
	kindOff  = "off"
	kindWork = "work"
)

// Format returns the list file format for holiday calendars.
func Format() listfile.Format {
	return listfile.Format{
		RowsMax: maxRows, Template: []string{"date", "weekday", "day", "occasion"},
		Fields: []table.Field{
			{
				Name:    "date",
				ZH:      "日期",
				Example: "2027-01-01",
				Aliases: []string{"时间", "起止日期", "起止时间", "开始日期", "起始日期", "开始时间", "公历日期", "start", "from", "dates"},
			},
			{Name: "end", ZH: "结束日期", Aliases: []string{"截止日期", "终止日期", "结束时间", "to", "until"}},
			{Name: "year", ZH: "年份", Aliases: []string{"年度", "年"}},
			{Name: "weekday", ZH: "星期", Example: "Fri", Aliases: []string{"星期几", "周几", "周", "week"}},
			{
				Name:    "day",
				ZH:      "安排",
				Example: kindOff,
				Aliases: []string{
					"类型", "日期类型", "类别", "状态", "性质", "休/班", "班/休",
					"放假/上班", "上班/放假", "上班/休息", "休息/上班", "工作安排", "type", "status",
				},
			},
			{
				Name:    "occasion",
				ZH:      "节日",
				Example: "元旦",
				Aliases: []string{"节假日", "节日名称", "节假日名称", "假期", "假期名称", "名称", "事由", "holiday", "name"},
			},
			{Name: "remark", ZH: "备注", Aliases: []string{"说明", "note"}},
			{Name: "days_off", ZH: "放假日期", Aliases: []string{"放假时间", "放假安排", "休息日期", "放假调休日期", "放假起止日期", "放假开始日期"}},
			{
				Name:    "days_worked",
				ZH:      "上班日期",
				Aliases: []string{"调休上班", "调休上班日期", "调休上班时间", "调休上班日", "补班", "补班日期", "补班时间", "上班时间"},
			},
			{Name: "is_off", ZH: "是否放假", Aliases: []string{"是否休息", "是否节假日", "是否休息日", "isOffDay", "is_holiday"}},
			{Name: "is_worked", ZH: "是否上班", Aliases: []string{"是否工作日", "is_workday"}},
		},
		// A file is canonical if plan.ReadCalendar accepts it without conversion.
		Canonical: func(text []byte) bool {
			if bytes.Count(text, []byte("\n")) > maxRows+1 {
				return false
			}
			_, err := plan.ReadCalendar("", bytes.NewReader(text))
			return err == nil
		},
		Convert: convert,
	}
}

// day is one calendar entry. kind is kindOff or kindWork. place is its line or row in the input, for error messages.
type day struct{ kind, occasion, place string }

// calendar collects the days of one conversion. The embedded Reading collects its errors and skipped rows.
type calendar struct {
	*listfile.Reading
	days map[time.Time]day
	year int // year named in a title; 0 if none
}

// convert reads the days in all files of r, and returns them in date order as "date,weekday,kind,occasion" lines. kind
// is kindOff for a day off, and kindWork for a working day, such as a weekend day that makes up for a holiday.
func convert(r *listfile.Reading) []byte {
	c := &calendar{Reading: r, days: map[time.Time]day{}}
	for file := range r.Files {
		if bytes.Count(file.Text, []byte("\n")) > 2*maxRows { // blank lines may be between the rows
			r.AddError("", "a calendar has at most %d rows", maxRows)
			break
		}
		c.year = 0
		// Text whose first row begins with a date has no header, even if that row contains a heading word such as 节假日
		// (holiday). Other files are read as a table. If r.Table finds no known heading, it returns the file's text
		// instead.
		start := usertext.Fold(string(file.Text[:min(len(file.Text), 64)]))
		if beginsWithDate.MatchString(start) {
			c.readLines(file.Text)
		} else if t, text := r.Table(file); t != nil {
			c.readTable(t)
		} else {
			c.readLines(text)
		}
	}
	var body []byte
	for _, date := range slices.SortedFunc(maps.Keys(c.days), time.Time.Compare) {
		body = fmt.Appendf(body, "%s,%s,%s\n", date.Format("2006-01-02,Mon"), c.days[date].kind, c.days[date].occasion)
	}
	return body
}

// readTable reads the rows of a table with headings. It reports an error for a skipped row that looks like a calendar
// entry.
func (c *calendar) readTable(t *table.Table) {
	for _, skip := range t.Summary.Skipped {
		words := strings.Fields(usertext.Fold(skip.Text))
		startsWithDate := len(words) > 1 && beginsWithDate.MatchString(words[0])
		saysOffOrWork := slices.ContainsFunc(words, func(w string) bool { return kindOf(w) != "" })
		if startsWithDate && saysOffOrWork {
			c.AddError(table.Place(skip.Sheet, skip.Row),
				"%.40q is a day, but was not read as a row: begin with the template", skip.Text)
		}
	}
	years := map[string]int{} // by sheet
	for row := range c.ValidRows(t) {
		if _, known := years[row.Sheet]; !known {
			years[row.Sheet] = cmp.Or(yearIn(row.Sheet), titleYear(t, row.Sheet))
		}
		cell := func(field string) string { return listfile.Cell(row, field) }
		place := row.Place()
		occasion := cmp.Or(cell("occasion"), cell("remark"))
		year := cmp.Or(yearIn(cell("year")), years[row.Sheet])
		date := cell("date")
		daysOff := cell("days_off")
		daysWorked := cell("days_worked")
		// An end date turns the date, or else the first day off, into a range.
		if end := cell("end"); !listfile.Blank(end) && listfile.Blank(date) {
			daysOff += "~" + end
		} else if !listfile.Blank(end) {
			date += "~" + end
		}
		if strings.HasPrefix(date, "#") {
			continue // the row is a comment
		}
		// A row may have dates in up to three columns: date, days_off and days_worked.
		switch {
		case listfile.Blank(date) && listfile.Blank(daysOff) && listfile.Blank(daysWorked):
			c.AddError(place,
				"it has no date; if the dates are in a column that was not recognised, name it with --column HEADING=date")
		case !listfile.Blank(date):
			kind, err := kindOfRow(row)
			if err != nil {
				c.AddError(place, "%v", err)
				continue
			}
			c.add(day{kind, occasion, place}, date, cell("weekday"), year)
		}
		if !listfile.Blank(daysOff) {
			c.add(day{kindOff, occasion, place}, daysOff, "", year)
		}
		if !listfile.Blank(daysWorked) {
			c.add(day{kindWork, occasion, place}, daysWorked, "", year)
		}
	}
}

// titleYear returns the year named in the titles of a sheet, or 0 unless there is exactly one. A full date in a title
// is the table's creation date, and is ignored.
func titleYear(t *table.Table, sheet string) (year int) {
	for _, skip := range t.Summary.Skipped {
		if y := yearIn(usertext.Fold(skip.Text)); y != 0 && skip.Sheet == sheet {
			if year != 0 && y != year {
				return 0
			}
			year = y
		}
	}
	return year
}

// kindOf returns kindOff or kindWork for a Chinese or English word that means either, and "" for any other word.
func kindOf(word string) string {
	word = strings.ToLower(strings.ReplaceAll(word, " ", ""))
	switch word {
	case kindOff, "holiday", "dayoff", "rest", "休", "假", "休息", "休息日", "放假", "休假", "假日", "假期", "节假日", "法定节假日", "法定假日",
		"放假调休", "调休放假", "补休", "补假", "周末", "公休", "公休日":
		return kindOff
	case kindWork, "workday", "workingday", "班", "上班", "工作", "工作日", "补班", "调班", "调休上班", "调休补班", "调休工作日", "上班(调休)",
		"调休(上班)", "正常上班":
		return kindWork
	}
	return ""
}

// kindOfRow returns off or work for a row. It tries the day column, the yes/no columns, and then the remark and the
// occasion.
func kindOfRow(row table.Row) (string, error) {
	word := listfile.Cell(row, "day")
	if kind := kindOf(word); kind != "" {
		return kind, nil
	}
	for _, column := range []struct{ field, yes, no string }{
		{"is_off", kindOff, kindWork}, {"is_worked", kindWork, kindOff},
	} {
		switch strings.ToLower(listfile.Cell(row, column.field)) {
		case "是", "yes", "y", "true", "1", "√":
			return column.yes, nil
		case "否", "no", "n", "false", "0", "×":
			return column.no, nil
		}
	}
	if _, has := row.Cell("day"); has {
		return "", fmt.Errorf("a day is off (休, 放假) or work (班, 上班), not %.20q", word)
	}
	if kind := cmp.Or(kindOf(listfile.Cell(row, "remark")), kindOf(listfile.Cell(row, "occasion"))); kind != "" {
		return kind, nil
	}
	// The table has a separate column for working days and none for days off, so its date column lists the days off.
	if _, has := row.Cell("days_worked"); has && row.Heading("days_off") == "" {
		return kindOff, nil
	}
	return "", errors.New("no column says whether the day is off or worked: name it with --column HEADING=day, or the dates with --column HEADING=days_off")
}

var (
	// hasDate matches text that contains part of a date, such as 1-2 or 1月2, or begins with a date written as digits
	// only.
	hasDate        = lazyregexp.New(`\d[-/.月]\d|^\d{5,8}\b`)
	beginsWithDate = lazyregexp.New(`^"?20\d\d[-/.年]\d\d?[-/.月]\d`)
)

// readLines reads rows without headings: the dates, then in any order a weekday, "off" or "work", and the occasion.
func (c *calendar) readLines(text []byte) {
	for number, line := range listfile.Lines(text) {
		place := listfile.Line(number)
		line = usertext.Fold(strings.ReplaceAll(line, "\t", ","))
		// Stopped reports whether there are too many errors to go on.
		if strings.HasPrefix(line, "#") || c.Stopped() {
			continue
		}
		c.CountRow()
		// A line without a date before the first entry is a title, which may name the year.
		if !hasDate.MatchString(line) && len(c.days) == 0 {
			c.year = cmp.Or(yearIn(line), c.year)
			c.Skip(place, "%.40q has no date", line)
			continue
		}
		var dates, occasionWords []string
		d, weekday := day{place: place}, ""
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(`,;" `, r) }) {
			_, isWeekday := parseWeekday(word)
			kind := kindOf(word)
			isDate := '0' <= word[0] && word[0] <= '9' && d.kind == ""
			isRangeMark := rangeSeparator.FindString(word) == word
			switch {
			case kind != "" && d.kind != "" && kind != d.kind:
				c.AddError(place, "it says both off and work: write one of them a line")
			case kind != "":
				d.kind = kind
			// A date begins with a digit and comes before "off" or "work". A range mark belongs to the dates too.
			case isDate || isRangeMark:
				dates = append(dates, word)
			case isWeekday:
				weekday = word
			case hasDate.MatchString(word):
				c.AddError(place, "%.20q stands behind off or work: write the dates first", word)
			default:
				occasionWords = append(occasionWords, word)
			}
		}
		d.occasion = strings.Join(occasionWords, " ")
		if d.kind == "" || dates == nil {
			c.AddError(place, "%.60q is no day of the calendar; write date,weekday,off or work,occasion", line)
			continue
		}
		c.add(d, strings.Join(dates, " "), weekday, c.year)
	}
}

// add records d for each date in datesText. If that is a single date and weekday is given, the two must agree. year is
// the default for dates without a year.
func (c *calendar) add(d day, datesText, weekday string, year int) {
	dates, err := parseDates(datesText, year)
	if err == nil && len(dates) == 1 && !listfile.Blank(weekday) {
		err = checkWeekday(dates[0], weekday)
	}
	if err != nil {
		c.AddError(d.place, "%v", err)
		return
	}
	// The occasion must fit into one field of the output. Remark reduces it to one short line.
	d.occasion = strings.ReplaceAll(listfile.Remark(d.occasion), ",", " ")
	for _, date := range dates {
		other, known := c.days[date]
		switch {
		case known && other.kind != d.kind:
			c.AddError(d.place, "%s is %s here, and %s in %s", date.Format(time.DateOnly), d.kind, other.kind,
				other.place)
		case known:
			c.Skip(d.place, "%s stands in %s already", date.Format(time.DateOnly), other.place)
		case c.CountEntry() > maxRows: // CountEntry counts this day and returns the total
			c.AddError(d.place, "a calendar has at most %d days", maxRows)
		default:
			c.days[date] = d
		}
	}
}
