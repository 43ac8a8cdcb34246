package duty

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
	"fengsui/internal/lazyregexp"
	"fengsui/node/soc/directory"
)

// rangeSeparators rewrites as "~" the separators that people write between the two ends of a range. A plain hyphen is
// left alone, because it also occurs inside dates.
var rangeSeparators = strings.NewReplacer(
	"——", "~", "--", "~", "—", "~", "–", "~", "－", "-", "～", "~", "〜", "~",
	"至", "~", "到", "~", " - ", "~", " to ", "~")

// normalizeRange normalizes a cell to one lower-case line, with "~" between the ends of a range. usertext.Fold converts
// full-width characters and dashes to ASCII, and removes invisible marks and outer spaces.
func normalizeRange(cell string) string {
	return rangeSeparators.Replace(strings.ToLower(usertext.Fold(strings.ReplaceAll(cell, "\n", " "))))
}

func isListSeparator(r rune) bool { return strings.ContainsRune("、,;\n", r) }

// weekdays is a set with a bit for each day, Monday being the lowest.
type weekdays uint8

// weekdayOf returns the set that holds only the weekday of t.
func weekdayOf(t time.Time) weekdays {
	daysSinceMonday := (t.Weekday() + 6) % 7 // time.Weekday counts from Sunday
	return 1 << daysSinceMonday
}

func (w weekdays) has(t time.Time) bool { return w&weekdayOf(t) != 0 }

var (
	weekdayWord = lazyregexp.New(
		`(?:每?周|星期|礼拜)\s*[一二三四五六日天]|\b(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?\b`)
	// weekdayDigits rewrites weekdays as the digits 1 (Monday) to 7, with ~ for a range and commas between items.
	weekdayDigits = strings.NewReplacer("周末", "67,", "双休日", "67,", "weekends", "67,", "weekend", "67,", "工作日", "1~5,",
		"weekdays", "1~5,", "每天", "1~7,", "每日", "1~7,", "daily", "1~7,",
		"一", "1", "二", "2", "三", "3", "四", "4", "五", "5", "六", "6", "日", "7", "天", "7", "每周", "", "周", "", "星期", "",
		"礼拜", "", "-", "~", " ", "", "和", ",", "、", ",", "/", ",",
		"mon", "1", "tue", "2", "wed", "3", "thu", "4", "fri", "5", "sat", "6", "sun", "7")
	weekdayList = lazyregexp.New(`^(?:[1-7](?:~[1-7])?,*)+$`)
)

// parseWeekdays parses 周一, 星期一至五, 周六、日, 周末, Mon-Fri or 1. It returns the empty set for anything else.
func parseWeekdays(cell string) (set weekdays) {
	text := weekdayDigits.Replace(weekdayWord.ReplaceAllStringFunc(normalizeRange(cell), func(word string) string {
		// Shorten an English name to three letters.
		if isEnglish := word[0] <= 'z'; isEnglish {
			return word[:3]
		}
		return word
	}))
	if !weekdayList.MatchString(text) {
		return 0
	}
	for i := range len(text) {
		switch c := text[i]; {
		case c == '~':
			// Add the days of the range, wrapping around the week. The last day is added in the next step, as a digit.
			first, last := text[i-1]-'1', text[i+1]-'1'
			for d := first; d != last; d = (d + 1) % 7 {
				set |= 1 << d
			}
		case c != ',':
			set |= 1 << (c - '1')
		}
	}
	return set
}

// parseNamedWeekdays is like parseWeekdays, but for a cell that may hold a date instead. It therefore does not accept
// bare digits as weekdays.
func parseNamedWeekdays(cell string) weekdays {
	// 日 means Sunday, but after a number it means the day of the month, as 号 does.
	isChineseDate := strings.ContainsAny(cell, "日号") && strings.ContainsFunc(cell, unicode.IsDigit)
	if !strings.ContainsFunc(cell, unicode.IsLetter) || isChineseDate {
		return 0
	}
	return parseWeekdays(cell)
}

var (
	chineseDateWithoutYear = lazyregexp.New(`^(?:(\d{1,2})月)?(\d{1,2})[日号]?$`)
	monthDayPair           = lazyregexp.New(`^(\d{1,2})[-/.](\d{1,2})$`)
	emptyParens            = lazyregexp.New(`\(\s*\)`)
	// hyphenatedRange matches a range whose ends are joined by a plain hyphen, and captures both ends.
	hyphenatedRange = lazyregexp.New(`^(\d{4}-\d\d?-\d\d?|\d{8}|[^-]*[月日号/.][^-]*)-(.+)$`)
)

// parseDays parses a list of dates and ranges of dates. A date without a year gets the year that puts it closest to the
// previous date in the list or, for the first date, to near.
func parseDays(cell string, near time.Time) (days []time.Time, err error) {
	for _, part := range strings.FieldsFunc(normalizeRange(cell), isListSeparator) {
		// Remove any weekday, as in 1月4日(周一). It is checked against the date below.
		namedWeekdays := weekdayWord.FindAllString(part, -1)
		part = strings.TrimSpace(emptyParens.ReplaceAllString(weekdayWord.ReplaceAllString(part, ""), ""))
		if !strings.Contains(part, "~") {
			part = hyphenatedRange.ReplaceAllString(part, "$1~$2")
		}
		from, to, isRange := strings.Cut(part, "~")
		followsDate := days != nil
		first, err := parseDay(from, near, followsDate)
		last := first
		if err == nil && isRange {
			last, err = parseDay(to, first, true /* followsDate */)
		}
		switch {
		case err != nil:
			return nil, err
		case last.Before(first):
			return nil, errors.New("the range ends before it begins")
		// retention is the 400 days for which rosters are kept.
		case time.Since(first).Abs() > retention || time.Until(last) > retention:
			return nil, fmt.Errorf("%s is more than 400 days from today", formatDate(last))
		case len(days)+int(last.Sub(first)/day) >= daysMax:
			return nil, fmt.Errorf("more than %d days", daysMax)
		case namedWeekdays != nil && !parseWeekdays(namedWeekdays[0]).has(first):
			return nil, weekdayMismatch(first)
		}
		for d := first; !d.After(last); d = d.Add(day) {
			days = append(days, d)
		}
		near = last
	}
	return days, nil
}

func weekdayMismatch(t time.Time) error {
	return fmt.Errorf("%s is a %s: the date or the weekday is wrong", formatDate(t), t.Weekday())
}

// parseDay parses one date, whose year may be omitted. If followsDate is set, the date follows another one in the same
// cell. Its month may then be omitted too, and the form 1-4 is accepted.
func parseDay(text string, near time.Time, followsDate bool) (time.Time, error) {
	compact := strings.ReplaceAll(text, " ", "")
	m := chineseDateWithoutYear.FindStringSubmatch(compact)
	if m == nil && followsDate {
		m = monthDayPair.FindStringSubmatch(compact)
	}
	// The first date of a cell is ambiguous if it has the form 1-4, or has no month. In a match, m[1] is the month and
	// m[2] is the day.
	isBarePair := m == nil && monthDayPair.MatchString(compact)
	lacksMonth := m != nil && m[1] == "" && !followsDate
	switch {
	case isBarePair || lacksMonth:
		return time.Time{}, errors.New("write the date like 2027-01-04 or 1月4日")
	case m == nil:
		// No short form matched, so parse a complete date. It must not include a time of day.
		d, err := document.ParseDate(strings.TrimSpace(text), chinatime.Zone())
		if err == nil && d.In(chinatime.Zone()).Format("15:04") != "00:00" {
			err = errors.New("put the time of day in the column of hours (时间)")
		}
		// Return the start of that day in Zone, the time zone of the rosters.
		return timeAt(formatDate(d.Time), "00:00"), err
	}
	month := int(near.Month())
	dayOfMonth := atoiOrZero(m[2])
	if m[1] != "" {
		month = atoiOrZero(m[1])
	}
	// Choose the year that puts the date closest to near.
	var best time.Time
	for year := near.Year() - 1; year <= near.Year()+1; year++ {
		t := time.Date(year, time.Month(month), dayOfMonth, 0, 0, 0, 0, chinatime.Zone())
		if best.IsZero() || t.Sub(near).Abs() < best.Sub(near).Abs() {
			best = t
		}
	}
	// time.Date normalizes an invalid date such as 30 February, which changes its month or day.
	if int(best.Month()) != month || best.Day() != dayOfMonth {
		return best, errors.New("there is no such day")
	}
	return best, nil
}

func atoiOrZero(digits string) int {
	n, _ := strconv.Atoi(digits) // a pattern has matched the digits; an empty match gives 0
	return n
}

const (
	minutesPerDay = 24 * 60
	noTime        = -1
)

// shiftHours is a shift as a table gives it. start and end are minutes since midnight, or noTime if the table does not
// give them.
type shiftHours struct {
	name       string
	start, end int
}

var noHours = shiftHours{start: noTime, end: noTime}

func formatClock(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

// clockPattern matches a time of day, such as 8:30, 8pm, 下午3点半 or 次日8:00. It has six groups; see parseClock.
const clockPattern = `(?:当[日天]|[次翌]日|第二天|next day)?\s*(凌晨|早[上晨]?|上午|中午|下午|晚上?)?\s*(\d{1,2})(?::(\d\d)(?::00)?|[点时](半|\d\d?)?分?|())\s*([ap]m)?`

var (
	clockRange = lazyregexp.New(clockPattern + `\s*[-~]\s*` + clockPattern)
	clockAlone = lazyregexp.New(clockPattern + `起?\)?$`)
	wholeDay   = lazyregexp.New(`24\s*(小时|h)`)
)

// parseClock converts the six groups of clockPattern to minutes since midnight.
//
// m[0] is the Chinese part of the day: 凌晨 (before dawn), 中午 (midday), 下午 (afternoon), 晚 (evening) or a word for
// morning. m[1] is the hour. The minutes are in m[2] if they follow a colon, and in m[3] if they follow 点 or 时
// (o'clock), where 半 means 30. m[4] is the empty alternative for an hour without minutes. m[5] is am or pm.
func parseClock(m []string) (int, error) {
	hour := atoiOrZero(m[1])
	minute := atoiOrZero(m[2] + strings.ReplaceAll(m[3], "半", "30"))
	partOfDay, amOrPM := m[0], m[5]
	evening := strings.HasPrefix(partOfDay, "晚")
	beforeDawn := partOfDay == "凌晨"
	afternoon := partOfDay == "下午"
	justAfterNoon := partOfDay == "中午" && hour < 3 // 中午1点 (1 o'clock at midday) is 13:00
	switch {
	case hour == 12 && (evening || beforeDawn || amOrPM == "am"):
		hour = 0
	case hour < 12 && (evening || afternoon || justAfterNoon || amOrPM == "pm"):
		hour += 12
	}
	if minute > 59 || hour*60+minute > minutesPerDay {
		return 0, errors.New("there is no such time of day")
	}
	return (hour*60 + minute) % minutesPerDay, nil
}

// parseHours parses a shift's name, its hours, or both: 白班 (day shift), 08:00-20:00, 夜班（20:00—次日8:00） or 8点 (8
// o'clock).
func parseHours(cell string) (h shiftHours, err error) {
	h = noHours
	// "24 hours" is not a time of day, so turn it into the name 全天 (all day).
	text := wholeDay.ReplaceAllString(normalizeRange(cell), "全天")
	// Remove the hours from text. The rest is the shift's name.
	if m := clockRange.FindStringSubmatch(text); m != nil {
		var errEnd error
		startGroups, endGroups := m[1:7], m[7:]
		h.start, err = parseClock(startGroups)
		h.end, errEnd = parseClock(endGroups)
		text = strings.Replace(text, m[0], "", 1)
		err = errors.Join(err, errEnd)
	} else if m := clockAlone.FindStringSubmatch(text); m != nil && strings.ContainsAny(m[0], ":点时") {
		// There is only a start time. It needs a colon, 点 or 时, so that a bare number stays part of the name.
		h.start, err = parseClock(m[1:])
		text = strings.TrimSuffix(text, m[0])
	}
	// A remaining colon or range sign means further times, or times that could not be parsed.
	if strings.ContainsAny(strings.Trim(text, ": "), ":~") {
		err = errors.New("write one shift's hours like 08:00-20:00")
	}
	// FoldName normalizes a name for display, for example by removing the spaces between Chinese characters.
	h.name = usertext.FoldName(strings.Trim(emptyParens.ReplaceAllString(text, ""), "(): "))
	return h, err
}

// personFinder finds the persons that a cell names.
type personFinder struct {
	view   *directory.View
	byName map[string][]*directory.Person
}

func nameKey(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(usertext.Fold(name)), ""))
}

func newPersonFinder(v *directory.View) personFinder {
	p := personFinder{v, map[string][]*directory.Person{}}
	for _, person := range v.Persons {
		p.byName[nameKey(person.Name)] = append(p.byName[nameKey(person.Name)], person)
	}
	return p
}

var (
	telephone       = lazyregexp.New(`(?:(?:电话|手机):?\s*)?\+?\d[\d -]{5,}\d`)
	emptyCellValues = []string{"", "-", "--", "—", "——", "/", "无", "休", "休息", "空", "空缺", "待定"}
)

// maxNameWords is how many words of a cell one name may span. A name padded with spaces has one word per character.
const maxNameWords = 4

// find returns the IDs of the persons in a cell. Names may be padded with spaces, and may be followed by a telephone
// number, or by the person's unit (organisation) or title.
func (p personFinder) find(cell string) (ids []string, err error) {
	cell = usertext.Fold(strings.ReplaceAll(cell, "\n", "、"))
	if slices.Contains(emptyCellValues, cell) {
		return nil, nil
	}
	// The whole cell may be one person's ID or unambiguous name.
	if person := p.view.Person(cell); person != nil {
		return []string{person.ID}, nil
	}
	for _, part := range strings.FieldsFunc(telephone.ReplaceAllString(cell, " "), func(r rune) bool {
		return isListSeparator(r) || r == '/'
	}) {
		words := strings.FieldsFunc(part, func(r rune) bool { return strings.ContainsRune(" ():", r) })
		for len(words) > 0 {
			var id string
			id, words, err = p.takeName(words)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
	}
	if ids == nil {
		return nil, errors.New("it names nobody")
	}
	return ids, nil
}

// takeName removes the longest matching name from the front of words.
func (p personFinder) takeName(words []string) (id string, rest []string, err error) {
	for n := min(len(words), maxNameWords); n > 0; n-- {
		name := strings.Join(words[:n], "")
		found := p.byName[nameKey(name)]
		rest := words[n:]
		// A person's ID takes precedence over names.
		if person := p.view.Person(name); person != nil && person.ID == name {
			found = []*directory.Person{person}
		}
		if len(rest) > 0 {
			// If the next word is the title or unit of some of these persons, it selects them and is consumed.
			matchingNextWord := slices.DeleteFunc(slices.Clone(found), func(person *directory.Person) bool {
				return person.Title != rest[0] && p.view.UnitName(person.Unit) != rest[0]
			})
			if len(matchingNextWord) > 0 {
				found = matchingNextWord
				rest = rest[1:]
			}
		}
		if len(found) > 1 {
			return "", nil, fmt.Errorf(
				"%d persons of the directory are called %s: add the unit in brackets, or write the id", len(found),
				name)
		}
		if len(found) == 1 {
			return found[0].ID, rest, nil
		}
	}
	return "", nil, fmt.Errorf("%.64q is not a person of the directory", usertext.FoldName(strings.Join(words, " ")))
}
