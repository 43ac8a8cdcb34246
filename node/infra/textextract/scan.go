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

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
	"fengsui/node/infra/textextract/scanpage"
)

// ocrResult is the result of OCR on one page.
type ocrResult struct {
	text                  string
	characters, confident int // all characters, and those recognised with confidence
	misread               int // identity card numbers whose check digit fails
	expectedLines         int // number of text lines that the page seems to have, estimated before OCR
}

// isLegible reports whether OCR succeeded: it has at least one confident character for each expected line, and at least
// half of all characters are confident. The second condition is waived if OCR found fewer than minTextCharacters
// characters, as it does in a photograph.
func (r ocrResult) isLegible() bool {
	return r.confident >= r.expectedLines && (r.characters < minTextCharacters || r.confident*2 >= r.characters)
}

// minTextCharacters is the number of characters from which the result of OCR counts as text instead of noise.
const minTextCharacters = 30

// addPicture runs OCR on an image, which may have several pages, and writes the text. An illegible page is retried
// sideways and upside down. It returns ErrIllegible if a page stays illegible or has a misread identity card
// number. Each page counts once against v.scansLeft, the number of pages that this extraction may still scan.
func (v *textView) addPicture(ctx context.Context, data []byte, _ content.Frame) (firstErr error) {
	// An image that occurs more than once is read only the first time.
	sum := sha256.Sum256(data)
	if v.scanned[sum] {
		return nil
	}
	v.scanned[sum] = true
	var bestByPage []ocrResult // the best result so far for each page
	// Try the image upright, then turned to either side, and finally upside down.
	for _, quarterTurns := range []int{0, 1, 3, 2} {
		isRetry := quarterTurns > 0
		page := -1
		// A sandboxed child process decodes the image, rotates it by this many quarter turns, and sends back each page
		// prepared for OCR.
		err := runInChild(ctx, strconv.Itoa(quarterTurns), data, func(result childResult) error {
			// Fault is the text of an error in the child process.
			if result.Fault != "" {
				return result.findError()
			}
			page++
			if quarterTurns == 0 {
				bestByPage = append(bestByPage, ocrResult{})
			}
			// Skip an empty page, a page that the first pass did not have, and a page that is already legible.
			if result.Page.Image == nil || page >= len(bestByPage) || (isRetry && bestByPage[page].isLegible()) {
				return nil
			}
			if quarterTurns == 0 {
				v.scansLeft--
				if v.scansLeft < 0 {
					return errTooManyScans
				}
			}
			r, err := recognise(ctx, result.Page)
			// A rotation wins if it has more confident characters, unless it is legible only because it found almost
			// nothing.
			moreConfident := r.confident > bestByPage[page].confident
			triviallyLegible := r.characters < minTextCharacters && r.isLegible()
			if !isRetry || (moreConfident && !triviallyLegible) {
				bestByPage[page] = r
			}
			return err
		})
		// the child process cannot decode the image, but tesseract may
		if errors.Is(err, unpack.ErrFormat) && len(bestByPage) == 0 {
			v.scansLeft--
			if v.scansLeft < 0 {
				return errTooManyScans
			}
			r, err := recognise(ctx, scanpage.Page{Image: data})
			bestByPage = []ocrResult{r}
			firstErr = err
			break
		}
		if err != nil {
			firstErr = err
			break
		}
		anyIllegible := slices.ContainsFunc(bestByPage, func(r ocrResult) bool { return !r.isLegible() })
		if !anyIllegible {
			break
		}
	}
	for _, r := range bestByPage {
		firstErr = cmp.Or(firstErr, v.write(r.text))
		if !r.isLegible() || r.misread > 0 {
			firstErr = cmp.Or(firstErr, ErrIllegible)
		}
	}
	return firstErr
}

// recognise runs tesseract on one page, and assembles the words that it finds into text. A word counts as confident if
// tesseract rates it highly, or if it has the form of a personal number, such as an identity card number.
//
// A page with a ruled table has already been cut into lines of text, which are stacked in a single column in page.Image
// and listed in page.Lines. For any other page, page.Lines is empty, and page.Rows counts the rows that look like text.
func recognise(ctx context.Context, page scanpage.Page) (ocrResult, error) {
	const minConfidence = 70
	mode := "3" // automatic layout analysis
	if len(page.Lines) > 0 {
		// The image is already a single column of lines.
		mode = "6"
	}
	tsv, err := runTool(ctx, page.Image, "tesseract", "stdin", "stdout", "-l", "chi_sim", "--psm", mode, "-c",
		"tessedit_create_tsv=1", "-c", "tessedit_do_invert=0")
	r := ocrResult{expectedLines: max(len(page.Lines), page.Rows)}
	var words []word
	var lastLineKey string
	for row := range strings.Lines(string(tsv)) {
		// The columns are: level page block paragraph line word left top width height confidence text. Level 5 is a
		// word.
		columns := strings.Split(strings.TrimRight(row, "\r\n"), "\t")
		if len(columns) < 12 || columns[0] != "5" || strings.TrimSpace(columns[11]) == "" {
			continue
		}
		// tesseract prints valid numbers
		number := func(i int) float64 { v, _ := strconv.ParseFloat(columns[i], 64); return v }
		// Offset each page vertically, so that the lines of different pages do not mix.
		const pageHeight = 1 << 16
		const pageColumn, leftColumn, topColumn, widthColumn, heightColumn = 1, 6, 7, 8, 9
		const confidenceColumn, textColumn = 10, 11
		pageOffset := (number(pageColumn) - 1) * pageHeight
		w := word{
			text:   columns[textColumn],
			left:   number(leftColumn),
			top:    number(topColumn) + pageOffset,
			right:  number(leftColumn) + number(widthColumn),
			bottom: number(topColumn) + number(heightColumn) + pageOffset,
		}
		runeCount := utf8.RuneCountInString(w.text)
		r.characters += runeCount
		if number(confidenceColumn) >= minConfidence || isPersonalNumber(w.text) {
			r.confident += runeCount
		}
		lineKey := strings.Join(columns[1:5], " ") // page, block, paragraph and line together identify the line
		if lineKey == lastLineKey {
			words = appendOnSameLine(words, w, page.Lines)
		} else {
			words = append(words, w)
		}
		lastLineKey = lineKey
	}
	for i := range words {
		words[i].text = fixDigits(words[i].text)
	}
	if len(page.Lines) > 0 {
		words = mapToPage(words, page.Lines)
	}
	r.text, r.misread = pageText(words)
	return r, err
}

// appendOnSameLine adds w, which is on the same line as the last of words. If the page was cut into lines, the two
// words are always joined. Otherwise they are joined only if they are close. Joined words are separated by a space if
// the gap is wide, or if the line holds the content of a table cell.
func appendOnSameLine(words []word, w word, lines []scanpage.Line) []word {
	const closeGap, wideGap = 0.4, 0.6 // in word heights
	previous := &words[len(words)-1]
	gap := w.left - previous.right
	height := max(w.height(), previous.height())
	cutIntoLines := len(lines) > 0
	isClose := gap < closeGap*height
	if !cutIntoLines && !isClose {
		return append(words, w)
	}
	inCell := cutIntoLines && lines[lineAt(lines, w)].Cell
	if gap > wideGap*height || inCell {
		previous.text += " "
	}
	previous.text += w.text
	previous.top = min(w.top, previous.top)
	previous.right = w.right
	previous.bottom = max(w.bottom, previous.bottom)
	return words
}

// lineAt returns the index of the line in which tesseract saw w. A line's Shown field is its position in the image that
// tesseract was given, and its Place field is its position on the original page.
func lineAt(lines []scanpage.Line, w word) int {
	return min(len(lines)-1,
		sort.Search(len(lines), func(i int) bool { return float64(lines[i].Shown.Max.Y) >= w.centreY() }))
}

// mapToPage maps words from the column of lines that tesseract was given back to their positions on the page. A line
// that tesseract skipped becomes "?", so that the other cells of the row stay under their headings.
func mapToPage(words []word, lines []scanpage.Line) (placed []word) {
	hasWord := make([]bool, len(lines))
	wordAt := func(text string, r image.Rectangle) word {
		return word{
			text:   text,
			left:   float64(r.Min.X),
			top:    float64(r.Min.Y),
			right:  float64(r.Max.X),
			bottom: float64(r.Max.Y),
		}
	}
	for _, w := range words {
		i := lineAt(lines, w)
		// inColumn and onPage are the bounds of the word's whole line, in the column and on the page.
		inColumn := wordAt("", lines[i].Shown)
		onPage := wordAt(w.text, lines[i].Place)
		if lines[i].Cell {
			// cellText puts the text on one line, and joins a personal number that line breaks have split.
			onPage.text = cellText(onPage.text)
		} else if w.height()*2 < inColumn.height() {
			// The word is less than half as high as its line, so several touching lines were cut out as one. Give the
			// word its own vertical position, scaled from the column to the page.
			scale := onPage.height() / inColumn.height()
			lineTop := onPage.top
			onPage.top = lineTop + scale*(w.top-inColumn.top)
			onPage.bottom = lineTop + scale*(w.bottom-inColumn.top)
		}
		placed = append(placed, onPage)
		hasWord[i] = true
	}
	for i, line := range lines {
		if !hasWord[i] {
			placed = append(placed, wordAt("?", line.Place))
		}
	}
	return placed
}

// lookalikes replaces the characters that OCR confuses with digits or with an X, and removes stray punctuation.
var lookalikes = strings.NewReplacer("O", "0", "o", "0", "l", "1", "I", "1", "S", "5", "B", "8", "×", "X", "义",
	"X", "%", "X", " ", "", "|", "", ".", "", ",", "", "'", "", "_", "")

// fixDigits corrects OCR errors in a word that is nearly all digits. It uses the result if that has the form of a
// personal number (isPersonalNumber), or is close to an identity card number without being a valid one
// (resemblesIdentity). Otherwise it only trims the remains of table lines.
func fixDigits(text string) string {
	digits := 0
	for _, r := range text {
		if r >= '0' && r <= '9' {
			digits++
		}
	}
	// Require at least four digits, and four fifths of the characters to be digits.
	if digits < 4 || digits*5 < (utf8.RuneCountInString(text)-strings.Count(text, " "))*4 {
		return text
	}
	if fixed := lookalikes.Replace(text); isPersonalNumber(fixed) || resemblesIdentity(fixed) {
		return fixed
	}
	return strings.Trim(text, "|_'. ")
}
