package uservalue

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
)

// Date is a date with an optional time of day.
type Date struct {
	time.Time
	HasClock bool // if false, Time is midnight at the start of the day
}

// End returns the end of the day for a date alone, and otherwise the time itself.
func (d Date) End() time.Time {
	if d.HasClock || d.IsZero() {
		return d.Time
	}
	return d.AddDate(0, 0, 1)
}

// ambiguousDateError marks the error for a date whose day and month could be swapped.
type ambiguousDateError struct{ error }

const (
	dateBytesMax = 100
	// Spreadsheets count days from 1900. Only serial numbers for 1954 to 2118 are accepted, so that a year or a count
	// is not mistaken for a date.
	serialMin, serialMax = 20_000, 80_000
)

var (
	weekdayPattern = lazyregexp.New(`(?i)\(?(?:(?:星期|礼拜|周)[一二三四五六日天]|\b(?:mon|tues?|wed(?:nes)?|` +
		`thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b),?\)?`)
	chineseNumeralsPattern = lazyregexp.New(`[〇○零一二三四五六七八九十]+`)
	yearFirstPattern       = lazyregexp.New(
		`^(\d{4}) ?[-/.年] ?(\d{1,2}) ?[-/.月] ?(\d{1,2}) ?[日号.]?(\D.*|\d{1,2}[:时点].*)?$`)
	compactPattern      = lazyregexp.New(`^(\d{4})(\d\d)(\d\d)([ T].*|\d{6})?$`)
	yearLastPattern     = lazyregexp.New(`^(\d{1,2})[-/.](\d{1,2})[-/.](\d{4})(\D.*)?$`)
	dayMonthPattern     = lazyregexp.New(`^(\d{1,2})[- ]([A-Za-z]{3,9})\.?[- ,]+(\d{4}|\d\d)( .*)?$`)
	monthDayPattern     = lazyregexp.New(`^([A-Za-z]{3,9})\.? (\d{1,2})(?:st|nd|rd|th)?,? (\d{4})([ ,].*)?$`)
	serialPattern       = lazyregexp.New(`^\d{5}(\.\d+)?$`)
	compactClockPattern = lazyregexp.New(`^(\d\d)(\d\d)(\d\d)(Z|\b)`)
	clockPattern        = lazyregexp.New(`(?i)^(上午|凌晨|中午|下午|晚上)? ?(\d{1,2})(?::(\d\d)(?::(\d\d)(\.\d+)?)?|` +
		` ?[时点](?: ?(\d{1,2})(?: ?分)?(?: ?(\d{1,2}) ?秒)?)?) ?([ap]m)? ?` +
		`(z|utc|gmt|cst)?(?:([+-])(\d{1,2}):?(\d\d)?)?$`)
)

// ParseDate reads a date as people and spreadsheets write it, such as 2026/1/5, 2026.1.5, 2026年1月5日, 20260105, 5-Jan-26
// or the serial number 46027, with or without a time. zone applies unless the text has an offset. 01/02/2026 is
// refused, because its month could be either number.
func ParseDate(s string, zone *time.Location) (Date, error) {
	errNotDate := fmt.Errorf("%.40q is not a date like 2026-01-05", s)
	if len(s) > dateBytesMax {
		return Date{}, errNotDate
	}
	// Normalize the text. Fold converts full-width characters to ASCII. The day of the week is then dropped, FoldName
	// removes surplus spaces, and Chinese numerals are converted.
	folded := usertext.FoldName(weekdayPattern.ReplaceAllString(usertext.Fold(s), " "))
	folded = chineseNumeralsPattern.ReplaceAllStringFunc(folded, toArabicNumerals)
	if serialPattern.MatchString(folded) {
		n, _ := strconv.ParseFloat(folded, 64) // the pattern has checked it
		if n < serialMin || n >= serialMax {
			return Date{}, errNotDate
		}
		days, dayFraction := math.Modf(n)
		// Day 0 of spreadsheet serial numbers is 1899-12-30, and the fraction is the time of day.
		const secondsPerDay = 24 * 60 * 60
		seconds := int(math.Round(dayFraction * secondsPerDay))
		return Date{Time: time.Date(1899, 12, 30+int(days), 0, 0, seconds, 0, zone), HasClock: dayFraction != 0}, nil
	}
	year, month, day, rest, ambiguous := splitDate(folded)
	if ambiguous {
		return Date{}, ambiguousDateError{fmt.Errorf(
			"in %.40q the day and the month cannot be told apart: write the year first, like 2026-01-05", s)}
	}
	midnight := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	// time.Date normalizes a date that does not exist, such as February 30, so its month or day then differs.
	if year < 1900 || int(midnight.Month()) != month || midnight.Day() != day {
		return Date{}, errNotDate
	}
	rest = strings.TrimLeft(rest, " ,T")
	if rest == "" {
		return Date{Time: time.Date(year, midnight.Month(), day, 0, 0, 0, 0, zone)}, nil
	}
	// A time without separators, such as 093000, is first rewritten as 09:30:00.
	sinceMidnight, zone, ok := parseClock(compactClockPattern.ReplaceAllString(rest, "$1:$2:$3$4"), zone)
	if !ok {
		return Date{}, errNotDate
	}
	seconds, nanoseconds := int(sinceMidnight/time.Second), int(sinceMidnight%time.Second)
	return Date{Time: time.Date(year, midnight.Month(), day, 0, 0, seconds, nanoseconds, zone), HasClock: true}, nil
}

// splitDate splits s into a date and the remaining text. It returns zeros if s is not a date.
func splitDate(s string) (year, month, day int, rest string, ambiguous bool) {
	for _, form := range []*lazyregexp.Regexp{yearFirstPattern, compactPattern} {
		if m := form.FindStringSubmatch(s); m != nil {
			return atoiOrZero(m[1]), atoiOrZero(m[2]), atoiOrZero(m[3]), m[4], false
		}
	}
	if m := yearLastPattern.FindStringSubmatch(s); m != nil {
		// The larger number is the day. The date is ambiguous if the numbers differ and either could be the month.
		a, b := atoiOrZero(m[1]), atoiOrZero(m[2])
		return atoiOrZero(m[3]), min(a, b), max(a, b), m[4], a != b && max(a, b) <= 12
	}
	if m := monthDayPattern.FindStringSubmatch(s); m != nil {
		return atoiOrZero(m[3]), parseMonthName(m[1]), atoiOrZero(m[2]), m[4], false
	}
	if m := dayMonthPattern.FindStringSubmatch(s); m != nil {
		year = atoiOrZero(m[3])
		if year < 100 {
			year += 2000
		}
		return year, parseMonthName(m[2]), atoiOrZero(m[1]), m[4], false
	}
	return 0, 0, 0, "", false
}

// spokenHours rewrites "half past", "sharp", "o'clock" and "early morning" to the words of clockPattern.
var spokenHours = strings.NewReplacer("点半", "点30", "点整", "点", "点钟", "点", "早上", "上午")

// parseClock returns the time since midnight, and the zone that the text names or else the given one. 24:00 is the end
// of the day.
func parseClock(s string, zone *time.Location) (time.Duration, *time.Location, bool) {
	m := clockPattern.FindStringSubmatch(spokenHours.Replace(s))
	if m == nil {
		return 0, nil, false
	}
	// The groups of clockPattern are: 1 the Chinese part of the day; 2 the hour; 3-5 minute, second and fraction in the
	// colon form; 6-7 minute and second in the Chinese form; 8 am or pm; 9 the zone name; 10-12 the sign, hours and
	// minutes of the offset. Only one form matches, so concatenating the groups selects the one that is set.
	hour := atoiOrZero(m[2])
	minute := atoiOrZero(m[3] + m[6])
	second := atoiOrZero(m[4] + m[7])
	// Convert to the 24-hour clock. 凌晨 is before dawn, 上午 the morning, 中午 midday, 下午 the afternoon and 晚上 the evening.
	switch dayPart := m[1] + strings.ToLower(m[8]); {
	case hour == 12 && (dayPart == "am" || dayPart == "上午" || dayPart == "凌晨"):
		hour = 0
	case hour == 12 && dayPart == "晚上":
		hour = 24
	case hour < 12 && (dayPart == "pm" || dayPart == "下午" || dayPart == "晚上"), hour < 3 && dayPart == "中午":
		hour += 12
	}
	fraction, _ := strconv.ParseFloat("0"+m[5], 64) // the pattern has checked it
	sinceMidnight := time.Duration(hour*3600+minute*60+second)*time.Second + time.Duration(math.Round(fraction*1e9))
	zoneName, offsetSign := m[9], m[10]
	offsetHours, offsetMinutes := atoiOrZero(m[11]), atoiOrZero(m[12])
	if strings.EqualFold(zoneName, "CST") && offsetSign == "" {
		zone = chinatime.Zone()
	} else if zoneName != "" || offsetSign != "" {
		offsetSeconds := offsetHours*3600 + offsetMinutes*60
		if offsetSign == "-" {
			offsetSeconds = -offsetSeconds
		}
		zone = time.FixedZone("", offsetSeconds)
	}
	const maxOffsetHours = 14
	valid := minute < 60 && second < 60 && sinceMidnight <= 24*time.Hour && offsetHours <= maxOffsetHours
	return sinceMidnight, zone, valid
}

// atoiOrZero parses digits, and returns 0 for an empty string.
func atoiOrZero(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func parseMonthName(name string) int {
	for m := time.January; m <= time.December; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), strings.ToLower(name)) {
			return int(m)
		}
	}
	return 0
}

var chineseDigits = strings.NewReplacer("〇", "0", "○", "0", "零", "0", "一", "1", "二", "2", "三", "3", "四", "4", "五", "5",
	"六", "6", "七", "7", "八", "8", "九", "9")

// toArabicNumerals converts 二〇二六 to 2026, and 二十一 to 21.
func toArabicNumerals(s string) string {
	tens, ones, hasTen := strings.Cut(chineseDigits.Replace(s), "十")
	if !hasTen {
		return tens
	}
	return strconv.Itoa(10*max(atoiOrZero(tens), 1) + atoiOrZero(ones))
}
