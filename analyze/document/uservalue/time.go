package uservalue

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// Direction says on which side of the present a time lies, if its text leaves that open.
type Direction int

// The directions of a time.
const (
	Past   Direction = -1 // 2h is two hours ago, as in a filter
	Future Direction = 1  // 2h is in two hours, as in a deadline
)

// yearlessTolerance is how far a date without a year may lie against its direction before it belongs to another year.
const yearlessTolerance = 31 * Day

var (
	yearlessPattern  = lazyregexp.New(`^(?:\d{1,2}[-/]\d{1,2}(?: |$)|(?:\d{1,2}|[一二三四五六七八九十]+) ?月)`)
	yearMonthPattern = lazyregexp.New(`^(\d{4})(?:[-/](\d{1,2})| ?年 ?(\d{1,2}) ?月)$`)
	unixTimePattern  = lazyregexp.New(`^[1-9]\d{9}(?:\d{3})?$`)
	beijingPattern   = lazyregexp.New(`(?i)\(?(?:北京时间|Beijing time)\)?`)
	// repeatedZonePattern matches the end of [time.Time.String], which names the zone after its offset.
	repeatedZonePattern = lazyregexp.New(`( [+-]\d{4}) (?:[A-Z]{3,5}|[+-][\d:]+)$`)
	// dayOrHourPattern matches 2日 and 18时30分, which name a day and an hour rather than a length of time.
	dayOrHourPattern = lazyregexp.New(`日|^[^天小]+时`)
	// dateCommandPattern matches the output of the command date, which has the year last.
	dateCommandPattern = lazyregexp.New(`^\w{3} (\w{3} \d{1,2}) (\d\d:.+) (\d{4})$`)
	// hourSpanPattern matches 08:00-09:00, whose end would otherwise be read as an offset from UTC.
	hourSpanPattern = lazyregexp.New(`(?:^|[^:\dT])\d{1,2}:\d\d ?-\d{1,2}:\d\d$`)
	// fileStampPattern matches the time in the name of an exported file.
	fileStampPattern = lazyregexp.New(`^(\d{8})-(\d{6})$`)
)

// ParseTime reads a point in time. A time without a zone is China time, and a date alone is the start of its day.
//
// It accepts the forms of [ParseDate] except spreadsheets' serial numbers, and also a date without a year, a month, a
// time of today, named days (yesterday 08:00, 昨天), Unix seconds and milliseconds, and relative times (now, now-1h,
// 3天前, in 2h). A bare duration counts from now in the given direction.
func ParseTime(text string, now time.Time, direction Direction) (Date, error) {
	return ParseTimeIn(text, now, direction, chinatime.Zone())
}

// ParseTimeIn is like [ParseTime], for a document that declares its own time zone.
func ParseTimeIn(text string, now time.Time, direction Direction, zone *time.Location) (Date, error) {
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return Date{Time: t, HasClock: true}, nil
	}
	if len(text) <= maxValueBytes {
		folded := fold(text)
		if offset, ok := parseOffset(folded, direction); ok {
			return Date{Time: now.Add(offset).In(zone), HasClock: true}, nil
		}
		date, err := parseCalendarTime(folded, now.In(zone), direction)
		if err == nil || errors.As(err, new(ambiguousDateError)) {
			return date, err
		}
	}
	return Date{}, fmt.Errorf("%.40q is neither a time such as 2026-03-12 08:00 nor a duration such as 15m or 7d", text)
}

// parseOffset reads a relative time, and returns its distance from now.
func parseOffset(text string, direction Direction) (time.Duration, bool) {
	if rest, ok := cutAnyPrefix(text, "now", "现在"); ok {
		if rest == "" {
			return 0, true
		}
		d, ok := parseFoldedDuration(rest)
		return d, ok && (rest[0] == '-' || rest[0] == '+')
	}
	length := text
	if rest, ok := cutAnyPrefix(text, "-", "last ", "最近", "近", "过去"); ok {
		length, direction = rest, Past
	} else if rest, ok := cutAnySuffix(text, " ago", "以前", "之前", "前"); ok {
		length, direction = rest, Past
	} else if rest, ok := cutAnyPrefix(text, "in "); ok {
		length, direction = rest, Future
	} else if rest, ok := cutAnySuffix(text, "以后", "之后", "后"); ok {
		length, direction = rest, Future
	} else if rest, ok := cutAnySuffix(text, "以内", "之内", "内"); ok {
		length = rest
	} else if dayOrHourPattern.MatchString(text) {
		return 0, false
	}
	d, ok := parseFoldedDuration(length)
	return d * time.Duration(direction), ok && d >= 0
}

// parseCalendarTime completes a date from now, and reads it in the zone of now.
func parseCalendarTime(text string, now time.Time, direction Direction) (Date, error) {
	if beijingPattern.MatchString(text) {
		text = strings.TrimSpace(beijingPattern.ReplaceAllString(text, ""))
		now = now.In(chinatime.Zone())
	}
	switch {
	case unixTimePattern.MatchString(text):
		milliseconds, err := strconv.ParseInt((text + "000")[:13], 10, 64)
		return Date{Time: time.UnixMilli(milliseconds).In(now.Location()), HasClock: true}, err
	case serialPattern.MatchString(text): // outside a spreadsheet, 43200 is more likely a number of seconds
		return Date{}, strconv.ErrSyntax
	case hourSpanPattern.MatchString(text):
		return Date{}, strconv.ErrSyntax
	case yearlessPattern.MatchString(text):
		return parseYearlessDate(text, now, direction)
	case clockPattern.MatchString(chineseNumeralsPattern.ReplaceAllStringFunc(spokenHours.Replace(text), toArabicNumerals)):
		text = now.Format(time.DateOnly) + " " + text
	}
	text = yearMonthPattern.ReplaceAllString(text, "$1-$2$3-1")
	if strings.HasSuffix(text, "年") {
		text += "1月1日"
	}
	text = dateCommandPattern.ReplaceAllString(text, "$1 $3 $2")
	text = fileStampPattern.ReplaceAllString(text, "$1$2")
	text = repeatedZonePattern.ReplaceAllString(text, "$1")
	return ParseDate(replaceDayName(text, now), now.Location())
}

// replaceDayName replaces a leading word such as yesterday with its date.
func replaceDayName(text string, now time.Time) string {
	const todayIndex = 2
	days := [][]string{{"前天"}, {"yesterday", "昨天", "昨日"}, {"today", "今天", "今日"}, {"tomorrow", "明天", "明日"}, {"后天"}}
	for i, names := range days {
		if clock, ok := cutAnyPrefix(text, names...); ok {
			return now.AddDate(0, 0, i-todayIndex).Format(time.DateOnly) + " " + clock
		}
	}
	return text
}

// parseYearlessDate returns the nearest such date in the given direction.
func parseYearlessDate(text string, now time.Time, direction Direction) (Date, error) {
	limit := now.Add(-time.Duration(direction) * yearlessTolerance)
	date, err := ParseDate(fmt.Sprintf("%d-%s", limit.Year(), text), now.Location())
	if err == nil && date.Compare(limit) != -int(direction) {
		return date, nil
	}
	return ParseDate(fmt.Sprintf("%d-%s", limit.Year()+int(direction), text), now.Location())
}
