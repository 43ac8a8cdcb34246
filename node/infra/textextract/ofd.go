package textextract

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// wordCost is the memory that one word of a page takes, in bytes.
const wordCost = 128

// readOFD reads one XML part of an OFD file, the Chinese fixed-layout document format (GB/T 33190). Pages, templates
// and annotations have positioned text in TextCode elements, and drawn paths in AbbreviatedData elements. A part with
// neither is read as plain XML.
func (e *extraction) readOFD(ctx context.Context, data []byte, depth int) error {
	const outlineCurvesMin = 300 // see the check for outlines below
	if !containsAny(data, "TextCode", "AbbreviatedData") {
		return e.readXML(ctx, data, depth)
	}
	var (
		textObject, textCode xml.StartElement
		words                []word
		inTextCode           bool
		text                 []byte
		curves               int
	)
	err := eachToken(ctx, data, func(token xml.Token) {
		switch t := token.(type) {
		case xml.StartElement:
			inTextCode = t.Name.Local == "TextCode"
			if inTextCode {
				textCode = t
				text = text[:0]
			} else if t.Name.Local == "TextObject" {
				textObject = t
			}
		case xml.CharData:
			if inTextCode {
				text = append(text, t...)
			} else {
				// B and Q are the operators for Bézier curves in path data.
				curves += strings.Count(string(t), " B ") + strings.Count(string(t), " Q ")
			}
		case xml.EndElement:
			// Charge the memory of the words against the file's budget, and drop them if it is exhausted.
			if inTextCode {
				wordsCost := wordCost * len(text) / 4 // assumes one word for every four bytes
				attributesCost := len(attribute(textObject, "Boundary")) + len(attribute(textObject, "CTM"))
				if e.charge(ctx, wordsCost+attributesCost) == nil {
					trimmed := strings.Trim(string(text), "\r\n")
					words = append(words, placeCharacters(textObject, textCode, trimmed, len(words))...)
				}
			}
			inTextCode = false
		}
	})
	// A page with hardly any words but many curves has its characters drawn as outlines, which cannot be read.
	const pageWordsMin = pageTextMin / 8 // pageTextMin is in bytes; assume eight bytes for each word
	if len(words) < pageWordsMin && curves >= outlineCurvesMin {
		err = cmp.Or(err, fmt.Errorf("%w: its text is drawn as outlines", ErrFormat))
	}
	page, _ := pageText(words)
	// Charging zero bytes returns an error if the budget was exhausted above, or if ctx has ended.
	return cmp.Or(e.write(page), err, e.charge(ctx, 0))
}

// parseNumberList parses up to limit numbers of a list, in which "g 3 1.5" means 1.5 three times.
func parseNumberList(list string, limit int) (out []float64) {
	repeat, expectCount := 1, false
	for field := range strings.FieldsSeq(list) {
		n, err := strconv.ParseFloat(field, 64)
		switch {
		case len(out) >= limit:
			return out
		case field == "g":
			expectCount = true
		// Skip invalid and implausibly large numbers.
		case err != nil || math.IsNaN(n) || math.Abs(n) > 1e6:
		case expectCount:
			repeat = int(n)
			expectCount = false
		default:
			for range min(repeat, limit-len(out)) {
				out = append(out, n)
			}
			repeat = 1
		}
	}
	return out
}

// placeCharacters splits a TextCode element into words wherever its character positions jump. One TextCode may hold a
// whole row, or all lines of a cell. object is the enclosing TextObject, whose CTM attribute is the transformation
// matrix.
//
// wordsSoFar is the number of words already found on the page. If object has no Boundary attribute, and thus no
// position, wordsSoFar is used to make up a y coordinate that puts the text on a line of its own.
func placeCharacters(object, code xml.StartElement, text string, wordsSoFar int) (words []word) {
	numberAttr := func(e xml.StartElement, name string) float64 {
		if numbers := parseNumberList(attribute(e, name), 1); len(numbers) > 0 {
			return numbers[0]
		}
		return 0
	}
	const defaultFontSize = 3.5
	fontSize := cmp.Or(numberAttr(object, "Size"), defaultFontSize)
	// origin holds the x and y of the object's origin. In ctm, elements 0 and 3 scale x and y, and elements 4 and 5
	// shift them.
	origin := parseNumberList(attribute(object, "Boundary"), 2)
	ctm := parseNumberList(attribute(object, "CTM"), 6)
	if len(origin) < 2 {
		origin = []float64{0, float64(wordsSoFar) * 10 * fontSize}
	}
	if len(ctm) < 6 || ctm[0] <= 0 || ctm[3] <= 0 { // rotated text is treated as upright
		ctm = []float64{1, 0, 0, 1, 0, 0}
	}
	deltaX := parseNumberList(attribute(code, "DeltaX"), len(text))
	deltaY := parseNumberList(attribute(code, "DeltaY"), len(text))
	x := numberAttr(code, "X")
	y := numberAttr(code, "Y")
	startsWord := true
	var wordText strings.Builder
	// DeltaX and DeltaY give the distance from each character to the next. A new word begins after a space, a vertical
	// move, a step backward or a wide gap.
	for i, r := range []rune(text) {
		charWidth := fontSize
		if r < unicode.MaxASCII {
			charWidth = fontSize / 2
		}
		left := origin[0] + ctm[0]*x + ctm[4]
		baseline := origin[1] + ctm[3]*y + ctm[5]
		if startsWord {
			// A word extends 85 % of the font size above the baseline, and 15 % below it.
			wordText = strings.Builder{}
			words = append(words, word{
				left:   left,
				top:    baseline - 0.85*ctm[3]*fontSize,
				bottom: baseline + 0.15*ctm[3]*fontSize,
			})
		}
		if !unicode.IsSpace(r) {
			wordText.WriteRune(r)
		}
		dx, dy := charWidth, 0.0
		if i < len(deltaX) {
			dx = deltaX[i]
		}
		if i < len(deltaY) {
			dy = deltaY[i]
		}
		words[len(words)-1].text = wordText.String()
		words[len(words)-1].right = left + ctm[0]*charWidth
		x = x + dx
		y = y + dy
		changesLine := math.Abs(dy) > fontSize/3
		jumpsAlongLine := dx < 0 || dx > charWidth+fontSize/3
		startsWord = unicode.IsSpace(r) || changesLine || jumpsAlongLine
		// Correct the word's right edge. A word ends before a space. If it continues, it reaches the next character.
		if unicode.IsSpace(r) {
			words[len(words)-1].right = left
		} else if !startsWord {
			words[len(words)-1].right = left + ctm[0]*max(dx, charWidth)
		}
	}
	return words
}
