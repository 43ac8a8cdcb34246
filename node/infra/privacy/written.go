package privacy

import (
	"bytes"
	"sort"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/personal"
	"fengsui/internal/lazyregexp"
)

// People write numbers in groups or in full width, and put names and passwords into sentences. To find these forms costs
// too much for every line that is stored, so they are found when a text is shown or leaves the site.

var (
	// A label that surely means a person takes any name. After "name" it must look like one.
	labelledName = lazyregexp.New(`(?i)(?:(姓名|联系人|举报人|申请人|申报人|负责人|当事人|经办人|收件人|\b(?:real_?name|full_?name|xm))|name)` +
		`\\?["']?\s*[:=：]\s*\\?["']?(\p{Han}[\p{Han}·]{1,11})`)
	spokenSecret = lazyregexp.New(`(?i)(?:(?:密码|口令)(?:已|被)?(?:重置|修改|更改|设置|初始化|改|设)?(?:为|是|成)?[:：]?\s*|` +
		`pass(?:word|wd|phrase) (?:is|was|(?:re)?set to|changed to):? +)["'“‘「]?([!#-&(-~]{6,64})`)
)

// personalKinds gives a passport's number the rule of an identity card's. It is read-only.
var personalKinds = map[personal.Kind]Kind{
	personal.Identity: Identity, personal.Passport: Identity, personal.Phone: Phone, personal.Card: Card,
}

// findWrittenForms adds the matches in the forms of this file. They may overlap earlier ones.
func (f *finder) findWrittenForms(text []byte) {
	f.findWrittenNumbers(text)
	hasChinese := bytes.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf && unicode.Is(unicode.Han, r) })
	if hasChinese {
		f.findLabelledNames(text)
	}
	if hasChinese || bytes.Contains(text, []byte("assw")) || bytes.Contains(text, []byte("assphrase")) {
		f.findSpokenSecrets(text)
	}
}

func (f *finder) findWrittenNumbers(text []byte) {
	narrow, origins := narrowDigits(text)
	for _, hit := range personal.FindByFormat(narrow) {
		m := match{kind: personalKinds[hit.Kind], from: hit.From, to: hit.To}
		if origins != nil {
			m.from, m.to = origins[m.from], origins[m.to]
		}
		if !f.overlapsMatch(m) {
			f.matches = append(f.matches, m)
		}
	}
}

// overlapsMatch looks only at the neighbours of m among the matches that were found first, which are in order.
func (f *finder) overlapsMatch(m match) bool {
	plain := f.matches[:f.plainMatches]
	i := sort.Search(len(plain), func(i int) bool { return plain[i].to > m.from })
	return i < len(plain) && plain[i].from < m.to
}

// narrowDigits returns text with ASCII for the full-width characters and wide spaces in numbers, and the offset in text
// of each byte and of the end. It returns text and nil if there are none.
func narrowDigits(text []byte) (narrow []byte, origins []int) {
	if !bytes.ContainsAny(text, "０１２３４５６７８９－\u00a0\u3000") {
		return text, nil
	}
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		switch {
		case r >= '０' && r <= '９', r == 'Ｘ', r == 'ｘ', r == '－':
			narrow = append(narrow, byte(r-'０'+'0'))
		case r == '\u00a0', r == '\u3000':
			narrow = append(narrow, ' ')
		default:
			narrow = append(narrow, text[i])
			size = 1
		}
		origins = append(origins, i)
		i += size
	}
	return narrow, append(origins, len(text))
}

func (f *finder) findLabelledNames(text []byte) {
	for _, at := range labelledName.FindAllStringSubmatchIndex(string(text), -1) {
		isSure, from, to := at[2] >= 0, at[4], at[5]
		if isSure || personal.IsName(text[from:to]) {
			f.matches = append(f.matches, match{kind: Person, from: from, to: to})
		}
	}
}

func (f *finder) findSpokenSecrets(text []byte) {
	for _, at := range spokenSecret.FindAllStringSubmatchIndex(string(text), -1) {
		secret := bytes.TrimRight(text[at[2]:at[3]], ".,;)")
		// A word, as in "the password is incorrect", has only letters. Other rules read an assignment and a placeholder.
		isWord := !bytes.ContainsFunc(secret, func(r rune) bool { return !unicode.IsLetter(r) && r != '-' })
		if !isWord && !isOneOf(secret[0], "=<*([{/") {
			f.addSecret(text, at[2], at[2]+len(secret))
		}
	}
}
