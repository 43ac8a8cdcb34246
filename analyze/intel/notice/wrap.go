package notice

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// verdict says whether a value goes on across a line break.
type verdict int

const (
	separate verdict = iota
	doubtful
	joined
)

// lineBreak is the place between two lines that are not blank.
type lineBreak struct {
	before         string // the paragraph so far
	above          string // the same, but also from the lines above it
	previous, next line
	isAfterBlank   bool
	isFull, isHard bool // the previous line reaches the margin; the page breaks words there
}

func (b lineBreak) isHardFull() bool { return b.isFull && b.isHard }

func isValueByte(c byte) bool {
	return isAlnum(c) || strings.IndexByte(defangedSigns+".-_:/@?=&%#~+*", c) >= 0
}

// evaluateWithFollowing also tries the lines below, since a narrow cell may break a value several times. It returns how
// many of them belong to the value.
func (b lineBreak) evaluateWithFollowing(following []line) (result verdict, count int) {
	const piecesMax, fragmentBytesMin = 6, 8
	after := b.next.text
	result = b.evaluate(after)
	if result != separate || b.previous.width < b.next.width {
		return result, 0
	}
	for i, l := range following[:min(piecesMax, len(following))] {
		isFragment := countLeading(after, isValueByte) == len(after) && len(after) >= fragmentBytesMin
		if !isFragment || isWholeValue(after) || l.text == "" || isWholeValue(l.text) {
			break
		}
		after += l.text
		if b.evaluate(after) == joined {
			return joined, i + 1
		}
	}
	return separate, 0
}

// halves are the words on both sides of a line break.
type halves struct {
	head, tail         string // the two parts of the value that joining would give
	lead, rest         string // the text around it
	lastWord, nextWord string // the runs of a value's characters at the break, as they were written
	whole              value
	isHead, isTail     bool // the part is a value by itself
	expectsValue       bool // the words before it announce a value
	isHeadAlone        bool // at most a bullet precedes it
	isInEnglishWords   bool
}

// findHalves returns the value that would span the break, if there is one.
func (b lineBreak) findHalves(after string) (h halves, ok bool) {
	start := len(b.before)
	for start > 0 && isValueByte(b.before[start-1]) {
		start--
	}
	h.lastWord = b.before[start:]
	h.nextWord = after[:countLeading(keepHead(after, valueBytesMax), isValueByte)]
	if h.lastWord == "" || h.nextWord == "" || isRow(b.previous.text) && (isRow(after) || b.isAfterBlank) {
		return h, false
	}
	text := restoreSigns(h.lastWord + h.nextWord)
	junction := len(h.lastWord)
	values := findValues(text)
	i := slices.IndexFunc(values, func(v value) bool { return v.start < junction && v.end > junction })
	if i < 0 || values[i].fault != "" {
		return h, false
	}
	h.whole = values[i]
	h.head, h.tail = text[h.whole.start:junction], text[junction:h.whole.end]
	h.lead, h.rest = keepTail(b.before[:start+h.whole.start], contextBytes), after[len(h.tail):]
	h.isHead, h.isTail = isWholeValue(h.head), isWholeValue(h.tail)
	lead := strings.TrimRight(h.lead, " ")
	h.expectsValue = announcesValue(lead)
	h.isHeadAlone = strings.Trim(lead, "-*•") == ""
	h.isInEnglishWords = lead != h.lead && lead != "" && isLetter(lead[len(lead)-1])
	return h, true
}

// announcesValue reports whether words end in a label, in the comma of a list of values, or in a wildcard.
func announcesValue(lead string) bool {
	w := readWording(cutAfterLast(lead, "，", "。", "；"))
	if w.hasMeaning() && w.gap == 0 || strings.HasSuffix(lead, "、") || strings.HasSuffix(lead, "*.") {
		return true
	}
	return strings.ContainsAny(keepTail(lead, charBytes), ",，；;（(") && HasValue(lead)
}

// evaluate decides whether the word before the break and the first word of after are one value.
func (b lineBreak) evaluate(after string) verdict {
	h, ok := b.findHalves(after)
	switch {
	case !ok:
		return separate
	case h.whole.isDigest():
		return b.evaluateDigest(h)
	case b.hasItemNumber(h), h.isFollowedByOther():
		return separate
	case h.isAfterURL():
		return b.evaluatePath(h)
	case h.isTail:
		return b.evaluateBeforeValue(h)
	case h.isHead || isWholeValue(strings.TrimRight(h.head, ".:-")):
		return b.evaluateAfterValue(h)
	case h.isBetweenSentences():
		return separate
	}
	return joined
}

// hasItemNumber reports whether one of the halves is the number of an item.
func (b lineBreak) hasItemNumber(h halves) bool {
	isHeadNumber := h.isHeadAlone && isNumber(strings.TrimSuffix(h.head, "."))
	return b.next.isNumbered && isDigit(h.tail[0]) || b.previous.isNumbered && isHeadNumber
}

var leadingDate = lazyregexp.New(`^(?:20\d\d[-/.]\d\d?[-/.]\d|\d\d?/\d\d?[ /]|\d\d?:\d\d[: ])`)

// isFollowedByOther reports whether the head is complete, and the tail begins another value or a date.
func (h halves) isFollowedByOther() bool {
	if isNetwork(h.head) && !isDigit(h.tail[0]) {
		return true
	}
	if !h.isHead {
		return false
	}
	beginsLongerValue := !h.isTail && len(h.tail) < len(h.nextWord) && isWholeValue(h.nextWord)
	return beginsLongerValue || leadingDate.MatchString(keepHead(h.tail+h.rest, phraseBytes))
}

func (h halves) isAfterURL() bool {
	return h.whole.Kind == threat.URL && strings.Contains(h.head, "/") && isWholeValue(strings.TrimRight(h.head, ".?:"))
}

// isBetweenSentences reports whether one sentence ends, and the next begins with a word such as "It".
func (h halves) isBetweenSentences() bool {
	word, hasStop := strings.CutSuffix(h.head, ".")
	endsSentence := hasStop && isEnglishWord(word) && !strings.Contains(h.lastWord, defangedDot)
	beginsSentence := isEnglishWord(strings.ToLower(h.tail)) && (strings.HasPrefix(h.rest, " ") || hasCapital(h.tail))
	return endsSentence && beginsSentence
}

func isEnglishWord(s string) bool {
	return s != "" && countLeading(s, isLetter) == len(s) && s[1:] == strings.ToLower(s[1:])
}

func hasCapital(s string) bool { return s != strings.ToLower(s) }

func (b lineBreak) evaluateDigest(h halves) verdict {
	namedKind := readWording(b.above).digestKind
	if !h.isHead || !h.isTail {
		isBesideNumber := (h.isHead || h.isTail) && (isNumber(h.head) || isNumber(h.tail))
		if isBesideNumber && namedKind != h.whole.Kind {
			return separate // A date or a size stands next to a digest.
		}
		return joined
	}
	// Two halves of a SHA-256 look like two MD5s.
	switch {
	case digestLengths[namedKind] == len(h.whole.Value) && !b.mayListMD5(h, namedKind):
		return joined
	case b.isHardFull() && h.expectsValue && namedKind == "" && strutil.HasAnyPrefix(h.rest, "、", "，", "。"):
		return joined // In a sentence, a comma would stand between two digests.
	case b.isFull && !h.isHeadAlone && namedKind == "":
		return doubtful
	}
	return separate
}

// mayListMD5 reports whether the text above names MD5 as well, and the nearest label does not rule it out.
func (b lineBreak) mayListMD5(h halves, namedKind string) bool {
	if !h.isHeadAlone || !strings.Contains(strings.ToLower(b.above), "md5") {
		return false
	}
	label := cutAfterLast(strings.TrimSuffix(b.above, "\n"+b.previous.text), "\n")
	return readWording(label).digestKind != namedKind || strings.Contains(strings.ToLower(label), "md5")
}

// evaluateBeforeValue decides on a break that a whole value follows.
func (b lineBreak) evaluateBeforeValue(h halves) verdict {
	word := strings.TrimSuffix(h.head, ".")
	ending := cutLastLabel(word)
	switch {
	case word != h.head && usualEndings()[ending] && isWholeValue(word): // The dot may be a full stop.
		return doubtIf(b.isHardFull() || strings.HasPrefix(h.rest, "、"))
	case h.isHead:
		isComplete := usualEndings()[ending] || isAddress(h.head)
		isWithinList := strings.HasSuffix(h.lead, "、") || strings.HasPrefix(h.rest, "、")
		return doubtIf(!isComplete && (b.isFull || isWithinList))
	case isNumber(h.head):
		return b.evaluateLeadingNumber(h)
	case urlScheme.MatchString(h.head) && !isWholeValue(word): // The URL still lacks the end of its host.
		return joined
	case h.isHeadOwnWord(word):
		return separate
	case strings.HasSuffix(h.head, "-"), word == "www", strings.Contains(word, "."):
		return joined
	case h.expectsValue && !h.isInEnglishWords:
		return joined
	}
	isOddWord := h.isInEnglishWords && h.expectsValue && !isEnglishWord(word)
	isAfterChinese := !strutil.IsASCII(keepTail(h.lead, charBytes))
	return doubtIf(h.isHeadAlone || b.isHardFull() || isOddWord || isAfterChinese || strings.HasSuffix(h.lead, "("))
}

func doubtIf(isDoubtful bool) verdict {
	if isDoubtful {
		return doubtful
	}
	return separate
}

// evaluateLeadingNumber decides whether "1" and "45.33.10.7" are 145.33.10.7.
func (b lineBreak) evaluateLeadingNumber(h halves) verdict {
	last, _ := utf8.DecodeLastRuneInString(h.lead)
	isPort := strings.HasSuffix(strings.TrimRight(h.lead, ": "), "端口")
	isInSentence := isHan(last) && !b.isAfterBlank // A heading such as 样本2 ends in a number too.
	isAnnounced := h.expectsValue && (!b.isAfterBlank || !isHan(last))
	if (isAnnounced || isInSentence) && !h.isHeadAlone && !h.isInEnglishWords && !isPort {
		return joined
	}
	isFirstRow := h.head == "1" && strings.Contains(b.above, "序号")
	return doubtIf(h.isHeadAlone && !isFirstRow || b.isHardFull())
}

// shortWordBytesMax is the length up to which a word, such as "in", may be a piece of a value by chance.
const shortWordBytesMax = 2

func isLongKnownWord(word string) bool { return len(word) > shortWordBytesMax && isKnownWord(word) }

// isHeadOwnWord reports whether the head means something alone: as a label, a name, a file, a digest or a number.
func (h halves) isHeadOwnWord(word string) bool {
	ending := cutLastLabel(word)
	isShortLabel := ending == "c2" || ending == "ip" || isKnownWord(ending) && (!h.expectsValue || h.isInEnglishWords)
	isLabel := (isLongKnownWord(ending) || isShortLabel) && !strings.Contains(word, "-")
	isFile := ending != word && isFileEnding(ending)
	isDigest := isHex(word) && len(word) >= digestDigitsMin
	isDate := strings.Trim(word, "0123456789.-:") == "" && !h.expectsValue
	return isLabel || hasCapital(word) || isFile || isDigest || isDate || isAddress(word)
}

// measureWord matches what makes a number a count or a date.
var measureWord = lazyregexp.New(`^ ?[年月日个台次条家起时分秒号份项]`)

// evaluateAfterValue decides on a break that a whole value precedes, and a fragment follows.
func (b lineBreak) evaluateAfterValue(h halves) verdict {
	isWithinList := strings.HasSuffix(h.lead, "、") || strings.HasSuffix(h.head, ":")
	switch {
	case b.beginsOtherText(h):
		return separate
	case !isNumber(h.tail), b.isHardFull() && h.rest != "":
		return joined
	case h.isTailLikeItemNumber():
		return doubtIf(h.tail != "1") // A list of one item has the number 1.
	case h.rest == "" && !b.isFull && !isWithinList, strings.HasPrefix(h.rest, " "):
		return doubtful
	}
	return joined
}

// beginsOtherText reports whether the tail begins an item, a count, a sentence or the path of a file.
func (b lineBreak) beginsOtherText(h halves) bool {
	isItem := isListItem(b.next.text) && !isDigit(h.tail[0])
	isCount := measureWord.MatchString(keepHead(h.rest, phraseBytes))
	isCapitalized := isLetter(h.tail[0]) && hasCapital(h.tail) && !hasCapital(h.head)
	isSentence := strings.HasSuffix(h.head, ".") && strings.HasPrefix(h.rest, " ") && isKnownWord(h.tail)
	isPath := h.tail[0] == '/' && h.whole.Kind == threat.URL && !b.isFull && h.isHeadAlone
	return isItem || isCount || isCapitalized || isSentence || isPath
}

// isTailLikeItemNumber recognises forms such as "2) …" and "2、域名".
func (h halves) isTailLikeItemNumber() bool {
	if title, ok := strings.CutPrefix(h.rest, "、"); ok {
		return startsWithHan(title)
	}
	return len(h.rest) > 1 && strutil.HasAnyPrefix(h.rest, "\t", ".", ")")
}
