package textextract

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"image"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"

	"fengsui/node/infra/textextract/scanpage"
)

// reading is what OCR made of a page.
type reading struct {
	text             string
	characters, sure int // all, and those it is confident of
	misread          int // identity cards whose check digit fails
	lines            int // of text that the page seems to have
}

// legible is true also of a photograph, which gives next to no characters.
func (r reading) legible() bool {
	const noise = 30
	return r.sure >= r.lines && (r.characters < noise || r.sure*2 >= r.characters)
}

// picture reads a scan. One that makes no sense is tried sideways and upside down.
func (x *extraction) picture(ctx context.Context, data []byte, _ int) (first error) {
	sum := sha256.Sum256(data)
	if x.scanned[sum] {
		return nil
	}
	x.scanned[sum] = true
	var best []reading // by page
	for _, turns := range []int{0, 1, 3, 2} {
		page := -1
		err := inChild(ctx, strconv.Itoa(turns), data, func(p piece) error {
			if p.Fault != "" {
				return p.err()
			}
			if page++; turns == 0 {
				best = append(best, reading{})
			}
			if p.Page.Image == nil || page >= len(best) || turns > 0 && best[page].legible() {
				return nil
			}
			if turns == 0 {
				if x.scans--; x.scans < 0 {
					return errScans
				}
			}
			r, err := recognise(ctx, p.Page)
			if turns == 0 || r.sure > best[page].sure && (r.characters >= 30 || !r.legible()) {
				best[page] = r
			}
			return err
		})
		if errors.Is(err, ErrFormat) && len(best) == 0 { // tesseract knows more variants
			if x.scans--; x.scans < 0 {
				return errScans
			}
			r, err := recognise(ctx, scanpage.Page{Image: data})
			best, first = []reading{r}, err
			break
		}
		if first = err; err != nil || !slices.ContainsFunc(best, func(r reading) bool { return !r.legible() }) {
			break
		}
	}
	for _, r := range best {
		if first = cmp.Or(first, x.write(r.text)); !r.legible() || r.misread > 0 {
			first = cmp.Or(first, ErrIllegible)
		}
	}
	return first
}

func recognise(ctx context.Context, page scanpage.Page) (reading, error) {
	const confident = 70
	mode := "3" // tesseract finds the layout
	if len(page.Lines) > 0 {
		mode = "6"
	}
	table, err := run(ctx, page.Image, "tesseract", "stdin", "stdout", "-l", "chi_sim", "--psm", mode, "-c", "tessedit_create_tsv=1", "-c", "tessedit_do_invert=0")
	r := reading{lines: max(len(page.Lines), page.Rows)}
	var words []word
	var lastLine string
	for row := range strings.Lines(string(table)) {
		f := strings.Split(strings.TrimRight(row, "\r\n"), "\t") // level page block paragraph line word left top width height confidence text
		if len(f) < 12 || f[0] != "5" || strings.TrimSpace(f[11]) == "" {
			continue
		}
		n := func(i int) float64 { v, _ := strconv.ParseFloat(f[i], 64); return v } // tesseract has printed it
		const pageHeight = 1 << 16
		w := word{f[11], n(6), n(7) + (n(1)-1)*pageHeight, n(6) + n(8), n(7) + n(9) + (n(1)-1)*pageHeight}
		size := utf8.RuneCountInString(w.text)
		if r.characters += size; n(10) >= confident || isNumber(w.text) {
			r.sure += size
		}
		line := strings.Join(f[1:5], " ")
		if last := len(words) - 1; line == lastLine && (len(page.Lines) > 0 || w.left-words[last].right < 0.4*max(w.height(), words[last].height())) {
			if w.left-words[last].right > 0.6*max(w.height(), words[last].height()) || len(page.Lines) > 0 && page.Lines[lineAt(page.Lines, w)].Cell {
				w.text = " " + w.text
			}
			words[last] = word{words[last].text + w.text, words[last].left, min(w.top, words[last].top), w.right, max(w.bottom, words[last].bottom)}
		} else {
			words = append(words, w)
		}
		lastLine = line
	}
	for i := range words {
		words[i].text = mendDigits(words[i].text)
	}
	if len(page.Lines) > 0 {
		words = putBack(words, page.Lines)
	}
	r.text, r.misread = pageText(words)
	return r, err
}

func lineAt(lines []scanpage.Line, w word) int {
	return min(len(lines)-1, sort.Search(len(lines), func(i int) bool { return float64(lines[i].Shown.Max.Y) >= w.middle() }))
}

// putBack moves words from the column of lines that tesseract was shown to their places on the page. A line that it has skipped becomes a question mark, so
// that the other cells of the row stay under their headings.
func putBack(words []word, lines []scanpage.Line) (placed []word) {
	read := make([]bool, len(lines))
	at := func(text string, r image.Rectangle) word {
		return word{text, float64(r.Min.X), float64(r.Min.Y), float64(r.Max.X), float64(r.Max.Y)}
	}
	for _, w := range words {
		i := lineAt(lines, w)
		shown, p := at("", lines[i].Shown), at(w.text, lines[i].Place)
		if scale := p.height() / shown.height(); lines[i].Cell {
			p.text = cellText(p.text)
		} else if w.height()*2 < shown.height() { // several lines that touch
			p.top, p.bottom = p.top+scale*(w.top-shown.top), p.top+scale*(w.bottom-shown.top)
		}
		placed, read[i] = append(placed, p), true
	}
	for i, line := range lines {
		if !read[i] {
			placed = append(placed, at("?", line.Place))
		}
	}
	return placed
}

var lookalikes = strings.NewReplacer("O", "0", "o", "0", "l", "1", "I", "1", "S", "5", "B", "8", "×", "X", "义", "X", "%", "X", " ", "", "|", "", ".", "", ",", "", "'", "", "_", "")

// mendDigits corrects a word that is nearly all digits, if that makes it somebody's number or only removes what is left of a rule.
func mendDigits(text string) string {
	digits := 0
	for _, r := range text {
		if r >= '0' && r <= '9' {
			digits++
		}
	}
	if digits < 4 || digits*5 < (utf8.RuneCountInString(text)-strings.Count(text, " "))*4 {
		return text
	}
	if mended := lookalikes.Replace(text); isNumber(mended) || resemblesIdentity(mended) {
		return mended
	}
	return strings.Trim(text, "|_'. ")
}
