package content

import (
	"bytes"
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf16"

	"fengsui/analyze/document/unpack"
	"fengsui/internal/charset"
)

// rtfGroup is the state that braces save and restore.
type rtfGroup struct {
	isIgnored bool // It holds settings, and no text.
	// isAlternate means that the group repeats something for old readers.
	isAlternate bool
	// binaryKind is "pict" for a picture, "objdata" for an embedded object, and otherwise "".
	binaryKind    string
	fallbackCount int // the characters for old readers that follow each \u

	isInCell, isInMargin                    bool
	isRaised, isStruck, isHidden, isDeleted bool
	base                                    State // of the whole group, whatever its characters say
	noteCount                               int   // the notes that are open in it
}

// rtfReader is the state of the reader of one file.
type rtfReader struct {
	edgeTable
	rtfGroup
	codePage     string
	undecoded    []byte // text in the file's code page
	surrogate    rune
	hexDigits    []byte // of the current picture or object
	fallbackLeft int

	edges         []int
	isCovered     []bool
	isNextCovered bool
	sizes         map[string]int // of the current picture, by control word
	files         []unpack.Member
}

// ignoredDestinations lists the control words that begin a group without text. Each has a space on both sides.
const ignoredDestinations = " fonttbl colortbl stylesheet info listtable listoverridetable rsidtbl revtbl generator themedata" +
	" colorschememapping datastore latentstyles xmlnstbl sp fldinst bkmkstart bkmkend blipuid objclass pntext pntxta pntxtb pgdsctbl" +
	" userprops atnid atnauthor atnref atndate atrfstart atrfend falt ftnsep ftnsepc aftnsep aftnsepc nonesttables wgrffmtfilter "

func (b *builder) readRTF(data []byte) error {
	const maxGroups = 1000
	r := rtfReader{edgeTable: edgeTable{builder: b}, rtfGroup: rtfGroup{fallbackCount: 1}, codePage: "gb18030"}
	var enclosing []rtfGroup
	for len(data) > 0 && len(enclosing) < maxGroups && b.err == nil {
		c := data[0]
		data = data[1:]
		switch c {
		case '{':
			enclosing = append(enclosing, r.rtfGroup)
			// A group within a picture or an object holds settings.
			r.isIgnored = r.isIgnored || r.binaryKind != ""
			r.binaryKind = ""
		case '}':
			if len(enclosing) > 0 {
				r.endGroup(enclosing[len(enclosing)-1])
				enclosing = enclosing[:len(enclosing)-1]
			}
		case '\\':
			data = r.readControl(data)
		case '\r', '\n':
		default:
			r.addByte(c)
		}
	}
	r.flushBytes()
	r.flush()
	b.finish()
	for _, file := range r.files {
		b.addMember(file)
	}
	if len(enclosing) > 0 {
		return unpack.ErrDamaged
	}
	return nil
}

func (r *rtfReader) endGroup(outer rtfGroup) {
	r.flushBytes()
	if r.binaryKind != "" && !r.isAlternate && r.OnFile != nil {
		r.keepBinary()
	}
	if r.binaryKind != "" {
		r.hexDigits = nil
	}
	for range r.noteCount - outer.noteCount {
		r.endNote()
	}
	r.rtfGroup = outer
	r.fallbackLeft = 0
}

// keepBinary holds a picture or an object back until the sizes of all are known. A small picture in an unknown format
// is an icon, but a larger one may hold a table.
func (r *rtfReader) keepBinary() {
	data, _ := hex.AppendDecode(nil, bytes.ReplaceAll(r.hexDigits, []byte(" "), nil)) // Its reader notices a cut.
	r.charge(MaxColumns)
	if r.sizes["picwgoal"] > 0 {
		r.builder.isInMargin = r.rtfGroup.isInMargin
		inches := func(goal, scale string) float64 {
			return float64(r.sizes[goal]) * float64(r.sizes[scale]) / 100 / twipsPerInch
		}
		r.noteFrame(inches("picwgoal", "picscalex"), inches("pichgoal", "picscaley"))
	}
	switch start := bytes.Index(data, []byte(unpack.CompoundSignature)); {
	case r.binaryKind == "objdata" && start >= 0:
		r.files = append(r.files, unpack.Member{Content: bytes.NewReader(data[start:])})
	case unpack.Detect(data) == unpack.Picture:
		r.files = append(r.files, unpack.Member{Content: bytes.NewReader(data)})
	case len(data) >= metafileMin || r.binaryKind == "objdata":
		r.files = append(r.files, unpack.Member{Err: ErrDrawing})
	}
}

func (r *rtfReader) findState() State {
	switch {
	case r.isDeleted:
		return max(r.base, Deleted)
	case r.isHidden:
		return max(r.base, Hidden)
	case r.isStruck:
		return max(r.base, Struck)
	case r.isRaised:
		return max(r.base, Raised)
	}
	return r.base
}

func (r *rtfReader) addByte(c byte) {
	switch {
	case r.binaryKind != "":
		r.hexDigits = append(r.hexDigits, c)
	case r.fallbackLeft > 0:
		r.fallbackLeft--
	case !r.isIgnored:
		r.undecoded = append(r.undecoded, c)
	}
}

func (r *rtfReader) flushBytes() {
	if len(r.undecoded) > 0 {
		text, _, _ := charset.Decode(r.undecoded, r.codePage)
		r.addText(string(text), r.findState())
		r.undecoded = r.undecoded[:0]
	}
}

// readControl reads the control word or symbol after a backslash, and returns the remaining data. A word is ASCII
// letters, then perhaps a number, then perhaps a space.
func (r *rtfReader) readControl(data []byte) []byte {
	rest := bytes.TrimLeftFunc(data, func(c rune) bool { return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') })
	word := string(data[:len(data)-len(rest)])
	if word == "" {
		return r.readSymbol(data)
	}
	data = bytes.TrimLeft(bytes.TrimPrefix(rest, []byte("-")), "0123456789")
	n, err := strconv.Atoi(string(rest[:len(rest)-len(data)]))
	data = bytes.TrimPrefix(data, []byte(" "))
	if word == "bin" {
		raw, _ := sliceAt(data, 0, n)
		r.hexDigits = hex.AppendEncode(r.hexDigits, raw)
		return data[len(raw):]
	}
	// Some programs repeat a font between the two bytes of a character.
	if word != "f" && word != "dbch" && word != "loch" && word != "hich" {
		r.flushBytes()
	}
	r.readFormat(word, err != nil || n != 0)
	r.readDestination(word, n)
	if !r.isIgnored {
		r.readTextControl(word, n)
		r.readTableControl(word, n)
	}
	return data
}

func (r *rtfReader) readFormat(word string, isSet bool) {
	switch word {
	case "plain":
		r.isRaised, r.isStruck, r.isHidden, r.isDeleted = false, false, false, false
	case "strike", "striked":
		r.isStruck = isSet
	case "v":
		r.isHidden = isSet
	case "deleted":
		r.isDeleted = isSet
	case "super", "up":
		r.isRaised = isSet && word == "super"
	case "nosupersub", "sub":
		r.isRaised = false
	case "intbl", "pard":
		r.isInCell = word == "intbl"
	}
}

func (r *rtfReader) readDestination(word string, n int) {
	const big5CodePage = 950
	switch word {
	case "uc":
		r.fallbackCount = n
	case "ansicpg": // Chinese text is in GBK also where the file names a western code page.
		if n == big5CodePage {
			r.codePage = "big5"
		}
	case "pict", "objdata":
		r.binaryKind = word
		r.sizes = map[string]int{"picscalex": 100, "picscaley": 100}
	case "picwgoal", "pichgoal", "picscalex", "picscaley":
		if r.sizes != nil {
			r.sizes[word] = n
		}
	case "nonshppict":
		r.isAlternate = true
	case "shprslt":
		r.isAlternate, r.base = true, Markup
	case "footnote", "annotation", "header", "headerl", "headerr", "headerf", "footer", "footerl", "footerr", "footerf":
		r.rtfGroup.isInMargin = word != "footnote" && word != "annotation"
		r.isRaised = false
		if word == "annotation" {
			r.base = max(r.base, Hidden)
		}
		r.noteCount++
		r.beginNote()
	default:
		r.isIgnored = r.isIgnored || strings.Contains(ignoredDestinations, " "+word+" ")
	}
}

func (r *rtfReader) readTextControl(word string, n int) {
	switch word {
	case "u": // The code unit is a signed number.
		unit := rune(uint16(n))
		r.fallbackLeft = r.fallbackCount
		switch {
		case !utf16.IsSurrogate(unit):
			r.addText(string(unit), r.findState())
		case r.surrogate != 0:
			r.addText(string(utf16.DecodeRune(r.surrogate, unit)), r.findState())
			r.surrogate = 0
		default:
			r.surrogate = unit
		}
	case "tab", "emspace", "enspace", "bullet":
		r.addText(" ", r.findState())
	case "endash", "emdash":
		r.addText("—", r.findState())
	case "chftn":
		r.addText("*", max(r.findState(), Raised))
	case "line":
		r.addText("\n", r.findState())
	case "par", "page", "sect":
		r.endEdgeParagraph(r.isInCell)
	}
}

func (r *rtfReader) readTableControl(word string, n int) {
	if r.noteCount > 0 {
		if word == "cell" || word == "row" {
			r.addText(" ", Visible)
		}
		return
	}
	switch word {
	case "trowd":
		r.edges, r.isCovered = nil, nil
	case "clvmrg":
		r.isNextCovered = true
	case "cellx":
		if len(r.edges) < MaxColumns {
			r.edges = append(r.edges, n)
			r.isCovered = append(r.isCovered, r.isNextCovered)
		}
		r.isNextCovered = false
	case "cell":
		r.endEdgeCell()
	case "row":
		r.endEdgeRow(r.edges, r.isCovered)
	case "nestcell":
		r.endNestedCell()
	case "nestrow":
		r.endNestedRow()
	}
}

// readSymbol reads what follows a backslash and is no letter, such as \'hh, and returns the remaining data.
func (r *rtfReader) readSymbol(data []byte) []byte {
	if len(data) == 0 {
		return nil
	}
	switch c := data[0]; {
	case c == '\'' && len(data) >= 3:
		value, _ := strconv.ParseUint(string(data[1:3]), 16, 8) // Invalid digits give zero.
		r.addByte(byte(value))
		return data[3:]
	case c == '\\', c == '{', c == '}':
		r.addByte(c)
	case c == '_':
		r.addByte('-')
	case c == '~', c == '\r', c == '\n':
		r.addByte(' ')
	}
	return data[1:]
}
