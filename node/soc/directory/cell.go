package directory

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
)

// The functions in this file normalize hand-written table cells where the meaning is unambiguous. Other text is left
// for the column's parser to reject.

// placeholders are texts that people put in a cell that has no value.
var placeholders = []string{
	"-", "--", "—", "——", "–", "/", "\\", "无", "暂无", "没有", "未知", "不详", "待定", "不涉及", "空", "n/a", "none", "null",
}

// isPlaceholder reports whether an imported cell holds only a placeholder, and so counts as empty. An entry is one
// record of the directory, such as a unit or an asset. c is the field of the entry into which the cell is being
// imported, and holds the entry's current value.
func (c column) isPlaceholder(cell string) bool {
	// A placeholder text counts as a real value in three cases:
	//
	// First, it fills a required column that would otherwise stay empty. This does not apply to the name column.
	//
	// Second, it means "no" in the yes/no column cii (critical information infrastructure).
	//
	// Third, the entry already stores exactly this text.
	fillsRequiredColumn := c.required && c.name != "name" && !c.isFilled()
	// Fold converts full-width characters to ASCII, and removes invisible marks and outer spaces.
	meansNo := c.name == "cii" && synonyms[usertext.Fold(cell)] == no
	alreadyStored := slices.Contains(c.values(), cell)
	if fillsRequiredColumn || meansNo || alreadyStored {
		return false
	}
	return slices.Contains(placeholders, strings.ToLower(usertext.Fold(cell)))
}

// isFilled reports whether the entry's value in this column differs from the default. The default is General for the
// column importance, and otherwise empty or false.
func (c column) isFilled() bool {
	switch f := c.field.(type) {
	case *[]string:
		return len(*f) > 0
	case *string:
		return *f != "" && (c.name != "importance" || *f != General)
	}
	// The remaining type is *bool, whose value is written as yes or no.
	return slices.Contains(c.values(), yes)
}

// normalizeText removes invisible characters and unusual spaces, and keeps the spaces between words.
func normalizeText(text string) string {
	// FoldName normalizes a name for display. It would remove the spaces between Chinese words, so it is applied to
	// each word separately. A text without spaces is a single word.
	if !strings.ContainsFunc(text, func(r rune) bool { return r == ' ' || r == '\u00a0' || r == '\u3000' }) {
		return usertext.FoldName(text)
	}
	var words []string
	for word := range strings.FieldsSeq(text) {
		word = usertext.FoldName(word)
		if word != "" {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}

var punctuationReplacer = strings.NewReplacer("。", ".", "｡", ".", "．", ".", "—", "-", "–", "-", "‑", "-", "−", "-")

// normalizeASCII normalizes text that should be ASCII, such as an address or a number. It converts full-width
// characters and Chinese punctuation.
func normalizeASCII(text string) string { return punctuationReplacer.Replace(usertext.Fold(text)) }

func normalizeMail(text string) string { return strings.TrimPrefix(normalizeASCII(text), "mailto:") }

var (
	spacedSeparator = lazyregexp.New(` *([./~-]) *`)
	trailingRemark  = lazyregexp.New(` *\([^0-9():]*\)$`) // such as (内网)
)

// normalizeIPText cleans up an address or a network. It removes a trailing remark in parentheses, and the spaces around
// separators.
func normalizeIPText(text string) string {
	text = normalizeASCII(text)
	if strings.ContainsAny(text, " (") {
		text = trailingRemark.ReplaceAllString(text, "")
		return spacedSeparator.ReplaceAllString(text, "$1")
	}
	return text
}

// normalizeAddress normalizes an IP address. It removes a prefix length, as in 10.1.2.3/24. It leaves a network such as
// 10.1.2.0/24 unchanged, so that the parser rejects it.
func normalizeAddress(text string) string {
	text = normalizeIPText(text)
	if strings.Contains(text, "/") {
		// The text names a host if the prefix covers one address, or if any of its host bits is set.
		if p, err := uservalue.ParsePrefix(text); err == nil && (p.IsSingleIP() || p != p.Masked()) {
			return p.Addr().String()
		}
	}
	return text
}

// expandNetwork returns the CIDR networks of a network or a range, and any other text as it is. An address alone stays
// too, and is then refused, because its mask has probably been left out.
func expandNetwork(text string) []string {
	cleaned := normalizeIPText(text)
	network, err := uservalue.ParseNetwork(cleaned)
	if err != nil || netrange.Parse(cleaned).IsValid() {
		return []string{cleaned}
	}
	var list []string
	for _, p := range widenHostRange(network).Prefixes() {
		list = append(list, p.String())
	}
	return list
}

// widenHostRange converts the range of all hosts of a /24 or wider network, such as .1 to .254, to that network.
func widenHostRange(hosts uservalue.Network) uservalue.Network {
	if !hosts.First().Is4() {
		return hosts
	}
	first := hosts.First().As4()
	last := hosts.Last().As4()
	if first[3] > 1 || last[3] < 254 {
		return hosts
	}
	first[3] = 0
	last[3] = 255
	if whole := uservalue.NewRange(netip.AddrFrom4(first), netip.AddrFrom4(last)); whole.Prefix().IsValid() {
		return whole
	}
	return hosts
}

var (
	areaCode  = lazyregexp.New(`^(\+86 ?)?\((0?[0-9]{2,3})\)[ -]?`)
	extension = lazyregexp.New(`(?i) *\(?(?:转|转分机|分机|分机号|ext\.?|x):? *([0-9]{1,6})\)?$`)

	// dialableNumber matches the digits of one phone number: mobile, with an area code, local or short, a service
	// number, or international.
	dialableNumber = lazyregexp.New(`^(?:(?:\+86|0086|86)?(?:1[0-9]{10})|(?:(?:\+86|0086|86)0?|0)(?:(?:10|2[0-9])[0-9]{8}|[3-9][0-9]{9,10})|` +
		`[2-9][0-9]{2,7}|1[0-9]{2,5}|[48]00[0-9]{7}|(?:\+|00)(?:[1-79][0-9]|8[0-57-9])[0-9]{5,13})$`)
)

// normalizePhone returns a phone number without spaces. It returns "" for two numbers, for too few digits, and for an
// extension that could be mistaken for part of the number.
func normalizePhone(text string) string {
	text = strings.Replace(normalizeASCII(text), "(+86)", "+86", 1)
	text = trailingRemark.ReplaceAllString(text, "")
	text = areaCode.ReplaceAllString(text, "$1$2-") // (020) becomes 020-
	text = extension.ReplaceAllString(text, "-$1")  // ext. 801 becomes -801
	// phonePattern must match the whole text, so this yields "" unless only digits, hyphens and a leading + remain.
	text = phonePattern.FindString(strings.ReplaceAll(text, " ", ""))
	// Accept the text as a whole, or as a number followed by a hyphen and an extension of up to six digits.
	const minNumberLength, maxExtensionDigits = 7, 6
	isDialable := func(number string) bool { return dialableNumber.MatchString(strings.ReplaceAll(number, "-", "")) }
	if isDialable(text) {
		return text
	}
	hyphen := strings.LastIndexByte(text, '-')
	mayHaveExtension := hyphen >= minNumberLength && len(text[hyphen+1:]) <= maxExtensionDigits
	if mayHaveExtension && isDialable(text[:hyphen]) {
		return text
	}
	return ""
}

// synonyms maps common words to the stored enum values. The levels 1 to 5 are the security grades of China's classified
// protection scheme (等级保护). FiledLeader and FiledResponder are the roles in which a person is registered with the
// sites above.
var synonyms = func() map[string]string {
	all := map[string]string{}
	for value, words := range map[string]string{
		yes:                 "y true 1 √ ✓ ✔ ☑ 是的 属于 有",
		no:                  "n false 0 × ✗ ✘ x ☐ □ 不是 不属于 非 无 不涉及",
		General:             "普通 一般资产 一般系统 不重要 低 中 中等 未定级 normal low medium",
		Important:           "重要资产 重要系统 高 high",
		EspeciallyImportant: "非常重要 极其重要 极重要 核心 核心资产 核心系统 关键 极高 很高 critical especiallyimportant",
		"zh":                "汉语 简体中文 chinese zh-cn",
		"en":                "英语 english en-us",
		FiledLeader:         "第一责任人 直接责任人 责任人 分管领导 安全负责人 网络安全负责人",
		FiledResponder:      "联络人 联系人 应急联络员 应急联系人 contact",
		"state_secret":      "涉密 statesecret",
		"sensitive":         "敏感信息 敏感数据 敏感",
		"key_data":          "keydata",
	} {
		for word := range strings.FieldsSeq(words) {
			all[word] = value
		}
	}
	// Levels 1 to 5 map to an importance, in Arabic or Chinese numerals.
	for i, value := range []string{General, General, Important, EspeciallyImportant, EspeciallyImportant} {
		for _, n := range []string{fmt.Sprint(i + 1), string([]rune("一二三四五")[i])} {
			for _, form := range []string{"%s级", "第%s级", "等保%s级", "等保第%s级", "level%s"} {
				all[fmt.Sprintf(form, n)] = value
			}
		}
	}
	return all
}()

// normalizeChoice maps a common word to its stored enum value. The column's parser rejects values that belong to other
// columns.
func normalizeChoice(text string) string {
	// U+FE0F may follow a check mark, to display it as an emoji.
	word := strings.ReplaceAll(strings.TrimSuffix(normalizeName(text), "\ufe0f"), " ", "")
	if value, ok := synonyms[word]; ok {
		return value
	}
	return word
}
