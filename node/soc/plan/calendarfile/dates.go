package calendarfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/internal/lazyregexp"
)

const (
	maxRangeDays = 31  // no holiday is longer, so a longer range has a mistyped month or year
	maxCellBytes = 500 // of the dates in one cell
)

var (
	// yearInTitle matches a year such as 2027, unless it is the start of a full date such as 2027-05-08 or 2027年5月8日.
	yearInTitle = lazyregexp.New(`(?:^|\D)(20\d\d)(?:$|年(?:$|[^\d ])|[^\d年/.-])`)
	// rangeSeparator matches the mark between the ends of a range. A single hyphen counts only between spaces or as
	// the whole text, because hyphens also join the parts of a date.
	rangeSeparator = lazyregexp.New(` *(?:~|〜|至|到|—+|–|--|\bto\b) *| +- +|^-$`)
	// dateAnnotation matches the remarks that holiday notices write next to dates: text in brackets, a number of days,
	// the words for a day off or a working day, a full stop, and the time 00:00.
	dateAnnotation = lazyregexp.New(`\([^()]*\)|共? ?\d+ ?天|放假|调休|上班|补班|。| 0?0:00(?::00)?`)
	monthDay       = lazyregexp.New(`^(\d\d?)[月/.-](\d\d?)[日号]?$`)
	dayAlone       = lazyregexp.New(`^(\d\d?)[日号]?$`)
	// inBrackets matches the weekday after a date, as in 1月4日(周日).
	inBrackets = lazyregexp.New(`\(([^()]*)\)`)
)

// yearIn finds the year in a title such as 2027年放假安排; 0 if it has none.
func yearIn(text string) (year int) {
	if m := yearInTitle.FindStringSubmatch(text); m != nil {
		year, _ = strconv.Atoi(m[1]) // four digits
	}
	return year
}

// parseDates parses dates and ranges of dates. year is the default for dates without one, or 0 if it is unknown.
func parseDates(text string, year int) (list []time.Time, err error) {
	if len(text) > maxCellBytes {
		return nil, fmt.Errorf("%.40q is too long for dates", text)
	}
	// 放假 marks days off. 上班 and 补班 mark working days.
	if strings.Contains(text, "放假") && (strings.Contains(text, "上班") || strings.Contains(text, "补班")) {
		return nil, fmt.Errorf("%.40q names days off and working days together: give each their own row or column",
			text)
	}
	var previous time.Time
	// Remove the remarks, and write every range with "~". Then split the list at punctuation and at the words for
	// "and".
	normalized := rangeSeparator.ReplaceAllString(dateAnnotation.ReplaceAllString(text, ""), "~")
	for item := range strings.FieldsFuncSeq(normalized, func(r rune) bool {
		return strings.ContainsRune("、,; \n和及", r)
	}) {
		first, last, err := parseRange(item, previous, year)
		if err != nil {
			return nil, err
		}
		if last.Before(first) || last.After(first.AddDate(0, 0, maxRangeDays-1)) {
			return nil, fmt.Errorf("%.40q is not a range of 1 to %d days", item, maxRangeDays)
		}
		for date := first; !date.After(last); date = date.AddDate(0, 0, 1) {
			list = append(list, date)
		}
		previous = last
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%.40q is not a date; write 2027-05-08", text)
	}
	// If a single date is followed by a weekday in brackets, check that the two agree.
	if m := inBrackets.FindStringSubmatch(text); m != nil && len(list) == 1 {
		if _, isWeekday := parseWeekday(m[1]); isWeekday {
			err = checkWeekday(list[0], m[1])
		}
	}
	return list, err
}

// parseRange parses one date, or a range joined by "~" or "-". For a single date, first and last are equal. previous is
// the preceding date in the cell, or zero. It supplies a missing month or year, as in parseDate.
func parseRange(item string, previous time.Time, year int) (first, last time.Time, err error) {
	firstText, lastText, isRange := strings.Cut(item, "~")
	first, err = parseDate(firstText, previous, year)
	if !isRange && err == nil {
		return first, first, nil
	}
	// The item is not a single date. If it has no "~", it may be a range joined by a hyphen. Hyphens also join the
	// parts of a date, so split at the first hyphen before which the text is a valid date with a month. If there is no
	// such hyphen, the error from above is returned.
	for i := 0; i < len(item) && !isRange; i++ {
		if item[i] != '-' {
			continue
		}
		date, parseErr := parseDate(item[:i], previous, year)
		if parseErr == nil && !dayAlone.MatchString(item[:i]) {
			first = date
			lastText = item[i+1:]
			isRange = true
			err = nil
		}
	}
	if err == nil {
		last, err = parseDate(lastText, first, year)
	}
	return first, last, err
}

// parseDate parses one date. A missing month or year is taken from previous, the preceding date in the cell. If
// previous is zero, a missing year is taken from year. The returned time is meaningless on an error.
func parseDate(text string, previous time.Time, year int) (time.Time, error) {
	// Complete an abbreviated date. Its parse error would describe the completed form, so it gets a simpler message.
	abbreviated := true
	if m := dayAlone.FindStringSubmatch(text); m != nil {
		if previous.IsZero() {
			return previous, fmt.Errorf("%q is not a date; write 2027-05-08", text)
		}
		text = fmt.Sprintf("%d-%d-%s", previous.Year(), previous.Month(), m[1])
	} else if m := monthDay.FindStringSubmatch(text); m != nil {
		month, _ := strconv.Atoi(m[1]) // two digits
		switch {
		case !previous.IsZero() && previous.Month() == time.December && month == 1:
			year = previous.Year() + 1
		case !previous.IsZero():
			year = previous.Year()
		case year == 0 || month == 12: // a December date could belong to year or to the year before, so do not guess
			return previous, fmt.Errorf("%q has no year; write 2027-05-08, or save the workbook as XLSX", text)
		}
		text = fmt.Sprintf("%d-%d-%s", year, month, m[2])
	} else {
		abbreviated = false
	}
	d, err := document.ParseDate(text, time.UTC)
	switch {
	case err != nil && abbreviated:
		return previous, fmt.Errorf("%q is not a date", text)
	case err != nil:
		return previous, err
	case d.Year() < 2000 || d.Year() > 2100:
		return previous, fmt.Errorf("%.40q is not a date between 2000 and 2100", text)
	}
	return time.Date(d.Year(), d.Month(), d.Day(), 0, 0, 0, 0, time.UTC), nil
}

// parseWeekday parses a weekday written in Chinese, as a number, or in English with at least three letters.
func parseWeekday(word string) (time.Weekday, bool) {
	word = strings.ToLower(strings.TrimSuffix(word, "."))
	for _, prefix := range []string{"星期", "礼拜", "周"} {
		word = strings.TrimPrefix(word, prefix)
	}
	for w, names := range [][]string{
		{"日", "天", "7", "0"}, {"一", "1"}, {"二", "2"}, {"三", "3"}, {"四", "4"}, {"五", "5"}, {"六", "6"},
	} {
		englishName := strings.ToLower(time.Weekday(w).String())
		abbreviatesEnglish := len(word) >= 3 && strings.HasPrefix(englishName, word)
		if slices.Contains(names, word) || abbreviatesEnglish {
			return time.Weekday(w), true
		}
	}
	return 0, false
}

// checkWeekday verifies that date falls on the named weekday, to catch a mistyped year or day.
func checkWeekday(date time.Time, word string) error {
	if w, ok := parseWeekday(word); ok && w == date.Weekday() {
		return nil
	}
	// A workbook cell may hold the date itself, formatted as a weekday. word is then that date.
	if cellDate, err := parseDate(word, time.Time{}, 0); err == nil && cellDate.Equal(date) {
		return nil
	}
	return fmt.Errorf("%s is a %s, not %.20q", date.Format(time.DateOnly), date.Format("Mon"), word)
}
