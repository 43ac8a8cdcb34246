package blockfile

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
)

var (
	permanentWords = lazyregexp.New(`(?i)^(?:(?:永久|长期|无限期)(?:封禁|封堵|有效)?|永不(?:解封|过期)|不解封|不限|permanent|never|forever)$`)
	// endAffixes matches the words around an end, as in 截至…止 ("until").
	endAffixes = lazyregexp.New(`^(?:截止到|截止|截至|至|到) ?| ?(?:之前|以前|前|为止|止|到期|后)$`)
	// calendarWords matches a year, a day or an hour, which could also be read as a length of time.
	calendarWords = lazyregexp.New(`\d{4} ?年|日|\d ?时`)
	unitWords     = lazyregexp.New(`天|小时|分钟`)
	// endHeadingWords matches a heading about the end of a block, but not one about another deadline, such as 整改期限.
	endHeadingWords = lazyregexp.New(`(?i)(?:封禁|封堵|阻断|拦截|屏蔽|拉黑).*(?:截[止至]|期限|周期|有效期|时长|时限|天数|结束)|解封|解禁|到期|expir`)
)

// readEnd returns when the block of a row ends: the zero time if the row does not say, or else perhaps [policy.NoEnd].
func (l *listBuilder) readEnd(row table.Row, unknownHeadings map[string]bool) (time.Time, error) {
	cell := listfile.Cell(row, "until")
	if listfile.Blank(cell) {
		cell = listfile.Cell(row, "duration")
		if _, err := strconv.Atoi(cell); err == nil {
			cell += unitWords.FindString(row.Heading("duration"))
		}
	}
	if listfile.Blank(cell) {
		return time.Time{}, checkNoOtherEnd(row, unknownHeadings)
	}
	text := endAffixes.ReplaceAllString(strings.TrimSpace(usertext.Fold(cell)), "")
	if permanentWords.MatchString(text) {
		return policy.NoEnd, nil
	}
	if length, err := uservalue.ParseDuration(text); err == nil && length > 0 && !calendarWords.MatchString(text) {
		start, err := l.readStart(row)
		return start.Add(length).Truncate(time.Second), err
	}
	date, err := parseDate(text)
	switch {
	case err != nil:
		return time.Time{}, err
	case date.Year() >= policy.NoEnd.Year():
		return policy.NoEnd, nil
	case !date.HasClock: // it lasts to the end of that day
		return date.AddDate(0, 0, 1), nil
	}
	return date.Truncate(time.Second), nil
}

// checkNoOtherEnd refuses a row if an unrecognized column seems to hold its end.
func checkNoOtherEnd(row table.Row, unknownHeadings map[string]bool) error {
	for i, cell := range row.Cells[:min(len(row.Cells), len(row.Headings))] {
		heading := row.Headings[i]
		mayBeEnd := strings.ContainsAny(cell, "0123456789天") || permanentWords.MatchString(cell)
		if mayBeEnd && endHeadingWords.MatchString(heading) && unknownHeadings[usertext.Heading(heading)] {
			return fmt.Errorf("the column %.40q may hold it: name that with --column HEADING=until, or leave it out with --column HEADING=",
				heading)
		}
	}
	return nil
}

// readStart returns the time from which the duration of a row counts.
func (l *listBuilder) readStart(row table.Row) (time.Time, error) {
	cell := listfile.Cell(row, "since")
	if listfile.Blank(cell) {
		return l.now, nil
	}
	date, err := parseDate(cell)
	return date.Time, err
}

func parseDate(text string) (uservalue.Date, error) {
	date, err := uservalue.ParseDate(text, chinatime.Zone())
	// A spreadsheet or a database shows an empty cell as a date in 1900 or 1970.
	if err == nil && date.Year() < 2000 {
		err = fmt.Errorf("%.40q is not a date like 2026-01-05", text)
	}
	return date, err
}
