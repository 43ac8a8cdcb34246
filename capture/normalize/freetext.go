package normalize

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode/utf8"
)

// freeTextStep extracts addresses, and the outcome of a login or access, from a log line that no pattern matches. It
// implements the section "speech" of a pack. A pack is a set of parsing rules for log lines.
//
// The results go into slots, which are named pieces of the line. @from is the first source address and @to the first
// destination address, each with any ":port" suffix. @port is a source port that is written in another way. @said is
// the outcome: failure, success or denied. If there is an outcome, @user is the account that the text names.
//
// The struct's fields are slot numbers. inputSlot is the slot whose text is read.
type freeTextStep struct{ inputSlot, srcAddrSlot, dstAddrSlot, portSlot, outcomeSlot, userSlot int }

func (c *compiler) compileFreeText(n yamlNode) step {
	s := &freeTextStep{
		inputSlot:   slotMessage,
		srcAddrSlot: c.slot(n, "@from"),
		dstAddrSlot: c.slot(n, "@to"),
		portSlot:    c.slot(n, "@port"),
		outcomeSlot: c.slot(n, "@said"),
		userSlot:    c.slot(n, "@user"),
	}
	// The section's key "from" selects a slot to read instead of the message.
	c.dispatchMembers(n,
		map[string]func(yamlNode){"from": func(node yamlNode) { s.inputSlot = c.slot(node, c.text(node)) }})
	return s
}

func (s *freeTextStep) source() int { return s.inputSlot }

// run scans the text in the span input, fills the slots, and reports whether it found an address or an outcome. A span
// is a byte range [from, to) of the line, or of ps.scratch for text that the line does not contain. Offsets in text are
// relative to input.from.
func (s *freeTextStep) run(ps *parseState, input span) bool {
	text := ps.text(input)
	var addressByRole [3]span // first address in each role; indexed by roleUnknown, roleSource and roleDestination
	outcome := span{}
	for i := range text {
		// Look only where a word, an address or a non-ASCII character can start.
		if c := text[i]; c < utf8.RuneSelf {
			insideWord := i > 0 && isWordByte(text[i-1]) && text[i-1] != '-'
			if insideWord {
				continue
			}
			if !isWordByte(c) && c != ':' {
				continue
			}
		}
		// Phrases are looked up by their first four bytes, so at least four must remain.
		if outcome.empty() && i+4 <= len(text) {
			if word := outcomeAt(text, i); word != "" {
				start := len(ps.scratch)
				ps.scratch = append(ps.scratch, word...)
				outcome = ps.scratchSpan(start)
			}
		}
		// An address begins with a hexadecimal digit (for which unhex is below 16) or a colon.
		if unhex(text[i]) < 16 || text[i] == ':' {
			if n := addressLen(text[i:]); n > 0 && !isInErlangDate(text, i) {
				if role := roleOf(text, i); addressByRole[role].empty() {
					addressByRole[role] = span{input.from + int32(i), input.from + int32(i+n)}
				}
			}
		}
	}
	// Without an explicit source, an address of unknown role is taken as the source.
	if addressByRole[roleSource].empty() {
		addressByRole[roleSource], addressByRole[roleUnknown] = addressByRole[roleUnknown], span{}
	}
	if src := addressByRole[roleSource]; !src.empty() {
		srcStart, srcEnd := int(src.from-input.from), int(src.to-input.from)
		afterSrc := bytes.TrimLeft(text[srcEnd:], ",] ")
		// The source's port may follow as "port 22", or be written with a thousands separator.
		if port, ok := bytes.CutPrefix(afterSrc, []byte("port ")); ok {
			n := 0
			for n < len(port) && isASCIIDigit(port[n]) {
				n++
			}
			begin := input.to - int32(len(port)) // port extends to the end of the input
			ps.setSlot(s.portSlot, span{begin, begin + int32(n)})
		} else if high, low := groupedPort(text[srcStart:], srcEnd-srcStart); low != nil {
			start := len(ps.scratch)
			ps.scratch = append(append(ps.scratch, high...), low...)
			ps.setSlot(s.portSlot, ps.scratchSpan(start))
		}
	}
	if !outcome.empty() {
		if begin, end := findAccount(text); end > begin {
			ps.setSlot(s.userSlot, span{input.from + int32(begin), input.from + int32(end)})
		}
	}
	ps.setSlot(s.srcAddrSlot, addressByRole[roleSource])
	ps.setSlot(s.dstAddrSlot, addressByRole[roleDestination])
	ps.setSlot(s.outcomeSlot, outcome)
	return !addressByRole[roleSource].empty() || !addressByRole[roleDestination].empty() || !outcome.empty()
}

// isInErlangDate reports whether offset pos is the year in a date such as "15-Dec-2026::09:30:05", which otherwise
// looks like an IPv6 address.
func isInErlangDate(text []byte, pos int) bool {
	return pos > 0 && text[pos-1] == '-' && pos+6 < len(text) && matchDigits.accepts(text[pos:pos+4]) &&
		string(text[pos+4:pos+6]) == "::"
}

// groupedPort returns the digits of a port that Java has formatted with a thousands separator. For "192.0.2.1:51,234",
// high is "51" and low is "234". text begins with the address, and end is the offset of the comma. Both results are nil
// if there is no such port.
func groupedPort(text []byte, end int) (high, low []byte) {
	_, high, _ = bytes.Cut(text[:end], []byte(":"))
	rest := text[end:]
	if len(high) > 2 || !matchDigits.accepts(high) {
		return nil, nil
	}
	// A comma and three digits must follow, and then a space, a ">" or the end of the text.
	if len(rest) < 4 || rest[0] != ',' || !matchDigits.accepts(rest[1:4]) {
		return nil, nil
	}
	if len(rest) > 4 && rest[4] != ' ' && rest[4] != '>' {
		return nil, nil
	}
	return high, rest[1:4]
}

// outcomeAt returns the outcome that the phrase at offset pos states, or "". Surrounding words can negate a success.
func outcomeAt(text []byte, pos int) string {
	p := outcomePhrases.matchPrefix(text[pos:])
	// "locked" is not an outcome itself. It counts as a failure only if the thing that is locked is an account.
	if p.meaning == "locked" {
		if !endsWithAccount(text[:pos]) {
			return ""
		}
		p.meaning = "failure"
	}
	if p.meaning == "failure" && isUnlockMessage(unsafeString(text), pos, p.text) {
		return ""
	}
	if p.meaning != "success" {
		return p.meaning
	}
	before := strings.TrimRight(unsafeString(text[:pos]), " ")
	after := strings.TrimLeft(unsafeString(text[pos+len(p.text):]), "fuly") // the rest of "successfully"
	for _, negation := range [...]string{" not", "n't", " never", " not been", " not be", "未", "未能", "没有", "无法", "不能"} {
		if strings.HasSuffix(before, negation) {
			return "failure"
		}
	}
	// A success phrase may be only a label, as in "login success: false". The value after the label then decides.
	if answer := strings.TrimLeft(after, `:：=?？" `); strings.ContainsAny(after[:len(after)-len(answer)], ":：=?？") {
		for _, negation := range [...]string{"false", "False", "FALSE", "否", "失败"} {
			if strings.HasPrefix(answer, negation) {
				return "failure"
			}
		}
	}
	// A successful CAPTCHA (验证码) or logout (退出, 注销) is not a login.
	if strings.HasSuffix(before, "验证码") || strings.HasSuffix(before, "退出") || strings.HasSuffix(before, "注销") {
		return ""
	}
	return p.meaning
}

// lockContextBytes is how far around a phrase to look for the locked account, or for an unlock.
const lockContextBytes = 160

// endsWithAccount reports whether text ends with an account, as in "账号 li ". The check is needed because files and
// tables get locked too.
func endsWithAccount(text []byte) bool {
	text = text[max(0, len(text)-lockContextBytes):]
	for {
		begin, end := findAccount(text)
		if end == begin {
			return false
		}
		text = text[end:]
		if len(bytes.Trim(text, ` '"])】”）」`)) == 0 {
			return true
		}
	}
}

// isUnlockMessage reports whether the failure phrase at offset pos only describes an earlier lockout, in a message that
// unlocks the account. Such a message is not a failed login. "请联系管理员解锁" (ask an administrator to unlock) does not count
// as an unlock.
func isUnlockMessage(text string, pos int, phrase string) bool {
	before := text[max(0, pos-lockContextBytes):pos]
	rest := text[pos:min(len(text), pos+lockContextBytes)]
	// The phrase must mention a lock (锁定), or be an error (错误) that is followed by one.
	if !strings.Contains(phrase, "锁定") && (!strings.HasSuffix(phrase, "错误") || !strings.Contains(rest, "锁定")) {
		return false
	}
	for _, unlock := range [...]string{"解锁", "解除锁定"} {
		if head, tail, ok := strings.Cut(before, unlock); ok {
			// An unlock (解锁) is mentioned before the phrase. It does not count next to "failed", "not", "unable",
			// "cannot" or "after".
			negates := func(no string) bool { return strings.HasSuffix(head, no) || strings.HasPrefix(tail, no) }
			return !slices.ContainsFunc([]string{"失败", "未", "无法", "不能", "后"}, negates)
		}
		// After the phrase, only "already unlocked" or "unlocked successfully" counts.
		if strings.Contains(rest, "已"+unlock) || strings.Contains(rest, unlock+"成功") {
			return true
		}
	}
	return false
}

// The roles of an address in a sentence.
const (
	roleUnknown = iota
	roleSource
	roleDestination
	// roleNeutral is never the role of an address. It marks a word that leaves the role open, such as "host".
	roleNeutral
)

// addressLen returns the length of the address at the start of text, including a port. It returns 0 if there is none,
// or if it is part of a version number or a name.
func addressLen(text []byte) int {
	if _, n, ok := parseIPv4Prefix(text); ok {
		end := n
		if end+1 < len(text) && text[end] == ':' && isASCIIDigit(text[end+1]) {
			end++ // the colon before the port
			for end < len(text) && isASCIIDigit(text[end]) {
				end++
			}
		}
		if end == len(text) || !isWordByte(text[end]) {
			return end
		}
		endsSentence := text[end] == '.' && (end+1 == len(text) || !isWordByte(text[end+1]))
		if endsSentence {
			return end
		}
		return 0
	}
	n := 0
	const maxIPv6Len = 45
	for n < len(text) && n < maxIPv6Len && (unhex(text[n]) < 16 || text[n] == ':' || text[n] == '.') {
		n++
	}
	n = len(bytes.TrimRight(text[:n], ".:"))
	// Rule out text that is too short or has too few colons before trying to parse it as an IPv6 address.
	if n < 4 || bytes.Count(text[:n], []byte(":")) < 2 {
		return 0
	}
	wordContinues := n < len(text) && isWordByte(text[n]) && text[n] != '.'
	if wordContinues {
		return 0
	}
	if _, ok := parseAddr(text[:n]); !ok {
		return 0
	}
	return n
}

// lookbehindWords is how many words before an address are examined to find its role.
const lookbehindWords = 4

// roleOf decides from the preceding words whether the address at offset pos is a source or a destination.
func roleOf(text []byte, pos int) int {
	for range lookbehindWords {
		// Step back over everything but letters. An arrow, "->" or "=>", marks a destination.
		for pos > 0 && text[pos-1] < utf8.RuneSelf && !isASCIILetter(text[pos-1]) {
			if text[pos-1] == '>' && pos > 1 && (text[pos-2] == '-' || text[pos-2] == '=') {
				return roleDestination
			}
			pos--
		}
		end := pos
		for pos > 0 && (isASCIILetter(text[pos-1]) || text[pos-1] >= utf8.RuneSelf) {
			pos--
		}
		if pos == end {
			break
		}
		// A word that is not listed gives roleUnknown, which ends the search. After a neutral word, the search
		// continues with the word before it.
		role := roleWords.get(text[pos:end])
		for _, s := range chineseRoleWords {
			if strings.HasSuffix(unsafeString(text[pos:end]), s.word) {
				role = s.side
			}
		}
		if role != roleNeutral {
			return role
		}
	}
	return roleUnknown
}

// roleWords maps words that precede an address to its role. Words of the third group are neutral, so the search
// continues before them, as in "from host" or "to the address". Read-only.
var roleWords = func() *keyIndex {
	x := newKeyIndex(&caseFoldMap)
	for i, words := range []string{
		"from by client source src attacker offender remote rhost peer caller user clientip srcip sourceip remoteip",
		"to destination dst target server victim dstip serverip into against listening listen",
		"ip address addr host ipaddress hostname the an ipv node network interface tcp udp http https with port machine computer station on master",
	} {
		for w := range strings.FieldsSeq(words) {
			// The groups are roleSource (1), roleDestination (2) and roleNeutral (3).
			x.set(w, i+1)
		}
	}
	return x
}()

// chineseRoleWords are matched as suffixes of the text before an address, because Chinese has no spaces between words.
// Read-only.
var chineseRoleWords = [...]struct {
	word string
	side int
}{
	{"从", roleSource},
	{"来自", roleSource},
	{"源", roleSource},
	{"客户端", roleSource},
	{"攻击者", roleSource},
	{"到", roleDestination},
	{"访问", roleDestination},
	{"向", roleDestination},
	{"目的", roleDestination},
	{"目标", roleDestination},
	{"服务器", roleDestination},
	{"监听", roleDestination},
}

// phraseTable finds which of many phrases a text starts with, ignoring case.
type phraseTable struct {
	buckets [1 << 10]uint8 // by hash of the first four bytes: index in lists plus one, or 0 for no list
	lists   [][]phrase
}

type phrase struct{ text, meaning string }

// hashFoldedPrefix returns a 10-bit multiplicative hash of the first four bytes, ignoring case.
func hashFoldedPrefix(b []byte) uint32 {
	return binary.LittleEndian.Uint32([]byte{
		caseFoldMap[b[0]], caseFoldMap[b[1]], caseFoldMap[b[2]], caseFoldMap[b[3]],
	}) * 2654435761 >> 22
}

// matchPrefix returns the phrase that text starts with, or the zero phrase. text must have at least four bytes.
func (p *phraseTable) matchPrefix(text []byte) phrase {
	h := p.buckets[hashFoldedPrefix(text)]
	if h == 0 {
		return phrase{}
	}
	for _, s := range p.lists[h-1] {
		if len(text) >= len(s.text) && equalFolded(text[:len(s.text)], s.text) {
			return s
		}
	}
	return phrase{}
}

func equalFolded(a []byte, b string) bool {
	for i, c := range a {
		if caseFoldMap[c] != caseFoldMap[b[i]] {
			return false
		}
	}
	return true
}

// outcomePhrases are the phrases with which programs report the outcome of a login or access. The first one in a text
// wins. In each entry below, the text lists phrases of the same meaning, separated by "|". Read-only.
var outcomePhrases = func() *phraseTable {
	p := &phraseTable{}
	for _, kind := range []phrase{
		{
			"login failed|login fail|login failure|login incorrect|login attempt failed|failed login|failed to " +
				"log in|failed to login|failed log in|logon failure|logon failed|authentication failed|authentication failure|" +
				"authentication error|authentication unsuccessful|auth failed|auth failure|auth error|auth fail|" +
				"failed authentication|failed to authenticate|failed password|failed web|failed ssh|failed smtp|failed imap|failed pop3|failed http|could not authenticate|" +
				"not authenticated|invalid user|invalid username|invalid account|invalid password|invalid login|" +
				"invalid credential|wrong password|wrong username|incorrect password|incorrect username|bad password|" +
				"bad username|bad rcon|unknown user|unknown account|no such user|password mismatch|password " +
				"doesn't match|password does not match|password incorrect|password check failed|incorrect authentication|" +
				"unauthorized login|unauthorised login|login denied|login rejected|login refused|tried to log in " +
				"with|tried to login|authentication: failed|login not allowed|might not have worked|supplied wrong password|repeated login failures|not allowed to log in|" +
				"unsuccessful login|login unsuccessful|authfail|account is locked|account locked|account has been locked|authenticate the locked user|" +
				"登录系统失败|登录不成功|登录未成功|认证未通过|认证不通过|口令错误|用户不存在|账号不存在|鉴定故障|账号已锁定|账户已锁定|帐户已锁定|账号被锁定|账户被锁定|账号已被锁定|账户已被锁定|对锁定的用户|登录失败|登陆失败|认证失败|验证失败|鉴权失败|密码错误|密码不正确|用户名或密码",
			"failure",
		},
		{"已被锁定|被锁定|已锁定", "locked"}, // a failure, if it follows an account name
		{
			"login successful|login succeeded|login success|successful login|successfully logged in|logged in " +
				"successfully|logon success|authentication succeeded|authentication successful|authentication success|" +
				"authenticated successfully|successfully authenticated|accepted password|has logged in|logged in from|authenticated and granted|成功登录|登录系统成功|登录成功|登陆成功|认证成功|验证成功",
			"success",
		},
		{
			"access denied|permission denied|access not allowed|not allowed to|connection rejected|connection " +
				"refused by|relay attempt|relay access denied|has been blocked|was blocked|connection blocked|" +
				"found in dns blacklist|spam attack detected|request blocked|unauthorized access|拒绝访问|禁止访问|已阻断",
			"denied",
		},
	} {
		for text := range strings.SplitSeq(kind.text, "|") {
			h := &p.buckets[hashFoldedPrefix([]byte(text))]
			if *h == 0 {
				p.lists = append(p.lists, nil)
				*h = uint8(len(p.lists))
			}
			p.lists[*h-1] = append(p.lists[*h-1], phrase{text, kind.meaning})
		}
	}
	return p
}()

// accountStopWords are ordinary words that may follow "user" but are not account names. Read-only.
var accountStopWords = func() *keyIndex {
	x := newKeyIndex(&caseFoldMap)
	for w := range strings.FieldsSeq(`a an the is was are has had have does did not no can cannot could may must will and or of to for from in on at by with as that
		who which login logon logout logged logging log authentication authenticated authorization auth failed failure error name names id agent password account
		accounts session sessions request requests data input information info list group groups interface mode space settings profile service already
		successfully created deleted added removed changed updated count cache limit directory credentials access connection attempted tried`) {
		x.set(w, 1)
	}
	return x
}()

// dropStopWord is the transform "username". It discards a value that is in accountStopWords.
func dropStopWord(_ *parseState, v []byte) []byte {
	if accountStopWords.get(bytes.TrimRight(v, ".,:;")) != 0 {
		return nil
	}
	return v
}
