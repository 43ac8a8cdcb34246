package threat

import (
	"fmt"
	"net"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// defanged matches a separator in brackets, such as [.] or (at). Its group captures the separator.
var defanged = lazyregexp.New(`(?i)[\[(【{〔（［] ?(\.|。|．|dot|点|:|：|://|@|at) ?[\])】}〕）］]`)

// Refang removes the brackets with which a published indicator is made unclickable (defanged), as in bad[.]example and
// bad【.】example.
func Refang(text string) string {
	if !strings.ContainsAny(text, "[({【〔（［") {
		return text
	}
	return defanged.ReplaceAllStringFunc(strings.ReplaceAll(text, " [.] ", "."), func(m string) string {
		switch sign := strings.ToLower(defanged.FindStringSubmatch(m)[1]); {
		case sign == "at" && strings.Contains(text, "/"): // part of a URL
			return m
		case sign == "at":
			return "@"
		case sign == "：":
			return ":"
		case strings.ContainsAny(sign, ":@"):
			return sign
		}
		return "."
	})
}

var (
	dottedMask = lazyregexp.New(`^([\d.]+)/((?:\d{1,3}\.){3}\d{1,3})$`)
	padded     = lazyregexp.New(`^\d{3}\.\d{3}\.\d{3}\.\d{3}$`)
)

// Repair undoes unambiguous damage from copying and typing a value: defanging, full-width and invisible characters,
// trailing Chinese punctuation, a dotted netmask, and zero-padded addresses. A value in normal form is returned
// unchanged.
func Repair(value string) string {
	value = Refang(strings.TrimSpace(value))
	if strings.ContainsFunc(value, func(r rune) bool { return r >= utf8.RuneSelf }) {
		value = foldValue(value)
	}
	// The remaining repairs are for IPv4 addresses, which begin with a digit.
	if value == "" || value[0] < '0' || value[0] > '9' {
		return value
	}
	if len(value) == len("000.000.000.000") && padded.MatchString(value) {
		parts := strings.Split(value, ".")
		for i, part := range parts {
			// Strip the leading zeros but keep the last digit, so that 000 becomes 0.
			parts[i] = strings.TrimLeft(part[:2], "0") + part[2:]
		}
		return strings.Join(parts, ".")
	}
	if !strings.Contains(value, "/") {
		return value
	}
	if m := dottedMask.FindStringSubmatch(value); m != nil {
		address := m[1]
		mask := net.IPMask(net.ParseIP(m[2]).To4())
		// Size returns 0, 0 if mask is not a valid netmask.
		if ones, bits := mask.Size(); bits == 8*net.IPv4len {
			return fmt.Sprintf("%s/%d", address, ones)
		}
	}
	return value
}

// foldValue normalizes full-width characters, except in the path of a URL, where they may be part of a file name.
func foldValue(value string) string {
	value = strings.TrimRightFunc(value, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || strings.ContainsRune("，。；、：！？", r)
	})
	hostStart := 0
	if at := strings.Index(value, "://"); at >= 0 {
		hostStart = at + len("://")
	}
	path := ""
	isNameChar := func(r rune) bool {
		isASCIILetter := r < utf8.RuneSelf && unicode.IsLetter(r)
		return isASCIILetter || unicode.Is(unicode.Han, r)
	}
	// The text after the host is a path only if it has a letter. Otherwise it may be a prefix length, as in /24.
	hostLen := strings.IndexByte(value[hostStart:], '/')
	pathStart := hostStart + hostLen
	if hostLen >= 0 && strings.ContainsFunc(value[pathStart:], isNameChar) {
		path = value[pathStart:]
		value = value[:pathStart]
	}
	// Fold converts full-width characters to ASCII and removes invisible ones, but it leaves "。" alone.
	return strings.ReplaceAll(usertext.Fold(value), "。", ".") + path
}

// isPunctuation reports whether r is a non-ASCII character that cannot occur in a domain name.
func isPunctuation(r rune) bool {
	return r >= utf8.RuneSelf && (unicode.IsPunct(r) || unicode.IsSpace(r) || unicode.Is(unicode.Sm, r))
}

// hasExplicitZone matches a Unix timestamp, or a time that ends in a zone.
var hasExplicitZone = lazyregexp.New(`^\d{9,13}$|:\d\d(\.\d+)? ?(Z|[+-]\d\d:?\d\d|UTC|GMT)$`)

// ParseTime parses a time as people, spreadsheets and feeds write it. zone applies unless the text names one.
func ParseTime(s string, zone *time.Location) (time.Time, bool) {
	// ParseTimeIn reads Unix timestamps and the formats that programs write, and knows abbreviations of zones.
	t, ok := document.ParseTimeIn(s, zone)
	if ok && hasExplicitZone.MatchString(s) {
		return t, true
	}
	// ParseDate reads the forms that people and spreadsheets write, such as 2026年1月5日, 20260105 or the serial number
	// 46027. For a text without a zone, its result takes precedence.
	if date, err := document.ParseDate(s, zone); err == nil {
		return date.UTC(), true
	}
	return t, ok
}
