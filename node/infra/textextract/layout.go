package textextract

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"golang.org/x/text/width"

	"fengsui/analyze/personal"
)

// word is a piece of text with its position on a page. y grows downward.
type word struct {
	text                     string
	left, top, right, bottom float64
}

func (w *word) height() float64 { return w.bottom - w.top }

// centreY and centreX return the vertical and the horizontal centre of the word.
func (w *word) centreY() float64 { return (w.top + w.bottom) / 2 }
func (w *word) centreX() float64 { return (w.left + w.right) / 2 }

// pageText assembles the positioned words of a PDF, OFD or scanned page into lines, and joins numbers that wrap within
// a cell or at the end of a line. misread counts the words that look like an identity card number but fail its check
// digit.
func pageText(words []word) (text string, misread int) {
	lines := linesOf(words)
	wraps := keepLikely(lines, findWraps(lines))
	joinCentred(lines, wraps)
	joinWraps(lines, wraps)
	var out []byte
	for _, line := range lines {
		line = slices.DeleteFunc(line, func(w *word) bool { return w.text == "" })
		slices.SortStableFunc(line, func(a, b *word) int { return cmp.Compare(a.left, b.left) })
		for i, w := range line {
			if i > 0 {
				out = append(out, ' ')
			} else if head := digitsBeforeNewline(out); head != "" {
				// If an identity card number wraps in running text, remove the line break.
				if more := leadingDigits(w.text); more != "" && personal.IsIdentity([]byte(head+more)) {
					out = out[:len(out)-1]
				}
			}
			out = append(out, w.text...)
			if resemblesIdentity(w.text) && !isPersonalNumber(leadingDigits(w.text)) {
				misread++
			}
		}
		if len(line) > 0 {
			out = append(out, '\n')
		}
	}
	return string(out), misread
}

// digitsBeforeNewline returns up to 19 digits that precede the newline at the end of text.
func digitsBeforeNewline(text []byte) string {
	const digitsMax = 19
	end := max(0, len(text)-1)
	return trailingDigits(string(text[max(0, end-digitsMax):end]))
}

// resemblesIdentity reports whether s has about 18 digits, with a birth date where an identity card number has one.
func resemblesIdentity(s string) bool {
	if len(s) < 17 || len(s) > 20 || len(leadingDigits(s)) < 14 {
		return false
	}
	year, month, day := s[6:10], s[10:12], s[12:14]
	return "1900" <= year && year < "2040" && "01" <= month && month <= "12" && "01" <= day && day <= "31"
}

// linesOf sorts words into lines, and merges adjacent ones, because some programs position every character separately.
func linesOf(words []word) (lines [][]*word) {
	sorted := make([]*word, 0, len(words))
	for i := range words {
		if w := &words[i]; strings.TrimSpace(w.text) != "" && w.height() > 0 {
			// Convert full-width characters to ASCII. "×" is taken as the X that may end an identity card number.
			w.text = strings.ReplaceAll(width.Fold.String(w.text), "×", "X")
			sorted = append(sorted, w)
		}
	}
	slices.SortStableFunc(sorted, func(a, b *word) int { return cmp.Compare(a.centreY(), b.centreY()) })
	for len(sorted) > 0 {
		// A word joins the line if its vertical distance from the line's first word is less than 35 % of a word's
		// height.
		n := 1
		for n < len(sorted) &&
			sorted[n].centreY()-sorted[0].centreY() < 0.35*min(sorted[0].height(), sorted[n].height()) {
			n++
		}
		lines = append(lines, mergeTouching(sorted[:n:n]))
		sorted = sorted[n:]
	}
	return lines
}

// mergeTouching joins the words of a line that touch or overlap slightly. Gaps are measured in word heights.
func mergeTouching(line []*word) (merged []*word) {
	const wordMax = 1 << 10
	slices.SortStableFunc(line, func(a, b *word) int { return cmp.Compare(a.left, b.left) })
	for _, w := range line {
		if n := len(merged); n > 0 && len(merged[n-1].text) < wordMax {
			last := merged[n-1]
			gap := (w.left - last.right) / w.height()
			touching := -0.4 < gap && gap < 0.15
			// A complete number may overflow its cell, and must not be merged with its neighbour.
			if touching && !isIdentityNumber(last.text) && !isPersonalNumber(w.text) {
				last.text = last.text + w.text
				last.right = w.right
				continue
			}
		}
		merged = append(merged, w)
	}
	return merged
}

// isIdentityNumber reports whether text is an identity card number. Only that form is known to be complete, because
// shorter forms may be prefixes of longer ones.
func isIdentityNumber(text string) bool { return personal.IsIdentity([]byte(text)) }

// wrappedNumber is a number that wraps within a table cell, so that its parts are stacked on several lines. The
// variables named wraps hold lists of these.
type wrappedNumber struct {
	parts       []*word
	first, last int // indexes of the lines that hold the first and the last part
	number      string
}

// wordBelow returns the word directly below w that continues w's table cell, and the index of its line. line is the
// index of w's own line. Lines of other columns may come between the two. If no word is close enough, it returns nil
// and 0.
func wordBelow(lines [][]*word, w *word, line int) (*word, int) {
	const linesBetween = 6
	for i := line + 1; i < min(len(lines), line+linesBetween); i++ {
		// Find the first word of this line that overlaps w horizontally.
		j := sort.Search(len(lines[i]), func(j int) bool { return lines[i][j].right > w.left })
		if j == len(lines[i]) || lines[i][j].left >= w.right {
			continue
		}
		if next := lines[i][j]; next.top-w.bottom < 2*w.height() {
			return next, i
		}
		break
	}
	return nil, 0
}

// findWraps returns the wrapped numbers of a page. It joins the digits of words that are stacked vertically, and keeps
// the result if it has the form of a personal number, such as an identity card, phone or bank card number.
func findWraps(lines [][]*word) (wraps []wrappedNumber) {
	used := map[*word]bool{}
	for i, line := range lines {
		for _, top := range line {
			number := trailingDigits(top.text)
			if len(number) < 3 || used[top] || personal.IsIdentity([]byte(number)) {
				continue
			}
			var longest wrappedNumber
			// linesFillCell records whether the parts have the lengths of text that wraps in a cell. No part may be
			// much longer than the first, and only the last may be much shorter. A valid identity card number need not
			// meet this condition, because it may have been broken by hand.
			linesFillCell := true
			next, lastLine := top, i
			parts := []*word{top}
			for len(parts) < wrapLinesMax {
				next, lastLine = wordBelow(lines, next, lastLine)
				if next == nil || used[next] || leadingDigits(next.text) == "" {
					break
				}
				nextDigits := leadingDigits(next.text)
				number = number + nextDigits
				parts = append(parts, next)
				linesFillCell = linesFillCell && len(nextDigits) <= len(top.text)+1
				// Remember the longest stack so far that is plausible. A valid identity card number is always
				// plausible. If the parts fill their cell, any other personal number is plausible too. So is a number
				// that resembles an identity card number and has 18 or 20 digits, because OCR may have misread it.
				maybeMisreadIdentity := len(number)%2 == 0 && resemblesIdentity(number)
				plausibleWrap := linesFillCell && (isPersonalNumber(number) || maybeMisreadIdentity)
				if plausibleWrap || isIdentityNumber(number) {
					longest = wrappedNumber{parts: slices.Clone(parts), first: i, last: lastLine, number: number}
				}
				// If this part is much shorter than the first, it must be the last one. This check therefore affects
				// only the next iterations.
				linesFillCell = linesFillCell && len(nextDigits) >= len(trailingDigits(top.text))-1
				// The number cannot continue below a word that has more than digits.
				if nextDigits != next.text {
					break
				}
			}
			if longest.number != "" {
				wraps = append(wraps, longest)
			}
			for _, p := range longest.parts {
				used[p] = true
			}
		}
	}
	return wraps
}

// keepLikely removes accidental matches: two amounts, one above the other, can look like a phone or bank card number.
// Such a number is kept only if at least two thirds of the possible fragments in its column are also parts of wrapped
// numbers. An identity card number is always kept, because its birth date is sufficient evidence.
func keepLikely(lines [][]*word, wraps []wrappedNumber) []wrappedNumber {
	var fragmentCentres, joinedCentres []float64
	for _, line := range lines {
		for _, w := range line {
			// Collect the numbers that could be part of a wrapped one.
			if mayBeFragment(w.text) {
				fragmentCentres = append(fragmentCentres, w.centreX())
			}
		}
	}
	for _, w := range wraps {
		for _, p := range w.parts {
			joinedCentres = append(joinedCentres, p.centreX())
		}
	}
	slices.Sort(fragmentCentres)
	slices.Sort(joinedCentres)
	return slices.DeleteFunc(wraps, func(w wrappedNumber) bool {
		// count returns how many of the centres lie in the column of the number's first part.
		count := func(centres []float64) int {
			return sort.SearchFloat64s(centres, w.parts[0].right) - sort.SearchFloat64s(centres, w.parts[0].left)
		}
		underTwoThirdsJoin := count(joinedCentres)*3 < count(fragmentCentres)*2
		return !resemblesIdentity(w.number) && underTwoThirdsJoin
	})
}

// mayBeFragment reports whether text is a number that could be part of a longer, wrapped one. That holds if it is
// shorter than a phone number. It also holds if it is shorter than the longest bank card number and is not a personal
// number by itself.
func mayBeFragment(text string) bool {
	const phoneLength, bankCardLengthMax = 11, 19
	if len(text) < phoneLength && leadingDigits(text) == text {
		return true
	}
	return len(text) < bankCardLengthMax && trailingDigits(text) == text && !isPersonalNumber(text)
}

// joinCentred repairs table rows whose cells are vertically centred. A two-line cell in such a row has one line above
// and one line below the line of the other cells. joinCentred joins the two and moves them to the line in between, so
// that a heading such as 订单/号 is aligned with its column. It handles only non-ASCII text, and leaves the parts of
// wrapped numbers alone.
func joinCentred(lines [][]*word, wraps []wrappedNumber) {
	mergedByLine := map[int][]*word{}
	taken := map[*word]bool{}
	for _, w := range wraps {
		for _, p := range w.parts {
			taken[p] = true
		}
	}
	for i, line := range lines {
		for _, w := range line {
			if w.text == "" || isASCII(w.text[0]) || taken[w] {
				continue
			}
			// The second line of the cell must be two lines down, and close below the first. If next is nil, nextLine
			// is 0, so the first condition already skips the word.
			next, nextLine := wordBelow(lines, w, i)
			if nextLine != i+2 || next.text == "" || taken[next] {
				continue
			}
			if next.top-w.bottom < 0.8*w.height() {
				merged := *w
				merged.text = w.text + next.text
				w.text = ""
				next.text = ""
				mergedByLine[i+1] = append(mergedByLine[i+1], &merged)
			}
		}
	}
	for i, words := range mergedByLine {
		lines[i] = append(lines[i], words...)
	}
}

// joinWraps replaces the parts of each wrapped number with a single word. Among the lines that the number spans, it
// puts that word on the line with the most other words, which is the line of the number's table row. That is the first
// line if cells are top-aligned, and a later one if they are centred.
func joinWraps(lines [][]*word, wraps []wrappedNumber) {
	joined := make([]word, len(wraps))
	for i, w := range wraps {
		joined[i] = *w.parts[0]
		joined[i].text = ""
		for _, p := range w.parts {
			joined[i].text = joined[i].text + p.text
			p.text = ""
		}
	}
	wordCounts := make([]int, len(lines))
	for i, line := range lines {
		for _, w := range line {
			if w.text != "" {
				wordCounts[i]++
			}
		}
	}
	for i, w := range wraps {
		countsOfSpan := wordCounts[w.first : w.last+1]
		targetLine := w.first + slices.Index(countsOfSpan, slices.Max(countsOfSpan))
		lines[targetLine] = append(lines[targetLine], &joined[i])
	}
}
