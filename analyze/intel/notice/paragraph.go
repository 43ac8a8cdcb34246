package notice

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// paragraph is a line together with the lines onto which it was wrapped.
type paragraph struct {
	text         string // its signs are restored
	marked       string // the same, with the marks of defanged signs
	pieces       []piece
	doubts       []int // the offsets, in order, at which a value may or may not go on
	isAfterBlank bool
}

// piece says that a line begins at an offset of a paragraph.
type piece struct{ at, number int }

func (p paragraph) findLine(at int) int {
	i, isStart := slices.BinarySearchFunc(p.pieces, at, func(p piece, at int) int { return p.at - at })
	if !isStart {
		i--
	}
	return p.pieces[i].number
}

// touchesDoubt reports whether a doubtful line break lies within a value or next to it.
func (p paragraph) touchesDoubt(v value) bool {
	i, _ := slices.BinarySearch(p.doubts, v.start-1)
	return i < len(p.doubts) && p.doubts[i] <= v.end+1
}

// joinLines undoes the line breaks of a page. It returns nil if ctx ends.
func joinLines(ctx context.Context, lines []line) (paragraphs []paragraph) {
	lines = dropPageMargins(lines)
	fixSplitSigns(lines)
	page := measureLayout(lines)
	var current paragraph
	var text []byte
	var previous line
	above := "" // the end of the text so far, across paragraphs
	flush := func() {
		if len(text) > 0 {
			current.marked = string(text)
			current.text = restoreSigns(current.marked)
			paragraphs = append(paragraphs, current)
		}
		current, text = paragraph{}, text[:0]
	}
	isAfterBlank, owed := false, 0
	for i, l := range lines {
		if ctx.Err() != nil {
			return nil
		}
		if l.text == "" {
			isAfterBlank = true
			continue
		}
		isAfterBlank = isAfterBlank && !l.isPageStart
		b := lineBreak{
			before: string(text[max(0, len(text)-valueBytesMax):]), above: above, previous: previous, next: l,
			isFull: page.isFull(previous) && !isAfterBlank, isHard: page.isHard, isAfterBlank: isAfterBlank,
		}
		result := joined
		if owed == 0 {
			result, owed = b.evaluateWithFollowing(lines[i+1:])
		} else {
			owed--
		}
		switch {
		case result == joined:
		case result == doubtful && !isAfterBlank:
			current.doubts = append(current.doubts, len(text))
			text = append(text, ' ')
		case !isAfterBlank && b.continuesSentence():
			if !b.splitsPhrase() && text[len(text)-1] < utf8.RuneSelf && l.text[0] < utf8.RuneSelf {
				text = append(text, ' ')
			}
		default:
			flush()
			current.isAfterBlank = isAfterBlank
			above += "\n"
		}
		current.pieces = append(current.pieces, piece{len(text), l.number})
		text = append(text, l.text...)
		above = keepTail(above+l.text, contextBytes)
		if result == joined && len(current.pieces) > 1 {
			l.isNumbered = false
		}
		previous, isAfterBlank = l, false
	}
	flush()
	return paragraphs
}

var (
	listItem = lazyregexp.New(`^(?:[-*•·●■◆>]+ |[•·●■◆]|#|[一二三四五六七八九十]+[、.]|[（(][一二三四五六七八九十\d]+[）)]|` +
		`\d{1,3}(?:[、)）]|\.(?:\D|$))|\[\d+\])`)
	decimalHeading = lazyregexp.New(`^\d(?:\.\d{1,2}){1,3} \p{Han}{2,10}$`)
	keyedLine      = lazyregexp.New(`^[^:，。；、（）]{1,16}:(?:[^/]|$)`)
)

func isListItem(s string) bool { return listItem.MatchString(keepHead(s, phraseBytes)) }

// isKeyed reports whether a line begins with a short label and a colon.
func isKeyed(s string) bool {
	const keyBytesMax = 80
	return keyedLine.MatchString(keepHead(s, keyBytesMax))
}

// continuesSentence reports whether the next line goes on with the sentence of the previous one.
func (b lineBreak) continuesSentence() bool {
	before, after := b.previous.text, b.next.text
	if b.before == "" || isRow(before) || isRow(after) || areAlikeRows(before, after) {
		return false
	}
	last, _ := utf8.DecodeLastRuneInString(before)
	first, _ := utf8.DecodeRuneInString(after)
	beginsItem := isListItem(after) && (b.next.isNumbered || !isDigit(after[0]))
	isInBrackets := strings.LastIndex(before, "（") > strings.LastIndex(before, "）")
	switch {
	case beginsItem, strings.HasPrefix(before, "#"), !b.isFull && decimalHeading.MatchString(before):
		return false
	case strings.ContainsRune("，。、；）:", first), strings.ContainsRune("，（", last), b.splitsPhrase():
		return true
	case strings.ContainsRune("。:；;!?.", last):
		return false
	case first == '（', isInBrackets, last == '、':
		return true
	case b.beginsEntry(), isSpacedHeader(before), (isSpacedRow(before) || isCommaRow(before)) && !b.isHardFull():
		return false
	case b.isFull && !isWholeValue(before):
		return true
	}
	isWithinWords := isHan(first) || isHan(last) || unicode.IsLower(first) && isLetter(before[len(before)-1])
	return isWithinWords && isProse(b.before) || b.completesStatement()
}

func isSpacedHeader(text string) bool {
	t, ok := readHeader(text)
	return ok && len(t.columns) >= sureColumnsMin && len(t.listValueColumns()) > 0 && !strings.ContainsAny(text, "，,")
}

// isSpacedRow recognises a row that begins and ends with a value, and has only spaces between its cells.
func isSpacedRow(text string) bool {
	first, _, hasCells := strings.Cut(text, " ")
	return hasCells && !strings.ContainsAny(text, "，。、,") && isWholeValue(first) && endsWithValue(text)
}

// isCommaRow recognises a row of a CSV table that ends with a value.
func isCommaRow(text string) bool {
	return strings.Count(text, ",") >= sureColumnsMin && !strutil.ContainsAny(text, "，", "。", ", ") && endsWithValue(text)
}

// areAlikeRows recognises two rows of a table whose cells have only commas or spaces between them.
func areAlikeRows(before, after string) bool {
	if strings.Contains(before+after, "。") || strings.Contains(before+after, ", ") {
		return false
	}
	commas := strings.Count(before, ",")
	if strings.ContainsAny(before+after, "，、") { // They may stand within a cell, but it takes more cells to be sure.
		return commas >= sureColumnsMin && commas == strings.Count(after, ",")
	}
	if commas >= sureColumnsMin-1 {
		return commas == strings.Count(after, ",")
	}
	// English sentences have spaces too, but rarely begin two lines with a value.
	first, _, hasCells := strings.Cut(before, " ")
	next, _, _ := strings.Cut(after, " ")
	return hasCells && isWholeValue(first) && isWholeValue(next)
}

// beginsEntry reports whether the next line is a value, a heading or a field of its own.
func (b lineBreak) beginsEntry() bool {
	before, after := b.previous.text, b.next.text
	isComplete := !strings.Contains(before, "，") || endsWithValue(before)
	if isKeyed(after) && !b.isHardFull() && isComplete {
		return true
	}
	if b.isFull {
		return false
	}
	if isKeyed(before) && endsWithValue(before) && !strutil.HasAnyPrefix(after, "和", "及", "或", "等", "以及") {
		return !strings.Contains(before, "，")
	}
	if isWholeValue(after) { // It goes on with the previous line only if that ends in a label.
		return readWording(keepTail(before, labelBytesMax)).gap > 0
	}
	isHeading := len(after) <= labelBytesMax && !strings.ContainsAny(after, "，。")
	return isHeading && endsWithValue(before) && !HasValue(after)
}

func isProse(text string) bool {
	const spacesMin = 6
	return strings.ContainsAny(text, "，。") || strings.Count(text, " ") >= spacesMin && !isListItem(text)
}

// completesStatement reports whether the next line ends a Chinese sentence about a value, which the previous began.
func (b lineBreak) completesStatement() bool {
	before, after := b.previous.text, b.next.text
	if !strings.ContainsAny(after, "，。") || isKeyed(after) || isListItem(before) || isWholeValue(before) {
		return false
	}
	before = keepTail(before, contextBytes)
	return HasValue(before) || readWording(before).last != noRole && HasValue(keepHead(after, clauseBytes))
}

func endsWithValue(text string) bool {
	text = restoreSigns(keepTail(text, contextBytes))
	values := findValues(text)
	return len(values) > 0 && values[len(values)-1].end == len(text)
}

// splitsPhrase reports whether the break lies within a phrase of the vocabulary, as in 请勿 and 封禁.
func (b lineBreak) splitsPhrase() bool {
	head := strings.ToLower(keepTail(b.before, phraseBytes))
	text := head + strings.ToLower(keepHead(b.next.text, phraseBytes))
	for at := range head {
		if isWithinWord := at > 0 && isAlnum(head[at-1]) && isAlnum(head[at]); isWithinWord {
			continue
		}
		p := matchPhrase(text[at:])
		if at+len(p.text) <= len(head) {
			continue
		}
		// In English, a break at a space may give another word by chance.
		if !strutil.IsASCII(p.text) || !isKnownWord(head[at:]) && !isWholeValue(b.previous.text) {
			return true
		}
	}
	return false
}

// cutAfterLast returns what follows the last of the signs in s, or all of s.
func cutAfterLast(s string, signs ...string) string {
	for _, sign := range signs {
		if at := strings.LastIndex(s, sign); at >= 0 {
			s = s[at+len(sign):]
		}
	}
	return s
}

// cutBeforeFirst returns what precedes the first of the signs in s, or all of s.
func cutBeforeFirst(s string, signs ...string) string {
	for _, sign := range signs {
		s, _, _ = strings.Cut(s, sign)
	}
	return s
}
