package logs

import (
	"bytes"
	"time"
)

// maxPrefixWords is how many levels, numbers and bracketed names may precede the time of a line.
const maxPrefixWords = 2

// parsePrefixedTime parses the time of an application's line when a level, a process ID, a bracketed name or
// punctuation precedes it: "WARN [main] ", Redis's "812:M ", WebLogic's "####<". If it finds a time, it sets h.Inline,
// which means that the prefix and the time remain part of the message.
func (h *Header) parsePrefixedTime(b []byte, now time.Time, zone *time.Location) {
	if len(b) < 16 || h.parseGlog(b, now, zone) {
		return
	}
	var level []byte
	s := timeScanner{b: b}
	for words := 0; ; words++ {
		// Skip the punctuation before the next word.
		s.skipPunctuation()
		if s.at > 0 {
			t, zoned, n := ReadTime(b[s.at:], now, zone)
			// A bare number is more often an ID or a size than a time.
			if n > 0 && len(bytes.Trim(b[s.at:s.at+n], "0123456789.")) > 0 {
				if level == nil {
					level = levelIn(b[s.at+n:])
				}
				h.Time = t
				h.Zoned = zoned
				h.Inline = true
				h.Level = level
				return
			}
		}
		from := s.at
		// No time begins here, so read one word of name bytes and Chinese characters. The word is limited to about the
		// longest program name, maxProgramBytes.
		for s.at-from <= maxProgramBytes && (isNameByte(s.peek()) || s.atChineseCharacter()) {
			s.at++
			if b[s.at-1] > cjkPunctuationLeadByte { // a Chinese character has two more bytes
				s.at += 2
			}
		}
		switch word := b[from:s.at]; {
		case words == maxPrefixWords:
			return
		case isLevel(word):
			level = word
		case from > 0 && b[from-1] == '[' && s.peek() == ']': // a bracketed thread or component: keep looking
		case !allDigits(word) && (len(word) != 1 || !isUpperASCII(word[0])):
			// only a number or a single capital (a role or a level) may precede the time
			return
		}
	}
}

// parseGlog reads "E1220 10:00:05.123456 " of Kubernetes and other users of glog, which may have a year before the
// month.
func (h *Header) parseGlog(b []byte, now time.Time, zone *time.Location) bool {
	s := timeScanner{b: b}
	if !s.skipAny("IWEF") {
		return false
	}
	n := s.readNumber(8)
	d := date{year: n / 10000, month: n / 100 % 100, day: n % 100}
	withoutYear := s.at == len("E1220")
	withYear := s.at == len("E20261220") && isSupportedYear(d.year)
	if !withoutYear && !withYear {
		return false
	}
	if !s.skip(' ') || !s.readClock(&d) || !d.isValid() {
		return false
	}
	h.Time = d.toTime(zone, now)
	h.Inline = true
	return true
}

// cjkPunctuationLeadByte is the first byte of CJK punctuation, such as 【, in UTF-8. Chinese characters begin with a
// higher byte.
const cjkPunctuationLeadByte = 0xe3

// skipPunctuation skips white space, brackets and separators.
func (s *timeScanner) skipPunctuation() {
	for {
		if s.skipAny(" \t[]()<>#|:,-") {
			continue
		}
		// skipWord skips either bracket, and returns -1 if neither is next.
		if s.peek() != cjkPunctuationLeadByte || s.skipWord("【", "】") < 0 {
			return
		}
	}
}

// atChineseCharacter reports whether the next three bytes look like a Chinese character.
func (s *timeScanner) atChineseCharacter() bool {
	return s.peek() > cjkPunctuationLeadByte && s.at+3 <= len(s.b)
}
