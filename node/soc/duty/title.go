package duty

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

var (
	// monthInTitle matches a month such as 2027年5月. Its groups are the optional year, the month, and the start of a
	// following day. The last group distinguishes a full date from a month.
	monthInTitle   = lazyregexp.New(`(?:(\d{4}) ?年 ?)?(\d{1,2}) ?月( ?\d|[一二三四五六七八九十]+[日号])?`)
	monthsToDigits = strings.NewReplacer("十一月", "11月", "十二月", "12月", "一月", "1月", "元月", "1月", "二月", "2月", "三月", "3月",
		"四月", "4月", "五月", "5月", "六月", "6月",
		"七月", "7月", "八月", "8月", "九月", "9月", "十月", "10月")
	// dayAlone matches a cell that begins with a day but no month: a single day such as 5日 (first group), or a range
	// such as 5-7日 (second group).
	dayAlone = lazyregexp.New(`^(\d{1,2})(?:$|[日号])|^(\d{1,2})[-~]\d{1,2}[日号]`)
)

// titleMonth is the month that a sheet of a duty roster covers, according to its title. The zero value means that the
// sheet names no month, or several.
type titleMonth struct {
	year, month int // year may be 0
	lastDay     int // the day of the month that addMonth saw last
}

// monthOf finds the month in the name and the title rows of a sheet. The title rows are among the rows that the table
// reader has skipped. monthOf ignores a full date, because that says when the table was made.
func monthOf(sheet string, skipped []table.Skip) (found titleMonth) {
	text := sheet
	for _, skip := range skipped {
		if skip.Sheet == sheet && skip.Code == table.SkipTitle {
			text += "," + skip.Text
		}
	}
	// Fold converts full-width digits and punctuation to ASCII.
	for _, m := range monthInTitle.FindAllStringSubmatch(monthsToDigits.Replace(usertext.Fold(text)), -1) {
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

// referenceTime returns the first day of the month, or fallback if the title gives no year. A date without a year gets
// the year that puts it closest to this time.
func (t *titleMonth) referenceTime(fallback time.Time) time.Time {
	if t.year == 0 {
		return fallback
	}
	return time.Date(t.year, time.Month(t.month), 1, 0, 0, 0, 0, chinatime.Zone())
}

// addMonth prefixes the month to a cell that has only the day. It fails if the day is lower than the previous one,
// because the rows may then have run into the next month.
func (t *titleMonth) addMonth(cell string) (string, error) {
	m := dayAlone.FindStringSubmatch(normalizeRange(cell))
	if m == nil || t.month == 0 {
		return cell, nil
	}
	// Exactly one of the two groups has matched.
	dayOfMonth := atoiOrZero(m[1] + m[2])
	if dayOfMonth < t.lastDay {
		return "", errors.New("the days begin anew, so their month is not clear: write the date like 1月4日")
	}
	t.lastDay = dayOfMonth
	return fmt.Sprintf("%d月%s", t.month, cell), nil
}
