package duty

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
)

var (
	// monthInTitle also captures a following day, so that a month can be distinguished from a date.
	monthInTitle   = regexp.MustCompile(`(?:(\d{4}) ?年 ?)?(\d{1,2}) ?月( ?\d|[一二三四五六七八九十]+[日号])?`)
	monthsToDigits = strings.NewReplacer("十一月", "11月", "十二月", "12月", "一月", "1月", "元月", "1月", "二月", "2月", "三月", "3月",
		"四月", "4月", "五月", "5月", "六月", "6月",
		"七月", "7月", "八月", "8月", "九月", "9月", "十月", "10月")
	dayAlone = regexp.MustCompile(`^(\d{1,2})(?:$|[日号])|^(\d{1,2})[-~]\d{1,2}[日号]`)
)

// titleMonth is the month that a sheet is for. The zero value means that the sheet names no month, or several.
type titleMonth struct {
	year, month int // year may be 0
	lastDay     int // of the rows so far
}

// monthOf finds the month in the name and the titles of a sheet. It ignores a full date, which is when the table was
// made.
func monthOf(sheet string, skipped []table.Skip) (found titleMonth) {
	text := sheet
	for _, skip := range skipped {
		if skip.Sheet == sheet && skip.Code == table.SkipTitle {
			text += "," + skip.Text
		}
	}
	for _, m := range monthInTitle.FindAllStringSubmatch(monthsToDigits.Replace(document.Fold(text)), -1) {
		year := atoiOrZero(m[1])
		month := atoiOrZero(m[2])
		switch {
		case m[3] != "":
			// A day follows, so this is a full date.
		case month < 1 || month > 12, found.month != 0 && month != found.month:
			return titleMonth{}
		default:
			found.year = max(found.year, year)
			found.month = month
		}
	}
	return found
}

// referenceTime returns the reference time for dates without a year.
func (t *titleMonth) referenceTime(otherwise time.Time) time.Time {
	if t.year == 0 {
		return otherwise
	}
	return time.Date(t.year, time.Month(t.month), 1, 0, 0, 0, 0, Zone)
}

// addMonth prefixes the month to a cell that has only the day.
func (t *titleMonth) addMonth(cell string) (string, error) {
	m := dayAlone.FindStringSubmatch(normalizeRange(cell))
	if m == nil || t.month == 0 {
		return cell, nil
	}
	dayOfMonth := atoiOrZero(m[1] + m[2])
	if dayOfMonth < t.lastDay {
		return "", errors.New("the days begin anew, so their month is not clear: write the date like 1月4日")
	}
	t.lastDay = dayOfMonth
	return fmt.Sprintf("%d月%s", t.month, cell), nil
}
