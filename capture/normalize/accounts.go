package normalize

import (
	"strings"
	"unicode/utf8"
)

// accountMax is the maximum length in bytes of an account name in free text.
const accountMax = 64

// accountLabels are words that precede an account name. The first label that matches is used, so a longer one such as
// "username" must come before its prefix "user". Read-only.
var accountLabels = [...]string{
	"用户名", "用户", "账号", "帐号", "账户", "帐户", "管理员", "username", "Username", "user", "User", "principal",
}

// accountQuotes are the quote pairs that may surround an account name. Read-only.
var accountQuotes = [...][2]string{
	{"'", "'"}, {`"`, `"`}, {"`", "'"}, {"[", "]"}, {"(", ")"}, {"【", "】"}, {"“", "”"}, {"（", "）"}, {"「", "」"},
}

// findAccount returns the position of the first account name that follows a label, as in "user (li)", "用户li登录失败" or
// "账号：张三，".
func findAccount(b []byte) (begin, end int) {
	text := unsafeString(b)
	for i := range len(text) {
		// Skip offsets where no label can start. The Chinese labels start with a byte of at least 0xe5, and the English
		// ones with "u", "U" or "p" at the start of a word.
		if c := text[i]; c < 0xe5 {
			if c != 'u' && c != 'U' && c != 'p' {
				continue
			}
			if i > 0 && text[i-1] < utf8.RuneSelf && isWordByte(text[i-1]) {
				continue
			}
		}
		for _, label := range accountLabels {
			if rest, ok := strings.CutPrefix(text[i:], label); ok {
				isChinese := label[0] >= utf8.RuneSelf
				// MongoDB does not quote the name, as in "authenticated as principal admin".
				allowUnquoted := isChinese || (label == "principal" && strings.HasPrefix(rest, " "))
				if name, remaining := parseAccountAfterLabel(rest, allowUnquoted); name != "" {
					begin = len(text) - remaining
					return begin, begin + len(name)
				}
				break
			}
		}
	}
	return 0, 0
}

// parseAccountAfterLabel parses the account name in text, which follows a label. remaining is the number of bytes from
// the start of the name to the end of text. allowUnquoted accepts a name without quotes, which in English could be any
// word.
func parseAccountAfterLabel(text string, allowUnquoted bool) (name string, remaining int) {
	rest := strings.TrimLeft(text, " :：=")
	hasDelimiter := strings.ContainsAny(text[:len(text)-len(rest)], ":：=")
	for _, q := range accountQuotes {
		if inner, ok := strings.CutPrefix(rest, q[0]); ok {
			n := strings.Index(inner[:min(len(inner), accountMax)], q[1])
			// Reject "user(s)", "user's", ordinary text in quotes, and a domain in brackets before a backslash.
			if n <= 0 || inner[:n] == "s" || strings.ContainsAny(inner[:n], " ,:=") ||
				strings.HasPrefix(inner[n:], `]\`) {
				return "", 0
			}
			return inner[:n], len(inner)
		}
	}
	// The name is not quoted, so find the first character that cannot belong to it.
	n := strings.IndexFunc(rest, func(c rune) bool {
		if c >= utf8.RuneSelf {
			// A Chinese name must follow a delimiter, and ends at the first character that is not Han.
			startsWithASCII := rest[0] < utf8.RuneSelf
			isHan := c >= '一' && c <= '鿿'
			return !hasDelimiter || startsWithASCII || !isHan
		}
		return !isWordByte(byte(c)) && !strings.ContainsRune(`.-_@\$`, c)
	})
	if n < 0 {
		n = len(rest)
	}
	name = strings.TrimRight(rest[:n], ".")
	_, _, isAddress := parseIPv4Prefix(unsafeBytes(name))
	// The word may belong to the label of another value, as "IP" does in "用户IP：10.1.2.3".
	isAnotherLabel := strings.HasPrefix(rest[n:], ":") || strings.HasPrefix(rest[n:], "：") ||
		strings.EqualFold(name, "ip") ||
		strings.EqualFold(name, "id")
	// A Chinese name has at most four characters.
	tooLongForChinese := n > len("欧阳某某") && rest[0] >= utf8.RuneSelf
	if !allowUnquoted || isAddress || isAnotherLabel || n > accountMax || tooLongForChinese {
		return "", 0
	}
	return name, len(rest)
}
