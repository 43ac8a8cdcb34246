package logs

import (
	"bytes"
	"time"
	"unicode/utf8"
)

// maxChineseOffset is how many bytes of a time are searched for its first Chinese character.
const maxChineseOffset = 13

// readChinese reads a time as Chinese locales write it: "11月 12 10:01:02", "2026年11月12日 星期四 下午3时01分02秒", "十一月 12, 2026
// 3:01:02 下午", "12-十一月-2026 10:01:02", "2026/11/12 周四 10:01:02". zoned reports whether the text names its time zone.
// size is the number of bytes read, or 0 if b does not begin with such a time.
func readChinese(b []byte, now time.Time, zone *time.Location) (at time.Time, zoned bool, size int) {
	nonASCII := false
	for _, c := range b[:min(len(b), maxChineseOffset)] {
		nonASCII = nonASCII || c >= utf8.RuneSelf
	}
	if !nonASCII {
		return time.Time{}, false, 0
	}
	s := timeScanner{b: b}
	var d date
	s.skipChineseWeekday()
	if !s.readChineseDate(&d) {
		return time.Time{}, false, 0
	}
	s.skipAny(",:")
	s.skipSpaces()
	if d.year == 0 && s.readYear(&d) {
		s.skipSpaces()
	}
	s.skipChineseWeekday()
	dayPart := s.skipWord("上午", "凌晨", "早上", "下午", "晚上", "中午")
	s.skipSpaces()
	clockStart := s.at
	if !s.readClock(&d) {
		s.at = clockStart
		if !s.readChineseClock(&d) {
			return time.Time{}, false, 0
		}
	}
	if dayPart >= 0 {
		// dayPart is the index of the word in the list above. The first three words (morning, before dawn, early
		// morning) mean a.m. The others (afternoon, evening, noon) mean p.m., except for noon with the hour 11.
		const firstAfternoonWord, noonWord = 3, 5
		justBeforeNoon := dayPart == noonWord && d.hour == 11
		d.convertFrom12Hour(dayPart >= firstAfternoonWord && !justBeforeNoon)
	}
	return s.parseSuffix(&d, now, zone)
}

// parseSuffix parses the optional parts after the time of day: AM or PM, the zone and the year. It returns the complete
// time, with the same results as readChinese.
func (s *timeScanner) parseSuffix(d *date, now time.Time, zone *time.Location) (at time.Time, zoned bool, size int) {
	if !d.isValid() {
		return time.Time{}, false, 0
	}
	// Look for AM or PM only if the date has a year. A time without a year is from syslog, where the next word is a
	// host name, which might be "PM".
	if d.year != 0 {
		before := s.at
		s.skip(' ')
		wordIndex := s.skipWord("AM", "PM", "上午", "下午")
		if wordIndex >= 0 && !isNameByte(s.peek()) && d.hour <= 12 {
			afternoon := wordIndex == 1 || wordIndex == 3
			d.convertFrom12Hour(afternoon)
		} else {
			s.at = before
		}
	}
	if offset, ok := s.readZone(); ok {
		zone = fixedZone(offset)
		zoned = true
	}
	if d.year == 0 { // the year may come last
		before := s.at
		if !s.skip(' ') || !s.readYear(d) {
			s.at = before
		}
	}
	return d.toTime(zone, now), zoned, s.at
}

func (d *date) convertFrom12Hour(afternoon bool) {
	if d.hour > 12 {
		return
	}
	d.hour %= 12
	if afternoon {
		d.hour += 12
	}
}

// skipWord skips the first of words that matches at the current position and returns its index, or -1 if none matches.
func (s *timeScanner) skipWord(words ...string) int {
	rest := s.b[s.at:]
	for i, w := range words {
		if len(rest) >= len(w) && string(rest[:len(w)]) == w {
			s.at += len(w)
			return i
		}
	}
	return -1
}

// skipChineseWeekday skips "星期四 ", "周四 " and "四 ".
func (s *timeScanner) skipChineseWeekday() {
	before := s.at
	hasWeekWord := s.skipWord("星期", "周") >= 0
	hasDay := s.skipWord("一", "二", "三", "四", "五", "六", "日", "天") >= 0
	// Without a word for "week", a space must follow, or the numeral could begin the name of a month.
	if !hasDay || (!hasWeekWord && s.peek() != ' ') {
		s.at = before
		return
	}
	s.skip(',')
	s.skipSpaces()
}

// readChineseMonth reads "11月" and "十一月". readNumber returns a negative value if there is no digit.
func (s *timeScanner) readChineseMonth(d *date) bool {
	d.month = s.readNumber(2)
	if d.month >= 0 {
		s.skip(' ')
		return s.skipWord("月") == 0
	}
	// skipWord returns -1 if no name matches, which gives the invalid month 0.
	d.month = 1 + s.skipWord("一月", "二月", "三月", "四月", "五月", "六月", "七月", "八月", "九月", "十月", "十一月", "十二月")
	return d.month > 0
}

// readChineseDate reads a date that begins with its year, its month or its day.
func (s *timeScanner) readChineseDate(d *date) bool {
	start := s.at
	if y := s.readNumber(4); isSupportedYear(y) {
		d.year = y
		if s.readNumericMonthDay(d) {
			return true
		}
		// The date is not all numeric. Go back to the end of the four-digit year, and skip the word for "year".
		s.at = start + 4
		s.skipSpaces()
		s.skipWord("年")
		s.skipSpaces()
		start = s.at
	}
	s.at = start
	if s.readChineseMonth(d) {
		s.skipSpaces()
		d.day = s.readNumber(2)
		if bytes.HasPrefix(s.b[s.at:], []byte(" 日")) {
			s.at++
		}
		s.skipWord("日", "号")
		return d.day > 0
	}
	s.at = start
	d.day = s.readNumber(2)
	// The remaining form is day, month and year, as in "12-十一月-2026".
	if d.year != 0 || !s.skipAny("/- ") || !s.readChineseMonth(d) || !s.skipAny("/- ") {
		return false
	}
	d.year = s.readNumber(4)
	return isSupportedYear(d.year)
}

// readChineseClock reads "10时01分02秒" and "10：01：02".
func (s *timeScanner) readChineseClock(d *date) bool {
	d.hour = s.readNumber(2)
	if d.hour < 0 || s.skipWord("时", "点", "：") < 0 {
		return false
	}
	d.minute = s.readNumber(2)
	if d.minute < 0 || s.skipWord("分", "：") < 0 {
		return false
	}
	d.second = s.readNumber(2)
	// WebLogic 12 writes milliseconds, as in "02,345秒"
	if s.peek() == ',' && s.at+4 < len(s.b) && bytes.HasPrefix(s.b[s.at+4:], []byte("秒")) {
		s.at++
		d.nano = s.readFraction()
	}
	s.skipWord("秒")
	return d.second >= 0
}
