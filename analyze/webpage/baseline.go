package webpage

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode"
)

// What a baseline holds at most.
const (
	textBytesMax = 128 << 10
	shapesMax    = 4000
	marksMax     = 1000
)

// Outline is what is compared of two versions of a page.
type Outline struct {
	Title   string   `json:"title,omitempty"`
	Lines   []string `json:"lines,omitempty"`
	Shape   []uint32 `json:"shape,omitempty"`
	Picture Grid     `json:"picture,omitempty"`
}

// Outline leaves the picture to who has one.
func (p *Page) Outline() *Outline {
	o := &Outline{Title: p.Title, Shape: p.Shape[:min(len(p.Shape), shapesMax)]}
	remaining := textBytesMax
	for _, line := range p.Lines {
		o.Lines = append(o.Lines, strings.ToValidUTF8(line[:min(len(line), remaining)], ""))
		if remaining -= len(line); remaining <= 0 {
			break
		}
	}
	return o
}

// Digest changes with a page, but not with its clocks and counters.
func (p *Page) Digest() uint32 {
	var all strings.Builder
	fmt.Fprint(&all, p.Title, p.Lines, p.Unseen, p.Covers, p.Code, p.Styles)
	for _, r := range p.Refs {
		all.WriteString(r.URL.Host + r.URL.Path + r.Hidden)
	}
	// Tokens and nonces are words with a digit in them.
	words := strings.FieldsFunc(all.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	words = slices.DeleteFunc(words, func(w string) bool { return strings.ContainsAny(w, "0123456789") && !strings.ContainsFunc(w, isHan) })
	return crc32.ChecksumIEEE(fmt.Append([]byte(withoutDigits(strings.Join(words, ""))), p.Shape))
}

func isHan(r rune) bool { return unicode.Is(unicode.Han, r) }

// Baseline is how a page is when nothing is wrong. The zero value has seen nothing.
type Baseline struct {
	Seen    bool     `json:"seen"`
	Outline *Outline `json:"outline,omitempty"`
	Marks   []string `json:"marks,omitempty"` // of the signs that it is known to have, oldest first
}

// Evaluate returns the signs that are cause for alarm, and learns the rest. now is nil where only signs count.
func (b *Baseline) Evaluate(current *Outline, signs []Sign) (alarms []Sign) {
	for _, s := range Gravest(signs, marksMax/4) {
		switch {
		case slices.Contains(b.Marks, s.Mark()):
		case !b.Seen && s.Weight < Sure && (s.Kind != HiddenLink || s.Weight == Common): // hidden links may be years old
			b.learn(s)
		default:
			alarms = append(alarms, s)
		}
	}
	b.Seen = true
	if current == nil {
		return alarms
	}
	if b.Outline != nil {
		if s, ok := detectReplacement(b.Outline, current); ok {
			alarms = append(alarms, s)
		}
	}
	if !slices.ContainsFunc(alarms, func(s Sign) bool { return s.Kind == Defaced }) {
		b.Outline = current
	}
	return alarms
}

func (b *Baseline) learn(s Sign) {
	b.Marks = append(b.Marks[max(0, len(b.Marks)+1-marksMax):], s.Mark())
}

// Accept makes a sign harmless. After one of defacement, the next page is taken as it is.
func (b *Baseline) Accept(s Sign) {
	if b.learn(s); s.Kind == Defaced {
		b.Outline = nil
	}
}

// Change is how much of a page is gone, in per cent.
type Change struct {
	Structure int `json:"structure"`
	Text      int `json:"text"`
	Picture   int `json:"picture"`
}

// Compare measures a change.
func Compare(previous, current *Outline) Change {
	c := Change{Structure: percentMissing(previous.Shape, current.Shape), Picture: previous.Picture.Differs(current.Picture)}
	if !slices.Equal(previous.Lines, current.Lines) {
		c.Text = percentMissing(shingles(previous.Lines), shingles(current.Lines))
	}
	return c
}

// detectReplacement tells a change that editors do not make. They keep the frame and write as much as they remove, in the same language; a new design keeps the text.
func detectReplacement(previous, current *Outline) (Sign, bool) {
	sign := func(reason, reasonZH string) (Sign, bool) {
		return NewSign(Defaced, Odd, reason, reasonZH, current.Title), true
	}
	c := Compare(previous, current)
	removed, added := Missing(previous.Lines, current.Lines), Missing(current.Lines, previous.Lines)
	removedLetters, removedHan := countLetters(removed)
	addedLetters, addedHan := countLetters(added)
	titleChange := percentMissing(shingles([]string{previous.Title}), shingles([]string{current.Title}))
	switch {
	case c.Text >= 50 && (c.Structure >= 60 || titleChange > 80), c.Text >= 97, titleChange > 80 && c.Structure >= 50:
		return sign("the page has been replaced", "页面被整体替换")
	case c.Text >= 60 && addedLetters*5 < removedLetters:
		return sign("most of the text has been wiped out", "页面内容被大量清除")
	case c.Text >= 30 && removedHan*2 > removedLetters && addedHan*10 < addedLetters:
		return sign("the text has given way to another language", "正文被替换为其他语言")
	case titleChange == 100 && !strings.Contains(current.Title, previous.Title):
		return sign("the title has been replaced", "标题被替换")
	case c.Picture >= 60:
		return sign("the page looks wholly different", "页面外观整体改变")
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

// shingles is the sorted set of all runs of nine bytes: three characters, or about two words.
func shingles(lines []string) (set []uint32) {
	const run = 9
	for _, line := range lines {
		text := []byte(withoutDigits(line))
		for i := range max(len(text)-run+1, min(len(text), 1)) {
			set = append(set, crc32.ChecksumIEEE(text[i:min(len(text), i+run)]))
		}
	}
	slices.Sort(set)
	return slices.Compact(set)
}

func percentMissing(previous, current []uint32) int {
	n := 0
	for _, x := range previous {
		if _, found := slices.BinarySearch(current, x); !found {
			n++
		}
	}
	return 100 * n / max(len(previous), 1)
}

// Missing returns the lines that others do not have.
func Missing(lines, others []string) []string {
	present := make(map[string]bool, len(others))
	for _, line := range others {
		present[line] = true
	}
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return present[line] })
}
