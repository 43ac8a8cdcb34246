package flat

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
)

type tokenKind int

const (
	plain     tokenKind = iota // a word or a value
	separator                  // separates the members of a list
	column                     // a tab or an arrow, which starts an unrelated field
	openBracket
	closeBracket
)

type token struct {
	kind tokenKind
	text string
}

const ipv4 = `\d{1,3}(?:\.\d{1,3}){3}`

var (
	// spacedRange matches an address range such as "10.0.0.1 - 10.0.0.9" or "10.0.0.1~9".
	spacedRange = lazyregexp.New(`(` + ipv4 + `)(?: *[-~—–至]+ *(` + ipv4 + `)|[~—–至]+(\d{1,3})\b)`)
	// spacedAddress matches an address that is defanged with spaces, such as "10 .0 .0 .1".
	spacedAddress = lazyregexp.New(`\b(\d{1,3}) \. ?(\d{1,3}) \. ?(\d{1,3}) \. ?(\d{1,3})\b`)
	// spacedMask matches an address and its network mask, such as "10.0.0.0 255.0.0.0".
	spacedMask = lazyregexp.New(`(` + ipv4 + `) +(?:/ *)?(255\.\d{1,3}\.\d{1,3}\.\d{1,3})`)
	// urlStart matches a scheme, or a host followed by a path. After an IP address the path must not begin with a
	// digit, which would be a prefix length.
	urlStart = lazyregexp.New(`^(?:[A-Za-z]+://|(?:[\w-]+\.)+[A-Za-z][\w-]*(?::\d*)?/|` + ipv4 +
		`(?::\d*)?/[^\d\s])`)
	// nextURL captures the separator before a second URL, unless it is in the first URL's query.
	nextURL = lazyregexp.New(`^[^?]*?([,;|])[A-Za-z]+://`)
	// urlRemark matches a Chinese opening parenthesis, or an ASCII one with Chinese text in it.
	urlRemark = lazyregexp.New(`(?:（|\([^)]*\p{Han})`)
	// fileEnding matches a closing parenthesis followed by the rest of a file name, such as ").doc".
	fileEnding = lazyregexp.New(`[）)][\w-]*\.\w{1,5}$`)
	// trailingProse captures Chinese text that directly follows a file extension or a top-level domain.
	trailingProse = lazyregexp.New(`\.[A-Za-z0-9]{1,5}(\p{Han}[^/.]*)$`)
	// asciiLabel matches an optional list number, word and colon, such as "2.domain:".
	asciiLabel = lazyregexp.New(`^(\d{1,4}\.)?([A-Za-z][\w&-]*)?:?`)
)

// normalizeWidth converts full-width characters to ASCII, removes invisible ones, and restores defanged indicators such
// as "example[.]com". It keeps the Chinese parentheses, commas and semicolons, which end a URL where ASCII ones do not.
func normalizeWidth(text string) string {
	hasNoDot := !strings.ContainsAny(text, ".．")
	text = threat.Refang(strings.Map(func(r rune) rune {
		switch {
		case r < utf8.RuneSelf, strings.ContainsRune("（），；", r):
			return r
		case r >= '！' && r <= '～':
			return r - '！' + '!'
		// If the text has no other dot, the Chinese full stop is taken as a dot, as in "example。com".
		case r == '。' && hasNoDot:
			return '.'
		case unicode.Is(unicode.Cf, r):
			return -1
		case unicode.IsSpace(r), unicode.Is(unicode.No, r): // category No includes circled numbers
			return ' '
		}
		return r
	}, removeMarkup(text)))
	text = spacedAddress.ReplaceAllString(restoreDots(text), "$1.$2.$3.$4")
	text = separateEndpoints(text)
	// Rewrite address ranges as from-to, and addresses with a network mask as address/mask.
	text = spacedRange.ReplaceAllString(text, "$1-$2$3")
	return spacedMask.ReplaceAllString(text, "$1/$2")
}

// isValueRune reports whether a character may be part of a value.
func isValueRune(r rune) bool {
	if r < utf8.RuneSelf && strings.IndexByte("._:/@*|~%+=&^$-", byte(r)) >= 0 {
		return true
	}
	return unicode.IsDigit(r) || (unicode.IsLetter(r) && !unicode.Is(unicode.Han, r))
}

// tokens splits a line of a threat advisory, or a table cell, into words, values and punctuation.
func tokens(text string) (all []token) {
	for text = normalizeWidth(text); text != ""; {
		r, size := utf8.DecodeRuneInString(text)
		switch {
		// Only the first byte of a two-byte arrow is consumed here. Its ">" then yields a second column token.
		case strings.HasPrefix(text, "->"), strings.HasPrefix(text, "=>"), r == '\t', r == '→', r == '>':
			all = append(all, token{kind: column})
		// The Chinese words for "and" and "or" separate list members too.
		case strings.ContainsRune(",;，；、。\n|和及或与", r):
			all = append(all, token{kind: separator, text: string(r)})
		case strings.HasPrefix(text, "[") && ipv6WithPort.MatchString(text):
			size = len(ipv6WithPort.FindString(text))
			all = append(all, token{kind: plain, text: text[:size]})
		case strings.ContainsRune("(（[【〔{", r):
			all = append(all, token{kind: openBracket})
		case strings.ContainsRune(")）]】〕}", r):
			all = append(all, token{kind: closeBracket})
		// A colon yields no token, unless it begins an IPv6 address. Characters that match no case are skipped too.
		case r == ':' && !strings.HasPrefix(text, "::"):
		case unicode.Is(unicode.Han, r):
			size = runLength(text, isHan)
			// Chinese characters followed by a dot and an ASCII letter begin a domain name.
			rest := text[size:]
			if len(rest) > 1 && rest[0] == '.' && rest[1] < utf8.RuneSelf && unicode.IsLetter(rune(rest[1])) {
				size += runLength(rest, isValueRune)
			}
			all = append(all, token{kind: plain, text: text[:size]})
		case isValueRune(r):
			size = valueLength(text)
			all = append(all, token{kind: plain, text: strings.TrimRight(text[:size], ",;")})
		}
		text = text[size:]
	}
	return all
}

var ipv6WithPort = lazyregexp.New(`^\[[0-9A-Fa-f]*:[0-9A-Fa-f:]+\]:\d+`)

// runLength returns the length in bytes of the longest prefix of text whose runes all satisfy within.
func runLength(text string, within func(rune) bool) int {
	if n := strings.IndexFunc(text, func(r rune) bool { return !within(r) }); n >= 0 {
		return n
	}
	return len(text)
}

// valueLength returns the length of the word or value at the start of text. A list number or a label attached to a
// value is a separate word.
func valueLength(text string) int {
	// The prefix consists of a list number such as "2.", a word such as "domain", and a colon. Each is optional.
	m := asciiLabel.FindStringSubmatch(text)
	prefix, listNumber, firstWord := m[0], m[1], m[2]
	rest := text[len(prefix):]
	isScheme := strings.HasPrefix(rest, "//")
	switch {
	// Split off a list number before a URL.
	case listNumber != "" && isScheme:
		return len(listNumber)
	// Split off a list number before the name of an indicator kind, such as "ip", unless that name continues as a
	// domain.
	case listNumber != "" && threat.IsKind(firstWord) && !strings.HasPrefix(rest, "."):
		return len(listNumber)
	// Split off a label that ends in a colon, unless it is a URL scheme or the hex digits of an IPv6 address.
	case listNumber == "" && firstWord != "" && strings.HasSuffix(prefix, ":") && !isScheme && !isHex(firstWord):
		return len(prefix)
	// The label "c2:" (command and control) consists of hex digits, so the previous case misses it. It is a label if a
	// value with a dot follows.
	case strings.EqualFold(prefix, "c2:") && strings.Contains(rest[:runLength(rest, isValueRune)], "."):
		return len(prefix)
	case urlStart.MatchString(text):
		return urlLength(text)
	}
	n := runLength(text, isValueRune)
	// A bar separates values, unless a number follows it. The MISP threat-sharing format writes a port as
	// "address|port".
	if bar := strings.IndexByte(text[:n], '|'); bar > 0 && !isNumber(text[bar+1:n]) {
		return bar
	}
	// Leave the hyphen of a following arrow out of the value.
	if strings.HasPrefix(text[n-1:], "->") && n > 1 {
		return n - 1
	}
	return n
}

// urlLength returns the length of the URL at the start of text, without a following URL, remark, closing bracket or
// Chinese prose.
func urlLength(text string) int {
	url := text[:runLength(text, func(r rune) bool {
		return !unicode.IsSpace(r) && !strings.ContainsRune("，；、。\"<>【】“”‘’《》「」", r)
	})]
	// m[2] is the offset at which the first capture group begins. Here that group is the separator before the next URL.
	if m := nextURL.FindStringSubmatchIndex(url); m != nil {
		url = url[:m[2]]
	}
	// Cut off a remark in parentheses, unless the parentheses are part of a file name.
	if at := urlRemark.FindStringIndex(url); at != nil && !fileEnding.MatchString(url) {
		url = url[:at[0]]
	}
	// a closing bracket without an opening one belongs to the text around the URL
	for _, pair := range [][2]string{{"（", "）"}, {"(", ")"}, {"[", "]"}, {"{", "}"}} {
		if at := strings.Index(url, pair[1]); at >= 0 && !strings.Contains(url[:at], pair[0]) {
			url = url[:at]
		}
	}
	if m := trailingProse.FindStringSubmatchIndex(url); m != nil {
		url = url[:m[2]]
	}
	// Return at least 1, so that the tokenizer always advances.
	return max(1, len(strings.TrimRight(url, ",;")))
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

func isHex(s string) bool { return s != "" && strings.Trim(s, "0123456789abcdefABCDEF") == "" }
