package logs

import (
	"bytes"
	"time"

	"fengsui/internal/chinatime"
)

// parseInlineTime parses a time at the start of an application's line. The time must be in brackets or quotes, or be
// followed by a separator. It remains part of the message, and h.Inline records that. h.Zoned is set if the line names
// its own time zone.
func (h *Header) parseInlineTime(b []byte, now time.Time, zone *time.Location) {
	s := timeScanner{b: b}
	// skipWord consumes the first of its arguments that matches, and returns -1 if none does.
	bracketed := s.skipWord("[", "(", `"`, "【") >= 0
	from := s.at
	t, zoned, n := ReadTime(b[from:], now, zone)
	// a number without brackets is more often an ID than a time
	if n == 0 || (allDigits(b[s.at:s.at+n]) && !bracketed) {
		return
	}
	s.at += n
	if bracketed {
		if s.skipWord(" Asia/Shanghai", " Asia/Chongqing", " PRC") >= 0 {
			t, _, _ = ReadTime(b[from:], now, chinatime.Zone())
			zoned = true
		}
		if s.skipWord("]", ")", `"`, "】") < 0 {
			return
		}
	} else {
		hasSeparator := s.skipWord(",", "\t", "，", "[", "【", "：") >= 0
		// Priority is -1 for a line without a syslog priority; only there do "|" and ";" count as separators
		if !hasSeparator && h.Priority < 0 {
			hasSeparator = s.skipAny("|;")
		}
		if !hasSeparator {
			return
		}
	}
	h.Time = t
	h.Zoned = zoned
	h.Inline = true
	h.Level = levelIn(b[s.at:])
}

// TakeHost treats the first word of the body as the host, if the header is Doubtful. Doubtful means that the word could
// be a host, but nothing shows that the line is syslog. TakeHost is for callers who know that a device wrote the line.
func (h *Header) TakeHost() {
	if !h.Doubtful {
		return
	}
	h.Doubtful = false
	h.Level = nil
	h.Program = nil
	h.PID = nil
	h.Body = h.parseHost(h.Body)
	h.Message = h.parseProgram(h.Body)
}

// parseHostIfSyslog decides whether the first word of b, the text after a date, is a syslog host. If it is, the
// function sets h.Host and returns the text after the word. Otherwise it returns b: the line comes from an application,
// and the word is a level, a thread or the start of a sentence. If the evidence is inconclusive, the function also
// returns b, and sets h.Doubtful.
func (h *Header) parseHostIfSyslog(date, b []byte) []byte {
	// Older syslog daemons forward this notice without a host.
	if bytes.HasPrefix(bytes.TrimPrefix(b, []byte("--- ")), []byte("last message repeated ")) {
		return b
	}
	rest := h.parseHost(b)
	word := h.Host
	ciscoTagFollows := len(rest) > 0 && rest[0] == '%'
	if word == nil || ciscoTagFollows {
		return rest
	}
	isClassicDate, hasOffset := classifySyslogDate(date)
	// Check whether a program tag, such as "sshd[123]:", follows the word.
	var programHeader Header
	programHeader.parseProgram(rest)
	hasProgramTag := programHeader.Program != nil && !isLevel(programHeader.Program)
	afterWord := b[len(word):]
	hasPriority := h.Priority >= 0
	isHost := false
	switch {
	case (isClassicDate || hasOffset) && hasProgramTag && programHeader.PID != nil && word[0] >= 'a':
		// A syslog date together with a program tag that has a process ID is conclusive, unless the word begins with
		// a capital or a digit.
		isHost = true
	case isLevel(word) || isProgramInternalName(word):
		// The word is certainly not a host.
	case isClassicDate:
		isHost = true
	case hasPriority && !hasCommaBeforeFraction(date) && !bytes.HasPrefix(afterWord, []byte("   ")):
		// A priority shows that the line is syslog. The exceptions are typical of applications: a comma before the
		// fraction of a second, and three spaces that pad the word to a column.
		isHost = true
	case bytes.HasPrefix(afterWord, []byte("  ")):
		// The word is padded to a column, as in SQL Server's log.
		h.Doubtful = true
	case hasProgramTag && (hasOffset || programHeader.PID != nil || isSystemProgram(programHeader.Program)):
		// A program tag needs one more sign of syslog: a zone offset, a process ID or a system program.
		isHost = true
	case hasProgramTag && bytes.ContainsAny(word, "0123456789"):
		// A digit in the word is such a sign too.
		isHost = true
	case isUntaggedSyslog(rest):
		isHost = true
	default:
		h.Doubtful = true
	}
	if isHost {
		return rest
	}
	h.Host = nil
	return b
}

// hasCommaBeforeFraction reports whether the second half of a date has a comma, as in "10:01:02,345".
func hasCommaBeforeFraction(date []byte) bool {
	return bytes.Contains(date[len(date)/2:], []byte(","))
}

// classifySyslogDate recognizes the two date forms that syslog daemons write to files. classic is true for "Nov 12
// 10:01:02", and offset is true for RFC 3339 with a zone offset.
func classifySyslogDate(date []byte) (classic, offset bool) {
	n := len(date)
	const dayEnd, secondsEnd = len("2006-01-02"), len("2006-01-02T15:04:05")
	if n > secondsEnd && date[dayEnd] == 'T' {
		return false, bytes.ContainsAny(date[secondsEnd:], "+-")
	}
	// The date begins with a month name. It is in the classic form unless it has a comma.
	if monthOf(date) != 0 {
		return bytes.IndexByte(date, ',') < 0, false
	}
	if n >= 10 && allDigits(date[:10]) { // Unix seconds are as unambiguous as a time with an offset
		return false, true
	}
	// Accept the classic form with a localized month name.
	const longest = len("十一月 12 10:01:02")
	endsInClock := n >= len("10:01:02") && n <= longest && date[n-3] == ':' && date[n-6] == ':'
	if !endsInClock || allDigits(date[:4]) { // four digits would be a year
		return false, false
	}
	// Require a month, a day and a time. A leading zero or a date separator indicates another format.
	hasThreeWords := bytes.Count(date, []byte(" ")) >= 2
	return hasThreeWords && date[0] != '0' && !bytes.ContainsAny(date, "-/,"), false
}

// isUntaggedSyslog reports whether b is a known syslog message that has no program tag.
func isUntaggedSyslog(b []byte) bool {
	s := timeScanner{b: b}
	return s.skipWord("CEF:", "LEEF:", "MSWinEventLog", "last message repeated", "-- MARK --") >= 0
}

// isSystemProgram reports whether name is a program that usually logs without a process ID, or the MODULE/LEVEL/NAME of
// a network device.
func isSystemProgram(name []byte) bool {
	switch string(name) {
	case "kernel", "sudo", "su", "systemd", "sshd", "login", "passwd", "crond", "audispd", "auditd", "rsyslogd",
		"syslogd", "dhcpd", "dovecot", "nginx", "httpd", "root":
		return true
	}
	return bytes.IndexByte(name, '/') > 0
}

// isProgramInternalName reports whether word is the name of an output stream, a thread or a class.
func isProgramInternalName(word []byte) bool {
	switch string(word) {
	case "stdout", "stderr", "MainThread", "MainProcess":
		return true
	}
	for _, part := range [...]string{"Thread-", "-thread-", "-exec-", "-startStop-", "_Worker-"} {
		if len(word) > len(part) && bytes.Contains(word, []byte(part)) {
			return true
		}
	}
	dot := bytes.LastIndexByte(word, '.')
	// A class name looks like com.example.Main: it does not begin with a capital or a digit, and its last part is
	// capitalized.
	if dot <= 0 || dot+2 >= len(word) {
		return false
	}
	return word[0] >= 'a' && isUpperASCII(word[dot+1]) && isLowerASCII(word[dot+2])
}

// isLevel reports whether word is a log level, in English or Chinese, ignoring case.
func isLevel(word []byte) bool {
	var lower [len("informational")]byte
	if len(word) > len(lower) {
		return false
	}
	for i, c := range word {
		lower[i] = c
		if isUpperASCII(c) {
			lower[i] = c + ('a' - 'A')
		}
	}
	switch string(lower[:len(word)]) {
	case "emergency", "emerg", "panic", "fatal", "alert", "critical", "crit", "severe", "error", "err", "warning",
		"warn", "notice", "info", "information",
		"informational", "debug", "trace", "verbose", "fine", "finer", "finest", "inf", "wrn", "dbg", "ftl",
		"致命", "紧急", "严重", "错误", "警告", "告警", "注意", "通知", "信息", "调试", "跟踪", "详细":
		return true
	}
	return false
}

// maxLevelSearchWords is how many words after the time are searched for a level.
const maxLevelSearchWords = 5

// levelIn finds the log level among the first words of b. Because "error" can also be an ordinary word, a level must
// come first, or be in capitals, in brackets, or in Chinese.
func levelIn(b []byte) []byte {
	const separators = " \t[]()<>|,;:\"【】：，"
	const maxSearchedBytes = 160
	b = b[:min(len(b), maxSearchedBytes)]
	for wordIndex := 0; wordIndex < maxLevelSearchWords; {
		rest := bytes.TrimLeft(b, separators)
		if len(rest) == 0 {
			break
		}
		afterBracket := len(rest) < len(b) && b[len(b)-len(rest)-1] == '['
		end := bytes.IndexAny(rest, separators)
		if end < 0 {
			end = len(rest)
		}
		word := rest[:end]
		// Monolog writes channel.LEVEL. If the word has a dot and does not end in a lower-case letter, keep only the
		// part after the dot.
		if dot := bytes.IndexByte(word, '.'); dot > 0 && dot+1 < end && word[end-1] < 'a' {
			word = word[dot+1:]
		}
		// A last byte outside a to z means that the word is in capitals or in Chinese.
		if isLevel(word) && (wordIndex == 0 || afterBracket || !isLowerASCII(rest[end-1])) {
			return word
		}
		b = rest[end:]
		// A dash between fields does not count as a word.
		if word[0] != '-' {
			wordIndex++
		}
	}
	return nil
}
