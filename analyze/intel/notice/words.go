package notice

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

// role is what words say about the value that they introduce.
type role uint8

const (
	noRole      role = iota
	hostile          // names the attacker's values
	suspect          // a verb or topic of an attack, which harmless values may follow too
	victim           // names the attacked party
	harmless         // calls something legitimate
	spared           // forbids a block
	reference        // announces advice or a source
	remedy           // announces a patch or a tool
	contact          // announces how to reach the issuer
	version          // announces a version
	fileName         // announces a file's name
	identifier       // announces a key or a serial number
	source           // the sender of traffic, who may be the attacker or an infected host
	destination      // the receiver of traffic
	kindOfHost       // only names a kind, such as "domain"
	kindOfFile       // only names a kind of digest
	filler           // says nothing
)

type phrase struct {
	text string
	role role
}

// impliesHost reports whether a phrase with another role, such as 攻击IP or 回连, also announces a host.
func (p phrase) impliesHost() bool {
	endsInKind := strings.HasSuffix(p.text, "ip") || strings.HasSuffix(p.text, "地址") || strings.HasSuffix(p.text, "域名")
	return endsInKind && p.role != filler || slices.Contains([]string{"回连", "回联", "外联", "外连", "连接", "c2"}, p.text)
}

func (p phrase) namesAddress() bool {
	singular := strings.TrimSuffix(p.text, "s")
	return strings.HasSuffix(singular, "ip") || strutil.ContainsAny(p.text, "地址", "address", "ipv4")
}

// indexPhrases returns the phrases by their first character, the longest first.
var indexPhrases = sync.OnceValue(func() map[rune][]phrase {
	index := map[rune][]phrase{}
	for role, list := range vocabulary {
		for _, text := range expandPhrases(list) {
			first, _ := utf8.DecodeRuneInString(text)
			index[first] = append(index[first], phrase{text, role})
		}
	}
	for _, phrases := range index {
		slices.SortFunc(phrases, func(a, b phrase) int {
			return cmp.Or(len(b.text)-len(a.text), int(a.role)-int(b.role))
		})
	}
	return index
})

// expandPhrases lists the phrases of an entry of the vocabulary.
func expandPhrases(list string) (all []string) {
	current := []string{""}
	for list = strings.NewReplacer("\n", "", "\t", "", `\,`, "\x00").Replace(list) + ","; list != ""; {
		var parts []string
		switch end := strings.IndexAny(list, "{,"); {
		case end > 0:
			parts, list = []string{list[:end]}, list[end:]
		case list[0] == ',':
			all, current, list = append(all, current...), []string{""}, list[1:]
			continue
		default:
			var group string
			group, list, _ = strings.Cut(list[1:], "}")
			parts = strings.Split(group, ",")
		}
		var longer []string
		for _, head := range current {
			for _, part := range parts {
				longer = append(longer, head+strings.ReplaceAll(part, "\x00", ","))
			}
		}
		current = longer
	}
	return all
}

// matchPhrase returns the longest phrase at the start of a text in lower case.
func matchPhrase(s string) phrase {
	first, _ := utf8.DecodeRuneInString(s)
	for _, p := range indexPhrases()[first] {
		n := len(p.text)
		if strings.HasPrefix(s, p.text) && (n == len(s) || !isAlnum(s[n-1]) || !isAlnum(s[n])) {
			return p
		}
	}
	return phrase{}
}

// wording is the meaning of a few words.
type wording struct {
	first, last  role   // of the phrases that have a role; the last is nearest to a value that follows
	gap          int    // the unknown words after the last role: a Chinese character counts 1, a Latin word 2
	roles        uint32 // a bit for each role that occurs
	isSiteLabel  bool   // it is a heading such as 网站域名, which names a victim unless the sites are hostile
	namesAddress bool
	digestKind   string // the last algorithm that is named
}

func (w wording) has(roles ...role) bool {
	return slices.ContainsFunc(roles, func(r role) bool { return w.roles&(1<<r) != 0 })
}

func (w wording) namesKind() bool { return w.has(kindOfHost, kindOfFile) }

// hasMeaning reports whether any of the words is known and more than a filler.
func (w wording) hasMeaning() bool { return w.roles&^(1<<filler) != 0 }

func (w wording) namesOtherThing() bool { return w.gap > 0 && !w.namesKind() && !w.has(hostile) }

func (w wording) hasRoleWithin(gapMax int) bool { return w.last != noRole && w.gap <= gapMax }

// callsHarmless accepts "legitimate program that loads the trojan", but not "trojan that looks legitimate".
func (w wording) callsHarmless() bool {
	return w.first == harmless || w.last == harmless && !w.has(hostile)
}

func readWording(text string) (w wording) {
	s := removeChineseSpaces(strings.ToLower(text))
	for s != "" {
		r, size := utf8.DecodeRuneInString(s)
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			s = s[size:]
			continue
		}
		if p := matchPhrase(s); p.role != noRole {
			w.addPhrase(p)
			size = len(p.text)
		} else if word := countLeading(s, isAlnum); word > 0 {
			size = word
			if !isNumber(s[:word]) {
				w.gap += 2
			}
		} else {
			w.gap++
		}
		s = s[size:]
	}
	return w
}

func (w *wording) addPhrase(p phrase) {
	isAboutSubject := w.has(kindOfHost) && slices.Contains([]string{"涉及ip", "涉及域名", "涉及url"}, p.text)
	w.roles |= 1 << p.role
	if p.impliesHost() {
		w.roles |= 1 << kindOfHost
	}
	w.namesAddress = w.namesAddress || p.namesAddress()
	switch {
	case p.role == kindOfFile:
		if kind := strings.NewReplacer("文件", "", "-", "").Replace(p.text); digestLengths[kind] > 0 {
			w.digestKind = kind
		}
	case p.role == kindOfHost, p.role == filler:
	// These only complete the phrase before them, as in 补丁下载, "malicious file" and "legitimate traffic".
	case p.role == suspect && w.gap <= firmGapMax && w.last.isAnyOf(hostile, reference, remedy, contact, spared),
		p.role == suspect && w.gap == 0 && w.last == harmless,
		// In C2服务器涉及IP, the subject says whose addresses they are.
		isAboutSubject && w.last == hostile && w.gap <= nearGapMax,
		p.role == fileName && w.gap <= nearGapMax && w.last.isAnyOf(harmless, remedy):
		w.gap = 0
	default:
		w.first, w.last, w.gap = cmp.Or(w.first, p.role), p.role, 0
	}
}

// removeChineseSpaces removes the spaces next to Chinese characters, which typesetting adds within phrases.
func removeChineseSpaces(s string) string {
	if !strings.Contains(s, " ") || !strings.ContainsFunc(s, isHan) {
		return s
	}
	var b strings.Builder
	previous := ""
	for word := range strings.FieldsSeq(s) {
		if previous != "" && previous[len(previous)-1] < utf8.RuneSelf && word[0] < utf8.RuneSelf {
			b.WriteByte(' ')
		}
		b.WriteString(word)
		previous = word
	}
	return b.String()
}

// isKnownWord reports whether a Latin word is in the vocabulary.
func isKnownWord(word string) bool {
	word = strings.ToLower(strings.TrimRight(word, ".:"))
	return word != "" && matchPhrase(word).text == word
}

// keepTail returns at most the last n bytes of s, in whole characters.
func keepTail(s string, n int) string {
	at := max(0, len(s)-n)
	for at < len(s) && !utf8.RuneStart(s[at]) {
		at++
	}
	return s[at:]
}

// keepHead returns at most the first n bytes of s, in whole characters.
func keepHead(s string, n int) string {
	n = min(n, len(s))
	for n > 0 && n < len(s) && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}
