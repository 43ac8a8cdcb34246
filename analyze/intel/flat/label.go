package flat

import (
	"strings"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
)

// role is the party that a value belongs to, according to a heading, a label or a type word. A type word is the text in
// a table's type column.
type role int

const (
	unspecifiedRole role = iota // the words do not say whose value it is, and are not just the name of a kind
	neutral                     // names only a kind: "IP地址" (IP address)
	hostile                     // the attacker's: "攻击源IP" (attack source IP)
	bystander                   // a victim's or a contact's: "受害IP" (victim IP), "联系邮箱" (contact mail)
)

// label describes a value in a threat report, according to the words before it. kind is the kind of indicator, such as
// an IP address or a domain. It is "" if it must be inferred from the value.
type label struct {
	role role
	kind string
}

const (
	// hostileNouns matches nouns that mark a value as hostile by themselves, such as attacker (攻击者), blocklist (黑名单)
	// and C2. hostileWords adds qualifiers such as malicious (恶意) and phishing (钓鱼). digestWords matches the names of
	// hash algorithms.
	hostileNouns = `攻击来?[源者方]|封禁|封堵|拉黑|阻断|黑名单|矿池|[暗黑]链|回连|外联|c2|c&c|cc|iocs?|失陷指标|威胁指标|attackers?|block(?:ed|list)?|blacklist`
	hostileWords = hostileNouns +
		`|恶意|攻击|钓鱼|诈骗|涉诈|博彩|木马|远控|样本|可疑|高危|威胁|仿冒|挖矿|放马|扫描源?|控制端|僵尸网络|关联|malicious|malware|phishing|suspicious`
	digestWords = `(?:文件|file.?)?(md5|sha-?(?:1|256|512)|sm3)(?:值|.?hash|哈希值?)?`
)

var (
	// bystanderWords matches words such as victim (受害), target (目标), contact (联系) and allowlist (白名单).
	bystanderWords = lazyregexp.New(`受害|[被遭受]攻击|[被受]控|被?感染主机|受影响|失陷[主资终i]|目标|目的|资产|本单位|联系|反馈|参考|官网|补丁|白名单|误报|` +
		`详见|详情.|(?:^|[^件击本术])详情$|` + // "see details", but not a chapter on the details of the attack
		`(?:被植入|被挂|存在|含有?)[暗黑]链|[暗黑]链(?:网站|页面|所在)|被篡改|被仿冒|仿冒对象|` +
		`[你贵我](?:单位|局|院|司|中心)(?:所属|名下|出口|公网|互联网)*(?:ip|地址|域名|网站|主机|服务器)+[为是]?$|` +
		`victim|target|destination|contact|reference|whitelist|allowlist`)
	// contactAtEnd matches "has visited" and similar verbs. After a victim, their object is the server.
	contactAtEnd          = lazyregexp.New(`(?:访问|连接|请求|解析)[了过]$`)
	hostileWord           = lazyregexp.New(hostileWords + `|伪装|冒充|假冒`)
	hostileQualifierAtEnd = lazyregexp.New(`(?:` + hostileWords + `)(?:的|以下|下列|如下|主机|服务器|网站|程序|软件|文件|下载|源)*$`)
	hostileNounAtEnd      = lazyregexp.New(`(?:` + hostileNouns + `)(?:主机|服务器|以下|下列)?$`)
	digestName            = lazyregexp.New(`^` + digestWords + `$`)
	// labelTail matches filler at the end of a label, such as "as follows" (如下), "list" (列表) and "is" (是).
	labelTail     = lazyregexp.New(`(?:如下|列表|清单|名单|信息|分别|包括|为|是|有|:)+$`)
	parenthetical = lazyregexp.New(`\([^)]*\)`)
)

// labelOf reads a heading, a type word, or the words before a value.
func labelOf(text string) label {
	const tailBytesMax = 96 // only the end of a sentence describes the value after it
	if threat.IsKind(text) {
		return label{role: neutral, kind: text}
	}
	tail := text[max(0, len(text)-tailBytesMax):]
	// Fold converts full-width characters to ASCII.
	text = strings.ToLower(strings.ReplaceAll(usertext.Fold(tail), " ", ""))
	if hostileNounAtEnd.MatchString(text) && !bystanderWords.MatchString(text) {
		return label{role: hostile}
	}
	withParentheses := text
	text = labelTail.ReplaceAllString(parenthetical.ReplaceAllString(text, ""), "")
	beforeKind, kind, endsInKind := cutKind(text)
	// If the text does not end in the name of a kind, only a noun such as "attacker" marks the value as hostile. If it
	// does, a qualifier before that name is enough, as in "malicious domain".
	hostileMatch := hostileNounAtEnd.FindStringIndex(beforeKind)
	if endsInKind {
		hostileMatch = hostileQualifierAtEnd.FindStringIndex(strings.TrimRight(beforeKind, "_-"))
	}
	bystanderMatches := bystanderWords.FindAllStringIndex(withParentheses, -1)
	isVisited := contactAtEnd.MatchString(beforeKind) && !hostileWord.MatchString(text)
	isBystander := bystanderMatches != nil && !isVisited
	if isBystander && hostileMatch != nil {
		// Both kinds of word occur, so the later one, which is nearer the value, decides.
		lastBystanderEnd := bystanderMatches[len(bystanderMatches)-1][1]
		hostileStart := hostileMatch[0]
		isBystander = lastBystanderEnd > hostileStart
	}
	switch {
	case isBystander:
		return label{role: bystander, kind: kind}
	case hostileMatch != nil:
		return label{role: hostile, kind: kind}
	case kind != "" && beforeKind == "":
		return label{role: neutral, kind: kind}
	}
	return label{role: unspecifiedRole, kind: kind}
}

// cutKind removes the longest name of a kind from the end of text. Words such as 地址 (address) and 链接 (link) announce a
// value but not its kind, so for them endsInKind is true and kind is empty.
func cutKind(text string) (before, kind string, endsInKind bool) {
	const kindBytesMax = 24
	for at := max(0, len(text)-kindBytesMax); at < len(text); at++ {
		// The name of a kind cannot begin inside a UTF-8 character, with an underscore, or with the punctuation that
		// ASCII places below '0'.
		if !utf8.RuneStart(text[at]) || text[at] < '0' || text[at] == '_' {
			continue
		}
		suffix := text[at:]
		if m := digestName.FindStringSubmatch(suffix); m != nil {
			return text[:at], m[1], true
		}
		for _, name := range []string{
			// Also try the name without a trailing "value" (值), plural s or "address" (地址).
			suffix, strings.TrimSuffix(suffix, "值"), strings.TrimSuffix(suffix, "s"), strings.TrimSuffix(suffix, "地址"),
		} {
			if name != "" && threat.IsKind(name) {
				return text[:at], name, true
			}
		}
	}
	// These words mean address, link and website.
	for _, name := range []string{"地址", "链接", "网站", "address", "addresses"} {
		if rest, ok := strings.CutSuffix(text, name); ok {
			return rest, "", true
		}
	}
	return text, "", false
}

// labelCache caches labelOf, because a table repeats its type words in every row.
type labelCache map[string]label

func (c labelCache) of(text string) label {
	const maxEntries = 4096
	l, ok := c[text]
	if !ok {
		l = labelOf(text)
		if len(c) < maxEntries {
			c[text] = l
		}
	}
	return l
}

// isDigest reports whether a kind identifies a file or a program, which is never the victim.
func isDigest(kind string) bool {
	// A kind is a digest if it accepts a hexadecimal string of one of the usual lengths.
	for _, digits := range []int{32, 40, 64, 128} {
		if _, ok := threat.ParseObservable(kind, strings.Repeat("0", digits)); ok && kind != "" {
			return true
		}
	}
	return false
}
