package notice

import (
	"net/netip"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
)

// valueBytesMax bounds how far the scanner looks ahead, which keeps its time linear.
const valueBytesMax = 4200

// value is something in a line that has the form of an indicator.
type value struct {
	threat.Observable
	start, end int
	fault      Reason // set if the form alone rules it out
	isDefanged bool
	isWildcard bool // written as 192.0.2.*, which is either a network or a masked address
}

func (v value) isDigest() bool { return digestLengths[v.Kind] > 0 }

func (v value) findHost() string {
	if v.Kind == Range {
		first, _, _ := strings.Cut(v.Value, "-")
		return first
	}
	return v.Host()
}

// findDomain returns the host, or that of a mailbox.
func (v value) findDomain() string {
	if v.isMailbox() {
		return cutAfterLast(v.Value, "@")
	}
	return v.findHost()
}

// hasAddress reports whether the value's host is given in numbers.
func (v value) hasAddress() bool { return v.Kind == threat.Network || isAddress(v.findHost()) }

// digestLengths is read-only.
var digestLengths = map[string]int{"md5": 32, "ja3": 32, "sha1": 40, "sha256": 64, "sm3": 64, "sha512": 128}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }
func isAlnum(c byte) bool  { return isDigit(c) || isLetter(c) }
func isHan(r rune) bool    { return r >= '\u2e80' && unicode.Is(unicode.Han, r) }

func isNameByte(c byte) bool { return isAlnum(c) || c == '.' || c == '-' || c == '_' }

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

func isHex(s string) bool { return s != "" && strings.Trim(s, "0123456789abcdefABCDEF") == "" }

func isAddress(s string) bool {
	_, err := netip.ParseAddr(s)
	return err == nil
}

func isNetwork(s string) bool {
	_, err := netip.ParsePrefix(s)
	return err == nil
}

func countLeading(s string, isWanted func(byte) bool) (n int) {
	for n < len(s) && isWanted(s[n]) {
		n++
	}
	return n
}

func cutLastLabel(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

func startsWithHan(s string) bool {
	r, _ := utf8.DecodeRuneInString(s)
	return isHan(r)
}

// isWholeValue reports whether a word is exactly one value without a fault.
func isWholeValue(word string) bool {
	values := findValues(restoreSigns(word))
	return len(values) == 1 && values[0].start == 0 && values[0].end == len(word) && values[0].fault == ""
}

// findValues returns the values in a line whose signs are restored.
func findValues(s string) (values []value) {
	for at := 0; at < len(s); {
		if !isAlnum(s[at]) && s[at] != '[' {
			at++
			continue
		}
		v := readValue(s[at:min(len(s), at+valueBytesMax)])
		v.start, v.end = at, at+max(v.end, 1)
		if v.Kind == "" {
			v = readChineseName(s, v)
		}
		at = v.end
		if v.Kind == "" {
			continue
		}
		values = append(values, v)
		for strings.HasSuffix(v.Kind, ":port") && v.fault == "" {
			if v = readFurtherPort(s, v); v.Kind != "" {
				values = append(values, v)
				at = v.end
			}
		}
	}
	return values
}

var (
	urlScheme       = lazyregexp.New(`^(?i)(?:h[tx*_]{2}ps?|[a-z]{2,8}(?:\+[a-z]{3})?):(?://|\\\\)`)
	embeddedAddress = lazyregexp.New(`^[A-Za-z][\w-]*?[A-Za-z_-](\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3})\.?$`)
	maskedName      = lazyregexp.New(`^[\w.-]*\*+[\w*.-]*\.[a-z]{2,24}\b`)
)

// readValue reads the value at the start of s. If there is none, only end is set, and says how much to skip.
func readValue(s string) value {
	word := s[:countLeading(s, isNameByte)]
	if tag, hasTag := strings.CutPrefix(s[len(word):], "+"); hasTag && word != "" && !isWholeValue(word) {
		if n := countLeading(tag, isNameByte); strings.HasPrefix(tag[n:], "@") { // An example is "name+tag@".
			word = s[:len(word)+1+n]
		}
	}
	rest := s[len(word):]
	if v := readIPv6(s); v.Kind != "" || word == "" {
		return v
	}
	if strings.Contains(s[:min(len(s), 14)], ":") && urlScheme.MatchString(s[:min(len(s), 16)]) {
		return readURL(s, len(urlScheme.FindString(s[:min(len(s), 16)])))
	}
	switch dot := strings.LastIndexAny(word, ".-_"); {
	case strings.HasPrefix(rest, "://") && dot >= 0: // An item's number stands before the scheme.
		return value{end: dot + 1}
	case strings.HasPrefix(rest, "@") && !isAddress(word):
		domain := strings.TrimRight(rest[1:1+countLeading(rest[1:], isNameByte)], ".-_")
		if strings.Contains(domain, ".") && isTopLevelDomain(cutLastLabel(domain)) {
			return parseValue("email", s[:len(word)+1+len(domain)])
		}
	}
	if v := readName(s, word); v.Kind != "" {
		return v
	}
	if v := readIPv4(s); v.Kind != "" {
		return v
	}
	if digits := word[:countLeading(word, isAlnum)]; len(digits) >= digestDigitsMin && isHex(digits) && !isNumber(digits) {
		return readDigest(digits)
	}
	if strings.HasPrefix(rest, "*") {
		if masked := maskedName.FindString(s[:min(len(s), 128)]); masked != "" {
			return makeDamaged(threat.Domain, masked)
		}
	}
	if strings.Count(word, ".") >= 3 {
		if at := embeddedAddress.FindStringSubmatchIndex(word); at != nil {
			return value{end: at[2]}
		}
	}
	// A name may be followed by dots or a dash, and then by other words.
	for _, sign := range []string{"..", "--"} {
		if at := strings.Index(word, sign); at > 0 {
			if v := readName(word[:at], word[:at]); v.Kind != "" {
				return v
			}
			return value{end: at}
		}
	}
	return value{end: len(word)}
}

func makeDamaged(kind, text string) value {
	return value{Observable: threat.Observable{Kind: kind, Value: text}, end: len(text), fault: Damaged}
}

func parseValue(kind, text string) value {
	o, ok := threat.ParseObservable(kind, text)
	if !ok {
		return makeDamaged(kind, text)
	}
	return value{Observable: o, end: len(text)}
}

func readDigest(digits string) value {
	for _, kind := range []string{"md5", "sha1", "sha256", "sha512"} {
		if len(digits) <= digestLengths[kind]+3 {
			return parseValue(kind, digits)
		}
	}
	return value{end: len(digits)}
}

var bracketedIPv6 = lazyregexp.New(`^\[[\da-fA-F]*:[\da-fA-F:.]+\]:\d+`)

func readIPv6(s string) value {
	if s[0] == '[' {
		if text := bracketedIPv6.FindString(s[:min(len(s), 64)]); text != "" {
			return parseValue(threat.IPPort, text)
		}
		return value{}
	}
	// Every routed address begins with four digits, unlike a time or a name in C++.
	if len(s) < 6 || s[4] != ':' || !isHex(s[:4]) {
		return value{}
	}
	s = s[:min(len(s), 64)]
	text := s[:countLeading(s, func(c byte) bool { return c == ':' || isAlnum(c) })]
	if !strings.HasSuffix(text, "::") {
		text = strings.TrimSuffix(text, ":")
	}
	if !isAddress(text) {
		digits := strings.ReplaceAll(text, ":", "")
		if strings.Count(text, ":") >= 3 && s[0] == '2' && isHex(digits) && !isNumber(digits) {
			return makeDamaged(threat.IP, text)
		}
		return value{}
	}
	if rest, ok := strings.CutPrefix(s[len(text):], "/"); ok && countLeading(rest, isDigit) > 0 {
		return parseValue("ip", s[:len(text)+1+countLeading(rest, isDigit)])
	}
	return parseValue(threat.IP, text)
}

const ipv4 = `\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}`

var (
	addressForm  = lazyregexp.New(`^\d{1,3}(?:\.(?:\d{1,4}|[*xX]{1,3}\d?)){2,4}`)
	wildcardForm = lazyregexp.New(`^\d+\.\d+\.(?:\d+|\*)\.\*$`)
	maskAhead    = lazyregexp.New(`^(?:/| +| *(?:netmask|mask|子网掩码|掩码) *:? *)(255\.\d+\.\d+\.\d+)`)
	bitsAhead    = lazyregexp.New(`^/(\d{1,2})(?:$|[^\w./]|\.(?:$|\W))`)
	rangeAhead   = lazyregexp.New(`^(?: ?(?:--?|~|〜|—+|–|至|到) ?(` + ipv4 + `)|(?:-|~|〜|—|–|至)(\d{1,3}))` +
		`(?:$|[^\w.]|\.(?:$|\D))`)
)

func readIPv4(s string) value {
	if !isDigit(s[0]) {
		return value{}
	}
	text := addressForm.FindString(s[:min(len(s), 32)])
	rest := s[len(text):min(len(s), len(text)+48)]
	switch dots := strings.Count(text, "."); {
	case text == "", dots == 4, rest != "" && isAlnum(rest[0]) && dots == 2:
		return value{}
	case dots == 2: // Three numbers are a date or a version, unless they look like most of an address.
		if first, _ := strconv.Atoi(text[:strings.IndexByte(text, '.')]); first > 31 && first < 224 {
			return makeDamaged(threat.IP, text)
		}
		return value{}
	case wildcardForm.MatchString(text):
		bits := 32 - 8*strings.Count(text, "*")
		v := parseValue(threat.Network, strings.ReplaceAll(text, "*", "0")+"/"+strconv.Itoa(bits))
		v.end, v.isWildcard = len(text), true
		return v
	}
	v := parseValue(threat.IP, text)
	switch {
	case v.fault != "": // Where two addresses run together, the rest of the digits is none either.
		v.end += countLeading(s[v.end:], func(c byte) bool { return isDigit(c) || c == '.' })
		return v
	case rest == "":
		return v
	case isAlnum(rest[0]):
		v.fault = Version
		return v
	}
	if m := maskAhead.FindStringSubmatch(rest); m != nil {
		v = parseValue("ip", v.Value+"/"+m[1])
		v.end = len(text) + len(m[0])
		return v
	}
	if m := bitsAhead.FindStringSubmatch(rest); m != nil {
		return parseValue("ip", text+"/"+m[1])
	}
	if at := rangeAhead.FindStringSubmatchIndex(rest); at != nil {
		return readRange(v, s[:len(text)+max(at[3], at[5])], rest[max(at[2], at[4]):max(at[3], at[5])])
	}
	return readPortAndPath(s, v, threat.IPPort)
}

// readRange reads text, which begins with the address v and ends with another address or its last number.
func readRange(v value, text, to string) value {
	if isNumber(to) {
		to = v.Value[:strings.LastIndexByte(v.Value, '.')+1] + to
	}
	first, _ := netip.ParseAddr(v.Value)
	last, err := netip.ParseAddr(to)
	if err == nil && !last.Less(first) {
		prefixes := uservalue.NewRange(first, last).Prefixes()
		if len(prefixes) == 1 || netip.PrefixFrom(first, 16).Contains(last) {
			return value{Observable: threat.Observable{Kind: Range, Value: v.Value + "-" + to}, end: len(text)}
		}
	}
	// Two addresses that are far apart are two machines, unless only a hyphen joins them.
	if text[v.end] != '-' && text[v.end] != '~' || strings.Contains(text, "--") {
		return v
	}
	return makeDamaged(Range, text)
}

var (
	portAhead    = lazyregexp.New(`^(?::(\d+)|\|(\d{2,5})(?:$|\s))`)
	portsAhead   = lazyregexp.New(`^(?:/(?:22|80|443|3389|8080|8443))+(?:$|[^\w./])`)
	nextHostPath = lazyregexp.New(`^/(?:(?i:tcp|udp)\b|` + ipv4 +
		`|[\w.-]+\.(?:[a-z]+:\d|(?:com|net|org|cn|top|xyz)(?:$|[^\w.])))`)
	furtherPort = lazyregexp.New(`^[,，、](\d{2,5})(?:$|[\s,，、；;。）)（(])`)
)

// readPortAndPath extends the host at the start of s by what follows it.
func readPortAndPath(s string, host value, kindWithPort string) value {
	v := host
	if m := portAhead.FindStringSubmatch(s[v.end:min(len(s), v.end+16)]); m != nil {
		v = parseValue(kindWithPort, s[:v.end+1+len(m[1]+m[2])])
		if ports := portsAhead.FindString(s[v.end:min(len(s), v.end+48)]); ports != "" {
			ports = strings.TrimRightFunc(ports, func(r rune) bool { return !unicode.IsDigit(r) })
			return makeDamaged(kindWithPort, s[:v.end+len(ports)])
		}
	}
	rest := strings.TrimPrefix(s[v.end:min(len(s), v.end+96)], ":")
	hasPath := len(rest) > 1 && rest[0] == '/' && rest[1] > ' ' && rest[1] < utf8.RuneSelf
	if v.fault == "" && hasPath && !nextHostPath.MatchString(rest) {
		return readURL(s, 0)
	}
	return v
}

// readFurtherPort reads the second port in a form such as 192.0.2.1:80、443.
func readFurtherPort(s string, previous value) value {
	m := furtherPort.FindStringSubmatchIndex(s[previous.end:min(len(s), previous.end+12)])
	if m == nil {
		return value{}
	}
	start, end := previous.end+m[2], previous.end+m[3]
	v := parseValue(previous.Kind, previous.Value[:strings.LastIndexByte(previous.Value, ':')+1]+s[start:end])
	v.start, v.end = start, end
	return v
}

// numberedHeading matches a number and a capitalized word, such as 2.Windows or 3.1.Java, which are top-level domains too.
var numberedHeading = lazyregexp.New(`^(\d\d?\.)+[A-Z][A-Za-z]+$`)

func isAbusedEnding(ending string) bool {
	ending = strings.ToLower(ending)
	return usualEndings()[ending] || cheapEndings()[ending]
}

func readName(s, word string) value {
	name := strings.TrimRight(word, ".-_")
	ending := cutLastLabel(name)
	if ending == name || strings.Contains(name, "..") || !isTopLevelDomain(ending) {
		return value{}
	}
	v := parseValue(threat.Domain, name)
	if v.fault != "" || numberedHeading.MatchString(name) && !isAbusedEnding(ending) {
		return value{}
	}
	return readPortAndPath(s, v, threat.DomainPort)
}

// dotNetAhead matches the name of Microsoft's platform after its dot.
var dotNetAhead = lazyregexp.New(`^net ?(?:框架|平台|环境|程序|语言|编写|开发|版本|样本|木马|加载器|[Ff]ramework|[Cc]ore|\d)`)

// readChineseName reads a name such as 钓鱼.com, if the word that was skipped is its ending.
func readChineseName(s string, skipped value) value {
	switch strings.TrimRight(s[skipped.start:skipped.end], ".") {
	case "com", "cn", "net", "top":
	default:
		return skipped
	}
	if dotNetAhead.MatchString(keepHead(s[skipped.start:], phraseBytes)) {
		return skipped
	}
	const labelBytesMax = 24
	before, hasDot := strings.CutSuffix(s[max(0, skipped.start-labelBytesMax):skipped.start], ".")
	rest := strings.TrimRightFunc(before, isHan)
	isTooLong := skipped.start > labelBytesMax && (rest == "" || !utf8.ValidString(rest[len(rest)-1:]) && len(rest) < 3)
	if !hasDot || rest == before || isTooLong || rest != "" && isAlnum(rest[len(rest)-1]) {
		return skipped
	}
	start := skipped.start - 1 - len(before) + len(rest)
	v := parseValue(threat.Domain, s[start:skipped.end])
	v.start, v.end = start, skipped.end
	return v
}

var (
	// chinesePath matches Chinese characters in a path, up to a slash or the ending of a file's name.
	chinesePath = lazyregexp.New(`^[\p{Han}（][\p{Han}\w（）()%-]{0,60}(?:/|\.[A-Za-z][A-Za-z\d]{1,4}\b)`)
	fileAtEnd   = lazyregexp.New(`\.[A-Za-z]\w{0,4}$`)
	nextInList  = lazyregexp.New(`[,;|](?:[A-Za-z]+://|` + ipv4 + `)|\]\(|-->|',|"`)
)

func isURLByte(c byte) bool { return c > ' ' && c < 0x7f && !strings.ContainsRune(`"<>|`, rune(c)) }

// endsPath reports whether a URL ends in a file's name or in punctuation, so that Chinese words after it are prose.
func endsPath(url string) bool {
	return fileAtEnd.MatchString(keepTail(url, len(".xhtml"))) || strings.Contains(",;()", url[len(url)-1:])
}

// readURL reads the URL at the start of s, whose host begins at the given offset.
func readURL(s string, hostAt int) value {
	end := hostAt + countLeading(s[hostAt:], isURLByte)
	for strings.Contains(s[hostAt:end], "/") && !endsPath(s[hostAt:end]) {
		name := chinesePath.FindString(s[end:])
		if name == "" {
			break
		}
		end += len(name) + countLeading(s[end+len(name):], isURLByte)
	}
	text := s[:end]
	if at := nextInList.FindStringIndex(text); at != nil && (!strings.Contains(text[:at[0]], "?") || text[at[0]] == ']') {
		text = text[:at[0]]
	}
	text = trimURL(text)
	if len(text) <= hostAt {
		return value{end: hostAt}
	}
	scheme, _, _ := strings.Cut(strings.ToLower(s[:hostAt]), ":")
	address := text[hostAt:]
	if authority, _, _ := strings.Cut(address, "/"); strings.ContainsAny(authority, ",;(") {
		address = address[:strings.IndexAny(address, ",;(")]
	}
	plain := restoreScheme(scheme)
	v := parseValue(threat.URL, plain+"://"+address)
	v.end = hostAt + len(address)
	v.isDefanged = scheme != "" && scheme != plain
	if host := v.Host(); v.fault != "" || !isAddress(host) && !isTopLevelDomain(cutLastLabel(host)) {
		v.Value, v.fault = s[:v.end], Damaged
	}
	// A word processor has replaced hyphens within the path, and their number is unknown.
	if tail, ok := strings.CutPrefix(s[v.end:], "–"); ok && strings.Contains(address, "/") && !endsPath(address) {
		if n := countLeading(tail, isNameByte); n > 0 {
			return makeDamaged(threat.URL, s[:v.end+len("–")+n])
		}
	}
	v.end += len(placeholder.FindString(keepHead(s[v.end:], clauseBytes)))
	return v
}

// placeholder matches the words that stand for a parameter. They say nothing about whose the URL is.
var placeholder = lazyregexp.New(`^\[[A-Za-z']+(?: [A-Za-z']+)+\]`)

func restoreScheme(scheme string) string {
	switch strings.TrimSuffix(scheme, "s") {
	case "", "hxxp", "htxp", "hxtp", "h**p", "h__p", "hxp", "ttp", "xxp", "meow":
		if strings.HasSuffix(scheme, "s") {
			return "https"
		}
		return "http"
	case "fxp":
		return "ftp"
	}
	return scheme
}

// trimURL removes the punctuation of the sentence, and a closing bracket that the URL has not opened.
func trimURL(url string) string {
	depth := 0
	for i := range len(url) {
		switch url[i] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		}
		if depth < 0 {
			url = url[:i]
			break
		}
	}
	// An author may replace a parameter by words, as in "?id=[name of the host]".
	if at := strings.LastIndex(url, "=["); at >= 0 && !strings.Contains(url[at:], "]") {
		url = url[:at+1]
	}
	return strings.TrimRight(url, ".,;:!?'*([{\\")
}
