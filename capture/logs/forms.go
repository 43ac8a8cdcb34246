package logs

// form reads what begins with digits and is neither a year nor seconds since 1970: 07/Dec/2026:16:59:13 and 07-Dec-2026 16:59:13 of servers,
// 20261207165913, 20261207:165913 and 20261207 16:59:13 without signs.
func (s *scan) form(d *date) bool {
	run := 0
	for s.at+run < len(s.b) && s.b[s.at+run] >= '0' && s.b[s.at+run] <= '9' {
		run++
	}
	switch run {
	case 1, 2:
		d.day = s.number(2)
		if !s.between("/- ") {
			return false
		}
		if d.month = monthOf(s.b[s.at:]); d.month == 0 {
			return false
		}
		s.at += 3
		if !s.between("/- ") {
			return false
		}
		d.year = s.number(4)
		return d.year >= 1970 && s.between(": ") && s.clock(d)
	case 8, 14, 17:
		d.year, d.month, d.day = s.number(4), s.number(2), s.number(2)
		if d.year < 1970 || d.year > 2262 {
			return false
		}
		if run == 8 {
			return s.between(" T-:") && (s.compactClock(d) || s.clock(d))
		}
		d.hour, d.minute, d.second = s.number(2), s.number(2), s.number(2)
		if run == 17 {
			d.nano = s.fraction()
		}
		return true
	}
	return false
}

// compactClock reads "165913", and a fraction behind it.
func (s *scan) compactClock(d *date) bool {
	from := s.at
	n := s.number(7)
	if s.at-from != 6 || s.b[from-1] == ' ' || s.b[from-1] == '-' { // behind those it is more often a serial number
		s.at = from
		return false
	}
	if d.hour, d.minute, d.second = n/10000, n/100%100, n%100; s.skip('.') {
		d.nano = s.fraction()
	}
	return true
}

// between passes one of several signs.
func (s *scan) between(signs string) bool {
	for i := range len(signs) {
		if s.skip(signs[i]) {
			return true
		}
	}
	return false
}
