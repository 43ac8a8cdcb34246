package logs

import "time"

// readOtherNumericTime parses a time that begins with the day of the month, or with a date without separators. Examples
// of the first form are 07/Dec/2026:16:59:13 and 07-Dec-2026 16:59:13. Examples of the second are 20261207165913,
// 20261207:165913 and 20261207 16:59:13.
func (s *timeScanner) readOtherNumericTime(d *date) bool {
	digits := 0
	for s.at+digits < len(s.b) && isASCIIDigit(s.b[s.at+digits]) {
		digits++
	}
	switch digits {
	case 1, 2: // the day, followed by the month's name and the year
		d.day = s.readNumber(2)
		if !s.skipAny("/- ") {
			return false
		}
		d.month = monthOf(s.b[s.at:])
		if d.month == 0 {
			return false
		}
		s.at += 3
		if !s.skipAny("/- ") {
			return false
		}
		d.year = s.readNumber(4)
		return d.year >= 1970 && s.skipAny(": ") && s.readClock(d)
	case 8, 14, 17: // YYYYMMDD, optionally followed by hhmmss and milliseconds
		d.year, d.month, d.day = s.readNumber(4), s.readNumber(2), s.readNumber(2)
		if !isSupportedYear(d.year) {
			return false
		}
		if digits == 8 {
			return s.skipAny(" T-:") && (s.readCompactClock(d) || s.readClock(d))
		}
		d.hour, d.minute, d.second = s.readNumber(2), s.readNumber(2), s.readNumber(2)
		if digits == 17 {
			d.nano = s.readFraction()
		}
		return true
	}
	return false
}

// readShortYearTime reads a time whose year has two digits: "26-12-07 9:59:13" and "12/7/26 9:59:13" of WebSphere,
// "26/12/07 09:59:13" of log4j, "261207 9:59:13" of MySQL. A date with slashes may be either year/month/day or
// month/day/year. If both are valid, the function chooses the later date that is not in the future.
func (s *timeScanner) readShortYearTime(d *date, now time.Time) bool {
	s.at = 0
	first := s.readNumber(2)
	sep := s.peek()
	yearFirst := s.at == 2 // only a number of two digits can be the year
	hasSep := s.skipAny("-/")
	second := s.readNumber(2)
	if hasSep && !s.skip(sep) {
		return false
	}
	from := s.at
	third := s.readNumber(2)
	yearLast := sep == '/' && s.at-from == 2
	if !hasSep && s.at != len("YYMMDD") {
		return false
	}
	if !s.skip(' ') {
		return false
	}
	s.skipSpaces()
	if !s.readClock(d) {
		return false
	}
	var best time.Time
	// considerDate takes a date if it exists, is later than the best so far, and is at most a day in the future.
	considerDate := func(year, month, day int) {
		t := time.Date(2000+year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
		if int(t.Month()) == month && t.Day() == day && t.After(best) && t.Before(now.Add(24*time.Hour)) {
			best = t
			d.year = t.Year()
			d.month = month
			d.day = day
		}
	}
	if yearFirst {
		considerDate(first, second, third)
	}
	if yearLast {
		considerDate(third, first, second)
	}
	return !best.IsZero()
}

// readCompactClock reads "165913" and an optional fraction. If there is no such time, it consumes nothing.
func (s *timeScanner) readCompactClock(d *date) bool {
	from := s.at
	n := s.readNumber(7)
	// Require exactly six digits; a seventh was read only to detect longer numbers. Also reject digits that follow a
	// space or a hyphen, because there they are more often a serial number than a time.
	if s.at-from != 6 || s.b[from-1] == ' ' || s.b[from-1] == '-' {
		s.at = from
		return false
	}
	d.hour = n / 10000
	d.minute = n / 100 % 100
	d.second = n % 100
	if s.skip('.') {
		d.nano = s.readFraction()
	}
	return true
}

// skipAny skips the next byte if it is one of chars.
func (s *timeScanner) skipAny(chars string) bool {
	for i := range len(chars) {
		if s.skip(chars[i]) {
			return true
		}
	}
	return false
}
