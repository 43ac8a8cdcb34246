package webpage

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode"
)

// Size limits of a Baseline.
const (
	textBytesMax   = 128 << 10
	shapeHashesMax = 4000
	knownSignsMax  = 1000
)

// Outline holds the features by which two versions of a page are compared.
type Outline struct {
	Title string   `json:"title,omitempty"`
	Lines []string `json:"lines,omitempty"`
	// Shape is the sorted set of hashes that describes the page's element structure.
	Shape []uint32 `json:"shape,omitempty"`
	// Picture is a coarse summary of the page's image, by which its appearance is compared.
	Picture Grid `json:"picture,omitempty"`
}

// Outline returns the outline of p. Picture is left empty, for the caller to set if it has an image.
func (p *Page) Outline() *Outline {
	o := &Outline{Title: p.Title, Shape: p.Shape[:min(len(p.Shape), shapeHashesMax)]}
	remaining := textBytesMax
	for _, line := range p.Lines {
		o.Lines = append(o.Lines, strings.ToValidUTF8(line[:min(len(line), remaining)], ""))
		remaining -= len(line)
		if remaining <= 0 {
			break
		}
	}
	return o
}

// Digest returns a checksum of the page that ignores volatile content such as clocks and counters.
func (p *Page) Digest() uint32 {
	var all strings.Builder
	// Unseen is the hidden text, Covers lists the elements that cover the whole window, and Code holds the scripts.
	// Refs are the URLs that the page refers to. The Hidden field of each names the method that hides it, if any.
	fmt.Fprint(&all, p.Title, p.Lines, p.Unseen, p.Covers, p.Code, p.Styles)
	for _, r := range p.Refs {
		all.WriteString(r.URL.Host + r.URL.Path + r.Hidden)
	}
	// Drop words that contain a digit, because they are likely to be tokens or nonces. Chinese text has no spaces, so a
	// word with Chinese characters is kept, and loses only its digits below.
	words := strings.FieldsFunc(all.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	words = slices.DeleteFunc(words, func(w string) bool {
		return strings.ContainsAny(w, "0123456789") && !strings.ContainsFunc(w, isHan)
	})
	return crc32.ChecksumIEEE(fmt.Append([]byte(withoutDigits(strings.Join(words, ""))), p.Shape))
}

func isHan(r rune) bool { return unicode.Is(unicode.Han, r) }

// Baseline is the known-good state of a page. The zero value describes a page that has not been seen yet. A Sign is one
// indication that the page is compromised, such as a hidden link.
type Baseline struct {
	Seen    bool     `json:"seen"`
	Outline *Outline `json:"outline,omitempty"`
	// Marks holds the keys (Sign.Key) of the known signs, which are accepted as normal. The oldest comes first.
	Marks []string `json:"marks,omitempty"`
}

// Evaluate returns the signs that should raise an alarm. Signs that the baseline already knows are skipped. On the
// first check, inconclusive signs are added to the baseline. After that, every new sign raises an alarm.
//
// Evaluate also compares current with the baseline's outline. Unless the page is defaced, current becomes the new
// outline. If current is nil, only the signs are evaluated.
func (b *Baseline) Evaluate(current *Outline, signs []Sign) (alarms []Sign) {
	// A sign's Weight is Common, Odd or Sure, in order of rising suspicion. Only Sure is conclusive. MostSuspicious
	// limits the number of signs of each kind, so that one kind cannot fill the list of known signs.
	for _, sign := range MostSuspicious(signs, knownSignsMax/4) {
		if slices.Contains(b.Marks, sign.Key()) {
			continue
		}
		suspiciousHiddenLink := sign.Kind == HiddenLink && sign.Weight != Common
		switch {
		case !b.Seen && sign.Weight < Sure && !suspiciousHiddenLink:
			// The first check accepts inconclusive signs as normal for this page. Suspicious hidden links are the
			// exception, because they may have been planted years ago.
			b.rememberSign(sign)
		default:
			alarms = append(alarms, sign)
		}
	}
	b.Seen = true
	if current == nil {
		return alarms
	}
	if b.Outline != nil {
		if sign, ok := detectReplacement(b.Outline, current); ok {
			alarms = append(alarms, sign)
		}
	}
	if !slices.ContainsFunc(alarms, func(sign Sign) bool { return sign.Kind == Defaced }) {
		b.Outline = current
	}
	return alarms
}

// rememberSign adds s to the known signs, and drops the oldest ones beyond knownSignsMax.
func (b *Baseline) rememberSign(s Sign) {
	excess := max(0, len(b.Marks)+1-knownSignsMax)
	b.Marks = append(b.Marks[excess:], s.Key())
}

// Accept records s as harmless. If s is a sign of defacement, the next version of the page becomes the new baseline
// outline.
func (b *Baseline) Accept(s Sign) {
	b.rememberSign(s)
	if s.Kind == Defaced {
		b.Outline = nil
	}
}

// Change measures how much of a page was removed or altered, in per cent.
type Change struct {
	Structure int `json:"structure"`
	Text      int `json:"text"`
	Picture   int `json:"picture"`
}

// Compare measures the change between two versions of a page.
func Compare(previous, current *Outline) Change {
	c := Change{
		Structure: percentMissing(previous.Shape, current.Shape),
		Picture:   previous.Picture.PercentDifferent(current.Picture),
	}
	if !slices.Equal(previous.Lines, current.Lines) {
		c.Text = percentMissing(shingles(previous.Lines), shingles(current.Lines))
	}
	return c
}

// detectReplacement returns a defacement sign if the change does not look like normal editing. Editors keep the layout
// and add about as much text as they remove, in the same language. A redesign keeps the text.
func detectReplacement(previous, current *Outline) (Sign, bool) {
	defacement := func(reason, reasonZH string) (Sign, bool) {
		return NewSign(Defaced, Odd, reason, reasonZH, current.Title), true
	}
	change := Compare(previous, current)
	removed := Missing(previous.Lines, current.Lines)
	added := Missing(current.Lines, previous.Lines)
	removedLetters, removedHan := countLetters(removed)
	addedLetters, addedHan := countLetters(added)
	titleChange := percentMissing(shingles([]string{previous.Title}), shingles([]string{current.Title}))
	// All changes are percentages.
	newTitle := titleChange > 80
	newTextAndLayoutOrTitle := change.Text >= 50 && (change.Structure >= 60 || newTitle)
	almostAllTextGone := change.Text >= 97
	newTitleAndLayout := newTitle && change.Structure >= 50
	littleTextAdded := addedLetters*5 < removedLetters
	// Over half of the removed letters are Chinese characters, but under a tenth of the added ones.
	chineseReplaced := removedHan*2 > removedLetters && addedHan*10 < addedLetters
	switch {
	case newTextAndLayoutOrTitle, almostAllTextGone, newTitleAndLayout:
		return defacement("the page has been replaced", "页面被整体替换")
	case change.Text >= 60 && littleTextAdded:
		return defacement("most of the text has been wiped out", "页面内容被大量清除")
	case change.Text >= 30 && chineseReplaced:
		return defacement("the text has given way to another language", "正文被替换为其他语言")
	case titleChange == 100 && !strings.Contains(current.Title, previous.Title):
		return defacement("the title has been replaced", "标题被替换")
	case change.Picture >= 60:
		return defacement("the page looks wholly different", "页面外观整体改变")
	}
	return Sign{}, false
}

func countLetters(lines []string) (all, han int) {
	for _, r := range strings.Join(lines, "") {
		if unicode.IsLetter(r) {
			all++
		}
		if isHan(r) {
			han++
		}
	}
	return all, han
}

// shingles returns the sorted set of hashes of all nine-byte substrings. Nine bytes are three Chinese characters, or
// about two English words.
func shingles(lines []string) (set []uint32) {
	const shingleBytes = 9
	for _, line := range lines {
		text := []byte(withoutDigits(line))
		// Hash every window of shingleBytes. A line that is shorter than one window yields one hash, unless it is
		// empty.
		windows := max(len(text)-shingleBytes+1, 1)
		if len(text) == 0 {
			windows = 0
		}
		for i := range windows {
			set = append(set, crc32.ChecksumIEEE(text[i:min(len(text), i+shingleBytes)]))
		}
	}
	slices.Sort(set)
	return slices.Compact(set)
}

// percentMissing returns the percentage of previous that is not in current, which must be sorted.
func percentMissing(previous, current []uint32) int {
	n := 0
	for _, x := range previous {
		if _, found := slices.BinarySearch(current, x); !found {
			n++
		}
	}
	return 100 * n / max(len(previous), 1)
}

// Missing returns the elements of lines that are not in others.
func Missing(lines, others []string) []string {
	present := make(map[string]bool, len(others))
	for _, line := range others {
		present[line] = true
	}
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return present[line] })
}
