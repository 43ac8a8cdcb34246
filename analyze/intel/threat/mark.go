package threat

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// Red is the TLP (Traffic Light Protocol) label of data that must not be shared.
//
// A sharing mark is any text that says how far data may be shared, such as "TLP:AMBER" or "internal use only". The
// functions in this file convert marks to TLP labels, which are canonical strings such as "tlp:amber". An unrecognized
// mark is treated as Red.
const Red = "tlp:red"

// tlpByName maps the names of TLP levels, as normalized by lowerLetters, to their labels.
var tlpByName = func() map[string]string {
	all := map[string]string{}
	for label, names := range map[string]string{
		"tlp:clear":        "clear 透明 无色",
		"tlp:white":        "white 白 白色",
		"tlp:green":        "green 绿 绿色",
		"tlp:amber":        "amber yellow 黄 黄色 琥珀 琥珀色",
		"tlp:amber+strict": "amberstrict 黄严格 黄色严格 琥珀严格 琥珀色严格",
		Red:                "red 红 红色",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = label
		}
	}
	return all
}()

const (
	// noSharingPhrases forbid sharing wherever they occur in a text.
	noSharingPhrases = `(?:不得|不可|不能|不予|不宜|不准|不要|禁止|严禁|请勿|切勿|勿|不)(?:对外|向外|擅自|随意)?(?:共享|分享|外传|外发|外泄|公开|扩散)|` +
		`(?:不得|禁止|严禁|请勿|切勿)(?:对外|向外|擅自|随意)?(?:转发|传播)|不对外|内部(?:资料|使用|文件|掌握|参考|情报)|[仅只][限供](?:内部|本单位)|注意保密|(?:秘密|机密|绝密)[★级]`
	// restrictedTags forbid sharing only as a whole tag: 内部 (internal) is a mark, but 内部扫描 (internal scan) is not.
	restrictedTags = "红 红色 内部 内部级 秘密 机密 绝密 涉密 保密 敏感 工作秘密 商密 internal internaluseonly internalonly confidential secret restricted donotshare " +
		"donotdistribute notforsharing noshare nosharing"
	unrestrictedTags = "无 公开 可公开 共享 可共享 可以共享 允许共享 非密 不涉密 public none na unclassified"
)

var (
	noSharingPattern = lazyregexp.New(noSharingPhrases)
	// tlpInText matches a TLP mark in running text, and captures its level. The capture is empty if "TLP:" is followed
	// by a word that is not a known level.
	tlpInText = lazyregexp.New(`(?i)(?:^|` +
		`[^a-z0-9._/-])tlp(?:[ _-]?v?[12]\.0)?(?:[ :=_(\[【"-]*(red|amber[ +_-]*strict|amber|yellow|green|white|clear|红|黄|琥珀|绿|白)| *: *\pL)`)
	restrictedTagList   = strings.Fields(restrictedTags)
	unrestrictedTagList = strings.Fields(unrestrictedTags)
)

// lowerLetters returns only the letters of a text, in lower case: "TLP：Red" and "tlp 2.0 RED" both give "tlpred".
// usertext.Fold first converts full-width characters to ASCII, and removes invisible ones.
func lowerLetters(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, usertext.Fold(text))
}

// ParseMark parses a field that holds only a sharing mark, such as a TLP column, and returns its TLP label, or "" if
// sharing is not restricted. For an unrecognized text it returns Red and false.
func ParseMark(text string) (tlp string, understood bool) {
	letters := lowerLetters(text)
	tlp = tlpByName[strings.TrimPrefix(letters, "tlp")]
	switch {
	case tlp != "":
		return tlp, true
	case strings.Trim(usertext.Fold(text), " -/—") == "", slices.Contains(unrestrictedTagList, letters):
		return "", true
	}
	// Any other text gives Red, but it counts as understood only if it is a known way of forbidding sharing.
	forbidsSharing := slices.Contains(restrictedTagList, letters) || noSharingPattern.MatchString(letters)
	return Red, forbidsSharing
}

// MarkOfTag returns the TLP label for a tag, which is a keyword attached to a piece of intelligence. It returns "" if
// the tag is not a sharing mark. An overlong tag is searched as running text.
func MarkOfTag(tag string) string {
	if len(tag) > valueBytesMax {
		return MarkInText(tag)
	}
	letters := lowerLetters(tag)
	// A tag that begins with "tlp" is a mark if a known level follows, or if "tlp" is a word of its own.
	if rest, ok := strings.CutPrefix(letters, "tlp"); ok && (tlpByName[rest] != "" || !tlpStartsLongerWord(tag)) {
		if rest == "exchr" { // MISP's name for the Chatham House Rule, which hides the source and not the value
			return ""
		}
		tlp, _ := ParseMark(tag)
		return tlp
	}
	// 密级 means "classification level".
	if rest := strings.TrimPrefix(letters, "密级"); slices.Contains(restrictedTagList, rest) {
		return Red
	}
	return MarkInText(tag)
}

// tlpStartsLongerWord reports whether the "tlp" at the start of tag is part of a longer word, such as "TLPLoader".
func tlpStartsLongerWord(tag string) bool {
	tag = strings.ToLower(usertext.Fold(tag))
	return len(tag) > 3 && strings.HasPrefix(tag, "tlp") && tag[3] >= 'a' && tag[3] <= 'z'
}

// MarkInText returns the strictest TLP label that a title or a remark states, as "TLP:AMBER" or as a phrase like 不得外传
// (do not distribute). It returns "" if there is none.
func MarkInText(text string) (tlp string) {
	// The phrases that forbid sharing are Chinese, so text that is pure ASCII need not be searched for them.
	if strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		text = usertext.Fold(text)
		if noSharingPattern.MatchString(text) {
			return Red
		}
	}
	if !strings.Contains(strings.ToLower(text), "tlp") {
		return ""
	}
	for _, m := range tlpInText.FindAllStringSubmatch(text, -1) {
		// A TLP mark without a recognized level is treated as Red.
		if m[1] == "" {
			return Red
		}
		tlp = Stricter(tlp, tlpByName[lowerLetters(m[1])])
	}
	return tlp
}

// Stricter returns the stricter of two TLP labels.
func Stricter(a, b string) string {
	if tlpRank(b) > tlpRank(a) {
		return b
	}
	return a
}

// tlpRank returns a number that rises with the strictness of label. It is -1 for an empty or unknown label.
func tlpRank(label string) int {
	return slices.IndexFunc(tlpMarkings, func(m marking) bool { return m.label == label })
}
