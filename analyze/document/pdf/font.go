package pdf

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	corefont "github.com/pdfcpu/pdfcpu/pkg/font"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"fengsui/internal/strutil"
)

// maxCodes limits the entries of a font's tables.
const maxCodes = 1 << 17

// coding says how the bytes of a string select characters.
type coding int

const (
	oneByte coding = iota
	twoBytes
	utf16Coding
	gbkCoding
)

// font gives the meaning and the width of each code.
type font struct {
	coding       coding
	texts        map[int]string
	widths       map[int]float64 // in the size of the font; by CID if it is composite
	defaultWidth float64
	isGB1        bool // its CIDs are those of Adobe's collection for Chinese
	sizeFactor   float64
}

// character is a code of a string. Its text is empty if the font does not say what it means.
type character struct {
	text        string
	width       float64
	isWordSpace bool
}

func (f *file) loadFont(object types.Object) *font {
	reference, isShared := object.(types.IndirectRef)
	if loaded := f.fonts[reference]; loaded != nil {
		return loaded
	}
	dict := f.getDict(object)
	loaded := &font{texts: map[int]string{}, widths: map[int]float64{}, sizeFactor: 1}
	if descendants := f.getArray(dict["DescendantFonts"]); len(descendants) > 0 {
		f.readCompositeFont(loaded, dict, f.getDict(descendants[0]))
	} else {
		f.readSimpleFont(loaded, dict)
	}
	loaded.readUnicodeMap(f.getStream(dict["ToUnicode"]))
	if isShared {
		f.fonts[reference] = loaded
	}
	return loaded
}

func (f *file) readSimpleFont(loaded *font, dict types.Dict) {
	scale := 0.001
	widths := f.getNumbers(dict["Widths"])
	if matrix := f.getNumbers(dict["FontMatrix"]); len(matrix) == 6 {
		scale = matrix[0]
		// A font of type 3 has any units, so its widest character stands for its size.
		if size := slices.Max(append(widths, 0)) * scale; size > 2 || size > 0 && size < 0.2 {
			loaded.sizeFactor = size
		}
	}
	loaded.defaultWidth = 0.5
	name := f.getName(dict["BaseFont"])
	for code := 0; len(widths) == 0 && corefont.IsCoreFont(name) && code < 256; code++ {
		width, _ := corefont.CharWidth(context.Background(), name, rune(code)) // It knows every core font.
		loaded.widths[code] = float64(width) * scale
	}
	for i, width := range widths {
		loaded.widths[int(f.getNumber(dict["FirstChar"]))+i] = width * scale
	}
	table := charmap.Windows1252
	if f.getName(dict["Encoding"]) == "MacRomanEncoding" {
		table = charmap.Macintosh
	}
	for code := ' '; code < 256; code++ {
		loaded.texts[int(code)] = string(table.DecodeByte(byte(code)))
	}
	code := 0
	for _, item := range f.getArray(f.getDict(dict["Encoding"])["Differences"]) {
		if name := f.getName(item); name != "" {
			loaded.texts[code] = decodeGlyphName(name)
			code++
		} else {
			code = int(f.getNumber(item))
		}
	}
}

// decodeGlyphName knows the names of ASCII's characters and ligatures, and those that hold a code point.
func decodeGlyphName(name string) string {
	const names = "space exclam quotedbl numbersign dollar percent ampersand quotesingle parenleft parenright asterisk plus comma " +
		"hyphen period slash zero one two three four five six seven eight nine colon semicolon less equal greater question at " +
		"bracketleft backslash bracketright underscore bar asciitilde quoteleft quoteright endash emdash bullet minus"
	if i := slices.Index(strings.Fields(names), name); i >= 0 {
		return string([]rune(" !\"#$%&'()*+,-./0123456789:;<=>?@[\\]_|~‘’–—•-")[i])
	}
	if digits, ok := strings.CutPrefix(name, "uni"); ok {
		if code, err := strconv.ParseUint(digits, 16, 16); err == nil {
			return string(rune(code))
		}
	}
	if len(name) == 1 || slices.Contains([]string{"ff", "fi", "fl", "ffi", "ffl"}, name) {
		return name
	}
	return ""
}

func (f *file) readCompositeFont(loaded *font, dict, descendant types.Dict) {
	switch name := f.getName(dict["Encoding"]); {
	case strutil.ContainsAny(name, "UCS2", "UTF16"):
		loaded.coding = utf16Coding
	case strings.HasPrefix(name, "GB"):
		loaded.coding = gbkCoding
	default:
		loaded.coding = twoBytes
	}
	ordering, _ := f.DereferenceText(f.getDict(descendant["CIDSystemInfo"])["Ordering"]) // It may be missing.
	loaded.isGB1 = ordering == "GB1"
	loaded.defaultWidth = cmp.Or(f.getNumber(descendant["DW"])/1000, 1)
	// An entry is a CID and a list of widths, or two CIDs and the width of all between them.
	for rest := f.getArray(descendant["W"]); len(rest) >= 2 && len(loaded.widths) < maxCodes; {
		first := int(f.getNumber(rest[0]))
		if list := f.getArray(rest[1]); list != nil || len(rest) == 2 {
			for i, width := range f.getNumbers(rest[1]) {
				loaded.widths[first+i] = width / 1000
			}
			rest = rest[2:]
			continue
		}
		for cid := max(first, 0); cid <= min(int(f.getNumber(rest[1])), maxCodes); cid++ {
			loaded.widths[cid] = f.getNumber(rest[2]) / 1000
		}
		rest = rest[3:]
	}
}

func parseCode(text string) (code int) {
	for _, c := range []byte(text[:min(len(text), 4)]) {
		code = code<<8 | int(c)
	}
	return code
}

func decodeUTF16(text string) string {
	if len(text) == 1 {
		return string(rune(text[0]))
	}
	decoded, _ := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder().String(text) // It replaces what is invalid.
	return strings.Trim(decoded, "\x00")
}

// readUnicodeMap reads the codes and the ranges of a character map.
func (f *font) readUnicodeMap(data []byte) {
	for operator, operands := range scanOperators(data) {
		for ; operator == "endbfchar" && len(operands) >= 2; operands = operands[2:] {
			f.texts[parseCode(operands[0].text)] = decodeUTF16(operands[1].text)
		}
		for operator == "endbfrange" && len(operands) >= 3 {
			code, last, target := parseCode(operands[0].text), parseCode(operands[1].text), operands[2]
			operands = operands[3:]
			if target.isString {
				f.addRange(code, last, []rune(decodeUTF16(target.text)))
				continue
			}
			for ; len(operands) > 0 && operands[0].isString; operands = operands[1:] {
				f.texts[code] = decodeUTF16(operands[0].text)
				code++
			}
			operands = operands[min(len(operands), 1):]
		}
	}
}

// addRange counts the last character of the text up with the code.
func (f *font) addRange(first, last int, text []rune) {
	if len(text) == 0 {
		text = []rune{0}
	}
	for code := first; code <= min(last, first+maxCodes) && len(f.texts) < maxCodes; code++ {
		f.texts[code] = string(text)
		text[len(text)-1]++
	}
}

// Adobe's collection for Chinese has ASCII twice: with the widths of its letters, and all at half width.
const (
	firstProportionalCID = 1
	firstHalfWidthCID    = 814
)

func (f *font) decode(text string) iter.Seq[character] {
	return func(yield func(character) bool) {
		for text != "" {
			size := 2
			if f.coding == oneByte || f.coding == gbkCoding && text[0] < utf8.RuneSelf {
				size = 1
			}
			raw := text[:min(size, len(text))]
			text = text[len(raw):]
			if !yield(f.describeCode(raw)) {
				return
			}
		}
	}
}

func (f *font) describeCode(raw string) character {
	code := parseCode(raw)
	c := character{text: f.texts[code], width: f.defaultWidth, isWordSpace: raw == " "}
	isASCII := code >= ' ' && code <= '~'
	cid, meaning := code, ""
	switch {
	case f.coding == utf16Coding && isASCII:
		cid, meaning, c.width = firstProportionalCID+code-' ', decodeUTF16(raw), 0.5
	case f.coding == utf16Coding:
		cid, meaning = -1, decodeUTF16(raw)
	case f.coding == gbkCoding && isASCII:
		cid, meaning, c.width = firstHalfWidthCID+code-'!', raw, 0.5
	case f.coding == gbkCoding:
		cid = -1
		meaning, _ = simplifiedchinese.GB18030.NewDecoder().String(raw) // It replaces what is invalid.
	case f.isGB1 && code >= firstProportionalCID && code <= firstProportionalCID+'~'-' ':
		meaning = string(rune(code - firstProportionalCID + ' '))
	case f.isGB1 && code >= firstHalfWidthCID && code <= firstHalfWidthCID+'~'-'!':
		meaning = string(rune(code - firstHalfWidthCID + '!'))
	}
	if width, ok := f.widths[cid]; ok {
		c.width = width
	}
	c.text = cmp.Or(c.text, meaning)
	return c
}
